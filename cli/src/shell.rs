//! Shell integration: `raftworks completions`, `raftworks man` and quoting of command lines.

use std::io;
use std::path::{Path, PathBuf};

use clap::{Args, Command};
use clap_complete::Shell;
use raftworks_view::markup::escape;

use crate::input::io_error;
use crate::output::{SUCCESS, print};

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

#[derive(Args)]
pub(crate) struct CompletionsArguments {
    /// Shell to generate completions for
    shell: Shell,
}

#[derive(Args)]
pub(crate) struct ManArguments {
    /// Existing directory to write the man pages to
    #[arg(value_name = "DIR")]
    folder: PathBuf,
}

/// Prints the completion script.
pub(crate) fn completions(
    mut command: Command,
    arguments: &CompletionsArguments,
) -> Result<u8, String> {
    let mut text = Vec::new();
    clap_complete::generate(arguments.shell, &mut command, "raftworks", &mut text);
    print(&String::from_utf8_lossy(&text))?;
    Ok(SUCCESS)
}

/// Writes one page for the program and one for each of its commands.
pub(crate) fn man(mut command: Command, arguments: &ManArguments) -> Result<u8, String> {
    command.build();
    write_pages(&command, "raftworks", &arguments.folder)?;
    Ok(SUCCESS)
}

fn write_pages(command: &Command, name: &str, dir: &Path) -> Result<(), String> {
    let path = dir.join(format!("{name}.1"));
    let page = || -> io::Result<()> {
        let mut text = Vec::new();
        clap_mangen::Man::new(command.clone()).render(&mut text)?;
        std::fs::write(&path, text)
    };
    page().map_err(|error| io_error("write", &path, &error))?;
    let mut subcommands = command.get_subcommands().filter(|c| c.get_name() != "help");
    subcommands.try_for_each(|command| {
        let name = format!("{name}-{}", command.get_name());
        write_pages(command, &name, dir)
    })
}
