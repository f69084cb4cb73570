//! Measures downtime. Reports, labs and the playground's timeline all use this definition.
//!
//! An **outage** is a period in which no leader completes writes, that is, commits and applies
//! them so that it can respond to the client.
//!
//! - It starts when the serving leader crashes, is paused or deposed, loses its quorum or stops
//!   accepting writes. If the leader instead makes no progress for a maximum election timeout, for
//!   whatever reason, the outage is backdated to its last progress.
//! - It ends when a leader makes progress: it applies a new entry of its own term or, if it has no
//!   entry to commit, a quorum acknowledges a heartbeat.
//!
//! The **failover time** of a leader's failure is the length of the outage that it starts.
//!
//! ```
//! use std::sync::Arc;
//! use raftworks_sim::{Run, Scenario, Time};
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

use raftworks_core::{CommitReason, Index, Note, Round, ServerId, Term, Time};

use crate::check::availability::QuorumAnalysis;
use crate::node::host::Host;
use crate::replay::chunked_vec::ChunkedVec;
use crate::replay::digest::Digest;
use crate::world::World;
use crate::world::action::Action;
use crate::world::event::EventKind;

/// A period in which no leader completed writes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Outage {
    /// The time at which writes stopped.
    pub start: Time,
    /// The time at which writes resumed, or `None` if they have not.
    pub end: Option<Time>,
}

/// The outages of a run so far, and the time at which its members last caught up.
#[derive(Clone, Debug)]
pub struct Downtime {
    outages: ChunkedVec<Outage>,
    /// The leader that completes writes, and the time of its last progress.
    serving: Option<(ServerId, Time)>,
    /// The time at which the serving leader last went from having no entry to commit to having one.
    busy_since: Time,
    /// During an outage, the last entry that was submitted before it started.
    last_submitted: (Term, Index),
    /// The last progress of each server as leader, by host index.
    progress: Vec<LeaderProgress>,
    /// A summary of the state that quorums depend on, so that they are not analyzed at every event.
    epoch: u64,
    last_commit: Time,
    /// The run's digest after the latest fault or administrative action.
    interventions: Digest,
    /// The commit index that the running members must apply next, and the time when it was chosen.
    catch_up_target: Option<(Index, Time)>,
    caught_up_at: Option<Time>,
}

#[derive(Clone, Copy, Debug, Default)]
struct LeaderProgress {
    term: Term,
    applied: Index,
    round: Round,
    is_idle: bool,
}

impl Downtime {
    /// Creates the record of a cluster that has no leader yet.
    pub(crate) fn new(world: &World) -> Downtime {
        let mut outages = ChunkedVec::default();
        let start = world.now();
        outages.push(Outage { start, end: None });
        Downtime {
            outages,
            serving: None,
            busy_since: start,
            last_submitted: (Term(0), Index::ZERO),
            progress: vec![LeaderProgress::default(); world.hosts().len()],
            epoch: 0,
            last_commit: start,
            interventions: world.digest(),
            catch_up_target: None,
            caught_up_at: None,
        }
    }

    /// Returns all outages in order. The first one lasts from the start of the run until its first
    /// leader commits.
    pub fn outages(&self) -> impl DoubleEndedIterator<Item = Outage> + '_ {
        self.outages.iter().copied()
    }

    /// Returns the start of the outage in progress, if there is one.
    pub fn unavailable_since(&self) -> Option<Time> {
        let ongoing = self.outages.last().filter(|outage| outage.end.is_none());
        ongoing.map(|outage| outage.start)
    }

    /// Returns whether `time` is within an outage.
    pub fn was_unavailable_at(&self, time: Time) -> bool {
        self.between(time, time.after_us(1)) > 0
    }

    /// Returns the total downtime between `from` and `to`, in microseconds. An outage in progress
    /// counts as lasting until `to`.
    pub fn between(&self, from: Time, to: Time) -> u64 {
        let is_over = |outage: &Outage| outage.end.is_some_and(|end| end <= from);
        let later = self
            .outages
            .iter_from(self.outages.partition_point(is_over));
        let overlap = |outage: &Outage| {
            let end = outage.end.map_or(to, |end| end.min(to));
            end.0.saturating_sub(outage.start.max(from).0)
        };
        later.take_while(|it| it.start < to).map(overlap).sum()
    }

    /// Returns the last time at which a leader advanced its commit index, or the start of the run.
    pub fn last_commit(&self) -> Time {
        self.last_commit
    }

    /// Returns the time at which every running member had applied the entries that were committed
    /// by the latest fault, administrative action or outage.
    ///
    /// Returns `None` if that has not happened yet, or if a member has since fallen more than an
    /// election timeout behind.
    pub fn caught_up_at(&self) -> Option<Time> {
        self.caught_up_at
    }

    /// Returns a value that changes with every fault or administrative action.
    pub(crate) fn interventions(&self) -> Digest {
        self.interventions
    }

    /// Records the latest event of `world`.
    pub(crate) fn observe(&mut self, world: &World) {
        let now = world.now();
        let intervened = matches!(
            &world.event.kind,
            EventKind::Acted { action, skipped: None, .. }
                if !action.is_request() && *action != Action::TakeOver
        );
        if intervened {
            let servers = world.hosts().len();
            self.progress.resize(servers, LeaderProgress::default());
        }
        let is_commit = |(_, note): &(ServerId, Note)| {
            matches!(
                note,
                Note::CommitAdvanced {
                    reason: CommitReason::Majority,
                    ..
                }
            )
        };
        if world.event.notes.iter().any(is_commit) {
            self.last_commit = now;
        }
        let mut epoch = 0_u64;
        for host in world.hosts() {
            let node = host.node();
            let state = node.term().0.wrapping_add(node.configuration_index().0);
            epoch = epoch
                .wrapping_mul(31)
                .wrapping_add(state ^ u64::from(host.up) << 63);
            if host.is_leader() {
                self.observe_leader(world, host);
            }
        }
        let has_changed = std::mem::replace(&mut self.epoch, epoch) != epoch || intervened;
        if let Some((id, last_progress)) = self.serving {
            let leader = &world.hosts[World::host_index(id)];
            let timeout_us = leader.node().config().election_timeout_max_us;
            if now > last_progress.max(self.busy_since).after_us(timeout_us) {
                self.start_outage(last_progress, applied(leader));
            } else if !leader.accepts_writes() || (has_changed && !is_able(world, leader)) {
                // A crash can remove entries from the leader's log that its followers still have.
                let last = leader.is_leader().then(|| leader.node().log().last().index);
                let term = self.progress[World::host_index(id)].term;
                self.start_outage(now, (term, last.unwrap_or(Index(u64::MAX))));
            }
        }
        if intervened {
            self.interventions = world.digest();
        }
        // If the cluster has split in two, the members of one half do not speak for the other.
        let is_sole = |leader: &ServerId| {
            let is_rival = |host: &Host| host.id != *leader && host.is_leader();
            !world.hosts().iter().any(is_rival)
                || QuorumAnalysis::new(world).authority().id == *leader
        };
        let leader = self.serving.map(|(id, _)| id).filter(is_sole);
        if intervened || leader.is_none() {
            (self.catch_up_target, self.caught_up_at) = (None, None);
        }
        if let Some(leader) = leader {
            self.observe_catch_up(world, &world.hosts[World::host_index(leader)]);
        }
    }

    /// Records the progress that `leader` has made since the previous event.
    fn observe_leader(&mut self, world: &World, leader: &Host) {
        let (now, node) = (world.now(), leader.node());
        let last = node.log().last();
        let new = LeaderProgress {
            is_idle: last.term < node.term() || last.index <= node.last_applied(),
            term: node.term(),
            applied: node.last_applied(),
            round: node.confirmed_round(),
        };
        let old = std::mem::replace(&mut self.progress[World::host_index(leader.id)], new);
        if old.is_idle && !new.is_idle && self.serving.is_some_and(|(id, _)| id == leader.id) {
            self.busy_since = now;
        }
        let has_applied = (new.term, new.applied) > (old.term, old.applied);
        let has_progressed = (has_applied && applied(leader).0 == new.term)
            || (new.is_idle && new.term == old.term && new.round > old.round);
        match &mut self.serving {
            Some((id, since)) if has_progressed && *id == leader.id => *since = now,
            // After a forced reconfiguration, two leaders can complete writes at the same time.
            Some(serving) if has_progressed && is_able(world, leader) => {
                *serving = (leader.id, now);
            }
            None if has_progressed && is_able(world, leader) => self.end_outage(leader.id, now),
            // A write from this outage has completed, but a new one would not.
            None if has_applied && applied(leader) > self.last_submitted => {
                self.end_outage(leader.id, now);
                self.start_outage(now, applied(leader));
            }
            _ => {}
        }
    }

    fn start_outage(&mut self, start: Time, last_submitted: (Term, Index)) {
        (self.serving, self.last_submitted) = (None, last_submitted);
        self.outages.push(Outage { start, end: None });
    }

    fn end_outage(&mut self, leader: ServerId, now: Time) {
        self.serving = Some((leader, now));
        if let Some(outage) = self.outages.get_mut(self.outages.len() - 1) {
            outage.end = Some(now);
        }
    }

    fn observe_catch_up(&mut self, world: &World, leader: &Host) {
        let (now, node) = (world.now(), leader.node());
        let (target, since) = *self
            .catch_up_target
            .get_or_insert((node.commit_index(), now));
        // A forced reconfiguration can lock the leader out, and the member then applies its own log.
        let has_seceded = |host: &Host| {
            host.node()
                .configuration()
                .locked_out()
                .any(|id| id == leader.id)
        };
        let lags = |host: &Host| {
            (host.node().last_applied() < target || has_seceded(host))
                && host.is_running()
                && node.configuration().contains(host.id)
        };
        let is_late = now > since.after_us(node.config().election_timeout_max_us);
        if is_late {
            self.caught_up_at = None;
        }
        if !world.hosts().iter().any(lags) {
            self.catch_up_target = None;
            // After a long round, the entries that were committed meanwhile need another one.
            if !is_late || target == node.commit_index() {
                self.caught_up_at.get_or_insert(now);
            }
        }
    }
}

/// Returns the term and index of the last entry that `host` has applied.
fn applied(host: &Host) -> (Term, Index) {
    let index = host.node().last_applied();
    (host.node().log().term_at(index).unwrap_or_default(), index)
}

/// Returns whether nothing visibly prevents `leader` from completing writes.
fn is_able(world: &World, leader: &Host) -> bool {
    // With a rule disabled, a leader may commit without a quorum, so only its progress counts.
    let needs_quorum = world.settings().options.rules.never_disabled();
    leader.accepts_writes() && (!needs_quorum || QuorumAnalysis::new(world).can_commit(leader))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::{Run, Scenario};

    /// Returns the start and length in milliseconds of each outage after the first election.
    fn outages(steps: &str) -> Vec<(u64, Option<u64>)> {
        let text = format!(
            "servers 3\nat 10ms timeout 1\n{}\n",
            steps.replace("; ", "\n")
        );
        let mut run = Run::new(Arc::new(Scenario::parse(&text).unwrap()), 1);
        run.seek_time(Time(5_000_000));
        let in_ms = |Outage { start, end }| {
            let length = end.map(|end: Time| (end.0 - start.0) / 1_000);
            (start.0 / 1_000, length)
        };
        run.downtime().outages().skip(1).map(in_ms).collect()
    }

    #[test]
    fn tolerated_faults_cause_no_outage() {
        for steps in ["", "at 1s crash 2", "at 1s isolate 3", "at 1s disk 2 stuck"] {
            for load in ["", "client pause 0ms; "] {
                assert_eq!(outages(&format!("{load}{steps}")), [], "{steps}");
            }
        }
    }

    #[test]
    fn failover_lasts_from_the_fault_until_the_next_commit() {
        for fault in ["crash 1", "pause 1", "isolate 1"] {
            let found = outages(&format!("at 1s {fault}"));
            assert!(matches!(found[..], [(1_000, Some(140..700))]), "{found:?}");
        }
    }

    #[test]
    fn leader_that_cannot_complete_writes_is_an_outage() {
        for fault in ["set 2 3 -> 1 loss 100%", "disk 1 stuck", "disk 1 full"] {
            assert_eq!(outages(&format!("at 1s {fault}")), [(1_000, None)]);
        }
        assert_eq!(
            outages("at 1s switch limit command-bytes 1"),
            [(1_000, None)]
        );
        let full_log = outages("option limit log-entries 5; client pause 20ms");
        assert!(matches!(full_log[..], [(_, None)]), "{full_log:?}");
    }

    #[test]
    fn stall_without_a_visible_cause_is_backdated() {
        let found = outages("client pause 0ms; at 1s disk 2 3 latency 1min");
        assert!(matches!(found[..], [(950..1_050, None)]), "{found:?}");
    }
}
