//! Tries to simplify a failing scenario by removing one server. The steps that refer to that server
//! are dropped, and the servers with higher IDs are renumbered.

use raftworks_core::ServerId;
use raftworks_scenario::{Directive, Scenario, ScenarioStep, Schedule};
use raftworks_sim::{
    Action, Address, Attack, ClusterSettings, Fault, MemberChange, MemberSettings, MessageId,
    Selector, Setting, Topology,
};

use super::passes::PassResult;
use super::target_failure::FailurePoint;

/// Number of seeds tried per removal. Random values are keyed by server ID, so removing a server
/// changes the timing of the run, and the failure may need another seed.
const SEEDS_PER_REMOVAL: usize = 4;

/// Proposes removing each server, starting with the last, which needs no renumbering.
pub(super) fn remove_server(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    let servers = best.cluster.servers;
    let from_last = (cursor / SEEDS_PER_REMOVAL) as u64;
    let attempt = (cursor % SEEDS_PER_REMOVAL) as u64;
    if from_last >= servers || servers < 2 {
        return PassResult::Exhausted;
    }

    let removed = ServerId(servers - from_last);
    PassResult::change(best, |scenario| {
        if attempt > 0 {
            scenario.seed = attempt;
        }
        remove_from_cluster(&mut scenario.cluster, removed);
        scenario
            .server_labels
            .retain_mut(|(id, _)| renumber(id, removed));
        scenario.links.retain_mut(|link| {
            renumber_selector(&mut link.from, removed) && renumber_selector(&mut link.to, removed)
        });
        scenario
            .steps
            .retain_mut(|step| renumber_step(step, removed));
    })
}

fn remove_from_cluster(cluster: &mut ClusterSettings, removed: ServerId) {
    cluster.servers -= 1;
    cluster
        .logs
        .retain_mut(|log| renumber(&mut log.server, removed));
    cluster
        .options
        .overrides
        .retain_mut(|(id, _)| renumber(id, removed));
    for client in &mut cluster.clients {
        client.colocated_with.take_if(|id| !renumber(id, removed));
    }
    if let Some(members) = &mut cluster.members {
        renumber_members(members, removed);
    }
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
    for list in [&mut members.voters, &mut members.learners] {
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

/// Renumbers the servers in `step` and returns whether to keep it.
fn renumber_step(step: &mut ScenarioStep, removed: ServerId) -> bool {
    if let Schedule::On(trigger) = &mut step.when
        && let Some(selector) = &mut trigger.at
        && !renumber_selector(selector, removed)
    {
        return false;
    }

    match &mut step.directive {
        Directive::Act(action) | Directive::Invite(action) => renumber_action(action, removed),
        Directive::Name { target, .. } => renumber_selector(target, removed),
        _ => true,
    }
}

/// Renumbers the servers in `action` and returns whether to keep it.
fn renumber_action(action: &mut Action, removed: ServerId) -> bool {
    for selector in action.selectors_mut().into_iter().flatten() {
        if !renumber_selector(selector, removed) {
            return false;
        }
    }

    match action {
        Action::Partition(groups, _) => {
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
        }
        | Action::Attack(Attack::ForgeChange(MemberChange::Replace { members, .. })) => {
            renumber_members(members, removed);
            !members.voters.is_empty()
        }
        Action::Switch(Setting::Override(id, _)) => renumber(id, removed),
        Action::Fault(fault) => renumber_fault(fault, removed),
        Action::Attack(attack) => renumber_attack(attack, removed),
        Action::Drop(id) | Action::Duplicate(id) | Action::Hold(id) | Action::Release(id) => {
            renumber_message(id, removed)
        }
        _ => true,
    }
}

fn renumber_fault(fault: &mut Fault, removed: ServerId) -> bool {
    let keep = |selector| renumber_selector(selector, removed);
    match fault {
        Fault::Clog { from, to } | Fault::Unclog { from, to } | Fault::Flap { from, to, .. } => {
            keep(from) && keep(to)
        }
        Fault::Shape(Topology::Bridge(target))
        | Fault::Crash { target, .. }
        | Fault::Slow { target, .. }
        | Fault::PauseApply(target)
        | Fault::ResumeApply(target)
        | Fault::Stall(target, _)
        | Fault::Backup(target)
        | Fault::RollBack(target)
        | Fault::Disk { target, .. }
        | Fault::Clock { target, .. } => keep(target),
        Fault::Delay(id, _) | Fault::Deliver(id) => renumber_message(id, removed),
        Fault::Shape(Topology::Ring | Topology::Chain) => true,
    }
}

fn renumber_attack(attack: &mut Attack, removed: ServerId) -> bool {
    let keep = |selector| renumber_selector(selector, removed);
    match attack {
        Attack::Tap { from, to } => keep(from) && keep(to),
        Attack::Replay(message)
        | Attack::Alter { message, .. }
        | Attack::Forge { message, .. }
        | Attack::Hold(message)
        | Attack::Release(message) => keep(&mut message.from) && keep(&mut message.to),
        Attack::Redirect { message, to } => {
            keep(&mut message.from) && keep(&mut message.to) && keep(to)
        }
        Attack::StealKeys(target)
        | Attack::ForgeChange(
            MemberChange::AddVoter(target)
            | MemberChange::AddLearner(target)
            | MemberChange::Remove(target),
        ) => keep(target),
        Attack::ForgeChange(_) | Attack::RenewKeys => true,
    }
}

fn renumber_message(id: &mut MessageId, removed: ServerId) -> bool {
    [&mut id.from, &mut id.to].into_iter().all(|end| match end {
        Address::Server(server) => renumber(server, removed),
        Address::Client(_) => true,
    })
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;

    use super::*;

    #[test]
    fn faults_attacks_and_switches_follow_the_renumbering() {
        let without_2 = |text: &str| {
            let mut action = parse_action(text).expect(text);
            renumber_action(&mut action, ServerId(2)).then_some(action)
        };
        for template in [
            "clog 1 -> N",
            "flap N -> 1 every 200ms up 60%",
            "bridge N",
            "crash N torn",
            "slow N 5ms",
            "disk N stuck",
            "clock N rate 101%",
            "deliver append 1 from 1 to N in term 1",
            "switch server N campaign off",
            "tap 1 -> N",
            "replay append from 1 to N",
            "forge remove N",
            "steal-keys N",
        ] {
            let naming = |id| template.replace('N', id);
            let expected = parse_action(&naming("2")).expect(template);
            assert_eq!(without_2(&naming("3")), Some(expected), "{template}");
            assert_eq!(without_2(&naming("2")), None, "{template}");
        }
    }
}
