//! The `raftworks check-trace` command, which checks a trace (a recorded execution of a Raft
//! cluster) or the logs of its servers against Raft's safety properties. If Raftworks recorded the
//! trace, the command simulates the run again and checks that the events match.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::PathBuf;

use clap::Args;
use raftworks_sim::trace::json::{
    ImportResult, OtherFormat, ReplayResult, TraceErrorKind, TraceImporter,
};
use raftworks_sim::trace::{InvariantResult, InvariantStatus, TraceFiles, TraceFormat};
use serde_json::{Value, json};

use crate::check::counted;
use crate::diagnostic::with_help;
use crate::input;
use crate::json_lines::LineReader;
use crate::output::{print, print_json, success_if, verdict, warning};

#[derive(Args)]
pub(crate) struct CheckTraceArguments {
    /// Logs of etcd or raft-rs, or traces, from one cluster; - for standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(arguments: &CheckTraceArguments) -> Result<u8, String> {
    let trace = read(&arguments.files)?;
    for file in trace.files.all().iter().filter(|it| it.is_skipped) {
        warning(&format!("skipping {}: unknown file format", file.name));
    }
    if arguments.json {
        print_json(&to_json(&trace))?;
        return Ok(success_if(trace.passed()));
    }
    for unknown in &trace.unknown_fields {
        let (line, field) = (position(&trace.files, unknown.line), &unknown.name);
        let mut message = format!("{line}: ignoring unknown field \"{field}\"");
        if let Some(nearest) = &unknown.suggestion {
            let _ = write!(message, "; did you mean \"{nearest}\"?");
        }
        warning(&message);
    }
    let read_files = trace.files.all().iter().filter(|it| !it.is_skipped);
    for file in read_files.filter(|it| it.observations == 0) {
        warning(&format!("{} has no Raft events", file.name));
    }
    print(&to_text(&trace))?;
    verdict(trace.passed(), &summary(&trace))
}

fn read(paths: &[PathBuf]) -> Result<ImportResult, String> {
    let mut importer = TraceImporter::new();
    for path in paths {
        let (mut lines, name) = (LineReader::open(path)?, input::name(path));
        while let Some(bytes) = lines.next_bytes()? {
            importer.line(&bytes).map_err(|error| match error.line {
                0 => file_error(&name, &error.kind),
                _ => lines.format_trace_error(&error.kind),
            })?;
        }
        let ended = importer.end_file(&name);
        ended.map_err(|error| file_error(&name, &error.kind))?;
    }
    let rejected = importer.rejected_file().map(str::to_owned);
    importer.finish().map_err(|error| {
        let names: Vec<String> = paths.iter().map(|path| input::name(path)).collect();
        file_error(&rejected.unwrap_or_else(|| names.join(", ")), &error.kind)
    })
}

/// Formats an error that concerns a whole file.
fn file_error(name: &str, kind: &TraceErrorKind) -> String {
    let hint = match kind {
        TraceErrorKind::MixedFormats { .. } => {
            return with_help(&format!("{name}: {kind}"), "check these files separately");
        }
        TraceErrorKind::Unrecognized(Some(other)) => hint(*other),
        _ => "",
    };
    let mut help = format!("{hint}check-trace reads these formats:");
    for format in TraceFormat::ALL {
        let _ = write!(help, "\n  {:<13} {}", format.name(), description(format));
    }
    with_help(&format!("{name}: {kind}"), &help)
}

fn hint(other: OtherFormat) -> &'static str {
    match other {
        OtherFormat::Recording => {
            "this is a recording; drop it on the playground, or draw it with `raftworks render`\n"
        }
        OtherFormat::History => {
            "this looks like a Jepsen history; check it with `raftworks check-history`\n"
        }
        OtherFormat::Compressed => "this file is compressed; decompress it first\n",
        OtherFormat::OtherLog => {
            "this looks like a log, but it has no election messages of etcd or raft-rs, which are \
             logged at the info level\n"
        }
    }
}

fn description(format: TraceFormat) -> &'static str {
    match format {
        TraceFormat::EtcdLog => "logs of etcd, as JSON or text",
        TraceFormat::RaftRsLog => "logs of raft-rs, from slog or log",
        TraceFormat::EtcdTla => "TLA+ traces of etcd/raft",
        TraceFormat::Observations => "JSON Lines with the states of any Raft implementation",
        TraceFormat::Raftworks => "traces from `raftworks trace`",
    }
}

/// Formats a line number, with the name of its file if there are several.
fn position(files: &TraceFiles, line: u64) -> String {
    match files.locate(line) {
        Some((file, line)) if files.all().len() > 1 => format!("{}:{line}", file.name),
        _ => format!("line {line}"),
    }
}

fn to_text(trace: &ImportResult) -> String {
    let observations = counted(trace.observations as usize, "observation");
    let mut out = format!("{observations}, format: {}\n", trace.format.name());
    if let Some(replay) = &trace.replay {
        out.push_str(&replay.to_string());
    }
    if trace.has_separate_clocks() {
        out.push_str(&servers_by_file(trace));
    }
    out.push('\n');
    for result in &trace.results {
        let text = result.describe(|line| position(&trace.files, line));
        let _ = writeln!(out, "{text}");
    }
    let is_inconclusive = trace.results.iter().any(|it| it.inconclusive.is_some());
    if is_inconclusive && trace.format == TraceFormat::Observations {
        out.push_str(
            "\nnote: a missing vote or entry is a violation only if that server has reported \
             \"started\": true and is not \"sampled\"\n",
        );
    }
    out + "\n"
}

/// Lists the servers in each file, because the results name them only by ID.
fn servers_by_file(trace: &ImportResult) -> String {
    let mut servers = vec![BTreeSet::new(); trace.files.all().len()];
    for imported in &trace.observed {
        servers[trace.files.index_of(imported.line)].insert(&*imported.observation.server);
    }
    let mut out = String::new();
    for (file, servers) in trace.files.all().iter().zip(servers) {
        let ids = Vec::from_iter(servers);
        let _ = match (ids.as_slice(), &file.member_name) {
            ([], _) => Ok(()),
            ([id], Some(name)) => writeln!(out, "{}: server {id} ({name})", file.name),
            ([id], None) => writeln!(out, "{}: server {id}", file.name),
            (ids, _) => writeln!(out, "{}: servers {}", file.name, ids.join(", ")),
        };
    }
    out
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
    let files = &trace.files;
    let unknown = trace.unknown_fields.iter().map(|it| {
        let fields = json!({ "field": it.name, "nearest": it.suggestion });
        with_position(fields, files, it.line)
    });
    let properties = trace.results.iter().map(|it| property_to_json(it, files));
    json!({
        "format": trace.format.name(),
        "ok": trace.passed(),
        "observations": trace.observations,
        "replay": trace.replay.as_ref().map(replay_to_json),
        "properties": properties.collect::<Vec<_>>(),
        "unknown_fields": unknown.collect::<Vec<_>>(),
    })
}

fn property_to_json(result: &InvariantResult, files: &TraceFiles) -> Value {
    let (verdict, checks) = match &result.verdict {
        InvariantStatus::Held { checks } => ("passed", *checks),
        InvariantStatus::Violated { .. } => ("violated", 0),
        InvariantStatus::NotChecked => ("not-checked", 0),
    };
    let violations = result.violations().iter().map(|it| {
        let other = it.conflicting_line;
        let other = other.map(|line| with_position(json!({}), files, line));
        let fields = json!({ "detail": it.detail.to_string(), "conflicts_with": other });
        with_position(fields, files, it.line)
    });
    let inconclusive = result.inconclusive.as_ref().map(|it| {
        let fields = json!({ "count": it.count, "reason": it.missing.to_string() });
        with_position(fields, files, it.line)
    });
    json!({
        "property": result.invariant.name(),
        "verdict": verdict,
        "checks": checks,
        "violations": violations.collect::<Vec<_>>(),
        "inconclusive": inconclusive,
    })
}

/// Adds the fields `file` and `line` to an object.
fn with_position(mut object: Value, files: &TraceFiles, line: u64) -> Value {
    if let Some((file, line)) = files.locate(line) {
        object["file"] = json!(file.name);
        object["line"] = json!(line);
    }
    object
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
