//! `raftworks fmt`: formats scenario files.

use std::io;
use std::path::{Path, PathBuf};

use clap::Args;
use raftworks_harness::replace_file;
use raftworks_scenario::{MAX_TEXT_BYTES, Scenario};

use crate::STANDARD_INPUT;
use crate::diagnostic::io_error;
use crate::input::{self, TextFile};
use crate::output::{self, ERROR, SUCCESS, counted, print, print_data, verdict};

#[derive(Args)]
pub(crate) struct FmtArguments {
    /// Scenario files to format in place
    #[arg(required_unless_present = "stdin", conflicts_with = "stdin")]
    files: Vec<PathBuf>,
    /// Change nothing, and fail if a file has errors or needs formatting
    #[arg(long)]
    check: bool,
    /// Format standard input to standard output
    #[arg(long)]
    stdin: bool,
}

pub(crate) fn run(arguments: &FmtArguments) -> Result<u8, String> {
    let stdin = [PathBuf::from(STANDARD_INPUT)];
    let files = if arguments.stdin {
        &stdin[..]
    } else {
        &arguments.files
    };

    // Standard input cannot be rewritten in place, so its formatted text goes to standard output.
    let prints_text = !arguments.check && files.contains(&stdin[0]);
    if !prints_text {
        return format_files(files, arguments.check);
    }
    if files.len() > 1 {
        return Err("cannot format standard input (-) together with files".to_owned());
    }

    let path = Path::new(STANDARD_INPUT);
    let file = TextFile::read(path, MAX_TEXT_BYTES)?;
    print_data(&formatted(path, &file.text)?)?;
    Ok(SUCCESS)
}

fn format_files(files: &[PathBuf], check: bool) -> Result<u8, String> {
    let verb = if check {
        "would reformat"
    } else {
        "reformatted"
    };

    let mut changed = 0;
    let mut invalid = 0;
    for path in files {
        match format_file(path, check) {
            Ok(false) => {}
            Ok(true) => {
                changed += 1;
                print(&format!("{verb} {}\n", input::name(path)))?;
            }
            Err(message) => {
                invalid += 1;
                output::error(&message);
            }
        }
    }

    let total = counted(files.len(), "file");
    if invalid > 0 {
        verdict(
            false,
            &format!("{invalid} of {total} could not be formatted"),
        )?;
        Ok(ERROR)
    } else if changed == 0 {
        verdict(true, &format!("{total} already formatted"))
    } else if check {
        verdict(false, &format!("{changed} of {total} not formatted"))
    } else {
        verdict(true, &format!("{changed} of {total} reformatted"))
    }
}

/// Returns whether the file needed formatting, and rewrites it unless `check` is set.
fn format_file(path: &Path, check: bool) -> Result<bool, String> {
    let file = TextFile::read(path, MAX_TEXT_BYTES)?;
    let formatted = formatted(path, &file.text)?;
    if formatted == file.text {
        return Ok(false);
    }
    if !check {
        let bytes = file.encode(&formatted);
        write_in_place(path, &bytes).map_err(|error| io_error("write", path, &error))?;
    }
    Ok(true)
}

/// Returns the formatted text, or else a message with every parse error.
fn formatted(path: &Path, text: &str) -> Result<String, String> {
    raftworks_scenario::format(text).map_err(|_| {
        let messages: Vec<String> = Scenario::check(text)
            .iter()
            .map(|error| input::format_parse_error(path, text, error))
            .collect();
        // `output::error` adds the `error: ` before the first message.
        messages.join("\n\nerror: ")
    })
}

/// Replaces a file atomically. The user has named it, so a symbolic link is followed.
fn write_in_place(path: &Path, bytes: &[u8]) -> io::Result<()> {
    if !path.metadata()?.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    replace_file(&path.canonicalize()?, bytes)
}
