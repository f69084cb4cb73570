//! Records how long log entries take to commit during a run, and when the cluster is able to commit
//! writes.
//!
//! The metrics are updated incrementally with the event index, at a cost per event that does not
//! grow with the length of the run.

use raftworks_core::{CommitReason, Index, Note, ServerId, Time};

use crate::check::availability::QuorumAnalysis;
use crate::node::host::Host;
use crate::replay::chunked_vec::ChunkedVec;
use crate::world::World;
use crate::world::event::EventKind;

/// Maximum number of append records searched to find when a committed entry was appended.
const MAX_APPENDS_SEARCHED: usize = 1_000;

/// An advance of a leader's commit index.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CommitRecord {
    /// Index of the event.
    pub number: u64,
    /// Time of the commit.
    pub time: Time,
    /// The new commit index.
    pub index: Index,
    /// Time from append to commit of the entry at `index`, in microseconds. `None` if the leader
    /// already had the entry when it was elected.
    pub latency_us: Option<u64>,
}

/// A change in whether the cluster has a leader or can commit writes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AvailabilityChange {
    /// Index of the event that caused the change.
    pub number: u64,
    /// Time of the change.
    pub time: Time,
    /// Whether there is a leader.
    pub has_leader: bool,
    /// Whether a leader reaches a quorum and can commit.
    pub available: bool,
}

/// An append by a leader to its own log.
#[derive(Clone, Copy, Debug)]
struct LeaderAppend {
    number: u64,
    time: Time,
    server: ServerId,
    last: Index,
}

/// History of commits and availability in a run.
#[derive(Clone, Debug, Default)]
pub struct CommitMetrics {
    commits: ChunkedVec<CommitRecord>,
    availability_changes: ChunkedVec<AvailabilityChange>,
    appends: ChunkedVec<LeaderAppend>,
    /// Whether a link may be flapping, in which case availability can change at any event.
    has_flapping_link: bool,
}

impl CommitMetrics {
    /// Creates the metrics for a run that has no events yet.
    pub(crate) fn new(world: &World) -> CommitMetrics {
        let mut metrics = CommitMetrics::default();
        metrics.availability_changes.push(AvailabilityChange {
            number: 0,
            time: Time(0),
            has_leader: world.leader().is_some(),
            available: can_commit(world),
        });
        metrics
    }

    /// Returns all commits by leaders, in order.
    pub fn commits(&self) -> &ChunkedVec<CommitRecord> {
        &self.commits
    }

    /// Returns all availability changes in order, starting with the initial state.
    pub fn availability_changes(&self) -> &ChunkedVec<AvailabilityChange> {
        &self.availability_changes
    }

    /// Records the latest event. `role_changed` is true if it changed any server's role, term or
    /// running state.
    pub(crate) fn observe(&mut self, world: &World, role_changed: bool) {
        let Some(event) = world.last_event() else {
            return;
        };
        let (number, time) = (event.number, event.time);
        let mut changed = role_changed;
        for &(server, ref note) in &event.notes {
            match *note {
                Note::EntriesAppended { last, .. }
                    if world.host(server).is_some_and(Host::is_leader) =>
                {
                    self.appends.push(LeaderAppend {
                        number,
                        time,
                        server,
                        last,
                    });
                }
                Note::CommitAdvanced {
                    index,
                    reason: CommitReason::Majority,
                } => {
                    let append_time = self.appended_at(server, index);
                    self.commits.push(CommitRecord {
                        number,
                        time,
                        index,
                        latency_us: append_time.map(|at| time.0 - at.0),
                    });
                }
                Note::ConfigurationAppended { .. } | Note::ConfigurationFellBack { .. } => {
                    changed = true;
                }
                _ => {}
            }
        }
        if matches!(event.kind, EventKind::Acted { .. }) {
            changed = true;
            self.has_flapping_link = world.links().any(|link| link.flaps.is_some());
        }
        if changed || self.has_flapping_link {
            self.update_availability(world, number, time);
        }
    }

    fn update_availability(&mut self, world: &World, number: u64, time: Time) {
        let (leader, available) = (world.leader().is_some(), can_commit(world));
        let same =
            |last: &AvailabilityChange| (last.has_leader, last.available) == (leader, available);
        if !self.availability_changes.last().is_some_and(same) {
            self.availability_changes.push(AvailabilityChange {
                number,
                time,
                has_leader: leader,
                available,
            });
        }
    }

    /// Returns the time at which `leader` appended the entry at `index`.
    fn appended_at(&self, leader: ServerId, index: Index) -> Option<Time> {
        let latest = self.appends.iter().rev().take(MAX_APPENDS_SEARCHED);
        let by_leader = latest.take_while(|appended| appended.server == leader);
        let covering = by_leader.take_while(|appended| appended.last >= index);
        covering.last().map(|appended| appended.time)
    }

    /// Discards all records from event index `moment` onwards.
    pub(crate) fn truncate(&mut self, moment: u64) {
        let commits = self.commits.partition_point(|it| it.number < moment);
        self.commits.truncate(commits);
        let appended = self.appends.partition_point(|it| it.number < moment);
        self.appends.truncate(appended);
        // The first record is the initial state and belongs to no event.
        let availability_changes = self.availability_changes.iter().skip(1);
        let kept = availability_changes
            .take_while(|it| it.number < moment)
            .count();
        self.availability_changes.truncate(kept + 1);
        // The flapping state at that point is unknown. Assume the worst until the next action.
        self.has_flapping_link = true;
    }
}

/// Returns whether a client write could commit now, which takes a leader that reaches a quorum with
/// working disks.
pub fn can_commit(world: &World) -> bool {
    let analysis = QuorumAnalysis::instantaneous(world);
    world.hosts().iter().any(|host| analysis.can_commit(host))
}
