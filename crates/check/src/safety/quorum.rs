//! Decides for the safety checker whether a set of servers is a quorum, using one bit per server.
//! It does not reuse the Raft library's quorum logic, so that it can catch bugs in that logic.

use std::sync::Arc;

use raftworks_core::{Configuration, Index, Members, ServerId};
use raftworks_sim::external::Capabilities;
use raftworks_sim::hash::configuration_hash;

/// Set of servers, with one bit per server.
pub(super) type ServerSet = u128;

/// Returns the set that contains only `server`, or the empty set if the id is outside `1..=128`.
pub(super) fn server_bit(server: ServerId) -> ServerSet {
    let offset = server.0.wrapping_sub(1);
    u32::try_from(offset)
        .ok()
        .and_then(|offset| 1_u128.checked_shl(offset))
        .unwrap_or(0)
}

/// A set of voters with its election and commit quorum sizes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct VoterSet {
    bits: ServerSet,
    count: u32,
    election_quorum: u32,
    commit_quorum: u32,
}

impl VoterSet {
    fn new(members: &Members) -> VoterSet {
        let voters = members.voters();
        let count = voters.len() as u32;
        let majority = count / 2 + 1;
        let quorums = members.quorums();
        let election = quorums.election as u32;
        let commit = quorums.commit as u32;

        // Accept custom quorum sizes only if they are safe: every election quorum must intersect
        // every other election quorum and every commit quorum.
        let is_safe = 2 * election > count && election + commit > count;
        VoterSet {
            bits: voters.iter().fold(0, |bits, &id| bits | server_bit(id)),
            count,
            election_quorum: if is_safe { election } else { majority },
            commit_quorum: if is_safe { commit } else { majority },
        }
    }

    /// Returns the number of voters that are in exactly one of the two sets.
    fn differences(self, other: VoterSet) -> u32 {
        (self.bits ^ other.bits).count_ones()
    }

    /// Returns whether the two sets have disjoint quorums where safety requires an overlap: between
    /// two election quorums, or between an election and a commit quorum.
    fn can_be_disjoint(self, other: VoterSet) -> bool {
        let common = (self.bits & other.bits).count_ones();
        let pairs = [
            (self.election_quorum, other.election_quorum),
            (self.election_quorum, other.commit_quorum),
            (self.commit_quorum, other.election_quorum),
        ];
        pairs.iter().any(|&(first, second)| {
            // Each quorum takes as few voters as it can from the common ones.
            let from_common = first.saturating_sub(self.count - common)
                + second.saturating_sub(other.count - common);
            from_common <= common
        })
    }
}

/// The quorums of a configuration.
///
/// It has one voter set, two during joint consensus, or none for a server that has not joined a
/// cluster yet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct QuorumConfig {
    /// Index of the configuration entry, or 0 for the initial configuration.
    pub(super) index: Index,
    /// Hash of the entire configuration.
    hash: u64,
    /// The voters, or the incoming ones during joint consensus.
    members: Option<VoterSet>,
    outgoing: Option<VoterSet>,
}

impl QuorumConfig {
    pub(super) fn new(index: Index, configuration: &Configuration) -> QuorumConfig {
        QuorumConfig {
            index,
            hash: configuration_hash(configuration),
            members: configuration.members().map(VoterSet::new),
            outgoing: configuration.outgoing().map(VoterSet::new),
        }
    }

    /// Returns this configuration with the quorum sizes that an `external` implementation declares.
    pub(super) fn declared_by(mut self, external: Option<&Capabilities>) -> QuorumConfig {
        let Some(capabilities) = external else {
            return self;
        };

        for set in self.members.iter_mut().chain(&mut self.outgoing) {
            let sizes = capabilities.commit_quorum.sizes(set.count as usize);
            set.election_quorum = sizes.election as u32;
            set.commit_quorum = sizes.commit as u32;
        }
        self
    }

    pub(super) fn is_joint(&self) -> bool {
        self.outgoing.is_some()
    }

    /// Returns whether the two configurations are equal, apart from their indexes.
    pub(super) fn is_identical(&self, other: &QuorumConfig) -> bool {
        self.hash == other.hash
    }

    /// Returns whether the two configurations differ at most in their learners and quorum sizes.
    pub(super) fn has_same_voters(&self, other: &QuorumConfig) -> bool {
        let voters = |set: VoterSet| set.bits;
        self.sets().map(voters).eq(other.sets().map(voters))
    }

    /// Returns the voters of both sets.
    pub(super) fn voters(&self) -> ServerSet {
        self.sets().fold(0, |voters, set| voters | set.bits)
    }

    fn sets(&self) -> impl Iterator<Item = VoterSet> {
        self.members.into_iter().chain(self.outgoing)
    }

    /// Returns whether `servers` contains an election quorum.
    pub(super) fn is_election_quorum(&self, servers: ServerSet) -> bool {
        let has_quorum = |set: VoterSet| (set.bits & servers).count_ones() >= set.election_quorum;
        self.members.is_some() && self.sets().all(has_quorum)
    }

    /// Returns whether `servers` overlaps every election quorum of each voter set.
    pub(super) fn is_read_quorum(&self, servers: ServerSet) -> bool {
        let overlaps = |set: VoterSet| (set.bits & !servers).count_ones() < set.election_quorum;
        self.members.is_some() && self.sets().all(overlaps)
    }

    /// Returns whether `servers` contains a commit quorum.
    pub(super) fn is_commit_quorum(&self, servers: ServerSet) -> bool {
        let has_quorum = |set: VoterSet| (set.bits & servers).count_ones() >= set.commit_quorum;
        self.members.is_some() && self.sets().all(has_quorum)
    }

    /// Returns whether this configuration may directly follow `before` (dissertation 4.1, 4.3).
    pub(super) fn may_follow(&self, before: &QuorumConfig) -> bool {
        match (before.outgoing, self.outgoing) {
            // Single-server change.
            (None, None) => match (before.members, self.members) {
                (Some(old), Some(new)) => old.differences(new) <= 1,
                _ => false,
            },
            // Entering joint consensus: the outgoing half must be the old configuration.
            (None, Some(outgoing)) => before.members == Some(outgoing),
            // Leaving joint consensus: the result must be the incoming half.
            (Some(_), None) => before.members == self.members,
            (Some(_), Some(_)) => false,
        }
    }

    /// Returns whether the two configurations can have disjoint quorums. This is the case unless
    /// some pair of their voter sets always overlaps.
    pub(super) fn has_overlap_hazard(&self, other: &QuorumConfig) -> bool {
        let both_have_voters = self.members.is_some() && other.members.is_some();
        both_have_voters
            && self
                .sets()
                .all(|ours| other.sets().all(|theirs| ours.can_be_disjoint(theirs)))
    }
}

/// The configurations in a log, in order. The first is the server's initial configuration, or that
/// of its snapshot.
#[derive(Clone, Debug)]
pub(super) struct ConfigurationHistory(Arc<Vec<QuorumConfig>>);

impl ConfigurationHistory {
    pub(super) fn new(first: QuorumConfig) -> ConfigurationHistory {
        ConfigurationHistory(Arc::new(vec![first]))
    }

    pub(super) fn push(&mut self, quorum_config: QuorumConfig) {
        Arc::make_mut(&mut self.0).push(quorum_config);
    }

    /// Removes the configurations from index `first` onward, always keeping the oldest. Returns
    /// whether any was removed.
    pub(super) fn truncate_from(&mut self, first: Index) -> bool {
        let removes = self.0.len() > 1 && self.latest().index >= first;
        if removes {
            let keep = self.0.partition_point(|config| config.index < first);
            Arc::make_mut(&mut self.0).truncate(keep.max(1));
        }
        removes
    }

    /// Replaces all configurations with the one from a snapshot.
    pub(super) fn reset(&mut self, quorum_config: QuorumConfig) {
        let list = Arc::make_mut(&mut self.0);
        list.clear();
        list.push(quorum_config);
    }

    pub(super) fn latest(&self) -> &QuorumConfig {
        self.0
            .last()
            .expect("at least one configuration is retained")
    }

    /// Returns the configuration in effect at `index`.
    pub(super) fn at(&self, index: Index) -> &QuorumConfig {
        self.0
            .iter()
            .rfind(|config| config.index <= index)
            .unwrap_or(&self.0[0])
    }

    /// Returns the configuration that introduced the voters in effect at `index`.
    pub(super) fn voter_change_at(&self, index: Index) -> &QuorumConfig {
        let current = self.at(index);
        self.0
            .iter()
            .rev()
            .filter(|config| config.index <= index)
            .take_while(|config| config.has_same_voters(current))
            .last()
            .unwrap_or(current)
    }

    /// Returns the configurations with an index greater than `after` and at most `last`.
    pub(super) fn between(&self, after: Index, last: Index) -> impl Iterator<Item = &QuorumConfig> {
        let offset = self.0.partition_point(|config| config.index <= after);
        self.0[offset..]
            .iter()
            .take_while(move |config| config.index <= last)
    }
}
