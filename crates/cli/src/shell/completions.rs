//! `raftworks completions`: prints a shell completion script.

use clap::{Args, Command};
use clap_complete::Shell;

use crate::output::{SUCCESS, print};

#[derive(Args)]
pub(crate) struct CompletionsArguments {
    /// Shell to generate completions for
    shell: Shell,
}

pub(crate) fn completions(
    mut command: Command,
    arguments: &CompletionsArguments,
) -> Result<u8, String> {
    let mut text = Vec::new();
    clap_complete::generate(arguments.shell, &mut command, "raftworks", &mut text);
    print(&String::from_utf8_lossy(&text))?;
    Ok(SUCCESS)
}
