//! What the hall reads below the first sentence: the open question, or what came out of the last one.

use ratatui::text::Line;

use super::Page;
use crate::diagram::caption::ASKED;
use crate::lab::session::{Outcome, Phase};
use crate::tui::action::Wish;
use crate::tui::presenter::Next;
use crate::tui::scene::Scene;
use crate::tui::theme::Paint;

/// Whether the hall is asked something, or told what came of it.
pub fn asks(scene: &Scene<'_>) -> bool {
    scene.ui.hall.as_ref().is_some_and(|hall| hall.told.is_some()) || scene.ui.question().is_some()
}

/// The rows; none where there is nothing to ask and to tell, and in the past.
pub fn rows(scene: &Scene<'_>, width: usize) -> Vec<Line<'static>> {
    let (Some(hall), Some(lesson), false) = (&scene.ui.hall, &scene.ui.lesson, scene.past) else {
        return Vec::new();
    };
    let mut page = Page { scene, width, lines: Vec::new() };
    let told = lesson
        .questions(scene.ui.texts.lang())
        .into_iter()
        .find(|q| hall.told.as_ref() == Some(&q.id));
    // What stands in the script's way is said, so that one can mend it.
    if lesson.has_reason()
        && matches!(scene.ui.next(scene.world), Some(Next::Wish(Wish::Skip | Wish::Undo)))
    {
        page.reason(lesson);
        return page.lines;
    }
    let told = told.filter(|question| matches!(question.outcome, Outcome::AsSaid(_)));
    match (told, scene.ui.question()) {
        // Who looked away still knows what was asked.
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
