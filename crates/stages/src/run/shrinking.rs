//! Searches for a smaller scenario that fails in the same way.

use std::rc::Rc;
use std::sync::Arc;

use raftworks_fuzz::shrink::{FailurePoint, Search};
use raftworks_scenario::Scenario;

use crate::check::{Failure, Problem};
use crate::program::{Program, ProgramError};
use crate::stage::Stage;
use crate::trial::Plan;

/// The number of calls after which shrinking stops. It is counted, not timed, so that every machine
/// gets the same result.
const SHRINK_BUDGET_CALLS: usize = 20_000;

/// Returns the smallest scenario found that fails like `plan`, if that fails and can be shrunk.
pub(crate) fn shrink(
    plan: &Plan,
    program: &Rc<dyn Program>,
) -> Result<Option<Arc<Scenario>>, ProgramError> {
    let first = plan.run(program)?;
    let Some(target) = &first.failure else {
        return Ok(None);
    };
    // Each candidate that hits the same limit would be as slow as this run.
    if target.problem.is_limit() {
        return Ok(None);
    }

    // The shrinker chooses its passes by whether there is an implementation.
    let scenario = Scenario {
        implementation: first.world.scenario().implementation.clone(),
        ..plan.faults.clone()
    };
    let mut search = Search::new(Arc::new(scenario), failure_point(target));
    let mut tester = CandidateTester {
        stage: plan.stage,
        program,
        target: &target.problem,
        calls: 0,
        error: None,
    };

    while !search.is_done() && tester.calls < SHRINK_BUDGET_CALLS {
        let best = Arc::clone(search.best());
        search.try_next(&mut |candidate, _| tester.test(candidate, &best));
        if let Some(error) = tester.error.take() {
            return Err(error);
        }
    }
    Ok(Some(Arc::clone(search.best())))
}

struct CandidateTester<'a> {
    stage: Stage,
    program: &'a Rc<dyn Program>,
    /// The problem that a candidate must reproduce.
    target: &'a Problem,
    /// The part of [`SHRINK_BUDGET_CALLS`] that is spent.
    calls: usize,
    /// A failure of the program itself, which the shrinker's callback cannot return.
    error: Option<ProgramError>,
}

impl CandidateTester<'_> {
    /// Returns the point at which `candidate` fails like the target, if it may replace `best`.
    fn test(&mut self, candidate: &Scenario, best: &Scenario) -> Option<FailurePoint> {
        // Another seed alone would not make the run easier to read.
        if candidate.seed != best.seed && candidate.cluster.servers >= best.cluster.servers {
            return None;
        }

        let plan = Plan::with_faults(self.stage, candidate.clone())?;
        let outcome = match plan.run(self.program) {
            Ok(outcome) => outcome,
            Err(error) => {
                self.error = Some(error);
                return None;
            }
        };
        self.calls += outcome.calls.len();

        let failure = outcome.failure?;
        if failure.problem.is_like(self.target) {
            return Some(failure_point(&failure));
        }
        // An endless loop takes long in few calls, so the budget would not bound its time.
        if failure.problem.is_limit() {
            self.calls = SHRINK_BUDGET_CALLS;
        }
        None
    }
}

fn failure_point(failure: &Failure) -> FailurePoint {
    FailurePoint {
        event: failure.moment.saturating_sub(1),
        time: failure.time,
        detail: String::new(),
        missed: None,
        forced_unsafely: false,
        cause: None,
        kind: None,
    }
}
