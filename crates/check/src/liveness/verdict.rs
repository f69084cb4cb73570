//! Defines what the liveness check requires of a cluster, and the results that it can report. For
//! example, once a quorum of servers is free of faults, those servers must agree on a leader and
//! answer clients within a time limit.

use std::fmt;

use raftworks_core::{Index, Role, ServerId, Term, Time};
use raftworks_sim::notation::{DisplayMicros, DisplayTime};

/// Display name of the liveness property.
pub const NAME: &str = "Liveness";

/// A condition that the healed quorum must reach in bounded time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LivenessRequirement {
    /// All healed servers acknowledge one leader.
    Leader,
    /// The leader stays in office for a minimum time, and no follower starts a needless election.
    StableLeader,
    /// Requests sent after the leader was acknowledged receive responses.
    Responses,
    /// The healed servers catch up and their state machines agree.
    Convergence,
    /// The leader leaves any joint configuration, unless that waits for a request.
    LeavesJoint,
    /// Every [`Operation`] succeeds in an idle copy of the recovered cluster.
    Operations,
}

/// All requirements, in the order in which they are reported.
pub const REQUIREMENTS: [LivenessRequirement; 6] = [
    LivenessRequirement::Leader,
    LivenessRequirement::StableLeader,
    LivenessRequirement::Responses,
    LivenessRequirement::Convergence,
    LivenessRequirement::LeavesJoint,
    LivenessRequirement::Operations,
];

/// Details of a requirement that was not met in time.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum LivenessFailure {
    /// No leader was acknowledged.
    Leader {
        /// Time limit, in microseconds.
        within_us: u64,
        /// Number of times the cluster returned to the same state, if it is livelocked.
        returns: Option<u32>,
        /// Role and term of each healed server.
        roles: Vec<(ServerId, Role, Term)>,
        /// A server that is no voter in its own configuration, and a server with an older log in
        /// whose configuration it is one. Only the check for external implementations sets it.
        removed_voter: Option<(ServerId, ServerId)>,
    },
    /// A client received no response.
    Responses {
        /// Time from which requests counted.
        since: Time,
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
    /// A follower keeps refusing requests that its leader keeps repeating. Only the check for
    /// external implementations reports this.
    Refusals {
        /// Sender of the requests.
        leader: ServerId,
        /// Server that refuses them.
        follower: ServerId,
        /// Index that the leader has just tried again.
        prev_log_index: Index,
        /// Number of refusals since the leader last tried a new index.
        count: u64,
        /// Time since then, in microseconds.
        within_us: u64,
    },
    /// This leader is still in a joint configuration.
    LeavesJoint(ServerId),
    /// This established leader stepped down or lost a follower, although no fault explains it.
    Disrupted(ServerId),
    /// An operation was refused or did not complete.
    Operation(Operation),
}

/// An operation that a recovered cluster must complete.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Operation {
    /// This server applies the leader's whole log, and the leader learns that it has it.
    CatchUp(ServerId),
    /// This leader completes a write.
    Write(ServerId),
    /// This server serves a linearizable read.
    Read(ServerId),
    /// This leader completes a membership change.
    ChangeMembers(ServerId),
    /// The leader gives up a transfer to this unreachable server.
    AbortTransfer(ServerId),
    /// This server takes over after a leadership transfer.
    Transfer(ServerId),
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operation::CatchUp(id) => write!(f, "replication to S{id}"),
            Operation::Write(id) => write!(f, "a write on S{id}"),
            Operation::Read(id) => write!(f, "a read on S{id}"),
            Operation::ChangeMembers(id) => write!(f, "a membership change on S{id}"),
            Operation::AbortTransfer(id) => {
                write!(f, "aborting a leadership transfer to S{id}")
            }
            Operation::Transfer(id) => write!(f, "a leadership transfer to S{id}"),
        }
    }
}

impl fmt::Display for LivenessFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LivenessFailure::Leader {
                within_us,
                returns,
                roles,
                removed_voter,
            } => {
                write!(f, "no leader within {}ms", within_us / 1000)?;
                if let Some(times) = returns {
                    write!(
                        f,
                        " (livelock: the cluster returned to the same state {times} times)"
                    )?;
                }

                let mut separator = "; ";
                for (id, role, term) in roles {
                    write!(f, "{separator}S{id} is {role} in term {term}")?;
                    separator = ", ";
                }

                if let Some((removed, behind)) = removed_voter {
                    write!(
                        f,
                        "; S{removed} no longer counts itself as a voter, but \
                         S{behind}, which is behind, still counts it"
                    )?;
                }
                Ok(())
            }
            LivenessFailure::Responses { since, within_us } => {
                write!(
                    f,
                    "a client received no response to requests sent after {} (limit: {})",
                    DisplayTime(since.0),
                    DisplayMicros(*within_us)
                )
            }
            LivenessFailure::Convergence { last, applied } => {
                write!(f, "not every server has applied entry {last}")?;
                if applied.iter().all(|(_, index)| index >= last) {
                    write!(f, ", or the state machines differ")?;
                }

                let mut separator = ": ";
                for (id, index) in applied {
                    write!(f, "{separator}S{id} applied {index}")?;
                    separator = ", ";
                }
                Ok(())
            }
            LivenessFailure::Refusals {
                leader,
                follower,
                prev_log_index,
                count,
                within_us,
            } => write!(
                f,
                "S{follower} has refused {count} AppendEntries within {}ms without progress, \
                 and S{leader} is trying prev_log_index {prev_log_index} again",
                within_us.div_ceil(1000)
            ),
            LivenessFailure::LeavesJoint(leader) => {
                write!(f, "S{leader} is still in joint consensus")
            }
            LivenessFailure::Disrupted(leader) => write!(
                f,
                "leader S{leader} stepped down or lost a follower even though no new fault occurred"
            ),
            LivenessFailure::Operation(operation) => write!(f, "{operation} did not complete"),
        }
    }
}

/// Result of checking one requirement.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RequirementResult {
    /// Requirement that was checked.
    pub requirement: LivenessRequirement,
    /// Time at which it was met, if it was.
    pub met_at: Option<Time>,
    /// Details of the failure, if it was not met.
    pub failure: Option<LivenessFailure>,
}

/// The reason why an external implementation did not have to recover.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Excuse {
    /// Elections kept failing, and the range of timeouts is too narrow to rule out bad luck.
    SlowElection,
    /// A removed server kept disrupting the others.
    RemovedServer,
    /// No quorum of one configuration was healthy, fully connected and closed to faulty servers.
    NoQuorum,
}

/// Result of the liveness check.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LivenessVerdict {
    /// Time at which the quorum was healed, or of the last lasting fault. For an external
    /// implementation, a later request also restarts the check.
    pub since: Time,
    /// Servers in the healed quorum.
    pub quorum: Vec<ServerId>,
    /// Results of the requirements that were met or missed, in order. The check stops at the first
    /// miss.
    pub results: Vec<RequirementResult>,
    /// Whether the settings guarantee recovery. If not, nothing was required.
    pub guaranteed: bool,
    /// The reason why nothing was required of an external implementation.
    pub excuse: Option<Excuse>,
}

impl LivenessVerdict {
    /// Returns whether no requirement was missed.
    pub fn holds(&self) -> bool {
        self.missed().is_none()
    }

    /// Returns the result of the requirement that was missed, if any.
    pub fn missed(&self) -> Option<&RequirementResult> {
        self.results.iter().find(|result| result.met_at.is_none())
    }
}

impl fmt::Display for LivenessVerdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let quorum: Vec<String> = self.quorum.iter().map(ToString::to_string).collect();
        match quorum.as_slice() {
            [id] => write!(f, "server {id} is healthy; ")?,
            ids => write!(f, "servers {} are healthy; ", ids.join(" "))?,
        }

        match self.missed() {
            None if !self.guaranteed => f.write_str("these settings do not guarantee recovery"),
            None => f.write_str("the cluster recovered"),
            Some(failed) => failed.failure.iter().try_for_each(|failure| failure.fmt(f)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
            assert_eq!(failure.to_string(), expected);
        }
    }
}
