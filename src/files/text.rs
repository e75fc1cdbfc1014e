//! Decodes text files in the encodings that editors use in practice.
//!
//! If the file has a byte order mark, the mark decides the encoding. Otherwise the decoder tries
//! UTF-16 (recognised by its NUL bytes) and then UTF-8. As a last resort it guesses between GB18030
//! (which includes GBK) and Windows-1252, and reports the guess. Line endings become `\n`.

use std::path::Path;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, GB18030, GBK, UTF_16BE, UTF_16LE, WINDOWS_1252};

use super::{FileError, Problem, read_limited};
use crate::i18n::Message;

/// The contents of a text file.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Decoded {
    pub text: String,
    /// The name of the encoding, if it had to be guessed.
    pub assumed: Option<&'static str>,
}

impl Decoded {
    /// Returns the notice to show if the encoding of the file at `path` was guessed.
    pub fn notice(&self, path: &Path) -> Option<Message> {
        let message = Message::new("file-encoding-assumed").with("path", path.display());
        self.assumed.map(|encoding| message.with("encoding", encoding))
    }
}

/// Reads and decodes a text file of at most `limit` bytes.
pub(crate) fn read(path: &Path, limit: u64) -> Result<Decoded, FileError> {
    decode(&read_limited(path, limit)?).ok_or_else(|| FileError::new(path, Problem::NotText))
}

/// Decodes the bytes of a text file. Returns `None` for binary data.
pub(crate) fn decode(bytes: &[u8]) -> Option<Decoded> {
    let marked = Encoding::for_bom(bytes).map(|(encoding, _)| encoding);
    let known = marked.or_else(|| unmarked_utf16(bytes));
    let (text, assumed) = match (known, std::str::from_utf8(bytes)) {
        (Some(encoding), _) => (encoding.decode(bytes).0, None),
        (None, Ok(text)) => (text.into(), None),
        (None, Err(_)) => {
            let encoding = guess(bytes);
            (encoding.decode_without_bom_handling(bytes).0, Some(encoding.name()))
        }
    };
    if text.contains('\0') {
        return None;
    }
    let text = if text.contains('\r') {
        text.replace("\r\n", "\n").replace('\r', "\n")
    } else {
        text.into_owned()
    };
    Some(Decoded { text, assumed })
}

/// Recognises UTF-16 without a byte order mark. In UTF-16, each ASCII character has one NUL byte,
/// and these NUL bytes are either all at even offsets or all at odd offsets.
fn unmarked_utf16(bytes: &[u8]) -> Option<&'static Encoding> {
    if !bytes.len().is_multiple_of(2) || !bytes.contains(&0) {
        return None;
    }
    // Valid UTF-8 with only a few NUL bytes is a damaged file, not UTF-16.
    let nuls = bytes.iter().filter(|byte| **byte == 0).count();
    if nuls * 4 < bytes.len() && std::str::from_utf8(bytes).is_ok() {
        return None;
    }
    let zeros = |parity| bytes.iter().skip(parity).step_by(2).filter(|byte| **byte == 0).count();
    match (zeros(0), zeros(1)) {
        (even, odd) if odd > even * 4 => Some(UTF_16LE),
        (even, odd) if even > odd * 4 => Some(UTF_16BE),
        _ => None,
    }
}

/// Chooses between the two legacy encodings that students' editors use.
fn guess(bytes: &[u8]) -> &'static Encoding {
    if GB18030.decode_without_bom_handling_and_without_replacement(bytes).is_none() {
        return WINDOWS_1252;
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    let detected = detector.guess(None, Utf8Detection::Deny);
    // The encoding detector often mistakes a two-character Chinese name for another script.
    // Recognise such a name by its four consecutive non-ASCII bytes. In Windows-1252 text, accented
    // letters usually have ASCII letters between them.
    let has_run = bytes.windows(4).any(|run| run.iter().all(|byte| !byte.is_ascii()));
    if detected == GBK || has_run { GB18030 } else { WINDOWS_1252 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_supported_encoding_gives_the_same_text() {
        let (saved, expected) = ("name: 张三\r\nterm: 2\r\n", "name: 张三\nterm: 2\n");
        let utf16 = |text: &str, bytes: fn(u16) -> [u8; 2]| -> Vec<u8> {
            text.encode_utf16().flat_map(bytes).collect()
        };
        let marked = format!("\u{feff}{saved}");
        for (bytes, assumed) in [
            (saved.as_bytes().to_vec(), None),
            (marked.as_bytes().to_vec(), None),
            (utf16(&marked, u16::to_le_bytes), None),
            (utf16(&marked, u16::to_be_bytes), None),
            (utf16(saved, u16::to_le_bytes), None),
            (utf16(saved, u16::to_be_bytes), None),
            (GBK.encode(saved).0.into_owned(), Some("gb18030")),
        ] {
            assert_eq!(decode(&bytes), Some(Decoded { text: expected.into(), assumed }));
        }
    }

    #[test]
    fn accented_letters_are_not_mistaken_for_chinese() {
        for text in ["Müller", "José García", "the leader’s log – a café"] {
            let decoded = decode(&WINDOWS_1252.encode(text).0).unwrap();
            assert_eq!((&*decoded.text, decoded.assumed), (text, Some("windows-1252")));
        }
    }

    #[test]
    fn binary_data_is_not_text() {
        assert_eq!(decode(b"PK\x03\x04\x14\0\0\0\x08\0\0\0"), None);
        assert_eq!(decode(b"one stray\0NUL."), None);
    }
}
