//! Columns of a terminal are not characters: 中 takes two.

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

/// How many columns a text takes.
pub fn columns(text: &str) -> usize {
    text.width()
}

/// The columns of air behind a sentence: full-width punctuation brings its own.
pub fn gap(sentence: &str) -> u16 {
    u16::from(!sentence.ends_with(['。', '：', '，', '？', '！']))
}

/// The longest beginning of `text` that takes at most `width` columns.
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

/// `text` in at most `width` columns; what does not fit is cut, and the cut marked with `~`.
pub fn clip(text: &str, width: usize) -> String {
    if columns(text) <= width {
        return text.into();
    }
    if width == 0 { String::new() } else { format!("{}~", head(text, width - 1)) }
}

/// The end of a path, which tells more than its beginning.
pub fn tail(path: &str, width: usize) -> String {
    let cut =
        path.match_indices('/').map(|(at, _)| at).find(|at| columns(&path[*at..]) + 2 <= width);
    cut.filter(|_| columns(path) > width)
        .map_or_else(|| clip(path, width), |at| format!("⋅⋅{}", &path[at..]))
}

/// `text` in exactly `width` columns, at the left.
pub fn left(text: &str, width: usize) -> String {
    let text = clip(text, width);
    let pad = width - columns(&text);
    text + &" ".repeat(pad)
}

#[cfg(test)]
mod tests {
    use super::{clip, columns, left};

    /// A Chinese word is cut between its characters, never through one, and the columns still add up.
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
