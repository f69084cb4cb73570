//! `raftworks load-test`: finds the highest request rate that a cluster sustains.

use std::path::PathBuf;

use clap::Args;
use raftworks_labs::experiment::metric::Measure;
use raftworks_labs::performance::search::{loaded, saturation};
use serde_json::{Value, json};

use super::reproduce;
use super::runs::{CacheArgument, Runs};
use super::table::{cells, columns, numbers, row, table};
use crate::exit::{SUCCESS, print, print_json};
use crate::fuzz::seeds::{Seeds, parse_seeds};
use crate::input;
use crate::shell::this_command;

/// Arguments of `raftworks load-test`.
#[derive(Args)]
pub(crate) struct LoadArguments {
    /// Scenario file; its first client, if it has one, generates the load
    file: PathBuf,
    /// Seed range, end exclusive; each seed is one run
    #[arg(long, value_name = "A..B", value_parser = parse_seeds, default_value = "0..10")]
    seeds: Seeds,
    #[command(flatten)]
    cache: CacheArgument,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
}

/// Runs the command.
pub(crate) fn run(arguments: &LoadArguments) -> Result<u8, String> {
    let scenario = input::scenario(&arguments.file)?;
    let mut runs = Runs::new(Measure::Latency, arguments.seeds, &arguments.cache)?;
    let loaded = |rate: u64| loaded(&scenario, rate);
    let throughput = Measure::Throughput.of_run(&loaded(100), runs.seeds.from);
    if throughput.iter().sum::<f64>() == 0.0 {
        let file = input::name(&arguments.file);
        return Err(format!(
            "the cluster in {file} does not complete any requests"
        ));
    }
    let mut all = Vec::new();
    saturation(&mut all, |rate| {
        let mut samples = runs.of(&[loaded(rate)])?;
        samples
            .pop()
            .ok_or_else(|| "the seed range is empty".to_owned())
    })?;
    let highest = all.iter().rfind(|load| load.is_borne);
    let highest = highest.map(|load| load.a_second);
    let saturates = all.last().is_some_and(|load| !load.is_borne);
    if arguments.json {
        let tried = all.iter().map(|load| {
            let mut record = numbers(&load.latency, Some(0.5));
            record["requests_per_second"] = load.a_second.into();
            record["sustained"] = load.is_borne.into();
            record
        });
        print_json(&json!({
            "max_requests_per_second": highest,
            "saturates": saturates,
            "tried": tried.collect::<Vec<Value>>(),
            "command": this_command(),
        }))?;
        return Ok(SUCCESS);
    }
    let headings = ["Load (requests/s)"].into_iter();
    let mut rows = vec![cells(headings.chain(columns(Measure::Latency)))];
    rows.extend(all.iter().map(|load| {
        let mut line = vec![load.a_second.to_string()];
        line.extend(row(Measure::Latency, &load.latency));
        line
    }));
    let reason = if saturates {
        "above this, median latency more than triples"
    } else {
        "higher rates were not tested"
    };
    print(&format!(
        "Latency under load\n{}Highest sustained load: {} requests/s ({reason})\n{}",
        table(&rows),
        highest.unwrap_or_default(),
        reproduce()
    ))?;
    Ok(SUCCESS)
}
