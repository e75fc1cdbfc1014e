//! Translations: every message that a user reads, in English and Chinese.
//!
//! Messages are Fluent files in `assets/locales/LANGUAGE/`, one file for each area of the program,
//! and are compiled into the binary. A message that is missing in one language falls back to
//! English. A message that is missing in English shows its id, so the gap is visible.

mod lang;
mod message;

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{LazyLock, OnceLock};

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentArgs, FluentError, FluentResource, FluentValue};

pub use lang::Lang;
pub use message::Message;

/// Concatenates the Fluent files of one language.
macro_rules! catalog {
    ($tag:literal) => {
        catalog!($tag: "common" "screen" "report" "cli" "doctor" "world" "raft" "lab"
            "union" "volume" "gluster" "container" "machines" "own-node" "real" "hosts" "etcd")
    };
    ($tag:literal: $($area:literal)*) => {
        concat!($(include_str!(concat!("../../assets/locales/", $tag, "/", $area, ".ftl"))),*)
    };
}

/// The tag, native name and Fluent source of each language.
const LANGUAGES: &[(&str, &str, &str)] =
    &[("en", "English", catalog!("en")), ("zh-CN", "简体中文", catalog!("zh-CN"))];

/// The parsed messages of each language, loaded on first use.
static BUNDLES: [LazyLock<FluentBundle<FluentResource>>; 2] =
    [LazyLock::new(|| bundle(0)), LazyLock::new(|| bundle(1))];

/// The language that the user selected; see [`select`].
static SELECTED: OnceLock<fn() -> Texts> = OnceLock::new();
/// The index of the language set by [`switch_to`], or `usize::MAX`.
static SWITCHED: AtomicUsize = AtomicUsize::new(usize::MAX);

/// Sets the function that [`current`] calls to find the user's language. That function runs only
/// when a message is needed.
pub(crate) fn select(language: fn() -> Texts) {
    let _ = SELECTED.set(language);
}

/// Returns the messages in the language that the user selected. If none was selected, uses the
/// language of the locale.
pub(crate) fn current() -> Texts {
    match SWITCHED.load(Ordering::Relaxed) {
        index if index < LANGUAGES.len() => Texts(index),
        _ => SELECTED.get().map_or_else(Texts::of_environment, |language| language()),
    }
}

/// Makes [`current`] return `texts` from now on, because the user switched languages.
pub(crate) fn switch_to(texts: Texts) {
    SWITCHED.store(texts.0, Ordering::Relaxed);
}

/// The messages of one language, identified by its index in the list of languages.
#[derive(Clone, Copy, Default)]
pub struct Texts(usize);

impl Texts {
    /// Returns the messages for a tag (`zh-CN`) or a POSIX locale (`zh_CN.UTF-8`). Unknown
    /// languages map to English.
    pub fn new(tag: &str) -> Self {
        Self(LANGUAGES.iter().position(|(own, ..)| tag.starts_with(&own[..2])).unwrap_or(0))
    }

    /// Returns the messages for the environment: `TERRARIUM_LANGUAGE` (which the screen sets in a
    /// lab's shell), then `LC_ALL`, `LC_MESSAGES` and `LANG`.
    pub fn of_environment() -> Self {
        let set = |name| std::env::var(name).ok().filter(|v: &String| !v.is_empty());
        let names = ["TERRARIUM_LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG"];
        Self::new(&names.into_iter().find_map(set).unwrap_or_default())
    }

    /// Returns the next language, wrapping around.
    #[must_use]
    pub fn next(&self) -> Self {
        Self((self.0 + 1) % LANGUAGES.len())
    }

    /// Returns the language tag: `en` or `zh-CN`.
    pub fn tag(&self) -> &'static str {
        LANGUAGES[self.0].0
    }

    /// Returns the language as an enum.
    pub fn lang(&self) -> Lang {
        Lang::from_tag(self.tag())
    }

    /// Returns the native name of the language.
    pub fn name(&self) -> &'static str {
        LANGUAGES[self.0].1
    }

    /// Returns the message with this id.
    pub fn get(&self, id: &str) -> String {
        self.with(id, &[])
    }

    /// Returns the message with this id, with its arguments filled in.
    pub fn with(&self, id: &str, args: &[(&str, FluentValue<'_>)]) -> String {
        let args: FluentArgs = args.iter().map(|(k, v)| (*k, v.clone())).collect();
        let mut missing = Vec::new();
        let text = self.format(id, &args, &mut missing);
        debug_assert!(missing.is_empty(), "{id}: {missing:?}");
        text.unwrap_or_else(|| id.into())
    }

    /// Returns the length of a text as a phrase ("12 words"). A Chinese character counts as one
    /// word.
    pub fn length(&self, text: &str) -> String {
        let (mut n, mut in_word) = (0, false);
        for c in text.chars() {
            let is_wide = unicode_width::UnicodeWidthChar::width(c) == Some(2);
            n += u32::from(is_wide || c.is_alphanumeric() && !in_word);
            in_word = !is_wide && c.is_alphanumeric();
        }
        self.with("length", &[("n", n.into())])
    }

    /// Joins names into a phrase: `n1, n2 and n3`.
    pub fn list(&self, names: &[&str]) -> String {
        match names {
            [first @ .., before, last] => {
                let first: String = first
                    .iter()
                    .map(|name| self.with("list-more", &[("name", (*name).into())]))
                    .collect();
                first
                    + &self.with(
                        "list-last",
                        &[("before", (*before).into()), ("last", (*last).into())],
                    )
            }
            _ => names.concat(),
        }
    }

    /// Translates an English error by finding the `error-*` message that matches it. Returns the
    /// text unchanged if no message matches.
    #[deprecated(note = "build a `Message` from an id instead")]
    pub fn of_english(&self, said: &str) -> String {
        let all =
            LANGUAGES[0].2.lines().filter(|_| self.0 > 0).filter_map(|line| line.split_once(" = "));
        let mut all = all.filter(|(id, _)| id.starts_with("error-"));
        let found = all.find_map(|(id, english)| {
            let parts = match_template(english, said)?
                .into_iter()
                .map(|(name, part)| (name, self.of_english(part).into()));
            Some(self.with(id, &parts.collect::<Vec<_>>()))
        });
        found.unwrap_or_else(|| said.into())
    }

    /// Returns the message with this id, or `None` if it does not exist.
    pub fn find(&self, id: &str) -> Option<String> {
        self.format(id, &FluentArgs::new(), &mut Vec::new())
    }

    /// Formats a message in this language, falling back to English.
    fn format(
        &self,
        id: &str,
        args: &FluentArgs,
        missing: &mut Vec<FluentError>,
    ) -> Option<String> {
        let mut bundles = [self.0, 0].into_iter().map(|index| &*BUNDLES[index]);
        let (bundle, pattern) =
            bundles.find_map(|bundle| Some((bundle, bundle.get_message(id)?.value()?)))?;
        Some(bundle.format_pattern(pattern, Some(args), missing).into_owned())
    }
}

/// Matches a rendered message against its template and returns the values of the arguments.
fn match_template<'a>(text: &'a str, said: &'a str) -> Option<Vec<(&'a str, &'a str)>> {
    let Some((before, rest)) = text.split_once("{ $") else { return (text == said).then(Vec::new) };
    let ((name, rest), said) = (rest.split_once(" }")?, said.strip_prefix(before)?);
    let mut ends = said.char_indices().map(|(at, _)| at).chain([said.len()]);
    ends.find_map(|end| {
        let mut all = match_template(rest, &said[end..])?;
        all.push((name, &said[..end]));
        Some(all)
    })
}

fn bundle(index: usize) -> FluentBundle<FluentResource> {
    let (tag, _, source) = LANGUAGES[index];
    let resource = FluentResource::try_new(source.into()).unwrap_or_else(|(good, _)| good);
    let mut bundle = FluentBundle::new_concurrent(tag.parse().into_iter().collect());
    bundle.set_use_isolating(false);
    bundle.add_resource_overriding(resource);
    bundle
}

/// Formats a size in binary units, as `ls -h` does: `12 KiB`.
pub fn size(bytes: u64) -> String {
    const UNITS: [&str; 5] = ["B", "KiB", "MiB", "GiB", "TiB"];
    let (mut n, mut unit) = (bytes as f64, 0);
    while n >= 1024.0 && unit + 1 < UNITS.len() {
        (n, unit) = (n / 1024.0, unit + 1);
    }
    if unit == 0 || n >= 10.0 {
        format!("{n:.0} {}", UNITS[unit])
    } else {
        format!("{n:.1} {}", UNITS[unit])
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use fluent_bundle::FluentResource;

    use super::{LANGUAGES, Texts};

    fn names(source: &str) -> BTreeSet<&str> {
        source
            .lines()
            .filter(|l| !l.starts_with([' ', '#', '}']))
            .filter_map(|l| l.split_once(" = "))
            .map(|l| l.0)
            .collect()
    }

    /// Only `help-*` messages may be missing in English, because their English text is in the
    /// source.
    #[test]
    fn both_languages_parse_and_define_the_same_ids() {
        for (tag, _, source) in LANGUAGES {
            assert!(FluentResource::try_new((*source).into()).is_ok(), "{tag} does not parse");
        }
        let mut chinese = names(LANGUAGES[1].2);
        chinese.retain(|name| !name.starts_with("help-") || name.ends_with("-examples"));
        assert_eq!(names(LANGUAGES[0].2), chinese);
    }

    /// An English error is translated by matching it against the messages. Unknown text is
    /// unchanged.
    #[test]
    #[allow(deprecated)]
    fn english_errors_can_still_be_translated_by_matching() {
        let said = "n2 is not running; start it with `lab start n2`";
        assert_eq!(Texts::new("zh-CN").of_english(said), "n2 未运行；可用 `lab start n2` 启动");
        assert_eq!(Texts::new("en").of_english(said), said);
        assert_eq!(Texts::new("zh-CN").of_english("never heard"), "never heard");
    }

    #[test]
    fn unknown_locales_use_english_and_unknown_ids_show_themselves() {
        assert_eq!(Texts::new("zh_CN.UTF-8").tag(), "zh-CN");
        assert_eq!(Texts::new("C").tag(), "en");
        assert_eq!(Texts::new("en").next().tag(), "zh-CN");
        assert_eq!(Texts::new("zh-CN").get("no-such-text"), "no-such-text");
    }
}
