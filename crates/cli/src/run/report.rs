//! Formats the result of `raftworks run` as text.

use std::fmt::Write as _;

use raftworks_check::liveness::NAME;
use raftworks_fuzz::Verdict;
use raftworks_harness::{FailureKind, untested_lines_text, wrap};
use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::report::role_name;
use raftworks_sim::external::NodeErrorKind;
use raftworks_sim::{Host, Role, Rule};
use raftworks_view::i18n::time;
use raftworks_view::panels::members::{MemberRole, effective_configuration, member_role};

use super::program::ProgramResult;
use super::result::RunResult;
use super::skipped_steps;
use crate::output::counted;

/// Number of characters of keys and values that a row of the server table can hold.
const STATE_WIDTH: usize = 60;

/// Formats everything that precedes the verdict line.
pub(crate) fn text(result: &RunResult) -> String {
    let world = result.run.world();
    let mut out = String::new();
    add_heading(&mut out, result);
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

        // The program may have exited or broken the protocol after that failure.
        if let Some(error) = world.node_error()
            && error.kind == NodeErrorKind::Process
        {
            let _ = writeln!(out, "\nThe run ended with an error: {error}");
        }
        return out + &program.text();
    }

    if let Some(comparison) = &result.crdt {
        let _ = writeln!(out, "{}", super::crdt::text(comparison));
    }
    add_disabled_rules(&mut out, world);
    add_servers(&mut out, world);
    add_expectations(&mut out, result);
    add_recovery(&mut out, result);
    add_steps(&mut out, result);
    out.push('\n');

    // An explanation lists the violations itself, and a program's report lists the warnings.
    if result.explanation.is_none() {
        add_violations(&mut out, world);
    }
    if result.program.is_none() {
        add_warnings(&mut out, world);
    }

    add_abort(&mut out, world);
    add_attack(&mut out, world);
    let _ = writeln!(out, "digest {}", world.digest());
    out.extend(result.program.as_ref().map(ProgramResult::text));
    out
}

fn add_heading(out: &mut String, result: &RunResult) {
    let world = result.run.world();
    let title = &world.scenario().title;
    if !title.is_empty() {
        let _ = writeln!(out, "{title}");
    }

    if let Some(implementation) = &world.scenario().implementation {
        let _ = write!(out, "{}, ", implementation.name());
    }
    let _ = writeln!(
        out,
        "seed {}, {} events in {}\n",
        world.seed(),
        world.events(),
        time(result.until.0)
    );
}

fn add_disabled_rules(out: &mut String, world: &ScenarioWorld) {
    let names: Vec<&str> = world
        .ever_disabled_rules()
        .into_iter()
        .map(Rule::name)
        .collect();
    if !names.is_empty() {
        let _ = writeln!(out, "disabled rules: {}\n", names.join(", "));
    }
}

fn add_servers(out: &mut String, world: &ScenarioWorld) {
    out.push_str("server  role           term  log  committed  applied  state\n");
    for host in world.hosts() {
        let role = role_in_table(world, host);
        let [term, log, committed, applied] = numbers_in_table(world, host)
            .map(|number| number.map_or("-".to_owned(), |number| number.to_string()));
        let state: Vec<String> = host
            .store()
            .values()
            .map(|(key, value)| format!("{key}={value}"))
            .collect();

        let row = format!(
            "{:<6}  {role:<13}  {term:>4}  {log:>3}  {committed:>9}  {applied:>7}  {}",
            host.id().0,
            state_in_table(&state)
        );
        let _ = writeln!(out, "{}", row.trim_end());
    }
}

/// Joins as many `key=value` pairs as fit the column, and counts the others.
fn state_in_table(pairs: &[String]) -> String {
    let mut text = String::new();
    for (shown, pair) in pairs.iter().enumerate() {
        if text.chars().count() + pair.chars().count() > STATE_WIDTH {
            return format!("{text}({} not shown)", counted(pairs.len() - shown, "key"));
        }
        text.push_str(pair);
        text.push(' ');
    }
    text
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

    let role_in = |configuration| member_role(configuration, host.id());
    let mut membership = effective_configuration(world).map(role_in);
    // After a violation, servers can each have committed another configuration.
    if !world.violations().is_empty() && membership != Some(MemberRole::Voter) {
        let own = role_in(host.node().configuration());
        if own != MemberRole::NonMember {
            membership = Some(own);
        }
    }
    match (host.node().role(), membership) {
        (Role::Follower, Some(MemberRole::Learner)) => "learner",
        (Role::Follower, Some(MemberRole::NonMember)) => "non-member",
        (role, _) => role_name(role),
    }
}

/// Returns a server's term and its last, committed and applied index, as far as it reports them.
fn numbers_in_table(world: &ScenarioWorld, host: &Host) -> [Option<u64>; 4] {
    let node = host.node();
    let term = node.term().0;
    let last = node.log().last().index.0;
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
    // Even in a failed run, a line that cannot test what it says gets no check mark.
    let untested = result.lines.untested_lines();
    for expectation in &result.expectations {
        let line = expectation.line;
        let flaw = untested.iter().find(|untested| untested.line == line);
        let verdict = match Verdict::of_expectation(expectation) {
            Verdict::Passed if flaw.is_some() => Verdict::Inconclusive,
            verdict => verdict,
        };
        let _ = writeln!(out, "{} line {line}: {}", mark(verdict), expectation.text);

        if let Some(failure) = &expectation.failure {
            let _ = writeln!(out, "    {failure}");
        }
        let note = flaw.map(|flaw| flaw.reason.clone());
        if let Some(note) = note.or_else(|| result.lines.early_note(line)) {
            out.push_str(&wrap(&format!("    {note}")));
        }
    }
}

fn add_violations(out: &mut String, world: &ScenarioWorld) {
    for violation in world.violations() {
        let event = violation.event;
        let time = time(violation.time.0);
        let expected = world.scenario().expects_violation(violation.property);
        let kind = if expected {
            "expected violation"
        } else {
            "violation"
        };
        let _ = writeln!(out, "{kind} after event {event} at {time}: {violation}");
    }
}

fn add_warnings(out: &mut String, world: &ScenarioWorld) {
    for warning in world.warnings() {
        let event = warning.event;
        let time = time(warning.time.0);
        let _ = writeln!(out, "warning after event {event} at {time}: {warning}");
    }
}

fn add_abort(out: &mut String, world: &ScenarioWorld) {
    if let Some(reason) = world.abort_reason() {
        let _ = writeln!(out, "aborted: {reason}");
    }
    if let Some(error) = world.node_error() {
        for line in error.to_string().lines() {
            let _ = writeln!(out, "    {line}");
        }
    }
}

/// Adds the result of the liveness check that `settle` starts.
fn add_recovery(out: &mut String, result: &RunResult) {
    if let Some(verdict) = result.recovery.verdict() {
        // A check that required nothing has shown nothing.
        let symbol = if verdict.guaranteed {
            mark(verdict.holds().into())
        } else {
            mark(Verdict::Inconclusive)
        };
        let waiver = if result.waived_liveness() {
            "waived; "
        } else {
            ""
        };
        let _ = writeln!(out, "\n{symbol} {NAME}: {waiver}{verdict}");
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
    let read = world.commands_read();
    let hidden = world.commands_hidden();
    if read + hidden > 0 {
        let commands = counted(read as usize, "command");
        let _ = writeln!(
            out,
            "an eavesdropper read {commands}; {hidden} stayed encrypted"
        );
    }

    let counts = world.coverage().rejected_message_counts();
    let reasons = ["forged", "replayed", "over the rate limit"];
    for (count, reason) in counts.into_iter().zip(reasons) {
        if count > 0 {
            let messages = counted(count as usize, "message");
            let _ = writeln!(out, "{messages} rejected as {reason}");
        }
    }
}

fn mark(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Passed => "\u{2713}",
        Verdict::Failed => "\u{2717}",
        Verdict::Inconclusive => "?",
    }
}

/// Lists the steps that were skipped or never triggered, and those that keep the run from passing.
fn add_steps(out: &mut String, result: &RunResult) {
    let is_expectation = |line| result.expectations.iter().any(|other| other.line == line);
    let mut untested = result.lines.untested_lines();
    untested.retain(|untested| !is_expectation(untested.line));
    let mut waiting = skipped_steps::untriggered_lines(result.run.world());
    waiting.retain(|line| {
        untested
            .binary_search_by_key(line, |step| step.line)
            .is_err()
    });
    if !result.skipped.is_empty() || !waiting.is_empty() || !untested.is_empty() {
        out.push('\n');
    }

    for step in &result.skipped {
        let time = time(step.time_us);
        let [line] = step.lines;
        let _ = writeln!(
            out,
            "skipped at {time}, line {line}: {}\n    reason: {}",
            step.action, step.why
        );
    }
    for line in waiting {
        let _ = writeln!(out, "line {line} never triggered");
    }
    out.push_str(&untested_lines_text(&untested));
}
