//! What a cluster is able to do as it stands: who reaches whom, who could win an
//! election, and whose entries can be committed.
//!
//! Whoever wants to know whether a majority is left asks here. How it came to be so is
//! told by [`why`](crate::why).

mod remedies;

use raftworks_core::{Mode, Rule as CoreRule, ServerId};

use crate::action::Action;
use crate::disk::DiskState;
use crate::fault::{DiskFault, Fault};
use crate::host::Host;
use crate::link::Link;
use crate::rule::Rule;
use crate::settings::MAX_SERVERS;
use crate::world::World;

/// Why a server cannot contribute.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Obstacle {
    /// It is down.
    Down,
    /// It is stalled.
    Paused,
    /// No write to its disk ends.
    DiskStuck,
    /// Its disk has no room for entries; it can still vote.
    DiskFull,
    /// Nothing gets there.
    CutTo,
    /// Nothing comes back from there.
    CutFrom,
    /// It lost what it had confirmed and does not count (its disk was wiped).
    Regressed,
    /// Its disk has not finished writing.
    Writing,
    /// Messages are on their way.
    Travelling,
    /// The leader still looks for where its log agrees (§5.3).
    Probing,
    /// It refused.
    Refused,
    /// It has not answered yet.
    Silent,
}

/// What a server is to do for another one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Service {
    /// To vote.
    Vote,
    /// To store entries.
    Store,
}

/// How far a cluster gets.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Standing {
    /// This server leads and reaches a quorum: writes are committed.
    Serves(ServerId),
    /// Nobody can commit, but this server could win an election.
    Electable(ServerId),
    /// Nobody can commit, and nobody could win an election.
    Stuck,
}

/// The cluster at a moment, or as it would be if something were mended.
#[derive(Clone, Copy, Debug)]
pub struct Outlook<'a> {
    world: &'a World,
    /// Servers with whose machines nothing is wrong any more, a bit for each id.
    mended: u128,
    /// No link is cut any more, and no link holds messages back.
    healed: bool,
    unclogged: bool,
    /// Whether a link that comes and goes counts as it is now.
    momentary: bool,
}

// A bit for each id, from 1 on.
const _: () = assert!(MAX_SERVERS < 128);

impl<'a> Outlook<'a> {
    /// The cluster as it is for a while: links that come and go count as open.
    pub fn new(world: &'a World) -> Outlook<'a> {
        Outlook {
            world,
            mended: 0,
            healed: false,
            unclogged: false,
            momentary: false,
        }
    }

    /// The cluster at this very instant.
    pub(crate) fn of_this_instant(world: &'a World) -> Outlook<'a> {
        Outlook {
            momentary: true,
            ..Outlook::new(world)
        }
    }

    /// The cluster as it would be after something that mends a part of it.
    #[must_use]
    pub fn after(mut self, action: &Action) -> Outlook<'a> {
        let who = match action {
            Action::Heal => {
                self.healed = true;
                return self;
            }
            Action::Fault(Fault::Unclog { .. }) => {
                self.unclogged = true;
                return self;
            }
            Action::Restart(who)
            | Action::Resume(who)
            | Action::Fault(Fault::Disk {
                who,
                fault: DiskFault::Well,
            }) => who,
            _ => return self,
        };
        for id in self.world.resolve(who) {
            self.mended |= 1 << id.0;
        }
        self
    }

    /// How far the cluster gets.
    pub fn standing(&self) -> Standing {
        let hosts = || self.world.hosts().iter();
        let serving = hosts().filter(|host| self.commits(host));
        if let Some(leader) = serving.max_by_key(|host| host.node().term()) {
            return Standing::Serves(leader.id());
        }
        let mut winners = hosts().filter(|host| self.could_win(host.id()));
        winners
            .next()
            .map_or(Standing::Stuck, |host| Standing::Electable(host.id()))
    }

    /// The server that is the nearest to a quorum: it says best what is missing. One that
    /// leads goes first, then those that run and reach many.
    pub fn best_placed(&self) -> Option<ServerId> {
        let hosts = self.world.hosts();
        let reached = |from: ServerId| {
            let votes = |host: &&Host| self.obstacle(from, host.id(), Service::Vote).is_none();
            hosts.iter().filter(votes).count()
        };
        let best = hosts.iter().rev().max_by_key(|host| {
            let works = self.of_machine(host, Service::Vote).is_none();
            let last = host.node().log().last();
            let votes = host.node().configuration().is_voter(host.id());
            (
                works,
                works && host.leads(),
                votes,
                works.then(|| reached(host.id())),
                last,
            )
        });
        best.map(Host::id)
    }

    /// Whether a server leads and can commit what clients write.
    pub fn commits(&self, leader: &Host) -> bool {
        let can = |id| self.obstacle(leader.id(), id, Service::Store).is_none();
        // One without room refuses commands, whatever the others have.
        let accepts = leader.disk().state() != DiskState::Full;
        let runs = leader.leads() && !leader.is_paused();
        runs && accepts && leader.node().configuration().missing(can).is_empty()
    }

    /// Whether a server would win an election, if it asked for votes now and nobody else
    /// did (§5.2, §5.4.1).
    pub fn could_win(&self, id: ServerId) -> bool {
        self.would_win(id, |voter| self.refuses(voter, id))
    }

    /// Whether nothing but its log keeps a server from winning an election.
    pub fn lacks_entries(&self, id: ServerId) -> bool {
        !self.could_win(id) && self.would_win(id, |_| false)
    }

    fn would_win(&self, id: ServerId, refuses: impl Fn(ServerId) -> bool) -> bool {
        let votes = |voter| self.obstacle(id, voter, Service::Vote).is_none();
        let Some(host) = self.world.host(id) else {
            return false;
        };
        let configuration = host.node().configuration();
        host.node().may_campaign()
            && votes(id)
            && configuration.is_quorum(|voter| votes(voter) && !refuses(voter))
    }

    /// Whether a voter would refuse a candidate for its log (§5.4.1).
    pub fn refuses(&self, voter: ServerId, candidate: ServerId) -> bool {
        let last = |id| self.world.host(id).map(|host| host.node().log().last());
        let (Some(ours), Some(theirs)) = (last(voter), last(candidate)) else {
            return true;
        };
        let keeps = |rule| self.world.settings().options.rules.keep(Rule::Raft(rule));
        let behind = if keeps(CoreRule::VoteByLastTerm) {
            theirs < ours
        } else {
            theirs.index < ours.index
        };
        behind && keeps(CoreRule::VoteUpToDate)
    }

    /// What keeps a server from doing something for another one, or for itself.
    pub fn obstacle(&self, from: ServerId, server: ServerId, to_do: Service) -> Option<Obstacle> {
        let Some(host) = self.world.host(server) else {
            return Some(Obstacle::Down);
        };
        if let Some(obstacle) = self.of_machine(host, to_do) {
            return Some(obstacle);
        }
        if from == server {
            return None;
        }
        if !self.gets_through(from, server) {
            return Some(Obstacle::CutTo);
        }
        if !self.gets_through(server, from) {
            return Some(Obstacle::CutFrom);
        }
        let leader = self.world.host(from).filter(|_| to_do == Service::Store)?;
        let progress = leader.node().follower(server)?;
        (progress.mode == Mode::Regressed).then_some(Obstacle::Regressed)
    }

    /// What is wrong with a server's own machine.
    fn of_machine(&self, host: &Host, to_do: Service) -> Option<Obstacle> {
        if self.mended & (1 << host.id().0) != 0 {
            return None;
        }
        let disk = host.disk();
        // What needs room waits, and all writes after it, votes included.
        let blocked = disk.pending().next().is_some() && disk.next_done_at().is_none();
        let full = disk.state() == DiskState::Full && (to_do == Service::Store || blocked);
        if !host.is_up() {
            Some(Obstacle::Down)
        } else if host.is_paused() {
            Some(Obstacle::Paused)
        } else if disk.state() == DiskState::Stuck {
            Some(Obstacle::DiskStuck)
        } else if full {
            Some(Obstacle::DiskFull)
        } else {
            None
        }
    }

    /// Whether messages get from one server to another.
    pub fn gets_through(&self, from: ServerId, to: ServerId) -> bool {
        let now = self.world.now();
        let stopped = |link: &Link| {
            let cut = link.cut || (self.momentary && link.is_cut(now));
            (cut && !self.healed) || (link.clogged && !self.unclogged)
        };
        self.world.link(from, to).is_none_or(|link| !stopped(link))
    }
}
