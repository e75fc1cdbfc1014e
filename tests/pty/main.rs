//! The built program on a real terminal: it starts, takes keys, survives any size, and gives the terminal back whatever
//! ends it.

mod session;
mod world;

use nix::sys::signal::Signal;
use session::{CTRL_Z, LEADER, Session};

/// The list comes up, the language turns, and `q` ends it with the terminal as it was.
#[test]
fn it_starts_and_leaves() {
    let mut session = Session::start(&["screen"]);
    session.sees("a distributed system under glass");
    session.types("L").sees("玻璃缸里的分布式系统");
    session.types("q").ends(0);
}

/// From a wall to one cell and back: the screen is still there, and whole.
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

/// The shell is a real bash on a terminal of its place's size, and what is typed goes there from the first moment on.
#[test]
fn the_shell_is_a_shell() {
    let mut session = Session::start(&["screen"]);
    session.sees("0/10").types("\r").sees("server1:~# ");
    session.types("echo $((6 * 7)) columns\r").sees("42 columns");
    session.types(LEADER).types("z").types("stty size\r").sees("22 80\nroot@server1:~#");
    session.types(LEADER).types("q").sees("0/10").types("q").ends(0);
}

/// A signal that ends the program gives the terminal back too; the exit code names it.
#[test]
fn signals_give_the_terminal_back() {
    for signal in [Signal::SIGTERM, Signal::SIGHUP, Signal::SIGINT] {
        let mut session = Session::start(&["screen"]);
        session.sees("0/10").kill(signal).ends(128 + signal as u32);
    }
}

/// Ctrl-Z gives the terminal back to the shell that started it, and `fg` draws the screen anew.
#[test]
fn it_can_be_stopped() {
    let mut session = Session::shell();
    session.sees("$").types(&format!("{} screen\r", session::PROGRAM)).sees("under glass");
    session.types(CTRL_Z).sees("topped");
    session.types("echo left; stty -a | grep -o ' icanon'\r").sees("left\n icanon");
    session.types("fg; echo code $?\r").sees("under glass").types("q").sees("code 0");
}
