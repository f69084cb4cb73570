//! Implements `raftworks completions` and `raftworks man`, which generate shell completion scripts
//! and man pages. A helper quotes the current command line so that it can be pasted into a shell.

mod completions;
mod man;

pub(crate) use completions::{CompletionsArguments, completions};
pub(crate) use man::{ManArguments, man};
use raftworks_view::markup::escape;

/// Returns the current command line, quoted so that it can be pasted into a shell.
pub(crate) fn this_command() -> String {
    let mut command = String::from("raftworks");
    for argument in std::env::args_os().skip(1) {
        command.push(' ');
        command.push_str(&escape::shell(&argument.to_string_lossy()));
    }
    command
}
