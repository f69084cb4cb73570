//! `raftworks test`: runs the tests of the stages on a learner's Raft, as the Build tab does.
//!
//! A syntax error or a crash in the learner's code is a failed test with a report.
//!
//! - `code`: runs a JavaScript file or a program.
//! - `child`: tests a JavaScript file in a process that may crash.
//! - `workers`: performs the jobs of a session on threads.
//! - `outcome`: the ways in which a stage can end, and the recording of a failure.
//! - `text`, `json` and `junit`: format the outcome.
//! - `new`: writes a starting project.

mod child;
mod code;
mod json;
mod junit;
pub(crate) mod new;
mod outcome;
mod text;
mod workers;

use std::ffi::OsString;
use std::ops::Range;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use clap::{ArgGroup, Args};
use code::{Code, Opened, Subject};
use outcome::{FailedRun, Outcome};
use raftworks_harness::{Pool, ProgramCommand, Verdict};
use raftworks_stages::trial::MAX_SEEDS;
use raftworks_stages::{Replay, Report, ScenarioResult, Session, Stage};
use serde::{Deserialize, Serialize};

use crate::output::{self, Inputs};
use crate::program::{output_dir, parse_timeout};

/// Arguments of `raftworks test`.
#[derive(Args)]
#[command(override_usage = "raftworks test [OPTIONS] <FILE>
       raftworks test [OPTIONS] -- <COMMAND>...")]
#[command(group = ArgGroup::new("code").args(["file", "command"]).required(true))]
pub(crate) struct TestArguments {
    /// JavaScript file to test
    file: Option<PathBuf>,
    /// Stage to test: a number from 1 to 8, or all
    #[arg(long = "stage", value_name = "N", default_value = "all", value_parser = parse_stages)]
    stages: Stages,
    /// Seeds of the random runs after the stage's scenarios (the end is excluded)
    #[arg(long, value_name = "A..B", default_value = "1..201", value_parser = parse_seeds)]
    seeds: Range<u32>,
    /// Number of threads [default: one per CPU core]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,
    /// Directory for the recording of a failure [default: raftworks-failures]
    #[arg(long, value_name = "DIR")]
    output_dir: Option<PathBuf>,
    /// Real time that one handler may take [default: 10s]
    #[arg(long, value_name = "TIME", value_parser = parse_timeout)]
    reply_timeout: Option<Duration>,
    /// Real time that all tests together may take
    #[arg(long, value_name = "TIME", default_value = "10min", value_parser = parse_timeout)]
    time_limit: Duration,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
    /// Also write the result to a file as JUnit XML
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,
    #[command(flatten)]
    child: child::ChildArguments,
    /// Program to test in place of a JavaScript file, and its arguments
    #[arg(last = true)]
    command: Vec<OsString>,
}

#[derive(Clone, Copy)]
enum Stages {
    One(Stage),
    All,
}

/// The result of a stage in each output format.
#[derive(Serialize, Deserialize)]
struct StageReport {
    /// Everything before the verdict.
    text: String,
    /// The text after `PASSED`, `FAILED` or `INCONCLUSIVE`.
    summary: String,
    json: json::TestReport,
}

impl StageReport {
    fn new(
        stage: Stage,
        subject: &Subject,
        outcome: &Outcome,
        scenarios: &[ScenarioResult],
    ) -> StageReport {
        StageReport {
            text: text::report(stage, subject, outcome),
            summary: text::verdict(stage, outcome),
            json: json::report(stage, subject, outcome, scenarios),
        }
    }
}

fn parse_stage(text: &str) -> Result<Stage, String> {
    text.parse()
        .ok()
        .and_then(Stage::new)
        .ok_or_else(|| "expected a number from 1 to 8".to_owned())
}

fn parse_stages(text: &str) -> Result<Stages, String> {
    if text == "all" {
        return Ok(Stages::All);
    }
    parse_stage(text)
        .map(Stages::One)
        .map_err(|error| error + ", or all")
}

/// Parses a range such as `1..201`. An empty one leaves only the scenarios.
fn parse_seeds(text: &str) -> Result<Range<u32>, String> {
    if let Some((start, end)) = text.split_once("..")
        && let (Ok(start), Ok(end)) = (start.parse::<u32>(), end.parse::<u32>())
        && start <= end
        && end <= MAX_SEEDS
    {
        return Ok(start..end);
    }
    Err(format!(
        "expected a range such as 1..201 that ends at {MAX_SEEDS} or before"
    ))
}

pub(crate) fn run(arguments: &TestArguments) -> Result<u8, String> {
    if let Some((stage, time_left)) = arguments.child.task() {
        return child::reply(&test_stage(arguments, stage, time_left));
    }

    Inputs::default()
        .file(arguments.file.as_deref())
        .program(&arguments.command)
        .refuse("--junit", arguments.junit.as_deref())?;

    let stages = match arguments.stages {
        Stages::One(stage) => vec![stage],
        Stages::All => Stage::ALL.to_vec(),
    };
    let script = arguments
        .file
        .as_deref()
        .map(|path| code::read_script(path, stages[0]))
        .transpose()?;

    let start = Instant::now();
    let mut reports: Vec<StageReport> = Vec::new();
    for stage in stages {
        let time_left = arguments.time_limit.saturating_sub(start.elapsed());
        let report = match &script {
            Some(subject) => child::test_stage(subject, stage, time_left)?,
            None => test_stage(arguments, stage, time_left)?,
        };
        if !arguments.json {
            print_stage(&report, arguments.stages, &reports)?;
        }
        reports.push(report);
    }

    if let Some(path) = &arguments.junit {
        output::write_file(path, junit::report(&reports))?;
    }
    conclude(arguments, &reports)
}

/// Prints the result of a stage. Of several stages, only the first one that is not passed is
/// explained, because the later ones usually fail for the same reason.
fn print_stage(
    report: &StageReport,
    stages: Stages,
    earlier: &[StageReport],
) -> Result<(), String> {
    let is_first_problem = !report.json.ok && earlier.iter().all(|report| report.json.ok);
    if matches!(stages, Stages::One(_)) || is_first_problem {
        output::print(&report.text)?;
    }
    output::verdict(report.json.verdict(), &report.summary).map(drop)
}

/// Prints the result of all stages together, and returns the exit code.
fn conclude(arguments: &TestArguments, reports: &[StageReport]) -> Result<u8, String> {
    let results: Vec<_> = reports.iter().map(|report| &report.json).collect();
    let passed = results.iter().filter(|result| result.ok).count();
    match (arguments.stages, arguments.json) {
        // `print_stage` has already printed the verdict.
        (Stages::One(_), false) => {}
        (Stages::One(_), true) => output::print_json(results[0])?,
        (Stages::All, false) => {
            let summary = format!("{passed} of {} stages passed", results.len());
            output::verdict(overall_verdict(reports), &summary)?;
        }
        (Stages::All, true) => output::print_json(&results)?,
    }
    Ok(output::success_if(passed == results.len()))
}

/// Returns the worst verdict of any stage.
fn overall_verdict(reports: &[StageReport]) -> Verdict {
    for verdict in [Verdict::Failed, Verdict::Inconclusive] {
        if reports
            .iter()
            .any(|report| report.json.verdict() == verdict)
        {
            return verdict;
        }
    }
    Verdict::Passed
}

/// Tests one stage in this process.
fn test_stage(
    arguments: &TestArguments,
    stage: Stage,
    time_left: Duration,
) -> Result<StageReport, String> {
    let deadline = Instant::now().checked_add(time_left);
    let timeout = arguments
        .reply_timeout
        .unwrap_or(ProgramCommand::REPLY_TIMEOUT);
    let Opened { subject, code } = match (&arguments.file, arguments.command.split_first()) {
        // A file is tested only in a child, which gets the source from its parent.
        (Some(path), _) => Code::script(child::receive_script(path)?)?,
        (None, Some((program, rest))) => {
            Code::process(ProgramCommand::new(program, rest).reply_timeout(timeout))?
        }
        (None, None) => return Err("expected a file or a command".to_owned()),
    };

    let mut session = Session::new(stage, arguments.seeds.clone(), None);
    let outcome = match code {
        Ok(code) => run_session(arguments, &mut session, &subject, &code, timeout, deadline)?,
        Err(outcome) => outcome,
    };
    Ok(StageReport::new(
        stage,
        &subject,
        &outcome,
        &session.scenarios(),
    ))
}

fn run_session(
    arguments: &TestArguments,
    session: &mut Session,
    subject: &Subject,
    code: &Code,
    timeout: Duration,
    deadline: Option<Instant>,
) -> Result<Outcome, String> {
    let threads = arguments
        .threads
        .map_or(Pool::default().threads, usize::from);
    let pool = Pool {
        threads,
        step_timeout: timeout,
    };

    // A recording may be shared, so it does not name the file's directory.
    let name = subject
        .name
        .rsplit(std::path::is_separator)
        .next()
        .unwrap_or_default();
    let directory = output_dir(arguments.output_dir.as_deref())?;

    Ok(match workers::run(session, code, pool, deadline) {
        Report::Passed(totals) => Outcome::Passed(totals),
        Report::Inconclusive(totals) => Outcome::Inconclusive(totals),
        Report::Failed(failure) => {
            let replay = Replay::new(failure.trial, failure.transcript, name)
                .map_err(|error| format!("cannot replay the failure: {error}"))?;
            let run = FailedRun::new(replay, Some(failure.digest), subject, directory)?;
            Outcome::Failed(Box::new(run))
        }
        Report::NotRepeatable(trial) => Outcome::NotRepeatable(trial),
        Report::Error(error) if error == workers::time_is_up() => {
            Outcome::TimedOut(arguments.time_limit)
        }
        Report::Error(error) => match session.aborted_run(name) {
            Some(replay) => {
                let mut run = FailedRun::new(replay, None, subject, directory)?;
                // The error can contain local paths, so it stays out of the recording.
                run.explanation.quote = Some(error.to_string());
                Outcome::AbortedRun(Box::new(run))
            }
            None => Outcome::Aborted(error),
        },
    })
}
