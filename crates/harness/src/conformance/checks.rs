//! The scenarios of the conformance test.
//!
//! Their times are generous. A library may ignore a request, and the client then needs a timeout
//! for each server that it tries.

use raftworks_sim::external::{Capabilities, MembershipModel};

use super::inspect::{self, Mistake};
use crate::trial::Trial;

/// A scenario that tests one feature.
pub(super) struct Check {
    pub(super) name: &'static str,
    /// Returns whether the declared capabilities suffice for the check.
    pub(super) applies: fn(&Capabilities) -> bool,
    /// Returns the text of the scenario.
    pub(super) scenario: fn(&Capabilities) -> String,
    /// Looks for mistakes in the runs that the scenario's expectations cannot show.
    pub(super) inspect: fn(&[Trial], &Capabilities) -> Option<Mistake>,
    /// Whether to run the scenario twice, to detect nondeterminism.
    pub(super) repeats: bool,
    /// The advice for a failure without a more specific cause.
    pub(super) advice: &'static str,
}

/// The defaults for `applies`, `inspect` and `repeats`. A check must set the other fields.
const DEFAULT: Check = Check {
    name: "",
    applies: |_| true,
    scenario: |_| String::new(),
    inspect: |_, _| None,
    repeats: false,
    advice: "",
};

/// Joins the lines of a scenario for three servers.
fn three_servers(until_s: u32, lines: &[&str]) -> String {
    format!("servers 3\nuntil {until_s}s\n{}", lines.join("\n"))
}

/// Joins the lines of a scenario in which server 4 is a spare: it runs, but is not yet a member.
fn with_spare(until_s: u32, lines: &[&str]) -> String {
    format!(
        "servers 4\nmembers 1 2 3\nuntil {until_s}s\nat 1s write x=1\n{}",
        lines.join("\n")
    )
}

/// Returns the line that adds the spare as a learner, or an empty line if there are no learners.
fn spare_as_learner(capabilities: &Capabilities) -> &'static str {
    if capabilities.learners {
        "at 4s add learner 4"
    } else {
        ""
    }
}

fn changes_membership(capabilities: &Capabilities) -> bool {
    capabilities.membership != MembershipModel::Fixed
}

/// All checks, each after those that it builds on.
pub(super) const CHECKS: [Check; 18] = [
    Check {
        name: "timers",
        scenario: |_| three_servers(3, &["at 0s partition 1 | 2 | 3"]),
        inspect: inspect::timers,
        advice: "A server that hears from no other must keep starting elections.",
        ..DEFAULT
    },
    Check {
        name: "replication",
        scenario: |_| {
            three_servers(
                5,
                &[
                    "at 1s write x=1",
                    "then write x=2",
                    "expect exactly 2 reply ok from 0s to 5s",
                    "expect x=2 on all by 5s",
                ],
            )
        },
        inspect: inspect::replication,
        repeats: true,
        advice: "Pass every message and proposal to the library, send all of its messages, and \
                 use `Io::apply` on every server for each committed command.",
        ..DEFAULT
    },
    Check {
        name: "failover",
        scenario: |_| {
            three_servers(
                13,
                &[
                    "client pause 50ms keys 1",
                    "at 1s isolate 1",
                    "at 3s heal",
                    "at 4s isolate 2",
                    "at 6s heal",
                    "at 7s isolate 3",
                    "at 9s heal",
                    "then write y=1",
                    "expect y=1 on all by 13s",
                ],
            )
        },
        inspect: inspect::vote_requests,
        repeats: true,
        advice: "This is the first check in which a server must catch up after lost messages. If \
                 the library needs reliable delivery, resend its messages in the adapter. A former \
                 leader must also follow the new one.",
        ..DEFAULT
    },
    Check {
        name: "restart",
        applies: |declared| declared.persistence,
        scenario: |_| {
            three_servers(
                8,
                &[
                    "at 1s write x=1",
                    "at 4s crash all",
                    "then restart all",
                    "then write y=2",
                    "expect y=2 on all by 8s",
                    "expect x=1 on all at 8s",
                ],
            )
        },
        advice: "`start` must recover the term, vote and log from `disk`, and apply the committed \
                 entries again, because the state machine starts empty.",
        ..DEFAULT
    },
    Check {
        name: "forced elections",
        applies: |declared| declared.forced_elections,
        scenario: |_| three_servers(3, &["at 2s partition 1 | 2 | 3", "at 2020ms timeout all"]),
        inspect: inspect::forced_elections,
        advice: "`Input::ElectionTimeout` must start an election.",
        ..DEFAULT
    },
    Check {
        name: "reads",
        applies: |declared| declared.reads,
        scenario: |_| {
            three_servers(
                7,
                &[
                    "at 1s write x=1",
                    "then read x",
                    "expect response x=1 by 7s",
                ],
            )
        },
        advice: "Use `Io::read_at` with the number from `Input::Read` \
                 once the library has confirmed the read index.",
        ..DEFAULT
    },
    Check {
        name: "lease reads",
        applies: |declared| declared.lease_reads,
        scenario: |declared| {
            let check_quorum = if declared.check_quorum {
                "option check-quorum on"
            } else {
                ""
            };
            three_servers(
                7,
                &[
                    "option lease drift 1%",
                    check_quorum,
                    "at 1s write x=1",
                    "then read x lease",
                    "expect response x=1 by 7s",
                ],
            )
        },
        advice: "Use `Io::read_at` with the number from \
                 `Input::LeaseRead`.",
        ..DEFAULT
    },
    Check {
        name: "snapshots",
        applies: |declared| declared.snapshots,
        scenario: |_| {
            three_servers(
                10,
                &[
                    "at 0s isolate 3",
                    "at 1s write x=1",
                    "then write y=2",
                    "at 5s snapshot 1 2",
                    "at 6s heal",
                    // Server 3 may force an election. Without a no-op entry, the new leader would
                    // not commit an earlier write.
                    "at 8s write z=3",
                    "expect z=3 on all by 10s",
                    "expect x=1 on all at 10s",
                ],
            )
        },
        inspect: inspect::snapshots,
        advice: "Store `Io::applied` as the data of a snapshot, and pass it to `Io::restore` on \
                 the server that installs the snapshot.",
        ..DEFAULT
    },
    Check {
        name: "restart from a snapshot",
        applies: |declared| declared.snapshots && declared.persistence,
        scenario: |_| {
            three_servers(
                9,
                &[
                    "at 1s write x=1",
                    "at 4s snapshot all",
                    "then write y=2",
                    "at 5s crash all",
                    "then restart all",
                    "then write z=3",
                    "expect z=3 on all by 9s",
                    "expect x=1 on all at 9s",
                ],
            )
        },
        advice: "Write each snapshot to the disk, and pass its data to `Io::restore` in `start`.",
        ..DEFAULT
    },
    Check {
        name: "transfers",
        applies: |declared| declared.transfers,
        scenario: |_| {
            three_servers(
                5,
                &[
                    "at 1s write x=1",
                    "at 4s name follower as next",
                    "then transfer next",
                    "expect leader next by 5s",
                ],
            )
        },
        advice: "`Input::TransferLeadership` must make its target the leader.",
        ..DEFAULT
    },
    Check {
        name: "background apply",
        applies: |declared| declared.background_apply,
        scenario: |_| {
            three_servers(
                7,
                &[
                    "at 1s pause-apply all",
                    "then write x=1",
                    "at 4s resume-apply all",
                    "expect exactly 0 reply ok from 0s to 3s",
                    "expect x=1 on all by 7s",
                ],
            )
        },
        advice: "Apply no entries after `Input::PauseApply`, and catch up on `Input::ResumeApply`.",
        ..DEFAULT
    },
    Check {
        name: "PreVote",
        applies: |declared| declared.pre_vote && declared.reports_status,
        scenario: |_| three_servers(5, &["option pre-vote on", "at 2s partition 1 | 2 | 3"]),
        inspect: inspect::pre_vote,
        advice: "Pass `Setup::pre_vote` to the library.",
        ..DEFAULT
    },
    Check {
        name: "CheckQuorum",
        applies: |declared| declared.check_quorum && declared.reports_status,
        scenario: |_| {
            three_servers(
                5,
                &[
                    "option check-quorum on",
                    "at 2s partition 1 | 2 | 3",
                    "expect never leader from 4s to 5s",
                ],
            )
        },
        advice: "An isolated leader must step down. Pass `Setup::check_quorum` to the library.",
        ..DEFAULT
    },
    Check {
        name: "waiting to join",
        applies: changes_membership,
        scenario: |_| with_spare(2, &["at 0s isolate 4"]),
        inspect: inspect::joining,
        advice: "A server that is not in `Setup::voters` must wait until a leader contacts it.",
        ..DEFAULT
    },
    Check {
        name: "adding a voter",
        applies: changes_membership,
        scenario: |declared| {
            with_spare(
                9,
                &[
                    spare_as_learner(declared),
                    "at 5s every 1s add voter 4",
                    "at 6s write y=2",
                    "expect voters 1 2 3 4 by 9s",
                    "expect y=2 on all by 9s",
                ],
            )
        },
        advice: "`Change::AddVoter` must add the server, and `Status::membership` must report the \
                 result. The new server starts with an empty disk and is not in `Setup::voters`.",
        ..DEFAULT
    },
    Check {
        name: "removing a voter",
        applies: changes_membership,
        scenario: |_| {
            three_servers(
                11,
                &[
                    "at 0s crash 3",
                    "at 1s write x=1",
                    "at 5s every 1s remove 3",
                    "at 7s write y=2",
                    "expect voters 1 2 by 11s",
                    "expect y=2 on 1 2 by 11s",
                ],
            )
        },
        advice: "`Change::Remove` must remove the server, and `Status::membership` must report the \
                 result.",
        ..DEFAULT
    },
    Check {
        name: "learners",
        applies: |declared| declared.learners && changes_membership(declared),
        scenario: |_| {
            [
                "servers 5",
                "members 1 2 3 learners 4",
                "until 10s",
                "at 1s write x=1",
                "at 5s every 1s add learner 5",
                "at 6s write y=2",
                "expect x=1 on 4 by 5s",
                "expect y=2 on all by 10s",
                "expect voters 1 2 3 at 10s",
            ]
            .join("\n")
        },
        advice: "The servers in `Setup::learners` and those that `Change::AddLearner` adds must \
                 receive the log without becoming voters.",
        ..DEFAULT
    },
    Check {
        name: "joint changes",
        applies: |declared| declared.joint_changes,
        scenario: |declared| {
            with_spare(
                9,
                &[
                    spare_as_learner(declared),
                    "at 5s every 1s reconfigure 1 2 4",
                    "expect voters 1 2 4 by 9s",
                ],
            )
        },
        advice: "`Change::Replace` must replace the members, and the node must then leave the \
                 joint configuration by itself.",
        ..DEFAULT
    },
];
