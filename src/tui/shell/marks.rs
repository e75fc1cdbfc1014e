//! Splits the shell's output at the OSC 133 marks that `assets/lab.bashrc` emits, and reports each
//! finished command with its result.

use crate::world::What;

const BEGIN: &[u8] = b"\x1b]133;";
const END: u8 = 7;
/// The maximum number of bytes of a command's output that are reported.
const OUTPUT: usize = 4096;
/// The maximum length of a mark. Anything longer is treated as text.
const LONGEST: usize = 1 << 16;

/// The state of the parser.
#[derive(Default)]
pub struct Marks {
    /// The start of a mark whose end has not arrived yet.
    held: Vec<u8>,
    /// The running command, its start time and its output so far.
    runs: Option<(String, u64, Vec<u8>)>,
    /// The working directory after the last command: `/srv`, or `web:/srv` inside a container.
    folder: String,
    /// The number of finished command lines.
    pub lines: usize,
}

/// A piece of the shell's output.
#[derive(Debug, Clone, PartialEq)]
pub enum Piece {
    /// Bytes for the terminal emulator.
    Text(Vec<u8>),
    /// The end of the prompt, where input begins.
    Prompt,
    /// A command has started.
    Runs,
    /// A command has finished.
    Typed(What),
}

impl Marks {
    /// Splits output that was written at wall time `now` into pieces.
    pub fn cut(&mut self, bytes: &[u8], now: u64) -> Vec<Piece> {
        let all = [std::mem::take(&mut self.held).as_slice(), bytes].concat();
        let (mut pieces, mut rest) = (Vec::new(), all.as_slice());
        while let Some(at) = begin(rest) {
            pieces.extend(self.text(&rest[..at]));
            rest = &rest[at..];
            let Some(end) = rest.iter().position(|b| *b == END) else { break };
            pieces.extend(self.mark(&String::from_utf8_lossy(&rest[BEGIN.len()..end]), now));
            rest = &rest[end + 1..];
        }
        if begin(rest) == Some(0) && rest.len() < LONGEST {
            self.held = rest.to_vec();
        } else {
            pieces.extend(self.text(rest));
        }
        pieces
    }

    fn text(&mut self, text: &[u8]) -> Option<Piece> {
        if let Some((.., output)) = &mut self.runs {
            let space = (4 * OUTPUT).saturating_sub(output.len());
            output.extend(&text[..space.min(text.len())]);
        }
        (!text.is_empty()).then(|| Piece::Text(text.to_vec()))
    }

    fn mark(&mut self, mark: &str, now: u64) -> Option<Piece> {
        let (kind, rest) = mark.split_once(';').unwrap_or((mark, ""));
        match kind {
            "B" => return Some(Piece::Prompt),
            "C" => {
                // Strip the history number.
                let line = rest
                    .trim_ascii_start()
                    .trim_start_matches(|c: char| c.is_ascii_digit() || c == '*');
                self.runs = Some((line.replace('\r', "").trim_ascii().to_owned(), now, Vec::new()));
                return Some(Piece::Runs);
            }
            "D" => self.lines += 1,
            _ => return None,
        }
        let (status, folder) = rest.split_once(';').unwrap_or((rest, ""));
        let before = std::mem::replace(&mut self.folder, folder.into());
        // For a command that enters or leaves a container, report the directory in which the
        // command was typed.
        let folder =
            if folder.starts_with('/') == before.starts_with('/') { folder.into() } else { before };
        let (line, began, output) = self.runs.take()?;
        let status = status.parse().unwrap_or(0);
        Some(Piece::Typed(What::Typed { line, folder, status, output: plain(&output), began }))
    }
}

/// Returns the position of the first mark, or of a possible partial mark at the end.
fn begin(text: &[u8]) -> Option<usize> {
    let begins = |at: &usize| text[*at..].starts_with(BEGIN) || BEGIN.starts_with(&text[*at..]);
    (0..text.len()).filter(|at| text[*at] == BEGIN[0]).find(begins)
}

/// Returns a command's output without escape sequences.
fn plain(bytes: &[u8]) -> String {
    let (all, mut text, mut hidden) = (String::from_utf8_lossy(bytes), String::new(), false);
    let mut chars = all.chars();
    while let Some(c) = chars.next() {
        match c {
            '\x1b' => match chars.next() {
                Some('[') => {
                    let rest = chars.as_str();
                    // Replace the output of a full-screen program with dots.
                    text += if rest.starts_with("?1049h") { "⋅⋅⋅" } else { "" };
                    hidden = rest.starts_with("?1049h") || hidden && !rest.starts_with("?1049l");
                    chars.find(|c| ('@'..='~').contains(c));
                }
                Some(']') => drop(chars.find(|c| matches!(c, '\x07' | '\x1b'))),
                _ => {}
            },
            _ if text.len() + c.len_utf8() > OUTPUT => break,
            _ if hidden || c.is_control() && !matches!(c, '\n' | '\t') => {}
            _ => text.push(c),
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::{Marks, Piece, What};

    /// Splits real bash output at every position. The command is reported once, with its directory
    /// and status, and the terminal gets everything except the marks.
    #[test]
    fn a_command_is_reported_however_the_output_is_split() {
        let said = "\x1b]133;D;0;/root\x07$ \x1b]133;B\x07cat <<E\r\n\x1b]133;C;   12  cat <<E\r\na;b\r\nE\x07\x1b[31mno;\x1b[0m\r\n\x1b]133;D;2;/tmp\x07$ \x1b]133;B\x07";
        let (line, output) = ("cat <<E\na;b\nE".into(), "no;\n".into());
        let typed = What::Typed { line, folder: "/tmp".into(), status: 2, output, began: 1 };
        for at in 0..said.len() {
            let mut marks = Marks::default();
            let (first, second) = said.as_bytes().split_at(at);
            let pieces = [marks.cut(first, 1), marks.cut(second, 1)].concat();
            let text: Vec<u8> = pieces
                .iter()
                .flat_map(|p| if let Piece::Text(t) = p { t.clone() } else { vec![] })
                .collect();
            assert_eq!(
                String::from_utf8_lossy(&text),
                "$ cat <<E\r\n\x1b[31mno;\x1b[0m\r\n$ ",
                "cut at {at}"
            );
            let others: Vec<_> =
                pieces.into_iter().filter(|p| !matches!(p, Piece::Text(_))).collect();
            assert_eq!(
                others,
                [Piece::Prompt, Piece::Runs, Piece::Typed(typed.clone()), Piece::Prompt],
                "cut at {at}"
            );
        }
    }

    /// The command that enters a container is reported before the commands that are typed inside
    /// it. Each command is reported with the directory in which it was typed.
    #[test]
    fn commands_inside_a_container_are_reported() {
        let said = "\x1b]133;D;0;/\x07# \x1b]133;C;8  lxc-attach web\x07\x1b]133;D;0;web:/\x07# \x1b]133;C;1  ls\x07a\r\n\x1b]133;D;0;web:/\x07# \x1b]133;C;2  ls; exit\x07a\r\n\x1b]133;D;0;/\x07# ";
        let lines =
            Marks::default().cut(said.as_bytes(), 1).into_iter().filter_map(|piece| match piece {
                Piece::Typed(What::Typed { line, folder, output, .. }) => {
                    Some([line, folder, output])
                }
                _ => None,
            });
        assert_eq!(
            lines.collect::<Vec<_>>(),
            [["lxc-attach web", "/", ""], ["ls", "web:/", "a\n"], ["ls; exit", "web:/", "a\n"]]
        );
    }

    #[test]
    fn full_screen_output_is_replaced_by_dots() {
        let mut marks = Marks::default();
        let pieces =
            marks.cut(b"\x1b]133;C;1  vim a\x07\x1b[?1049hx\x1b[?1049l\x1b]133;D;0;/\x07", 1);
        assert!(
            matches!(pieces.last(), Some(Piece::Typed(What::Typed { output, .. })) if output == "⋅⋅⋅")
        );
    }
}
