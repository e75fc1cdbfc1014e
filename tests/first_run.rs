//! Tests `terrarium run` on the kinds of machine that students have. It must start in any folder,
//! share only safe folders with the world, and explain every failure.

mod common;

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;
use std::process::Output;

use common::{Home, Who, err, everybody, out};

fn run_in(home: &Home, folder: &Path, flags: &[&str], script: &str) -> Output {
    let mut run = home.terrarium([&["run"], flags, &["--", "sh", "-c", script]].concat());
    run.current_dir(folder).output().unwrap()
}

fn assert_not_shared(home: &Home, folder: &Path, reason: &str) {
    let script = format!("touch made-inside '{}/made-inside' 2>/dev/null; pwd", folder.display());
    let output = run_in(home, folder, &[], &script);
    let notice = err(&output);
    assert_eq!(out(&output), "/root\n", "{}: {notice}", folder.display());
    assert!(notice.lines().count() == 1 && notice.contains(reason), "{notice}");
    assert!(notice.contains("--write"), "{notice}");
    assert!(!folder.join("made-inside").exists(), "{}", folder.display());
}

#[test]
fn an_unsafe_folder_is_replaced_by_a_private_one() {
    for who in everybody() {
        let home = Home::of(who);
        fs::create_dir(home.path().join(".ssh")).unwrap();
        assert_not_shared(&home, home.path(), "home folder");
        assert_not_shared(&home, &home.path().join(".ssh"), "hidden folder");
        assert_not_shared(&home, Path::new("/usr/share"), "system folder");
    }
}

#[test]
fn a_windows_home_is_protected_like_a_linux_home() {
    let home = Home::of(Who::User);
    let drive = home.work().join("c");
    let profile = drive.join("Users/Li Hua");
    let mut create = home.command("mkdir");
    create.arg("-p").args(["AppData/Local", ".ssh", "homework"].map(|name| profile.join(name)));
    assert!(create.status().unwrap().success());
    for folder in [&drive, &drive.join("Users"), &profile] {
        assert_not_shared(&home, folder, "home folder");
    }
    for folder in ["AppData/Local", ".ssh"] {
        assert_not_shared(&home, &profile.join(folder), "hidden folder");
    }
    assert!(run_in(&home, &profile.join("homework"), &[], "touch a").status.success());
    assert!(profile.join("homework/a").exists());
}

#[test]
fn write_names_another_working_folder() {
    for who in everybody() {
        let home = Home::of(who);
        let output = run_in(&home, home.path(), &["--write", "work"], "touch a");
        assert_eq!((output.status.code(), &*err(&output)), (Some(0), ""), "{who:?}");
        assert!(home.work().join("a").exists());
        let output = run_in(&home, home.path(), &["--write", "."], "true");
        assert_eq!(output.status.code(), Some(125), "{who:?}");
    }
}

#[test]
fn root_can_write_to_a_private_folder_but_cannot_open_it_to_others() {
    if !everybody().contains(&Who::Root) {
        return;
    }
    let (home, folder) = (Home::of(Who::Root), tempfile::tempdir_in("/tmp").unwrap());
    let folder = folder.path();
    fs::set_permissions(folder, Permissions::from_mode(0o700)).unwrap();
    let script = "echo a >a && mkdir d && mv a d && ! chmod 777 . && ! chown 1 . && ! chgrp 1 .";
    let output = run_in(&home, folder, &[], script);
    assert!(output.status.success(), "{}", err(&output));
    let (after, file) = (folder.metadata().unwrap(), folder.join("d/a").metadata().unwrap());
    assert_eq!((after.uid(), after.gid(), after.mode() & 0o777, file.uid()), (0, 0, 0o700, 0));

    fs::set_permissions(folder, Permissions::from_mode(0o755)).unwrap();
    assert_not_shared(&home, folder, "other users can enter");
    let output = run_in(&home, folder, &["--write", "."], "touch b");
    assert!(folder.join("b").exists() && err(&output).contains("warning"), "{}", err(&output));
}

#[test]
fn a_failure_to_open_names_the_cause_and_the_remedy() {
    let home = Home::of(Who::User);
    let program = home.terrarium(["run"]).get_program().to_owned();
    let script = r#"echo 0 >/proc/sys/user/max_user_namespaces; exec "$0" run -- true"#;
    let mut run = home.command("unshare");
    run.args(["-Ur", "sh", "-c", script]).arg(program).env("TERRARIUM_LANGUAGE", "zh-CN");
    let output = run.output().unwrap();
    assert_eq!(output.status.code(), Some(125));
    for part in ["系统禁用了用户命名空间", "sysctl -w user.max_user_namespaces"] {
        assert!(err(&output).contains(part), "{}", err(&output));
    }
}

/// The test uses ramfs in place of NFS 4.1, because neither has extended attributes. The mounts
/// exist only in the test's namespace.
#[test]
fn worlds_move_to_a_local_folder_if_the_home_cannot_hold_them() {
    let home = Home::of(Who::User);
    let program = home.terrarium(["run"]).get_program().to_owned();
    let script = r#"mkdir ../local "$XDG_STATE_HOME" && mount --bind ../local /var/tmp &&
        mount -t ramfs none "$XDG_STATE_HOME" &&
        "$0" run --world w -- sh -c 'echo saved >/srv/a' && "$0" run --world w -- cat /srv/a &&
        ls /var/tmp/terrarium-*/* && "$0" worlds remove w && ls /var/tmp/terrarium-*/*"#;
    let output =
        home.command("unshare").args(["-Urm", "sh", "-c", script]).arg(program).output().unwrap();
    assert_eq!((output.status.code(), &*out(&output)), (Some(0), "saved\nw\n"), "{}", err(&output));
    assert_eq!(err(&output).matches("cannot hold worlds").count(), 1, "{}", err(&output));
}

#[test]
fn a_world_from_a_newer_release_is_left_alone() {
    let home = Home::of(Who::User);
    let open = || home.terrarium(["run", "--world", "w", "--", "true"]).output().unwrap();
    assert!(open().status.success());
    let marker = home.state().join("terrarium/worlds/w/format");
    assert_eq!(fs::read_to_string(&marker).unwrap(), "3\n");
    fs::write(&marker, "4\n").unwrap();
    let output = open();
    assert_eq!(output.status.code(), Some(125));
    assert!(err(&output).contains("w/format has format version 4"), "{}", err(&output));
    assert_eq!(fs::read_to_string(&marker).unwrap(), "4\n");
}
