//! Analyzes the cluster from the perspective of one reference server, usually the leader, to
//! determine which voters are unavailable and why.

use raftworks_sim::check::availability::{Obstacle, Outlook, Service, Standing};
use raftworks_sim::{Configuration, Host, Members, Quorums, Role, ServerId, World};

use crate::words::situations::Trouble;

/// The cluster's state as seen from a reference server.
pub(super) struct Cluster<'a> {
    pub(super) world: &'a World,
    pub(super) outlook: Outlook<'a>,
    pub(super) standing: Standing,
    /// The effective leader or, failing that, the server best placed to become leader.
    pub(super) center: &'a Host,
    /// All voters, including those of both configurations during joint consensus.
    pub(super) voters: Vec<ServerId>,
    /// The voters that the reference server cannot count on, each with the reason.
    pub(super) out: Vec<(ServerId, Trouble)>,
}

impl<'a> Cluster<'a> {
    /// Returns `None` only if there are no servers, which no valid scenario allows.
    pub(super) fn of(world: &'a World) -> Option<Cluster<'a>> {
        let outlook = Outlook::new(world);
        let standing = outlook.standing();
        let center = center(world, outlook, standing)?;
        let mut cluster = Cluster {
            world,
            outlook,
            standing,
            center,
            voters: center.node().configuration().all(),
            out: Vec::new(),
        };
        let configuration = cluster.configuration();
        cluster.voters.retain(|&id| configuration.is_voter(id));
        let trouble = |&id: &ServerId| Some((id, cluster.trouble(id)?));
        cluster.out = cluster.voters.iter().filter_map(trouble).collect();
        Some(cluster)
    }

    pub(super) fn configuration(&self) -> &'a Configuration {
        self.center.node().configuration()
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
        self.center.leads()
    }

    /// Returns the number of voters that the reference server can count on.
    pub(super) fn left(&self) -> usize {
        self.voters.len() - self.out.len()
    }

    /// Returns the servers that are up and not paused.
    pub(super) fn running(&self) -> impl Iterator<Item = &'a Host> + use<'a> {
        let hosts = self.world.hosts().iter();
        hosts.filter(|host| host.is_up() && !host.is_paused())
    }

    /// Returns the reason why the reference server cannot count on server `id`, if any.
    pub(super) fn trouble(&self, id: ServerId) -> Option<Trouble> {
        let to_do = if self.leads() {
            Service::Store
        } else {
            Service::Vote
        };
        let center = self.center.id();
        let heard = (
            self.outlook.gets_through(center, id),
            self.outlook.gets_through(id, center),
        );
        Some(match self.outlook.obstacle(center, id, to_do)? {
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
    pub(super) fn unnoticed(&self) -> Option<(ServerId, Trouble)> {
        let followed = self.center.node().leader()?;
        let missing = self.out.iter().find(|(id, _)| *id == followed)?;
        let reached = self.voters.iter().filter(|&&id| self.trouble(id).is_none());
        let mut hosts = reached.filter_map(|&id| self.world.host(id));
        let follow = hosts.all(|host| host.node().leader() == Some(followed));
        follow.then_some(*missing)
    }

    /// Returns whether another running voter is allowed to campaign.
    pub(super) fn has_successor(&self) -> bool {
        let others = self.running().filter(|host| host.id() != self.center.id());
        let mut others = others.filter(|host| self.voters.contains(&host.id()));
        others.any(|host| host.node().may_campaign())
    }

    /// Returns the voters that cannot win an election only because their logs are behind.
    pub(super) fn behind(&self) -> Vec<ServerId> {
        let lacks = |id: &ServerId| self.outlook.lacks_entries(*id);
        self.voters.iter().copied().filter(lacks).collect()
    }

    /// Returns the candidates in the highest term.
    pub(super) fn rivals(&self) -> Vec<ServerId> {
        let latest = self.running().map(|host| host.node().term()).max();
        let asks = |host: &&Host| host.node().role() == Role::Candidate;
        let rivals = self.running().filter(asks);
        let rivals = rivals.filter(|host| Some(host.node().term()) == latest);
        rivals.map(Host::id).collect()
    }

    /// Returns the other running servers that still consider themselves leaders.
    pub(super) fn leads_in_vain(&self) -> Vec<ServerId> {
        let others = self.running().filter(|host| host.leads());
        let others = others.filter(|host| host.id() != self.center.id());
        others.map(Host::id).collect()
    }

    /// Returns the servers that do not hear from the leader but can reach a voter, and so keep
    /// starting elections.
    pub(super) fn restless(&self) -> Vec<ServerId> {
        let leader = self.center.id();
        let restless = self.running().filter(|host| {
            let id = host.id();
            let hears = self.outlook.gets_through(leader, id) && self.configuration().contains(id);
            let heard = self.voters.iter().any(|&voter| {
                let counts = voter != id && self.trouble(voter).is_none();
                counts && self.outlook.gets_through(id, voter)
            });
            id != leader && !hears && heard && host.node().may_campaign() && !host.leads()
        });
        restless.map(Host::id).collect()
    }
}

/// Chooses the server whose perspective best explains the cluster's status.
fn center<'a>(world: &'a World, outlook: Outlook<'a>, standing: Standing) -> Option<&'a Host> {
    let best = || world.host(outlook.best_placed()?);
    match standing {
        Standing::Serves(leader) => world.host(leader),
        Standing::Stuck => best(),
        Standing::Electable(first) => {
            let leader = world.leader().and_then(|id| world.host(id));
            let leader = leader.filter(|host| !host.is_paused());
            let all_hear = |leader: &&Host| {
                let runs = |host: &&Host| host.is_up() && !host.is_paused();
                let mut others = world.hosts().iter().filter(runs);
                others.all(|host| outlook.gets_through(leader.id(), host.id()))
            };
            let other = || {
                let mut hosts = world.hosts().iter();
                hosts.find(|host| outlook.could_win(host.id()) && !host.leads())
            };
            // While every server hears from a leader, no election starts, even if that leader
            // cannot commit.
            let heard = leader.filter(all_hear);
            heard.or_else(other).or_else(|| world.host(first))
        }
    }
}
