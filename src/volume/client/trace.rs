//! Request tracing: reports each step from the mount to the disks while the world is being watched.
//!
//! A mount thread starts a trace. Code on that thread then calls [`step`], which does nothing and
//! formats nothing unless a trace is active. A trace can be handed to another thread. The trace's
//! request number is also sent to the bricks ([`id`]), which report their own steps.
//!
//! At full speed only a few requests per second are traced, so that tracing does not slow the
//! volume. In a slowed world every request is traced, and each step is delayed so that the user can
//! follow it. In a frozen world, each step waits until the world is thawed.

use parking_lot::{Condvar, Mutex};
use std::cell::RefCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};

use crate::volume::VolumeEvent;
use crate::world::{Reporter, What, date::now};

/// The token bucket for tracing at full speed: its size, and the time to gain one token.
const BURST: u32 = 32;
const REFILL: Duration = Duration::from_millis(250);
/// The delay per step at half speed. At a tenth of full speed it is nine times as long.
const STEP_DELAY: Duration = Duration::from_millis(50);
/// The longest delay per step.
const LONGEST: Duration = Duration::from_secs(2);

/// The prefix of a traced request's message id.
const MARK: &str = "trace#";

thread_local! {
    static TRACE: RefCell<Option<Trace>> = const { RefCell::new(None) };
}

#[derive(Clone)]
struct Trace {
    teller: Arc<Teller>,
    told: Told,
}

pub struct Teller {
    reporter: Reporter,
    on: AtomicBool,
    last: AtomicU64,
    pace: Mutex<Pace>,
    changed: Condvar,
    tokens: Mutex<(u32, Instant)>,
}

#[derive(Clone, Copy)]
struct Pace {
    speed: f64,
    frozen: bool,
}

/// A trace that another thread can resume.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Told {
    volume: String,
    request: u64,
}

/// Keeps a trace active on this thread until it is dropped.
pub struct Telling {
    before: Option<Trace>,
}

impl Drop for Telling {
    fn drop(&mut self) {
        TRACE.replace(self.before.take());
    }
}

impl Teller {
    /// Creates a tracer that is switched off.
    pub fn new(reporter: Reporter) -> Arc<Self> {
        Arc::new(Self {
            reporter,
            on: AtomicBool::new(false),
            last: AtomicU64::new(0),
            pace: Mutex::new(Pace { speed: 1.0, frozen: false }),
            changed: Condvar::new(),
            tokens: Mutex::new((BURST, Instant::now())),
        })
    }

    /// Turns tracing on or off.
    pub fn set_detail(&self, on: bool) {
        self.on.store(on, Relaxed);
        self.changed.notify_all();
    }

    pub fn set_speed(&self, speed: f64) {
        self.pace.lock().speed = speed;
        self.changed.notify_all();
    }

    pub fn set_frozen(&self, frozen: bool) {
        self.pace.lock().frozen = frozen;
        self.changed.notify_all();
    }

    /// Starts tracing a request on this thread. Returns `None` if the request is not traced.
    pub fn begin(self: &Arc<Self>, volume: &str) -> Option<Telling> {
        (self.on.load(Relaxed) && self.take_token()).then(|| {
            let request = self.number();
            self.tell(Told { volume: volume.into(), request })
        })
    }

    /// Resumes a trace that another thread started.
    pub fn resume(self: &Arc<Self>, told: Option<Told>) -> Option<Telling> {
        told.map(|told| self.tell(told))
    }

    fn tell(self: &Arc<Self>, told: Told) -> Telling {
        Telling { before: TRACE.replace(Some(Trace { teller: self.clone(), told })) }
    }

    /// Returns a new request number. It is based on the time in microseconds, so that different
    /// clients do not pick the same number.
    fn number(&self) -> u64 {
        let now = now();
        let last = self.last.fetch_max(now, Relaxed);
        if last < now { now } else { self.last.fetch_add(1, Relaxed) + 1 }
    }

    fn take_token(&self) -> bool {
        if self.pace.lock().speed < 1.0 {
            return true;
        }
        let mut tokens = self.tokens.lock();
        let gained = tokens.1.elapsed().as_millis() / REFILL.as_millis();
        if gained > 0 {
            *tokens =
                ((tokens.0 + u32::try_from(gained).unwrap_or(BURST)).min(BURST), Instant::now());
        }
        let has = tokens.0 > 0;
        tokens.0 -= u32::from(has);
        has
    }

    /// Delays a step according to the world's speed, and for as long as the world is frozen.
    fn wait(&self) {
        let begun = Instant::now();
        let mut pace = self.pace.lock();
        while self.on.load(Relaxed) {
            let left = step_delay(pace.speed).saturating_sub(begun.elapsed());
            if pace.frozen {
                self.changed.wait(&mut pace);
            } else if left.is_zero() {
                return;
            } else {
                self.changed.wait_for(&mut pace, left);
            }
        }
    }
}

/// Returns the delay per step at this speed.
fn step_delay(speed: f64) -> Duration {
    if speed >= 1.0 || speed <= 0.0 {
        return Duration::ZERO;
    }
    STEP_DELAY.mul_f64((1.0 / speed - 1.0).min(1000.0)).min(LONGEST)
}

/// The arguments of a step's message.
pub type Args = Vec<(&'static str, String)>;

/// Reports that this thread's request has reached `layer`. `note` is the id of the message that
/// describes the step. Does nothing unless the request is traced.
pub fn step(layer: &str, note: &str, args: impl FnOnce() -> Args) {
    let teller = say(|Told { volume, request }| {
        let args = args().into_iter().map(|(key, value)| (key.to_owned(), value)).collect();
        VolumeEvent::Step { volume, request, layer: layer.into(), note: note.into(), args }
    });
    if let Some(teller) = teller {
        teller.wait();
    }
}

/// Reports an event other than a step if the request is traced. The closure gets the volume's name.
pub fn aside(event: impl FnOnce(String) -> VolumeEvent) {
    say(|told| event(told.volume));
}

/// Reports an event if this thread is tracing, and returns the tracer.
fn say(event: impl FnOnce(Told) -> VolumeEvent) -> Option<Arc<Teller>> {
    let Trace { teller, told } = TRACE.with_borrow(Option::clone)?;
    // Requests made while building the event must not be traced.
    let silent = Telling { before: TRACE.take() };
    let event = event(told);
    drop(silent);
    teller.reporter.report(None, What::Volume(event));
    Some(teller)
}

/// Returns this thread's trace, so that another thread can resume it.
pub fn told() -> Option<Told> {
    TRACE.with_borrow(|trace| trace.as_ref().map(|t| t.told.clone()))
}

/// Returns the message id for this thread's trace.
pub fn id() -> Option<String> {
    TRACE.with_borrow(|trace| trace.as_ref().map(|t| format!("{MARK}{}", t.told.request)))
}

/// Returns the request number in a traced message's id.
pub fn request(id: &str) -> Option<u64> {
    id.strip_prefix(MARK)?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_do_nothing_without_a_trace() {
        step("dht", "way-hashed", || unreachable!("no trace is active"));
        let teller = Teller::new(Reporter::silent("mount:/mnt"));
        assert!(teller.begin("gv0").is_none(), "tracing is off");
        assert_eq!(id(), None);
    }

    /// A trace keeps its number across threads, ends with its scope, and is rate-limited at full
    /// speed.
    #[test]
    fn a_trace_can_move_between_threads() {
        let teller = Teller::new(Reporter::silent("mount:/mnt"));
        teller.set_detail(true);
        let telling = teller.begin("gv0");
        let (first, there) = (id().unwrap(), told());
        drop(telling);
        assert_eq!(id(), None);
        let other = teller.clone();
        let second = std::thread::spawn(move || {
            let _telling = other.resume(there);
            id().unwrap()
        });
        assert_eq!(second.join().unwrap(), first);
        assert!(request(&first).is_some() && request("call#7").is_none());
        let told = (0..100).filter(|_| teller.begin("gv0").is_some()).count();
        assert!((1..=BURST as usize).contains(&told), "{told} of 100 at once");
        teller.set_speed(0.5);
        assert!((0..100).all(|_| teller.begin("gv0").is_some()), "slow: every one");
    }

    /// The step continues when the world is thawed or tracing is turned off.
    #[test]
    fn a_frozen_world_holds_a_step() {
        for thaw in [|t: &Teller| t.set_frozen(false), |t: &Teller| t.set_detail(false)] {
            let teller = Teller::new(Reporter::silent("mount:/mnt"));
            teller.set_detail(true);
            teller.set_frozen(true);
            let (done, waits) = std::sync::mpsc::channel();
            let own = teller.clone();
            std::thread::spawn(move || {
                let _telling = own.begin("gv0");
                step("afr", "way-done", Vec::new);
                done.send(()).unwrap();
            });
            assert!(
                waits.recv_timeout(Duration::from_millis(50)).is_err(),
                "the step continued in a frozen world"
            );
            thaw(&teller);
            waits.recv_timeout(Duration::from_secs(5)).expect("the step continues");
        }
    }

    /// The delay grows as the world slows down, up to a limit.
    #[test]
    fn the_step_delay_follows_the_speed() {
        assert_eq!(step_delay(1.0), Duration::ZERO);
        assert_eq!(step_delay(0.5), STEP_DELAY);
        assert_eq!(step_delay(0.001), LONGEST);
    }
}
