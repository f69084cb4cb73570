//! Derives the decisions of an external node from the changes to its state.
//!
//! The core explains each decision in a [`Note`], which scenario triggers, the timeline and the
//! captions rely on. An external node gives no reasons, so a note is derived only where its input
//! and the state before and after establish the reason.

use raftworks_core::{
    CommitReason, ElectionReason, Index, Note, Position, Role, ServerId, StepDownReason, Term,
};

use crate::external::{Input, MessageInfo, Opaque};
use crate::host::ExternalNode;
use crate::host::external_node::{LogDelta, SnapshotChange};

#[derive(Clone, Copy, Debug)]
pub(super) struct Before {
    role: Role,
    term: Term,
    voted_for: Option<ServerId>,
    leader: Option<ServerId>,
    last: Position,
    commit: Index,
    configuration_index: Index,
}

/// The input of a step, as far as it explains a decision.
#[derive(Clone, Copy, Debug)]
pub(super) enum Trigger {
    Timer,
    /// An action has expired the election timer early.
    ForcedTimeout,
    Message(ServerId, MessageInfo),
    Compact,
    Flushed,
    Other,
}

impl Trigger {
    pub(super) fn of(input: &Input<Opaque>, info: MessageInfo) -> Trigger {
        match input {
            Input::Timer => Trigger::Timer,
            Input::ElectionTimeout => Trigger::ForcedTimeout,
            Input::Message { from, .. } => Trigger::Message(ServerId(*from), info),
            Input::Compact => Trigger::Compact,
            Input::Flushed(_) => Trigger::Flushed,
            _ => Trigger::Other,
        }
    }

    pub(super) fn sender(self) -> Option<ServerId> {
        match self {
            Trigger::Message(from, _) => Some(from),
            _ => None,
        }
    }
}

impl Before {
    pub(super) fn of(node: &ExternalNode) -> Before {
        Before {
            role: node.role,
            term: node.term,
            voted_for: node.voted_for,
            leader: node.leader,
            last: node.log.last(),
            commit: node.commit,
            configuration_index: node.configuration_index,
        }
    }

    pub(super) fn role(&self) -> Role {
        self.role
    }

    /// Passes the notes for one step to `note`, in the order that the core uses.
    pub(super) fn derive_notes(
        &self,
        node: &ExternalNode,
        trigger: Trigger,
        delta: LogDelta,
        mut note: impl FnMut(Note),
    ) {
        self.election_notes(node, trigger, &mut note);
        log_notes(node, trigger, delta, &mut note);

        if node.configuration_index > self.configuration_index {
            let index = node.configuration_index;
            note(Note::ConfigurationAppended { index });
        }

        if node.commit > self.commit
            && let Some(reason) = self.commit_reason(node)
        {
            let index = node.commit;
            note(Note::CommitAdvanced { index, reason });
        }
    }

    fn commit_reason(&self, node: &ExternalNode) -> Option<CommitReason> {
        if node.role == Role::Leader {
            return Some(CommitReason::Majority);
        }
        if self.role != Role::Leader {
            return node
                .leader
                .map(|leader| CommitReason::LeaderSaid { leader });
        }

        // A leader that commits its own removal steps down in the same term. In a new term, the
        // commit could be either its own or its successor's.
        if node.term == self.term {
            return Some(CommitReason::Majority);
        }
        None
    }

    fn election_notes(&self, node: &ExternalNode, trigger: Trigger, note: &mut impl FnMut(Note)) {
        let term = node.term;
        let id = node.config.id;

        if node.role == Role::Follower {
            self.step_down_notes(node, trigger, note);
        }

        if let Some(reason) = self.election_reason(trigger) {
            if node.role == Role::PreCandidate && self.role != Role::PreCandidate {
                // A pre-candidate asks about the next term without entering it.
                let term = Term(term.0 + 1);
                note(Note::PreElectionStarted { term, reason });
            } else if matches!(node.role, Role::Candidate | Role::Leader) && term > self.term {
                note(Note::ElectionStarted { term, reason });
            }
        }

        if node.role == Role::Leader && (self.role, self.term) != (Role::Leader, term) {
            let last = self.last;
            note(Note::LeaderElected { term, last });
        }

        // A message from a leader is not a request for a vote, even if the reported vote changes.
        if let Some(candidate) = node.voted_for
            && candidate != id
            && (term, node.voted_for) != (self.term, self.voted_for)
            && !matches!(trigger, Trigger::Message(_, info) if info.leader_term().is_some())
        {
            note(Note::VoteGranted { candidate, term });
        }

        if let Some(leader) = node.leader
            && leader != id
            && (term, node.leader) != (self.term, self.leader)
        {
            note(Note::LeaderRecognized { leader, term });
        }
    }

    fn step_down_notes(&self, node: &ExternalNode, trigger: Trigger, note: &mut impl FnMut(Note)) {
        if node.term > self.term
            && let Some(from) = trigger.sender()
        {
            note(Note::TermAdopted {
                from,
                old: self.term,
                new: node.term,
            });
        }

        if self.role != Role::Follower
            && let Some(reason) = self.step_down_reason(node, trigger)
        {
            let was = self.role;
            note(Note::SteppedDown { was, reason });
        }
    }

    fn election_reason(&self, trigger: Trigger) -> Option<ElectionReason> {
        match trigger {
            Trigger::Timer if self.role == Role::Candidate => Some(ElectionReason::NoWinner),
            Trigger::Timer | Trigger::ForcedTimeout => Some(ElectionReason::TimedOut),
            Trigger::Message(from, MessageInfo::TimeoutNow) => {
                Some(ElectionReason::Transfer { from })
            }
            Trigger::Message(_, MessageInfo::RequestPreVoteReply { granted: true }) => {
                Some(ElectionReason::PreVoteWon)
            }
            _ => None,
        }
    }

    fn step_down_reason(&self, node: &ExternalNode, trigger: Trigger) -> Option<StepDownReason> {
        let term = node.term;
        let index = node.configuration_index;
        let is_removed = index > Index::ZERO && !node.configuration.is_voter(node.config.id);
        let checks_quorum = self.role == Role::Leader && node.config.check_quorum;

        match (trigger, node.leader) {
            (Trigger::Message(from, _), _) if term > self.term => {
                Some(StepDownReason::HigherTerm { term, from })
            }
            (_, Some(leader)) if leader != node.config.id => {
                Some(StepDownReason::LeaderExists { leader })
            }
            _ if is_removed => Some(StepDownReason::Removed { index }),
            (Trigger::Timer, _) if checks_quorum => Some(StepDownReason::NoQuorum),
            _ => None,
        }
    }
}

fn log_notes(node: &ExternalNode, trigger: Trigger, delta: LogDelta, note: &mut impl FnMut(Note)) {
    if let Some(snapshot) = snapshot_note(trigger, delta.snapshot, node.log.base()) {
        note(snapshot);
    }

    if let Some((first, last)) = delta.removed {
        note(Note::EntriesRemoved { first, last });
    }

    let last = node.log.last().index;
    if let Some(first) = delta.first.filter(|&first| first <= last) {
        note(Note::EntriesAppended { first, last });
    }
}

/// Returns the note on a new snapshot that ends at `last`, if the step shows where it came from.
fn snapshot_note(trigger: Trigger, change: SnapshotChange, last: Position) -> Option<Note> {
    if change == SnapshotChange::Unchanged {
        return None;
    }

    let kept_log = change == SnapshotChange::KeptLog;
    let compacted_to = last.index;
    match trigger {
        Trigger::Compact => Some(Note::SnapshotTaken { last, compacted_to }),
        Trigger::Message(_, MessageInfo::InstallSnapshot { .. }) => {
            Some(Note::SnapshotInstalled { last, kept_log })
        }
        // A node that appends entries and compacts them in one step also seems to drop its log.
        Trigger::Message(_, MessageInfo::AppendEntries { entries: 1.., .. }) => None,
        // A library may compact its own log while it handles any message, so only a dropped log is
        // taken as a sign of an installed snapshot.
        Trigger::Message(..) if !kept_log => Some(Note::SnapshotInstalled { last, kept_log }),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn compacting_new_entries_is_not_an_installed_snapshot() {
        let last = Position {
            index: Index(5),
            term: Term(1),
        };
        let note_after = |message| {
            let trigger = Trigger::Message(ServerId(1), message);
            snapshot_note(trigger, SnapshotChange::DroppedLog, last)
        };

        let append = MessageInfo::AppendEntries {
            term: 1,
            prev_log_index: 3,
            prev_log_term: 1,
            entries: 2,
            leader_commit: 5,
        };
        assert_eq!(note_after(append), None);

        let kept_log = false;
        let installed = Note::SnapshotInstalled { last, kept_log };
        assert_eq!(note_after(MessageInfo::Other), Some(installed));
    }
}
