//! Records the terminal as an asciicast (version 2), the format that asciinema plays. Each flush
//! becomes an output event, and each new step becomes a marker.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Write, stdout};
use std::path::Path;
use std::rc::Rc;
use std::time::Instant;

use serde_json::json;

use crate::world::date::now;

/// Standard output, optionally copied to a recording.
#[derive(Clone, Default)]
pub struct Out(Option<Rc<RefCell<Cast>>>);

struct Cast {
    file: File,
    begun: Instant,
    /// The output since the last flush.
    bytes: Vec<u8>,
    /// The last size and the last marker.
    last: BTreeMap<&'static str, String>,
}

impl Out {
    /// Records into a new file.
    pub fn record(path: &Path, title: &str) -> io::Result<Self> {
        let (width, height) = crossterm::terminal::size()?;
        let mut file = File::create_new(path)?;
        let head = json!({"version": 2, "width": width, "height": height, "timestamp": now() / 1_000_000, "title": title});
        writeln!(file, "{head}")?;
        let last = [("r", format!("{width}x{height}"))].into();
        Ok(Self(Some(Rc::new(RefCell::new(Cast {
            file,
            begun: Instant::now(),
            bytes: Vec::new(),
            last,
        })))))
    }

    /// Records a size (`r`) or a marker (`m`) if it differs from the previous one.
    pub fn note(&self, kind: &'static str, text: impl FnOnce() -> String) -> io::Result<()> {
        let Some(cast) = &self.0 else { return Ok(()) };
        let (text, mut cast) = (text(), cast.borrow_mut());
        if cast.last.get(kind) == Some(&text) {
            return Ok(());
        }
        cast.event(kind, &text)?;
        cast.last.insert(kind, text);
        Ok(())
    }
}

impl Cast {
    fn event(&mut self, kind: &str, text: &str) -> io::Result<()> {
        writeln!(self.file, "{}", json!([self.begun.elapsed().as_secs_f64(), kind, text]))
    }
}

impl Write for Out {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = stdout().write(bytes)?;
        self.0.iter().for_each(|cast| cast.borrow_mut().bytes.extend(&bytes[..written]));
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        stdout().flush()?;
        let Some(cast) = &self.0 else { return Ok(()) };
        let mut cast = cast.borrow_mut();
        match std::mem::take(&mut cast.bytes) {
            bytes if bytes.is_empty() => Ok(()),
            bytes => cast.event("o", &String::from_utf8_lossy(&bytes)),
        }
    }
}
