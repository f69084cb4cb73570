//! The oracles for the health check before an action. They perform the action on a copy of the
//! cluster, and count the servers, links and entries that result.

use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::health_check::{HealthNote, QuorumKind, health_check};
use raftworks_sim::{
    Action, Configuration, DiskState, EventKind, Host, Index, Link, Members, ServerId,
};

use super::Tally;
use super::fork::leaders;
use super::status::available_voters;

pub(crate) fn check(world: &ScenarioWorld, actions: &[Action], tally: &mut Tally) {
    let Some(note) = health_check(world, actions) else {
        return check_silence(world, actions, tally);
    };

    let is_true = match note {
        HealthNote::LeavesNo(kind) => {
            // The note describes the action's effect, so it says nothing about a refused action.
            let Some(after) = perform(world, actions) else {
                return;
            };
            has_no_quorum(world, &after, kind)
        }
        HealthNote::LeaderLosesQuorum(leader) => {
            let Some(after) = perform(world, actions) else {
                return;
            };
            leader_has_quorum(world, leader) && !leader_has_quorum(&after, leader)
        }
        HealthNote::Behind { server, entries } => lacks_entries(world, server, entries),
        HealthNote::OthersKeepQuorum => others_have_quorum(world, actions),
    };
    tally.check(&format_args!("{note:?} for {actions:?}"), is_true);
}

/// Checks that stopping followers without a note leaves the only leader its quorum.
fn check_silence(world: &ScenarioWorld, actions: &[Action], tally: &mut Tally) {
    if let [Action::Crash(_) | Action::Pause(_)] = actions
        && let [leader] = leaders(world)[..]
        && leader_has_quorum(world, leader)
        && let Some(after) = perform(world, actions)
        && leaders(&after) == [leader]
    {
        tally.check(
            &format_args!("NoNote for {actions:?}"),
            leader_has_quorum(&after, leader),
        );
    }
}

fn leader_has_quorum(world: &ScenarioWorld, leader: ServerId) -> bool {
    let available = available_voters(world, leader);
    let configuration = world.host(leader).unwrap().node().configuration();
    configuration
        .missing(|id| available.contains(&id))
        .is_empty()
}

/// Returns a copy of `world` just after `actions`, or `None` if one of them is skipped.
fn perform(world: &ScenarioWorld, actions: &[Action]) -> Option<ScenarioWorld> {
    let mut after = world.clone();
    for action in actions {
        let event = after.act(world.now(), action.clone());
        if !matches!(event.kind, EventKind::Acted { skipped: None, .. }) {
            return None;
        }
    }
    Some(after)
}

/// Returns whether the configuration in use has no quorum of this kind.
fn has_no_quorum(before: &ScenarioWorld, after: &ScenarioWorld, kind: QuorumKind) -> bool {
    // A paused leader cannot replicate its configuration, so it counts as little as a crashed one.
    let leaders = leaders(after).into_iter().filter_map(|id| after.host(id));
    if let Some(leader) = leaders.max_by_key(|host| host.node().term()) {
        return !has_quorum(after, leader.node().configuration(), kind, &[]);
    }

    // Without a leader, the configuration is certain only if all servers agree on it, and no wiped
    // disk has brought back an earlier one.
    let mut configurations = before
        .hosts()
        .iter()
        .chain(after.hosts())
        .map(|host| host.node().configuration());
    let first = configurations.next().unwrap();
    let is_certain = configurations.all(|other| other == first);
    !is_certain || !has_quorum(after, first, kind, &[])
}

/// Returns whether a voter or leader is connected to a quorum, not counting the servers `without`.
fn has_quorum(
    world: &ScenarioWorld,
    configuration: &Configuration,
    kind: QuorumKind,
    without: &[ServerId],
) -> bool {
    let works = |id: ServerId| {
        let host = world.host(id).unwrap();
        let has_disk = match host.disk().state() {
            DiskState::Stuck => false,
            // A pending write waits for space, and blocks the vote behind it.
            DiskState::Full => kind == QuorumKind::Election && host.disk().pending().count() == 0,
            DiskState::Healthy | DiskState::Failing => true,
        };
        host.is_running() && has_disk && !without.contains(&id)
    };
    let delivers = |from, to| world.link(from, to).is_none_or(is_usable);
    let is_enough = |center: ServerId, members: &Members| {
        let counts =
            |id: &&ServerId| works(**id) && delivers(center, **id) && delivers(**id, center);
        let needed = match kind {
            QuorumKind::Majority | QuorumKind::JointMajority => members.voters().len() / 2 + 1,
            QuorumKind::Commit => members.quorums().commit,
            QuorumKind::Election => members.quorums().election,
        };
        members.voters().iter().filter(counts).count() >= needed
    };

    world.hosts().iter().any(|host| {
        let center = host.id();
        let may_lead = configuration.is_voter(center) || host.is_leader();
        let has_new = configuration
            .members()
            .is_some_and(|new| is_enough(center, new));
        let has_old = configuration
            .outgoing()
            .is_none_or(|old| is_enough(center, old));
        may_lead && works(center) && has_new && has_old
    })
}

fn is_usable(link: &Link) -> bool {
    let loses_all = link.settings.loss_ppm.max(link.settings.corrupt_ppm) >= 1_000_000;
    let is_never_up = link.flaps.is_some_and(|(cycle, _)| cycle.up_ppm == 0);
    !(link.cut || link.clogged || loses_all || is_never_up)
}

/// Compares the log of `server`, entry by entry, with the logs that have the highest commit index.
fn lacks_entries(world: &ScenarioWorld, server: ServerId, entries: u64) -> bool {
    // Logs that have violated Log Matching have no common prefix to count from.
    if !world.violations().is_empty() {
        return true;
    }

    let known = |host: &Host| host.committed().max(host.node().log().base().index);
    let committed = world.hosts().iter().map(known).max().unwrap();
    let log = world.host(server).unwrap().node().log();

    world
        .hosts()
        .iter()
        .filter(|host| known(host) == committed)
        .any(|reference| {
            let other = reference.node().log();
            let is_missing = |index: &Index| match (log.term_at(*index), other.term_at(*index)) {
                (Some(ours), Some(theirs)) => ours != theirs,
                _ => *index > log.last().index,
            };
            let first_missing = (1..=committed.0).map(Index).find(is_missing);
            first_missing.is_some_and(|first| committed.0 - first.0 + 1 == entries)
        })
}

fn others_have_quorum(world: &ScenarioWorld, actions: &[Action]) -> bool {
    let [Action::ForceMembers { members, .. }] = actions else {
        return false;
    };
    world
        .hosts()
        .iter()
        .map(|host| host.node().configuration())
        .any(|configuration| has_quorum(world, configuration, QuorumKind::Commit, &members.voters))
}
