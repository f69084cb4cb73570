//! Lets a server deliberately break a rule of Raft, to show why the rule is needed. Most rules are
//! disabled by skipping a check elsewhere in the crate. This module holds the cases that need extra
//! code, such as not saving the vote to disk.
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
use crate::role::VoteReply;
use crate::rule::Rule;
use crate::server::Server;
use crate::types::{Index, Position, Term};

impl<C: Command, O: Observer> Server<C, O> {
    /// Returns the term and vote to persist (Figure 2, "persistent state"), omitting any part whose
    /// rule is disabled.
    pub(crate) fn hard_state_to_persist(&self) -> HardState {
        let mut state = self.hard_state;
        if !self.config.rule_enabled(Rule::SaveVote) {
            state.voted_for = None;
        }
        if !self.config.rule_enabled(Rule::SaveTerm) {
            // A restart then forgets any term that never reached the log.
            state = HardState {
                term: self.log.last().term,
                voted_for: None,
            };
        }
        state
    }

    /// Returns whether a disabled rule lets a reply from an earlier term count.
    pub(crate) fn accepts_stale_reply(&self, term: Term, body: &Body<C>) -> bool {
        let rule = match body {
            Body::RequestVoteReply { .. } => Rule::VotesOfThisTerm,
            Body::AppendEntriesAccepted { .. } => Rule::AcksOfThisTerm,
            _ => return false,
        };
        term < self.hard_state.term && !self.config.rule_enabled(rule)
    }

    /// Simulates incorrect truncation before `entries` are stored: deletes matching entries or
    /// keeps a conflicting tail, depending on which rules are disabled.
    pub(crate) fn ablate_truncation(&mut self, previous: Index, entries: &mut Vec<Entry<C>>) {
        let base = self.log.base().index;
        let last = self.log.last().index;

        // Compacted entries cannot be affected.
        entries.retain(|entry| entry.index > base);

        // The bug: truncate after `previous`, whether or not anything conflicts.
        let rest = previous.max(base).next();
        if !self.config.rule_enabled(Rule::KeepMatching) && rest <= last {
            self.truncate_log(rest, last);
        }

        // The bug: overwrite entries in place. The old tail survives by being appended again.
        let end = entries.last().map_or(previous, |entry| entry.index);
        if !self.config.rule_enabled(Rule::RemoveTail) && end < last && !entries.is_empty() {
            entries.extend(self.log.range(end.next(), last).cloned());
        }
    }

    /// Returns whether a disabled rule skips the term comparison for `previous`.
    pub(crate) fn skips_consistency_check(&self, previous: Position) -> bool {
        let off_by_one = previous.index == Index(1) && !self.config.rule_enabled(Rule::MatchFirst);
        off_by_one || !self.config.rule_enabled(Rule::MatchPrevious)
    }

    /// If `Rule::SnapshotMatches` is disabled, treats a compacted `previous` entry as a conflict
    /// and deletes the remaining log.
    pub(crate) fn ablate_snapshot_match(&mut self, previous: Position) {
        if self.config.rule_enabled(Rule::SnapshotMatches) {
            return;
        }

        let base = self.log.base().index;
        let last = self.log.last().index;
        let previous_is_compacted = previous.index < base;
        if previous_is_compacted && base < last {
            self.truncate_log(base.next(), last);
        }
    }
}

/// Unsafe operations for applications that simulate a disabled rule.
#[cfg(feature = "ablation")]
impl<C: Command, O: Observer> Server<C, O> {
    /// Deletes the leader's entries from `first` onward, as if they had never been sent. This
    /// violates Raft's Leader Append-Only property.
    ///
    /// Returns `false` and does nothing unless this server is the leader and `first` is an
    /// uncommitted entry from its current term. Requires the `ablation` feature.
    pub fn retract_from(&mut self, first: Index) -> bool {
        let last = self.log.last().index;
        let RoleState::Leader(leader) = &mut self.role else {
            return false;
        };
        if first < leader.first_index || first <= self.commit || first > last {
            return false;
        }

        for follower in &mut leader.followers {
            follower.retract_from(first);
        }
        let bytes = self.log.command_bytes(first, last);
        leader.uncommitted_bytes = leader.uncommitted_bytes.saturating_sub(bytes);
        self.truncate_log(first, last);
        true
    }
}

/// Returns whether a disabled rule lets a candidate win with `votes` even if they are not a quorum.
pub(crate) fn wins_without_majority(
    config: &Config,
    configuration: &Configuration,
    votes: &[VoteReply],
) -> bool {
    if config.raft_guarantees_hold() || configuration.voters().is_empty() {
        return false;
    }

    // A naive tally: it merges the sets of a joint configuration, and counts replies, not voters.
    let voters = configuration
        .all()
        .into_iter()
        .filter(|&id| configuration.is_voter(id))
        .count();
    let granted = votes.iter().filter(|vote| vote.granted).count();

    // The bug: `>=` in place of `>`. Even so, a candidate needs at least one vote.
    if !config.rule_enabled(Rule::StrictMajority) {
        return granted >= (voters / 2).max(1);
    }

    // The bug: a majority of the naive tally is taken for a quorum.
    let counts_duplicates = !config.rule_enabled(Rule::CountVotersOnce);
    let merges_joint_sets = !config.rule_enabled(Rule::BothMajorities);
    (counts_duplicates || merges_joint_sets) && granted > voters / 2
}
