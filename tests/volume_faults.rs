//! Grows and shrinks a volume under two writing mounts while faults are injected.
//!
//! By default it does one round of growing and shrinking. Set `TERRARIUM_FAULT_SECONDS=600` to
//! repeat that for ten minutes, and `TERRARIUM_FAULT_SEED` to vary the faults.

mod common;

use common::{Home, Who, err, out};

#[test]
fn no_acknowledged_write_is_lost_and_no_read_is_stale() {
    if !common::has_fuse() {
        return;
    }
    let setting = |name| std::env::var(name).unwrap_or_else(|_| "1".into());
    let (seconds, seed) = (setting("TERRARIUM_FAULT_SECONDS"), setting("TERRARIUM_FAULT_SEED"));
    let script = include_str!("volume_faults.sh");
    let home = Home::of(Who::User);
    let output = home
        .terrarium(["run", "--", "bash", "-c", script, "faults", &seconds, &seed])
        .output()
        .unwrap();
    print!("{}", out(&output));
    assert!(output.status.success(), "{}", err(&output));
}
