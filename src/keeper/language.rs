//! The language of the keeper's error messages, which is the language of the client being served.

use super::Refusal;
use crate::i18n::{Lang, Message, Texts};

tokio::task_local! {
    /// The language of the client whose command the current task is executing.
    pub(super) static LANGUAGE: Lang;
}

/// Renders an error for the current client, or in English if there is no client.
pub(super) fn refusal(message: Message) -> Refusal {
    let lang = LANGUAGE.try_with(|lang| *lang).unwrap_or(Lang::En);
    message.render(&Texts::new(lang.tag()))
}

/// Renders an error whose only argument is the name of a process.
pub(super) fn refusal_about(id: &str, name: &str) -> Refusal {
    refusal(Message::new(id).with("name", name))
}
