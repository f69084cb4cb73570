//! Details of a failed expectation.
//!
//! They are structured data so that front ends can localize them. The `Display` implementations
//! provide the English text.

use std::fmt;

use raftworks_core::{Index, Position, ServerId, Term, Time};

use super::syntax::Us;
use crate::check::safety::Violation;

/// The point at which an expectation failed, and the cluster's state at that point.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Seen {
    /// The failure became certain at this time.
    At(Time, Instead),
    /// The expectation was still unmet at the end of the run.
    ToTheEnd(Instead),
    /// The run stopped at this time, before the result was known.
    TooShort(Time),
}

/// The part of the cluster's actual state that is relevant to a failed expectation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Instead {
    /// The current leader, if any.
    Leader(Option<ServerId>),
    /// The state of each server, or `None` for a server that is down.
    Servers(Vec<(ServerId, Option<State>)>),
    /// The state of each server while there was no leader.
    Leaderless(Vec<(ServerId, Option<State>)>),
    /// The user's last read and its result, or `None` if no request has completed.
    Answer(Option<String>),
    /// The user's last completed request was this write, not a read.
    Wrote(String),
    /// The first violation of each violated property.
    Violations(Vec<Violation>),
    /// The number of times the counted event occurred.
    Happened(u32),
}

/// The part of a server's actual state that is relevant to a failed expectation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum State {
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
    Voters(Vec<ServerId>, Stage),
}

/// The status of a server's latest configuration.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stage {
    /// The configuration is committed and not joint.
    Committed,
    /// The configuration is neither committed nor joint.
    Uncommitted,
    /// The configuration is joint.
    Joint,
}

impl fmt::Display for Seen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Seen::At(time, instead) => write!(f, "at {}: {instead}", Us(time.0)),
            Seen::ToTheEnd(instead) => write!(f, "at the end: {instead}"),
            Seen::TooShort(end) => {
                let end = Us(end.0);
                write!(f, "the run ended at {end}, before the result was known")
            }
        }
    }
}

impl fmt::Display for Instead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Instead::Leader(Some(leader)) => write!(f, "server {leader} is the leader"),
            Instead::Leader(None) => f.write_str("there is no leader"),
            Instead::Servers(servers) => list(f, servers, one_server),
            Instead::Leaderless(servers) => {
                f.write_str("there is no leader; ")?;
                list(f, servers, one_server)
            }
            Instead::Answer(Some(answer)) => f.write_str(answer),
            Instead::Answer(None) => f.write_str("no answer"),
            Instead::Wrote(write) => {
                write!(
                    f,
                    "the last response was to a write, {write}, not to a read"
                )
            }
            Instead::Violations(violations) if violations.is_empty() => f.write_str("no violation"),
            Instead::Violations(violations) => list(f, violations, |f, one| one.fmt(f)),
            Instead::Happened(1) => f.write_str("it happened once"),
            Instead::Happened(count) => write!(f, "it happened {count} times"),
        }
    }
}

fn one_server(f: &mut fmt::Formatter<'_>, (id, state): &(ServerId, Option<State>)) -> fmt::Result {
    match state {
        Some(state) => write!(f, "server {id}: {state}"),
        None => write!(f, "server {id}: down"),
    }
}

/// Writes `items` separated by semicolons.
fn list<T>(
    f: &mut fmt::Formatter<'_>,
    items: &[T],
    write_one: impl Fn(&mut fmt::Formatter<'_>, &T) -> fmt::Result,
) -> fmt::Result {
    items.iter().enumerate().try_for_each(|(place, item)| {
        f.write_str(if place == 0 { "" } else { "; " })?;
        write_one(f, item)
    })
}

impl fmt::Display for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            State::Committed(index) => write!(f, "committed {index}"),
            State::Value(value) => f.write_str(value),
            State::Log(last, applied) => write!(
                f,
                "log to {} of term {}, applied {applied}",
                last.index, last.term
            ),
            State::Terms(terms) if terms.is_empty() => f.write_str("an empty log"),
            State::Terms(terms) => {
                f.write_str("log")?;
                terms.iter().try_for_each(|term| write!(f, " {term}"))
            }
            State::Term(term) => write!(f, "term {term}"),
            State::Voters(voters, stage) => {
                f.write_str("voters")?;
                voters.iter().try_for_each(|id| write!(f, " {id}"))?;
                f.write_str(match stage {
                    Stage::Committed => "",
                    Stage::Uncommitted => ", not committed",
                    Stage::Joint => ", joint",
                })
            }
        }
    }
}
