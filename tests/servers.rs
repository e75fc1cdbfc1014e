//! Tests that each server behaves like a separate machine, as root and as an ordinary user.
//!
//! Each test is a bash script in `tests/servers/` that runs inside a world. `helpers.sh` defines
//! their assertions.

mod common;

use std::fs;
use std::path::Path;

use common::{Home, Who, err, everybody, has_fuse, has_tools, out};

/// Runs one function of a script in the saved world `name`.
fn run_in(home: &Home, name: &str, script: &str, function: &str) {
    let read = |file: &str| {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/servers");
        fs::read_to_string(folder.join(file)).unwrap()
    };
    // The script is a file, so that `pgrep -f` does not match its text.
    let text = format!("{}\n{}\n{function}\n", read("helpers.sh"), read(script));
    let path = home.work().join(format!("{function}.sh"));
    fs::write(&path, text).unwrap();
    let output = home.terrarium(["run", "--world", name, "--", "bash"]).arg(path).output().unwrap();
    assert!(output.status.success(), "{function}:\n{}{}", out(&output), err(&output));
}

/// Runs functions of a script in one world, which is closed and reopened between them.
fn run(script: &str, functions: &[&str], tools: &[&str]) {
    if has_fuse() && has_tools(&["bash"]) && has_tools(tools) {
        for home in everybody().into_iter().map(Home::of) {
            functions.iter().for_each(|function| run_in(&home, "test", script, function));
        }
    }
}

/// Unpacks a world that an earlier release saved, and checks it on the first and second start.
fn open_saved(release: &str, function: &str) {
    if !(has_fuse() && has_tools(&["bash", "tar"])) {
        return;
    }
    // Run as root only for a version 1 world. Version 1 stored root's files with the host's IDs,
    // which matches what tar does here, but version 2 used other IDs.
    for who in everybody().into_iter().filter(|who| *who == Who::User || release == "9d4259f") {
        let home = Home::of(who);
        let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/compat/fixtures");
        let archive = fs::File::open(fixtures.join(release).join("servers.tar.gz")).unwrap();
        let unpack = "mkdir \"$XDG_STATE_HOME\" && tar --xattrs --xattrs-include='user.*' \
                      --delay-directory-restore -C \"$XDG_STATE_HOME\" -xpz";
        assert!(home.command("sh").args(["-c", unpack]).stdin(archive).status().unwrap().success());
        (0..2).for_each(|_| run_in(&home, "old", "saved.sh", function));
    }
}

#[test]
fn each_server_has_its_own_files_and_keeps_them() {
    run("machines.sh", &["own_files", "own_files_after_reopening"], &[]);
}

#[test]
fn a_brick_can_be_anywhere_and_be_named_after_an_alias() {
    run("machines.sh", &["bricks_anywhere"], &[]);
}

#[test]
fn killing_by_name_reaches_only_the_current_server() {
    run("machines.sh", &["own_processes"], &["pkill", "ps"]);
}

#[test]
fn a_server_can_be_shut_down_and_rebooted() {
    run("machines.sh", &["power"], &["pgrep"]);
}

#[test]
fn ssh_and_scp_reach_servers_and_containers() {
    run("commands.sh", &["ssh_and_scp"], &[]);
}

#[test]
fn systemctl_distinguishes_glusterd_from_the_bricks() {
    run("commands.sh", &["units"], &["pgrep"]);
}

#[test]
fn trusted_attributes_and_overlays_work_without_real_root() {
    run("commands.sh", &["trusted_attributes_and_overlay"], &[]);
}

#[test]
fn the_spare_disk_is_formatted_mounted_and_restored() {
    run("commands.sh", &["spare_disk", "spare_disk_after_reopening"], &[]);
}

#[test]
fn each_server_has_its_own_interface() {
    run("network.sh", &["own_interface"], &["ip", "timeout"]);
}

#[test]
fn firewall_rules_block_traffic() {
    run("network.sh", &["firewalls"], &["timeout"]);
}

#[test]
fn a_version_1_world_keeps_its_nodes_and_bricks() {
    open_saved("9d4259f", "version_1");
}

#[test]
fn a_version_2_world_keeps_the_mounts_of_its_servers() {
    open_saved("c42274f1", "version_2");
}

/// All servers' root file systems must have the same size. A volume weights bricks by size, so
/// otherwise the servers would get unequal shares of the files.
#[test]
fn all_servers_have_roots_of_the_same_size() {
    let script = "stat -f -c %b /; lab on server2 stat -f -c %b /";
    let sizes = common::out(&common::Home::of(common::Who::User).run(script));
    let sizes: Vec<&str> = sizes.lines().collect();
    assert!(sizes.len() == 2 && sizes[0] == sizes[1], "{sizes:?}");
}
