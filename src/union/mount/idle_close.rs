//! A thread that closes written files once they are idle. It sleeps while no file is being written.

use std::sync::{Arc, OnceLock};
use std::thread::{self, Thread};
use std::time::Duration;

use super::shared::Shared;

/// The polling interval. A file is closed one to two intervals after its last write.
const SPAN: Duration = Duration::from_millis(50);

/// The closing thread, which must be unparked when a branch file is opened for writing.
pub type Closer = Arc<OnceLock<Thread>>;

/// Starts the thread, which runs until the process exits.
pub fn run(closer: &Closer, shared: &Arc<Shared>) {
    let shared = shared.clone();
    let serve = move || {
        loop {
            thread::park();
            thread::sleep(SPAN);
            while shared.union.rest() {
                thread::sleep(SPAN);
            }
        }
    };
    if let Ok(started) = thread::Builder::new().name("rest".into()).spawn(serve) {
        let _ = closer.set(started.thread().clone());
    }
}
