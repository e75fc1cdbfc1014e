//! Builds the translated messages of `assets/locales/*/container.ftl`.

use std::fmt::Display;

use crate::i18n::Message;

/// Returns the message `id` with its main argument, which is always called `$value`.
pub(crate) fn explain(id: &str, value: impl Display) -> Message {
    Message::new(id).with("value", value)
}
