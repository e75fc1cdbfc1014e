//! Nobody waits for the answer of a process that was stopped.

use std::time::Duration;

use crate::world::reporter::Answer;

/// How often it is looked whether it was stopped.
const LOOK: Duration = Duration::from_millis(20);

/// What `who` answers; at once a refusal while it is stopped.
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

/// The refusal of who is stopped.
pub(super) fn is_paused(who: &str) -> String {
    super::language::refusal_about("error-paused", who)
}

/// Returns when a process is stopped (proc_pid_stat(5): the state behind the name is `T`), by whomever.
async fn stopped(pid: i32) {
    let is_stopped =
        |stat: String| stat.rsplit(')').next().is_some_and(|rest| rest.starts_with(" T"));
    while !std::fs::read_to_string(format!("/proc/{pid}/stat")).is_ok_and(is_stopped) {
        tokio::time::sleep(LOOK).await;
    }
}
