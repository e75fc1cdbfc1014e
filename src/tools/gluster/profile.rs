//! `volume profile`: the number and latency of each brick's file operations.

use std::fmt::Write as _;

use super::session::{Failure, Outcome, Session, warn};
use super::xml::{Node, leaf, node};
use crate::volume::glusterd::change::Change;
use crate::volume::options::Settings;
use crate::volume::rpc::admin::{FopLatency, Period, Query, Report};

const FOP_HEADER: &str = concat!(
    " %-latency   Avg-latency   Min-Latency   Max-Latency   No. of calls         Fop\n",
    " ---------   -----------   -----------   -----------   ------------        ----\n",
);

/// The periods that `info` shows.
#[derive(Clone, Copy, PartialEq)]
enum Shown {
    Both,
    Cumulative,
    Interval,
}

pub fn profile(session: &Session, words: &[&str]) -> Outcome {
    let (name, rest) = words.split_first().ok_or(Failure::Usage)?;
    let (query, shown) = match rest {
        ["start"] => return switch(session, name, true),
        ["stop"] => return switch(session, name, false),
        ["info"] => (Query::Profile { peek: false }, Shown::Both),
        ["info", "peek"] => (Query::Profile { peek: true }, Shown::Both),
        ["info", "cumulative"] => (Query::Profile { peek: true }, Shown::Cumulative),
        ["info", "incremental"] => (Query::Profile { peek: false }, Shown::Interval),
        ["info", "incremental", "peek"] => (Query::Profile { peek: true }, Shown::Interval),
        ["info", "clear"] => (Query::ClearProfile, Shown::Both),
        _ => return Err(Failure::Usage),
    };
    info(session, name, &query, shown)
}

fn switch(session: &Session, name: &str, start: bool) -> Outcome {
    session.change(name, Change::Profile(start), false).map_err(Failure::Text)?;
    // Bricks count operations all the time, so a new profile begins by clearing their counters. The
    // bricks of a stopped volume have no counters to clear.
    if let (true, Ok(volume)) = (start, session.volume(name)) {
        let _ = session.query_bricks(&volume, &Query::ClearProfile);
    }
    let (verb, op) = if start { ("Starting", 1) } else { ("Stopping", 2) };
    let xml = || node("volProfile", vec![leaf("volname", name), leaf("profileOp", op)]);
    session.say(&format!("{verb} volume profile on {name} has been successful "), xml)
}

fn info(session: &Session, name: &str, query: &Query, shown: Shown) -> Outcome {
    let volume = session.volume(name).map_err(Failure::Text)?;
    if !Settings::of(&volume).profile {
        return Err(Failure::Text(format!("Profile on Volume {name} is not started")));
    }
    let (mut text, mut elements) = (String::new(), vec![]);
    for (brick, reply) in session.query_bricks(&volume, query)? {
        let Ok(report) = reply.inspect_err(|why| warn(&format!("Brick {}: {why}", brick.name())))
        else {
            continue;
        };
        let title = format!("Brick: {}", brick.name());
        let _ = writeln!(text, "{title}\n{}", "-".repeat(title.len()));
        let mut fields = vec![leaf("brickName", brick.name())];
        if let Report::Profile(profile) = report {
            if shown != Shown::Interval {
                let _ = write!(text, "Cumulative Stats:\n{}", period_text(&profile.cumulative));
                fields.push(node("cumulativeStats", period_xml(&profile.cumulative)));
            }
            if shown != Shown::Cumulative {
                let (number, period) = (profile.interval_number, &profile.interval);
                let _ = write!(text, "Interval {number} Stats:\n{}", period_text(period));
                let head = node("intervalStats", vec![leaf("interval", number)]);
                fields.push(head.and(period_xml(period)));
            }
        } else {
            text += "Cleared stats.\n";
        }
        elements.push(node("brick", fields));
    }
    let head =
        vec![leaf("volname", name), leaf("profileOp", 3), leaf("brickCount", elements.len())];
    session.print(&text, || vec![node("volProfile", head).and(elements)])
}

fn average(fop: &FopLatency) -> f64 {
    fop.total as f64 / fop.calls.max(1) as f64
}

/// Formats the sizes of reads and writes, and then the fops in order of their share of the time.
fn period_text(period: &Period) -> String {
    let mut out = String::new();
    for blocks in period.blocks.chunks(3) {
        let row = |cell: fn(&(u64, u64, u64)) -> String| -> String {
            blocks.iter().map(|block| format!("{:>20} ", cell(block))).collect()
        };
        let _ = writeln!(out, "   Block Size: {}", row(|block| format!("{}b+", block.0)));
        let _ = writeln!(out, " No. of Reads: {}", row(|block| block.1.to_string()));
        let _ = writeln!(out, "No. of Writes: {}", row(|block| block.2.to_string()));
    }
    let mut fops: Vec<&FopLatency> = period.fops.iter().collect();
    fops.sort_by_key(|fop| fop.total);
    let total = fops.iter().map(|fop| fop.total).sum::<u64>().max(1);
    out += if fops.is_empty() { "" } else { FOP_HEADER };
    for fop in fops {
        let (share, average) = (fop.total as f64 * 100.0 / total as f64, average(fop));
        let (min, max, calls, name) = (fop.min as f64, fop.max as f64, fop.calls, &fop.name);
        let latencies = format!("{average:>10.2} ns {min:>10.2} ns {max:>10.2} ns");
        let _ = writeln!(out, "{share:>10.2} {latencies} {calls:>14} {name:>11}");
    }
    let Period { seconds, bytes_read, bytes_written, .. } = period;
    let _ = writeln!(out, " \n    Duration: {seconds} seconds\n   Data Read: {bytes_read} bytes");
    out + &format!("Data Written: {bytes_written} bytes\n \n")
}

fn period_xml(period: &Period) -> Vec<Node> {
    let block = |(size, reads, writes): &(u64, u64, u64)| {
        node("block", vec![leaf("size", size), leaf("reads", reads), leaf("writes", writes)])
    };
    let latency = |name: &str, nanos: f64| leaf(name, format!("{nanos:.6}"));
    let fop = |fop: &FopLatency| {
        let fields = vec![
            leaf("name", &fop.name),
            leaf("hits", fop.calls),
            latency("avgLatency", average(fop)),
            latency("minLatency", fop.min as f64),
            latency("maxLatency", fop.max as f64),
        ];
        node("fop", fields)
    };
    vec![
        node("blockStats", period.blocks.iter().map(block).collect()),
        node("fopStats", period.fops.iter().map(fop).collect()),
        leaf("duration", period.seconds),
        leaf("totalRead", period.bytes_read),
        leaf("totalWrite", period.bytes_written),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fops_are_listed_by_their_share_of_the_time() {
        let fop =
            |name: &str, total| FopLatency { name: name.into(), calls: 2, total, min: 1, max: 9 };
        let period =
            Period { fops: vec![fop("WRITE", 30), fop("LOOKUP", 10)], ..Period::default() };
        let text = period_text(&period);
        let rows: Vec<&str> = text.lines().skip(2).take(2).collect();
        let expected = [
            "     25.00       5.00 ns       1.00 ns       9.00 ns              2      LOOKUP",
            "     75.00      15.00 ns       1.00 ns       9.00 ns              2       WRITE",
        ];
        assert_eq!(rows, expected);
    }
}
