//! Values that differ between students.
//!
//! Two students should not submit identical logs. A lab therefore declares variables and their
//! possible values, and each student's seed selects one value deterministically. Commands, checks
//! and texts refer to a variable as `{name}`.

use std::collections::BTreeMap;

use serde::Deserialize;

/// The values that a variable may take.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(
    untagged,
    expecting = "a list of words, {from: NUMBER, to: NUMBER}, or {distinct: [WORDS]}"
)]
pub enum Choice {
    /// One of these words.
    Words(Vec<String>),
    /// An integer in a range.
    Range(Range),
    /// One of these words, but not the value of another variable that has the same list.
    Distinct(Distinct),
}

/// A list of words that several variables share.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Distinct {
    pub(super) distinct: Vec<String>,
}

/// A range of whole numbers, both ends included.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Range {
    /// The smallest value.
    pub from: u64,
    /// The largest value.
    pub to: u64,
}

/// One student's values, by variable name.
pub type Vars = BTreeMap<String, String>;

/// Picks a value for each variable. The same seed, lab and variable name always give the same
/// value, whatever the order in which the variables are declared.
pub fn pick(choices: &BTreeMap<String, Choice>, lab: &str, seed: u64) -> Vars {
    let mut unused = BTreeMap::<&[String], Vec<String>>::new();
    let mut vars = Vars::new();
    for (name, choice) in choices {
        let dice = mix(seed, &format!("{lab}/{name}"));
        let value = match choice {
            Choice::Words(words) => one_of(words, dice),
            Choice::Range(Range { from, to }) => {
                (from + dice % (to.saturating_sub(*from) + 1)).to_string()
            }
            Choice::Distinct(Distinct { distinct }) => {
                let unused = unused.entry(distinct).or_insert_with(|| distinct.clone());
                let value = one_of(unused, dice);
                unused.retain(|word| *word != value);
                value
            }
        };
        vars.insert(name.clone(), value);
    }
    vars
}

/// Returns the word that `dice` selects, or an empty string if there are no words.
fn one_of(words: &[String], dice: u64) -> String {
    let index = dice.checked_rem(words.len() as u64).and_then(|it| usize::try_from(it).ok());
    index.map_or_else(String::new, |index| words[index].clone())
}

/// Hashes `name` with FNV-1a, starting from the seed, and applies the SplitMix64 finaliser.
pub fn mix(seed: u64, name: &str) -> u64 {
    let start = seed ^ 0xcbf2_9ce4_8422_2325;
    let hash = name
        .bytes()
        .fold(start, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3));
    let mut z = hash.wrapping_add(0x9e37_79b9_7f4a_7c15);
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

#[cfg(test)]
mod tests {
    use super::{Choice, Range, pick};

    /// A seed always gives the same values, within the declared ranges. Other seeds give other
    /// values.
    #[test]
    fn a_seed_picks_its_own_values() {
        let choices = [
            ("key".into(), Choice::Words(vec!["tea".into(), "rice".into(), "salt".into()])),
            ("value".into(), Choice::Range(Range { from: 10, to: 99 })),
        ];
        let choices = choices.into_iter().collect();
        assert_eq!(pick(&choices, "a", 7), pick(&choices, "a", 7));
        let values: std::collections::BTreeSet<_> =
            (0..50).map(|seed| pick(&choices, "a", seed)).collect();
        assert!(values.len() > 30, "only {} different values for 50 students", values.len());
        assert!(values.iter().all(|v| (10..=99).contains(&v["value"].parse::<u64>().unwrap())));
    }
}
