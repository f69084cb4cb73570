//! The rules that turn the lists of an incident into findings.
//!
//! A finding says what its lines show, and no more: "connections to m2 were refused", not "m2 was
//! down". The rules run in order, and a later one may leave out what an earlier one covers.
//!
//! - `safety`: violations of Raft's guarantees.
//! - `process`: fatal errors, seals, slow disks, stalls and restarts.
//! - `quorum`: periods in which no election succeeds.
//! - `network`: members that campaign while another leads.
//! - `connections`: errors about other members.

mod connections;
mod network;
mod process;
mod quorum;
mod safety;

use serde::Serialize;

use super::Incident;
use crate::observation::{MemberId, MemberSet, Observation};

/// Number of failed rounds that chance does not explain.
const MIN_ROUNDS: usize = 3;

/// The kinds of finding, from the most to the least important.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum FindingKind {
    /// A member has lost entries that it had acknowledged.
    LostEntries,
    /// Two members led the same term.
    TwoLeaders,
    /// A member's term decreased.
    FallingTerm,
    /// A member logged a fatal error or a panic.
    Fatal,
    /// A Vault server was sealed when it last logged its state.
    Sealed,
    /// Connections failed because of TLS, DNS or a cluster ID.
    Rejected,
    /// A member campaigned although it is not in the configuration.
    NotMember,
    /// A member's higher term made a leader step down.
    Disruptive,
    /// Replies to vote requests arrived after their term had ended.
    LateVotes,
    /// A member logged a slow write to its disk.
    SlowDisk,
    /// A leader or a candidate did not hear from a majority.
    NoQuorum,
    /// A leader sent a heartbeat so late that a follower could time out.
    Stalled,
    /// A member restarted, and no shutdown was recognized before.
    Restart,
    /// A member kept campaigning, and the leader logged none of its requests.
    CutOff,
    /// A member kept campaigning, and a follower logged its requests, but not the leader.
    CutLink,
    /// A member kept campaigning while a voter believed it had a leader.
    NoHeartbeats,
    /// Connections to a member were refused.
    Refused,
    /// Requests to a member timed out, or found no route.
    NoAnswer,
    /// A leader repeatedly sent its heartbeats late, by less than an election timeout.
    LateHeartbeats,
}

impl FindingKind {
    /// Returns the key of a built-in scenario that shows the same effect and its remedy. There is
    /// none for a finding that can have many causes.
    pub fn scenario(self) -> Option<&'static str> {
        match self {
            Self::LostEntries => Some("wiped-disk"),
            Self::NotMember => Some("disruptive-server"),
            Self::Disruptive | Self::CutLink => Some("election-loop"),
            Self::LateVotes => Some("slow-network"),
            Self::SlowDisk => Some("slow-disk"),
            Self::Stalled => Some("stalled-leader"),
            _ => None,
        }
    }

    /// Returns whether the finding is a violation of Raft's guarantees.
    pub fn is_violation(self) -> bool {
        self <= FindingKind::FallingTerm
    }

    /// Returns advice on what to check, unless the quoted lines say it better.
    pub(super) fn suggestion(self) -> Option<&'static str> {
        Some(match self {
            Self::LostEntries | Self::TwoLeaders | Self::FallingTerm => {
                "Check whether a data directory was deleted, restored or shared, or whether these logs come from two clusters."
            }
            Self::Sealed => "Check each server with `vault status`.",
            Self::NotMember => "Compare the lists of voters on all members.",
            Self::Disruptive => "Enable PreVote on all members, if your version has it.",
            Self::LateVotes => {
                "Compare the round-trip time and the disk latency with the election timeout."
            }
            Self::SlowDisk | Self::Stalled | Self::LateHeartbeats => {
                "Check the disk latency, and look for CPU throttling, swapping or a paused VM."
            }
            Self::NoQuorum => "Do not force a new cluster while a majority can still return.",
            Self::CutOff | Self::CutLink | Self::NoHeartbeats => {
                "Check the connection between the candidate and the leader, in both directions."
            }
            Self::Fatal | Self::Rejected | Self::Restart | Self::Refused | Self::NoAnswer => {
                return None;
            }
        })
    }
}

/// One occurrence of a finding. The report folds those of the same kind and members.
#[derive(Debug)]
pub(super) struct Occurrence<'a> {
    pub(super) kind: FindingKind,
    /// The members that it concerns. Empty if it concerns the whole cluster.
    pub(super) members: MemberSet,
    /// The period that it concerns, on the common clock.
    pub(super) since_us: i64,
    pub(super) until_us: i64,
    /// A clause without a final period.
    pub(super) text: String,
    /// At least one line.
    pub(super) evidence: Vec<&'a Observation>,
}

impl<'a> Occurrence<'a> {
    /// Creates an occurrence that lasts from the earliest to the latest line of its evidence.
    pub(super) fn new(
        kind: FindingKind,
        members: MemberSet,
        mut evidence: Vec<&'a Observation>,
        text: String,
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
                && (found.members.is_empty() || found.members.contains(member))
                && kinds.contains(&found.kind)
        })
    }
}

/// Returns the occurrences of each finding in the time range, the most important finding first.
pub(super) fn find<'a>(incident: &Incident<'a>) -> Vec<Vec<Occurrence<'a>>> {
    let mut findings = Findings::default();
    for rule in [
        safety::lost_entries,
        safety::two_leaders,
        safety::falling_terms,
        process::fatal_errors,
        process::seals,
        process::slow_disks,
        process::late_heartbeats,
        process::restarts,
        quorum::late_votes,
        quorum::missing_majorities,
        network::partitions,
        network::refusals,
        network::disruptions,
        connections::rejections,
        connections::failures,
    ] {
        rule(incident, &mut findings);
    }

    let mut occurrences = findings.0;
    occurrences.retain(|found| found.until_us >= incident.index.input.since_us);
    occurrences.sort_by_key(|found| (found.kind, found.since_us));
    let mut groups: Vec<Vec<Occurrence<'a>>> = Vec::new();
    for found in occurrences {
        let same = groups
            .iter_mut()
            .rfind(|group| (group[0].kind, group[0].members) == (found.kind, found.members));
        match same {
            Some(group) => group.push(found),
            None => groups.push(vec![found]),
        }
    }
    groups
}
