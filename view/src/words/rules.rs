//! The rules of Raft that can be switched off.

use raftworks_core::Rule as RaftRule;
use raftworks_sim::{Rule, RuleGroup};

use super::rules;
use super::text::{Text, text};

/// The texts of this file.
pub struct Rules {
    /// Over those that the chapters show.
    pub first: &'static str,
    pub elections: &'static str,
    pub replication: &'static str,
    pub commitment: &'static str,
    pub clients: &'static str,
    pub membership: &'static str,
    /// `docs/rules.md` has the same words.
    pub rules: RuleTexts,
}

/// What a rule asks for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RuleText {
    /// It is called so.
    pub sentence: &'static str,
    /// The section that it is from.
    pub section: &'static str,
    /// What people type to find it: what they see without it.
    pub also: &'static str,
}

/// The words of a rule: its sentence, its section, and what people type to find it.
pub(super) const fn rule(
    sentence: &'static str,
    section: &'static str,
    also: &'static str,
) -> RuleText {
    RuleText {
        sentence,
        section,
        also,
    }
}

/// What a server does for lack of a rule.
#[derive(Clone, Copy, Debug)]
pub struct Fault {
    /// As a sentence. A server.
    pub does: Text<1>,
    /// What stands beside that server in the picture.
    pub mark: &'static str,
}

/// The words of a fault.
pub(super) const fn fault(does: &'static str, mark: &'static str) -> Fault {
    Fault {
        does: text(does),
        mark,
    }
}

/// Makes a text for each rule.
macro_rules! texts_of_rules {
    ($Texts:ident($Text:ty)) => {
        texts_of! { $Texts($Text) for Rule {
            vote_up_to_date: Rule::Raft(RaftRule::VoteUpToDate),
            vote_by_last_term: Rule::Raft(RaftRule::VoteByLastTerm),
            save_vote: Rule::Raft(RaftRule::SaveVote),
            save_term: Rule::Raft(RaftRule::SaveTerm),
            vote_after_write: Rule::Raft(RaftRule::VoteAfterWrite),
            one_vote: Rule::Raft(RaftRule::OneVote),
            vote_for_self: Rule::Raft(RaftRule::VoteForSelf),
            keep_vote: Rule::Raft(RaftRule::KeepVote),
            votes_of_this_term: Rule::Raft(RaftRule::VotesOfThisTerm),
            count_voters_once: Rule::Raft(RaftRule::CountVotersOnce),
            strict_majority: Rule::Raft(RaftRule::StrictMajority),
            both_majorities: Rule::Raft(RaftRule::BothMajorities),
            timer_after_grant: Rule::Raft(RaftRule::TimerAfterGrant),
            timer_after_append: Rule::Raft(RaftRule::TimerAfterAppend),
            random_timeouts: Rule::Raft(RaftRule::RandomTimeouts),
            terms_in_answers: Rule::Raft(RaftRule::TermsInAnswers),
            match_previous: Rule::Raft(RaftRule::MatchPrevious),
            match_first: Rule::Raft(RaftRule::MatchFirst),
            keep_matching: Rule::Raft(RaftRule::KeepMatching),
            remove_tail: Rule::Raft(RaftRule::RemoveTail),
            refuse_old_terms: Rule::Raft(RaftRule::RefuseOldTerms),
            ack_verified: Rule::Raft(RaftRule::AckVerified),
            match_answered: Rule::Raft(RaftRule::MatchAnswered),
            acks_of_this_term: Rule::Raft(RaftRule::AcksOfThisTerm),
            forget_match: Rule::Raft(RaftRule::ForgetMatch),
            ignore_old_refusals: Rule::Raft(RaftRule::IgnoreOldRefusals),
            next_moves_back: Rule::Raft(RaftRule::NextMovesBack),
            leader_appends: Rule::Raft(RaftRule::LeaderAppends),
            snapshot_matches: Rule::Raft(RaftRule::SnapshotMatches),
            keep_unwritten: Rule::KeepUnwritten,
            commit_own_term: Rule::Raft(RaftRule::CommitOwnTerm),
            commit_majority: Rule::Raft(RaftRule::CommitMajority),
            commit_verified: Rule::Raft(RaftRule::CommitVerified),
            refusal_is_no_match: Rule::Raft(RaftRule::RefusalIsNoMatch),
            apply_committed: Rule::Raft(RaftRule::ApplyCommitted),
            ack_after_write: Rule::Raft(RaftRule::AckAfterWrite),
            count_own_writes: Rule::Raft(RaftRule::CountOwnWrites),
            restart_uncommitted: Rule::Raft(RaftRule::RestartUncommitted),
            noop: Rule::Raft(RaftRule::Noop),
            damage_is_no_end: Rule::DamageIsNoEnd,
            confirm_reads: Rule::Raft(RaftRule::ConfirmReads),
            read_own_term: Rule::Raft(RaftRule::ReadOwnTerm),
            read_majority: Rule::Raft(RaftRule::ReadMajority),
            lease_ends: Rule::Raft(RaftRule::LeaseEnds),
            lease_ends_with_transfer: Rule::Raft(RaftRule::LeaseEndsWithTransfer),
            lease_outlives_restart: Rule::Raft(RaftRule::LeaseOutlivesRestart),
            apply_once: Rule::ApplyOnce,
            sessions_in_snapshot: Rule::SessionsInSnapshot,
            step_down_is_no_failure: Rule::StepDownIsNoFailure,
            change_in_own_term: Rule::Raft(RaftRule::ChangeInOwnTerm),
            one_change: Rule::Raft(RaftRule::OneChange),
            leave_committed: Rule::Raft(RaftRule::LeaveCommitted),
            latest_configuration: Rule::Raft(RaftRule::LatestConfiguration),
            configuration_in_snapshot: Rule::Raft(RaftRule::ConfigurationInSnapshot),
            snapshot_drops_configuration: Rule::Raft(RaftRule::SnapshotDropsConfiguration),
            newer_snapshots: Rule::Raft(RaftRule::NewerSnapshots),
            removed_campaigns: Rule::Raft(RaftRule::RemovedCampaigns),
        } }
    };
}

texts_of_rules!(RuleTexts(RuleText));
texts_of_rules!(FaultTexts(Fault));

/// What a rule asks for.
pub fn rule_text(rule: Rule) -> RuleText {
    rules().rules.of(rule)
}

/// The heading over the rules that the chapters show.
pub fn first_rules() -> &'static str {
    rules().first
}

/// A group of rules.
pub fn rule_group(group: RuleGroup) -> &'static str {
    let words = rules();
    match group {
        RuleGroup::Elections => words.elections,
        RuleGroup::Replication => words.replication,
        RuleGroup::Commitment => words.commitment,
        RuleGroup::Clients => words.clients,
        RuleGroup::Membership => words.membership,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::words::modified;

    #[test]
    fn a_modified_run_says_so() {
        let all = Rule::all();
        assert_eq!(modified(&[], &[]), None);
        let one = modified(&all[..1], &all[..1]);
        assert_eq!(one.as_deref(), Some("Raft without a rule"));
        let two = modified(&all[..2], &all[..2]);
        assert_eq!(two.as_deref(), Some("Raft without 2 rules"));
        let before = modified(&[], &all[..2]);
        assert_eq!(before.as_deref(), Some("Raft, for a while without 2 rules"));
    }
}
