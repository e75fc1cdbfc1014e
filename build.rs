//! Links the program at a fixed address.
//!
//! Every `lxc-attach`, brick, mount and node is a new process of this binary. As a
//! position-independent executable, it would need 35,000 relocations (two hundred pages) before
//! each `main`, which is most of the start-up time. The cost is that the program's own code has no
//! address randomisation; libraries, heap and stacks keep theirs.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var("CARGO_CFG_TARGET_ENV").is_ok_and(|env| env == "gnu") {
        println!("cargo::rustc-link-arg-bins=-no-pie");
    }
}
