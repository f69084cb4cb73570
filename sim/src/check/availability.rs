//! Quorum analysis of a cluster's current state: which servers can reach each other, which could
//! win an election, and whether a leader can commit.
//!
//! The analysis is static: it ignores timing, partial loss and messages in flight. For statements to
//! the user, see [`diagnosis`](crate::analysis::diagnosis).
//!
//! ```
//! use std::sync::Arc;
//!
//! use raftworks_sim::check::availability::{QuorumAnalysis, Availability};
//! use raftworks_sim::{Run, Scenario, Time};
//!
//! let scenario = Scenario::parse("servers 3\nat 1s crash 1 2").unwrap();
//! let mut run = Run::new(Arc::new(scenario), 1);
//! run.seek_time(Time(2_000_000));
//!
//! let analysis = QuorumAnalysis::new(run.world());
//! assert_eq!(analysis.availability(), Availability::Unavailable);
//! ```

use raftworks_core::{Mode, Rule as CoreRule, ServerId};

use crate::net::link::Link;
use crate::node::disk::DiskState;
use crate::node::host::Host;
use crate::rng::MILLION;
use crate::world::World;
use crate::world::rule::Rule;

/// The reason that a server does not count toward a quorum.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Obstacle {
    /// The server is down.
    Down,
    /// The server is paused.
    Paused,
    /// The server's disk never completes a write.
    DiskStuck,
    /// The server's disk has no space for entries. It can still vote unless a write is blocked.
    DiskFull,
    /// Messages to the server do not get through.
    CutTo,
    /// Messages from the server do not get through.
    CutFrom,
    /// The server lost entries that it had acknowledged (its disk was wiped), so the leader no
    /// longer counts it.
    Regressed,
    /// The server has a disk write pending.
    Writing,
    /// Messages to or from the server are in flight.
    InFlight,
    /// The leader is still probing for the index at which the logs match (§5.3).
    Probing,
    /// The server refused the request.
    Refused,
    /// The server has not responded yet.
    NoResponse,
}

/// The contribution that a candidate or leader needs from a quorum member.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Contribution {
    /// Granting a vote.
    Vote,
    /// Storing log entries.
    Store,
}

/// The ability of a cluster to commit writes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Availability {
    /// This server is the leader and reaches a quorum, so writes commit.
    Available(ServerId),
    /// No leader can commit, but this server could win an election.
    Electable(ServerId),
    /// No leader can commit, and no server could win an election.
    Unavailable,
}

/// Quorum analysis of a cluster in its current state.
#[derive(Clone, Copy, Debug)]
pub struct QuorumAnalysis<'a> {
    pub(crate) world: &'a World,
}

impl<'a> QuorumAnalysis<'a> {
    /// Analyzes `world`, treating flapping links as connected.
    pub fn new(world: &'a World) -> QuorumAnalysis<'a> {
        QuorumAnalysis { world }
    }

    /// Returns whether the cluster can commit writes, could elect a leader, or neither.
    pub fn availability(&self) -> Availability {
        let hosts = || self.world.hosts().iter();
        let serving = hosts().filter(|host| self.can_commit(host));
        if let Some(leader) = serving.max_by_key(|host| host.node().term()) {
            return Availability::Available(leader.id());
        }
        let mut winners = hosts().filter(|host| self.could_win(host.id()));
        winners.next().map_or(Availability::Unavailable, |host| {
            Availability::Electable(host.id())
        })
    }

    /// Returns the server whose log and configuration best represent the cluster: a leader that can
    /// commit or, failing that, the server with the most up-to-date log, preferring one that is up.
    #[expect(
        clippy::missing_panics_doc,
        reason = "a cluster has at least one server"
    )]
    pub fn authority(&self) -> &'a Host {
        let rank = |host: &&Host| {
            let serves = self.can_commit(host).then(|| host.node().term());
            let has_members = host.node().configuration().members().is_some();
            let last = host.node().log().last();
            (serves, has_members, last, host.is_leader(), host.is_up())
        };
        let hosts = self.world.hosts().iter().rev();
        hosts.max_by_key(rank).expect("at least one server")
    }

    /// Returns the members of the [authority](Self::authority)'s configuration, sorted by ID. A
    /// server that is being removed still counts while it leads or may campaign.
    pub fn members(&self) -> Vec<ServerId> {
        let authority = self.authority();
        let index = authority.node().configuration_index();
        let is_leaving = |host: &Host| {
            index > authority.committed()
                && host.is_up()
                && host.node().configuration_index() == index
                && host.node().may_campaign()
        };
        let is_member = |host: &&Host| {
            authority.node().configuration().contains(host.id())
                || is_leaving(host)
                || (host.id() == authority.id() && host.is_leader())
        };
        self.world
            .hosts()
            .iter()
            .filter(is_member)
            .map(Host::id)
            .collect()
    }

    /// Returns the server closest to having a quorum, whose view best shows what is missing.
    ///
    /// Prefers working servers, then leaders, voters, servers that reach more peers, and servers
    /// with more up-to-date logs.
    pub fn closest_to_quorum(&self) -> Option<ServerId> {
        let hosts = self.world.hosts();
        let reached = |from: ServerId| {
            let votes = |host: &&Host| self.obstacle(from, host.id(), Contribution::Vote).is_none();
            hosts.iter().filter(votes).count()
        };
        let best = hosts.iter().rev().max_by_key(|host| {
            let healthy = Self::local_obstacle(host, Contribution::Vote).is_none();
            let last = host.node().log().last();
            let votes = host.node().configuration().is_voter(host.id());
            (
                healthy,
                healthy && host.is_leader(),
                votes,
                healthy.then(|| reached(host.id())),
                last,
            )
        });
        best.map(Host::id)
    }

    /// Returns whether `leader` is a running leader that can commit client writes.
    pub fn can_commit(&self, leader: &Host) -> bool {
        // A server in a later term rejects the leader's entries.
        let accepts_leader = |host: &Host| host.node().term() <= leader.node().term();
        let stores = |id| {
            let obstacle = self.obstacle(leader.id(), id, Contribution::Store);
            obstacle.is_none() && self.world.host(id).is_some_and(accepts_leader)
        };
        // A leader with a full disk refuses commands regardless of its followers.
        let accepts = leader.disk().state() != DiskState::Full;
        let runs = leader.is_leader() && !leader.is_paused();
        runs && accepts && leader.node().configuration().missing(stores).is_empty()
    }

    /// Returns whether server `id` would win an election if it were the only candidate (§5.2,
    /// §5.4.1).
    pub fn could_win(&self, id: ServerId) -> bool {
        self.would_win(id, |voter| self.would_refuse_vote(voter, id))
    }

    /// Returns whether an outdated log is the only thing that keeps server `id` from winning an
    /// election.
    pub fn lacks_entries(&self, id: ServerId) -> bool {
        !self.could_win(id) && self.would_win(id, |_| false)
    }

    fn would_win(self, id: ServerId, refuses: impl Fn(ServerId) -> bool) -> bool {
        let votes = |voter| self.obstacle(id, voter, Contribution::Vote).is_none();
        let Some(host) = self.world.host(id) else {
            return false;
        };
        let configuration = host.node().configuration();
        host.node().may_campaign()
            && votes(id)
            && configuration.is_quorum(|voter| votes(voter) && !refuses(voter))
    }

    /// Returns whether `voter` would refuse `candidate` under the election restriction (§5.4.1).
    pub fn would_refuse_vote(&self, voter: ServerId, candidate: ServerId) -> bool {
        let last = |id| self.world.host(id).map(|host| host.node().log().last());
        let (Some(ours), Some(theirs)) = (last(voter), last(candidate)) else {
            return true;
        };
        let is_enabled = |rule| {
            self.world
                .settings()
                .options
                .rules
                .is_enabled(Rule::Raft(rule))
        };
        let behind = if is_enabled(CoreRule::VoteByLastTerm) {
            theirs < ours
        } else {
            theirs.index < ours.index
        };
        behind && is_enabled(CoreRule::VoteUpToDate)
    }

    /// Returns the fault that keeps `server` from voting or storing entries for `from`, if any. The
    /// two may be the same server.
    pub fn obstacle(
        &self,
        from: ServerId,
        server: ServerId,
        contribution: Contribution,
    ) -> Option<Obstacle> {
        let Some(host) = self.world.host(server) else {
            return Some(Obstacle::Down);
        };
        if let Some(obstacle) = Self::local_obstacle(host, contribution) {
            return Some(obstacle);
        }
        if from == server {
            return None;
        }
        if !self.can_reach(from, server) {
            return Some(Obstacle::CutTo);
        }
        if !self.can_reach(server, from) {
            return Some(Obstacle::CutFrom);
        }
        let leader = self
            .world
            .host(from)
            .filter(|_| contribution == Contribution::Store)?;
        let progress = leader.node().follower(server)?;
        (progress.mode == Mode::Regressed).then_some(Obstacle::Regressed)
    }

    /// Returns the local fault (crash, pause or disk) that keeps `host` from contributing, if any.
    fn local_obstacle(host: &Host, contribution: Contribution) -> Option<Obstacle> {
        let disk = host.disk();
        // Writes complete in order, so one that waits for space also blocks later votes.
        let blocked = disk.pending().next().is_some() && disk.next_done_at().is_none();
        let full =
            disk.state() == DiskState::Full && (contribution == Contribution::Store || blocked);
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

    /// Returns whether messages from `from` can reach `to`.
    pub fn can_reach(&self, from: ServerId, to: ServerId) -> bool {
        let blocked = |link: &Link| {
            let never_up = link.flaps.is_some_and(|(cycle, _)| cycle.up_ppm == 0);
            let loses_all = link.settings.loss_ppm.max(link.settings.corrupt_ppm) >= MILLION;
            link.cut || link.clogged || never_up || loses_all
        };
        self.world.link(from, to).is_none_or(|link| !blocked(link))
    }
}
