//! The hand-written scenarios in `scenarios/`. They reach states that random faults rarely do, and
//! their failures are easy to read.
//!
//! Some designs ignore a forced timeout, or the candidate, until a real timeout has passed. Where it
//! matters, a script therefore waits for the longest election timeout before it starts an election.

use raftworks_scenario::Scenario;

use super::Plan;
use crate::stage::Stage;

/// A hand-written scenario, and the way in which it is checked.
#[derive(PartialEq, Eq, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub struct StageScenario {
    /// The name of the file, without its extension.
    pub key: &'static str,
    /// The first stage that includes the scenario.
    pub first_stage: Stage,
    /// Whether the run is shown after a pass of its first stage. Each stage has one such scenario.
    pub is_example: bool,
    /// Whether only `timeout` steps start elections until the recovery phase.
    pub is_scripted: bool,
    /// Whether the leader must keep its term for a while after reaching the goal.
    pub is_steady: bool,
    /// Whether no client is active in the recovery phase. The goal is then that every server has the
    /// leader's last entry.
    pub is_quiet: bool,
    /// Whether any leader is enough, because a fault persists in the recovery phase.
    pub only_elects: bool,
    /// Whether safe designs in common use miss the goal. That then causes a note, not a failure.
    pub is_advisory: bool,
    /// Whether a vote must restart the election timer. If it does not, that causes a note.
    pub checks_vote_timer: bool,
    text: &'static str,
}

macro_rules! scenario {
    ($stage:ident $key:literal $(, $flag:ident)*) => {
        StageScenario {
            key: $key,
            first_stage: Stage::$stage,
            text: include_str!(concat!("../../scenarios/", $key, ".raft")),
            $($flag: true,)*
            ..PLAIN
        }
    };
}

const PLAIN: StageScenario = StageScenario {
    key: "",
    first_stage: Stage::Election,
    is_example: false,
    is_scripted: false,
    is_steady: false,
    is_quiet: false,
    only_elects: false,
    is_advisory: false,
    checks_vote_timer: false,
    text: "",
};

/// All hand-written scenarios, in the order in which they run.
pub const SCENARIOS: &[StageScenario] = &[
    scenario!(Election "first-leader"),
    scenario!(Election "split-vote", is_scripted, is_example),
    scenario!(Election "late-votes", is_scripted),
    scenario!(Election "silent-candidate", only_elects, checks_vote_timer),
    scenario!(Election "isolated-leader", is_scripted),
    scenario!(Heartbeats "stable-leader", is_steady, is_example),
    scenario!(Heartbeats "deposed-leader", is_scripted, only_elects),
    scenario!(Heartbeats "late-candidate", is_scripted),
    scenario!(Heartbeats "expired-timers", only_elects),
    scenario!(Replication "lagging-follower", is_scripted, is_quiet, is_example),
    scenario!(Replication "idle-leader", is_scripted, is_steady),
    scenario!(Commit "no-majority", is_scripted, is_example),
    scenario!(Repair "missing-entries", is_scripted),
    scenario!(Repair "diverged-log", is_scripted, is_example),
    scenario!(Repair "extra-entry", is_scripted),
    scenario!(Repair "late-request", is_scripted),
    scenario!(Repair "reelected-leader", is_scripted),
    scenario!(Repair "newer-conflict", is_scripted),
    scenario!(Restriction "outdated-candidate", is_scripted, is_example),
    scenario!(Restriction "figure-8", is_scripted),
    scenario!(Restriction "former-leader"),
    scenario!(Restriction "longer-log", is_scripted),
    scenario!(Restriction "long-repair", is_scripted),
    scenario!(Restriction "disruptive-candidate", is_scripted, only_elects, is_advisory),
    scenario!(Persistence "power-failure", is_scripted, is_example),
    scenario!(Reads "stale-leader", is_scripted, is_example),
    scenario!(Reads "new-leader-read", is_scripted),
    scenario!(Reads "minority-leader", is_scripted),
    scenario!(Reads "quick-failover", is_scripted),
    scenario!(Reads "pending-read", is_scripted),
    scenario!(Reads "late-replies", is_scripted),
];

impl StageScenario {
    pub(super) fn plan(&'static self, stage: Stage) -> Plan {
        let has_elections = self.first_stage < Stage::Replication;
        let stage = if stage.has_one_leader() && has_elections {
            Stage::Heartbeats
        } else {
            stage
        };
        Plan {
            stage,
            goal: if self.only_elects {
                Stage::Election
            } else if self.is_quiet {
                Stage::Replication
            } else {
                stage
            },
            faults: Scenario::parse(self.text).expect("the built-in scenarios are valid"),
            scenario: Some(self),
        }
    }
}
