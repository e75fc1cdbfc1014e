//! `terrarium run`: opens a world for one command or a shell, without the screen.

use std::ffi::OsString;
use std::io::IsTerminal;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::Parser;
use fluent_bundle::FluentValue;

use super::doctor;
use super::enter::refused;
use crate::i18n::{Message, Texts};
use crate::lab::Stage;
use crate::lab::keeper_stage::Live;
use crate::sandbox::{
    Error, Result, While, allowed_folders, enter, id_map, launch, world_folder, world_folder::Place,
};
use crate::sandbox::{allowed_folders::Unsafe, working_folder::WorkingFolder};
use crate::tools::output::texts;
use crate::world::command::Command as Ask;
use crate::world::raft::Node;

/// The working folder of a world that shares no folder with the host.
const PRIVATE_FOLDER: &str = "/root";

/// Open a new world and run a command or a shell in it.
#[derive(Parser)]
#[command(name = "terrarium run")]
pub(super) struct Args {
    /// Start N Raft nodes and wait for a leader before running the command.
    #[arg(long, value_name = "1-9", value_parser = clap::value_parser!(u8).range(1..=9))]
    nodes: Option<u8>,
    /// Seed for all randomness in the world [default: random]
    #[arg(long, value_name = "NUMBER")]
    seed: Option<u64>,
    /// Save the world under this name, or reopen the saved world.
    #[arg(long, value_name = "NAME")]
    world: Option<String>,
    /// Make a host folder readable at the same path. Can be repeated.
    #[arg(long, value_name = "DIR")]
    see: Vec<PathBuf>,
    /// Use DIR as the writable working folder. The world can change or delete anything in it. If
    /// you are root and other users can enter DIR, a program left there could give them root access.
    #[arg(long, value_name = "DIR", conflicts_with = "apart")]
    write: Option<PathBuf>,
    /// Share no working folder.
    #[arg(long, hide = true)]
    apart: bool,
    /// The command and its arguments [default: a shell]
    #[arg(last = true)]
    command: Vec<OsString>,
}

pub fn main(args: &[OsString]) -> ExitCode {
    let args = super::parse::<Args>("terrarium run", args);
    let code = run(&args).unwrap_or_else(|error| refused("run", &error));
    enter::forget_answers();
    enter::end_as(code, &args.command)
}

fn run(args: &Args) -> Result<u8> {
    world_folder::heal();
    let texts = texts();
    let see =
        args.see.iter().map(|dir| allowed_folders::to_read(dir)).collect::<Result<Vec<_>>>()?;
    for private in see.iter().filter(|dir| allowed_folders::is_private(dir)) {
        eprintln!(
            "{}",
            texts.with("run-sees", &[("folder", private.display().to_string().into())])
        );
    }
    let folder = working_folder(args)?;
    let work = folder.as_ref().map(|folder| folder.path.clone());
    let passing = args.world.is_none();
    let name = args
        .world
        .clone()
        .unwrap_or_else(|| format!("{}{}", world_folder::PASSING, std::process::id()));
    let place = Place::of(&name)?;
    let lock = place.claim().map_err(doctor::explain)?;
    let seed = args.seed.unwrap_or_else(rand::random);
    let spec = launch::Spec { place: place.clone(), seed, work, see };
    let opened = launch::open(&spec).map_err(doctor::explain);
    let ran = opened.and_then(|opened| {
        // overlayfs creates this folder only if the host's file system can store an upper layer. If
        // the folder is missing, warn the user.
        if !passing && !place.disk().join("layers/etc/work/work").exists() {
            eprintln!(
                "{}",
                texts.with("run-forgets", &[("folder", place.dir.display().to_string().into())])
            );
        }
        let ready = args.nodes.map_or(Ok(()), |nodes| wait_for_leader(&place, nodes));
        let code = ready.and_then(|()| {
            if args.command.is_empty() && std::io::stdin().is_terminal() {
                greet(args.world.as_deref(), spec.work.as_deref(), texts);
            }
            let private = Path::new(if args.apart { "/" } else { PRIVATE_FOLDER });
            run_inside(&place, spec.work.as_deref().unwrap_or(private), &args.command)
        });
        if code.as_ref().is_ok_and(|code| *code > 128) && enter::keeper(&place).is_err() {
            eprintln!("{}", texts.get("run-ended"));
        }
        drop(opened);
        drop(folder);
        if spec.work.is_some() && id_map::is_given_away(Path::new(".")) {
            eprintln!("{}", texts.get("run-given-away"));
        }
        code
    });
    if passing {
        place.remove()?;
    }
    drop(lock);
    ran
}

/// Returns the host folder that the world may write to. If the current folder is not safe to share,
/// prints the reason and returns `None`.
fn working_folder(args: &Args) -> Result<Option<WorkingFolder>> {
    if let Some(named) = &args.write {
        let folder = WorkingFolder::enter(named, true).map_err(|why| why.error(named))?;
        if folder.is_exposed {
            notice(Message::new("run-exposed").with("folder", folder.path.display()));
        }
        return Ok(Some(folder));
    }
    if args.apart {
        return Ok(None);
    }
    let folder = WorkingFolder::enter(Path::new("."), false).inspect_err(|why| {
        let can_override = matches!(why, Unsafe::OpenToOthers);
        let id = if can_override { "run-private-override" } else { "run-private" };
        notice(Message::new(id).nested("why", why.message()).with("private", PRIVATE_FOLDER));
    });
    Ok(folder.ok())
}

fn notice(message: Message) {
    eprintln!("terrarium run: {message}");
}

/// Tells an interactive user what the world shares with the host and what will be saved.
fn greet(world: Option<&str>, work: Option<&Path>, texts: &Texts) {
    match work {
        Some(work) => eprintln!("{}", Message::new("run-hello").with("folder", work.display())),
        None => eprintln!("{}", texts.get("run-hello-private")),
    }
    eprintln!(
        "{}",
        match world {
            Some(name) => texts.with("run-hello-kept", &[("name", FluentValue::from(name))]),
            None => texts.get("run-hello-passing"),
        }
    );
}

/// Starts the nodes and waits until a leader has committed an entry in its term.
fn wait_for_leader(place: &Place, nodes: u8) -> Result<()> {
    let stage = Live::connect(&place.socket(), "run").when(|| "reaching the keeper")?;
    let asked = stage.run(Ask::Nodes(usize::from(nodes)));
    asked.map_err(|reason| Error::new("--nodes", reason))?;
    let deadline = Instant::now() + Duration::from_secs(30);
    loop {
        let world = stage.world();
        let leads =
            |leader: &Node| leader.last_term() == leader.term && leader.commit == leader.last();
        if world.raft.leader().is_some_and(|(_, leader)| leads(leader)) {
            return Ok(());
        }
        if !stage.changed(world.seq, deadline) {
            return Err(Error::new("--nodes", Message::new("run-no-leader")));
        }
    }
}

/// Runs the command in a child that joins the world, so that this process stays outside. Forking is
/// safe because the thread that watched the nodes holds no lock that the child needs.
fn run_inside(place: &Place, dir: &Path, command: &[OsString]) -> Result<u8> {
    let run = || enter::join(place).and_then(|()| enter::run(command, dir, &place.name));
    enter::attend(|| run().unwrap_or_else(|error| refused("run", &error)))
}
