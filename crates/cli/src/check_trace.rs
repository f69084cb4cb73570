//! The `raftworks check-trace` command, which checks the logs of an etcd or raft-rs cluster against
//! Raft's safety properties.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::PathBuf;

use clap::Args;
use raftworks_diagnose::trace::{
    ClockCorrection, ClockSkew, ImportResult, InvariantResult, InvariantStatus, OtherFormat,
    TraceError, TraceFiles, TraceFormat, TraceImporter,
};
use raftworks_view::i18n::duration;
use serde_json::{Value, json};

use crate::diagnostic::with_help;
use crate::input;
use crate::json_lines::LineReader;
use crate::output::{counted, print, print_json, success_if, verdict, warning};

#[derive(Args)]
pub(crate) struct CheckTraceArguments {
    /// Logs of etcd or raft-rs from one cluster; - for standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(arguments: &CheckTraceArguments) -> Result<u8, String> {
    let trace = read(&arguments.files)?;
    for file in trace.files.all().iter().filter(|file| file.is_skipped) {
        warning(&format!("skipping {}: unknown file format", file.name));
    }
    if arguments.json {
        print_json(&to_json(&trace))?;
        return Ok(success_if(trace.passed()));
    }
    let read_files = trace.files.all().iter().filter(|file| !file.is_skipped);
    for file in read_files.filter(|file| file.observations == 0) {
        warning(&format!("{} has no Raft events", file.name));
    }
    warn_about_clocks(&trace);
    print(&to_text(&trace))?;
    verdict(trace.passed(), &summary(&trace))
}

fn read(paths: &[PathBuf]) -> Result<ImportResult, String> {
    let mut importer = TraceImporter::new();
    for path in paths {
        let (mut lines, name) = (LineReader::open(path)?, input::name(path));
        while let Some(bytes) = lines.next_bytes()? {
            importer.line(&bytes).map_err(|error| match error {
                TraceError::SeveralGroups(first, _) => {
                    let help = format!("select the lines of one group, such as {first}, with grep");
                    lines.error_with_help(&error.to_string(), &help)
                }
                _ => file_error(&name, error),
            })?;
        }
        let ended = importer.end_file(&name);
        ended.map_err(|error| file_error(&name, error))?;
    }
    importer.finish().map_err(|error| {
        let names: Vec<String> = paths.iter().map(|path| input::name(path)).collect();
        file_error(&names.join(", "), error)
    })
}

/// Formats an error that concerns a whole file.
fn file_error(name: &str, error: TraceError) -> String {
    let title = format!("{name}: {error}");
    let hint = match error {
        TraceError::MixedFormats { .. } => {
            return with_help(&title, "check these files separately");
        }
        TraceError::TooManyMessages => return with_help(&title, "check a shorter period"),
        TraceError::Unrecognized(Some(other)) => hint(other),
        _ => "",
    };
    let mut help = format!("{hint}check-trace reads these formats:");
    for format in TraceFormat::ALL {
        let _ = write!(help, "\n  {:<13} {}", format.name(), description(format));
    }
    with_help(&title, &help)
}

fn hint(other: OtherFormat) -> &'static str {
    match other {
        OtherFormat::Recording => {
            "this is a recording; drop it on the playground, or draw it with `raftworks render`\n"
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
    }
}

/// Formats a line number, with the name of its file if there are several.
fn position(files: &TraceFiles, line: u64) -> String {
    match files.locate(line) {
        Some((file, line)) if files.all().len() > 1 => format!("{}:{line}", file.name),
        _ => format!("line {line}"),
    }
}

/// Warns if the timestamps contradict the order of events, which would mislead a reader who compares
/// the files.
fn warn_about_clocks(trace: &ImportResult) {
    let skew = ClockSkew::estimate(&trace.observed);
    for correction in &skew.corrections {
        warning(&describe_correction(correction, &trace.files));
    }
    if let Some(us) = skew.contradiction_us {
        let amount = duration(us);
        warning(&format!(
            "the timestamps contradict the order of events by up to {amount}"
        ));
    }
}

fn describe_correction(correction: &ClockCorrection, files: &TraceFiles) -> String {
    let clock = format!("the clock of server {}", correction.server);
    let amount = duration(correction.by_us.unsigned_abs());
    if correction.is_jump {
        let position = position(files, correction.line);
        format!("{clock} seems to jump by about {amount} before {position}")
    } else if correction.by_us < 0 {
        format!("{clock} seems to be about {amount} ahead")
    } else {
        format!("{clock} seems to be about {amount} behind")
    }
}

fn to_text(trace: &ImportResult) -> String {
    let observations = counted(trace.observed.len(), "observation");
    let mut out = format!("{observations}, format: {}\n", trace.format.name());
    out.push_str(&servers_by_file(trace));
    out.push('\n');
    for result in &trace.results {
        let text = result.describe(|line| position(&trace.files, line));
        let _ = writeln!(out, "{text}");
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
    let verdicts = || trace.results.iter().map(|result| &result.verdict);
    let total = trace.results.len();
    let checked = verdicts()
        .filter(|status| **status != InvariantStatus::NotChecked)
        .count();
    let violated = verdicts()
        .filter(|status| matches!(status, InvariantStatus::Violated { .. }))
        .count();
    if violated > 0 {
        format!("{violated} of {total} properties violated")
    } else if checked == 0 {
        "the logs have too little data to check any property".to_owned()
    } else {
        format!("{checked} of {total} properties checked, no violations")
    }
}

fn to_json(trace: &ImportResult) -> Value {
    let files = &trace.files;
    let properties = trace
        .results
        .iter()
        .map(|result| property_to_json(result, files));
    json!({
        "format": trace.format.name(),
        "ok": trace.passed(),
        "observations": trace.observed.len(),
        "properties": properties.collect::<Vec<_>>(),
    })
}

fn property_to_json(result: &InvariantResult, files: &TraceFiles) -> Value {
    let (verdict, checks) = match &result.verdict {
        InvariantStatus::Held { checks } => ("passed", *checks),
        InvariantStatus::Violated { .. } => ("violated", 0),
        InvariantStatus::NotChecked => ("not-checked", 0),
    };
    let violations = result.violations().iter().map(|violation| {
        let other = violation.conflicting_line;
        let other = other.map(|line| with_position(json!({}), files, line));
        let fields = json!({ "detail": violation.detail.to_string(), "conflicts_with": other });
        with_position(fields, files, violation.line)
    });
    let inconclusive = result.inconclusive.as_ref().map(|inconclusive| {
        let fields =
            json!({ "count": inconclusive.count, "reason": inconclusive.missing.to_string() });
        with_position(fields, files, inconclusive.line)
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
