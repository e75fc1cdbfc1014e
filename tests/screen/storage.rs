//! Synthetic storage situations: volumes with faults, and containers that share one image.

use terrarium::container::{ContainerEvent, FileSystems, Mounted};
use terrarium::lab::Picture;
use terrarium::union::{BranchInfo, UnionEvent};
use terrarium::volume::definition::{Brick, Status, Volume};
use terrarium::volume::xattr::{Kind, Pending};
use terrarium::volume::{VolumeEvent, hash};
use terrarium::world::What;
use terrarium::world::disks::{DiskContents, File, Files, UnionName};
use terrarium::world::event::Process;

use super::story::{BEGIN, Story};
use super::support::Stage;

const MOUNT: &str = "mount:/mnt/gv0";

fn begin() -> Story {
    let mut story = Story::new(BEGIN);
    story.happens("keeper", false, What::Opened { name: "storage".into(), seed: 7 });
    story
}

/// Three servers, of which the first two are peers.
pub fn strangers() -> Story {
    let mut story = begin();
    for (server, knows) in
        [("server1", Some("server2")), ("server2", Some("server1")), ("server3", None)]
    {
        let peers = knows.map(|name| (name.to_owned(), true)).into_iter().collect();
        let who = format!("{server}/glusterd");
        let (role, machine) = ("glusterd".into(), server.into());
        story.happens(&who, false, What::Process(Process::Started { role, machine, pid: 30 }));
        story.happens(&who, false, What::Volume(VolumeEvent::Pool { peers }));
    }
    story
}

/// Adds a started and mounted volume of three bricks.
fn volume(story: &mut Story, replica: usize) -> Volume {
    let brick = |slot: usize| Brick {
        host: format!("server{}", slot + 1),
        path: "/data/brick1/gv0".into(),
        peer: uuid::Uuid::nil(),
        port: 49152,
        ..Brick::default()
    };
    let volume = Volume {
        name: "gv0".into(),
        id: uuid::Uuid::nil(),
        status: Status::Started,
        replica,
        bricks: (0..3).map(brick).collect(),
        options: vec![],
        version: 2,
        commit_hash: 1,
        ..Volume::default()
    };
    for brick in volume.bricks.iter().map(Brick::name) {
        let (role, machine) = ("brick".into(), brick.split(':').next().unwrap_or_default().into());
        story.happens(&brick, false, What::Process(Process::Started { role, machine, pid: 40 }));
    }
    let (role, machine) = ("mount".into(), "server1".into());
    story.happens(MOUNT, false, What::Process(Process::Started { role, machine, pid: 50 }));
    let volumes = vec![("/mnt/gv0".into(), "gv0".into())];
    story.happens("keeper", false, What::Disk(DiskContents::Mounts { volumes }));
    story.happens(
        "server1/glusterd",
        false,
        What::Volume(VolumeEvent::Volume(Box::new(volume.clone()))),
    );
    volume
}

/// Returns a four-byte file whose changelog marks the bricks in `missed` as pending.
fn file(path: &str, missed: &[usize]) -> File {
    let blame = |slot: &usize| (format!("gv0-client-{slot}"), Pending::of(Kind::Data, 1));
    let blame = missed.iter().map(blame).collect();
    File { path: path.into(), size: 4, known: true, blame, ..File::default() }
}

/// Reports these files as the contents of the bricks.
fn report_bricks(story: &mut Story, volume: &Volume, files: [Vec<File>; 3]) {
    let third = u32::MAX / 3;
    for ((i, list), brick) in (0..).zip(files).zip(&volume.bricks) {
        let files = Files {
            list,
            whole: true,
            range: Some((i * third + u32::from(i > 0), (i + 1) * third)),
        };
        story.happens(
            "keeper",
            false,
            What::Disk(DiskContents::Brick { brick: brick.name(), files }),
        );
    }
}

/// A replica 3 volume. After server2 was killed, `photo` was rewritten and `valley` was created.
pub fn brick_down() -> Story {
    let mut story = begin();
    let volume = volume(&mut story, 3);
    let killed = What::Process(Process::Ended { how: "killed by SIGKILL".into() });
    story.wait(3_000).happens(&volume.bricks[1].name(), false, killed);
    let there = || vec![file("/photo", &[1]), file("/valley", &[1])];
    report_bricks(&mut story, &volume, [there(), vec![file("/photo", &[])], there()]);
    story
}

/// Two copies of a file were written independently, and the third missed both writes.
pub fn split_brain() -> Story {
    let mut story = begin();
    let volume = volume(&mut story, 3);
    let score = |(missed, text): (&[usize], &str)| {
        vec![File { text: text.into(), ..file("/score", missed) }]
    };
    let files = [(&[1, 2][..], "3:1"), (&[], ""), (&[0, 1], "2:2")].map(score);
    report_bricks(&mut story, &volume, files);
    story
}

/// Files are distributed over three bricks by hash. One was renamed and is still on the brick for
/// its old name.
pub fn spread() -> Story {
    let mut story = begin();
    let volume = volume(&mut story, 1);
    let mut files = [const { Vec::new() }; 3];
    for name in ["pear", "plum", "苹果", "fig", "quince"] {
        let home = (hash::of_name(name.as_bytes()) / (u32::MAX / 3 + 1)) as usize;
        let at = if name == "quince" { (home + 1) % 3 } else { home };
        files[home].push(File { link: true, ..file(&format!("/{name}"), &[]) });
        files[at].retain(|file| file.path != format!("/{name}"));
        files[at].push(file(&format!("/{name}"), &[]));
    }
    report_bricks(&mut story, &volume, files);
    story
}

/// Time is slowed down, and a write has reached two of three bricks.
pub fn slow_write() -> Story {
    let mut story = begin();
    let names: Vec<String> = volume(&mut story, 3).bricks.iter().map(Brick::name).collect();
    story.happens("keeper", false, What::Clock { speed: 0.1, frozen: false });
    let client = |i: usize| {
        (MOUNT, "client", "way-network", vec![("brick", &*names[i]), ("fops", "XATTROP+WRITE")])
    };
    let disk = |i: usize| {
        (
            &*names[i],
            "posix",
            "way-disk",
            vec![("calls", "pwrite(/data/brick1/gv0/valley, 4 bytes)")],
        )
    };
    for (who, layer, note, args) in [
        (MOUNT, "vfs", "way-write", vec![("path", "/valley"), ("size", "4"), ("offset", "0")]),
        (MOUNT, "fuse", "way-fuse", vec![("fop", "WRITE")]),
        (MOUNT, "write-behind", "way-sends", vec![("size", "4")]),
        (MOUNT, "dht", "way-cached", vec![("subvolume", "gv0-replicate-0")]),
        (MOUNT, "afr", "way-pre-op", vec![("fop", "WRITE"), ("count", "3"), ("of", "3")]),
        client(0),
        disk(0),
        client(1),
        disk(1),
        client(2),
    ] {
        let args = args.into_iter().map(|(key, value)| (key.into(), value.into())).collect();
        let step = VolumeEvent::Step {
            volume: "gv0".into(),
            request: 9,
            layer: layer.into(),
            note: note.into(),
            args,
        };
        story.happens(who, false, What::Volume(step));
    }
    story
}

/// The container `aufstest2` runs on the image `aufstest1` plus its own writable branch. The
/// container has written and deleted files in that branch.
pub fn one_image() -> Story {
    const AT: &str = "/var/lib/lxc/aufstest2/rootfs";
    let mut story = begin();
    let layers = ["/var/lib/lxc/aufstest2/writable", "/var/lib/lxc/aufstest1/rootfs"];
    let branch = |(path, permission): (&&str, &str)| BranchInfo {
        path: (*path).into(),
        permission: permission.into(),
        free: 1,
    };
    let branches = layers.iter().zip(["rw", "ro"]).map(branch).collect();
    let at = || AT.to_owned();
    let mut says = |what| {
        story.wait(20).happens("mount:/var/lib/lxc", false, What::Union(what));
    };
    says(UnionEvent::Branches {
        at: at(),
        branches,
        options: String::new(),
        because: "mount".into(),
    });
    says(UnionEvent::CopiedUp {
        at: at(),
        path: "/etc/hostname".into(),
        from: 1,
        to: 0,
        bytes: 10,
    });
    says(UnionEvent::Placed {
        at: at(),
        path: "/home/你好".into(),
        branch: 0,
        policy: "tdp".into(),
    });
    says(UnionEvent::WhiteoutMade { at: at(), path: "/usr/share".into(), branch: 0 });
    says(UnionEvent::Removed { at: at(), path: "/usr/share".into(), branch: None });
    let name = |path: &str, given: &[usize], hidden: &[usize], whiteouts: &[usize]| UnionName {
        path: path.into(),
        folder: ["/etc", "/home", "/srv", "/usr"].contains(&path),
        given: given.into(),
        hidden: hidden.into(),
        whiteouts: whiteouts.into(),
    };
    let names = vec![
        // A name that was recreated directly in the branch, so it exists next to its whiteout.
        name("/srv", &[0], &[1], &[0]),
        name("/etc", &[0, 1], &[], &[]),
        name("/etc/hostname", &[0], &[1], &[]),
        name("/etc/passwd", &[1], &[], &[]),
        name("/home", &[0, 1], &[], &[]),
        name("/home/你好", &[0], &[], &[]),
        name("/usr", &[0, 1], &[], &[]),
        name("/usr/share", &[], &[1], &[0]),
    ];
    story.happens("keeper", false, What::Disk(DiskContents::Union { at: at(), names }));
    let mut says = |who: &str, what| {
        story.wait(5).happens(who, false, What::Container(what));
    };
    let (template, rootfs) = ("debian".into(), "/var/lib/lxc/aufstest1/rootfs".into());
    says("container:aufstest1", ContainerEvent::Created { template, rootfs, bytes: 6_900_000 });
    let mounts = vec![Mounted {
        target: "/mnt/gv0".into(),
        source: "/mnt/gv0".into(),
        fstype: "fuse.glusterfs".into(),
        dead: false,
    }];
    let root = FileSystems { rootfs: AT.into(), fstype: "fuse.aufs".into(), mounts };
    for what in
        [ContainerEvent::State { state: "RUNNING".into(), pid: 77 }, ContainerEvent::Room(root)]
    {
        says("container:aufstest2", what);
    }
    let own = DiskContents::Own { container: "aufstest2".into(), wrote: (layers[0].into(), 38, 2) };
    story.wait(5).happens("keeper", false, What::Disk(own));
    story
}

/// The diagram must cope with a branch being removed before the union has reported its new list of
/// file names.
#[test]
fn removing_a_branch_does_not_break_the_diagram() {
    let mut story = one_image();
    let branches = story.events.iter().find_map(|event| match &event.what {
        What::Union(UnionEvent::Branches { branches, at, .. }) => {
            Some((branches[..1].to_vec(), at.clone()))
        }
        _ => None,
    });
    let (branches, at) = branches.unwrap();
    let gone =
        UnionEvent::Branches { at, branches, options: String::new(), because: "remount".into() };
    story.wait(20).happens("mount:/var/lib/lxc", false, What::Union(gone));
    assert!(Stage::storage(&story, Picture::Union, "en", 120, 40).draw().contains("passwd"));
}
