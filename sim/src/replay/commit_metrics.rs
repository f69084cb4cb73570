//! Records how long log entries take to commit during a run, and when the cluster has a leader.
//!
//! The metrics are updated incrementally with the event index, at a cost per event that does not
//! grow with the length of the run.

use raftworks_core::{CommitReason, Index, Note, ServerId, Time};

use crate::node::host::Host;
use crate::replay::chunked_vec::ChunkedVec;
use crate::world::World;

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

/// A change in whether the cluster has a leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LeaderChange {
    /// Index of the event that caused the change.
    pub number: u64,
    /// Time of the change.
    pub time: Time,
    /// Whether there is a leader.
    pub has_leader: bool,
}

/// An append by a leader to its own log.
#[derive(Clone, Copy, Debug)]
struct LeaderAppend {
    number: u64,
    time: Time,
    server: ServerId,
    last: Index,
}

/// History of commits and leadership in a run.
#[derive(Clone, Debug, Default)]
pub struct CommitMetrics {
    commits: ChunkedVec<CommitRecord>,
    leader_changes: ChunkedVec<LeaderChange>,
    appends: ChunkedVec<LeaderAppend>,
}

impl CommitMetrics {
    /// Creates the metrics for a run that has no events yet.
    pub(crate) fn new(world: &World) -> CommitMetrics {
        let mut metrics = CommitMetrics::default();
        metrics.leader_changes.push(LeaderChange {
            number: 0,
            time: Time(0),
            has_leader: world.leader().is_some(),
        });
        metrics
    }

    /// Returns all commits by leaders, in order.
    pub fn commits(&self) -> &ChunkedVec<CommitRecord> {
        &self.commits
    }

    /// Returns all changes in whether there is a leader, in order, starting with the initial state.
    pub fn leader_changes(&self) -> &ChunkedVec<LeaderChange> {
        &self.leader_changes
    }

    /// Records the latest event. `role_changed` is true if it changed any server's role, term or
    /// running state.
    pub(crate) fn observe(&mut self, world: &World, role_changed: bool) {
        let Some(event) = world.last_event() else {
            return;
        };
        let (number, time) = (event.number, event.time);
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
                _ => {}
            }
        }
        if role_changed {
            let has_leader = world.leader().is_some();
            if self.leader_changes.last().map(|it| it.has_leader) != Some(has_leader) {
                self.leader_changes.push(LeaderChange {
                    number,
                    time,
                    has_leader,
                });
            }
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
        let leader_changes = self.leader_changes.iter().skip(1);
        let kept = leader_changes.take_while(|it| it.number < moment).count();
        self.leader_changes.truncate(kept + 1);
    }
}
