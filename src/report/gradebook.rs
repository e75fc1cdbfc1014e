//! Gradebook exports: CSV files that Canvas and Moodle import unchanged, and an Excel workbook.

use std::collections::HashSet;

use rust_xlsxwriter::{Format, Workbook, XlsxError};

use super::grade::{Doubt, Grade};
use super::grade_formats::{Cell, csv_row, sheet};
use super::one_line;
use super::roster::{Enrolled, Roster};
use crate::files::typed;
use crate::i18n::{Message, Texts};
use crate::lab::Course;

/// The largest number of UTF-16 code units in one cell of a workbook.
const CELL_LIMIT: usize = 32_767;

/// A CSV file for a platform.
pub(crate) struct Export<'a> {
    pub csv: String,
    /// The submissions that are not in the file.
    pub left_out: Vec<&'a Grade>,
    /// A notice for each student whose number has other leading zeros on the roster.
    pub notices: Vec<Message>,
}

/// Returns the rows that can be imported, and an export without text that lists the other grades.
///
/// A row needs points and a number that the platform knows: Moodle aborts the whole import at an
/// unknown or empty number. Blank rows are omitted too, because they would erase existing grades.
/// The roster's spelling of a number is used, because the roster comes from the platform.
fn importable<'a>(
    grades: &'a [Grade],
    roster: Option<&Roster>,
) -> (Vec<(Enrolled, String)>, Export<'a>) {
    let mut notices = Vec::new();
    let (mut rows, mut left_out, mut seen) = (Vec::new(), Vec::new(), HashSet::new());
    for grade in grades.iter().filter(|grade| !grade.doubts.contains(&Doubt::Missing)) {
        let own =
            Enrolled { number: grade.number.clone(), name: one_line(&grade.name), canvas: None };
        let student = roster.map_or(Some(own), |roster| roster.find(&grade.number).cloned());
        match student.zip(grade.points) {
            Some((student, points)) if seen.insert(typed::identifier(&student.number)) => {
                // The roster may be the one that is wrong, if a spreadsheet dropped its zeros.
                if typed::identifier(&student.number) != typed::identifier(&grade.number) {
                    let notice =
                        Message::new("grade-roster-zeros").with("who", one_line(&grade.who()));
                    notices.push(notice.with("number", &student.number));
                }
                rows.push((student, points.to_string()));
            }
            _ => left_out.push(grade),
        }
    }
    (rows, Export { csv: String::new(), left_out, notices })
}

fn row<const N: usize>(cells: [&str; N]) -> String {
    csv_row(cells.into_iter().map(one_line))
}

/// Formats a file for Canvas's gradebook import.
///
/// Canvas requires the first five columns in this order. Canvas looks a student up by `ID` first,
/// then by `SIS User ID`, `SIS Login ID` and name. It looks an assignment up by its title.
pub(crate) fn canvas<'a>(
    grades: &'a [Grade],
    roster: Option<&Roster>,
    assignment: &str,
    out_of: f64,
) -> Export<'a> {
    let (rows, export) = importable(grades, roster);
    let mut csv = row(["Student", "ID", "SIS User ID", "SIS Login ID", "Section", assignment]);
    csv += &row(["Points Possible", "", "", "", "", &out_of.to_string()]);
    for (Enrolled { number, name, canvas }, points) in rows {
        let [id, user, login, section] =
            canvas.unwrap_or_else(|| [String::new(), number.clone(), number, String::new()]);
        csv += &row([&name, &id, &user, &login, &section, &points]);
    }
    Export { csv, ..export }
}

/// Formats a file for Moodle's CSV grade import, in which the teacher maps `ID number` to the user.
pub(crate) fn moodle<'a>(
    grades: &'a [Grade],
    roster: Option<&Roster>,
    assignment: &str,
) -> Export<'a> {
    let (rows, export) = importable(grades, roster);
    let mut csv = row(["ID number", "Full name", assignment]);
    for (student, points) in rows {
        csv += &row([&student.number, &student.name, &points]);
    }
    Export { csv, ..export }
}

/// Returns a workbook with the columns of the CSV export. Student numbers are stored as text, so
/// leading zeros and long numbers survive, and no cell is a formula.
pub(crate) fn xlsx(grades: &[Grade], course: &Course, texts: &Texts) -> Result<Vec<u8>, XlsxError> {
    let mut workbook = Workbook::new();
    let worksheet = workbook.add_worksheet().set_name("grades")?.set_freeze_panes(1, 2)?;
    let (heading, as_text) = (Format::new().set_bold(), Format::new().set_num_format("@"));
    for (row, cells) in (0..).zip(sheet(grades, course, texts)) {
        for (column, cell) in (0..).zip(cells) {
            match cell {
                Cell::Points(None) => {}
                Cell::Points(Some(points)) => {
                    worksheet.write_number(row, column, points)?;
                }
                Cell::Text(text) => {
                    // Excel shows "####" instead of a long value if the cell has the text format.
                    let format = match (row, column) {
                        (0, _) => &heading,
                        (_, 0) => &as_text,
                        _ => &Format::new(),
                    };
                    worksheet.write_string_with_format(row, column, fit_cell(&text), format)?;
                }
            }
            if row == 0 {
                worksheet.set_column_width(column, 22)?;
            }
        }
    }
    workbook.save_to_buffer()
}

/// Shortens a text to what a cell can hold, and marks the cut.
fn fit_cell(text: &str) -> String {
    let mut length = 0;
    let is_beyond = |(_, c): &(usize, char)| {
        length += c.len_utf16();
        length >= CELL_LIMIT
    };
    text.char_indices()
        .find(is_beyond)
        .map_or_else(|| text.into(), |(at, _)| format!("{}…", &text[..at]))
}
