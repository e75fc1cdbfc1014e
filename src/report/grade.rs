//! Grades one submission and raises review flags for the teacher.
//!
//! [`grade`] repeats each step's checks on the step's evidence, using the grader's own labs.
//! [`super::copied_work`] then compares the submissions with each other.
//!
//! These checks show that a submission is consistent, but not that the student worked alone. To
//! help the teacher verify that, each grade includes two questions about the student's own run.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::Serialize;

use super::course_file::Weights;
use super::document;
use super::hand_in::{HandIn, checksums};
use super::points::{self, Standing, rounded};
use crate::files::typed;
use crate::i18n::Texts;
use crate::lab::evidence::Page;
use crate::lab::progress::{State, possible_seeds, tidy_number};
use crate::lab::session::{Outcome, QuestionLine};
use crate::lab::{Course, Lab, vars};

/// Half a year, in seconds. Older work probably comes from an earlier course.
const HALF_A_YEAR: u64 = 182 * 86400;

/// The fewest intervals between events that make a reliable timing fingerprint.
const FEWEST_INTERVALS: usize = 6;

/// The grade of one submission.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Grade {
    /// The version of this JSON format.
    pub schema: u32,
    pub file: String,
    pub number: String,
    pub name: String,
    /// The points, or `None` if the submission needs the teacher's decision.
    pub points: Option<f64>,
    /// The points that apply if the teacher decides that this is the student's own work.
    pub if_own: Option<f64>,
    pub out_of: f64,
    /// The course's steps, in order. Empty if the submission needs the teacher's decision.
    pub steps: Vec<Step>,
    /// How many essays the student wrote. The teacher grades these by hand.
    pub explained: usize,
    /// How many essays the course asks for.
    pub to_explain: usize,
    /// The student's essays, by lab id.
    pub words: BTreeMap<String, String>,
    /// The review flags. A flag does not deduct points by itself.
    pub doubts: Vec<Doubt>,
    /// Up to two questions to ask the student, with the answers from their own run.
    pub ask: Vec<Ask>,
    /// When the submission was written.
    #[serde(skip)]
    pub(super) made: u64,
    /// The fingerprints that [`super::copied_work`] compares.
    #[serde(skip)]
    pub(super) runs: Vec<Run>,
    /// The checksum of the file and, for an archive, the checksums of the files in it.
    #[serde(skip)]
    pub(super) checksum: u32,
    #[serde(skip)]
    pub(super) holds: Vec<u32>,
    /// The student number, normalised for comparison.
    #[serde(skip)]
    pub(super) id: String,
    /// The chain hash of the submission's last record.
    #[serde(skip)]
    pub(super) seal: String,
    /// The name and number on the page, if they differ from those in the evidence.
    #[serde(skip)]
    pub(super) claimed: Option<[String; 2]>,
    /// The labs with evidence or an essay, including those that the grader does not have.
    #[serde(skip)]
    pub(super) labs_with_work: BTreeSet<String>,
    /// The steps that were started, for the class overview.
    #[serde(skip)]
    pub(super) efforts: Vec<Effort>,
}

/// How much help a student needed with one step.
#[derive(Debug, Clone)]
pub(super) struct Effort {
    pub lab: String,
    pub step: String,
    pub passed: bool,
    pub hints: usize,
    pub was_shown: bool,
    /// The first answer to each question, by question id.
    pub answers: BTreeMap<String, FirstAnswer>,
}

#[derive(Debug, Clone)]
pub(super) struct FirstAnswer {
    pub ask: String,
    /// The text of the answer, if it was wrong.
    pub wrong_choice: Option<String>,
}

/// The fingerprint by which copies of a passed step are recognised.
#[derive(Debug, Clone)]
pub(super) struct Run {
    /// A hash of the intervals between the step's events. These intervals differ between any two
    /// real runs.
    pub timing: u64,
    /// The seed of the run's names and values, and whether that seed derives from the student's
    /// number.
    pub seed: u64,
    pub is_own: bool,
    /// The lab's title.
    pub lab: String,
}

/// The grade of one step.
#[derive(Debug, Clone, Serialize)]
pub struct Step {
    pub lab: String,
    pub step: String,
    pub title: String,
    pub points: f64,
    pub out_of: f64,
    /// `passed`, `shown`, `open`, `refuted`, `edited`, `edition` or `no_evidence`; see
    /// [`Standing`].
    pub status: &'static str,
    /// Why points were deducted.
    pub why: String,
}

/// A review flag. The variants are ordered with the most serious first. The flags up to and
/// including [`Doubt::Nobody`] withhold the points until the teacher decides.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case", tag = "doubt")]
pub enum Doubt {
    /// The same run appears in another file.
    Copied { from: String },
    /// Another file has the same number but a different name.
    Number { file: String },
    /// The HTML names a different student than the evidence does.
    Says { who: String },
    /// The values derive from another student number. Either this is that student's work, or the
    /// number was mistyped when joining the course.
    Seed { of: String },
    /// The uploader submitted only another student's work.
    Another { of: String },
    /// These labs were done with another version of the lab, and the grader's checks fail on the
    /// evidence.
    Edition { labs: String },
    /// The file is not a readable submission.
    Unreadable { why: String },
    /// All the work in the submission is on labs that the grader does not have.
    UnknownLab { labs: String },
    /// The student is on the roster but submitted nothing.
    Missing,
    /// The submission has no student number.
    Nobody,
    /// Records were changed, added or removed after they were written. Those records earn no
    /// points.
    Edited { pages: usize },
    /// The evidence does not support these steps, so they earn no points.
    Refuted { steps: usize },
    /// The HTML was changed after it was written.
    Page,
    /// Some of the work in the submission is on labs that the grader does not have.
    ExtraLab { labs: String },
    /// The student's number is not on the roster.
    NotOnRoster,
    /// The work was done long before it was submitted.
    Old { day: String },
    /// The student joined with a different course key.
    Key,
    /// According to the platform's file names, another student also submitted this work.
    Given { by: String },
    /// A passage of an essay also appears in another file.
    Words { words: String, file: String },
    /// These labs were started before the student joined the course.
    Before { labs: String },
    /// The student submitted several files. This file is graded, and the file named in `other` is
    /// not.
    Last { other: String },
}

impl Doubt {
    /// Returns true if the flag is only a note, which honest students can also get.
    pub fn is_note(&self) -> bool {
        matches!(self, Self::Before { .. } | Self::Last { .. })
    }
}

impl Grade {
    /// Returns true if the submission contains any work on the lab.
    pub fn has(&self, lab: &str) -> bool {
        self.words.contains_key(lab)
            || self.steps.iter().any(|step| step.lab == lab && step.status != "open")
    }

    /// Returns the name and number, omitting whichever is unknown.
    pub fn who(&self) -> String {
        format!("{} {}", self.name, self.number).trim().into()
    }

    /// Returns true if the points are withheld until the teacher decides.
    pub fn is_open(&self) -> bool {
        self.doubts.iter().any(|doubt| *doubt <= Doubt::Nobody)
    }

    /// Orders rows by student number. Rows without a number come last.
    pub(super) fn sort_key(&self) -> (bool, String, String) {
        (self.number.is_empty(), self.number.clone(), self.file.clone())
    }

    /// Flags work on labs that are not in the course `known`.
    pub(crate) fn flag_unknown_labs(&mut self, known: &Course) {
        let labs = self.labs_with_work.iter().map(String::as_str);
        let (counted, unknown): (Vec<_>, Vec<_>) = labs.partition(|lab| known.lab(lab).is_some());
        let labs = unknown.join(", ");
        match (unknown.is_empty(), counted.is_empty()) {
            (true, _) => {}
            (false, true) => self.doubts.push(Doubt::UnknownLab { labs }),
            (false, false) => self.doubts.push(Doubt::ExtraLab { labs }),
        }
    }

    /// Scales the points of each lab so that the lab is worth its weight.
    pub(crate) fn weigh(&mut self, course: &Course, weights: &Weights) {
        for step in &mut self.steps {
            let Some((lab, weight)) = course.lab(&step.lab).zip(weights.get(&step.lab)) else {
                continue;
            };
            let full = f64::from(lab.points().max(1));
            (step.points, step.out_of) = (step.points * weight / full, step.out_of * weight / full);
        }
        self.points = self.points.map(|_| rounded(self.steps.iter().map(|step| step.points).sum()));
    }

    /// Returns true if the file could not be read.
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

/// Grades the contents of a submission file. `key` is the course key.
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
    let steps = steps(&hand_in, course, texts);
    let questions = questions(&hand_in, course, texts);
    let own = possible_seeds(key, &student.number);
    let run = |page: &Page| {
        let gaps = page
            .evidence
            .events
            .windows(2)
            .map(|pair| pair[1].at.abs_diff(pair[0].at))
            .collect::<Vec<_>>();
        // Two short runs could match by coincidence, so they get a fingerprint that matches
        // nothing.
        let intervals = if gaps.len() < FEWEST_INTERVALS {
            format!("{file} {}", page.step)
        } else {
            format!("{gaps:?}")
        };
        let lab = course.lab(&page.lab)?.title.get(lang).into();
        Some(Run {
            timing: vars::mix(0, &intervals),
            seed: page.seed,
            is_own: own.contains(&page.seed),
            lab,
        })
    };
    let refuted = steps.iter().filter(|step| step.status == "refuted").count();
    // A lab has also changed if a passed step was removed or renamed.
    let is_changed = |lab: &&Arc<Lab>| {
        let is_gone =
            |page: &Page| page.lab == lab.id && lab.steps.iter().all(|step| step.id != page.step);
        steps.iter().any(|step| step.lab == lab.id && step.status == "edition")
            || hand_in.pages.iter().any(is_gone)
    };
    let changed: Vec<_> =
        course.labs.iter().filter(is_changed).map(|lab| lab.title.get(lang)).collect();
    let counts = |lab: &str| course.lab(lab).is_some();
    let own_steps =
        hand_in.pages.iter().filter(|page| page.record.state == State::Passed && counts(&page.lab));
    let first = own_steps.filter_map(|page| page.record.passed_at).min();
    let old = first.filter(|passed| passed.saturating_add(HALF_A_YEAR) < hand_in.cover.made);
    let doubts = [
        student.number.is_empty().then_some(Doubt::Nobody),
        (!hand_in.broken.is_empty()).then_some(Doubt::Edited { pages: hand_in.broken.len() }),
        (refuted > 0).then_some(Doubt::Refuted { steps: refuted }),
        (!changed.is_empty()).then(|| Doubt::Edition { labs: changed.join(", ") }),
        old.map(|passed| Doubt::Old { day: super::day(passed, hand_in.cover.offset) }),
        (hand_in.is_rewritten && hand_in.says.is_none()).then_some(Doubt::Page),
        hand_in.says.clone().map(|who| Doubt::Says { who }),
        (!own.contains(&student.seed) && !student.number.is_empty()).then_some(Doubt::Key),
    ];
    Grade {
        schema: 1,
        file: file.into(),
        number: tidy_number(&student.number),
        id: typed::identifier(&student.number),
        seal: hand_in.seal.clone(),
        claimed: hand_in.claimed.clone(),
        labs_with_work: hand_in.labs_with_work(),
        efforts: efforts(&hand_in, &steps, &questions),
        name: student.name.clone(),
        points: Some(rounded(steps.iter().map(|step| step.points).sum())),
        explained: hand_in.explained(course).0,
        words: hand_in.cover.words.clone().into_iter().filter(|(lab, _)| counts(lab)).collect(),
        doubts: doubts.into_iter().flatten().collect(),
        made: hand_in.cover.made,
        checksum,
        runs: hand_in.pages.iter().filter_map(run).collect(),
        steps,
        ask: ask(&hand_in, course, &questions, texts),
        ..Grade::default()
    }
}

/// Returns the grade of a file that cannot be read.
pub fn unreadable(file: &str, why: &str) -> Grade {
    let doubts = vec![Doubt::Unreadable { why: why.into() }];
    Grade { schema: 1, file: file.into(), doubts, ..Grade::default() }
}

fn steps(hand_in: &HandIn, course: &Course, texts: &Texts) -> Vec<Step> {
    let lang = texts.lang();
    let steps = course.labs.iter().flat_map(|lab| lab.steps.iter().map(move |step| (lab, step)));
    let grade_step = |(lab, step): (&Arc<Lab>, &crate::lab::Step)| {
        let standing = points::standing(hand_in, lab, step);
        let page = hand_in.page(&lab.id, &step.id);
        let tenths = points::tenths(&standing, step, page);
        let saw = if let Standing::Refuted(found) = &standing {
            let vars = vars::pick(&lab.vars, &lab.id, page.map_or(0, |page| page.seed));
            Some(lab.say(step.for_student(&vars), &found.saw, lang))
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
    steps.map(grade_step).collect()
}

/// The questions of one passed step, with the student's first answers.
struct StepQuestions<'a> {
    page: &'a Page,
    title: String,
    lines: Vec<QuestionLine>,
}

fn questions<'a>(hand_in: &'a HandIn, course: &Course, texts: &Texts) -> Vec<StepQuestions<'a>> {
    let of_page = |page: &'a Page| {
        let view = document::view(course.lab(&page.lab)?, &page.step, &page.record, page.seed)?;
        Some(StepQuestions {
            page,
            title: view.title(texts.lang()),
            lines: view.questions(texts.lang()),
        })
    };
    hand_in.pages.iter().filter_map(of_page).collect()
}

fn efforts(hand_in: &HandIn, steps: &[Step], questions: &[StepQuestions<'_>]) -> Vec<Effort> {
    let first_answer = |line: &QuestionLine| {
        let wrong_choice = match line.outcome {
            Outcome::AsSaid(_) => None,
            Outcome::Otherwise(_) => Some(document::chosen_text(line)?),
            Outcome::Open | Outcome::NotYet(_) => return None,
        };
        Some((line.id.clone(), FirstAnswer { ask: line.ask.clone(), wrong_choice }))
    };
    let effort = |step: &Step| {
        let asked =
            questions.iter().find(|it| it.page.lab == step.lab && it.page.step == step.step);
        let unfinished = || hand_in.cover.labs.get(&step.lab)?.steps.get(&step.step);
        let record = asked.map(|asked| &asked.page.record).or_else(unfinished)?;
        let is_started = record.state != State::New || record.attempts > 0 || record.hints > 0;
        is_started.then(|| Effort {
            lab: step.lab.clone(),
            step: step.step.clone(),
            passed: ["passed", "edition", "no_evidence"].contains(&step.status),
            hints: record.hints,
            was_shown: record.was_shown || record.state.is_shown(),
            answers: asked
                .into_iter()
                .flat_map(|asked| &asked.lines)
                .filter_map(first_answer)
                .collect(),
        })
    };
    steps.iter().filter_map(effort).collect()
}

/// Picks two of the labs' questions for an oral check, preferring questions that mention the
/// student's own values. The choice depends on the seed, so that neighbours get different
/// questions. Only a step's first question is used, because later ones may depend on it. The two
/// questions come from different labs if possible.
fn ask(
    hand_in: &HandIn,
    course: &Course,
    questions: &[StepQuestions<'_>],
    texts: &Texts,
) -> Vec<Ask> {
    let mut asked = Vec::new();
    for StepQuestions { page, title, lines } in questions {
        let Some((lab, question)) = course.lab(&page.lab).zip(lines.first()) else { continue };
        let own = vars::pick(&lab.vars, &lab.id, page.seed);
        let (Outcome::AsSaid(out) | Outcome::Otherwise(out)) = &question.outcome else { continue };
        let is_own = own.values().any(|value| question.ask.contains(value));
        let args = [("step", title.as_str().into()), ("ask", question.ask.as_str().into())];
        let ask = Ask {
            ask: texts.with("ask-why", &args),
            truth: format!("{} · {}", out.truth, question.because),
        };
        asked.push((!is_own, vars::mix(hand_in.cover.student.seed, &page.step), &page.lab, ask));
    }
    asked.sort_by_key(|(is_common, drawn, ..)| (*is_common, *drawn));
    if let Some(other) = asked.iter().position(|(.., lab, _)| *lab != asked[0].2) {
        asked.swap(1, other);
    }
    asked.into_iter().take(2).map(|(.., ask)| ask).collect()
}

/// Returns true if no student joined with the grader's course key, which suggests that the key is
/// wrong.
pub fn none_joined(grades: &[Grade]) -> bool {
    let mut students = grades.iter().filter(|grade| !grade.number.is_empty()).peekable();
    students.peek().is_some() && students.all(|grade| grade.doubts.contains(&Doubt::Key))
}
