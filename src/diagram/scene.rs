//! The input of every diagram.

use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::history::{Moment, Past};
use super::recent_traffic::Pulse;
use super::theme::{Paint, Theme};
use crate::i18n::Texts;
use crate::world::World;

/// A state of the world, and the settings with which to draw it.
pub struct Scene<'a> {
    pub world: &'a World,
    /// The wall time of that state, in microseconds since the epoch.
    pub now: u64,
    pub pulse: &'a Pulse,
    pub history: &'a Past,
    pub texts: Texts,
    pub theme: Theme,
    /// The earlier moment that is displayed, if any.
    pub moment: Option<&'a Moment>,
    /// Whether the user rewound to the displayed moment. This is false when the diagram lags behind
    /// only because it is showing a key moment in slow motion.
    pub past: bool,
    /// Whether the user has rewound and can return to the present. A replayed file has no present.
    pub rewound: bool,
    /// Whether presentation mode is on.
    pub presenting: bool,
    /// Whether the viewer can press keys. The reader of a report cannot.
    pub interactive: bool,
    /// The selected Raft node.
    pub selected: Option<&'a str>,
    /// The sequence number and time of the last event of this step's setup, after which the user
    /// took control.
    pub step_start: (u64, u64),
    pub guidance: Guidance,
    pub placement: Placement,
}

/// The parts of the current lab step that affect a diagram.
#[derive(Default)]
pub struct Guidance {
    /// The text of the step. Any file name that the text mentions is always listed in the diagram.
    pub goal: String,
    /// Whether a question is unresolved. If so, the caption must not reveal the answer.
    pub question_open: bool,
    /// The command that Tab would insert, or an empty string.
    pub suggested: String,
    /// Whether the caption may suggest `lab deliver`.
    pub may_suggest_delivery: bool,
    /// In presentation mode, whether a question or its answer replaces the caption.
    pub asks_audience: bool,
    /// In presentation mode, the question or answer to display.
    pub audience_lines: Vec<Line<'static>>,
}

/// What else is on the screen.
#[derive(Default)]
pub struct Placement {
    /// Whether this diagram is the main one.
    pub is_main: bool,
    pub has_log_pane: bool,
    pub has_volume_pane: bool,
    /// Whether the main diagram shows storage rather than Raft.
    pub is_about_storage: bool,
}

impl<'a> Scene<'a> {
    /// Creates a scene of the present, outside any lab.
    pub fn new(
        world: &'a World,
        pulse: &'a Pulse,
        history: &'a Past,
        texts: Texts,
        theme: Theme,
    ) -> Self {
        Self {
            world,
            now: world.at,
            pulse,
            history,
            texts,
            theme,
            moment: None,
            past: false,
            rewound: false,
            presenting: false,
            interactive: false,
            selected: None,
            step_start: (0, 0),
            guidance: Guidance::default(),
            placement: Placement::default(),
        }
    }

    /// Returns the background of a pane, which is tinted while the user looks at the past.
    pub fn pane(&self) -> Paint {
        if self.rewound { Paint::Past } else { Paint::Pane }
    }

    pub fn of(&self, paint: Paint) -> Style {
        self.theme.of(paint)
    }

    pub fn on(&self, text: Paint, background: Paint) -> Style {
        self.theme.on(text, background)
    }

    /// Returns the translated message with this id.
    pub fn tr(&self, id: &str) -> String {
        self.texts.get(id)
    }

    pub fn span(&self, paint: Paint, text: impl Into<String>) -> Span<'static> {
        Span::styled(text.into(), self.of(paint))
    }
}
