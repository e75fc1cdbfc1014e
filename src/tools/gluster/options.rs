//! `volume set`, `volume get` and `volume reset`.

use super::session::{Failure, Outcome, Session, say, warn};
use super::xml::{leaf, node};
use crate::tools::output::told;
use crate::volume::definition::{Status, Volume};
use crate::volume::glusterd::change::{Change, POOL};
use crate::volume::glusterd::groups;
use crate::volume::glusterd::protocol::CliPoolOptions;
use crate::volume::options::{self, GLOBAL, OPTIONS, Row, TABLE};

/// The size limit of a key together with its value, in bytes.
const MAX_OPTION: usize = 4096;

type Pairs = Vec<(String, String)>;

pub fn set(session: &Session, words: &[&str]) -> Outcome {
    let failed = |why: String| Failure::failed("volume set", &why);
    let (name, pairs): (_, Pairs) = match words {
        ["help"] => return help(),
        [name, "group", group] => {
            // This starts glusterd if necessary, which installs the standard groups.
            session.volume(name).map_err(failed)?;
            (name, groups::read(&session.place.state, group).map_err(Failure::Text)?)
        }
        [name, pairs @ ..] if !pairs.is_empty() && pairs.len().is_multiple_of(2) => {
            (name, pairs.chunks(2).map(|pair| (pair[0].into(), pair[1].into())).collect())
        }
        _ => return Err(Failure::Usage),
    };
    for (key, value) in &pairs {
        check(session, name, key, value).map_err(failed)?;
    }
    session.change(name, Change::SetOptions(pairs.clone()), false).map_err(failed)?;
    let keys = pairs.iter().filter_map(|(key, _)| Some(options::row(key)?.key));
    let inert: Vec<&str> = keys.filter(|key| !options::has_effect(key)).collect();
    if !inert.is_empty() {
        warn(&told("gluster-option-no-effect", &[("keys", &inert.join(", "))]));
    }
    let xml = || vec![leaf("cliOp", "volSet"), leaf("output", "Set volume successful")];
    session.print("volume set: success\n", xml)
}

/// Refuses text that the store's `key=value` files cannot hold. Also refuses options that must be
/// set with a dedicated command.
fn check(session: &Session, volume: &str, key: &str, value: &str) -> Result<(), String> {
    let has_control = key.chars().chain(value.chars()).any(char::is_control);
    if has_control || key.contains('=') || key.len() + value.len() > MAX_OPTION {
        return Err(told("gluster-bad-option-text", &[("limit", &MAX_OPTION.to_string())]));
    }
    let Some(row) = options::row(key) else { return Ok(()) };
    let key = row.key;
    let has_run = || session.volume(volume).is_ok_and(|v| v.status != Status::Created);
    let arguments = match key {
        "cluster.granular-entry-heal" if has_run() => {
            return Err(format!(
                " 'gluster volume set <VOLNAME> {key} {{enable, disable}}' is not supported. Use \
                 'gluster volume heal <VOLNAME> granular-entry-heal {{enable, disable}}' instead."
            ));
        }
        "features.bitrot" => "{enable|disable}",
        "features.scrub" => "scrub {pause|resume}",
        "features.scrub-freq" => "scrub-frequency {hourly|daily|weekly|biweekly|monthly}",
        "features.scrub-throttle" => "scrub-throttle  {lazy|normal|aggressive}",
        // glusterd checks this too, but its error message might not be in the user's language.
        _ if !row.is_supported => return options::check(key, value),
        _ => return Ok(()),
    };
    Err(format!(
        " 'gluster volume set <VOLNAME> {key}' is invalid command. Use 'gluster volume bitrot \
         <VOLNAME> {arguments}' instead."
    ))
}

fn help() -> Outcome {
    for option in OPTIONS {
        let description = told(&format!("gluster-about-{}", option.key.replace('.', "-")), &[]);
        let (key, default) = (option.key, option.default);
        say(&format!("Option: {key}\nDefault Value: {default}\nDescription: {description}\n"))?;
    }
    say(&told("gluster-other-options", &[]))
}

pub fn get(session: &Session, words: &[&str]) -> Outcome {
    let [name, key] = words else { return Err(Failure::Usage) };
    let found = match *name {
        POOL => session.ask(&CliPoolOptions {}).and_then(|pool| pool_values(&pool.values, key)),
        name => session.volume(name).and_then(|volume| volume_values(&volume, key)),
    };
    let found = found.map_err(|why| Failure::failed("volume get option", &why))?;
    let line = |key: &str, value: &str| format!("{key:<40} {value:<39}\n");
    let rows: String = found.iter().map(|(key, value)| line(key, value)).collect();
    session.print(&(line("Option", "Value") + &line("------", "-----") + &rows), || {
        let option = |(key, value): &(String, String)| {
            let value = value.strip_suffix(" (DEFAULT)").unwrap_or(value);
            node("Opt", vec![leaf("Option", key), leaf("Value", value)])
        };
        let count = node("volGetopts", vec![leaf("count", found.len())]);
        vec![count.and(found.iter().map(option).collect())]
    })
}

fn find(key: &str) -> Result<&'static Row, String> {
    options::row(key).ok_or_else(|| format!("Did you mean {}?", options::nearest(key)))
}

/// Returns a volume's values. Defaults end in ` (DEFAULT)` where GlusterFS marks them.
fn volume_values(volume: &Volume, key: &str) -> Result<Pairs, String> {
    let shown = |row: &Row| {
        let value = options::value(volume, row.key);
        let is_plain = volume.option(row.key).is_some()
            || row.hides_default_mark
            || (row.key, value) == ("cluster.quorum-type", "auto");
        (row.key.to_owned(), if is_plain { value.into() } else { format!("{value} (DEFAULT)") })
    };
    let is_listed =
        |row: &&Row| row.hides_default_mark || !matches!(row.section(), "nfs" | "config");
    match volume.option(key) {
        _ if key == "all" => Ok(TABLE.iter().filter(is_listed).map(shown).collect()),
        Some(value) => Ok(vec![(key.into(), value.into())]),
        None => Ok(vec![shown(find(key)?)]),
    }
}

/// Returns the values of the pool's options.
fn pool_values(set: &[(String, String)], key: &str) -> Result<Pairs, String> {
    let shown = |key: &str| {
        let Row { key, default, .. } = find(key)?;
        let value = match set.iter().find(|(own, _)| own == key) {
            _ if !GLOBAL.contains(key) => return Err("Not a valid option for all volumes".into()),
            Some((_, value)) => value.clone(),
            None if key.ends_with("op-version") => (*default).to_owned(),
            None => format!("{default} (DEFAULT)"),
        };
        Ok::<_, String>(((*key).to_owned(), value))
    };
    if key == "all" { GLOBAL.into_iter().map(shown).collect() } else { Ok(vec![shown(key)?]) }
}

pub fn reset(session: &Session, words: &[&str]) -> Outcome {
    let (name, key) = match words {
        [name] | [name, "force" | "all"] | [name, "all", "force"] => (name, None),
        [name, key] | [name, key, "force"] => (name, Some((*key).to_owned())),
        _ => return Err(Failure::Usage),
    };
    let reset = session.change(name, Change::Reset(key), false);
    reset.map_err(|why| Failure::failed("volume reset", &why))?;
    let xml = || vec![leaf("cliOp", "volReset"), leaf("output", "reset volume successful")];
    session.print("volume reset: success: reset volume successful\n", xml)
}
