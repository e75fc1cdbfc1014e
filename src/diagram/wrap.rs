//! Wraps styled lines. English breaks at spaces. Chinese breaks between any two characters, except
//! before closing punctuation (，。）) or after opening punctuation (（《).

use ratatui::style::Style;
use ratatui::text::{Line, Span};
use unicode_width::UnicodeWidthChar;

const NOT_FIRST: &str = "，。、；：？！）」』】》”’…,.;:?!)";
const NOT_LAST: &str = "（「『【《“‘(";
/// A non-breaking space. It is drawn as an ordinary space.
pub const HOLDS: char = '\u{a0}';

/// A character with its style and width.
type Glyph = (char, Style, usize);

/// Wraps a line to at most `width` columns. List items get a hanging indent.
pub fn wrap(line: &Line<'_>, width: usize) -> Vec<Line<'static>> {
    let glyphs: Vec<Glyph> = line.spans.iter().flat_map(|span| glyphs(span, line.style)).collect();
    let indent = hang(&glyphs).min(width / 2);
    let (mut lines, mut rest) = (Vec::new(), glyphs.as_slice());
    loop {
        let pad = if lines.is_empty() { 0 } else { indent };
        let end = piece(rest, width.saturating_sub(pad).max(2));
        lines.push(build(pad, &rest[..end]));
        rest = &rest[end..];
        while !lines.is_empty() && rest.first().is_some_and(|g| g.0 == ' ') {
            rest = &rest[1..];
        }
        if rest.is_empty() {
            return lines;
        }
    }
}

fn glyphs<'a>(span: &'a Span<'_>, under: Style) -> impl Iterator<Item = Glyph> + 'a {
    let style = under.patch(span.style);
    span.content.chars().map(move |c| (c, style, c.width().unwrap_or(0)))
}

/// Returns whether two lines are joined without a space, as in Chinese. `before` is the last
/// character of the first line, and `after` is the first character of the second.
pub fn joins(before: Option<char>, after: Option<char>) -> bool {
    let is_wide = |c: char| c.width() == Some(2);
    before.is_some_and(|c| is_wide(c) && (NOT_FIRST.contains(c) || after.is_some_and(is_wide)))
}

/// Returns the number of glyphs that fit on the next line.
fn piece(glyphs: &[Glyph], width: usize) -> usize {
    let (mut used, mut best) = (0, 0);
    for (i, (_, _, columns)) in glyphs.iter().enumerate() {
        if i > 0 && may_break(glyphs[i - 1].0, glyphs[i].0) {
            best = i;
        }
        used += columns;
        if used > width {
            return if best > 0 { best } else { i.max(1) };
        }
    }
    glyphs.len()
}

fn may_break(before: char, after: char) -> bool {
    let wide = |c: char| c.width() == Some(2);
    if NOT_FIRST.contains(after) || NOT_LAST.contains(before) || after == ' ' {
        return false;
    }
    before == ' ' || wide(before) || wide(after)
}

/// Returns the hanging indent of a list item (`- `, `1. `) or an indented line.
fn hang(glyphs: &[Glyph]) -> usize {
    let text: String = glyphs.iter().map(|g| g.0).take(8).collect();
    let blank = text.len() - text.trim_start().len();
    let item = text.trim_start();
    let marker = match item.split_once(' ') {
        Some(("-" | "*" | "•" | ">" | "✓" | "✗" | "?", _)) => 2,
        Some((number, _))
            if number.ends_with('.') && number[..number.len() - 1].parse::<u32>().is_ok() =>
        {
            number.len() + 1
        }
        _ => 0,
    };
    blank + marker
}

fn build(pad: usize, glyphs: &[Glyph]) -> Line<'static> {
    let mut spans: Vec<Span<'static>> = Vec::new();
    if pad > 0 {
        spans.push(Span::raw(" ".repeat(pad)));
    }
    for (c, style, _) in glyphs {
        let c = if *c == HOLDS { ' ' } else { *c };
        match spans.last_mut() {
            Some(last) if last.style == *style => last.content.to_mut().push(c),
            _ => spans.push(Span::styled(c.to_string(), *style)),
        }
    }
    Line::from(spans)
}

#[cfg(test)]
mod tests {
    use super::wrap;
    use ratatui::text::Line;

    fn wrapped(text: &str, width: usize) -> Vec<String> {
        wrap(&Line::from(text.to_owned()), width).iter().map(ToString::to_string).collect()
    }

    /// A word that is too long is split.
    #[test]
    fn english_breaks_at_spaces() {
        assert_eq!(wrapped("one two three", 8), ["one two ", "three"]);
        assert_eq!(wrapped("abcdefghij", 4), ["abcd", "efgh", "ij"]);
        assert_eq!(wrapped("", 4), [""]);
    }

    /// No line may start with a comma.
    #[test]
    fn chinese_breaks_between_characters() {
        assert_eq!(wrapped("领导者发送心跳，任期不变", 14), ["领导者发送心", "跳，任期不变"]);
        assert_eq!(wrapped("节点 n1 当选", 8), ["节点 n1 ", "当选"]);
        assert_eq!(wrapped("course join 密钥 学号", 30), ["course join 密钥 学号"]);
    }

    #[test]
    fn list_items_have_a_hanging_indent() {
        assert_eq!(wrapped("- one two three", 9), ["- one ", "  two ", "  three"]);
    }
}
