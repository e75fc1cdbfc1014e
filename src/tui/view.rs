//! Draws one frame from the world and the state of the screen, without side effects.

mod list;

use std::num::NonZeroU16;

use ratatui::Frame;
use ratatui::buffer::{Buffer, CellDiffOption};
use ratatui::layout::Rect;
use ratatui::style::Modifier;
use unicode_width::UnicodeWidthStr;

use crate::lab::progress::State;
use crate::world::World;

use super::layout::{Layout, too_small};
use super::overlay;
use super::panes::{ground, guide, put, shell};
use super::picture;
use super::playground;
use super::scene::Scene;
use super::screen_state::{Page, Place, Ui};
use super::theme::Paint;
use super::width::{clip, columns};
use super::{banner, key_row};

/// Draws the screen.
pub fn view(world: &World, ui: &Ui, frame: &mut Frame<'_>) {
    let scene = Scene::new(world, ui);
    let area = frame.area();
    if too_small((area.width, area.height)) || too_small(ui.size) {
        return small(&scene, area, frame.buffer_mut());
    }
    if (area.width, area.height) != ui.size {
        // The terminal was just resized. The resize event will trigger another frame.
        return;
    }
    let (layout, buffer) = (ui.layout(world), frame.buffer_mut());
    ground(&scene, area, buffer, Paint::Ground);
    if ui.hall.as_ref().is_some_and(|hall| hall.dark) {
        return;
    }
    match &ui.place {
        Place::List => list::view(&scene, &layout, buffer),
        Place::Opening(_) => opening(&scene, &layout, buffer),
        Place::Lab(_) => {
            if !ui.theme.grounds() {
                for (x, y) in layout.gaps() {
                    put(buffer, area, x, y, "╎", scene.of(Paint::Way));
                }
            }
            if ui.hall.is_none() {
                guide::view(&scene, layout.guide, buffer);
            }
            layout.panes.iter().for_each(|(pane, area)| (pane.pane().draw)(&scene, *area, buffer));
            banner::draw(&scene, world, layout.banner, buffer);
            // If the user has rewound, the timeline also shows the events after the displayed
            // moment. During automatic slow motion, the timeline must not reveal those events.
            let world = if scene.past { world } else { scene.world };
            picture::eras(&Scene { world, ..scene }, layout.eras, buffer);
            shell::view(&scene, layout.shell, buffer);
        }
    }
    overlay::view(&scene, &layout, buffer);
    let beside_banner = super::real_banner::draw(&scene, world, layout.title, buffer);
    title(&scene, beside_banner, buffer);
    key_row::draw(&scene, layout.keys, buffer);
    if ui.hall.is_some() {
        let [dim, text] = [Paint::Dim, Paint::Text].map(|paint| scene.of(paint).fg);
        let pale = buffer.content.iter_mut().filter(|cell| Some(cell.fg) == dim);
        pale.for_each(|cell| cell.fg = text.unwrap_or_default());
    }
    place(buffer);
    let lab = matches!(ui.place, Place::Lab(_))
        && !ui.lent
        && !ui.replay
        && !matches!(ui.page, Some(Page::Signs | Page::Keys));
    if let Some(at) = shell::cursor(ui, layout.shell).filter(|_| lab) {
        // Input methods also use the cursor position.
        frame.set_cursor_position(at);
    }
}

/// Repositions the cursor after each character of ambiguous width and redraws the next cell,
/// because some terminals give such characters two columns.
fn place(buffer: &mut Buffer) {
    for i in 0..buffer.content.len() {
        let symbol = buffer.content[i].symbol();
        if !symbol.is_ascii() && symbol.width() != symbol.width_cjk() {
            let (x, y) = buffer.pos_of(i);
            let placed = format!("{symbol}\x1b[{};{}H", y + 1, x + 2);
            buffer[(x, y)]
                .set_symbol(&placed)
                .set_diff_option(CellDiffOption::ForcedWidth(NonZeroU16::MIN));
            if let Some(next) = buffer.cell_mut((x + 1, y)) {
                next.set_diff_option(CellDiffOption::AlwaysUpdate);
            }
        }
    }
}

/// Draws a one-line message for a terminal that is too small.
fn small(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let size = format!("{}x{}", area.width, area.height);
    let text = scene.ui.texts.with("too-small", &[("size", size.into())]);
    let short = [text.as_str(), "60x20", "60"]
        .into_iter()
        .find(|t| columns(t) <= area.width.into())
        .unwrap_or("");
    put(buffer, area, area.x, area.y + area.height / 2, short, scene.of(Paint::Bright));
}

/// Draws the top row: the title, the progress and the clock speed.
fn title(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let (ui, lab) = (scene.ui, matches!(scene.ui.place, Place::Lab(_)));
    let right = if lab { clock(scene) } else { ui.texts.name().to_owned() };
    let title = match (&ui.place, ui.cards.get(ui.card)) {
        (Place::Lab(name) | Place::Opening(name), _) if name == playground::ID => {
            scene.tr("playground-title")
        }
        (Place::Lab(name), None) => name.clone(),
        (Place::List, _) | (_, None) => scene.tr("app-title"),
        (_, Some(card)) => card.lab.title.get(ui.texts.lang()).to_owned(),
    };
    let steps = ui.lesson.as_ref().map_or(0, |lesson| lesson.lab.steps.len());
    let space = usize::from(area.width).saturating_sub(columns(&right) + steps + 8);
    let mut x =
        put(buffer, area, area.x + 1, area.y, &clip(&title, space), scene.of(Paint::Bright)) + 3;
    let end = area.right().saturating_sub(u16::try_from(columns(&right)).unwrap_or(0) + 1);
    if let Some(playground) = ui.playground {
        let tabs = Rect { width: end.saturating_sub(area.x + 1), ..area };
        for (pane, name) in playground.tabs(scene.world) {
            let style =
                scene.of(if pane == playground.focus { Paint::Selected } else { Paint::Dim });
            x = put(buffer, tabs, x, area.y, &format!(" {} ", scene.tr(name)), style);
        }
    }
    // Drop the spaces between the step marks if the row is crowded.
    let padding = u16::from(usize::from(end.saturating_sub(x)) > 2 * steps + 3);
    let marks = ui
        .lesson
        .iter()
        .flat_map(|l| (0..steps).map(|i| (i, i == l.at, l.state(i), l.may_go_on(i))));
    for (i, here, state, was_passed) in marks {
        let (text, style) = match (here, state) {
            (true, State::Passed) => {
                (" ✓ ".into(), scene.on(Paint::Ink, Paint::Good).add_modifier(Modifier::BOLD))
            }
            (true, _) => (
                format!(" {} ", i + 1),
                scene.on(Paint::Ink, Paint::Good).add_modifier(Modifier::BOLD),
            ),
            (_, State::Passed) => ("✓".into(), scene.of(Paint::Good)),
            (_, State::Shown) => ("○".into(), scene.of(Paint::Dim)),
            _ if was_passed => ("✓".into(), scene.of(Paint::Dim)),
            _ => ("⋅".into(), scene.of(Paint::Dim)),
        };
        x = put(buffer, area, x, area.y, &text, style) + padding;
    }
    put(
        buffer,
        area,
        end,
        area.y,
        &right,
        scene.of(if scene.world.frozen { Paint::Bright } else { Paint::Dim }),
    );
}

fn clock(scene: &Scene<'_>) -> String {
    let world = scene.world;
    if world.real.is_some() {
        return String::new();
    }
    if world.frozen {
        return scene.tr("clock-frozen");
    }
    if world.speed <= 0.0 || (world.speed - 1.0).abs() < 1e-9 {
        return scene.tr("clock-full");
    }
    let slower = (1.0 / world.speed).round();
    scene.ui.texts.with("clock-slow", &[("n", slower.into())])
}

/// Draws the message that is shown while a lab opens.
fn opening(scene: &Scene<'_>, layout: &Layout, buffer: &mut Buffer) {
    let text = scene.tr("opening");
    let x = layout.body.width.saturating_sub(u16::try_from(columns(&text)).unwrap_or(0)) / 2;
    put(
        buffer,
        layout.body,
        x,
        layout.body.y + layout.body.height / 2,
        &text,
        scene.of(Paint::Bright),
    );
}
