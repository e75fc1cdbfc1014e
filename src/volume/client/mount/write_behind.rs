//! Write-behind: acknowledges writes from memory and sends them to the bricks in large pieces.
//!
//! Data is on the bricks once an fsync or a close has succeeded. If sending fails, the error is
//! reported by the next write, fsync or close.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::Arc;
use std::thread::JoinHandle;

use bytes::Bytes;

use crate::volume::client::session::Session;
use crate::volume::client::trace::{self, Told};
use crate::volume::gfid::Gfid;

/// The most data that is buffered per file, besides one piece that is being sent.
const PIECE: usize = 1 << 20;

/// The unsent writes of all files.
pub struct Buffers {
    session: Arc<Session>,
    files: Mutex<HashMap<Gfid, Arc<Mutex<Buffer>>>>,
}

#[derive(Default)]
struct Buffer {
    offset: u64,
    data: Vec<u8>,
    /// The trace of the last write.
    trace: Option<Told>,
    /// The thread that is sending the previous piece.
    sending: Option<JoinHandle<Result<(), i32>>>,
    /// The error of an earlier piece, if it has not yet been reported to a writer.
    error: Option<i32>,
}

impl Buffer {
    fn is_dirty(&self) -> bool {
        !self.data.is_empty() || self.sending.is_some()
    }

    fn wait(&mut self) {
        let sent = self.sending.take().map(|thread| thread.join().unwrap_or(Err(libc::EIO)));
        self.error = self.error.or(sent.and_then(Result::err));
    }

    fn take_error(&mut self) -> Result<(), i32> {
        self.error.take().map_or(Ok(()), Err)
    }
}

impl Buffers {
    pub fn new(session: Arc<Session>) -> Self {
        Self { session, files: Mutex::default() }
    }

    /// Buffers a write.
    ///
    /// # Errors
    /// The error of an earlier write, or ENOTCONN without quorum.
    pub fn write(&self, gfid: Gfid, offset: u64, data: &[u8]) -> Result<(), i32> {
        self.session.files.set_of(gfid)?.ready()?;
        let buffer = self.files.lock().entry(gfid).or_default().clone();
        let mut buffer = buffer.lock();
        let is_contiguous = buffer.offset + buffer.data.len() as u64 == offset;
        if !is_contiguous || buffer.data.len() + data.len() > PIECE {
            let in_background = is_contiguous;
            self.send(gfid, &mut buffer, in_background);
            buffer.offset = offset;
        }
        buffer.take_error()?;
        buffer.data.extend_from_slice(data);
        buffer.trace = trace::told();
        trace::step("write-behind", "way-buffered", Vec::new);
        if buffer.data.len() >= PIECE {
            self.send(gfid, &mut buffer, true);
        }
        buffer.take_error()
    }

    /// Sends the buffered data once the previous piece has been sent. Sending in the background
    /// lets the writing program fill the next piece meanwhile.
    fn send(&self, gfid: Gfid, buffer: &mut Buffer, in_background: bool) {
        buffer.wait();
        if buffer.data.is_empty() {
            return;
        }
        let (session, offset, told) = (self.session.clone(), buffer.offset, buffer.trace.take());
        let data = Bytes::from(std::mem::take(&mut buffer.data));
        let send = move || {
            let _trace = session.teller.resume(told);
            trace::step("write-behind", "way-sends", || vec![("size", data.len().to_string())]);
            session.files.write(gfid, offset, &data).map(drop)
        };
        if in_background {
            buffer.sending = std::thread::Builder::new().spawn(send.clone()).ok();
        }
        if buffer.sending.is_none() {
            buffer.error = buffer.error.or(send().err());
        }
    }

    fn with<T: Default>(&self, gfid: Gfid, act: impl FnOnce(&mut Buffer) -> T) -> T {
        let buffer = self.files.lock().get(&gfid).cloned();
        buffer.map(|buffer| act(&mut buffer.lock())).unwrap_or_default()
    }

    /// Sends a file's buffered data on behalf of a reader. If sending fails, the error is saved and
    /// reported to the writer later.
    pub fn drain(&self, gfid: Gfid) {
        self.with(gfid, |buffer| self.send(gfid, buffer, false));
    }

    /// Sends a file's buffered data on behalf of a writer, and reports any error since the last
    /// report.
    pub fn flush(&self, gfid: Gfid) -> Result<(), i32> {
        self.drain(gfid);
        self.with(gfid, |buffer| buffer.error.take()).map_or(Ok(()), Err)
    }

    /// Returns true if some of a file's data is not on the bricks yet.
    pub fn is_dirty(&self, gfid: Gfid) -> bool {
        self.with(gfid, |buffer| buffer.is_dirty())
    }

    /// Drops the buffer of a closed file, unless the file has been opened and written again.
    pub fn forget(&self, gfid: Gfid) {
        let mut files = self.files.lock();
        let is_idle = |buffer: &Arc<Mutex<Buffer>>| {
            let is_clean = |buffer: &Buffer| !buffer.is_dirty() && buffer.error.is_none();
            Arc::strong_count(buffer) == 1 && is_clean(&buffer.lock())
        };
        if files.get(&gfid).is_some_and(is_idle) {
            files.remove(&gfid);
        }
    }

    pub fn flush_all(&self) {
        let all: Vec<Gfid> = self.files.lock().keys().copied().collect();
        all.into_iter().for_each(|gfid| self.drain(gfid));
    }
}
