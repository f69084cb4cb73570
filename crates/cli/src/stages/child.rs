//! Tests a JavaScript file in a child process.
//!
//! QuickJS is written in C, and some input overflows its stack. A grader needs a result even then.
//! The child gets the parent's command line, reads the source from standard input, and writes a
//! [`StageReport`] or an error to standard output. The child's exit also stops a thread that hangs
//! in a built-in function, which would otherwise slow down the following stages.

use std::io::{self, Write as _};
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::time::Duration;

use clap::Args;
use raftworks_stages::{ProgramError, Session, Stage};

use super::code::Subject;
use super::{Outcome, StageReport, parse_stage};
use crate::{input, output};

/// The options that only a parent passes.
#[derive(Args)]
pub(super) struct ChildArguments {
    /// Stage that this child tests
    #[arg(long, hide = true, value_name = "N", value_parser = parse_stage)]
    child_stage: Option<Stage>,
    /// Real time that is left for it
    #[arg(long, hide = true, value_name = "N")]
    child_milliseconds: Option<u64>,
}

impl ChildArguments {
    /// Returns the stage to test and the time that is left, if this process is a child.
    pub(super) fn task(&self) -> Option<(Stage, Duration)> {
        self.child_stage
            .zip(self.child_milliseconds.map(Duration::from_millis))
    }
}

/// Starts a child that tests `stage`, and waits for its report.
pub(super) fn test_stage(
    subject: &Subject,
    stage: Stage,
    time_left: Duration,
) -> Result<StageReport, String> {
    let source = subject.source.as_deref().unwrap_or_default();
    let output = run_child(source, stage, time_left)
        .map_err(|error| format!("cannot start the JavaScript engine: {error}"))?;

    // A child that crashed has written no result.
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| {
        let error = format!("the JavaScript engine crashed ({})", output.status);
        let outcome = Outcome::Aborted(ProgramError::Failed(error));
        // A session that has not started lists the stage's scenarios as not run.
        let scenarios = Session::new(stage, 0..0, None).scenarios();
        Ok(StageReport::new(stage, subject, &outcome, &scenarios))
    })
}

fn run_child(source: &str, stage: Stage, time_left: Duration) -> io::Result<Output> {
    let mut child = Command::new(std::env::current_exe()?)
        .arg("test")
        .arg(format!("--child-stage={stage}"))
        .arg(format!("--child-milliseconds={}", time_left.as_millis()))
        // The parent's own arguments, after `raftworks test`.
        .args(std::env::args_os().skip(2))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()?;

    if let Some(mut stdin) = child.stdin.take() {
        // The write fails only if the child has ended, which its output shows.
        let _ = stdin.write_all(source.as_bytes());
    }
    child.wait_with_output()
}

/// Returns the file at `path`, which the parent has read.
pub(super) fn receive_script(path: &Path) -> Result<Subject, String> {
    let source = io::read_to_string(io::stdin()).map_err(|error| error.to_string())?;
    Ok(Subject::script(input::name(path), source))
}

/// Sends the result to the parent.
pub(super) fn reply(result: &Result<StageReport, String>) -> Result<u8, String> {
    output::print_json(result).map(|()| output::SUCCESS)
}
