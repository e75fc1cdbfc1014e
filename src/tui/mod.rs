//! # The screen: a function of the world
//!
//! [`view`] draws one frame from the [`World`](crate::world::World) and the [`Ui`] (what this person looks at: language,
//! chosen node, what lies over the picture); [`update`] changes the `Ui` for one [`Action`] and says which [`Effect`]s the
//! driver must carry out, most of them a [`Command`](crate::world::Command) to the world. Neither does I/O or reads a clock, so
//! every frame and every key can be tested without a terminal. [`run`] is the driver around them: terminal, keyboard, signals,
//! keeper's client, the lab's session, the shell's PTY.
//!
//! * The keyboard is the shell's, always. [`keys`]: every key that means something else is one row of one table.
//! * [`layout`]: where everything stands. [`panes`]: one file a pane, all in one table. [`scene`]: what they are drawn from.
//! * [`shell`]: the lab's bash, and what its prompt tells.
//! * [`picture`]: the picture of Raft, its logs and its eras. [`recent_traffic`] keeps what a picture of *now* cannot tell: the messages that were
//!   on their way a moment ago.
//! * [`history`]: any moment can be looked at again. [`demo`]: a lab shown to many at once; [`presenter`]: the one key that it
//!   takes; [`notes`]: what its lecturer reads.
//! * [`text`] and [`theme`]: words and colours.
//! * [`asciicast`]: the terminal, and its recording. [`shared_moment`]: what somebody else shared.
//! * [`host`]: what the screen wants from whoever opens worlds.
//!
//! Left out: images.

pub mod action;
mod asciicast;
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
mod playground;
pub mod presenter;
pub mod pty;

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
