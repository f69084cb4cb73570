//! Quorum analysis of a cluster's current state: which servers can reach each other, and whether a
//! leader reaches a quorum.
//!
//! The status, the health check and the reports all count with this module, so that they agree. The
//! safety checks keep a count of their own.
//!
//! The analysis is static: it ignores timing, partial loss and messages in flight.
//!
//! ```
//! use raftworks_sim::world::availability::{Contribution, QuorumAnalysis};
//! use raftworks_sim::{Action, Author, ClusterSettings, ServerId, World};
//!
//! let mut world = World::new(ClusterSettings::default(), &[], None, 42, &mut ());
//! world.act(Action::Crash(ServerId(1).into()), Author::User, &mut ());
//!
//! let analysis = QuorumAnalysis::new(&world);
//! assert!(!analysis.can_contribute(ServerId(3), ServerId(1), Contribution::Vote));
//! assert!(analysis.can_contribute(ServerId(3), ServerId(2), Contribution::Vote));
//! ```

use raftworks_core::{Configuration, Mode, ServerId};

use crate::host::{DiskState, Host};
use crate::net::link::Link;
use crate::rng::MILLION;
use crate::world::World;

/// The contribution that a candidate or leader needs from a quorum member.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Contribution {
    /// Granting a vote.
    Vote,
    /// Storing log entries.
    Store,
}

impl Contribution {
    /// Returns whether the servers for which `counts` holds are enough to elect a leader, or to
    /// commit an entry.
    pub fn is_quorum(
        self,
        configuration: &Configuration,
        counts: &dyn Fn(ServerId) -> bool,
    ) -> bool {
        match self {
            Contribution::Vote => configuration.is_quorum(counts),
            Contribution::Store => configuration.missing(counts).is_empty(),
        }
    }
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

    /// Returns the server whose log and configuration best represent the cluster: a leader that can
    /// commit or, failing that, the server with the most up-to-date log, preferring one that is up.
    ///
    /// Without a leader, the configuration of a server that [can win](Self::can_win) comes first,
    /// and then that of any running server that may campaign. One that only learners or stopped
    /// servers have represents the cluster only if it is committed, or if there is no other.
    #[expect(
        clippy::missing_panics_doc,
        reason = "a cluster has at least one server"
    )]
    pub fn authority(&self) -> &'a Host {
        let newest = self.best_host(&|_| true).expect("at least one server");
        if newest.is_running() && newest.is_leader() {
            return newest;
        }

        let may_campaign =
            |host: &Host| host.is_running() && host.node().may_campaign() && self.is_current(host);
        let candidate = self
            .best_host(&|host| self.can_win(host))
            .or_else(|| self.best_host(&may_campaign));
        match candidate {
            Some(host) if host.node().configuration() != newest.node().configuration() => host,
            _ => newest,
        }
    }

    /// Returns the running leader. Of several, this is one that can commit, and then the one with
    /// the highest term.
    pub fn acting_leader(&self) -> Option<&'a Host> {
        self.world
            .hosts()
            .iter()
            .filter(|host| host.is_running() && host.is_leader())
            .max_by_key(|host| (self.can_commit(host), host.node().term()))
    }

    /// Returns whether the running servers could elect `candidate`, if all links worked.
    pub fn can_win(&self, candidate: &Host) -> bool {
        let is_running = |id| self.world.host(id).is_some_and(Host::is_running);
        candidate.is_running() && self.can_lead(candidate, Contribution::Vote, &is_running)
    }

    /// Returns the configuration of each server that could lead with a quorum for `contribution`,
    /// if all links worked. During a membership change there can be several, and any may prevail.
    ///
    /// `works` says which servers count toward the quorum, and may campaign. `stopped` only says
    /// which cannot lead. A leader with a faulty disk does not work but is not stopped, because it
    /// can still replicate its configuration.
    pub fn configurations(
        &self,
        contribution: Contribution,
        stopped: &[ServerId],
        works: &dyn Fn(ServerId) -> bool,
    ) -> Vec<&'a Configuration> {
        let mut configurations = Vec::new();
        for host in self.world.hosts() {
            if !host.is_running() || stopped.contains(&host.id()) {
                continue;
            }
            let configuration = host.node().configuration();
            if !configurations.contains(&configuration) && self.can_lead(host, contribution, works)
            {
                configurations.push(configuration);
            }
        }
        configurations
    }

    /// Returns whether `candidate`, which must be running, could get a quorum for `contribution`.
    fn can_lead(
        self,
        candidate: &Host,
        contribution: Contribution,
        works: &dyn Fn(ServerId) -> bool,
    ) -> bool {
        // A learner's configuration decides nothing, however new it is. A leader can replicate its
        // configuration even if its own disk takes no more entries.
        let node = candidate.node();
        let can_campaign = node.may_campaign() && works(candidate.id());
        if !candidate.is_leader() && !can_campaign {
            return false;
        }

        // A server refuses a candidate whose log is less up to date than its own (§5.4.1).
        let accepts = |voter: &Host| voter.node().log().last() <= node.log().last();
        let counts = |id| works(id) && self.world.host(id).is_some_and(accepts);
        contribution.is_quorum(node.configuration(), &counts)
    }

    /// Returns the eligible leader that can commit, or else the eligible server with the most
    /// up-to-date log.
    fn best_host(self, is_eligible: &dyn Fn(&Host) -> bool) -> Option<&'a Host> {
        let mut best = None;
        let mut best_rank = None;
        for host in self.world.hosts() {
            let serves = self.can_commit(host).then(|| host.node().term());
            let has_members = host.node().configuration().members().is_some();
            let last = host.node().log().last();
            let rank = Some((serves, has_members, last, host.is_leader(), host.is_up()));

            // The lowest ID wins a tie. `is_eligible` comes last, because it may count a quorum.
            if rank > best_rank && is_eligible(host) {
                best = Some(host);
                best_rank = rank;
            }
        }
        best
    }

    /// Returns whether `host` has a configuration, and no server knows a later one to be committed.
    fn is_current(self, host: &Host) -> bool {
        let supersedes = |other: &Host| {
            let index = other.node().configuration_index();
            // A server forgets its commit index in a crash, but compacts only committed entries.
            let committed = other.committed().max(other.node().log().base().index);
            // A snapshot gives an unchanged configuration a later index.
            let is_different = other.node().configuration() != host.node().configuration();
            host.node().configuration_index() < index && index <= committed && is_different
        };
        host.node().configuration().members().is_some()
            && !self.world.hosts().iter().any(supersedes)
    }

    /// Returns the servers that the cluster may depend on, sorted by ID: the members of the
    /// [authority](Self::authority)'s configuration, and a server that is being removed while it
    /// leads or may campaign.
    ///
    /// While no leader can commit, any of those members may have to win an election with its own
    /// configuration (§6), so the servers in these configurations count too.
    pub fn members(&self) -> Vec<ServerId> {
        let authority = self.authority();
        let configuration = authority.node().configuration();
        let index = authority.node().configuration_index();
        let hosts = self.world.hosts();

        // A removed server may still campaign until the configuration without it is committed.
        let is_leaving = |host: &Host| {
            index > authority.committed()
                && host.is_up()
                && host.node().configuration_index() == index
                // Logs that have diverged can hold different configurations at the same index.
                && host.node().configuration() == configuration
                && host.node().may_campaign()
        };

        let has_working_leader = self.can_commit(authority);
        let is_needed = |id| {
            let needs = |member: &Host| {
                configuration.contains(member.id())
                    && member.node().configuration().contains(id)
                    && self.is_current(member)
            };
            !has_working_leader
                && configuration.locked_out().all(|excluded| excluded != id)
                && hosts.iter().any(needs)
        };

        let is_member = |host: &&Host| {
            configuration.contains(host.id())
                || is_leaving(host)
                || (host.id() == authority.id() && host.is_leader())
                || is_needed(host.id())
        };
        hosts.iter().filter(is_member).map(Host::id).collect()
    }

    /// Returns whether `leader` is a running leader that can commit client writes.
    pub fn can_commit(&self, leader: &Host) -> bool {
        // A leader with a full disk refuses commands regardless of its followers.
        let accepts = leader.disk().state() != DiskState::Full;
        let runs = leader.is_leader() && !leader.is_paused();
        runs && accepts && self.has_quorum(leader)
    }

    /// Returns whether the voters that are [available](Self::is_available) to `leader` are a commit
    /// quorum.
    pub fn has_quorum(&self, leader: &Host) -> bool {
        let configuration = leader.node().configuration();
        Contribution::Store.is_quorum(configuration, &|id| self.is_available(leader, id))
    }

    /// Returns whether server `id` can store and acknowledge the entries of `leader`.
    pub fn is_available(&self, leader: &Host, id: ServerId) -> bool {
        self.can_contribute(leader.id(), id, Contribution::Store) && self.can_follow(leader, id)
    }

    /// Returns whether the term and the log of server `id` allow `leader` to count it.
    pub fn can_follow(&self, leader: &Host, id: ServerId) -> bool {
        // A server in a later term rejects the leader's entries (§5.1).
        self.world.host(id).is_some_and(|host| {
            host.node().term() <= leader.node().term() && !Self::has_lost_entries(leader, host)
        })
    }

    /// Returns whether `follower` has lost entries that it had acknowledged to `leader`, even if
    /// the leader has not noticed yet.
    pub fn has_lost_entries(leader: &Host, follower: &Host) -> bool {
        let Some(progress) = leader.node().follower(follower.id()) else {
            return false;
        };
        if progress.mode == Mode::Regressed {
            return true;
        }

        // A log can also look short because another implementation does not report it, a later
        // leader has truncated it, or the acknowledgment was forged.
        let node = follower.node();
        follower.is_up()
            && node.as_core().is_some()
            && node.term() <= leader.node().term()
            && follower.lost_data_in().is_some()
            && node.log().last().index < progress.match_index
    }

    /// Returns whether `server` can vote for `from` or store its entries. The two may be the same
    /// server.
    pub fn can_contribute(
        &self,
        from: ServerId,
        server: ServerId,
        contribution: Contribution,
    ) -> bool {
        let host = self.world.host(server);
        if !host.is_some_and(|host| Self::is_working(host, contribution)) {
            return false;
        }
        if from == server {
            return true;
        }
        if !self.can_reach(from, server) || !self.can_reach(server, from) {
            return false;
        }

        // A follower that lost entries after acknowledging them no longer counts toward commits.
        let leader = self.world.host(from);
        let progress = leader.and_then(|leader| leader.node().follower(server));
        let has_regressed = progress.is_some_and(|progress| progress.mode == Mode::Regressed);
        contribution == Contribution::Vote || !has_regressed
    }

    /// Returns whether `host` is running and its disk can persist the `contribution`.
    fn is_working(host: &Host, contribution: Contribution) -> bool {
        let disk = host.disk();
        // A full disk can still persist a vote. But writes complete in order, so one that waits for
        // space also blocks later votes.
        let blocked = disk.pending().next().is_some() && disk.next_done_at().is_none();
        let full =
            disk.state() == DiskState::Full && (contribution == Contribution::Store || blocked);
        host.is_running() && disk.state() != DiskState::Stuck && !full
    }

    /// Returns whether messages from `from` can reach `to`.
    pub fn can_reach(&self, from: ServerId, to: ServerId) -> bool {
        let blocked = |link: &Link| {
            let never_up = link.flaps.is_some_and(|(cycle, _)| cycle.up_ppm == 0);
            let loses_all = link.settings.loss_ppm.max(link.settings.corrupt_ppm) >= MILLION;
            link.cut || link.clogged || never_up || loses_all
        };

        // A server has no link to itself, and needs none.
        self.world.link(from, to).is_none_or(|link| !blocked(link))
    }
}
