//! Recognizes the events that a person watching a run should not miss, such as a deposed leader.
//!
//! The tracker is part of the cluster's state, and knows only what is significant about the last
//! event. The run collects all of that in its [`Journal`].
//!
//! ```
//! use std::sync::Arc;
//! use raftworks_scenario::{Run, Scenario, SignificantEvent};
//! use raftworks_sim::Time;
//!
//! let scenario = Scenario::parse("servers 3\nat 1s crash leader\n").unwrap();
//! let mut run = Run::new(Arc::new(scenario), 1).with_event_index();
//! run.seek_time(Time(3_000_000));
//! let latest = run.journal().lines().last().unwrap();
//! assert!(matches!(latest.event, SignificantEvent::Elected { .. }));
//! ```

mod followed_command;
mod journal;
mod overwritten;
mod refusal;
mod script_progress;
mod side_clients;
mod tracker;
mod user_requests;
mod user_results;

use raftworks_core::{Index, Position, ServerId, StepDownReason, Term};
use raftworks_sim::{
    Action, ClientId, DiskFault, EventKind, Fault, Host, Invocation, SkipReason, World,
};

pub use self::followed_command::WriteFate;
pub use self::journal::{Journal, JournalLine};
pub use self::overwritten::OverwrittenEntry;
pub use self::refusal::Refusal;
pub use self::script_progress::ScriptEnd;
pub use self::side_clients::{SideClients, SideWrite};
pub(crate) use self::tracker::SignificantEvents;
pub use self::user_requests::RequestStage;
pub use self::user_results::UserResults;

/// Something that has happened in a run and is worth reporting.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SignificantEvent {
    /// These servers went down.
    Crashed(Vec<ServerId>),
    /// These servers came back up.
    Restarted(Vec<ServerId>),
    /// The user or the scenario performed any other fault, repair or administrative action.
    Acted {
        /// The action.
        action: Action,
        /// The servers that each of its selectors matched.
        groups: Vec<Vec<ServerId>>,
    },
    /// This server started an election.
    Campaigned(ServerId),
    /// A candidate's election ended before it had the votes of a majority.
    NoMajority {
        /// The candidate.
        candidate: ServerId,
        /// Whether it timed out and campaigns again. Otherwise, it saw a higher term.
        tries_again: bool,
    },
    /// A server refused a candidate whose log is less up to date than its own (§5.4.1).
    LogBehind {
        /// The candidate.
        candidate: ServerId,
        /// Whether the candidate asked only for a pre-vote.
        is_pre_vote: bool,
    },
    /// A server won an election.
    Elected {
        /// The winner.
        leader: ServerId,
        /// The term that it won.
        term: Term,
    },
    /// A leader became a follower.
    SteppedDown {
        /// The former leader.
        leader: ServerId,
        /// The reason, such as a higher term.
        reason: StepDownReason,
    },
    /// A server timed out and asked for pre-votes, but stayed in the term of the current leader.
    DisruptionPrevented {
        /// The server that timed out.
        server: ServerId,
        /// The leader.
        leader: ServerId,
        /// The term of both.
        term: Term,
    },
    /// A follower replaced the end of its log with a leader's entries.
    Overwritten {
        /// The follower.
        server: ServerId,
        /// The first index that it removed.
        first: Index,
        /// The last entry that it removed.
        last: Position,
    },
    /// This server took a snapshot of its own state machine.
    SnapshotTaken(ServerId),
    /// A leader started to send a snapshot, or its follower installed it.
    SnapshotSent {
        /// The sender.
        leader: ServerId,
        /// The receiver.
        follower: ServerId,
        /// Whether the follower has installed the snapshot.
        is_installed: bool,
    },
    /// A request of a manual client has reached a new stage.
    Request {
        /// The sender.
        client: ClientId,
        /// The request.
        request: Invocation,
        /// The stage.
        stage: RequestStage,
        /// Whether it is a [request of the user](raftworks_sim::Client::is_user_request), rather
        /// than one of the scenario.
        is_from_user: bool,
    },
    /// A leader gave up a leadership transfer that took too long.
    TransferTimedOut {
        /// The leader.
        leader: ServerId,
        /// The intended successor.
        target: ServerId,
    },
    /// A configuration without these former members was committed.
    Removed(Vec<ServerId>),
    /// A server has reached this stage.
    Joining(ServerId, JoinStage),
    /// The scenario's script has come to an end.
    Script(ScriptEnd),
}

/// The way in which an action erases persistent state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DataLoss {
    /// The disk was wiped.
    Wiped,
    /// The disk was restored from a backup.
    RolledBack,
    /// The end of the log was deleted.
    Truncated,
}

impl DataLoss {
    /// Returns the servers whose data the latest event of `world` erased, and how.
    pub fn in_last_event(world: &World) -> Option<(Vec<ServerId>, DataLoss)> {
        let EventKind::Acted {
            action,
            groups,
            skipped: None,
            ..
        } = &world.last_event()?.kind
        else {
            return None;
        };

        let loss = match action {
            Action::Wipe(_) => DataLoss::Wiped,
            Action::Fault(Fault::RollBack(_)) => DataLoss::RolledBack,
            Action::Fault(Fault::Disk {
                fault: DiskFault::Truncate(_),
                ..
            }) => DataLoss::Truncated,
            _ => return None,
        };

        let mut servers = groups.first()?.clone();
        if loss == DataLoss::RolledBack {
            servers.retain(|&id| world.host(id).is_some_and(Host::has_backup));
        }
        Some((servers, loss))
    }
}

/// A stage on the way from a new machine to a voter.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum JoinStage {
    /// The machine was started.
    Started,
    /// A configuration in which the server is a learner was committed.
    Learner,
    /// The learner caught up with the leader's log.
    CaughtUp,
    /// A configuration in which the server votes was committed.
    Voter,
    /// The leader refused the change, and the operator gave up.
    Refused(SkipReason),
}

impl SignificantEvent {
    /// Returns whether the event changes the situation, so that what follows is news again.
    fn is_turning_point(&self) -> bool {
        use SignificantEvent::{Acted, Crashed, Elected, Restarted};
        matches!(
            self,
            Crashed(_) | Restarted(_) | Acted { .. } | Elected { .. }
        )
    }
}

/// Returns the number of logs that contain `entry`, including those of crashed servers.
pub(crate) fn logs_with(world: &World, entry: Position) -> usize {
    let has_entry = |host: &&Host| {
        host.node()
            .log()
            .get(entry.index)
            .is_some_and(|stored| stored.term == entry.term)
    };
    world.hosts().iter().filter(has_entry).count()
}
