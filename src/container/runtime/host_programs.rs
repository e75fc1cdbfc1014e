//! Finding programs on the host, and copying them into a running container.
//!
//! A container cannot see the host's files. Its package manager therefore sends a package name to
//! the monitor over [`SOCKET`]. The monitor replies with the package's commands and a tar archive
//! that contains the commands, their libraries and their data directories. The monitor reads only
//! the system's program and library directories, and it never writes into the container.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use super::super::packages::{self, Origin};
use crate::world::wire::{read_frame, write_frame};

/// The monitor's package socket, as seen in the container.
pub(super) const SOCKET: &str = "/dev/.packages";
/// The directories in which host programs are searched.
const PROGRAM_DIRS: &[&str] = &["/usr/bin", "/bin", "/usr/sbin", "/sbin", "/usr/local/bin"];
/// The directories from which the monitor may read.
const SYSTEM_DIRS: &[&str] = &["/usr", "/bin", "/sbin", "/lib", "/lib64", "/opt"];
/// How long either side waits for the other.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Returns true if this process runs in a container that has a package socket.
pub(crate) fn in_container() -> bool {
    Path::new(SOCKET).exists()
}

/// Returns the path of a host program.
pub(crate) fn find(name: &str) -> Option<String> {
    let mut paths = PROGRAM_DIRS.iter().map(|dir| format!("{dir}/{name}"));
    paths.find(|path| Path::new(path).is_file())
}

/// Lists the shared libraries and loaders of programs. A static program or a script has none.
pub(super) fn libraries(programs: &[&str]) -> io::Result<BTreeSet<String>> {
    let output = Command::new("ldd").args(programs).stdin(Stdio::null()).output()?;
    let text = String::from_utf8_lossy(&output.stdout);
    let words = text.lines().filter(|line| line.starts_with('\t')).flat_map(str::split_whitespace);
    Ok(words.filter(|word| word.starts_with('/')).map(String::from).collect())
}

/// Returns the commands of a package that is not in the catalogue. These are the commands that the
/// host's dpkg lists for the package. The package's name is also treated as a command if dpkg lists
/// no commands, or if the host has a program with that name.
pub(crate) fn commands_of(package: &str) -> Vec<String> {
    let list = fs::read_to_string(format!("/var/lib/dpkg/info/{package}.list")).unwrap_or_default();
    let files = list.lines().filter_map(|path| path.rsplit_once('/'));
    let programs = files.filter(|(dir, name)| PROGRAM_DIRS.contains(dir) && find(name).is_some());
    let mut commands: Vec<String> = programs.map(|(_, name)| name.into()).collect();
    if commands.is_empty() || find(package).is_some() && !commands.iter().any(|c| c == package) {
        commands.push(package.into());
    }
    commands
}

/// Answers package requests, one at a time, for as long as the monitor runs.
pub(super) fn serve(listener: &UnixListener) {
    for stream in listener.incoming().map_while(Result::ok) {
        let _ = answer(stream); // the package manager reports a broken connection itself
    }
}

fn answer(mut stream: UnixStream) -> io::Result<()> {
    stream.set_read_timeout(Some(TIMEOUT))?;
    stream.set_write_timeout(Some(TIMEOUT))?;
    let package: String = read_frame(&mut stream)?;
    let commands = match packages::find(&package) {
        _ if !packages::is_name(&package) => Vec::new(),
        Some(known) if known.origin == Origin::Host => known.commands().map(Into::into).collect(),
        Some(_) => Vec::new(),
        None => commands_of(&package),
    };
    let copyable = |name: &String| find(name).filter(|path| is_system_file(Path::new(path)));
    let programs: Vec<String> =
        commands.iter().map(copyable).collect::<Option<_>>().unwrap_or_default();
    write_frame(&mut stream, &programs)?;
    if programs.is_empty() { Ok(()) } else { send_files(&programs, stream) }
}

/// Returns true if a path, with its links resolved, is in a system directory. Returns false for
/// this program itself, which the world links into `/usr/sbin`.
fn is_system_file(path: &Path) -> bool {
    let Ok(real) = path.canonicalize() else { return false };
    SYSTEM_DIRS.iter().any(|dir| real.starts_with(dir))
        && std::env::current_exe().is_ok_and(|own| own != real)
}

fn send_files(programs: &[String], stream: UnixStream) -> io::Result<()> {
    let mut files: BTreeSet<PathBuf> = programs.iter().map(PathBuf::from).collect();
    files.extend(programs.iter().filter_map(|program| interpreter(program)));
    let mut binaries: Vec<String> = files.iter().map(|path| path.display().to_string()).collect();
    for dir in files.iter().flat_map(|program| data_dirs(program)).collect::<BTreeSet<_>>() {
        list_files(&dir, &mut files);
    }
    let plugins = files.iter().filter(|path| path.extension().is_some_and(|e| e == "so"));
    binaries.extend(plugins.map(|path| path.display().to_string()));
    let binaries: Vec<&str> = binaries.iter().map(String::as_str).collect();
    files.extend(libraries(&binaries)?.into_iter().map(PathBuf::from));

    let mut archive = tar::Builder::new(io::BufWriter::new(stream));
    for path in files.iter().filter(|path| is_system_file(path)) {
        // A file that the user cannot read on the host is left out.
        if let Ok(mut file) = fs::File::open(path) {
            archive.append_file(path.strip_prefix("/").unwrap_or(path), &mut file)?;
        }
    }
    io::Write::flush(&mut archive.into_inner()?)
}

/// Returns the interpreter of a script.
fn interpreter(program: &str) -> Option<PathBuf> {
    let mut start = [0; 128];
    let length = io::Read::read(&mut fs::File::open(program).ok()?, &mut start).ok()?;
    let line = String::from_utf8_lossy(start[..length].strip_prefix(b"#!")?).into_owned();
    let mut words = line.lines().next()?.split_whitespace();
    words
        .find(|word| !word.ends_with("/env"))
        .and_then(|word| find(word.rsplit('/').next()?))
        .map(Into::into)
}

/// Returns the directories in which a program conventionally keeps its modules and data, such as
/// `/usr/lib/python3.11`, `/usr/lib/git-core` or `/usr/share/vim`.
fn data_dirs(program: &Path) -> Vec<PathBuf> {
    let real = program.canonicalize().unwrap_or_default();
    let names =
        [program, &real].map(|path| path.file_name().unwrap_or_default().display().to_string());
    let dirs = names.iter().filter(|name| !name.is_empty()).flat_map(|name| {
        [format!("/usr/lib/{name}"), format!("/usr/lib/{name}-core"), format!("/usr/share/{name}")]
    });
    dirs.map(PathBuf::from).filter(|dir| dir.is_dir()).collect()
}

fn list_files(dir: &Path, files: &mut BTreeSet<PathBuf>) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            list_files(&entry.path(), files);
        } else if entry.path().is_file() {
            files.insert(entry.path());
        }
    }
}

/// Asks the monitor, from inside a container, for the host programs of a package. Returns their
/// paths, or an empty list if the host does not have the package. If `install` is true, also
/// unpacks the programs' files, without overwriting existing files.
pub(crate) fn request(package: &str, install: bool) -> io::Result<Vec<String>> {
    let mut stream = UnixStream::connect(SOCKET)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    write_frame(&mut stream, &package)?;
    let programs: Vec<String> = read_frame(&mut stream)?;
    if !install || programs.is_empty() {
        return Ok(programs);
    }
    let mut archive = tar::Archive::new(io::BufReader::new(stream));
    for entry in archive.entries()? {
        let mut entry = entry?;
        let path = Path::new("/").join(entry.path()?);
        if !path.exists() {
            // Write under a temporary name, so that a half-written file is never treated as
            // installed.
            let partial = path.with_file_name(".package-partial");
            path.parent().map(fs::create_dir_all).transpose()?;
            entry.unpack(&partial)?;
            fs::rename(partial, path)?;
        }
    }
    Ok(programs)
}
