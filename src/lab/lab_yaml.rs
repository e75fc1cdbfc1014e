//! Loads labs from their files.
//!
//! A lab's folder holds `lab.yaml` (its behaviour) and one text file per language (`zh-CN.yaml`,
//! `en.yaml`). The messages of the check kinds, `checks.zh-CN.yaml` and `checks.en.yaml`, are
//! stored next to the lab folders. An invalid file produces one [`Bad`] with the file, line, column
//! and reason. One language is enough: a missing text falls back to the other language, and
//! [`super::lint::missing_texts`] lists it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use include_dir::{Dir, include_dir};
use serde::Deserialize;

use super::action::Action;
use super::check::question::{Predicted, Question};
use super::check::{Check, Kind};
use super::course::{
    Course, Edition, HOMEWORK, Lab, Mistake, ModelOnly, Picture, StageNeeds, Step, Variant,
};
use super::lab_texts::{TextsFile, translate};
use super::legacy;
use super::lint::{Odd, examine, holes, odd_hole, odd_name, twice};
use super::source::Origin;
pub use super::source::{Bad, Source};
use super::text::{Lang, Text, tr};
use super::typing::ToType;
use super::variant::is_hidden;
use super::vars::Choice;
use crate::world::{NODES, state_folder};

/// The limit on the points of one step, which keeps all sums far from overflowing.
const MAX_POINTS: u32 = 10_000;
/// The size limit of a stored course file, which includes the teacher's own labs.
const MAX_COURSE_BYTES: u64 = 64 << 20;

/// The YAML form of a lab. `Solve` is the type of the items under `solve`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct LabFile<Solve> {
    schema: u32,
    #[serde(default)]
    order: u32,
    #[serde(default)]
    world: StageNeeds,
    picture: Option<Picture>,
    real: Option<RealSystems>,
    #[serde(default)]
    vars: BTreeMap<String, Choice>,
    steps: Vec<StepFile<Solve>>,
}

/// The value of a lab's `real` key.
#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "snake_case")]
enum RealSystems {
    Only,
}

#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
struct StepFile<Solve> {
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
    #[serde(default)]
    checks: Vec<Check>,
    #[serde(default)]
    mistakes: Vec<Mistake>,
    #[serde(default = "Vec::new")]
    solve: Vec<Solve>,
    #[serde(default)]
    allow: Vec<String>,
    #[serde(default)]
    volatile: bool,
    #[serde(default)]
    challenge: bool,
    model_only: Option<ModelOnly>,
    #[serde(default)]
    alternatives: Vec<Vec<ToType>>,
    #[serde(default = "Vec::new")]
    variants: Vec<VariantFile<Solve>>,
}

/// What a variant adds to its step.
#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
struct VariantFile<Solve> {
    id: String,
    #[serde(default)]
    setup: Vec<Action>,
    #[serde(default)]
    checks: Vec<Check>,
    #[serde(default)]
    mistakes: Vec<Mistake>,
    #[serde(default = "Vec::new")]
    solve: Vec<Solve>,
    #[serde(default)]
    alternatives: Vec<Vec<ToType>>,
}

impl<Solve: Clone> StepFile<Solve> {
    /// Returns the step with the variant's lists appended to its own.
    fn with(&self, variant: VariantFile<Solve>) -> Self {
        let mut file = self.clone();
        file.setup.extend(variant.setup);
        file.checks.extend(variant.checks);
        file.mistakes.extend(variant.mistakes);
        file.solve.extend(variant.solve);
        file.alternatives.extend(variant.alternatives);
        file
    }
}

/// The built-in labs.
static BUILT_IN: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/labs");

impl Course {
    /// Returns the built-in labs.
    ///
    /// # Panics
    /// Panics if the built-in check messages are invalid. A test loads them all.
    pub fn built_in() -> Self {
        Self::read(&Source::BuiltIn(&BUILT_IN), lab).unwrap_or_else(|bad| panic!("{bad}"))
    }

    /// Loads the labs in a folder.
    pub fn from_folder(folder: &Path) -> Result<Self, Bad> {
        Self::read(&Source::Folder(folder.into()), lab)
    }

    /// Loads the labs in the folder that `TERRARIUM_LABS` names. Without that variable, loads the
    /// built-in labs and those of the course that the student has joined.
    pub fn of_environment() -> Result<Self, Bad> {
        if super::real_machines::is_selected() {
            // The labs of a joined course are left out, because their commands would run as root
            // outside a sandbox.
            let course = match std::env::var_os("TERRARIUM_LABS") {
                Some(folder) => Self::from_folder(folder.as_ref())?,
                None => Self::built_in(),
            };
            return Ok(super::real_machines::supported_part(course));
        }
        if let Some(folder) = std::env::var_os("TERRARIUM_LABS") {
            return Self::from_folder(folder.as_ref());
        }
        let mut course = Self::built_in();
        let joined = state_folder::folder().map(|state| state.join("progress/course-labs"));
        match joined.filter(|folder| folder.exists()).map(|folder| Self::from_folder(&folder)) {
            Some(Ok(joined)) => {
                course.labs.retain(|lab| joined.lab(&lab.id).is_none());
                course.labs.extend(joined.labs);
                course.broken.extend(joined.broken);
                course.sort();
            }
            Some(Err(bad)) => course.broken.push(bad.to_string()),
            None => {}
        }
        let required = state_folder::folder().map(|state| required_labs(&state));
        let is_required = |lab: &Lab| required.iter().flatten().any(|id| *id == lab.id);
        for lab in course.labs.iter_mut().filter(|lab| lab.is_optional && is_required(lab)) {
            Arc::make_mut(lab).is_optional = false;
        }
        course.sort();
        Ok(course)
    }

    /// Loads labs with the additional checks of [`lint`]. The labs come from `folder` or from the
    /// folder that `TERRARIUM_LABS` names. If neither is given, loads the built-in labs.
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
        course.sort();
        Ok(course)
    }

    fn sort(&mut self) {
        self.labs.sort_by_key(|lab| (lab.is_optional, lab.order, lab.id.clone()));
    }
}

/// Returns the ids of the labs in the course file that the student has joined. A damaged file
/// gives an empty list; the commands that write the report explain what is wrong with it.
fn required_labs(state: &Path) -> Vec<String> {
    let path = state.join("progress/report/course.json");
    let bytes = crate::files::read_limited(&path, MAX_COURSE_BYTES).unwrap_or_default();
    let file: serde_json::Value = serde_json::from_slice(&bytes).unwrap_or_default();
    let labs = file["labs"].as_array().into_iter().flatten();
    labs.filter_map(|lab| Some(lab.as_str().or(lab["id"].as_str())?.to_owned())).collect()
}

impl Lab {
    /// Loads and lints the lab in `folder`.
    pub fn from_folder(folder: &Path) -> Result<Self, Bad> {
        let source = Source::Folder(folder.parent().unwrap_or(Path::new(".")).into());
        let id = folder.file_name().unwrap_or_default().to_string_lossy();
        lint(&source, &id, &Arc::new(words(&source)?))
    }

    /// Returns the version of the lab whose digest is the `edition` argument, so that work can be
    /// judged by the version that the student used. Earlier versions are loaded without their
    /// texts. Returns the current version if the digest is unknown.
    pub fn at_edition(&self, edition: &str) -> &Self {
        let earlier = self.earlier.iter().find(|earlier| earlier.digest == edition);
        let parsed = earlier.filter(|_| edition != self.edition).and_then(|earlier| {
            let origin = || Origin::of_text(&earlier.text, edition);
            let load = || behaviour(&origin(), &self.id, &self.words).ok().map(Arc::new);
            earlier.parsed.get_or_init(load).as_deref()
        });
        parsed.unwrap_or(self)
    }
}

/// Loads the messages of the check kinds, keyed by `kind.word`.
fn words(source: &Source) -> Result<BTreeMap<String, Text>, Bad> {
    let mut words = BTreeMap::<String, Text>::new();
    for lang in Lang::ALL {
        type Kinds = BTreeMap<String, BTreeMap<String, String>>;
        let path = format!("checks.{}.yaml", lang.tag());
        let mut files = vec![Source::BuiltIn(&BUILT_IN).yaml::<Kinds>(&path)?.0];
        // A folder of labs can override individual built-in messages.
        if matches!(source, Source::Folder(_)) && source.has(&path) {
            files.push(source.yaml(&path)?.0);
        }
        for (kind, texts) in files.into_iter().flatten() {
            for (word, text) in texts {
                words.entry(format!("{kind}.{word}")).or_default().set(lang, &text);
            }
        }
    }
    Ok(words)
}

/// A function that loads the lab in the folder `id`: [`lab()`] or [`lint`].
pub type Reader = fn(&Source, &str, &Arc<BTreeMap<String, Text>>) -> Result<Lab, Bad>;

/// Loads the lab in the folder `id`.
pub fn lab(source: &Source, id: &str, words: &Arc<BTreeMap<String, Text>>) -> Result<Lab, Bad> {
    let origin = source.read(&format!("{id}/lab.yaml"))?;
    let mut lab = behaviour(&origin, id, words)?;
    lab.notices.extend(origin.notice.clone());
    lab.is_optional = matches!(source, Source::BuiltIn(_)) && !HOMEWORK.contains(&id);
    let file = |lang: Lang| format!("{id}/{}.yaml", lang.tag());
    let mut langs = Lang::ALL.to_vec();
    langs.retain(|lang| source.has(&file(*lang)));
    for lang in if langs.is_empty() { vec![Lang::En] } else { langs } {
        let (texts, origin) = source.yaml::<TextsFile>(&file(lang))?;
        translate(&mut lab, lang, texts).map_err(|odd| origin.bad(odd))?;
        lab.notices.extend(origin.notice);
    }
    examine(&lab).map_err(|odd| origin.bad(odd))?;
    legacy::infer_typed_fields(&mut lab);
    for Origin { digest, text, .. } in editions(source, id)? {
        lab.earlier.push(Edition { digest, text, parsed: OnceLock::new() });
    }
    Ok(lab)
}

/// Reads the earlier versions of a lab's `lab.yaml`.
fn editions(source: &Source, id: &str) -> Result<Vec<Origin>, Bad> {
    let folder = format!("{id}/editions");
    let names = if source.has(&folder) { source.list(&folder)? } else { Vec::new() };
    let names = names.iter().filter(|name| name.ends_with(".yaml"));
    names.map(|name| source.read(&format!("{folder}/{name}"))).collect()
}

/// Builds a lab without texts from its `lab.yaml`.
fn behaviour(origin: &Origin, id: &str, words: &Arc<BTreeMap<String, Text>>) -> Result<Lab, Bad> {
    // A file with a `do` key cannot be in the first lab format. Testing for that key saves parsing
    // most files a second time to find out their format.
    let has_commands = origin.text.lines().any(|line| line.trim_start().starts_with("do:"));
    let lab = if !has_commands && legacy::has_action_solutions(&origin.parse()?) {
        assemble(origin, id, words, |step, solution| {
            step.solution = solution;
            legacy::adopt_answers(step);
        })
    } else {
        assemble(origin, id, words, |step, exercise: Vec<ToType>| {
            step.lines.extend(exercise.into_iter().map(|line| ToType { exercise: true, ..line }));
        })
    }?;
    if lab.stage.nodes > NODES {
        let what = tr!("lab-too-many-nodes", limit = NODES);
        return Err(origin.bad(Odd::new("", &lab.stage.nodes.to_string(), what)));
    }
    if let Some(step) = lab.steps.iter().find(|step| step.points > MAX_POINTS) {
        let what = tr!("lab-too-many-points", limit = MAX_POINTS);
        return Err(origin.bad(Odd::new(&step.id, "points", what)));
    }
    twice(&lab).map_or(Ok(lab), |odd| Err(origin.bad(odd)))
}

/// Parses a `lab.yaml`. `add_solve` adds the items under `solve` to a step.
fn assemble<Solve: Clone + serde::de::DeserializeOwned>(
    origin: &Origin,
    id: &str,
    words: &Arc<BTreeMap<String, Text>>,
    add_solve: fn(&mut Step, Vec<Solve>),
) -> Result<Lab, Bad> {
    let file: LabFile<Solve> = origin.parse()?;
    if file.schema != 1 {
        let what = tr!("lab-unknown-schema", schema = file.schema);
        return Err(origin.bad(Odd::new("", "schema", what)));
    }
    let mut lab = Lab {
        id: id.into(),
        order: file.order,
        title: Text::default(),
        about: Text::default(),
        asks: Text::default(),
        explain: Text::default(),
        is_optional: false,
        is_real_only: file.real == Some(RealSystems::Only),
        stage: file.world,
        picture: file.picture,
        vars: file.vars,
        steps: file.steps.into_iter().map(|file| step(file, add_solve)).collect(),
        edition: origin.digest.clone(),
        earlier: Vec::new(),
        notices: Vec::new(),
        words: words.clone(),
    };
    lab.declare_variants();
    Ok(lab)
}

fn step<Solve: Clone>(mut file: StepFile<Solve>, add_solve: fn(&mut Step, Vec<Solve>)) -> Step {
    let variants = std::mem::take(&mut file.variants).into_iter().map(|variant| Variant {
        id: variant.id.clone(),
        step: step(file.with(variant), add_solve),
    });
    let variants = variants.collect();
    // Questions are checked last, because the step's work may determine their answers.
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
    let mut step = Step {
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
        lines: file.lines,
        predict: Arc::new(file.predict),
        checks,
        mistakes: file.mistakes,
        allow: file.allow,
        volatile: file.volatile,
        solution: Vec::new(),
        is_challenge: file.challenge,
        model_only: file.model_only,
        alternatives: file.alternatives,
        variants,
    };
    add_solve(&mut step, file.solve);
    step
}

/// Loads the lab in the folder `id`, and also verifies that every placeholder and every machine
/// name in its files refers to something.
pub fn lint(source: &Source, id: &str, words: &Arc<BTreeMap<String, Text>>) -> Result<Lab, Bad> {
    let lab = lab(source, id, words)?;
    let own: BTreeSet<&str> =
        lab.vars.keys().map(String::as_str).filter(|name| !is_hidden(name)).collect();
    // A text may also use the arguments of a check's messages.
    let seen = words
        .values()
        .flat_map(|text| Lang::ALL.into_iter().flat_map(|lang| holes(text.get(lang))));
    let all: BTreeSet<&str> = seen.chain(own.iter().copied()).collect();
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
    // The `fix` command, like a message, can use a placeholder such as `{saw:who}` for a value that
    // the mistake's condition observed.
    let saw: Vec<_> = all.iter().map(|name| format!("saw:{name}")).collect();
    let own = own.iter().copied().chain(saw.iter().map(String::as_str)).collect();
    look(format!("{id}/lab.yaml"), &|file| {
        odd_hole(file, &own, nodes).or_else(|| odd_name(file, nodes))
    })?;
    for origin in editions(source, id)? {
        behaviour(&origin, id, words)?;
    }
    Ok(lab)
}
