//! Generates random clusters for the claim tests.
//!
//! Every setting and option varies, and some clusters are extreme: a network that is faster than
//! the disks, or so slow that no leader is ever elected. No Raft rule is disabled.

use std::ops::Range;

use raftworks_scenario::Scenario;
use raftworks_sim::SplitMix64;

/// Returns the seeds of the clusters to check: `LAB_CLUSTERS` if it is set, or else `0..default`.
pub(crate) fn cluster_seeds(default: u64) -> Range<u64> {
    let Ok(text) = std::env::var("LAB_CLUSTERS") else {
        return 0..default;
    };
    let (first, end) = text.split_once("..").expect("a range such as 0..200");
    first.parse().unwrap()..end.parse().unwrap()
}

/// Returns a scenario that has settings but no steps. The same seed gives the same cluster.
pub(crate) fn random_cluster(seed: u64) -> Scenario {
    let text = random_cluster_text(seed);
    Scenario::parse(&text).unwrap_or_else(|errors| panic!("{errors:?} in\n{text}"))
}

/// Returns the source of [`random_cluster`], for failure messages.
pub(crate) fn random_cluster_text(seed: u64) -> String {
    let rng = &mut Rng::new(seed);
    let servers = rng.pick(&[1, 2, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7, 9]);
    let timeout_us = 1_000 * rng.pick(&[10, 50, 150, 150, 150, 150, 300, 1_000, 1_000, 5_000]);

    let mut lines = vec![
        format!("servers {servers}"),
        format!("seed {}", rng.between(1, 1_000)),
    ];
    lines.extend(timing(rng, servers, timeout_us));
    lines.extend(members(rng, servers));
    lines.extend(options(rng, servers, timeout_us));
    for _ in 0..rng.pick(&[0, 0, 1, 1, 2]) {
        lines.push(client(rng, servers, timeout_us));
    }
    lines.extend(delays(rng, servers, timeout_us));
    lines.join("\n") + "\n"
}

/// Chooses per-server heartbeats, poll delays and bandwidths for some clusters.
fn delays(rng: &mut Rng, servers: u64, timeout_us: u64) -> Vec<String> {
    let server = rng.between(1, servers);
    let heartbeat_us = timeout_us / rng.pick(&[2, 8]);
    let poll_us = timeout_us / rng.pick(&[20, 100]);
    // A heartbeat takes 1% of the election timeout to transmit.
    let bandwidth = 4_000_000_000 / timeout_us;

    rng.some_of([
        (20, format!("server {server} heartbeat {heartbeat_us}us")),
        (10, format!("option poll-delay {poll_us}us")),
        (
            if servers > 1 { 10 } else { 0 },
            format!("link 1 -> all bandwidth {bandwidth}"),
        ),
    ])
}

/// A source of random choices.
pub(crate) struct Rng(SplitMix64);

impl Rng {
    pub(crate) fn new(seed: u64) -> Rng {
        Rng(SplitMix64::new(seed))
    }

    /// Returns a number in `min..=max`.
    pub(crate) fn between(&mut self, min: u64, max: u64) -> u64 {
        self.0.between(min, max)
    }

    /// Returns `true` with the given probability.
    pub(crate) fn chance(&mut self, percent: u64) -> bool {
        self.between(1, 100) <= percent
    }

    /// Returns one of `choices`.
    pub(crate) fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        let index = self.between(0, choices.len() as u64 - 1);
        choices[usize::try_from(index).unwrap()]
    }

    /// Returns a constant, uniform or log-normal delay of at least about `min_us`.
    fn delay(&mut self, min_us: u64) -> String {
        let min_us = min_us.max(10);
        match self.between(0, 4) {
            0 => format!("{min_us}us"),
            1 => format!("{min_us}us~{}us", min_us * 2),
            2 => format!("{min_us}us..{}us", min_us * 4),
            _ => format!("{min_us}us..{}us", min_us * 3 / 2),
        }
    }

    /// Keeps each line with its probability, in percent.
    fn some_of<const N: usize>(&mut self, lines: [(u64, String); N]) -> Vec<String> {
        lines
            .into_iter()
            .filter(|&(percent, _)| self.chance(percent))
            .map(|(_, line)| line)
            .collect()
    }
}

/// Chooses timeouts and latencies. Latencies are in thousandths of the election timeout.
fn timing(rng: &mut Rng, servers: u64, timeout_us: u64) -> Vec<String> {
    let max_us = timeout_us * rng.pick(&[110, 150, 200, 200, 200, 200, 400]) / 100;
    let latency = rng.pick(&[0, 1, 1, 5, 5, 10, 20, 50, 50, 50, 100, 200, 600]);
    let disk = rng.pick(&[0, 1, 1, 3, 3, 3, 10, 10, 30, 100, 400]);
    let heartbeat_us = timeout_us / rng.pick(&[2, 3, 3, 5, 10]);

    let mut lines = vec![
        format!("until {}us", timeout_us * rng.pick(&[20, 40, 60])),
        format!("election-timeout {timeout_us}us..{max_us}us"),
        format!("heartbeat {heartbeat_us}us"),
        format!("latency {}", rng.delay(timeout_us * latency / 1_000)),
        format!("disk {}", rng.delay(timeout_us * disk / 1_000)),
    ];

    let far = rng.between(2, servers.max(2));
    let far_latency = rng.delay(timeout_us / 8);
    let optional = [
        (20, format!("loss {}%", rng.pick(&[1, 2, 5, 20]))),
        (10, format!("duplicate {}%", rng.pick(&[1, 10]))),
        (
            if servers > 1 { 15 } else { 0 },
            format!("link 1 <-> {far} latency {far_latency}"),
        ),
    ];
    lines.extend(rng.some_of(optional));
    lines
}

/// Chooses learners, idle servers or flexible quorums for some clusters.
fn members(rng: &mut Rng, servers: u64) -> Option<String> {
    if servers < 3 {
        return None;
    }

    let up_to = |last: u64| {
        (1..=last)
            .map(|id| id.to_string())
            .collect::<Vec<_>>()
            .join(" ")
    };
    let all = up_to(servers);
    let all_but_last = up_to(servers - 1);
    match rng.between(0, 11) {
        0 => Some(format!("members {all_but_last} learners {servers}")),
        1 => Some(format!("members {all_but_last}")),
        2 => {
            let election = rng.between(servers / 2 + 1, servers);
            let commit = servers + 1 - election;
            Some(format!("members {all} quorums {election} {commit}"))
        }
        _ => None,
    }
}

fn options(rng: &mut Rng, servers: u64, timeout_us: u64) -> Vec<String> {
    let server = rng.between(1, servers);
    let candidates = format!("candidates {}us..{}us", timeout_us / 2, timeout_us);
    let backoff = rng.pick(&["exponential", &candidates]);
    let protection = rng.pick(&["mac", "anti-replay", "encryption"]);
    let limit = rng.pick(&["uncommitted-entries 4", "reads 2", "message-bytes 64"]);
    let slow_timeout = format!("{}us..{}us", timeout_us * 2, timeout_us * 3);
    let custom = rng.pick(&["campaign off", "pre-vote on", "stickiness on"]);

    let lines = [
        (35, "option pre-vote on".into()),
        (35, "option check-quorum on".into()),
        (15, "option stickiness on".into()),
        (15, "option lease drift 1%".into()),
        (10, "option catch-up off".into()),
        (15, format!("option backoff {backoff}")),
        (15, format!("option batch {}", rng.pick(&[1, 4]))),
        (15, format!("option window {}", rng.pick(&[1, 4]))),
        (30, format!("option snapshots {}", rng.pick(&[1, 2, 5, 50]))),
        (10, format!("option trailing {}", rng.pick(&[1, 10]))),
        (10, format!("option chunk {}", rng.pick(&[32, 4_096]))),
        (10, format!("option apply {}us", timeout_us / 100)),
        (10, format!("option load {}us", timeout_us / 2)),
        (5, format!("option read-timeout {timeout_us}us")),
        (10, format!("option protection {protection}")),
        (10, format!("option limit {limit}")),
        (10, format!("server {} {custom}", rng.between(1, servers))),
        (
            5,
            format!("server {server} election-timeout {slow_timeout}"),
        ),
    ];
    rng.some_of(lines)
}

fn client(rng: &mut Rng, servers: u64, timeout_us: u64) -> String {
    let pace = rng.pick(&["pause", "pause", "every"]);
    let interval_us = timeout_us / rng.pick(&[1, 2, 5]);
    let clauses = [
        (100, format!("client {pace} {interval_us}us")),
        (70, format!("timeout {}us", timeout_us * 3)),
        (30, format!("reads {}%", rng.pick(&[20, 50, 100]))),
        (15, format!("near {}", rng.between(1, servers))),
        (10, "retry off".into()),
    ];
    rng.some_of(clauses).join(" ")
}

#[test]
fn random_clusters_are_valid_and_distinct() {
    let clusters: Vec<Scenario> = (0..500).map(random_cluster).collect();
    assert!(clusters.windows(2).all(|pair| pair[0] != pair[1]));
}
