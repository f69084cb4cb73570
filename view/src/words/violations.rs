//! What was seen when a property failed, and why a run was stopped.

use raftworks_sim::{ConfigurationRule, Detail, Finding, Property, SnapshotFault, Violation};

use super::address;
use crate::t;

/// A property that failed, and what was seen.
pub fn violation(violation: &Violation) -> String {
    let name = Property::name(violation.property);
    format!("{name}: {}", detail(&violation.detail))
}

/// What was seen when a property failed.
pub fn detail(detail: &Detail) -> String {
    match detail {
        Detail::Stopped(finding) => stopped(finding),
        Detail::TwoLeaders { .. }
        | Detail::TwoVotes { .. }
        | Detail::VoteNotDurable { .. }
        | Detail::VoteForOutdated { .. }
        | Detail::LeadsWithoutQuorum { .. }
        | Detail::TermWrong { .. }
        | Detail::TermNotDurable { .. } => of_elections(detail),
        Detail::LeaderRemoved { .. }
        | Detail::LogsDiffer { .. }
        | Detail::LeaderLacks { .. }
        | Detail::GivenUp { .. }
        | Detail::CommittedTwice { .. }
        | Detail::CommitUnjustified { .. }
        | Detail::CommittedRemoved { .. }
        | Detail::IndicesOutOfOrder { .. }
        | Detail::IndexWentBack { .. } => of_logs(detail),
        Detail::AckUntrue { .. }
        | Detail::MatchUntrue { .. }
        | Detail::MatchWentBack { .. }
        | Detail::NextOutOfRange { .. }
        | Detail::AppendFromStranger { .. }
        | Detail::AppendNotInLog { .. } => of_replication(detail),
        Detail::ConfigurationBreaksRule { .. }
        | Detail::DisjointQuorums { .. }
        | Detail::SnapshotWrong { .. } => of_members(detail),
        Detail::AppliedDifferently { .. }
        | Detail::StatesDiffer { .. }
        | Detail::AppliedOutOfTurn { .. }
        | Detail::ChangedTwice { .. }
        | Detail::AnsweredDifferently { .. }
        | Detail::AnsweredWithoutEffect { .. }
        | Detail::WriteOutOfOrder { .. }
        | Detail::WrongAnswer { .. }
        | Detail::NoOrder { .. }
        | Detail::StaleRead { .. } => of_clients(detail),
    }
}

fn of_elections(detail: &Detail) -> String {
    match detail {
        Detail::TwoLeaders {
            term,
            first,
            second,
        } => t!("violation-two-leaders", first, second, term),
        Detail::TwoVotes {
            voter,
            term,
            first,
            second,
        } => t!("violation-two-votes", voter, first, second, term),
        Detail::VoteNotDurable {
            voter,
            candidate,
            term,
        } => t!("violation-vote-not-durable", voter, candidate, term),
        Detail::VoteForOutdated {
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
        Detail::LeadsWithoutQuorum {
            leader,
            term,
            votes,
        } => {
            let voters = (0..128_u32).filter(|place| votes >> place & 1 == 1);
            let voters: Vec<String> = voters.map(|place| (place + 1).to_string()).collect();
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
        Detail::TermWrong {
            server,
            term,
            before,
        } => t!("violation-term-wrong", server, term, before),
        Detail::TermNotDurable {
            server,
            term,
            durable,
        } => t!("violation-term-not-durable", server, term, durable),
        _ => String::new(),
    }
}

fn of_logs(detail: &Detail) -> String {
    match detail {
        Detail::LeaderRemoved {
            leader,
            term,
            index,
        } => t!("violation-leader-removed", leader, term, index),
        Detail::LogsDiffer {
            server,
            index,
            term,
        } => t!("violation-logs-differ", server, index, term),
        Detail::LeaderLacks {
            leader,
            term,
            index,
            committed_in,
        } => t!("violation-leader-lacks", leader, term, index, committed_in),
        Detail::CommittedTwice { index, term } => t!("violation-committed-twice", index, term),
        Detail::CommitUnjustified {
            server,
            commit,
            committed,
        } => t!("violation-commit-unjustified", server, commit, committed),
        Detail::GivenUp {
            server,
            first,
            last,
        } => t!("violation-given-up", first = first.previous(), last, server),
        Detail::CommittedRemoved {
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
        Detail::IndicesOutOfOrder {
            server,
            applied,
            commit,
            last,
        } => t!("violation-out-of-order", server, applied, commit, last),
        Detail::IndexWentBack { server, from, to } => t!("violation-went-back", server, from, to),
        _ => String::new(),
    }
}

fn of_replication(detail: &Detail) -> String {
    match detail {
        Detail::AckUntrue {
            server,
            leader,
            term,
            claimed,
        } => t!("violation-ack-untrue", server, leader, term, claimed),
        Detail::MatchUntrue {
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
        Detail::MatchWentBack {
            leader,
            follower,
            from,
            to,
        } => t!("violation-match-went-back", leader, follower, from, to),
        Detail::NextOutOfRange {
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
        Detail::AppendFromStranger { server, term } => {
            t!("violation-append-from-stranger", server, term)
        }
        Detail::AppendNotInLog {
            server,
            term,
            index,
        } => t!("violation-append-not-in-log", server, term, index),
        _ => String::new(),
    }
}

fn of_members(detail: &Detail) -> String {
    match detail {
        Detail::ConfigurationBreaksRule {
            server,
            index,
            rule,
        } => {
            let wrong = match rule {
                ConfigurationRule::OneAtATime => t!("violation-one-at-a-time"),
                ConfigurationRule::OwnTermFirst => t!("violation-own-term-first"),
                ConfigurationRule::OneVoter => t!("violation-one-voter"),
                ConfigurationRule::JointCommitted => t!("violation-joint-committed"),
                ConfigurationRule::CountsWhenAppended => t!("violation-counts-when-appended"),
            };
            t!(
                "violation-configuration-wrong",
                index,
                server,
                problem = wrong
            )
        }
        Detail::DisjointQuorums {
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
        Detail::SnapshotWrong { server, last, what } => {
            let wrong = match what {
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
                problem = wrong
            )
        }
        _ => String::new(),
    }
}

fn of_clients(detail: &Detail) -> String {
    match detail {
        Detail::AppliedDifferently { server, index } => {
            t!("violation-applied-differently", server, index)
        }
        Detail::StatesDiffer { server, index } => t!("violation-states-differ", server, index),
        Detail::AppliedOutOfTurn {
            server,
            index,
            before,
        } => t!("violation-applied-out-of-turn", server, index, before),
        Detail::ChangedTwice {
            client,
            sequence,
            index,
        } => t!(
            "violation-changed-twice",
            client = client.0,
            sequence,
            index
        ),
        Detail::AnsweredDifferently {
            client,
            sequence,
            index,
        } => t!(
            "violation-answered-differently",
            client = client.0,
            sequence,
            index
        ),
        Detail::AnsweredWithoutEffect { client, sequence } => {
            t!(
                "violation-answered-without-effect",
                client = client.0,
                sequence
            )
        }
        Detail::WriteOutOfOrder {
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
        Detail::WrongAnswer {
            client,
            sequence,
            index,
        } => t!("violation-wrong-answer", client = client.0, sequence, index),
        Detail::NoOrder { client, sequence } => {
            t!("violation-no-order", client = client.0, sequence)
        }
        Detail::StaleRead {
            client,
            missed,
            applied,
        } => t!("violation-stale-read", client = client.0, applied, missed),
        _ => String::new(),
    }
}

/// Why a run was stopped.
pub fn finding(finding: &Finding) -> String {
    detail(&Detail::Stopped(*finding))
}

fn stopped(finding: &Finding) -> String {
    match finding {
        Finding::StandsStill { time, events } => {
            t!("violation-stands-still", events, time = time.0)
        }
        Finding::LinkFlooded { from, to, messages } => {
            let (from, to) = (address(*from), address(*to));
            t!("violation-link-flooded", messages, from, to)
        }
    }
}
