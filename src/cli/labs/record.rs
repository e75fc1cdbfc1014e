//! `terrarium lab record`: opens a shell in a world and writes the draft of a lab when it exits.

use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use crate::lab::action::wait;
use crate::lab::check::Context;
use crate::lab::keeper_stage::Live;
use crate::lab::record::draft;
use crate::tools::output::{texts, told};
use crate::world::wire;

/// The shell's startup file. It logs each command with its exit status and history number.
const START: &str = r#"[ -r ~/.bashrc ] && . ~/.bashrc
unset HISTCONTROL HISTIGNORE HISTTIMEFORMAT
complete -C lab lab
PROMPT_COMMAND='printf "%s %s\0" $? "$(builtin history 1)" >> /tmp/record.lines'
"#;

/// How long to wait for the commands to take effect.
const SETTLES: Duration = Duration::from_secs(10);

/// Runs the author's shell inside the world, and writes the draft to a new folder.
pub fn record(folder: &Path, nodes: usize) -> Result<(), String> {
    let stage = Live::connect(&wire::socket_path(), "check")
        .map_err(|e| crate::lab::text::tr!("lab-cannot-connect", why = e))?;
    let context = Context::begin(Arc::new(stage));
    let said = |e: std::io::Error| format!("{}: {e}", folder.display());
    eprintln!("{}", texts().get("record-hello"));
    std::fs::write("/tmp/record.bashrc", START).map_err(said)?;
    Command::new("bash").args(["--rcfile", "/tmp/record.bashrc", "-i"]).status().map_err(said)?;
    if nodes > 0 {
        // This wait times out if the author left only a minority of the nodes running.
        let _ = wait(
            &context,
            &serde_yaml::from_str("one_leader: {}").map_err(|e| e.to_string())?,
            SETTLES,
        );
    }
    let lines = typed(&std::fs::read_to_string("/tmp/record.lines").map_err(said)?);
    let draft = draft(&context, nodes, &lines).ok_or_else(|| texts().get("record-nothing"))?;
    std::fs::create_dir(folder).map_err(said)?;
    for (name, text) in ["lab.yaml".into(), format!("{}.yaml", texts().tag())].iter().zip(&draft) {
        std::fs::write(folder.join(name), text).map_err(said)?;
    }
    println!("{}", told("record-written", &[("folder", &folder.display().to_string())]));
    Ok(())
}

/// Returns the commands that succeeded. Skips the first log entry, which comes from old shell
/// history, and the duplicate entry that is logged when the author enters an empty line.
fn typed(notes: &str) -> Vec<String> {
    let notes = notes.split_terminator('\0').map(|note| {
        let (status, rest) = note.split_once(' ').unwrap_or_default();
        let (number, line) = rest.trim_start().split_once(' ').unwrap_or_default();
        (status, number, line.trim())
    });
    let notes: Vec<_> = notes.collect();
    let new = notes.windows(2).filter(|pair| pair[0].1 != pair[1].1 && pair[1].0 == "0");
    new.map(|pair| pair[1].2.to_owned()).collect()
}
