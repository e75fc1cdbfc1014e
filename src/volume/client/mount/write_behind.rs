//! Write-behind: small writes are answered when they are in memory, and sent as large ones.
//!
//! The promise: what was written before an fsync or a close that succeeded is on the bricks.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::Arc;

use bytes::Bytes;

use crate::volume::client::session::Session;
use crate::volume::client::trace::{self, Told};
use crate::volume::gfid::Gfid;

/// The most that is kept of a file.
const PIECE: usize = 1 << 20;

/// What is written and not sent yet, of all files.
pub struct Buffers {
    session: Arc<Session>,
    files: Mutex<HashMap<Gfid, Arc<Mutex<Buffer>>>>,
}

#[derive(Default)]
struct Buffer {
    offset: u64,
    data: Vec<u8>,
    /// The trace of the last write.
    told: Option<Told>,
}

impl Buffers {
    pub fn new(session: Arc<Session>) -> Self {
        Self { session, files: Mutex::default() }
    }

    /// Takes bytes to write.
    ///
    /// # Errors
    /// Of this write or those before it; ENOTCONN if there is nobody to write to.
    pub fn write(&self, gfid: Gfid, offset: u64, data: &[u8]) -> Result<(), i32> {
        self.session.files.set_of(gfid)?.ready()?;
        let buffer = self.files.lock().entry(gfid).or_default().clone();
        let mut buffer = buffer.lock();
        if buffer.offset + buffer.data.len() as u64 != offset
            || buffer.data.len() + data.len() > PIECE
        {
            self.send(gfid, &mut buffer)?;
            buffer.offset = offset;
        }
        buffer.data.extend_from_slice(data);
        buffer.told = trace::told();
        trace::step("write-behind", "way-buffered", Vec::new);
        if buffer.data.len() < PIECE { Ok(()) } else { self.send(gfid, &mut buffer) }
    }

    fn send(&self, gfid: Gfid, buffer: &mut Buffer) -> Result<(), i32> {
        let data = Bytes::from(std::mem::take(&mut buffer.data));
        if data.is_empty() {
            return Ok(());
        }
        let _telling = self.session.teller.resume(buffer.told.take());
        trace::step("write-behind", "way-sends", || vec![("size", data.len().to_string())]);
        self.session.files.write(gfid, buffer.offset, &data).map(drop)
    }

    pub fn flush(&self, gfid: Gfid) -> Result<(), i32> {
        let buffer = self.files.lock().get(&gfid).cloned();
        buffer.map_or(Ok(()), |buffer| self.send(gfid, &mut buffer.lock()))
    }

    /// Whether something of a file is not on the bricks yet.
    pub fn is_dirty(&self, gfid: Gfid) -> bool {
        let buffer = self.files.lock().get(&gfid).cloned();
        buffer.is_some_and(|buffer| !buffer.lock().data.is_empty())
    }

    /// Nobody has the file open any more.
    pub fn forget(&self, gfid: Gfid) {
        self.files.lock().remove(&gfid);
    }

    pub fn flush_all(&self) {
        let all: Vec<Gfid> = self.files.lock().keys().copied().collect();
        for gfid in all {
            let _ = self.flush(gfid);
        }
    }
}
