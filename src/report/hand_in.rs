//! The hand-in: what the report says and the marks rest on, in one text.
//!
//! The text is the student's book of passed steps ([`crate::lab::sealed_log`]) with a cover as its last line, sealed like any
//! page: who it is from, what was begun and not passed, and what was written in own words. Packed, it lies in a comment at
//! the end of the report's page, so that the file that a person reads is the file that a program marks.
//!
//! Whatever comes back may be anything: it is unpacked within a bound, and a page counts only if its seal holds.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read, Write};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use serde::{Deserialize, Serialize};

use crate::lab::evidence::Page;
use crate::lab::progress::{Record, State, Student};
use crate::lab::{Course, Lang, sealed_log};

use super::escaped;

/// What a hand-in may hold once it is unpacked, in bytes; a whole course is a few million.
const MOST: u64 = 64 << 20;
/// What stands before the packed text in the page.
const MARK: &str = "<!-- terrarium hand-in ";
/// What archives begin with: zip, gzip, rar, 7z, xz. A tar says it a little later.
const ARCHIVES: [&[u8]; 5] = [b"PK", b"\x1f\x8b", b"Rar!", b"7z\xbc\xaf", b"\xfd7zXZ"];
/// What stands in every page that a report is.
pub const GENERATOR: &str = "<meta name=\"generator\" content=\"Terrarium\">";

/// Who hands in, and what no passed step tells.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct Cover {
    pub student: Student,
    pub lang: Lang,
    /// When it was made, in seconds since the Unix epoch.
    pub made: u64,
    /// Seconds by which the student's clock is ahead of Greenwich.
    pub offset: i64,
    pub version: String,
    /// Lab → how far it is. What is passed there counts only with its page.
    pub labs: BTreeMap<String, Record>,
    /// Lab → what the student wrote about it.
    pub words: BTreeMap<String, String>,
}

/// Which step a page is about.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
pub struct Title {
    lab: String,
    step: String,
}

/// A hand-in as it was read.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct HandIn {
    pub cover: Cover,
    /// The passed steps, oldest first; of a step that was passed again, the last.
    pub pages: Vec<Page>,
    /// What the lines are about that do not fit their seals, as far as they say it.
    pub broken: Vec<Title>,
    /// The seal over all of it.
    pub seal: String,
    /// Whether the page that a person reads is no longer the one that was written.
    pub is_rewritten: bool,
    /// The name and number on that page, if they are not those of the evidence.
    pub says: Option<String>,
}

/// Why a file is no hand-in: the name of the text that says it.
pub type Unreadable = &'static str;

/// It is cut off or damaged, or the report alone.
const DAMAGED: Unreadable = "unreadable-damaged";

/// The text of a hand-in: the book and the cover.
pub fn text(book: &str, cover: &Cover) -> io::Result<String> {
    Ok(format!("{book}{}", sealed_log::seal(book, cover)?))
}

/// The page with the hand-in in a comment at its end, and a seal over both.
pub fn page_with(page: &str, text: &str) -> io::Result<String> {
    let mut packer = GzEncoder::new(Vec::new(), Compression::best());
    packer.write_all(text.as_bytes())?;
    let packed = STANDARD.encode(packer.finish()?);
    Ok(format!("{page}{MARK}{packed} {} -->\n", page_seal(page.as_bytes(), packed.as_bytes())))
}

/// What binds a page to its evidence; platforms may write its line ends anew.
fn page_seal(page: &[u8], packed: &[u8]) -> String {
    let page = page.strip_prefix(b"\xef\xbb\xbf").unwrap_or(page); // an editor's mark
    let page: Vec<u8> = page.iter().copied().filter(|byte| *byte != b'\r').collect();
    sealed_log::digest(&[&page, packed])
}

/// The checksums of the files in a zip, as its directory at the end has them.
pub fn checksums(zip: &[u8]) -> Vec<u32> {
    let checksum = |at: usize| {
        let length = zip.get(at + 28..at + 30)?;
        let name =
            zip.get(at + 46..)?.get(..usize::from(u16::from_le_bytes([length[0], length[1]])))?;
        let is_one = !String::from_utf8_lossy(name).split('/').any(is_litter);
        is_one.then(|| u32::from_le_bytes([zip[at + 16], zip[at + 17], zip[at + 18], zip[at + 19]]))
    };
    (0..zip.len()).filter(|at| zip[*at..].starts_with(b"PK\x01\x02")).filter_map(checksum).collect()
}

/// Whether it has the name of what desktops and markers leave in folders and archives, which was handed in by nobody.
pub fn is_litter(name: &str) -> bool {
    name.is_empty()
        || name.starts_with('.')
        || name.ends_with(".csv")
        || ["__MACOSX", "Thumbs.db", "desktop.ini"].contains(&name)
}

impl HandIn {
    /// The hand-in in a file.
    pub fn open(file: &[u8]) -> Result<Self, Unreadable> {
        let find =
            |mark: &str| file.windows(mark.len()).rposition(|window| window == mark.as_bytes());
        // An office document is a zip too.
        let is_packed = ARCHIVES.iter().any(|begin| file.starts_with(begin))
            && !file.get(30..).is_some_and(|name| name.starts_with(b"[Content_Types].xml"));
        if is_packed || file.get(257..262) == Some(b"ustar") {
            return Err("unreadable-archive");
        }
        let none = || if find(GENERATOR).is_some() { DAMAGED } else { "unreadable-nothing" };
        let at = find(MARK).ok_or_else(none)?;
        let packed = &file[at + MARK.len()..];
        let end = packed.iter().position(|byte| *byte == b' ').ok_or(DAMAGED)?;
        let bytes = STANDARD.decode(&packed[..end]).map_err(|_| DAMAGED)?;
        let mut text = String::new();
        let read = GzDecoder::new(&bytes[..]).take(MOST + 1).read_to_string(&mut text);
        match read.map_err(|_| DAMAGED)? as u64 {
            0..=MOST => {
                let is_rewritten = !packed[end + 1..]
                    .starts_with(page_seal(&file[..at], &packed[..end]).as_bytes());
                let hand_in = Self::read(&text)?;
                let says = hand_in.is_of_another(&String::from_utf8_lossy(&file[..at]));
                Ok(Self { is_rewritten, says, ..hand_in })
            }
            _ => Err("unreadable-large"),
        }
    }

    /// The hand-in in its text.
    pub fn read(text: &str) -> Result<Self, Unreadable> {
        let mut lines = sealed_log::read(text);
        // A cover whose seal is broken still says whose it claims to be.
        let (cover, broken) = match lines.pop() {
            Some(Ok(cover)) => (cover, vec![]),
            Some(Err(cover)) => (cover, vec![Title::default()]),
            None => return Err(DAMAGED),
        };
        let cover = serde_json::from_slice(cover.as_bytes()).map_err(|_| DAMAGED)?;
        let mut hand_in =
            Self { cover, broken, seal: sealed_log::last_seal(text).into(), ..Self::default() };
        for line in lines {
            match line {
                Err(json) => hand_in.broken.push(serde_json::from_str(json).unwrap_or_default()),
                Ok(json) => match serde_json::from_slice::<Page>(json.as_bytes()) {
                    Ok(page) => {
                        hand_in.pages.retain(|p| (&p.lab, &p.step) != (&page.lab, &page.step));
                        hand_in.pages.push(page);
                    }
                    Err(_) => hand_in.broken.push(Title::default()),
                },
            }
        }
        Ok(hand_in)
    }

    /// The name and number at the head of the page, if they are others than the cover's.
    fn is_of_another(&self, page: &str) -> Option<String> {
        let fields =
            page.split("<dd>").skip(1).filter_map(|rest| Some(rest.split_once("</dd>")?.0)).take(2);
        let (says, student) = (fields.collect::<Vec<_>>(), &self.cover.student);
        let is = [&student.name, &student.number]
            .map(|field| if field.is_empty() { "—".into() } else { escaped(field) });
        (says.len() == 2 && says != is).then(|| says.join(" "))
    }

    /// About how many labs the student tells in own words, and about how many the homework asks it.
    pub fn explained(&self, course: &Course) -> (usize, usize) {
        let asks = || course.labs.iter().filter(|lab| !lab.explain.is_empty());
        (asks().filter(|lab| self.cover.words.contains_key(&lab.id)).count(), asks().count())
    }

    /// The labs that were begun, or have a step that was passed, with the values of another number or none.
    pub fn with_other_values(&self) -> BTreeSet<&str> {
        let own = self.cover.student.seed;
        let is_begun = |record: &Record| record.steps.values().any(|step| step.state != State::New);
        let begun =
            self.cover.labs.values().filter(|record| record.seed != Some(own) && is_begun(record));
        let passed = self.pages.iter().filter(|page| page.seed != own);
        begun.map(|record| &*record.lab).chain(passed.map(|page| &*page.lab)).collect()
    }

    /// Whether a page of the step was changed after it was written.
    pub fn is_edited(&self, lab: &str, step: &str) -> bool {
        self.broken.iter().any(|title| title.lab == lab && title.step == step)
    }

    /// The page of a step, if it was passed.
    pub fn page(&self, lab: &str, step: &str) -> Option<&Page> {
        self.pages.iter().find(|page| (page.lab.as_str(), page.step.as_str()) == (lab, step))
    }
}
