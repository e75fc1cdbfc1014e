//! `terrarium lab …`: the course's own tools. (Inside a world the bare command `lab` is another thing: see [`crate::tools::lab`].)

mod person;
mod record;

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
use crate::lab::prove::{Proof, prove};
use crate::lab::{self, Course, Lab, Lang, Stage, progress};
use crate::tools::args::language;
use crate::tools::lab::is_inside;
use crate::tools::output::texts;
use crate::world::wire;

/// A lab file is invalid.
const INVALID: u8 = 4;
/// This machine cannot.
const CANNOT: u8 = 3;

/// The course's tools.
#[derive(Parser)]
#[command(name = "terrarium lab")]
pub(super) struct Args {
    #[command(subcommand)]
    what: What,
    /// A folder of labs instead of the built-in ones (also: TERRARIUM_LABS).
    #[arg(long, global = true, value_name = "FOLDER")]
    labs: Option<PathBuf>,
}

#[derive(Subcommand)]
enum What {
    /// List the labs.
    List,
    /// Begin a lab of your own: a folder with a small lab that works, to change.
    New {
        /// The folder; its name is the lab's.
        folder: PathBuf,
    },
    /// Do a step once in a shell, and have it as the draft of a lab.
    Record {
        /// The new folder, in this one; its name is the lab's.
        folder: PathBuf,
        /// In a world of so many Raft nodes.
        #[arg(long, value_name = "NUMBER", default_value_t = 0)]
        nodes: usize,
    },
    /// Look for mistakes in lab files; without a name, in those of every lab.
    Lint {
        /// Words of the lab's name or title, or the folder of one of your own.
        lab: Option<String>,
    },
    /// Let the machine do the labs: untouched each step fails, solved it passes, each mistake is recognized.
    Test(Test),
    /// Print the JSON Schema of lab.yaml.
    Schema,
}

#[derive(clap::Args)]
struct Test {
    /// Words of the lab's name or title, or the folder of one of your own; without it, every lab.
    lab: Option<String>,
    /// This step alone, by its number or words of its title; as a person, up to this step.
    #[arg(long, requires = "lab")]
    step: Option<String>,
    /// Do it as a person: on the real screen, by what stands there, with the mistakes that people make.
    #[arg(long)]
    as_person: bool,
    /// That person's terminal.
    #[arg(long, value_name = "COLUMNSxROWS", default_value = "120x40", value_parser = size)]
    size: (u16, u16),
    /// That person's language.
    #[arg(long, value_name = "LANGUAGE", default_value = "en", value_parser = language())]
    lang: Lang,
    /// For programs: a JSON object a line.
    #[arg(long)]
    json: bool,
    /// The student's seed.
    #[arg(long, value_name = "NUMBER", default_value_t = 1)]
    seed: u64,
    /// A lab of your own: again whenever you save one of its files.
    #[arg(long, requires = "lab")]
    watch: bool,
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
            labs(lab.as_deref(), &args).map_or_else(|code| code, |labs| lint(&labs))
        }
        What::Test(how) => {
            let test = || {
                labs(how.lab.as_deref(), &args)
                    .map_or_else(|code| code, |labs| test(&labs, how, args.labs.as_deref()))
            };
            let own = how.lab.as_deref().and_then(own_folder).filter(|_| how.watch);
            own.map_or_else(test, |folder| again_when_saved(&folder, test))
        }
    }
}

/// The labs that are meant, as their author wants them read: the one in this folder, or with these words in its name or title, or all.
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
    let row = |lab: &Arc<Lab>| {
        let done = progress::peek(&folder, lab);
        format!("{:<28} {done:>2}/{:<2}  {}\n", lab.id, lab.steps.len(), lab.title.get(lang))
    };
    print(&course.labs.iter().map(row).collect::<String>())
}

/// Does it now and whenever a file of the lab is saved.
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
    fail("lab test", &format!("watching {}: {why}", folder.display()), CANNOT)
}

/// The folder of a lab that is named by its path, or by that of its `lab.yaml`.
fn own_folder(said: &str) -> Option<PathBuf> {
    let path = Path::new(said).canonicalize().ok()?;
    if path.is_dir() { Some(path) } else { path.parent().map(Path::to_path_buf) }
}

/// Opens a world with this folder in it, and records there.
fn record_outside(folder: &Path, nodes: usize) -> ExitCode {
    if folder.exists() {
        return fail("lab record", &format!("{}: it exists already", folder.display()), 2);
    }
    let mut run = Command::new("/proc/self/exe");
    run.arg0("terrarium").arg("run").args((nodes > 0).then(|| format!("--nodes={nodes}")));
    run.args(["--", "terrarium", "lab", "record"]).arg(folder).arg(format!("--nodes={nodes}"));
    fail("lab record", &run.exec(), CANNOT)
}

/// Writes the first lab of an author, with its texts in the author's language.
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

/// What can be read is valid; what a language lacks is told, and fails no lab.
fn lint(labs: &[Arc<Lab>]) -> ExitCode {
    let mut text = String::new();
    for lab in labs {
        text += &format!("{}: ok, {} steps, {} points\n", lab.id, lab.steps.len(), lab.points());
        if lab.points() != 100 {
            text += &format!("{}: the labs of the course give 100 points each\n", lab.id);
        }
        for (tag, paths) in Lang::ALL.map(|lang| (lang.tag(), missing_texts(lab, lang))) {
            match paths.first().map(String::as_str) {
                Some("title") => {
                    text += &format!("{}: no texts in {tag}; the other language is shown\n", lab.id)
                }
                _ => paths
                    .iter()
                    .for_each(|path| text += &format!("{}: {tag} lacks {path}\n", lab.id)),
            }
        }
    }
    print(&text)
}

/// Each lab in a world of its own, opened by `terrarium run` around this same command; inside, the proof itself.
fn test(labs: &[Arc<Lab>], how: &Test, folder: Option<&Path>) -> ExitCode {
    let step = how.step.iter().zip(labs).map(|(said, lab)| find_step(lab, said)).next().transpose();
    let step = match step {
        Ok(step) => step.map(|step| step.id.as_str()),
        Err(why) => return fail("lab test", &why, 2),
    };
    let test = |lab| match is_inside() {
        true => inside(lab, how, step),
        false if how.as_person => by_person(lab, how, step, folder),
        false => outside(lab, how, step, folder),
    };
    let worst = labs.iter().try_fold(0, |worst, lab| test(lab).map(|code| worst.max(code)));
    worst.map_or_else(|why| fail("lab test", &why, CANNOT), ExitCode::from)
}

fn inside(lab: &Arc<Lab>, how: &Test, step: Option<&str>) -> Result<u8, String> {
    let stage = Live::connect(&wire::socket_path(), "check")
        .map_err(|e| format!("reaching the keeper: {e}"))?;
    let stage: Arc<dyn Stage> = Arc::new(stage);
    let mut said = |proof| super::say(&told(lab, &proof, how.json));
    Ok(u8::from(!prove(lab, &stage, how.seed, step, &mut said)))
}

/// Does the lab on a terminal of its own.
fn by_person(
    lab: &Arc<Lab>,
    how: &Test,
    step: Option<&str>,
    labs: Option<&Path>,
) -> Result<u8, String> {
    let own = how.lab.as_deref().and_then(own_folder);
    let labs = own.as_deref().map_or(labs, Path::parent).map(Path::to_path_buf);
    let mut said = |proof| super::say(&told(lab, &proof, how.json));
    Ok(u8::from(!Person::new(lab, labs, how.seed, (how.lang, how.size))?.run(step, &mut said)))
}

fn told(lab: &Lab, proof: &Proof, as_json: bool) -> String {
    let Proof { step, case, failed, took, .. } = proof;
    let seconds = took.as_secs_f64();
    if as_json {
        let proof = json!({"lab": lab.id, "step": step, "case": case, "failed": failed, "seconds": seconds});
        return format!("{proof}\n");
    }
    let verdict = failed.as_ref().map_or("ok".into(), |why| format!("FAILED: {why}"));
    format!("{}/{step} {case}: {verdict} ({seconds:.1} s)\n", lab.id)
}

/// Opens a world and runs this program in it. Gives its exit code.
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
    // SAFETY: one system call between fork and exec. The world ends with us, however we end.
    unsafe { run.pre_exec(|| Ok(prctl::set_pdeathsig(Signal::SIGKILL)?)) };
    run.arg(seed).args(step.map(|step| format!("--step={step}"))).stdin(Stdio::null());
    run.args(how.json.then_some("--json"));
    run.args(labs.iter().flat_map(|folder| ["--labs".as_ref(), folder.as_os_str()]));
    let status = run.status().map_err(|e| format!("opening a world: {e}"))?;
    Ok(status.code().and_then(|code| u8::try_from(code).ok()).unwrap_or(1))
}
