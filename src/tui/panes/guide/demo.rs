//! The guide in presentation mode: the open question, or the answer to the last one.

use ratatui::text::Line;

use super::Page;
use crate::diagram::caption::ASKED;
use crate::lab::session::{Outcome, Phase};
use crate::tui::action::Wish;
use crate::tui::presenter::Next;
use crate::tui::scene::Scene;
use crate::tui::theme::Paint;

/// Returns whether the audience is being asked a question or shown its answer.
pub fn asks(scene: &Scene<'_>) -> bool {
    scene.ui.hall.as_ref().is_some_and(|hall| hall.told.is_some()) || scene.ui.question().is_some()
}

/// Returns the lines to show above the diagram. There are none while the user looks at the past.
pub fn rows(scene: &Scene<'_>, width: usize) -> Vec<Line<'static>> {
    let (Some(hall), Some(lesson), false) = (&scene.ui.hall, &scene.ui.lesson, scene.past) else {
        return Vec::new();
    };
    let mut page = Page { scene, width, lines: Vec::new() };
    let told = lesson
        .questions(scene.ui.texts.lang())
        .into_iter()
        .find(|q| hall.told.as_ref() == Some(&q.id));
    // Show what blocks the step, so that the presenter can fix it.
    if lesson.has_reason()
        && matches!(scene.ui.next(scene.world), Some(Next::Wish(Wish::Skip | Wish::Undo)))
    {
        page.reason(lesson);
        return page.lines;
    }
    let told = told.filter(|question| matches!(question.outcome, Outcome::AsSaid(_)));
    match (told, scene.ui.question()) {
        // Repeat the question above its answer if there is space.
        (Some(told), _) => {
            page.ask(&told);
            let asked = page.lines.len();
            page.word(&told, true);
            if page.lines.len() > usize::from(ASKED) + 1 {
                page.lines.drain(..asked);
            }
        }
        (None, Some(question)) => page.question_in_rows(&question),
        _ if lesson.phase == Phase::Passed && scene.ui.is_last_step() => {
            page.text(Paint::Good, &scene.tr("hall-over"))
        }
        _ => page.phase(&lesson.phase),
    }
    page.lines
}
