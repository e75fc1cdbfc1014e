//! `terrarium run`: a fresh world for one command (or a shell), without a screen.

use std::ffi::OsString;
use std::io::IsTerminal;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::Parser;
use fluent_bundle::FluentValue;

use super::enter::refused;
use crate::i18n::Texts;
use crate::lab::Stage;
use crate::lab::keeper_stage::Live;
use crate::sandbox::{
    Error, Result, While, allowed_folders, enter, id_map, is_host_root, launch, world_folder,
    world_folder::Place,
};
use crate::tools::output::texts;
use crate::world::command::Command as Ask;
use crate::world::raft::Node;

/// Open a fresh world and run a command in it.
#[derive(Parser)]
#[command(name = "terrarium run")]
struct Args {
    /// Have so many Raft nodes up, with a leader elected, before the command starts.
    #[arg(long, value_name = "1-9", value_parser = clap::value_parser!(u8).range(1..=9))]
    nodes: Option<u8>,
    /// The seed of everything random in the world.
    #[arg(long, value_name = "NUMBER")]
    seed: Option<u64>,
    /// The world's name, for `terrarium enter --world NAME`; its state is then kept.
    #[arg(long, value_name = "NAME")]
    world: Option<String>,
    /// A folder of this machine that can be read inside, at its own path; may be given often.
    #[arg(long, value_name = "DIR")]
    see: Vec<PathBuf>,
    /// Leave the current folder out.
    #[arg(long, hide = true)]
    apart: bool,
    /// The command and its arguments; a shell if there is none.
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
    let here = || std::env::current_dir().when(|| "finding the current folder");
    let texts = texts();
    let mend = || texts.get("run-mend-folder");
    let work = if args.apart { None } else { Some(allowed_folders::to_write(&here()?, mend)?) };
    if let Some(work) = work.as_deref().filter(|_| is_host_root()) {
        allowed_folders::is_roots_alone(work)?;
    }
    let see =
        args.see.iter().map(|dir| allowed_folders::to_read(dir)).collect::<Result<Vec<_>>>()?;
    for private in see.iter().filter(|dir| allowed_folders::is_private(dir)) {
        eprintln!(
            "{}",
            texts.with("run-sees", &[("folder", private.display().to_string().into())])
        );
    }
    let passing = args.world.is_none();
    let name = args
        .world
        .clone()
        .unwrap_or_else(|| format!("{}{}", world_folder::PASSING, std::process::id()));
    let place = Place::of(&name)?;
    let lock = place.claim()?;
    let seed = args.seed.unwrap_or_else(rand::random);
    let spec = launch::Spec { place: place.clone(), seed, work, see };
    let opened = launch::open(&spec);
    let ran = opened.and_then(|opened| {
        // The kernel makes this folder where it can keep what a world changes.
        if !passing && !place.disk().join("layers/etc/work/work").exists() {
            eprintln!(
                "{}",
                texts.with("run-forgets", &[("folder", place.dir.display().to_string().into())])
            );
        }
        let ready = args.nodes.map_or(Ok(()), |nodes| have_leader(&place, nodes));
        let code = ready.and_then(|()| {
            if args.command.is_empty() && std::io::stdin().is_terminal() {
                greet(args.world.as_deref(), spec.work.as_deref(), texts);
            }
            run_inside(&place, spec.work.as_deref().unwrap_or(Path::new("/")), &args.command)
        });
        if code.as_ref().is_ok_and(|code| *code > 128) && enter::keeper(&place).is_err() {
            eprintln!("{}", texts.get("run-ended"));
        }
        drop(opened);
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

/// Tells who gets a shell where he is, what of it is real, and what will be left.
fn greet(world: Option<&str>, work: Option<&Path>, texts: &Texts) {
    let folder = work.map_or_else(|| "-".into(), |work| work.display().to_string());
    eprintln!("{}", texts.with("run-hello", &[("folder", FluentValue::from(folder))]));
    eprintln!(
        "{}",
        match world {
            Some(name) => texts.with("run-hello-kept", &[("name", FluentValue::from(name))]),
            None => texts.get("run-hello-passing"),
        }
    );
}

/// Starts the nodes and waits until one of them leads and has committed in its term.
fn have_leader(place: &Place, nodes: u8) -> Result<()> {
    let stage = Live::connect(&place.socket(), "run").when(|| "reaching the keeper")?;
    let asked = stage.run(Ask::Nodes(usize::from(nodes)));
    asked.map_err(|reason| Error::new(format!("starting {nodes} nodes"), reason))?;
    let deadline = Instant::now() + Duration::from_secs(30);
    loop {
        let world = stage.world();
        let leads =
            |leader: &Node| leader.last_term() == leader.term && leader.commit == leader.last();
        if world.raft.leader().is_some_and(|(_, leader)| leads(leader)) {
            return Ok(());
        }
        if !stage.changed(world.seq, deadline) {
            return Err(Error::new("electing a leader", "the nodes found none within 30 s"));
        }
    }
}

/// Runs the command in a child that joins the world, so that this process stays outside. (The thread that watched the nodes holds
/// nothing that the child needs.)
fn run_inside(place: &Place, dir: &Path, command: &[OsString]) -> Result<u8> {
    let run = || enter::join(place).and_then(|()| enter::run(command, dir, &place.name));
    enter::attend(|| run().unwrap_or_else(|error| refused("run", &error)))
}
