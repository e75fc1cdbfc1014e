//! Runs the screen on a pseudo-terminal and reads it. All knowledge of the screen's layout is in
//! this file.

use std::num::NonZeroU16;
use std::path::Path;
use std::sync::mpsc::{Receiver, channel};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use crate::lab::Lang;
use crate::lab::session::QuestionLine;
use crate::tui::digits;
use crate::tui::pty::{Output, Pty};

/// The screen counts as idle after `STILL` has passed without output. An animated screen is never
/// idle, so it is read after `GLANCE`.
const STILL: Duration = Duration::from_millis(100);
const GLANCE: Duration = Duration::from_millis(300);
/// The left margin of the guide when it is next to the diagram.
const MARGIN: u16 = 2;
/// The columns at which the gap between the guide and the diagram can be.
const GAP: std::ops::RangeInclusive<u16> = 46..=86;

/// The program on a terminal.
pub struct Glass {
    pty: Pty,
    out: Receiver<Vec<u8>>,
    parser: vt100::Parser,
}

impl Glass {
    /// Starts the program with its own state directory.
    pub fn open(
        state: &Path,
        labs: Option<&Path>,
        lang: Lang,
        (columns, rows): (u16, u16),
    ) -> Result<Self, String> {
        let set = |name: &str, path: &Path| [name.as_ref(), path.as_os_str()].join("=".as_ref());
        let locale = if lang == Lang::ZhCn { "LC_ALL=zh_CN.UTF-8" } else { "LC_ALL=C.UTF-8" };
        let exe = std::env::current_exe().map_err(|e| e.to_string())?;
        let mut argv = vec!["env".into(), set("XDG_STATE_HOME", state), locale.into()];
        argv.push(set(crate::cli::raft::lab::FOLDER, &state.join("raft-node")));
        argv.extend(labs.map(|folder| set("TERRARIUM_LABS", folder)));
        argv.push(exe.into());
        let (say, out) = channel();
        let pty = Pty::start(argv, (columns, rows), move |output| match output {
            Output::Wrote(bytes) => say.send(bytes).is_ok(),
            Output::Ended => false,
        })?;
        let size = |n| NonZeroU16::new(n).unwrap_or(NonZeroU16::MIN);
        Ok(Self { pty, out, parser: vt100::Parser::new(size(rows), size(columns), 0) })
    }

    /// Presses keys.
    pub fn types(&self, keys: &str) {
        self.pty.write(keys.into());
    }

    /// Presses Esc and then a menu key.
    pub fn menu(&mut self, key: &str) {
        self.types("\x1b");
        self.look();
        self.types(key);
    }

    /// Ends the program with SIGKILL.
    pub fn kill(&self) {
        let process =
            self.pty.process().and_then(|pid| i32::try_from(pid).ok()).filter(|pid| *pid > 1);
        process.into_iter().for_each(|pid| {
            let _ = kill(Pid::from_raw(pid), Signal::SIGKILL);
        });
    }

    /// Resizes the terminal.
    pub fn resize(&mut self, columns: u16, rows: u16) {
        if let (Some(c), Some(r)) = (NonZeroU16::new(columns), NonZeroU16::new(rows)) {
            self.parser.screen_mut().set_size(r, c);
            self.pty.resize(columns, rows);
        }
    }

    /// Reads output until the screen is idle.
    pub fn look(&mut self) {
        let glance = Instant::now() + GLANCE;
        while let Ok(bytes) = self.out.recv_timeout(STILL) {
            self.parser.process(&bytes);
            if Instant::now() > glance {
                return;
            }
        }
    }

    fn size(&self) -> (u16, u16) {
        let (rows, columns) = self.parser.screen().size();
        (columns.get(), rows.get())
    }

    /// Returns the characters of a row in these columns.
    fn row(&self, y: u16, columns: std::ops::Range<u16>) -> String {
        let cells = columns
            .filter_map(|x| self.parser.screen().cell(y, x))
            .filter(|c| !c.is_wide_continuation());
        cells.map(|cell| if cell.has_contents() { cell.contents() } else { " " }).collect()
    }

    /// Returns the whole screen.
    pub fn contents(&self) -> String {
        let (columns, rows) = self.size();
        (0..rows).map(|y| self.row(y, 0..columns).trim_end().to_owned() + "\n").collect()
    }

    /// Returns the last row, which shows the verdict and the active keys.
    pub fn last_row(&self) -> String {
        let (columns, rows) = self.size();
        self.row(rows - 1, 0..columns).trim().into()
    }

    /// Returns the number of rows from the selected lab down to the lab with this title.
    pub fn below(&self, title: &str) -> Option<isize> {
        let contents = self.contents();
        let row =
            |start: &str| contents.lines().position(|line| line.trim_start().starts_with(start));
        let wanted = row(title).or_else(|| row(&format!("▸ {title}")))?;
        Some(wanted.cast_signed() - row("▸ ")?.cast_signed())
    }

    /// Returns the rows of the guide. If the guide is next to the diagram, the rows start at column
    /// `left`.
    fn guide(&self, left: u16) -> Vec<String> {
        let (columns, rows) = self.size();
        let cell = |x| self.parser.screen().cell(1, x);
        let background = cell(0).map(vt100::Cell::bgcolor);
        let is_gap = |x: &u16| {
            cell(*x).is_some_and(|it| it.contents() == "╎" || Some(it.bgcolor()) != background)
        };
        let gap = GAP.into_iter().find(is_gap).unwrap_or(*GAP.start());
        (1..rows)
            .map(|y| self.row(y, if columns < 120 { 0..columns } else { left..gap - 1 }))
            .collect()
    }

    /// Returns true if the whole question is visible, with a digit before each option.
    pub fn asks(&self, question: &QuestionLine) -> bool {
        // An option whose text is its own digit is shown only once.
        let rest = |text: &'_ str, digit| {
            text.strip_prefix(digit)
                .filter(|rest| !rest.starts_with(char::is_numeric))
                .map(str::to_owned)
        };
        let choice = |((_, text), digit): (&(String, String), char)| {
            format!("{digit}{}", rest(text, digit).unwrap_or_else(|| text.clone()))
        };
        let choices = question.choices.iter().zip(digits(question)).map(choice);
        // A wrong answer is marked with a cross between the question and its options.
        let guide = squeezed(&self.guide(MARGIN).concat()).replace('✗', "");
        let choices = squeezed(&choices.collect::<String>());
        guide
            .split_once(&squeezed(&question.ask))
            .is_some_and(|(_, below)| below.contains(&choices))
    }

    /// Returns the suggestion that Tab would accept.
    pub fn offer(&self) -> Option<String> {
        self.grey().filter(|_| self.last_row().split_whitespace().any(|word| word == "Tab"))
    }

    /// Returns the grey text in the prompt.
    pub fn grey(&self) -> Option<String> {
        let ((columns, rows), (y, x)) = (self.size(), self.parser.screen().cursor_position());
        if self.parser.screen().hide_cursor() {
            return None;
        }
        let shell = if columns < 120 { columns } else { 80 + (columns - 120) / 2 };
        let below = (y + 1..rows - 1).map(|y| self.row(y, 0..shell));
        let grey = self.row(y, x..shell) + &below.collect::<String>();
        grey.split("  ").next().map(str::to_owned).filter(|offer| !offer.trim().is_empty())
    }

    /// Returns the next command as the guide displays it, if it is visible.
    pub fn command(&self) -> Option<String> {
        let guide = self.guide(MARGIN);
        let first = guide.iter().position(|row| row.starts_with(" ▸ "))?;
        let mut line = guide[first].strip_prefix(" ▸ ")?.to_owned();
        // A row that continues a word has no margin.
        let mut rows = self.guide(0).into_iter().skip(first + 1);
        loop {
            line.truncate(line.trim_end().trim_end_matches(" Tab").trim_end().len());
            if !line.ends_with('\\') {
                return Some(line);
            }
            let next = rows.next().filter(|row| !row.trim_start().starts_with("PgDn "))?;
            line = format!("{line}\r{next}");
        }
    }
}

/// Removes whitespace and Markdown marks, so that line breaks do not affect a comparison.
fn squeezed(text: &str) -> String {
    text.chars().filter(|c| !c.is_whitespace() && !matches!(c, '`' | '*')).collect()
}
