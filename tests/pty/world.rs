//! End-to-end tests on a terminal: `terrarium run` as a shell job, and the screen with a real
//! world.

use nix::sys::signal::Signal;

use crate::session::{CTRL_Z, LEADER, PROGRAM, Session};

/// PgDn, which a presentation remote sends.
const NEXT: &str = "\x1b[6~";

/// Presses PgDn after a pause, so that it does not count as auto-repeat.
fn press_next(session: &mut Session) -> &mut Session {
    std::thread::sleep(std::time::Duration::from_millis(250));
    session.types(NEXT)
}

/// Starts a shell in a private folder, because `run` does not share the home folder.
fn shell_in_a_folder() -> Session {
    let mut session = Session::shell();
    session.sees("$").types("cd $XDG_STATE_HOME && mkdir -m 700 w && cd w && clear\r").sees("$");
    session
}

/// The exit code is 128 plus the signal number, the outer shell gets its terminal back, and a loop
/// in that shell stops.
#[test]
fn ctrl_c_reaches_the_command() {
    let mut session = shell_in_a_folder();
    let run = format!("{PROGRAM} run -- sh -c 'echo in\"\"side; exec sleep 1000'");
    session.types(&format!("clear; for i in 1 2; do {run}; done\r")).sees("inside");
    session.types("\u{3}").sees("\n$").types("echo code $?\r").sees("code 130");
}

#[test]
fn the_user_is_notified_when_the_world_dies() {
    let mut session = shell_in_a_folder();
    session
        .types(&format!("{PROGRAM} run\r"))
        .sees("discards its own files")
        .types("kill -9 -1\r")
        .sees("back on the host")
        .sees("\n$");
}

/// Ctrl-Z stops the whole job, so that the shell prompts, and `fg` resumes it.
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

/// The terminal's settings, primary screen and cursor are restored however the command ends.
#[test]
fn run_restores_the_terminal() {
    let screen = "stty raw -echo; printf '\\033[?1049h\\033[?2004h\\033[?25l'";
    Session::start(&["run", "--apart", "--", "sh", "-c", &format!("{screen}; kill -9 $$")])
        .ends(137);
    let leaves = format!("{screen}; printf '\\033[?1049l\\033[?2004l\\033[?25h'");
    Session::start(&["run", "--apart", "--", "sh", "-c", &leaves]).ends(0);
}

/// A program in the world can write to the terminal by any of the terminal's names, but cannot
/// change the terminal's owner or permissions.
#[test]
fn the_terminal_cannot_be_given_to_other_users() {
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

/// The terminal's replies to a program in the world do not become input to the outer shell, and the
/// terminal's size is restored. (A late reply is echoed before the prompt.)
#[test]
fn terminal_replies_do_not_leak_to_the_outer_shell() {
    let mut session = shell_in_a_folder();
    session.types(&format!(
        "clear; {PROGRAM} run -- sh -c 'printf \"\\033[6n\"; stty cols 50; echo as\"\"ked'\r"
    ));
    session.sees("asked").sees("$").types("stty size\r").sees("\n24 80");
}

#[test]
fn escape_sequences_in_names_are_neutralised() {
    let mut session = shell_in_a_folder();
    let make = "cd /var/lib/lxc; d=$(printf \"a\\033[2Jb\"); mkdir \"$d\"; touch \"$d/config\"";
    session.types(&format!("clear; {PROGRAM} run -- sh -c '{make}; lxc-ls -1'\r")).sees("a[2Jb");
}

/// A shell inside is interactive, with its own prompt and job control, and returns the terminal to
/// the outer shell.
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

/// The shell is inside the world, and its commands appear in the event list. `terrarium enter` from
/// an unshared folder starts at the root. SIGHUP ends the program cleanly.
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

/// When a lab is reopened, the world's disks, its nodes and the current lab step are all restored.
#[test]
fn a_lab_resumes_where_it_was_left() {
    let mut session = Session::start(&[]);
    session.sees("0/10").types("\r").sees("SET").sees("server1:~#");
    session
        .types("lab client n1 SET kept yes\r")
        .sees("OK")
        .types("touch ~/here; echo made\"\"it\r")
        .sees("madeit");
    // Wait for the bottom row. It is drawn last, so once it appears, the old shell is no longer on
    // the screen.
    session.types(LEADER).types("q").sees("0/10").sees("report");
    session.types("\r").sees("leads term").sees("server1:~#");
    session.types("clear; lab client n2 GET kept; ls ~\r").sees("yes").sees("here");
    session.kill(Signal::SIGTERM).ends(128 + Signal::SIGTERM as u32);
}

/// The presenter's key reveals the answer, runs the next command and moves to the next step, and
/// the shell is usable in between. The recording shows the same session, with a marker for each
/// step.
#[test]
fn a_lab_can_be_presented_and_recorded() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("lecture.cast");
    let mut session =
        Session::start(&["demo", "election", "--record", file.to_str().expect("a name")]);
    session.resize(100, 30).sees("Which node is the leader now?").sees("server1:~#");
    press_next(&mut session).sees("report this node as their leader.");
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

#[test]
fn a_shared_lecture_can_be_replayed() {
    let mut session = shell_in_a_folder();
    session
        .types(&format!("{PROGRAM} demo election; echo le''ft\r"))
        .resize(100, 30)
        .sees("Which node is the leader now?")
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

/// Starts a command in a user namespace that may not create further ones, which simulates a host
/// without namespaces.
fn where_namespaces_are_refused(session: &mut Session, command: &str) {
    let limit = "echo 0 > /proc/sys/user/max_user_namespaces";
    session.types(&format!("unshare -Ur sh -c '{limit}; exec {PROGRAM} {command}'\r"));
}

/// If the host refuses namespaces, no lab runs unless the user passes `--loopback`. With that
/// option, Raft labs can run (even two at once), but the other labs still do not.
#[test]
fn labs_need_a_sandbox_unless_loopback_is_allowed() {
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
