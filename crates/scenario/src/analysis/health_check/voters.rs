//! Models which voters work and which can reach each other, for the health check.

use std::collections::BinaryHeap;

use raftworks_core::{Configuration, Leave, Members, Quorums, ServerId};
use raftworks_sim::rng::MILLION;
use raftworks_sim::world::availability::{Contribution, QuorumAnalysis};
use raftworks_sim::{Action, DiskFault, Fault, Host, MemberChange};

use super::{MIN_LAG_ENTRIES, QuorumKind};
use crate::ScenarioWorld;
use crate::analysis::replicas::{first_conflict, known_committed};

/// A cluster, and the servers and links that some actions take away from it.
#[derive(Clone)]
pub(super) struct Voters<'a> {
    pub(super) world: &'a ScenarioWorld,
    analysis: QuorumAnalysis<'a>,
    /// The leader that an action asks for a membership change, and its next configuration.
    change: Option<(ServerId, Configuration)>,
    /// The servers that neither lead, vote nor store entries.
    pub(super) stopped: Vec<ServerId>,
    /// The servers that neither vote nor store entries. Unlike a stopped leader, a leader among them
    /// may still replicate its configuration, so that configuration counts.
    stuck_disks: Vec<ServerId>,
    /// The servers that vote, but store no entries.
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
    pub(super) fn new(world: &'a ScenarioWorld) -> Voters<'a> {
        Voters {
            world,
            analysis: QuorumAnalysis::new(world),
            change: None,
            stopped: Vec::new(),
            stuck_disks: Vec::new(),
            full_disks: Vec::new(),
            links: Vec::new(),
        }
    }

    /// Subtracts the servers and links that `action` disables, or adopts its membership change.
    /// Returns `None` if the action is not possible, or has an effect that this model lacks.
    pub(super) fn subtract(&mut self, action: &Action) -> Option<()> {
        // For a link, the groups are its senders and its receivers. For a membership change, they
        // are its target and the server that is asked.
        let groups = self.world.resolve_action(action).ok()?;
        let targets = groups.first()?;
        match action {
            Action::Crash(_)
            | Action::Pause(_)
            | Action::Wipe(_)
            | Action::Fault(Fault::Crash { .. }) => self.stopped.extend(targets),
            Action::Fault(Fault::Disk {
                fault: DiskFault::Stuck,
                ..
            }) => self.stuck_disks.extend(targets),
            Action::Fault(Fault::Disk {
                fault: DiskFault::Full,
                ..
            }) => self.full_disks.extend(targets),
            Action::Cut { .. } | Action::Fault(Fault::Clog { .. }) => {
                self.cut_links(targets, groups.get(1)?);
            }
            Action::SetLink { change, .. } if change.loss_ppm == Some(MILLION) => {
                self.cut_links(targets, groups.get(1)?);
            }
            Action::Partition(..) => self.partition(&groups),
            Action::Change { change, .. } => {
                let leader = self.world.host(*groups.get(1)?.first()?)?;
                let target = targets.first().copied();
                let next = next_configuration(leader.node().configuration(), change, target)?;
                self.change = Some((leader.id(), next));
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
        if self.stopped.contains(&id) || self.stuck_disks.contains(&id) {
            return false;
        }
        // A server with a full disk can still vote.
        if contribution == Contribution::Store && self.full_disks.contains(&id) {
            return false;
        }
        self.analysis.can_contribute(id, id, contribution)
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
            None => self.analysis.can_reach(from, to),
        }
    }

    fn are_connected(&self, one: ServerId, other: ServerId) -> bool {
        self.delivers(one, other) && self.delivers(other, one)
    }

    /// Returns the configurations that may take effect.
    fn configurations(&self, contribution: Contribution) -> Vec<&Configuration> {
        if let Some((_, next)) = &self.change {
            return vec![next];
        }

        let works = |id| self.works(id, contribution);
        let mut configurations = self
            .analysis
            .configurations(contribution, &self.stopped, &works);
        // Voters that are not allowed to campaign are a majority anyway, so no note may say
        // that there is none.
        for host in self.world.hosts() {
            if !host.node().config().campaigns && works(host.id()) {
                configurations.push(host.node().configuration());
            }
        }
        configurations
    }

    /// Returns whether a voter or leader works, and is connected to a quorum of working voters.
    pub(super) fn has_quorum(&self, contribution: Contribution) -> bool {
        self.configurations(contribution)
            .iter()
            .any(|configuration| {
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
        contribution.is_quorum(configuration, &counts)
    }

    fn configuration_of<'b>(&'b self, leader: &'b Host) -> &'b Configuration {
        match &self.change {
            Some((id, next)) if *id == leader.id() => next,
            _ => leader.node().configuration(),
        }
    }

    /// Returns whether the voters that are available to `leader` are a commit quorum.
    pub(super) fn is_quorum_available(&self, leader: &Host) -> bool {
        let missing = self.configuration_of(leader).missing(|voter| {
            self.works(voter, Contribution::Store)
                && self.are_connected(leader.id(), voter)
                && self.analysis.can_follow(leader, voter)
        });
        missing.is_empty()
    }

    /// Returns whether `leader` or its disk has stopped, or an election quorum no longer gets its
    /// heartbeats.
    pub(super) fn can_fail_over(&self, leader: &Host) -> bool {
        self.stopped.contains(&leader.id())
            || self.stuck_disks.contains(&leader.id())
            || self.configuration_of(leader).is_quorum(|voter| {
                self.works(voter, Contribution::Vote) && !self.delivers(leader.id(), voter)
            })
    }

    /// Returns the voter that is furthest behind in the most up-to-date commit quorum, if its lag
    /// is worth a note. There must be a commit quorum.
    pub(super) fn lagging_voter_of_quorum(&self) -> Option<ServerId> {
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
        while let Some(lag) = lags.pop()
            && lag.entries >= MIN_LAG_ENTRIES
        {
            remaining.stopped.push(lag.server);
            if !remaining.has_quorum(Contribution::Store) {
                return Some(lag.server);
            }
        }
        None
    }

    /// Names the quorum that the cluster had `before`, or that a membership change asks for.
    pub(super) fn quorum_kind(
        &self,
        before: &Voters<'_>,
        contribution: Contribution,
    ) -> QuorumKind {
        let configurations = match &self.change {
            Some((_, next)) => vec![next],
            None => before.configurations(contribution),
        };
        if configurations.iter().copied().any(has_flexible_quorums) {
            return match contribution {
                Contribution::Store => QuorumKind::Commit,
                Contribution::Vote => QuorumKind::Election,
            };
        }

        if configurations.into_iter().any(Configuration::is_joint) {
            QuorumKind::JointMajority
        } else {
            QuorumKind::Majority
        }
    }
}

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

/// Returns the number of committed entries that the log of server `id` lacks.
pub(super) fn entries_behind(world: &ScenarioWorld, id: ServerId) -> u64 {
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
