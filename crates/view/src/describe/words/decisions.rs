//! The labels for the core's notes.

use raftworks_core::Rule as CoreRule;
use raftworks_scenario::Details;
use raftworks_sim::{
    Action, CommitReason, ElectionReason, EventKind, Index, Note, Role, Rule, StepDownReason,
    TransferEnd,
};

use super::entries::Change;
use super::refusals::Refusal;
use super::{Label, LabelKind, Step, fitting, replication};
use crate::t;

/// Returns the label for a note, unless it reports routine work.
pub(super) fn label(step: &Step<'_>, note: Note) -> Option<Label> {
    if let Some(refusal) = Refusal::of(step.world, step.host.id(), note) {
        return refusal.routine.is_none().then(|| refusal.label(step));
    }

    let (kind, text) = match note {
        // An attacker's reply says nothing about the follower.
        Note::CaughtUp { .. } | Note::FollowerRegressed { .. } if is_tampered(step) => return None,

        Note::PreElectionStarted { .. } if is_forced_timeout(step) => (
            LabelKind::PreElection,
            t!("does-time-out-early.pre-vote").into(),
        ),
        Note::PreElectionStarted { .. } => {
            (LabelKind::PreElection, t!("does-ask-pre-votes").into())
        }
        Note::ElectionStarted { reason, .. } => (LabelKind::Election, election_text(step, reason)),
        Note::PreVoteGranted { candidate, .. } => (LabelKind::Vote, t!("does-pre-vote", candidate)),
        Note::VoteGranted { candidate, .. } => (LabelKind::Vote, t!("does-vote", candidate)),
        Note::LeaderElected { .. } => (LabelKind::Win, win_text(step)?),
        Note::SteppedDown {
            was: Role::Leader,
            reason,
        } => (LabelKind::StepDown, step_down_text(step, reason)),

        Note::EntriesRemoved { first, last } => return replication::overwrite(step, first, last),
        Note::CommitAdvanced {
            index,
            reason: CommitReason::Majority,
        } => return replication::commit(step, index),
        // A compacted entry was committed before, even if a disabled rule made the server forget.
        Note::CommitWithheld { index, .. } if index > step.host.node().log().base().index => {
            return Some(replication::withheld(step, index));
        }

        Note::ConfigurationAppended { index } if step.host.is_leader() => {
            (LabelKind::Membership, change_text(step, index)?)
        }
        Note::CaughtUp { follower, .. } if !step.host.node().configuration().is_voter(follower) => {
            (LabelKind::Membership, t!("does-see-caught-up", follower))
        }
        Note::FollowerRegressed { follower, .. } => {
            (LabelKind::Mismatch, t!("does-see-loss", follower))
        }
        Note::TransferStarted { target } => (LabelKind::Transfer, t!("does-transfer", target)),
        Note::TransferEnded {
            target,
            end: TransferEnd::TimedOut,
        } => (LabelKind::Transfer, t!("does-end-transfer", target)),

        Note::SnapshotTaken { .. } => (LabelKind::Snapshot, t!("does-take-snapshot").into()),
        Note::SnapshotStarted { follower, .. } => {
            (LabelKind::Snapshot, t!("does-send-snapshot", follower))
        }
        Note::SnapshotInstalled { .. } => (
            LabelKind::SnapshotInstalled,
            t!("does-install-snapshot").into(),
        ),
        _ => return None,
    };
    Some(step.label(kind, &text))
}

fn is_tampered(step: &Step<'_>) -> bool {
    step.world.event().tampering.is_some()
}

fn is_forced_timeout(step: &Step<'_>) -> bool {
    matches!(
        &step.world.event().kind,
        EventKind::Acted {
            action: Action::TimeOut(_),
            ..
        }
    )
}

fn election_text(step: &Step<'_>, reason: ElectionReason) -> String {
    match reason {
        _ if is_forced_timeout(step) => t!("does-time-out-early").into(),
        ElectionReason::TimedOut => t!("does-time-out").into(),
        // Another server may well have won, without this one hearing of it.
        ElectionReason::NoWinner => t!("does-time-out-again").into(),
        ElectionReason::Asked => t!("does-campaign").into(),
        ElectionReason::Transfer { .. } if is_tampered(step) => t!("does-campaign").into(),
        ElectionReason::Transfer { from } => t!("does-take-over", from),
        ElectionReason::PreVoteWon => t!("does-win-pre-vote").into(),
    }
}

fn win_text(step: &Step<'_>) -> Option<String> {
    let votes = step
        .notes()
        .filter_map(|note| match note {
            Note::VoteCounted { votes, .. } => Some(votes),
            _ => None,
        })
        .last()?;

    // Without these rules, the votes need not come from different servers of this configuration.
    let disabled = step.world.ever_disabled_rules();
    if disabled.contains(&Rule::Raft(CoreRule::CountVotersOnce))
        || disabled.contains(&Rule::Raft(CoreRule::LatestConfiguration))
    {
        return Some(t!("does-win-by-count", count = votes));
    }
    Some(t!(
        "does-win",
        votes,
        voters = replication::voters(step).len()
    ))
}

fn step_down_text(step: &Step<'_>, reason: StepDownReason) -> String {
    // This label outranks that of a vote in the same event, so it has to mention the vote.
    for note in step.notes() {
        if let Note::VoteGranted { candidate, .. } = note {
            return t!("does-step-down.vote", candidate);
        }
    }

    match reason {
        StepDownReason::HigherTerm { term, .. } if step.shows(Details::TERMS) => fitting(
            t!("does-step-down.term", term),
            t!("does-step-down.outdated"),
        ),
        StepDownReason::HigherTerm { .. } => t!("does-step-down.outdated").into(),
        StepDownReason::LeaderExists { leader } => t!("does-step-down.leader", leader),
        StepDownReason::NoQuorum => t!("does-step-down.quorum").into(),
        StepDownReason::Removed { .. }
        | StepDownReason::OthersCanLead
        | StepDownReason::NotMember => t!("does-step-down.removed").into(),
    }
}

fn change_text(step: &Step<'_>, index: Index) -> Option<String> {
    let entry = step.host.node().log().get(index)?;
    Some(match Change::of(step.world, entry) {
        Change::AddLearner(server) => t!("does-add-learner", server),
        Change::AddVoter(server) => t!("does-add-voter", server),
        Change::Promote(server) => t!("does-promote", server),
        Change::Demote(server) => t!("does-demote", server),
        Change::Remove(server) => t!("does-remove", server),
        Change::EnterJoint => t!("does-enter-joint").into(),
        Change::LeaveJoint => t!("does-leave-joint").into(),
        Change::Other => t!("does-reconfigure").into(),
    })
}
