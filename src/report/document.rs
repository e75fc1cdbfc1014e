//! The content of the report, in the reader's language and independent of any format.
//!
//! The report has one part for each question of the homework. A part holds the labs that answer the
//! question, and a lab holds its steps: their commands, figures, predictions and results.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::blocks::{CoverPage, Table};
use super::hand_in::HandIn;
use super::pictures::{self, Picture};
use super::points::{self, Standing, rounded};
use super::sequence::Sequence;
use super::story::{self, Command, Sentence, Typed};
use super::{changes, key_commands, one_line};
use crate::i18n::Texts;
use crate::lab::check::Kind;
use crate::lab::evidence::Page;
use crate::lab::progress::{Record, State, StepRecord};
use crate::lab::session::{Outcome, QuestionLine};
use crate::lab::variant::is_hidden;
use crate::lab::{Course, Lab, Lang, Step, View, text, vars};

/// The largest number of volumes, unions or containers that are named in the description of a lab's
/// set-up.
const SETUP_LIMIT: usize = 4;

pub struct Paper {
    /// The labels and values of the name, number, date, points and number of essays.
    pub head: [(String, String); 5],
    pub parts: Vec<Part>,
    pub(super) cover: CoverPage,
    pub(super) appendix: Appendix,
    /// The student's offset from UTC, in seconds.
    pub(super) offset: i64,
    /// The line at the end, which names the program and the evidence.
    pub(super) footer: String,
}

/// Whether the report ends with a transcript.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Appendix {
    None,
    /// All commands except those that the student chose to hide.
    Chosen,
    /// All commands, including those of attempts that were redone.
    Complete,
}

/// The labs that answer one question of the homework.
pub struct Part {
    /// The homework question. Empty for the labs that belong to no question.
    pub asks: String,
    pub labs: Vec<LabPart>,
}

pub struct LabPart {
    pub title: String,
    /// The essay question; empty if there is none.
    pub explain: String,
    /// The student's essay, in Markdown.
    pub words: String,
    /// The steps that were started.
    pub steps: Vec<StepPart>,
    /// The titles of the steps that were not started. Empty if no step of the lab was started.
    pub open: Vec<String>,
    /// The number of steps in the lab.
    pub of: usize,
    /// The earned and possible tenths of a point, before weighting.
    pub tenths: (u32, u32),
    /// The lab's number in the report, from 1.
    pub(super) number: usize,
    /// The earned and possible points after weighting; `None` if the lab does not count towards the
    /// grade.
    pub(super) weighted: Option<(f64, f64)>,
    /// The lab's aim, in Markdown.
    pub(super) aim: String,
    /// The machines and values that the student worked with, in Markdown.
    pub(super) setup: Vec<String>,
}

/// A step that was started.
pub struct StepPart {
    pub title: String,
    pub standing: Standing,
    pub tenths: (u32, u32),
    /// The record of the successful attempt that earned the points.
    pub record: StepRecord,
    /// The transcript.
    pub typed: Vec<Typed>,
    pub asked: Vec<Asked>,
    /// What the checks found, in Markdown. If the checks fail on the step's evidence, this says
    /// why.
    pub found: Vec<String>,
    pub story: Vec<Sentence>,
    pub pictures: Vec<Picture>,
    /// The ids of the lab and the step.
    pub(crate) lab: String,
    pub(crate) id: String,
    /// The step's number in the report, such as `3.2`.
    pub(crate) number: String,
    pub(crate) commands: Vec<Command>,
    /// How many commands the student hid from the transcript.
    pub(super) hidden: usize,
    /// Whether the page shows a redo instead of the first pass.
    pub(super) is_redone: bool,
    /// Whether the cluster was replaced since the previous step.
    pub(super) is_new_cluster: bool,
    pub(super) sequence: Option<Sequence>,
    pub(super) changes: Vec<Table>,
}

/// A question that was answered.
pub struct Asked {
    /// The question, in Markdown.
    pub ask: String,
    /// The outcome: `as-said`, `otherwise`, `looked-up` or `not-yet`.
    pub stands: &'static str,
    /// The labelled answer, followed by the labelled outcome if that differs.
    pub said: Vec<(String, String)>,
    /// The reason for the outcome, in Markdown.
    pub because: String,
}

impl Paper {
    pub(super) fn labs(&self) -> impl Iterator<Item = &LabPart> {
        self.parts.iter().flat_map(|part| &part.labs)
    }

    pub(crate) fn steps(&self) -> impl Iterator<Item = &StepPart> {
        self.labs().flat_map(|lab| &lab.steps)
    }
}

/// Returns the content of a submission's report.
pub fn paper(hand_in: &HandIn, course: &Course, texts: &Texts) -> Paper {
    paper_with(hand_in, course, Appendix::None, texts)
}

pub(crate) fn paper_with(
    hand_in: &HandIn,
    course: &Course,
    appendix: Appendix,
    texts: &Texts,
) -> Paper {
    let mut groups: Vec<(&str, Vec<&Arc<Lab>>)> = Vec::new();
    for lab in &course.labs {
        let asks = lab.asks.get(texts.lang());
        match groups.iter_mut().find(|(other, _)| *other == asks) {
            Some((_, labs)) => labs.push(lab),
            None => groups.push((asks, vec![lab])),
        }
    }
    let (writer, mut numbers) = (Writer { hand_in, appendix, texts }, 1..);
    let mut parts = Vec::new();
    for (asks, labs) in groups {
        let labs = labs.into_iter().zip(&mut numbers).map(|(lab, number)| writer.lab(lab, number));
        parts.push(Part { asks: asks.into(), labs: labs.collect() });
    }
    let weighted = parts.iter().flat_map(|part| &part.labs).filter_map(|lab| lab.weighted);
    let total = weighted.fold((0.0, 0.0), |sum, lab| (sum.0 + lab.0, sum.1 + lab.1));
    let (cover, details) = (&hand_in.cover, &hand_in.presentation.cover);
    let or_dash = |value: &str| if value.is_empty() { "—".to_owned() } else { value.into() };
    let labelled = |(id, value): (&str, String)| (texts.get(id), one_line(&value));
    let head = [
        ("report-name", or_dash(&cover.student.name)),
        ("report-number", or_dash(&cover.student.number)),
        ("report-date", super::day(cover.made, cover.offset)),
        ("report-points", fraction(total)),
        ("report-explained", explained(hand_in.explained(course), texts)),
    ]
    .map(labelled);
    let course_rows = [
        ("report-class", &details.class),
        ("report-course", &details.course),
        ("report-teacher", &details.teacher),
    ];
    let course_rows = course_rows.map(|(id, value)| labelled((id, value.clone())));
    let seal = hand_in.seal.get(..16).unwrap_or_default();
    Paper {
        cover: CoverPage {
            school: one_line(&details.school),
            title: texts.get("report-title"),
            assignment: one_line(&details.assignment),
            rows: [&head[..2], &course_rows, &head[2..3]].concat(),
        },
        head,
        parts,
        appendix,
        offset: cover.offset,
        footer: texts.with(
            "report-foot",
            &[("version", cover.version.as_str().into()), ("seal", seal.into())],
        ),
    }
}

/// Formats earned and possible points as `13.5 / 20`.
pub(super) fn fraction((earned, possible): (f64, f64)) -> String {
    format!("{} / {}", rounded(earned), rounded(possible))
}

/// Formats how many essays were written, as `2 of 4`.
pub(super) fn explained((written, asked): (usize, usize), texts: &Texts) -> String {
    texts.with("report-of", &[("n", written.into()), ("of", asked.into())])
}

struct Writer<'a> {
    hand_in: &'a HandIn,
    appendix: Appendix,
    texts: &'a Texts,
}

impl Writer<'_> {
    fn lab(&self, lab: &Arc<Lab>, number: usize) -> LabPart {
        let (hand_in, lang) = (self.hand_in, self.texts.lang());
        let pages: Vec<_> = lab.steps.iter().map(|step| self.shown_page(lab, step)).collect();
        let (mut steps, mut open) = (Vec::new(), Vec::new());
        for (index, step) in lab.steps.iter().enumerate() {
            let unfinished = hand_in.cover.labs.get(&lab.id).and_then(|it| it.steps.get(&step.id));
            let mut unfinished = unfinished.cloned().unwrap_or_default();
            // A step that the progress file marks as passed earns nothing without evidence.
            if unfinished.state.is_done() {
                (unfinished.state, unfinished.found) = (State::Begun, Vec::new());
            }
            let (record, seed) = pages[index]
                .map_or((&unfinished, hand_in.cover.student.seed), |page| {
                    (&page.record, page.seed)
                });
            let Some(view) = view(lab, &step.id, record, seed) else { continue };
            let standing = points::standing(hand_in, lab, step);
            if standing == Standing::Open && record.state == State::New {
                open.push(view.title(lang));
                continue;
            }
            let previous = pages[..index].iter().rev().find_map(|page| *page);
            steps.push(self.step(
                format!("{number}.{}", index + 1),
                &view,
                standing,
                pages[index],
                previous,
            ));
        }
        let tenths = (steps.iter().map(|step| step.tenths.0).sum(), lab.points() * 10);
        let weights = &hand_in.presentation.weights;
        let weight = if weights.is_empty() {
            Some(lab.points().into())
        } else {
            weights.get(&lab.id).copied()
        };
        let pages: Vec<_> = pages.into_iter().flatten().collect();
        let values = vars::pick(
            &lab.vars,
            &lab.id,
            pages.first().map_or(hand_in.cover.student.seed, |page| page.seed),
        );
        let aim = lab.about.get(lang).split("\n\n").next().unwrap_or_default();
        LabPart {
            title: lab.title.get(lang).into(),
            // A lab that was not started asks for no essay.
            explain: if steps.is_empty() { String::new() } else { lab.explain.get(lang).into() },
            words: hand_in.cover.words.get(&lab.id).cloned().unwrap_or_default(),
            open: if steps.is_empty() { Vec::new() } else { open },
            of: lab.steps.len(),
            weighted: weight
                .map(|weight| (weight * f64::from(tenths.0) / f64::from(tenths.1.max(1)), weight)),
            aim: text::fill(aim, &|name| values.get(name).cloned()),
            setup: setup(lab, &pages, &values, self.texts),
            tenths,
            number,
            steps,
        }
    }

    /// Returns the record that the report shows for a step. This is a redo if one passes the
    /// checks, and otherwise the first successful attempt.
    fn shown_page(&self, lab: &Lab, step: &Step) -> Option<&Page> {
        let first = self.hand_in.page(&lab.id, &step.id)?;
        let is_redo =
            |page: &&Page| (&page.lab, &page.step, page.seed) == (&lab.id, &step.id, first.seed);
        let redo = self.hand_in.presentation.redone.iter().find(is_redo);
        let passes = |page: &Page| {
            page.record.state == State::Passed && points::judge(page, lab, step).is_passed()
        };
        Some(redo.filter(|redo| passes(first) && passes(redo)).unwrap_or(first))
    }

    fn step(
        &self,
        number: String,
        view: &View,
        standing: Standing,
        page: Option<&Page>,
        previous: Option<&Page>,
    ) -> StepPart {
        let (lab, step, texts) = (&view.lab, view.step(), self.texts);
        let first = self.hand_in.page(&lab.id, &step.id);
        let is_redone = page.zip(first).is_some_and(|(page, first)| !std::ptr::eq(page, first));
        let evidence = page.map(|page| &page.evidence);
        let choice = |line: &str| self.hand_in.presentation.choice(&lab.id, &step.id, line);
        let commands_of = |page: Option<&Page>| {
            page.map_or_else(Vec::new, |page| story::commands(&page.evidence.events, texts))
        };

        let mut commands = commands_of(page);
        if step.is_challenge {
            key_commands::mark_own_solution(&mut commands);
        } else {
            let expected = page.map_or_else(Vec::new, |page| expected_commands(view, page));
            key_commands::mark(&mut commands, &expected);
        }
        commands.iter_mut().for_each(|command| {
            command.is_key = choice(&command.typed.line).unwrap_or(command.is_key)
        });
        let is_complete = self.appendix == Appendix::Complete;
        let earlier = commands_of(first.filter(|_| is_redone && is_complete));
        let transcript = earlier.iter().chain(&commands).map(|command| command.typed.clone());
        let (typed, hidden): (Vec<_>, Vec<_>) =
            transcript.partition(|typed| is_complete || choice(&typed.line) != Some(false));

        let is_new_cluster = evidence
            .zip(previous)
            .is_some_and(|(now, before)| story::is_new_cluster(now, &before.evidence));
        let mut story =
            evidence.map(|evidence| story::sentences(evidence, texts)).unwrap_or_default();
        if is_new_cluster && !story.is_empty() {
            story.insert(
                0,
                Sentence { after: 0, who: String::new(), what: texts.get("report-new-cluster") },
            );
        }
        let questions = view.questions(texts.lang()).into_iter();
        StepPart {
            title: view.title(texts.lang()),
            tenths: (points::tenths(&standing, step, first), step.points * 10),
            found: match &standing {
                Standing::Refuted(result) => vec![lab.say(step, &result.saw, texts.lang())],
                _ => found(view, texts.lang()),
            },
            record: first.map(|page| page.record.clone()).unwrap_or_default(),
            asked: questions.filter_map(|question| asked(question, texts)).collect(),
            pictures: evidence.map(|it| pictures::of(it, lab.picture, texts)).unwrap_or_default(),
            sequence: evidence.and_then(|evidence| Sequence::of(evidence, texts)),
            changes: evidence.map_or_else(Vec::new, |it| {
                changes::tables(&it.start, &it.after(usize::MAX), texts)
            }),
            lab: lab.id.clone(),
            id: step.id.clone(),
            hidden: hidden.len(),
            standing,
            typed,
            story,
            number,
            commands,
            is_redone,
            is_new_cluster,
        }
    }
}

/// Returns the step's commands, with the student's values filled in. If the student ran a different
/// command in place of one of them, returns that command instead.
fn expected_commands(view: &View, page: &Page) -> Vec<String> {
    let value = |name: &str| {
        view.vars.get(name).or(page.record.names.get(name.trim_start_matches("was:"))).cloned()
    };
    let lines = view.step().lines.iter().enumerate();
    lines
        .map(|(index, own)| {
            page.record.ran.get(&index).cloned().unwrap_or_else(|| text::fill(&own.line, &value))
        })
        .collect()
}

/// Describes what the student worked with in a lab, from the evidence of its steps.
fn setup(lab: &Lab, pages: &[&Page], values: &vars::Vars, texts: &Texts) -> Vec<String> {
    let (mut volumes, mut unions, mut containers) =
        (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
    for world in pages.iter().map(|page| page.evidence.after(usize::MAX)) {
        for (name, volume) in &world.volume.volumes {
            let args = [
                ("name", name.as_str().into()),
                ("bricks", volume.bricks.len().into()),
                ("copies", volume.replica.max(1).into()),
            ];
            volumes.entry(name.clone()).or_insert_with(|| texts.with("report-setup-volume", &args));
        }
        for (at, mount) in &world.union.mounts {
            let args = [("name", at.as_str().into()), ("branches", mount.branches.len().into())];
            unions.insert(at.clone(), texts.with("report-setup-union", &args));
        }
        containers.extend(
            world.container.containers.into_keys().map(|name| (name.clone(), format!("`{name}`"))),
        );
    }
    // A student can preview the report at any time, so it must not give a fault away.
    let has_challenges = lab.steps.iter().any(|step| step.is_challenge);
    let values = values.iter().filter(|(name, _)| !has_challenges && !is_hidden(name));
    let values = values.map(|(name, value)| (name.clone(), format!("`{name}={value}`"))).collect();
    let list = |id: &str, items: BTreeMap<String, String>| {
        let items: Vec<_> = items.into_values().take(SETUP_LIMIT).collect();
        let args =
            [("n", items.len().into()), ("items", items.join(&texts.get("report-between")).into())];
        (!items.is_empty()).then(|| texts.with(&format!("report-setup-{id}"), &args))
    };
    let nodes = (lab.stage.nodes > 0)
        .then(|| texts.with("report-setup-nodes", &[("n", lab.stage.nodes.into())]));
    let lists = [
        list("volumes", volumes),
        list("unions", unions),
        list("containers", containers),
        list("values", values),
    ];
    let real = pages.iter().find_map(|page| page.evidence.start.real.as_ref()).map(|machines| {
        texts.get(if machines.remote { "real-report-remote" } else { "real-report-local" })
    });
    real.into_iter().chain(nodes).chain(lists.into_iter().flatten()).collect()
}

/// Returns a view of one step. If an answer was changed after the outcome was visible, the view
/// has the original answer.
pub(super) fn view(lab: &Arc<Lab>, step: &str, record: &StepRecord, seed: u64) -> Option<View> {
    let index = lab.steps.iter().position(|other| other.id == step)?;
    let mut record = record.clone();
    for answer in record.answers.values_mut() {
        if let Some(first) = answer.before.iter().position(|choice| !choice.is_empty()) {
            answer.choice = answer.before.split_off(first).swap_remove(0);
        }
    }
    let record = Record { steps: [(step.to_owned(), record)].into(), ..Record::default() };
    let vars = vars::pick(&lab.vars, &lab.id, seed);
    Some(View::new(lab.clone(), lab.steps.len(), record, vars).page(index))
}

/// Returns what the passed checks found. Questions are reported separately.
fn found(view: &View, lang: Lang) -> Vec<String> {
    let checks = view.step().checks.iter().zip(view.probes(lang));
    let found = checks.filter(|(check, probe)| {
        probe.passed == Some(true) && !matches!(check.kind, Kind::Predicted(_))
    });
    found.map(|(_, probe)| probe.hoped).collect()
}

/// Returns the text of the student's answer to a question.
pub(super) fn chosen_text(question: &QuestionLine) -> Option<String> {
    let chosen = question.chosen.as_ref()?;
    let text = question.choices.iter().find(|(choice, _)| choice == chosen).map(|(_, text)| text);
    Some(text.unwrap_or(chosen).clone())
}

fn asked(question: QuestionLine, texts: &Texts) -> Option<Asked> {
    let answer = chosen_text(&question)?;
    let (stands, answer_label, outcome_label, outcome) = match question.outcome {
        Outcome::Open => return None,
        Outcome::NotYet(_) => ("not-yet", "report-said", Some("report-not-yet"), None),
        Outcome::AsSaid(out) if out.looked_up => ("looked-up", "report-looked-up", None, Some(out)),
        Outcome::AsSaid(out) => ("as-said", "report-as-said", None, Some(out)),
        Outcome::Otherwise(out) if out.looked_up => {
            ("otherwise", "report-looked-up", Some("report-was"), Some(out))
        }
        Outcome::Otherwise(out) => ("otherwise", "report-said", Some("report-was"), Some(out)),
    };
    // The reason is given only once the outcome is known.
    let (truth, because) = outcome.map(|out| (out.truth, question.because)).unwrap_or_default();
    let outcome = outcome_label.map(|label| (texts.get(label), truth));
    let said = std::iter::once((texts.get(answer_label), answer)).chain(outcome).collect();
    Some(Asked { ask: question.ask, stands, said, because })
}
