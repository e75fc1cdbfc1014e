//! The supported languages.

use serde::{Deserialize, Serialize};

/// A language of the user interface and the labs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Serialize, Deserialize)]
pub enum Lang {
    /// Simplified Chinese.
    #[default]
    #[serde(rename = "zh-CN")]
    ZhCn,
    /// English.
    #[serde(rename = "en")]
    En,
}

impl Lang {
    /// All languages, starting with the default.
    pub const ALL: [Self; 2] = [Self::ZhCn, Self::En];

    /// Returns the tag that names files and settings: `zh-CN`, `en`.
    pub fn tag(self) -> &'static str {
        match self {
            Self::ZhCn => "zh-CN",
            Self::En => "en",
        }
    }

    /// Parses a tag or a POSIX locale (`zh_CN.UTF-8`). Unknown languages map to English.
    pub fn from_tag(tag: &str) -> Self {
        if tag.to_ascii_lowercase().starts_with("zh") { Self::ZhCn } else { Self::En }
    }
}
