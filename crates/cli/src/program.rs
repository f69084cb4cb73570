//! The options that `run`, `fuzz` and `shrink` share for testing another Raft implementation: the
//! program after `--`, which speaks the protocol in `docs/protocol.md`.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use raftworks_fuzz::external::Filter;
pub(crate) use raftworks_harness::shell_quote;
use raftworks_harness::{Failure, FailureKind, Harness, ProgramCommand, Report, Trial};
use raftworks_scenario::Scenario;
use raftworks_view::i18n::time;
use serde_json::{Value, json};

use crate::diagnostic::with_help;
use crate::go_wording::LabWording;
use crate::input;
use crate::time_argument::parse_duration;

const DEFAULT_OUTPUT_DIR: &str = "raftworks-failures";

#[derive(Args)]
#[command(next_help_heading = "Testing another implementation")]
pub(crate) struct ProgramArguments {
    /// Continue past a known failure: its key, a property or part of a panic (repeatable)
    #[arg(long, value_name = "PATTERN", requires = "command")]
    ignore: Vec<String>,
    /// Like --ignore, but also hide the rest of that run (repeatable)
    #[arg(long, value_name = "PATTERN", requires = "command")]
    set_aside: Vec<String>,
    /// Stop at a violated invariant, without searching for a violated guarantee
    #[arg(long, requires = "command")]
    fail_fast: bool,
    /// Directory for the files of a failure [default: raftworks-failures]
    #[arg(long, value_name = "DIR", requires = "command")]
    output_dir: Option<PathBuf>,
    /// Real time that the program may take for one reply [default: 10s]
    #[arg(long, value_name = "TIME", requires = "command", value_parser = parse_timeout)]
    reply_timeout: Option<Duration>,
    /// Real time that shrinking one failure may take [default: 30s to 120s]
    #[arg(long, value_name = "TIME", requires = "command", value_parser = parse_timeout)]
    shrink_time_limit: Option<Duration>,
    /// Program to test in place of raftworks-core, and its arguments
    #[arg(last = true)]
    pub(crate) command: Vec<OsString>,
    /// The shell code that stands for the program in a command that reproduces a failure.
    #[arg(skip)]
    pub(crate) shell_code: Option<String>,
    /// Whether `go fuzz` has built the program from a student's lab.
    #[arg(skip)]
    pub(crate) is_lab: bool,
    /// Whether some RPCs of that lab are not fully checked, which its capabilities cannot express.
    #[arg(skip)]
    pub(crate) has_unchecked_rpcs: bool,
}

/// Returns the directory for the files of a failure: the one that the user has `named`, or the default.
pub(crate) fn output_dir(named: Option<&Path>) -> Result<&Path, String> {
    if let Some(directory) = named {
        return Ok(directory);
    }

    let default = Path::new(DEFAULT_OUTPUT_DIR);
    input::refuse_link(default, "choose a directory with --output-dir")?;
    Ok(default)
}

pub(crate) fn parse_timeout(text: &str) -> Result<Duration, String> {
    let timeout = Duration::from_micros(parse_duration(text)?.0);
    if timeout.is_zero() {
        return Err("expected a time above zero".to_owned());
    }
    Ok(timeout)
}

impl ProgramArguments {
    /// Starts the program, if there is one. `on_stderr` receives its standard error, and
    /// `directory` takes the place of `--output-dir`.
    pub(crate) fn start(
        &self,
        on_stderr: Option<fn(&str)>,
        directory: Option<&Path>,
    ) -> Result<Option<Harness>, String> {
        let Some((program, arguments)) = self.command.split_first() else {
            return Ok(None);
        };

        let timeout = self.reply_timeout.unwrap_or(ProgramCommand::REPLY_TIMEOUT);
        let mut command = ProgramCommand::new(program, arguments).reply_timeout(timeout);
        if let Some(print) = on_stderr {
            command = command.on_stderr(print);
        }
        let implementation = command.start().map_err(|error| error.message)?;

        let mut harness = Harness::with_implementation(implementation)
            .fail_fast(self.fails_fast())
            .output_dir(output_dir(directory.or(self.output_dir.as_deref()))?)
            .run_command(self.run_command());
        if let Some(reason) = harness.implementation().capabilities().invalid_number() {
            return Err(reason.to_owned());
        }

        // Recognize a Go lab by its handshake rather than by `is_lab`. Only `go fuzz` sets that
        // field, but the lab's failures are reproduced with `raftworks run`.
        let implementation = harness.implementation();
        if implementation
            .name()
            .starts_with(raftworks_go::LAB_NAME_PREFIX)
            && implementation.capabilities().stalls
        {
            harness = harness.wording(&LabWording);
        }

        if let Some(limit) = self.shrink_time_limit {
            harness = harness.shrink_time_limit(limit);
        }
        for pattern in &self.ignore {
            harness = harness.ignore(pattern);
        }
        for pattern in &self.set_aside {
            harness = harness.set_aside(pattern);
        }
        Ok(Some(harness))
    }

    /// Returns whether to stop at a broken rule. A lab implements the paper, so every rule that it
    /// breaks is a bug.
    fn fails_fast(&self) -> bool {
        self.fail_fast || self.is_lab
    }

    pub(crate) fn output_dir(&self) -> Result<&Path, String> {
        output_dir(self.output_dir.as_deref())
    }

    /// Returns the command line that runs the scenario `{file}` against the program.
    fn run_command(&self) -> String {
        let mut words = Vec::new();
        for pattern in &self.ignore {
            words.push(shell_quote(format!("--ignore={pattern}")));
        }
        for pattern in &self.set_aside {
            words.push(shell_quote(format!("--set-aside={pattern}")));
        }
        if self.fails_fast() {
            words.push("--fail-fast".to_owned());
        }

        words.push("--".to_owned());
        match &self.shell_code {
            Some(code) => words.push(code.clone()),
            None => words.extend(
                self.command
                    .iter()
                    .map(|word| shell_quote(word.display().to_string())),
            ),
        }
        format!("raftworks run {{file}} {}", words.join(" "))
    }

    /// Returns the command line that runs the scenario at `path` against the program.
    pub(crate) fn command_for(&self, path: &Path) -> String {
        let file = shell_quote(path.display().to_string());
        self.run_command().replacen("{file}", &file, 1)
    }

    /// Formats a failure that is [an error](is_error), with the command that reproduces it.
    pub(crate) fn error(&self, failure: &Failure) -> String {
        let seed = failure.seed;
        let at = time(failure.time_us);
        let mut message = format!("seed {seed} at {at}: {}", failure.detail);
        if let Some(difference) = &failure.nondeterminism {
            return format!("{message}\n{difference}");
        }

        if let Some(path) = &failure.scenario_path {
            let command = self.command_for(path);
            message = with_help(&message, &format!("reproduce this with {command}"));
        }
        message
    }
}

/// Returns whether a failure says nothing about Raft, because the program broke the protocol or its
/// contract. The command then ends with an error.
pub(crate) fn is_error(kind: &FailureKind) -> bool {
    matches!(kind, FailureKind::Error(_) | FailureKind::Unsupported)
}

/// Rejects a scenario with a setting that the program does not declare.
pub(crate) fn check_supported(harness: &Harness, scenario: &Scenario) -> Result<(), String> {
    let implementation = harness.implementation();
    let capabilities = implementation.capabilities();
    match capabilities.unsupported_setting(&scenario.cluster) {
        None => Ok(()),
        Some(setting) => Err(format!(
            "the scenario uses \"{setting}\", which {} does not support",
            implementation.name()
        )),
    }
}

/// Identifies the program and its known failures in result files.
///
/// The command line is left out, because paths differ between machines. Our own version is
/// included, because the engine digest covers only runs of the core.
pub(crate) fn source_name(harness: &Harness) -> String {
    let implementation = harness.implementation();
    let setup = (
        implementation.capabilities(),
        harness.seeks_harm(),
        env!("CARGO_PKG_VERSION"),
    );
    let fingerprint = input::fingerprint(&format!("{setup:?}")) as u32;

    // The order of the patterns on the command line must not change the name.
    let Filter {
        ignored, set_aside, ..
    } = harness.filter();
    let mut parts = Vec::new();
    parts.extend(ignored.iter().map(|pattern| format!(" ignoring {pattern}")));
    parts.extend(
        set_aside
            .iter()
            .map(|pattern| format!(" setting aside {pattern}")),
    );
    parts.sort_unstable();
    parts.dedup();

    format!(
        "{} (setup {fingerprint:08x}){}",
        implementation.name(),
        parts.concat()
    )
}

/// Confirms, shrinks and saves the failure of `trial`. If its scenario `is_random` and does not
/// shrink well, the report may use a later seed instead.
pub(crate) fn explain(harness: &Harness, trial: &Trial, is_random: bool) -> Report {
    if is_random {
        harness.explain_seed(trial)
    } else {
        harness.explain(trial)
    }
}

/// Returns the `implementation` field of `--json`.
pub(crate) fn report_json(report: &Report, failures: Vec<Value>) -> Value {
    let unchecked = report
        .unchecked()
        .into_iter()
        .map(|(name, reason)| json!({ "property": name, "reason": reason }));
    let ignored = report.ignored_counts().iter().map(|count| {
        json!({
            "property": count.kind.name(),
            "runs": count.runs,
            "seed": count.first_seed,
            "detail": count.first_detail,
        })
    });
    let warnings = report.warnings().map(|warning| {
        json!({
            "property": warning.property.name(),
            "runs": warning.runs,
            "seed": warning.first_seed,
            "detail": warning.first_detail,
        })
    });

    let mut value = json!({
        "name": report.name(),
        "only_rules_broken": report.broke_only_rules(),
        "checked": report.checked(),
        "violated": report.violated(),
        "warnings": warnings.collect::<Vec<_>>(),
        "not_checked": unchecked.collect::<Vec<_>>(),
        "ignored": ignored.collect::<Vec<_>>(),
    });
    value["failures"] = Value::Array(failures);
    value
}

/// Returns the fields that an element of `implementation.failures` has in both `run` and `fuzz`.
pub(crate) fn failure_json(failure: &Failure) -> Value {
    json!({
        "seed": failure.seed,
        "property": failure.kind.name(),
        "cause": failure.cause.map(|cause| cause.to_string()),
        "detail": failure.detail,
        "nondeterminism": failure.nondeterminism,
    })
}
