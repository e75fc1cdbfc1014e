//! Marks for many hand-ins, and what a marker should look at.
//!
//! A hand-in is marked by itself ([`grade`]): each page's evidence is judged again by the marker's labs. Then all are laid
//! beside one another ([`super::copied_work`]).
//!
//! What it shows is order and consistency. That a student sat before the machine alone it cannot show; for that there
//! are two questions about the student's own run to ask them.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Serialize;

use super::document;
use super::hand_in::{HandIn, checksums};
use super::points::{self, Standing};
use crate::i18n::Texts;
use crate::lab::evidence::Page;
use crate::lab::progress::{State, seed_of};
use crate::lab::session::Outcome;
use crate::lab::{Course, Lab, vars};

/// Half a year, in seconds: what is older was done in another course.
const LONG: u64 = 182 * 86400;

/// Fewer times between events are no rhythm.
const FEW: usize = 6;

/// What a marker gets of one hand-in.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Grade {
    /// The version of this form.
    pub schema: u32,
    pub file: String,
    pub number: String,
    pub name: String,
    /// Nothing where a person has to decide.
    pub points: Option<f64>,
    /// What it gives if a person finds that it is the student's own work.
    pub if_own: Option<f64>,
    pub out_of: f64,
    /// The steps of the course, in order; none where a person has to decide.
    pub steps: Vec<Step>,
    /// About how many labs the student tells in own words. The points for that a person gives.
    pub explained: usize,
    /// About how many the homework asks it.
    pub to_explain: usize,
    /// Lab → what the student wrote.
    pub words: BTreeMap<String, String>,
    /// What a marker should look at; nothing of it takes points by itself.
    pub doubts: Vec<Doubt>,
    /// At most two questions to ask the student, with what happened in the student's own run.
    pub ask: Vec<Ask>,
    /// When it was written.
    #[serde(skip)]
    pub(super) made: u64,
    /// For [`super::copied_work`].
    #[serde(skip)]
    pub(super) runs: Vec<Run>,
    /// The checksum of the file, and of those in it if it is an archive.
    #[serde(skip)]
    pub(super) checksum: u32,
    #[serde(skip)]
    pub(super) holds: Vec<u32>,
}

/// A step that was passed, as its copies are known.
#[derive(Debug, Clone)]
pub(super) struct Run {
    /// The times between its events. No two runs of real machines have the same.
    pub rhythm: u64,
    /// What its names and values come from, and whether that is the student's number.
    pub seed: u64,
    pub is_own: bool,
    /// The lab's title.
    pub lab: String,
}

/// A step's mark.
#[derive(Debug, Clone, Serialize)]
pub struct Step {
    pub lab: String,
    pub step: String,
    pub title: String,
    pub points: f64,
    pub out_of: f64,
    /// `passed`, `shown`, `open`, `refuted`, `edited` where its page was, or `edition` where it was passed before the lab was changed.
    pub status: &'static str,
    /// What took points of it, in words.
    pub why: String,
}

/// Something that a marker should look at, the gravest first. Down to [`Doubt::Nobody`] a person has to decide whose marks these are.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case", tag = "doubt")]
pub enum Doubt {
    /// It holds a run that is in the other file too.
    Copied { from: String },
    /// The other file has the same number, and another name.
    Number { file: String },
    /// The page that a person reads names somebody else.
    Says { who: String },
    /// Its names and values are those of another number: that student's work, or a slip when joining.
    Seed { of: String },
    /// Who handed it in has nothing of his own here: it is this one's work.
    Another { of: String },
    /// These labs were done with other files than the marker's, whose checks do not see what was passed then.
    Edition { labs: String },
    /// The file is no hand-in that can be read.
    Unreadable { why: String },
    /// It has no number.
    Nobody,
    /// Pages were changed, added or taken out after they were written; they do not count.
    Edited { pages: usize },
    /// Its evidence does not show what it says; these steps do not count.
    Refuted { steps: usize },
    /// The page that a person reads is not the one that was written.
    Page,
    /// It was done long before it was handed in.
    Old { day: String },
    /// Its student joined with another key than the marker's.
    Key,
    /// This one handed it in too, by what the platform says.
    Given { by: String },
    /// A passage of it stands in the other file too.
    Words { words: String, file: String },
    /// These labs were begun before the student joined the course.
    Before { labs: String },
    /// The one of the student's files that counts, and not the other.
    Last { other: String },
}

impl Doubt {
    /// Whether it is nothing but a note: an honest student has it too.
    pub fn is_note(&self) -> bool {
        matches!(self, Self::Before { .. } | Self::Last { .. })
    }
}

impl Grade {
    /// Whether anything of the lab was handed in.
    pub fn has(&self, lab: &str) -> bool {
        self.words.contains_key(lab)
            || self.steps.iter().any(|step| step.lab == lab && step.status != "open")
    }

    /// Name and number, as far as they are known.
    pub fn who(&self) -> String {
        format!("{} {}", self.name, self.number).trim().into()
    }

    /// Whether a person has to decide whose marks these are.
    pub fn is_open(&self) -> bool {
        self.doubts.iter().any(|doubt| *doubt <= Doubt::Nobody)
    }

    /// Whether nothing is known but the file.
    pub fn is_unreadable(&self) -> bool {
        self.doubts.iter().any(|doubt| matches!(doubt, Doubt::Unreadable { .. }))
    }
}

/// A question about the student's own run.
#[derive(Debug, Clone, Serialize)]
pub struct Ask {
    pub ask: String,
    pub truth: String,
}

/// The mark of a hand-in; `key` is the course's.
pub fn grade(file: &str, bytes: &[u8], course: &Course, key: &str, texts: &Texts) -> Grade {
    let mut crc = flate2::Crc::new();
    crc.update(bytes);
    let checksum = crc.sum();
    let hand_in = match HandIn::open(bytes) {
        Ok(hand_in) => hand_in,
        Err(why) => {
            return Grade {
                checksum,
                holds: checksums(bytes),
                ..unreadable(file, &texts.get(why))
            };
        }
    };
    let lang = texts.lang();
    let student = &hand_in.cover.student;
    let (steps, ask) = (steps(&hand_in, course, texts), ask(&hand_in, course, texts));
    let own = seed_of(key, &student.number);
    let run = |page: &Page| {
        let gaps = page
            .evidence
            .events
            .windows(2)
            .map(|pair| pair[1].at.abs_diff(pair[0].at))
            .collect::<Vec<_>>();
        // A few could be alike by chance.
        let told =
            if gaps.len() < FEW { format!("{file} {}", page.step) } else { format!("{gaps:?}") };
        let lab = course.lab(&page.lab)?.title.get(lang).into();
        Some(Run { rhythm: vars::mix(0, &told), seed: page.seed, is_own: page.seed == own, lab })
    };
    let refuted = steps.iter().filter(|step| step.status == "refuted").count();
    // Also where a step that was passed is no more, or has another name.
    let is_changed = |lab: &&Arc<Lab>| {
        let is_gone =
            |page: &Page| page.lab == lab.id && lab.steps.iter().all(|step| step.id != page.step);
        steps.iter().any(|step| step.lab == lab.id && step.status == "edition")
            || hand_in.pages.iter().any(is_gone)
    };
    let changed: Vec<_> =
        course.labs.iter().filter(is_changed).map(|lab| lab.title.get(lang)).collect();
    let is_set = |lab: &str| course.lab(lab).is_some();
    let own_steps =
        hand_in.pages.iter().filter(|page| page.record.state == State::Passed && is_set(&page.lab));
    let first = own_steps.filter_map(|page| page.record.passed_at).min();
    let old = first.filter(|passed| passed.saturating_add(LONG) < hand_in.cover.made);
    let doubts = [
        student.number.is_empty().then_some(Doubt::Nobody),
        (!hand_in.broken.is_empty()).then_some(Doubt::Edited { pages: hand_in.broken.len() }),
        (refuted > 0).then_some(Doubt::Refuted { steps: refuted }),
        (!changed.is_empty()).then(|| Doubt::Edition { labs: changed.join(", ") }),
        old.map(|passed| Doubt::Old { day: super::day(passed, hand_in.cover.offset) }),
        (hand_in.is_rewritten && hand_in.says.is_none()).then_some(Doubt::Page),
        hand_in.says.clone().map(|who| Doubt::Says { who }),
        (student.seed != own && !student.number.is_empty()).then_some(Doubt::Key),
    ];
    Grade {
        schema: 1,
        file: file.into(),
        number: student.number.clone(),
        name: student.name.clone(),
        points: Some(steps.iter().map(|step| step.points).sum()),
        explained: hand_in.explained(course).0,
        words: hand_in.cover.words.clone().into_iter().filter(|(lab, _)| is_set(lab)).collect(),
        doubts: doubts.into_iter().flatten().collect(),
        made: hand_in.cover.made,
        checksum,
        runs: hand_in.pages.iter().filter_map(run).collect(),
        steps,
        ask,
        ..Grade::default()
    }
}

/// The mark of a file that cannot be read.
pub fn unreadable(file: &str, why: &str) -> Grade {
    let doubts = vec![Doubt::Unreadable { why: why.into() }];
    Grade { schema: 1, file: file.into(), doubts, ..Grade::default() }
}

fn steps(hand_in: &HandIn, course: &Course, texts: &Texts) -> Vec<Step> {
    let lang = texts.lang();
    let steps = course.labs.iter().flat_map(|lab| lab.steps.iter().map(move |step| (lab, step)));
    let mark = |(lab, step): (&Arc<Lab>, &crate::lab::Step)| {
        let standing = points::standing(hand_in, lab, step);
        let page = hand_in.page(&lab.id, &step.id);
        let tenths = points::tenths(&standing, step, page);
        let saw = if let Standing::Refuted(found) = &standing {
            Some(lab.say(step, &found.saw, lang))
        } else {
            None
        };
        let record = page.map(|page| &page.record).filter(|_| standing.is_passed());
        let why = [
            texts.find(&format!("grade-{}", standing.name())),
            saw,
            record.filter(|record| record.was_shown).map(|_| texts.get("report-was-shown")),
            record
                .filter(|record| record.hints > 0)
                .map(|of| texts.with("report-hints", &[("n", of.hints.into())])),
        ];
        let why = why.into_iter().flatten().collect::<Vec<_>>().join(&texts.get("report-between"));
        Step {
            lab: lab.id.clone(),
            step: step.id.clone(),
            title: step.title.get(lang).into(),
            points: f64::from(tenths) / 10.0,
            out_of: step.points.into(),
            status: standing.name(),
            why,
        }
    };
    steps.map(mark).collect()
}

/// Two of the labs' questions whose answer who did it understands, best such as name what is the student's own. Which of them is
/// drawn by the seed, so that neighbours are asked different ones. Of each step it is the first, for others may lean on that, and
/// of two labs one each.
fn ask(hand_in: &HandIn, course: &Course, texts: &Texts) -> Vec<Ask> {
    let mut asked = Vec::new();
    for page in &hand_in.pages {
        let Some(lab) = course.lab(&page.lab) else { continue };
        let Some(step) = lab.steps.iter().position(|step| step.id == page.step) else { continue };
        let view = document::view(lab, step, &document::record(hand_in, lab), page.seed);
        let own = vars::pick(&lab.vars, &lab.id, page.seed);
        let Some(question) = view.questions(texts.lang()).into_iter().next() else { continue };
        let (Outcome::AsSaid(out) | Outcome::Otherwise(out)) = question.outcome else { continue };
        let is_own = own.values().any(|value| question.ask.contains(value));
        let blanks = [("step", view.title(texts.lang()).into()), ("ask", question.ask.into())];
        let ask = Ask {
            ask: texts.with("ask-why", &blanks),
            truth: format!("{} · {}", out.truth, question.because),
        };
        asked.push((!is_own, vars::mix(hand_in.cover.student.seed, &ask.ask), &page.lab, ask));
    }
    asked.sort_by_key(|(is_common, drawn, ..)| (*is_common, *drawn));
    if let Some(other) = asked.iter().position(|(.., lab, _)| *lab != asked[0].2) {
        asked.swap(1, other);
    }
    asked.into_iter().take(2).map(|(.., ask)| ask).collect()
}

/// Whether nobody at all joined with the marker's key: then it is the key that is wrong.
pub fn none_joined(grades: &[Grade]) -> bool {
    let mut students = grades.iter().filter(|grade| !grade.number.is_empty()).peekable();
    students.peek().is_some() && students.all(|grade| grade.doubts.contains(&Doubt::Key))
}
