//! Counts a brick's requests for `volume profile` and `volume top`.

use std::collections::{BTreeMap, HashMap};
use std::time::{Instant, SystemTime, UNIX_EPOCH};

use crate::volume::gfid::Gfid;
use crate::volume::rpc::admin::{FopLatency, Metric, Period, Profile};
use crate::volume::rpc::{Access, Fop, Reply};
use crate::volume::xattr::Time;

/// The maximum number of files ranked per metric. When it is exceeded, the lower-ranked half of the
/// files is dropped.
const MAX_FILES: usize = 10_000;

/// What must be remembered about a fop while it runs.
pub(super) struct Sample {
    name: &'static str,
    started: Instant,
    file: Option<(Metric, Gfid)>,
    payload: u64,
}

impl Sample {
    pub fn start(fop: &Fop, payload: usize) -> Self {
        let file = match *fop {
            Fop::Read { gfid, .. } => Some((Metric::Read, gfid)),
            Fop::Write { gfid, .. } => Some((Metric::Write, gfid)),
            Fop::Readdir { gfid, .. } => Some((Metric::Readdir, gfid)),
            Fop::Track { gfid, access: Access::Open } => Some((Metric::Open, gfid)),
            Fop::Track { gfid, access: Access::OpenDir } => Some((Metric::Opendir, gfid)),
            _ => None,
        };
        Self { name: fop.name(), started: Instant::now(), file, payload: payload as u64 }
    }
}

/// The counters of one period.
struct Counters {
    since: Instant,
    fops: BTreeMap<&'static str, FopLatency>,
    read: u64,
    written: u64,
    /// The numbers of reads and writes by block size, rounded down to a power of two.
    blocks: BTreeMap<u64, (u64, u64)>,
}

impl Default for Counters {
    fn default() -> Self {
        Self {
            since: Instant::now(),
            fops: BTreeMap::new(),
            read: 0,
            written: 0,
            blocks: BTreeMap::new(),
        }
    }
}

impl Counters {
    fn record(&mut self, name: &'static str, nanos: u64, read: u64, written: u64) {
        let first = || FopLatency { name: name.into(), min: nanos, ..FopLatency::default() };
        let fop = self.fops.entry(name).or_insert_with(first);
        (fop.min, fop.max) = (fop.min.min(nanos), fop.max.max(nanos));
        fop.calls += 1;
        fop.total += nanos;
        self.read += read;
        self.written += written;
        if let Some(exponent) = (read + written).checked_ilog2() {
            let block = self.blocks.entry(1 << exponent).or_default();
            block.0 += u64::from(read > 0);
            block.1 += u64::from(written > 0);
        }
    }

    fn period(&self) -> Period {
        Period {
            seconds: self.since.elapsed().as_secs(),
            bytes_read: self.read,
            bytes_written: self.written,
            blocks: self
                .blocks
                .iter()
                .map(|(size, (reads, writes))| (*size, *reads, *writes))
                .collect(),
            fops: self.fops.values().cloned().collect(),
        }
    }
}

#[derive(Default)]
pub(super) struct Statistics {
    cumulative: Counters,
    interval: Counters,
    interval_number: u64,
    files: HashMap<Metric, HashMap<Gfid, (u64, Time)>>,
    /// The highest number of open files, and when it was reached.
    pub open_max: (u64, Time),
}

impl Statistics {
    /// Records a fop that ended at `ended`. `reply` is `None` if it failed.
    pub fn record(&mut self, sample: &Sample, reply: Option<&Reply>, ended: Instant) {
        if matches!(sample.name, "PING" | "SETVOLUME" | "LEASE" | "IPC") {
            return;
        }
        let nanos = u64::try_from((ended - sample.started).as_nanos()).unwrap_or(u64::MAX);
        let read = match reply {
            Some(Reply::Data(length)) => u64::from(*length),
            Some(Reply::Files(files)) => files.iter().flatten().map(|data| data.len() as u64).sum(),
            _ => 0,
        };
        let written = if sample.name == "WRITE" && reply.is_some() { sample.payload } else { 0 };
        self.cumulative.record(sample.name, nanos, read, written);
        self.interval.record(sample.name, nanos, read, written);
        let Some((metric, gfid)) = sample.file.filter(|_| reply.is_some()) else { return };
        self.update(metric, gfid, |count| count + 1);
        if read + written > 0 {
            let megabytes_per_second = (read + written) * 1000 / nanos.max(1);
            let metric = if read > 0 { Metric::ReadSpeed } else { Metric::WriteSpeed };
            self.update(metric, gfid, |best| best.max(megabytes_per_second));
        }
    }

    fn update(&mut self, metric: Metric, gfid: Gfid, change: impl Fn(u64) -> u64) {
        let files = self.files.entry(metric).or_default();
        if files.len() >= MAX_FILES && !files.contains_key(&gfid) {
            let mut values: Vec<u64> = files.values().map(|(value, _)| *value).collect();
            let median = *values.select_nth_unstable(MAX_FILES / 2).1;
            files.retain(|_, (value, _)| *value > median);
        }
        let entry = files.entry(gfid).or_insert_with(|| (0, now()));
        if change(entry.0) != entry.0 {
            *entry = (change(entry.0), now());
        }
    }

    pub fn open_files_changed(&mut self, count: u64) {
        if count > self.open_max.0 {
            self.open_max = (count, now());
        }
    }

    /// Returns the profile, and starts a new interval unless `peek` is set.
    pub fn profile(&mut self, peek: bool) -> Profile {
        let (cumulative, interval) = (self.cumulative.period(), self.interval.period());
        let profile = Profile { cumulative, interval, interval_number: self.interval_number };
        if !peek {
            self.interval = Counters::default();
            self.interval_number += 1;
        }
        profile
    }

    pub fn clear_profile(&mut self) {
        (self.cumulative, self.interval, self.interval_number) = Default::default();
    }

    /// Returns all ranked files, highest value first.
    pub fn top(&self, metric: Metric) -> Vec<(Gfid, (u64, Time))> {
        let files = self.files.get(&metric).into_iter().flatten();
        let mut files: Vec<_> = files.map(|(gfid, value)| (*gfid, *value)).collect();
        files.sort_by_key(|(gfid, (value, _))| (std::cmp::Reverse(*value), *gfid));
        files
    }

    pub fn clear_top(&mut self) {
        (self.files, self.open_max) = Default::default();
    }
}

fn now() -> Time {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Time { sec: since.as_secs().cast_signed(), nsec: since.subsec_nanos() }
}
