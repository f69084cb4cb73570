//! The runs that a stage's tests consist of.
//!
//! A run has faults first and a *recovery phase* last, which starts at `settle all`. Steps at that
//! same time may leave a minority disconnected. The connected majority must then reach the plan's
//! goal in time. A shrunk scenario may lack this phase.
//!
//! - `scenarios`: the hand-written scenarios.
//! - `random`: generates the scenario of a seed.
//! - `fairness`: rejects scenarios that a correct server could fail.

mod fairness;
mod random;
mod scenarios;

use std::ops::Range;

use raftworks_scenario::{Directive, Scenario, ScenarioStep, Schedule};
use raftworks_sim::{Action, ClientId, LinkChange, LinkSettings, ReadMode, Selector, Time};
pub use scenarios::{Election, SCENARIOS, StageScenario};
use serde::{Deserialize, Serialize};

use crate::stage::Stage;

/// The end of the widest range of seeds in a test. Higher seeds replace inconclusive runs.
pub const MAX_SEEDS: u32 = 1_000_000;
/// The number of seeds that may follow an inconclusive one.
///
/// A stage tolerates a tenth of inconclusive runs, so with two replacements, code passes if up to
/// about 46% of all seeds are inconclusive. In stage 4, that rate is 32% for a leader with
/// CheckQuorum, and 62% for one that steps down whenever a single follower is silent.
const MAX_REPLACEMENTS: u32 = 2;
/// The size of the longest scenario in a trial.
const MAX_SCENARIO_BYTES: usize = 20_000;
/// The one key that the client reads and writes.
const KEY: &str = "x";

/// The name of one run. It may come from a link, so it is untrusted.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Trial {
    /// The stage that is tested.
    pub stage: Stage,
    /// The source of the scenario.
    pub origin: Origin,
    /// The text of a smaller scenario that replaces that of a seed.
    pub shrunk: Option<String>,
}

/// The source of a trial's scenario.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Origin {
    /// The hand-written scenario with this [key](StageScenario::key).
    Scenario(String),
    /// The random scenario of this seed.
    Seed(u32),
}

/// A valid trial, ready to run.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The stage whose rules apply. Stages 3 and 4 test elections by the rules of stage 2.
    pub stage: Stage,
    /// The stage whose goal the recovery phase must reach.
    pub goal: Stage,
    /// The faults and requests, without the steps that the recovery phase adds.
    pub faults: Scenario,
    /// The hand-written scenario, unless the trial is a seed.
    pub scenario: Option<&'static StageScenario>,
    /// The time until which no election timer fires.
    pub(crate) starts_at: Time,
}

impl Trial {
    /// Returns the hand-written scenarios of `stage`, followed by `seeds`.
    pub fn all(stage: Stage, seeds: Range<u32>) -> impl Iterator<Item = Trial> {
        SCENARIOS
            .iter()
            .filter(move |scenario| scenario.first_stage <= stage)
            .map(|scenario| Origin::Scenario(scenario.key.to_owned()))
            .chain(seeds.map(Origin::Seed))
            .map(move |origin| Trial {
                stage,
                origin,
                shrunk: None,
            })
    }

    /// Returns the scenario that demonstrates the goal of `stage`.
    ///
    /// # Panics
    ///
    /// Panics if the stage has no such scenario, which a test rules out.
    pub fn example(stage: Stage) -> Trial {
        let example = SCENARIOS
            .iter()
            .find(|scenario| scenario.first_stage == stage && scenario.is_example)
            .expect("every stage has an example");
        Trial {
            stage,
            origin: Origin::Scenario(example.key.to_owned()),
            shrunk: None,
        }
    }

    /// Returns the trial to run if this one is inconclusive. It depends on nothing but this trial,
    /// so the jobs of a session need not agree on the next unused seed.
    pub(crate) fn replacement(&self) -> Option<Trial> {
        let Origin::Seed(seed) = self.origin else {
            return None;
        };
        if seed >= MAX_REPLACEMENTS * MAX_SEEDS {
            return None;
        }
        Some(Trial {
            stage: self.stage,
            origin: Origin::Seed(seed + MAX_SEEDS),
            shrunk: None,
        })
    }

    /// Returns the plan, or `None` if the tests of the stage could not have produced this trial.
    pub fn plan(&self) -> Option<Plan> {
        match (&self.origin, &self.shrunk) {
            (Origin::Scenario(key), None) => {
                let scenario = SCENARIOS
                    .iter()
                    .find(|scenario| scenario.key == key && scenario.first_stage <= self.stage)?;
                Some(scenario.plan(self.stage))
            }
            (Origin::Seed(seed), None) => {
                Plan::random(self.stage, &random::scenario(self.stage, *seed))
            }
            (Origin::Seed(_), Some(text)) if text.len() <= MAX_SCENARIO_BYTES => {
                Plan::random(self.stage, text)
            }
            (_, Some(_)) => None,
        }
    }
}

impl Plan {
    fn random(stage: Stage, text: &str) -> Option<Plan> {
        Plan::with_faults(stage, Scenario::parse(text).ok()?)
    }

    /// Returns the plan for `faults`, unless a correct server could fail them.
    pub(crate) fn with_faults(stage: Stage, faults: Scenario) -> Option<Plan> {
        if !fairness::is_fair(stage, &faults) {
            return None;
        }
        Some(Plan {
            stage,
            goal: stage,
            faults,
            scenario: None,
            starts_at: Time(0),
        })
    }

    /// Returns the time at which the recovery phase starts, if there is one.
    pub fn recovery_at(&self) -> Option<Time> {
        let (time, _) = self
            .faults
            .steps
            .iter()
            .filter_map(timed_action)
            .find(|(_, action)| **action == Action::SettleAll)?;
        Some(time)
    }

    /// Returns whether the leader must keep its term for a while after reaching the goal.
    pub fn is_steady(&self) -> bool {
        self.scenario.is_some_and(|scenario| scenario.is_steady)
    }

    /// Returns whether the goal must be reached without a client's help.
    pub(crate) fn is_quiet(&self) -> bool {
        self.scenario.is_some_and(|scenario| scenario.is_quiet)
    }

    /// Returns the complete scenario. The recovery phase has the usual latency, and a client tests
    /// the goal.
    pub(crate) fn to_scenario(&self) -> Scenario {
        let mut scenario = self.faults.clone();
        let is_settle = |step: &ScenarioStep| step.directive.action() == Some(&Action::SettleAll);
        let position = scenario.steps.iter().position(is_settle);
        let Some((position, time)) = position.zip(self.recovery_at()) else {
            return scenario;
        };

        let change = LinkChange {
            latency: Some(LinkSettings::default().latency),
            ..LinkChange::default()
        };
        let set_latency = Action::SetLink {
            from: Selector::All,
            to: Selector::All,
            change,
        };
        scenario
            .steps
            .insert(position + 1, ScenarioStep::at(time, set_latency));

        self.add_goal_requests(&mut scenario, time);
        scenario.until = time;
        scenario
    }

    fn add_goal_requests(&self, scenario: &mut Scenario, time: Time) {
        let mut add = |action| scenario.steps.push(ScenarioStep::at(time, action));

        // The client has one request at a time.
        if self.goal >= Stage::Replication && self.has_requests() {
            add(Action::Abandon(ClientId::USER));
        }

        // The read comes first, because a write would commit an entry of the leader's term for it.
        if self.goal >= Stage::Reads {
            add(Action::Read {
                key: KEY.to_owned(),
                mode: ReadMode::Index,
                to: None,
            });
        }
        if self.goal >= Stage::Replication && !self.is_quiet() {
            add(Action::Write {
                key: KEY.to_owned(),
                value: "last".to_owned(),
                to: None,
            });
        }
    }

    fn has_requests(&self) -> bool {
        self.faults
            .steps
            .iter()
            .filter_map(timed_action)
            .any(|(_, action)| action.is_request())
    }
}

/// Returns the time and action of a step that has no trigger or delay.
fn timed_action(step: &ScenarioStep) -> Option<(Time, &Action)> {
    match (&step.when, &step.directive) {
        (Schedule::At(time), Directive::Act(action)) if !step.then && step.delay_us == 0 => {
            Some((*time, action))
        }
        _ => None,
    }
}
