use super::*;

fn own(list: &str) -> Vec<Opt> {
    parse(list).expect(list).own
}

fn spec(path: &str, permission: Option<&str>) -> BranchSpec {
    BranchSpec {
        path: path.into(),
        permission: permission.map(|p| super::permission(p, &mut vec![])),
    }
}

#[test]
fn both_spellings_say_the_same() {
    for (colon, equals) in [
        ("br:/a=rw:/b", "br=/a=rw:/b"),
        ("append:/b=ro+wh", "append=/b=ro+wh"),
        ("add:1:/b", "ins=1:/b"),
        ("del:/b", "del=/b"),
        ("mod:/b=rr", "mod=/b=rr"),
    ] {
        assert_eq!(own(colon), own(equals), "{colon}");
    }
}

#[test]
fn an_empty_item_ends_the_list() {
    assert_eq!(own("br:/a::/b"), [Opt::Branches(vec![spec("/a", None)])]);
}

#[test]
fn unknown_permissions_and_attributes_warn_and_go_on() {
    let read = |p: &str| {
        let mut warnings = vec![];
        (super::permission(p, &mut warnings).to_string(), warnings.len())
    };
    assert_eq!(read("ro+wh"), ("ro+wh".into(), 0));
    assert_eq!(read("wr"), ("ro".into(), 1));
    assert_eq!(read("rw+wh"), ("rw".into(), 1), "wh means nothing on rw");
    assert_eq!(
        read("ro+coo_reg+wh"),
        ("ro+wh".into(), 1),
        "what AUFS alone has is dropped by itself"
    );
}

#[test]
fn a_permission_packs_and_unpacks() {
    for text in ["rw", "ro", "rr", "ro+wh", "rr+wh"] {
        let permission = super::permission(text, &mut vec![]);
        assert_eq!(Permission::unpack(permission.pack()), permission, "{text}");
    }
}

#[test]
fn policies() {
    assert_eq!(own("create=rr"), [Opt::Create(Create::RoundRobin)]);
    assert_eq!(own("create=mfs:5"), [Opt::Create(Create::MostFree { secs: 5 })]);
    for bad in ["create=mfs:9999", "create=mfs:1M", "create=best", "udba=inotify"] {
        assert!(matches!(parse(bad), Err(OptionError::Bad(..))), "{bad}");
    }
    assert!(matches!(parse("dirren"), Err(OptionError::Unknown(_))));
}

#[test]
fn flags_of_any_mount_and_what_a_remount_repeats_are_passed_on() {
    let options =
        parse("rw,relatime,user_id=0,group_id=0,default_permissions,allow_other,remount,append:/c")
            .unwrap();
    assert!(options.has("remount") && options.has("relatime"));
    assert_eq!(options.own, [Opt::ReadOnly(false), Opt::Append(spec("/c", None))]);
    assert_eq!(own("xino=/dev/shm/aufs.xino,dio,dirperm1,cpup=tdp"), []);
}
