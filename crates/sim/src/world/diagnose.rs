//! Finds the precondition that kept an action from having an effect.

use raftworks_core::ServerId;

use crate::action::{Action, Attack, FailedPrecondition, Fault, SkipReason};
use crate::host::Host;
use crate::world::World;

impl World {
    /// Explains why an action had no effect. Returns [`SkipReason::NothingToDo`] if no precondition
    /// failed.
    pub(super) fn diagnose_skip(&self, action: &Action, groups: &[Vec<ServerId>]) -> SkipReason {
        let servers = groups.first().into_iter().flatten();
        let mut hosts = servers.filter_map(|&id| self.host(id));
        let precondition = match action {
            Action::Abandon(_) | Action::StopRetrying | Action::SendAgain { .. } => {
                Some(FailedPrecondition::NoRequest)
            }
            Action::TimeOut(_) | Action::Campaign(_) => hosts.next().map(election_blocker),
            Action::Pause(_) | Action::Resume(_) => hosts.find_map(why_not_up),
            Action::Snapshot(_) => hosts.next().map(|host| {
                why_not_running(host).unwrap_or(FailedPrecondition::NothingApplied(host.id()))
            }),
            Action::Cut { .. } | Action::Fault(Fault::Clog { .. }) => match groups.concat()[..] {
                [from, to] if from == to => Some(FailedPrecondition::SelfLink(from)),
                _ => None,
            },
            Action::Attack(Attack::StealKeys(_) | Attack::Tap { .. }) => None,
            Action::Attack(_) => Some(FailedPrecondition::NoSuchMessage),
            Action::Fault(Fault::RollBack(_)) => hosts
                .next()
                .map(|host| FailedPrecondition::NoBackup(host.id())),
            _ => None,
        };
        precondition.map_or(SkipReason::NothingToDo, SkipReason::NotPossible)
    }
}

fn why_not_up(host: &Host) -> Option<FailedPrecondition> {
    (!host.is_up()).then_some(FailedPrecondition::Down(host.id()))
}

fn why_not_running(host: &Host) -> Option<FailedPrecondition> {
    if !host.is_up() {
        Some(FailedPrecondition::Down(host.id()))
    } else if host.is_paused() {
        Some(FailedPrecondition::Paused(host.id()))
    } else {
        None
    }
}

fn election_blocker(host: &Host) -> FailedPrecondition {
    if let Some(precondition) = why_not_running(host) {
        precondition
    } else if host.node().is_leader() {
        FailedPrecondition::IsLeader(host.id())
    } else if host.node().may_campaign() {
        // With the other reasons ruled out, the leader's lease is the one that remains.
        FailedPrecondition::LeaseActive(host.id())
    } else {
        FailedPrecondition::MayNotLead(host.id())
    }
}
