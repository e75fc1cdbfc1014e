//! Controls the user's terminal, and restores it on exit, panic, signal and suspend.

use std::io::{self, Write, stdout};
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};

use crossterm::cursor::{Hide, Show};
use crossterm::event::{
    DisableBracketedPaste, EnableBracketedPaste, KeyCode, KeyEvent, KeyModifiers,
};
use crossterm::style::Print;
use crossterm::terminal::{
    self, BeginSynchronizedUpdate, Clear, ClearType, EndSynchronizedUpdate, EnterAlternateScreen,
    LeaveAlternateScreen,
};
use crossterm::{execute, queue};
use nix::sys::signal::{SaFlags, SigAction, SigHandler, SigSet, Signal, kill, sigaction};
use nix::unistd::Pid;
use ratatui::backend::CrosstermBackend;
use ratatui::buffer::Buffer;
use ratatui::style::Modifier;
use ratatui::{Frame, Terminal};

use super::asciicast::Out;
use super::width::columns;

/// Whether the terminal is currently in raw mode on the alternate screen.
static TAKEN: AtomicBool = AtomicBool::new(false);

/// The terminal while the screen controls it. Dropping this restores it.
pub struct Screen {
    /// The drawing surface.
    pub terminal: Terminal<CrosstermBackend<Out>>,
    /// The output stream, which may also be recorded.
    pub out: Out,
}

impl Screen {
    /// Takes control of the terminal and installs a panic hook. A panic on this thread restores the
    /// terminal before printing. A panic on another thread is passed to `on_panic`, because
    /// printing it would corrupt the screen.
    pub fn take(out: Out, on_panic: impl Fn(String) + Send + Sync + 'static) -> io::Result<Self> {
        let (main, before) = (std::thread::current().id(), std::panic::take_hook());
        std::panic::set_hook(Box::new(move |panic| {
            if std::thread::current().id() == main {
                give_back();
                before(panic);
            } else {
                on_panic(panic.to_string().replace('\n', " "));
            }
        }));
        take()?;
        Ok(Self { terminal: Terminal::new(CrosstermBackend::new(out.clone()))?, out })
    }

    /// Draws a frame with the cursor hidden, as one synchronised update if the terminal supports
    /// that.
    pub fn draw(&mut self, view: impl FnOnce(&mut Frame<'_>)) -> io::Result<()> {
        queue!(self.out, BeginSynchronizedUpdate, Hide)?;
        self.terminal.draw(|frame| {
            view(frame);
            mark_halves(frame.buffer_mut());
        })?;
        execute!(self.out, EndSynchronizedUpdate)
    }

    /// Restores the terminal, stops the process group as Ctrl-Z would, and takes the terminal again
    /// after `fg`.
    pub fn suspend(&mut self) -> io::Result<()> {
        self.lend(stop_group)
    }

    /// Restores the terminal to its normal state while the `to` callback runs.
    pub fn lend(&mut self, to: impl FnOnce()) -> io::Result<()> {
        give_back();
        to();
        self.retake()
    }

    /// Takes the terminal again, whatever state it is in, and forces a full redraw.
    pub fn retake(&mut self) -> io::Result<()> {
        TAKEN.store(false, SeqCst);
        take()?;
        self.forget()
    }

    /// Forces the next frame to be drawn in full. Ratatui's `clear` cannot be used: it queries the
    /// cursor position and would compete with the event loop for the reply.
    pub fn forget(&mut self) -> io::Result<()> {
        execute!(self.out, Clear(ClearType::All))?;
        self.terminal = Terminal::new(CrosstermBackend::new(self.out.clone()))?;
        Ok(())
    }
}

/// Marks the second cell of each wide character, so that ratatui always sees that cell as changed
/// and redraws it when the character is replaced. This is needed because a terminal clears both
/// cells of a wide character when one is overwritten, and ratatui does not account for that.
fn mark_halves(buffer: &mut Buffer) {
    for i in 1..buffer.content.len() {
        let before = buffer.content[i - 1].symbol();
        if before.len() > 1 && columns(before) > 1 {
            buffer.content[i].modifier = Modifier::HIDDEN;
        }
    }
}

impl Drop for Screen {
    fn drop(&mut self) {
        give_back();
    }
}

/// Queries the terminal's background colour (OSC 11).
const QUERY_BACKGROUND: &str = "\x1b]11;?\x1b\\";

/// Parses the terminal's reply to `QUERY_BACKGROUND`. The reply arrives as key presses (Alt-],
/// `11;rgb:ffff/ffff/ffff`, Alt-\) and may be late or missing, so the screen never waits for it.
#[derive(Debug, Default)]
pub struct Answer {
    heard: Option<String>,
}

/// The meaning of a key, as determined by [`Answer`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Heard {
    /// A key that the user pressed.
    Key,
    /// A part of the reply.
    Part,
    /// The end of the reply, and whether the background is light.
    Light(bool),
}

impl Answer {
    /// Classifies the next key.
    pub fn hear(&mut self, key: KeyEvent) -> Heard {
        let alt = key.modifiers.contains(KeyModifiers::ALT);
        let control = key.modifiers.contains(KeyModifiers::CONTROL);
        match (self.heard.as_mut(), key.code) {
            (_, KeyCode::Char(']')) if alt => self.heard = Some(String::new()),
            (Some(_), KeyCode::Char('\\')) if alt => return self.end(),
            (Some(_), KeyCode::Char('g')) if control => return self.end(),
            (Some(heard), KeyCode::Char(c)) if "0123456789abcdefABCDEF;rg:/".contains(c) => {
                heard.push(c)
            }
            _ => {
                self.heard = None;
                return Heard::Key;
            }
        }
        Heard::Part
    }

    fn end(&mut self) -> Heard {
        let heard = self.heard.take().unwrap_or_default();
        let part = |hex: &str| {
            let most = 16f64.powi(i32::try_from(hex.len()).unwrap_or(1)) - 1.0;
            u16::from_str_radix(hex, 16).map(|n| f64::from(n) / most)
        };
        let parts: Result<Vec<f64>, _> =
            heard.trim_start_matches("11;rgb:").split('/').map(part).collect();
        match parts.as_deref() {
            Ok([r, g, b]) => Heard::Light(0.2126 * r + 0.7152 * g + 0.0722 * b > 0.5),
            _ => Heard::Part,
        }
    }
}

fn take() -> io::Result<()> {
    if !TAKEN.swap(true, SeqCst) {
        terminal::enable_raw_mode()?;
        execute!(stdout(), EnterAlternateScreen, EnableBracketedPaste, Print(QUERY_BACKGROUND))?;
    }
    Ok(())
}

/// Restores the terminal if the screen still controls it. Errors are ignored, because the terminal
/// may be gone.
pub fn give_back() {
    if TAKEN.swap(false, SeqCst) {
        let _ = queue!(stdout(), DisableBracketedPaste, LeaveAlternateScreen, Show);
        let _ = stdout().flush();
        let _ = terminal::disable_raw_mode();
    }
}

/// Stops the whole process group, as Ctrl-Z does, because the parent shell waits for every process
/// in the group. Returns when the group is continued, or immediately if the group is orphaned.
fn stop_group() {
    let default = SigAction::new(SigHandler::SigDfl, SaFlags::empty(), SigSet::empty());
    // SAFETY: the default action and the action that was there before are both valid.
    let before = unsafe { sigaction(Signal::SIGTSTP, &default) };
    let _ = kill(Pid::from_raw(0), Signal::SIGTSTP);
    if let Ok(before) = before {
        // SAFETY: as above.
        let _ = unsafe { sigaction(Signal::SIGTSTP, &before) };
    }
}

#[cfg(test)]
mod tests {
    use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

    use ratatui::buffer::Buffer;

    use super::{Answer, Heard, mark_halves};

    fn heard(answer: &mut Answer, text: &str) -> Vec<Heard> {
        let key = |c, modifiers| KeyEvent::new(KeyCode::Char(c), modifiers);
        let end = [key('\\', KeyModifiers::ALT)];
        let keys = [key(']', KeyModifiers::ALT)]
            .into_iter()
            .chain(text.chars().map(|c| key(c, KeyModifiers::NONE)));
        keys.chain(end).map(|k| answer.hear(k)).collect()
    }

    /// Terminals use two or four digits per channel. No part of the reply may be treated as a key.
    #[test]
    fn the_background_colour_reply_is_parsed() {
        let mut answer = Answer::default();
        for (text, light) in [("11;rgb:ffff/ffff/dddd", true), ("11;rgb:1e/1e/1e", false)] {
            let heard = heard(&mut answer, text);
            assert_eq!(heard.last(), Some(&Heard::Light(light)));
            assert!(!heard.contains(&Heard::Key));
        }
    }

    #[test]
    fn typing_after_alt_bracket_is_not_swallowed() {
        let mut answer = Answer::default();
        assert_eq!(answer.hear(KeyEvent::from(KeyCode::Char('1'))), Heard::Key);
        assert_eq!(heard(&mut answer, "quit")[1..], [Heard::Key; 5]);
    }

    /// When a wide character moves one column to the left, the cell of its old right half is
    /// redrawn.
    #[test]
    fn no_half_letter_is_left() {
        let [mut old, new] = ["a 是 b", "a是 b "].map(|line| Buffer::with_lines([line]));
        mark_halves(&mut old);
        assert!(old.diff(&new).iter().any(|(x, _, cell)| (*x, cell.symbol()) == (3, " ")));
    }
}
