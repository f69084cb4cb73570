//! Descriptions of the Raft rules that a user can disable to see what breaks. One such
//! rule is that a retried command is applied only once.

use raftworks_core::Rule as RaftRule;
use raftworks_sim::{Rule, RuleGroup, ServerId};

use crate::t;

/// Description of a rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RuleText {
    /// The rule in one sentence.
    pub sentence: &'static str,
    /// The source that states or implies the rule, usually a section of the paper or dissertation.
    pub section: &'static str,
    /// Search keywords: the symptoms of disabling the rule.
    pub keywords: &'static str,
}

/// Looks up a [`RuleText`] by message id.
macro_rules! rule_text {
    ($id:literal) => {
        RuleText {
            sentence: t!($id),
            section: t!(concat!($id, ".section")),
            keywords: t!(concat!($id, ".also")),
        }
    };
}

/// Returns the description of `rule`.
pub fn rule_text(rule: Rule) -> RuleText {
    match rule {
        Rule::Raft(RaftRule::VoteUpToDate) => rule_text!("rule-vote-up-to-date"),
        Rule::Raft(RaftRule::VoteByLastTerm) => rule_text!("rule-vote-by-last-term"),
        Rule::Raft(RaftRule::SaveVote) => rule_text!("rule-save-vote"),
        Rule::Raft(RaftRule::SaveTerm) => rule_text!("rule-save-term"),
        Rule::Raft(RaftRule::VoteAfterWrite) => rule_text!("rule-vote-after-write"),
        Rule::Raft(RaftRule::OneVote) => rule_text!("rule-one-vote"),
        Rule::Raft(RaftRule::VoteForSelf) => rule_text!("rule-vote-for-self"),
        Rule::Raft(RaftRule::KeepVote) => rule_text!("rule-keep-vote"),
        Rule::Raft(RaftRule::VotesOfThisTerm) => rule_text!("rule-votes-of-this-term"),
        Rule::Raft(RaftRule::CountVotersOnce) => rule_text!("rule-count-voters-once"),
        Rule::Raft(RaftRule::StrictMajority) => rule_text!("rule-strict-majority"),
        Rule::Raft(RaftRule::BothMajorities) => rule_text!("rule-both-majorities"),
        Rule::Raft(RaftRule::TimerAfterGrant) => rule_text!("rule-timer-after-grant"),
        Rule::Raft(RaftRule::TimerAfterAppend) => rule_text!("rule-timer-after-append"),
        Rule::Raft(RaftRule::RandomTimeouts) => rule_text!("rule-random-timeouts"),
        Rule::Raft(RaftRule::TermsInReplies) => rule_text!("rule-terms-in-replies"),
        Rule::Raft(RaftRule::MatchPrevious) => rule_text!("rule-match-previous"),
        Rule::Raft(RaftRule::MatchFirst) => rule_text!("rule-match-first"),
        Rule::Raft(RaftRule::KeepMatching) => rule_text!("rule-keep-matching"),
        Rule::Raft(RaftRule::RemoveTail) => rule_text!("rule-remove-tail"),
        Rule::Raft(RaftRule::RefuseOldTerms) => rule_text!("rule-refuse-old-terms"),
        Rule::Raft(RaftRule::AckVerified) => rule_text!("rule-ack-verified"),
        Rule::Raft(RaftRule::MatchAcknowledged) => rule_text!("rule-match-acknowledged"),
        Rule::Raft(RaftRule::AcksOfThisTerm) => rule_text!("rule-acks-of-this-term"),
        Rule::Raft(RaftRule::ForgetMatch) => rule_text!("rule-forget-match"),
        Rule::Raft(RaftRule::IgnoreOldRefusals) => rule_text!("rule-ignore-old-refusals"),
        Rule::Raft(RaftRule::NextMovesBack) => rule_text!("rule-next-moves-back"),
        Rule::Raft(RaftRule::LeaderAppends) => rule_text!("rule-leader-appends"),
        Rule::Raft(RaftRule::SnapshotMatches) => rule_text!("rule-snapshot-matches"),
        Rule::KeepUnwritten => rule_text!("rule-keep-unwritten"),
        Rule::Raft(RaftRule::CommitOwnTerm) => rule_text!("rule-commit-own-term"),
        Rule::Raft(RaftRule::CommitMajority) => rule_text!("rule-commit-majority"),
        Rule::Raft(RaftRule::CommitVerified) => rule_text!("rule-commit-verified"),
        Rule::Raft(RaftRule::RefusalIsNoMatch) => rule_text!("rule-refusal-is-no-match"),
        Rule::Raft(RaftRule::ApplyCommitted) => rule_text!("rule-apply-committed"),
        Rule::Raft(RaftRule::AckAfterWrite) => rule_text!("rule-ack-after-write"),
        Rule::Raft(RaftRule::CountOwnWrites) => rule_text!("rule-count-own-writes"),
        Rule::Raft(RaftRule::RestartUncommitted) => rule_text!("rule-restart-uncommitted"),
        Rule::Raft(RaftRule::Noop) => rule_text!("rule-noop"),
        Rule::DetectCorruption => rule_text!("rule-detect-corruption"),
        Rule::Raft(RaftRule::ConfirmReads) => rule_text!("rule-confirm-reads"),
        Rule::Raft(RaftRule::ReadOwnTerm) => rule_text!("rule-read-own-term"),
        Rule::Raft(RaftRule::ReadMajority) => rule_text!("rule-read-majority"),
        Rule::Raft(RaftRule::LeaseEnds) => rule_text!("rule-lease-ends"),
        Rule::Raft(RaftRule::LeaseEndsWithTransfer) => rule_text!("rule-lease-ends-with-transfer"),
        Rule::Raft(RaftRule::LeaseOutlivesRestart) => rule_text!("rule-lease-outlives-restart"),
        Rule::ApplyOnce => rule_text!("rule-apply-once"),
        Rule::SessionsInSnapshot => rule_text!("rule-sessions-in-snapshot"),
        Rule::StepDownIsNoFailure => rule_text!("rule-step-down-is-no-failure"),
        Rule::Raft(RaftRule::ChangeInOwnTerm) => rule_text!("rule-change-in-own-term"),
        Rule::Raft(RaftRule::OneChange) => rule_text!("rule-one-change"),
        Rule::Raft(RaftRule::LeaveCommitted) => rule_text!("rule-leave-committed"),
        Rule::Raft(RaftRule::LatestConfiguration) => rule_text!("rule-latest-configuration"),
        Rule::Raft(RaftRule::ConfigurationInSnapshot) => {
            rule_text!("rule-configuration-in-snapshot")
        }
        Rule::Raft(RaftRule::SnapshotDropsConfiguration) => {
            rule_text!("rule-snapshot-drops-configuration")
        }
        Rule::Raft(RaftRule::NewerSnapshots) => rule_text!("rule-newer-snapshots"),
        Rule::Raft(RaftRule::RemovedCampaigns) => rule_text!("rule-removed-campaigns"),
    }
}

/// Description of the step in which a server breaks a rule.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FaultText {
    /// The step as a counterexample lists it.
    pub sentence: String,
    /// A few words to draw next to the server.
    pub label: &'static str,
}

/// Returns what `server` does wrong without `rule`.
pub fn fault_text(rule: Rule, server: ServerId) -> FaultText {
    macro_rules! fault_text {
        ($id:literal) => {
            FaultText {
                sentence: t!($id, server),
                label: t!(concat!($id, ".mark")),
            }
        };
    }

    match rule {
        Rule::Raft(RaftRule::VoteUpToDate) => fault_text!("counterexample-fault-vote-up-to-date"),
        Rule::Raft(RaftRule::VoteByLastTerm) => {
            fault_text!("counterexample-fault-vote-by-last-term")
        }
        Rule::Raft(RaftRule::SaveVote) => fault_text!("counterexample-fault-save-vote"),
        Rule::Raft(RaftRule::SaveTerm) => fault_text!("counterexample-fault-save-term"),
        Rule::Raft(RaftRule::VoteAfterWrite) => {
            fault_text!("counterexample-fault-vote-after-write")
        }
        Rule::Raft(RaftRule::OneVote) => fault_text!("counterexample-fault-one-vote"),
        Rule::Raft(RaftRule::VoteForSelf) => fault_text!("counterexample-fault-vote-for-self"),
        Rule::Raft(RaftRule::KeepVote) => fault_text!("counterexample-fault-keep-vote"),
        Rule::Raft(RaftRule::VotesOfThisTerm) => {
            fault_text!("counterexample-fault-votes-of-this-term")
        }
        Rule::Raft(RaftRule::CountVotersOnce) => {
            fault_text!("counterexample-fault-count-voters-once")
        }
        Rule::Raft(RaftRule::StrictMajority) => fault_text!("counterexample-fault-strict-majority"),
        Rule::Raft(RaftRule::BothMajorities) => fault_text!("counterexample-fault-both-majorities"),
        Rule::Raft(RaftRule::TimerAfterGrant) => {
            fault_text!("counterexample-fault-timer-after-grant")
        }
        Rule::Raft(RaftRule::TimerAfterAppend) => {
            fault_text!("counterexample-fault-timer-after-append")
        }
        Rule::Raft(RaftRule::RandomTimeouts) => fault_text!("counterexample-fault-random-timeouts"),
        Rule::Raft(RaftRule::TermsInReplies) => {
            fault_text!("counterexample-fault-terms-in-replies")
        }
        Rule::Raft(RaftRule::MatchPrevious) => fault_text!("counterexample-fault-match-previous"),
        Rule::Raft(RaftRule::MatchFirst) => fault_text!("counterexample-fault-match-first"),
        Rule::Raft(RaftRule::KeepMatching) => fault_text!("counterexample-fault-keep-matching"),
        Rule::Raft(RaftRule::RemoveTail) => fault_text!("counterexample-fault-remove-tail"),
        Rule::Raft(RaftRule::RefuseOldTerms) => {
            fault_text!("counterexample-fault-refuse-old-terms")
        }
        Rule::Raft(RaftRule::AckVerified) => fault_text!("counterexample-fault-ack-verified"),
        Rule::Raft(RaftRule::MatchAcknowledged) => {
            fault_text!("counterexample-fault-match-acknowledged")
        }
        Rule::Raft(RaftRule::AcksOfThisTerm) => {
            fault_text!("counterexample-fault-acks-of-this-term")
        }
        Rule::Raft(RaftRule::ForgetMatch) => fault_text!("counterexample-fault-forget-match"),
        Rule::Raft(RaftRule::IgnoreOldRefusals) => {
            fault_text!("counterexample-fault-ignore-old-refusals")
        }
        Rule::Raft(RaftRule::NextMovesBack) => fault_text!("counterexample-fault-next-moves-back"),
        Rule::Raft(RaftRule::LeaderAppends) => fault_text!("counterexample-fault-leader-appends"),
        Rule::Raft(RaftRule::SnapshotMatches) => {
            fault_text!("counterexample-fault-snapshot-matches")
        }
        Rule::KeepUnwritten => fault_text!("counterexample-fault-keep-unwritten"),
        Rule::Raft(RaftRule::CommitOwnTerm) => fault_text!("counterexample-fault-commit-own-term"),
        Rule::Raft(RaftRule::CommitMajority) => fault_text!("counterexample-fault-commit-majority"),
        Rule::Raft(RaftRule::CommitVerified) => fault_text!("counterexample-fault-commit-verified"),
        Rule::Raft(RaftRule::RefusalIsNoMatch) => {
            fault_text!("counterexample-fault-refusal-is-no-match")
        }
        Rule::Raft(RaftRule::ApplyCommitted) => fault_text!("counterexample-fault-apply-committed"),
        Rule::Raft(RaftRule::AckAfterWrite) => fault_text!("counterexample-fault-ack-after-write"),
        Rule::Raft(RaftRule::CountOwnWrites) => {
            fault_text!("counterexample-fault-count-own-writes")
        }
        Rule::Raft(RaftRule::RestartUncommitted) => {
            fault_text!("counterexample-fault-restart-uncommitted")
        }
        Rule::Raft(RaftRule::Noop) => fault_text!("counterexample-fault-noop"),
        Rule::DetectCorruption => fault_text!("counterexample-fault-detect-corruption"),
        Rule::Raft(RaftRule::ConfirmReads) => fault_text!("counterexample-fault-confirm-reads"),
        Rule::Raft(RaftRule::ReadOwnTerm) => fault_text!("counterexample-fault-read-own-term"),
        Rule::Raft(RaftRule::ReadMajority) => fault_text!("counterexample-fault-read-majority"),
        Rule::Raft(RaftRule::LeaseEnds) => fault_text!("counterexample-fault-lease-ends"),
        Rule::Raft(RaftRule::LeaseEndsWithTransfer) => {
            fault_text!("counterexample-fault-lease-ends-with-transfer")
        }
        Rule::Raft(RaftRule::LeaseOutlivesRestart) => {
            fault_text!("counterexample-fault-lease-outlives-restart")
        }
        Rule::ApplyOnce => fault_text!("counterexample-fault-apply-once"),
        Rule::SessionsInSnapshot => fault_text!("counterexample-fault-sessions-in-snapshot"),
        Rule::StepDownIsNoFailure => fault_text!("counterexample-fault-step-down-is-no-failure"),
        Rule::Raft(RaftRule::ChangeInOwnTerm) => {
            fault_text!("counterexample-fault-change-in-own-term")
        }
        Rule::Raft(RaftRule::OneChange) => fault_text!("counterexample-fault-one-change"),
        Rule::Raft(RaftRule::LeaveCommitted) => fault_text!("counterexample-fault-leave-committed"),
        Rule::Raft(RaftRule::LatestConfiguration) => {
            fault_text!("counterexample-fault-latest-configuration")
        }
        Rule::Raft(RaftRule::ConfigurationInSnapshot) => {
            fault_text!("counterexample-fault-configuration-in-snapshot")
        }
        Rule::Raft(RaftRule::SnapshotDropsConfiguration) => {
            fault_text!("counterexample-fault-snapshot-drops-configuration")
        }
        Rule::Raft(RaftRule::NewerSnapshots) => fault_text!("counterexample-fault-newer-snapshots"),
        Rule::Raft(RaftRule::RemovedCampaigns) => {
            fault_text!("counterexample-fault-removed-campaigns")
        }
    }
}

/// Returns the heading for a group of rules.
pub fn rule_group(group: RuleGroup) -> &'static str {
    match group {
        RuleGroup::Elections => t!("rules-elections"),
        RuleGroup::Replication => t!("rules-replication"),
        RuleGroup::Commitment => t!("rules-commitment"),
        RuleGroup::Clients => t!("rules-clients"),
        RuleGroup::Membership => t!("rules-membership"),
    }
}
