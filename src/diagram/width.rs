//! Measures and truncates text in terminal columns. A character such as 中 takes two.

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// Replaces control characters (except newline and tab) and bidirectional formatting characters
/// with U+FFFD, so that the text can neither control a terminal nor reorder what follows it.
pub fn plain(text: &str) -> String {
    let is_unsafe = |c: char| match c {
        '\n' | '\t' => false,
        '\u{61c}' | '\u{200e}' | '\u{200f}' => true,
        '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => true,
        _ => c.is_control(),
    };
    text.chars().map(|c| if is_unsafe(c) { '\u{fffd}' } else { c }).collect()
}

/// Returns the width of a text in columns.
pub fn columns(text: &str) -> usize {
    text.width()
}

/// Returns the number of spaces to put after a sentence. Full-width punctuation already includes a
/// space.
pub fn gap(sentence: &str) -> u16 {
    u16::from(!sentence.ends_with(['。', '：', '，', '？', '！']))
}

/// Returns the longest prefix of `text` that fits in `width` columns.
pub fn head(text: &str, width: usize) -> &str {
    let mut used = 0;
    for (at, c) in text.char_indices() {
        used += c.width().unwrap_or(0);
        if used > width {
            return &text[..at];
        }
    }
    text
}

/// Truncates `text` to `width` columns, marking a cut with `~`.
pub fn clip(text: &str, width: usize) -> String {
    if columns(text) <= width {
        return text.into();
    }
    if width == 0 { String::new() } else { format!("{}~", head(text, width - 1)) }
}

/// Fits a node's name into `width` columns. A name that is too long keeps its first letter and its
/// number (`server2` becomes `s2`), so that the nodes can still be distinguished.
pub(super) fn short_name(name: &str, width: usize) -> String {
    let word = name.trim_end_matches(|c: char| c.is_ascii_digit());
    if columns(name) <= width {
        return name.into();
    }
    word.chars().take(1).chain(name[word.len()..].chars()).collect()
}

/// Shortens a path to `width` columns, keeping its end, which is the more informative part.
pub fn tail(path: &str, width: usize) -> String {
    let cut =
        path.match_indices('/').map(|(at, _)| at).find(|at| columns(&path[*at..]) + 2 <= width);
    cut.filter(|_| columns(path) > width)
        .map_or_else(|| clip(path, width), |at| format!("⋅⋅{}", &path[at..]))
}

/// Truncates or pads `text` to exactly `width` columns, aligned left.
pub fn left(text: &str, width: usize) -> String {
    let text = clip(text, width);
    let pad = width - columns(&text);
    text + &" ".repeat(pad)
}

#[cfg(test)]
mod tests {
    use super::{clip, columns, left};

    /// A wide character is never split, and padding makes up the exact width.
    #[test]
    fn chinese_text_is_cut_on_columns() {
        assert_eq!(clip("领导者", 6), "领导者");
        assert_eq!(clip("领导者", 5), "领导~");
        assert_eq!(clip("领导者", 4), "领~");
        for width in 0..9 {
            assert_eq!(columns(&left("a领b导", width)), width);
        }
    }
}
