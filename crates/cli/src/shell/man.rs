//! `raftworks man`: writes the man pages.

use std::io;
use std::path::{Path, PathBuf};

use clap::{Args, Command};

use crate::diagnostic::io_error;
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
    write_page(command, &path).map_err(|error| io_error("write", &path, &error))?;

    for subcommand in command.get_subcommands() {
        let subcommand_name = subcommand.get_name();
        if subcommand_name != "help" {
            write_pages(subcommand, &format!("{name}-{subcommand_name}"), dir)?;
        }
    }
    Ok(())
}

fn write_page(command: &Command, path: &Path) -> io::Result<()> {
    // The synopsis that `clap_mangen` derives omits the `--` before a command.
    let usage = command.clone().render_usage().to_string();
    let usage = usage.trim_start_matches("Usage:").to_owned();

    let mut text = Vec::new();
    clap_mangen::Man::new(command.clone().override_usage(usage)).render(&mut text)?;
    raftworks_harness::replace_file(path, text)
}
