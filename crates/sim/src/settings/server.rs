//! Derives the settings of one server from the cluster-wide settings and that server's overrides.

use raftworks_core::{Config, Rule as CoreRule, ServerId};

use crate::rng::DelayDistribution;
use crate::settings::{ApplyLatency, ClusterSettings};

/// A setting for one server that takes precedence over the cluster-wide value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServerOverride {
    /// The range from which election timeouts are chosen.
    ElectionTimeout(DelayDistribution),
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
    Rule(CoreRule, bool),
}

impl ServerOverride {
    /// Returns whether both override the same setting, so that the later one supersedes the
    /// earlier.
    pub(super) fn replaces(self, other: ServerOverride) -> bool {
        match (self, other) {
            (ServerOverride::Rule(rule, _), ServerOverride::Rule(other, _)) => rule == other,
            _ => std::mem::discriminant(&self) == std::mem::discriminant(&other),
        }
    }

    fn apply(self, config: &mut Config, apply_latency: &mut ApplyLatency) {
        match self {
            ServerOverride::ElectionTimeout(timeout) => {
                config.election_timeout_min_us = timeout.min_us;
                config.election_timeout_max_us = timeout.max_us;
            }
            ServerOverride::Heartbeat(us) => config.heartbeat_interval_us = us,
            ServerOverride::PreVote(on) => config.pre_vote = on,
            ServerOverride::CheckQuorum(on) => config.check_quorum = on,
            // Leases are safe only with leader stickiness.
            ServerOverride::Stickiness(on) => config.leader_stickiness = on || config.lease_reads,
            ServerOverride::Campaign(on) => config.campaigns = on,
            ServerOverride::Apply(us) => apply_latency.apply_us = us,
            ServerOverride::Load(us) => apply_latency.load_us = us,
            ServerOverride::Rule(rule, on) => config.disabled_rules.set_enabled(rule, on),
        }
    }
}

impl ClusterSettings {
    /// Returns the Raft [`Config`] for a server, with its overrides applied.
    pub fn server_config(&self, id: ServerId) -> Config {
        let (config, _) = self.effective_settings(id);
        config
    }

    /// Returns the state machine latency for a server, with its overrides applied.
    pub fn server_apply_latency(&self, id: ServerId) -> ApplyLatency {
        let (_, apply_latency) = self.effective_settings(id);
        apply_latency
    }

    fn effective_settings(&self, id: ServerId) -> (Config, ApplyLatency) {
        let options = &self.options;
        let defaults = Config::new(id);
        let mut config = Config {
            election_timeout_min_us: self.election_timeout.min_us,
            election_timeout_max_us: self.election_timeout.max_us,
            heartbeat_interval_us: self.heartbeat_us,
            backoff: options.backoff,
            pre_vote: options.pre_vote,
            check_quorum: options.check_quorum,
            // Leases are safe only with leader stickiness.
            leader_stickiness: options.stickiness || options.lease_drift_ppm.is_some(),
            lease_reads: options.lease_drift_ppm.is_some(),
            max_clock_drift_ppm: options.lease_drift_ppm.map_or(0, u64::from),
            require_catch_up: options.catch_up,
            max_entries_per_message: options.batch,
            max_messages_in_flight: options.window,
            snapshot_chunk_bytes: options.chunk_bytes,
            // The default is shorter than the clients' request timeout, so that they receive the
            // refusal.
            read_timeout_us: options
                .read_timeout_us
                .unwrap_or(self.election_timeout.max_us)
                .max(1),
            disabled_rules: options.rules.core,
            ..defaults
        };

        for &(limit, max) in &options.limits {
            limit.apply(&mut config, max);
        }
        // The core rejects trailing entries that would fill the log.
        config.trailing_entries = options
            .trailing
            .min(config.max_log_entries.saturating_sub(1));

        let mut apply_latency = options.apply_latency;
        for &(server, custom) in &options.overrides {
            if server == id {
                custom.apply(&mut config, &mut apply_latency);
            }
        }
        (config, apply_latency)
    }
}
