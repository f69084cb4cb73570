//! Shrinking pass that removes one server, drops the steps that refer to it, and renumbers the
//! servers after it.

use raftworks_core::ServerId;

use super::passes::Next;
use super::target::Found;
use crate::net::message::{Address, MessageId};
use crate::scenario::{Order, Scenario, Step, When};
use crate::world::action::{Action, MemberChange, Selector};
use crate::world::settings::MemberSettings;

/// Number of seeds tried per removal. Random values are keyed by server ID, so removing a server
/// changes the timing of the run, and the failure may need another seed.
const SEEDS: usize = 4;

/// Proposes removing each server, starting with the last, which needs no renumbering.
pub(super) fn without_one(best: &Scenario, _: &Found, number: usize) -> Next {
    let servers = best.cluster.servers;
    let (server, seed) = (number / SEEDS, number % SEEDS);
    if server as u64 >= servers || servers < 2 {
        return Next::Over;
    }
    let gone = ServerId(servers - server as u64);
    Next::change(best, |scenario| {
        if seed > 0 {
            scenario.seed = seed as u64;
        }
        let cluster = &mut scenario.cluster;
        cluster.servers -= 1;
        cluster
            .logs
            .retain_mut(|log| renumber(&mut log.server, gone));
        cluster
            .options
            .priorities
            .retain_mut(|(id, _)| renumber(id, gone));
        let own = &mut cluster.options.own;
        own.retain_mut(|(id, _)| renumber(id, gone));
        for client in &mut cluster.clients {
            client.near.take_if(|id| !renumber(id, gone));
        }
        if let Some(members) = &mut cluster.members {
            leave_out(members, gone);
        }
        scenario
            .links
            .retain_mut(|link| selector(&mut link.from, gone) && selector(&mut link.to, gone));
        scenario.steps.retain_mut(|step| self::step(step, gone));
    })
}

/// Updates `id` for the removal of server `removed`. Returns `false` if `id` is that server.
fn renumber(id: &mut ServerId, gone: ServerId) -> bool {
    if *id > gone {
        id.0 -= 1;
        return true;
    }
    *id != gone
}

fn leave_out(members: &mut MemberSettings, gone: ServerId) {
    for list in [
        &mut members.voters,
        &mut members.learners,
        &mut members.witnesses,
    ] {
        list.retain_mut(|id| renumber(id, gone));
    }
    // Quorum sizes that are now invalid are rejected when the candidate is parsed.
}

fn selector(who: &mut Selector, gone: ServerId) -> bool {
    match who {
        Selector::Server(id) => renumber(id, gone),
        Selector::Several(all) => {
            all.retain_mut(|who| selector(who, gone));
            !all.is_empty()
        }
        _ => true,
    }
}

fn step(step: &mut Step, gone: ServerId) -> bool {
    let here = match &mut step.when {
        When::On(trigger) => trigger.at.as_mut().is_none_or(|who| selector(who, gone)),
        When::At(_) | When::Every { .. } | When::Now => true,
    };
    here && match &mut step.order {
        Order::Act(action) | Order::Invite(action) => self::action(action, gone),
        Order::Name { who, .. } => selector(who, gone),
        _ => true,
    }
}

/// Renumbers the servers in `action` and returns whether to keep it.
///
/// Faults and attacks are left unchanged. If one refers to a server that no longer exists, the
/// candidate fails to parse.
fn action(action: &mut Action, gone: ServerId) -> bool {
    let selectors = action.selectors_mut();
    if !selectors
        .into_iter()
        .flatten()
        .all(|who| selector(who, gone))
    {
        return false;
    }
    match action {
        Action::Partition(groups) => {
            // A partition needs two groups, unless it started as a single isolated group.
            let least = groups.len().min(2);
            for group in groups.iter_mut() {
                group.retain_mut(|who| selector(who, gone));
            }
            groups.retain(|group| !group.is_empty());
            groups.len() >= least
        }
        Action::ForceMembers { members, .. }
        | Action::Change {
            change: MemberChange::Replace { members, .. },
            ..
        } => {
            leave_out(members, gone);
            !members.voters.is_empty()
        }
        Action::Drop(id) | Action::Duplicate(id) | Action::Hold(id) | Action::Release(id) => {
            message(id, gone)
        }
        _ => true,
    }
}

fn message(id: &mut MessageId, gone: ServerId) -> bool {
    [&mut id.from, &mut id.to].into_iter().all(|end| match end {
        Address::Server(server) => renumber(server, gone),
        Address::Client(_) => true,
    })
}
