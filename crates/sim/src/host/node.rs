//! The read-only interface through which checkers, selectors and views see a Raft node.
//!
//! A [`SimNode`] is either the core's server or an [external](crate::external) implementation. For
//! the latter, the getters answer from the state that it last reported. They never run the node.
//!
//! All times in this module are readings of the host's clock, which can differ from virtual time.
//!
//! ```
//! use raftworks_sim::{ClusterSettings, Role, Time, World};
//!
//! let mut world = World::new(ClusterSettings::default(), &[], None, 42, &mut ());
//! while world.next_event_by(Time(1_000_000), &mut ()).is_some() {}
//!
//! let leader = world.host(world.leader().unwrap()).unwrap().node();
//! assert_eq!(leader.role(), Role::Leader);
//! assert!(leader.followers().all(|peer| peer.match_index == leader.commit_index()));
//! ```

use std::sync::Arc;

use raftworks_core::{
    Config, Configuration, Entry, Index, Log, Mode, Position, Role, Round, ServerId, Snapshot,
    Term, Time,
};

use crate::host::{CoreNode, ExternalNode, ReportedLog};
use crate::kv::Command;

/// A Raft server in the simulated cluster. Read-only outside the simulator.
#[derive(Clone, Debug)]
pub struct SimNode(Backend);

#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant, reason = "the core is the hot path")]
enum Backend {
    Core(CoreNode),
    External(Box<ExternalNode>),
}

/// A node's log. Indexes start at 1, and the entries up to [`LogView::base`] are compacted.
#[derive(Clone, Copy, Debug)]
pub struct LogView<'a>(LogRef<'a>);

#[derive(Clone, Copy, Debug)]
enum LogRef<'a> {
    Core(&'a Log<Command>),
    Reported(&'a ReportedLog),
}

/// A leader's replication state for one follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FollowerProgress {
    /// The follower's ID.
    pub id: ServerId,
    /// Highest index that the follower is known to have persisted (`matchIndex`).
    pub match_index: Index,
    /// Index of the next entry to send (`nextIndex`).
    pub next_index: Index,
    /// The replication mode, such as probing or sending a snapshot.
    pub mode: Mode,
    /// Number of unacknowledged messages that carry entries.
    pub messages_in_flight: usize,
}

/// The state that Raft itself defines (Figure 2, §6 and §7).
impl SimNode {
    /// Returns the current role.
    #[inline]
    pub fn role(&self) -> Role {
        match &self.0 {
            Backend::Core(node) => node.role(),
            Backend::External(node) => node.role,
        }
    }

    /// Returns whether the node considers itself leader. A later term may have another leader.
    #[inline]
    pub fn is_leader(&self) -> bool {
        match &self.0 {
            Backend::Core(node) => node.is_leader(),
            Backend::External(node) => node.role == Role::Leader,
        }
    }

    /// Returns the leader of the current term, if the node knows it.
    #[inline]
    pub fn leader(&self) -> Option<ServerId> {
        match &self.0 {
            Backend::Core(node) => node.leader(),
            Backend::External(node) => node.leader,
        }
    }

    /// Returns `currentTerm`.
    #[inline]
    pub fn term(&self) -> Term {
        match &self.0 {
            Backend::Core(node) => node.term(),
            Backend::External(node) => node.term,
        }
    }

    /// Returns the candidate that received this node's vote in the current term.
    #[inline]
    pub fn voted_for(&self) -> Option<ServerId> {
        match &self.0 {
            Backend::Core(node) => node.voted_for(),
            Backend::External(node) => node.voted_for,
        }
    }

    /// Returns the log, including entries that are not yet durable.
    #[inline]
    pub fn log(&self) -> LogView<'_> {
        LogView(match &self.0 {
            Backend::Core(node) => LogRef::Core(node.log()),
            Backend::External(node) => LogRef::Reported(&node.log),
        })
    }

    /// Returns the highest index that the node knows to be committed.
    #[inline]
    pub fn commit_index(&self) -> Index {
        match &self.0 {
            Backend::Core(node) => node.commit_index(),
            Backend::External(node) => node.commit,
        }
    }

    /// Returns the highest index that has been passed to the state machine.
    #[inline]
    pub fn last_applied(&self) -> Index {
        match &self.0 {
            Backend::Core(node) => node.last_applied(),
            Backend::External(node) => node.applied,
        }
    }

    /// Returns the index up to which the log is durable.
    #[inline]
    pub fn stable_index(&self) -> Index {
        match &self.0 {
            Backend::Core(node) => node.stable_index(),
            Backend::External(node) => node.stable,
        }
    }

    /// Returns the cluster configuration in effect, which may be uncommitted.
    #[inline]
    pub fn configuration(&self) -> &Configuration {
        match &self.0 {
            Backend::Core(node) => node.configuration(),
            Backend::External(node) => &node.configuration,
        }
    }

    /// Returns the index of the entry that holds [`SimNode::configuration`].
    #[inline]
    pub fn configuration_index(&self) -> Index {
        match &self.0 {
            Backend::Core(node) => node.configuration_index(),
            Backend::External(node) => node.configuration_index,
        }
    }

    /// Returns the metadata of the latest snapshot.
    #[inline]
    pub fn snapshot(&self) -> Option<&Arc<Snapshot>> {
        match &self.0 {
            Backend::Core(node) => node.snapshot(),
            Backend::External(node) => node.snapshot.as_ref(),
        }
    }

    /// Returns the progress of each follower. Empty unless the node is leader.
    pub fn followers(&self) -> impl Iterator<Item = FollowerProgress> + '_ {
        let core = self.as_core().into_iter().flat_map(CoreNode::followers);
        let reported = self.external().into_iter().flat_map(|node| &node.followers);
        core.chain(reported.copied())
    }

    /// Returns the progress of follower `id`, if the node is leader and replicates to it.
    pub fn follower(&self, id: ServerId) -> Option<FollowerProgress> {
        self.followers().find(|follower| follower.id == id)
    }

    /// Returns whether the node is leader and considers follower `id` close enough to its log to
    /// become a voter (dissertation §4.2.1).
    pub fn has_caught_up(&self, id: ServerId) -> bool {
        match &self.0 {
            Backend::Core(node) => node.has_caught_up(id),
            Backend::External(node) => {
                // A leader need not report progress. Waiting for it could then last forever.
                let progress = self.follower(id);
                self.is_leader()
                    && progress.is_none_or(|progress| progress.match_index >= node.commit)
            }
        }
    }

    /// Returns whether the node is a leader that can start a membership change: it has committed an
    /// entry of its term, and no other change or leadership transfer is in progress.
    pub fn accepts_membership_change(&self) -> bool {
        // A library may put a change into effect only when it applies the entry.
        let has_unapplied_change = self.external().is_some_and(|node| {
            node.changes
                .last()
                .is_some_and(|&index| index > node.applied)
        });

        self.is_leader()
            && self.log().term_at(self.commit_index()) == Some(self.term())
            && self.configuration_index() <= self.commit_index()
            && !self.configuration().is_joint()
            && self.transfer_target().is_none()
            && !has_unapplied_change
    }
}

/// The limits of what is known. Where an external node reports nothing, the other getters return
/// defaults, which views must not present as facts.
impl SimNode {
    /// Returns whether the node runs an external implementation instead of the core.
    pub fn is_external(&self) -> bool {
        self.external().is_some()
    }

    /// Returns whether the role, term and commit index are known.
    pub fn reports_status(&self) -> bool {
        self.external()
            .is_none_or(|node| node.capabilities.reports_status)
    }

    /// Returns whether the log is known.
    pub fn reports_log(&self) -> bool {
        self.external()
            .is_none_or(|node| node.capabilities.reports_log)
    }

    /// Returns whether [`SimNode::votes`] is known.
    pub fn reports_votes(&self) -> bool {
        self.external().is_none_or(|node| {
            node.capabilities.reports_messages && node.role != Role::PreCandidate
        })
    }

    /// Returns this leader's `nextIndex` for follower `id`, if it is known.
    pub fn next_index(&self, id: ServerId) -> Option<Index> {
        let is_reported = self.external().is_none_or(|node| {
            node.status
                .followers
                .iter()
                .any(|progress| progress.id == id.0 && progress.next_index.is_some())
        });
        if !is_reported {
            return None;
        }
        Some(self.follower(id)?.next_index)
    }
}

/// Settings and timers.
impl SimNode {
    /// Returns the timeouts, limits and options that the node runs with.
    #[inline]
    pub fn config(&self) -> &Config {
        match &self.0 {
            Backend::Core(node) => node.config(),
            Backend::External(node) => &node.config,
        }
    }

    /// Returns whether the node is eligible to start an election.
    #[inline]
    pub fn may_campaign(&self) -> bool {
        match &self.0 {
            Backend::Core(node) => node.may_campaign(),
            Backend::External(node) => node.configuration.is_voter(node.config.id),
        }
    }

    /// Returns the time of the election timeout, or of the next heartbeat for a leader.
    #[inline]
    pub fn timer(&self) -> Option<Time> {
        match &self.0 {
            Backend::Core(node) => node.timer(),
            // External nodes do not report the time of their next heartbeat.
            Backend::External(node) if node.role == Role::Leader => None,
            Backend::External(node) => node.status.election_deadline_us.map(Time),
        }
    }

    /// Returns the earliest of [`SimNode::timer`] and the timeouts of transfers and reads.
    #[inline]
    pub fn deadline(&self) -> Option<Time> {
        match &self.0 {
            Backend::Core(node) => node.deadline(),
            Backend::External(node) => node.deadline(),
        }
    }
}

/// Operations in progress. Only views and explanations use these. An external node reports few of
/// them.
impl SimNode {
    /// Returns each voter that has replied to this candidate, and whether it granted its vote.
    pub fn votes(&self) -> impl Iterator<Item = (ServerId, bool)> + '_ {
        let core = self.as_core().into_iter().flat_map(|node| node.votes());
        let reported = self.external().into_iter().flat_map(|node| &node.votes);
        core.chain(reported.copied())
    }

    /// Returns the latest heartbeat round of this leader that a quorum has acknowledged.
    pub fn confirmed_round(&self) -> Round {
        self.as_core()
            .map_or(Round(0), |node| node.confirmed_round())
    }

    /// Returns the server to which this leader is transferring leadership.
    pub fn transfer_target(&self) -> Option<ServerId> {
        self.as_core()?.transfer_target()
    }

    /// Returns the time at which this leader's read lease expires.
    pub fn lease_until(&self) -> Option<Time> {
        self.as_core()?.lease_until()
    }

    /// Returns the number of pending reads, including those forwarded by followers.
    #[inline]
    pub fn pending_reads(&self) -> usize {
        match &self.0 {
            Backend::Core(node) => node.pending_reads(),
            Backend::External(node) => node.pending_reads(),
        }
    }
}

/// Access to the node itself, for the code that runs or checks it.
impl SimNode {
    /// Returns the node, if it runs `raftworks-core`.
    #[inline]
    pub fn as_core(&self) -> Option<&CoreNode> {
        match &self.0 {
            Backend::Core(node) => Some(node),
            Backend::External(_) => None,
        }
    }

    /// Returns the node, which must run `raftworks-core`.
    ///
    /// # Panics
    ///
    /// Panics if it runs another implementation.
    #[inline]
    pub fn core(&self) -> &CoreNode {
        self.as_core().expect("the node runs the core")
    }

    #[inline]
    pub(crate) fn core_mut(&mut self) -> &mut CoreNode {
        match &mut self.0 {
            Backend::Core(node) => node,
            Backend::External(_) => unreachable!("the node runs the core"),
        }
    }

    /// Returns the node, if it runs another implementation.
    #[inline]
    pub fn external(&self) -> Option<&ExternalNode> {
        match &self.0 {
            Backend::Core(_) => None,
            Backend::External(node) => Some(node),
        }
    }

    pub(crate) fn external_mut(&mut self) -> &mut ExternalNode {
        match &mut self.0 {
            Backend::Core(_) => unreachable!("the node is external"),
            Backend::External(node) => node,
        }
    }
}

impl From<CoreNode> for SimNode {
    fn from(node: CoreNode) -> SimNode {
        SimNode(Backend::Core(node))
    }
}

impl From<ExternalNode> for SimNode {
    fn from(node: ExternalNode) -> SimNode {
        SimNode(Backend::External(Box::new(node)))
    }
}

impl<'a> LogView<'a> {
    /// Returns the position of the last entry, or the base if the log is empty.
    #[inline]
    pub fn last(self) -> Position {
        match self.0 {
            LogRef::Core(log) => log.last(),
            LogRef::Reported(log) => log.last(),
        }
    }

    /// Returns the position of the last compacted entry, or the default if there is none.
    #[inline]
    pub fn base(self) -> Position {
        match self.0 {
            LogRef::Core(log) => log.base(),
            LogRef::Reported(log) => log.base(),
        }
    }

    /// Returns the entry at `index`, unless it is compacted or beyond the end.
    #[inline]
    pub fn get(self, index: Index) -> Option<&'a Entry<Command>> {
        match self.0 {
            LogRef::Core(log) => log.get(index),
            LogRef::Reported(log) => log.get(index),
        }
    }

    /// Returns the number of entries after the base.
    pub fn len(self) -> u64 {
        self.last().index.0 - self.base().index.0
    }

    /// Returns whether there are no entries after the base.
    pub fn is_empty(self) -> bool {
        self.len() == 0
    }

    /// Returns the term of the entry at `index`, which may be the base.
    #[inline]
    pub fn term_at(self, index: Index) -> Option<Term> {
        match self.0 {
            LogRef::Core(log) => log.term_at(index),
            LogRef::Reported(log) if index == log.base().index => Some(log.base().term),
            LogRef::Reported(log) => log.get(index).map(|entry| entry.term),
        }
    }

    /// Returns whether the log has an entry at `position`. Compacted entries are assumed to match.
    pub fn contains(self, position: Position) -> bool {
        position.index < self.base().index || self.term_at(position.index) == Some(position.term)
    }

    /// Returns the entries in `first..=last` that the log has.
    pub fn range(
        self,
        first: Index,
        last: Index,
    ) -> impl DoubleEndedIterator<Item = &'a Entry<Command>> + Clone + use<'a> {
        let indexes = first.max(self.base().index.next()).0..=last.min(self.last().index).0;
        indexes.filter_map(move |index| self.get(Index(index)))
    }
}
