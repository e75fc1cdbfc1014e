use super::*;

fn own(list: &str) -> Vec<Opt> {
    parse(list).expect(list).own
}

fn spec(path: &str, permission: Option<&str>) -> BranchSpec {
    BranchSpec {
        path: path.into(),
        permission: permission.map(|p| Permission::parse(p, &mut vec![])),
    }
}

#[test]
fn both_spellings_are_equivalent() {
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
fn unknown_permissions_and_attributes_only_warn() {
    let read = |p: &str| {
        let mut warnings = vec![];
        (Permission::parse(p, &mut warnings).to_string(), warnings.len())
    };
    assert_eq!(read("ro+wh"), ("ro+wh".into(), 0));
    assert_eq!(read("wr"), ("ro".into(), 1));
    assert_eq!(read("rw+wh"), ("rw".into(), 1), "wh means nothing on rw");
    assert_eq!(
        read("ro+fhsm+wh"),
        ("ro+wh".into(), 1),
        "only the unsupported attribute is dropped"
    );
}

#[test]
fn a_permission_packs_and_unpacks() {
    for text in ["rw", "ro", "rr", "ro+wh", "rr+wh", "ro+coo_all+icexusr+wh", "rw+moo+nolwh"] {
        let permission = Permission::parse(text, &mut vec![]);
        assert_eq!(permission.to_string(), text);
        assert_eq!(Permission::unpack(permission.pack()), permission, "{text}");
    }
}

#[test]
fn only_a_sloppy_parse_skips_unknown_options() {
    assert_eq!(parse("nosuch,sum"), Err(OptionError::Unknown("nosuch".into())));
    let options = parse_with("nosuch,sum", true).unwrap();
    assert_eq!((options.own, options.warnings.len()), (vec![Opt::Sum(true)], 1));
    assert!(parse_with("create=best", true).is_err(), "a bad value is still an error");
}

#[test]
fn droplvl_expands_to_other_options() {
    assert_eq!(own("ephemeral"), [Opt::Udba(Udba::None), Opt::Plink(false)]);
    assert_eq!(own("droplvl=-1"), [Opt::Udba(Udba::Notify)]);
}

#[test]
fn policies() {
    assert_eq!(own("create=rr"), [Opt::Create(Create::RoundRobin)]);
    assert_eq!(own("create=mfs:5"), [Opt::Create(Create::MostFree { secs: 5 })]);
    for bad in [
        "create=mfs:9999",
        "create=mfs:1M",
        "create=best",
        "create=mfsrr",
        "cpup=x",
        "droplvl=4",
        "udba=inotify",
    ] {
        assert!(matches!(parse(bad), Err(OptionError::Bad(..))), "{bad}");
    }
    assert!(matches!(parse("dirren"), Err(OptionError::Unknown(_))));
}

#[test]
fn generic_and_fuse_flags_are_accepted() {
    let options =
        parse("rw,relatime,user_id=0,group_id=0,default_permissions,allow_other,remount,append:/c")
            .unwrap();
    assert!(options.has("remount") && options.has("relatime"));
    assert_eq!(options.own, [Opt::ReadOnly(false), Opt::Append(spec("/c", None))]);
    assert_eq!(own("xino=/dev/shm/aufs.xino,dio,dirperm1,nopoll"), []);
}
