//! Arranges the report's content as blocks: the cover, a summary, the parts, and the appendix.
//!
//! The limits here keep the report on the seven original labs within 20 printed pages.

use super::blocks::{Block, Table};
use super::document::{Appendix, Asked, LabPart, Paper, StepPart, fraction};
use super::points::{Standing, points};
use super::rich_text::{self, Kind, Paragraph, Piece, Span};
use super::story::Typed;
use super::{moment, one_line, printable};
use crate::diagram::width::{clip, columns};
use crate::i18n::Texts;

/// The total number of output lines that are shown for the key commands of one step.
const STEP_OUTPUT_LINES: usize = 7;
/// The longest line of output in the short report, in columns.
const OUTPUT_COLUMNS: usize = 112;

pub(super) fn blocks<'a>(paper: &'a Paper, texts: &Texts) -> Vec<Block<'a>> {
    let mut layout = Layout {
        blocks: vec![Block::Cover(&paper.cover)],
        texts,
        figures: 0,
        tables: 0,
        diagrams: 0,
    };
    layout.summary(paper);
    for (index, part) in paper.parts.iter().enumerate() {
        let title = match &*part.asks {
            "" if part.labs.iter().all(|lab| lab.weighted.is_none()) => texts.get("report-beyond"),
            "" => texts.get("report-more"),
            asks => {
                texts.with("report-part", &[("n", (index + 1).into()), ("question", asks.into())])
            }
        };
        layout.blocks.push(Block::heading(2, title));
        part.labs.iter().for_each(|lab| layout.lab(lab));
    }
    layout.note(&paper.footer);
    if paper.appendix != Appendix::None {
        layout.blocks.extend([Block::PageBreak, Block::heading(2, texts.get("report-appendix"))]);
        for lab in paper.labs().filter(|lab| !lab.steps.is_empty()) {
            layout.blocks.push(Block::heading(3, format!("{} {}", lab.number, lab.title)));
            lab.steps.iter().for_each(|step| layout.transcript(step, paper.offset));
        }
    }
    layout.blocks
}

struct Layout<'a, 't> {
    blocks: Vec<Block<'a>>,
    texts: &'t Texts,
    /// The numbers of the last figure and table, and how many sequence diagrams there were.
    figures: usize,
    tables: usize,
    diagrams: usize,
}

impl<'a> Layout<'a, '_> {
    fn text(&mut self, kind: Kind, spans: Vec<Span>) {
        self.blocks.push(Block::Text(Paragraph { kind, spans }));
    }

    fn note(&mut self, text: &str) {
        self.text(Kind::Note, vec![Span::plain(text)]);
    }

    /// Returns a bold label with the gap that follows it.
    fn label(&self, label: &str) -> Vec<Span> {
        let text = self.texts.with("report-label", &[("label", label.into())]);
        vec![Span::bold(text.trim_end()), Span::plain(&text[text.trim_end().len()..])]
    }

    fn labelled(&mut self, kind: Kind, id: &str, markdown: &str) {
        self.text(kind, [self.label(&self.texts.get(id)), rich_text::inline(markdown)].concat());
    }

    fn lab_points(&self, lab: &LabPart) -> String {
        lab.weighted.map_or_else(|| self.texts.get("report-not-counted"), fraction)
    }

    fn summary(&mut self, paper: &Paper) {
        let texts = self.texts;
        let row = |lab: &LabPart| {
            let passed = lab.steps.iter().filter(|step| step.standing.is_passed()).count();
            let asked = || lab.steps.iter().flat_map(|step| &step.asked);
            let correct =
                asked().filter(|asked| ["as-said", "looked-up"].contains(&asked.stands)).count();
            let title = format!("{} {}", lab.number, lab.title);
            vec![
                title,
                format!("{passed} / {}", lab.of),
                format!("{correct} / {}", asked().count()),
                self.lab_points(lab),
            ]
        };
        let head =
            ["report-column-lab", "report-column-steps", "report-column-answers", "report-points"];
        let total =
            vec![texts.get("report-total"), String::new(), String::new(), paper.head[3].1.clone()];
        let table =
            Table::new(head.map(|id| texts.get(id)).into(), paper.labs().map(row).chain([total]));
        self.blocks.extend([Block::heading(2, texts.get("report-summary")), Block::Table(table)]);
        self.note(
            &texts.with("report-summary-note", &[("essays", paper.head[4].1.as_str().into())]),
        );
    }

    fn lab(&mut self, lab: &'a LabPart) {
        let text = format!("{} {}", lab.number, lab.title);
        self.blocks.push(Block::Heading { level: 3, text, remark: self.lab_points(lab) });
        if lab.steps.is_empty() {
            self.note(&self.texts.get("report-not-attempted"));
        } else {
            for (id, text) in
                [("report-aim", lab.aim.clone()), ("report-setup", self.sentences(&lab.setup))]
            {
                if !text.is_empty() {
                    self.labelled(Kind::Body, id, &text);
                }
            }
        }
        lab.steps.iter().for_each(|step| self.step(step));
        if !lab.open.is_empty() {
            self.labelled(
                Kind::Note,
                "report-not-attempted",
                &lab.open.join(&self.texts.get("report-between")),
            );
        }
        if lab.explain.is_empty() && lab.words.is_empty() {
            return;
        }
        self.blocks.push(Block::heading(4, self.texts.get("report-essay")));
        if !lab.explain.is_empty() {
            self.text(Kind::Quote, rich_text::inline(&lab.explain));
        }
        if lab.words.trim().is_empty() {
            self.note(&self.texts.get("report-not-written"));
        }
        self.blocks.extend(rich_text::parse(&lab.words).into_iter().map(|piece| match piece {
            Piece::Paragraph(paragraph) => Block::Text(paragraph),
            Piece::Table(rows) => {
                let mut rows = rows.into_iter();
                Block::Table(Table::new(rows.next().unwrap_or_default(), rows))
            }
        }));
    }

    /// Ends each clause with a full stop, and joins them.
    fn sentences(&self, clauses: &[String]) -> String {
        let sentence = |clause: &String| {
            let text = clause.trim().trim_end_matches(['.', '。']);
            self.texts.with("report-sentence", &[("text", text.into())])
        };
        clauses.iter().map(sentence).collect::<String>().trim_end().into()
    }

    /// Returns the step's result and its deductions.
    fn remarks(&self, step: &StepPart) -> Vec<String> {
        let texts = self.texts;
        let remarks = [
            (step.standing != Standing::Passed)
                .then(|| texts.get(&format!("report-{}", step.standing.name()))),
            (step.record.hints > 0)
                .then(|| texts.with("report-hints", &[("n", step.record.hints.into())])),
            step.record.was_shown.then(|| texts.get("report-was-shown")),
            step.is_redone.then(|| texts.get("report-redone")),
        ];
        remarks.into_iter().flatten().collect()
    }

    fn step_heading(&mut self, step: &StepPart, remarks: &[String]) {
        let text = format!("{} {}", step.number, step.title);
        self.blocks.push(Block::Heading { level: 4, text, remark: remarks.join(" · ") });
    }

    fn step(&mut self, step: &'a StepPart) {
        let texts = self.texts;
        self.step_heading(step, &self.remarks(step));
        let key: Vec<_> =
            step.commands.iter().filter(|command| command.is_key).map(|it| &it.typed).collect();
        if !key.is_empty() {
            self.blocks.push(Block::Commands(abridged(&key, texts)));
        }
        if let Some(sequence) = &step.sequence {
            (self.figures, self.diagrams) = (self.figures + 1, self.diagrams + 1);
            let caption = [
                Some(texts.with(
                    "report-figure",
                    &[("n", self.figures.into()), ("title", step.title.as_str().into())],
                )),
                step.is_new_cluster.then(|| texts.get("report-figure-new-cluster")),
                (sequence.omitted > 0).then(|| {
                    texts.with("report-figure-omitted", &[("n", sequence.omitted.into())])
                }),
                (self.diagrams == 1).then(|| texts.get("report-figure-legend")),
            ];
            self.blocks.push(Block::Sequence(
                sequence,
                Vec::from_iter(caption.into_iter().flatten()).join(" "),
            ));
        }
        step.changes.iter().take(1).for_each(|table| self.table(table));
        step.asked
            .iter()
            .filter(|asked| asked.stands == "otherwise")
            .for_each(|asked| self.asked(asked, false));
        self.result(step);
    }

    fn table(&mut self, table: &Table) {
        self.tables += 1;
        let args = [("n", self.tables.into()), ("title", table.caption.as_str().into())];
        self.blocks.push(Block::Table(Table {
            caption: self.texts.with("report-table", &args),
            ..table.clone()
        }));
    }

    fn result(&mut self, step: &StepPart) {
        match step.standing {
            Standing::NoEvidence => self.note(&self.texts.get("report-redo-for-evidence")),
            _ if step.found.is_empty() => {}
            Standing::Refuted(_) => {
                self.labelled(Kind::Failure, "report-failed", &self.sentences(&step.found))
            }
            _ => self.labelled(Kind::Result, "report-result", &self.sentences(&step.found)),
        }
    }

    fn asked(&mut self, asked: &Asked, with_reason: bool) {
        let mut spans = rich_text::inline(&asked.ask);
        for (label, text) in &asked.said {
            spans.push(Span::plain(" "));
            spans.extend(self.label(label));
            spans.push(Span::plain(self.sentences(std::slice::from_ref(text))));
        }
        if with_reason && !asked.because.is_empty() {
            spans.push(Span::plain(" "));
            spans.extend(rich_text::inline(&asked.because));
        }
        self.text(Kind::Quote, spans);
    }

    /// Adds everything that the evidence records of a step.
    fn transcript(&mut self, step: &'a StepPart, offset: i64) {
        let mut remarks = self.remarks(step);
        remarks.extend(
            step.record
                .passed_at
                .map(|at| moment(at, offset))
                .into_iter()
                .chain([points(step.tenths)]),
        );
        self.step_heading(step, &remarks);
        if !step.typed.is_empty() {
            self.blocks.push(Block::Commands(step.typed.clone()));
        }
        if step.hidden > 0 {
            self.note(&self.texts.with("report-left-out", &[("n", step.hidden.into())]));
        }
        step.asked.iter().for_each(|asked| self.asked(asked, true));
        if !step.story.is_empty() {
            let head =
                ["time", "who", "event"].map(|id| self.texts.get(&format!("report-column-{id}")));
            let rows = step.story.iter().map(|it| {
                vec![
                    format!("{}:{:02}", it.after / 60, it.after % 60),
                    it.who.clone(),
                    it.what.clone(),
                ]
            });
            self.blocks.push(Block::Table(Table::new(head.into(), rows)));
        }
        step.changes.iter().skip(1).for_each(|table| self.table(table));
        self.blocks.extend(step.pictures.iter().map(Block::Screen));
        self.result(step);
    }
}

/// Shortens the commands' output to the number of lines allowed for a step. Each command keeps at
/// least one line, and the remaining lines are given to the commands in turn.
fn abridged(commands: &[&Typed], texts: &Texts) -> Vec<Typed> {
    let has_content = |line: &&str| line.chars().any(|c| !c.is_whitespace() && !"-=".contains(c));
    let outputs: Vec<_> =
        commands.iter().map(|typed| printable(&typed.output).replace('\t', "  ")).collect();
    let outputs: Vec<Vec<_>> =
        outputs.iter().map(|output| output.lines().filter(has_content).collect()).collect();
    let total = |limit: &usize| outputs.iter().map(|lines| lines.len().min(*limit)).sum::<usize>();
    let limit = (2..=STEP_OUTPUT_LINES)
        .take_while(|limit| total(limit) <= STEP_OUTPUT_LINES)
        .last()
        .unwrap_or(1);
    let shorten = |(typed, lines): (&&Typed, &Vec<&str>)| {
        let is_wide = lines.iter().any(|line| columns(line.trim_end()) > OUTPUT_COLUMNS);
        // To shorten a wide table, drop its padding before dropping any of its text.
        let squeeze = |line: &str| match is_wide {
            true => line
                .split("  ")
                .map(str::trim)
                .filter(|it| !it.is_empty())
                .collect::<Vec<_>>()
                .join("  "),
            false => line.trim_end().to_owned(),
        };
        let margin = lines
            .iter()
            .map(|line| line.len() - line.trim_start_matches(' ').len())
            .min()
            .unwrap_or(0);
        let shown =
            lines.iter().take(limit).map(|line| clip(&squeeze(&line[margin..]), OUTPUT_COLUMNS));
        let mut output = shown.collect::<Vec<_>>().join("\n");
        if lines.len() > limit {
            output += &format!(
                "  {}",
                texts.with("report-more-lines", &[("n", (lines.len() - limit).into())])
            );
        }
        Typed { prompt: one_line(&typed.prompt), line: typed.line.clone(), output }
    };
    commands.iter().zip(&outputs).map(shorten).collect()
}
