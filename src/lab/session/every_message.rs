//! Renders every message of every built-in lab in each language.

use std::sync::Arc;

use regex::Regex;

use super::{Probe, View};
use crate::lab::check::Context;
use crate::lab::check::question::Truth;
use crate::lab::fake_stage::Fake;
use crate::lab::progress::{Progress, State};
use crate::lab::text::Message;
use crate::lab::{Course, Lab, Lang, Stage, selector, vars};
use crate::world::Command;

/// Returns six nodes. n1 leads in term 3, and n2 is a stale leader of term 2.
fn world() -> Arc<Fake> {
    let fake = Arc::new(Fake::new());
    for node in ["n1", "n2", "n3", "n4", "n5", "n6"] {
        let (role, term) = match node {
            "n1" => ("leader", 3),
            "n2" => ("leader", 2),
            _ => ("follower", 3),
        };
        fake.tell(node, r#"{"process":{"started":{"role":"node","machine":"","pid":7}}}"#);
        let state =
            format!(r#"{{"term":{term},"role":"{role}","voted_for":null,"leader":null,"why":""}}"#);
        fake.tell(node, &format!(r#"{{"raft":{{"state":{state}}}}}"#));
    }
    fake
}

/// Returns a step with every hint open, every question answered and every check evaluated.
fn view(lab: &Arc<Lab>, at: usize, seed: u64) -> View {
    let vars = vars::pick(&lab.vars, &lab.id, seed);
    let (fake, step) = (world(), lab.steps[at].for_student(&vars));
    let start = fake.world();
    let context = Context { vars, questions: step.predict.clone(), ..Context::begin(fake) };
    let folder = tempfile::tempdir().unwrap();
    let mut progress = Progress::open(folder.path(), &lab.id);
    for question in step.predict.iter() {
        progress.answer(&step.id, &question.id, question.right(&context), false);
    }
    progress.note(&step.id, |record| {
        (record.state, record.hints, record.names) =
            (State::Passed, step.hints.len(), selector::names(&start));
        let truth = |choice: String| Truth {
            choice,
            evidence: Message::new("predicted.seen"),
            plain: false,
        };
        record.truths =
            step.predict.iter().map(|q| (q.id.clone(), truth(q.right(&context)))).collect();
    });
    let found = |check: &crate::lab::check::Check| Probe::Found(check.evaluate(&context));
    View {
        probes: step.checks.iter().map(found).collect(),
        mistake: step.mistake(&context, false),
        ..View::new(lab.clone(), at, progress.record, context.vars)
    }
}

/// Returns all the text that the screen can show for a step.
fn spoken(view: &View, lang: Lang) -> Vec<String> {
    let mut all = vec![view.title(lang), view.goal(lang), view.debrief(lang).unwrap_or_default()];
    all.extend(view.hints(lang));
    all.extend(view.mistake(lang));
    all.extend(
        view.commands(lang)
            .into_iter()
            .flat_map(|command| [format!("`{}`", command.line), command.about]),
    );
    all.extend(
        view.probes(lang).into_iter().flat_map(|probe| [probe.hoped, probe.saw, probe.look]),
    );
    for question in view.questions(lang) {
        all.push(question.ask);
        all.extend(question.choices.into_iter().map(|(_, text)| text));
        let super::Outcome::AsSaid(out) = question.outcome else {
            panic!("{} is right", question.id)
        };
        all.extend([out.truth, out.evidence, question.because]);
    }
    let step = view.step();
    let seen = |message: Message| {
        message.with("saw:who", "n1").with("saw:output", "/srv/a").with("output", "/srv/a")
    };
    let own = step.says.keys().map(|key| seen(Message::new(key)));
    all.extend(own.map(|message| view.say(&message, lang)));
    all
}

/// No text contains a selector, an unfilled placeholder or the name of a pane, and each `lab`
/// command in a text is valid in a shell.
#[test]
fn no_internal_name_reaches_the_student() {
    let inner = Regex::new(
        r"\{[a-z0-9:]+\}|(was|leader|follower|candidate|down|node):[a-z0-9]|`x`| pane|窗格|“",
    )
    .unwrap();
    let code = Regex::new(r"(?:[`;] ?|&& )lab ((?:[^`; ]| [^`;&])+)").unwrap();
    let arrow = Regex::new("[a-z0-9]>[a-z0-9]").unwrap();
    let mut wrong = Vec::new();
    for lab in &Course::built_in().labs {
        let versions = lab.steps.iter().enumerate().flat_map(|(at, step)| {
            lab.seeds_for_every_version(step, 1).into_iter().map(move |seed| view(lab, at, seed))
        });
        for view in versions {
            for known in &view.step().mistakes {
                let mistake = Some(Message::new(&known.say).with("saw:who", "n1"));
                let made = View { mistake, ..view.clone() };
                let fix = made.next_command(Lang::En).map(|next| next.line).unwrap_or_default();
                let is_filled = inner.find(&fix.replace("{saw:output}", "")).is_none();
                if !is_filled || known.states_remedy || known.restart != made.is_told_for_good() {
                    wrong.push(format!("{}/{}: wrong remedy {fix:?}", lab.id, known.say));
                }
            }
            for (lang, text) in Lang::ALL
                .into_iter()
                .flat_map(|lang| spoken(&view, lang).into_iter().map(move |t| (lang, t)))
            {
                let at = format!("{}/{} {}", lab.id, view.step().id, lang.tag());
                if let Some(found) = inner.find(&text) {
                    wrong.push(format!("{at}: `{}` in: {text}", found.as_str()));
                }
                for line in code.captures_iter(&text).map(|c| c[1].to_owned()) {
                    let own = ["on ", "hash ", "union ", "help"]
                        .iter()
                        .any(|verb| line.starts_with(verb));
                    let plain = line.parse::<Command>();
                    if arrow.is_match(&line) || !own && !line.ends_with('…') && plain.is_err() {
                        wrong.push(format!("{at}: `lab {line}` cannot be typed"));
                    }
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
