//! Prints tables in exactly the format of LXC's commands.

use unicode_width::UnicodeWidthStr;

/// Formats a table. Each column is as wide as its widest cell, and every cell, including the last,
/// is followed by one space.
pub fn table(header: &[&str], rows: &[Vec<String>]) -> String {
    let header = header.iter().map(|h| (*h).to_string()).collect::<Vec<_>>();
    let lines: Vec<&Vec<String>> = std::iter::once(&header).chain(rows).collect();
    let width = |column: usize| lines.iter().map(|l| l[column].width()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..header.len()).map(width).collect();
    let cell =
        |(cell, width): (&String, &usize)| cell.clone() + &" ".repeat(width + 1 - cell.width());
    let shown = |line: &Vec<String>| line.iter().zip(&widths).map(cell).collect::<String>();
    lines.into_iter().map(|l| shown(l) + "\n").collect()
}
