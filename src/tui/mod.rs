//! # The screen
//!
//! [`view()`] draws one frame from the [`World`](crate::world::World) and the [`Ui`], which holds
//! the state of the screen itself: language, selected node, open page. [`update()`] applies one
//! [`Action`] to the `Ui` and returns the [`Effect`]s to perform. Neither function does I/O or
//! reads a clock, so every frame and key can be tested without a terminal. [`run()`] is the driver:
//! it owns the terminal, the signals, the connection to the keeper, the lab session and the shell's
//! PTY.
//!
//! * [`keys`] is the table of keys. Any other key goes to the [`shell`].
//! * [`layout`] positions the [`panes`], which are drawn from a [`scene`].
//! * [`picture`] connects the screen to the diagrams in `src/diagram`.
//! * [`demo`] holds the state of presentation mode, [`presenter`] decides what its key does, and
//!   [`notes`] shows the speaker's notes.
//! * [`Playground`] is a world without steps.
//! * [`shared_moment`] replays a saved moment.
//! * [`host`] asks the supervisor to open worlds.
//!
//! [`history`], [`recent_traffic`], [`text`], [`theme`], [`width`] and [`wrap`] are re-exported
//! from lower modules. The screen draws only text cells, never images.

pub mod action;
mod asciicast;
mod banner;
pub mod demo;
mod draw;
pub mod host;
mod key_row;
pub mod keys;
pub mod layout;
pub mod notes;
mod overlay;
mod pane_id;
mod pane_order;
pub mod panes;
pub mod picture;
pub(crate) mod playground;
pub mod presenter;
pub mod pty;

mod real_banner;
mod run;
pub mod scene;
mod screen_state;

pub mod shared_moment;
pub mod shell;
mod terminal;
pub mod text;

mod update;
mod view;
mod wake;

pub use crate::diagram::{history, recent_traffic, theme, width, wrap};
pub use crate::settings::Settings;
pub use action::{Action, Card, Effect, Verb};
pub use playground::Playground;
pub(crate) use run::run_playground;
pub use run::{Demo, Gone, run};
pub use screen_state::{PaneId, Place, Ui, digits};

pub use update::update;
pub use view::view;
