//! The driver around [`update()`] and [`view()`]: terminal, keyboard, signals, the connection to
//! the keeper and the shell's PTY.
//!
//! A single loop waits for input, applies everything that has arrived, and draws once. The user's
//! actions are drawn immediately, and the world's events at most 15 times a second. If nothing
//! arrives or moves, the loop sleeps. Slow work, such as opening a world, runs on another thread
//! and reports back through the inbox.

mod open;

use std::io;
use std::os::fd::AsFd;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use crossterm::event::{Event as Input, EventStream, KeyEventKind};
use futures::StreamExt;
use futures::future::OptionFuture;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::mpsc::{self, UnboundedReceiver, UnboundedSender};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep_until};

use crate::world::World;
use crate::world::client::{Client, Update};
use crate::world::date::now;

use crate::lab::{Course, Lab, progress};

use super::action::{Action, Card, Effect, Wish};
use super::asciicast::Out;
use super::host::Host;
use super::pty::{self, Pty};
use super::screen_state::Ui;
use super::terminal::{Answer, Heard, Screen};
use super::{update, view};
use crate::settings::Settings;

/// The reason why the screen exited.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Gone {
    /// The user quit.
    Left,
    /// This signal was received.
    Signal(i32),
}

/// A message to the loop from another thread. The number changes each time a lab is opened, so that
/// late messages from a closed lab can be dropped.
enum Mail {
    Signal(i32),
    Input(Option<io::Result<Input>>),
    Act(Action),
    Course(Result<Course, String>),
    Opened(u64, Result<open::Lab, String>),
    World(u64, Update),
    Lesson(u64),
}

/// Starts a thread that sends SIGHUP to this process when the terminal hangs up. The kernel signals
/// only the terminal's own session, and under `su -c` the screen runs in a different session.
pub(super) fn hang_up_with_the_terminal() {
    std::thread::spawn(|| {
        let stdin = std::io::stdin();
        let mut terminal = [PollFd::new(stdin.as_fd(), PollFlags::empty())];
        while poll(&mut terminal, PollTimeout::NONE).is_err() {}
        let _ = nix::sys::signal::kill(nix::unistd::getpid(), nix::sys::signal::Signal::SIGHUP);
    });
}

/// A lab that is restarted immediately in presentation mode. Leaving this lab exits the program.
pub struct Demo {
    pub lab: String,
    /// The step to start at, if not the first.
    pub step: Option<String>,
    /// The file to record to.
    pub record: Option<PathBuf>,
}

/// Runs the screen until the user quits. The labs are loaded on another thread after the first
/// frame.
pub fn run(host: Host, demo: Option<Demo>) -> io::Result<Gone> {
    start(host, demo, None)
}

/// Runs the screen, starting in the playground. If `reset` is true, the playground's saved world is
/// deleted first.
pub(crate) fn run_playground(host: Host, reset: bool) -> io::Result<Gone> {
    start(host, None, Some(reset))
}

fn start(host: Host, demo: Option<Demo>, playground: Option<bool>) -> io::Result<Gone> {
    let (mail, inbox) = mpsc::unbounded_channel();
    let (settings, warning) = Settings::load_for_screen();
    if let Some(warning) = warning {
        let _ = mail.send(Mail::Act(Action::Replied(Err(warning))));
    }
    let panics = mail.clone();
    let on_panic = move |panic| drop(panics.send(Mail::Act(Action::Replied(Err(panic)))));
    let record = demo.as_ref().and_then(|demo| Some((&demo.lab, demo.record.as_ref()?)));
    let out = record.map_or(Ok(Out::default()), |(lab, file)| Out::record(file, lab))?;
    let mut screen = Screen::take(out, on_panic)?;
    hang_up_with_the_terminal();
    let size = screen.terminal.size()?;

    let ui = Ui::new(settings.texts(), settings.theme(false), (size.width, size.height), now());
    let world = open::no_world();
    screen.draw(|frame| view(&world, &ui, frame))?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let (shell, shell_output) = mpsc::channel(16);
    let sender = mail.clone();
    let course = || Course::of_environment().map_err(|bad| bad.to_string());
    std::thread::spawn(move || sender.send(Mail::Course(open::caught(course))));
    let mut event_loop = EventLoop {
        screen,
        ui,
        settings,
        world,
        host: Arc::new(host),
        course: Course::default(),
        mail,
        shell,
        lab: None,
        pty: None,
        opening: 0,
        gone: None,
        due: Due::Now,
        moves: None,
        answer: Answer::default(),
        explaining: None,
        demo,
    };
    if let Some(reset) = playground {
        event_loop.start_in_playground(reset);
    }
    runtime.block_on(event_loop.live(inbox, shell_output))
}

/// When the next frame is due.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Due {
    Never,
    Soon,
    Now,
}

struct EventLoop {
    screen: Screen,
    ui: Ui,
    settings: Settings,
    world: World,
    host: Arc<Host>,
    course: Course,
    mail: UnboundedSender<Mail>,
    shell: mpsc::Sender<(u64, pty::Output)>,
    lab: Option<open::Lab>,
    pty: Option<Pty>,
    opening: u64,
    gone: Option<Gone>,
    due: Due,
    /// The wall time at which the screen next changes without input, in microseconds.
    moves: Option<u64>,
    answer: Answer,
    /// The lab whose explanation the user wants to edit.
    explaining: Option<String>,
    demo: Option<Demo>,
}

impl EventLoop {
    async fn live(
        mut self,
        mut inbox: UnboundedReceiver<Mail>,
        mut shell_output: mpsc::Receiver<(u64, pty::Output)>,
    ) -> io::Result<Gone> {
        signals(&self.mail)?;
        let mut keys = listen(self.mail.clone());
        let mut drawn = Instant::now();
        loop {
            if let Some(gone) = self.gone {
                return Ok(gone);
            }
            tokio::select! {
                biased;
                mail = inbox.recv() => {
                    mail.into_iter().try_for_each(|m| self.take(m))?;
                    while let Ok(mail) = inbox.try_recv() {
                        self.take(mail)?;
                    }
                }
                output = shell_output.recv() => {
                    output.into_iter().try_for_each(|o| self.shell_output(o))?;
                    for _ in 0..32 {
                        let Ok(output) = shell_output.try_recv() else { break };
                        self.shell_output(output)?;
                    }
                }
                Some(()) = OptionFuture::from(self.wake(drawn).map(sleep_until)) => self.due = self.due.max(Due::Soon),
            }
            if let Some(lab) = self.explaining.take() {
                // Stop reading the keyboard while the editor runs.
                keys.abort();
                let _ = keys.await;
                self.tell(&lab)?;
                keys = listen(self.mail.clone());
            }
            self.act(Action::Time(now()))?;
            if self.due == Due::Now || (self.due == Due::Soon && drawn.elapsed() >= self.frame()) {
                self.draw()?;
                drawn = Instant::now();
            }
        }
    }

    /// Returns when to wake up without input, for a pending frame or an animation.
    fn wake(&self, drawn: Instant) -> Option<Instant> {
        if self.due == Due::Soon {
            return Some(drawn + self.frame());
        }
        self.moves
            .map(|at| Instant::now() + Duration::from_micros(at.saturating_sub(now()).max(1000)))
    }

    /// Returns the minimum time between frames that show the world's events.
    fn frame(&self) -> Duration {
        Duration::from_micros(self.ui.pulse.pace(&self.world, self.ui.now))
    }

    fn draw(&mut self) -> io::Result<()> {
        // Poll the size, because SIGWINCH may be late, or go to another session under `su -c`.
        let size = self.screen.terminal.size()?;
        if (size.width, size.height) != self.ui.size {
            self.act(Action::Resize(size.width, size.height))?;
        }
        (self.due, self.moves) = (Due::Never, self.ui.wakes(&self.world));
        let Self { screen, ui, world, .. } = self;
        screen.out.note("r", || format!("{}x{}", size.width, size.height))?;
        if let Some(lesson) = &ui.lesson {
            screen
                .out
                .note("m", || format!("{}  {}", lesson.at + 1, lesson.title(ui.texts.lang())))?;
        }
        screen.draw(|frame| view(world, ui, frame))
    }

    /// Applies an action and performs its effects.
    fn act(&mut self, action: Action) -> io::Result<()> {
        let effects = update(&mut self.ui, &self.world, action);
        effects.into_iter().try_for_each(|effect| self.perform(effect))
    }

    fn input(&mut self, input: Option<io::Result<Input>>) -> io::Result<()> {
        self.due = Due::Now;
        match input {
            Some(Ok(Input::Key(key))) if key.kind != KeyEventKind::Release => {
                match self.answer.hear(key) {
                    Heard::Key => self.act(Action::Key(key)),
                    Heard::Part => Ok(()),
                    Heard::Light(light) => {
                        self.ui.theme = self.settings.theme(light);
                        Ok(())
                    }
                }
            }
            Some(Ok(Input::Paste(text))) => self.act(Action::Paste(text)),
            Some(Ok(_)) => Ok(()),
            // The terminal is gone.
            Some(Err(_)) | None => {
                self.gone = Some(Gone::Signal(libc::SIGHUP));
                Ok(())
            }
        }
    }

    fn take(&mut self, mail: Mail) -> io::Result<()> {
        // Update the clock first, because the loop may have slept for a long time.
        self.act(Action::Time(now()))?;
        match mail {
            Mail::Signal(libc::SIGCONT) => self.retake(),
            Mail::Signal(libc::SIGTSTP) => self.suspend(),
            Mail::Signal(number) => {
                self.gone = Some(Gone::Signal(number));
                Ok(())
            }
            Mail::Input(input) => self.input(input),
            Mail::Act(action) => {
                self.due = Due::Now;
                self.act(action)
            }
            Mail::Course(Ok(course)) => {
                self.act(Action::NoCards(course.broken.join("\n")))?;
                self.course = course;
                self.list()?;
                if let Some(demo) = &self.demo {
                    self.show(demo.lab.clone());
                }
                Ok(())
            }
            Mail::Course(Err(why)) => self.take(Mail::Act(Action::NoCards(why))),
            Mail::Opened(opening, outcome) if opening == self.opening => self.opened(outcome),
            Mail::World(opening, seen) if opening == self.opening => self.see(seen),
            Mail::Lesson(opening) if opening == self.opening => self.lesson(),
            Mail::Opened(..) | Mail::World(..) | Mail::Lesson(..) => Ok(()),
        }
    }

    /// Applies an update to the world and then passes it to the screen.
    fn see(&mut self, seen: Update) -> io::Result<()> {
        match seen {
            Update::Snapshot(world) => {
                self.due = self.due.max(Due::Soon);
                self.world = *world;
                self.act(Action::Snapshot)
            }
            Update::Event(event) => {
                self.world.apply(&event);
                self.due = self.due.max(Due::Soon);
                self.act(Action::Event(event))
            }
            Update::Gone => {
                self.due = Due::Now;
                let why = self.ui.tr("world-ended");
                self.lost(why)
            }
        }
    }

    fn shell_output(&mut self, (opening, output): (u64, pty::Output)) -> io::Result<()> {
        if opening != self.opening {
            return Ok(());
        }
        self.due = Due::Now;
        match output {
            pty::Output::Wrote(bytes) => self.act(Action::Shell(bytes)),
            pty::Output::Ended => {
                self.pty = None;
                self.act(Action::ShellEnded)
            }
        }
    }

    /// Refreshes the list of labs and their progress.
    fn list(&mut self) -> io::Result<()> {
        self.due = Due::Now;
        let folder = progress::folder();
        let card =
            |lab: &Arc<Lab>| Card { lab: Arc::clone(lab), done: progress::peek(&folder, lab) };
        let cards = self.course.labs.iter().map(card).collect();
        self.act(Action::Cards(cards))
    }

    /// Refreshes the view of the open lab.
    fn lesson(&mut self) -> io::Result<()> {
        self.due = Due::Now;
        let view = self.lab.as_ref().and_then(|lab| Some(lab.session.as_ref()?.view()));
        view.map_or(Ok(()), |view| self.act(Action::Lesson(view)))
    }

    fn perform(&mut self, effect: Effect) -> io::Result<()> {
        match effect {
            Effect::Send(command) => self.send(command),
            Effect::Report(what) => {
                self.lab.iter().for_each(|lab| lab.client.report("shell", what.clone()))
            }
            Effect::Open(lab) if self.demo.is_some() => self.show(lab),
            // Outside a demo, return to the list instead of opening the next lab directly.
            Effect::Open(_) if self.lab.is_some() => return self.leave(false),
            Effect::Open(lab) => self.open(&lab, None),
            Effect::Leave { sure } => return self.leave(sure),
            Effect::Quit => self.gone = Some(Gone::Left),
            Effect::Lesson(Wish::Reset) => self.reset(),
            Effect::Lesson(wish) => self.lab.iter().for_each(|lab| lab.wish(&wish)),
            Effect::Type(bytes) => self.pty.iter().for_each(|pty| pty.write(bytes.clone())),
            Effect::Shell(columns, rows) => return self.size_shell(columns, rows),
            Effect::Aside(message_id, words) => self.run_in_background(message_id, words),
            Effect::Tell(lab) => self.explaining = Some(lab),
            Effect::Suspend => return self.suspend(),
            Effect::Keep => {
                crate::i18n::switch_to(self.ui.texts);
                self.lab.iter().for_each(|lab| lab.client.set_language(self.ui.texts.lang()));
                if let Err(error) = self.settings.try_keep(&self.ui.texts, &self.ui.theme) {
                    return self.act(Action::Replied(Err(self.settings.warning(&error))));
                }
            }
            Effect::Redraw => self.screen.forget()?,
        }
        Ok(())
    }

    /// Runs `terrarium explain` on the whole terminal, then reports the length of the saved text.
    fn tell(&mut self, lab: &str) -> io::Result<()> {
        let mut explain = Command::new(std::env::current_exe()?);
        let mut ended = Ok(Default::default());
        self.screen.lend(|| ended = explain.args(["explain", lab]).status())?;
        self.retake()?;
        self.act(Action::Time(now()))?;
        let length = self.ui.texts.length(&progress::words(lab));
        let titled = self.course.labs.iter().find(|known| known.id == lab);
        let title = titled.map_or(lab, |lab| lab.title.get(self.ui.texts.lang()));
        let saved = self
            .ui
            .texts
            .with("explain-saved", &[("lab", title.into()), ("length", length.into())]);
        let failed = |why: String| format!("terrarium explain {lab}: {why}");
        self.act(Action::Replied(match ended {
            Ok(ended) if ended.success() => Ok(saved),
            Ok(ended) => Err(failed(ended.to_string())),
            Err(why) => Err(failed(why.to_string())),
        }))
    }

    /// Runs Terrarium's own executable in the background, then shows the message `message_id` with
    /// the name of the file that was written.
    fn run_in_background(&self, message_id: &'static str, words: Vec<String>) {
        let (mail, texts) = (self.mail.clone(), self.ui.texts);
        std::thread::spawn(move || {
            let ran =
                std::env::current_exe().and_then(|exe| Command::new(exe).args(words).output());
            let reply = match ran {
                Ok(ran) if ran.status.success() => {
                    let file = String::from_utf8_lossy(&ran.stdout)
                        .lines()
                        .next()
                        .unwrap_or_default()
                        .to_owned();
                    let file = std::env::current_dir()
                        .unwrap_or_default()
                        .join(file)
                        .display()
                        .to_string();
                    // `report` lists unfinished work on standard error.
                    let more = if message_id == "report-written" {
                        String::from_utf8_lossy(&ran.stderr)
                    } else {
                        "".into()
                    };
                    let more = more.lines().next().unwrap_or_default();
                    Ok(format!("{more}  {}", texts.with(message_id, &[("file", file.into())]))
                        .trim_start()
                        .to_owned())
                }
                Ok(ran) => Err(String::from_utf8_lossy(&ran.stderr).trim().to_owned()),
                Err(why) => Err(why.to_string()),
            };
            mail.send(Mail::Act(Action::Replied(reply)))
        });
    }

    fn send(&self, command: crate::world::Command) {
        let Some(lab) = &self.lab else { return };
        let mail = self.mail.clone();
        // The diagram already shows when a command succeeds, so report only errors.
        lab.client.send("screen", command, move |outcome| {
            outcome
                .err()
                .into_iter()
                .for_each(|why| drop(mail.send(Mail::Act(Action::Replied(Err(why))))));
        });
    }

    /// Resizes the shell's terminal, or starts the shell at this size.
    fn size_shell(&mut self, columns: u16, rows: u16) -> io::Result<()> {
        if let Some(pty) = &self.pty {
            pty.resize(columns, rows);
            return Ok(());
        }
        let Some(lab) = &self.lab else { return Ok(()) };
        let (out, opening) = (self.shell.clone(), self.opening);
        let wrote = move |output| out.blocking_send((opening, output)).is_ok();
        let shell = super::shell::words(&self.world.folder, self.ui.texts.tag());
        let words = lab.inside.iter().cloned().chain(shell).collect();
        match Pty::start(words, (columns, rows), wrote) {
            Ok(pty) => self.pty = Some(pty),
            Err(why) => {
                self.act(Action::ShellEnded)?;
                return self.act(Action::Replied(Err(why)));
            }
        }
        Ok(())
    }

    fn suspend(&mut self) -> io::Result<()> {
        self.screen.suspend()?;
        self.retake()
    }

    /// Takes control of the terminal again, because another program may have used it.
    fn retake(&mut self) -> io::Result<()> {
        self.due = Due::Now;
        self.screen.retake()
    }
}

/// Forwards the signals that the loop handles to its inbox.
fn signals(mail: &UnboundedSender<Mail>) -> io::Result<()> {
    for number in [libc::SIGTERM, libc::SIGHUP, libc::SIGINT, libc::SIGCONT, libc::SIGTSTP] {
        let (mut signal, mail) = (signal(SignalKind::from_raw(number))?, mail.clone());
        tokio::spawn(async move {
            while signal.recv().await.is_some() && mail.send(Mail::Signal(number)).is_ok() {}
        });
    }
    Ok(())
}

/// Forwards terminal input to the inbox. This is a separate task because polling crossterm for
/// input is slow even when there is none.
fn listen(mail: UnboundedSender<Mail>) -> JoinHandle<()> {
    tokio::spawn(async move {
        let mut keys = EventStream::new();
        loop {
            let input = keys.next().await;
            let over = !matches!(input, Some(Ok(_)));
            if mail.send(Mail::Input(input)).is_err() || over {
                return;
            }
        }
    })
}

/// Forwards the world's updates to the inbox, and waits for the first snapshot.
fn watch(client: &Client, opening: u64, mail: UnboundedSender<Mail>) -> io::Result<()> {
    let (tell, first) = std::sync::mpsc::channel::<()>();
    let mut tell = Some(tell);
    client.watch(move |seen| {
        drop(mail.send(Mail::World(opening, seen)));
        // Dropping the sender wakes the waiting thread.
        drop(tell.take());
    })?;
    // The shell starts in its previous directory, which is in the snapshot.
    let _ = first.recv_timeout(std::time::Duration::from_secs(10));
    Ok(())
}
