//! The real thing on a terminal: `run` as a job of a shell, and the screen over a real world.

use nix::sys::signal::Signal;

use crate::session::{CTRL_Z, LEADER, PROGRAM, Session};

/// What a presenter's remote sends.
const NEXT: &str = "\x1b[6~";

/// Presses the remote's key, as a hand does: what comes faster is a key that is held down.
fn press_next(session: &mut Session) -> &mut Session {
    std::thread::sleep(std::time::Duration::from_millis(250));
    session.types(NEXT)
}

/// Goes to a folder of its own, for `run` refuses the home folder.
fn shell_in_a_folder() -> Session {
    let mut session = Session::shell();
    session.sees("$").types("cd $XDG_STATE_HOME && mkdir -m 700 w && cd w && clear\r").sees("$");
    session
}

/// Ctrl-C reaches the command inside; its end is 128 and the signal, the shell has its terminal back, and its loop has ended.
#[test]
fn ctrl_c_reaches_the_command() {
    let mut session = shell_in_a_folder();
    let run = format!("{PROGRAM} run -- sh -c 'echo in\"\"side; exec sleep 1000'");
    session.types(&format!("clear; for i in 1 2; do {run}; done\r")).sees("inside");
    session.types("\u{3}").sees("\n$").types("echo code $?\r").sees("code 130");
}

/// Whose world dies under him is told that he is outside.
#[test]
fn the_end_of_a_world_is_told() {
    let mut session = shell_in_a_folder();
    session
        .types(&format!("{PROGRAM} run\r"))
        .sees("nothing else is kept")
        .types("kill -9 -1\r")
        .sees("your own machine")
        .sees("\n$");
}

/// Ctrl-Z stops the whole job, so that the shell prompts; `fg` goes on with it.
#[test]
fn ctrl_z_and_fg() {
    let mut session = shell_in_a_folder();
    session
        .types(&format!("{PROGRAM} run -- sh -c 'echo in\"\"side; exec cat'\r"))
        .sees("inside")
        .types("first\r")
        .sees("first\nfirst");
    session
        .types(CTRL_Z)
        .sees("topped")
        .types("clear; echo at the prom\"\"pt\r")
        .sees("at the prompt");
    session
        .types("fg; echo code $?\r")
        .sees("exec cat\"")
        .types("second\r")
        .sees("second\nsecond")
        .types("\u{4}")
        .sees("code 0");
}

/// However a command ends, the terminal is as it was: its settings, its first screen, its cursor.
#[test]
fn the_terminal_is_given_back() {
    let screen = "stty raw -echo; printf '\\033[?1049h\\033[?2004h\\033[?25l'";
    Session::start(&["run", "--apart", "--", "sh", "-c", &format!("{screen}; kill -9 $$")])
        .ends(137);
    let leaves = format!("{screen}; printf '\\033[?1049l\\033[?2004l\\033[?25h'");
    Session::start(&["run", "--apart", "--", "sh", "-c", &leaves]).ends(0);
}

/// Who is inside writes to the terminal, by any of its names, but cannot open it to others or keep it for himself.
#[test]
fn the_terminal_stays_ones_own() {
    let mut session = shell_in_a_folder();
    let opens = "chmod 666 /proc/self/fd/0; chown 1 /proc/self/fd/0; echo said >/dev/tty; echo wrote >/dev/stderr";
    session
        .types(&format!("clear; {PROGRAM} run -- sh -c '{opens}; stat -Lc %a /proc/self/fd/0'\r"));
    session
        .sees("changing permissions")
        .sees("changing ownership")
        .sees("\nsaid")
        .sees("\nwrote\n6")
        .sees("\n$");
    session.types("clear; stat -c %U-%a $(tty)\r");
    session.sees(&format!(
        "{}-6",
        nix::unistd::User::from_uid(nix::unistd::geteuid()).unwrap().unwrap().name
    ));
}

/// What the terminal answers to those inside is not taken for typed outside, and it has its own size again. (One
/// that comes late is echoed before the prompt.)
#[test]
fn answers_stay_inside() {
    let mut session = shell_in_a_folder();
    session.types(&format!(
        "clear; {PROGRAM} run -- sh -c 'printf \"\\033[6n\"; stty cols 50; echo as\"\"ked'\r"
    ));
    session.sees("asked").sees("$").types("stty size\r").sees("\n24 80");
}

/// A name is read, and does nothing to the terminal.
#[test]
fn names_are_only_read() {
    let mut session = shell_in_a_folder();
    let make = "cd /var/lib/lxc; d=$(printf \"a\\033[2Jb\"); mkdir \"$d\"; touch \"$d/config\"";
    session.types(&format!("clear; {PROGRAM} run -- sh -c '{make}; lxc-ls -1'\r")).sees("a[2Jb");
}

/// A shell inside is interactive: it has job control and its own prompt, and leaves the terminal to the outer one.
#[test]
fn a_shell_inside_has_job_control() {
    let mut session = shell_in_a_folder();
    session
        .types(&format!("{PROGRAM} run -- sh -c 'echo in\"\"side; exec sh -i'; echo code $?\r"))
        .sees("inside");
    session
        .types("hostname\r")
        .sees("server1")
        .types("sh -c 'echo sleep\"\"ing; exec sleep 1000'\r")
        .sees("sleeping")
        .types(CTRL_Z)
        .sees("topped")
        .types("exit 9\r")
        .sees("stopped jobs")
        .types("exit 9\r")
        .sees("code 9");
}

/// The screen opens a lab: the shell is inside the world, what is typed there is part of its story, who enters from a folder that is not
/// inside is at its root, and what is left behind when the terminal is closed is nothing.
#[test]
fn the_screen_opens_a_real_world() {
    let mut session = Session::start(&[]);
    session.resize(160, 45).sees("0/10").types("\r").sees("server1:~#").sees("SET");
    session
        .types("lab status | head -1\r")
        .sees("lab-raft")
        .types("false\r")
        .sees("false  (exit status 1)");
    assert_eq!(session.beside(&["enter", "--", "pwd"]), "/\n");
    session.kill(Signal::SIGHUP).ends(128 + Signal::SIGHUP as u32);
}

/// A lab goes on where it was left: the world's disks, its nodes and the step.
#[test]
fn a_lab_goes_on_where_it_was() {
    let mut session = Session::start(&[]);
    session.sees("0/10").types("\r").sees("SET").sees("server1:~#");
    session
        .types("lab client n1 SET kept yes\r")
        .sees("OK")
        .types("touch ~/here; echo made\"\"it\r")
        .sees("madeit");
    // The bar at the bottom is drawn last: the old shell is gone then.
    session.types(LEADER).types("q").sees("0/10").sees("report");
    session.types("\r").sees("leads term").sees("server1:~#");
    session.types("clear; lab client n2 GET kept; ls ~\r").sees("yes").sees("here");
    session.kill(Signal::SIGTERM).ends(128 + Signal::SIGTERM as u32);
}

/// A lecture: the presenter's key tells what came out of the question, types and runs the next command, and goes on to the next
/// step; between two presses the shell is one's own. The recording shows the same, with a marker a step.
#[test]
fn a_lab_is_shown_to_a_hall() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("lecture.cast");
    let mut session =
        Session::start(&["demo", "election", "--record", file.to_str().expect("a name")]);
    session.resize(100, 30).sees("Who is the leader now?").sees("server1:~#");
    press_next(&mut session).sees("All others name it as their leader.");
    press_next(&mut session).sees("SET").sees("OK\nroot@server1:~#");
    session.types("echo my own\r").sees("\nmy own\nroot@server1:~#").sees("PgDn check");
    press_next(&mut session).sees("PgDn next step");
    press_next(&mut session).sees("2/10  follower");
    session.types(LEADER).types("q").ends(0);
    let cast = std::fs::read_to_string(&file).expect("a recording");
    let events = cast
        .lines()
        .skip(1)
        .map(|line| serde_json::from_str::<(f64, String, String)>(line).expect("an event"));
    let first = events.take_while(|(_, kind, text)| kind != "m" || !text.starts_with('2'));
    let mut screen =
        vt100::Parser::new(30.try_into().expect("rows"), 100.try_into().expect("columns"), 0);
    first
        .filter(|(_, kind, _)| kind == "o")
        .for_each(|(_, _, text)| screen.process(text.as_bytes()));
    assert!(screen.screen().contents().contains("my own"), "{}", screen.screen().contents());
}

/// What was shared is looked at without a world.
#[test]
fn a_lecture_is_looked_at_again() {
    let mut session = shell_in_a_folder();
    session
        .types(&format!("{PROGRAM} demo election; echo le''ft\r"))
        .resize(100, 30)
        .sees("Who is the leader now?")
        .sees("server1:~#");
    session.types("echo my own\r").sees("\nmy own\nroot@server1:~#");
    session
        .types(LEADER)
        .types("m\r")
        .sees("terrarium-1.moment")
        .types(LEADER)
        .types("q")
        .sees("left");
    session.types(&format!("clear; {PROGRAM} demo --from terrarium-1.moment\r"));
    session.sees("play/pause").sees("# echo my own\nmy own").types("q").sees("$");
}

/// Begins a command on a machine that refuses namespaces: here that is one below such a limit.
fn where_namespaces_are_refused(session: &mut Session, command: &str) {
    let limit = "echo 0 > /proc/sys/user/max_user_namespaces";
    session.types(&format!("unshare -Ur sh -c '{limit}; exec {PROGRAM} {command}'\r"));
}

/// Where no world opens no lab does: nothing of it runs on the machine itself, unless the person asks for that by name. Then Raft
/// labs do, two at a time too, and the others still do not.
#[test]
fn without_a_world_there_is_no_lab() {
    let mut session = shell_in_a_folder();
    where_namespaces_are_refused(&mut session, "screen");
    session.sees("0/10").types("\r").sees("namespaces are unavailable").types("q").sees("$");
    let mut session = shell_in_a_folder();
    where_namespaces_are_refused(&mut session, "screen --loopback");
    session.sees("0/10").types("\r").sees("leads term").types(LEADER).types("q").sees("0/10");
    session.types("j\r").sees("leads term").types(LEADER).types("q").sees("0/10");
    session.types("j\r").sees("namespaces");
}

#[test]
fn the_shell_of_run_points_at_a_full_width_character() {
    let mut session = shell_in_a_folder();
    session.types(&format!("clear; SHELL=/bin/bash {PROGRAM} run\r")).sees("server1:");
    session.types("ls －l\r").sees("\n  ls －l\n     ^^\n").sees("U+FF0D");
}

#[test]
fn the_playground_runs_is_saved_between_visits_and_can_be_reset() {
    let mut session = shell_in_a_folder();
    let visit = |session: &mut Session, flags: &str| {
        session.types(&format!("clear; {PROGRAM} playground {flags}; echo le''ft\r"));
        session.sees("LEADER").sees("middle ro").sees("server3 brick").sees("server1:~#");
    };
    let leave = |session: &mut Session| {
        session.types(LEADER).types("q").sees("0/10").types("q").sees("left");
    };
    let read = "echo $(lab client n2 GET k) $(cat /mnt/union/notes /mnt/gv0/f) e''nd\r";
    visit(session.resize(160, 45), "");
    session
        .types("lab client n1 SET k one; echo two > /mnt/union/notes; echo three > /mnt/gv0/f\r");
    session.types(read).sees("two three end");
    leave(&mut session);
    visit(&mut session, "");
    session
        .types(read)
        .sees("two three end")
        .types("lab client n3 GET k | tr a-z A-Z\r")
        .sees("ONE");
    leave(&mut session);
    visit(&mut session, "--reset");
    session.types(read).sees("from lower end");
    leave(&mut session);
}
