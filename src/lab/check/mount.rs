//! Checks the kernel's mount table, in the world or in a container.

use serde::Deserialize;

use super::{CheckResult, Context, Evaluate};
use crate::lab::text::shell_quote;

/// `mount: {at: /mnt/gv0, type: fuse.glusterfs, volume: gv0}`: something is mounted there, and the
/// topmost mount meets the given conditions.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mount {
    /// The mount point.
    pub at: String,
    /// The file system type, as in `/proc/mounts`.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// The name of the GlusterFS volume.
    pub volume: Option<String>,
    /// The container whose mount table is read. By default, the check reads the mount table of the
    /// student's shell.
    #[serde(rename = "in")]
    pub container: Option<String>,
}

impl Evaluate for Mount {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let at = context.fill(&self.at);
        let field = at.replace(' ', r"\040");
        let attach = self.container.as_ref().map_or_else(String::new, |name| {
            format!("lxc-attach -n {} -- ", shell_quote(&context.fill(name)))
        });
        // The output is stored in submissions, so leave out the other mounts, which reveal host
        // paths.
        let line = format!("{attach}grep -F {} /proc/mounts", shell_quote(&format!(" {field} ")));
        let result = match context.shell(&line) {
            Err(why) => CheckResult::new("mount", false, "unreadable").with("why", why),
            Ok(table) => match topmost(&table.output, &field) {
                None => CheckResult::new("mount", false, "none"),
                Some((source, kind)) => {
                    CheckResult::new("mount", self.accepts(source, kind, context), "saw")
                        .with("source", source)
                        .with("type", kind)
                }
            },
        };
        let wanted = self.volume.as_ref().or(self.kind.as_ref());
        let wanted = wanted.map_or_else(|| "*".into(), |wanted| context.fill(wanted));
        result.with("df", format!("{attach}df -T {at}")).with("at", at).with("wanted", wanted)
    }
}

impl Mount {
    fn accepts(&self, source: &str, kind: &str, context: &Context) -> bool {
        let volume = source.rsplit_once(':').map(|(_, name)| name.trim_start_matches('/'));
        let volume = volume.filter(|_| kind == "fuse.glusterfs");
        self.kind.as_ref().is_none_or(|wanted| context.fill(wanted) == kind)
            && self.volume.as_ref().is_none_or(|wanted| volume == Some(&context.fill(wanted)))
    }
}

/// Returns the source and the type of the last mount on `at` in a mount table.
fn topmost<'a>(table: &'a str, at: &str) -> Option<(&'a str, &'a str)> {
    table.lines().rev().find_map(|line| {
        let mut fields = line.split(' ');
        let (source, point, kind) = (fields.next()?, fields.next()?, fields.next()?);
        (point == at).then_some((source, kind))
    })
}
