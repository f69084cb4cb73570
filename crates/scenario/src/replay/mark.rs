//! The notable events of a run, from which the timeline is built.

use raftworks_core::{CommitReason, Note, ServerId, Term, Time};
use raftworks_sim::{Action, Effect, Event, EventKind, Fault};

/// The kind of event that a [`RunMark`] records.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MarkKind {
    /// A server started an election.
    Election,
    /// A leader was elected.
    Leader,
    /// A leader advanced its commit index.
    Commit,
    /// A server crashed.
    Crash,
    /// A server restarted.
    Restart,
    /// A server was paused.
    Pause,
    /// A server was resumed.
    Resume,
    /// Links were cut.
    Partition,
    /// Links were restored.
    Heal,
    /// A client request completed.
    ClientDone,
    /// The scenario showed a caption.
    Caption,
    /// A property was violated.
    Violation,
    /// Any other action by the user or the scenario.
    Other,
}

/// A notable event, recorded for display on the timeline.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RunMark {
    /// Index of the event.
    pub number: u64,
    /// Time of the event.
    pub time: Time,
    /// Kind of event.
    pub kind: MarkKind,
    /// The affected server, if any. For an action on a group of servers, the first of them.
    pub server: Option<ServerId>,
    /// That server's term after the event, or 0 if there is no server.
    pub term: Term,
}

/// Returns the kind and the server of each mark that follows from `event` alone.
pub(super) fn mark_kinds(event: &Event) -> Vec<(MarkKind, Option<ServerId>)> {
    let mut kinds = Vec::new();
    if let EventKind::Acted {
        action,
        groups,
        skipped: None,
        ..
    } = &event.kind
    {
        let server = match groups.as_slice() {
            [group] => group.first().copied(),
            _ => None,
        };
        kinds.push((kind_of(action), server));
    }

    for (server, note) in &event.notes {
        let kind = match note {
            Note::ElectionStarted { .. } => MarkKind::Election,
            Note::LeaderElected { .. } => MarkKind::Leader,
            Note::CommitAdvanced {
                reason: CommitReason::Majority,
                ..
            } => MarkKind::Commit,
            _ => continue,
        };
        kinds.push((kind, Some(*server)));
    }

    let is_completion = |effect: &Effect| matches!(effect, Effect::Completed { .. });
    if event.effects.iter().any(is_completion) {
        kinds.push((MarkKind::ClientDone, None));
    }
    kinds
}

fn kind_of(action: &Action) -> MarkKind {
    match action {
        Action::Crash(_) | Action::Wipe(_) | Action::Fault(Fault::Crash { .. }) => MarkKind::Crash,
        Action::Restart(_) => MarkKind::Restart,
        Action::Pause(_) => MarkKind::Pause,
        Action::Resume(_) => MarkKind::Resume,
        Action::Cut { .. } | Action::Partition(..) => MarkKind::Partition,
        Action::Restore { .. } | Action::Heal => MarkKind::Heal,
        _ => MarkKind::Other,
    }
}
