//! `raftworks fmt`: scenario files in their canonical form.

use std::io;
use std::path::{Path, PathBuf};

use clap::Args;
use raftworks_sim::scenario;

use crate::check::counted;
use crate::exit::{GOOD, NOT_SO, UNREADABLE, complain, good_if, say};
use crate::input::{self, STANDARD_INPUT, cannot};

/// What to tidy.
#[derive(Args)]
pub(crate) struct FmtArguments {
    /// Scenario files; each is rewritten when it is not in its canonical form.
    #[arg(required_unless_present = "stdin", conflicts_with = "stdin")]
    files: Vec<PathBuf>,
    /// Change nothing, and name the files that would change: exit code 1.
    #[arg(long)]
    check: bool,
    /// Read the text from standard input and print its canonical form.
    #[arg(long)]
    stdin: bool,
}

/// Runs the command.
pub(crate) fn run(arguments: &FmtArguments) -> Result<u8, String> {
    if arguments.stdin || arguments.files == [Path::new(STANDARD_INPUT)] {
        return tidy_stdin(arguments.check);
    }
    let mut code = GOOD;
    let mut changed = 0;
    for path in &arguments.files {
        match tidy(path, arguments.check) {
            Ok(false) => {}
            Ok(true) => {
                changed += 1;
                let verb = if arguments.check {
                    "would change"
                } else {
                    "changed"
                };
                say(&format!("{verb} {}\n", path.display()))?;
                code = code.max(if arguments.check { NOT_SO } else { GOOD });
            }
            Err(message) => {
                complain(&message);
                code = UNREADABLE;
            }
        }
    }
    let files = counted(arguments.files.len(), "file");
    say(&format!("{files}, {changed} not in canonical form\n"))?;
    Ok(code)
}

fn tidy_stdin(check: bool) -> Result<u8, String> {
    let text = input::text(Path::new(STANDARD_INPUT))?;
    let tidied = canonical(Path::new("standard input"), &text)?;
    if check {
        return Ok(good_if(tidied == text));
    }
    say(&tidied)?;
    Ok(GOOD)
}

/// Whether the file was not in its canonical form; now it is, unless it is only
/// looked at.
fn tidy(path: &Path, check: bool) -> Result<bool, String> {
    let text = input::text(path)?;
    let tidied = canonical(path, &text)?;
    if tidied == text {
        return Ok(false);
    }
    if !check {
        write_in_place(path, &tidied).map_err(|error| cannot("write", path, &error))?;
    }
    Ok(true)
}

fn canonical(path: &Path, text: &str) -> Result<String, String> {
    scenario::format(text).map_err(|error| input::point_at(path, text, &error))
}

/// Writes beside the file first: whatever happens, one of the two is whole.
fn write_in_place(path: &Path, text: &str) -> io::Result<()> {
    // A link keeps pointing to the file that it points to.
    let path = path.canonicalize()?;
    let mut name = path.file_name().unwrap_or_default().to_owned();
    name.push(".new");
    let beside = path.with_file_name(name);
    let written = std::fs::write(&beside, text)
        .and_then(|()| std::fs::metadata(&path))
        .and_then(|file| std::fs::set_permissions(&beside, file.permissions()))
        .and_then(|()| std::fs::rename(&beside, &path));
    // Half of a file helps nobody.
    if written.is_err() {
        let _ = std::fs::remove_file(&beside);
    }
    written
}
