//! The patterns of Redis's KEYS command.

/// Returns true if `text` matches `pattern`, which can contain `*`, `?`, `[abc]`, `[^a]`, `[a-z]`
/// and `\` escapes. A mismatch backtracks only to the latest `*`, so the time is at most
/// proportional to the product of the two lengths.
pub(super) fn glob(pattern: &[u8], text: &[u8]) -> bool {
    let (mut p, mut t) = (pattern, text);
    let mut star: Option<(&[u8], &[u8])> = None;
    loop {
        if let [b'*', rest @ ..] = p {
            (p, star) = (rest, Some((rest, t)));
        } else if let Some(rest) = t.first().and_then(|&c| one(p, c)) {
            (p, t) = (rest, &t[1..]);
        } else if p.is_empty() && t.is_empty() {
            return true;
        } else {
            let Some((after_star, [_, later @ ..])) = star else { return false };
            (p, t, star) = (after_star, later, Some((after_star, later)));
        }
    }
}

/// Matches one byte against the start of a pattern. Returns the rest of the pattern on success.
fn one(pattern: &[u8], c: u8) -> Option<&[u8]> {
    let (matches, rest) = match pattern {
        [] | [b'*', ..] => (false, pattern),
        [b'?', rest @ ..] => (true, rest),
        [b'[', rest @ ..] => {
            let end = rest.iter().position(|&b| b == b']')?;
            (in_class(&rest[..end], c), &rest[end + 1..])
        }
        [b'\\', literal, rest @ ..] | [literal, rest @ ..] => (*literal == c, rest),
    };
    matches.then_some(rest)
}

fn in_class(class: &[u8], c: u8) -> bool {
    let (negated, mut class) = match class {
        [b'^', rest @ ..] => (true, rest),
        _ => (false, class),
    };
    let mut found = false;
    while let Some((&low, rest)) = class.split_first() {
        let (high, rest) = match rest {
            [b'-', high, rest @ ..] => (*high, rest),
            _ => (low, rest),
        };
        found |= (low..=high).contains(&c);
        class = rest;
    }
    found != negated
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Patterns match as in Redis, without recursion or exponential backtracking.
    #[test]
    fn keys_patterns() {
        let yes: [(&str, &str); 9] = [
            ("*", ""),
            ("h?llo", "hello"),
            ("h*llo", "heeello"),
            ("h[ae]llo", "hallo"),
            ("h[^e]llo", "hallo"),
            ("h[a-b]llo", "hbllo"),
            ("a\\*b", "a*b"),
            ("*a*b", "xxaybab"),
            ("**", "x"),
        ];
        let no: [(&str, &str); 6] = [
            ("", "x"),
            ("h?llo", "hllo"),
            ("h[ae]llo", "hillo"),
            ("a\\*b", "axb"),
            ("*a*b", "xxayba"),
            ("[a", "a"),
        ];
        assert!(yes.iter().all(|(pattern, text)| glob(pattern.as_bytes(), text.as_bytes())));
        assert!(no.iter().all(|(pattern, text)| !glob(pattern.as_bytes(), text.as_bytes())));
        assert!(!glob("*a".repeat(500).as_bytes(), "a".repeat(499).as_bytes()));
        assert!(glob(&[b'x'; 1_000_000], &[b'x'; 1_000_000]));
    }
}
