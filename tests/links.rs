//! The effect of `lab` commands on a world's machines and links.

mod common;

use common::{Home, err, everybody, out};

/// Runs a script as an ordinary user in a world with three nodes. Returns its standard output.
fn in_a_world(script: &str) -> String {
    let home = Home::of(*everybody().last().expect("somebody"));
    let output = home
        .terrarium(["run", "--nodes", "3", "--", "sh", "-c", script])
        .output()
        .expect("it runs");
    assert!(output.status.success(), "{}{}", out(&output), err(&output));
    out(&output)
}

/// Waits until the link switch (port 7000) has the given number of connections.
const SWITCHED: &str = "switched() { until [ $(grep -c ':1B58 01 ' /proc/net/tcp) = $1 ]; do sleep 0.01; done; echo $1; }\n";

/// Traffic on a link bypasses the link switch until the link gets a fault rule, even if a client
/// has subscribed to the world's events. Four links are in use: from the leader to both followers,
/// and back. The test adds rules to three links, chosen so that two of the three are in use
/// whichever node is the leader.
#[test]
fn only_a_link_with_a_rule_goes_through_the_switch() {
    let rules =
        "for link in '1 --to n2' '2 --to n3' '3 --to n1'; do lab delay --from n$link 1; done";
    let text =
        in_a_world(&format!("{SWITCHED}switched 0; {rules}; switched 2; lab heal; switched 0"));
    let counts: Vec<&str> = text.lines().filter(|line| ["0", "2"].contains(line)).collect();
    assert_eq!(counts, ["0", "2", "0"], "{text}");
}

#[test]
fn commands_do_not_wait_for_a_paused_node() {
    let text = in_a_world(
        "lab pause n3; lab cut n1 n2; lab speed 0.5; lab ask n3 status 2>&1; lab resume n3; lab ask n3 status --json",
    );
    assert!(text.contains("n3 is paused"), "{text}");
}

/// `lab heal` also restores links between machines that are not exchanging messages.
#[test]
fn heal_ends_every_cut() {
    let text = in_a_world("lab cut server1 server3; lab cut n1 n2; lab heal; lab status --json");
    let status: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!(status["links"], serde_json::json!([]), "{text}");
}

/// The node must start frozen. If it were frozen only after starting, it could already have held an
/// election.
#[test]
fn a_node_started_in_a_frozen_world_is_frozen() {
    let text = in_a_world(
        "lab speed 0.5; lab freeze; lab kill n1; lab start n1; pgrep -af '^terrarium node --name n1'",
    );
    assert!(text.contains("--speed 0.5 --frozen"), "{text}");
}

/// Also checks that `lab status` reports no log position for a node that is down.
#[test]
fn a_command_with_an_unknown_name_has_no_effect() {
    let text =
        in_a_world("lab kill n1 n2 n9 2>&1; lab cut n1 n9 2>&1; lab kill n3; lab status --json");
    let (refused, status) = text.split_at(text.find('{').expect("JSON"));
    assert_eq!(refused, "lab: there is no n9; the known names are: n1 n2 n3\n".repeat(2));
    let status: serde_json::Value = serde_json::from_str(status).expect("JSON");
    let alive: Vec<_> =
        status["nodes"].as_array().expect("nodes").iter().map(|node| &node["alive"]).collect();
    assert_eq!(alive, [true, true, false], "{text}");
    assert!(
        status["nodes"][2]["last_index"].is_null() && status["links"] == serde_json::json!([]),
        "{text}"
    );
}

/// Killing a server kills all its processes, and starting it starts its glusterd.
#[test]
fn a_server_can_be_switched_off_and_on() {
    let text = in_a_world(
        "gluster peer probe server2; lab kill server2; lab on server2 true 2>&1; lab start server2; lab status | grep server2",
    );
    let lines: Vec<&str> = text.lines().skip(1).collect();
    assert_eq!(
        lines[..2],
        [
            "killed: server2 server2/glusterd",
            "lab: server2 is not running; start it with `lab start server2`"
        ]
    );
    assert!(lines.len() > 3 && lines[2..].iter().all(|line| line.contains("running")), "{text}");
}

/// A brick must be on storage that belongs to its server. A folder that all servers share is
/// refused.
#[test]
fn a_brick_is_on_a_disk_of_its_own() {
    let text = in_a_world(
        "for s in 2 3; do gluster peer probe server$s > /dev/null; done; \
         on() { gluster volume create v replica 3 server1:$1 server2:$1 server3:$1 force 2>&1; }; \
         on /tmp/b; on /srv/b; gluster volume start v; mount -t glusterfs localhost:/v /mnt && echo hi > /mnt/a; lab on server2 cat /srv/b/a",
    );
    assert!(
        text.lines().next().is_some_and(|refused| refused.contains("server2:/tmp/b")),
        "{text}"
    );
    assert!(text.ends_with("\nhi\n"), "{text}");
}

#[test]
fn duplicating_a_held_message_keeps_it_held() {
    let text = in_a_world(
        "lab hold all; lab dup all --json >copy; lab status --json | grep -cF \"$(grep '\"id\"' copy)\"",
    );
    assert_eq!(text, "1\n");
}

#[test]
fn the_keeper_words_errors_in_each_clients_language() {
    let text =
        in_a_world("for l in zh-CN en; do TERRARIUM_LANGUAGE=$l lab step n1 2>&1; done; true");
    let expected = "lab: 世界未冻结；请先运行 `lab freeze`\n\
                    lab: the world is not frozen; run `lab freeze` first\n";
    assert_eq!(text, expected);
}
