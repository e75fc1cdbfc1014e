//! The table of all GlusterFS options, parsed from `assets/volume/options.tsv`.

use std::sync::LazyLock;

use super::value::ValueType;

const SOURCE: &str = include_str!("../../../assets/volume/options.tsv");

/// One option.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Row {
    /// The full key: `network.ping-timeout`.
    pub key: &'static str,
    /// The default value, or `(null)` if there is none.
    pub default: &'static str,
    pub value_type: ValueType,
    /// False if the option belongs to a feature that Terrarium does not have.
    pub is_supported: bool,
    /// The translator that the option belongs to: `protocol/client`.
    pub translator: &'static str,
    /// Column 5 of the table, which gives the option's name in its translator.
    name: &'static str,
    /// True if `volume get` shows the default without `(DEFAULT)`.
    pub hides_default_mark: bool,
}

impl Row {
    /// Returns the part of the key before the first dot: `network`.
    pub fn section(&self) -> &'static str {
        self.key.split('.').next().unwrap_or_default()
    }

    /// Returns the part of the key after the first dot: `ping-timeout`.
    pub fn short(&self) -> &'static str {
        self.key.split_once('.').map_or(self.key, |(_, short)| short)
    }

    /// Returns the option's name in its translator. Error messages use this name.
    pub fn local_name(&self) -> &'static str {
        if matches!(self.name, "=" | "-") { self.short() } else { self.name }
    }

    /// Returns true if the option appears in the volfile under its local name.
    pub fn is_in_volfile(&self) -> bool {
        self.name != "-"
    }

    fn parse(line: &'static str) -> Option<Self> {
        let fields: Vec<&'static str> = line.split('\t').collect();
        let [key, default, value_type, translator, name, support, rest @ ..] = &fields[..] else {
            return None;
        };
        Some(Self {
            key,
            default,
            value_type: ValueType::parse(value_type)?,
            is_supported: *support == "accepted",
            translator,
            name,
            hides_default_mark: rest == ["set"],
        })
    }
}

/// Every option, in the order and with the defaults and bounds of GlusterFS 10.3.
pub(crate) static TABLE: LazyLock<Vec<Row>> = LazyLock::new(|| {
    SOURCE.lines().filter(|line| !line.starts_with('#')).filter_map(Row::parse).collect()
});

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_parses_and_every_default_is_valid() {
        assert_eq!(TABLE.len(), SOURCE.lines().filter(|line| !line.starts_with('#')).count());
        for (i, row) in TABLE.iter().enumerate() {
            assert!(TABLE[..i].iter().all(|other| other.key != row.key), "duplicate {}", row.key);
            let is_unset = matches!(row.default, "(null)" | "" | "off");
            let valid = row.value_type.accepts(row.key, row.local_name(), row.default);
            assert!(is_unset || valid.is_ok(), "{}", row.key);
        }
    }
}
