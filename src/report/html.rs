//! The report as one page of HTML that needs nothing else: no script, no font, no network.
//!
//! What comes from a student or a world is data: a piece of markup is a [`Html`], and nothing but [`text`], [`markdown`]
//! and [`tag`] makes one, so no string can become markup by being forgotten.

use fluent_bundle::FluentValue;
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::document::{Asked, LabPart, Paper, Part, StepPart};
use super::hand_in::{GENERATOR, HandIn};
use super::pictures::Picture;
use super::points::points;
use super::story::{Sentence, Typed};
use super::svg::{Palette, svg};
use super::{clipped, escaped, moment};
use crate::i18n::Texts;

/// An output with longer lines is set smaller, in columns.
const WIDE: usize = 96;

const STYLE: &str = include_str!("../../assets/report/style.css");

/// A piece of markup.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct Html(String);

impl FromIterator<Html> for Html {
    fn from_iter<I: IntoIterator<Item = Html>>(pieces: I) -> Self {
        Self(pieces.into_iter().map(|piece| piece.0).collect())
    }
}

fn text(text: &str) -> Html {
    Html(escaped(text))
}

/// Markdown without the ways out of it: what it holds of HTML is shown as text, and links and images are their words.
fn markdown(source: &str) -> Html {
    let source = joined(source);
    let events = Parser::new_ext(&source, Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH);
    let harmless = events.filter_map(|event| match event {
        Event::Html(raw) | Event::InlineHtml(raw) => Some(Event::Text(raw)),
        Event::Start(Tag::Link { .. } | Tag::Image { .. })
        | Event::End(TagEnd::Link | TagEnd::Image) => None,
        event => Some(event),
    });
    let mut out = String::new();
    pulldown_cmark::html::push_html(&mut out, harmless);
    Html(out)
}

/// The text without those line breaks that would become blanks where Chinese has none.
fn joined(source: &str) -> String {
    let is_wide = |c: char| c.width() == Some(2);
    source.lines().fold(String::new(), |text, line| {
        let (last, next) = (
            text.trim_end_matches(['*', '`']).chars().next_back(),
            line.trim_start_matches('`').chars().next(),
        );
        let is_one = last.zip(next).is_some_and(|(last, next)| {
            is_wide(last) && (is_wide(next) || !last.is_alphanumeric() && next.is_alphabetic())
        });
        text + if is_one { "" } else { "\n" } + line
    })
}

/// An element: its name and classes as `p.words`, and what is in it.
fn tag(kind: &str, inside: impl IntoIterator<Item = Html>) -> Html {
    let inside: Html = inside.into_iter().collect();
    let mut words = kind.split('.');
    let name = words.next().unwrap_or_default();
    let classes = words.collect::<Vec<_>>().join(" ");
    let class = if classes.is_empty() { String::new() } else { format!(" class=\"{classes}\"") };
    Html(format!("<{name}{class}>{}</{name}>\n", inside.0))
}

fn asked(asked: &Asked) -> Html {
    let said = asked
        .said
        .iter()
        .flat_map(|(label, said)| [tag("b", [text(label)]), tag("span", [text(said)])]);
    let inside = [
        tag("div.ask", [markdown(&asked.ask)]),
        tag("p", said),
        tag("div.because", [markdown(&asked.because)]),
    ];
    tag(&format!("div.question.{}", asked.stands), inside)
}

/// The page of a report.
pub fn html(hand_in: &HandIn, paper: &Paper, texts: &Texts) -> String {
    let mut writer = Writer { texts, palette: Palette::default(), offset: hand_in.cover.offset };
    let body: Html = [writer.head(paper), writer.contents(paper)]
        .into_iter()
        .chain(
            paper
                .parts
                .iter()
                .enumerate()
                .map(|(i, part)| writer.part(i + 1, part))
                .collect::<Vec<_>>(),
        )
        .chain([writer.foot(hand_in)])
        .collect();
    let title = escaped(&texts.get("report-title"));
    let who = escaped(&hand_in.cover.student.who());
    let title = if who.is_empty() { title } else { format!("{title} · {who}") };
    format!(
        "<!doctype html>\n<html lang=\"{}\">\n<head>\n<meta charset=\"utf-8\">\n{GENERATOR}\n\
         <meta name=\"viewport\" content=\"width=device-width\">\n\
         <meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">\n\
         <title>{title}</title>\n<style>\n{STYLE}{}\n</style>\n</head>\n<body>\n{}</body>\n</html>\n",
        texts.tag(),
        writer.palette.css(),
        body.0,
    )
}

struct Writer<'a> {
    texts: &'a Texts,
    palette: Palette,
    /// Seconds by which the student's clock is ahead of Greenwich.
    offset: i64,
}

impl Writer<'_> {
    fn say(&self, id: &str) -> Html {
        text(&self.texts.get(id))
    }

    fn with(&self, id: &str, blanks: &[(&str, &str)]) -> Html {
        let blanks: Vec<_> = blanks.iter().map(|(k, v)| (*k, FluentValue::from(*v))).collect();
        text(&self.texts.with(id, &blanks))
    }

    fn head(&self, paper: &Paper) -> Html {
        let row = |(label, value): &(String, String)| {
            tag("div", [tag("dt", [text(label)]), tag("dd", [text(value)])])
        };
        tag(
            "header",
            [tag("h1", [self.say("report-title")]), tag("dl", paper.head.iter().map(row))],
        )
    }

    fn contents(&self, paper: &Paper) -> Html {
        let labs = paper.parts.iter().enumerate().flat_map(|(i, part)| {
            let number = |at| if at == 0 { (i + 1).to_string() } else { String::new() };
            part.labs.iter().enumerate().map(|(at, lab)| (number(at), lab)).collect::<Vec<_>>()
        });
        let row = |(number, lab): (String, &LabPart)| {
            let passed = lab.steps.iter().filter(|step| step.standing.is_passed()).count();
            let steps = match passed {
                0 if lab.steps.is_empty() => self.say("report-not-attempted"),
                _ => self.with(
                    "report-steps",
                    &[("done", &passed.to_string()), ("of", &lab.of.to_string())],
                ),
            };
            let cells = [text(&number), text(&lab.title), steps, text(&points(lab.tenths))];
            tag("tr", cells.map(|cell| tag("td", [cell])))
        };
        tag("table.contents", labs.map(row))
    }

    fn part(&mut self, number: usize, part: &Part) -> Html {
        let asks = if part.asks.is_empty() { self.say("report-more") } else { text(&part.asks) };
        let heading = tag("h2", [tag("span.number", [text(&number.to_string())]), asks]);
        let labs: Vec<_> = part.labs.iter().map(|lab| self.lab(lab)).collect();
        tag("section.part", std::iter::once(heading).chain(labs))
    }

    fn lab(&mut self, lab: &LabPart) -> Html {
        let mut inside = vec![tag("h3", [text(&lab.title)])];
        if !(lab.explain.is_empty() && lab.words.is_empty()) {
            let words = if lab.words.trim().is_empty() {
                tag("p.none", [self.say("report-not-written")])
            } else {
                markdown(&lab.words)
            };
            inside.push(tag("div.words", [tag("div.asked", [markdown(&lab.explain)]), words]));
        }
        inside.extend(lab.steps.iter().map(|step| self.step(step)).collect::<Vec<_>>());
        if lab.steps.len() < lab.of {
            let label = tag("b", [self.say("report-not-attempted")]);
            let between = self.texts.get("report-between");
            inside.push(tag("p.open", [label, text(&lab.open.join(&between))]));
        }
        tag("section.lab", inside)
    }

    fn step(&mut self, step: &StepPart) -> Html {
        let stands = step.standing.name();
        let when = step.record.passed_at.map(|at| moment(at, self.offset)).unwrap_or_default();
        let hints = match step.record.hints {
            0 => Html::default(),
            n => tag("span", [text(&self.texts.with("report-hints", &[("n", n.into())]))]),
        };
        let shown = if step.record.was_shown {
            tag("span", [self.say("report-was-shown")])
        } else {
            Html::default()
        };
        let points = tag("span", [text(&points(step.tenths))]);
        let line = [
            tag("b", [self.say(&format!("report-{stands}"))]),
            points,
            tag("time", [text(&when)]),
            hints,
            shown,
        ];
        let mut inside =
            vec![tag("h4", [text(&step.title)]), tag(&format!("p.line.{stands}"), line)];
        inside.extend((!step.typed.is_empty()).then(|| self.typed(&step.typed)));
        inside.extend(step.asked.iter().map(asked));
        inside.extend((!step.story.is_empty()).then(|| self.story(&step.story)));
        inside
            .extend(step.pictures.iter().map(|picture| self.picture(picture)).collect::<Vec<_>>());
        let found = || {
            tag(
                &format!("ul.found.{stands}"),
                step.found.iter().map(|found| tag("li", [markdown(found)])),
            )
        };
        inside.extend((!step.found.is_empty()).then(found));
        tag("article", inside)
    }

    fn typed(&self, typed: &[Typed]) -> Html {
        let one = |typed: &Typed| {
            let output = clipped(&typed.output, self.texts);
            let is_wide = output.lines().any(|line| line.width() > WIDE);
            let output = (!output.is_empty())
                .then(|| tag(if is_wide { "samp.wide" } else { "samp" }, [text(&output)]));
            let line = [tag("b", [text(&typed.prompt)]), tag("kbd", [text(&typed.line)])];
            tag("div.run", line.into_iter().chain(output))
        };
        tag("div.typed", typed.iter().map(one))
    }

    fn story(&self, story: &[Sentence]) -> Html {
        let row = |sentence: &Sentence| {
            let after = format!("{}:{:02}", sentence.after / 60, sentence.after % 60);
            tag(
                "tr",
                [after.as_str(), &sentence.who, &sentence.what].map(|cell| tag("td", [text(cell)])),
            )
        };
        tag("table.story", story.iter().map(row))
    }

    fn picture(&mut self, picture: &Picture) -> Html {
        let drawing = Html(svg(&picture.light, &picture.dark, &picture.caption, &mut self.palette));
        tag("figure", [drawing, tag("figcaption", [text(&picture.caption)])])
    }

    fn foot(&self, hand_in: &HandIn) -> Html {
        let seal = hand_in.seal.get(..16).unwrap_or_default();
        let made = self.with("report-foot", &[("version", &hand_in.cover.version), ("seal", seal)]);
        tag("footer", [tag("p", [made])])
    }
}
