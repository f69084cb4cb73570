//! `raftworks diagnose`: reports from a cluster's logs who led, when nobody did, and what the members
//! reported at that time.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use clap::Args;
use raftworks_diagnose::incident::diagnose;
use raftworks_diagnose::logs::{LogError, LogReader, TimeLimit, TimeRange};

use crate::diagnostic::with_help;
use crate::input::{self, STANDARD_INPUT, io_error};
use crate::output::{print, print_json, success_if};
use crate::render::parse_svg_path;

/// Width of the picture, in pixels.
const PICTURE_WIDTH: u32 = 816;
const CHUNK_BYTES: usize = 64 << 10;

#[derive(Args)]
pub(crate) struct DiagnoseArguments {
    /// Logs of one cluster, plain or gzip; - for standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Start of the report, e.g. "2026-03-01 12:00" or 12:00:05
    #[arg(long, value_name = "TIME")]
    since: Option<TimeLimit>,
    /// Ignore later lines
    #[arg(long, value_name = "TIME")]
    until: Option<TimeLimit>,
    /// Draw the incident to this file
    #[arg(short, long, value_name = "FILE.svg", value_parser = parse_svg_path)]
    output: Option<PathBuf>,
    /// Print the report as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(arguments: &DiagnoseArguments) -> Result<u8, String> {
    let mut reader = LogReader::new(TimeRange {
        since: arguments.since,
        until: arguments.until,
    });
    for path in &arguments.files {
        read(&mut reader, path)?;
    }
    let report = diagnose(reader.finish().map_err(|error| describe(&error))?);
    if arguments.json {
        print_json(&report)?;
    } else {
        print(&report.to_string())?;
    }
    if let Some(path) = &arguments.output {
        let written = std::fs::write(path, report.svg(PICTURE_WIDTH));
        written.map_err(|error| io_error("write", path, &error))?;
    }
    Ok(success_if(report.is_healthy))
}

fn read(reader: &mut LogReader, path: &Path) -> Result<(), String> {
    let mut source: Box<dyn Read> = if path == Path::new(STANDARD_INPUT) {
        Box::new(io::stdin())
    } else {
        Box::new(File::open(path).map_err(|error| io_error("read", path, &error))?)
    };
    let mut file = reader.open(&input::name(path));
    let mut chunk = vec![0; CHUNK_BYTES];
    loop {
        match source.read(&mut chunk) {
            Ok(0) => return file.finish().map_err(|error| describe(&error)),
            Ok(length) => file
                .push(&chunk[..length])
                .map_err(|error| describe(&error))?,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(io_error("read", path, &error)),
        }
    }
}

fn describe(error: &LogError) -> String {
    with_help(&error.to_string(), error.help())
}
