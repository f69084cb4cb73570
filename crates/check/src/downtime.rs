//! Records the **outages** of a run: the periods without a working leader.
//!
//! A leader is **working** if it has committed an entry of its term, [accepts
//! writes](Host::accepts_writes) and [reaches a quorum](QuorumAnalysis::can_commit). A leader that
//! starts its term without a no-op entry has nothing to commit, and needs only the other two.
//!
//! This is checked on the state after each event, and never on how long anything takes. So a
//! working leader does not mean that writes complete: slow disks, lossy or flapping links and full
//! logs show only in how long the requests in the [history](crate::history) wait.
//!
//! ```
//! use std::sync::Arc;
//! use raftworks_scenario::{Run, Scenario};
//! use raftworks_sim::Time;
//!
//! let scenario = Scenario::parse("servers 3\nat 1s crash leader\n").unwrap();
//! let mut run = Run::new(Arc::new(scenario), 1);
//! run.seek_time(Time(2_000_000));
//!
//! // The first outage is the election at startup.
//! let outage = run.downtime().outages().nth(1).unwrap();
//! assert_eq!(outage.start, Time(1_000_000));
//! assert!(outage.end.is_some());
//! ```

use raftworks_core::{Note, ServerId, Term, Time};
use raftworks_sim::chunked_vec::ChunkedVec;
use raftworks_sim::world::availability::QuorumAnalysis;
use raftworks_sim::{Event, EventKind, Host, World};

/// A period without a working leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Outage {
    /// The time from which no leader was working.
    pub start: Time,
    /// The time at which a leader was working again, or `None` if none is yet.
    pub end: Option<Time>,
    /// Whether the outage ended with a newly elected leader taking over from an earlier one.
    pub is_failover: bool,
}

impl Outage {
    /// Returns the length in microseconds. An outage in progress counts as lasting until `now`.
    pub fn length_us(&self, now: Time) -> u64 {
        self.end.unwrap_or(now).0.saturating_sub(self.start.0)
    }
}

/// The outages of a run so far.
#[derive(Clone, Debug)]
pub struct Downtime {
    outages: ChunkedVec<Outage>,
    /// The latest working leader and its term.
    leader: Option<(ServerId, Term)>,
    /// The [`quorum_fingerprint`] after the previous event.
    fingerprint: u64,
}

impl Downtime {
    /// Creates the record of a cluster that has no leader yet.
    pub fn new(world: &World) -> Downtime {
        let mut downtime = Downtime {
            outages: ChunkedVec::default(),
            leader: None,
            fingerprint: 0,
        };
        downtime.start_outage(world.now());
        downtime
    }

    /// Returns whether the outages of `world` mean anything. Another implementation need not report
    /// who leads.
    pub fn is_measurable(world: &World) -> bool {
        world
            .capabilities()
            .is_none_or(|program| program.reports_status)
    }

    /// Returns all outages in order. The first one lasts from the start of the run until it has a
    /// working leader.
    pub fn outages(&self) -> impl DoubleEndedIterator<Item = Outage> + '_ {
        self.outages.iter().copied()
    }

    /// Returns the start of the outage in progress, if there is one.
    pub fn outage_start(&self) -> Option<Time> {
        let last = self.outages.last()?;
        if last.end.is_some() {
            return None;
        }
        Some(last.start)
    }

    /// Returns the total downtime between `from` and `to`, in microseconds. An outage in progress
    /// counts as lasting until `to`.
    pub fn between(&self, from: Time, to: Time) -> u64 {
        let is_over = |outage: &Outage| outage.end.is_some_and(|end| end <= from);
        let first = self.outages.partition_point(is_over);

        let overlap_us = |outage: &Outage| {
            let end = outage.end.map_or(to, |end| end.min(to));
            end.0.saturating_sub(outage.start.max(from).0)
        };
        self.outages
            .iter_from(first)
            .take_while(|outage| outage.start < to)
            .map(overlap_us)
            .sum()
    }

    /// Records the latest event of `world`.
    pub fn observe(&mut self, world: &World) {
        // Counting a quorum is costly, and few events can take one away.
        let had_leader = self.outage_start().is_none();
        let fingerprint = quorum_fingerprint(world);
        let keeps_quorum =
            had_leader && fingerprint == self.fingerprint && !may_break_quorum(world.event());
        self.fingerprint = fingerprint;

        let working = world
            .hosts()
            .iter()
            .find(|host| host.is_leader() && self.is_working(world, host, keeps_quorum));
        let Some(working) = working else {
            if had_leader {
                self.start_outage(world.now());
            }
            return;
        };

        let previous = self.leader.replace((working.id(), working.node().term()));
        if !had_leader && let Some(outage) = self.outages.get_mut(self.outages.len() - 1) {
            outage.end = Some(world.now());
            outage.is_failover = previous.is_some() && previous != self.leader;
        }
    }

    /// Returns whether `leader` is working. `keeps_quorum` says that the latest working leader is
    /// known to have a quorum still.
    fn is_working(&self, world: &World, leader: &Host, keeps_quorum: bool) -> bool {
        if !leader.accepts_writes() {
            return false;
        }

        // Without a no-op, the first entry of a term is a client's write. That starts no outage.
        let has_worked = self.leader == Some((leader.id(), leader.node().term()));
        if !has_worked && awaits_first_commit(leader) {
            return false;
        }
        (has_worked && keeps_quorum) || QuorumAnalysis::new(world).can_commit(leader)
    }

    fn start_outage(&mut self, start: Time) {
        self.outages.push(Outage {
            start,
            end: None,
            is_failover: false,
        });
    }
}

/// Returns whether `leader` has entries of its own term, and has committed none of them (§5.4.2).
pub fn awaits_first_commit(leader: &Host) -> bool {
    let node = leader.node();
    node.log().last().term == node.term()
        && node.log().term_at(node.commit_index()) != Some(node.term())
}

/// Hashes the state that quorums depend on and that changes without an action: each server's term,
/// its configuration, and whether it is running.
fn quorum_fingerprint(world: &World) -> u64 {
    let mut hash = 0_u64;
    for host in world.hosts() {
        let node = host.node();
        let state = node.term().0
            ^ node.configuration_index().0.rotate_left(32)
            ^ (u64::from(host.is_running()) << 63);
        hash = hash.wrapping_mul(31).wrapping_add(state);
    }
    hash
}

/// Returns whether `event` may have cost a leader its quorum without changing the fingerprint.
fn may_break_quorum(event: &Event) -> bool {
    matches!(event.kind, EventKind::Acted { .. })
        || event
            .notes
            .iter()
            .any(|(_, note)| matches!(note, Note::FollowerRegressed { .. }))
}
