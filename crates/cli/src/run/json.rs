//! Formats the result of `raftworks run` as JSON.

use raftworks_fuzz::{UntestedLine, Verdict};
use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::report::{
    LinearizabilityReport, OperationReport, ServerReport, ViolationReport,
};
use raftworks_sim::{Protection, Rule};
use serde::Serialize;

use super::attempt::Attempt;
use super::explain::Explanation;
use super::program::ProgramResult;
use super::result::RunResult;
use super::skipped_steps::{self, SkippedStep};

/// The output of `--json`. The fields are documented in `docs/json.md`.
#[derive(Serialize)]
struct RunReport<'a> {
    scenario: &'a str,
    seed: u64,
    time_us: u64,
    events: u64,
    digest: String,
    ok: bool,
    verdict: &'static str,
    inconclusive_reason: Option<String>,
    untested_lines: Vec<UntestedLine>,
    rules_off: Vec<&'static str>,
    servers: Vec<ServerReport>,
    violations: Vec<ViolationReport>,
    warnings: Vec<ViolationReport>,
    /// The reason why the run was aborted.
    finding: Option<String>,
    recovery: Option<RecoveryReport>,
    expectations: Vec<ExpectationReport<'a>>,
    /// Present only if links are tapped or messages are protected.
    #[serde(skip_serializing_if = "Option::is_none")]
    attack: Option<AttackReport>,
    #[serde(skip_serializing_if = "Option::is_none")]
    crdt: Option<serde_json::Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    challenge_error: Option<&'a String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    challenge: Option<&'a Attempt>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reproduce: Option<&'a String>,
    skipped: &'a [SkippedStep],
    skipped_faults: u64,
    /// The lines of the steps that were never triggered.
    waiting: Vec<u32>,
    linearizability: LinearizabilityReport,
    history: Vec<OperationReport>,
    #[serde(skip_serializing_if = "Option::is_none")]
    explanation: Option<&'a Explanation>,
    #[serde(skip_serializing_if = "Option::is_none")]
    implementation: Option<serde_json::Value>,
}

/// Counts of intercepted commands and rejected messages.
#[derive(Serialize)]
struct AttackReport {
    commands_read: u64,
    commands_hidden: u64,
    forged: u64,
    replayed: u64,
    rate_limited: u64,
}

impl AttackReport {
    fn from_world(world: &ScenarioWorld) -> Option<AttackReport> {
        let [forged, replayed, rate_limited] = world.coverage().rejected_message_counts();
        let report = AttackReport {
            commands_read: world.commands_read(),
            commands_hidden: world.commands_hidden(),
            forged,
            replayed,
            rate_limited,
        };

        let is_protected = world.settings().options.protection != Protection::Off;
        let has_counts = report.commands_read + report.commands_hidden + rate_limited > 0;
        (is_protected || has_counts).then_some(report)
    }
}

#[derive(Serialize)]
struct ExpectationReport<'a> {
    line: u32,
    text: &'a str,
    holds: bool,
    detail: String,
}

#[derive(Serialize)]
struct RecoveryReport {
    holds: bool,
    /// Whether nothing was required, so that `holds` proves nothing.
    waived: bool,
    detail: String,
}

pub(crate) fn report(result: &RunResult) -> impl Serialize {
    let world = result.run.world();
    RunReport {
        scenario: &world.scenario().title,
        seed: world.seed(),
        time_us: result.until.0,
        events: world.events(),
        digest: world.digest().to_string(),
        ok: result.verdict() == Verdict::Passed,
        verdict: result.verdict().key(),
        inconclusive_reason: result.inconclusive_reason(),
        untested_lines: result.untested_lines(),
        rules_off: world
            .ever_disabled_rules()
            .into_iter()
            .map(Rule::name)
            .collect(),
        servers: world.hosts().iter().map(ServerReport::from).collect(),
        violations: world
            .violations()
            .iter()
            .map(ViolationReport::from)
            .collect(),
        warnings: world.warnings().iter().map(ViolationReport::from).collect(),
        finding: world.abort_reason().map(ToString::to_string),
        recovery: result.recovery.verdict().map(|verdict| RecoveryReport {
            // A check that is neither required nor waived has no result.
            holds: verdict.holds() && (verdict.guaranteed || result.waived_liveness()),
            waived: result.waived_liveness(),
            detail: verdict.to_string(),
        }),
        expectations: result
            .expectations
            .iter()
            .map(|expectation| ExpectationReport {
                line: expectation.line,
                text: &expectation.text,
                holds: expectation.holds,
                detail: result
                    .lines
                    .early_note(expectation.line)
                    .unwrap_or_else(|| expectation.detail()),
            })
            .collect(),
        attack: AttackReport::from_world(world),
        crdt: result.crdt.as_ref().map(super::crdt::as_json),
        challenge_error: result.solution.as_ref().err(),
        challenge: result.attempt.as_ref(),
        reproduce: result.saved_failure.as_ref().map(|saved| &saved.reproduce),
        skipped: &result.skipped,
        skipped_faults: result.lines.account.skipped_faults(),
        waiting: skipped_steps::untriggered_lines(world),
        linearizability: LinearizabilityReport::new(world),
        history: operations(result),
        explanation: result.explanation.as_ref(),
        implementation: result.program.as_ref().map(ProgramResult::to_json),
    }
}

/// Returns every operation of the run, in order of invocation.
fn operations(result: &RunResult) -> Vec<OperationReport> {
    let retained = result.run.world().history().remembered();
    let mut records: Vec<_> = result.evicted_operations.iter().chain(retained).collect();
    records.sort_by_key(|record| record.number);
    records.into_iter().map(OperationReport::from).collect()
}
