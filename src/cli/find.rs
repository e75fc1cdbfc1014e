//! Finds a lab or a step by its number, its id or words from its title.

use std::sync::Arc;

use crate::i18n::Texts;
use crate::lab::{Course, Lab, Lang, Step, Text};
use crate::tools::output::texts;

/// Returns the lab with this number or id, or with these words in its id or title.
pub fn find_lab<'a>(course: &'a Course, said: &str) -> Result<&'a Arc<Lab>, String> {
    find("lab", said, &course.labs, texts(), |lab| (lab.id.clone(), lab.title.clone()))
}

/// Returns the step with this number or id, or with these words in its id or title.
pub fn find_step<'a>(lab: &'a Lab, said: &str) -> Result<&'a Step, String> {
    find("step", said, &lab.steps, texts(), |step| (step.id.clone(), step.title.clone()))
}

/// Returns the matching item, or an error unless exactly one item matches. The `what` argument
/// (`lab` or `step`) selects the error message.
fn find<'a, T>(
    what: &str,
    said: &str,
    all: &'a [T],
    texts: &Texts,
    named: impl Fn(&T) -> (String, Text),
) -> Result<&'a T, String> {
    let exact = |(i, one): &(usize, &T)| said == named(one).0 || said == (i + 1).to_string();
    if let Some((_, one)) = all.iter().enumerate().find(exact) {
        return Ok(one);
    }
    // If several words are given, the item that contains most of them wins.
    let fits = |one: &T| {
        let (name, title) = named(one);
        let text = Lang::ALL.map(|lang| title.get(lang)).join(" ").to_lowercase() + " " + &name;
        said.to_lowercase().split_whitespace().filter(|word| text.contains(word)).count()
    };
    let most = all.iter().map(fits).max().filter(|most| *most > 0);
    let found: Vec<_> = all.iter().filter(|one| Some(fits(one)) == most).collect();
    if let [one] = found[..] {
        return Ok(one);
    }
    let lang = texts.lang();
    let title = |(i, one)| format!("{} {}", i + 1, named(one).1.get(lang));
    let names =
        all.iter().enumerate().filter(|(_, one)| found.is_empty() || Some(fits(one)) == most);
    let names: Vec<String> = names.map(title).collect();
    let what = if said.is_empty() { "demo-none".to_owned() } else { format!("demo-which-{what}") };
    Err(texts.with(&what, &[("said", said.into()), ("names", names.join(", ").into())]))
}

#[cfg(test)]
mod tests {
    use super::{Lang, Text, Texts, find};

    /// An ambiguous query lists the candidates.
    #[test]
    fn an_item_is_found_by_number_id_or_title() {
        let all = ["pool", "kill-brick", "kill-mount"];
        let named = |name: &&str| {
            let mut title = Text::default();
            title.set(Lang::En, &format!("The {} Lesson", name.len()));
            (name.to_string(), title)
        };
        let found = |said| find("step", said, &all, &Texts::new("en"), named).copied();
        assert_eq!(
            [found("3"), found("pool"), found("lesson 4")],
            [Ok("kill-mount"), Ok("pool"), Ok("pool")]
        );
        assert_eq!(
            found("kill"),
            Err("‘kill’ does not identify one step; choose from 2 The 10 Lesson, 3 The 10 Lesson"
                .into())
        );
    }
}
