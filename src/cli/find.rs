//! A lab or a step by what a person calls it.

use std::sync::Arc;

use crate::i18n::Texts;
use crate::lab::{Course, Lab, Lang, Step, Text};
use crate::tools::output::texts;

/// The lab with this number or name, or with these words in its name or title.
pub fn find_lab<'a>(course: &'a Course, said: &str) -> Result<&'a Arc<Lab>, String> {
    find("lab", said, &course.labs, texts(), |lab| (lab.id.clone(), lab.title.clone()))
}

/// The same for a step.
pub fn find_step<'a>(lab: &'a Lab, said: &str) -> Result<&'a Step, String> {
    find("step", said, &lab.steps, texts(), |step| (step.id.clone(), step.title.clone()))
}

/// The one `what` with this number or name, or with these words in its name or title.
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
    // Whoever says a whole sentence means what has most of its words.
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

    /// One finds a lab or a step by its number, its name, and words of its title; who says too little hears what there is.
    #[test]
    fn words_find_it() {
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
            Err("which step is ‘kill’? There are 2 The 10 Lesson, 3 The 10 Lesson".into())
        );
    }
}
