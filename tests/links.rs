//! What `lab` does to the machines of a world and to the links between them.

mod common;

use common::{Home, err, everybody, out};

/// Runs a script in a world with three nodes, as whoever may do least; gives what it wrote.
fn in_a_world(script: &str) -> String {
    let home = Home::of(*everybody().last().expect("somebody"));
    let output = home
        .terrarium(["run", "--nodes", "3", "--", "sh", "-c", script])
        .output()
        .expect("it runs");
    assert!(output.status.success(), "{}{}", out(&output), err(&output));
    out(&output)
}

/// Counts the connections to the link switch (port 7000) until there are as many as wanted.
const SWITCHED: &str = "switched() { until [ $(grep -c ':1B58 01 ' /proc/net/tcp) = $1 ]; do sleep 0.01; done; echo $1; }\n";

/// Links are direct, also when somebody has watched, and a rule on one leaves the others so. Four links are in use: the
/// leader's to both followers, and back. Whoever leads, two of the three that get a rule are among them.
#[test]
fn only_a_link_with_a_rule_goes_through_the_switch() {
    let rules =
        "for link in '1 --to n2' '2 --to n3' '3 --to n1'; do lab delay --from n$link 1; done";
    let told =
        in_a_world(&format!("{SWITCHED}switched 0; {rules}; switched 2; lab heal; switched 0"));
    let counts: Vec<&str> = told.lines().filter(|line| ["0", "2"].contains(line)).collect();
    assert_eq!(counts, ["0", "2", "0"], "{told}");
}

/// Whoever is stopped is not waited for.
#[test]
fn a_paused_node_is_told_when_it_goes_on() {
    let told = in_a_world(
        "lab pause n3; lab cut n1 n2; lab speed 0.5; lab ask n3 status 2>&1; lab resume n3; lab ask n3 status --json",
    );
    assert!(told.contains("n3 is paused"), "{told}");
}

/// `lab heal` ends every rule, also between machines on which nothing runs that talks.
#[test]
fn heal_ends_every_cut() {
    let told = in_a_world("lab cut server1 server3; lab cut n1 n2; lab heal; lab status --json");
    let status: serde_json::Value = serde_json::from_str(&told).expect("JSON");
    assert_eq!(status["links"], serde_json::json!([]), "{told}");
}

/// A node that is started in a frozen world is born frozen. Told so only when it runs, it may have held an election before.
#[test]
fn who_is_started_in_a_frozen_world_waits_with_it() {
    let told = in_a_world(
        "lab speed 0.5; lab freeze; lab kill n1; lab start n1; pgrep -af '^terrarium node --name n1'",
    );
    assert!(told.contains("--speed 0.5 --frozen"), "{told}");
}

/// Of several names one is unknown: nothing is done. And of who is down nobody claims to know the log.
#[test]
fn who_is_meant_is_known_before_anything_is_done() {
    let told =
        in_a_world("lab kill n1 n2 n9 2>&1; lab cut n1 n9 2>&1; lab kill n3; lab status --json");
    let (refused, status) = told.split_at(told.find('{').expect("JSON"));
    assert_eq!(refused, "lab: there is no n9; there are: n1 n2 n3\n".repeat(2));
    let status: serde_json::Value = serde_json::from_str(status).expect("JSON");
    let alive: Vec<_> =
        status["nodes"].as_array().expect("nodes").iter().map(|node| &node["alive"]).collect();
    assert_eq!(alive, [true, true, false], "{told}");
    assert!(
        status["nodes"][2]["last_index"].is_null() && status["links"] == serde_json::json!([]),
        "{told}"
    );
}

/// A server ends with all that runs on it, and begins with its manager.
#[test]
fn a_server_can_be_switched_off_and_on() {
    let told = in_a_world(
        "gluster peer probe server2; lab kill server2; lab on server2 true 2>&1; lab start server2; lab status | grep server2",
    );
    let lines: Vec<&str> = told.lines().skip(1).collect();
    assert_eq!(
        lines[..2],
        [
            "ended: server2 server2/glusterd",
            "lab: server2 does not run; `lab start server2` starts it"
        ]
    );
    assert!(lines.len() > 3 && lines[2..].iter().all(|line| line.contains("running")), "{told}");
}

/// A brick lies where its server has a disk of its own; where all share a folder it is refused.
#[test]
fn a_brick_is_on_a_disk_of_its_own() {
    let told = in_a_world(
        "for s in 2 3; do gluster peer probe server$s > /dev/null; done; \
         on() { gluster volume create v replica 3 server1:$1 server2:$1 server3:$1 force 2>&1; }; \
         on /b; on /srv/b; gluster volume start v; mount -t glusterfs localhost:/v /mnt && echo hi > /mnt/a; lab on server2 cat /srv/b/a",
    );
    assert!(
        told.lines().next().is_some_and(|refused| refused.contains("server2:/b: the servers")),
        "{told}"
    );
    assert!(told.ends_with("\nhi\n"), "{told}");
}
