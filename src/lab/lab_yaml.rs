//! The files of a lab, read and put together.
//!
//! A lab's folder holds `lab.yaml` (what happens) and one file of texts a language (`zh-CN.yaml`, `en.yaml`); beside the
//! labs lie `checks.zh-CN.yaml` and `checks.en.yaml`, the texts of the check kinds. A file that is not as it should be
//! gives one [`Bad`]: file, line, column, what is wrong and what was expected. One language is enough: what the other lacks
//! falls back to it; [`super::lint::missing_texts`] tells.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use include_dir::{Dir, include_dir};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::action::Action;
use super::check::question::{Predicted, Question};
use super::check::{Check, Kind};
use super::course::{Course, Lab, Mistake, Picture, StageNeeds, Step};
use super::lab_texts::{TextsFile, translate};
use super::lint::{Odd, examine, holes, odd_hole, odd_name, twice};
use super::sealed_log::digest;
use super::text::{Lang, Text};
use super::typing::ToType;
use super::vars::Choice;
use crate::world::NODES;
use crate::world::command::near;

/// `:LINE:COLUMN`; nothing for a file as a whole.
fn place(line: usize, column: usize) -> String {
    if line == 0 { String::new() } else { format!(":{line}:{column}") }
}

/// What is wrong with a lab file, and where.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{file}{}: {what}", place(*.line, *.column))]
pub struct Bad {
    /// The file, as it can be opened.
    pub file: String,
    /// The line, from 1; 0 if the file as a whole is meant.
    pub line: usize,
    /// The column, from 1; 0 if the line as a whole is meant.
    pub column: usize,
    /// What is wrong and what was expected.
    pub what: String,
}

const NO_LAB: &str = "no lab here: a lab is a folder with a lab.yaml";

/// Where the files are.
#[derive(Debug, Clone)]
pub enum Source {
    /// In the program.
    BuiltIn(&'static Dir<'static>),
    Folder(PathBuf),
}

impl Source {
    /// The names of the folders that hold a lab, sorted.
    ///
    /// # Errors
    /// [`Bad`] if there is none, or no folder to look in.
    pub fn labs(&self) -> Result<Vec<String>, Bad> {
        let mut labs: Vec<String> = match self {
            Self::BuiltIn(dir) => dir.dirs().map(|d| d.path().display().to_string()).collect(),
            Self::Folder(folder) => std::fs::read_dir(folder)
                .map_err(|e| self.bad("", e.to_string()))?
                .filter_map(|entry| Some(entry.ok()?.file_name().to_string_lossy().into_owned()))
                .collect(),
        };
        labs.retain(|lab| self.read(&format!("{lab}/lab.yaml")).is_ok());
        labs.sort();
        if labs.is_empty() {
            let what = if self.has("lab.yaml") {
                "this is a lab: name the folder above it"
            } else {
                NO_LAB
            };
            return Err(self.bad("", what.into()));
        }
        Ok(labs)
    }

    fn bad(&self, path: &str, what: String) -> Bad {
        Bad { file: self.name(path), line: 0, column: 0, what }
    }

    /// The file as it would be opened.
    fn name(&self, path: &str) -> String {
        match self {
            Self::BuiltIn(_) => format!("labs/{path}"),
            Self::Folder(folder) => folder.join(path).display().to_string(),
        }
    }

    fn has(&self, path: &str) -> bool {
        match self {
            Self::BuiltIn(dir) => dir.get_file(path).is_some(),
            Self::Folder(folder) => folder.join(path).exists(),
        }
    }

    fn read(&self, path: &str) -> Result<String, Bad> {
        let bad = |what| self.bad(path, what);
        match self {
            Self::BuiltIn(dir) => {
                let text = dir.get_file(path).and_then(include_dir::File::contents_utf8);
                text.map(str::to_owned).ok_or_else(|| bad("the file is missing".into()))
            }
            Self::Folder(folder) => {
                std::fs::read_to_string(folder.join(path)).map_err(|e| bad(e.to_string()))
            }
        }
    }

    fn yaml<T: DeserializeOwned>(&self, path: &str) -> Result<(T, Origin), Bad> {
        let text = self.read(path)?;
        let origin = Origin { file: self.name(path), text };
        if let Some(line) = too_deep(&origin.text) {
            return Err(Bad {
                file: origin.file,
                line,
                column: 0,
                what: format!("more than {DEEPEST} brackets are open"),
            });
        }
        // What the parser stumbles over may have hidden a field from who reads along with it.
        let unreadable = || serde_yaml::from_str::<serde_yaml::Value>(&origin.text).err();
        let value = serde_yaml::from_str(&origin.text)
            .map_err(|e| origin.bad_yaml(&unreadable().unwrap_or(e)))?;
        Ok((value, origin))
    }
}

/// So many brackets may be open at once: the time that a parser of YAML takes grows with the square.
const DEEPEST: usize = 500;

/// The line in which too many brackets are open.
fn too_deep(text: &str) -> Option<usize> {
    let (mut line, mut open) = (1, 0_usize);
    text.bytes().find_map(|byte| {
        match byte {
            b'\n' => line += 1,
            b'[' | b'{' => open += 1,
            b']' | b'}' => open = open.saturating_sub(1),
            _ => {}
        }
        (open > DEEPEST).then_some(line)
    })
}

/// A file that was read, kept to say where something stands in it.
struct Origin {
    file: String,
    text: String,
}

impl Origin {
    /// What the parser says. What was begun and not ended is told where it begins. Where a line begins nothing else can be wrong than its
    /// place; behind that, a text has signs in it that mean something.
    fn bad_yaml(&self, error: &serde_yaml::Error) -> Bad {
        let mut at = error.location().map_or((0, 0), |at| (at.line(), at.column()));
        let said = error.to_string();
        let (what, rest) = said.split_once(" at line ").unwrap_or((&said, ""));
        let begun = ["simple key", "flow", "quoted"].into_iter().find(|kind| rest.contains(kind));
        if let Some((line, column)) =
            begun.and(rest.rsplit_once(" at line ")).and_then(|it| it.1.split_once(" column "))
        {
            at = (line.parse().unwrap_or(0), column.parse().unwrap_or(0));
        }
        let line = self.text.lines().nth(at.0.saturating_sub(1)).unwrap_or_default();
        let before: String = line.chars().take(at.1.saturating_sub(1)).collect();
        let cure = match begun {
            Some("simple key") => {
                "; a key ends with a colon and a blank, and a line of a text stands further in"
            }
            None if !rest.contains(", while ") && !what.ends_with("in this context") => "",
            None if line.trim_start_matches(' ').starts_with('\t') => {
                "; blanks indent a line, and no tab"
            }
            None if before
                .trim_start_matches([' ', '-'])
                .chars()
                .all(|c| c.is_alphanumeric() || c == '_') =>
            {
                "; this line is not indented as the ones beside it"
            }
            None if before.ends_with('\'') => "; an apostrophe between two others is written twice",
            None => "; a text with {braces}, a colon or other signs stands in quotes",
            Some(_) => "",
        };
        self.told(at, &format!("{what}{cure}"))
    }

    /// With the name that was probably meant, where the message says which there are.
    fn told(&self, (line, column): (usize, usize), what: &str) -> Bad {
        let meant = what.split_once(", expected ").and_then(|(said, names)| {
            let word = said.rsplit('`').nth(1)?.trim_matches(['{', '}']);
            near(
                word,
                names
                    .trim_start_matches("one of")
                    .split(|c| " ,`()".contains(c))
                    .filter(|name| name.len() > 2),
            )
        });
        let meant = meant.map_or(String::new(), |name| format!("; did you mean `{name}`?"));
        Bad { file: self.file.clone(), line, column, what: format!("{what}{meant}") }
    }

    /// An odd word at the line where it stands, as a whole value, after the line that names its step.
    fn bad(&self, Odd { step, word: text, what }: Odd) -> Bad {
        let lines = || self.text.lines().enumerate();
        let names_step =
            |line: &str| line.trim_start().trim_start_matches("- ") == format!("id: {step}");
        let start = lines().find(|(_, line)| names_step(line)).map_or(0, |(i, _)| i);
        let word = |line: &str| {
            line.match_indices(&text).map(|(i, _)| i).find(|i| {
                let end = line[i + text.len()..].chars().next();
                let begin = line[..*i].chars().next_back();
                let joined = |c: Option<char>| {
                    c.is_some_and(|c| c.is_alphanumeric() || c == '-' || c == '_')
                };
                !joined(begin) && !joined(end)
            })
        };
        let at = lines()
            .skip(start)
            .find_map(|(i, line)| Some((i + 1, line[..word(line)?].chars().count() + 1)));
        self.told(at.unwrap_or((start + 1, 1)), &what)
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct LabFile {
    schema: u32,
    #[serde(default)]
    order: u32,
    world: StageNeeds,
    picture: Option<Picture>,
    #[serde(default)]
    vars: BTreeMap<String, Choice>,
    steps: Vec<StepFile>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StepFile {
    id: String,
    points: u32,
    lingers: Option<bool>,
    #[serde(default)]
    ready: Vec<Check>,
    #[serde(default)]
    setup: Vec<Action>,
    #[serde(default, rename = "do")]
    lines: Vec<ToType>,
    #[serde(default)]
    predict: Vec<Question>,
    checks: Vec<Check>,
    #[serde(default)]
    mistakes: Vec<Mistake>,
    #[serde(default)]
    solve: Vec<ToType>,
}

/// The labs that are built in.
static BUILT_IN: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/labs");

impl Course {
    /// The labs that are built in.
    ///
    /// # Panics
    /// If a built-in lab is invalid; a test reads them all.
    pub fn built_in() -> Self {
        Self::read(&Source::BuiltIn(&BUILT_IN), lab).unwrap_or_else(|bad| panic!("{bad}"))
    }

    /// The labs of a folder.
    pub fn from_folder(folder: &Path) -> Result<Self, Bad> {
        Self::read(&Source::Folder(folder.into()), lab)
    }

    /// The labs of the folder that `TERRARIUM_LABS` names, or else the built-in ones.
    pub fn of_environment() -> Result<Self, Bad> {
        std::env::var_os("TERRARIUM_LABS").map_or_else(
            || Ok(Self::built_in()),
            |folder| Self::from_folder(&PathBuf::from(folder)),
        )
    }

    /// The same, or the labs of `folder`, as their author wants them read: a word that stands for nothing is found.
    pub fn lint(folder: Option<&Path>) -> Result<Self, Bad> {
        let named = || std::env::var_os("TERRARIUM_LABS").map(PathBuf::from);
        let source = folder
            .map(Path::to_path_buf)
            .or_else(named)
            .map_or(Source::BuiltIn(&BUILT_IN), Source::Folder);
        Self::read(&source, lint)
    }

    fn read(source: &Source, lab: Reader) -> Result<Self, Bad> {
        let (words, mut course) = (Arc::new(words(source)?), Self::default());
        for id in source.labs()? {
            match lab(source, &id, &words) {
                Ok(lab) => course.labs.push(Arc::new(lab)),
                Err(bad) => course.broken.push(bad.to_string()),
            }
        }
        course.labs.sort_by(|a, b| (a.order, &a.id).cmp(&(b.order, &b.id)));
        Ok(course)
    }
}

impl Lab {
    /// The lab in a folder of its own, with the texts of the check kinds beside the folder or else the built-in ones.
    pub fn from_folder(folder: &Path) -> Result<Self, Bad> {
        let source = Source::Folder(folder.parent().unwrap_or(Path::new(".")).into());
        let id = folder.file_name().unwrap_or_default().to_string_lossy();
        lint(&source, &id, &Arc::new(words(&source)?))
    }
}

/// The texts of the check kinds, by `kind.word`.
fn words(source: &Source) -> Result<BTreeMap<String, Text>, Bad> {
    let mut words = BTreeMap::<String, Text>::new();
    for lang in Lang::ALL {
        type Kinds = BTreeMap<String, BTreeMap<String, String>>;
        let path = format!("checks.{}.yaml", lang.tag());
        // A folder of one's own need not repeat the texts that are built in.
        let (kinds, _) = match (source, source.read(&path)) {
            (Source::Folder(_), Err(_)) => Source::BuiltIn(&BUILT_IN).yaml::<Kinds>(&path)?,
            _ => source.yaml::<Kinds>(&path)?,
        };
        for (kind, texts) in kinds {
            for (word, text) in texts {
                words.entry(format!("{kind}.{word}")).or_default().set(lang, &text);
            }
        }
    }
    Ok(words)
}

/// Reads the lab in the folder `id`: [`lab()`] or [`lint`].
pub type Reader = fn(&Source, &str, &Arc<BTreeMap<String, Text>>) -> Result<Lab, Bad>;

/// The lab in the folder `id`.
pub fn lab(source: &Source, id: &str, words: &Arc<BTreeMap<String, Text>>) -> Result<Lab, Bad> {
    let (written, origin) = source.yaml::<LabFile>(&format!("{id}/lab.yaml"))?;
    if written.schema != 1 {
        return Err(origin.bad(Odd::new(
            "",
            "schema",
            format!("schema {} is not known, expected 1", written.schema),
        )));
    }
    if written.world.nodes > NODES {
        let what = format!("a world has {NODES} nodes at most");
        return Err(origin.bad(Odd::new("", &written.world.nodes.to_string(), what)));
    }
    let mut lab = Lab {
        id: id.into(),
        order: written.order,
        title: Text::default(),
        about: Text::default(),
        asks: Text::default(),
        explain: Text::default(),
        stage: written.world,
        picture: written.picture,
        vars: written.vars,
        steps: written.steps.into_iter().map(step).collect(),
        edition: digest(&[origin.text.as_bytes()]),
        words: words.clone(),
    };
    twice(&lab).map_or(Ok(()), |odd| Err(origin.bad(odd)))?;
    let file = |lang: Lang| format!("{id}/{}.yaml", lang.tag());
    let mut langs = Lang::ALL.to_vec();
    langs.retain(|lang| source.has(&file(*lang)));
    for lang in if langs.is_empty() { vec![Lang::En] } else { langs } {
        let (texts, origin) = source.yaml::<TextsFile>(&file(lang))?;
        translate(&mut lab, lang, texts).map_err(|odd| origin.bad(odd))?;
    }
    examine(&lab).map_err(|odd| origin.bad(odd))?;
    Ok(lab)
}

fn step(file: StepFile) -> Step {
    // Each question is checked, after all else, for it may come out only by the step's work.
    let asked = file
        .predict
        .iter()
        .map(|q| Check { kind: Kind::Predicted(Predicted(q.id.clone())), named: None });
    let asked: Vec<_> = asked.collect();
    let checks = file
        .checks
        .into_iter()
        .filter(|check| !asked.contains(check))
        .chain(asked.clone())
        .collect();
    let exercise = file.solve.into_iter().map(|line| ToType { exercise: true, ..line });
    Step {
        id: file.id,
        title: Text::default(),
        goal: Text::default(),
        hints: Vec::new(),
        debrief: Text::default(),
        says: BTreeMap::new(),
        points: file.points,
        lingers: file.lingers != Some(false),
        ready: file.ready,
        setup: file.setup,
        lines: file.lines.into_iter().chain(exercise).collect(),
        predict: Arc::new(file.predict),
        checks,
        mistakes: file.mistakes,
    }
}

/// The lab in the folder `id` as its author wants it read: every hole and every name in its files stands for something.
///
/// # Errors
/// [`Bad`].
pub fn lint(source: &Source, id: &str, words: &Arc<BTreeMap<String, Text>>) -> Result<Lab, Bad> {
    let lab = lab(source, id, words)?;
    let own: BTreeSet<&str> = lab.vars.keys().map(String::as_str).collect();
    // A text may also tell what a check saw.
    let seen = words
        .values()
        .flat_map(|text| Lang::ALL.into_iter().flat_map(|lang| holes(text.get(lang))));
    let all = seen.chain(own.iter().copied()).collect();
    let nodes = lab.stage.nodes;
    let look = |path: String, find: &dyn Fn(&serde_yaml::Value) -> Option<Odd>| {
        let (file, origin) = source.yaml(&path)?;
        find(&file).map_or(Ok(()), |odd| Err(origin.bad(odd)))
    };
    for path in Lang::ALL
        .map(|lang| format!("{id}/{}.yaml", lang.tag()))
        .into_iter()
        .filter(|path| source.has(path))
    {
        look(path, &|file| odd_hole(file, &all, nodes))?;
    }
    look(format!("{id}/lab.yaml"), &|file| {
        odd_hole(file, &own, nodes).or_else(|| odd_name(file, nodes))
    })?;
    Ok(lab)
}
