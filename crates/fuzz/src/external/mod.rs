//! Runs scenarios against an [external](raftworks_sim::external) Raft implementation, and finds the
//! first failure of each run.
//!
//! [`run`] runs a given scenario, and [`generate`](crate::swarm::external::generate) runs the
//! random scenario of a seed. A [`Filter`] excludes known failures. To minimize a failure, pass the
//! scenario and the filter to [`Shrinker::with_filter`](super::shrink::Shrinker::with_filter). The
//! `raftworks-harness` crate adds threads, files and reports.
//!
//! A property is either a *rule*, which says how Raft works, or a *guarantee*, which its users rely
//! on. A run can continue past a broken rule, to see whether it leads to *harm*: a violated
//! guarantee, or a cluster that does not recover.

mod cause;
mod evidence;
mod failure;
pub(crate) mod last_requests;
mod monitor;

use std::sync::Arc;

pub use cause::Cause;
pub use failure::{Failure, FailureKind, Filter, PanicOrigin};
pub use last_requests::reveal_lost_command;
pub use monitor::Monitor;
use raftworks_check::PROPERTIES;
use raftworks_check::liveness::{LivenessVerdict, RecoveryMonitor};
use raftworks_scenario::{ExpectationChecker, ExpectationResult, Scenario, ScenarioWorld};

use super::{Account, AccountMonitor, InconclusiveReason};

/// A hash of the source code that generates and checks the runs of external implementations.
pub const SEARCH_FINGERPRINT: &str = env!("RAFTWORKS_SEARCH_FINGERPRINT");

/// Event limit for a given scenario. It bounds the memory that the nodes' tapes take.
const MAX_EVENTS: u64 = 3_000_000;

/// The result of one run.
#[derive(Debug)]
pub struct Outcome {
    /// The cluster at the end of the run.
    pub world: ScenarioWorld,
    /// The failure that ended the run, if any.
    pub failure: Option<Failure>,
    /// The first failure of each kind that the filter ignored or set aside.
    pub ignored: Vec<Failure>,
    /// The first violation of each rule that the run [continued past](Filter::passes_rules).
    pub broken_rules: Vec<Failure>,
    /// The number of times that each property was evaluated.
    pub evaluations: [u64; PROPERTIES.len()],
    /// The result of the liveness check, if there was one.
    pub liveness: Option<LivenessVerdict>,
    /// The result of each of the scenario's expectations.
    pub expectations: Vec<ExpectationResult>,
    /// Reason why the run is inconclusive, unless a failure or a known failure ended it.
    pub inconclusive: Option<InconclusiveReason>,
    /// Whether the run was cut short after a failure that was ignored or set aside. Its
    /// expectations then cannot fail it.
    pub ended_at_known_failure: bool,
    /// Whether guarantees seem violated, but a broken rule may have misled the simulator.
    pub is_misled: bool,
    /// The account of the scenario's lines, if [`run`] was given that scenario.
    pub account: Option<Account>,
}

impl Outcome {
    /// Chooses between this run, which ended at a broken rule, and the same run `continued` past
    /// the rules. Only harm takes precedence: a later error may be a consequence of the broken
    /// rule, and must not hide it.
    #[must_use]
    pub fn or_harm(self, continued: Outcome) -> Outcome {
        if let Some(Failure { kind, .. }) = &continued.failure
            && kind.is_harm()
        {
            return continued;
        }
        Outcome {
            ignored: continued.ignored,
            broken_rules: continued.broken_rules,
            liveness: continued.liveness.filter(LivenessVerdict::holds),
            evaluations: continued.evaluations,
            is_misled: continued.is_misled,
            ..self
        }
    }
}

/// Runs `scenario` with its own seed and implementation, up to the first failure that `filter`
/// reports. The run continues past the scenario's end while the liveness check is undecided,
/// or to [reveal a lost command](reveal_lost_command).
pub fn run(scenario: &Arc<Scenario>, filter: &Filter) -> Outcome {
    let outcome = run_until(scenario, filter, |_, _| false);
    if outcome.failure.is_none()
        && !outcome.ended_at_known_failure
        && let Some(extended) = reveal_lost_command(&outcome.world)
    {
        return run_until(&extended, filter, |_, _| false);
    }
    outcome
}

/// Like [`run`], but adds no steps, and ends the run as soon as `stop` returns `true`.
pub(super) fn run_until(
    scenario: &Arc<Scenario>,
    filter: &Filter,
    stop: impl Fn(&ScenarioWorld, &RecoveryMonitor) -> bool,
) -> Outcome {
    let mut world = ScenarioWorld::new(Arc::clone(scenario), scenario.seed);
    world.omit_packets();
    let mut monitor = Monitor::new(filter, MAX_EVENTS);

    if let Some(capabilities) = world.capabilities()
        && let Some(setting) = capabilities.unsupported_setting(&scenario.cluster)
    {
        let detail =
            format!("the scenario uses `{setting}`, which this implementation cannot honor");
        monitor.report(
            &world,
            Failure::now(&world, FailureKind::Unsupported, detail),
        );
        return monitor.finish(world, Vec::new());
    }

    let mut checker = ExpectationChecker::new(Arc::clone(scenario));
    let mut lines = AccountMonitor::new(&world);
    monitor.observe(&world);
    checker.observe(&world);
    while !stop(&world, &monitor.recovery) && monitor.step(&mut world, scenario.until) {
        checker.observe(&world);
        lines.observe(&world);
    }

    let expectations = checker.finish(&world);
    let mut outcome = monitor.finish(world, expectations);
    outcome.account = Some(lines.finish(&outcome.world, filter.only.is_none()));
    if outcome.failure.is_none() && !outcome.ended_at_known_failure {
        let mut missing = lines.missing_leaders(scenario, &outcome.expectations);
        let missing = missing.find(|reason| reason.matters_to(filter.only));
        outcome.inconclusive = outcome.inconclusive.or(missing);
    }
    outcome
}
