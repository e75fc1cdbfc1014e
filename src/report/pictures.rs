//! The screen's own pictures of a step's turning points.

use std::sync::Arc;

use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;

use super::story;
use crate::i18n::Texts;
use crate::lab::Picture as About;
use crate::lab::evidence::Evidence;
use crate::raft::RaftEvent;
use crate::tui::PaneId;
use crate::tui::Ui;
use crate::tui::panes::events::describe;
use crate::tui::panes::ground;
use crate::tui::scene::Scene;
use crate::tui::theme::{Depth, Paint, Theme};
use crate::world::{Event, What, World};

/// How many pictures a step has at most.
const MOST: usize = 2;

/// A picture in both grounds, and what it shows.
pub struct Picture {
    /// By day and on paper.
    pub light: Buffer,
    /// By night.
    pub dark: Buffer,
    /// What had just happened.
    pub caption: String,
}

/// The pictures of a step in a lab that is about `about`. A cluster in which nothing turned looks as it did before.
pub fn of(evidence: &Evidence, about: Option<About>, texts: &Texts) -> Vec<Picture> {
    let Some(about) = about else { return Vec::new() };
    let picture = |(mut world, event): (World, Option<Arc<Event>>)| {
        // On the screen the command of a key stands beside the picture for a while; here it stands above.
        world.recent.retain(|event| !matches!(event.what, What::Command { .. }));
        Some(Picture {
            light: drawn(&world, about, texts, "light")?,
            dark: drawn(&world, about, texts, "dark")?,
            caption: match event {
                Some(event) if matches!(event.what, What::Link(_)) => texts.get("report-cut"),
                Some(event) => {
                    let what = format!("{} · {}", event.who, describe(texts, &event).1);
                    let is_before = matches!(event.what, What::Raft(RaftEvent::Truncated { .. }));
                    if is_before {
                        texts.with("report-before", &[("what", what.into())])
                    } else {
                        what
                    }
                }
                None => texts.get("report-end"),
            },
        })
    };
    let turns = story::turns(evidence, MOST, about != About::Cluster).into_iter();
    turns
        .filter(|(_, event)| event.is_some() || about != About::Cluster)
        .filter_map(picture)
        .collect()
}

/// The picture without the empty rows at its end; nothing where the pane has but a line to say that there is nothing.
fn drawn(world: &World, about: About, texts: &Texts, theme: &str) -> Option<Buffer> {
    // A cluster and the bricks of a volume fill what they get; a list takes the rows that it needs.
    let fills = about == About::Cluster || world.volume.latest().is_some();
    let (width, height) = (80, if fills { 20 } else { 60 });
    let ui = Ui::new(*texts, Theme::new(theme, Depth::Full), (width, height), world.at);
    let scene = Scene::new(world, &ui);
    let area = Rect::new(0, 0, width, height);
    let mut buffer = Buffer::empty(area);
    ground(&scene, area, &mut buffer, Paint::Pane);
    let ground = buffer.content[0].bg;
    (PaneId::of(about).pane().draw)(&scene, area, &mut buffer);
    let is_full = |cell: &Cell| (cell.symbol(), cell.bg) != (" ", ground);
    let last = buffer.content.chunks(width.into()).rposition(|row| row.iter().any(is_full))?;
    let height = u16::try_from(last + 2).map_or(height, |rows| rows.min(height));
    buffer.resize(Rect { height, ..area });
    (last > 1).then_some(buffer)
}
