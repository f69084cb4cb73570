//! Error messages for two kinds of failed run. Either an assertion in the scenario (an
//! `expect` line) did not hold, or the cluster did not recover after the faults stopped.

use raftworks_check::liveness::{LivenessFailure, Operation};
use raftworks_scenario::{ActualServerState, ActualState, ConfigurationStatus, ExpectationFailure};
use raftworks_sim::{DelayDistribution, ServerId};

use super::{role_name, violation};
use crate::i18n::join;
use crate::t;

/// Describes when an expectation failed, and the actual state.
pub fn expectation_failure(failure: &ExpectationFailure) -> String {
    match failure {
        ExpectationFailure::At(at, actual) => t!(
            "outcome-at",
            time = DelayDistribution::exactly(at.0),
            actual = describe_actual(actual)
        ),
        ExpectationFailure::AtEnd(actual) => t!("outcome-at-end", actual = describe_actual(actual)),
        ExpectationFailure::RunTooShort(end) => t!(
            "outcome-too-short",
            time = DelayDistribution::exactly(end.0)
        ),
    }
}

/// Describes what a healed cluster failed to achieve in time.
pub fn liveness_failure(failure: &LivenessFailure) -> String {
    match failure {
        LivenessFailure::Leader {
            within_us,
            returns,
            roles,
            ..
        } => {
            let mut problem = t!(
                "outcome-missing-leader",
                duration = DelayDistribution::exactly(*within_us)
            );
            if let Some(count) = returns {
                problem = t!("outcome-livelock", problem, count);
            }
            if roles.is_empty() {
                return problem;
            }
            let roles = roles.iter().map(|(server, role, term)| {
                t!("outcome-role", server, role = role_name(*role), term)
            });
            format!("{problem}; {}", join(roles, t!("outcome-separator")))
        }
        LivenessFailure::Responses {
            since: asked,
            within_us,
        } => {
            t!(
                "outcome-missing-answers",
                time = DelayDistribution::exactly(asked.0),
                duration = DelayDistribution::exactly(*within_us)
            )
        }
        LivenessFailure::Convergence { last, applied } => {
            let problem = if applied.iter().all(|(_, index)| index >= last) {
                t!("outcome-missing-convergence", index = last)
            } else {
                t!("outcome-missing-entry", index = last)
            };
            if applied.is_empty() {
                return problem;
            }
            let applied = applied
                .iter()
                .map(|(server, index)| t!("outcome-applied", server, index));
            let servers = join(applied, t!("outcome-separator"));
            t!("outcome-applied-list", problem, servers)
        }
        LivenessFailure::LeavesJoint(leader) => t!("outcome-still-joint", leader),
        LivenessFailure::Disrupted(leader) => t!("liveness-disrupted", leader),
        LivenessFailure::Operation(operation) => match operation {
            Operation::CatchUp(server) => t!("liveness-replication-failed", server),
            Operation::Write(server) => t!("liveness-write-failed", server),
            Operation::Read(server) => t!("liveness-read-failed", server),
            Operation::ChangeMembers(server) => t!("liveness-change-failed", server),
            Operation::AbortTransfer(server) => t!("liveness-transfer-not-aborted", server),
            Operation::Transfer(server) => t!("liveness-transfer-failed", server),
        },
    }
}

fn describe_actual(actual: &ActualState) -> String {
    match actual {
        ActualState::Leader(Some(leader)) => t!("outcome-leader", leader),
        ActualState::Leader(None) => t!("outcome-no-leader").to_owned(),
        ActualState::Servers(states) => describe_servers(states),
        ActualState::Leaderless(states) => {
            format!("{}; {}", t!("outcome-no-leader"), describe_servers(states))
        }
        ActualState::Write(write) => t!("outcome-wrote", write),
        ActualState::Read(Some(answer)) => answer.clone(),
        ActualState::Read(None) => t!("outcome-no-answer").to_owned(),
        ActualState::Violations(all) if all.is_empty() => t!("outcome-no-violation").to_owned(),
        ActualState::Violations(all) => join(all.iter().map(violation), "; "),
        ActualState::EventCount(count) => t!("outcome-happened", count),
    }
}

fn describe_servers(states: &[(ServerId, Option<ActualServerState>)]) -> String {
    let parts = states.iter().map(|(server, state)| match state {
        Some(state) => t!("outcome-server", server, state = describe_state(state)),
        None => t!("outcome-server", server, state = t!("outcome-down")),
    });
    join(parts, "; ")
}

fn describe_state(state: &ActualServerState) -> String {
    match state {
        ActualServerState::Committed(index) => t!("outcome-committed", index),
        ActualServerState::Value(value) => value.clone(),
        ActualServerState::Log(last, applied) => t!(
            "outcome-log-end",
            index = last.index,
            term = last.term,
            applied
        ),
        ActualServerState::Terms(terms) if terms.is_empty() => t!("outcome-empty-log").to_owned(),
        ActualServerState::Terms(terms) => t!("outcome-log", terms = join(terms, " ")),
        ActualServerState::Term(term) => t!("outcome-term", term),
        ActualServerState::Voters(voters, status) => {
            let ids = join(voters.iter().map(|id| format!(" {id}")), "");
            let voters = t!("outcome-voters", ids);
            match status {
                ConfigurationStatus::Committed => voters,
                ConfigurationStatus::Uncommitted => t!("outcome-uncommitted", voters),
                ConfigurationStatus::Joint => t!("outcome-joint", voters),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::{Index, Position, Role, ServerId, Term, Time};

    use super::*;

    /// Returns a failure in which server 1 has `state` and server 2 is down.
    fn with_states(state: ActualServerState) -> ExpectationFailure {
        let servers = vec![(ServerId(1), Some(state)), (ServerId(2), None)];
        ExpectationFailure::AtEnd(ActualState::Servers(servers))
    }

    #[test]
    fn expectation_failures_are_described() {
        let position = Position {
            index: Index(7),
            term: Term(3),
        };
        for (failure, expected) in [
            (
                ExpectationFailure::At(Time(1_500_000), ActualState::Leader(None)),
                "at 1500ms: there is no leader",
            ),
            (
                ExpectationFailure::RunTooShort(Time(1_500_000)),
                "the run ended at 1500ms, before the result was known",
            ),
            (
                ExpectationFailure::AtEnd(ActualState::EventCount(1)),
                "at the end: it happened once",
            ),
            (
                ExpectationFailure::AtEnd(ActualState::Violations(Vec::new())),
                "at the end: no violation",
            ),
            (
                ExpectationFailure::AtEnd(ActualState::Read(None)),
                "at the end: no response",
            ),
            (
                with_states(ActualServerState::Committed(Index(4))),
                "at the end: S1: committed 4; S2: down",
            ),
            (
                with_states(ActualServerState::Log(position, Index(6))),
                "at the end: S1: log ends at entry 7 of term 3, applied 6; S2: down",
            ),
            (
                with_states(ActualServerState::Terms(vec![Term(1), Term(3)])),
                "at the end: S1: log 1 3; S2: down",
            ),
            (
                with_states(ActualServerState::Voters(
                    vec![ServerId(1), ServerId(3)],
                    ConfigurationStatus::Joint,
                )),
                "at the end: S1: voters 1 3, joint; S2: down",
            ),
        ] {
            assert_eq!(expectation_failure(&failure), expected);
        }
    }

    #[test]
    fn liveness_failures_are_described() {
        for (failure, expected) in [
            (
                LivenessFailure::Leader {
                    within_us: 500_000,
                    returns: Some(4),
                    roles: vec![(ServerId(2), Role::Candidate, Term(9))],
                    removed_voter: None,
                },
                "no leader within 500ms (livelock: the cluster returned to the same state 4 times); S2 is candidate in term 9",
            ),
            (
                LivenessFailure::Convergence {
                    last: Index(8),
                    applied: vec![(ServerId(1), Index(8)), (ServerId(2), Index(5))],
                },
                "not every server has applied entry 8: S1 applied 8, S2 applied 5",
            ),
            (
                LivenessFailure::LeavesJoint(ServerId(3)),
                "S3 is still in joint consensus",
            ),
        ] {
            assert_eq!(liveness_failure(&failure), expected);
        }
    }
}
