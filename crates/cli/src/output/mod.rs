//! The only functions that write to standard output and standard error, and those for the files
//! that options name.
//!
//! Scenarios, links and file names are untrusted, so all text is escaped here before it can
//! reach a terminal.

mod exit_code;
mod file;
mod inputs;

use std::io;
use std::io::{IsTerminal as _, Write};

pub(crate) use exit_code::{ERROR, FAILURE, SUCCESS, exit_code, success_if};
pub(crate) use file::write_file;
pub(crate) use inputs::Inputs;
use raftworks_fuzz::Verdict;
use raftworks_view::markup::escape;
use serde::Serialize;

use crate::progress;

/// Prints the last line of a check, such as `PASSED: …`, and returns the matching exit code. A check
/// that cannot be inconclusive may give its verdict as a `bool`.
pub(crate) fn verdict(verdict: impl Into<Verdict>, summary: &str) -> Result<u8, String> {
    let verdict = verdict.into();
    print(&format!("{verdict}: {summary}\n"))?;
    Ok(success_if(verdict == Verdict::Passed))
}

/// Prints human-readable text to standard output.
pub(crate) fn print(text: &str) -> Result<(), String> {
    write_stdout(&escape::terminal(text))
}

/// Prints data, such as a scenario or an SVG, to standard output. A pipe or a file
/// receives it unchanged; a terminal receives it escaped.
pub(crate) fn print_data(data: &str) -> Result<(), String> {
    if io::stdout().is_terminal() {
        print(data)
    } else {
        write_stdout(data)
    }
}

/// Prints a value to standard output as indented JSON.
pub(crate) fn print_json(value: &impl Serialize) -> Result<(), String> {
    let json = serde_json::to_string_pretty(value).map_err(|error| error.to_string())?;
    print_data(&(json + "\n"))
}

/// Prints `error: …` to standard error.
pub(crate) fn error(message: &str) {
    status(&format!("error: {message}"));
}

/// Prints `warning: …` to standard error.
pub(crate) fn warning(message: &str) {
    status(&format!("warning: {message}"));
}

/// Prints a line to standard error. Write errors are ignored: there is nowhere to report them.
pub(crate) fn status(line: &str) {
    let _ = progress::suspend(|| writeln!(io::stderr().lock(), "{}", escape::terminal(line)));
}

/// Formats a count with a regular noun: `1 file`, `2 files`.
pub(crate) fn counted(count: usize, noun: &str) -> String {
    let ending = if count == 1 { "" } else { "s" };
    format!("{count} {noun}{ending}")
}

fn write_stdout(text: &str) -> Result<(), String> {
    progress::clear_spinner();
    let mut out = io::stdout().lock();
    ignore_closed_pipe(out.write_all(text.as_bytes()).and_then(|()| out.flush()))
}

/// A closed pipe, as in `raftworks run … | head`, is not an error.
fn ignore_closed_pipe(result: io::Result<()>) -> Result<(), String> {
    match result {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            Err(format!("cannot write to standard output: {error}"))
        }
        _ => Ok(()),
    }
}
