//! Normalises text that was typed with a Chinese input method or pasted from a document.

/// Returns the ASCII character that `c` stands for if `c` is a full-width or typographic form.
pub(crate) fn ascii_form(c: char) -> Option<char> {
    match c {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(c as u32 - 0xfee0),
        '\u{3000}' | '\u{a0}' => Some(' '),
        '。' => Some('.'),
        '‘' | '’' => Some('\''),
        '“' | '”' => Some('"'),
        '\u{2010}'..='\u{2015}' | '\u{2212}' => Some('-'),
        _ => None,
    }
}

/// Normalises an identifier (a student number, a course key or a y/n answer) for comparison. The
/// result is half-width and lower case, and has no spaces or invisible characters.
pub(crate) fn identifier(typed: &str) -> String {
    let is_invisible = |c: &char| matches!(c, '\u{200b}'..='\u{200f}' | '\u{feff}');
    let narrow = typed.chars().map(|c| ascii_form(c).unwrap_or(c));
    narrow.filter(|c| !c.is_whitespace() && !is_invisible(c)).flat_map(char::to_lowercase).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn width_case_and_spaces_do_not_matter() {
        assert_eq!(identifier(" ＰB２０２３　0009\u{200b}"), "pb20230009");
        assert_eq!(identifier("ｃｌｏｕｄ－2026"), "cloud-2026");
        assert_eq!(identifier("云计算"), "云计算");
    }
}
