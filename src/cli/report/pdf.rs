//! Converts the report to PDF with a browser or LibreOffice, whichever is installed.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;

use super::failure::warn;
use super::syllabus::Scratch;
use crate::i18n::Message;

/// Browsers that take Chromium's arguments. They print the HTML page.
const BROWSERS: &[&str] =
    &["chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "microsoft-edge"];
/// The names of LibreOffice, which converts the Word file.
const OFFICES: &[&str] = &["soffice", "libreoffice"];
/// How long one program may take.
const TIMEOUT: Duration = Duration::from_secs(120);

/// Returns the first of these programs that is on `PATH`.
pub(super) fn installed(names: &[&'static str]) -> Option<&'static str> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let is_on_path =
        |name: &&str| std::env::split_paths(&path).any(|folder| folder.join(name).is_file());
    names.iter().copied().find(is_on_path)
}

/// Returns the report as a PDF. Temporary files go beside `page`, because a browser that was
/// installed as a snap cannot read `/tmp`.
pub(super) fn convert(html: &str, docx: &[u8], page: &Path) -> Result<Vec<u8>, Message> {
    let names = [BROWSERS, OFFICES].concat().join(", ");
    let mut result = Err(Message::new("report-no-printer").with("names", names));
    let page = std::path::absolute(page).unwrap_or_else(|_| page.into());
    for program in [BROWSERS, OFFICES].into_iter().filter_map(installed) {
        warn(&Message::new("report-prints").with("printer", program));
        let scratch =
            Scratch::new(page.parent().unwrap_or(&page)).map_err(|error| error.message())?;
        let (input, contents) = match BROWSERS.contains(&program) {
            true => (scratch.0.join("report.html"), html.as_bytes()),
            false => (scratch.0.join("report.docx"), docx),
        };
        let converted = std::fs::write(&input, contents)
            .and_then(|()| run(&mut command(program, &input, &scratch.0)))
            .and_then(|()| std::fs::read(scratch.0.join("report.pdf")));
        result = converted.map_err(|why| {
            Message::new("report-print-failed").with("printer", program).with("why", why)
        });
        if result.is_ok() {
            break;
        }
    }
    result
}

/// Builds the command that writes `report.pdf` into `folder`. The command uses a separate profile,
/// so it also works while the user has the browser or LibreOffice open.
fn command(program: &str, input: &Path, folder: &Path) -> Command {
    let option = |name: &str, file: &str| {
        OsString::from_iter([name.as_ref(), folder.join(file).as_os_str()])
    };
    let mut command = Command::new(program);
    command.arg("--headless");
    if BROWSERS.contains(&program) {
        command.args([
            "--disable-gpu",
            "--no-pdf-header-footer",
            "--no-first-run",
            "--disable-background-networking",
        ]);
        if nix::unistd::geteuid().is_root() {
            // Chromium refuses to start its sandbox as root.
            command.arg("--no-sandbox");
        }
        command
            .args([option("--user-data-dir=", "profile"), option("--print-to-pdf=", "report.pdf")]);
        command.arg(file_url(input));
    } else {
        command.arg(format!("-env:UserInstallation={}", file_url(&folder.join("profile"))));
        command.args(["--convert-to", "pdf", "--outdir"]).arg(folder).arg(input);
    }
    command
}

fn file_url(path: &Path) -> String {
    let encode = |byte: &u8| match byte.is_ascii_alphanumeric() || b"/-_.".contains(byte) {
        true => char::from(*byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    format!("file://{}", path.as_os_str().as_bytes().iter().map(encode).collect::<String>())
}

/// Runs a command, and kills it and its children after the time limit.
fn run(command: &mut Command) -> std::io::Result<()> {
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).process_group(0);
    let (mut child, deadline) = (command.spawn()?, Instant::now() + TIMEOUT);
    while Instant::now() < deadline {
        match child.try_wait()? {
            Some(status) if status.success() => return Ok(()),
            Some(status) => return Err(std::io::Error::other(status.to_string())),
            None => std::thread::sleep(Duration::from_millis(50)),
        }
    }
    let _ = killpg(Pid::from_raw(child.id().cast_signed()), Signal::SIGKILL);
    child.wait()?;
    Err(std::io::ErrorKind::TimedOut.into())
}
