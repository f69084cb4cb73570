//! Configures raft-rs and drives its logical clock. One tick is one heartbeat interval.

use std::ops::RangeInclusive;

use raft::{Config, ProgressState, RawNode, SnapshotStatus};
use raftworks_harness::{Io, RaftNode, Setup};

use super::store::{ENTRY_BYTES, Store};

/// The default of raft-rs for the number of unacknowledged appends per follower.
const DEFAULT_WINDOW: usize = 256;
/// A window that is small enough to fill up in a short run.
const SMALL_WINDOW: usize = 8;

/// The source of a node's ticks and election timeouts.
pub(crate) struct Ticker {
    tick_us: u64,
    election_ticks: RangeInclusive<u64>,
}

impl Ticker {
    /// Schedules the first tick at a random phase, so that servers do not tick in lockstep.
    pub(crate) fn start(setup: &Setup, io: &mut Io<impl RaftNode>) -> Ticker {
        let tick_us = setup.heartbeat_us;
        let phase_us = io.random(1..=tick_us);
        io.wake_after(phase_us);

        // The first tick of a timeout can come at once, so it does not count toward the minimum.
        let min = setup.election_timeout_min_us.div_ceil(tick_us) + 1;
        let max = setup.election_timeout_max_us.div_ceil(tick_us).max(min + 1);
        Ticker {
            tick_us,
            election_ticks: min..=max,
        }
    }

    pub(crate) fn config(&self, setup: &Setup, applied: u64) -> Config {
        // Bit 1 of the seed gives half of the runs each window. `node` uses bit 0.
        let window = if setup.cluster_seed & 2 == 0 {
            DEFAULT_WINDOW
        } else {
            SMALL_WINDOW
        };

        Config {
            id: setup.id,
            applied,
            heartbeat_tick: 1,
            election_tick: *self.election_ticks.start() as usize,
            max_election_tick: *self.election_ticks.end() as usize + 1,
            pre_vote: setup.pre_vote,
            check_quorum: setup.check_quorum,
            max_size_per_msg: setup.max_entries_per_message.saturating_mul(ENTRY_BYTES),
            max_inflight_msgs: window,
            ..Config::default()
        }
    }

    pub(crate) fn schedule(&self, io: &mut Io<impl RaftNode>) {
        io.wake_after(self.tick_us);
    }

    pub(crate) fn tick(&self, raw: &mut RawNode<Store>, io: &mut Io<impl RaftNode>) {
        // raft-rs draws a timeout from `thread_rng` when it resets the timer, but only reads it in
        // `tick`. Replacing it here makes the run deterministic.
        if raw.raft.election_elapsed == 0 {
            let ticks = io.random(self.election_ticks.clone());
            raw.raft.set_randomized_election_timeout(ticks as usize);
        }

        report_snapshots_sent(raw);
        raw.tick();
    }
}

/// Resumes replication to the followers that were sent a snapshot. If a snapshot was lost, the
/// follower rejects the next entries, and the leader sends another.
fn report_snapshots_sent(raw: &mut RawNode<Store>) {
    let waiting: Vec<u64> = raw
        .raft
        .prs()
        .iter()
        .filter(|(_, progress)| progress.state == ProgressState::Snapshot)
        .map(|(id, _)| *id)
        .collect();
    for id in waiting {
        raw.report_snapshot(id, SnapshotStatus::Finish);
    }
}
