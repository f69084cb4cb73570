//! `raftworks check-trace`: checks a trace against Raft's safety properties. A trace that
//! Raftworks wrote is also replayed and compared with the replay.

use std::fmt::Write as _;
use std::path::PathBuf;

use clap::Args;
use raftworks_sim::trace::json::{Import, Imported, Replay};
use raftworks_sim::trace::{Judgement, Verdict};
use serde_json::{Value, json};

use crate::check::counted;
use crate::exit::{print, print_json, success_if, verdict, warning};
use crate::lines::Lines;

#[derive(Args)]
pub(crate) struct CheckTraceArguments {
    /// Trace in Raftworks, etcd TLA+ or observation format, or - for standard input
    file: PathBuf,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(arguments: &CheckTraceArguments) -> Result<u8, String> {
    let trace = read(Lines::open(&arguments.file)?)?;
    if arguments.json {
        print_json(&to_json(&trace))?;
        return Ok(success_if(trace.is_good()));
    }
    for unknown in &trace.unknown_names {
        let (line, field) = (unknown.line, &unknown.name);
        let mut message = format!("line {line}: ignoring unknown field \"{field}\"");
        if let Some(nearest) = &unknown.nearest {
            let _ = write!(message, "; did you mean \"{nearest}\"?");
        }
        warning(&message);
    }
    print(&to_text(&trace))?;
    verdict(trace.is_good(), &summary(&trace))
}

fn read(mut lines: Lines) -> Result<Imported, String> {
    let mut import = Import::new();
    while let Some(bytes) = lines.next_bytes()? {
        let result = import.line(&bytes);
        result.map_err(|error| lines.explain(&error.problem))?;
    }
    import
        .finish()
        .map_err(|error| lines.explain(&error.problem))
}

fn to_text(trace: &Imported) -> String {
    let observations = counted(trace.observations as usize, "observation");
    let mut out = format!("{observations}, format: {}\n", trace.kind.name());
    if let Some(replay) = &trace.replay {
        out.push_str(&replay.to_string());
    }
    out.push('\n');
    for judgement in &trace.judgements {
        let _ = writeln!(out, "{judgement}");
    }
    if trace.judgements.iter().any(|it| it.untold.is_some()) {
        out.push_str(
            "\nnote: a missing vote or entry is a violation only if that server has reported \
             \"started\": true and is not \"sampled\"\n",
        );
    }
    out + "\n"
}

fn summary(trace: &Imported) -> String {
    let verdicts = || trace.judgements.iter().map(|it| &it.verdict);
    let total = trace.judgements.len();
    let checked = verdicts().filter(|it| **it != Verdict::NotJudged).count();
    let violated = verdicts()
        .filter(|it| matches!(it, Verdict::Violated { .. }))
        .count();
    let mut failures = Vec::new();
    if violated > 0 {
        failures.push(format!("{violated} of {total} properties violated"));
    }
    if trace.replay.as_ref().is_some_and(|it| !it.is_same()) {
        failures.push("the replay differs from the trace".to_owned());
    }
    if !trace.is_judged() {
        failures.push("the trace has too little data to check any property".to_owned());
    }
    if failures.is_empty() {
        format!("{checked} of {total} properties checked, no violations")
    } else {
        failures.join(", ")
    }
}

fn to_json(trace: &Imported) -> Value {
    let unknown = trace.unknown_names.iter();
    let unknown =
        unknown.map(|it| json!({ "field": it.name, "line": it.line, "nearest": it.nearest }));
    json!({
        "format": trace.kind.name(),
        "ok": trace.is_good(),
        "observations": trace.observations,
        "replay": trace.replay.as_ref().map(replay_to_json),
        "properties": trace.judgements.iter().map(property_to_json).collect::<Vec<_>>(),
        "unknown_fields": unknown.collect::<Vec<_>>(),
    })
}

fn property_to_json(judgement: &Judgement) -> Value {
    let (verdict, checks, violations) = match &judgement.verdict {
        Verdict::Held { looks } => ("passed", *looks, &[][..]),
        Verdict::Violated { breaches } => ("violated", 0, breaches.as_slice()),
        Verdict::NotJudged => ("not-checked", 0, &[][..]),
    };
    let violations: Vec<Value> = violations
        .iter()
        .map(|it| json!({ "line": it.line, "detail": it.detail.to_string() }))
        .collect();
    json!({
        "property": judgement.claim.name(),
        "verdict": verdict,
        "checks": checks,
        "violations": violations,
        "inconclusive": judgement.untold.as_ref().map(|untold| json!({
            "count": untold.times,
            "line": untold.line,
            "reason": untold.missing.to_string(),
        })),
    })
}

fn replay_to_json(replay: &Replay) -> Value {
    let difference = replay.difference.as_ref();
    json!({
        "scenario": replay.title,
        "seed": replay.seed.to_string(),
        "events": replay.events,
        "same": replay.is_same(),
        "same_engine": replay.same_engine,
        "line": difference.map(|difference| difference.line),
        "difference": difference.map(|difference| difference.what.to_string()),
    })
}
