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

#[derive(Clone, Default, Deserialize)]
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
    variants: BTreeMap<String, VariantTexts>,
}

/// What a variant adds to the texts of its step.
#[derive(Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default, expecting = "the texts of a variant")]
struct VariantTexts {
    hints: Vec<String>,
    debrief: String,
    says: BTreeMap<String, String>,
}

impl StepTexts {
    /// Returns the texts of a variant. Its hints follow the step's hints. Its debrief comes first,
    /// because the particular fault introduces the general lesson.
    fn with(&self, variant: VariantTexts) -> Self {
        let mut texts = self.clone();
        texts.hints.extend(variant.hints);
        texts.says.extend(variant.says);
        texts.debrief = format!("{}\n\n{}", variant.debrief.trim(), self.debrief).trim().into();
        texts
    }
}

#[derive(Clone, Default, Deserialize)]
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
        translate_step(step, lang, texts)?;
    }
    Ok(())
}

fn translate_step(step: &mut Step, lang: Lang, mut texts: StepTexts) -> Result<(), Odd> {
    let mut variants = std::mem::take(&mut texts.variants);
    for variant in &mut step.variants {
        let added = variants.remove(&variant.id).unwrap_or_default();
        translate_step(&mut variant.step, lang, texts.with(added))?;
    }
    if let Some(odd) = variants.keys().next() {
        let what = tr!("lab-unknown-variant", step = step.id, variant = odd);
        return Err(Odd::new("", odd, what).suggesting(step.variants.iter().map(|it| &*it.id)));
    }
    step.title.set(lang, &texts.title);
    step.goal.set(lang, &texts.goal);
    step.debrief.set(lang, &texts.debrief);
    // Commands that the student must work out need no description.
    let commands = step.lines.iter().filter(|line| !line.exercise).count();
    if !(commands..=step.lines.len()).contains(&texts.lines.len()) {
        let what =
            tr!("lab-do-count", step = step.id, texts = texts.lines.len(), commands = commands);
        return Err(Odd::new("", &step.id, what));
    }
    step.lines.iter_mut().zip(&texts.lines).for_each(|(line, text)| line.about.set(lang, text));
    step.hints.resize(step.hints.len().max(texts.hints.len()), Text::default());
    step.hints.iter_mut().zip(&texts.hints).for_each(|(hint, text)| hint.set(lang, text));
    for (key, text) in &texts.says {
        step.says.entry(key.clone()).or_default().set(lang, text);
    }
    translate_questions(step, lang, texts.predict)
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
