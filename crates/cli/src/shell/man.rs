//! `raftworks man`: writes the man pages.

use std::io;
use std::path::{Path, PathBuf};

use clap::{Args, Command};
use clap_mangen::Man;
use clap_mangen::roff::{Roff, roman};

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
    let page = Man::new(command.clone());
    let mut text = Vec::new();
    page.render_title(&mut text)?;
    page.render_name_section(&mut text)?;
    synopsis(command).to_writer(&mut text)?;
    page.render_description_section(&mut text)?;
    page.render_options_section(&mut text)?;

    if command.has_subcommands() {
        page.render_subcommands_section(&mut text)?;
    }
    if command.get_after_help().is_some() {
        page.render_extra_section(&mut text)?;
    }
    if command.get_version().is_some() {
        page.render_version_section(&mut text)?;
    }
    raftworks_harness::replace_file(path, text)
}

/// Returns the usage of `--help`. The synopsis of `clap_mangen` omits the values of options, and the
/// `--` before a command.
fn synopsis(command: &Command) -> Roff {
    let usage = command.clone().render_usage().to_string();
    let mut roff = Roff::new();
    roff.control("SH", ["SYNOPSIS"]);
    for line in usage.trim_start_matches("Usage:").lines() {
        roff.text([roman(line.trim())]).control("br", []);
    }
    roff
}
