//! `raftworks go`: builds Go code for virtual time, and fuzzes it or runs its tests.

mod test_runner;

use std::fs;
use std::path::{Path, PathBuf};

use clap::{ArgAction, Args, ValueEnum};
use indicatif::ProgressBar;
use raftworks_go::{LabOptions, Package, Program, Toolchain};
use raftworks_harness::wrap;
pub(crate) use test_runner::{TestArguments, test};

use crate::diagnostic::io_error;
use crate::output::{Inputs, SUCCESS, print_data, status, warning, write_file};
use crate::program::shell_quote;

const PACKAGE_HELP: &str = "Directory of the lab's Raft package, or of an adapter";

#[derive(Args, Clone)]
#[command(next_help_heading = "Testing a lab")]
struct LabArguments {
    /// Last part of the lab that is finished [default: detected]
    #[arg(long, value_enum, ignore_case = true)]
    part: Option<Part>,
    /// Name a private field, an RPC or its field, e.g. log=entries (repeatable)
    #[arg(long = "field", value_name = "ROLE=NAME", value_parser = parse_field)]
    fields: Vec<String>,
    /// Read no private fields, which leaves fewer properties to check
    #[arg(long, conflicts_with = "fields")]
    public_api: bool,
}

#[derive(Clone, Copy, ValueEnum)]
enum Part {
    /// Leader election
    A,
    /// Log replication
    B,
    /// Persistence
    C,
    /// Snapshots
    D,
}

impl Part {
    fn number(self) -> u8 {
        match self {
            Part::A => 1,
            Part::B => 2,
            Part::C => 3,
            Part::D => 4,
        }
    }
}

fn parse_field(text: &str) -> Result<String, String> {
    let is_name = |name: &str| {
        !name.is_empty()
            && name
                .chars()
                .all(|c| c.is_alphanumeric() || "._:-".contains(c))
    };
    match text.split_once('=') {
        // The role is checked later, by the Go code that drives the lab.
        Some((role, name)) if is_name(role) && is_name(name) => Ok(text.to_owned()),
        _ => Err("expected ROLE=NAME, such as log=entries".to_owned()),
    }
}

impl LabArguments {
    fn options(&self) -> LabOptions {
        LabOptions {
            parts: self.part.map(Part::number),
            fields: self.fields.clone(),
            public_api: self.public_api,
        }
    }

    /// Returns shell code that builds the program again, so that it has the user's latest edits.
    fn shell_code(&self, package: &Path) -> String {
        let mut words = vec![shell_quote(package.display().to_string())];
        if let Some(part) = self.part.and_then(|part| part.to_possible_value()) {
            words.push(format!("--part {}", part.get_name()));
        }
        for field in &self.fields {
            words.push(format!("--field {field}"));
        }
        if self.public_api {
            words.push("--public-api".to_owned());
        }
        format!("\"$(raftworks go build {})\"", words.join(" "))
    }
}

/// The arguments of `raftworks fuzz`, with a package in place of the program.
#[derive(Args)]
#[group(skip)]
#[command(
    mut_arg("command", |arg| arg
        .last(false)
        .required(true)
        .num_args(1)
        .action(ArgAction::Set)
        .value_name("PACKAGE")
        .help(PACKAGE_HELP)
        .help_heading(None)),
    mut_arg("file", |arg| arg.long("scenario")),
    mut_arg("profile", |arg| arg.hide(true)),
    mut_arg("rules_off", |arg| arg.hide(true)),
    mut_arg("protection", |arg| arg.hide(true)),
)]
pub(crate) struct FuzzArguments {
    #[command(flatten)]
    fuzz: crate::fuzz::FuzzArguments,
    #[command(flatten)]
    lab: LabArguments,
}

#[derive(Args)]
pub(crate) struct BuildArguments {
    #[arg(help = PACKAGE_HELP)]
    package: PathBuf,
    /// Copy the program to this file [default: print its path in Go's build cache]
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    lab: LabArguments,
}

pub(crate) fn fuzz(mut arguments: FuzzArguments) -> Result<u8, String> {
    // For this command, clap stores the required PACKAGE as the only word of `command`.
    let package = PathBuf::from(&arguments.fuzz.program.command[0]);
    let print_description = |text: &str| wrap(text).lines().for_each(status);
    let mut result = fuzz_package(&package, &mut arguments, print_description);

    if let Err(error) = &result
        && let Some(part) = raftworks_go::late_persistence(error)
    {
        warning(&format!(
            "the lab has persisted something, which it did not on a reliable network; starting \
             again with --part {part}"
        ));
        arguments.lab.part = Some(Part::from_str(part, true)?);
        result = fuzz_package(&package, &mut arguments, print_description);
    }

    // A lab whose log cannot be read can still be tested, with fewer checks.
    if let Err(error) = &result
        && let Some(reason) = raftworks_go::unreadable_log(error)
    {
        warning(reason);
        arguments.lab.fields.push("log=none".to_owned());
        // The new description would only cite this option, which the user has not given.
        result = fuzz_package(&package, &mut arguments, |_| print_description(WITHOUT_LOG));
    }
    result.map_err(raftworks_go::with_advice)
}

const WITHOUT_LOG: &str = "Starting again without the log, so Log Matching and the other invariants \
    about entries are not checked.";

fn fuzz_package(
    package: &Path,
    arguments: &mut FuzzArguments,
    on_description: impl Fn(&str),
) -> Result<u8, String> {
    let program = build_program(package, &arguments.lab, None)?;
    let description = program.describe()?;
    on_description(&description.text);

    arguments.fuzz.program.has_unchecked_rpcs = description.has_unchecked_rpcs;
    arguments.fuzz.program.command = vec![program.path().into()];
    arguments.fuzz.program.shell_code = Some(arguments.lab.shell_code(package));
    arguments.fuzz.program.is_lab = program.is_lab();
    crate::fuzz::run(&arguments.fuzz)
}

pub(crate) fn build(arguments: &BuildArguments) -> Result<u8, String> {
    let output = arguments.output.as_deref();
    let program = build_program(&arguments.package, &arguments.lab, output)?;

    // `describe` checks the names in `--field`. A wrong name would otherwise show only when the
    // program runs.
    if !arguments.lab.fields.is_empty() {
        program.describe()?;
    }

    match output {
        Some(path) => copy_executable(program.path(), path)?,
        None => print_data(&format!("{}\n", program.path().display()))?,
    }
    Ok(SUCCESS)
}

fn copy_executable(from: &Path, to: &Path) -> Result<(), String> {
    let read_error = |error| io_error("read", from, &error);
    let permissions = from.metadata().map_err(read_error)?.permissions();
    write_file(to, fs::read(from).map_err(read_error)?)?;

    // A device keeps its own permissions.
    if to.is_file() {
        fs::set_permissions(to, permissions).map_err(|error| io_error("write", to, &error))?;
    }
    Ok(())
}

/// Builds the package in `directory`, unless `output` is one of its sources.
fn build_program(
    directory: &Path,
    lab: &LabArguments,
    output: Option<&Path>,
) -> Result<Program, String> {
    with_package(directory, |package, on_compile| {
        let sources = package
            .directories()
            .fold(Inputs::default(), Inputs::go_package);
        sources.refuse("--output", output)?;
        package.build_program(&lab.options(), on_compile)
    })
}

/// Finds the package, and calls `build` with a function that shows what is being compiled.
fn with_package<T>(
    directory: &Path,
    build: impl FnOnce(&Package, &mut dyn FnMut(&str)) -> Result<T, String>,
) -> Result<T, String> {
    let package = Package::find(Toolchain::find(directory, &mut status)?, directory)?;

    let spinner = ProgressBar::new_spinner();
    let result = build(&package, &mut |name| {
        if name == "runtime" {
            spinner.suspend(|| status("Compiling Go's standard library for virtual time, once."));
        }
        spinner.set_message(format!("compiling {name}"));
    });
    spinner.finish_and_clear();
    result
}
