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
//! use raftworks_sim::{Action, Author, ClusterSettings, Selector, Time, World};
//!
//! let mut world = World::new(ClusterSettings::default(), &[], None, 42, &mut ());
//! world.act(Action::AddServer, Author::User, &mut ());
//! while world.next_event_by(Time(2_000_000), &mut ()).is_some() {}
//! assert_eq!(world.resolve(&Selector::Voters).len(), 6);
//! ```

use std::sync::Arc;

use raftworks_core::{ChangeRefusal, ServerId, Time};

use super::{World, new_host};
use crate::AdminRefusal;
use crate::action::{Action, Author, FailedPrecondition, MemberChange, Selector, SkipReason};
use crate::event::EventKind;
use crate::host::{Disk, Host};
use crate::observer::Observer;
use crate::settings::{MAX_SERVERS, MemberSettings};
use crate::world::availability::{Contribution, QuorumAnalysis};

/// The simulated operator who turns new servers into voters.
#[derive(Clone, Debug, Default)]
pub(super) struct Operator {
    /// The servers that are not voters yet, oldest first.
    joins: Vec<ServerId>,
    /// The servers that became voters in the last event.
    promoted: Vec<ServerId>,
    /// The next request and its time, if the leader would accept one.
    next: Option<(Time, MemberChange)>,
}

impl Operator {
    /// Returns whether no server is joining, or has just joined.
    #[inline]
    pub(super) fn is_idle(&self) -> bool {
        self.joins.is_empty() && self.promoted.is_empty()
    }

    #[inline]
    pub(super) fn next_time(&self) -> Option<Time> {
        self.next.as_ref().map(|(time, _)| *time)
    }

    pub(super) fn next_action(&self) -> Option<Action> {
        let (_, change) = self.next.clone()?;
        Some(Action::Change { change, by: None })
    }

    /// Gives up on the joining servers that match `is_canceled`. Returns whether there were any.
    pub(super) fn cancel(&mut self, is_canceled: impl Fn(ServerId) -> bool) -> bool {
        let count = self.joins.len();
        self.joins.retain(|&server| !is_canceled(server));

        let has_canceled = self.joins.len() < count;
        if has_canceled {
            self.next = None;
        }
        has_canceled
    }
}

/// Returns the change that `leader` should make next for the joining `server`, if any.
fn next_change(
    server: ServerId,
    analysis: QuorumAnalysis<'_>,
    leader: &Host,
) -> Option<MemberChange> {
    if !leader.node().configuration().contains(server) {
        return Some(MemberChange::AddLearner(server.into()));
    }

    // An unreachable voter would enlarge the quorum without helping to form it.
    let can_store = analysis.can_contribute(leader.id(), server, Contribution::Store);
    if !can_store || !leader.node().has_caught_up(server) {
        return None;
    }
    Some(MemberChange::AddVoter(server.into()))
}

impl World {
    /// Returns the servers that [`Action::AddServer`] has started and that are still to become
    /// voters.
    pub fn joining_servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.operator.joins.iter().copied()
    }

    /// Returns the joining servers that the last event made voters.
    pub fn promoted_servers(&self) -> &[ServerId] {
        &self.operator.promoted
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
    fn is_committed_voter(&self, server: ServerId) -> bool {
        self.leader_host().map(Host::node).is_some_and(|node| {
            node.configuration().is_voter(server)
                && node.configuration_index() <= node.commit_index()
        })
    }

    /// Returns the server beside which a new one stands: the leader, or else the lowest running
    /// voter, or else the lowest voter.
    fn neighbor_of_new_server(&self) -> ServerId {
        if let Some(leader) = self.leader() {
            return leader;
        }

        let voters = self.resolve(&Selector::Voters);
        let is_running = |voter: &&ServerId| self.host(**voter).is_some_and(Host::is_running);
        let voter = voters.iter().find(is_running).or(voters.first());
        voter.copied().unwrap_or(ServerId(1))
    }

    /// Starts a new machine and hands it to the operator.
    pub(super) fn add_server(&mut self, observer: &mut dyn Observer) -> Result<(), SkipReason> {
        let server = self.next_server_id()?;
        let settings = Arc::make_mut(&mut self.cx.settings);
        // A restarting server derives its initial configuration from the settings, so the initial
        // members must not grow with the number of servers.
        settings.members.get_or_insert_with(|| MemberSettings {
            voters: (1..server.0).map(ServerId).collect(),
            ..MemberSettings::default()
        });
        settings.servers = server.0;

        let neighbor = self.neighbor_of_new_server();
        self.network.add_server(&self.cx, self.leader(), neighbor);
        let host = new_host(&self.cx, server, Disk::default());
        observer.on_host_added(&host, self.cx.now);
        self.hosts.push(host);
        self.driver(server, observer).boot();
        self.operator.joins.push(server);
        Ok(())
    }

    /// Makes the request that the operator has planned.
    pub(super) fn run_operator_step(&mut self, observer: &mut dyn Observer) {
        let Some((_, change)) = self.operator.next.take() else {
            return;
        };
        let target = change.target().cloned();
        self.perform_action(
            Action::Change { change, by: None },
            Author::Operator,
            observer,
        );

        // A learner can fall behind just before its promotion. The operator has waited out every
        // other temporary refusal, so retrying would not help.
        if let EventKind::Acted {
            skipped: Some(reason),
            ..
        } = &self.cx.event.kind
            && !matches!(
                reason,
                SkipReason::Refused(AdminRefusal::Change(ChangeRefusal::NotCaughtUp { .. }))
            )
        {
            self.operator.cancel(|id| target == Some(id.into()));
        }
    }

    /// Plans the operator's next request after an event. The operator reacts within one heartbeat
    /// interval.
    pub(super) fn plan_operator_step(&mut self) {
        let promoted: Vec<ServerId> = self
            .joining_servers()
            .filter(|&server| self.is_committed_voter(server))
            .collect();
        self.operator.joins.retain(|id| !promoted.contains(id));
        self.operator.promoted = promoted;

        let Some(change) = self.next_operator_change() else {
            self.operator.next = None;
            return;
        };

        // A request that is already planned keeps its time, or every event would postpone it.
        let is_planned = matches!(&self.operator.next, Some((_, planned)) if *planned == change);
        if !is_planned {
            let due = self.cx.now.after_us(self.cx.settings.heartbeat_us);
            self.operator.next = Some((due, change));
        }
    }

    fn next_operator_change(&self) -> Option<MemberChange> {
        let leader = self.leader_host()?;
        let analysis = QuorumAnalysis::new(self);
        if !leader.node.accepts_membership_change() || !analysis.can_commit(leader) {
            return None;
        }
        self.joining_servers()
            .find_map(|server| next_change(server, analysis, leader))
    }

    fn leader_host(&self) -> Option<&Host> {
        self.host(self.leader()?)
    }
}
