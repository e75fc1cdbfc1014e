//! Connects the screen to the diagrams: each function converts the state of the screen into the
//! input of a diagram and calls it.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

use super::panes::guide;
use super::scene::Scene;
use super::screen_state::{Offer, PaneId};
pub use crate::diagram::headline::Sentences;
use crate::diagram::scene::{Guidance, Placement};
use crate::diagram::{self, headline};
pub use crate::diagram::{log, message, node_box, partition};
use crate::world::{Event, World};

/// Returns the input of the diagram that is drawn in `area`.
fn in_pane<'a>(scene: &Scene<'a>, area: Rect) -> diagram::scene::Scene<'a> {
    let (ui, lang) = (scene.ui, scene.ui.texts.lang());
    let lesson = ui.lesson.as_ref();
    let next_command = lesson.and_then(|lesson| lesson.next_command(lang));
    let guidance = Guidance {
        goal: lesson.map(|lesson| lesson.goal(lang)).unwrap_or_default(),
        question_open: ui.wonders(),
        suggested: if let Some(Offer::Line(line)) = ui.offer() { line } else { String::new() },
        may_suggest_delivery: (lesson.is_some() || ui.playground.is_some())
            && next_command.is_none_or(|next| next.line.starts_with("lab deliver")),
        asks_audience: ui.hall.is_some() && guide::asks(scene),
        audience_lines: guide::hall(scene, area.width.saturating_sub(2).into()),
    };
    let panes = ui.layout(scene.world).panes;
    let has = |id| panes.iter().any(|(pane, _)| *pane == id);
    let placement = Placement {
        is_main: panes.first().is_some_and(|(_, place)| *place == area),
        has_log_pane: has(PaneId::Log),
        has_volume_pane: has(PaneId::Volume),
        is_about_storage: panes.first().is_some_and(|(pane, _)| {
            !matches!(pane, PaneId::Cluster | PaneId::Log | PaneId::Events)
        }),
    };
    diagram::scene::Scene { guidance, placement, ..scene.for_diagram() }
}

/// Draws the Raft nodes and the messages between them.
pub fn raft(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    diagram::cluster::draw(&in_pane(scene, area), area, buffer);
}

/// Draws the logs of all nodes.
pub fn log(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    diagram::logs(&in_pane(scene, area), area, buffer);
}

/// Draws the most recently used union.
pub fn union(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    diagram::union::draw(&in_pane(scene, area), area, buffer);
}

/// Draws the volume, or the path of a request while the user follows one in slow motion.
pub fn volume(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    diagram::volume_or_request(&in_pane(scene, area), area, buffer);
}

/// Draws the path of the last request. If the volume's pane already shows that path, draws the
/// volume instead.
pub fn request(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    diagram::request_or_volume(&in_pane(scene, area), area, buffer);
}

/// Draws the containers and the storage that they use.
pub fn container(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    diagram::container::draw(&in_pane(scene, area), area, buffer);
}

/// Draws the timeline.
pub fn eras(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    diagram::eras(&in_pane(scene, area), area, buffer);
}

/// Draws the legend, which is the first page of the help.
pub fn signs(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    diagram::signs(&in_pane(scene, area), area, buffer);
}

/// Returns the caption of the Raft diagram.
pub fn sentences(scene: &Scene<'_>) -> Sentences {
    headline::sentences(&in_pane(scene, Rect::default()))
}

/// Returns a sentence about the outcome that `event` decided, if it decided one.
pub fn verdict(scene: &Scene<'_>, event: &Event) -> Option<String> {
    headline::verdict(&scene.for_diagram(), event)
}

/// Returns an explanation if no majority of the nodes in `world` is running and connected.
pub fn missing_majority(scene: &Scene<'_>, world: &World) -> Option<String> {
    headline::missing_majority(&scene.for_diagram(), world)
}

/// Returns an explanation if `event` is a command that uses a volume with too few running bricks.
pub fn lacks(scene: &Scene<'_>, event: &Event) -> Option<String> {
    diagram::volume::lacks(&scene.for_diagram(), event)
}

/// The contents of a node's box.
pub mod node_state {
    use crate::diagram::node_state;
    pub use crate::diagram::node_state::{Face, copies, counted, majority, minority, reaches};
    use crate::tui::scene::Scene;
    use crate::world::raft::Node;

    /// Returns the contents of the box of a node, optionally with the end of its log.
    pub fn face(scene: &Scene<'_>, name: &str, node: &Node, with_log: bool) -> Face {
        node_state::face(&scene.for_diagram(), name, node, with_log)
    }
}

/// The path of a request through a volume's client.
pub mod request {
    use ratatui::buffer::Buffer;
    use ratatui::layout::Rect;

    use crate::diagram::request;
    pub use crate::diagram::request::fades;
    use crate::tui::scene::Scene;

    /// Draws the path of the last request.
    pub fn draw(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
        request::draw(&super::in_pane(scene, area), area, buffer);
    }

    /// Returns whether the user is following a request in slow motion.
    pub fn is_followed(scene: &Scene<'_>) -> bool {
        request::is_followed(&scene.for_diagram())
    }

    /// Returns the operation that was just sent to `brick`, the file it applies to, and whether the
    /// operation has arrived.
    pub fn to<'a>(scene: &Scene<'a>, brick: &str) -> Option<(&'a str, &'a str, bool)> {
        request::to(&scene.for_diagram(), brick)
    }

    /// Returns the everyday name of a file operation, or `fop` itself if it has none.
    pub fn word(scene: &Scene<'_>, fop: &str) -> String {
        request::word(&scene.for_diagram(), fop)
    }
}
