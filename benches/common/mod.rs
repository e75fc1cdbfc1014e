//! Shared support for the benchmarks: the program under test, and argument parsing.

use std::ffi::OsString;

use clap::Parser;

/// The program, built with the same profile as the benchmark.
pub const TERRARIUM: &str = env!("CARGO_BIN_EXE_terrarium");

/// Returns the arguments after `cargo bench --bench NAME --`, without the `--bench` that cargo
/// adds.
pub fn words() -> Vec<OsString> {
    std::env::args_os().skip(1).filter(|word| word != "--bench").collect()
}

/// Parses the arguments. Exits on `--help` or a usage error.
pub fn parse<T: Parser>() -> T {
    T::parse_from(std::iter::once("bench".into()).chain(words()))
}
