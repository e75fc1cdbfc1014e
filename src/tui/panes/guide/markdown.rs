//! Renders Markdown as wrapped lines, with each command in a box.
//!
//! A command that is copied from the screen must run. A long command is therefore broken at a
//! space, or before `/ : , =` inside a long word, and each broken row ends in `\`. A row that
//! continues a word is not indented.

use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};
use tui_markdown::{Options, StyleSheet};

use crate::tui::theme::{Paint, Theme};
use crate::tui::width::{columns, head};
use crate::tui::wrap::{HOLDS, joins, wrap};

/// The status of a command in a step.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Turn {
    /// The user has run the command.
    Done,
    /// The command is the next one to run, and Tab inserts it.
    Next,
    /// The command comes later, or is not part of a sequence.
    Later,
}

/// Renders Markdown text at this width.
pub fn markdown(text: &str, theme: &Theme, width: usize) -> Vec<Line<'static>> {
    behind(Span::default(), text, theme, width)
}

/// Renders Markdown text after the label `word`.
pub fn behind(word: Span<'static>, text: &str, theme: &Theme, width: usize) -> Vec<Line<'static>> {
    let options = Options::new(Sheet(*theme)).table_width(u16::try_from(width).unwrap_or(u16::MAX));
    let text = commands_apart(text);
    let mut text = tui_markdown::from_str_with_options(&text, &options);
    match text.lines.first_mut().filter(|first| !is_code(first)) {
        Some(first) => first.spans.insert(0, word),
        None => text.lines.splice(..0, (word.width() > 0).then(|| Line::from(word))).for_each(drop),
    }
    let (mut block, mut lines) = (false, Vec::new());
    for mut line in text.lines {
        if line.spans.iter().any(|s| s.content.starts_with(FENCE)) {
            block = !block;
            lines.push(Line::default());
        } else if block || is_code(&line) {
            let code: String = line.spans.iter().map(|s| s.content.as_ref()).collect();
            lines.extend(command(code.trim(), Turn::Later, theme, width));
        } else {
            // A command at the end of a paragraph gets its own box if it does not fit, or if the
            // sentence's full stop would otherwise be copied with the command.
            let ends = |last: &mut Span<'_>| {
                last.style.add_modifier.contains(CODE) && last.content.contains(' ')
            };
            let stop = line.spans.pop_if(|last| [".", "。"].contains(&last.content.trim()));
            let last =
                if stop.is_some() || line.width() > width { line.spans.pop_if(ends) } else { None };
            line.spans.extend(stop.filter(|_| last.is_none()));
            lines.extend(wrap(&own(line, width), width));
            lines.extend(
                last.iter().flat_map(|last| command(&last.content, Turn::Later, theme, width)),
            );
        }
    }
    lines.dedup_by(|a, b| a.width() == 0 && b.width() == 0);
    lines
}

/// Renders a command in its box.
pub fn command(line: &str, turn: Turn, theme: &Theme, width: usize) -> Vec<Line<'static>> {
    let (mark, ink) = match turn {
        Turn::Done => ("✓", Paint::Dim),
        Turn::Next => ("▸", Paint::Bright),
        Turn::Later => (" ", Paint::Text),
    };
    let bold =
        |style: Style| if turn == Turn::Next { style.add_modifier(Modifier::BOLD) } else { style };
    let rows = broken(line, width.saturating_sub(3), width);
    let last = rows.len() - 1;
    let mut lead = format!(" {mark} ");
    let row = |(i, row): (usize, String)| {
        let next = if row.ends_with(" \\") { "   " } else { "" };
        let lead = std::mem::replace(&mut lead, next.into());
        // A row that continues a word starts in the margin, so it is two columns wider.
        let width = width + if lead.is_empty() { 2 } else { 0 };
        let used = columns(&lead) + columns(&row);
        let tab = turn == Turn::Next && i == last && used + 6 <= width;
        let pad = " ".repeat(width.saturating_sub(used + if tab { 5 } else { 0 }));
        let mut spans = vec![
            Span::styled(lead, theme.on(Paint::Good, Paint::Raised)),
            Span::styled(row, bold(theme.on(ink, Paint::Raised))),
            Span::styled(pad, theme.on(ink, Paint::Raised)),
        ];
        spans.extend(tab.then(|| Span::styled(" Tab ", bold(theme.on(Paint::Ink, Paint::Good)))));
        Line::from(spans).style(theme.on(ink, Paint::Raised))
    };
    rows.into_iter().enumerate().map(row).collect()
}

/// Breaks a command into rows. The `first` argument is the width of the first row and of any row
/// that follows a break at a space. The `width` argument is the width of a row that continues a
/// word.
fn broken(line: &str, first: usize, width: usize) -> Vec<String> {
    let (mut rows, mut rest, mut space) = (Vec::new(), line.to_owned(), first);
    while columns(&rest) > space {
        let fits = head(&rest, space.saturating_sub(1).max(1));
        let quoted = |at: usize| rest[..at].matches('\'').count() % 2 == 1;
        let after_space = fits.rmatch_indices(' ').map(|(at, _)| at + 1).find(|at| !quoted(*at));
        let before_mark = || {
            fits.rmatch_indices(['/', ':', ',', '='])
                .map(|(at, _)| at)
                .find(|at| *at > 0 && !quoted(*at))
        };
        // Inside single quotes, the shell treats `\` as an ordinary character and not as a line
        // continuation. So close the quotes before the break and reopen them after it. Prefer to
        // break after a space, which is easier to retype.
        let in_quotes = || {
            let fits = head(&rest, space.saturating_sub(2));
            let blank = fits.rfind(' ').map(|at| at + 1).filter(|at| *at > 2);
            blank.unwrap_or(fits.len().max(rest.chars().take(2).map(char::len_utf8).sum()))
        };
        let next = if after_space.is_some() { first } else { width };
        let at = after_space.or_else(before_mark).unwrap_or_else(in_quotes);
        let quote = if quoted(at) { "'" } else { "" };
        rows.push(format!("{}{quote}\\", &rest[..at]));
        (rest, space) = (format!("{quote}{}", &rest[at..]), next);
    }
    rows.push(rest);
    rows
}

/// Adds a hard break to each line that contains only code, so that consecutive commands stay on
/// separate lines.
fn commands_apart(text: &str) -> String {
    let is_command = |line: &str| {
        line.len() > 2 && line.starts_with('`') && line.ends_with('`') && !line.starts_with("``")
    };
    text.lines()
        .map(
            |line| {
                if is_command(line.trim()) { format!("{line}  \n") } else { format!("{line}\n") }
            },
        )
        .collect()
}

/// Returns whether a line contains only code. Such a line is treated as a command.
fn is_code(line: &Line<'_>) -> bool {
    let mut words = line.spans.iter().filter(|s| !s.content.trim().is_empty()).peekable();
    words.peek().is_some() && words.all(|s| line.style.patch(s.style).add_modifier.contains(CODE))
}

/// Returns an owned copy of a line. If a code span fits on one row, its spaces become non-breaking,
/// so that wrapping keeps it together. Also drops the space that a line break in the source leaves
/// between Chinese characters.
fn own(line: Line<'_>, width: usize) -> Line<'static> {
    let text = |i: usize| line.spans.get(i).map_or("", |span| &span.content).chars();
    let is_kept =
        |i: &usize| *i == 0 || text(*i).ne([' ']) || !joins(text(i - 1).last(), text(i + 1).next());
    let holds = |i: usize| {
        line.spans[i].style.add_modifier.contains(CODE) && line.spans[i].width() <= width
    };
    let whole = |i: usize| {
        text(i).map(move |c| if c == ' ' && holds(i) { HOLDS } else { c }).collect::<String>()
    };
    let plain = |i: usize| Span::styled(whole(i), line.spans[i].style.remove_modifier(CODE));
    let spans = (0..line.spans.len()).filter(is_kept).map(plain).collect();
    Line { spans, style: line.style.remove_modifier(CODE), alignment: line.alignment }
}

/// Marks code spans during rendering. No theme uses this modifier.
const CODE: Modifier = Modifier::RAPID_BLINK;
/// Marks the fence of a code block during rendering.
const FENCE: char = '\u{2}';

/// Adapts the theme to the Markdown renderer.
#[derive(Clone)]
struct Sheet(Theme);

impl StyleSheet for Sheet {
    fn heading(&self, _: u8) -> Style {
        self.0.of(Paint::Bright)
    }
    fn heading_marker(&self, _: u8) -> &str {
        ""
    }
    fn code(&self) -> Style {
        self.0.of(Paint::Bright).add_modifier(CODE)
    }
    fn code_block_fence(&self) -> &str {
        "\u{2}"
    }
    fn link(&self) -> Style {
        self.0.of(Paint::Bright)
    }
    fn blockquote(&self) -> Style {
        self.0.of(Paint::Dim)
    }
    fn list_marker(&self) -> Style {
        self.0.of(Paint::Dim)
    }
    fn table_header(&self) -> Style {
        self.0.of(Paint::Bright)
    }
    fn table_border(&self) -> Style {
        self.0.of(Paint::Way)
    }
}

#[cfg(test)]
mod tests {
    use super::{CODE, Theme, broken, markdown};
    use crate::tui::theme::Depth;

    #[test]
    fn commands_get_a_box_and_inline_code_stays_inline() {
        let theme = Theme::new("dark", Depth::Full);
        let lines =
            markdown("Type `x`:\n\n`redis-cli GET x`\n\n```sh\nlab log n1\n```\n", &theme, 40);
        let text: Vec<String> =
            lines.iter().map(|line| line.to_string().trim_end().to_owned()).collect();
        assert_eq!(text.join("\n").trim_end(), "Type x:\n\n   redis-cli GET x\n\n   lab log n1");
        assert!(lines.iter().flat_map(|l| &l.spans).all(|s| !s.style.add_modifier.contains(CODE)));
        let chinese = markdown("用 `join 密钥 学号` 加入，\n`L` 是\n语言\nL。", &theme, 80);
        assert_eq!(chinese[0].to_string(), "用 join 密钥 学号 加入，L 是语言 L。");
        let rows =
            |text| markdown(text, &theme, 16).iter().map(ToString::to_string).collect::<Vec<_>>();
        assert_eq!(
            rows("Now type `rm a/b c`, and look."),
            ["Now type ", "rm a/b c, and ", "look."]
        );
        assert_eq!(
            rows("Type `rm a/b`."),
            ["Type ", "   rm a/b       "],
            "the full stop is not part of the command"
        );
    }

    /// At every width, a shell joins the wrapped rows back into the original command.
    #[test]
    fn a_wrapped_command_runs_when_copied() {
        let line = "mount -t aufs -o dirs=/var/lib/lxc/aufstest2/writable/=rw:/var/lib/lxc/aufstest1/rootfs/=ro none /x 'a b'";
        for width in 12..120 {
            let rows = broken(line, width - 3, width);
            assert!(rows.iter().all(|row| row.len() <= width), "{rows:?}");
            assert_eq!(rows.join("\n").replace("\\\n", "").replace("''", ""), line);
        }
        let long = broken(
            "sed -i 's#^lxc.rootfs.path.*#lxc.rootfs.path = /var/lib/lxc/a/rootfs#' x",
            30,
            33,
        );
        assert_eq!(long[1], "'s#^lxc.rootfs.path.*#lxc.ro'\\");
        assert_eq!(long[2], "'otfs.path = '\\");
        assert_eq!(broken("lab cut n1,n2 n3,n4", 12, 15), ["lab cut \\", "n1,n2 n3,n4"]);
    }
}
