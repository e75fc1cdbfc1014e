//! The first page: the list of labs with their progress, and a description of the selected one.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Modifier;
use ratatui::text::{Line, Span};

use crate::tui::action::Card;
use crate::tui::layout::Layout;
use crate::tui::panes::guide::markdown;
use crate::tui::panes::{ground, put, put_line};
use crate::tui::scene::Scene;
use crate::tui::theme::Paint;
use crate::tui::width::{columns, left};
use crate::tui::wrap::wrap;

/// The logo above the list.
const LOGO: &str = include_str!("../../../assets/logo.txt");
/// The rows that the logo and a short description need.
const LOGO_AND_DESCRIPTION: u16 = 13;

/// Draws the list.
pub fn view(scene: &Scene<'_>, layout: &Layout, buffer: &mut Buffer) {
    let body = layout.body;
    ground(scene, body, buffer, Paint::Pane);
    let width = body.width.saturating_sub(4).min(88);
    let page = Rect { x: body.x + (body.width - width) / 2, width, ..body };
    let rows = u16::try_from(rows(scene).len()).unwrap_or(u16::MAX);
    // The logo gives way to the list, so that every lab is visible on a small screen.
    let mut y = match body.height.checked_sub(rows.saturating_add(LOGO_AND_DESCRIPTION)) {
        Some(spare) => logo(scene, page, page.y + 1 + spare / 4, buffer),
        None => {
            put(buffer, page, page.x + 1, page.y, &scene.tr("app-tagline"), scene.of(Paint::Dim));
            page.y + 1
        }
    };
    if scene.ui.cards.is_empty() || !scene.ui.no_cards.is_empty() {
        y = nothing(scene, Rect { y, height: page.bottom().saturating_sub(y), ..page }, buffer) + 1;
    }
    cards(scene, Rect { y, height: page.bottom().saturating_sub(y), ..page }, buffer);
}

/// Returns the rows of the list: the index of an entry, or `None` for the heading above the labs
/// that go beyond the homework.
fn rows(scene: &Scene<'_>) -> Vec<Option<usize>> {
    let ui = scene.ui;
    let entries = ui.cards.len() + usize::from(ui.lists_playground());
    let mut rows: Vec<_> = (0..entries).map(Some).collect();
    if let Some(first) = ui.cards.iter().position(|card| card.lab.is_optional) {
        rows.insert(first, None);
    }
    rows
}

/// Draws the logo from row `y` down, with the title beside it. Returns the next free row.
fn logo(scene: &Scene<'_>, page: Rect, mut y: u16, buffer: &mut Buffer) -> u16 {
    for line in LOGO.lines() {
        put(buffer, page, page.x, y, line, scene.of(Paint::Lit(4)));
        y += 1;
    }
    let beside = page.x
        + 2
        + LOGO.lines().map(columns).max().and_then(|w| u16::try_from(w).ok()).unwrap_or(0);
    let middle = y.saturating_sub(u16::try_from(LOGO.lines().count()).unwrap_or(0).div_ceil(2) + 1);
    put(buffer, page, beside, middle, &scene.tr("app-title"), scene.of(Paint::Bright));
    put(buffer, page, beside, middle + 1, &scene.tr("app-tagline"), scene.of(Paint::Dim));
    y + 1
}

/// Draws the loading message, or the errors from loading the labs. Returns the row below.
fn nothing(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) -> u16 {
    let why = &scene.ui.no_cards;
    let (id, paint) =
        if why.is_empty() { ("list-empty", Paint::Dim) } else { ("list-failed", Paint::Bad) };
    put(buffer, area, area.x, area.y, &scene.tr(id), scene.of(paint));
    let mut y = area.y + 1;
    for line in why.lines().flat_map(|why| {
        wrap(&Line::from(scene.span(Paint::Text, why.to_owned())), area.width.into())
    }) {
        put_line(buffer, area, y, &line);
        y += 1;
    }
    y
}

/// Draws the entries around the selected one, and the description of the selected entry.
fn cards(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let ui = scene.ui;
    let width = usize::from(area.width).saturating_sub(2);
    let (lang, playground) = (ui.texts.lang(), scene.tr("playground-about"));
    let about = match ui.cards.get(ui.card) {
        Some(card) => card.lab.about.get(lang),
        None if ui.lists_playground() => &playground,
        None => "",
    };
    let rows = rows(scene);
    let entries = rows.len();
    let mut about = markdown(about, &ui.theme, width);
    // The list has priority. Show as many whole paragraphs of the description as fit.
    let left = usize::from(area.height).saturating_sub(entries + 2).max(4);
    if about.len() > left {
        about.truncate(about[..=left].iter().rposition(|line| line.width() == 0).unwrap_or(left));
    }
    let space = usize::from(area.height).saturating_sub(about.len() + 2).max(1);
    let selected = rows.iter().position(|row| *row == Some(ui.card)).unwrap_or(0);
    let first = selected.saturating_sub(space / 2).min(entries.saturating_sub(space));
    let mut y = area.y;
    for entry in rows.into_iter().skip(first).take(space) {
        let line = match entry {
            Some(i) => row(scene, ui.cards.get(i), i == ui.card, area.width.into()),
            None => scene.span(Paint::Dim, format!(" {}", scene.tr("lab-list-optional"))).into(),
        };
        put_line(buffer, area, y, &line);
        y += 1;
    }
    let below = Rect { x: area.x + 1, width: area.width.saturating_sub(1), ..area };
    for (line, y) in about.iter().zip(y + 1..area.bottom()) {
        put_line(buffer, below, y, line);
    }
}

/// Returns the row for a lab, with one mark per step, or for the playground if `card` is `None`.
fn row(scene: &Scene<'_>, card: Option<&Card>, chosen: bool, width: usize) -> Line<'static> {
    let paint = |ink| if chosen { scene.on(ink, Paint::Raised) } else { scene.of(ink) };
    let bold = if chosen { Modifier::BOLD } else { Modifier::empty() };
    let ink = if chosen { Paint::Bright } else { Paint::Text };
    let title = card.map_or_else(
        || scene.tr("playground-entry"),
        |card| card.lab.title.get(scene.ui.texts.lang()).to_owned(),
    );
    let (done, steps) = card.map_or((0, 0), |card| (card.done, card.lab.steps.len()));
    let marks = "✓".repeat(done) + &"⋅".repeat(steps.saturating_sub(done));
    let count = if card.is_some() { format!("{done:>3}/{steps:<2} ") } else { " ".repeat(7) };
    Line::from(vec![
        Span::styled(if chosen { " ▸ " } else { "   " }, paint(Paint::Good)),
        Span::styled(left(&title, width.saturating_sub(21)), paint(ink).add_modifier(bold)),
        Span::styled(left(&marks, 11), paint(if done > 0 { Paint::Good } else { Paint::Dim })),
        Span::styled(count, paint(Paint::Dim)),
    ])
}
