//! Answers administrative queries about a brick.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::time::Instant;

use nix::errno::Errno;

use super::Brick;
use super::locks::Session;
use super::posix::PRIVATE;
use crate::sys;
use crate::volume::gfid::Gfid;
use crate::volume::rpc::FileLock;
use crate::volume::rpc::admin::{ClientStatus, Metric, Query, Report, Status, Top};
use crate::volume::rpc::{Fop, Lock};

/// The most bytes that a throughput test may write or read.
const MAX_THROUGHPUT_TEST: u64 = 1 << 30;

impl Brick {
    pub(super) fn report(&self, session: Session, query: Query) -> nix::Result<Report> {
        Ok(match query {
            Query::Status => Report::Status(self.status(session)?),
            Query::Profile { peek } => Report::Profile(self.statistics.lock().profile(peek)),
            Query::ClearProfile => {
                self.statistics.lock().clear_profile();
                Report::Done
            }
            Query::Top { metric, count } => Report::Top(self.top(metric, count)),
            Query::ClearTop => {
                self.statistics.lock().clear_top();
                Report::Done
            }
            Query::Throughput { write, block, count } => self.throughput(write, block, count)?,
            Query::Statedump => Report::Text(self.statedump()),
            Query::ClearLocks { path } => self.clear_locks(&path, |_| true)?,
            Query::ClearRange { path, start, length } => self.clear_locks(&path, |lock| {
                let is_open_ended = lock.end >= i64::MAX as u64;
                let own_length = if is_open_ended { 0 } else { lock.end - lock.start + 1 };
                (lock.start, own_length) == (start, length)
            })?,
        })
    }

    fn clear_locks(&self, path: &str, which: impl Fn(&FileLock) -> bool) -> nix::Result<Report> {
        let mut names = path.split('/').filter(|name| !name.is_empty());
        let gfid = names.try_fold(Gfid::ROOT, |dir, name| {
            self.store.lookup(dir, name.as_bytes(), Gfid::default()).map(|inode| inode.gfid)
        })?;
        Ok(Report::Cleared(self.state.lock().file_locks.clear(gfid, which)))
    }

    fn status(&self, asking: Session) -> nix::Result<Status> {
        let state = self.state.lock();
        let mut sessions: Vec<_> = state.sessions.iter().collect();
        sessions.retain(|(session, client)| **session != asking && client.hello.is_some());
        sessions.sort_by_key(|(session, _)| **session);
        let clients = sessions.iter().map(|(_, client)| ClientStatus {
            process: client.process().into(),
            ..client.outbox.status()
        });
        let clients = clients.collect();
        let queued = state.locks.all().filter(|(_, held)| !held);
        let queued = queued.map(|(lock, _)| Fop::Unlock { lock: lock.clone() }.name());
        let blocked = state.blocked.iter().filter_map(|work| work.todo.front().map(Fop::name));
        let waiting = queued.chain(blocked).map(String::from).collect();
        drop(state);
        let open_files = self.open_files().into_iter().map(|(gfid, n)| (self.name_of(gfid), n));
        Ok(Status {
            space: self.store.statfs()?,
            clients,
            open_files: open_files.collect(),
            inodes: self.store.cached_inodes(),
            waiting,
            mallinfo: mallinfo(),
        })
    }

    fn open_files(&self) -> BTreeMap<Gfid, u64> {
        let mut files = BTreeMap::new();
        for (gfid, count) in self.state.lock().sessions.values().flat_map(|client| &client.open) {
            *files.entry(*gfid).or_default() += count;
        }
        files
    }

    fn name_of(&self, gfid: Gfid) -> String {
        let path = self.store.path_of(gfid);
        path.map_or_else(|_| format!("<gfid:{gfid}>"), |path| String::from_utf8_lossy(&path).into())
    }

    fn top(&self, metric: Metric, count: usize) -> Top {
        let open_now = self.state.lock().open_count();
        let statistics = self.statistics.lock();
        let (ranked, (open_max, open_max_at)) = (statistics.top(metric), statistics.open_max);
        drop(statistics);
        let named = ranked.into_iter().filter_map(|(gfid, (value, time))| {
            Some((value, String::from_utf8_lossy(&self.store.path_of(gfid).ok()?).into(), time))
        });
        Top { files: named.take(count).collect(), open_now, open_max, open_max_at }
    }

    /// Times writing or reading a temporary file on the brick's disk.
    fn throughput(&self, write: bool, block: u64, count: u64) -> nix::Result<Report> {
        let bytes = block.checked_mul(count).filter(|n| (1..=MAX_THROUGHPUT_TEST).contains(n));
        let bytes = bytes.ok_or(Errno::EINVAL)?;
        let path = self.store.path().join(format!("{PRIVATE}/unlink/{}", Gfid::random()));
        let flags = libc::O_RDWR | libc::O_CREAT | libc::O_EXCL;
        let file = sys::open_at(nix::fcntl::AT_FDCWD, &path, flags, 0o600)?;
        nix::unistd::unlink(&path)?;
        let buffer = vec![0; block as usize];
        let mut started = Instant::now();
        (0..count).try_for_each(|n| sys::write_at(&file, n * block, &buffer))?;
        if !write {
            started = Instant::now();
            (0..count).try_for_each(|n| sys::read_at(&file, n * block, buffer.len()).map(drop))?;
        }
        Ok(Report::Throughput { bytes, nanos: started.elapsed().as_nanos() as u64 })
    }

    /// Returns the brick's state as `[section]` headers and `key=value` lines, like GlusterFS.
    fn statedump(&self) -> String {
        let state = self.state.lock();
        let volume =
            state.config.as_ref().map(|config| config.volume.name.clone()).unwrap_or_default();
        let internal: Vec<(Lock, bool)> =
            state.locks.all().map(|(lock, held)| (lock.clone(), held)).collect();
        let file_locks = state.file_locks.all();
        drop(state);
        let held = internal.iter().filter(|(_, held)| *held).count();
        let mut text = format!("[xlator.features.locks.{volume}-locks]\nheld={held}\n\n");
        let inodes = self.store.cached_inodes();
        let _ = writeln!(text, "[{volume}-server.itable]\nactive_size={inodes}\n");
        for (gfid, count) in self.open_files() {
            let _ = writeln!(text, "[{volume}-server.inode]\ngfid={gfid}\nfd-count={count}");
            let _ = writeln!(text, "active-fd-count={count}\n");
        }
        let section = |gfid| {
            format!("[xlator.features.locks.{volume}-locks.inode]\npath={}", self.name_of(gfid))
        };
        for (lock, held) in internal {
            let status = if held { "ACTIVE" } else { "BLOCKED" };
            let _ =
                writeln!(text, "{}\nlock({status})=domain={:?}\n", section(lock.gfid), lock.domain);
        }
        for (gfid, locks) in file_locks {
            let _ = writeln!(text, "{}\nposixlk-count={}", section(gfid), locks.len());
            for (n, lock) in locks.iter().enumerate() {
                let kind = if lock.exclusive { "WRITE" } else { "READ" };
                let is_to_end = lock.end >= i64::MAX.cast_unsigned();
                let (start, length) =
                    (lock.start, if is_to_end { 0 } else { lock.end - lock.start + 1 });
                let _ = write!(text, "posixlk.posixlk[{n}](ACTIVE)=type={kind}, whence=0, ");
                let _ = writeln!(text, "start={start}, len={length}, pid = {}", lock.pid);
            }
            text.push('\n');
        }
        text
    }
}

#[cfg(target_env = "gnu")]
fn mallinfo() -> [u64; 10] {
    // SAFETY: the call takes no arguments and only reads the allocator's counters.
    let m = unsafe { libc::mallinfo2() };
    [
        m.arena, m.ordblks, m.smblks, m.hblks, m.hblkhd, m.usmblks, m.fsmblks, m.uordblks,
        m.fordblks, m.keepcost,
    ]
    .map(|value| value as u64)
}

#[cfg(not(target_env = "gnu"))]
fn mallinfo() -> [u64; 10] {
    [0; 10]
}
