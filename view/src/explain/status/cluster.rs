//! Analyzes the cluster from the perspective of one reference server, usually the leader, to
//! determine which voters are unavailable and why.

use raftworks_sim::check::availability::{Availability, Contribution, Obstacle, QuorumAnalysis};
use raftworks_sim::{Configuration, Host, Members, Quorums, Role, ServerId, World};

use super::labels::Trouble;

/// The cluster's state as seen from a reference server.
pub(super) struct ClusterPerspective<'a> {
    pub(super) world: &'a World,
    pub(super) outlook: QuorumAnalysis<'a>,
    pub(super) standing: Availability,
    /// The effective leader or, failing that, the server best placed to become leader.
    pub(super) reference: &'a Host,
    /// All voters, including those of both configurations during joint consensus.
    pub(super) voters: Vec<ServerId>,
    /// The voters that the reference server cannot count on, each with the reason.
    pub(super) unavailable: Vec<(ServerId, Trouble)>,
}

impl<'a> ClusterPerspective<'a> {
    /// Returns `None` only if there are no servers, which no valid scenario allows.
    pub(super) fn of(world: &'a World) -> Option<ClusterPerspective<'a>> {
        let outlook = QuorumAnalysis::new(world);
        let standing = outlook.availability();
        let reference = reference(world, outlook, standing)?;
        let mut cluster = ClusterPerspective {
            world,
            outlook,
            standing,
            reference,
            voters: reference.node().configuration().all(),
            unavailable: Vec::new(),
        };
        let configuration = cluster.configuration();
        cluster.voters.retain(|&id| configuration.is_voter(id));
        let trouble = |&id: &ServerId| Some((id, cluster.trouble(id)?));
        cluster.unavailable = cluster.voters.iter().filter_map(trouble).collect();
        Some(cluster)
    }

    pub(super) fn configuration(&self) -> &'a Configuration {
        self.reference.node().configuration()
    }

    pub(super) fn members(&self) -> Option<&'a Members> {
        self.configuration().members()
    }

    pub(super) fn quorums(&self) -> Quorums {
        let majority = || Quorums::majority(self.voters.len());
        self.members().map_or_else(majority, Members::quorums)
    }

    /// Returns whether both quorums are simple majorities, as in the paper.
    pub(super) fn has_majorities(&self) -> bool {
        self.quorums() == Quorums::majority(self.voters.len())
    }

    pub(super) fn leads(&self) -> bool {
        self.reference.is_leader()
    }

    /// Returns the number of voters that the reference server can count on.
    pub(super) fn available_voters(&self) -> usize {
        self.voters.len() - self.unavailable.len()
    }

    /// Returns the servers that are up and not paused.
    pub(super) fn running(&self) -> impl Iterator<Item = &'a Host> + use<'a> {
        let hosts = self.world.hosts().iter();
        hosts.filter(|host| host.is_up() && !host.is_paused())
    }

    /// Returns the reason why the reference server cannot count on server `id`, if any.
    pub(super) fn trouble(&self, id: ServerId) -> Option<Trouble> {
        let service = if self.leads() {
            Contribution::Store
        } else {
            Contribution::Vote
        };
        let reference = self.reference.id();
        let heard = (
            self.outlook.can_reach(reference, id),
            self.outlook.can_reach(id, reference),
        );
        Some(match self.outlook.obstacle(reference, id, service)? {
            Obstacle::Down => Trouble::Down,
            Obstacle::Paused => Trouble::Paused,
            Obstacle::DiskStuck => Trouble::DiskStuck,
            Obstacle::DiskFull => Trouble::DiskFull,
            Obstacle::Regressed => Trouble::Forgetful,
            _ if self.leads() && heard == (false, true) => Trouble::Deaf,
            _ if self.leads() && heard == (true, false) => Trouble::Mute,
            _ => Trouble::CutOff,
        })
    }

    /// Returns the leader that all reachable voters still follow, if it has become unavailable.
    pub(super) fn undetected_leader_failure(&self) -> Option<(ServerId, Trouble)> {
        let followed = self.reference.node().leader()?;
        let missing = self.unavailable.iter().find(|(id, _)| *id == followed)?;
        let reached = self.voters.iter().filter(|&&id| self.trouble(id).is_none());
        let mut hosts = reached.filter_map(|&id| self.world.host(id));
        let follow = hosts.all(|host| host.node().leader() == Some(followed));
        follow.then_some(*missing)
    }

    /// Returns whether another running voter is allowed to campaign.
    pub(super) fn has_successor(&self) -> bool {
        let others = self
            .running()
            .filter(|host| host.id() != self.reference.id());
        let mut others = others.filter(|host| self.voters.contains(&host.id()));
        others.any(|host| host.node().may_campaign())
    }

    /// Returns the voters that cannot win an election only because their logs are behind.
    pub(super) fn lagging_voters(&self) -> Vec<ServerId> {
        let lacks = |id: &ServerId| self.outlook.lacks_entries(*id);
        self.voters.iter().copied().filter(lacks).collect()
    }

    /// Returns the candidates in the highest term.
    pub(super) fn candidates(&self) -> Vec<ServerId> {
        let latest = self.running().map(|host| host.node().term()).max();
        let is_candidate = |host: &&Host| host.node().role() == Role::Candidate;
        let candidates = self.running().filter(is_candidate);
        let candidates = candidates.filter(|host| Some(host.node().term()) == latest);
        candidates.map(Host::id).collect()
    }

    /// Returns the other running servers that still consider themselves leaders.
    pub(super) fn stale_leaders(&self) -> Vec<ServerId> {
        let others = self.running().filter(|host| host.is_leader());
        let others = others.filter(|host| host.id() != self.reference.id());
        others.map(Host::id).collect()
    }

    /// Returns the servers that do not hear from the leader but can reach a voter, and so keep
    /// starting elections.
    pub(super) fn disruptive_servers(&self) -> Vec<ServerId> {
        let leader = self.reference.id();
        let disruptive_servers = self.running().filter(|host| {
            let id = host.id();
            let hears = self.outlook.can_reach(leader, id) && self.configuration().contains(id);
            let heard = self.voters.iter().any(|&voter| {
                let counts = voter != id && self.trouble(voter).is_none();
                counts && self.outlook.can_reach(id, voter)
            });
            id != leader && !hears && heard && host.node().may_campaign() && !host.is_leader()
        });
        disruptive_servers.map(Host::id).collect()
    }
}

/// Chooses the server whose perspective best explains the cluster's status.
fn reference<'a>(
    world: &'a World,
    outlook: QuorumAnalysis<'a>,
    standing: Availability,
) -> Option<&'a Host> {
    let best = || world.host(outlook.closest_to_quorum()?);
    match standing {
        Availability::Available(leader) => world.host(leader),
        Availability::Unavailable => best(),
        Availability::Electable(first) => {
            let leader = world.leader().and_then(|id| world.host(id));
            let leader = leader.filter(|host| !host.is_paused());
            let all_hear = |leader: &&Host| {
                let runs = |host: &&Host| host.is_up() && !host.is_paused();
                let mut others = world.hosts().iter().filter(runs);
                others.all(|host| outlook.can_reach(leader.id(), host.id()))
            };
            let other = || {
                let mut hosts = world.hosts().iter();
                hosts.find(|host| outlook.could_win(host.id()) && !host.is_leader())
            };
            // While every server hears from a leader, no election starts, even if that leader
            // cannot commit.
            let heard = leader.filter(all_hear);
            heard.or_else(other).or_else(|| world.host(first))
        }
    }
}
