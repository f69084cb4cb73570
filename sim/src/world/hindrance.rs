//! Diagnosis of actions that had no effect because a precondition failed.

use raftworks_core::ServerId;

use super::World;
use crate::fault::Fault;
use crate::node::host::Host;
use crate::security::attack::Attack;
use crate::world::action::{Action, Hindrance, Skipped};

impl World {
    /// Explains why an action had no effect. Returns [`SkipReason::NothingToDo`] if no precondition
    /// failed.
    pub(super) fn why_nothing(&self, action: &Action, groups: &[Vec<ServerId>]) -> Skipped {
        let servers = groups.first().into_iter().flatten();
        let mut hosts = servers.filter_map(|&id| self.host(id));
        let obstacle = match action {
            Action::Abandon | Action::SendAgain { .. } => Some(Hindrance::NothingAsked),
            Action::TimeOut(_) | Action::Campaign(_) => hosts.find_map(keeps_from_election),
            Action::Pause(_) | Action::Resume(_) => hosts.find_map(is_down),
            Action::Snapshot(_) => hosts
                .next()
                .map(|it| rests(it).unwrap_or(Hindrance::NothingApplied(it.id()))),
            Action::Cut { .. } | Action::Fault(Fault::Clog { .. }) => match groups.concat()[..] {
                [from, to] if from == to => Some(Hindrance::NoLink(from)),
                _ => None,
            },
            Action::Attack(Attack::StealKeys(_) | Attack::Tap { .. }) => None,
            Action::Attack(_) => Some(Hindrance::NoSuchMessage),
            Action::Fault(Fault::RollBack(_)) => hosts.next().map(|h| Hindrance::NoCopy(h.id())),
            _ => None,
        };
        obstacle.map_or(Skipped::NothingToDo, Skipped::NotPossible)
    }
}

fn is_down(host: &Host) -> Option<Hindrance> {
    (!host.is_up()).then_some(Hindrance::Down(host.id()))
}

fn rests(host: &Host) -> Option<Hindrance> {
    let is_paused = host.is_paused().then_some(Hindrance::Paused(host.id()));
    is_down(host).or(is_paused)
}

fn keeps_from_election(host: &Host) -> Option<Hindrance> {
    let id = host.id();
    rests(host).or(match host.node() {
        server if server.is_leader() => Some(Hindrance::Leads(id)),
        server if !server.may_campaign() => Some(Hindrance::MayNotLead(id)),
        _ => Some(Hindrance::Promised(id)),
    })
}
