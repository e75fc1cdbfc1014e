//! The input from which every pane is drawn.

use ratatui::style::Style;
use ratatui::text::Span;

use crate::diagram;
use crate::world::World;

use super::recent_traffic::Pulse;
use super::screen_state::Ui;
use super::theme::Paint;

/// The world to draw, in the present or at an earlier moment, with the state of the screen.
#[derive(Clone, Copy)]
pub struct Scene<'a> {
    pub world: &'a World,
    /// The wall time of the displayed state, in microseconds since the epoch.
    pub now: u64,
    /// The recent messages and clocks at that time.
    pub pulse: &'a Pulse,
    /// Whether the user rewound to an earlier moment. This is false when the diagram lags behind
    /// only because it is showing a key moment in slow motion.
    pub past: bool,
    /// The state of the screen.
    pub ui: &'a Ui,
}

impl<'a> Scene<'a> {
    /// Returns the scene to display: the selected earlier moment, or else `world`.
    pub fn new(world: &'a World, ui: &'a Ui) -> Self {
        let (world, now, pulse) = ui.moment.as_ref().map_or((world, ui.now, &ui.pulse), |moment| {
            (&moment.world, moment.now, &moment.pulse)
        });
        Self { world, now, pulse, past: ui.moment.is_some() && (ui.lent || ui.replay), ui }
    }

    /// Converts the scene into the input of a diagram, leaving out the lab step and the layout.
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

    /// Returns whether the user has rewound from the present. A replayed file has no present.
    pub fn is_back(&self) -> bool {
        self.past && !self.ui.replay
    }

    /// Returns the sequence number and time of the last event of this step's setup, after which the
    /// user took control.
    pub fn begun(&self) -> (u64, u64) {
        if let Some(playground) = self.ui.playground {
            return playground.since;
        }
        let lesson = self.ui.lesson.as_ref();
        lesson.and_then(|view| view.record.steps.get(&view.step().id)?.begun).unwrap_or_default()
    }

    /// Returns the background of the panes that can be rewound.
    pub fn pane(&self) -> Paint {
        if self.is_back() { Paint::Past } else { Paint::Pane }
    }

    /// Returns the style of text in this colour.
    pub fn of(&self, paint: Paint) -> Style {
        self.ui.theme.of(paint)
    }

    /// Returns the style of text in the colour `ink` on the background `ground`.
    pub fn on(&self, ink: Paint, ground: Paint) -> Style {
        self.ui.theme.on(ink, ground)
    }

    /// Returns the translated message with this id.
    pub fn tr(&self, id: &str) -> String {
        self.ui.tr(id)
    }

    /// Returns a span of text in this colour.
    pub fn span(&self, paint: Paint, text: impl Into<String>) -> Span<'static> {
        Span::styled(text.into(), self.of(paint))
    }
}
