//! Reads a class roster, as a registrar or a course platform exports it.
//!
//! The file is CSV (with commas, semicolons or tabs) or an Excel workbook. The header row is found
//! by its headings, so title rows above it and other columns are ignored.

use std::collections::{BTreeMap, HashMap};
use std::io::{Cursor, Read};
use std::path::Path;

use calamine::{Data, Reader, Xls, Xlsx};

use super::grade::{Doubt, Grade};
use super::one_line;
use crate::files::{read_limited, text, typed};
use crate::i18n::Message;
use crate::lab::progress::tidy_number;

/// The size limit of a roster file, in bytes.
const LIMIT: u64 = 8 << 20;
/// The size limit of a workbook once it is unpacked, in bytes.
const UNPACKED_LIMIT: u64 = 64 << 20;

/// The headings that can label the student number column, best first, in the form that [`heading`]
/// returns.
const NUMBER: &[&str] = &[
    "学号",
    "学生学号",
    "学号工号",
    "学工号",
    "學號",
    "studentnumber",
    "studentno",
    "idnumber",
    "sisuserid",
    "studentid",
    "matriculationnumber",
    "number",
    "sisloginid",
    "username",
    "用户名",
    "id",
];
const NAME: &[&str] = &["姓名", "学生姓名", "name", "fullname", "studentname", "student"];
const FIRST_NAME: &[&str] = &["firstname", "givenname", "名", "名字"];
const LAST_NAME: &[&str] = &["lastname", "surname", "familyname", "姓", "姓氏"];

/// One student on the roster.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Enrolled {
    pub number: String,
    pub name: String,
    /// Canvas's `ID`, `SIS User ID`, `SIS Login ID` and `Section`, if the roster came from Canvas.
    pub canvas: Option<[String; 4]>,
}

#[derive(Debug, Default)]
pub(crate) struct Roster {
    pub students: Vec<Enrolled>,
    /// Messages about a guessed encoding and skipped rows.
    pub notices: Vec<Message>,
    /// Indexes into `students`, by normalised number.
    by_number: HashMap<String, usize>,
}

/// The cells of a table by line number and column. It is sparse, because a workbook can have a
/// cell in its millionth row.
type Rows = BTreeMap<u64, BTreeMap<usize, String>>;

impl Roster {
    pub fn read(path: &Path) -> Result<Self, Message> {
        let bytes = read_limited(path, LIMIT).map_err(|error| error.message())?;
        let in_file =
            |why| Message::new("roster-in-file").with("path", path.display()).nested("why", why);
        let (tables, notice) = if bytes.starts_with(b"PK\x03\x04") {
            (xlsx_sheets(&bytes).map_err(in_file)?, None)
        } else if bytes.starts_with(b"\xd0\xcf\x11\xe0") {
            (xls_sheets(&bytes).map_err(in_file)?, None)
        } else {
            let decoded = text::decode(&bytes).ok_or_else(|| in_file(unreadable("not text")))?;
            (
                b",;\t".map(|delimiter| csv_rows(&decoded.text, delimiter)).into(),
                decoded.notice(path),
            )
        };
        let mut roster = Self::default();
        // Use every sheet that has a header, because registrars put each class on its own sheet. A
        // CSV file is parsed once for each delimiter, and only the right delimiter yields a header
        // with several columns.
        let found = tables.iter().filter_map(|rows| Some((rows, Columns::find(rows)?)));
        let mut found: Vec<_> = found.collect();
        found.dedup_by(|a, b| a.0 == b.0);
        for (rows, columns) in &found {
            roster.add(rows, columns).map_err(in_file)?;
        }
        if roster.students.is_empty() {
            return Err(in_file(Message::new(if found.is_empty() {
                "roster-no-header"
            } else {
                "roster-empty"
            })));
        }
        roster.notices = notice.into_iter().chain(roster.notices.drain(..).map(in_file)).collect();
        Ok(roster)
    }

    fn add(&mut self, rows: &Rows, columns: &Columns) -> Result<(), Message> {
        for (line, row) in rows.range(columns.line + 1..) {
            let cell = |column: Option<usize>| {
                column
                    .and_then(|column| row.get(&column))
                    .map_or(String::new(), |cell| unquoted(cell))
            };
            let (written, name) = (cell(Some(columns.number)), columns.name(&cell));
            let number = tidy_number(&written);
            let number = number.strip_suffix(".0").unwrap_or(&number).to_owned();
            let about = |id: &str| Message::new(id).with("line", line).with("number", &written);
            if written.contains(['\n', '\r']) {
                return Err(about("roster-open-quote"));
            }
            if is_rounded(&number) {
                return Err(about("roster-rounded"));
            }
            let is_number = number.contains(|c: char| c.is_ascii_digit())
                && number.chars().all(|c| c.is_ascii_alphanumeric() || "-_/.@".contains(c));
            if !is_number {
                // Canvas adds a row of points and a test student, and page headers get repeated.
                let is_filler = ["", "Points Possible", "Student, Test"].contains(&&*name)
                    || NUMBER.contains(&&*heading(&written));
                self.notices
                    .extend((!is_filler).then(|| about("roster-no-number").with("name", &name)));
                continue;
            }
            let next = self.students.len();
            let index = *self.by_number.entry(typed::identifier(&number)).or_insert(next);
            match self.students.get(index) {
                None => {
                    let canvas = columns.canvas.map(|columns| columns.map(cell));
                    self.students.push(Enrolled { number, name, canvas });
                }
                Some(other) if other.name == name => {}
                Some(other) => {
                    return Err(about("roster-twice")
                        .with("name", &name)
                        .with("other", &other.name));
                }
            }
        }
        Ok(())
    }

    /// Returns the index of the student with this number. If no number is the same, leading zeros
    /// are ignored, because spreadsheets drop them and students omit them. That must leave exactly
    /// one student.
    fn index(&self, number: &str) -> Option<usize> {
        let number = typed::identifier(number);
        self.by_number.get(&number).copied().or_else(|| {
            let digits = number.trim_start_matches('0');
            let mut similar =
                self.by_number.iter().filter(|(other, _)| other.trim_start_matches('0') == digits);
            similar.next().filter(|_| similar.next().is_none()).map(|(_, index)| *index)
        })
    }

    pub fn find(&self, number: &str) -> Option<&Enrolled> {
        self.index(number).map(|index| &self.students[index])
    }

    /// Flags submissions from students who are not on the roster, and adds a row for each student
    /// who submitted nothing.
    pub fn complete(&self, grades: &mut Vec<Grade>) {
        let mut submitted = vec![false; self.students.len()];
        for grade in grades.iter_mut().filter(|grade| !grade.number.is_empty()) {
            match self.index(&grade.number) {
                Some(index) => submitted[index] = true,
                None => grade.doubts.push(Doubt::NotOnRoster),
            }
            grade.doubts.sort();
        }
        let absent = self.students.iter().zip(submitted).filter(|(_, submitted)| !submitted);
        let (out_of, to_explain) =
            grades.first().map_or((0.0, 0), |one| (one.out_of, one.to_explain));
        grades.extend(absent.map(|(student, _)| Grade {
            schema: 1,
            number: student.number.clone(),
            name: student.name.clone(),
            out_of,
            to_explain,
            doubts: vec![Doubt::Missing],
            ..Grade::default()
        }));
        grades.sort_by_cached_key(Grade::sort_key);
    }
}

/// The header row of a table, and the columns that it names.
struct Columns {
    line: u64,
    number: usize,
    name: Option<usize>,
    first_name: Option<usize>,
    last_name: Option<usize>,
    canvas: Option<[Option<usize>; 4]>,
}

impl Columns {
    fn find(rows: &Rows) -> Option<Self> {
        rows.iter().find_map(|(line, row)| {
            // A row that was split at the wrong delimiter is one long cell.
            let is_unsplit = |cell: &String| row.len() == 1 && cell.contains([',', ';', '\t']);
            let cells = row.iter().filter(|(_, cell)| !is_unsplit(cell));
            let headings: Vec<_> = cells.map(|(column, cell)| (*column, heading(cell))).collect();
            let column = |name: &&str| headings.iter().find(|(_, it)| it == name).map(|it| it.0);
            let first = |names: &[&str]| names.iter().find_map(column);
            // Platforms export columns that the school does not fill in.
            let is_filled =
                |column: &usize| rows.range(line + 1..).any(|(_, row)| row.contains_key(column));
            let canvas = ["id", "sisuserid", "sisloginid", "section"].each_ref().map(column);
            Some(Self {
                line: *line,
                number: NUMBER
                    .iter()
                    .filter_map(column)
                    .find(is_filled)
                    .or_else(|| first(NUMBER))?,
                name: first(NAME),
                first_name: first(FIRST_NAME),
                last_name: first(LAST_NAME),
                canvas: (canvas[0].is_some() && canvas[3].is_some() && canvas[2].is_some())
                    .then_some(canvas),
            })
        })
    }

    fn name(&self, cell: &impl Fn(Option<usize>) -> String) -> String {
        let (first, last) = (cell(self.first_name), cell(self.last_name));
        let is_chinese = |name: &str| name.starts_with(|c| ('\u{4e00}'..='\u{9fff}').contains(&c));
        let name = match self.name {
            Some(_) => cell(self.name),
            None if is_chinese(&last) => last + &first,
            None => format!("{first} {last}"),
        };
        one_line(&name).split_whitespace().collect::<Vec<_>>().join(" ")
    }
}

/// Normalises a heading to its letters and digits, without a remark in parentheses.
fn heading(cell: &str) -> String {
    let cell = typed::identifier(cell);
    cell.split('(').next().unwrap_or_default().chars().filter(|c| c.is_alphanumeric()).collect()
}

/// Removes the wrappers that spreadsheets use to keep a number as text: `="00123"` and `'00123`.
fn unquoted(cell: &str) -> String {
    let formula = cell.strip_prefix('=').and_then(|rest| rest.strip_prefix('"')?.strip_suffix('"'));
    formula.unwrap_or_else(|| cell.trim_matches(['"', '\''])).trim().into()
}

/// Returns true for a number that a spreadsheet has rounded, such as `2.023E+17`.
fn is_rounded(number: &str) -> bool {
    number.to_lowercase().contains("e+") && number.replace(',', ".").parse::<f64>().is_ok()
}

fn unreadable(why: impl std::fmt::Display) -> Message {
    Message::new("roster-unreadable").with("why", why)
}

fn insert(rows: &mut Rows, line: u64, column: usize, cell: &str) {
    if !cell.trim().is_empty() {
        rows.entry(line).or_default().insert(column, cell.trim().into());
    }
}

fn csv_rows(text: &str, delimiter: u8) -> Rows {
    let mut builder = csv::ReaderBuilder::new();
    let reader =
        builder.has_headers(false).flexible(true).delimiter(delimiter).from_reader(text.as_bytes());
    let mut rows = Rows::new();
    for record in reader.into_records().flatten() {
        let line = record.position().map_or(0, csv::Position::line);
        record.iter().enumerate().for_each(|(column, cell)| insert(&mut rows, line, column, cell));
    }
    rows
}

fn cell_text(data: &Data) -> String {
    match data {
        // A workbook stores only 15 digits of a number, so a longer number is reported as rounded.
        Data::Float(number) if *number >= 1e15 => format!("{number:E}").replace('E', "E+"),
        data => data.to_string(),
    }
}

fn xlsx_sheets(bytes: &[u8]) -> Result<Vec<Rows>, Message> {
    // An archive can declare false sizes, so measure the real ones.
    let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).map_err(unreadable)?;
    let mut left = UNPACKED_LIMIT;
    for index in 0..archive.len() {
        let mut entry = archive.by_index(index).map_err(unreadable)?.take(left);
        left -= std::io::copy(&mut entry, &mut std::io::sink()).map_err(unreadable)?;
        if left == 0 {
            return Err(
                Message::new("roster-too-large").with("limit", crate::i18n::size(UNPACKED_LIMIT))
            );
        }
    }
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(unreadable)?;
    let mut sheets = Vec::new();
    for name in workbook.sheet_names() {
        // A chart is a sheet without cells.
        let Ok(mut cells) = workbook.worksheet_cells_reader(&name) else { continue };
        let mut rows = Rows::new();
        while let Some(cell) = cells.next_cell().map_err(unreadable)? {
            let ((row, column), data) = (cell.get_position(), cell.get_value().clone().into());
            insert(&mut rows, u64::from(row) + 1, column as usize, &cell_text(&data));
        }
        sheets.push(rows);
    }
    Ok(sheets)
}

fn xls_sheets(bytes: &[u8]) -> Result<Vec<Rows>, Message> {
    let mut workbook = Xls::new(Cursor::new(bytes)).map_err(unreadable)?;
    let sheet = |(_, range): (String, calamine::Range<Data>)| {
        let first_line = range.start().map_or(0, |(row, _)| u64::from(row)) + 1;
        let mut rows = Rows::new();
        for (row, column, data) in range.used_cells() {
            insert(&mut rows, first_line + row as u64, column, &cell_text(data));
        }
        rows
    };
    Ok(workbook.worksheets().into_iter().map(sheet).collect())
}
