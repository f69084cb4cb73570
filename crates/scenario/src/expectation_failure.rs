//! Error types that record why an assertion in a scenario, such as `expect leader by 2s`, failed.

use std::fmt;

use raftworks_check::Violation;
use raftworks_core::{Index, Position, ServerId, Term, Time};
use raftworks_sim::ClientId;
use raftworks_sim::notation::DisplayTime;

/// The point at which an expectation failed, and the cluster's state at that point.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ExpectationFailure {
    /// The failure became certain at this time.
    At(Time, ActualState),
    /// The expectation was still unmet at the end of the run.
    AtEnd(ActualState),
    /// The run stopped at this time, before the result was known.
    RunTooShort(Time),
}

/// The part of the cluster's actual state that is relevant to a failed expectation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ActualState {
    /// The current leader, if any.
    Leader(Option<ServerId>),
    /// The state of each server, or `None` for a server that is down.
    Servers(Vec<(ServerId, Option<ActualServerState>)>),
    /// The state of each server while there was no leader.
    Leaderless(Vec<(ServerId, Option<ActualServerState>)>),
    /// The user's last read and its result, or `None` if no request has completed.
    Read(Option<String>),
    /// The user's last completed request was this write, not a read.
    Write(String),
    /// The first violation of each violated property.
    Violations(Vec<Violation>),
    /// The number of times the counted event occurred.
    EventCount(u32),
    /// The logs agreed only because no entry had committed.
    NothingCommitted,
    /// The logs agreed, but this server was still being added.
    Joining(ServerId),
    /// The logs agreed, but a step's request from this client was still pending.
    PendingRequest(ClientId),
    /// The state after this load client had overwritten the expected value.
    Overwritten(Box<ActualState>, ClientId),
}

/// The part of a server's actual state that is relevant to a failed expectation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ActualServerState {
    /// The commit index.
    Committed(Index),
    /// A key and its value, such as `x=5`.
    Value(String),
    /// The last log entry and the last applied index.
    Log(Position, Index),
    /// The terms of the log entries.
    Terms(Vec<Term>),
    /// The current term.
    Term(Term),
    /// The voters and status of the latest configuration.
    Voters(Vec<ServerId>, ConfigurationStatus),
}

/// The status of a server's latest configuration.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ConfigurationStatus {
    /// The configuration is committed and not joint.
    Committed,
    /// The configuration is neither committed nor joint.
    Uncommitted,
    /// The configuration is joint.
    Joint,
}

impl fmt::Display for ExpectationFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ExpectationFailure::At(time, actual) => {
                write!(f, "at {}: {actual}", DisplayTime(time.0))
            }
            ExpectationFailure::AtEnd(actual) => write!(f, "at the end: {actual}"),
            ExpectationFailure::RunTooShort(end) => {
                let end = DisplayTime(end.0);
                write!(f, "the run ended at {end}, before the result was known")
            }
        }
    }
}

impl fmt::Display for ActualState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ActualState::Leader(Some(leader)) => write!(f, "S{leader} is the leader"),
            ActualState::Leader(None) => f.write_str("there is no leader"),
            ActualState::Servers(servers) => write_list(f, servers, write_server),
            ActualState::Leaderless(servers) => {
                f.write_str("there is no leader; ")?;
                write_list(f, servers, write_server)
            }
            ActualState::Read(Some(read)) => f.write_str(read),
            ActualState::Read(None) => f.write_str("no response"),
            ActualState::Write(write) => {
                write!(f, "the last response was for a write ({write}), not a read")
            }
            ActualState::Violations(violations) if violations.is_empty() => {
                f.write_str("no violation")
            }
            ActualState::Violations(violations) => {
                write_list(f, violations, |f, violation| violation.fmt(f))
            }
            ActualState::EventCount(1) => f.write_str("it happened once"),
            ActualState::EventCount(count) => write!(f, "it happened {count} times"),
            ActualState::NothingCommitted => f.write_str("no entry has committed"),
            ActualState::Joining(server) => write!(f, "S{server} is still being added"),
            ActualState::PendingRequest(client) => {
                write!(f, "a request of client {} is still pending", client.0)
            }
            ActualState::Overwritten(state, client) => write!(
                f,
                "{state}; the load of client {} overwrote the value, so use a key of its own, \
                 such as \u{201c}probe\u{201d}",
                client.0
            ),
        }
    }
}

fn write_server(
    f: &mut fmt::Formatter<'_>,
    (id, state): &(ServerId, Option<ActualServerState>),
) -> fmt::Result {
    match state {
        Some(state) => write!(f, "S{id}: {state}"),
        None => write!(f, "S{id}: down"),
    }
}

fn write_list<T>(
    f: &mut fmt::Formatter<'_>,
    items: &[T],
    write_one: impl Fn(&mut fmt::Formatter<'_>, &T) -> fmt::Result,
) -> fmt::Result {
    items.iter().enumerate().try_for_each(|(index, item)| {
        f.write_str(if index == 0 { "" } else { "; " })?;
        write_one(f, item)
    })
}

impl fmt::Display for ActualServerState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ActualServerState::Committed(index) => write!(f, "committed {index}"),
            ActualServerState::Value(value) => f.write_str(value),
            ActualServerState::Log(last, applied) => write!(
                f,
                "log ends at entry {} of term {}, applied {applied}",
                last.index, last.term
            ),
            ActualServerState::Terms(terms) if terms.is_empty() => f.write_str("an empty log"),
            ActualServerState::Terms(terms) => {
                f.write_str("log")?;
                terms.iter().try_for_each(|term| write!(f, " {term}"))
            }
            ActualServerState::Term(term) => write!(f, "term {term}"),
            ActualServerState::Voters(voters, status) => {
                f.write_str("voters")?;
                voters.iter().try_for_each(|id| write!(f, " {id}"))?;
                f.write_str(match status {
                    ConfigurationStatus::Committed => "",
                    ConfigurationStatus::Uncommitted => ", not committed",
                    ConfigurationStatus::Joint => ", joint",
                })
            }
        }
    }
}

#[cfg(test)]
mod tests {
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
                "at 1.500 s: there is no leader",
            ),
            (
                ExpectationFailure::RunTooShort(Time(1_500_000)),
                "the run ended at 1.500 s, before the result was known",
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
            assert_eq!(failure.to_string(), expected);
        }
    }
}
