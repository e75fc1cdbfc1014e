//! Hidden subcommands that the program runs itself. `ps` shows these names inside a world.

use std::ffi::OsString;
use std::path::Path;
use std::process::ExitCode;

use super::fail;
use crate::sandbox::{id_map, server};
use crate::world::reporter::{Introduction, Question, Reporter};
use crate::world::wire::socket_path;

/// `server NAME`: holds the namespaces of a storage server.
pub fn server(args: &[OsString]) -> ExitCode {
    let [name] = args else { return ExitCode::from(2) };
    let name = name.to_string_lossy().into_owned();
    if let Err(error) = server::become_server(&name) {
        return fail("server", &error, 3);
    }
    let introduction = Introduction {
        name: name.clone(),
        role: "server".into(),
        machine: name,
        ..Introduction::default()
    };
    let answer = |question: Question| question.answer(Ok(serde_json::Value::Null));
    match Reporter::connect(&socket_path(), introduction, answer) {
        Ok(_connection) => loop {
            nix::unistd::pause();
        },
        Err(error) => fail("server", &error, 3),
    }
}

/// `remove-world DIR`: removes a world's folder as the owner of its files.
pub fn remove_world(args: &[OsString]) -> ExitCode {
    let [dir] = args else { return ExitCode::from(2) };
    id_map::remove_world(Path::new(dir))
        .map_or_else(|error| fail("remove-world", &error, 5), ExitCode::from)
}
