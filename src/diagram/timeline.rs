//! The timeline. For Raft it shows the leader of each term in the term's colour, and grey periods
//! without a leader. For storage it shows how many replicas were up, or which branches were
//! mounted.
//!
//! Longer periods are wider, but every period keeps a label, and the last two get their full label
//! if it fits. With a second row, a histogram above the timeline shows the number of messages.

use std::ops::Range;

use ratatui::layout::Rect;

use super::canvas::Canvas;
use super::scene::Scene;
use super::theme::Paint;
use super::union::{colour, short};
use super::width::{columns, left};
use crate::i18n::Texts;
use crate::raft::Term;
use crate::world::World;
use crate::world::storage_era::{Storage, StorageEra};

/// The minimum width of a period.
const MIN_WIDTH: usize = 4;
/// A period without a leader (drawn in grey) is treated as lasting at most this many microseconds,
/// because the world may have been closed for days.
const MINUTE: u64 = 60_000_000;

/// A period: its labels from longest to shortest, its colour (a term), and its time range.
struct Span {
    texts: Vec<String>,
    term: Option<Term>,
    time: Range<u64>,
}

/// Draws the timeline.
pub fn draw(canvas: &mut Canvas<'_>, scene: &Scene<'_>) {
    let (theme, area, world) = (canvas.theme, canvas.area, scene.world);
    let mut now = clock(world, world.at);
    if scene.past {
        now = format!("{}/{now}", clock(world, scene.now));
    }
    let frozen = world.frozen && scene.presenting;
    if frozen {
        now = format!(" {} {now}", scene.tr("clock-frozen"));
    }
    let space = usize::from(area.width).saturating_sub(columns(&now));
    let is_storage =
        world.raft.eras.is_empty() || scene.placement.is_about_storage && !world.storage.is_empty();
    let spans_of = if is_storage { storage_spans } else { raft_spans };
    let mut spans = spans_of(world, &scene.texts);
    // If the user has rewound to before the cluster was replaced, show the leaders of the old
    // cluster.
    let precedes_cluster = |now| spans.first().is_none_or(|first| first.time.start > now);
    let then = scene.moment.filter(|moment| scene.past && precedes_cluster(moment.now));
    let then =
        then.map(|moment| spans_of(&moment.world, &scene.texts)).filter(|then| !then.is_empty());
    spans = then.unwrap_or(spans);
    let y = area.bottom().saturating_sub(1);
    let title =
        if is_storage && !spans.is_empty() { scene.tr("timeline-title") } else { String::new() };
    let (heading, widths) = fit(&spans, space, &title, &scene.texts);
    let mut x = canvas.put(area.x, y, &heading, scene.of(Paint::Dim));
    let mut separator = None;
    for (span, width) in spans.iter().rev().zip(widths).collect::<Vec<_>>().into_iter().rev() {
        let style = match span.term {
            Some(term) => theme.on(Paint::Soft(term), Paint::Mid(term)),
            None => theme.on(Paint::Text, Paint::Raised),
        };
        if let Some(gap) = separator {
            canvas.put(gap, y, "▸", scene.of(Paint::Dim));
        }
        let text = span.texts.iter().find(|text| columns(text) + 2 <= width);
        let text = text.or(span.texts.last()).map_or("", String::as_str);
        let end = canvas.put(x, y, &left(&format!(" {text}"), width.saturating_sub(1)), style);
        if area.height > 1 {
            dots(canvas, scene, span, x..end);
        }
        if scene.past && scene.now < span.time.end {
            let long = (span.time.end - span.time.start).max(1);
            let past = scene.now.saturating_sub(span.time.start) * u64::from(end - x) / long;
            let from = x + u16::try_from(past).unwrap_or(0);
            // Dim the part that is after the displayed moment.
            let ground = span.term.map_or(Paint::Ground, Paint::Dark);
            canvas.tint(
                Rect { x: from, y, width: end - from, height: 1 },
                theme.on(Paint::Dim, ground),
            );
        }
        if !theme.grounds() {
            canvas.put(end, y, "╎", theme.of(Paint::Way));
        }
        (x, separator) = (end + 1, is_storage.then_some(end));
    }
    canvas.settle();
    let at = area.right().saturating_sub(u16::try_from(columns(&now)).unwrap_or(0));
    let style = if scene.past || frozen {
        theme.on(Paint::Ink, Paint::Bright)
    } else {
        theme.of(Paint::Bright)
    };
    canvas.put(at, y, &now, style);
}

/// Formats a wall time as minutes and seconds since the world was created.
fn clock(world: &World, at: u64) -> String {
    let seconds = at.saturating_sub(world.began) / 1_000_000;
    format!(" {}:{:02} ", seconds / 60, seconds % 60)
}

/// Draws the histogram of messages, up to four dots high.
fn dots(canvas: &mut Canvas<'_>, scene: &Scene<'_>, span: &Span, cells: Range<u16>) {
    let tally = &scene.world.links.tally;
    let most = tally.counts.iter().max().copied().unwrap_or(0).max(1);
    let style = scene.of(span.term.map_or(Paint::Way, Paint::Half));
    let (long, wide) = (span.time.end - span.time.start, u64::from(cells.end - cells.start) * 2);
    for i in 0..wide {
        let at = |i: u64| span.time.start.saturating_add(long / wide * i + long % wide * i / wide);
        let count = tally.most(at(i)..at(i + 1));
        for up in 0..(count * 4).div_ceil(most) {
            let x = f64::from(cells.start) * 2.0 + i as f64;
            canvas.dot((x, f64::from(canvas.area.y * 4 + 3) - f64::from(up)), style);
        }
    }
}

/// Returns the storage periods, the oldest first. Each label starts with the time of its period.
fn storage_spans(world: &World, texts: &Texts) -> Vec<Span> {
    let ends = world.storage.iter().skip(1).map(|next| next.from).chain([world.at]);
    let span = |(era, end): (&StorageEra, u64)| {
        let (mut span, time) = (storage(world, era, end, texts), clock(world, era.from));
        span.texts.iter_mut().for_each(|text| *text = format!("{}  {text}", time.trim()));
        span
    };
    world.storage.iter().zip(ends).map(span).collect()
}

/// Returns the periods with and without a Raft leader, the oldest first.
fn raft_spans(world: &World, texts: &Texts) -> Vec<Span> {
    let (eras, now, mut spans) = (&world.raft.eras, world.at, Vec::new());
    for (i, era) in eras.iter().enumerate() {
        let next = eras.get(i + 1).map_or(now, |next| next.from).max(era.from);
        let until = era.until.unwrap_or(next).clamp(era.from, next);
        let name = |id| {
            texts.with(id, &[("leader", era.leader.as_str().into()), ("term", era.term.into())])
        };
        let mut words = vec![name("era-leads"), name("era-term"), era.term.to_string()];
        // An earlier leader may not have learned of the new term yet.
        let still = eras[..i].iter().rev().find(|old| i + 1 == eras.len() && old.until.is_none());
        let still = still.map(|old| {
            texts.with(
                "era-still",
                &[("leader", old.leader.as_str().into()), ("term", old.term.into())],
            )
        });
        let still = still.unwrap_or_default();
        if !still.is_empty() {
            words.insert(0, format!("{}{still}", words[0]));
        }
        spans.push(Span { texts: words, term: Some(era.term), time: era.from..until });
        if next > until.saturating_add(200_000) || (i + 1 == eras.len() && era.until.is_some()) {
            let (words, why) = (texts.get("era-nobody"), if era.fell { "✗" } else { "" });
            let nobody = format!("{why} {words}").trim_start().to_owned();
            let all = vec![
                format!("{nobody}{still}"),
                nobody,
                if era.fell { "✗" } else { "-" }.to_owned(),
            ];
            spans.push(Span { texts: all, term: None, time: until..next });
        }
    }
    spans
}

/// Returns the span for a storage period. A volume's span is coloured if all replicas are up. A
/// union's span has the colour of the top branch.
fn storage(world: &World, era: &StorageEra, end: u64, texts: &Texts) -> Span {
    let (words, term) = match &era.of {
        Storage::Nothing => (vec![texts.get("era-nothing")], None),
        Storage::Volume { name, up, all, replicated } => {
            let id = if *replicated { "era-copies" } else { "era-bricks" };
            let copies = texts.with(id, &[("up", (*up).into()), ("all", (*all).into())]);
            let args = [
                ("volume", name.as_str().into()),
                ("copies", copies.as_str().into()),
                ("files", era.behind.into()),
            ];
            (
                vec![texts.with("era-volume", &args), copies, format!("{up}/{all}")],
                (up == all).then_some(1),
            )
        }
        Storage::Union(branches) => {
            let names: Vec<String> =
                branches.iter().map(|(path, may)| format!("{} {may}", short(path))).collect();
            let names: Vec<&str> = names.iter().map(String::as_str).collect();
            let top = names.first().copied().unwrap_or("");
            let over = |below| {
                texts.with("era-union", &[("top", top.into()), ("below", texts.list(below).into())])
            };
            let whole = if names.len() > 1 { over(&names[1..]) } else { top.to_owned() };
            (
                vec![whole, top.to_owned()],
                branches.first().map(|(path, _)| colour(world, [].iter(), path)),
            )
        }
    };
    Span { texts: words, term, time: era.from..end.max(era.from) }
}

/// Returns the heading of the timeline and the widths of the spans that fit after the heading. The
/// heading is the `title` argument, followed by a count of the older spans that were omitted.
fn fit(spans: &[Span], space: usize, title: &str, texts: &Texts) -> (String, Vec<usize>) {
    let heading = |hidden: usize| {
        let earlier = (hidden > 0).then(|| texts.with("timeline-earlier", &[("n", hidden.into())]));
        let words = Some(title.to_owned()).filter(|it| !it.is_empty()).into_iter().chain(earlier);
        words.map(|word| format!(" {word} ")).collect::<String>()
    };
    let after = |heading: String| widths(spans, space.saturating_sub(columns(&heading)));
    let mut widths = after(heading(0));
    if widths.len() < spans.len() {
        widths = after(heading(spans.len()));
    }
    (heading(spans.len() - widths.len()), widths)
}

/// Returns the width of each span including its gap, the newest first. Older spans that do not fit
/// are omitted.
fn widths(spans: &[Span], space: usize) -> Vec<usize> {
    let mut left = space;
    let mut least = Vec::new();
    for (i, span) in spans.iter().rev().enumerate() {
        let shortest = span.texts.last().map_or(0, |text| columns(text) + 2).max(MIN_WIDTH);
        let longest = span.texts.first().map_or(MIN_WIDTH, |text| columns(text) + 3);
        let want = if i == 0 || i == 1 && longest <= left { longest } else { shortest };
        if want > left && i > 0 {
            break;
        }
        least.push(want.min(left));
        left -= want.min(left);
    }
    let long = |span: &Span| {
        let long = span.time.end - span.time.start;
        if span.term.is_none() { long.min(MINUTE) } else { long }
    };
    let all = spans.iter().rev().take(least.len()).map(long).fold(0, u64::saturating_add).max(1);
    spans
        .iter()
        .rev()
        .zip(&least)
        .map(|(span, least)| {
            least + (left as u128 * u128::from(long(span)) / u128::from(all)) as usize
        })
        .collect()
}
