//! Determines which voting servers are unavailable and why, so that the UI can explain the
//! cluster's status. Availability is judged from the viewpoint of one server, usually the leader.

use raftworks_sim::check::availability::{Availability, Contribution, Obstacle, QuorumAnalysis};
use raftworks_sim::{Configuration, Host, Members, Quorums, Role, ServerId, World};

use super::labels::ServerProblem;

/// The cluster's state as seen from a reference server.
pub(super) struct ClusterPerspective<'a> {
    pub(super) world: &'a World,
    pub(super) analysis: QuorumAnalysis<'a>,
    pub(super) availability: Availability,
    /// The effective leader or, failing that, the server best placed to become leader.
    pub(super) reference: &'a Host,
    /// All voters, including those of both configurations during joint consensus.
    pub(super) voters: Vec<ServerId>,
    /// The voters that the reference server cannot count on, each with the reason.
    pub(super) unavailable: Vec<(ServerId, ServerProblem)>,
}

impl<'a> ClusterPerspective<'a> {
    /// Returns `None` only if there are no servers, which no valid scenario allows.
    pub(super) fn of(world: &'a World) -> Option<ClusterPerspective<'a>> {
        let analysis = QuorumAnalysis::new(world);
        let availability = analysis.availability();
        let reference = reference(world, analysis, availability)?;
        let mut cluster = ClusterPerspective {
            world,
            analysis,
            availability,
            reference,
            voters: reference.node().configuration().all(),
            unavailable: Vec::new(),
        };
        let configuration = cluster.configuration();
        cluster.voters.retain(|&id| configuration.is_voter(id));
        let problem = |&id: &ServerId| Some((id, cluster.problem(id)?));
        cluster.unavailable = cluster.voters.iter().filter_map(problem).collect();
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

    pub(super) fn is_leader(&self) -> bool {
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
    pub(super) fn problem(&self, id: ServerId) -> Option<ServerProblem> {
        let contribution = if self.is_leader() {
            Contribution::Store
        } else {
            Contribution::Vote
        };
        let reference = self.reference.id();
        let links = (
            self.analysis.can_reach(reference, id),
            self.analysis.can_reach(id, reference),
        );
        Some(match self.analysis.obstacle(reference, id, contribution)? {
            Obstacle::Down => ServerProblem::Down,
            Obstacle::Paused => ServerProblem::Paused,
            Obstacle::DiskStuck => ServerProblem::DiskStuck,
            Obstacle::DiskFull => ServerProblem::DiskFull,
            Obstacle::Regressed => ServerProblem::Regressed,
            _ if self.is_leader() && links == (false, true) => ServerProblem::CannotReceive,
            _ if self.is_leader() && links == (true, false) => ServerProblem::CannotSend,
            _ => ServerProblem::Unreachable,
        })
    }

    /// Returns the leader that all reachable voters still follow, if it has become unavailable.
    pub(super) fn undetected_leader_failure(&self) -> Option<(ServerId, ServerProblem)> {
        let leader = self.reference.node().leader()?;
        let missing = self.unavailable.iter().find(|(id, _)| *id == leader)?;
        let reachable = self.voters.iter().filter(|&&id| self.problem(id).is_none());
        let mut hosts = reachable.filter_map(|&id| self.world.host(id));
        let all_follow = hosts.all(|host| host.node().leader() == Some(leader));
        all_follow.then_some(*missing)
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
        let lacks = |id: &ServerId| self.analysis.lacks_entries(*id);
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
        let disruptive = self.running().filter(|host| {
            let id = host.id();
            let hears_leader =
                self.analysis.can_reach(leader, id) && self.configuration().contains(id);
            let reaches_voter = self.voters.iter().any(|&voter| {
                let counts = voter != id && self.problem(voter).is_none();
                counts && self.analysis.can_reach(id, voter)
            });
            id != leader
                && !hears_leader
                && reaches_voter
                && host.node().may_campaign()
                && !host.is_leader()
        });
        disruptive.map(Host::id).collect()
    }
}

/// Chooses the server whose perspective best explains the cluster's status.
fn reference<'a>(
    world: &'a World,
    analysis: QuorumAnalysis<'a>,
    availability: Availability,
) -> Option<&'a Host> {
    let best = || world.host(analysis.closest_to_quorum()?);
    match availability {
        Availability::Available(leader) => world.host(leader),
        Availability::Unavailable => best(),
        Availability::Electable(first) => {
            let leader = world.leader().and_then(|id| world.host(id));
            let leader = leader.filter(|host| !host.is_paused());
            let reaches_all = |leader: &&Host| {
                let is_running = |host: &&Host| host.is_up() && !host.is_paused();
                let mut others = world.hosts().iter().filter(is_running);
                others.all(|host| analysis.can_reach(leader.id(), host.id()))
            };
            let other = || {
                let mut hosts = world.hosts().iter();
                hosts.find(|host| analysis.could_win(host.id()) && !host.is_leader())
            };
            // While every server hears from a leader, no election starts, even if that leader
            // cannot commit.
            let stable_leader = leader.filter(reaches_all);
            stable_leader.or_else(other).or_else(|| world.host(first))
        }
    }
}
