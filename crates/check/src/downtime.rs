//! Measures downtime. Reports, labs and the playground's timeline all use this definition.
//!
//! An **outage** is a period in which no leader makes progress with writes. A leader makes
//! progress when it commits or applies a new entry of its own term or, if it has no entry to commit
//! and room for one, when a quorum acknowledges a heartbeat.
//!
//! - A commit answers no client until the leader has stored and applied the entry. So it does not
//!   count while the leader's disk is stuck or lacks earlier commits, and does not end an outage
//!   while earlier commits are unapplied. Applying a no-op does not count while later commits are
//!   unapplied.
//! - Waiting for the retry of a write that has already been applied starts no outage.
//! - Another implementation does not report acknowledged heartbeats. If its leader has nothing to
//!   commit, being connected to a working quorum is enough.
//!
//! The limits of an outage are as follows:
//!
//! - An outage starts when the serving leader crashes, is paused or deposed, loses its quorum or
//!   stops accepting writes. A flapping link counts once it has been down for a heartbeat interval.
//!   If the leader instead makes no progress for a maximum election timeout, for whatever reason,
//!   the outage is backdated to its last progress. It is also backdated if the leader is deposed
//!   after two heartbeat intervals without progress. If an action closely followed the last
//!   progress, the outage starts at that action.
//! - A leader can keep committing the entries that were in flight. If that takes longer than a
//!   heartbeat interval, the start of the outage follows those commits.
//! - An outage ends when a leader makes progress and accepts writes.
//!
//! The **failover time** of a leader's failure is the length of the outage that it starts.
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

use raftworks_core::{CommitReason, Index, Note, Payload, Round, ServerId, Term, Time};
use raftworks_sim::chunked_vec::ChunkedVec;
use raftworks_sim::host::host_index;
use raftworks_sim::world::availability::{Contribution, QuorumAnalysis};
use raftworks_sim::{Action, Command, DiskState, EventKind, Host, World};

/// Number of heartbeat intervals within which a healthy leader makes progress.
const STALL_HEARTBEATS: u64 = 2;

/// A period in which no leader completed writes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Outage {
    /// The time at which writes stopped.
    pub start: Time,
    /// The time at which writes resumed, or `None` if they have not.
    pub end: Option<Time>,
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
    /// The leader that completes writes, and the time of its last progress.
    serving: Option<(ServerId, Time)>,
    /// The time at which the serving leader last went from having no entry to commit to having one.
    busy_since: Time,
    /// The time of the first action that closely followed the serving leader's progress.
    disturbed_at: Time,
    /// During an outage, the last entry that was submitted before it started.
    last_submitted: (Term, Index),
    /// The last progress of each server as leader, by host index.
    progress: Vec<LeaderProgress>,
    /// A summary of the state that quorums depend on, so that they are not analyzed at every event.
    epoch: u64,
    last_commit: Time,
    leaderless_since: Option<Time>,
}

#[derive(Clone, Copy, Debug, Default)]
struct LeaderProgress {
    term: Term,
    committed: Index,
    applied: Index,
    round: Round,
    is_idle: bool,
}

impl Downtime {
    /// Creates the record of a cluster that has no leader yet.
    pub fn new(world: &World) -> Downtime {
        let mut outages = ChunkedVec::default();
        let start = world.now();
        outages.push(Outage { start, end: None });
        Downtime {
            outages,
            serving: None,
            busy_since: start,
            disturbed_at: start,
            last_submitted: (Term(0), Index::ZERO),
            progress: vec![LeaderProgress::default(); world.hosts().len()],
            epoch: 0,
            last_commit: start,
            leaderless_since: Some(start),
        }
    }

    /// Returns all outages in order. The first one lasts from the start of the run until its first
    /// leader commits.
    pub fn outages(&self) -> impl DoubleEndedIterator<Item = Outage> + '_ {
        self.outages.iter().copied()
    }

    /// Returns the start of the outage in progress, if there is one.
    pub fn unavailable_since(&self) -> Option<Time> {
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
        let later = self
            .outages
            .iter_from(self.outages.partition_point(is_over));
        let overlap = |outage: &Outage| {
            let end = outage.end.map_or(to, |end| end.min(to));
            end.0.saturating_sub(outage.start.max(from).0)
        };
        later
            .take_while(|outage| outage.start < to)
            .map(overlap)
            .sum()
    }

    /// Returns the last time at which a leader advanced its commit index, or the start of the run.
    pub fn last_commit(&self) -> Time {
        self.last_commit
    }

    /// Returns the time since which no server has considered itself leader, or `None` if one does.
    pub fn leaderless_since(&self) -> Option<Time> {
        self.leaderless_since
    }

    /// Records the latest event of `world`.
    pub fn observe(&mut self, world: &World) {
        let now = world.now();
        let intervened = matches!(
            &world.event().kind,
            EventKind::Acted { action, skipped: None, .. }
                if !action.is_request() && *action != Action::TakeOver
        );
        // The action may have added a server.
        if intervened {
            let servers = world.hosts().len();
            self.progress.resize(servers, LeaderProgress::default());
        }

        let mut epoch = 0_u64;
        for host in world.hosts() {
            epoch = epoch.wrapping_mul(31).wrapping_add(quorum_state(host));
            if host.is_leader() {
                self.observe_leader(world, host);
            }
        }
        // This comes after `observe_leader`, which needs the time of the previous commit.
        let notes = &world.event().notes;
        if notes.iter().any(|(_, note)| is_leader_commit(note)) {
            self.last_commit = now;
        }

        let has_lost_follower = notes
            .iter()
            .any(|(_, note)| matches!(note, Note::FollowerRegressed { .. }));
        let has_changed = intervened || has_lost_follower || epoch != self.epoch;
        self.epoch = epoch;
        if let Some((id, last_progress)) = self.serving {
            let leader = &world.hosts()[host_index(id)];
            self.observe_serving(world, leader, last_progress, has_changed);
        }
        if world.hosts().iter().any(Host::is_leader) {
            self.leaderless_since = None;
        } else {
            self.leaderless_since.get_or_insert(now);
        }
    }

    /// Starts an outage if the serving `leader` has stopped. `has_changed` says whether the event
    /// may have changed its quorum.
    fn observe_serving(
        &mut self,
        world: &World,
        leader: &Host,
        last_progress: Time,
        has_changed: bool,
    ) {
        let now = world.now();
        let config = leader.node().config();

        // A stall began at some time after the last progress. If an action came before the next
        // progress was overdue, nothing shows that writes had stopped before that action.
        let is_action = matches!(world.event().kind, EventKind::Acted { .. });
        let has_stalled =
            now > last_progress.after_us(STALL_HEARTBEATS * config.heartbeat_interval_us);
        if is_action && !has_stalled && self.disturbed_at < last_progress {
            self.disturbed_at = now;
        }
        let stalled_at = last_progress.max(self.disturbed_at);

        // A leader that has only just received work gets a full timeout to commit it.
        let waiting_since = last_progress.max(self.busy_since);
        if now > waiting_since.after_us(config.election_timeout_max_us) {
            return self.start_outage(stalled_at, applied(leader));
        }
        // A flapping link goes down between events. A brief interruption only delays a message.
        let is_long_ago = |time: Time| now > time.after_us(config.heartbeat_interval_us);
        if is_long_ago(last_progress)
            && let Some(cut_at) = quorum_flapped_down_at(world, leader)
            && is_long_ago(cut_at)
        {
            return self.start_outage(cut_at.max(last_progress), applied(leader));
        }
        if !is_open_for_writes(leader) || (has_changed && !is_able(world, leader)) {
            // A crash can remove entries from the leader's log that its followers still have.
            let last = if leader.is_leader() {
                leader.node().log().last().index
            } else {
                Index(u64::MAX)
            };
            let term = self.progress[host_index(leader.id())].term;
            // A leader that is deposed because its messages do not get through has stalled earlier.
            let start = if has_stalled && !is_action {
                stalled_at
            } else {
                now
            };
            self.start_outage(start, (term, last));
        }
    }

    /// Records the progress that `leader` has made since the previous event.
    fn observe_leader(&mut self, world: &World, leader: &Host) {
        let now = world.now();
        let node = leader.node();
        let last = node.log().last();
        // Another implementation need not apply entries that hold no command.
        let is_external = node.as_core().is_none();
        let completed = if is_external {
            node.commit_index()
        } else {
            node.last_applied()
        };
        let has_work = last.term == node.term() && last.index > completed;
        let new = LeaderProgress {
            is_idle: !has_work && !has_full_log(leader),
            term: node.term(),
            committed: node.commit_index(),
            applied: node.last_applied(),
            round: node.confirmed_round(),
        };
        let old = std::mem::replace(&mut self.progress[host_index(leader.id())], new);
        if old.is_idle && !new.is_idle && self.serving.is_some_and(|(id, _)| id == leader.id()) {
            self.busy_since = now;
        }

        // Only an entry of the leader's own term shows that it can commit (§5.4.2).
        let has_applied =
            (new.term, new.applied) > (old.term, old.applied) && !has_backlog_after_noop(leader);
        // Followers alone can form a quorum, but a leader whose own disk is stuck applies nothing.
        let has_committed = (new.term, new.committed) > (old.term, old.committed)
            && node.log().term_at(new.committed) == Some(new.term)
            && leader.disk().state() != DiskState::Stuck;
        // A retry can be committed while the original write still waits for the leader itself.
        let finished = if self.serving.is_some() {
            node.stable_index()
        } else {
            new.applied
        };
        let has_backlog = !is_external && new.term == old.term && finished < old.committed;
        let has_idle_quorum = if is_external {
            new.is_idle && reaches_quorum(world, leader)
        } else {
            new.is_idle && new.term == old.term && new.round > old.round
        };
        let has_progressed = (has_committed && !has_backlog)
            || (has_applied && applied(leader).0 == new.term)
            || has_idle_quorum;

        if let Some((serving, _)) = self.serving {
            // No client depends on these entries, so it does not matter how long they take.
            if serving == leader.id()
                && has_work
                && has_only_retries(leader)
                && reaches_quorum(world, leader)
            {
                self.serving = Some((serving, now));
            }
            // After a forced reconfiguration, two leaders can complete writes at the same time.
            if has_progressed && (serving == leader.id() || is_able(world, leader)) {
                self.serving = Some((leader.id(), now));
            }
            return;
        }
        if has_progressed && is_able(world, leader) {
            return self.end_outage(leader.id(), now);
        }

        // A write has completed during this outage, but a new one would not.
        let completed_new_write = has_applied && applied(leader) > self.last_submitted;
        let heartbeat_us = node.config().heartbeat_interval_us;
        let is_old = |since: Time| now > since.after_us(heartbeat_us);
        let is_late_commit = has_committed
            && self.unavailable_since().is_some_and(is_old)
            && !is_able(world, leader);
        if completed_new_write || is_late_commit {
            self.restart_outage(leader, now);
        }
    }

    fn start_outage(&mut self, start: Time, last_submitted: (Term, Index)) {
        debug_assert!(self.unavailable_since().is_none(), "outages do not overlap");
        self.serving = None;
        self.last_submitted = last_submitted;
        self.outages.push(Outage { start, end: None });
    }

    /// Records that `leader` has made progress during an outage, although it cannot continue.
    fn restart_outage(&mut self, leader: &Host, now: Time) {
        let heartbeat_us = leader.node().config().heartbeat_interval_us;
        let last = self.outages.len() - 1;
        // If commits have continued throughout the outage, it has not really begun yet.
        if let Some(outage) = self.outages.get_mut(last)
            && outage.start <= self.last_commit
            && now <= self.last_commit.after_us(heartbeat_us)
        {
            outage.start = now;
            self.last_submitted = applied(leader);
            return;
        }
        self.end_outage(leader.id(), now);
        self.start_outage(now, applied(leader));
    }

    fn end_outage(&mut self, leader: ServerId, now: Time) {
        debug_assert!(
            self.unavailable_since().is_some(),
            "an outage is in progress"
        );
        self.serving = Some((leader, now));
        if let Some(outage) = self.outages.get_mut(self.outages.len() - 1) {
            outage.end = Some(now);
        }
    }
}

/// Summarizes the state of `host` that quorums depend on: its term, its configuration, and whether
/// it is up.
fn quorum_state(host: &Host) -> u64 {
    let node = host.node();
    let state = node.term().0.wrapping_add(node.configuration_index().0);
    state ^ (u64::from(host.is_up()) << 63)
}

fn is_leader_commit(note: &Note) -> bool {
    matches!(
        note,
        Note::CommitAdvanced {
            reason: CommitReason::Majority,
            ..
        }
    )
}

/// Returns the term and index of the last entry that `host` has applied.
fn applied(host: &Host) -> (Term, Index) {
    let index = host.node().last_applied();
    (host.node().log().term_at(index).unwrap_or_default(), index)
}

/// Returns whether `leader` has last applied a no-op, which answers no client, and later commits
/// still wait for its state machine.
fn has_backlog_after_noop(leader: &Host) -> bool {
    let node = leader.node();
    let last_applied = node.log().get(node.last_applied());
    node.last_applied() < node.commit_index()
        && last_applied.is_some_and(|entry| matches!(entry.payload, Payload::Noop))
}

/// Returns whether every unapplied entry of `leader` repeats a command that it has applied, and its
/// log has room for a new one.
fn has_only_retries(leader: &Host) -> bool {
    let node = leader.node();
    let unapplied = node
        .log()
        .range(node.last_applied().next(), node.log().last().index);
    !has_full_log(leader)
        && unapplied.rev().all(|entry| match &entry.payload {
            Payload::Command(command) => has_result(leader, command),
            Payload::Noop | Payload::Configuration(_) => false,
        })
}

/// Returns whether the state machine of `host` holds the result of `command`.
fn has_result(host: &Host, command: &Command) -> bool {
    let mut results = host.store().cached_results(command.client());
    results.any(|(sequence, _)| sequence == command.sequence())
}

/// Returns whether `leader` [is able](is_able) to complete writes, over links that are up now.
fn reaches_quorum(world: &World, leader: &Host) -> bool {
    is_able(world, leader) && quorum_flapped_down_at(world, leader).is_none()
}

/// Returns whether nothing visibly prevents `leader` from completing writes.
fn is_able(world: &World, leader: &Host) -> bool {
    // With a rule disabled, a leader may commit without a quorum, so only its progress counts.
    let needs_quorum = world.settings().options.rules.never_disabled();
    is_open_for_writes(leader) && (!needs_quorum || QuorumAnalysis::new(world).can_commit(leader))
}

/// Returns whether `leader` accepts writes, or may only be waiting for room in its log.
fn is_open_for_writes(leader: &Host) -> bool {
    // Under load, a log can be full between any two snapshots while commits continue. Only the lack
    // of progress shows that it stays full.
    leader.accepts_writes() || (leader.is_leader() && !leader.is_paused() && has_full_log(leader))
}

fn has_full_log(host: &Host) -> bool {
    host.node().log().len() >= host.node().config().max_log_entries
}

/// Returns the time since which flapping links have separated `leader` from its quorum, if they do.
fn quorum_flapped_down_at(world: &World, leader: &Host) -> Option<Time> {
    let down_at = |id: ServerId| {
        let links = [world.link(leader.id(), id), world.link(id, leader.id())];
        let times = links.map(|link| link?.flapped_down_at(world.now()));
        times.into_iter().flatten().min()
    };
    let lacks_quorum = |time: &Time| {
        let stores = |id| {
            let can_store =
                QuorumAnalysis::new(world).can_contribute(leader.id(), id, Contribution::Store);
            can_store && down_at(id).is_none_or(|down_at| down_at > *time)
        };
        !leader.node().configuration().missing(stores).is_empty()
    };
    let times = world.hosts().iter().filter_map(|host| down_at(host.id()));
    times.filter(lacks_quorum).min()
}
