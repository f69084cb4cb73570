//! The text that follows the verdict of `raftworks run`, such as "2 of 2 expectations, no
//! violations".

use raftworks_fuzz::{Scope, Verdict};
use raftworks_harness::skipped_faults_text;
use raftworks_scenario::ScenarioWorld;

use super::program::ProgramResult;
use super::result::RunResult;
use crate::output::counted;

/// Summarizes the result for the verdict line, followed by what the run has left out.
pub(crate) fn summarize(result: &RunResult) -> String {
    if let Some(attempt) = &result.attempt {
        return attempt.summary();
    }
    let mut parts = vec![verdict_summary(result)];
    let account = &result.lines.account;
    parts.extend(skipped_faults_text(account.skipped_faults()));
    if result.verdict() != Verdict::Failed {
        parts.extend(account.remark(Scope::Run));
    }
    if result.waived_liveness() {
        parts.push("liveness waived".to_owned());
    }
    parts.join("; ")
}

/// Gives the reasons for the verdict. A failed run lists only its failures.
fn verdict_summary(result: &RunResult) -> String {
    if let Some(reason) = result.inconclusive_reason() {
        return reason;
    }
    if result.verdict() == Verdict::Passed {
        return pass_summary(result);
    }
    match &result.program {
        Some(program) => program.summary(),
        None => failure_summary(result),
    }
}

fn pass_summary(result: &RunResult) -> String {
    let mut parts = Vec::new();
    let total = result.expectations.len();
    if total > 0 {
        parts.push(format!("{total} of {}", counted(total, "expectation")));
    }
    if let Ok(Some(moves)) = result.solution {
        parts.push(format!("solved in {}", counted(moves as usize, "move")));
    }

    let has_known_failures = result
        .program
        .as_ref()
        .is_some_and(ProgramResult::has_known_failures);
    let violations = result.run.world().violations().len();
    if has_known_failures {
        parts.push("only known failures".to_owned());
    } else if violations == 0 {
        parts.push("no violations".to_owned());
    } else {
        parts.push(counted(violations, "expected violation"));
    }
    parts.join(", ")
}

fn failure_summary(result: &RunResult) -> String {
    let world = result.run.world();
    let unmet = result.unmet_expectations();

    let mut parts = Vec::new();
    if unmet > 0 {
        let total = counted(result.expectations.len(), "expectation");
        parts.push(format!("{unmet} of {total}"));
    }

    parts.extend(unexpected_violations(world));
    if result
        .recovery
        .verdict()
        .is_some_and(|liveness| !liveness.holds())
    {
        parts.push("the cluster did not recover".to_owned());
    }
    if world.abort_reason().is_some() {
        parts.push("the run was aborted".to_owned());
    }
    if let Err(defect) = &result.solution {
        parts.push(defect.clone());
    }
    parts.join(", ")
}

/// Names the first unexpected violation, and counts the others.
fn unexpected_violations(world: &ScenarioWorld) -> Option<String> {
    let mut violations = world.scenario().unexpected_violations(world.violations());
    let name = violations.next()?.property.name();
    Some(match violations.count() {
        0 => name.to_owned(),
        later => format!("{name} and {}", counted(later, "later violation")),
    })
}
