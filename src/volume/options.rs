//! The options of a volume: of GlusterFS's those on which something here acts.

use super::definition::Volume;

#[derive(Debug)]
pub struct Known {
    /// `network.ping-timeout`.
    pub key: &'static str,
    /// What holds when it is not set.
    pub default: &'static str,
    values: Values,
}

/// What may be set.
#[derive(Debug)]
enum Values {
    /// on/off, yes/no, true/false, enable/disable, 1/0.
    Switch,
    Number(u64, u64),
    OneOf(&'static [&'static str]),
}

pub const OPTIONS: &[Known] = &[
    Known { key: "cluster.self-heal-daemon", default: "on", values: Values::Switch },
    Known { key: "cluster.heal-timeout", default: "600", values: Values::Number(5, 2_147_483_647) },
    Known { key: "cluster.quorum-type", default: "auto", values: Values::OneOf(&["none", "auto"]) },
    Known { key: "network.ping-timeout", default: "42", values: Values::Number(0, 1013) },
];

/// Whether an option may be set to a value; why not follows `volume set: failed: `.
pub fn check(key: &str, value: &str) -> Result<(), String> {
    let known = OPTIONS.iter().find(|known| known.key == key);
    let absent = || {
        format!(
            "terrarium has no option {key}; `gluster volume set help` shows those that there are"
        )
    };
    let short = key.split_once('.').map_or(key, |(_, short)| short);
    Err(match known.ok_or_else(absent)?.values {
        Values::Switch if boolean(value).is_none() => {
            format!("option {short} {value}: '{value}' is not a valid boolean value")
        }
        Values::Number(low, high) => match value.parse::<u64>() {
            Ok(n) if (low..=high).contains(&n) => return Ok(()),
            Ok(_) => {
                format!("'{value}' in 'option {short} {value}' is out of range [{low} - {high}]")
            }
            Err(_) => format!("invalid number format \"{value}\" in option \"{short}\""),
        },
        Values::OneOf(words) if !words.contains(&value) => {
            let words = words.join(", ");
            format!(
                "option {short} {value}: '{value}' is not valid (possible options are {words}.)"
            )
        }
        _ => return Ok(()),
    })
}

/// The value in force: what was set, else the default.
pub fn value<'a>(volume: &'a Volume, key: &str) -> &'a str {
    let default = || match key {
        "cluster.quorum-type" if volume.replica < 3 => "none",
        _ => OPTIONS.iter().find(|known| known.key == key).map_or("", |known| known.default),
    };
    volume.option(key).unwrap_or_else(default)
}

pub fn is_on(volume: &Volume, key: &str) -> bool {
    boolean(value(volume, key)).unwrap_or(false)
}

/// A boolean as GlusterFS reads it, in any case.
fn boolean(value: &str) -> Option<bool> {
    match value.to_ascii_lowercase().as_str() {
        "1" | "on" | "yes" | "true" | "enable" => Some(true),
        "0" | "off" | "no" | "false" | "disable" => Some(false),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each default may be set, and each option is read by name somewhere in the volume's code.
    #[test]
    fn every_option_acts() {
        fn texts(dir: &std::path::Path, out: &mut String) {
            for entry in std::fs::read_dir(dir).unwrap().flatten().map(|e| e.path()) {
                if entry.is_dir() {
                    texts(&entry, out);
                } else if !entry.ends_with("volume/options.rs") {
                    *out += &std::fs::read_to_string(entry).unwrap();
                }
            }
        }
        let mut all = String::new();
        texts(&std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("src/volume"), &mut all);
        for known in OPTIONS {
            assert_eq!(check(known.key, known.default), Ok(()), "{}", known.key);
            assert!(all.contains(&format!("\"{}\"", known.key)), "nothing reads {}", known.key);
        }
    }
}
