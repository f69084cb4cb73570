//! Compact index of a run's events. Each event is summarized in 24 bytes, so that a view can draw
//! 100,000 of them at once.
//!
//! A run builds the index only on request. To get the full event, replay it with
//! [`Run::event_at`](crate::Run::event_at).

use raftworks_core::{CommitReason, Index, Note, Role, ServerId, Term, Time};
use raftworks_sim::chunked_vec::ChunkedVec;
use raftworks_sim::host::host_index;
use raftworks_sim::{Event, Host};

use super::event_summary::summarize;
pub use super::event_summary::{EventFlags, EventSummary, EventTag};
use crate::ScenarioWorld;

/// A change in a server's role, term or running state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RoleChange {
    /// Index of the event that caused the change.
    pub number: u64,
    /// Time of the change.
    pub time: Time,
    /// The server that changed.
    pub server: ServerId,
    /// The new role, or `None` if the server is down.
    pub role: Option<Role>,
    /// Whether the server is paused.
    pub paused: bool,
    /// The server's term after the change.
    pub term: Term,
    /// The leader that the server followed just before the change, if it knew one.
    pub followed: Option<ServerId>,
}

/// An advance of a leader's commit index.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CommitRecord {
    /// Index of the event.
    pub number: u64,
    /// The new commit index.
    pub index: Index,
}

/// Summaries of all events simulated so far, along with role changes and commits.
#[derive(Clone, Debug, Default)]
pub struct EventIndex {
    summaries: ChunkedVec<EventSummary>,
    role_changes: ChunkedVec<RoleChange>,
    /// Most recent role change of each server, indexed by lane. Its length is the number of server
    /// lanes that `summaries` assumes, so `move_client_lanes` must run before the length changes.
    latest: Vec<RoleChange>,
    /// The leader that each server follows, indexed like `latest`.
    leaders: Vec<Option<ServerId>>,
    /// Number of servers at the start of the run.
    initial_servers: usize,
    commits: ChunkedVec<CommitRecord>,
}

impl EventIndex {
    /// Creates the index for a run that has no events yet.
    pub(crate) fn new(world: &ScenarioWorld) -> EventIndex {
        let mut event_index = EventIndex {
            initial_servers: world.hosts().len(),
            leaders: world.hosts().iter().map(leader_of).collect(),
            ..EventIndex::default()
        };
        for host in world.hosts() {
            let change = role_change_of(host, 0, Time(0));
            event_index.latest.push(change);
            event_index.role_changes.push(change);
        }
        event_index
    }

    /// Returns the summaries of all events, indexed by event number.
    pub fn summaries(&self) -> &ChunkedVec<EventSummary> {
        &self.summaries
    }

    /// Returns all role changes in order, starting with one record per server for its initial
    /// state.
    pub fn role_changes(&self) -> &ChunkedVec<RoleChange> {
        &self.role_changes
    }

    /// Returns all commits by leaders, in order.
    pub fn commits(&self) -> &ChunkedVec<CommitRecord> {
        &self.commits
    }

    /// Returns the number of lanes that belong to servers. The remaining lanes belong to clients.
    pub fn server_lanes(&self) -> usize {
        self.latest.len()
    }

    /// Returns the number of events at or before `time`.
    pub fn moment_at(&self, time: Time) -> u64 {
        self.summaries
            .partition_point(|summary| summary.time <= time) as u64
    }

    /// Records the latest event of `world`.
    pub(crate) fn observe(&mut self, world: &ScenarioWorld, violations_before: usize) {
        let Some(event) = world.last_event() else {
            return;
        };
        debug_assert_eq!(event.number, self.summaries.len() as u64, "no gaps");

        if let Some(added) = world.hosts().get(self.latest.len()) {
            self.add_server(role_change_of(added, event.number, event.time));
        }

        let mut summary = summarize(event, world);
        if world.violations().len() > violations_before {
            summary.flags |= EventFlags::VIOLATION;
        }
        self.summaries.push(summary);

        self.record_role_changes(world, event);
        self.record_commits(event);
    }

    /// Gives a new server the lane after those of the other servers.
    fn add_server(&mut self, initial: RoleChange) {
        self.move_client_lanes(self.latest.len() + 1);
        self.latest.push(initial);
        self.leaders.push(None);
        self.role_changes.push(initial);
    }

    fn record_role_changes(&mut self, world: &ScenarioWorld, event: &Event) {
        let known = self.latest.iter_mut().zip(&mut self.leaders);
        for (host, (latest, leader)) in world.hosts().iter().zip(known) {
            let change = RoleChange {
                followed: std::mem::replace(leader, leader_of(host)),
                ..role_change_of(host, event.number, event.time)
            };
            if change.role != latest.role
                || change.paused != latest.paused
                || change.term != latest.term
            {
                *latest = change;
                self.role_changes.push(change);
            }
        }
    }

    fn record_commits(&mut self, event: &Event) {
        for (_, note) in &event.notes {
            if let Note::CommitAdvanced {
                index,
                reason: CommitReason::Majority,
            } = *note
            {
                let number = event.number;
                self.commits.push(CommitRecord { number, index });
            }
        }
    }

    /// Renumbers the clients' lanes so that they follow this many servers.
    fn move_client_lanes(&mut self, servers: usize) {
        if servers == self.latest.len() {
            return;
        }
        for number in 0..self.summaries.len() {
            if let Some(summary) = self.summaries.get_mut(number) {
                *summary = summary.with_server_lanes(self.latest.len(), servers);
            }
        }
    }

    /// Discards all events after those of `world`.
    pub(crate) fn truncate(&mut self, world: &ScenarioWorld) {
        let moment = world.events();
        self.summaries.truncate(moment as usize);
        let commits = self
            .commits
            .partition_point(|commit| commit.number < moment);
        self.commits.truncate(commits);

        // Servers that were added after `moment` lose their lanes.
        self.move_client_lanes(world.hosts().len());
        self.latest.truncate(world.hosts().len());
        self.leaders = world.hosts().iter().map(leader_of).collect();

        // The initial states have event number 0, but must survive a truncation to moment 0.
        let initial = self.initial_servers;
        let kept = self
            .role_changes
            .iter()
            .skip(initial)
            .take_while(|change| change.number < moment)
            .count();
        self.role_changes.truncate(initial + kept);
        for change in self.role_changes.iter() {
            self.latest[host_index(change.server)] = *change;
        }
    }
}

fn role_change_of(host: &Host, number: u64, time: Time) -> RoleChange {
    let node = host.node();
    RoleChange {
        number,
        time,
        server: host.id(),
        role: host.is_up().then(|| node.role()),
        paused: host.is_paused(),
        term: node.term(),
        followed: None,
    }
}

/// Returns the leader that `host` follows.
fn leader_of(host: &Host) -> Option<ServerId> {
    let node = host.node();
    if !host.is_up() || node.role() != Role::Follower {
        return None;
    }
    node.leader()
}
