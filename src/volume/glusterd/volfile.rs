//! Renders a volume as volfiles: the stacks of translators that GlusterFS would load for it.
//!
//! Terrarium's processes use the definition directly. The volfiles exist for users to read, in
//! `vols/V/*.vol`, through `gluster system:: getspec V`, and under `.meta` on a mount. A volfile
//! lists the lowest translator first, and each translator names its subvolumes. An option that was
//! set appears in the translator that it belongs to.

use std::fmt::Write as _;

use uuid::Uuid;
use xxhash_rust::xxh64::xxh64;

use crate::volume::definition::{Brick, Volume};
use crate::volume::options;

/// One translator of a stack.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Translator {
    /// `gv0-replicate-0`.
    pub name: String,
    /// `cluster/replicate`.
    pub kind: &'static str,
    /// The options, under their names in the translator.
    pub options: Vec<(String, String)>,
    /// The names of its subvolumes.
    pub below: Vec<String>,
}

/// Returns the name and text of each volfile: those for mounts, the self-heal daemon, rebalance and
/// each brick.
pub(crate) fn all(volume: &Volume) -> Vec<(String, String)> {
    let name = &volume.name;
    let mut files = vec![
        (format!("trusted-{name}.tcp-fuse.vol"), mount(volume, true)),
        (format!("{name}.tcp-fuse.vol"), mount(volume, false)),
        (format!("{name}-rebalance.vol"), rebalance(volume)),
    ];
    if volume.is_replicated() {
        files.push((format!("{name}-shd.vol"), self_heal_daemon(volume)));
    }
    let bricks = volume.bricks.iter().enumerate();
    files
        .extend(bricks.map(|(i, b)| (format!("{}.vol", brick_id(volume, b)), brick(volume, i, b))));
    files.into_iter().map(|(name, stack)| (name, text(&stack))).collect()
}

/// Returns a brick's volfile id: `gv0.server1.data-brick1-gv0`.
fn brick_id(volume: &Volume, brick: &Brick) -> String {
    format!(
        "{}.{}.{}",
        volume.name,
        brick.host,
        brick.path.trim_start_matches('/').replace('/', "-")
    )
}

/// Renders a stack in volfile syntax.
pub(crate) fn text(stack: &[Translator]) -> String {
    let mut text = String::new();
    for translator in stack {
        let _ = writeln!(text, "volume {}\n    type {}", translator.name, translator.kind);
        for (key, value) in &translator.options {
            let _ = writeln!(text, "    option {key} {value}");
        }
        if !translator.below.is_empty() {
            let _ = writeln!(text, "    subvolumes {}", translator.below.join(" "));
        }
        text.push_str("end-volume\n\n");
    }
    text
}

/// Returns the user name and password that the volfiles show. They are derived from the volume id,
/// and bricks do not check them.
pub(crate) fn credentials(id: Uuid) -> (Uuid, Uuid) {
    let derive =
        |salt: u64| Uuid::from_u64_pair(xxh64(id.as_bytes(), salt), xxh64(id.as_bytes(), salt + 1));
    (derive(1), derive(3))
}

/// An empty list of options.
const NOTHING: &[(&str, String)] = &[];

/// The client's optional translators from the bottom up, each with the option that enables it.
const PERFORMANCE: &[(&str, &str)] = &[
    ("features/utime", "features.ctime"),
    ("performance/write-behind", "performance.write-behind"),
    ("performance/read-ahead", "performance.read-ahead"),
    ("performance/readdir-ahead", "performance.readdir-ahead"),
    ("performance/io-cache", "performance.io-cache"),
    ("performance/open-behind", "performance.open-behind"),
    ("performance/quick-read", "performance.quick-read"),
    ("performance/md-cache", "performance.stat-prefetch"),
    ("performance/nl-cache", "performance.nl-cache"),
    ("performance/io-threads", "performance.client-io-threads"),
];

/// Returns the stack of a mount. A `trusted` stack is for pool members and includes credentials.
pub(crate) fn mount(volume: &Volume, trusted: bool) -> Vec<Translator> {
    let mut stack = Stack::of(volume);
    let below = stack.sets(trusted, &[]);
    let own = ["force-migration", "lock-migration"]
        .map(|key| (key, stack.value(&format!("cluster.{key}"))));
    let mut top = stack.over("dht", "cluster/distribute", &own, &below);
    for (kind, _) in PERFORMANCE.iter().filter(|(_, switch)| options::is_on(volume, switch)) {
        let short = kind.rsplit('/').next().unwrap_or_default();
        let noatime = [("noatime", stack.value("ctime.noatime"))];
        let own = if *kind == "features/utime" { &noatime[..] } else { NOTHING };
        top = stack.over(short, kind, own, &[top]);
    }
    let level = stack.value("diagnostics.client-log-level");
    stack.statistics(&volume.name, level, &top);
    stack.all
}

/// Returns the stack of the self-heal daemon, which has no DHT and enables every kind of heal.
fn self_heal_daemon(volume: &Volume) -> Vec<Translator> {
    let mut stack = Stack::of(volume);
    let heals = ["entry-self-heal", "data-self-heal", "metadata-self-heal"]
        .map(|key| (key, "on".to_owned()));
    let wanted = stack.value("cluster.self-heal-daemon");
    let who = [("iam-self-heal-daemon", "yes".to_owned()), ("self-heal-daemon", wanted)];
    let below = stack.sets(
        true,
        &[&who[..], &heals, &[("background-self-heal-count", "0".to_owned())]].concat(),
    );
    let level = [("log-level", stack.value("diagnostics.client-log-level"))];
    stack.add(&volume.name, "debug/io-stats", &level, &below);
    stack.all
}

/// Returns the stack of a rebalance process.
fn rebalance(volume: &Volume) -> Vec<Translator> {
    let mut stack = Stack::of(volume);
    let below = stack.sets(true, &[]);
    let gone = (0..volume.bricks.len()).filter(|index| volume.bricks[*index].decommissioned);
    let gone: Vec<String> = gone.map(|index| volume.client_name(index)).collect();
    let own = [("decommissioned-bricks", gone.join(","))];
    let top = stack.over(
        "dht",
        "cluster/distribute",
        if gone.is_empty() { NOTHING } else { &own },
        &below,
    );
    let level = [("log-level", stack.value("diagnostics.client-log-level"))];
    stack.add(&volume.name, "debug/io-stats", &level, &[top]);
    stack.all
}

/// A brick's translators between the disk and the index, from the bottom up.
const BRICK: &[(&str, &str)] = &[
    ("trash", "features/trash"),
    ("changelog", "features/changelog"),
    ("bitrot-stub", "features/bitrot-stub"),
    ("access-control", "features/access-control"),
    ("locks", "features/locks"),
    ("worm", "features/worm"),
    ("read-only", "features/read-only"),
    ("leases", "features/leases"),
    ("upcall", "features/upcall"),
    ("io-threads", "performance/io-threads"),
    ("selinux", "features/selinux"),
    ("marker", "features/marker"),
    ("barrier", "features/barrier"),
];

/// Returns the stack of a brick, from the disk to the network.
fn brick(volume: &Volume, index: usize, brick: &Brick) -> Vec<Translator> {
    let mut stack = Stack::of(volume);
    let path = &brick.path;
    let disk = [("volume-id", volume.id.to_string()), ("directory", path.clone())];
    let mut top = stack.over("posix", "storage/posix", &disk, &[]);
    if volume.is_arbiter(index) {
        top = stack.over("arbiter", "features/arbiter", NOTHING, &[top]);
    }
    for (short, kind) in BRICK {
        top = stack.over(short, kind, NOTHING, &[top]);
    }
    let watched = [
        ("xattrop-pending-watchlist", format!("trusted.afr.{}-", volume.name)),
        ("xattrop-dirty-watchlist", "trusted.afr.dirty".into()),
        ("index-base", format!("{path}/.glusterfs/indices")),
    ];
    top = stack.over("index", "features/index", &watched, &[top]);
    top = stack.over("quota", "features/quota", NOTHING, &[top]);
    let level = stack.value("diagnostics.brick-log-level");
    stack.statistics(path, level, &top);
    let logins = stack.logins(path);
    stack.over("server", "protocol/server", &logins, std::slice::from_ref(path));
    stack.all
}

/// Builds a stack from the bottom up.
struct Stack<'a> {
    volume: &'a Volume,
    all: Vec<Translator>,
}

impl<'a> Stack<'a> {
    fn of(volume: &'a Volume) -> Self {
        Self { volume, all: vec![] }
    }

    /// Returns an option's value or default.
    fn value(&self, key: &str) -> String {
        options::value(self.volume, key).to_owned()
    }

    /// Adds a translator. Options set on the volume override those in `own`.
    fn add(
        &mut self,
        name: &str,
        kind: &'static str,
        own: &[(impl AsRef<str>, String)],
        below: &[String],
    ) {
        let set = options::for_translator(self.volume, kind);
        let own = own.iter().map(|(key, value)| (key.as_ref().to_owned(), value.clone()));
        let own = own.filter(|(key, _)| set.iter().all(|(other, _)| other != key));
        let options = set.iter().cloned().chain(own).collect();
        self.all.push(Translator { name: name.into(), kind, options, below: below.to_vec() });
    }

    /// Adds a translator named `VOLUME-short`, and returns that name.
    fn over(
        &mut self,
        short: &str,
        kind: &'static str,
        own: &[(impl AsRef<str>, String)],
        below: &[String],
    ) -> String {
        let name = format!("{}-{short}", self.volume.name);
        self.add(&name, kind, own, below);
        name
    }

    /// Adds the io-stats translator, which counts and times requests.
    fn statistics(&mut self, name: &str, level: String, below: &str) {
        let counted = ["count-fop-hits", "latency-measurement"]
            .map(|key| (key, self.value(&format!("diagnostics.{key}"))));
        let own = [&counted[..], &[("log-level", level)]].concat();
        self.add(name, "debug/io-stats", &own, &[below.to_owned()]);
    }

    /// Adds a client translator for each brick and, if the volume is replicated, an AFR translator
    /// for each replica set. Returns the names of the top layer.
    fn sets(&mut self, trusted: bool, heals: &[(&str, String)]) -> Vec<String> {
        let volume = self.volume;
        let clients: Vec<String> =
            (0..volume.bricks.len()).map(|index| self.client(index, trusted)).collect();
        if !volume.is_replicated() {
            return clients;
        }
        let sets = clients.chunks(volume.replica).enumerate();
        sets.map(|(i, set)| self.replicate(i, set, heals)).collect()
    }

    fn client(&mut self, index: usize, trusted: bool) -> String {
        let brick = &self.volume.bricks[index];
        let (user, password) = credentials(self.volume.id);
        let login = [("password", password.to_string()), ("username", user.to_string())];
        let own = [
            ("transport.address-family", self.value("transport.address-family")),
            ("transport-type", "tcp".into()),
            ("remote-subvolume", brick.path.clone()),
            ("remote-host", brick.host.clone()),
            ("ping-timeout", self.value("network.ping-timeout")),
        ];
        let name = self.volume.client_name(index);
        self.add(
            &name,
            "protocol/client",
            &[if trusted { &login[..] } else { &[] }, &own].concat(),
            &[],
        );
        name
    }

    fn replicate(&mut self, set: usize, clients: &[String], heals: &[(&str, String)]) -> String {
        let mut own = heals.to_vec();
        if self.volume.arbiter > 0 {
            own.push(("arbiter-count", self.volume.arbiter.to_string()));
        }
        own.extend([
            ("granular-entry-heal", self.value("cluster.granular-entry-heal")),
            ("volume-id", self.volume.id.to_string()),
            ("afr-pending-xattr", clients.join(",")),
        ]);
        self.over(&format!("replicate-{set}"), "cluster/replicate", &own, clients)
    }

    /// Returns a brick's authentication options.
    fn logins(&self, path: &str) -> Vec<(String, String)> {
        let (user, password) = credentials(self.volume.id);
        vec![
            (format!("auth.addr.{path}.allow"), self.value("auth.allow")),
            ("auth-path".into(), path.into()),
            (format!("auth.login.{user}.password"), password.to_string()),
            (format!("auth.login.{path}.allow"), user.to_string()),
            ("transport-type".into(), "tcp".into()),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volume::definition::tests::volume;

    fn names(stack: &[Translator]) -> Vec<&str> {
        stack.iter().map(|t| t.name.as_str()).collect()
    }

    #[test]
    fn a_stack_is_written_leaves_first() {
        let mut gv0 = volume(3, 3);
        gv0.set_option("performance.client-io-threads", "off");
        let stack = mount(&gv0, false);
        let below = ["gv0-client-0", "gv0-client-1", "gv0-client-2", "gv0-replicate-0", "gv0-dht"];
        let above = [
            "gv0-utime",
            "gv0-write-behind",
            "gv0-open-behind",
            "gv0-quick-read",
            "gv0-md-cache",
            "gv0",
        ];
        assert_eq!(names(&stack), [&below[..], &above[..]].concat());
        let text = text(&stack);
        assert!(
            text.contains("    option afr-pending-xattr gv0-client-0,gv0-client-1,gv0-client-2\n")
        );
        assert!(
            text.contains("    subvolumes gv0-client-0 gv0-client-1 gv0-client-2\nend-volume\n")
        );
    }

    #[test]
    fn options_appear_in_their_translators() {
        let mut gv0 = volume(3, 3);
        for (key, value) in [
            ("cluster.eager-lock", "off"),
            ("network.ping-timeout", "7"),
            ("performance.write-behind-window-size", "4MB"),
            ("performance.quick-read", "off"),
            ("performance.io-cache", "on"),
        ] {
            gv0.set_option(key, value);
        }
        let stack = mount(&gv0, false);
        let option = |name: &str, key: &str| {
            let translator = stack.iter().find(|t| t.name == name).expect(name);
            translator
                .options
                .iter()
                .filter(|(k, _)| k == key)
                .map(|(_, v)| v.as_str())
                .collect::<Vec<_>>()
        };
        assert_eq!(option("gv0-replicate-0", "eager-lock"), ["off"]);
        assert_eq!(option("gv0-client-2", "ping-timeout"), ["7"], "the default is replaced");
        assert_eq!(option("gv0-write-behind", "cache-size"), ["4MB"]);
        assert!(
            names(&stack).contains(&"gv0-io-cache") && !names(&stack).contains(&"gv0-quick-read")
        );
    }
}
