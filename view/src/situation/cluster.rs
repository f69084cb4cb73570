//! The cluster as a sentence sees it: from the place of the server that counts most at
//! this moment, and who is missing there.

use raftworks_sim::check::availability::{Obstacle, Outlook, Service, Standing};
use raftworks_sim::{Configuration, Host, Members, Quorums, Role, ServerId, World};

use crate::words::situations::Trouble;

/// A cluster at a moment.
pub(super) struct Cluster<'a> {
    pub(super) world: &'a World,
    pub(super) outlook: Outlook<'a>,
    pub(super) standing: Standing,
    /// The leader that counts; otherwise who could become it, or who is the nearest to that.
    pub(super) center: &'a Host,
    /// All who vote, of the old and the new members while both decide.
    pub(super) voters: Vec<ServerId>,
    /// The voters on whom the center cannot count, and why.
    pub(super) out: Vec<(ServerId, Trouble)>,
}

impl<'a> Cluster<'a> {
    /// Nothing when there is no server, which no scenario can ask for.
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

    /// Whether quorums are majorities, as in the paper.
    pub(super) fn has_majorities(&self) -> bool {
        self.quorums() == Quorums::majority(self.voters.len())
    }

    pub(super) fn leads(&self) -> bool {
        self.center.leads()
    }

    /// How many voters the center can count on.
    pub(super) fn left(&self) -> usize {
        self.voters.len() - self.out.len()
    }

    /// The servers that run, as far as anybody can tell.
    pub(super) fn running(&self) -> impl Iterator<Item = &'a Host> + use<'a> {
        let hosts = self.world.hosts().iter();
        hosts.filter(|host| host.is_up() && !host.is_paused())
    }

    /// Why the center cannot count on a server.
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

    /// Whom all that run still follow, although it is missing.
    pub(super) fn unnoticed(&self) -> Option<(ServerId, Trouble)> {
        let followed = self.center.node().leader()?;
        let missing = self.out.iter().find(|(id, _)| *id == followed)?;
        let reached = self.voters.iter().filter(|&&id| self.trouble(id).is_none());
        let mut hosts = reached.filter_map(|&id| self.world.host(id));
        let follow = hosts.all(|host| host.node().leader() == Some(followed));
        follow.then_some(*missing)
    }

    /// Whether another voter that runs starts elections.
    pub(super) fn has_successor(&self) -> bool {
        let others = self.running().filter(|host| host.id() != self.center.id());
        let mut others = others.filter(|host| self.voters.contains(&host.id()));
        others.any(|host| host.node().may_campaign())
    }

    /// The servers that nothing but their logs keeps from winning.
    pub(super) fn behind(&self) -> Vec<ServerId> {
        let lacks = |id: &ServerId| self.outlook.lacks_entries(*id);
        self.voters.iter().copied().filter(lacks).collect()
    }

    /// The candidates of the latest term.
    pub(super) fn rivals(&self) -> Vec<ServerId> {
        let latest = self.running().map(|host| host.node().term()).max();
        let asks = |host: &&Host| host.node().role() == Role::Candidate;
        let rivals = self.running().filter(asks);
        let rivals = rivals.filter(|host| Some(host.node().term()) == latest);
        rivals.map(Host::id).collect()
    }

    /// Others that take themselves for leaders, and can commit nothing.
    pub(super) fn leads_in_vain(&self) -> Vec<ServerId> {
        let others = self.running().filter(|host| host.leads());
        let others = others.filter(|host| host.id() != self.center.id());
        others.map(Host::id).collect()
    }

    /// Servers that hear no leader and are heard: they start elections.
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

/// Whose point of view says the most.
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
            // Where all hear a leader, nobody starts an election, whatever it is good for.
            let heard = leader.filter(all_hear);
            heard.or_else(other).or_else(|| world.host(first))
        }
    }
}
