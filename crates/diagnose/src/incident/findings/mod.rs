//! The rules that turn the lists of an incident into findings.
//!
//! The rules run in order, and each leaves alone what an earlier one has explained. For example, a
//! member whose disk is stuck is not also reported as cut off.
//!
//! - `safety`: violations of Raft's guarantees.
//! - `process`: slow disks, stalls and outages.
//! - `quorum`: periods in which no election succeeds.
//! - `network`: partitions and disruptive members.

mod network;
mod process;
mod quorum;
mod safety;

use serde::Serialize;

use super::Incident;
use crate::observation::{MemberId, MemberSet, Observation};

/// The kinds of finding, from the most to the least important.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum FindingKind {
    /// A simulated run has violated one of the properties that the simulator checks.
    Violation,
    /// A member has lost entries that it had acknowledged.
    LostEntries,
    /// Two members led the same term.
    TwoLeaders,
    /// A member voted for two candidates in one term.
    DoubleVote,
    /// A member's term decreased.
    FallingTerm,
    /// Connections failed because of TLS, DNS or a cluster ID.
    Rejected,
    /// A member campaigned although it is not in the configuration.
    NotMember,
    /// Candidates did not hear from a majority.
    NoQuorum,
    /// A member's higher term made a leader step down.
    Disruptive,
    /// Votes arrived after their election had ended.
    SlowNetwork,
    /// A write to the disk took as long as an election timeout, or a second.
    SlowDisk,
    /// A process did not run for a while, and then continued.
    Stalled,
    /// A member restarted at least three times without an orderly shutdown.
    RestartLoop,
    /// A majority received none of a member's vote requests.
    CutOff,
    /// A member and the leader could not reach each other.
    CutLink,
    /// A member kept campaigning while there was a leader.
    NoHeartbeats,
    /// A process did not run.
    Down,
    /// Requests to a member timed out.
    NoAnswer,
    /// A leader repeatedly sent its heartbeats late, by less than an election timeout.
    LateHeartbeats,
    /// Several campaigns failed, and no other rule says why.
    FailedElections,
    /// A leader was lost, and no other rule says why.
    Unexplained,
}

impl FindingKind {
    /// Returns the key of a built-in scenario that shows the same effect and its remedy, if any.
    pub fn scenario(self) -> Option<&'static str> {
        use FindingKind as Kind;
        Some(match self {
            // This kind covers every property that the simulator checks.
            Kind::Violation => return None,
            Kind::LostEntries | Kind::FallingTerm => "wiped-disk",
            Kind::TwoLeaders | Kind::DoubleVote => "forgotten-vote",
            Kind::NotMember => "disruptive-server",
            Kind::NoQuorum => "majority-down",
            Kind::Disruptive | Kind::NoHeartbeats | Kind::CutLink => "election-loop",
            Kind::SlowNetwork | Kind::FailedElections => "slow-network",
            Kind::SlowDisk => "slow-disk",
            Kind::Stalled | Kind::LateHeartbeats => "stalled-leader",
            Kind::CutOff | Kind::NoAnswer | Kind::Rejected => "pre-vote",
            Kind::RestartLoop | Kind::Down | Kind::Unexplained => "leader-crash",
        })
    }

    /// Returns whether the finding is a violation of Raft's guarantees.
    pub fn is_violation(self) -> bool {
        self <= FindingKind::FallingTerm
    }

    /// Returns whether the advice is to examine a host. A simulated run has none to examine.
    pub(super) fn is_fault_of_host(self) -> bool {
        use FindingKind as Kind;
        matches!(
            self,
            Kind::SlowDisk | Kind::Stalled | Kind::RestartLoop | Kind::Down | Kind::Unexplained
        )
    }
}

/// One occurrence of a finding. The report folds those of the same kind and members.
#[derive(Debug)]
pub(super) struct Occurrence<'a> {
    pub(super) kind: FindingKind,
    /// The members that it concerns.
    pub(super) members: MemberSet,
    /// The period that it concerns, on the common clock.
    pub(super) since_us: i64,
    pub(super) until_us: i64,
    /// A clause without a final period.
    pub(super) text: String,
    /// At least one line.
    pub(super) evidence: Vec<&'a Observation>,
    /// Empty if there is none.
    pub(super) suggestion: String,
}

impl<'a> Occurrence<'a> {
    /// Creates an occurrence that lasts from the earliest to the latest line of its evidence.
    pub(super) fn new(
        kind: FindingKind,
        members: MemberSet,
        mut evidence: Vec<&'a Observation>,
        text: String,
        suggestion: impl Into<String>,
    ) -> Occurrence<'a> {
        evidence.sort_by_key(|line| line.order);
        evidence.dedup_by_key(|line| line.order);
        assert!(!evidence.is_empty(), "a finding quotes its lines");
        Occurrence {
            kind,
            members,
            since_us: evidence[0].at_us,
            until_us: evidence[evidence.len() - 1].at_us,
            text,
            evidence,
            suggestion: suggestion.into(),
        }
    }

    /// Extends the period to include another.
    fn covering(mut self, since_us: i64, until_us: i64) -> Occurrence<'a> {
        self.since_us = self.since_us.min(since_us);
        self.until_us = self.until_us.max(until_us);
        self
    }

    pub(super) fn overlaps(&self, since_us: i64, until_us: i64) -> bool {
        self.since_us <= until_us && self.until_us >= since_us
    }
}

/// The findings so far.
#[derive(Default)]
struct Findings<'a>(Vec<Occurrence<'a>>);

impl<'a> Findings<'a> {
    fn push(&mut self, occurrence: Occurrence<'a>) {
        self.0.push(occurrence);
    }

    /// Returns whether a finding of one of `kinds` concerns `member` at some time in a period.
    fn has(&self, kinds: &[FindingKind], member: MemberId, since_us: i64, until_us: i64) -> bool {
        self.0.iter().rev().any(|found| {
            found.overlaps(since_us, until_us)
                && found.members.contains(member)
                && kinds.contains(&found.kind)
        })
    }
}

/// The findings that explain why a member neither sent nor handled messages.
const NOT_RUNNING: &[FindingKind] = &[FindingKind::SlowDisk, FindingKind::Stalled];

pub(super) fn find<'a>(incident: &Incident<'a>) -> Vec<Occurrence<'a>> {
    let mut findings = Findings::default();
    for rule in [
        safety::failed_checks,
        safety::lost_entries,
        safety::two_leaders,
        safety::double_votes,
        safety::falling_terms,
        network::rejections,
        process::slow_disks,
        process::late_heartbeats,
        process::silent_stalls,
        process::outages,
        quorum::late_votes,
        quorum::missing_majorities,
        network::partitions,
        network::refusals,
        network::disruptions,
        quorum::failed_elections,
        network::timeouts,
    ] {
        rule(incident, &mut findings);
    }
    findings.0
}
