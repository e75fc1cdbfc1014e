//! Serves the `lab` command on server1.
//!
//! Terrarium is not installed on real machines. There, `lab` is a shell script that sends its
//! arguments to this module, which runs the usual `lab` command on the user's computer.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Arc, Weak};
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine};
use parking_lot::Mutex;

use super::hosts::Machines;
use crate::i18n::{Message, Texts};

const RELAY: &str = include_str!("../../assets/real/relay");
/// The size limit of a request, in bytes.
const REQUEST_LIMIT: u64 = 1 << 20;

/// Serves requests on a new thread, and reconnects after a failure, until the machines are dropped.
pub(super) fn start(machines: Weak<Machines>, socket: PathBuf) {
    std::thread::spawn(move || {
        while let Some(relay) = machines.upgrade().map(|it| it.command("server1", RELAY, false)) {
            // If server1 is unreachable, the screen already says so.
            let _ = serve(relay, &socket);
            std::thread::sleep(Duration::from_secs(1));
        }
    });
}

fn serve(mut relay: Command, socket: &Path) -> io::Result<()> {
    relay.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).process_group(0);
    let mut child = relay.spawn()?;
    if let (Some(replies), Some(requests)) = (child.stdin.take(), child.stdout.take()) {
        let (replies, mut requests) = (Arc::new(Mutex::new(replies)), BufReader::new(requests));
        let mut line = String::new();
        while requests.by_ref().take(REQUEST_LIMIT).read_line(&mut line).is_ok_and(|n| n > 0) {
            let (line, replies, socket) =
                (std::mem::take(&mut line), replies.clone(), socket.to_owned());
            std::thread::spawn(move || {
                let (pid, request) = line.trim().split_once(' ')?;
                let (status, output, errors) = answer(request, &socket)?;
                let [output, errors] = [output, errors].map(|text| BASE64_STANDARD.encode(text));
                writeln!(replies.lock(), "{pid} {status}:{output}:{errors}").ok()
            });
        }
    }
    let _ = child.kill();
    child.wait().map(drop)
}

/// Runs `lab`. Returns its exit code, output and errors, or `None` if the request is malformed.
fn answer(request: &str, socket: &Path) -> Option<(i32, Vec<u8>, Vec<u8>)> {
    let request = BASE64_STANDARD.decode(request).ok()?;
    let request = String::from_utf8_lossy(&request);
    let mut words = request.split_terminator('\0');
    let (language, completing, pathinfo) = (words.next()?, words.next()?, words.next()?);
    let words: Vec<&str> = words.collect();
    // These verbs would act on the user's computer instead of on the machines.
    if let Some(verb @ (&"on" | &"union")) = words.iter().find(|word| **word != "--json") {
        let id = if *verb == "on" { "real-on-usage" } else { "real-unsupported" };
        let error = Message::new(id).with("command", verb).render(&Texts::new(language));
        return Some((2, Vec::new(), format!("lab: {error}\n").into()));
    }
    let mut lab = Command::new("/proc/self/exe");
    lab.arg0("lab").args(words).stdin(Stdio::null());
    lab.env("TERRARIUM_KEEPER", socket).env("TERRARIUM_WORLD", "real");
    lab.env("TERRARIUM_LANGUAGE", language).env("TERRARIUM_PATHINFO", pathinfo);
    lab.envs((!completing.is_empty()).then_some(("COMP_LINE", completing)));
    Some(match lab.output() {
        Ok(ran) => (ran.status.code().unwrap_or(1), ran.stdout, ran.stderr),
        Err(error) => (3, Vec::new(), format!("lab: {error}\n").into()),
    })
}
