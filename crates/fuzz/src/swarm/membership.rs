//! Generates configurations: a cluster's initial members, membership changes, and the members of
//! a forced reconfiguration.

use raftworks_core::{Configuration, Quorums, ServerId};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::external::Capabilities;
use raftworks_sim::host::{NodeInput, NodeReply};
use raftworks_sim::world::to_core_change;
use raftworks_sim::{Action, Host, MemberChange, MemberSettings, Selector};

use super::rng::SwarmRng;

/// Number of random changes to offer to a leader before giving up.
const ATTEMPTS: usize = 12;

#[derive(Clone, Copy)]
enum ChangeKind {
    AddVoter,
    /// Adds a learner, or demotes a voter to one.
    AddLearner,
    Remove,
    Quorums,
    /// Changes to a random set of members by joint consensus.
    Replace,
}

/// The kinds of change, each with its relative frequency.
const CHANGE_KINDS: [(ChangeKind, u64); 5] = [
    (ChangeKind::AddVoter, 3),
    (ChangeKind::AddLearner, 2),
    (ChangeKind::Remove, 2),
    (ChangeKind::Quorums, 1),
    (ChangeKind::Replace, 3),
];

/// Returns an initial configuration, which may leave out some servers as spares.
pub(super) fn initial(rng: &mut SwarmRng, servers: u64) -> MemberSettings {
    let all: Vec<ServerId> = (1..=servers).map(ServerId).collect();
    // The larger of two draws favors configurations with many voters.
    let voter_count = rng.between(1, servers).max(rng.between(1, servers));
    let (voters, spares) = all.split_at(voter_count as usize);
    with_roles(rng, voters.to_vec(), spares)
}

/// Completes a configuration with learners from `spares` and, sometimes, flexible quorums.
fn with_roles(rng: &mut SwarmRng, voters: Vec<ServerId>, spares: &[ServerId]) -> MemberSettings {
    MemberSettings {
        learners: rng.subset(spares, 30),
        quorums: rng.percent(15).then(|| quorums(rng, voters.len())),
        voters,
    }
}

/// Returns valid quorum sizes: any two election quorums intersect, and each intersects every commit
/// quorum.
fn quorums(rng: &mut SwarmRng, voters: usize) -> Quorums {
    let voters = voters as u64;
    let election = rng.between(voters / 2 + 1, voters);
    let smallest = voters + 1 - election;
    let commit = rng.between(smallest, voters);
    Quorums {
        election: election as usize,
        commit: rng.choose([smallest, commit]) as usize,
    }
}

/// Returns a change among `servers` that `leader` accepts now, if it finds one.
///
/// Each candidate is offered to a copy of the leader. The fuzzer therefore has no preconditions of
/// its own, which would hide a bug that makes the core accept too much.
pub(super) fn change(
    rng: &mut SwarmRng,
    world: &ScenarioWorld,
    leader: &Host,
    servers: &[ServerId],
) -> Option<MemberChange> {
    let mut node = leader.node().core().clone();
    let now = leader.clock().local_time(world.now());
    (0..ATTEMPTS).find_map(|_| {
        let change = candidate(rng, leader.node().configuration(), servers)?;
        let target = change.target().map(|target| world.resolve(target));
        let request = to_core_change(&change, &target.unwrap_or_default()).ok()?;
        match node.step(now, NodeInput::ChangeMembership(request)) {
            NodeReply::Refused(_) => None,
            _ => Some(change),
        }
    })
}

/// Returns a supported change that would alter the configuration of an external `leader`.
///
/// Another change may still be in progress, in which case the leader itself must refuse.
pub(super) fn external_change(
    rng: &mut SwarmRng,
    capabilities: Capabilities,
    leader: &Host,
    servers: &[ServerId],
) -> Option<MemberChange> {
    let configuration = leader.node().configuration();
    (0..ATTEMPTS).find_map(|_| {
        let change = candidate(rng, configuration, servers)?;
        let has_effect = match change {
            MemberChange::AddVoter(Selector::Server(id)) => !configuration.is_voter(id),
            MemberChange::Remove(Selector::Server(id)) => configuration.contains(id),
            _ => true,
        };

        let action = Action::Change {
            change: change.clone(),
            by: None,
        };
        if !has_effect || !capabilities.supports(&action) {
            return None;
        }
        Some(change)
    })
}

/// Returns a random change, which the leader may refuse.
pub(super) fn candidate(
    rng: &mut SwarmRng,
    configuration: &Configuration,
    servers: &[ServerId],
) -> Option<MemberChange> {
    let voters = configuration.members()?.voters();
    let id = rng.pick(servers)?;
    // Keep most clusters large enough for their servers to disagree.
    let may_shrink = voters.len() > 2 || !voters.contains(&id) || rng.percent(20);

    let kind = rng.weighted(&CHANGE_KINDS);
    if configuration.is_joint() && rng.percent(50) {
        return Some(MemberChange::Leave);
    }

    let change = match kind {
        ChangeKind::AddVoter => MemberChange::AddVoter(id.into()),
        ChangeKind::AddLearner | ChangeKind::Remove if !may_shrink => return None,
        ChangeKind::AddLearner => MemberChange::AddLearner(id.into()),
        ChangeKind::Remove => MemberChange::Remove(id.into()),
        ChangeKind::Quorums => MemberChange::Quorums(quorums(rng, voters.len())),
        ChangeKind::Replace => {
            let members = replacement(rng, servers);
            if members.build().is_err() {
                return None;
            }
            let stay = rng.percent(25);
            MemberChange::Replace { members, stay }
        }
    };
    Some(change)
}

fn replacement(rng: &mut SwarmRng, servers: &[ServerId]) -> MemberSettings {
    let (voters, spares): (Vec<_>, Vec<_>) = servers.iter().partition(|_| rng.percent(60));
    // A configuration needs a voter, so the spares take that role.
    if voters.is_empty() {
        return with_roles(rng, spares, &[]);
    }
    with_roles(rng, voters, &spares)
}

/// Chooses the survivors of a permanent loss of quorum, or returns `None` if the documented
/// procedure does not apply.
///
/// The operator forces the new configuration on the server `chosen`, which is one of the survivors.
/// The survivors form no quorum of any configuration in use. A survivor may have entries that
/// `chosen` lacks, but none that it knows to be committed, because nothing can undo those.
pub(super) fn survivors(
    rng: &mut SwarmRng,
    world: &ScenarioWorld,
    chosen: ServerId,
) -> Option<Vec<ServerId>> {
    let chosen = world.host(chosen)?;
    let active = world.active_configurations();
    let lack_quorum = |servers: &[ServerId]| {
        active.iter().all(|members| {
            let voters = members.voters().iter().filter(|id| servers.contains(id));
            voters.count() < members.quorums().election.min(members.quorums().commit)
        })
    };
    let can_lead = |host: &Host| host.node().config().campaigns;
    let can_follow = |host: &Host| {
        let commit = host.node().commit_index();
        let term = host.node().log().term_at(commit);
        commit <= chosen.node().commit_index() || chosen.node().log().term_at(commit) == term
    };

    let mut survivors = vec![chosen.id()];
    if !can_lead(chosen) || !chosen.node().may_campaign() || !lack_quorum(&survivors) {
        return None;
    }

    for host in world.hosts() {
        if host.id() != chosen.id() && can_lead(host) && can_follow(host) && rng.percent(70) {
            survivors.push(host.id());
            if !lack_quorum(&survivors) {
                survivors.pop();
            }
        }
    }
    survivors.sort_unstable();
    Some(survivors)
}
