//! Avoids waiting for a reply from a process that has been stopped by a signal.

use std::time::Duration;

use crate::world::reporter::Answer;

/// How often to check whether the process is stopped.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Returns the reply of the process `who`, or an error as soon as that process is stopped.
pub(super) async fn unless_stopped(
    who: &str,
    pid: i32,
    answer: impl Future<Output = Answer>,
) -> Answer {
    tokio::select! {
        biased;
        answer = answer => answer,
        () = stopped(pid) => Err(is_paused(who)),
    }
}

/// Returns the error for a paused process.
pub(super) fn is_paused(who: &str) -> String {
    super::language::refusal_about("error-paused", who)
}

/// Returns once the process is stopped for any reason, which is state `T` in proc_pid_stat(5).
async fn stopped(pid: i32) {
    let is_stopped =
        |stat: String| stat.rsplit(')').next().is_some_and(|rest| rest.starts_with(" T"));
    while !std::fs::read_to_string(format!("/proc/{pid}/stat")).is_ok_and(is_stopped) {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
