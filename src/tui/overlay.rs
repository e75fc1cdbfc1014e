//! Pages that cover the diagram until the user presses Esc: the legend, the table of keys, the full
//! guide and the "why" page. The shell stays visible so that the user can type while reading. Only
//! the help covers the whole screen.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::diagram::events::is_about_storage;
use crate::raft::RaftEvent;
use crate::world::{Event, What};

use super::action::Verb;
use super::keys::{Row, TABLE, Where, shown};
use super::layout::Layout;
use super::panes::{events, ground, guide, margin, scrolled};
use super::picture;
use super::picture::log::{self, Cell};
use super::scene::Scene;
use super::screen_state::{Page, Place};
use super::theme::Paint;
use super::width::{columns, left};
use super::wrap::wrap;

/// Draws the open page, if any.
pub fn view(scene: &Scene<'_>, layout: &Layout, buffer: &mut Buffer) {
    let Some(area) = area(scene, layout) else { return };
    if scene.ui.page == Some(Page::Signs) {
        return picture::signs(scene, area, buffer);
    }
    if scene.ui.page == Some(Page::Guide) {
        return guide::page(scene, area, buffer);
    }
    ground(scene, area, buffer, Paint::Pane);
    let inside = margin(area);
    scrolled(scene, &lines(scene, inside.width.into()), scene.ui.scroll, inside, buffer);
}

/// Returns the number of visible lines of the open page and its total number of lines.
pub fn extent(scene: &Scene<'_>, layout: &Layout) -> (usize, usize) {
    let area = area(scene, layout).unwrap_or_default();
    if scene.ui.page == Some(Page::Guide) {
        return guide::extent(scene, area);
    }
    let inside = margin(area);
    (inside.height.into(), lines(scene, inside.width.into()).len())
}

/// Returns the area of the open page. The "why" page leaves the guide visible, because the guide's
/// question may be about the causes that the page lists.
fn area(scene: &Scene<'_>, layout: &Layout) -> Option<Rect> {
    Some(match scene.ui.page.as_ref()? {
        Page::Guide => Rect { height: layout.eras.y - layout.body.y, ..layout.body },
        Page::Why(_) => layout.panes.first().map_or(layout.body, |(_, picture)| *picture),
        Page::Signs | Page::Keys => layout.body,
    })
}

fn lines(scene: &Scene<'_>, width: usize) -> Vec<Line<'static>> {
    match &scene.ui.page {
        Some(Page::Why(seq)) => why(scene, *seq, width),
        Some(Page::Keys) => keys(scene, width),
        Some(Page::Signs | Page::Guide) | None => Vec::new(),
    }
}

/// Returns the table of keys, in two columns if they fit.
fn keys(scene: &Scene<'_>, width: usize) -> Vec<Line<'static>> {
    let lab = matches!(scene.ui.place, Place::Lab(_));
    let places: &[Where] = if lab { &[Where::Typing, Where::Menu] } else { &[Where::List] };
    let mut lines = Vec::new();
    for place in places {
        let nodes = !scene.world.raft.nodes.is_empty();
        // Presentation mode has no hints.
        let has = |verb: Verb| {
            scene.ui.supports(verb)
                && (nodes || !verb.is_for_nodes())
                && (scene.ui.hall.is_none() || verb != Verb::Hint)
        };
        let rows: Vec<_> =
            TABLE.iter().filter(|row| row.place == *place && has(row.verb)).collect();
        let name =
            |row: &Row| if row.verb == Verb::Time { scene.tr("keys-arrows") } else { shown(row) };
        let texts = rows.iter().map(|row| match row.verb {
            Verb::Take if scene.ui.playground.is_some() => scene.tr("short-turn"),
            Verb::Reset if scene.ui.playground.is_some() => scene.tr("playground-reset"),
            Verb::PageDown if scene.ui.hall.is_some() => scene.tr("short-go-on"),
            Verb::PageUp if scene.ui.hall.is_some() => scene.tr("verb-time"),
            verb => scene.tr(&format!("verb-{}", verb.name())),
        });
        let texts: Vec<String> = texts.collect();
        let keys = rows.iter().map(|row| columns(&name(row))).max().unwrap_or(0) + 2;
        let half = width / 2;
        let fits = texts.iter().all(|text| keys + columns(text) < half);
        let beside = if fits { rows.len().div_ceil(2) } else { rows.len() };
        let cell = |i: usize, space: usize| {
            let text =
                texts.get(i).map_or(String::new(), |text| left(text, space.saturating_sub(keys)));
            let key = rows.get(i).map_or(String::new(), |row| left(&name(row), keys));
            [scene.span(Paint::Bright, key), scene.span(Paint::Text, text)]
        };
        lines
            .push(Line::from(scene.span(Paint::Dim, scene.tr(&format!("where-{}", place.name())))));
        lines.extend((0..beside).map(|i| match fits {
            true => Line::from_iter(cell(i, half).into_iter().chain(cell(i + beside, half))),
            false => Line::from_iter(cell(i, width)),
        }));
        lines.push(Line::default());
    }
    lines.pop();
    lines
}

/// Returns the "why" page, which lists the causes of an event, the earliest first, each with the
/// Raft rule that applied. If the cluster has no majority, the page explains that too.
fn why(scene: &Scene<'_>, seq: u64, width: usize) -> Vec<Line<'static>> {
    let chain = events::chain(scene, seq);
    let names = events::names(chain.iter().copied(), width);
    let mut head = Line::from(scene.span(Paint::Bright, scene.tr("page-why")));
    let verdict = chain.last().and_then(|event| picture::verdict(scene, event));
    head.extend(verdict.map(|verdict| scene.span(Paint::Text, format!("  {verdict}"))));
    let mut lines = wrap(&head, width);
    lines.push(Line::default());
    let dim = |text: String, less| {
        wrap(&Line::from(scene.span(Paint::Dim, text)), width.saturating_sub(less))
    };
    let first = chain.first().map(|event| &event.what);
    if !matches!(
        first,
        Some(What::Command { .. } | What::Typed { .. } | What::Raft(RaftEvent::Asked { .. }))
    ) {
        lines.extend(dim(scene.tr("why-older"), 0));
    }
    let whole = |event: &Event| {
        let line = events::line(scene, event, names, usize::from(u16::MAX));
        wrap(
            &Line::from_iter(
                line.spans.into_iter().map(|span| scene.span(Paint::Bright, span.content)),
            ),
            width,
        )
    };
    for (i, event) in chain.iter().enumerate() {
        lines.extend(whole(event));
        // The paper's rules do not explain a cluster that ignores some of them.
        let rule =
            events::paper(&scene.ui.texts, event).filter(|_| !scene.world.safety.was_weakened);
        let again =
            chain.get(i + 1).is_some_and(|next| events::paper(&scene.ui.texts, next) == rule);
        for mut line in rule.filter(|_| !again).into_iter().flat_map(|rule| dim(rule, 13)) {
            line.spans.insert(0, Span::raw(" ".repeat(13)));
            lines.push(line);
        }
    }
    let Some(event) = chain.last() else { return lines };
    lines.extend(logs(scene, event, width).unwrap_or_default());
    let then = scene.ui.past.at(event.seq);
    let world = then.as_ref().map_or(scene.world, |then| &then.world);
    let is_storage = is_about_storage(world, event);
    let missing = picture::missing_majority(scene, world)
        .filter(|_| !is_storage)
        .or_else(|| picture::lacks(&Scene { world, ..*scene }, event));
    let breaks = if chain.len() == 1 && events::refuses(event) {
        events::breaks(scene, event)
    } else {
        Vec::new()
    };
    if !breaks.is_empty() || missing.is_some() {
        lines.push(Line::default());
        let stood = if is_storage { "why-before" } else { "why-broken" };
        lines.extend(dim(missing.unwrap_or_else(|| scene.tr(stood)), 0));
        lines.extend(breaks.into_iter().flat_map(whole));
    }
    lines
}

/// Returns the two logs whose mismatch caused a refusal, as they were at the time of the refusal.
fn logs(scene: &Scene<'_>, event: &Event, width: usize) -> Option<Vec<Line<'static>>> {
    // Use the state before the event, which still contains any removed entries.
    let then = scene.ui.past.at(event.seq - 1)?.world;
    let other = match &event.what {
        What::Raft(RaftEvent::Vote { candidate, why, .. }) if why == "log_not_up_to_date" => {
            candidate
        }
        What::Raft(RaftEvent::Refused { leader, .. }) => leader,
        What::Raft(RaftEvent::Truncated { .. }) => {
            then.raft.nodes.get(&event.who)?.leader.as_ref()?
        }
        _ => return None,
    };
    let log = |name: &String| {
        let node = then.raft.nodes.get(name)?;
        let newest = log::newest(&then, name, node);
        let is_all = node.log.len() == newest.iter().filter(|cell| cell.entry.is_some()).count();
        let mut spans = vec![
            scene.span(Paint::Bright, format!("{name}  {}", if is_all { "  " } else { "… " })),
        ];
        for Cell { width, entry } in newest {
            spans.push(match entry {
                Some((text, term, fate)) => {
                    Span::styled(left(&text, width), log::entry(scene.ui.theme, term, fate, false))
                }
                None => " ".repeat(width).into(),
            });
            spans.push(" ".into());
        }
        let args = [("index", node.last().into()), ("term", node.last_term().into())];
        spans.push(
            scene.span(Paint::Text, format!(" {}", scene.ui.texts.with("why-log-ends", &args))),
        );
        Some(Line::from(spans))
    };
    let said = wrap(&Line::from(scene.span(Paint::Dim, scene.tr("why-logs"))), width);
    Some([vec![Line::default()], said, vec![log(&event.who)?, log(other)?]].concat())
}
