//! The user's language and colour theme, stored in `$XDG_STATE_HOME/terrarium/screen.json`.
//!
//! The environment supplies any value that the user has not chosen. An unreadable file causes a
//! warning and is never overwritten.

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};

use serde::{Deserialize, Serialize};

use crate::diagram::theme::{Depth, Theme};
use crate::diagram::width::plain;
use crate::files::{FileError, Problem, stored};
use crate::i18n::{Lang, Texts};
use crate::world::state_folder;

const FILE: &str = "screen.json";
/// The maximum size of the file, in bytes.
const LIMIT: u64 = 64 << 10;

/// Whether this process has already reported a problem with the file.
static WARNED: AtomicBool = AtomicBool::new(false);

/// The user's choices.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Settings {
    /// The language tag.
    language: Option<String>,
    /// The name of the theme.
    theme: Option<String>,
}

impl Settings {
    /// Reads the user's settings. If the file is unreadable, prints a warning (once per process)
    /// and returns the defaults.
    pub fn load() -> Self {
        state_folder::folder().map_or_else(Self::default, |folder| Self::of(&folder))
    }

    /// Like [`Settings::load`], but reads the file in `folder`.
    pub fn of(folder: &Path) -> Self {
        Self::read(folder).unwrap_or_else(|error| {
            let defaults = Self::default();
            defaults.warn(&error);
            defaults
        })
    }

    /// Reads the user's settings and returns any warning instead of printing it. Later calls of
    /// other functions print no warning either, because the caller draws on the whole terminal and
    /// printing would corrupt the display.
    pub(crate) fn load_for_screen() -> (Self, Option<String>) {
        WARNED.store(true, Ordering::Relaxed);
        match state_folder::folder().map(|folder| Self::read(&folder)).transpose() {
            Ok(settings) => (settings.unwrap_or_default(), None),
            Err(error) => (Self::default(), Some(Self::default().warning(&error))),
        }
    }

    /// Returns the messages in the chosen language, or else in that of the locale.
    pub fn texts(&self) -> Texts {
        self.language.as_deref().map_or_else(Texts::of_environment, Texts::new)
    }

    /// Returns the theme that the user chose. If there is none, returns the default for the
    /// terminal's background, which is light if the `light` argument is true.
    pub fn theme(&self, light: bool) -> Theme {
        let default = if light { "light" } else { "dark" };
        Theme::new(self.theme.as_deref().unwrap_or(default), Depth::of_environment())
    }

    /// Saves the language and the theme. Prints a warning if that fails.
    pub fn keep(&mut self, texts: &Texts, theme: &Theme) {
        if let Err(error) = self.try_keep(texts, theme) {
            self.warn(&error);
        }
    }

    /// Saves the language and the theme.
    pub(crate) fn try_keep(&mut self, texts: &Texts, theme: &Theme) -> Result<(), FileError> {
        (self.language, self.theme) = (Some(texts.tag().into()), Some(theme.name().into()));
        self.save()
    }

    /// Saves the language. Prints a warning if that fails.
    pub fn speak(&mut self, lang: Lang) {
        self.language = Some(lang.tag().into());
        if let Err(error) = self.save() {
            self.warn(&error);
        }
    }

    /// Writes the file in `folder`, unless the existing file is unreadable.
    pub(crate) fn save_in(&self, folder: &Path) -> Result<(), FileError> {
        Self::read(folder)?;
        let path = folder.join(FILE);
        stored::write(&path, self).map_err(|error| FileError::new(&path, Problem::Io(error)))
    }

    /// Renders a warning about the file. The language is taken directly from these settings,
    /// because looking up the current language in the usual way would load the settings again.
    pub(crate) fn warning(&self, error: &FileError) -> String {
        let texts = self.texts();
        plain(&texts.with("settings-unusable", &[("why", error.message().render(&texts).into())]))
    }

    fn warn(&self, error: &FileError) {
        if !WARNED.swap(true, Ordering::Relaxed) {
            eprintln!("terrarium: {}", self.warning(error));
        }
    }

    fn read(folder: &Path) -> Result<Self, FileError> {
        Ok(stored::read(&folder.join(FILE), LIMIT)?.unwrap_or_default())
    }

    fn save(&self) -> Result<(), FileError> {
        state_folder::folder().map_or(Ok(()), |folder| self.save_in(&folder))
    }
}
