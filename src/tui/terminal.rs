//! The person's terminal: taken, and always given back. On a return, a panic, a signal and a stop it is as it was.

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

/// Whether the terminal is ours at the moment.
static TAKEN: AtomicBool = AtomicBool::new(false);

/// The terminal, taken. Dropping it gives it back.
pub struct Screen {
    /// What is drawn on.
    pub terminal: Terminal<CrosstermBackend<Out>>,
    /// What the drawings go through.
    pub out: Out,
}

impl Screen {
    /// Takes the terminal, and sees to it that a panic of this thread gives it back before it speaks. What a panic of
    /// another thread says is given to `told`, for it must not be written across the screen.
    pub fn take(out: Out, told: impl Fn(String) + Send + Sync + 'static) -> io::Result<Self> {
        let (main, before) = (std::thread::current().id(), std::panic::take_hook());
        std::panic::set_hook(Box::new(move |panic| {
            if std::thread::current().id() == main {
                give_back();
                before(panic);
            } else {
                told(panic.to_string().replace('\n', " "));
            }
        }));
        take()?;
        Ok(Self { terminal: Terminal::new(CrosstermBackend::new(out.clone()))?, out })
    }

    /// Draws a frame, all of it at once where the terminal can, and with no cursor running through it.
    pub fn draw(&mut self, view: impl FnOnce(&mut Frame<'_>)) -> io::Result<()> {
        queue!(self.out, BeginSynchronizedUpdate, Hide)?;
        self.terminal.draw(|frame| {
            view(frame);
            mark_halves(frame.buffer_mut());
        })?;
        execute!(self.out, EndSynchronizedUpdate)
    }

    /// Gives the terminal back, stops the whole process group as Ctrl-Z would, and takes it again on `fg`.
    pub fn suspend(&mut self) -> io::Result<()> {
        self.lend(stop_group)
    }

    /// Gives the terminal back for as long as `to` needs it.
    pub fn lend(&mut self, to: impl FnOnce()) -> io::Result<()> {
        give_back();
        to();
        self.retake()
    }

    /// Takes the terminal again, whatever happened to it, and forgets what was drawn.
    pub fn retake(&mut self) -> io::Result<()> {
        TAKEN.store(false, SeqCst);
        take()?;
        self.forget()
    }

    /// Forgets what was drawn: the next frame is drawn whole. (The library's own `clear` would ask the terminal where
    /// its cursor is, and wait for the answer on the keyboard that the loop reads.)
    pub fn forget(&mut self) -> io::Result<()> {
        execute!(self.out, Clear(ClearType::All))?;
        self.terminal = Terminal::new(CrosstermBackend::new(self.out.clone()))?;
        Ok(())
    }
}

/// Makes the second half of a wide letter unlike any cell, so that what stands there next is drawn: a terminal clears both halves when
/// one is overwritten, and the library does not know it.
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

/// Asks the terminal for the colour of its ground (OSC 11).
const ASK_GROUND: &str = "\x1b]11;?\x1b\\";

/// The answer comes as keys (Alt-], `11;rgb:ffff/ffff/ffff`, Alt-\), at once, late or never; so nobody waits for it.
#[derive(Debug, Default)]
pub struct Answer {
    heard: Option<String>,
}

/// What a key is to the [`Answer`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Heard {
    /// A key of the person.
    Key,
    /// A part of the answer.
    Part,
    /// Its end: whether the ground is light.
    Light(bool),
}

impl Answer {
    /// Looks at the next key.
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
        execute!(stdout(), EnterAlternateScreen, EnableBracketedPaste, Print(ASK_GROUND))?;
    }
    Ok(())
}

/// Gives the terminal back; a second time does nothing. Errors are of no use here: the terminal may be gone.
pub fn give_back() {
    if TAKEN.swap(false, SeqCst) {
        let _ = queue!(stdout(), DisableBracketedPaste, LeaveAlternateScreen, Show);
        let _ = stdout().flush();
        let _ = terminal::disable_raw_mode();
    }
}

/// Stops every process of our group, as the terminal's Ctrl-Z does; a shell waits for the whole group. Returns when it
/// goes on, or at once where nobody could ever say so (an orphaned group).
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

    /// A terminal tells its ground in two or four digits a colour; nothing of the answer is taken for a key.
    #[test]
    fn the_terminal_tells_its_ground() {
        let mut answer = Answer::default();
        for (text, light) in [("11;rgb:ffff/ffff/dddd", true), ("11;rgb:1e/1e/1e", false)] {
            let heard = heard(&mut answer, text);
            assert_eq!(heard.last(), Some(&Heard::Light(light)));
            assert!(!heard.contains(&Heard::Key));
        }
    }

    /// What a person types is not eaten, not even after Alt-].
    #[test]
    fn keys_stay_keys() {
        let mut answer = Answer::default();
        assert_eq!(answer.hear(KeyEvent::from(KeyCode::Char('1'))), Heard::Key);
        assert_eq!(heard(&mut answer, "quit")[1..], [Heard::Key; 5]);
    }

    /// A wide letter comes one column nearer: the terminal clears the half that is left of the old one.
    #[test]
    fn no_half_letter_is_left() {
        let [mut old, new] = ["a 是 b", "a是 b "].map(|line| Buffer::with_lines([line]));
        mark_halves(&mut old);
        assert!(old.diff(&new).iter().any(|(x, _, cell)| (*x, cell.symbol()) == (3, " ")));
    }
}
