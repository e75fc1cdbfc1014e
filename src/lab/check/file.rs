//! Checks a file in the world.

use serde::Deserialize;

use super::{CheckResult, Context, Evaluate};

/// `file: {path: /mnt/a, contains: hello}`: the file exists and has this content. It is read with
/// `cat` inside the world, so the check sees what the student sees.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    /// Its absolute path.
    pub path: String,
    /// The server on which to read the file. By default, the server that runs the student's shell.
    #[serde(default)]
    pub on: Option<String>,
    /// The file must contain this text.
    #[serde(default)]
    pub contains: Option<String>,
    /// The file must equal this text, ignoring trailing whitespace.
    #[serde(default)]
    pub equal: Option<String>,
    /// Whether the file must be absent.
    #[serde(default)]
    pub absent: bool,
}

impl Evaluate for File {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let path = context.fill(&self.path);
        let quoted = format!("'{}'", path.replace('\'', r"'\''"));
        // A file that cannot be reached must not count as absent. Do not change this shell line:
        // submissions store its result under the exact text of the line, so a change would
        // invalidate existing submissions.
        let there = format!(
            "case $(LC_ALL=C ls -d -- {quoted} 2>&1) in *': No such file'*|*': Not a dir'*) exit 44;; esac; cat -- {quoted}"
        );
        let line = match &self.on {
            Some(server) => {
                format!("lab on {} sh -c '{}'", context.name(server), there.replace('\'', r"'\''"))
            }
            None => there,
        };
        let result = match context.shell(&line) {
            Ok(shelled) if shelled.status == 44 => CheckResult::new("file", self.absent, "absent"),
            Ok(shelled) if shelled.status == 0 => self.judge(context, &shelled.output),
            Ok(shelled) => {
                CheckResult::new("file", false, "unreadable").with("why", shelled.output.trim())
            }
            Err(why) => CheckResult::new("file", false, "unreadable").with("why", why),
        };
        // Suggest a command that works in the student's shell.
        let mut result = match self.on.as_ref().map(|server| context.name(server)) {
            Some(on) => result
                .with("cat", format!("lab on {on} cat {path}"))
                .with("path", format!("{on}:{path}")),
            None => result.with("cat", format!("cat {path}")).with("path", path),
        };
        result.hoped.key = format!("file.{}", self.hoped());
        result.with(
            "wanted",
            self.contains
                .as_ref()
                .or(self.equal.as_ref())
                .map_or(String::new(), |w| context.fill(w)),
        )
    }
}

impl File {
    fn judge(&self, context: &Context, content: &str) -> CheckResult {
        let contains =
            self.contains.as_ref().is_none_or(|text| content.contains(&context.fill(text)));
        let equal = self
            .equal
            .as_ref()
            .is_none_or(|text| content.trim_end() == context.fill(text).trim_end());
        let shown: String = content.chars().take(200).collect();
        CheckResult::new("file", !self.absent && contains && equal, "there")
            .with("content", shown.trim_end())
    }

    fn hoped(&self) -> &'static str {
        match (self.absent, &self.contains, &self.equal) {
            (true, ..) => "hoped_absent",
            (_, Some(_), _) => "hoped_contains",
            (_, _, Some(_)) => "hoped_equal",
            _ => "hoped",
        }
    }
}
