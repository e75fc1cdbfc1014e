//! The node's clock. A tick is 10 ms at full speed, and longer when the world is slowed down.
//!
//! The driver sleeps until its next timer and then processes all ticks that are due, so an idle
//! node wakes a few times a second instead of a hundred. Time during which the process could not
//! run (SIGSTOP, a suspended laptop, a slow fsync) is not counted, so that the node reads the
//! messages waiting in its sockets before its timers fire.

use std::time::Duration;

use tokio::time::Instant;

use crate::raft::node::{HEARTBEAT, TICK_US};

/// If the driver wakes more than this many ticks late, the process is assumed to have been stopped.
const SLACK: u64 = 5;

pub struct Clock {
    speed: f64,
    frozen: bool,
    /// The time up to which ticks have been counted.
    counted: Instant,
    /// How many ticks the driver meant to sleep.
    planned: u64,
}

impl Clock {
    /// Creates a clock that starts now, unless it is frozen.
    pub fn new(speed: f64, frozen: bool) -> Self {
        Self { speed, frozen, counted: Instant::now(), planned: 0 }
    }

    /// How long a tick takes.
    pub fn tick(&self) -> Duration {
        Duration::from_secs_f64(TICK_US as f64 / 1e6 / self.speed)
    }

    /// Converts a duration at full speed to wall-clock time, both in microseconds.
    pub fn wall_us(&self, paper_us: u64) -> u64 {
        (paper_us as f64 / self.speed) as u64
    }

    /// Returns true if the clock is running at full speed.
    pub fn is_full(&self) -> bool {
        self.speed >= 1.0 && !self.frozen
    }

    pub fn is_frozen(&self) -> bool {
        self.frozen
    }

    pub fn freeze(&mut self, frozen: bool) {
        self.frozen = frozen;
        self.counted = Instant::now();
    }

    pub fn set_speed(&mut self, speed: f64) {
        self.speed = speed;
        self.counted = Instant::now();
    }

    /// Returns the time at which `ticks` more ticks will have passed, or `None` while frozen.
    pub fn after(&mut self, ticks: u64) -> Option<Instant> {
        self.planned = ticks.max(1);
        (!self.frozen).then(|| self.counted + self.tick().mul_f64(self.planned as f64))
    }

    /// Stops a long busy period, such as a slow fsync, from counting towards the node's timers,
    /// because the node could not receive messages during that period. A busy period shorter than
    /// half the heartbeat interval counts as normal time.
    pub fn pardon(&mut self, busy: Duration) {
        if busy >= self.tick().mul_f64(HEARTBEAT as f64 / 2.0) {
            self.counted += busy;
        }
    }

    /// How many ticks are due now.
    pub fn due(&mut self) -> u64 {
        let now = Instant::now();
        let tick = self.tick();
        let due =
            (now.saturating_duration_since(self.counted).as_secs_f64() / tick.as_secs_f64()) as u64;
        if self.frozen || due == 0 {
            return 0;
        }
        if due > self.planned + SLACK {
            self.counted = now;
            return 1;
        }
        self.counted += tick.mul_f64(due as f64);
        due
    }
}
