//! The hand-written scenarios in `scenarios/`. They reach states that random faults rarely do, and
//! their failures are easy to read.
//!
//! Each scenario declares its *premise*: the elections without which it tests nothing. No single
//! schedule brings them about in every design. Some refuse to vote for a timeout after they start
//! or hear from a leader, while others would use such a wait to campaign or step down. A run that
//! misses its premise without failing is therefore repeated with a [patient](Plan::patient) plan.
//! If that misses it too, a pass counts as inconclusive.

use raftworks_scenario::{Scenario, Schedule};
use raftworks_sim::{Role, Time};

use self::Election::{Campaigns, Wins};
use super::Plan;
use crate::api::{Call, Trigger};
use crate::stage::Stage;

/// A hand-written scenario, and the way in which it is checked.
#[derive(PartialEq, Eq, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub struct StageScenario {
    /// The name of the file, without its extension.
    pub key: &'static str,
    /// The first stage that includes the scenario.
    pub first_stage: Stage,
    /// The elections that must happen, in this order, before the recovery phase.
    pub premise: &'static [Election],
    /// Whether the run is shown after a pass of its first stage. Each stage has one such scenario.
    pub is_example: bool,
    /// Whether only `timeout` steps start elections until the recovery phase.
    pub is_scripted: bool,
    /// Whether the leader must keep its term for a while after reaching the goal.
    pub is_steady: bool,
    /// Whether no client is active in the recovery phase. The goal is then that every server has
    /// the leader's last entry.
    pub is_quiet: bool,
    /// Whether any leader is enough, because a fault persists in the recovery phase.
    pub only_elects: bool,
    /// Whether safe designs in common use miss the goal. That then causes a note, not a failure.
    pub is_advisory: bool,
    /// Whether a vote must restart the election timer. If it does not, that causes a note.
    pub checks_vote_timer: bool,
    text: &'static str,
}

/// A part of a scenario's premise, with the ID of its server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Election {
    /// The server times out and sends requests, whatever the result.
    Campaigns(u64),
    /// The server becomes leader.
    Wins(u64),
}

/// Builds a [`StageScenario`] from its first stage, its file, its premise and the flags that are
/// set.
macro_rules! scenario {
    ($stage:ident $key:literal $(in $folder:literal)? [$($election:expr),*] $(, $flag:ident)*) => {
        StageScenario {
            key: $key,
            first_stage: Stage::$stage,
            premise: &[$($election),*],
            text: include_str!(concat!("../../scenarios/", $($folder,)? $key, ".raft")),
            $($flag: true,)*
            ..PLAIN
        }
    };
}

const PLAIN: StageScenario = StageScenario {
    key: "",
    first_stage: Stage::Election,
    premise: &[],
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
    scenario!(Election "first-leader" [], is_example),
    scenario!(Election "split-vote" [Campaigns(1), Campaigns(2), Campaigns(3), Campaigns(4)], is_scripted),
    scenario!(Election "late-votes" [Campaigns(1), Campaigns(1)], is_scripted),
    scenario!(Election "silent-candidate" [Campaigns(1)], only_elects, checks_vote_timer),
    scenario!(Election "isolated-leader" [Wins(1)], is_scripted),
    scenario!(Heartbeats "stable-leader" [], is_steady, is_example),
    scenario!(Heartbeats "deposed-leader" [Wins(1), Wins(2)], is_scripted, only_elects),
    scenario!(Heartbeats "late-candidate" [Wins(1), Campaigns(3)], is_scripted),
    scenario!(Heartbeats "expired-timers" [Wins(1), Wins(2)], only_elects),
    scenario!(Replication "lagging-follower" [Wins(1)], is_scripted, is_quiet, is_example),
    scenario!(Replication "idle-leader" [Wins(1)], is_scripted, is_steady),
    scenario!(Commit "no-majority" [Wins(1)], is_scripted, is_example),
    scenario!(Repair "missing-entries" [Wins(1), Wins(2)], is_scripted),
    scenario!(Repair "diverged-log" [Wins(1), Wins(2), Wins(3)], is_scripted, is_example),
    scenario!(Repair "extra-entry" [Wins(1), Wins(2)], is_scripted),
    scenario!(Repair "late-request" [Wins(1), Wins(2), Wins(1)], is_scripted),
    scenario!(Repair "reelected-leader" [Wins(1), Wins(3), Wins(1)], is_scripted),
    scenario!(Repair "repeated-election" [Wins(1), Wins(3), Wins(1)], is_scripted),
    scenario!(Repair "newer-conflict" [Wins(1), Wins(2), Wins(1)], is_scripted),
    scenario!(Restriction "outdated-candidate" [Wins(1), Campaigns(3)], is_scripted, is_example),
    scenario!(Restriction "figure-8" [Wins(1), Wins(2), Wins(1), Wins(2)], is_scripted),
    scenario!(Restriction "former-leader" [Wins(1), Wins(2)]),
    scenario!(Restriction "longer-log" [Wins(1), Wins(2), Campaigns(1)], is_scripted),
    scenario!(Restriction "long-repair" [Wins(1)], is_scripted),
    scenario!(Restriction "disruptive-candidate" [Wins(1)], is_scripted, only_elects, is_advisory),
    scenario!(Persistence "power-failure" [Wins(1)], is_scripted, is_example),
    scenario!(Reads "stale-leader" [Wins(1), Wins(2)], is_scripted, is_example),
    scenario!(Reads "new-leader-read" [Wins(1), Wins(2)], is_scripted),
    scenario!(Reads "minority-leader" [Wins(1), Wins(3)], is_scripted),
    scenario!(Reads "quick-failover" [Wins(1), Campaigns(3)], is_scripted),
    scenario!(Reads "restarted-follower" [Wins(1), Campaigns(3)], is_scripted),
    scenario!(Reads "pending-read" [Wins(1), Wins(2), Wins(1)], is_scripted),
    scenario!(Reads "inherited-entry" [Wins(1), Wins(2), Wins(1)], is_scripted),
    scenario!(Reads "slow-successor" [Wins(1), Wins(2)], is_scripted),
    scenario!(Reads "late-replies" [Wins(1), Wins(2)], is_scripted),
];

/// Versions of scenarios in which no voter has heard from a leader for the longest election
/// timeout.
const PATIENT_SCENARIOS: &[StageScenario] = &[
    scenario!(Repair "missing-entries" in "patient/" [Wins(1), Wins(2)], is_scripted),
    scenario!(Repair "diverged-log" in "patient/" [Wins(1), Wins(2), Wins(3)], is_scripted),
    scenario!(Repair "extra-entry" in "patient/" [Wins(1), Wins(2)], is_scripted),
    scenario!(Repair "newer-conflict" in "patient/" [Wins(1), Wins(2), Wins(1)], is_scripted),
    scenario!(Restriction "figure-8" in "patient/" [Wins(1), Wins(2), Wins(1), Campaigns(2)], is_scripted),
    scenario!(Restriction "former-leader" in "patient/" [Wins(1), Wins(2)]),
    scenario!(Reads "new-leader-read" in "patient/" [Wins(1), Wins(2)], is_scripted),
];

impl Plan {
    /// Returns whether `calls` have brought about the situation that the scenario tests.
    pub(crate) fn has_premise(&self, calls: &[Call]) -> bool {
        let end = self.recovery_at().unwrap_or_default();
        let mut calls = calls.iter().take_while(|call| call.time <= end);

        // Each search continues where the last one ended, so the elections must be in order.
        self.scenario
            .iter()
            .flat_map(|scenario| scenario.premise)
            .all(|election| calls.any(|call| election.happens_in(call)))
    }

    /// Returns the plan for a second run of a hand-written scenario. It starts after the longest
    /// election timeout, and uses the scenario's patient version if there is one.
    pub(crate) fn patient(&self) -> Option<Plan> {
        let scenario = self.scenario?;
        let version = PATIENT_SCENARIOS
            .iter()
            .find(|version| version.key == scenario.key);
        let mut plan = version.unwrap_or(scenario).plan(self.stage);

        let wait_us = plan.faults.cluster.election_timeout.max_us;
        plan.starts_at = Time(wait_us);
        for step in &mut plan.faults.steps {
            if let Schedule::At(time) = &mut step.when {
                *time = time.after_us(wait_us);
            }
        }
        Some(plan)
    }
}

impl Election {
    fn happens_in(self, call: &Call) -> bool {
        let (Campaigns(id) | Wins(id)) = self;
        if call.server.0 != id || call.before.role == Role::Leader {
            return false;
        }

        match self {
            Campaigns(_) => {
                let is_timer = matches!(
                    call.trigger,
                    Trigger::ElectionTimeout { .. } | Trigger::HeartbeatTimeout
                );
                is_timer && call.sent().next().is_some()
            }
            Wins(_) => call
                .after
                .as_ref()
                .is_ok_and(|after| after.role == Role::Leader),
        }
    }
}

impl StageScenario {
    pub(super) fn plan(&'static self, stage: Stage) -> Plan {
        // Only server 1 campaigns in stages 3 and 4, so they test elections as stage 2 does.
        let has_elections = self.first_stage < Stage::Replication;
        let stage = if stage.has_one_leader() && has_elections {
            Stage::Heartbeats
        } else {
            stage
        };
        let goal = if self.only_elects {
            Stage::Election
        } else if self.is_quiet {
            Stage::Replication
        } else {
            stage
        };

        Plan {
            stage,
            goal,
            faults: Scenario::parse(self.text).expect("the built-in scenarios are valid"),
            scenario: Some(self),
            starts_at: Time(0),
        }
    }
}
