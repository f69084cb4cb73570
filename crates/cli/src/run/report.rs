//! Formats the result of `raftworks run` as text or JSON.

use std::fmt::Write as _;

use raftworks_check::liveness::NAME;
use raftworks_fuzz::Verdict;
use raftworks_harness::FailureKind;
use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::report::{
    LinearizabilityReport, OperationReport, ServerReport, ViolationReport, role_name,
};
use raftworks_sim::{Host, Protection, Role, Rule};
use raftworks_view::i18n::time;
use raftworks_view::panels::members::{MemberRole, effective_configuration, member_role};
use serde::Serialize;

use crate::output::counted;
use crate::run::explain::Explanation;
use crate::run::program::ProgramResult;
use crate::run::skipped_steps::SkippedStep;
use crate::run::{RunResult, skipped_steps};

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
    rules_off: Vec<&'static str>,
    servers: Vec<ServerReport>,
    violations: Vec<ViolationReport>,
    warnings: Vec<ViolationReport>,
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
    skipped: &'a [SkippedStep],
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
        (is_protected || report.commands_read + report.commands_hidden + rate_limited > 0)
            .then_some(report)
    }
}

#[derive(Serialize)]
struct ExpectationReport<'a> {
    line: u32,
    text: &'a str,
    holds: bool,
    detail: String,
}

/// The result of the liveness check.
#[derive(Serialize)]
struct RecoveryReport {
    holds: bool,
    detail: String,
}

/// Returns the result in the shape that `--json` prints.
pub(crate) fn json(result: &RunResult) -> impl Serialize {
    let world = result.run.world();
    let verdicts = result.expectations.iter();
    RunReport {
        scenario: &world.scenario().title,
        seed: world.seed(),
        time_us: result.until.0,
        events: world.events(),
        digest: world.digest().to_string(),
        ok: result.verdict() == Verdict::Passed,
        verdict: result.verdict().key(),
        inconclusive_reason: result.inconclusive_reason(),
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
            holds: verdict.holds(),
            detail: verdict.to_string(),
        }),
        expectations: verdicts
            .map(|verdict| ExpectationReport {
                line: verdict.line,
                text: &verdict.text,
                holds: verdict.holds,
                detail: verdict.detail(),
            })
            .collect(),
        attack: AttackReport::from_world(world),
        crdt: result.crdt.as_ref().map(super::crdt::as_json),
        challenge_error: result.solution.as_ref().err(),
        skipped: &result.skipped,
        waiting: skipped_steps::untriggered_lines(world),
        linearizability: LinearizabilityReport::new(world),
        history: world
            .history()
            .records()
            .map(OperationReport::from)
            .collect(),
        explanation: result.explanation.as_ref(),
        implementation: result
            .program
            .as_ref()
            .map(|program| program.to_json(world.seed())),
    }
}

/// Summarizes the result for the verdict line. A failed run lists only its failures.
pub(crate) fn summary(result: &RunResult) -> String {
    if let Some(reason) = result.inconclusive_reason() {
        return reason;
    }
    let world = result.run.world();
    let total = result.expectations.len();
    let expectations = |count| format!("{count} of {}", counted(total, "expectation"));
    let mut parts = Vec::new();
    if result.verdict() == Verdict::Passed {
        parts.extend((total > 0).then(|| expectations(total)));
        if let Ok(Some(moves)) = result.solution {
            parts.push(format!("solved in {}", counted(moves as usize, "move")));
        }
        let program = result.program.as_ref();
        parts.push(match world.violations().len() {
            _ if program.is_some_and(ProgramResult::has_known_failures) => {
                "only known failures".to_owned()
            }
            0 => "no violations".to_owned(),
            count => counted(count, "expected violation"),
        });
        return parts.join(", ");
    }
    if let Some(program) = &result.program {
        return program.summary();
    }
    let failed = result.unmet_expectations();
    parts.extend((failed > 0).then(|| expectations(failed)));
    parts.extend(unexpected_violations(world));
    if result
        .recovery
        .verdict()
        .is_some_and(|liveness| !liveness.holds())
    {
        parts.push("the cluster did not recover".to_owned());
    }
    parts.extend(
        world
            .abort_reason()
            .map(|_| "the run was aborted".to_owned()),
    );
    parts.extend(result.solution.clone().err());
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

/// Formats everything that precedes the verdict line.
pub(crate) fn text(result: &RunResult) -> String {
    let world = result.run.world();
    let mut out = String::new();
    let title = &world.scenario().title;
    if !title.is_empty() {
        let _ = writeln!(out, "{title}");
    }
    if let Some(implementation) = &world.scenario().implementation {
        let _ = write!(out, "{}, ", implementation.name());
    }
    let (seed, events) = (world.seed(), world.events());
    let _ = writeln!(
        out,
        "seed {seed}, {events} events in {}\n",
        time(result.until.0)
    );
    if let Some(explanation) = &result.explanation {
        out.push_str(&explanation.to_string());
    }

    // A program's failure looks as it does in the search that found it.
    if let Some(program) = &result.program
        && let Some(failure) = program.failure()
    {
        out.truncate(out.trim_end().len());
        out.push('\n');

        // A step that was skipped is a common reason for an unmet expectation.
        if failure.kind == FailureKind::Expectation {
            add_expectations(&mut out, result);
            add_steps(&mut out, result);
        }
        return out + &program.text();
    }

    out.extend(
        result
            .crdt
            .iter()
            .map(|comparison| super::crdt::text(comparison) + "\n"),
    );
    let disabled_rules: Vec<&str> = world
        .ever_disabled_rules()
        .into_iter()
        .map(Rule::name)
        .collect();
    if !disabled_rules.is_empty() {
        let _ = writeln!(out, "disabled rules: {}\n", disabled_rules.join(", "));
    }
    let _ = writeln!(
        out,
        "server  role           term  log  committed  applied  state"
    );
    for host in world.hosts() {
        let role = role_in_table(world, host);
        let [term, log, committed, applied] = numbers_in_table(world, host)
            .map(|number| number.map_or("-".to_owned(), |number| number.to_string()));
        let values = host.store().values();
        let state: Vec<String> = values
            .map(|(key, value)| format!("{key}={value}"))
            .collect();
        let row = format!(
            "{:<6}  {role:<13}  {term:>4}  {log:>3}  {committed:>9}  {applied:>7}  {}",
            host.id().0,
            state.join(" ")
        );
        let _ = writeln!(out, "{}", row.trim_end());
    }
    add_expectations(&mut out, result);
    add_recovery(&mut out, result);
    add_steps(&mut out, result);
    out.push('\n');
    // The explanation has already listed them.
    if result.explanation.is_none() {
        add_violations(&mut out, world);
    }
    // A program's report has its own list.
    for warning in world.warnings().iter().filter(|_| result.program.is_none()) {
        let (event, time) = (warning.event, time(warning.time.0));
        let _ = writeln!(out, "warning after event {event} at {time}: {warning}");
    }
    if let Some(reason) = world.abort_reason() {
        let _ = writeln!(out, "aborted: {reason}");
    }
    if let Some(error) = world.node_error() {
        for line in error.to_string().lines() {
            let _ = writeln!(out, "    {line}");
        }
    }
    add_attack(&mut out, world);
    let _ = writeln!(out, "digest {}", world.digest());
    out.extend(result.program.as_ref().map(ProgramResult::text));
    out
}

/// Names the part that a server plays. The core calls learners and non-members followers.
fn role_in_table(world: &ScenarioWorld, host: &Host) -> &'static str {
    if !host.is_up() {
        return "down";
    }
    if host.is_paused() {
        return "paused";
    }
    if world
        .capabilities()
        .is_some_and(|declared| !declared.reports_status)
    {
        return "up";
    }
    let membership = effective_configuration(world).map(|members| member_role(members, host.id()));
    match (host.node().role(), membership) {
        (Role::Follower, Some(MemberRole::Learner)) => "learner",
        (Role::Follower, Some(MemberRole::NonMember)) => "non-member",
        (role, _) => role_name(role),
    }
}

/// Returns a server's term and its last, committed and applied index, as far as it reports them.
fn numbers_in_table(world: &ScenarioWorld, host: &Host) -> [Option<u64>; 4] {
    let node = host.node();
    let (term, last) = (node.term().0, node.log().last().index.0);
    let Some((external, declared)) = node.external().zip(world.capabilities()) else {
        return [term, last, node.commit_index().0, node.last_applied().0].map(Some);
    };
    [
        declared.reports_status.then_some(term),
        declared.reports_log.then_some(last),
        (declared.reports_status && host.is_up()).then_some(external.status.commit_index),
        Some(external.reported_applied().0),
    ]
}

fn add_expectations(out: &mut String, result: &RunResult) {
    if !result.expectations.is_empty() {
        out.push('\n');
    }
    for verdict in &result.expectations {
        let mark = mark(Verdict::of_expectation(verdict));
        let _ = write!(out, "{mark} line {}: {}", verdict.line, verdict.text);
        let detail = verdict.detail();
        if detail.is_empty() {
            out.push('\n');
        } else {
            let _ = writeln!(out, "\n    {detail}");
        }
    }
}

fn add_violations(out: &mut String, world: &ScenarioWorld) {
    for violation in world.violations() {
        let (event, time) = (violation.event, time(violation.time.0));
        let expected = world.scenario().expects_violation(violation.property);
        let kind = if expected {
            "expected violation"
        } else {
            "violation"
        };
        let _ = writeln!(out, "{kind} after event {event} at {time}: {violation}");
    }
}

/// Adds the result of the liveness check that `settle` starts.
fn add_recovery(out: &mut String, result: &RunResult) {
    if let Some(verdict) = result.recovery.verdict() {
        let _ = writeln!(out, "\n{} {NAME}: {verdict}", mark(verdict.holds().into()));
    } else if result.recovery.is_pending() {
        let _ = writeln!(
            out,
            "\n? {NAME}: the run ended too early to tell whether the cluster recovers"
        );
    } else if result.run.world().healed_quorum().is_some() {
        let _ = writeln!(
            out,
            "\n? {NAME}: not checked, because another action followed \"settle\""
        );
    }
}

fn add_attack(out: &mut String, world: &ScenarioWorld) {
    let (read, hidden) = (world.commands_read(), world.commands_hidden());
    if read + hidden > 0 {
        let read = counted(read as usize, "command");
        let _ = writeln!(
            out,
            "an eavesdropper read {read}; {hidden} stayed encrypted"
        );
    }
    let rejected = world.coverage().rejected_message_counts().into_iter().zip([
        "forged",
        "replayed",
        "over the rate limit",
    ]);
    for (count, reason) in rejected.filter(|(count, _)| *count > 0) {
        let messages = counted(count as usize, "message");
        let _ = writeln!(out, "{messages} rejected as {reason}");
    }
}

fn mark(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Passed => "\u{2713}",
        Verdict::Failed => "\u{2717}",
        Verdict::Inconclusive => "?",
    }
}

/// Lists the steps that were skipped or never triggered.
fn add_steps(out: &mut String, result: &RunResult) {
    let waiting = skipped_steps::untriggered_lines(result.run.world());
    if !result.skipped.is_empty() || !waiting.is_empty() {
        out.push('\n');
    }
    for step in &result.skipped {
        let (time, action, reason) = (time(step.time_us), &step.action, &step.why);
        let lines = match &step.lines[..] {
            [] => String::new(),
            [line] => format!("line {line}: "),
            lines => {
                let lines: Vec<String> = lines.iter().map(ToString::to_string).collect();
                format!("one of lines {}: ", lines.join(", "))
            }
        };
        let _ = writeln!(
            out,
            "skipped at {time}, {lines}{action}\n    reason: {reason}"
        );
    }
    for line in waiting {
        let _ = writeln!(out, "line {line} never triggered");
    }
}
