//! Tests the latency of a client that is near one server, and far from the others.

use crate::common::{file, json, raftworks, stderr};

/// Returns the latency in milliseconds of the last request in a cluster that S1 leads. Without other
/// `lines`, it is 4 ms: one round trip to the leader, and one to a follower.
fn latency_ms(lines: &str) -> u64 {
    let text = format!(
        "servers 3; until 5s; latency 1ms; disk 0ms; election-timeout 1s..2s; \
         {lines}; at 0s timeout 1"
    );
    let path = file("regions.raft", text.replace("; ", "\n").as_bytes());
    let run = json(&["run", &path, "--json"]);

    let mut operations = run["history"].as_array().unwrap().iter().rev();
    let last = operations.find(|op| op["end"] == "answered").unwrap();
    let [start_us, end_us] = ["invoked", "ended"].map(|key| last[key]["time_us"].as_u64().unwrap());
    (end_us - start_us) / 1_000
}

const AT_S3: &str = "client pause 100ms near 3 timeout 1s";

#[test]
fn a_client_is_as_far_from_the_leader_as_its_server() {
    for (lines, expected_ms) in [
        ("link 2 <-> 3 latency 40ms", 4),
        ("link 1 <-> 3 latency 40ms", 82),
        ("link 1 <-> 3 distance 40ms", 84),
        ("link 3 -> 1 distance 40ms latency 2ms", 45),
        ("link 3 -> 1 latency 40ms", 43),
        ("link 1 -> 3 latency 30ms", 33),
        ("at 2s set 1 <-> 3 latency 20ms", 42),
        (
            "link 1 <-> 3 latency 40ms; at 2s set 3 -> 1 latency 5ms",
            47,
        ),
        ("link 1 <-> 3 latency 40ms; at 2s set 3 -> 1 loss 100%", 82),
    ] {
        assert_eq!(
            latency_ms(&format!("{AT_S3}; {lines}")),
            expected_ms,
            "{lines}"
        );
    }
}

#[test]
fn other_clients_keep_the_configured_latency() {
    for lines in [
        "client pause 100ms near 1",
        "client pause 100ms",
        "at 3s submit write x=1 near 3",
    ] {
        assert_eq!(
            latency_ms(&format!("link 1 <-> 3 latency 40ms; {lines}")),
            4,
            "{lines}"
        );
    }
}

#[test]
fn a_client_is_as_far_from_an_added_leader_as_its_server() {
    let steps = "at 500ms set all <-> all latency 10ms; at 1s add server; at 3s transfer 4";
    assert_eq!(latency_ms(&format!("{AT_S3}; {steps}")), 40);
}

#[test]
fn replacing_a_server_does_not_bring_the_regions_together() {
    // S4 is next to S1, so the two commit alone. The client is 40 ms from both.
    let regions = "link 1 <-> 2 distance 30ms; link 1 2 <-> 3 distance 40ms";
    for (steps, expected_ms) in [
        ("", 144),
        ("at 1s add server; at 3s remove 2", 84),
        ("at 1s add server; at 2500ms remove 2; at 3s transfer 4", 84),
        (
            "at 1s add server; at 2500ms transfer 4; at 3500ms remove 1",
            144,
        ),
    ] {
        let lines = format!("{AT_S3}; {regions}; {steps}");
        assert_eq!(latency_ms(&lines), expected_ms, "{steps}");
    }
}

#[test]
fn earlier_links_replay_differently_only_with_both_a_distance_and_an_added_server() {
    for (link, differs) in [
        (
            "#v=2&engine=0.1.0&text=servers+3%0Auntil+3s%0Alatency+10ms%0Alink+1+%3C-%3E+3+distance+9ms%0Aat+1ms+campaign+1%0Aat+1s+add+server%0Aat+2s+transfer+3%0A&seed=1&at=433&time=3000000&digest=11eb614893d2fa9e",
            true,
        ),
        // This server talks only to the leader, and was at no distance from it before either.
        (
            "#v=2&engine=0.1.0&text=servers+3%0Auntil+2s%0Aclient+near+2%0Alink+1+%3C-%3E+2+3+distance+9ms%0Aat+1s+add+server%0A&seed=1&at=358&time=2000000&digest=ef9536f741cc5b27",
            false,
        ),
        (
            "#v=2&engine=0.1.0&text=servers+3%0Auntil+2s%0Aclient+near+2%0Alink+1+%3C-%3E+2+3+distance+9ms%0A&seed=1&at=282&time=2000000&digest=52d2c0942ec44044",
            false,
        ),
        (
            "#v=2&engine=0.1.0&text=servers+3%0Auntil+2s%0Aclient+near+2%0Aat+1s+add+server%0A&seed=1&at=362&time=2000000&digest=941317bf480f06b4",
            false,
        ),
    ] {
        let output = raftworks(&["run", "--link", link]);
        assert!(output.status.success(), "{}", stderr(&output));
        let has_notice = stderr(&output).contains("the replay differs from the original run");
        assert_eq!(has_notice, differs, "{link}");
    }
}
