//! The speaker's notes for a demo: what to say, which commands come next, and the answers to the
//! questions. The notes are shown in another terminal and follow the demo by polling its progress
//! file.

use std::convert::Infallible;
use std::io::{self, stdout};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use ratatui::Terminal;
use ratatui::backend::CrosstermBackend;
use ratatui::text::{Line, Span, Text};

use super::panes::guide::markdown;
use super::theme::{Paint, Theme};
use crate::i18n::Texts;
use crate::lab::session::Phase;
use crate::lab::{Lab, Progress, View, vars};
use crate::settings::Settings;

/// How often the progress file is read.
const POLL_INTERVAL: Duration = Duration::from_millis(300);

/// Shows the notes until Ctrl-C is pressed. The `runs` callback returns the lab being presented,
/// and `folder` is the demo's state folder. While no demo is running, explains how to start one.
pub fn run<'a>(runs: impl Fn() -> Option<&'a Arc<Lab>>, folder: &Path) -> io::Result<Infallible> {
    let (mut terminal, mut seen) = (Terminal::new(CrosstermBackend::new(stdout()))?, None);
    terminal.clear()?;
    loop {
        let (size, runs) = (
            terminal.size()?,
            runs().map(|lab| (lab, Progress::open(&folder.join("progress"), &lab.id))),
        );
        // Follow the demo's language and theme.
        let settings = if runs.is_some() { Settings::of(folder) } else { Settings::load() };
        let progress =
            runs.as_ref().map(|(lab, progress)| (lab.id.clone(), progress.record.clone()));
        let now = (size, settings.clone(), progress);
        if seen.as_ref() != Some(&now) {
            let (texts, theme) = (settings.texts(), settings.theme(false));
            terminal.draw(|frame| {
                let lines = match &runs {
                    Some((lab, progress)) => {
                        lines(&view(lab, progress), &texts, &theme, size.width.into())
                    }
                    None => markdown(&texts.get("notes-starts"), &theme, size.width.into()),
                };
                frame.render_widget(Text::from(lines), frame.area());
                // Ctrl-C does not restore the terminal, so keep the cursor visible and below the
                // text.
                frame.set_cursor_position((0, size.height.saturating_sub(1)));
            })?;
            seen = Some(now);
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}

/// Builds a view of the lab from its saved progress.
pub fn view(lab: &Arc<Lab>, progress: &Progress) -> View {
    let at = lab
        .steps
        .iter()
        .position(|step| progress.record.at.as_ref() == Some(&step.id))
        .unwrap_or(0);
    let vars = vars::pick(&lab.vars, &lab.id, progress.seed);
    let view = View::new(lab.clone(), at, progress.record.clone(), vars);
    let begun = progress.step(&view.step().id).begun.is_some();
    View { phase: if begun { Phase::Acting } else { Phase::Preparing }, ..view }
}

/// Returns the notes: the goal and the remaining commands, or the debrief once the step is done.
pub fn lines(view: &View, texts: &Texts, theme: &Theme, width: usize) -> Vec<Line<'static>> {
    let (lang, steps) = (texts.lang(), view.lab.steps.len());
    let head = |text: String| Line::from(Span::styled(text, theme.of(Paint::Bright)));
    let mut lines =
        vec![head(format!("{}/{steps}  {}", view.at + 1, view.title(lang))), Line::default()];
    // Omit the commands that the presenter skips: those before the last completed command, and `lab
    // status`, which only repeats the diagram.
    let mut left = view.commands(lang);
    left.drain(..left.iter().rposition(|command| command.done).map_or(0, |last| last + 1));
    left.retain(|command| command.line != "lab status");
    match () {
        () if view.phase == Phase::Preparing => {
            lines.push(Line::from(texts.get("guide-preparing")))
        }
        () if left.is_empty()
            && view.step().predict.iter().all(|question| view.truth(&question.id).is_some()) =>
        {
            lines.extend(markdown(&view.meaning(lang), theme, width))
        }
        () => lines.extend(markdown(&view.goal(lang), theme, width)),
    }
    if !left.is_empty() {
        lines.extend([Line::default(), head(texts.get("notes-types"))]);
    }
    for command in left {
        lines.extend(markdown(&format!("`{}`  {}", command.line, command.about), theme, width));
    }
    for question in view.questions(lang) {
        lines.push(Line::default());
        let ask = markdown(&question.ask, theme, width);
        lines.extend(ask.into_iter().map(|line| line.patch_style(theme.of(Paint::Bright))));
        lines.extend(markdown(&question.because, theme, width));
    }
    if let Some(next) = view.lab.steps.get(view.at + 1) {
        let next = format!(
            "{}  {}/{steps}  {}",
            texts.get("notes-then"),
            view.at + 2,
            next.title.get(lang)
        );
        lines.extend([Line::default(), Line::from(next)]);
    }
    lines
}
