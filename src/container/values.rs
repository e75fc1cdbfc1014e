//! Parsers for the values in an LXC config, and the quoting that protects text written into one.

use std::fmt::Write;
use std::str::FromStr;

use super::wording::explain;
use crate::i18n::Message;

/// The signal names in numerical order, starting at 1. They are the same on x86-64 and AArch64.
const SIGNALS: &str = "\
    HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP \
    TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS";
/// The first real-time signal that glibc leaves to programs.
const SIGRTMIN: i32 = 34;

pub(crate) fn boolean(value: &str) -> Result<bool, Message> {
    match value {
        "0" | "" => Ok(false),
        "1" => Ok(true),
        _ => Err(explain("container-not-boolean", value)),
    }
}

pub(crate) fn number<T: FromStr>(value: &str) -> Result<T, Message> {
    value.parse().map_err(|_| explain("container-not-number", value))
}

/// Parses a number between 0 and `most`.
pub(crate) fn count(value: &str, most: usize) -> Result<usize, Message> {
    let count = number(value)?;
    if count <= most {
        return Ok(count);
    }
    Err(explain("container-too-many", value).with("most", most))
}

/// Parses a signal: `SIGPWR`, `PWR`, `SIGRTMIN+3` or a number.
pub(crate) fn signal(value: &str) -> Result<i32, Message> {
    let name = value.strip_prefix("SIG").unwrap_or(value);
    let number = match name.strip_prefix("RTMIN") {
        Some("") => Some(SIGRTMIN),
        Some(offset) => offset.parse::<u8>().ok().map(|offset| SIGRTMIN + i32::from(offset)),
        None => {
            let named = SIGNALS.split(' ').zip(1..).find(|(known, _)| *known == name);
            named.map(|(_, number)| number).or_else(|| name.parse().ok())
        }
    };
    number.filter(|n| (1..=64).contains(n)).ok_or_else(|| explain("container-not-signal", value))
}

/// Parses a resource limit, `SOFT[:HARD]`. `None` means unlimited.
pub(crate) fn limit(value: &str) -> Result<(Option<u64>, Option<u64>), Message> {
    let one = |word: &str| match word.trim() {
        "unlimited" => Ok(None),
        word => number(word).map(Some),
    };
    let (soft, hard) = value.split_once(':').unwrap_or((value, value));
    Ok((one(soft)?, one(hard)?))
}

/// Parses a MAC address. Each `x` is replaced by a hexadecimal digit of `seed`.
pub(crate) fn hardware_address(value: &str, mut seed: u64) -> Result<[u8; 6], Message> {
    let mut digit = |character: u8| match character {
        b'x' | b'X' => {
            seed = seed.rotate_left(4);
            Some((seed & 0xf) as u8)
        }
        other => char::from(other).to_digit(16).map(|digit| digit as u8),
    };
    let bytes = value.split(':').map(|pair| match pair.as_bytes() {
        [high, low] => Some(digit(*high)? << 4 | digit(*low)?),
        _ => None,
    });
    let address = bytes.collect::<Option<Vec<u8>>>().and_then(|bytes| bytes.try_into().ok());
    address.ok_or_else(|| explain("container-not-hwaddr", value))
}

/// Parses `NAME=VALUE`, or `NAME` alone, which takes its value from the caller's environment. The
/// value is literal unless it is one word written by [`quoted`].
pub(crate) fn variable(entry: &str) -> Result<(String, Option<String>), Message> {
    let Some((name, value)) = entry.split_once('=') else { return Ok((entry.into(), None)) };
    let is_quoted = value.starts_with("$'") && value.ends_with('\'');
    Ok((name.into(), Some(if is_quoted { command(value)?.join(" ") } else { value.into() })))
}

/// Splits a command line into words. `'…'` and `"…"` are literal, and `$'…'` decodes `\xHH`.
pub(crate) fn command(line: &str) -> Result<Vec<String>, Message> {
    let unclosed = || explain("container-open-quote", line);
    let (mut words, mut word, mut rest) = (Vec::new(), None::<String>, line);
    while let Some(character) = rest.chars().next() {
        rest = &rest[character.len_utf8()..];
        match character {
            '$' if rest.starts_with('\'') => {
                let (text, after) = rest[1..].split_once('\'').ok_or_else(unclosed)?;
                word.get_or_insert_default().push_str(&unescaped(text));
                rest = after;
            }
            '\'' | '"' => {
                let (text, after) = rest.split_once(character).ok_or_else(unclosed)?;
                word.get_or_insert_default().push_str(text);
                rest = after;
            }
            space if space.is_whitespace() => words.extend(word.take()),
            other => word.get_or_insert_default().push(other),
        }
    }
    words.extend(word);
    Ok(words)
}

fn unescaped(text: &str) -> String {
    let mut parts = text.split("\\x");
    let mut result = parts.next().unwrap_or_default().to_string();
    for part in parts {
        match part.get(..2).and_then(|digits| u8::from_str_radix(digits, 16).ok()) {
            Some(byte) => result.extend([char::from(byte)].into_iter().chain(part[2..].chars())),
            None => result.extend(["\\x", part]),
        }
    }
    result
}

/// Quotes arbitrary text as one word of a config line. The result contains no line break or other
/// control character, and [`command`] decodes it to exactly `text`.
pub(crate) fn quoted(text: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "/._-+:,=@%".contains(c);
    if !text.is_empty() && text.chars().all(is_plain) {
        return text.into();
    }
    let mut word = String::from("$'");
    for character in text.chars() {
        if character.is_control() || ['\'', '\\'].contains(&character) {
            let _ = write!(word, "\\x{:02x}", u32::from(character));
        } else {
            word.push(character);
        }
    }
    word + "'"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoted_text_stays_on_one_line_and_decodes_to_itself() {
        for text in ["", "plain", "a b", "it's \"x\"", "one\ntwo\r", "\\x41", "$'a'", "中文\u{85}"]
        {
            let word = quoted(text);
            assert!(!word.contains(char::is_control), "{word:?}");
            assert_eq!(command(&format!("{word} next")).unwrap(), [text, "next"]);
            assert_eq!(variable(&format!("A={word}")).unwrap().1.unwrap(), text);
        }
    }

    #[test]
    fn signals_are_accepted_by_name_and_number() {
        let numbers = ["SIGPWR", "TERM", "SIGRTMIN+3", "9"].map(|name| signal(name).unwrap());
        assert_eq!(numbers, [30, 15, 37, 9]);
        assert!(signal("SIGRTMIN+99").is_err() && signal("0").is_err());
    }

    #[test]
    fn placeholders_in_a_hardware_address_come_from_the_seed() {
        let address = hardware_address("00:16:3e:xx:xx:0X", 0xabcd_e000_0000_0000).unwrap();
        assert_eq!(address, [0, 0x16, 0x3e, 0xab, 0xcd, 0x0e]);
        assert!(hardware_address("00:16:3e", 0).is_err());
    }
}
