//! Describes disabled safety rules and violated properties in the user's language.

use crate::i18n::Texts;
use crate::raft::EntryView;
use crate::world::Name;
use crate::world::safety::{Property, RuleOff, Summary, Switch, Violation};

/// Returns the part of a message id that stands for `property`.
fn id(property: Property) -> &'static str {
    match property {
        Property::ElectionSafety => "election",
        Property::LeaderAppendOnly => "append-only",
        Property::LogMatching => "matching",
        Property::LeaderCompleteness => "completeness",
        Property::StateMachineSafety => "state-machine",
        Property::Linearizability => "linearizability",
    }
}

/// Returns a sentence such as "Election Safety is violated."
pub(crate) fn headline(texts: &Texts, property: Property) -> String {
    let name = texts.get(&format!("property-{}", id(property)));
    texts.with("violated", &[("property", name.into())])
}

/// Returns a sentence with the nodes, terms and entries that violate the property.
pub(crate) fn evidence(texts: &Texts, violation: &Violation) -> String {
    // A violation may come from a moment file, so its lists may be too short.
    let node = |i: usize| violation.nodes.get(i).cloned().unwrap_or_default();
    let term = |i: usize| violation.terms.get(i).map(u64::to_string).unwrap_or_default();
    let entry = |i: usize, part: &dyn Fn(&EntryView) -> String| {
        violation.entries.get(i).map(part).unwrap_or_default()
    };
    let index = |entry: &EntryView| entry.index.to_string();
    let named = |entry: &EntryView| {
        let args = [("text", entry.text.as_str().into()), ("term", entry.term.to_string().into())];
        texts.with("violated-entry", &args)
    };
    let args = [
        ("node", node(0)),
        ("other", node(1)),
        ("term", term(0)),
        ("earlier", term(1)),
        ("index", entry(0, &index)),
        ("shared", entry(2, &index)),
        ("entry", entry(0, &named)),
        ("rival", entry(1, &named)),
        ("read", violation.read.clone()),
        ("answer", violation.answer.clone()),
    ];
    let args = args.map(|(name, value)| (name, value.into()));
    texts.with(&format!("violated-{}", id(violation.property)), &args)
}

/// Returns the headline and the evidence as one text.
pub(crate) fn violation(texts: &Texts, violation: &Violation) -> String {
    let headline = headline(texts, violation.property);
    let gap = " ".repeat(super::width::gap(&headline).into());
    format!("{headline}{gap}{}", evidence(texts, violation))
}

/// Describes a `lab rule` command that was carried out.
pub(crate) fn switched(texts: &Texts, switch: &Switch) -> String {
    if switch.secret && !switch.on {
        return secret(texts, switch.nodes.len());
    }
    let rules: Vec<&str> = switch.rules.iter().map(|rule| rule.name()).collect();
    let args = [("rules", rules.join(", ").into()), ("nodes", names(&switch.nodes).into())];
    texts.with(if switch.on { "ev-rule-on" } else { "ev-rule-off" }, &args)
}

/// Returns one phrase for each rule that is off.
pub(crate) fn rules_off(texts: &Texts, summary: &Summary) -> Vec<String> {
    let known = summary.rules_off.iter().map(|RuleOff { rule, nodes, all_nodes }| {
        let args = [("rule", rule.name().into()), ("nodes", names(nodes).into())];
        texts.with(if *all_nodes { "rule-off-everywhere" } else { "rule-off-on" }, &args)
    });
    known.chain((summary.secret_nodes > 0).then(|| secret(texts, summary.secret_nodes))).collect()
}

fn secret(texts: &Texts, nodes: usize) -> String {
    texts.with("rule-off-secret", &[("n", nodes.into())])
}

fn names(nodes: &[Name]) -> String {
    nodes.join(",")
}
