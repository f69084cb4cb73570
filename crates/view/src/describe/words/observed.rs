//! The labels for a server of another implementation. It may have bugs and gives no reasons, so
//! they report only its replies and the changes in its reported state.

use raftworks_sim::external::MessageInfo;
use raftworks_sim::{MessageId, Note, Packet, Role};

use super::{Label, LabelKind, Step, decisions, replication};
use crate::t;

pub(super) fn add_labels(step: &Step<'_>, labels: &mut Vec<Label>) {
    for &id in &step.world.event().sent {
        labels.extend(reply_label(step, id));
    }
    labels.extend(role_label(step));

    let commit = step.host.node().commit_index();
    if step.host.is_leader() && commit > step.before.commit {
        labels.extend(replication::commit(step, commit));
    }

    // The simulator derives these notes from the log alone.
    for note in step.notes() {
        if let Note::EntriesRemoved { .. }
        | Note::ConfigurationAppended { .. }
        | Note::SnapshotTaken { .. }
        | Note::SnapshotInstalled { .. } = note
        {
            labels.extend(decisions::label(step, note));
        }
    }
}

fn role_label(step: &Step<'_>) -> Option<Label> {
    let node = step.host.node();
    if (node.role(), node.term()) == (step.before.role, step.before.term) {
        return None;
    }

    let (kind, text) = match node.role() {
        Role::Leader => (LabelKind::Win, t!("does-become-leader")),
        Role::Candidate => (LabelKind::Election, t!("does-become-candidate")),
        Role::PreCandidate => (LabelKind::PreElection, t!("does-become-pre-candidate")),
        Role::Follower if step.before.role == Role::Leader => {
            (LabelKind::StepDown, t!("does-step-down"))
        }
        Role::Follower => return None,
    };
    Some(step.label(kind, text))
}

fn reply_label(step: &Step<'_>, id: MessageId) -> Option<Label> {
    let (sender, peer) = id.servers()?;
    if sender != step.host.id() {
        return None;
    }

    let message = step.world.in_flight_message(id)?;
    // A copy is the work of the network or the attacker.
    let (Packet::External(reply), None, None) =
        (&message.packet, message.copy_of, message.tampering)
    else {
        return None;
    };

    let (kind, text) = match reply.info {
        MessageInfo::RequestVoteReply { granted: true, .. } => {
            (LabelKind::Vote, t!("does-vote", candidate = peer))
        }
        MessageInfo::RequestPreVoteReply { granted: true } => {
            (LabelKind::Vote, t!("does-pre-vote", candidate = peer))
        }
        MessageInfo::RequestVoteReply { .. } => {
            (LabelKind::VoteRefused, t!("does-refuse-vote", peer))
        }
        MessageInfo::RequestPreVoteReply { .. } => {
            (LabelKind::VoteRefused, t!("does-refuse-pre-vote", peer))
        }
        MessageInfo::AppendEntriesReply { success: false, .. } => {
            (LabelKind::Mismatch, t!("does-refuse-append", peer))
        }
        _ => return None,
    };
    Some(step.label(kind, &text))
}
