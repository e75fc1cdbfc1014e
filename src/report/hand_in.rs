//! The submission file: the data from which the report is written and the grade is computed.
//!
//! A submission's text is the student's evidence log ([`crate::lab::sealed_log`]) with one more
//! record, the cover. The cover holds the student's identity, unfinished steps and essays. The text
//! is compressed into a comment at the end of the HTML report, so a person reads the same file that
//! the program grades.
//!
//! A submitted file is untrusted: it is unpacked within a size limit, and a record counts only if
//! its hashes match.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read, Write};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use serde::{Deserialize, Serialize};

use crate::files::{self, stored};
use crate::lab::evidence::Page;
use crate::lab::progress::{Record, State, Student};
use crate::lab::{Course, Lang, sealed_log};

use super::presentation::Presentation;
use super::{escaped, one_line};

/// The size limit of a submission file, in bytes. A full course takes less than a megabyte.
pub(crate) const FILE_LIMIT: u64 = 16 << 20;
/// The start of the comment that holds the compressed text.
const MARK: &str = "<!-- terrarium hand-in ";
/// The magic numbers of zip, gzip, rar, 7z and xz. The magic number of tar is not listed, because
/// it is at offset 257.
const ARCHIVES: [&[u8]; 5] = [b"PK", b"\x1f\x8b", b"Rar!", b"7z\xbc\xaf", b"\xfd7zXZ"];
/// The tag that marks a file as a report written by this program.
pub const GENERATOR: &str = "<meta name=\"generator\" content=\"Terrarium\">";

/// The last record of a submission: everything that is not the evidence of a step.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct Cover {
    pub student: Student,
    pub lang: Lang,
    /// When the submission was written, in seconds since the Unix epoch.
    pub made: u64,
    /// The student's offset from UTC, in seconds.
    pub offset: i64,
    pub version: String,
    /// The progress in each lab, by lab id. A step that is marked as passed here earns points only
    /// if there is evidence for it.
    pub labs: BTreeMap<String, Record>,
    /// The student's essays, by lab id.
    pub words: BTreeMap<String, String>,
}

/// The step that a record belongs to.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
pub struct Title {
    lab: String,
    step: String,
}

/// A parsed submission.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct HandIn {
    pub cover: Cover,
    /// The passed steps, oldest first. If a step has several records, only the last is kept.
    pub pages: Vec<Page>,
    /// The steps named by records whose hashes do not match.
    pub broken: Vec<Title>,
    /// The chain hash of the last record.
    pub seal: String,
    /// Whether the HTML was changed after it was written.
    pub is_rewritten: bool,
    /// The name and number in the HTML, if they differ from those in the evidence.
    pub says: Option<String>,
    /// The name and number from `says`, as separate strings.
    pub(crate) claimed: Option<[String; 2]>,
    pub(crate) presentation: Presentation,
}

/// The cover as it is stored.
#[derive(Serialize)]
struct CoverRecord<'a> {
    #[serde(flatten)]
    cover: &'a Cover,
    presentation: &'a Presentation,
}

/// The id of the message that says why a file is not a submission.
pub type Unreadable = &'static str;

/// The file is truncated or damaged, or is a report without evidence.
const DAMAGED: Unreadable = "unreadable-damaged";

/// Returns the text of a submission: the evidence log `book` followed by the cover.
pub fn text(book: &str, cover: &Cover) -> io::Result<String> {
    presented_text(book, cover, &Presentation::default())
}

/// Returns the text of a submission, including the presentation choices that were used to write its
/// HTML page.
pub(crate) fn presented_text(
    book: &str,
    cover: &Cover,
    presentation: &Presentation,
) -> io::Result<String> {
    let record = CoverRecord { cover, presentation };
    Ok(format!("{book}{}", sealed_log::seal(book, &sealed_log::Versioned::new(&record))?))
}

/// Appends the submission's text to an HTML page as a comment, with a hash that covers both the
/// page and the text.
pub fn page_with(page: &str, text: &str) -> io::Result<String> {
    let mut packer = GzEncoder::new(Vec::new(), Compression::best());
    packer.write_all(text.as_bytes())?;
    let packed = STANDARD.encode(packer.finish()?);
    Ok(format!("{page}{MARK}{packed} {} -->\n", page_seal(page.as_bytes(), packed.as_bytes())))
}

/// Hashes a page with its evidence. Ignores line endings, which platforms may convert.
fn page_seal(page: &[u8], packed: &[u8]) -> String {
    let page = page.strip_prefix(b"\xef\xbb\xbf").unwrap_or(page); // a byte order mark
    let page: Vec<u8> = page.iter().copied().filter(|byte| *byte != b'\r').collect();
    sealed_log::digest(&[&page, packed])
}

/// Returns the CRC-32 of each file in a zip archive, from its central directory.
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

/// Returns true for the names of files that desktops and graders leave in folders and archives.
pub fn is_litter(name: &str) -> bool {
    name.is_empty()
        || name.starts_with('.')
        || [".csv", ".xlsx", ".xls"].iter().any(|extension| name.ends_with(extension))
        || ["__MACOSX", "Thumbs.db", "desktop.ini"].contains(&name)
}

impl HandIn {
    /// Parses the contents of a submission file.
    pub fn open(file: &[u8]) -> Result<Self, Unreadable> {
        // An office document is also a zip archive.
        let is_packed = ARCHIVES.iter().any(|begin| file.starts_with(begin))
            && !file.get(30..).is_some_and(|name| name.starts_with(b"[Content_Types].xml"));
        if is_packed || file.get(257..262) == Some(b"ustar") {
            return Err("unreadable-archive");
        }
        // An editor may have saved the page in another encoding.
        let decoded = files::text::decode(file);
        let html = decoded.map_or_else(|| String::from_utf8_lossy(file), |read| read.text.into());
        let none = || if html.contains(GENERATOR) { DAMAGED } else { "unreadable-nothing" };
        let (page, comment) = html.rsplit_once(MARK).ok_or_else(none)?;
        let (packed, hash) = comment.split_once(' ').ok_or(DAMAGED)?;
        let bytes = STANDARD.decode(packed).map_err(|_| DAMAGED)?;
        let mut text = String::new();
        let read = GzDecoder::new(&bytes[..]).take(sealed_log::LIMIT + 1).read_to_string(&mut text);
        if read.map_err(|_| DAMAGED)? as u64 > sealed_log::LIMIT {
            return Err("unreadable-large");
        }
        let is_rewritten = !hash.starts_with(&page_seal(page.as_bytes(), packed.as_bytes()));
        let hand_in = Self::read(&text)?;
        let claimed = hand_in.other_claim(page);
        let says = claimed.as_ref().map(|claimed| claimed.join(" "));
        Ok(Self { is_rewritten, says, claimed, ..hand_in })
    }

    /// Parses the text of a submission.
    pub fn read(text: &str) -> Result<Self, Unreadable> {
        #[derive(Default, Deserialize)]
        struct Extras {
            presentation: Presentation,
        }
        if sealed_log::newest_format(text) > stored::FORMAT {
            return Err("unreadable-newer");
        }
        let mut lines = sealed_log::read(text);
        // Parse the cover even if its hash does not match, because it still says whose submission
        // this claims to be.
        let (cover, broken) = match lines.pop() {
            Some(Ok(cover)) => (cover, vec![]),
            Some(Err(cover)) => (cover, vec![Title::default()]),
            None => return Err(DAMAGED),
        };
        let Extras { presentation } = serde_json::from_str(cover).unwrap_or_default();
        let cover = serde_json::from_str(cover).map_err(|_| DAMAGED)?;
        let mut hand_in = Self {
            cover,
            broken,
            presentation,
            seal: sealed_log::last_seal(text).into(),
            ..Self::default()
        };
        for line in lines {
            match line {
                Err(json) => hand_in.broken.push(serde_json::from_str(json).unwrap_or_default()),
                Ok(json) => match Page::parse(json) {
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

    /// Returns the name and number at the top of the page if they differ from the cover's.
    fn other_claim(&self, page: &str) -> Option<[String; 2]> {
        let fields =
            page.split("<dd>").skip(1).filter_map(|rest| Some(rest.split_once("</dd>")?.0)).take(2);
        let claimed: [String; 2] = fields.map(one_line).collect::<Vec<_>>().try_into().ok()?;
        let student = &self.cover.student;
        let expected = [&student.name, &student.number]
            .map(|field| if field.is_empty() { "—".into() } else { one_line(&escaped(field)) });
        (claimed != expected).then_some(claimed)
    }

    /// Returns the labs for which the submission has evidence or an essay.
    pub(crate) fn labs_with_work(&self) -> BTreeSet<String> {
        self.pages.iter().map(|page| &page.lab).chain(self.cover.words.keys()).cloned().collect()
    }

    /// Returns how many of the course's essays are written, and how many it asks for.
    pub fn explained(&self, course: &Course) -> (usize, usize) {
        let asks = || course.labs.iter().filter(|lab| !lab.explain.is_empty());
        (asks().filter(|lab| self.cover.words.contains_key(&lab.id)).count(), asks().count())
    }

    /// Returns the labs that were started or passed with a seed other than the student's.
    pub fn with_other_values(&self) -> BTreeSet<&str> {
        let own = self.cover.student.seed;
        let is_begun = |record: &Record| record.steps.values().any(|step| step.state != State::New);
        let begun =
            self.cover.labs.values().filter(|record| record.seed != Some(own) && is_begun(record));
        let passed = self.pages.iter().filter(|page| page.seed != own);
        begun.map(|record| &*record.lab).chain(passed.map(|page| &*page.lab)).collect()
    }

    /// Returns true if a record of the step was changed after it was written.
    pub fn is_edited(&self, lab: &str, step: &str) -> bool {
        self.broken.iter().any(|title| title.lab == lab && title.step == step)
    }

    /// Returns the record of a step, if the step was passed.
    pub fn page(&self, lab: &str, step: &str) -> Option<&Page> {
        self.pages.iter().find(|page| (page.lab.as_str(), page.step.as_str()) == (lab, step))
    }
}
