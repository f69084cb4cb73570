//! The `raftworks check-trace` command, which checks a trace (a recorded execution of a Raft
//! cluster) against Raft's safety properties. If Raftworks recorded the trace, the command
//! simulates the run again and checks that the events match.

use std::fmt::Write as _;
use std::path::PathBuf;

use clap::Args;
use raftworks_sim::trace::json::{ImportResult, ReplayResult, TraceImporter};
use raftworks_sim::trace::{InvariantResult, InvariantStatus};
use serde_json::{Value, json};

use crate::check::counted;
use crate::json_lines::LineReader;
use crate::output::{print, print_json, success_if, verdict, warning};

#[derive(Args)]
pub(crate) struct CheckTraceArguments {
    /// Trace in Raftworks, etcd TLA+ or observation format, or - for standard input
    file: PathBuf,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(arguments: &CheckTraceArguments) -> Result<u8, String> {
    let trace = read(LineReader::open(&arguments.file)?)?;
    if arguments.json {
        print_json(&to_json(&trace))?;
        return Ok(success_if(trace.passed()));
    }
    for unknown in &trace.unknown_fields {
        let (line, field) = (unknown.line, &unknown.name);
        let mut message = format!("line {line}: ignoring unknown field \"{field}\"");
        if let Some(nearest) = &unknown.suggestion {
            let _ = write!(message, "; did you mean \"{nearest}\"?");
        }
        warning(&message);
    }
    print(&to_text(&trace))?;
    verdict(trace.passed(), &summary(&trace))
}

fn read(mut lines: LineReader) -> Result<ImportResult, String> {
    let mut importer = TraceImporter::new();
    while let Some(bytes) = lines.next_bytes()? {
        let result = importer.line(&bytes);
        result.map_err(|error| lines.format_trace_error(&error.kind))?;
    }
    importer
        .finish()
        .map_err(|error| lines.format_trace_error(&error.kind))
}

fn to_text(trace: &ImportResult) -> String {
    let observations = counted(trace.observations as usize, "observation");
    let mut out = format!("{observations}, format: {}\n", trace.format.name());
    if let Some(replay) = &trace.replay {
        out.push_str(&replay.to_string());
    }
    out.push('\n');
    for result in &trace.results {
        let _ = writeln!(out, "{result}");
    }
    if trace.results.iter().any(|it| it.inconclusive.is_some()) {
        out.push_str(
            "\nnote: a missing vote or entry is a violation only if that server has reported \
             \"started\": true and is not \"sampled\"\n",
        );
    }
    out + "\n"
}

fn summary(trace: &ImportResult) -> String {
    let verdicts = || trace.results.iter().map(|it| &it.verdict);
    let total = trace.results.len();
    let checked = verdicts()
        .filter(|it| **it != InvariantStatus::NotChecked)
        .count();
    let violated = verdicts()
        .filter(|it| matches!(it, InvariantStatus::Violated { .. }))
        .count();
    let mut failures = Vec::new();
    if violated > 0 {
        failures.push(format!("{violated} of {total} properties violated"));
    }
    if trace.replay.as_ref().is_some_and(|it| !it.is_match()) {
        failures.push("the replay differs from the trace".to_owned());
    }
    if !trace.is_checked() {
        failures.push("the trace has too little data to check any property".to_owned());
    }
    if failures.is_empty() {
        format!("{checked} of {total} properties checked, no violations")
    } else {
        failures.join(", ")
    }
}

fn to_json(trace: &ImportResult) -> Value {
    let unknown = trace.unknown_fields.iter();
    let unknown =
        unknown.map(|it| json!({ "field": it.name, "line": it.line, "nearest": it.suggestion }));
    json!({
        "format": trace.format.name(),
        "ok": trace.passed(),
        "observations": trace.observations,
        "replay": trace.replay.as_ref().map(replay_to_json),
        "properties": trace.results.iter().map(property_to_json).collect::<Vec<_>>(),
        "unknown_fields": unknown.collect::<Vec<_>>(),
    })
}

fn property_to_json(result: &InvariantResult) -> Value {
    let (verdict, checks, violations) = match &result.verdict {
        InvariantStatus::Held { checks } => ("passed", *checks, &[][..]),
        InvariantStatus::Violated { violations } => ("violated", 0, violations.as_slice()),
        InvariantStatus::NotChecked => ("not-checked", 0, &[][..]),
    };
    let violations: Vec<Value> = violations
        .iter()
        .map(|it| json!({ "line": it.line, "detail": it.detail.to_string() }))
        .collect();
    json!({
        "property": result.invariant.name(),
        "verdict": verdict,
        "checks": checks,
        "violations": violations,
        "inconclusive": result.inconclusive.as_ref().map(|inconclusive| json!({
            "count": inconclusive.count,
            "line": inconclusive.line,
            "reason": inconclusive.missing.to_string(),
        })),
    })
}

fn replay_to_json(replay: &ReplayResult) -> Value {
    let mismatch = replay.mismatch.as_ref();
    json!({
        "scenario": replay.title,
        "seed": replay.seed.to_string(),
        "events": replay.events,
        "same": replay.is_match(),
        "same_engine": replay.same_engine,
        "line": mismatch.map(|mismatch| mismatch.line),
        "difference": mismatch.map(|mismatch| mismatch.kind.to_string()),
    })
}
