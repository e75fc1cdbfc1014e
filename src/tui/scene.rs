//! What every pane and picture is drawn from.

use ratatui::style::Style;
use ratatui::text::Span;

use crate::diagram;
use crate::world::World;

use super::recent_traffic::Pulse;
use super::screen_state::Ui;
use super::theme::Paint;

/// What is drawn from: the world now, or at the moment that is looked at.
#[derive(Clone, Copy)]
pub struct Scene<'a> {
    pub world: &'a World,
    /// Its wall time, microseconds since the epoch.
    pub now: u64,
    /// Its links and clocks.
    pub pulse: &'a Pulse,
    /// Whether one has gone there, for it is past; a picture that lingers has not.
    pub past: bool,
    /// What the person looks at.
    pub ui: &'a Ui,
}

impl<'a> Scene<'a> {
    /// What is looked at: `world` is the picture of now.
    pub fn new(world: &'a World, ui: &'a Ui) -> Self {
        let (world, now, pulse) = ui.moment.as_ref().map_or((world, ui.now, &ui.pulse), |moment| {
            (&moment.world, moment.now, &moment.pulse)
        });
        Self { world, now, pulse, past: ui.moment.is_some() && (ui.lent || ui.replay), ui }
    }

    /// Converts this into the input of a diagram, without the lab step or the layout.
    pub(super) fn for_diagram(&self) -> diagram::scene::Scene<'a> {
        let ui = self.ui;
        diagram::scene::Scene {
            now: self.now,
            moment: ui.moment.as_ref(),
            past: self.past,
            rewound: self.is_back(),
            presenting: ui.hall.is_some(),
            interactive: ui.lesson.is_some() || ui.playground.is_some(),
            selected: ui.node.as_deref(),
            step_start: self.begun(),
            ..diagram::scene::Scene::new(self.world, self.pulse, &ui.past, ui.texts, ui.theme)
        }
    }

    /// Whether one has gone back from now; where all is past there is no now.
    pub fn is_back(&self) -> bool {
        self.past && !self.ui.replay
    }

    /// The last event before it was the person's turn in this step, and its time.
    pub fn begun(&self) -> (u64, u64) {
        if let Some(playground) = self.ui.playground {
            return playground.since;
        }
        let lesson = self.ui.lesson.as_ref();
        lesson.and_then(|view| view.record.steps.get(&view.step().id)?.begun).unwrap_or_default()
    }

    /// The ground of what can go back in time.
    pub fn pane(&self) -> Paint {
        if self.is_back() { Paint::Past } else { Paint::Pane }
    }

    /// How `paint` looks.
    pub fn of(&self, paint: Paint) -> Style {
        self.ui.theme.of(paint)
    }

    /// Text of the paint `ink` on a ground of the paint `ground`.
    pub fn on(&self, ink: Paint, ground: Paint) -> Style {
        self.ui.theme.on(ink, ground)
    }

    /// The text of this name.
    pub fn tr(&self, id: &str) -> String {
        self.ui.tr(id)
    }

    /// A painted text.
    pub fn span(&self, paint: Paint, text: impl Into<String>) -> Span<'static> {
        Span::styled(text.into(), self.of(paint))
    }
}
