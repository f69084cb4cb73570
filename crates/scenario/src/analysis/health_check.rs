//! Checks the cluster's health before an action, by counting voters and log entries.
//!
//! The check simulates nothing. It takes the servers and links that work now, subtracts those that
//! the action would disable, and compares the rest with the quorum sizes.
//!
//! ```
//! use std::sync::Arc;
//!
//! use raftworks_scenario::analysis::health_check::{HealthNote, QuorumKind, health_check};
//! use raftworks_scenario::parse_action;
//! use raftworks_scenario::{Run, Scenario};
//! use raftworks_sim::Time;
//!
//! let scenario = Scenario::parse("servers 3\nat 1s crash 3\n").unwrap();
//! let mut run = Run::new(Arc::new(scenario), 1);
//! run.seek_time(Time(2_000_000));
//!
//! let note = health_check(run.world(), &[parse_action("crash 2").unwrap()]);
//! assert_eq!(note, Some(HealthNote::LeavesNo(QuorumKind::Majority)));
//! ```

use std::collections::BinaryHeap;

use raftworks_core::{Configuration, Index, Leave, Members, Quorums, ServerId};
use raftworks_sim::rng::MILLION;
use raftworks_sim::world::availability::{Contribution, QuorumAnalysis};
use raftworks_sim::{Action, DiskFault, Fault, Host, MemberChange};

use super::replicas::{first_conflict, known_committed};
use crate::ScenarioWorld;
use crate::leadership::{acting_leader, can_follow};

/// The smallest lag that is worth a note. Under load, healthy followers lack a few entries too.
const MIN_LAG_ENTRIES: u64 = 10;

/// A fact that an operator should know before performing an action.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HealthNote {
    /// The working, connected voters form a quorum of this kind now, but not after the action.
    LeavesNo(QuorumKind),
    /// A commit quorum is [available](crate::leadership::is_available) to this leader now, and none
    /// is after the action. The voters that no longer hear from it are too few to elect another.
    LeaderLosesQuorum(ServerId),
    /// The action relies on a server that lacks committed entries.
    Behind {
        /// The new voter, the new leader, or a voter that the remaining quorum needs.
        server: ServerId,
        /// Number of committed entries that it lacks.
        entries: u64,
    },
    /// The servers that a forced reconfiguration leaves out are a quorum of their own.
    OthersKeepQuorum,
}

/// The kind of quorum that an action leaves the cluster without.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum QuorumKind {
    /// A majority of the voters.
    Majority,
    /// Majorities of both the old and the new voters (§6).
    JointMajority,
    /// A commit quorum that is not known to be a majority, because the quorum sizes are flexible.
    Commit,
    /// An election quorum of a flexible size. A commit quorum may remain.
    Election,
}

/// Returns the most important note about performing `actions` now.
///
/// Returns `None` if there is nothing to note, or if the effect of an action is not a matter of
/// counting, such as that of a slow link. The absence of a note therefore promises nothing.
pub fn health_check(world: &ScenarioWorld, actions: &[Action]) -> Option<HealthNote> {
    // Other implementations need not report their configurations and logs.
    if world.capabilities().is_some() {
        return None;
    }

    if let [action @ Action::ForceMembers { members, .. }] = actions {
        let server = target_of(world, action)?;
        let ids = [&members.voters[..], &members.learners].concat();
        return check_forced(world, server, &ids);
    }

    let before = Voters::new(world);
    let mut after = before.clone();
    for action in without_disk_reset(actions) {
        after.subtract(action)?;
    }

    check_quorums(&before, &after).or_else(|| check_lag(actions, &before, &after))
}

fn check_quorums(before: &Voters<'_>, after: &Voters<'_>) -> Option<HealthNote> {
    for contribution in [Contribution::Store, Contribution::Vote] {
        if before.has_quorum(contribution) && !after.has_quorum(contribution) {
            return Some(HealthNote::LeavesNo(after.quorum_kind(contribution)));
        }
    }

    let leader = acting_leader(before.world)?;
    if before.is_quorum_available(leader)
        && !after.is_quorum_available(leader)
        && !after.can_fail_over(leader)
    {
        return Some(HealthNote::LeaderLosesQuorum(leader.id()));
    }
    None
}

fn check_lag(actions: &[Action], before: &Voters<'_>, after: &Voters<'_>) -> Option<HealthNote> {
    let world = before.world;
    let server = match actions {
        [
            action @ (Action::Transfer { .. }
            | Action::Change {
                change: MemberChange::AddVoter(_),
                ..
            }),
        ] => target_of(world, action)?,
        _ => slowest_needed_voter(before, after)?,
    };

    let entries = entries_behind(world, server);
    if entries < MIN_LAG_ENTRIES {
        return None;
    }
    Some(HealthNote::Behind { server, entries })
}

/// Skips a disk repair that only makes way for another fault of the same disk.
/// [`Voters::subtract`] gives up on a repair, which would prevent any note.
fn without_disk_reset(actions: &[Action]) -> &[Action] {
    match actions {
        [
            Action::Fault(Fault::Disk {
                target: repaired,
                fault: DiskFault::Healthy,
            }),
            Action::Fault(Fault::Disk { target, .. }),
        ] if repaired == target => &actions[1..],
        _ => actions,
    }
}

/// Returns the slowest voter that a commit quorum needs after an action.
fn slowest_needed_voter(before: &Voters<'_>, after: &Voters<'_>) -> Option<ServerId> {
    // If the quorum depends on a lagging voter already, the action is not the reason.
    if before.lag_of_quorum()?.entries >= MIN_LAG_ENTRIES {
        return None;
    }
    Some(after.lag_of_quorum()?.server)
}

/// Checks a forced reconfiguration to `members`, which continues from the log of `server`.
fn check_forced(
    world: &ScenarioWorld,
    server: ServerId,
    members: &[ServerId],
) -> Option<HealthNote> {
    // No leader will send these entries, so even one matters.
    let entries = entries_behind(world, server);
    if entries > 0 {
        return Some(HealthNote::Behind { server, entries });
    }

    let mut others = Voters::new(world);
    others.stopped.extend(members);
    if others.has_quorum(Contribution::Store) {
        return Some(HealthNote::OthersKeepQuorum);
    }
    None
}

/// Returns the server that `action` acts on, if there is exactly one.
fn target_of(world: &ScenarioWorld, action: &Action) -> Option<ServerId> {
    match world.resolve_action(action).ok()?.first()?[..] {
        [server] => Some(server),
        _ => None,
    }
}

/// Returns the number of committed entries that the log of server `id` lacks.
fn entries_behind(world: &ScenarioWorld, id: ServerId) -> u64 {
    let Some(host) = world.host(id) else {
        return 0;
    };
    let Some(reference) = world
        .hosts()
        .iter()
        .max_by_key(|host| known_committed(host))
    else {
        return 0;
    };

    // An entry of another term at the same index is a different entry (§5.3).
    let matching = match first_conflict(world, reference, host) {
        Some(conflict) => conflict.0.saturating_sub(1),
        None => host.node().log().last().index.0,
    };
    known_committed(reference).0.saturating_sub(matching)
}

/// The configurations in use, and the servers and links that some actions take away from them.
#[derive(Clone)]
struct Voters<'a> {
    world: &'a ScenarioWorld,
    /// The configurations that may take effect. There are several while a membership change is
    /// uncommitted, because any of them can prevail.
    configurations: Vec<Configuration>,
    /// The leader that an action asks for a membership change, and its next configuration.
    change: Option<(ServerId, Configuration)>,
    /// The servers that are counted as neither voting nor storing entries.
    stopped: Vec<ServerId>,
    full_disks: Vec<ServerId>,
    /// The links that the actions cut or restore. The last entry for a link counts.
    links: Vec<LinkState>,
}

#[derive(Clone, Copy)]
struct LinkState {
    from: ServerId,
    to: ServerId,
    delivers: bool,
}

/// The number of committed entries that a server lacks. The field order sorts by that number.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Lag {
    entries: u64,
    server: ServerId,
}

impl<'a> Voters<'a> {
    fn new(world: &'a ScenarioWorld) -> Voters<'a> {
        let mut last_committed = Index::ZERO;
        for host in world.hosts() {
            if host.node().configuration_index() <= known_committed(host) {
                last_committed = last_committed.max(host.node().configuration_index());
            }
        }

        // A configuration that a committed one has replaced still counts if a leader uses it.
        let mut configurations = Vec::new();
        for host in world.hosts() {
            let configuration = host.node().configuration();
            let is_current =
                host.is_leader() || host.node().configuration_index() >= last_committed;
            let has_members = configuration.members().is_some();
            if is_current && has_members && !configurations.contains(configuration) {
                configurations.push(configuration.clone());
            }
        }

        Voters {
            world,
            configurations,
            change: None,
            stopped: Vec::new(),
            full_disks: Vec::new(),
            links: Vec::new(),
        }
    }

    /// Subtracts the servers and links that `action` disables, or adopts its membership change.
    /// Returns `None` if the action is not possible, or has an effect that this model lacks.
    fn subtract(&mut self, action: &Action) -> Option<()> {
        // The first group holds the action's targets, or the senders of a link. The second holds
        // the receivers of a link, or the server that is asked for a membership change.
        let groups = self.world.resolve_action(action).ok()?;
        let first = groups.first()?;
        match action {
            Action::Crash(_)
            | Action::Pause(_)
            | Action::Wipe(_)
            | Action::Fault(
                Fault::Crash { .. }
                | Fault::Disk {
                    fault: DiskFault::Stuck,
                    ..
                },
            ) => self.stopped.extend(first),
            Action::Fault(Fault::Disk {
                fault: DiskFault::Full,
                ..
            }) => self.full_disks.extend(first),
            Action::Cut { .. } | Action::Fault(Fault::Clog { .. }) => {
                self.cut_links(first, groups.get(1)?);
            }
            Action::SetLink { change, .. } if change.loss_ppm == Some(MILLION) => {
                self.cut_links(first, groups.get(1)?);
            }
            Action::Partition(..) => self.partition(&groups),
            Action::Change { change, .. } => {
                let leader = self.world.host(*groups.get(1)?.first()?)?;
                let target = first.first().copied();
                let next = next_configuration(leader.node().configuration(), change, target)?;
                self.change = Some((leader.id(), next.clone()));
                self.configurations = vec![next];
            }
            // A transfer disables nothing. Only the lag of its target matters.
            Action::Transfer { .. } => {}
            _ => return None,
        }
        Some(())
    }

    fn cut_links(&mut self, senders: &[ServerId], receivers: &[ServerId]) {
        for &from in senders {
            for &to in receivers {
                self.links.push(LinkState {
                    from,
                    to,
                    delivers: false,
                });
            }
        }
    }

    fn partition(&mut self, groups: &[Vec<ServerId>]) {
        if let [isolated] = groups {
            let mut others: Vec<ServerId> = self.world.hosts().iter().map(Host::id).collect();
            others.retain(|id| !isolated.contains(id));
            // A quorum needs both directions of a link, so it is enough to subtract one.
            return self.cut_links(isolated, &others);
        }

        // A server that is listed twice belongs to its first group.
        let group_of = |id: &ServerId| groups.iter().position(|group| group.contains(id));
        let servers = groups.concat();
        for &from in &servers {
            for &to in &servers {
                let delivers = group_of(&from) == group_of(&to);
                self.links.push(LinkState { from, to, delivers });
            }
        }
    }

    fn works(&self, id: ServerId, contribution: Contribution) -> bool {
        if self.stopped.contains(&id) {
            return false;
        }
        // A server with a full disk can still vote.
        if contribution == Contribution::Store && self.full_disks.contains(&id) {
            return false;
        }
        QuorumAnalysis::new(self.world).can_contribute(id, id, contribution)
    }

    fn delivers(&self, from: ServerId, to: ServerId) -> bool {
        if from == to {
            return true;
        }
        let changed = self
            .links
            .iter()
            .rfind(|link| link.from == from && link.to == to);
        match changed {
            Some(link) => link.delivers,
            None => QuorumAnalysis::new(self.world).can_reach(from, to),
        }
    }

    fn are_connected(&self, one: ServerId, other: ServerId) -> bool {
        self.delivers(one, other) && self.delivers(other, one)
    }

    /// Returns whether a voter or leader works, and is connected to a quorum of working voters.
    fn has_quorum(&self, contribution: Contribution) -> bool {
        self.configurations.iter().any(|configuration| {
            self.world
                .hosts()
                .iter()
                .any(|center| self.has_quorum_around(center, configuration, contribution))
        })
    }

    fn has_quorum_around(
        &self,
        center: &Host,
        configuration: &Configuration,
        contribution: Contribution,
    ) -> bool {
        // A leader that is being removed still commits entries (dissertation §4.2.2).
        let may_lead = configuration.is_voter(center.id()) || center.is_leader();
        if !may_lead || !self.works(center.id(), contribution) {
            return false;
        }

        let counts =
            |voter| self.works(voter, contribution) && self.are_connected(center.id(), voter);
        match contribution {
            Contribution::Store => configuration.missing(counts).is_empty(),
            Contribution::Vote => configuration.is_quorum(counts),
        }
    }

    fn configuration_of<'b>(&'b self, leader: &'b Host) -> &'b Configuration {
        match &self.change {
            Some((id, next)) if *id == leader.id() => next,
            _ => leader.node().configuration(),
        }
    }

    /// Returns whether the voters that are available to `leader` are a commit quorum.
    fn is_quorum_available(&self, leader: &Host) -> bool {
        let missing = self.configuration_of(leader).missing(|voter| {
            self.works(voter, Contribution::Store)
                && self.are_connected(leader.id(), voter)
                && can_follow(self.world, leader, voter)
        });
        missing.is_empty()
    }

    /// Returns whether `leader` has stopped, or an election quorum no longer gets its heartbeats.
    fn can_fail_over(&self, leader: &Host) -> bool {
        self.stopped.contains(&leader.id())
            || self.configuration_of(leader).is_quorum(|voter| {
                self.works(voter, Contribution::Vote) && !self.delivers(leader.id(), voter)
            })
    }

    /// Returns the lag of the voter that is furthest behind in the most up-to-date commit quorum,
    /// or `None` if there is no commit quorum.
    fn lag_of_quorum(&self) -> Option<Lag> {
        if !self.has_quorum(Contribution::Store) {
            return None;
        }

        let mut lags: BinaryHeap<_> = self
            .world
            .hosts()
            .iter()
            .map(|host| Lag {
                entries: entries_behind(self.world, host.id()),
                server: host.id(),
            })
            .collect();

        // Subtract the servers that are furthest behind, until one is needed.
        let mut remaining = self.clone();
        while let Some(lag) = lags.pop() {
            remaining.stopped.push(lag.server);
            if !remaining.has_quorum(Contribution::Store) {
                return Some(lag);
            }
        }
        None
    }

    fn quorum_kind(&self, contribution: Contribution) -> QuorumKind {
        if self.configurations.iter().any(has_flexible_quorums) {
            return match contribution {
                Contribution::Store => QuorumKind::Commit,
                Contribution::Vote => QuorumKind::Election,
            };
        }

        if self.configurations.iter().any(Configuration::is_joint) {
            QuorumKind::JointMajority
        } else {
            QuorumKind::Majority
        }
    }
}

/// Returns whether the old or the new voters of `configuration` use quorums other than majorities.
fn has_flexible_quorums(configuration: &Configuration) -> bool {
    let is_flexible =
        |members: &Members| members.quorums() != Quorums::majority(members.voters().len());
    configuration.members().is_some_and(is_flexible)
        || configuration.outgoing().is_some_and(is_flexible)
}

/// Returns the voters and quorum sizes that `change` of server `target` would put into effect.
fn next_configuration(
    current: &Configuration,
    change: &MemberChange,
    target: Option<ServerId>,
) -> Option<Configuration> {
    let members = current.members()?.clone();
    // The leader refuses other changes until it has left the joint configuration.
    if current.is_joint() && *change != MemberChange::Leave {
        return None;
    }

    let mut voters = members.voters().to_vec();
    voters.retain(|id| Some(*id) != target);
    match change {
        MemberChange::Replace { members: next, .. } => {
            let next = next.build().ok()?;
            Some(Configuration::joint(members, next, Leave::Automatic))
        }
        MemberChange::Quorums(quorums) => Some(members.with_quorums(*quorums).ok()?.into()),
        // A single-server change resets flexible quorums to majorities.
        MemberChange::AddVoter(_) => {
            voters.push(target?);
            Configuration::new(voters).ok()
        }
        MemberChange::AddLearner(_) | MemberChange::Remove(_) => Configuration::new(voters).ok(),
        MemberChange::Leave => Some(members.into()),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raftworks_sim::Time;

    use super::*;
    use crate::{Run, Scenario, parse_action};

    const NO_MAJORITY: Option<HealthNote> = Some(HealthNote::LeavesNo(QuorumKind::Majority));

    /// Checks `action` at 2 s of a scenario in which server 1 leads. `;` separates the lines.
    fn note(scenario: &str, action: &str) -> Option<HealthNote> {
        let text = format!("{}\nat 10ms timeout 1\n", scenario.replace("; ", "\n"));
        let mut run = Run::new(Arc::new(Scenario::parse(&text).unwrap()), 1);
        run.seek_time(Time(2_000_000));
        health_check(run.world(), &[parse_action(action).unwrap()])
    }

    #[test]
    fn notes_the_action_that_takes_the_last_majority() {
        assert_eq!(note("servers 5", "crash leader"), None);
        assert_eq!(note("servers 5; at 1s crash 4 5", "crash 1"), NO_MAJORITY);
        assert_eq!(note("servers 5; at 1s pause 2 3", "isolate 1"), NO_MAJORITY);
        assert_eq!(note("servers 3; at 1s isolate 3", "pause 2"), NO_MAJORITY);
        assert_eq!(note("servers 3; at 1s crash 3", "remove 2"), NO_MAJORITY);
        assert_eq!(note("servers 3; at 1s crash 3", "remove 3"), None);
        assert_eq!(note("servers 3; at 1s crash 2 3", "crash 1"), None);
    }

    #[test]
    fn partition_is_noted_only_if_no_side_has_a_majority() {
        assert_eq!(note("servers 5", "partition 1 2 | rest"), None);
        assert_eq!(note("servers 4", "partition 1 2 | rest"), NO_MAJORITY);
        // The new partition reconnects server 3.
        let isolated = "servers 3; at 1s isolate 3";
        assert_eq!(note(isolated, "partition 1 | rest"), None);
    }

    #[test]
    fn counts_the_voters_that_are_available_to_the_leader() {
        let loses_quorum = Some(HealthNote::LeaderLosesQuorum(ServerId(1)));
        let wiped = "servers 5; at 1s wipe 3; then restart 3; then crash 4";
        for action in ["crash 5", "pause 2", "isolate 5", "disk 2 full", "remove 5"] {
            assert_eq!(note(wiped, action), loses_quorum, "{action}");
        }
        // A new leader counts server 3 again.
        for action in ["crash 3", "crash 1", "isolate 1"] {
            assert_eq!(note(wiped, action), None, "{action}");
        }
        let unheard = "servers 5; at 1s cut 3 -> 1; then crash 4";
        assert_eq!(note(unheard, "crash 5"), loses_quorum);
    }

    #[test]
    fn learners_do_not_count() {
        let cluster = "servers 5; members 1 2 3 learners 4 5; at 1s crash 3";
        assert_eq!(note(cluster, "crash 4 5"), None);
        assert_eq!(note(cluster, "crash 2"), NO_MAJORITY);
    }

    #[test]
    fn names_flexible_and_joint_quorums() {
        let lost = |kind| Some(HealthNote::LeavesNo(kind));
        let flexible = "servers 5; members 1 2 3 4 5 quorums 4 2";
        assert_eq!(note(flexible, "crash 5"), None);
        assert_eq!(note(flexible, "crash 4 5"), lost(QuorumKind::Election));
        assert_eq!(note(flexible, "crash 2 3 4 5"), lost(QuorumKind::Commit));
        let joint = "servers 5; members 1 2 3; option catch-up off; at 1s reconfigure 1 4 5 stay";
        assert_eq!(note(joint, "crash 2 4"), None);
        assert_eq!(note(joint, "crash 4 5"), lost(QuorumKind::JointMajority));
    }

    #[test]
    fn notes_a_lagging_server_that_the_action_relies_on() {
        let lagging = "servers 3; client pause 20ms; at 500ms disk 3 latency 1min; \
                       at 500ms set 1 -> 3 latency 1min; option pre-vote on";
        for action in ["crash 2", "transfer 3", "force members 3 on 3"] {
            let Some(HealthNote::Behind { server, entries }) = note(lagging, action) else {
                panic!("no note for {action}");
            };
            assert!(server == ServerId(3) && entries >= MIN_LAG_ENTRIES);
        }
        assert_eq!(note(lagging, "crash 3"), None);
    }

    #[test]
    fn notes_a_forced_reconfiguration_that_leaves_a_second_quorum() {
        let force = "force members 1 on 1";
        assert_eq!(note("servers 5", force), Some(HealthNote::OthersKeepQuorum));
        assert_eq!(note("servers 5; at 1s crash 2 3 4 5", force), None);
    }
}
