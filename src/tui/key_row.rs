//! The bottom row, which lists the keys that are currently available.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Modifier;
use ratatui::text::Line;

use super::action::{Verb, Wish};
use super::keys::{Where, key_of};
use super::overlay;
use super::panes::{ground, guide, put};
use super::presenter::Next;
use super::scene::Scene;
use super::screen_state::{Offer, Page, Place, Whole, digits};
use super::theme::Paint;
use super::width::{clip, columns};
use super::wrap::wrap;

/// In presentation mode, the number of columns that are reserved for other keys next to the
/// description of PgDn.
const BESIDE: usize = 45;

/// Draws the row. It is highlighted after Esc.
pub fn draw(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let ui = scene.ui;
    let (key, text) = if ui.lent {
        ground(scene, area, buffer, Paint::Bright);
        (
            scene.on(Paint::Ink, Paint::Bright).add_modifier(Modifier::BOLD),
            scene.on(Paint::Ink, Paint::Bright),
        )
    } else {
        (scene.of(Paint::Bright), scene.of(Paint::Dim))
    };
    let mut x = area.x + 1;
    let message = match (&ui.again, &ui.notice) {
        (Some((_, text, _)), _) => {
            let (esc, shell) = back(scene);
            let args = [("key", "Enter".into()), ("what", text.as_str().into())];
            Some((format!("{}   {esc} {shell}", ui.texts.with("again", &args)), key))
        }
        (None, Some(notice)) => {
            Some((notice.text.clone(), if ui.lent { key } else { scene.of(notice.paint) }))
        }
        (None, None) => None,
    };
    if let Some((text, style)) = message {
        // A long notice grows upwards instead of being cut off.
        let lines = wrap(&Line::from(text), usize::from(area.width) - 2);
        for (line, up) in lines.iter().zip((0..lines.len()).rev()) {
            let row = Rect { y: area.y.saturating_sub(u16::try_from(up).unwrap_or(0)), ..area };
            if up > 0 {
                ground(scene, row, buffer, if ui.lent { Paint::Bright } else { Paint::Ground });
            }
            x = put(buffer, row, area.x + 1, row.y, &line.to_string(), style) + 3;
        }
    }
    for (name, what) in keys_now(scene) {
        let width = u16::try_from(columns(&name) + 1 + columns(&what)).unwrap_or(u16::MAX);
        if x.saturating_add(width) < area.right() {
            x = put(buffer, area, x, area.y, &name, key) + 1;
            x = put(buffer, area, x, area.y, &what, text) + 3;
        }
    }
}

/// Returns the key that leads back to the shell, with its description. A single Esc can be mistaken
/// for the prefix of the next key, so the result is "Esc Esc" unless Esc was just pressed or a
/// confirmation is pending.
fn back(scene: &Scene<'_>) -> (String, String) {
    (
        if scene.ui.escaped || scene.ui.again.is_some() { "Esc" } else { "Esc Esc" }.to_owned(),
        scene.tr("short-shell"),
    )
}

/// Returns the available keys with their short descriptions. The most important come first, because
/// keys that do not fit are omitted.
fn keys_now(scene: &Scene<'_>) -> Vec<(String, String)> {
    let ui = scene.ui;
    let short = |place: Where, verb: Verb| {
        let name = match (verb, ui.whole) {
            (Verb::Freeze, _) if scene.world.frozen => "go-on".into(),
            (Verb::PageDown, _) if ui.playground.is_some() && ui.page.is_none() => {
                "examples".into()
            }
            (Verb::Zoom, Whole::Shell) => "picture".into(),
            (Verb::Zoom, Whole::Picture) => "whole".into(),
            _ => verb.name(),
        };
        (key_of(place, verb), scene.tr(&format!("short-{name}")))
    };
    let menu =
        |verbs: &[Verb]| verbs.iter().map(|verb| short(Where::Menu, *verb)).collect::<Vec<_>>();
    let esc = |id: &str| vec![("Esc".to_owned(), scene.tr(id))];
    match &ui.place {
        Place::List => {
            let verbs = [
                Verb::Open,
                Verb::Down,
                Verb::Help,
                Verb::Back,
                Verb::Tell,
                Verb::Report,
                Verb::Language,
                Verb::Theme,
            ];
            let tells = ui.cards.get(ui.card).is_some_and(|card| !card.lab.explain.is_empty());
            let verbs = verbs.into_iter().filter(|verb| tells || *verb != Verb::Tell);
            verbs.map(|verb| short(Where::List, verb)).collect()
        }
        Place::Opening(_) => vec![short(Where::List, Verb::Back)],
        Place::Lab(_) if ui.lent && ui.page.is_none() => {
            if ui.again.is_some() {
                return Vec::new();
            }
            if ui.moment.is_some() {
                return history_keys(scene, esc("short-shell"));
            }
            // While a node is selected, make space for the keys that act on it. Omit the hint key
            // in presentation mode, which has no hints.
            let step: &[Verb] = match ui.passed() {
                _ if ui.node.is_some() => &[],
                _ if ui.playground.is_some() => &[Verb::Freeze, Verb::Reset],
                true if ui.is_last_step() => &[Verb::Decisive],
                true => &[Verb::Next, Verb::Decisive],
                false if ui.hall.is_some() => &[Verb::Check],
                false => &[Verb::Check, Verb::Hint],
            };
            let mut keys = [menu(step), vec![back(scene)]].concat();
            if let Some(node) = &ui.node {
                keys.push((node.clone(), String::new()));
                keys.extend(menu(&[Verb::Kill, Verb::Start, Verb::Cut, Verb::Heal]));
            } else if !scene.world.raft.nodes.is_empty() {
                keys.extend(menu(&[Verb::Node]));
            }
            let others = [
                Verb::Why,
                Verb::Help,
                Verb::Back,
                Verb::Share,
                Verb::Freeze,
                Verb::Zoom,
                Verb::Turn,
                Verb::Undo,
            ];
            let is_listed = |verb: &Verb| ui.supports(*verb) && !step.contains(verb);
            keys.extend(menu(&others.into_iter().filter(is_listed).collect::<Vec<_>>()));
            keys
        }
        Place::Lab(_) if ui.replay => history_keys(scene, menu(&[Verb::Back])),
        Place::Lab(_) if ui.shell.is_whole_screen() && ui.page.is_none() => {
            vec![("Ctrl-]".into(), scene.tr("short-lend")), (String::new(), scene.tr("short-own"))]
        }
        Place::Lab(_) if ui.hall.is_some() && ui.page.is_none() && ui.playground.is_none() => {
            let next = match ui.next(scene.world).filter(|_| ui.typing.is_none()) {
                Some(Next::End) => ("Esc q", scene.tr("short-back")),
                next => (
                    "PgDn",
                    clip(
                        &describe_next(scene, next),
                        usize::from(ui.size.0).saturating_sub(BESIDE),
                    ),
                ),
            };
            // Suggest a larger font only until the presenter presses PgDn for the first time.
            let is_new = ui.hall.as_ref().is_some_and(|hall| hall.pressed == 0);
            let larger = (ui.size.1 > 32 && is_new).then(|| ("Ctrl +", scene.tr("short-larger")));
            let keys = [next, ("Esc", scene.tr("short-keys")), ("PgUp", scene.tr("verb-time"))];
            keys.into_iter().chain(larger).map(|(key, what)| (key.to_owned(), what)).collect()
        }
        Place::Lab(_) if ui.page == Some(Page::Signs) => {
            [vec![("Tab".to_owned(), scene.tr("verb-help"))], esc("short-close")].concat()
        }
        Place::Lab(_) if ui.page.is_some() => {
            let (seen, lines) = overlay::extent(scene, &ui.layout(scene.world));
            let more = (seen + ui.scroll < lines).then(|| short(Where::Typing, Verb::PageDown));
            more.into_iter().chain(esc("short-close")).collect()
        }
        Place::Lab(_) => {
            let typing = |verb| short(Where::Typing, verb);
            let here = ui.shell.is_at_prompt() && ui.whole != Whole::Picture;
            let tab = match ui.offer().filter(|_| here) {
                Some(Offer::Line(_)) => Some(Verb::Take),
                Some(Offer::Do(verb)) => Some(verb),
                _ => None,
            };
            let tab =
                tab.map(|verb| ("Tab".to_owned(), scene.tr(&format!("short-{}", verb.name()))));
            let mut keys: Vec<_> = tab.into_iter().collect();
            // After Esc, a digit selects a node, so a digit answers the question only if there are
            // no nodes.
            let esc =
                if here { Some("") } else { scene.world.raft.nodes.is_empty().then_some("Esc ") };
            let digits = |question| {
                digits(&question).iter().map(char::to_string).collect::<Vec<_>>().join(" ")
            };
            let question = ui.question().filter(|_| ui.hears());
            let answer =
                |(esc, question)| (format!("{esc}{}", digits(question)), typing(Verb::Answer).1);
            keys.extend(esc.zip(question).map(answer));
            if ui.passed() && ui.past.turn(None, false).is_some() {
                keys.push((
                    format!("Esc {}", key_of(Where::Menu, Verb::Decisive)),
                    scene.tr("short-decisive"),
                ));
            }
            // Offer to zoom if the output of the last command has scrolled out of a small shell.
            if ui.whole != Whole::None || ui.is_narrow() && ui.shell.gone() > 0 {
                keys.push(("Esc z".to_owned(), short(Where::Menu, Verb::Zoom).1));
            }
            if ui.whole == Whole::None {
                keys.extend(guide::has_more(scene).then(|| typing(Verb::PageDown)));
                keys.push(typing(Verb::Lend));
            }
            keys.extend(here.then(|| typing(Verb::Help)));
            keys
        }
    }
}

/// Describes what the presenter's key (PgDn) will do.
fn describe_next(scene: &Scene<'_>, next: Option<Next>) -> String {
    let id = match next {
        Some(Next::Line(line)) => return line,
        Some(Next::Wait(why)) => why,
        Some(Next::Lab(id)) => {
            let card = scene.ui.cards.iter().find(|card| card.lab.id == id);
            let title = card.map_or("", |card| card.lab.title.get(scene.ui.texts.lang()));
            return scene.ui.texts.with("short-lab", &[("lab", title.into())]);
        }
        Some(Next::Ask(_)) => "short-asks",
        Some(Next::Stop) => "hall-stop",
        Some(Next::Wish(Wish::Answer(..)))
            if scene.ui.hall.as_ref().is_some_and(|hall| hall.told.is_some()) =>
        {
            "short-tells-next"
        }
        Some(Next::Wish(Wish::Answer(..))) => "short-tells",
        Some(Next::Wish(Wish::Check)) if scene.ui.open_question().is_some() => "short-tells",
        Some(Next::Wish(Wish::Check)) => "short-check",
        Some(Next::Wish(Wish::Next)) => "short-next",
        Some(Next::Wish(Wish::Undo)) => "hall-undo",
        Some(Next::Wish(Wish::Skip)) => "hall-skip",
        _ => "short-go-on",
    };
    scene.tr(id)
}

/// Returns the keys in the `those` argument, followed by the keys that navigate the history.
fn history_keys(scene: &Scene<'_>, those: Vec<(String, String)>) -> Vec<(String, String)> {
    let [turn, why, share] =
        [Verb::Decisive, Verb::Why, Verb::Share].map(|verb| key_of(Where::Menu, verb));
    let keys = [
        (why.as_str(), "why"),
        ("PgUp PgDn", "decision"),
        ("Space", "play"),
        (&turn, "decisive"),
        ("Left Right", "message"),
        ("Up Down", "event"),
        (&share, "share"),
        ("Home", "first"),
    ];
    let keys = keys.into_iter().filter(|(key, _)| *key != share || !scene.ui.replay);
    those
        .into_iter()
        .chain(keys.map(|(key, id)| (key.to_owned(), scene.tr(&format!("short-{id}")))))
        .collect()
}
