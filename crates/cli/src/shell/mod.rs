//! Implements `raftworks completions` and `raftworks man`, which generate shell completion scripts
//! and man pages. A helper quotes the current command line so that it can be pasted into a shell.

mod completions;
mod man;

pub(crate) use completions::{CompletionsArguments, completions};
pub(crate) use man::{ManArguments, man};
use raftworks_view::markup::escape;

/// Returns the current command line, quoted so that it can be pasted into a shell.
pub(crate) fn this_command() -> String {
    let args = std::env::args_os().skip(1);
    let args = args.map(|arg| escape::shell(&arg.to_string_lossy()).into_owned());
    ["raftworks".to_owned()]
        .into_iter()
        .chain(args)
        .collect::<Vec<_>>()
        .join(" ")
}
