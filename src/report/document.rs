//! The report as values: what stands in it, in words, in the student's language, before it is a page.
//!
//! The homework's questions are its parts. Below each lie the labs that answer it, and below each lab its steps: what was
//! typed, what was predicted and how it came out, what happened, what the checks found.

use std::sync::Arc;

use super::hand_in::HandIn;
use super::pictures::{self, Picture};
use super::points::{self, Standing};
use super::story::{self, Sentence, Typed};
use crate::i18n::Texts;
use crate::lab::check::Kind;
use crate::lab::evidence::Page;
use crate::lab::progress::{Record, State, StepRecord};
use crate::lab::session::{Outcome, QuestionLine};
use crate::lab::{Course, Lab, Lang, View, vars};

pub struct Paper {
    /// Whose it is, of which day, with how many points and explanations: each behind the word for it.
    pub head: [(String, String); 5],
    pub parts: Vec<Part>,
}

/// What answers one question of the homework.
pub struct Part {
    /// The question; empty for labs that belong to none.
    pub asks: String,
    pub labs: Vec<LabPart>,
}

pub struct LabPart {
    pub title: String,
    /// What is to be told in own words; empty if nothing is.
    pub explain: String,
    /// What the student wrote, in Markdown.
    pub words: String,
    /// What was begun or passed.
    pub steps: Vec<StepPart>,
    /// The titles of the steps that were not begun, where another was.
    pub open: Vec<String>,
    /// How many steps it has.
    pub of: usize,
    /// What it gives and what could be had, in tenths of a point.
    pub tenths: (u32, u32),
}

/// A step that was begun.
pub struct StepPart {
    pub title: String,
    pub standing: Standing,
    pub tenths: (u32, u32),
    /// What was noted when it was passed.
    pub record: StepRecord,
    pub typed: Vec<Typed>,
    pub asked: Vec<Asked>,
    /// What the checks found, in Markdown; of a step that is refuted, why.
    pub found: Vec<String>,
    pub story: Vec<Sentence>,
    pub pictures: Vec<Picture>,
}

/// A question that was answered.
pub struct Asked {
    /// The question, in Markdown.
    pub ask: String,
    /// How it stands: `as-said`, `otherwise`, `looked-up` or `not-yet`.
    pub stands: &'static str,
    /// What was said and, if it is another thing, what came out, each behind the words for it.
    pub said: Vec<(String, String)>,
    /// Why it is so, in Markdown.
    pub because: String,
}

pub fn paper(hand_in: &HandIn, course: &Course, texts: &Texts) -> Paper {
    let lang = texts.lang();
    let mut parts: Vec<Part> = Vec::new();
    for lab in &course.labs {
        let asks = lab.asks.get(lang).to_owned();
        let lab = lab_part(hand_in, lab, lang, texts);
        match parts.iter_mut().find(|part| part.asks == asks) {
            Some(part) => part.labs.push(lab),
            None => parts.push(Part { asks, labs: vec![lab] }),
        }
    }
    let tenths = sum(parts.iter().flat_map(|part| &part.labs).map(|lab| lab.tenths));
    let (cover, student) = (&hand_in.cover, &hand_in.cover.student);
    let or_none = |value: &str| if value.is_empty() { "—".to_owned() } else { value.into() };
    let head = [
        ("report-name", or_none(&student.name)),
        ("report-number", or_none(&student.number)),
        ("report-date", super::day(cover.made, cover.offset)),
        ("report-points", points::points(tenths)),
        ("report-explained", explained(hand_in.explained(course), texts)),
    ];
    Paper { head: head.map(|(id, value)| (texts.get(id), value)), parts }
}

/// `2 of 4 labs`, of which the student tells in own words.
pub(super) fn explained((written, asked): (usize, usize), texts: &Texts) -> String {
    texts.with("report-of", &[("n", written.into()), ("of", asked.into())])
}

fn sum(tenths: impl Iterator<Item = (u32, u32)>) -> (u32, u32) {
    tenths.fold((0, 0), |(a, b), (c, d)| (a + c, b + d))
}

fn lab_part(hand_in: &HandIn, lab: &Arc<Lab>, lang: Lang, texts: &Texts) -> LabPart {
    let record = record(hand_in, lab);
    let begun = |i: &usize| {
        let step = &lab.steps[*i].id;
        record.steps.get(step).is_some_and(|step| step.state != State::New)
            || hand_in.is_edited(&lab.id, step)
    };
    let (begun, open): (Vec<usize>, Vec<usize>) = (0..lab.steps.len()).partition(begun);
    let view = |i: usize| {
        let page = hand_in.page(&lab.id, &lab.steps[i].id);
        (page, view(lab, i, &record, page.map_or(hand_in.cover.student.seed, |page| page.seed)))
    };
    let steps: Vec<_> = begun
        .into_iter()
        .map(view)
        .map(|(page, view)| step_part(hand_in, page, &view, texts))
        .collect();
    LabPart {
        title: lab.title.get(lang).into(),
        // Of what nobody began nothing is asked.
        explain: if steps.is_empty() { String::new() } else { lab.explain.get(lang).into() },
        words: hand_in.cover.words.get(&lab.id).cloned().unwrap_or_default(),
        tenths: (sum(steps.iter().map(|step| step.tenths)).0, lab.points() * 10),
        open: open
            .into_iter()
            .filter(|_| !steps.is_empty())
            .map(|i| view(i).1.title(lang))
            .collect(),
        of: lab.steps.len(),
        steps,
    }
}

/// What is known of a lab: the pages, and of the other steps that they were begun.
pub(super) fn record(hand_in: &HandIn, lab: &Lab) -> Record {
    let mut record = hand_in.cover.labs.get(&lab.id).cloned().unwrap_or_default();
    for step in record.steps.values_mut().filter(|step| step.state.is_done()) {
        step.state = State::Begun;
    }
    let pages = hand_in.pages.iter().filter(|page| page.lab == lab.id);
    record.steps.extend(pages.map(|page| (page.step.clone(), page.record.clone())));
    record
}

/// What was answered anew after it had come out is told as it was predicted, or else first said.
pub(super) fn view(lab: &Arc<Lab>, step: usize, record: &Record, seed: u64) -> View {
    let (vars, mut record) = (vars::pick(&lab.vars, &lab.id, seed), record.clone());
    for answer in record.steps.values_mut().flat_map(|step| step.answers.values_mut()) {
        if let Some(first) = answer.before.iter().position(|said| !said.is_empty()) {
            answer.choice = answer.before.split_off(first).swap_remove(0);
        }
    }
    View::new(lab.clone(), lab.steps.len(), record, vars).page(step)
}

/// What the checks found that passed; a question speaks for itself.
fn found(view: &View, lang: Lang) -> Vec<String> {
    let checks = view.step().checks.iter().zip(view.probes(lang));
    let found = checks.filter(|(check, probe)| {
        probe.passed == Some(true) && !matches!(check.kind, Kind::Predicted(_))
    });
    found.map(|(_, probe)| probe.hoped).collect()
}

fn asked(question: QuestionLine, texts: &Texts) -> Option<Asked> {
    let chosen = question.chosen?;
    let (stands, said, was, out) = match question.outcome {
        Outcome::Open => return None,
        Outcome::NotYet(_) => ("not-yet", "report-said", Some("report-not-yet"), None),
        Outcome::AsSaid(out) if out.looked_up => ("looked-up", "report-looked-up", None, Some(out)),
        Outcome::AsSaid(out) => ("as-said", "report-as-said", None, Some(out)),
        Outcome::Otherwise(out) if out.looked_up => {
            ("otherwise", "report-looked-up", Some("report-was"), Some(out))
        }
        Outcome::Otherwise(out) => ("otherwise", "report-said", Some("report-was"), Some(out)),
    };
    let words = question
        .choices
        .into_iter()
        .find(|(choice, _)| *choice == chosen)
        .map_or(chosen, |(_, words)| words);
    // Why it is so is told when it has come out.
    let (truth, because) = out.map(|out| (out.truth, question.because)).unwrap_or_default();
    let said = std::iter::once((texts.get(said), words))
        .chain(was.map(|was| (texts.get(was), truth)))
        .collect();
    Some(Asked { ask: question.ask, stands, said, because })
}

fn step_part(hand_in: &HandIn, page: Option<&Page>, view: &View, texts: &Texts) -> StepPart {
    let (step, lang) = (view.step(), texts.lang());
    let standing = points::standing(hand_in, &view.lab, step);
    let evidence = page.map(|page| &page.evidence);
    let about = view.lab.picture;
    let mut story = evidence.map(|e| story::sentences(e, texts)).unwrap_or_default();
    let before = view.lab.steps[..view.at]
        .iter()
        .rev()
        .find_map(|step| hand_in.page(&view.lab.id, &step.id));
    if let (Some(before), Some(evidence)) = (before, evidence)
        && !story.is_empty()
        && story::is_new_cluster(evidence, &before.evidence)
    {
        story.insert(0, Sentence { after: 0, who: String::new(), what: texts.get("hall-anew") });
    }
    StepPart {
        title: view.title(lang),
        tenths: (points::tenths(&standing, step, page), step.points * 10),
        found: match &standing {
            Standing::Refuted(result) => vec![view.lab.say(step, &result.saw, lang)],
            _ => found(view, lang),
        },
        standing,
        record: page.map(|page| page.record.clone()).unwrap_or_default(),
        typed: evidence.map(|e| story::typed(&e.events, texts)).unwrap_or_default(),
        asked: view
            .questions(lang)
            .into_iter()
            .filter_map(|question| asked(question, texts))
            .collect(),
        story,
        pictures: evidence.map(|e| pictures::of(e, about, texts)).unwrap_or_default(),
    }
}
