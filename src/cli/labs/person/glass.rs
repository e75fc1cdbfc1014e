//! The real screen on a terminal of our own, and what a person reads there. All that must know how the screen looks is in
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

/// When nothing came for so long, the screen stands still; a picture that always moves is looked at now and then.
const STILL: Duration = Duration::from_millis(100);
const GLANCE: Duration = Duration::from_millis(300);
/// Columns of the guide's text where it stands beside the picture.
const GUIDE: std::ops::Range<u16> = 2..45;

/// The program on a terminal.
pub struct Glass {
    pty: Pty,
    out: Receiver<Vec<u8>>,
    parser: vt100::Parser,
}

impl Glass {
    /// Starts the program as a person does, with a state directory of its own.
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

    /// Esc, and a key for the screen.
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

    /// Gives the terminal another size.
    pub fn resize(&mut self, columns: u16, rows: u16) {
        if let (Some(c), Some(r)) = (NonZeroU16::new(columns), NonZeroU16::new(rows)) {
            self.parser.screen_mut().set_size(r, c);
            self.pty.resize(columns, rows);
        }
    }

    /// Looks until the screen stands still.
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

    /// A row's characters in these columns.
    fn row(&self, y: u16, columns: std::ops::Range<u16>) -> String {
        let cells = columns
            .filter_map(|x| self.parser.screen().cell(y, x))
            .filter(|c| !c.is_wide_continuation());
        cells.map(|cell| if cell.has_contents() { cell.contents() } else { " " }).collect()
    }

    /// All of it.
    pub fn contents(&self) -> String {
        let (columns, rows) = self.size();
        (0..rows).map(|y| self.row(y, 0..columns).trim_end().to_owned() + "\n").collect()
    }

    /// The last row: a verdict, and what the keys do now.
    pub fn last_row(&self) -> String {
        let (columns, rows) = self.size();
        self.row(rows - 1, 0..columns).trim().into()
    }

    /// How far below the chosen lab this one stands in the list.
    pub fn below(&self, title: &str) -> Option<isize> {
        let contents = self.contents();
        let row =
            |start: &str| contents.lines().position(|line| line.trim_start().starts_with(start));
        let wanted = row(title).or_else(|| row(&format!("▸ {title}")))?;
        Some(wanted.cast_signed() - row("▸ ")?.cast_signed())
    }

    /// The rows of the guide.
    fn guide(&self) -> Vec<String> {
        let (columns, rows) = self.size();
        (1..rows).map(|y| self.row(y, if columns < 120 { 0..columns } else { GUIDE })).collect()
    }

    /// Whether the question stands there whole, with a digit before each choice.
    pub fn asks(&self, question: &QuestionLine) -> bool {
        // A number that is its own digit stands there once.
        let rest = |text: &'_ str, digit| {
            text.strip_prefix(digit)
                .filter(|rest| !rest.starts_with(char::is_numeric))
                .map(str::to_owned)
        };
        let choice = |((_, text), digit): (&(String, String), char)| {
            format!("{digit}{}", rest(text, digit).unwrap_or_else(|| text.clone()))
        };
        let choices = question.choices.iter().zip(digits(question)).map(choice);
        // Between the two may stand that the last answer was wrong, which bears a cross.
        let guide = squeezed(&self.guide().concat()).replace('✗', "");
        let choices = squeezed(&choices.collect::<String>());
        guide
            .split_once(&squeezed(&question.ask))
            .is_some_and(|(_, below)| below.contains(&choices))
    }

    /// What Tab would take.
    pub fn offer(&self) -> Option<String> {
        self.grey().filter(|_| self.last_row().split_whitespace().any(|word| word == "Tab"))
    }

    /// The grey text in the prompt.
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

    /// The next command as the guide displays it, row for row, if it is in sight.
    pub fn command(&self) -> Option<String> {
        let guide = self.guide();
        let mut rows = guide.iter().skip_while(|row| !row.starts_with(" ▸ "));
        let mut line = rows.next()?.strip_prefix(" ▸ ")?.to_owned();
        loop {
            line.truncate(line.trim_end().trim_end_matches(" Tab").trim_end().len());
            if !line.ends_with('\\') {
                return Some(line);
            }
            let next = rows.next().filter(|row| !row.starts_with("PgDn "))?;
            line = format!("{line}\r{next}");
        }
    }
}

/// Without blanks and Markdown's marks: where a text breaks does not matter.
fn squeezed(text: &str) -> String {
    text.chars().filter(|c| !c.is_whitespace() && !matches!(c, '`' | '*')).collect()
}
