//! The former path of [`crate::i18n`], kept for programs that use it.

pub use crate::i18n::{Texts, size};
