//! Explains why a request to a node is taking a long time.

use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Duration;

use nix::unistd::{getpgrp, tcgetpgrp};
use serde_json::Value;

use crate::sandbox::machines;
use crate::tools::output::told;
use crate::world::{Command, client::Client, wire};

/// The delay before the explanation appears. It must exceed the four seconds that a normal write
/// takes in slow motion.
const QUIET_PERIOD: Duration = Duration::from_millis(5500);

/// Runs a request to a node, which is given by name or address. If the request takes a long time,
/// prints the reason on standard error. A background job prints nothing, because the text would
/// appear in the user's prompt.
pub fn patiently<T>(host: &str, request: impl FnOnce() -> T) -> T {
    let (done, waits) = channel::<()>();
    let host = host.to_owned();
    std::thread::spawn(move || {
        if waits.recv_timeout(QUIET_PERIOD) == Err(RecvTimeoutError::Timeout)
            && !tcgetpgrp(std::io::stderr()).is_ok_and(|front| front != getpgrp())
            && let Some(why) = why(&host)
        {
            eprintln!("{}", told("wait", &[("why", &why)]));
        }
    });
    let outcome = request();
    drop(done);
    outcome
}

/// Returns why a node is not answering, or `None` if `host` is not a node of this world.
pub fn why(host: &str) -> Option<String> {
    let (name, _) =
        machines::all().find(|(name, address)| name == host || address.to_string() == host)?;
    let status = Client::connect(&wire::socket_path()).ok()?.run("lab", Command::Status).ok()?;
    let (nodes, links) = (status["nodes"].as_array()?, status["links"].as_array()?);
    let node = nodes.iter().find(|node| node["name"] == *name)?;
    let is_between = |link: &Value, other: &Value| {
        let ends = [&link["from"], &link["to"]];
        ends.contains(&&node["name"])
            && ends.contains(&other)
            && (link["cut"] == true || link["held"] == true)
    };
    let is_reached = |other: &&Value| {
        other["state"] == "running"
            && (other["name"] == *name
                || !links.iter().any(|link| is_between(link, &other["name"])))
    };
    let reached = nodes.iter().filter(is_reached).count();
    let id = match () {
        () if node["alive"] == false => "error-not-running",
        () if node["state"] == "paused" => "error-paused",
        () if status["frozen"] == true => "wait-frozen",
        () if reached * 2 <= nodes.len() => "wait-minority",
        () if status["speed"] != 1.0 => "wait-slow",
        () => "wait-silent",
    };
    let (reached, all, speed) =
        (reached.to_string(), nodes.len().to_string(), status["speed"].to_string());
    Some(told(id, &[("name", &name), ("reached", &reached), ("all", &all), ("speed", &speed)]))
}
