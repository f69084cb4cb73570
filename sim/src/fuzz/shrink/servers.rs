//! Tries to simplify a failing scenario by removing one server. The steps that refer to that server
//! are dropped, and the servers with higher IDs are renumbered.

use raftworks_core::ServerId;

use super::passes::PassResult;
use super::target_failure::FailurePoint;
use crate::net::message::{Address, MessageId};
use crate::scenario::{Directive, Scenario, ScenarioStep, Schedule};
use crate::world::action::{Action, MemberChange, Selector};
use crate::world::settings::MemberSettings;

/// Number of seeds tried per removal. Random values are keyed by server ID, so removing a server
/// changes the timing of the run, and the failure may need another seed.
const SEEDS_PER_REMOVAL: usize = 4;

/// Proposes removing each server, starting with the last, which needs no renumbering.
pub(super) fn remove_server(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    let servers = best.cluster.servers;
    let (server, seed) = (cursor / SEEDS_PER_REMOVAL, cursor % SEEDS_PER_REMOVAL);
    if server as u64 >= servers || servers < 2 {
        return PassResult::Exhausted;
    }
    let removed = ServerId(servers - server as u64);
    PassResult::change(best, |scenario| {
        if seed > 0 {
            scenario.seed = seed as u64;
        }
        let cluster = &mut scenario.cluster;
        cluster.servers -= 1;
        cluster
            .logs
            .retain_mut(|log| renumber(&mut log.server, removed));
        cluster
            .options
            .priorities
            .retain_mut(|(id, _)| renumber(id, removed));
        let overrides = &mut cluster.options.overrides;
        overrides.retain_mut(|(id, _)| renumber(id, removed));
        for client in &mut cluster.clients {
            client.colocated_with.take_if(|id| !renumber(id, removed));
        }
        if let Some(members) = &mut cluster.members {
            renumber_members(members, removed);
        }
        scenario.links.retain_mut(|link| {
            renumber_selector(&mut link.from, removed) && renumber_selector(&mut link.to, removed)
        });
        scenario
            .steps
            .retain_mut(|step| self::renumber_step(step, removed));
    })
}

/// Updates `id` for the removal of server `removed`. Returns `false` if `id` is that server.
fn renumber(id: &mut ServerId, removed: ServerId) -> bool {
    if *id > removed {
        id.0 -= 1;
        return true;
    }
    *id != removed
}

fn renumber_members(members: &mut MemberSettings, removed: ServerId) {
    for list in [
        &mut members.voters,
        &mut members.learners,
        &mut members.witnesses,
    ] {
        list.retain_mut(|id| renumber(id, removed));
    }
    // Quorum sizes that are now invalid are rejected when the candidate is parsed.
}

fn renumber_selector(selector: &mut Selector, removed: ServerId) -> bool {
    match selector {
        Selector::Server(id) => renumber(id, removed),
        Selector::Several(all) => {
            all.retain_mut(|selector| renumber_selector(selector, removed));
            !all.is_empty()
        }
        _ => true,
    }
}

fn renumber_step(step: &mut ScenarioStep, removed: ServerId) -> bool {
    let keeps_trigger = match &mut step.when {
        Schedule::On(trigger) => trigger
            .at
            .as_mut()
            .is_none_or(|selector| renumber_selector(selector, removed)),
        Schedule::At(_) | Schedule::Every { .. } | Schedule::Now => true,
    };
    keeps_trigger
        && match &mut step.directive {
            Directive::Act(action) | Directive::Invite(action) => {
                self::renumber_action(action, removed)
            }
            Directive::Name {
                target: selector, ..
            } => renumber_selector(selector, removed),
            _ => true,
        }
}

/// Renumbers the servers in `action` and returns whether to keep it.
///
/// Faults and attacks are left unchanged. If one refers to a server that no longer exists, the
/// candidate fails to parse.
fn renumber_action(action: &mut Action, removed: ServerId) -> bool {
    let selectors = action.selectors_mut();
    if !selectors
        .into_iter()
        .flatten()
        .all(|selector| renumber_selector(selector, removed))
    {
        return false;
    }
    match action {
        Action::Partition(groups) => {
            // A partition needs two groups, unless it started as a single isolated group.
            let min_groups = groups.len().min(2);
            for group in groups.iter_mut() {
                group.retain_mut(|selector| renumber_selector(selector, removed));
            }
            groups.retain(|group| !group.is_empty());
            groups.len() >= min_groups
        }
        Action::ForceMembers { members, .. }
        | Action::Change {
            change: MemberChange::Replace { members, .. },
            ..
        } => {
            renumber_members(members, removed);
            !members.voters.is_empty()
        }
        Action::Drop(id) | Action::Duplicate(id) | Action::Hold(id) | Action::Release(id) => {
            renumber_message(id, removed)
        }
        _ => true,
    }
}

fn renumber_message(id: &mut MessageId, removed: ServerId) -> bool {
    [&mut id.from, &mut id.to].into_iter().all(|end| match end {
        Address::Server(server) => renumber(server, removed),
        Address::Client(_) => true,
    })
}
