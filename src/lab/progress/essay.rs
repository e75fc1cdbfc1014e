//! Essays: the student's own explanation of a lab, one Markdown file for each lab.

use std::path::{Path, PathBuf};

use crate::files::FileError;
use crate::files::text::{self, Decoded};

/// The size limit of an essay, in bytes.
pub(crate) const ESSAY_LIMIT: u64 = 1 << 20;

/// Returns the folder of essays within the progress folder.
pub(crate) fn essay_folder(progress: &Path) -> PathBuf {
    progress.join("words")
}

/// Reads an essay without its comments. A missing file is an empty essay.
pub(crate) fn read_essay(file: &Path) -> Result<Decoded, FileError> {
    match text::read(file, ESSAY_LIMIT) {
        Ok(read) => Ok(Decoded { text: without_comments(&read.text), ..read }),
        Err(error) if error.is_not_found() => Ok(Decoded { text: String::new(), assumed: None }),
        Err(error) => Err(error),
    }
}

/// Removes the `<!-- -->` comments that the essay template uses to show the question. If a `<!--`
/// is not closed before the next `<!--`, it is kept as ordinary text.
fn without_comments(text: &str) -> String {
    let mut pieces = text.split("<!--");
    let mut essay = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        match piece.split_once("-->") {
            Some((_, after)) => essay += after.trim_start_matches('\n'),
            None => essay.extend(["<!--", piece]),
        }
    }
    essay.trim().into()
}

#[cfg(test)]
mod tests {
    #[test]
    fn an_unclosed_comment_does_not_swallow_the_essay() {
        let text = "n1 <!-- n2\nmore\n\n<!-- Why? -->\n<!-- Write above. -->\n";
        assert_eq!(super::without_comments(text), "n1 <!-- n2\nmore");
    }
}
