//! The Redis protocol of a real node, checked byte for byte.

use std::io::{Read, Write};
use std::net::TcpStream;

use crate::cluster::{Cluster, DEADLINE};

/// Sends inline commands, separated by `; `, followed by QUIT. Returns all the replies, with a
/// space in place of each line break.
pub fn session(cluster: &Cluster, node: usize, commands: &str) -> String {
    let mut stream = TcpStream::connect(cluster.client_address(node)).unwrap();
    stream.set_read_timeout(Some(DEADLINE)).unwrap();
    stream.write_all(format!("{}\r\nQUIT\r\n", commands.replace("; ", "\r\n")).as_bytes()).unwrap();
    let mut replies = String::new();
    stream.read_to_string(&mut replies).unwrap();
    replies.strip_suffix("+OK\r\n").unwrap_or(&replies).replace("\r\n", " ").trim_end().into()
}

#[test]
fn string_commands_reply_as_redis_does() {
    let cluster = Cluster::start(1);
    for (commands, replies) in [
        ("SET a 1 NX; SET a 2 NX; SET b 1 XX; SET a 3 XX GET", "+OK $-1 $-1 $1 1"),
        ("SETNX a 4; SETNX b 'x y'; GETSET b 5; GETDEL b; GETDEL b", ":0 :1 $3 x y $1 5 $-1"),
        ("MSET c 1 d 22; MGET c none d; EXISTS c c none; STRLEN d", "+OK *3 $1 1 $-1 $2 22 :2 :2"),
        ("DECR n; INCRBY n 10; DECRBY n 2; INCRBY n 1", ":-1 :9 :7 :8"),
        ("DECRBY n -9223372036854775808", "-ERR value is not an integer or out of range"),
        ("KEYS [a-c]; TYPE a; TYPE none; DBSIZE", "*2 $1 a $1 c +string +none :4"),
        ("UNLINK a none; FLUSHDB now; FLUSHALL ASYNC; DBSIZE", ":1 -ERR syntax error +OK :0"),
        ("MSET a 1 b", "-ERR wrong number of arguments for 'mset' command"),
        ("PING; PING hi; ECHO hi; SELECT 0", "+PONG $2 hi $2 hi +OK"),
        ("CLIENT GETNAME; CLIENT SETNAME x; CLIENT GETNAME; CONFIG GET save", "$-1 +OK $1 x *0"),
        ("SET a 'b; PING", "-ERR Protocol error: unbalanced quotes in request"),
        ("POST / HTTP/1.1; SET web 1", "-ERR this port speaks RESP, not HTTP"),
        ("GET web", "$-1"),
    ] {
        assert_eq!(session(&cluster, 0, commands), replies, "{commands}");
    }
}

#[test]
fn hello_switches_the_protocol_for_later_requests_only() {
    let cluster = Cluster::start(1);
    let replies = session(&cluster, 0, "GET a; HELLO 3; GET a; CONFIG GET save; HELLO 4; GET a");
    assert!(replies.starts_with("$-1 %7 $6 server"), "{replies}");
    assert!(replies.contains("$5 proto :3"), "{replies}");
    assert!(replies.ends_with("*0 _ %0 -NOPROTO unsupported protocol version _"), "{replies}");
}

#[test]
fn a_transaction_is_one_log_entry() {
    let mut cluster = Cluster::start(3);
    let follower = (cluster.leader() + 1) % 3;
    let run = |commands| session(&cluster, follower, commands).replace("+QUEUED ", "");
    assert_eq!(
        run("MULTI; SET a x; PING; INCR a; GET a; INCRBY n 2; EXEC"),
        "+OK *5 +OK +PONG -ERR value is not an integer or out of range $1 x :2"
    );
    assert_eq!(run("MULTI; SET b 1; DISCARD; EXEC"), "+OK +OK -ERR EXEC without MULTI");
    let aborted = run("MULTI; SET b 1; GET; EXEC; GET b");
    assert!(aborted.contains("-EXECABORT") && aborted.ends_with("$-1"), "{aborted}");
    assert_eq!(run("MULTI; EXEC"), "+OK *0");
    cluster.settle();
    cluster.kill(follower);
    let log = cluster.saved_log(follower);
    let texts = log["entries"].as_array().unwrap().iter().map(|entry| &entry["text"]);
    let mut writes: Vec<_> = texts.filter(|text| *text != "no-op").collect();
    // A retry after an unplanned election can append the same request twice.
    writes.dedup();
    assert_eq!(writes, ["MULTI; SET a x; INCR a; GET a; INCRBY n 2; EXEC"]);
}
