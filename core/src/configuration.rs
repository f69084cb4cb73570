//! Cluster membership and quorum arithmetic.
//!
//! Raft cannot wait for all servers, because some may be down. It waits for a *quorum*, normally a
//! majority. This is safe because any two majorities have a server in common:
//!
//! - That server votes only once per term, so two candidates cannot both win (§5.2).
//! - If one majority has stored an entry, that server refuses any candidate whose log is less up to
//!   date than its own. This is how a new leader comes to have every committed entry (§5.4.1).
//!
//! For example, if servers 1, 2 and 3 of five store an entry, no candidate can collect three votes
//! without the vote of one of them.
//!
//! Only the overlap matters, so elections and commits can use quorums of different sizes. Five
//! servers can commit with two of them if an election needs four.
//!
//! [`Members`] is one set of voters and learners with its quorum sizes. A [`Configuration`]
//! normally holds one such set. During joint consensus it holds two, and every decision needs a
//! quorum of each (§6). The `membership` module moves a cluster from one configuration to the next.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::error::ConfigurationError;
use crate::types::{Index, ServerId};

/// Largest quorum size that `Members::quorum_value` handles with a stack buffer.
const SMALL_QUORUM: usize = 8;

/// A set of voters and learners, with its quorum sizes.
///
/// IDs are kept in ascending order. No server is both a voter and a learner.
///
/// # Examples
///
/// ```
/// use raftworks_core::{Members, ServerId};
///
/// let voters = [1, 2, 3].map(ServerId).to_vec();
/// let members = Members::new(voters)?.with_learners(vec![ServerId(4)])?;
///
/// // The learner is a member, but does not count toward quorums.
/// assert!(members.contains(ServerId(4)));
/// assert_eq!(members.quorums().commit, 2);
/// # Ok::<(), Box<dyn core::error::Error>>(())
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "crate::serialization::UncheckedMembers")
)]
pub struct Members {
    voters: Vec<ServerId>,
    learners: Vec<ServerId>,
    quorums: Quorums,
    /// Sorted by ID. A server can have an address before it is a member.
    addresses: Vec<(ServerId, Arc<str>)>,
    locked_out: Vec<ServerId>,
}

/// Election and commit quorum sizes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Quorums {
    /// Number of votes needed to elect a leader.
    pub election: usize,
    /// Number of voters needed to commit an entry or to confirm leadership.
    pub commit: usize,
}

impl Quorums {
    /// Returns majority quorums for the given number of voters, as in the paper.
    pub fn majority(voters: usize) -> Quorums {
        let majority = (voters / 2).saturating_add(1);
        Quorums {
            election: majority,
            commit: majority,
        }
    }
}

impl Members {
    /// Creates a set of voters with majority quorums. The IDs can be in any order.
    ///
    /// # Errors
    ///
    /// Returns an error if `voters` is empty or contains a zero or duplicate ID.
    pub fn new(voters: Vec<ServerId>) -> Result<Members, ConfigurationError> {
        let voters = sorted_ids(voters)?;
        if voters.is_empty() {
            return Err(ConfigurationError::NoVoters);
        }
        Ok(Members {
            quorums: Quorums::majority(voters.len()),
            voters,
            learners: Vec::new(),
            addresses: Vec::new(),
            locked_out: Vec::new(),
        })
    }

    /// Sets the learners, which receive the log but do not vote (dissertation 4.2.1).
    ///
    /// # Errors
    ///
    /// Returns an error if an ID is zero, is duplicated or belongs to a voter.
    pub fn with_learners(mut self, learners: Vec<ServerId>) -> Result<Members, ConfigurationError> {
        self.learners = sorted_ids(learners)?;
        if self.learners.iter().any(|id| self.voters.contains(id)) {
            return Err(ConfigurationError::Twice);
        }
        Ok(self)
    }

    /// Sets custom quorum sizes (Howard, Malkhi and Spiegelman, "Flexible Paxos", 2016).
    ///
    /// Every election quorum must intersect every commit quorum. Unlike in Paxos, election quorums
    /// must also intersect each other, so that each term has at most one leader.
    ///
    /// # Errors
    ///
    /// Returns an error if a size is zero or exceeds the number of voters, or if those quorums
    /// could be disjoint.
    pub fn with_quorums(mut self, quorums: Quorums) -> Result<Members, ConfigurationError> {
        let sizes = 1..=self.voters.len();
        if !sizes.contains(&quorums.election) || !sizes.contains(&quorums.commit) {
            return Err(ConfigurationError::QuorumSize);
        }

        self.quorums = quorums;
        match self.disjoint_from(&self) {
            None => Ok(self),
            Some(pair) => Err(ConfigurationError::Disjoint(pair)),
        }
    }

    /// Attaches an application-defined string to a server, usually its network address.
    ///
    /// The string is replicated with the configuration. Raft does not interpret it.
    #[must_use]
    pub fn with_address(mut self, id: ServerId, address: Arc<str>) -> Members {
        self.addresses.retain(|(other, _)| *other != id);
        let slot = self.addresses.partition_point(|(other, _)| *other < id);
        self.addresses.insert(slot, (id, address));
        self
    }

    /// Returns the address attached to a server, if any.
    pub fn address(&self, id: ServerId) -> Option<&Arc<str>> {
        self.addresses
            .iter()
            .find(|(other, _)| *other == id)
            .map(|(_, address)| address)
    }

    /// Returns all addresses in ascending order of ID, including those of servers that have not
    /// been added yet.
    pub fn addresses(&self) -> impl Iterator<Item = (ServerId, &Arc<str>)> {
        self.addresses.iter().map(|(id, address)| (*id, address))
    }

    /// Sets the locked-out servers, whose messages are rejected and which can never rejoin.
    ///
    /// Servers are normally locked out by [`Saved::force_members`](crate::Saved::force_members).
    /// Use this method to decode members from your own storage format.
    ///
    /// # Errors
    ///
    /// Returns an error if any of the servers is a member.
    pub fn with_locked_out(
        mut self,
        mut servers: Vec<ServerId>,
    ) -> Result<Members, ConfigurationError> {
        servers.sort_unstable();
        servers.dedup();
        self.locked_out = servers;
        self.check_locked_out()?;
        Ok(self)
    }

    fn check_locked_out(&self) -> Result<(), ConfigurationError> {
        let member = self.locked_out.iter().find(|&&id| self.contains(id));
        match member {
            Some(&server) => Err(ConfigurationError::LockedOut { server }),
            None => Ok(()),
        }
    }

    /// Returns the former members that are locked out, in ascending order.
    pub fn locked_out(&self) -> &[ServerId] {
        &self.locked_out
    }

    /// Carries over the locked-out servers from `before`, and the addresses of all servers that are
    /// not being removed.
    pub(crate) fn inherit_from(mut self, before: &Members) -> Result<Members, ConfigurationError> {
        self.locked_out.clone_from(&before.locked_out);
        for (id, address) in &before.addresses {
            let is_removed = before.contains(*id) && !self.contains(*id);
            if !is_removed && self.address(*id).is_none() {
                self = self.with_address(*id, Arc::clone(address));
            }
        }
        self.check_locked_out()?;
        Ok(self)
    }

    /// Returns the voters, in ascending order.
    pub fn voters(&self) -> &[ServerId] {
        &self.voters
    }

    /// Returns the learners, in ascending order.
    pub fn learners(&self) -> &[ServerId] {
        &self.learners
    }

    /// Returns the quorum sizes.
    pub fn quorums(&self) -> Quorums {
        self.quorums
    }

    /// Returns whether the server is a voter or a learner.
    pub fn contains(&self, id: ServerId) -> bool {
        self.voters.contains(&id) || self.learners.contains(&id)
    }

    /// Searches for a quorum of `self` and a quorum of `other` that must intersect but do not.
    ///
    /// An election quorum must intersect both the election and the commit quorums of the other set.
    /// `None` means that it is safe to switch between the two sets without joint consensus.
    pub fn disjoint_from(&self, other: &Members) -> Option<DisjointQuorums> {
        let ours = self.quorums;
        let theirs = other.quorums;

        // Two commit quorums need not intersect: entries pass between leaders through elections.
        let pairs = [
            (ours.election, theirs.election),
            (ours.election, theirs.commit),
            (ours.commit, theirs.election),
        ];
        pairs.into_iter().find_map(|(our_size, their_size)| {
            disjoint(&self.voters, our_size, &other.voters, their_size)
        })
    }

    fn count(&self, has: &impl Fn(ServerId) -> bool) -> usize {
        self.voters.iter().filter(|&&id| has(id)).count()
    }

    /// Returns the highest value that a commit quorum has reached.
    ///
    /// For example, if five voters have the values 9, 7, 6, 2 and 0, a majority has reached 6.
    fn quorum_value(&self, value: &impl Fn(ServerId) -> u64) -> u64 {
        // Fast path for a majority of three voters, which has reached their median.
        if let (&[a, b, c], 2) = (&self.voters[..], self.quorums.commit) {
            let (a, b) = (value(a), value(b));
            return value(c).max(a.min(b)).min(a.max(b));
        }

        let mut buffer = [0_u64; SMALL_QUORUM];
        match buffer.get_mut(..self.quorums.commit) {
            Some(highest) => self.small_quorum_value(value, highest),
            None => self.large_quorum_value(value),
        }
    }

    /// Sorts the top values into `highest` in descending order, and returns the lowest of them.
    /// `highest` must be zeroed, with one slot for each voter in a quorum.
    fn small_quorum_value(&self, value: &impl Fn(ServerId) -> u64, highest: &mut [u64]) -> u64 {
        for &id in &self.voters {
            let mut next = value(id);
            for slot in &mut *highest {
                if next > *slot {
                    core::mem::swap(&mut next, slot);
                }
            }
        }
        highest.last().copied().unwrap_or(0)
    }

    /// Counts the voters that have reached each value, which is quadratic but needs no buffer.
    fn large_quorum_value(&self, value: &impl Fn(ServerId) -> u64) -> u64 {
        self.voters
            .iter()
            .map(|&id| value(id))
            .filter(|&floor| self.count(&|id| value(id) >= floor) >= self.quorums.commit)
            .max()
            .unwrap_or(0)
    }
}

/// Two quorums that have no server in common.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DisjointQuorums(pub Vec<ServerId>, pub Vec<ServerId>);

/// Picks subsets of `first` and `second` that have the given sizes and are disjoint, if possible.
fn disjoint(
    first: &[ServerId],
    first_size: usize,
    second: &[ServerId],
    second_size: usize,
) -> Option<DisjointQuorums> {
    // Each side first takes the servers that only it has, then fills up from the shared ones.
    let (shared, only_first): (Vec<_>, Vec<_>) = first.iter().partition(|id| second.contains(id));
    let left: Vec<ServerId> = only_first
        .into_iter()
        .chain(shared)
        .take(first_size)
        .collect();

    let only_second = second.iter().copied().filter(|id| !first.contains(id));
    let still_free = second
        .iter()
        .copied()
        .filter(|id| first.contains(id) && !left.contains(id));
    let right: Vec<ServerId> = only_second.chain(still_free).take(second_size).collect();

    (left.len() == first_size && right.len() == second_size).then_some(DisjointQuorums(left, right))
}

/// Adds the sorted `ids` to the sorted list `all`, without duplicates.
fn merge_sorted(all: &mut Vec<ServerId>, ids: &[ServerId]) {
    if all.is_empty() {
        *all = ids.to_vec();
        return;
    }
    for &id in ids {
        if let Err(slot) = all.binary_search(&id) {
            all.insert(slot, id);
        }
    }
}

fn sorted_ids(ids: Vec<ServerId>) -> Result<Vec<ServerId>, ConfigurationError> {
    let mut sorted: Vec<ServerId> = Vec::with_capacity(ids.len());
    for id in ids {
        if id.0 == 0 {
            return Err(ConfigurationError::IdIsZero);
        }
        match sorted.binary_search(&id) {
            Ok(_) => return Err(ConfigurationError::Twice),
            Err(slot) => sorted.insert(slot, id),
        }
    }
    Ok(sorted)
}

/// The cluster membership in effect at some point in the log (dissertation, chapter 4).
///
/// A configuration normally has one set of [`Members`]. During joint consensus it also has the
/// outgoing set, and decisions need a quorum of both.
///
/// # Examples
///
/// ```
/// use raftworks_core::{Configuration, Leave, Members, ServerId};
///
/// let old = Members::new([1, 2, 3].map(ServerId).to_vec())?;
/// let new = Members::new([3, 4, 5].map(ServerId).to_vec())?;
/// let joint = Configuration::joint(old, new, Leave::Automatic);
///
/// // Servers 1 to 3 are a majority of all five, but not of the new members.
/// assert!(!joint.is_quorum(|id| id.0 <= 3));
/// assert!(joint.is_quorum(|id| id.0 <= 4));
/// # Ok::<(), Box<dyn core::error::Error>>(())
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "crate::serialization::UncheckedConfiguration")
)]
pub struct Configuration {
    /// `None` only for [`Configuration::joining`], which has no `outgoing` members either.
    members: Option<Members>,
    outgoing: Option<Members>,
    leave: Leave,
}

/// Policy for leaving a joint configuration.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Leave {
    /// The leader leaves the joint configuration as soon as it is committed (dissertation 4.3).
    #[default]
    Automatic,
    /// The joint configuration stays until the application submits
    /// [`Change::Leave`](crate::Change::Leave).
    OnRequest,
}

impl From<Members> for Configuration {
    fn from(members: Members) -> Configuration {
        Configuration {
            members: Some(members),
            outgoing: None,
            leave: Leave::Automatic,
        }
    }
}

impl Configuration {
    /// Creates a configuration of voters with majority quorums. The IDs can be in any order.
    ///
    /// # Errors
    ///
    /// Returns an error if `voters` is empty or contains a zero or duplicate ID.
    pub fn new(voters: Vec<ServerId>) -> Result<Configuration, ConfigurationError> {
        Members::new(voters).map(Configuration::from)
    }

    /// Returns the empty configuration, for a server that is about to be added to an existing
    /// cluster.
    ///
    /// The server does not start elections until the leader has sent it a configuration in which it
    /// votes. It must reply to the leader before it knows any [addresses](Members::with_address),
    /// so your transport should include the sender's address with each message.
    pub fn joining() -> Configuration {
        Configuration {
            members: None,
            outgoing: None,
            leave: Leave::Automatic,
        }
    }

    /// Creates a joint configuration for the transition from `outgoing` to `members` (§6).
    ///
    /// A leader creates joint configurations itself for
    /// [`Change::Replace`](crate::Change::Replace). Use this constructor to decode one from your
    /// own storage format.
    pub fn joint(outgoing: Members, members: Members, leave: Leave) -> Configuration {
        Configuration {
            members: Some(members),
            outgoing: Some(outgoing),
            leave,
        }
    }

    /// Returns the members (the incoming ones, if joint), or `None` for [`Configuration::joining`].
    pub fn members(&self) -> Option<&Members> {
        self.members.as_ref()
    }

    /// Returns the members that are being replaced, if the configuration is joint.
    pub fn outgoing(&self) -> Option<&Members> {
        self.outgoing.as_ref()
    }

    /// Returns the [address](Members::with_address) attached to a server, if any.
    pub fn address(&self, id: ServerId) -> Option<&Arc<str>> {
        self.sets().find_map(|members| members.address(id))
    }

    /// Returns whether this is a joint configuration.
    pub fn is_joint(&self) -> bool {
        self.outgoing.is_some()
    }

    /// Returns the policy for leaving this configuration, which matters only if it is joint.
    pub fn leave(&self) -> Leave {
        self.leave
    }

    /// Returns the voters of [`Configuration::members`], in ascending order.
    pub fn voters(&self) -> &[ServerId] {
        self.members.as_ref().map_or(&[], Members::voters)
    }

    /// Returns whether the server is a voter in either set of members.
    pub fn is_voter(&self, id: ServerId) -> bool {
        self.any(|members| members.voters.contains(&id))
    }

    /// Returns whether the server is locked out.
    pub(crate) fn locks_out(&self, id: ServerId) -> bool {
        self.any(|members| members.locked_out.contains(&id))
    }

    /// Returns the former members that are locked out, without duplicates.
    pub fn locked_out(&self) -> impl Iterator<Item = ServerId> + '_ {
        let incoming = self.members().map_or(&[][..], Members::locked_out);
        let outgoing = self.outgoing().map_or(&[][..], Members::locked_out);
        let only_outgoing = outgoing.iter().filter(|id| !incoming.contains(id));
        incoming.iter().chain(only_outgoing).copied()
    }

    /// Returns whether the server is a voter or a learner in either set of members.
    pub fn contains(&self, id: ServerId) -> bool {
        self.any(|members| members.contains(id))
    }

    /// Returns all voters and learners, sorted and without duplicates.
    pub fn all(&self) -> Vec<ServerId> {
        let mut all = Vec::new();
        self.add_all_to(&mut all);
        all
    }

    /// Merges all voters and learners into the sorted list `all`.
    pub(crate) fn add_all_to(&self, all: &mut Vec<ServerId>) {
        for members in self.sets() {
            merge_sorted(all, &members.voters);
            merge_sorted(all, &members.learners);
        }
    }

    /// Returns the size of the smallest election quorum that includes every member for which `has`
    /// returns `true`.
    ///
    /// This is the total number of votes that a candidate needs, given the votes that it already
    /// has. In a joint configuration, one vote can count toward both sets.
    ///
    /// # Examples
    ///
    /// ```
    /// use raftworks_core::{Configuration, Leave, Members, ServerId};
    ///
    /// let old = Members::new([1, 2, 3].map(ServerId).to_vec())?;
    /// let new = Members::new([3, 4, 5].map(ServerId).to_vec())?;
    /// let joint = Configuration::joint(old, new, Leave::Automatic);
    ///
    /// // Server 1 can win with servers 3 and 4, because server 3 counts in both sets.
    /// assert_eq!(joint.votes_needed(|id| id == ServerId(1)), 3);
    /// # Ok::<(), Box<dyn core::error::Error>>(())
    /// ```
    pub fn votes_needed(&self, has: impl Fn(ServerId) -> bool) -> usize {
        let votes = self.all().into_iter().filter(|&id| has(id)).count();

        // Without members there is no quorum, so a joining server is always one vote short.
        let lacks =
            |members: &Members| members.quorums.election.saturating_sub(members.count(&has));
        let new_missing = self.members().map_or(1, lacks);
        let old_missing = self.outgoing().map_or(0, lacks);

        // A voter of both sets that has not voted yet can fill a gap in each (§6).
        let old_voters: &[ServerId] = self.outgoing().map_or(&[], Members::voters);
        let shared = self
            .voters()
            .iter()
            .filter(|&&id| old_voters.contains(&id) && !has(id))
            .count();
        let overlap = shared.min(new_missing).min(old_missing);

        votes
            .saturating_add(new_missing)
            .saturating_add(old_missing)
            .saturating_sub(overlap)
    }

    /// Returns whether the servers for which `has` returns `true` form an election quorum (§5.2).
    /// A joint configuration needs one in each set (§6).
    pub fn is_quorum(&self, has: impl Fn(ServerId) -> bool) -> bool {
        self.members.is_some()
            && self
                .sets()
                .all(|members| members.count(&has) >= members.quorums.election)
    }

    /// Returns the highest index that a commit quorum has reached, given each voter's match index
    /// (§5.3).
    pub fn quorum_index(&self, reached: impl Fn(ServerId) -> Index) -> Index {
        Index(self.quorum_value(|id| reached(id).0))
    }

    /// Returns a lower bound on the size of a commit quorum. A joint configuration may need more
    /// servers.
    pub(crate) fn min_commit_quorum(&self) -> usize {
        self.members().map_or(0, |members| members.quorums.commit)
    }

    /// Returns a copy with each commit quorum reduced by one, to simulate a disabled rule.
    pub(crate) fn with_smaller_commit_quorum(&self) -> Configuration {
        let mut fewer = self.clone();
        for members in fewer.members.iter_mut().chain(&mut fewer.outgoing) {
            let enough = members.quorums.commit.saturating_sub(1);
            members.quorums.commit = enough.max(1);
        }
        fewer
    }

    /// Returns the highest value that a commit quorum has reached, in both sets if joint (§6).
    pub(crate) fn quorum_value(&self, value: impl Fn(ServerId) -> u64) -> u64 {
        let reached = |members: &Members| members.quorum_value(&value);
        let new = self.members.as_ref().map_or(0, reached);
        self.outgoing
            .as_ref()
            .map_or(new, |old| new.min(reached(old)))
    }

    /// Returns the voters that could complete a commit quorum, given the servers for which `has`
    /// returns `true`.
    ///
    /// The result lists every remaining voter of each set that lacks a quorum, even if fewer would
    /// suffice. It is empty if there is already a quorum.
    pub fn missing(&self, has: impl Fn(ServerId) -> bool) -> Vec<ServerId> {
        let mut missing: Vec<ServerId> = Vec::new();
        for members in self.sets() {
            if members.count(&has) >= members.quorums.commit {
                continue;
            }
            for &id in &members.voters {
                if !has(id) && !missing.contains(&id) {
                    missing.push(id);
                }
            }
        }
        missing
    }

    /// Returns whether either set of members satisfies `predicate`. Called for every message.
    fn any(&self, predicate: impl Fn(&Members) -> bool) -> bool {
        self.members.as_ref().is_some_and(&predicate)
            || self.outgoing.as_ref().is_some_and(predicate)
    }

    /// Iterates over the one or two sets of members.
    fn sets(&self) -> impl Iterator<Item = &Members> {
        self.members.iter().chain(&self.outgoing)
    }
}
