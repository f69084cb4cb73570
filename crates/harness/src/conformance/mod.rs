//! The conformance test, which looks for common mistakes in an adapter.
//!
//! Each [check](checks::CHECKS) runs a scenario that uses one feature and that every correct Raft
//! passes. The first failure ends the test, because later checks build on earlier ones.
//!
//! - `checks`: the scenarios, and the advice for each.
//! - `inspect`: finds specific mistakes in the recorded steps of a run.
//! - `advice`: words the advice for a failure.

mod advice;
mod checks;
mod inspect;

use raftworks_fuzz::external;
use raftworks_fuzz::external::FailureKind;
use raftworks_scenario::Scenario;
use raftworks_sim::external::{Capabilities, MembershipModel, NodeErrorKind};

use self::advice::{general_advice, in_own_names};
use self::checks::{CHECKS, Check};
use self::inspect::Mistake;
use crate::trial::Trial;
use crate::{Harness, Report, ShrinkTarget, Verdict, VerdictCounts};

/// The seeds with which each scenario runs.
const SEEDS: std::ops::Range<u64> = 1..5;

const NONDETERMINISM: Mistake = Mistake {
    detail: "the same inputs gave different results",
    advice: "Failures can be shrunk and reproduced only if the node is deterministic.",
};

#[derive(Clone, Copy)]
struct Finding {
    kind: NodeErrorKind,
    mistake: Mistake,
}

impl Finding {
    fn to_failure(self, harness: &Harness, trial: &Trial) -> external::Failure {
        external::Failure {
            kind: FailureKind::Error(self.kind),
            event: trial.result.events,
            time: trial.scenario.until,
            detail: in_own_names(harness, self.mistake.detail),
            cause: None,
            explanation: None,
        }
    }
}

impl Harness {
    /// Runs simple scenarios that suit the declared capabilities, to find mistakes in the adapter.
    /// Run this before [`fuzz`](Harness::fuzz), whose findings mean little otherwise.
    pub fn conformance(&self) -> Report {
        self.clone().stopping_at_rules().test(run)
    }
}

/// Runs the checks that apply to the implementation, up to the first that does not pass.
fn run(harness: &Harness, report: &mut Report) -> Result<(), String> {
    let capabilities = harness.implementation.capabilities();
    check_testable(&capabilities)?;

    let harness = harness.clone().shrink_runs(0);
    let applies = |check: &&Check| {
        (check.applies)(&capabilities)
            && capabilities.supports_size(build_scenario(check, &capabilities).cluster.servers)
    };
    for check in CHECKS.iter().filter(applies) {
        match run_check(&harness, check, report)? {
            Verdict::Passed => report.checks.push(check.name),
            Verdict::Failed => break,
            Verdict::Inconclusive => {
                report.inconclusive_check = Some(check.name);
                break;
            }
        }
    }
    Ok(())
}

fn check_testable(capabilities: &Capabilities) -> Result<(), String> {
    if let Some((declared, needed)) = missing_prerequisite(capabilities) {
        return Err(format!(
            "the adapter declares `{declared}`, which requires `{needed}`"
        ));
    }
    if !capabilities.supports_size(3) {
        return Err("the conformance test needs a cluster of three servers".to_owned());
    }
    if capabilities.elections_only {
        return Err(
            "the conformance test needs an implementation that replicates commands".to_owned(),
        );
    }
    Ok(())
}

/// Returns the name of a declared capability, and that of an undeclared one which it requires.
fn missing_prerequisite(declared: &Capabilities) -> Option<(&'static str, &'static str)> {
    let changes_members = declared.membership != MembershipModel::Fixed;
    if declared.reports_log && !declared.reports_status {
        return Some(("reports_log", "reports_status"));
    }
    if declared.reports_progress && !declared.reports_log {
        return Some(("reports_progress", "reports_log"));
    }

    // The fuzzer needs the status to find the leader that it asks for a transfer or a change.
    if declared.transfers && !declared.reports_status {
        return Some(("transfers", "reports_status"));
    }
    if changes_members && !declared.reports_status {
        return Some(("membership", "reports_status"));
    }
    if declared.joint_changes && !changes_members {
        return Some(("joint_changes", "membership"));
    }
    None
}

/// Runs one check, adds it to `report`, and returns its verdict.
fn run_check(harness: &Harness, check: &Check, report: &mut Report) -> Result<Verdict, String> {
    let mut trials = run_trials(harness, check)?;
    let finding = find_mistake(harness, check, &trials);
    if let Some(finding) = finding {
        // The mistake shows in the runs as a whole, so the first one stands for them.
        trials[0].result.failure = Some(finding.to_failure(harness, &trials[0]));
    }

    let mut verdicts = VerdictCounts::default();
    for trial in &mut trials {
        // The user has not written these scenarios, and cannot change what they skip.
        trial.result.scripted = None;
        verdicts.add(trial.result.verdict());
        report.add(&trial.result);
    }

    if let Some(failed) = trials.iter().find(|trial| trial.result.failure.is_some()) {
        harness.investigate(failed, report);
    }
    // A failure ends the test, so one in the report is from this check.
    if let Some(failure) = &mut report.failure {
        let advice = match finding {
            Some(finding) => finding.mistake.advice.to_owned(),
            None => diagnose(harness, check, &failure.kind)?,
        };
        let advice = in_own_names(harness, &advice);
        failure.advice = Some(format!("The check \"{}\" failed. {advice}", check.name));
    }

    // Runs that all ended at a known failure have not tested the feature.
    let is_set_aside = |trial: &Trial| trial.result.ended_at_known_failure;
    if report.failure.is_none() && trials.iter().all(is_set_aside) {
        return Ok(Verdict::Inconclusive);
    }
    Ok(verdicts.verdict())
}

/// Returns the advice for a check that failed with `kind`, although its runs showed no mistake.
fn diagnose(harness: &Harness, check: &Check, kind: &FailureKind) -> Result<String, String> {
    // An adapter that misreports its state soon causes a violation, which ends the run. Only a
    // complete run shows the mistake, so repeat the runs with all violations ignored.
    if matches!(kind, FailureKind::Violation(_)) {
        let lenient = harness.clone().only(ShrinkTarget::DoesNotRecover);
        let trials = run_trials(&lenient, check)?;
        if let Some(finding) = find_mistake(&lenient, check, &trials) {
            let Mistake { detail, advice } = finding.mistake;
            return Ok(format!("The check also found that {detail}. {advice}"));
        }
    }
    Ok(general_advice(
        check,
        kind,
        &harness.implementation.capabilities(),
    ))
}

fn build_scenario(check: &Check, capabilities: &Capabilities) -> Scenario {
    let text = (check.scenario)(capabilities);
    let mut scenario = Scenario::parse(&text).expect("the built-in scenarios are valid");
    scenario.is_generated = true;
    capabilities.fit_latencies(&mut scenario.cluster);
    scenario
}

fn run_trials(harness: &Harness, check: &Check) -> Result<Vec<Trial>, String> {
    let scenario = build_scenario(check, &harness.implementation.capabilities());
    let with_seed = |seed| {
        harness.attach(&Scenario {
            seed,
            ..scenario.clone()
        })
    };
    SEEDS.map(|seed| harness.trial(&with_seed(seed))).collect()
}

fn find_mistake(harness: &Harness, check: &Check, trials: &[Trial]) -> Option<Finding> {
    // A run that ended early cannot show that something never happens.
    let has_ended_early = |trial: &Trial| {
        let failure = trial.result.failure.as_ref();
        trial.result.ended_at_known_failure
            || trial.result.inconclusive.is_some()
            || failure.is_some_and(|failure| failure.kind != FailureKind::Expectation)
    };
    if trials.iter().any(has_ended_early) {
        return None;
    }

    if let Some(mistake) = (check.inspect)(trials, &harness.implementation.capabilities()) {
        return Some(Finding {
            kind: NodeErrorKind::Adapter,
            mistake,
        });
    }
    if check.repeats && harness.nondeterminism(&trials[0]).is_some() {
        return Some(Finding {
            kind: NodeErrorKind::Nondeterminism,
            mistake: NONDETERMINISM,
        });
    }
    None
}
