//! Text that tells the user which correctness property a run violated and how, such as by electing
//! two leaders in one term. Also explains why the simulator aborted a run.

use raftworks_check::{
    ConfigurationRule, Promise, Property, SnapshotFault, Violation, ViolationDetail,
};
use raftworks_sim::AbortReason;

use super::address;
use super::events::client_name;
use crate::t;

/// Describes a violation: the property's name, followed by the details.
pub fn violation(violation: &Violation) -> String {
    let name = Property::name(violation.property);
    format!("{name}: {}", detail(&violation.detail))
}

/// Describes the state that violated a property.
pub fn detail(detail: &ViolationDetail) -> String {
    match detail {
        ViolationDetail::Aborted(reason) => abort_text(reason),
        ViolationDetail::PromiseBroken { server, promise } => promise_detail(*server, *promise),
        &ViolationDetail::ContractBroken { server, item } => {
            t!("violation-api-contract", item, server)
        }
        ViolationDetail::TwoLeaders { .. }
        | ViolationDetail::TwoVotes { .. }
        | ViolationDetail::VoteNotDurable { .. }
        | ViolationDetail::VoteForOutdated { .. }
        | ViolationDetail::LeadsWithoutQuorum { .. }
        | ViolationDetail::TermWrong { .. }
        | ViolationDetail::TermNotDurable { .. } => election_detail(detail),
        ViolationDetail::LeaderRemoved { .. }
        | ViolationDetail::LogsDiffer { .. }
        | ViolationDetail::LeaderLacks { .. }
        | ViolationDetail::LostByForcedReconfiguration { .. }
        | ViolationDetail::CommittedTwice { .. }
        | ViolationDetail::CommitUnjustified { .. }
        | ViolationDetail::CommittedRemoved { .. }
        | ViolationDetail::IndicesOutOfOrder { .. }
        | ViolationDetail::IndexDecreased { .. } => log_detail(detail),
        ViolationDetail::FalseAck { .. }
        | ViolationDetail::MatchUnacknowledged { .. }
        | ViolationDetail::MatchNotStored { .. }
        | ViolationDetail::MatchDecreased { .. }
        | ViolationDetail::NextOutOfRange { .. }
        | ViolationDetail::AppendFromNonLeader { .. }
        | ViolationDetail::AppendNotInLog { .. } => replication_detail(detail),
        ViolationDetail::ConfigurationBreaksRule { .. }
        | ViolationDetail::DisjointQuorums { .. }
        | ViolationDetail::SnapshotWrong { .. } => membership_detail(detail),
        ViolationDetail::AppliedDifferently { .. }
        | ViolationDetail::AppliedUnlikeLog { .. }
        | ViolationDetail::StatesDiffer { .. }
        | ViolationDetail::AppliedOutOfOrder { .. }
        | ViolationDetail::AppliedTwice { .. }
        | ViolationDetail::ResponsesDiffer { .. }
        | ViolationDetail::AcknowledgedButNotApplied { .. }
        | ViolationDetail::WriteOutOfOrder { .. }
        | ViolationDetail::WrongResponse { .. }
        | ViolationDetail::NotLinearizable { .. }
        | ViolationDetail::StaleRead { .. } => client_detail(detail),
    }
}

fn promise_detail(server: raftworks_sim::ServerId, promise: Promise) -> String {
    match promise {
        Promise::Term => t!("violation-promise-term", server),
        Promise::Role => t!("violation-promise-role", server),
        Promise::Vote => t!("violation-promise-vote", server),
        Promise::Campaign => t!("violation-promise-campaign", server),
        Promise::VoteRequest => t!("violation-promise-vote-request", server),
        Promise::Eligibility => t!("violation-promise-eligibility", server),
        Promise::Transfer => t!("violation-promise-transfer", server),
        Promise::Log => t!("violation-promise-log", server),
        Promise::FollowerCommit => t!("violation-promise-follower-commit", server),
        Promise::LeaderCommit => t!("violation-promise-leader-commit", server),
        Promise::MatchIndex => t!("violation-promise-match-index", server),
        Promise::Response => t!("violation-promise-response", server),
        Promise::Regression => t!("violation-promise-regression", server),
        Promise::Membership => t!("violation-promise-membership", server),
        Promise::ReadQuorum => t!("violation-promise-read-quorum", server),
        Promise::ReadIndex => t!("violation-promise-read-index", server),
        Promise::ReadOutcome => t!("violation-promise-read-outcome", server),
        Promise::LeaseLength => t!("violation-promise-lease-length", server),
        Promise::LeaseTransfer => t!("violation-promise-lease-transfer", server),
        Promise::LeaseExclusive => t!("violation-promise-lease-exclusive", server),
        Promise::Write => t!("violation-promise-write", server),
        Promise::Durable => t!("violation-promise-durable", server),
        Promise::Recovery => t!("violation-promise-recovery", server),
        Promise::Chunk => t!("violation-promise-chunk", server),
        Promise::SnapshotProgress => t!("violation-promise-snapshot-progress", server),
        Promise::SnapshotDurable => t!("violation-promise-snapshot-durable", server),
        Promise::SnapshotSlot => t!("violation-promise-snapshot-slot", server),
        Promise::Compaction => t!("violation-promise-compaction", server),
        Promise::Apply => t!("violation-promise-apply", server),
        Promise::Timer => t!("violation-promise-timer", server),
        Promise::Heartbeat => t!("violation-promise-heartbeat", server),
        Promise::StepDown => t!("violation-promise-step-down", server),
        Promise::Timeout => t!("violation-promise-timeout", server),
        Promise::Admission => t!("violation-promise-admission", server),
        Promise::Retransmission => t!("violation-promise-retransmission", server),
        Promise::FlowControl => t!("violation-promise-flow-control", server),
    }
}

fn election_detail(detail: &ViolationDetail) -> String {
    match detail {
        ViolationDetail::TwoLeaders {
            term,
            first,
            second,
        } => t!("violation-two-leaders", first, second, term),
        ViolationDetail::TwoVotes {
            voter,
            term,
            first,
            second,
        } => t!("violation-two-votes", voter, first, second, term),
        ViolationDetail::VoteNotDurable {
            voter,
            candidate,
            term,
        } => t!("violation-vote-not-durable", voter, candidate, term),
        ViolationDetail::VoteForOutdated {
            voter,
            candidate,
            theirs,
            own,
        } => t!(
            "violation-vote-for-outdated",
            voter,
            index = own.index,
            term = own.term,
            candidate,
            candidate_index = theirs.index,
            candidate_term = theirs.term
        ),
        ViolationDetail::LeadsWithoutQuorum {
            leader,
            term,
            votes,
        } => {
            let voters = (0..128_u32).filter(|bit| votes >> bit & 1 == 1);
            let voters: Vec<String> = voters.map(|bit| (bit + 1).to_string()).collect();
            if voters.is_empty() {
                t!("violation-no-votes", leader, term)
            } else {
                t!(
                    "violation-few-votes",
                    leader,
                    term,
                    voters = voters.join(", ")
                )
            }
        }
        ViolationDetail::TermWrong {
            server,
            term,
            before,
        } => t!("violation-term-wrong", server, term, before),
        ViolationDetail::TermNotDurable {
            server,
            term,
            durable,
        } => t!("violation-term-not-durable", server, term, durable),
        _ => String::new(),
    }
}

fn log_detail(detail: &ViolationDetail) -> String {
    match detail {
        ViolationDetail::LeaderRemoved {
            leader,
            term,
            index,
        } => t!("violation-leader-removed", leader, term, index),
        ViolationDetail::LogsDiffer {
            server,
            index,
            term,
        } => t!("violation-logs-differ", server, index, term),
        ViolationDetail::LeaderLacks {
            leader,
            term,
            index,
            committed_in,
        } => t!("violation-leader-lacks", leader, term, index, committed_in),
        ViolationDetail::CommittedTwice { index, term } => {
            t!("violation-committed-twice", index, term)
        }
        ViolationDetail::CommitUnjustified {
            server,
            commit,
            committed,
        } => t!("violation-commit-unjustified", server, commit, committed),
        ViolationDetail::LostByForcedReconfiguration {
            server,
            first,
            last,
        } => t!("violation-lost-by-force", first, last, server),
        ViolationDetail::CommittedRemoved {
            server,
            index,
            commit,
            committed,
        } => {
            t!(
                "violation-committed-removed",
                server,
                index,
                commit,
                committed
            )
        }
        ViolationDetail::IndicesOutOfOrder {
            server,
            applied,
            commit,
            last,
        } => t!("violation-out-of-order", server, applied, commit, last),
        ViolationDetail::IndexDecreased { server, from, to } => {
            t!("violation-went-back", server, from, to)
        }
        _ => String::new(),
    }
}

fn replication_detail(detail: &ViolationDetail) -> String {
    match detail {
        ViolationDetail::FalseAck {
            server,
            leader,
            term,
            claimed,
        } => t!("violation-ack-untrue", server, leader, term, claimed),
        ViolationDetail::MatchNotStored {
            leader,
            follower,
            match_index,
        } => t!(
            "violation-match-not-stored",
            leader,
            follower,
            index = match_index
        ),
        ViolationDetail::MatchUnacknowledged {
            leader,
            follower,
            match_index,
            acknowledged,
        } => {
            t!(
                "violation-match-untrue",
                leader,
                follower,
                match_index,
                acknowledged
            )
        }
        ViolationDetail::MatchDecreased {
            leader,
            follower,
            from,
            to,
        } => t!("violation-match-went-back", leader, follower, from, to),
        ViolationDetail::NextOutOfRange {
            leader,
            follower,
            next_index,
            match_index,
            last,
        } => {
            t!(
                "violation-next-out-of-range",
                leader,
                last,
                follower,
                next_index,
                match_index
            )
        }
        ViolationDetail::AppendFromNonLeader { server, term } => {
            t!("violation-append-from-non-leader", server, term)
        }
        ViolationDetail::AppendNotInLog {
            server,
            term,
            index,
        } => t!("violation-append-not-in-log", server, term, index),
        _ => String::new(),
    }
}

fn membership_detail(detail: &ViolationDetail) -> String {
    match detail {
        ViolationDetail::ConfigurationBreaksRule {
            server,
            index,
            rule,
        } => {
            let problem = match rule {
                ConfigurationRule::OneAtATime => t!("violation-one-at-a-time"),
                ConfigurationRule::OwnTermFirst => t!("violation-own-term-first"),
                ConfigurationRule::OneVoter => t!("violation-one-voter"),
                ConfigurationRule::JointCommitted => t!("violation-joint-committed"),
                ConfigurationRule::EffectiveOnAppend => t!("violation-counts-when-appended"),
            };
            t!("violation-configuration-wrong", index, server, problem)
        }
        ViolationDetail::DisjointQuorums {
            server,
            index,
            other,
            other_index,
        } => {
            t!(
                "violation-disjoint-quorums",
                index,
                server,
                other_index,
                other
            )
        }
        ViolationDetail::SnapshotWrong {
            server,
            last,
            fault,
        } => {
            let problem = match fault {
                SnapshotFault::LastEntry => t!("violation-last-entry"),
                SnapshotFault::Configuration => t!("violation-configuration"),
                SnapshotFault::State => t!("violation-state"),
                SnapshotFault::LowersIndices => t!("violation-lowers-indices"),
                SnapshotFault::Suffix => t!("violation-suffix"),
            };
            t!(
                "violation-snapshot-wrong",
                server,
                index = last.index,
                term = last.term,
                problem
            )
        }
        _ => String::new(),
    }
}

fn client_detail(detail: &ViolationDetail) -> String {
    match detail {
        ViolationDetail::AppliedUnlikeLog { server, index } => {
            t!("violation-applied-unlike-log", server, index)
        }
        ViolationDetail::AppliedDifferently { server, index } => {
            t!("violation-applied-differently", server, index)
        }
        ViolationDetail::StatesDiffer { server, index } => {
            t!("violation-states-differ", server, index)
        }
        ViolationDetail::AppliedOutOfOrder {
            server,
            index,
            before,
        } => t!("violation-applied-out-of-turn", server, index, before),
        ViolationDetail::AppliedTwice {
            client,
            sequence,
            index,
        } => t!(
            "violation-changed-twice",
            client = client.0,
            sequence,
            index
        ),
        ViolationDetail::ResponsesDiffer {
            client,
            sequence,
            index,
        } => t!(
            "violation-answered-differently",
            client = client.0,
            sequence,
            index
        ),
        ViolationDetail::AcknowledgedButNotApplied {
            client, sequence, ..
        } => {
            t!(
                "violation-answered-without-effect",
                client = client.0,
                sequence
            )
        }
        ViolationDetail::WriteOutOfOrder {
            client,
            sequence,
            index,
            after,
        } => {
            t!(
                "violation-write-out-of-order",
                client = client.0,
                sequence,
                index,
                after
            )
        }
        ViolationDetail::WrongResponse {
            client,
            sequence,
            index,
        } => t!("violation-wrong-answer", client = client.0, sequence, index),
        ViolationDetail::NotLinearizable { client, sequence } => {
            t!("violation-no-order", client = client.0, sequence)
        }
        ViolationDetail::StaleRead {
            client,
            missed,
            applied,
        } => {
            let client = client_name(client.0).to_ascii_lowercase();
            t!("violation-stale-read", client, applied, missed)
        }
        _ => String::new(),
    }
}

/// Explains why a run was aborted.
pub fn abort_reason(reason: &AbortReason) -> String {
    detail(&ViolationDetail::Aborted(*reason))
}

fn abort_text(reason: &AbortReason) -> String {
    match reason {
        AbortReason::TimeStalled { time, events } => {
            t!("violation-time-stuck", events, time = time.0)
        }
        AbortReason::LinkFlooded { from, to, messages } => {
            let (from, to) = (address(*from), address(*to));
            t!("violation-link-flooded", messages, from, to)
        }
        AbortReason::Panicked { server } => t!("violation-panicked", server),
        AbortReason::AdapterFailed { server } => t!("violation-adapter-failed", server),
        AbortReason::EndOfRecording => t!("violation-end-of-recording").to_owned(),
    }
}
