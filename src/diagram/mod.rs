//! # Diagrams
//!
//! Draws the state of a world into a buffer of terminal cells. The screen and the report both use
//! these diagrams, so nothing here knows about keys, pane layout or the shell. A diagram is a
//! function of a [`Scene`] and keeps no state between frames.
//!
//! All diagrams follow the same conventions. Colour means Raft term (or branch, or replica set).
//! Bright means settled and dim means unsettled. Nodes that can reach each other share a background.
//!
//! * [`cluster`] draws Raft, in this order: backgrounds ([`partition`]), message paths and labels
//!   ([`links`]), node boxes ([`node`]). [`headline`] composes the sentences above it.
//! * [`union`], [`volume`], [`request`] and [`container`] draw storage.
//! * [`history`] rebuilds earlier states. [`recent_traffic`] remembers recent messages and computes
//!   when the next cell changes.
//! * [`events`] classifies events, [`describe`] puts them into words, and [`causes`] explains them.
//! * [`theme`], [`width`] and [`wrap`] handle colours and text layout.

pub(crate) mod canvas;
pub(crate) mod caption;
pub(crate) mod causes;
pub(crate) mod cluster;
pub(crate) mod container;
pub(crate) mod describe;
pub(crate) mod events;
pub(crate) mod headline;
pub mod history;
mod large_node;
mod legend;
mod links;
pub mod log;
pub mod message;
mod message_path;
mod name_table;
mod node;
pub mod node_box;
mod node_rows;
pub(crate) mod node_state;
pub mod partition;
pub mod recent_traffic;
pub(crate) mod request;
pub(crate) mod safety;
pub(crate) mod scene;
pub mod theme;
mod timeline;
pub(crate) mod union;
pub(crate) mod volume;
pub mod width;
pub mod wrap;

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

use self::canvas::Canvas;
use self::history::Past;
use self::recent_traffic::Pulse;
use self::scene::Scene;
use self::theme::{Paint, Theme};
use crate::i18n::Texts;
use crate::lab::Picture;
use crate::world::World;

/// Returns one diagram of `world`, without history or messages in flight, for use in a document.
pub fn still(
    world: &World,
    about: Picture,
    texts: Texts,
    theme: Theme,
    size: (u16, u16),
) -> Buffer {
    let (pulse, history) = (Pulse::default(), Past::default());
    let scene = Scene::new(world, &pulse, &history, texts, theme);
    let area = Rect::new(0, 0, size.0, size.1);
    let mut buffer = Buffer::empty(area);
    let draw = match about {
        Picture::Cluster => cluster::draw,
        Picture::Union => union::draw,
        Picture::Volume => volume_or_request,
        Picture::Container => container::draw,
    };
    draw(&scene, area, &mut buffer);
    buffer
}

/// Draws the volume, or the path of a request while the user follows one in slow motion.
pub fn volume_or_request(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let draw = if request::is_followed(scene) { request::draw } else { volume::draw };
    draw(scene, area, buffer);
}

/// Draws the path of the last request. If the volume's pane already shows that path, draws the
/// volume instead.
pub fn request_or_volume(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let swapped = scene.placement.has_volume_pane && request::is_followed(scene);
    let draw = if swapped { volume::draw } else { request::draw };
    draw(scene, area, buffer);
}

/// Draws the logs of all nodes.
pub fn logs(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.theme, scene.pane(), area, buffer);
    let padding = u16::from(area.height >= 8);
    canvas.area = Rect {
        x: area.x + 1,
        y: area.y + padding,
        width: area.width.saturating_sub(1),
        height: area.height.saturating_sub(padding),
    };
    log::draw(&mut canvas, scene.world, &scene.texts);
}

/// Draws the timeline.
pub fn eras(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.theme, Paint::Ground, area, buffer);
    timeline::draw(&mut canvas, scene);
}

/// Draws the legend, which is the first page of the help. It needs 80 columns and 21 rows.
pub fn signs(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.theme, Paint::Pane, area, buffer);
    canvas.area = Rect {
        x: area.x + 2,
        y: area.y + 1,
        width: area.width.saturating_sub(2),
        height: area.height.saturating_sub(1),
    };
    legend::draw(&mut canvas, scene);
}
