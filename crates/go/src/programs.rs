//! Runs the programs that a build produces.

use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::Duration;

use crate::{LabDescription, io_error};

/// The exit status of tests that cannot run in virtual time. It must equal the one in
/// `sim/failure.go`.
const UNSUPPORTED_STATUS: i32 = 3;

const SHARING_ADVICE: &str = "help: one server has used a channel, timer or WaitGroup that another \
    has created. If it is in a package variable, create it in `init`. If you use go-deadlock, \
    replace its locks with those of `sync`.";

/// A program that speaks the process protocol.
#[derive(Debug)]
pub struct Program {
    pub(crate) path: PathBuf,
    pub(crate) is_lab: bool,
}

impl Program {
    /// Returns the path of the executable.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns whether it runs a solution of the lab, and not an adapter.
    pub fn is_lab(&self) -> bool {
        self.is_lab
    }

    /// Returns what was detected in a lab, or nothing for an adapter.
    ///
    /// # Errors
    ///
    /// Returns an error if the lab cannot be tested, for example because it has an endless loop.
    pub fn describe(&self) -> Result<LabDescription, String> {
        if !self.is_lab {
            return Ok(LabDescription::default());
        }

        let output = run(Command::new(&self.path).arg("describe"))?;
        if !output.status.success() {
            return Err(text(&output).trim().to_owned());
        }
        Ok(LabDescription::parse(&String::from_utf8_lossy(
            &output.stdout,
        )))
    }
}

/// A program that runs a package's own tests in virtual time.
#[derive(Debug)]
pub struct TestProgram {
    pub(crate) path: PathBuf,
    pub(crate) directory: PathBuf,
}

/// The result of one test with one seed.
#[derive(Debug)]
pub struct TestResult {
    /// Whether the test passed or was skipped.
    pub has_passed: bool,
    /// Whether it used a real file, socket or process, or kept virtual time from passing.
    pub is_unsupported: bool,
    /// Everything that it printed.
    pub output: String,
    /// The time that it would have taken with a real clock, or zero if it failed.
    pub virtual_time: Duration,
}

impl TestProgram {
    /// Returns the names of the tests that match a regular expression.
    ///
    /// # Errors
    ///
    /// Returns an error if the pattern is invalid, or if the package fails to initialize.
    pub fn list(&self, pattern: &str) -> Result<Vec<String>, String> {
        let output = run(self.command().arg(format!("-test.list={pattern}")))?;
        let text = text(&output);
        if !output.status.success() {
            return Err(format!("cannot list the tests:\n{}", text.trim()));
        }

        let is_test = |line: &&str| {
            line.starts_with("Test") && line.chars().all(|c| c.is_alphanumeric() || c == '_')
        };
        Ok(text.lines().filter(is_test).map(str::to_owned).collect())
    }

    /// Runs one test in a process of its own, so that the result does not depend on other tests.
    ///
    /// # Errors
    ///
    /// Returns an error if the process cannot be started, or if a signal ends it.
    pub fn run(&self, test: &str, seed: u64) -> Result<TestResult, String> {
        let mut command = self.command();
        command.args(["-test.v", &format!("-test.run=^{test}$")]);
        let output = run(command.env("RAFTWORKS_SEED", seed.to_string()))?;
        if output.status.code().is_none() {
            return Err(format!(
                "{test} with seed {seed} was killed ({}), perhaps by a limit on memory or CPU time",
                output.status
            ));
        }

        let text = text(&output);
        Ok(TestResult {
            has_passed: output.status.success(),
            is_unsupported: output.status.code() == Some(UNSUPPORTED_STATUS),
            virtual_time: passing_time(&text, test).unwrap_or_default(),
            output: text,
        })
    }

    fn command(&self) -> Command {
        let mut command = Command::new(&self.path);
        command.current_dir(&self.directory);
        command
    }
}

/// Explains the message with which Go ends a program whose servers share a channel or a timer.
pub fn with_advice(error: String) -> String {
    if error.contains("synctest") && error.contains("bubble") {
        return error + "\n" + SHARING_ADVICE;
    }
    error
}

/// Reads the duration of `test` from its line in `output`, such as `--- PASS: TestElection (3.50s)`.
fn passing_time(output: &str, test: &str) -> Option<Duration> {
    let (_, rest) = output.rsplit_once(&format!("--- PASS: {test} ("))?;
    let (seconds, _) = rest.split_once("s)")?;
    Duration::try_from_secs_f64(seconds.parse().ok()?).ok()
}

fn run(command: &mut Command) -> Result<Output, String> {
    command
        .stdin(Stdio::null())
        .output()
        .map_err(|error| io_error("run", Path::new(command.get_program()), &error))
}

/// Returns what a program has printed. The patch sends all of it to standard error.
fn text(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}
