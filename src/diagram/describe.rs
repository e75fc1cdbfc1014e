//! Describes events in the user's language.

use fluent_bundle::FluentValue;
use serde_json::Value;

use super::safety;
use super::theme::Paint;
use crate::container::ContainerEvent;
use crate::i18n::Texts;
use crate::i18n::size;
use crate::raft::{EntryView, RaftEvent, Role};
use crate::volume::VolumeEvent;
use crate::world::event::{Link, LinkRule, Process};
use crate::world::safety::SafetyEvent;
use crate::world::{Event, What};

/// Returns the colour and the description of an event.
pub fn describe(texts: &Texts, event: &Event) -> (Paint, String) {
    let say = |id: &str, args: &[(&str, &str)]| {
        let args: Vec<_> =
            args.iter().map(|(k, v)| (*k, FluentValue::from((*v).to_owned()))).collect();
        texts.with(id, &args)
    };
    match &event.what {
        What::Closed => (Paint::Bright, say("ev-closed", &[])),
        What::Returned { lost } if lost.is_empty() => (Paint::Good, say("ev-returned", &[])),
        What::Returned { lost } => {
            let lost: Vec<_> = lost.iter().map(|(name, why)| format!("{name} ({why})")).collect();
            (Paint::Bad, say("ev-returned-without", &[("lost", &lost.join(", "))]))
        }
        What::Command { text, by, refused: None } => {
            (Paint::Bright, say("ev-command", &[("text", text), ("by", by)]))
        }
        What::Command { text, by, refused: Some(why) } => {
            (Paint::Bad, say("ev-refused", &[("text", text), ("by", by), ("why", why)]))
        }
        What::Typed { line, status: 0, .. } => (Paint::Bright, line.clone()),
        What::Typed { line, status, .. } => (
            Paint::Bright,
            say("ev-typed-failed", &[("line", line), ("status", &status.to_string())]),
        ),
        What::Clock { frozen: true, .. } => (Paint::Bright, say("ev-frozen", &[])),
        What::Clock { speed, .. } => {
            (Paint::Bright, say("ev-speed", &[("speed", &speed.to_string())]))
        }
        // A normal exit is not shown as a failure.
        What::Process(Process::Ended { how }) => {
            let bad = how.contains("killed") || (how.contains("exited") && !how.ends_with(" 0"));
            (if bad { Paint::Bad } else { Paint::Dim }, ended(&say, how))
        }
        What::Link(Link::Sent(m)) => {
            (Paint::Text, format!("{} -> {}  {}  {}", m.from, m.to, m.kind, m.note))
        }
        What::Link(Link::Rule { from, to, rule }) => {
            (Paint::Bright, format!("{from} -> {to}  {}", self::rule(&say, rule)))
        }
        What::Real(machines) if machines.unreachable.is_empty() => {
            (Paint::Good, say("real-event-reachable", &[]))
        }
        What::Real(machines) => {
            let servers = machines.unreachable.join(", ");
            (Paint::Bright, say("real-event-unreachable", &[("servers", &servers)]))
        }
        What::Lost { count } => (Paint::Bright, say("ev-lost", &[("count", &count.to_string())])),
        What::Safety(SafetyEvent::Switched(switch)) => {
            (Paint::Bright, safety::switched(texts, switch))
        }
        What::Safety(SafetyEvent::Violated(found)) => (Paint::Bad, safety::violation(texts, found)),
        What::Raft(inner) => {
            raft(texts, &say, inner).unwrap_or_else(|| by_name(texts, &event.what))
        }
        What::Volume(inner) => volume(&say, inner).unwrap_or_else(|| by_name(texts, &event.what)),
        What::Container(ContainerEvent::State { state, .. }) => {
            (Paint::Text, container_state(texts, state))
        }
        other => by_name(texts, other),
    }
}

/// Translates the LXC name of a container state (`RUNNING`).
pub fn container_state(texts: &Texts, state: &str) -> String {
    let state = state.to_lowercase();
    texts.find(&format!("container-{state}")).unwrap_or(state)
}

/// Describes an event with the Fluent message that is named after the event (`ev-union-copied-up`),
/// passing the event's fields as arguments. If there is no such message, shows the raw fields.
fn by_name(texts: &Texts, what: &What) -> (Paint, String) {
    let value = serde_json::to_value(what).unwrap_or_default();
    let found = value.as_object().and_then(|o| o.iter().next()).and_then(|(part, inner)| {
        let (name, fields) = match inner {
            Value::String(name) => (name, None),
            Value::Object(map) => {
                map.iter().next().map(|(name, fields)| (name, fields.as_object()))?
            }
            _ => return None,
        };
        let id = format!("ev-{part}-{}", name.replace('_', "-"));
        texts.find(&id)?;
        let args: Vec<(&str, FluentValue<'_>)> = fields
            .into_iter()
            .flatten()
            .map(|(k, v)| (k.as_str(), FluentValue::from(word(k, v))))
            .collect();
        let paint = match name.as_str() {
            "split_brain" | "aborting" | "truncated" | "refused" | "dropped" => Paint::Bad,
            "committed" | "applied" | "started" | "resumed" => Paint::Good,
            "snapshot" | "answered" | "held" | "paused" => Paint::Bright,
            _ => Paint::Text,
        };
        Some((paint, texts.with(&id, &args)))
    });
    found.unwrap_or_else(|| (Paint::Text, raw(what)))
}

/// Returns the rule of the Raft paper that caused an event, if any.
pub fn paper(texts: &Texts, event: &Event) -> Option<String> {
    let rule = match &event.what {
        What::Raft(RaftEvent::State { why, .. } | RaftEvent::Vote { granted: false, why, .. }) => {
            why
        }
        What::Raft(RaftEvent::Vote { .. }) => "voted",
        What::Raft(RaftEvent::Refused { .. }) => "refused",
        What::Raft(RaftEvent::Truncated { .. }) => "truncated",
        What::Raft(RaftEvent::Committed { .. }) => "committed",
        _ => return None,
    };
    texts.find(&format!("paper-{rule}"))
}

/// Formats the value of a field.
fn word(field: &str, value: &Value) -> String {
    match value {
        Value::Number(bytes) if field == "bytes" => size(bytes.as_u64().unwrap_or(0)),
        Value::String(text) => text.clone(),
        Value::Array(list) => {
            list.iter().map(|item| word(field, item)).collect::<Vec<_>>().join(" ")
        }
        Value::Null => "-".into(),
        other => other.to_string(),
    }
}

type Say<'a> = dyn Fn(&str, &[(&str, &str)]) -> String + 'a;

/// Formats an event that has no Fluent message.
fn raw(what: &What) -> String {
    serde_json::to_string(what)
        .unwrap_or_default()
        .replace(['"', '{', '}'], "")
        .replace([':', ','], " ")
}

/// Describes how a process ended. The reason is unknown if the keeper did not start the process.
pub fn ended(say: &Say<'_>, how: &str) -> String {
    match how.rsplit_once(' ') {
        Some(("exited with", code)) => say("ev-exited", &[("code", code)]),
        Some(("killed by", signal)) => say("ev-killed", &[("signal", signal)]),
        Some(_) => say("ev-ended", &[("how", how)]),
        None => say("ev-gone", &[]),
    }
}

/// Describes the volume events whose fields need special formatting.
fn volume(say: &Say<'_>, event: &VolumeEvent) -> Option<(Paint, String)> {
    Some(match event {
        VolumeEvent::Connection { brick, up: false, .. } => {
            (Paint::Bad, say("ev-volume-disconnected", &[("brick", brick)]))
        }
        VolumeEvent::Task { progress } => {
            let (files, seen) = (progress.files.to_string(), progress.scanned.to_string());
            let args = [("volume", progress.volume.as_str()), ("files", &files), ("seen", &seen)];
            (Paint::Text, say("ev-volume-task", &args))
        }
        _ => return None,
    })
}

/// Describes the rule of a link.
pub fn rule(say: &Say<'_>, rule: &LinkRule) -> String {
    let mut words = Vec::new();
    if rule.cut {
        words.push(say("rule-cut", &[]));
    }
    if rule.held {
        words.push(say("rule-held", &[]));
    }
    for (id, n) in [
        ("rule-delay", rule.delay_ms),
        ("rule-loss", rule.loss.into()),
        ("rule-dup", rule.dup.into()),
    ] {
        if n > 0 {
            words.push(say(id, &[("n", &n.to_string())]));
        }
    }
    if words.is_empty() { say("rule-clear", &[]) } else { words.join("  ") }
}

fn raft(texts: &Texts, say: &Say<'_>, event: &RaftEvent) -> Option<(Paint, String)> {
    let n = |n: &u64| n.to_string();
    let why = |why: &str| texts.find(&format!("why-{why}")).unwrap_or_else(|| why.to_owned());
    Some(match event {
        RaftEvent::Booted { term, log, .. } => {
            let last = log.last().map_or(0, |e| e.index);
            (Paint::Good, say("ev-booted", &[("term", &n(term)), ("last", &n(&last))]))
        }
        RaftEvent::State { term, role, why: reason, .. } => {
            let role = match role {
                Role::Leader => "role-leader",
                Role::Candidate => "role-candidate",
                Role::Follower => "role-follower",
            };
            (
                Paint::Lit(*term),
                say(
                    "ev-state",
                    &[("role", &texts.get(role)), ("term", &n(term)), ("why", &why(reason))],
                ),
            )
        }
        RaftEvent::Vote { term, candidate, granted: true, .. } => {
            (Paint::Good, say("ev-vote", &[("term", &n(term)), ("candidate", candidate)]))
        }
        RaftEvent::Vote { term, candidate, why: reason, .. } => {
            let args = [("term", n(term)), ("candidate", candidate.clone()), ("why", why(reason))];
            (Paint::Bad, say("ev-no-vote", &args.each_ref().map(|(k, v)| (*k, v.as_str()))))
        }
        RaftEvent::Votes { from } => {
            let names: Vec<&str> = from.iter().map(String::as_str).collect();
            (Paint::Good, say("ev-votes", &[("names", &texts.list(&names))]))
        }
        RaftEvent::Appended { entries } => {
            (Paint::Text, say("ev-appended", &[("entries", &listed(entries))]))
        }
        RaftEvent::Asked { request, text, forwarded_to: None } => {
            (Paint::Bright, say("ev-asked", &[("request", request), ("text", text)]))
        }
        RaftEvent::Asked { request, text, forwarded_to: Some(to) } => (
            Paint::Bright,
            say("ev-forwarded", &[("request", request), ("text", text), ("to", to)]),
        ),
        _ => return None,
    })
}

/// Formats entries with their indexes: `7: SET x 5`.
fn listed(entries: &[EntryView]) -> String {
    let one = |e: &EntryView| format!("{}: {}", e.index, e.text);
    match entries {
        [] => String::new(),
        [a] => one(a),
        [a, .., b] => format!("{} .. {}", one(a), one(b)),
    }
}
