//! The templates of `lxc-create`: what `-t TEMPLATE -- OPTIONS` asks for.

use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf};

use super::common::{inform, warn};
use crate::container::distribution::{self, Distribution, architecture};
use crate::container::image::TEMPLATES;
use crate::container::runtime::store::ContainerDir;
use crate::container::runtime::{Doing, Error};
use crate::container::wording::explain;
use crate::files::typed::identifier;
use crate::i18n::Message;
use crate::tools::table::table;

/// The longest answer that the `download` template reads.
const LONGEST_ANSWER: usize = 256;

/// What a new container's root file system is made from.
pub(super) enum Source {
    /// Nothing: the container gets only a config.
    None,
    BuiltIn(&'static Distribution),
    /// An OCI or Docker image, with its tag.
    Image(PathBuf, Option<String>),
    /// A tar archive of a root file system.
    Archive(PathBuf),
}

/// The options after `--`. Each is removed when the template reads it.
struct Options(Vec<String>);

impl Options {
    /// Removes an option in the form `-d VALUE`, `--dist VALUE` or `--dist=VALUE`.
    fn value(&mut self, names: &[&str]) -> Option<String> {
        let name_of = |word: &String| word.split('=').next().unwrap_or_default().to_string();
        let index = self.0.iter().position(|word| names.contains(&name_of(word).as_str()))?;
        match self.0.remove(index).split_once('=') {
            Some((_, value)) => Some(value.into()),
            None => (index < self.0.len()).then(|| self.0.remove(index)),
        }
    }

    fn flag(&mut self, names: &[&str]) -> bool {
        self.0.extract_if(.., |word| names.contains(&word.as_str())).count() > 0
    }
}

/// Interprets a template and its options. Returns `None` if they only ask for the list of images.
pub(super) fn source(
    place: &ContainerDir,
    template: &str,
    options: Vec<String>,
) -> Result<Option<Source>, Error> {
    let mut options = Options(options);
    let name = template.rsplit('/').next().unwrap_or(template);
    let source = match name.strip_prefix("lxc-").unwrap_or(name) {
        "none" => Source::None,
        "download" if options.flag(&["-l", "--list", "-h", "--help"]) => {
            inform(image_list());
            return Ok(None);
        }
        "download" => download(place, &mut options)?,
        "oci" => {
            let url = options.value(&["-u", "--url"]).or_else(|| options.0.pop());
            image(&url.ok_or_else(|| Message::new("container-oci-which"))?)?
        }
        "local" => {
            let path = options.value(&["-f", "--fstree", "--rootfs"]);
            Source::Archive(path.ok_or_else(|| Message::new("container-local-which"))?.into())
        }
        name => {
            let all = format!("{} download local oci none", TEMPLATES.join(" "));
            let unknown = || explain("container-no-template", template).with("templates", all);
            let distribution = Distribution::named(name).ok_or_else(unknown)?;
            let release = options.value(&["-r", "-R", "--release"]);
            built_in(place, distribution, release, options.value(&["-a", "--arch"]))
        }
    };
    if !options.0.is_empty() {
        warn(place, explain("container-template-options", options.0.join(" ")));
    }
    Ok(Some(source))
}

/// The `download` template, which asks for whatever its options do not specify.
fn download(place: &ContainerDir, options: &mut Options) -> Result<Source, Error> {
    let name = options.value(&["-d", "--dist"]);
    let (release, arch) = (options.value(&["-r", "--release"]), options.value(&["-a", "--arch"]));
    // These options only affect the download, so they are accepted and ignored.
    options.flag(&["--no-validate", "--flush-cache", "--force-cache"]);
    options.value(&["--keyserver"]);
    options.value(&["--server"]);
    // A script that names the distribution does not expect its standard input to be read.
    let is_asking = name.is_none() || io::stdin().is_terminal();
    if name.is_none() {
        inform(image_list());
    }
    let answer = |given: Option<String>, question: &str, default: &str| {
        given.or_else(|| is_asking.then(|| ask(question, default))?)
    };
    let default = distribution::ALL[0].name;
    let name = answer(name, "Distribution", default).unwrap_or_else(|| default.into());
    let unknown = || explain("container-no-distribution", &name).with("all", TEMPLATES.join(" "));
    let distribution = Distribution::named(&identifier(&name)).ok_or_else(unknown)?;
    let release = answer(release, "Release", distribution.releases[0]);
    Ok(built_in(place, distribution, release, answer(arch, "Architecture", architecture())))
}

/// Asks a question. Returns `None` for an empty answer or at the end of the input.
fn ask(question: &str, default: &str) -> Option<String> {
    print!("{question} [{default}]: ");
    let _ = io::stdout().flush();
    // Reading single bytes leaves the rest of the input for the next command.
    let mut bytes = std::iter::from_fn(|| {
        let mut byte = [0];
        (nix::unistd::read(io::stdin(), &mut byte) == Ok(1)).then_some(byte[0])
    });
    let line: Vec<u8> = bytes.by_ref().take(LONGEST_ANSWER).take_while(|b| *b != b'\n').collect();
    let answer = String::from_utf8_lossy(&line).trim().to_string();
    if !io::stdin().is_terminal() {
        crate::tools::output::say(&format!("{answer}\n"));
    }
    Some(answer).filter(|answer| !answer.is_empty())
}

fn image_list() -> String {
    let row = |d: &Distribution| {
        [d.name, d.releases[0], architecture(), "default"].map(Into::into).into()
    };
    let rows: Vec<_> = distribution::ALL.iter().map(row).collect();
    table(&["DIST", "RELEASE", "ARCH", "VARIANT"], &rows)
}

/// Selects a built-in image, with a warning if it is not the requested release or architecture.
fn built_in(
    place: &ContainerDir,
    distribution: &'static Distribution,
    release: Option<String>,
    arch: Option<String>,
) -> Source {
    let is_among =
        |wanted: &String, names: &[&str]| names.iter().any(|n| n.eq_ignore_ascii_case(wanted));
    let missing = [
        release.filter(|release| !is_among(release, distribution.releases)),
        arch.filter(|arch| !is_among(arch, &[architecture(), std::env::consts::ARCH])),
    ];
    let missing: Vec<String> = missing.into_iter().flatten().collect();
    if !missing.is_empty() {
        let made = format!("{} {} {}", distribution.name, distribution.releases[0], architecture());
        warn(place, explain("container-other-release", missing.join(" ")).with("made", made));
    }
    Source::BuiltIn(distribution)
}

/// Parses `oci:DIR[:TAG]`, `docker-archive:TAR[:TAG]` or a plain path.
fn image(url: &str) -> Result<Source, Error> {
    if url.contains("://") {
        return Err(explain("container-oci-registry", url).into());
    }
    let transports = ["oci-archive:", "oci:", "docker-archive:", "dir:"];
    let location = transports.iter().find_map(|prefix| url.strip_prefix(prefix)).unwrap_or(url);
    let (path, tag) = match location.split_once(':') {
        Some((path, tag)) if !Path::new(location).exists() => (path, Some(tag.into())),
        _ => (location, None),
    };
    Ok(Source::Image(Path::new(path).canonicalize().at(path)?, tag))
}
