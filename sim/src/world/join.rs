//! Adds a server to a running cluster (dissertation §4.2.1).
//!
//! [`Action::AddServer`] only starts a machine with an empty disk. A simulated operator then asks
//! the leader to add it as a learner, waits until it has caught up, and asks for its promotion.
//!
//! The operator remembers which servers are joining, but not how far they have got. It derives each
//! request from the current leader's configuration, so it repeats a change that was lost with its
//! leader, and waits while there is no quorum or another change is in progress. It gives up on a
//! server that is removed, or whose change the leader refuses.
//!
//! ```
//! use std::sync::Arc;
//! use raftworks_sim::{Run, Scenario, Selector, Time};
//!
//! let scenario = Scenario::parse("servers 3\nat 1s add server\n").unwrap();
//! let mut run = Run::new(Arc::new(scenario), 1);
//! run.seek_time(Time(2_000_000));
//! assert_eq!(run.world().resolve(&Selector::Voters).len(), 4);
//! ```

use std::cmp::Reverse;
use std::sync::Arc;

use raftworks_core::{Index, ServerId, Time};

use super::World;
use super::action::{Action, Author, FailedPrecondition, MemberChange, SkipReason};
use super::event::EventKind;
use super::settings::{MAX_SERVERS, MemberSettings};
use crate::check::availability::{Contribution, QuorumAnalysis};
use crate::net::link::{Link, LinkSettings};
use crate::net::message::Address;
use crate::node::disk::Disk;
use crate::node::host::{Host, start_node};

/// The simulated operator who turns new servers into voters.
#[derive(Clone, Debug, Default)]
pub(super) struct Operator {
    /// The servers that are not voters yet, oldest first.
    joins: Vec<Join>,
    /// The next request and its time, if the leader would accept one.
    next: Option<(Time, MemberChange)>,
}

#[derive(Clone, Debug)]
struct Join {
    server: ServerId,
    /// The leader's commit index when the learner last became reachable. A leader never takes back
    /// its verdict that a learner has caught up, so one that was away must also reach this index.
    catch_up_index: Option<Index>,
}

impl Operator {
    /// Returns whether no server is joining.
    #[inline]
    pub(super) fn is_idle(&self) -> bool {
        self.joins.is_empty()
    }

    /// Returns the time of the next request.
    #[inline]
    pub(super) fn next_time(&self) -> Option<Time> {
        self.next.as_ref().map(|(time, _)| *time)
    }

    /// Returns the next request.
    pub(super) fn next_action(&self) -> Option<Action> {
        let (_, change) = self.next.clone()?;
        Some(Action::Change { change, by: None })
    }

    /// Gives up on the joining servers that match `is_cancelled`. Returns whether there were any.
    pub(super) fn cancel(&mut self, is_cancelled: impl Fn(ServerId) -> bool) -> bool {
        let count = self.joins.len();
        self.joins.retain(|join| !is_cancelled(join.server));
        self.next.take_if(|_| self.joins.len() < count);
        self.joins.len() < count
    }
}

impl Join {
    /// Returns the change that `leader` should make next for this server, if any.
    fn next_change(&mut self, analysis: QuorumAnalysis<'_>, leader: &Host) -> Option<MemberChange> {
        let (server, node) = (self.server, leader.node());
        let can_store = analysis.can_contribute(leader.id(), server, Contribution::Store);
        let previous = self.catch_up_index.take();
        if !node.configuration().contains(server) {
            return Some(MemberChange::AddLearner(server.into()));
        }
        // An unreachable voter would enlarge the quorum without helping to form it.
        let progress = node.follower(server).filter(|_| can_store)?;
        let index = previous.map_or(node.commit_index(), |it| it.min(node.commit_index()));
        self.catch_up_index = Some(index);
        (node.has_caught_up(server) && progress.match_index >= index)
            .then(|| MemberChange::AddVoter(server.into()))
    }
}

impl World {
    /// Returns the servers that [`Action::AddServer`] has started and that are still to become
    /// voters.
    pub fn joining_servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.operator.joins.iter().map(|join| join.server)
    }

    /// Returns the ID that [`Action::AddServer`] would assign.
    ///
    /// # Errors
    ///
    /// Fails if the simulator supports no more servers.
    pub fn next_server_id(&self) -> Result<ServerId, SkipReason> {
        match self.hosts.len() as u64 {
            MAX_SERVERS.. => Err(SkipReason::NotPossible(FailedPrecondition::ServerLimit(
                MAX_SERVERS,
            ))),
            count => Ok(ServerId(count + 1)),
        }
    }

    /// Returns whether the leader has committed a configuration in which `server` votes.
    pub(crate) fn is_committed_voter(&self, server: ServerId) -> bool {
        self.leader_host().map(Host::node).is_some_and(|node| {
            node.configuration().is_voter(server)
                && node.configuration_index() <= node.commit_index()
        })
    }

    /// Starts a new machine and hands it to the operator.
    pub(super) fn add_server(&mut self) -> Result<(), SkipReason> {
        let server = self.next_server_id()?;
        let settings = Arc::make_mut(&mut self.settings);
        // A restarting server derives its initial configuration from the settings, so the initial
        // members must not grow with the number of servers.
        settings.members.get_or_insert_with(|| MemberSettings {
            voters: (1..server.0).map(ServerId).collect(),
            ..MemberSettings::default()
        });
        settings.servers = server.0;

        let reachable = self.largest_side();
        self.insert_links();
        self.start_host(server);
        for other in (1..server.0).map(ServerId) {
            let (new, old) = (Address::Server(server), Address::Server(other));
            self.link_mut(new, old).cut = !reachable.contains(&other);
            self.link_mut(old, new).cut = !reachable.contains(&other);
        }
        if let Some(driver) = self.external_driver() {
            (driver.reset)(self, World::host_index(server));
        }
        self.operator.joins.push(Join {
            server,
            catch_up_index: None,
        });
        Ok(())
    }

    /// Makes the request that the operator has planned.
    pub(super) fn run_operator_step(&mut self) {
        let Some((_, change)) = self.operator.next.take() else {
            return;
        };
        let target = change.target().cloned();
        self.perform_action(Action::Change { change, by: None }, Author::Operator);
        // The operator has waited out every temporary refusal, so retrying would not help.
        if !matches!(self.event.kind, EventKind::Acted { skipped: None, .. }) {
            self.operator.cancel(|id| target == Some(id.into()));
        }
    }

    /// Plans the operator's next request after an event. The operator reacts within one heartbeat
    /// interval.
    pub(super) fn plan_operator_step(&mut self) {
        let Operator { mut joins, next } = std::mem::take(&mut self.operator);
        joins.retain(|join| !self.is_committed_voter(join.server));
        let analysis = QuorumAnalysis::new(self);
        let is_ready = |it: &&Host| it.node.accepts_membership_change() && analysis.can_commit(it);
        let change = self.leader_host().filter(is_ready).and_then(|leader| {
            let mut joins = joins.iter_mut();
            joins.find_map(|join| join.next_change(analysis, leader))
        });
        let next = change.map(|change| match next {
            Some((due, planned)) if planned == change => (due, change),
            _ => (self.now.after_us(self.settings.heartbeat_us), change),
        });
        self.operator = Operator { joins, next };
    }

    fn leader_host(&self) -> Option<&Host> {
        self.host(self.leader()?)
    }

    fn start_host(&mut self, id: ServerId) {
        let disk = Disk::default();
        let node = start_node(&self.settings, id, 0, &disk, self.rng, self.now);
        self.checker.add_server(node.configuration());
        self.checker
            .on_first_start(id, disk.hard_state(), disk.entries());
        let mut host = Host::new(id, node, disk, self.now);
        host.set_apply_latency(self.now, self.settings.server_apply_latency(id));
        self.checker
            .on_restart(id, host.observed_state(), host.node.configuration());
        self.hosts.push(host);
    }

    /// Inserts a row and a column for the next server into the matrix of links.
    fn insert_links(&mut self) {
        let (new, count) = (self.hosts.len(), self.endpoint_count() + 1);
        let to_server = Link::new(self.common_link_settings().unwrap_or(self.settings.link));
        let to_client = Link::new(self.settings.link.for_clients());
        let mut existing = std::mem::take(&mut self.links).into_iter();
        let cells = (0..count).flat_map(|from| (0..count).map(move |to| (from, to)));
        let links = cells.filter_map(|(from, to)| {
            if from != new && to != new {
                existing.next()
            } else if from.max(to) > new {
                Some(to_client.clone())
            } else {
                Some(to_server.clone())
            }
        });
        self.links = links.collect();
    }

    /// Returns the settings of the links between servers, if they are all equal.
    fn common_link_settings(&self) -> Option<LinkSettings> {
        let ids = || self.hosts.iter().map(Host::id);
        let links = ids().flat_map(|from| ids().filter_map(move |to| self.link(from, to)));
        let mut settings = links.map(|link| link.settings);
        let first = settings.next()?;
        settings.all(|it| it == first).then_some(first)
    }

    /// Returns the largest side of the network partition, preferring the leader's, or all servers
    /// if there is no partition. A new server starts there, so that it does not bridge the sides.
    fn largest_side(&self) -> Vec<ServerId> {
        let is_open = |from, to| self.link(from, to).is_some_and(|link| !link.cut);
        let mut rest: Vec<ServerId> = self.hosts.iter().map(Host::id).collect();
        let mut sides = Vec::new();
        while let Some(first) = rest.pop() {
            let (mut side, mut visited) = (vec![first], 0);
            while let Some(&id) = side.get(visited) {
                side.extend(rest.extract_if(.., |it| is_open(id, *it) || is_open(*it, id)));
                visited += 1;
            }
            sides.push(side);
        }
        let leader = self.leader();
        let has_leader = |side: &[ServerId]| leader.is_some_and(|id| side.contains(&id));
        let sides = sides.into_iter();
        let largest = sides.min_by_key(|side| Reverse((side.len(), has_leader(side))));
        largest.unwrap_or_default()
    }
}
