//! `volume top`: the most used files on each brick, and the speed of its disk.

use std::fmt::Write as _;

use super::session::{Failure, Outcome, Session, warn};
use super::xml::{Node, leaf, node};
use crate::volume::definition::Volume;
use crate::volume::glusterd::log::format_time;
use crate::volume::rpc::admin::{Metric, Query, Report, Top};
use crate::volume::xattr::Time;

/// The metrics, in the order of their `topOp` numbers.
const METRICS: [(&str, Metric); 7] = [
    ("open", Metric::Open),
    ("read", Metric::Read),
    ("write", Metric::Write),
    ("opendir", Metric::Opendir),
    ("readdir", Metric::Readdir),
    ("read-perf", Metric::ReadSpeed),
    ("write-perf", Metric::WriteSpeed),
];

/// The arguments after the metric.
#[derive(Default)]
struct Arguments<'a> {
    brick: Option<&'a str>,
    list_count: Option<usize>,
    block_size: Option<u64>,
    block_count: Option<u64>,
}

impl<'a> Arguments<'a> {
    fn parse(words: &[&'a str], is_speed: bool) -> Result<Self, Failure> {
        let positive = |word: &str, what: &str| {
            let number = word.parse::<u64>().ok().filter(|number| *number > 0);
            let why = format!("{what} should be an integer greater than zero");
            number.map(Some).ok_or_else(|| Failure::misused(why))
        };
        let mut arguments = Self::default();
        for pair in words.chunks(2) {
            match *pair {
                ["brick", brick] => arguments.brick = Some(brick),
                ["list-cnt", count] => match count.parse() {
                    Ok(count @ 0..=100) => arguments.list_count = Some(count),
                    _ => return Err(Failure::misused("list-cnt should be between 0 to 100")),
                },
                ["bs", size] if is_speed => arguments.block_size = positive(size, "block size")?,
                ["count", count] if is_speed => arguments.block_count = positive(count, "count")?,
                _ => return Err(Failure::Usage),
            }
        }
        if arguments.block_size.is_some() != arguments.block_count.is_some() {
            return Err(Failure::misused("Need to give both 'bs' and 'count'"));
        }
        Ok(arguments)
    }
}

pub fn top(session: &Session, words: &[&str]) -> Outcome {
    let [name, what, rest @ ..] = words else { return Err(Failure::Usage) };
    let position = METRICS.iter().position(|(word, _)| word == what);
    let metric = position.map(|position| METRICS[position].1);
    let arguments = Arguments::parse(rest, what.ends_with("-perf"))?;
    let query = match metric {
        Some(metric) => Query::Top { metric, count: arguments.list_count.unwrap_or(100) },
        None if *what == "clear" => Query::ClearTop,
        None => return Err(Failure::Usage),
    };
    let failed = |why: String| Failure::Text(format!("{why}\nvolume top unsuccessful"));
    let mut volume = session.volume(name).map_err(failed)?;
    if let Some(only) = arguments.brick {
        let index = volume.bricks.iter().position(|brick| brick.name() == only);
        let index = index.ok_or_else(|| failed(format!("No brick {only} in volume {name}")))?;
        // Build a volume definition that contains only this brick, so that `clear` and the speed
        // test do not affect the other bricks.
        let mut brick = volume.bricks[index].clone();
        brick.slot = Some(volume.slot(index));
        // Give this one-brick definition the highest possible version. Otherwise the brick would
        // reply with the real volume definition, which would replace the one-brick definition.
        volume =
            Volume { bricks: vec![brick], replica: 1, arbiter: 0, version: u64::MAX, ..volume };
    }
    let speeds = match arguments.block_size.zip(arguments.block_count) {
        Some((block, count)) => {
            let write = metric == Some(Metric::WriteSpeed);
            session.query_bricks(&volume, &Query::Throughput { write, block, count })?
        }
        None => vec![],
    };
    let (mut text, mut elements) = (String::new(), vec![]);
    for (index, (brick, reply)) in session.query_bricks(&volume, &query)?.into_iter().enumerate() {
        let brick = brick.name();
        match (reply, metric) {
            (Ok(Report::Top(top)), Some(metric)) => {
                let speed =
                    speeds.get(index).map(|(_, reply)| speed_line(reply)).unwrap_or_default();
                let _ = write!(text, "Brick: {brick}\n{speed}{}", table(&top, metric));
                elements.push(element(&brick, &top));
            }
            (Ok(_), _) => text += &format!("Cleared stats for brick {brick}\n"),
            (Err(why), _) => warn(&format!("Brick {brick}: {why}")),
        }
    }
    let op = position.map_or(0, |position| position + 1);
    let head = vec![leaf("brickCount", elements.len()), leaf("topOp", op)];
    session.print(&text, || vec![node("volTop", head).and(elements)])
}

fn speed_line(reply: &Result<Report, &str>) -> String {
    match reply {
        Ok(Report::Throughput { bytes, nanos }) => {
            let seconds = (*nanos).max(1) as f64 / 1e9;
            format!("Throughput {:.2} MBps time {seconds:.4} secs\n", *bytes as f64 / 1e6 / seconds)
        }
        Ok(_) => String::new(),
        Err(why) => format!("{why}\n"),
    }
}

fn table(top: &Top, metric: Metric) -> String {
    let time = |at: &Time| format_time(at.sec.try_into().unwrap_or(0), at.nsec / 1000);
    let is_speed = matches!(metric, Metric::ReadSpeed | Metric::WriteSpeed);
    let mut out = String::new();
    if metric == Metric::Open {
        let (now, max, at) = (top.open_now, top.open_max, time(&top.open_max_at));
        out = format!("Current open fds: {now}, Max open fds: {max}, Max openfd time: {at}\n");
    }
    if top.files.is_empty() {
        return out;
    }
    if is_speed {
        let _ = writeln!(out, "MBps {:<47} {:<26}", "Filename", "Time");
        let _ = writeln!(out, "==== {:<47} {:<26}", "========", "====");
    } else {
        out += "Count\t\tfilename\n=======================\n";
    }
    for (value, path, at) in &top.files {
        out += &match is_speed {
            true => format!("{value:>4} {path:<47} {}\n", time(at)),
            false => format!("{value}\t\t{path}\n"),
        };
    }
    out
}

fn element(brick: &str, top: &Top) -> Node {
    let file = |(count, path, _): &(u64, String, Time)| {
        node("file", vec![leaf("filename", path), leaf("count", count)])
    };
    let head = vec![leaf("name", brick), leaf("members", top.files.len())];
    node("brick", head).and(top.files.iter().map(file).collect())
}
