//! The plan of a container's mounts: what is created and mounted, and in which order. Planning has
//! no side effects.
//!
//! The runtime executes the plan in three phases. First it opens everything that comes from the
//! world (bind sources, `/proc`, `/sys`, device nodes) as detached mounts. Then it calls
//! `pivot_root`, which hides the world. Finally it runs the steps inside the new root, where no
//! path or symbolic link can lead outside.
//!
//! The container then enters its own user namespace with a copy of these mounts. The kernel locks
//! the copy, so root in the container cannot remove a mask (a mount that hides a part of `/proc` or
//! `/sys`), make a read-only root writable, or mount a new `/proc` without masks.
//!
//! See lxc.container.conf(5), mount_namespaces(7) and pivot_root(2).

use super::mount::{self, Create, Flags, Mount, Source};
use super::spec::Spec;
use super::wording::explain;

/// One action inside the new root.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// A symbolic link: (path, target).
    Link(String, String),
    Mount(Mount),
}

/// The properties of the world that a plan depends on. The runtime collects them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Facts {
    /// The device nodes that exist in the world's `/dev`.
    pub devices: Vec<String>,
    /// Whether group 5 (`tty`) exists in this user namespace.
    pub tty_group: bool,
    /// Whether the container has its own network namespace, which it needs in order to mount its
    /// own `/sys`.
    pub own_network: bool,
    /// The path of this program. Images from the built-in templates use it for mount helpers and
    /// package managers.
    pub own_program: Option<String>,
}

/// The root file system and the steps that complete it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    pub rootfs: String,
    pub rootfs_flags: Flags,
    pub steps: Vec<Step>,
}

/// The device nodes that a container gets if the world has them. A container cannot create other
/// device nodes.
pub const DEVICES: &[&str] = &["null", "zero", "full", "random", "urandom", "tty", "fuse"];

/// The hidden parts of `/proc` and `/sys`. Files are covered by `/dev/null`, and directories by an
/// empty directory.
const MASKED_FILES: &[&str] =
    &["/proc/kcore", "/proc/keys", "/proc/timer_list", "/proc/latency_stats", "/proc/sched_debug"];
const MASKED_DIRS: &[&str] = &["/proc/acpi", "/proc/scsi", "/sys/firmware"];
const READ_ONLY: &[&str] =
    &["/proc/sysrq-trigger", "/proc/irq", "/proc/bus", "/proc/fs", "/proc/mtrr"];

impl Plan {
    pub fn make(spec: &Spec, facts: &Facts) -> Result<Self, String> {
        if spec.rootfs.is_empty() {
            return Err(explain("container-no-rootfs", &spec.name).to_string());
        }
        let mut plan = Self {
            rootfs: spec.rootfs.clone(),
            rootfs_flags: root_flags(&spec.rootfs_options)?,
            steps: Vec::new(),
        };
        plan.proc();
        plan.sys(facts);
        plan.dev(facts);
        plan.terminals(spec, facts);
        plan.entries(spec)?;
        plan.helpers(facts);
        plan.masks();
        Ok(plan)
    }

    fn mount(&mut self, mount: Mount) {
        self.steps.push(Step::Mount(mount));
    }

    fn proc(&mut self) {
        let quiet = Flags::NOSUID.with(Flags::NODEV).with(Flags::NOEXEC);
        self.mount(Mount::fs("proc", "/proc", quiet, "").create(Create::Dir));
        self.remount_read_only("/proc/sys");
        self.mount(Mount::new(Source::Inside("/proc/sys/net".into()), "/proc/sys/net").optional());
    }

    /// Binds a path over itself, read-only.
    fn remount_read_only(&mut self, path: &str) {
        let over = Mount::new(Source::Inside(path.into()), path).optional();
        self.mount(Mount { flags: Flags::RDONLY, ..over });
    }

    fn sys(&mut self, facts: &Facts) {
        let quiet = Flags::NOSUID.with(Flags::NODEV).with(Flags::NOEXEC).with(Flags::RDONLY);
        let fresh = Mount::fs("sysfs", "/sys", quiet, "").create(Create::Dir).optional();
        let bound = Mount::new(Source::Outside { path: "/sys".into(), recursive: false }, "/sys");
        let bound = Mount { flags: quiet, ..bound }.create(Create::Dir).optional();
        self.mount(if facts.own_network { fresh } else { bound });
    }

    fn dev(&mut self, facts: &Facts) {
        let dev =
            Mount::fs("tmpfs", "/dev", Flags::NOSUID, "size=500k,mode=755").create(Create::Dir);
        self.mount(dev);
        for name in DEVICES.iter().filter(|n| facts.devices.iter().any(|d| d == *n)) {
            let source = Source::Outside { path: format!("/dev/{name}"), recursive: false };
            self.mount(Mount::new(source, &format!("/dev/{name}")).create(Create::File));
        }
        for (name, target) in
            [("fd", "/proc/self/fd"), ("stdin", "fd/0"), ("stdout", "fd/1"), ("stderr", "fd/2")]
        {
            self.steps.push(Step::Link(format!("/dev/{name}"), target.into()));
        }
        let quiet = Flags::NOSUID.with(Flags::NODEV);
        self.mount(Mount::fs("tmpfs", "/dev/shm", quiet, "mode=1777").create(Create::Dir));
        self.mount(
            Mount::fs("mqueue", "/dev/mqueue", quiet.with(Flags::NOEXEC), "")
                .create(Create::Dir)
                .optional(),
        );
    }

    fn terminals(&mut self, spec: &Spec, facts: &Facts) {
        let gid = if facts.tty_group { "gid=5,mode=620," } else { "mode=600," };
        // The console and the numbered terminals use pseudo-terminals too.
        let most = spec.ptys.unwrap_or(1024).max(spec.ttys + 2);
        let data = format!("newinstance,{gid}ptmxmode=666,max={most}");
        self.mount(
            Mount::fs("devpts", "/dev/pts", Flags::NOSUID.with(Flags::NOEXEC), &data)
                .create(Create::Dir),
        );
        let ptmx =
            Mount::new(Source::Inside("/dev/pts/ptmx".into()), "/dev/ptmx").create(Create::File);
        self.mount(ptmx);
    }

    fn entries(&mut self, spec: &Spec) -> Result<(), String> {
        for line in &spec.mounts {
            let mount =
                mount::parse(line, &spec.rootfs).map_err(|e| format!("lxc.mount.entry: {e}"))?;
            if ["/proc", "/sys", "/dev", "/dev/shm", "/dev/mqueue", "/dev/pts"]
                .contains(&&*mount.target)
            {
                continue; // already mounted above, with safe options
            }
            self.mount(mount);
        }
        Ok(())
    }

    fn helpers(&mut self, facts: &Facts) {
        let Some(path) = &facts.own_program else { return };
        let source = Source::Outside { path: path.clone(), recursive: false };
        self.mount(Mount {
            flags: Flags::RDONLY,
            ..Mount::new(source, super::image::OWN_PATH).optional()
        });
    }

    fn masks(&mut self) {
        for path in MASKED_FILES {
            self.mount(Mount::new(Source::Inside("/dev/null".into()), path).optional());
        }
        for path in MASKED_DIRS {
            self.mount(Mount::fs("tmpfs", path, Flags::RDONLY, "size=0").optional());
        }
        for path in READ_ONLY {
            self.remount_read_only(path);
        }
    }
}

fn root_flags(options: &str) -> Result<Flags, String> {
    let mut flags = Flags::default();
    for option in options.split(',').map(str::trim).filter(|o| !o.is_empty()) {
        match Flags::named(option) {
            Some((set, true)) => flags = flags.with(set),
            Some((clear, false)) => flags = flags.without(clear),
            None if option == "bind" || option == "rbind" => {}
            None => return Err(explain("container-rootfs-option", option).to_string()),
        }
    }
    Ok(flags)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plan(mounts: &[&str]) -> Plan {
        let spec = Spec {
            rootfs: "/r".into(),
            mounts: mounts.iter().map(|m| (*m).to_string()).collect(),
            ..Spec::default()
        };
        let devices = ["null", "zero", "sda"].map(String::from).to_vec();
        Plan::make(&spec, &Facts { devices, own_network: true, ..Facts::default() }).unwrap()
    }

    fn targets(plan: &Plan) -> Vec<&str> {
        plan.steps
            .iter()
            .filter_map(|s| if let Step::Mount(m) = s { Some(&*m.target) } else { None })
            .collect()
    }

    /// The user's mounts come after the standard ones and before the masks, so they cannot cover a
    /// mask.
    #[test]
    fn masks_come_last() {
        let plan =
            plan(&["/evil proc/kcore none bind 0 0", "/mnt/gv0 srv none bind,create=dir 0 0"]);
        let at = |t: &str| targets(&plan).iter().rposition(|x| *x == t).unwrap();
        assert!(at("/dev/pts") < at("/srv") && at("/srv") < at("/proc/kcore"));
        assert!(
            at("/proc/kcore") > targets(&plan).iter().position(|x| *x == "/proc/kcore").unwrap()
        );
    }

    /// `/proc/sys` is read-only except for the network settings, which belong to the container.
    #[test]
    fn kernel_settings_are_read_only() {
        let plan = plan(&[]);
        let sys =
            plan.steps.iter().filter_map(|s| if let Step::Mount(m) = s { Some(m) } else { None });
        let sys: Vec<_> = sys
            .filter(|m| m.target.starts_with("/proc/sys"))
            .map(|m| (&*m.target, m.flags.0))
            .collect();
        assert!(sys.contains(&("/proc/sysrq-trigger", 1)));
        assert!(sys.contains(&("/proc/sys", 1)) && sys.contains(&("/proc/sys/net", 0)));
    }

    /// A missing root and a malformed entry are each reported with their key.
    #[test]
    fn errors_name_the_key() {
        assert!(
            Plan::make(&Spec::default(), &Facts::default())
                .unwrap_err()
                .contains("lxc.rootfs.path")
        );
        let spec = Spec { rootfs: "/r".into(), mounts: vec!["/x".into()], ..Spec::default() };
        assert!(Plan::make(&spec, &Facts::default()).unwrap_err().contains("lxc.mount.entry"));
    }
}
