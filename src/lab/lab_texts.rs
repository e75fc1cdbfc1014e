//! Adds the texts of one language to a lab.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Deserialize;

use super::check::question::Options;
use super::course::{Lab, Step};
use super::lint::Odd;
use super::text::{Lang, Text, tr};

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TextsFile {
    title: String,
    #[serde(default)]
    about: String,
    #[serde(default)]
    asks: String,
    #[serde(default)]
    explain: String,
    #[serde(default)]
    steps: BTreeMap<String, StepTexts>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default, expecting = "the texts of a step")]
struct StepTexts {
    title: String,
    goal: String,
    #[serde(rename = "do")]
    lines: Vec<String>,
    hints: Vec<String>,
    debrief: String,
    says: BTreeMap<String, String>,
    predict: BTreeMap<String, QuestionTexts>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default, expecting = "the texts of a question")]
struct QuestionTexts {
    ask: String,
    options: BTreeMap<String, String>,
    because: String,
    against: String,
}

/// Adds the texts of one language to the lab.
pub fn translate(lab: &mut Lab, lang: Lang, texts: TextsFile) -> Result<(), Odd> {
    lab.title.set(lang, &texts.title);
    lab.about.set(lang, &texts.about);
    lab.asks.set(lang, &texts.asks);
    lab.explain.set(lang, &texts.explain);
    for (id, texts) in texts.steps {
        let known: Vec<_> = lab.steps.iter().map(|step| step.id.clone()).collect();
        let Some(step) = lab.steps.iter_mut().find(|step| step.id == id) else {
            let what = tr!("lab-unknown-step", step = id, names = known.join(", "));
            return Err(Odd::new("", &id, what).suggesting(known.iter().map(String::as_str)));
        };
        step.title.set(lang, &texts.title);
        step.goal.set(lang, &texts.goal);
        step.debrief.set(lang, &texts.debrief);
        // Commands that the student must work out need no description.
        let commands = step.lines.iter().filter(|line| !line.exercise).count();
        if !(commands..=step.lines.len()).contains(&texts.lines.len()) {
            let what =
                tr!("lab-do-count", step = id, texts = texts.lines.len(), commands = commands);
            return Err(Odd::new("", &id, what));
        }
        step.lines.iter_mut().zip(&texts.lines).for_each(|(line, text)| line.about.set(lang, text));
        step.hints.resize(step.hints.len().max(texts.hints.len()), Text::default());
        step.hints.iter_mut().zip(&texts.hints).for_each(|(hint, text)| hint.set(lang, text));
        texts
            .says
            .iter()
            .for_each(|(key, text)| step.says.entry(key.clone()).or_default().set(lang, text));
        translate_questions(step, lang, texts.predict)?;
    }
    Ok(())
}

fn translate_questions(
    step: &mut Step,
    lang: Lang,
    mut texts: BTreeMap<String, QuestionTexts>,
) -> Result<(), Odd> {
    for question in Arc::make_mut(&mut step.predict) {
        let Some(mut text) = texts.remove(&question.id) else { continue };
        question.ask.set(lang, &text.ask);
        question.because.set(lang, &text.because);
        question.against.set(lang, &text.against);
        if let Options::These(these) = &mut question.options {
            for (choice, shown) in these {
                if let Some(text) = text.options.remove(choice) {
                    shown.set(lang, &text);
                }
            }
        }
        if let Some(odd) = text.options.keys().next() {
            return Err(Odd::new(
                "",
                odd,
                tr!("lab-unknown-option", question = question.id, option = odd),
            ));
        }
    }
    match texts.keys().next() {
        Some(odd) => {
            Err(Odd::new("", odd, tr!("lab-question-not-in-step", step = step.id, question = odd)))
        }
        None => Ok(()),
    }
}
