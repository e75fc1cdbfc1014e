//! Runs the built program on a real terminal. It must start, accept keys, survive any size, and
//! restore the terminal however it ends.

mod session;
mod world;

use nix::sys::signal::Signal;
use session::{CTRL_Z, LEADER, Session};

#[test]
fn it_starts_switches_language_and_quits() {
    let mut session = Session::start(&["screen"]);
    session.sees("a distributed system under glass");
    session.types("L").sees("玻璃缸里的分布式系统");
    session.types("q").ends(0);
}

#[test]
fn it_survives_any_size() {
    let mut session = Session::start(&["screen"]);
    session.sees("0/10").types("\r").sees("more keys");
    for (columns, rows) in [(250, 70), (1, 1), (59, 24), (2, 60), (300, 2), (1, 1)] {
        session.resize(columns, rows);
    }
    session.resize(120, 40).sees("Log").sees("more keys");
    session.types(LEADER).types("q").sees("0/10").types("q").ends(0);
}

/// The shell is a real bash, its terminal has the size of the shell pane, and it accepts input
/// immediately.
#[test]
fn the_shell_pane_runs_bash() {
    let mut session = Session::start(&["screen"]);
    session.sees("0/10").types("\r").sees("server1:~# ");
    session.types("echo $((6 * 7)) columns\r").sees("42 columns");
    session.types(LEADER).types("z").types("stty size\r").sees("22 80\nroot@server1:~#");
    session.types(LEADER).types("q").sees("0/10").types("q").ends(0);
}

/// The exit code identifies the signal.
#[test]
fn signals_restore_the_terminal() {
    for signal in [Signal::SIGTERM, Signal::SIGHUP, Signal::SIGINT] {
        let mut session = Session::start(&["screen"]);
        session.sees("0/10").kill(signal).ends(128 + signal as u32);
    }
}

/// Ctrl-Z returns the terminal to the parent shell, and `fg` redraws the screen.
#[test]
fn it_can_be_suspended() {
    let mut session = Session::shell();
    session.sees("$").types(&format!("{} screen\r", session::PROGRAM)).sees("under glass");
    session.types(CTRL_Z).sees("topped");
    session.types("echo left; stty -a | grep -o ' icanon'\r").sees("left\n icanon");
    session.types("fg; echo code $?\r").sees("under glass").types("q").sees("code 0");
}
