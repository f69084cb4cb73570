//! Liveness requirements for a healed quorum, and the results of checking them.

use std::fmt;

use raftworks_core::{Index, Role, ServerId, Term, Time};

use crate::scenario::Us;

/// Display name of the liveness property.
pub const NAME: &str = "Liveness";

/// A condition that the healed quorum must reach in bounded time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Demand {
    /// All healed servers acknowledge one leader.
    Leader,
    /// The leader stays in office for a minimum time.
    StableLeader,
    /// Requests sent after the leader was acknowledged receive responses.
    Answers,
    /// The healed servers catch up and their state machines agree.
    Convergence,
    /// The leader leaves any joint configuration.
    LeavesJoint,
}

/// All requirements, in the order in which they are reported.
pub const DEMANDS: [Demand; 5] = [
    Demand::Leader,
    Demand::StableLeader,
    Demand::Answers,
    Demand::Convergence,
    Demand::LeavesJoint,
];

impl fmt::Display for Demand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Demand::Leader => "a leader acknowledged by the healed quorum",
            Demand::StableLeader => "a stable leader",
            Demand::Answers => "responses to clients",
            Demand::Convergence => "the same state on all healed servers",
            Demand::LeavesJoint => "no joint configuration",
        })
    }
}

/// Details of a requirement that was not met in time.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Missing {
    /// No leader was acknowledged.
    Leader {
        /// Time limit, in microseconds.
        within_us: u64,
        /// Number of times the cluster returned to the same state, if it is livelocked.
        returns: Option<u32>,
        /// Role and term of each healed server.
        roles: Vec<(ServerId, Role, Term)>,
    },
    /// A client received no response.
    Answers {
        /// Time from which requests counted.
        asked: Time,
        /// Time limit, in microseconds.
        within_us: u64,
    },
    /// The state machines did not converge.
    Convergence {
        /// Index that every healed server should have applied.
        last: Index,
        /// Last index that each healed server had applied.
        applied: Vec<(ServerId, Index)>,
    },
    /// This leader is still in a joint configuration.
    LeavesJoint(ServerId),
}

impl fmt::Display for Missing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Missing::Leader {
                within_us,
                returns,
                roles,
            } => {
                write!(f, "no leader within {}", Us(*within_us))?;
                if let Some(times) = returns {
                    write!(
                        f,
                        ", and a livelock: the cluster came back {times} times to one state"
                    )?;
                }
                let mut before = "; ";
                roles.iter().try_for_each(|(id, role, term)| {
                    write!(f, "{before}{id} {role:?} in term {term}")?;
                    before = ", ";
                    Ok(())
                })
            }
            Missing::Answers { asked, within_us } => {
                write!(f, "asked after {}, within {}", Us(asked.0), Us(*within_us))
            }
            Missing::Convergence { last, applied } => {
                write!(
                    f,
                    "entry {last} is not applied everywhere, or state machines differ"
                )?;
                let mut before = ": ";
                applied.iter().try_for_each(|(id, index)| {
                    write!(f, "{before}server {id} {index}")?;
                    before = ", ";
                    Ok(())
                })
            }
            Missing::LeavesJoint(leader) => write!(f, "server {leader} is still joint"),
        }
    }
}

/// Result of checking one requirement.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Outcome {
    /// Requirement that was checked.
    pub demand: Demand,
    /// Time at which it was met, if it was.
    pub met_at: Option<Time>,
    /// Details of the failure, if it was not met.
    pub missing: Option<Missing>,
}

/// Result of the liveness check.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Verdict {
    /// Time at which the quorum was healed.
    pub since: Time,
    /// Servers in the healed quorum.
    pub core: Vec<ServerId>,
    /// Results of the requirements that were met or missed, in order. The check stops at the first
    /// miss.
    pub outcomes: Vec<Outcome>,
    /// Whether the settings guarantee recovery. If not, nothing was required.
    pub promised: bool,
}

impl Verdict {
    /// Returns whether no requirement was missed.
    pub fn holds(&self) -> bool {
        self.missed().is_none()
    }

    /// Returns the result of the requirement that was missed, if any.
    pub fn missed(&self) -> Option<&Outcome> {
        let mut outcomes = self.outcomes.iter();
        outcomes.find(|outcome| outcome.met_at.is_none())
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let core: Vec<String> = self.core.iter().map(ToString::to_string).collect();
        write!(
            f,
            "servers {} were healed at {}; ",
            core.join(" "),
            Us(self.since.0)
        )?;
        match self.missed() {
            None if !self.promised => f.write_str("these settings do not guarantee recovery"),
            None => f.write_str("they recovered"),
            Some(failed) => {
                write!(f, "missing: {}: ", failed.demand)?;
                failed.missing.iter().try_for_each(|missing| missing.fmt(f))
            }
        }
    }
}
