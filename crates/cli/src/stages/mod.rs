//! `raftworks test`: runs the tests of one stage on a learner's Raft, as the Build tab does.
//!
//! Anything that the learner's code can cause, including a syntax error or a crash, is a failed
//! test with a report. Only a wrong command line is an error.
//!
//! - `code`: runs a JavaScript file or a program.
//! - `workers`: performs the jobs of a session on threads.
//! - `text` and `json`: format the outcome.
//! - `new`: writes a starting project.

mod code;
mod json;
pub(crate) mod new;
mod text;
mod workers;

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{ArgGroup, Args};
use code::{Code, Subject};
use raftworks_fuzz::Verdict;
use raftworks_harness::{Pool, ProgramCommand};
use raftworks_scenario::recording::ReportedFailure;
use raftworks_stages::explain::Explanation;
use raftworks_stages::javascript::LoadError;
use raftworks_stages::trial::{MAX_SEEDS, Origin};
use raftworks_stages::{ProgramError, Replay, Report, SEEDS, Session, Stage, Totals, Trial};

use crate::output;
use crate::program::{DEFAULT_OUTPUT_DIR, parse_timeout};
use crate::recording_file::{playable, write_recording};

/// Arguments of `raftworks test`.
#[derive(Args)]
#[command(override_usage = "raftworks test [OPTIONS] --stage <N> <FILE>
       raftworks test [OPTIONS] --stage <N> -- <COMMAND>...")]
#[command(group = ArgGroup::new("code").args(["file", "command"]).required(true))]
pub(crate) struct TestArguments {
    /// JavaScript file to test
    file: Option<PathBuf>,
    /// Stage to test, from 1 to 8
    #[arg(long, value_name = "N", value_parser = parse_stage)]
    stage: Stage,
    /// Number of random runs after the stage's scenarios
    #[arg(long, value_name = "N", default_value_t = SEEDS, value_parser = clap::value_parser!(u32).range(..=i64::from(MAX_SEEDS)))]
    seed_count: u32,
    /// Number of threads [default: one per CPU core]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,
    /// Directory for the recording of a failure
    #[arg(long, value_name = "DIR", default_value = DEFAULT_OUTPUT_DIR)]
    output_dir: PathBuf,
    /// Real time that one handler may take [default: 10s]
    #[arg(long, value_name = "TIME", value_parser = parse_timeout)]
    reply_timeout: Option<Duration>,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
    /// Program to test in place of a JavaScript file, and its arguments
    #[arg(last = true)]
    command: Vec<OsString>,
}

/// The result of a test.
enum Outcome {
    Passed(Totals),
    /// No run failed, but too many were inconclusive.
    Inconclusive(Totals),
    Failed(Box<FailedRun>),
    /// The JavaScript file cannot run.
    NotLoaded(LoadError),
    /// This trial failed, but passed when it was repeated.
    NotRepeatable(Trial),
    /// The program or the engine stopped working.
    Aborted(ProgramError),
    /// The program stopped working at the last call of this run.
    AbortedRun(Box<FailedRun>),
}

/// A failing run with its explanation.
struct FailedRun {
    replay: Replay,
    explanation: Explanation,
    /// The hash of the events, unless the run was aborted.
    digest: Option<u64>,
    /// The path of the recording, if it could be written.
    recording: Option<PathBuf>,
}

fn parse_stage(text: &str) -> Result<Stage, String> {
    let stage = text.parse().ok().and_then(Stage::new);
    stage.ok_or_else(|| "expected a number from 1 to 8".to_owned())
}

pub(crate) fn run(arguments: &TestArguments) -> Result<u8, String> {
    let timeout = arguments
        .reply_timeout
        .unwrap_or(ProgramCommand::REPLY_TIMEOUT);
    let (subject, code) = match (&arguments.file, arguments.command.split_first()) {
        (Some(path), _) => Code::script(path, arguments.stage)?,
        (None, Some((program, rest))) => {
            Code::process(ProgramCommand::new(program, rest).reply_timeout(timeout))?
        }
        (None, None) => return Err("expected a file or a command".to_owned()),
    };
    let outcome = match code {
        Ok(code) => test(arguments, &subject, &code, timeout)?,
        Err(outcome) => outcome,
    };
    let verdict = outcome.verdict();
    if arguments.json {
        output::print_json(&json::report(arguments.stage, &subject, &outcome))?;
        return Ok(output::success_if(verdict == Verdict::Passed));
    }
    output::print(&text::report(arguments.stage, &subject, &outcome))?;
    output::verdict(verdict, &text::verdict(arguments.stage, &outcome))
}

fn test(
    arguments: &TestArguments,
    subject: &Subject,
    code: &Code,
    timeout: Duration,
) -> Result<Outcome, String> {
    let mut session = Session::new(arguments.stage, arguments.seed_count, None);
    let threads = arguments
        .threads
        .map_or(Pool::default().threads, usize::from);
    let pool = Pool {
        threads,
        step_timeout: timeout,
    };
    // A recording may be shared, so it does not name the file's directory.
    let name = subject.name.rsplit(std::path::is_separator).next();
    let (name, directory) = (name.unwrap_or_default(), &arguments.output_dir);
    Ok(match workers::run(&mut session, code, pool) {
        Report::Passed(totals) => Outcome::Passed(totals),
        Report::Inconclusive(totals) => Outcome::Inconclusive(totals),
        Report::Failed(failure) => {
            let replay = Replay::new(failure.trial, failure.transcript, name);
            let replay = replay.map_err(|error| format!("cannot replay the failure: {error}"))?;
            let run = FailedRun::new(replay, Some(failure.digest), subject, directory)?;
            Outcome::Failed(Box::new(run))
        }
        Report::NotRepeatable(trial) => Outcome::NotRepeatable(trial),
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

impl Outcome {
    fn verdict(&self) -> Verdict {
        match self {
            Outcome::Passed(_) => Verdict::Passed,
            Outcome::Inconclusive(_) => Verdict::Inconclusive,
            Outcome::Failed(_)
            | Outcome::NotLoaded(_)
            | Outcome::NotRepeatable(_)
            | Outcome::Aborted(_)
            | Outcome::AbortedRun(_) => Verdict::Failed,
        }
    }
}

impl FailedRun {
    /// Explains the failure of `replay`, and writes its recording to `directory`.
    fn new(
        replay: Replay,
        digest: Option<u64>,
        subject: &Subject,
        directory: &Path,
    ) -> Result<FailedRun, String> {
        let explanation = Explanation::new(&replay, subject.source.as_deref(), subject.language);
        let explanation = explanation.ok_or("the replay of the failure passed")?;
        // A grader's directory may be read-only, and the verdict matters more.
        let recording = save(&replay, &explanation, directory);
        Ok(FailedRun {
            recording: recording.inspect_err(|error| output::warning(error)).ok(),
            digest,
            replay,
            explanation,
        })
    }
}

fn save(replay: &Replay, explanation: &Explanation, directory: &Path) -> Result<PathBuf, String> {
    let quote = explanation.quote.iter().cloned();
    let details: Vec<String> = quote.chain([explanation.details.to_string()]).collect();
    let (headline, details) = (explanation.headline.to_string(), details.join(" "));
    let failure = ReportedFailure::new(explanation.moment(), &headline, details.trim());
    let json = playable(&replay.recording.clone().with_reported_failure(failure));
    let json = json.ok_or("the run is too long to be recorded")?;
    let stem = match (replay.trial.stage, &replay.trial.origin) {
        (stage, Origin::Scenario(key)) => format!("stage-{stage}-{key}"),
        (stage, Origin::Seed(seed)) => format!("stage-{stage}-seed-{seed}"),
    };
    write_recording(directory, &stem, &json)
}
