//! The result of one run, in a form that can leave the thread on which its nodes ran.

mod circumstances;
mod servers;

use std::sync::Arc;

use raftworks_check::liveness::Excuse;
use raftworks_check::{Coverage, PROPERTIES, Property, PropertyClass, Violation};
use raftworks_fuzz::external::Outcome;
use raftworks_fuzz::{Account, InconclusiveReason, Verdict, external, is_waived};
use raftworks_scenario::recording::Recording;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::external::{Output, Setup, TapeStep};

pub(crate) use self::servers::ServerSummary;

/// The summary of one run. See [`Trial`].
#[derive(Clone, Debug)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct SeedResult {
    /// The seed of the run.
    pub seed: u64,
    /// The number of events.
    pub events: u64,
    /// The hash of all events.
    pub digest: u64,
    /// The number of times that each message, fault and check occurred.
    pub coverage: Coverage,
    /// The failure that ended the run, if any.
    pub failure: Option<external::Failure>,
    /// Reason why the run is inconclusive, if it is.
    pub inconclusive: Option<InconclusiveReason>,
    /// The first failure of each kind that was ignored or set aside.
    pub ignored: Vec<external::Failure>,
    /// The first violation of each rule that the run continued past, in search of harm.
    pub broken_rules: Vec<external::Failure>,
    /// The reason why the cluster did not have to recover, if there is one.
    pub excuse: Option<Excuse>,
    /// The violated properties, including those that the scenario expects.
    pub(crate) violated: Vec<Property>,
    pub(crate) warnings: Vec<Violation>,
    /// Indexed by `Property as usize`.
    pub(crate) evaluations: [u64; PROPERTIES.len()],
    /// Whether the cluster was required to recover, and its recovery was checked.
    pub(crate) checked_liveness: bool,
    /// Whether guarantees seem violated, but a broken rule may have kept the simulator from
    /// following what the servers applied.
    pub(crate) is_misled: bool,
    /// Whether a server ended with other voters than the initial ones.
    pub(crate) changed_voters: bool,
    /// Whether a node reported a success through [`Io::acknowledge`](crate::Io::acknowledge).
    pub(crate) acknowledged_command: bool,
    /// Whether a node acknowledged a command, but a disk fault would excuse its loss.
    pub(crate) waived_acknowledged_commands: bool,
    /// Whether the run was cut short after a failure that was ignored or set aside.
    pub(crate) ended_at_known_failure: bool,
    pub(crate) expectations: ExpectationCounts,
    /// `None` unless the scenario is the user's.
    pub(crate) scripted: Option<ScriptedRun>,
}

/// The parts of the user's scenario that a run has executed or left out.
#[derive(Clone, Debug)]
pub(crate) struct ScriptedRun {
    pub(crate) scenario: Arc<Scenario>,
    pub(crate) account: Account,
    pub(crate) waived_liveness: bool,
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ExpectationCounts {
    pub(crate) met: usize,
    pub(crate) total: usize,
}

/// A run with everything that a report needs to know about it. See
/// [`Harness::run_seed`](crate::Harness::run_seed).
pub struct Trial {
    /// The summary of the run.
    pub result: SeedResult,
    pub(crate) scenario: Arc<Scenario>,
    pub(crate) lives: Vec<Life>,
    /// `None` if the run did not fail.
    pub(crate) recording: Option<Recording>,
    /// A description of each server at the end.
    pub(crate) servers: Vec<ServerSummary>,
    /// Sentences about the input and the values at the time of the failure.
    pub(crate) circumstances: Vec<String>,
    /// Whether a duplicated or reordered message has led to the step that failed.
    pub(crate) follows_disorder: bool,
}

/// The steps of one server from a start to the next crash.
pub(crate) struct Life {
    pub(crate) setup: Setup,
    pub(crate) steps: Vec<TapeStep>,
}

impl SeedResult {
    /// Returns the verdict on the run. A failure that was ignored or set aside does not count.
    pub fn verdict(&self) -> Verdict {
        Verdict::of_run(self.failure.is_some(), self.inconclusive)
    }

    pub(crate) fn new(outcome: &Outcome) -> SeedResult {
        let world = &outcome.world;
        let liveness = outcome.liveness.as_ref();
        let expectations = ExpectationCounts {
            met: outcome
                .expectations
                .iter()
                .filter(|result| result.holds)
                .count(),
            total: outcome.expectations.len(),
        };

        // In a misled run, the checks that rely on the state machines count as not made.
        let is_misled = outcome.is_misled;
        let is_reliable = |property: &Property| !is_misled || !needs_state_machines(*property);
        let evaluations = PROPERTIES.map(|property| {
            if is_reliable(&property) {
                outcome.evaluations[property as usize]
            } else {
                0
            }
        });

        let scripted = outcome.account.clone().map(|account| ScriptedRun {
            scenario: Arc::clone(world.scenario()),
            account,
            waived_liveness: liveness.is_some_and(is_waived),
        });

        SeedResult {
            is_misled,
            seed: world.seed(),
            events: world.events(),
            digest: world.digest().value(),
            coverage: world.coverage(),
            failure: outcome.failure.clone(),
            ignored: outcome.ignored.clone(),
            broken_rules: outcome.broken_rules.clone(),
            violated: world
                .violations()
                .iter()
                .map(|violation| violation.property)
                .filter(is_reliable)
                .collect(),
            warnings: world.warnings().to_vec(),
            evaluations,
            checked_liveness: liveness.is_some_and(|liveness| liveness.guaranteed),
            changed_voters: has_changed_voters(world),
            acknowledged_command: world.has_acknowledged_command(),
            waived_acknowledged_commands: world.waives_acknowledged_commands(),
            excuse: liveness.and_then(|liveness| liveness.excuse),
            inconclusive: outcome.inconclusive,
            ended_at_known_failure: outcome.ended_at_known_failure,
            expectations,
            scripted,
        }
    }
}

impl Trial {
    /// Returns the scenario that replays the run.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Copies the relevant parts of a run that has ended.
    ///
    /// # Panics
    ///
    /// Panics if a server that is up runs the built-in core instead of an implementation under
    /// test.
    pub fn new(outcome: &Outcome) -> Trial {
        let world = &outcome.world;
        let lives = Life::all(world);
        let failure = outcome.failure.as_ref();

        // A recording is expensive, and only a failure needs one.
        let recording = match failure {
            Some(_) => Recording::from_world(world),
            None => None,
        };

        Trial {
            result: SeedResult::new(outcome),
            scenario: Arc::clone(world.scenario()),
            recording,
            servers: servers::describe(world, &lives),
            circumstances: failure
                .map_or_default(|failure| circumstances::describe(outcome, &lives, failure)),
            follows_disorder: failure.is_some_and(|failure| follows_disorder(world, failure.event)),
            lives,
        }
    }
}

impl Life {
    pub(crate) fn all(world: &ScenarioWorld) -> Vec<Life> {
        world
            .tapes()
            .map(|tape| Life {
                setup: tape.setup().clone(),
                steps: tape.steps(),
            })
            .collect()
    }
}

/// Returns whether `property` is a guarantee whose check relies on the simulator's state machines.
pub(crate) fn needs_state_machines(property: Property) -> bool {
    property.class() == PropertyClass::Guarantee && property != Property::RunsOn
}

fn follows_disorder(world: &ScenarioWorld, event: u64) -> bool {
    world
        .hosts()
        .iter()
        .filter_map(|host| host.node().external())
        .any(|node| node.follows_disorder_in(event))
}

/// Returns whether a server uses other voters than the initial ones.
fn has_changed_voters(world: &ScenarioWorld) -> bool {
    let initial = world.tapes().next().map(|tape| &tape.setup().voters);
    world.hosts().iter().any(|host| {
        let voters: Vec<u64> = host
            .node()
            .configuration()
            .voters()
            .iter()
            .map(|id| id.0)
            .collect();
        !voters.is_empty() && Some(&voters) != initial
    })
}

/// Returns the outputs of `step`, which has none if it failed.
pub(crate) fn outputs(step: &TapeStep) -> &[Output] {
    step.result.as_ref().map_or(&[], |result| &result.outputs)
}
