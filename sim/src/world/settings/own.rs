//! Per-server overrides of cluster-wide settings.

use raftworks_core::{Config, Rule};

use super::Span;

/// A setting for one server that takes precedence over the cluster-wide value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Own {
    /// The range from which election timeouts are chosen.
    ElectionTimeout(Span),
    /// The heartbeat interval, in microseconds.
    Heartbeat(u64),
    /// Whether the server runs a pre-vote before each election.
    PreVote(bool),
    /// Whether the server steps down as leader when it loses contact with a quorum.
    CheckQuorum(bool),
    /// Whether the server refuses votes while it has a live leader.
    Stickiness(bool),
    /// Whether the server starts elections. If not, it never becomes leader.
    Campaign(bool),
    /// The time to apply one entry, in microseconds.
    Apply(u64),
    /// The time to load a snapshot, in microseconds.
    Load(u64),
    /// Whether a Raft rule is enabled on the server.
    Rule(Rule, bool),
}

/// The simulated latency of a state machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Pace {
    /// The time to apply one entry, in microseconds.
    pub apply_us: u64,
    /// The time to load a snapshot, in microseconds.
    pub load_us: u64,
}

impl Own {
    /// Returns whether both override the same setting, so that the later one supersedes the
    /// earlier.
    pub(super) fn replaces(self, other: Own) -> bool {
        match (self, other) {
            (Own::Rule(rule, _), Own::Rule(other, _)) => rule == other,
            _ => std::mem::discriminant(&self) == std::mem::discriminant(&other),
        }
    }

    pub(super) fn apply(self, config: &mut Config, pace: &mut Pace) {
        match self {
            Own::ElectionTimeout(span) => {
                config.election_timeout_min_us = span.min_us;
                config.election_timeout_max_us = span.max_us;
            }
            Own::Heartbeat(us) => config.heartbeat_interval_us = us,
            Own::PreVote(on) => config.pre_vote = on,
            Own::CheckQuorum(on) => config.check_quorum = on,
            // Leases are safe only with leader stickiness.
            Own::Stickiness(on) => config.leader_stickiness = on || config.lease_reads,
            Own::Campaign(on) => config.campaigns = on,
            Own::Apply(us) => pace.apply_us = us,
            Own::Load(us) => pace.load_us = us,
            Own::Rule(rule, on) => config.broken.switch(rule, on),
        }
    }
}
