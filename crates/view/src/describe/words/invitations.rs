//! The label of a server that refuses an invited action.

use raftworks_scenario::Directive;
use raftworks_sim::{
    AdminRefusal, ChangeRefusal, EventKind, FailedPrecondition, ServerId, SkipReason,
    TransferRefusal,
};

use super::{Label, LabelKind, Step};
use crate::t;

pub(super) fn label(step: &Step<'_>) -> Option<Label> {
    let world = step.world;
    let EventKind::Acted {
        groups,
        skipped: Some(reason),
        ..
    } = &world.event().kind
    else {
        return None;
    };
    let line = &world.scenario().steps[world.acting_step()?];
    // The last group of an action is the server that it was sent to.
    if !matches!(line.directive, Directive::Invite(_)) || *groups.last()?.first()? != step.host.id()
    {
        return None;
    }

    let reason = reason_words(reason, groups[0].first().copied())?;
    Some(step.label(LabelKind::InvitationRefused, &t!("does-refuse", reason)))
}

fn reason_words(reason: &SkipReason, target: Option<ServerId>) -> Option<String> {
    let words = match reason {
        SkipReason::Refused(AdminRefusal::Change(refusal)) => match *refusal {
            ChangeRefusal::NotCaughtUp { server, .. } => return Some(t!("refused-behind", server)),
            ChangeRefusal::NotLeader { .. } => t!("refused-not-leader"),
            ChangeRefusal::NothingCommittedYet { .. } => t!("refused-no-commit"),
            ChangeRefusal::AnotherUnderWay { .. } | ChangeRefusal::Joint => t!("refused-pending"),
            ChangeRefusal::TransferUnderWay => t!("refused-transferring"),
            ChangeRefusal::NoEffect | ChangeRefusal::NotJoint => t!("refused-no-change"),
            ChangeRefusal::Disjoint(_) => t!("refused-disjoint"),
            ChangeRefusal::Configuration(_) => t!("refused-invalid"),
        },
        SkipReason::Refused(AdminRefusal::Transfer(refusal)) => match refusal {
            TransferRefusal::NotLeader { .. } => t!("refused-not-leader"),
            TransferRefusal::LeadsAlready => t!("refused-no-change"),
            TransferRefusal::CannotLead => return Some(t!("refused-no-voter", server = target?)),
        },
        SkipReason::NotPossible(FailedPrecondition::MayNotLead(_)) => t!("refused-may-not-lead"),
        SkipReason::NotPossible(FailedPrecondition::LeaseActive(_)) => t!("refused-lease"),
        _ => return None,
    };
    Some(words.to_owned())
}
