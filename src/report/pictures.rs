//! Snapshots of the screen's diagrams at a step's turning points, for the appendix.

use std::sync::Arc;

use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use unicode_width::UnicodeWidthStr;

use super::story;
use crate::diagram::describe::describe;
use crate::diagram::still;
use crate::diagram::theme::{Depth, Paint, Theme};
use crate::i18n::Texts;
use crate::lab::Picture as About;
use crate::lab::evidence::Evidence;
use crate::raft::RaftEvent;
use crate::world::{Event, What, World};

/// The largest number of snapshots for one step.
const LIMIT: usize = 2;

/// A diagram in both colour schemes.
pub struct Picture {
    /// For light screens and for paper.
    pub light: Buffer,
    /// For dark screens.
    pub dark: Buffer,
    /// What had just happened.
    pub caption: String,
}

impl Picture {
    /// Returns the diagram's characters, for formats without graphics.
    pub(super) fn text(&self) -> String {
        let row = |cells: &[Cell]| {
            let mut width = 0;
            // The cell after a wide character is part of that character.
            let is_visible = |symbol: &&str| std::mem::replace(&mut width, symbol.width()) < 2;
            cells
                .iter()
                .map(Cell::symbol)
                .filter(is_visible)
                .collect::<String>()
                .trim_end()
                .to_owned()
        };
        let columns = usize::from(self.light.area.width).max(1);
        self.light.content.chunks(columns).map(row).collect::<Vec<_>>().join("\n")
    }
}

/// Chooses the diagram for a step of a lab that names none, from what the step started with.
fn storage_diagram(world: &World) -> Option<About> {
    let diagrams = [
        (About::Container, world.container.containers.is_empty()),
        (About::Volume, world.volume.volumes.is_empty()),
        (About::Union, world.union.mounts.is_empty()),
    ];
    diagrams.into_iter().find(|(_, is_empty)| !is_empty).map(|(about, _)| about)
}

/// Returns the snapshots of a step. The `about` argument selects the lab's diagram. A Raft step
/// without a turning point gets no snapshot, because the cluster looks as it did before.
pub fn of(evidence: &Evidence, about: Option<About>, texts: &Texts) -> Vec<Picture> {
    let Some(about) = about.or_else(|| storage_diagram(&evidence.start)) else { return Vec::new() };
    let picture = |(mut world, event): (World, Option<Arc<Event>>)| {
        // The screen shows the last command beside the diagram; the report lists it above.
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
    let turns = story::turns(evidence, LIMIT, about != About::Cluster).into_iter();
    turns
        .filter(|(_, event)| event.is_some() || about != About::Cluster)
        .filter_map(picture)
        .collect()
}

/// Draws the diagram without its trailing empty rows. Returns `None` if the diagram only says that
/// there is nothing to show.
fn drawn(world: &World, about: About, texts: &Texts, theme: &str) -> Option<Buffer> {
    // Clusters and bricks expand to fill their area, whereas a list takes only the rows it needs.
    let fills = about == About::Cluster || world.volume.latest().is_some();
    let (width, height) = (80, if fills { 20 } else { 60 });
    let theme = Theme::new(theme, Depth::Full);
    let background = theme.on(Paint::Text, Paint::Pane).bg.unwrap_or_default();
    let mut buffer = still(world, about, *texts, theme, (width, height));
    let area = buffer.area;
    let is_full = |cell: &Cell| (cell.symbol(), cell.bg) != (" ", background);
    let last = buffer.content.chunks(width.into()).rposition(|row| row.iter().any(is_full))?;
    let height = u16::try_from(last + 2).map_or(height, |rows| rows.min(height));
    buffer.resize(Rect { height, ..area });
    (last > 1).then_some(buffer)
}
