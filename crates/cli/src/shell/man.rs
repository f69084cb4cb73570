//! `raftworks man`: writes the man pages.

use std::io;
use std::path::{Path, PathBuf};

use clap::{Args, Command};

use crate::input::io_error;
use crate::output::SUCCESS;

#[derive(Args)]
pub(crate) struct ManArguments {
    /// Existing directory to write the man pages to
    #[arg(value_name = "DIR")]
    folder: PathBuf,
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
