//! Deliberately incorrect behavior for disabled rules, in the cases where disabling a rule takes
//! more than skipping a check.
//!
//! Without the `ablation` feature, every rule is enabled and the compiler removes these branches.

use alloc::vec::Vec;

use crate::config::Config;
use crate::configuration::Configuration;
use crate::entry::{Command, Entry};
use crate::message::Body;
use crate::note::Observer;
use crate::output::HardState;
#[cfg(feature = "ablation")]
use crate::role::RoleState;
use crate::role::Vote;
use crate::rule::Rule;
use crate::server::Server;
use crate::types::{Index, Position, Term};

impl<C: Command, O: Observer> Server<C, O> {
    /// Returns the term and vote to persist (Figure 2, "persistent state"), omitting any part whose
    /// rule is disabled.
    pub(crate) fn state_to_save(&self) -> HardState {
        let mut state = self.hard_state;
        if !self.config.keeps(Rule::SaveVote) {
            state.voted_for = None;
        }
        if !self.config.keeps(Rule::SaveTerm) {
            state = HardState {
                term: self.log.last().term,
                voted_for: None,
            };
        }
        state
    }

    /// Returns whether a disabled rule lets a reply from an earlier term count.
    pub(crate) fn counts_late(&self, term: Term, body: &Body<C>) -> bool {
        let rule = match body {
            Body::RequestVoteReply { .. } => Rule::VotesOfThisTerm,
            Body::AppendEntriesAccepted { .. } => Rule::AcksOfThisTerm,
            _ => return false,
        };
        term < self.hard_state.term && !self.config.keeps(rule)
    }

    /// Simulates incorrect truncation before `entries` are stored: deletes matching entries or
    /// keeps a conflicting tail, depending on which rules are disabled.
    pub(crate) fn break_rules_of_storing(&mut self, previous: Index, entries: &mut Vec<Entry<C>>) {
        let (base, last) = (self.log.base().index, self.log.last().index);
        // Compacted entries cannot be affected.
        entries.retain(|entry| entry.index > base);
        let end = entries.last().map_or(previous, |entry| entry.index);
        let rest = previous.max(base).next();
        if !self.config.keeps(Rule::KeepMatching) && rest <= last {
            self.remove_from(rest, last);
        }
        if !self.config.keeps(Rule::RemoveTail) && end < last && !entries.is_empty() {
            entries.extend(self.log.range(end.next(), last).cloned());
        }
    }

    /// Returns whether a disabled rule skips the term comparison for `previous`.
    pub(crate) fn trusts_blindly(&self, previous: Position) -> bool {
        let counts_from_0 = previous.index == Index(1) && !self.config.keeps(Rule::MatchFirst);
        counts_from_0 || !self.config.keeps(Rule::MatchPrevious)
    }

    /// If `Rule::SnapshotMatches` is disabled, treats a compacted `previous` entry as a conflict
    /// and deletes the remaining log.
    pub(crate) fn distrust_snapshot(&mut self, previous: Position) {
        let (base, last) = (self.log.base().index, self.log.last().index);
        let trusts = self.config.keeps(Rule::SnapshotMatches) || previous.index >= base;
        if !trusts && base < last {
            self.remove_from(base.next(), last);
        }
    }
}

/// Unsafe operations for applications that simulate a disabled rule.
#[cfg(feature = "ablation")]
impl<C: Command, O: Observer> Server<C, O> {
    /// Deletes the leader's entries from `first` onwards, as if they had never been sent. This
    /// violates Raft's Leader Append-Only property.
    ///
    /// Returns `false` and does nothing unless this server is the leader and `first` is an
    /// uncommitted entry from its current term. Requires the `ablation` feature.
    pub fn take_back(&mut self, first: Index) -> bool {
        let last = self.log.last().index;
        let RoleState::Leader(leader) = &mut self.role else {
            return false;
        };
        if first < leader.first || first <= self.commit || first > last {
            return false;
        }
        for follower in &mut leader.followers {
            follower.take_back(first);
        }
        let taken = self.log.range(first, last);
        let bytes = taken.fold(0_u64, |sum, entry| sum.saturating_add(entry.size_bytes()));
        leader.uncommitted_bytes = leader.uncommitted_bytes.saturating_sub(bytes);
        self.remove_from(first, last);
        true
    }
}

/// Returns whether a disabled rule lets a candidate win with `votes` even if they are not a quorum.
pub(crate) fn wins_without_majority(
    config: &Config,
    configuration: &Configuration,
    votes: &[Vote],
) -> bool {
    if config.is_raft() || configuration.voters().is_empty() {
        return false;
    }
    let all = configuration.all().into_iter();
    let voters = all.filter(|&id| configuration.is_voter(id)).count();
    let granted = votes.iter().filter(|vote| vote.granted).count();
    let majority = granted > voters / 2;
    let half = granted.saturating_mul(2) >= voters;
    (half && !config.keeps(Rule::StrictMajority))
        || (majority && !config.keeps(Rule::CountVotersOnce))
        || (majority && !config.keeps(Rule::BothMajorities))
}
