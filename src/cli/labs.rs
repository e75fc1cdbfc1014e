//! `terrarium lab`: commands for listing, writing and testing labs. The `lab` command inside a
//! world is a different program; see [`crate::tools::lab`].

mod person;
mod real;
mod record;

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};
use std::sync::Arc;

use clap::{Parser, Subcommand};
use nix::sys::inotify::{AddWatchFlags, InitFlags, Inotify, InotifyEvent};
use nix::sys::{prctl, signal::Signal};
use serde_json::json;

use self::person::Person;
use super::fail;
use super::find::{find_lab, find_step};
use crate::lab::keeper_stage::Live;
use crate::lab::lab_yaml::Bad;
use crate::lab::lint::missing_texts;
use crate::lab::prove::{Proof, Variants, prove_variants};
use crate::lab::text::tr;
use crate::lab::{self, Course, Lab, Lang, Stage, progress};
use crate::tools::args::language;
use crate::tools::lab::is_inside;
use crate::tools::output::texts;
use crate::world::wire;

/// The exit code for an invalid lab file.
const INVALID: u8 = 4;
/// The exit code when a world cannot be started on this host.
const CANNOT: u8 = 3;

/// List, write and test labs.
#[derive(Parser)]
#[command(name = "terrarium lab")]
pub(super) struct Args {
    #[command(subcommand)]
    what: What,
    /// Use the labs in this folder instead of the built-in ones (or set TERRARIUM_LABS).
    #[arg(long, global = true, value_name = "FOLDER")]
    labs: Option<PathBuf>,
    /// Print JSON (for `test`, one object per line).
    #[arg(long, global = true)]
    json: bool,
}

#[derive(Subcommand)]
enum What {
    /// List the labs.
    List,
    /// Create a new lab from a small working example.
    New {
        /// The folder to create; its name becomes the lab's id.
        folder: PathBuf,
    },
    /// Record a shell session as the draft of a lab.
    Record {
        /// The folder to create in the current directory; its name becomes the lab's id.
        folder: PathBuf,
        /// Start this many Raft nodes.
        #[arg(long, value_name = "NUMBER", default_value_t = 0)]
        nodes: usize,
    },
    /// Check lab files for errors.
    Lint {
        /// Part of a lab's name or title, or the folder of your own lab (default: all labs).
        lab: Option<String>,
    },
    /// Test that each step fails at first, passes when solved, and recognizes its known mistakes.
    Test(Test),
    /// Print the JSON Schema of lab.yaml.
    Schema,
}

#[derive(Clone, clap::Args)]
struct Test {
    /// Part of a lab's name or title, or the folder of your own lab (default: all labs).
    lab: Option<String>,
    /// Test only this step, given by number or title; with --as-person, stop after it.
    #[arg(long, requires = "lab")]
    step: Option<String>,
    /// Simulate a student who uses the real screen and makes common mistakes.
    #[arg(long, conflicts_with_all = ["real", "hosts"])]
    as_person: bool,
    /// The terminal size for --as-person.
    #[arg(long, value_name = "COLUMNSxROWS", default_value = "120x40", value_parser = size)]
    size: (u16, u16),
    /// The language for --as-person.
    #[arg(long, value_name = "LANGUAGE", default_value = "en", value_parser = language())]
    lang: Lang,
    /// Repeat the test this many times, with consecutive seeds.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..))]
    times: u32,
    #[arg(skip)]
    json: bool,
    /// The student's seed.
    #[arg(long, value_name = "NUMBER", default_value_t = 1)]
    seed: u64,
    /// Test only the variant of each step that the seed selects (implied by --times).
    #[arg(long)]
    one_variant: bool,
    /// Run the test again whenever a file of your lab is saved.
    #[arg(long, requires = "lab")]
    watch: bool,
    #[command(flatten)]
    machines: super::real::Options,
}

fn size(text: &str) -> Result<(u16, u16), String> {
    let size = text
        .split_once('x')
        .and_then(|(columns, rows)| Some((columns.parse().ok()?, rows.parse().ok()?)));
    size.ok_or_else(|| "expected a size like 80x24".into())
}

pub fn main(args: &[OsString]) -> ExitCode {
    let args = super::parse::<Args>("terrarium lab", args);
    match &args.what {
        What::Schema => print(lab::SCHEMA),
        What::New { folder } => new(folder),
        What::Record { folder, nodes } if is_inside() => record::record(folder, *nodes)
            .map_or_else(|why| fail("lab record", &why, CANNOT), |()| ExitCode::SUCCESS),
        What::Record { folder, nodes } => record_outside(folder, *nodes),
        What::List => list(&args),
        What::Lint { lab } => {
            labs(lab.as_deref(), &args).map_or_else(|code| code, |labs| lint(&labs, args.json))
        }
        What::Test(how) => {
            let one_variant = how.one_variant || how.times > 1;
            let how = &Test { json: args.json, one_variant, ..how.clone() };
            let test = || {
                labs(how.lab.as_deref(), &args)
                    .map_or_else(|code| code, |labs| test(&labs, how, args.labs.as_deref()))
            };
            let own = how.lab.as_deref().and_then(own_folder).filter(|_| how.watch);
            own.map_or_else(test, |folder| again_when_saved(&folder, test))
        }
    }
}

/// Loads and lints the labs that the `said` argument selects. The argument is a lab's folder or
/// part of a lab's name or title. Without it, all labs are selected.
fn labs(said: Option<&str>, args: &Args) -> Result<Vec<Arc<Lab>>, ExitCode> {
    if let Some(folder) = said.and_then(own_folder) {
        return Lab::from_folder(&folder)
            .map(|lab| vec![Arc::new(lab)])
            .map_err(|bad| invalid(&bad));
    }
    let course = Course::lint(args.labs.as_deref()).map_err(|bad| invalid(&bad))?;
    course.broken.iter().for_each(|bad| eprintln!("{bad}"));
    match said {
        Some(said) => {
            find_lab(&course, said).map(|lab| vec![lab.clone()]).map_err(|why| fail("lab", &why, 2))
        }
        None if course.broken.is_empty() => Ok(course.labs),
        None => Err(ExitCode::from(INVALID)),
    }
}

fn print(text: &str) -> ExitCode {
    super::say(text);
    ExitCode::SUCCESS
}

fn invalid(bad: &Bad) -> ExitCode {
    eprintln!("{bad}");
    ExitCode::from(INVALID)
}

fn list(args: &Args) -> ExitCode {
    let course = match args.labs.as_deref().map_or_else(Course::of_environment, Course::from_folder)
    {
        Ok(course) => course,
        Err(bad) => return invalid(&bad),
    };
    course.broken.iter().for_each(|bad| eprintln!("{bad}"));
    let (folder, lang) = (progress::folder(), texts().lang());
    let labs =
        course.labs.iter().map(|lab| (lab, lab.title.get(lang), progress::peek(&folder, lab)));
    if args.json {
        return print_json(labs.map(|(lab, title, done)| {
            let (steps, points) = (lab.steps.len(), lab.points());
            json!({
                "id": lab.id, "title": title, "steps": steps, "done": done, "points": points,
                "optional": lab.is_optional,
            })
        }));
    }
    let rows = labs.map(|(lab, title, done)| {
        let title = if lab.is_optional { tr!("lab-optional", title = title) } else { title.into() };
        format!("{:<28} {done:>2}/{:<2}  {title}\n", lab.id, lab.steps.len())
    });
    print(&rows.collect::<String>())
}

fn print_json(labs: impl Iterator<Item = serde_json::Value>) -> ExitCode {
    print(&format!("{:#}\n", json!({"schema": 1, "labs": labs.collect::<Vec<_>>()})))
}

/// Runs the test now and whenever a file of the lab is saved.
fn again_when_saved(folder: &Path, test: impl Fn() -> ExitCode) -> ExitCode {
    let watched = || {
        let saved = Inotify::init(InitFlags::IN_CLOEXEC)?;
        saved.add_watch(folder, AddWatchFlags::IN_CLOSE_WRITE | AddWatchFlags::IN_MOVED_TO)?;
        loop {
            test();
            println!();
            let is_ours = |event: &InotifyEvent| {
                event.name.as_ref().is_some_and(|name| name.as_bytes().ends_with(b".yaml"))
            };
            while !saved.read_events()?.iter().any(is_ours) {}
        }
    };
    let Err::<Infallible, nix::Error>(why) = watched();
    fail("lab test", &tr!("lab-cannot-watch", folder = folder.display(), why = why), CANNOT)
}

/// Returns the folder of a lab that is given by its path or by the path of its `lab.yaml`.
fn own_folder(said: &str) -> Option<PathBuf> {
    let path = Path::new(said).canonicalize().ok()?;
    if path.is_dir() { Some(path) } else { path.parent().map(Path::to_path_buf) }
}

/// Opens a world that can see the current directory, and records a shell session in that world.
fn record_outside(folder: &Path, nodes: usize) -> ExitCode {
    if folder.exists() {
        return fail("lab record", &tr!("record-exists", folder = folder.display()), 2);
    }
    let mut run = Command::new("/proc/self/exe");
    run.arg0("terrarium").arg("run").args((nodes > 0).then(|| format!("--nodes={nodes}")));
    run.args(["--", "terrarium", "lab", "record"]).arg(folder).arg(format!("--nodes={nodes}"));
    fail("lab record", &run.exec(), CANNOT)
}

/// Writes the example lab, with texts in the user's language.
fn new(folder: &Path) -> ExitCode {
    let lang = texts().lang();
    let texts = match lang {
        Lang::En => include_str!("../../assets/lab/en.yaml"),
        Lang::ZhCn => include_str!("../../assets/lab/zh-CN.yaml"),
    };
    let files = [
        ("lab.yaml".into(), include_str!("../../assets/lab/lab.yaml")),
        (format!("{}.yaml", lang.tag()), texts),
    ];
    let made = std::fs::create_dir_all(folder.parent().unwrap_or(Path::new("."))).and_then(|()| {
        std::fs::create_dir(folder)?;
        files.iter().try_for_each(|(name, text)| std::fs::write(folder.join(name), text))
    });
    if let Err(why) = made {
        return fail("lab new", &format!("{}: {why}", folder.display()), 1);
    }
    files.iter().for_each(|(name, _)| println!("{}", folder.join(name).display()));
    let name = folder.display().to_string();
    let quote = if name.contains(' ') { "'" } else { "" };
    println!("\nterrarium lab test {quote}{name}{quote}");
    ExitCode::SUCCESS
}

/// Summarises valid labs. A missing translation is listed but is not an error.
fn lint(labs: &[Arc<Lab>], as_json: bool) -> ExitCode {
    labs.iter().flat_map(|lab| &lab.notices).for_each(|notice| eprintln!("{notice}"));
    let missing = |lab: &Lab| Lang::ALL.map(|lang| (lang.tag(), missing_texts(lab, lang)));
    if as_json {
        return print_json(labs.iter().map(|lab| {
            let (missing, steps) = (BTreeMap::from(missing(lab)), lab.steps.len());
            json!({"id": lab.id, "steps": steps, "points": lab.points(), "missing": missing})
        }));
    }
    let mut text = String::new();
    for lab in labs {
        let mut lines = vec![tr!("lab-lint-ok", steps = lab.steps.len(), points = lab.points())];
        lines.extend((lab.points() != 100).then(|| tr!("lab-lint-points")));
        for (language, paths) in missing(lab) {
            if paths.first().is_some_and(|path| path == "title") {
                lines.push(tr!("lab-lint-no-language", language = language));
            } else {
                let line =
                    |path: &String| tr!("lab-lint-no-text", language = language, path = path);
                lines.extend(paths.iter().map(line));
            }
        }
        text.extend(lines.iter().map(|line| format!("{}: {line}\n", lab.id)));
    }
    print(&text)
}

/// Tests each lab in its own world, by running this command again under `terrarium run`.
fn test(labs: &[Arc<Lab>], how: &Test, folder: Option<&Path>) -> ExitCode {
    let step = how.step.iter().zip(labs).map(|(said, lab)| find_step(lab, said)).next().transpose();
    let step = match step {
        Ok(step) => step.map(|step| step.id.as_str()),
        Err(why) => return fail("lab test", &why, 2),
    };
    if how.machines.is_real() {
        return real::test(labs, how, step);
    }
    if let ([lab], Some(_)) = (labs, &how.lab)
        && lab.is_real_only
    {
        return fail("lab test", &tr!("real-only", lab = lab.id), 2);
    }
    let labs: Vec<_> = labs.iter().filter(|lab| !lab.is_real_only).cloned().collect();
    let test = |(round, lab): (u32, &Arc<Lab>)| {
        let how = &Test { seed: how.seed.wrapping_add(round.into()), ..how.clone() };
        match is_inside() {
            true => inside(lab, how, step),
            false if how.as_person => by_person(lab, how, step, folder),
            false => outside(lab, how, step, folder),
        }
    };
    let mut runs = (0..how.times).flat_map(|round| labs.iter().map(move |lab| (round, lab)));
    let worst = runs.try_fold(0, |worst, run| test(run).map(|code| worst.max(code)));
    worst.map_or_else(|why| fail("lab test", &why, CANNOT), ExitCode::from)
}

fn inside(lab: &Arc<Lab>, how: &Test, step: Option<&str>) -> Result<u8, String> {
    let stage = Live::connect(&wire::socket_path(), "check")
        .map_err(|e| tr!("lab-cannot-connect", why = e))?;
    let stage: Arc<dyn Stage> = Arc::new(stage);
    let mut said = |proof| super::say(&format_proof(lab, &proof, how.json));
    let variants = if how.one_variant { Variants::OfSeed } else { Variants::All };
    Ok(u8::from(!prove_variants(lab, &stage, (how.seed, variants), step, &mut said)))
}

/// Tests the lab through the screen, on a pseudo-terminal.
fn by_person(
    lab: &Arc<Lab>,
    how: &Test,
    step: Option<&str>,
    labs: Option<&Path>,
) -> Result<u8, String> {
    let own = how.lab.as_deref().and_then(own_folder);
    let labs = own.as_deref().map_or(labs, Path::parent).map(Path::to_path_buf);
    let mut said = |proof| super::say(&format_proof(lab, &proof, how.json));
    Ok(u8::from(!Person::new(lab, labs, how.seed, (how.lang, how.size))?.run(step, &mut said)))
}

fn format_proof(lab: &Lab, proof: &Proof, as_json: bool) -> String {
    let Proof { step, case, failed, took, .. } = proof;
    let seconds = took.as_secs_f64();
    if as_json {
        let proof = json!({"lab": lab.id, "step": step, "case": case, "failed": failed, "seconds": seconds});
        return format!("{proof}\n");
    }
    let verdict = failed.as_ref().map_or("ok".into(), |why| format!("FAILED: {why}"));
    format!("{}/{step} {case}: {verdict} ({seconds:.1} s)\n", lab.id)
}

/// Opens a world, runs the test in it, and returns its exit code.
fn outside(lab: &Lab, how: &Test, step: Option<&str>, labs: Option<&Path>) -> Result<u8, String> {
    let exe = std::env::current_exe().map_err(|e| e.to_string())?;
    let labs = labs
        .map(Path::to_path_buf)
        .or_else(|| std::env::var_os("TERRARIUM_LABS").map(PathBuf::from));
    let labs = labs
        .map(|folder| folder.canonicalize().map_err(|e| format!("{}: {e}", folder.display())))
        .transpose()?;
    let own = how.lab.as_deref().and_then(own_folder);
    let (word, see) = match &own {
        Some(folder) => (folder.as_os_str(), own.as_ref()),
        None => (lab.id.as_ref(), labs.as_ref()),
    };
    let mut run = Command::new(exe);
    let seed = format!("--seed={}", how.seed);
    run.args(["run", &seed, "--apart"]);
    run.args(see.iter().flat_map(|folder| ["--see".as_ref(), folder.as_os_str()]));
    run.args(["--", "terrarium", "lab", "test"]).arg(word);
    // SAFETY: the closure makes only one system call between fork and exec. That call makes the
    // world end when this process exits.
    unsafe { run.pre_exec(|| Ok(prctl::set_pdeathsig(Signal::SIGKILL)?)) };
    run.arg(seed).args(step.map(|step| format!("--step={step}"))).stdin(Stdio::null());
    run.args(how.json.then_some("--json")).args(how.one_variant.then_some("--one-variant"));
    run.args(labs.iter().flat_map(|folder| ["--labs".as_ref(), folder.as_os_str()]));
    let status = run.status().map_err(|e| tr!("lab-cannot-open", why = e))?;
    Ok(status.code().and_then(|code| u8::try_from(code).ok()).unwrap_or(1))
}
