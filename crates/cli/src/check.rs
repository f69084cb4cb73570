//! `raftworks check`: reports every error in scenario files without running them.

use std::path::PathBuf;

use clap::Args;
use raftworks_scenario::{ParseError, Scenario};
use serde::Serialize;

use crate::output::{ERROR, counted, print_json, success_if, verdict};
use crate::{input, output};

#[derive(Args)]
pub(crate) struct CheckArguments {
    /// Scenario files, or - for standard input
    #[arg(required = true)]
    files: Vec<PathBuf>,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

/// The result for one file, as `--json` prints it.
#[derive(Serialize)]
struct FileReport {
    file: String,
    ok: bool,
    errors: Vec<ErrorReport>,
}

#[derive(Serialize)]
struct ErrorReport {
    /// `null` when the file as a whole could not be read.
    line: Option<u32>,
    column: Option<u32>,
    message: String,
    expected: Option<String>,
    found: Option<String>,
    nearest: Option<String>,
}

pub(crate) fn run(arguments: &CheckArguments) -> Result<u8, String> {
    let mut reports = Vec::new();
    for path in &arguments.files {
        let file = path.display().to_string();
        let errors = match input::scenario_text(path) {
            Err(message) => {
                if !arguments.json {
                    output::error(&message);
                }
                vec![ErrorReport::for_file(message)]
            }
            Ok(text) => {
                let errors = Scenario::check(&text);
                if !arguments.json {
                    let messages = errors
                        .iter()
                        .map(|error| input::format_parse_error(path, &text, error));
                    messages.for_each(|message| output::error(&(message + "\n")));
                }
                errors.into_iter().map(ErrorReport::from).collect()
            }
        };
        let ok = errors.is_empty();
        reports.push(FileReport { file, ok, errors });
    }
    let count: usize = reports.iter().map(|report| report.errors.len()).sum();
    if arguments.json {
        print_json(&reports)?;
    } else if count == 0 {
        verdict(
            true,
            &format!("{}, no errors", counted(reports.len(), "file")),
        )?;
    } else {
        let invalid = reports.iter().filter(|report| !report.ok).count();
        let (errors, files) = (counted(count, "error"), counted(invalid, "file"));
        verdict(false, &format!("{errors} in {files}"))?;
    }
    // Finding a syntax error is this command's verdict. Failing to read a file is not.
    let mut errors = reports.iter().flat_map(|report| &report.errors);
    let is_unreadable = errors.any(|error| error.line.is_none());
    Ok(if is_unreadable {
        ERROR
    } else {
        success_if(count == 0)
    })
}

impl ErrorReport {
    fn for_file(message: String) -> ErrorReport {
        ErrorReport {
            line: None,
            column: None,
            message,
            expected: None,
            found: None,
            nearest: None,
        }
    }
}

impl From<ParseError> for ErrorReport {
    fn from(error: ParseError) -> ErrorReport {
        ErrorReport {
            line: Some(error.line),
            column: Some(error.column),
            message: error.message(),
            expected: Some(error.expected.to_string()),
            found: error.found,
            nearest: error.suggestion,
        }
    }
}
