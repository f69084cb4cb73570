//! Computes how long the liveness check waits for a cluster to recover after faults are repaired.
//! The limits are derived from the cluster's settings.
//!
//! Suppose that election timeouts are uniform between T and T', that an election takes w, and that
//! n servers are healed. A rival times out during an election with probability at most
//! (n-1)·w/(T'-T). The limit allows enough rounds of length T' that all of them fail with a
//! probability of at most one in a billion.
//!
//! This treats rounds as independent, which holds when the candidates request votes from each
//! other. After a membership change, one candidate may not know another as a voter. It can then
//! stay a term ahead in every round, and the other wins only when its own timeout is the shorter
//! one.

use raftworks_core::{Backoff, Config, ServerId};
use raftworks_sim::{
    ApplyLatency, ClusterSettings, DelayDistribution, HealedQuorum, ResourceLimit,
};

/// Accepted probability that a correct cluster misses the limit, in parts per 10^18.
const FALSE_ALARM_PROBABILITY: u128 = 1_000_000_000;
const PROBABILITY_SCALE: u128 = 1_000_000_000_000_000_000;
const MILLION: u64 = raftworks_sim::rng::MILLION as u64;

/// Maximum factor by which exponential backoff multiplies a timeout.
const MAX_BACKOFF_FACTOR: u64 = 64;

/// Number of election rounds to wait for a leader that the timeouts do not guarantee.
const UNGUARANTEED_ROUNDS: u64 = 30;

/// Replication steps that a follower gets beyond one per missing entry and snapshot chunk.
const SPARE_REPLICATION_STEPS: u64 = 16;

/// Message delays that a client gets beyond its timeouts.
const SPARE_CLIENT_MESSAGES: u64 = 16;

/// Time limits for the liveness requirements, in microseconds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LivenessBounds {
    /// Maximum time from healing until the whole healed quorum acknowledges a leader.
    pub leader_us: u64,
    /// Whether the range of timeouts is wide enough to guarantee a leader by then.
    pub guarantees_leader: bool,
    /// Time after which an acknowledged leader is established: every election that began earlier
    /// has ended, so it must not be disrupted any more.
    pub established_us: u64,
    /// Minimum time for which that leader must remain leader.
    pub stable_leader_us: u64,
    /// Maximum time from a client's request to its response.
    pub response_us: u64,
    /// Maximum time from acknowledging the leader until all healed servers have applied the entries
    /// it had then.
    pub convergence_us: u64,
}

impl LivenessBounds {
    /// Computes the limits for a healed quorum. Returns `None` if the settings do not guarantee
    /// recovery.
    pub fn compute(
        settings: &ClusterSettings,
        healed: &HealedQuorum,
        lag: &ReplicationLag,
    ) -> Option<LivenessBounds> {
        // `follower_first_ppm` assumes that all servers draw their timeouts from the same ranges.
        if lag.asymmetric_candidates && !settings.options.overrides.is_empty() {
            return None;
        }
        if !log_has_room(settings) {
            return None;
        }
        let settings = &worst_case(settings, &healed.servers)?;
        if lag.asymmetric_candidates && follower_first_ppm(settings) == 0 {
            return None;
        }

        let timeout = settings.election_timeout;
        let hop_us = hop_us(healed);
        let failing_ppm = failing_round_ppm(settings, healed, lag);
        let rounds = failing_ppm.map_or(UNGUARANTEED_ROUNDS, rounds_for);
        let (_, longest_us) = timeout_spread_and_max(settings);
        let round_us = longest_us.max(timeout.max_us) + 4 * hop_us;
        // An old leader may first have to notice that it has lost its quorum, and a restarted
        // server must wait out its lease. A running timer may date from earlier settings.
        let start_us = (2 * timeout.max_us).max(lag.longest_timer_us);

        let convergence_us = timeout.max_us + catch_up_us(settings, healed, lag);
        Some(LivenessBounds {
            leader_us: start_us + rounds * round_us,
            guarantees_leader: failing_ppm.is_some(),
            // One heartbeat may come too late to stop a follower's timer, and the next one reveals
            // the follower's higher term.
            established_us: 2 * settings.heartbeat_us + 8 * hop_us,
            stable_leader_us: 2 * timeout.max_us,
            // The client's entry may have to wait until the slowest follower has caught up.
            response_us: reach_leader_us(settings) + convergence_us,
            convergence_us,
        })
    }
}

/// Returns the longest time for one message and one disk write in the healed quorum.
fn hop_us(healed: &HealedQuorum) -> u64 {
    2 * healed.max_latency_us
}

/// Allows a round trip, a heartbeat interval and an application for each missing entry or chunk.
fn catch_up_us(settings: &ClusterSettings, healed: &HealedQuorum, lag: &ReplicationLag) -> u64 {
    let ApplyLatency { apply_us, load_us } = settings.options.apply_latency;
    let steps = lag.entries + lag.snapshot_chunks + SPARE_REPLICATION_STEPS;
    let step_us = 2 * hop_us(healed) + settings.heartbeat_us + apply_us;

    // A server may load three snapshots: its own, one that was in flight, and the leader's latest.
    steps * step_us + 3 * load_us
}

/// Returns the time that a client gets to reach the leader. It allows for two timeouts per server.
fn reach_leader_us(settings: &ClusterSettings) -> u64 {
    let attempts = 2 * settings.servers;
    let timeout_us = settings
        .clients
        .iter()
        .map(|client| client.timeout_us)
        .max()
        .unwrap_or(0);
    attempts * timeout_us + SPARE_CLIENT_MESSAGES * settings.link.latency.max_us
}

/// Returns the probability that one round of elections fails, in parts per million, or `None` if
/// every round may fail.
fn failing_round_ppm(
    settings: &ClusterSettings,
    healed: &HealedQuorum,
    lag: &ReplicationLag,
) -> Option<u64> {
    let rivals = healed.servers.len() as u64 - 1;
    let (spread_us, _) = timeout_spread_and_max(settings);
    // An election takes one round trip, and PreVote adds another.
    let election_us = 2 * hop_us(healed) * (1 + u64::from(settings.options.pre_vote));

    let mut failing_ppm = 0;
    if rivals > 0 {
        // Only the spread of the timeouts resolves a split vote (§5.2).
        if spread_us <= rivals * election_us {
            return None;
        }
        failing_ppm = rivals * election_us * MILLION / spread_us;
    }
    if lag.asymmetric_candidates {
        failing_ppm = failing_ppm.max(MILLION - follower_first_ppm(settings));
    }
    Some(failing_ppm)
}

/// Returns whether a snapshot always compacts the log before it reaches its limit.
fn log_has_room(settings: &ClusterSettings) -> bool {
    let Some(limit) = settings.limit_override(ResourceLimit::LogEntries) else {
        return true;
    };
    let Some(interval) = settings.options.snapshot_every else {
        return false;
    };
    interval.saturating_add(settings.options.trailing) < limit
}

/// Merges the per-server settings of the healed quorum into a worst case, with the longest election
/// timeout and the narrowest range.
///
/// Returns `None` if one server's heartbeat interval is not below another's minimum election
/// timeout.
fn worst_case(settings: &ClusterSettings, quorum: &[ServerId]) -> Option<ClusterSettings> {
    let configs: Vec<Config> = quorum
        .iter()
        .map(|&id| settings.server_config(id))
        .collect();
    let all = || configs.iter();
    let longest = all().map(|config| config.election_timeout_max_us).max()?;
    let spread = |config: &Config| config.election_timeout_max_us - config.election_timeout_min_us;
    let narrowest = all().map(spread).min()?;
    let heartbeat_us = all().map(|config| config.heartbeat_interval_us).max()?;
    let min_timeout_us = all().map(|config| config.election_timeout_min_us).min()?;
    if heartbeat_us >= min_timeout_us {
        return None;
    }

    let mut worst_case = settings.clone();
    worst_case.election_timeout = DelayDistribution::between(longest - narrowest, longest);
    worst_case.heartbeat_us = heartbeat_us;
    worst_case.options.pre_vote = all().any(|config| config.pre_vote);

    let latencies = || quorum.iter().map(|&id| settings.server_apply_latency(id));
    worst_case.options.apply_latency = ApplyLatency {
        apply_us: latencies().map(|latency| latency.apply_us).max()?,
        load_us: latencies().map(|latency| latency.load_us).max()?,
    };
    Some(worst_case)
}

/// Replication lag of the slowest server in the healed quorum.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ReplicationLag {
    /// Number of entries to catch up on, assuming one entry per message.
    pub entries: u64,
    /// Number of chunks in a snapshot of the state machine.
    pub snapshot_chunks: u64,
    /// Whether one healed server can start elections without requesting a vote from another that
    /// can also campaign.
    pub asymmetric_candidates: bool,
    /// Longest time left on the timer of a healed server, in microseconds.
    pub longest_timer_us: u64,
}

/// Returns the narrowest range and the maximum of the follower and candidate timeouts, in
/// microseconds.
fn timeout_spread_and_max(settings: &ClusterSettings) -> (u64, u64) {
    let timeout = settings.election_timeout;
    let (low, high, backoff_factor) = match settings.options.backoff {
        Backoff::Redraw => (timeout.min_us, timeout.max_us, 1),
        Backoff::Exponential => (timeout.min_us, timeout.max_us, MAX_BACKOFF_FACTOR),
        Backoff::CandidateRange { min_us, max_us } => (min_us, max_us, 1),
        Backoff::Both { min_us, max_us } => (min_us, max_us, MAX_BACKOFF_FACTOR),
    };
    let spread = (high - low).min(timeout.max_us - timeout.min_us);
    (spread, high * backoff_factor)
}

/// Returns the probability that a follower's timeout is shorter than a candidate's, in parts per
/// million.
fn follower_first_ppm(settings: &ClusterSettings) -> u64 {
    const SAMPLES: u64 = 64;

    let timeout = settings.election_timeout;
    let (low, high) = match settings.options.backoff {
        Backoff::CandidateRange { min_us, max_us } | Backoff::Both { min_us, max_us } => {
            (min_us, max_us)
        }
        Backoff::Redraw | Backoff::Exponential => (timeout.min_us, timeout.max_us),
    };
    let width = (high - low).max(1);
    let spread = timeout.max_us - timeout.min_us;

    // Integrate over the follower's timeout by the midpoint rule.
    let mut sum_ppm = 0;
    for sample in 0..SAMPLES {
        let follower_us = timeout.min_us + spread * (2 * sample + 1) / (2 * SAMPLES);
        let longer_us = high.saturating_sub(follower_us).min(width);
        sum_ppm += longer_us * MILLION / width;
    }
    sum_ppm / SAMPLES
}

/// Returns the number of rounds needed for the probability that all of them fail to drop to one in
/// a billion.
fn rounds_for(failing_ppm: u64) -> u64 {
    assert!(failing_ppm < MILLION, "some round must be able to succeed");
    let mut all_fail = PROBABILITY_SCALE;
    let mut rounds = 0;
    while all_fail > FALSE_ALARM_PROBABILITY {
        all_fail = all_fail * u128::from(failing_ppm) / u128::from(MILLION);
        rounds += 1;
    }
    rounds
}
