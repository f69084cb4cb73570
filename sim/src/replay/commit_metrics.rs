//! Commit latency and write availability over the course of a run.
//!
//! The metrics are updated incrementally with the event index, at a cost per event that does not
//! grow with the length of the run.

use raftworks_core::{CommitReason, Index, Note, ServerId, Time};

use crate::check::availability::Outlook;
use crate::node::host::Host;
use crate::replay::chunked_vec::Chunked;
use crate::world::World;
use crate::world::event::EventKind;

/// Maximum number of append records searched to find when a committed entry was appended.
const MOST_IN_FLIGHT: usize = 1_000;

/// An advance of a leader's commit index.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Commit {
    /// Index of the event.
    pub number: u64,
    /// Time of the commit.
    pub time: Time,
    /// The new commit index.
    pub index: Index,
    /// Time from append to commit of the entry at `index`, in microseconds. `None` if the leader
    /// already had the entry when it was elected.
    pub waited_us: Option<u64>,
}

/// A change in whether the cluster has a leader or can commit writes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Service {
    /// Index of the event that caused the change.
    pub number: u64,
    /// Time of the change.
    pub time: Time,
    /// Whether there is a leader.
    pub leader: bool,
    /// Whether a leader reaches a quorum and can commit.
    pub available: bool,
}

/// An append by a leader to its own log.
#[derive(Clone, Copy, Debug)]
struct Appended {
    number: u64,
    time: Time,
    server: ServerId,
    last: Index,
}

/// History of commits and availability in a run.
#[derive(Clone, Debug, Default)]
pub struct Pulse {
    commits: Chunked<Commit>,
    services: Chunked<Service>,
    appended: Chunked<Appended>,
    /// Whether a link may be flapping, in which case availability can change at any event.
    flaps: bool,
}

impl Pulse {
    /// Creates the metrics for a run that has no events yet.
    pub(crate) fn new(world: &World) -> Pulse {
        let mut pulse = Pulse::default();
        pulse.services.push(Service {
            number: 0,
            time: Time(0),
            leader: world.leader().is_some(),
            available: can_commit(world),
        });
        pulse
    }

    /// Returns all commits by leaders, in order.
    pub fn commits(&self) -> &Chunked<Commit> {
        &self.commits
    }

    /// Returns all availability changes in order, starting with the initial state.
    pub fn services(&self) -> &Chunked<Service> {
        &self.services
    }

    /// Records the latest event. `role_changed` is true if it changed any server's role, term or
    /// running state.
    pub(crate) fn observe(&mut self, world: &World, turned: bool) {
        let Some(event) = world.last_event() else {
            return;
        };
        let (number, time) = (event.number, event.time);
        let mut changed = turned;
        for &(server, ref note) in &event.notes {
            match *note {
                Note::EntriesAppended { last, .. }
                    if world.host(server).is_some_and(Host::leads) =>
                {
                    self.appended.push(Appended {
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
                    let waited_us = self.appended_at(server, index);
                    self.commits.push(Commit {
                        number,
                        time,
                        index,
                        waited_us: waited_us.map(|at| time.0 - at.0),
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
            self.flaps = world.links().any(|link| link.flaps.is_some());
        }
        if changed || self.flaps {
            self.look(world, number, time);
        }
    }

    fn look(&mut self, world: &World, number: u64, time: Time) {
        let (leader, available) = (world.leader().is_some(), can_commit(world));
        let same = |last: &Service| (last.leader, last.available) == (leader, available);
        if !self.services.last().is_some_and(same) {
            self.services.push(Service {
                number,
                time,
                leader,
                available,
            });
        }
    }

    /// Returns the time at which `leader` appended the entry at `index`.
    fn appended_at(&self, leader: ServerId, index: Index) -> Option<Time> {
        let latest = self.appended.iter().rev().take(MOST_IN_FLIGHT);
        let own = latest.take_while(|appended| appended.server == leader);
        let covering = own.take_while(|appended| appended.last >= index);
        covering.last().map(|appended| appended.time)
    }

    /// Discards all records from event index `moment` onwards.
    pub(crate) fn truncate(&mut self, moment: u64) {
        let commits = self.commits.partition_point(|it| it.number < moment);
        self.commits.truncate(commits);
        let appended = self.appended.partition_point(|it| it.number < moment);
        self.appended.truncate(appended);
        // The first record is the initial state and belongs to no event.
        let services = self.services.iter().skip(1);
        let kept = services.take_while(|it| it.number < moment).count();
        self.services.truncate(kept + 1);
        // The flapping state at that point is unknown. Assume the worst until the next action.
        self.flaps = true;
    }
}

/// Returns whether a client write could commit now, which takes a leader that reaches a quorum with
/// working disks.
pub fn can_commit(world: &World) -> bool {
    let outlook = Outlook::of_this_instant(world);
    world.hosts().iter().any(|host| outlook.commits(host))
}
