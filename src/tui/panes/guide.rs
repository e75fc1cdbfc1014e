//! The guide: the text of the step, its commands, the open question and the results of its checks.
//! A wide terminal shows all of it ([`page`]); a narrow one shows only the next action ([`brief`]).

mod demo;
mod markdown;

use std::ops::Range;

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Modifier;
use ratatui::text::{Line, Span};

use crate::lab::View;
use crate::lab::session::{CommandLine, Outcome, Phase, ProbeLine, QuestionLine};
use crate::tui::draw::{ends_within_word, ground, margin, put_lines, scrolled};
use crate::tui::scene::Scene;
use crate::tui::screen_state::{Matter, Page as Over, digits};
use crate::tui::theme::Paint;
use crate::tui::wrap::wrap;

pub use crate::diagram::caption::ASKED;
pub use demo::{asks, rows as hall};
pub use markdown::markdown;
use markdown::{Turn, behind, command};

/// Draws the guide. The open question is always visible, however long the text above it is.
pub fn view(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    if area.is_empty() {
        return;
    }
    if !scene.ui.is_narrow() {
        return page(scene, area, buffer);
    }
    let (told, asked) = brief(scene, area.width, area.height);
    let inside = Rect { x: area.x + 1, width: area.width.saturating_sub(2), ..area };
    let space = area.height.saturating_sub(u16::try_from(asked.len()).unwrap_or(u16::MAX));
    scrolled(scene, &told, 0, Rect { height: space, ..inside }, buffer);
    put_lines(buffer, Rect { y: area.y + space, height: area.height - space, ..inside }, &asked);
}

/// Draws the full guide.
pub fn page(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    ground(scene, area, buffer, Paint::Pane);
    let (text, lines, now) = parts(scene, area);
    scrolled(scene, &lines, scroll(scene), text, buffer);
    let below = Rect {
        y: text.bottom() + 1,
        height: margin(area).bottom().saturating_sub(text.bottom() + 1),
        ..text
    };
    put_lines(buffer, below, &lines[now]);
}

/// Returns the number of visible lines of the guide in `area` and its total number of lines.
pub fn extent(scene: &Scene<'_>, area: Rect) -> (usize, usize) {
    let (text, lines, _) = parts(scene, area);
    (text.height.into(), lines.len())
}

/// Returns whether the guide overflows `area`, or has to break a word of a command to fit in it.
pub(crate) fn is_cramped(scene: &Scene<'_>, area: Rect) -> bool {
    let (text, lines, _) = parts(scene, area);
    lines.len() > text.height.into() || lines.iter().any(ends_within_word)
}

/// Returns whether part of the guide is out of view.
pub fn has_more(scene: &Scene<'_>) -> bool {
    let area = scene.ui.layout(scene.world).guide;
    scene.ui.is_narrow() || area.is_empty() || {
        let (seen, lines) = extent(scene, area);
        seen + scene.ui.guide_scroll < lines
    }
}

/// Returns the index of the first visible line.
fn scroll(scene: &Scene<'_>) -> usize {
    if scene.ui.page == Some(Over::Guide) { scene.ui.scroll } else { scene.ui.guide_scroll }
}

/// Returns three things: the area for the text, the lines of the text, and the range of lines to
/// pin. Pinned lines would otherwise be scrolled out of view, and are drawn at a fixed position
/// below the text. The open question is always pinned, and new feedback is pinned until the user
/// scrolls.
fn parts(scene: &Scene<'_>, area: Rect) -> (Rect, Vec<Line<'static>>, Range<usize>) {
    let inside = margin(area);
    let (lines, [matters, asks]) = whole(scene, inside.width.into());
    let (height, scroll) = (usize::from(inside.height), scroll(scene));
    let most = (height * 2 / 3).max(asks.len()).min(height.saturating_sub(2));
    let now = match () {
        () if matters.is_empty() || scroll > 0 || scene.ui.page == Some(Over::Guide) => asks,
        () if asks.is_empty() => matters,
        // Pin as many whole paragraphs of the feedback as fit above the question. If not even one
        // fits, pin the end of the last paragraph.
        () => {
            let space = asks.end.saturating_sub(most).clamp(matters.start, asks.start);
            (space..asks.start).find(|row| *row > 0 && lines[row - 1].width() == 0).unwrap_or(space)
                ..asks.end
        }
    };
    let now = now.start.min(lines.len())..now.end.min(lines.len());
    let first = scroll.min((lines.len() + 1).saturating_sub(height));
    // The last row may be used for the "more lines" note.
    let last = (first + height).saturating_sub(usize::from(lines.len() > first + height));
    if lines.len() <= height
        || height < 4
        || (first <= now.start && now.end <= last)
        || now.is_empty()
    {
        return (inside, lines, 0..0);
    }
    let rows = now.len().min(most);
    let text = Rect { height: inside.height - u16::try_from(rows).unwrap_or(0) - 1, ..inside };
    (text, lines, now.start..now.start + rows)
}

/// Returns the short guide for an area of this size as two parts: the summary with any feedback,
/// and the open question.
pub fn brief(
    scene: &Scene<'_>,
    width: u16,
    height: u16,
) -> (Vec<Line<'static>>, Vec<Line<'static>>) {
    if let Some(playground) = scene.ui.playground {
        let text = scene.tr(playground.examples(scene.world)[0]);
        return (
            markdown(&text, &scene.ui.theme, usize::from(width).saturating_sub(2)),
            Vec::new(),
        );
    }
    let Some(lesson) = &scene.ui.lesson else { return Default::default() };
    let lang = scene.ui.texts.lang();
    let mut page = Page { scene, width: usize::from(width).saturating_sub(2), lines: Vec::new() };
    let title = scene.span(Paint::Bright, format!("{}  ", lesson.title(lang)));
    if let Some(debrief) = lesson.debrief(lang) {
        page.lines.push(Line::from(title));
        page.phase(&lesson.phase);
        page.markdown(&debrief);
        return (page.lines, Vec::new());
    }
    let (matter, open) = (scene.ui.matters(), scene.ui.open_question());
    if matter == Some(Matter::Returned) {
        page.markdown(&lesson.returned(lang).unwrap_or_default());
    }
    // Use the first paragraph if it fits in two rows. Otherwise use only its first sentence.
    let about = |text: &str| {
        let lines = behind(title.clone(), text, &scene.ui.theme, page.width);
        lines.into_iter().take_while(|line| line.width() > 0).collect::<Vec<_>>()
    };
    let goal = lesson.goal(lang);
    let about = Some(about(&goal))
        .filter(|about| about.len() <= 2)
        .unwrap_or_else(|| about(sentence(&goal)));
    let read = page.lines.len()..page.lines.len() + about.len();
    page.lines.extend(about);
    match &matter {
        Some(Matter::Reason) => page.reason(lesson),
        Some(Matter::Hint) => page.markdown(lesson.hints(lang).last().map_or("", String::as_str)),
        Some(Matter::Answer(id)) => {
            page.markdown(&lesson.mistake(lang).unwrap_or_default());
            let is_new = |said: &&QuestionLine| {
                said.id == *id && open.as_ref().is_none_or(|open| open.id != *id)
            };
            lesson
                .questions(lang)
                .iter()
                .filter(is_new)
                .for_each(|said| page.word(said, open.is_none()));
        }
        None | Some(Matter::Returned) if open.is_none() => {
            let next = lesson.commands(lang).into_iter().find(|command| !command.done);
            page.markdown(&next.map_or(String::new(), |next| next.about));
            page.phase(&lesson.phase);
        }
        None | Some(Matter::Returned) => {}
    }
    let told = page.lines.len();
    open.iter().for_each(|question| page.question_in_rows(question));
    let asked = page.lines.split_off(told);
    if told + asked.len() > height.into() {
        // Drop the summary, which the user has read, to make space for the feedback.
        page.lines.drain(read);
    }
    (page.lines, asked)
}

/// Returns the first sentence of a text.
fn sentence(text: &str) -> &str {
    let ends = [(". ", 1), (".\n", 1), ("。", 3), ("\n\n", 0), (":\n", 0), ("：\n", 0)];
    let end = ends.iter().filter_map(|(end, keep)| text.find(end).map(|at| at + keep)).min();
    &text[..end.unwrap_or(text.len())]
}

/// Returns the lines of the full guide and two ranges in them: the latest feedback and the open
/// question. Once the step is passed, the debrief replaces the instructions.
fn whole(scene: &Scene<'_>, width: usize) -> (Vec<Line<'static>>, [Range<usize>; 2]) {
    if let Some(playground) = scene.ui.playground {
        let text = [playground.examples(scene.world)[1], "playground-keys"]
            .map(|id| scene.tr(id))
            .join("\n\n");
        return (markdown(&text, &scene.ui.theme, width), Default::default());
    }
    let Some(lesson) = &scene.ui.lesson else { return Default::default() };
    let lang = scene.ui.texts.lang();
    let mut page = Page { scene, width, lines: Vec::new() };
    page.text(Paint::Bright, &lesson.title(lang));
    page.gap();
    page.phase(&lesson.phase);
    page.gap();
    if let Some(text) =
        lesson.returned(lang).filter(|_| scene.ui.matters() == Some(Matter::Returned))
    {
        page.markdown(&text);
        page.gap();
    }
    let debrief = lesson.debrief(lang);
    page.markdown(debrief.as_ref().unwrap_or(&lesson.goal(lang)));
    let (matter, questions) = (scene.ui.matters(), lesson.questions(lang));
    let open = scene.ui.question();
    let (mut matters, mut asks) = (0..0, 0..0);
    if debrief.is_none() {
        let next = lesson.next_command(lang).filter(|_| lesson.doubt.is_none());
        page.commands(&lesson.commands(lang), next.as_ref());
    }
    // Put the latest answer last, next to the open question.
    let is_new = |question: &QuestionLine| matter == Some(Matter::Answer(question.id.clone()));
    let mut said: Vec<&QuestionLine> = questions
        .iter()
        .filter(|question| question.chosen.is_some() && open.as_ref() != Some(question))
        .collect();
    said.sort_by_key(|question| is_new(question));
    for question in said {
        let first = page.begin();
        // Do not repeat the question that was just answered.
        if !is_new(question) {
            page.ask(question);
        }
        page.word(question, true);
        matters = if is_new(question) { first..page.lines.len() } else { matters };
    }
    if debrief.is_none() {
        let first = page.begin();
        if let Some(text) = lesson.mistake(lang) {
            page.markdown(&text);
            matters.end = if matters.is_empty() { 0 } else { page.lines.len() };
            page.gap();
        }
        let probes = lesson
            .probes(lang)
            .into_iter()
            .filter(|probe| questions.iter().all(|q| q.ask != probe.hoped));
        probes.for_each(|probe| page.probe(&probe));
        matters = if matter == Some(Matter::Reason) { first..page.lines.len() } else { matters };
        for text in lesson.hints(lang) {
            let first = page.begin();
            page.markdown(&text);
            matters = if matter == Some(Matter::Hint) { first..page.lines.len() } else { matters };
        }
    }
    if let Some(question) = &open {
        let first = page.begin();
        page.question_in_rows(question);
        page.word(question, true);
        // After a question is answered, it stays pinned only while the feedback on that answer is
        // the latest feedback.
        if scene.ui.open_question().is_some() {
            asks = first..page.lines.len();
        } else if is_new(question) {
            matters = first..page.lines.len();
        }
    }
    if let Some(text) = &lesson.notice {
        page.gap();
        page.markdown(text);
    }
    while page.lines.last().is_some_and(|line| line.width() == 0) {
        page.lines.pop();
    }
    (page.lines, [matters, asks])
}

/// Returns the text of the chosen answer.
fn chosen(question: &QuestionLine) -> &str {
    let chosen =
        question.choices.iter().find(|(choice, _)| question.chosen.as_ref() == Some(choice));
    chosen.map_or("", |(_, text)| text)
}

/// Builds the lines of the guide.
struct Page<'a> {
    scene: &'a Scene<'a>,
    width: usize,
    lines: Vec<Line<'static>>,
}

impl Page<'_> {
    /// Starts a paragraph and returns the index of its first line.
    fn begin(&mut self) -> usize {
        self.gap();
        self.lines.len()
    }

    fn gap(&mut self) {
        if self.lines.last().is_some_and(|l| l.width() > 0) {
            self.lines.push(Line::default());
        }
    }

    fn text(&mut self, paint: Paint, text: &str) {
        for line in text.lines() {
            self.lines.extend(wrap(&Line::from(self.scene.span(paint, line)), self.width));
        }
    }

    fn markdown(&mut self, text: &str) {
        self.lines.extend(markdown(text, &self.scene.ui.theme, self.width));
    }

    /// Adds the reason why the last check failed.
    fn reason(&mut self, lesson: &View) {
        let lang = self.scene.ui.texts.lang();
        if lesson.mistake.is_none() {
            let questions = lesson.questions(lang);
            let failed = |p: &&ProbeLine| {
                p.passed == Some(false) && questions.iter().all(|q| q.ask != p.hoped)
            };
            lesson.probes(lang).iter().filter(failed).take(1).for_each(|probe| self.probe(probe));
        }
        self.markdown(&lesson.mistake(lang).unwrap_or_default());
    }

    /// Adds the step's commands. The next command to run has its description above it.
    fn commands(&mut self, commands: &[CommandLine], next: Option<&CommandLine>) {
        let at = commands.iter().position(|one| next == Some(one));
        let here = at.or_else(|| commands.iter().position(|one| !one.done && one.waits));
        self.gap();
        for (i, one) in commands.iter().enumerate() {
            if here == Some(i) {
                self.markdown(&one.about);
            }
            let turn = match (one.done, at == Some(i)) {
                (true, _) => Turn::Done,
                (false, true) => Turn::Next,
                (false, false) => Turn::Later,
            };
            self.lines.extend(command(&one.line, turn, &self.scene.ui.theme, self.width));
        }
    }

    /// Adds the feedback on an answer. If the answer cannot be checked yet and the `full` argument
    /// is true, also says what to do next.
    fn word(&mut self, question: &QuestionLine, full: bool) {
        let (scene, choice) = (self.scene, chosen(question));
        match &question.outcome {
            Outcome::AsSaid(_) => {
                self.behind(scene.span(Paint::Good, format!("✓ {choice}  ")), &question.because)
            }
            Outcome::NotYet(to_do) => {
                let then = if full { to_do.as_str() } else { "" };
                let noted = scene.ui.texts.with("question-noted", &[("then", then.into())]);
                self.behind(scene.span(Paint::Bright, format!("{choice}  ")), &noted);
            }
            Outcome::Open | Outcome::Otherwise(_) => {}
        }
    }

    /// Adds Markdown text after a label.
    fn behind(&mut self, said: Span<'static>, text: &str) {
        self.lines.extend(behind(said, text, &self.scene.ui.theme, self.width));
    }

    /// Returns the digit and the text of a choice. Earlier wrong answers get a cross.
    fn choice(
        &self,
        question: &QuestionLine,
        digit: char,
        (choice, text): &(String, String),
    ) -> [Span<'static>; 2] {
        // In presentation mode, all choices are bright until one is chosen. The digits are styled
        // as keys only while pressing them would answer the question.
        let chosen = question
            .chosen
            .as_ref()
            .map_or(self.scene.ui.hall.is_some(), |chosen| chosen == choice);
        let is_lit = chosen && question.chosen.is_some() || self.scene.ui.hears();
        let missed = question.missed.contains(choice);
        let lit = |style: ratatui::style::Style| {
            if chosen { style.add_modifier(Modifier::BOLD) } else { style }
        };
        let ink = if chosen { Paint::Bright } else { Paint::Dim };
        let ink = if missed { Paint::Bad } else { ink };
        let (front, back) =
            if chosen { (Paint::Ink, Paint::Text) } else { (Paint::Text, Paint::Raised) };
        let ground = if is_lit { self.scene.on(front, back) } else { self.scene.of(ink) };
        let thin = if self.scene.ui.hall.is_some() { Modifier::BOLD } else { Modifier::empty() };
        let ink = ratatui::style::Style { add_modifier: thin, ..self.scene.of(ink) };
        // Do not repeat the digit if the choice starts with it.
        let rest =
            text.strip_prefix(digit).filter(|rest| !rest.starts_with(|c: char| c.is_ascii_digit()));
        let text = rest.map_or(text.as_str(), str::trim_start);
        let text = if text.is_empty() { String::new() } else { format!(" {text}") }
            + if missed { " ✗" } else { "" };
        [Span::styled(format!(" {digit} "), lit(ground)), Span::styled(text, ink)]
    }

    /// Adds the question and, after a wrong answer, the explanation of why it is wrong.
    fn ask(&mut self, question: &QuestionLine) {
        let first = self.lines.len();
        self.markdown(&question.ask);
        if self.scene.ui.hall.is_some() {
            let bright = self.scene.of(Paint::Bright);
            self.lines[first..]
                .iter_mut()
                .flat_map(|line| &mut line.spans)
                .for_each(|span| span.style = bright);
        }
        let is_told = self.scene.ui.hall.is_none() || self.scene.ui.was_answered_last(question);
        if matches!(question.outcome, Outcome::Otherwise(_)) && is_told {
            let missed =
                self.scene.ui.texts.with("question-missed", &[("choice", chosen(question).into())]);
            self.behind(self.scene.span(Paint::Bad, missed + "  "), &question.against);
        }
    }

    /// Adds a question and its choices. The choices share a row if they all fit or if the terminal
    /// is narrow; otherwise each gets its own row.
    fn question_in_rows(&mut self, question: &QuestionLine) {
        self.ask(question);
        let choices = question.choices.iter().zip(digits(question));
        let choices: Vec<_> =
            choices.map(|(choice, digit)| self.choice(question, digit, choice)).collect();
        let needs = |choice: &[Span<'_>; 2]| 3 + choice.iter().map(Span::width).sum::<usize>();
        // Put the choices on the same row as the question if they fit. Never do so after an
        // explanation or in presentation mode.
        let all = choices.iter().map(needs).sum::<usize>().saturating_sub(3);
        let is_told =
            self.scene.ui.hall.is_some() || matches!(question.outcome, Outcome::Otherwise(_));
        let beside =
            self.lines.last().is_some_and(|last| !is_told && last.width() + 3 + all <= self.width);
        let is_close = all <= self.width || self.scene.ui.is_narrow();
        for (i, choice) in choices.into_iter().enumerate() {
            let joins = if i == 0 { beside } else { is_close };
            let fits = |last: &&mut Line<'_>| joins && last.width() + needs(&choice) <= self.width;
            match self.lines.last_mut().filter(fits) {
                Some(last) => last.spans.extend([vec![Span::raw("   ")], choice.to_vec()].concat()),
                None => self.lines.extend(wrap(&Line::from_iter(choice), self.width)),
            }
        }
    }

    fn probe(&mut self, probe: &ProbeLine) {
        let (mark, paint) = match probe.passed {
            Some(true) => ("✓", Paint::Good),
            Some(false) => ("✗", Paint::Bad),
            None if probe.looking => ("▸", Paint::Bright),
            None => return,
        };
        let missing =
            || self.scene.ui.texts.with("check-missing", &[("text", probe.hoped.as_str().into())]);
        let hoped = match probe.passed {
            _ if probe.looking => self.scene.tr("check-running"),
            Some(false) if !probe.saw.is_empty() => missing(),
            _ => probe.hoped.clone(),
        };
        self.hanging(self.scene.span(paint, format!("{mark} ")), &hoped);
        if probe.passed == Some(false) {
            let saw = self.scene.ui.texts.with("check-saw", &[("text", probe.saw.as_str().into())]);
            let saw = Some(saw).filter(|_| !probe.saw.is_empty());
            saw.iter().chain([&probe.look]).for_each(|text| self.hanging(Span::raw("  "), text));
        }
    }

    /// Adds Markdown text with a hanging indent, after a marker that is two columns wide.
    fn hanging(&mut self, mark: Span<'static>, text: &str) {
        let lines = markdown(text, &self.scene.ui.theme, self.width.saturating_sub(2));
        for (i, mut line) in lines.into_iter().enumerate() {
            // An indent in the middle of a word would break the command when it is copied.
            if i == 0 || !self.lines.last().is_some_and(ends_within_word) {
                line.spans.insert(0, if i == 0 { mark.clone() } else { Span::raw("  ") });
            }
            self.lines.push(line);
        }
    }

    fn phase(&mut self, phase: &Phase) {
        match phase {
            Phase::Preparing => self.text(Paint::Dim, &self.scene.tr("guide-preparing")),
            Phase::Showing => self.text(Paint::Dim, &self.scene.tr("guide-showing")),
            Phase::Stuck(why) => {
                let text = self.scene.ui.texts.with("guide-stuck", &[("why", why.as_str().into())]);
                self.text(Paint::Bad, &text);
            }
            Phase::Passed if self.scene.ui.is_last_step() => {
                let tells = self
                    .scene
                    .ui
                    .lesson
                    .as_ref()
                    .is_some_and(|lesson| !lesson.lab.explain.is_empty());
                self.text(
                    Paint::Good,
                    &self.scene.tr(if tells { "guide-finished-tell" } else { "guide-finished" }),
                );
            }
            Phase::Passed | Phase::Acting | Phase::Checking => {}
        }
    }
}
