//! `raftworks load-test`: finds the highest request rate that a cluster sustains.

use std::path::PathBuf;
use std::sync::Arc;

use clap::Args;
use raftworks_labs::experiment::metric::Metric;
use raftworks_labs::experiment::statistics::Statistic;
use raftworks_labs::performance::load_test::{LoadReport, LoadTest};
use serde_json::{Value, json};

use super::experiment_output::{
    PrintableReport, ReportFormat, TextReport, print_report, sample_headings, sample_record,
    sample_row,
};
use super::experiment_runner::{CacheArgument, run_experiment};
use crate::fuzz::seeds::{SeedRange, parse_seeds};
use crate::input;

/// Arguments of `raftworks load-test`.
#[derive(Args)]
pub(crate) struct LoadArguments {
    /// Scenario file; its first client, if it has one, generates the load
    file: PathBuf,
    /// Seed range, end exclusive; each seed is one run
    #[arg(long, value_name = "A..B", value_parser = parse_seeds, default_value = "0..10")]
    seeds: SeedRange,
    #[command(flatten)]
    cache: CacheArgument,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(arguments: &LoadArguments) -> Result<u8, String> {
    let test = LoadTest {
        scenario: Arc::new(input::scenario(&arguments.file)?),
        seeds: arguments.seeds.range(),
        finds_bottleneck: false,
    };
    let throughput = Metric::Throughput.measure(&test.scenario_at(100), test.seeds.start);
    if throughput.iter().sum::<f64>() == 0.0 {
        let file = input::name(&arguments.file);
        return Err(format!(
            "the cluster in {file} does not complete any requests"
        ));
    }
    let report = run_experiment(&test, &arguments.cache)?;
    print_report(&report, ReportFormat::Json.or_text_unless(arguments.json))
}

impl PrintableReport for LoadReport {
    fn text(&self) -> TextReport {
        let mut rows = vec![sample_headings("Load (requests/s)", Metric::Latency)];
        let levels = self.levels.iter();
        rows.extend(
            levels.map(|it| sample_row(it.rate.to_string(), Metric::Latency, &it.latency_ms)),
        );
        let rate = self.max_sustained_rate().unwrap_or_default();
        let reason = if self.saturates() {
            "above this, median latency more than triples"
        } else {
            "higher rates were not tested"
        };
        TextReport {
            title: "Latency under load".to_owned(),
            rows,
            notes: vec![format!(
                "Highest sustained load: {rate} requests/s ({reason})"
            )],
        }
    }

    fn records(&self) -> Vec<Value> {
        let tried = self.levels.iter().map(|level| {
            let mut record = sample_record(&level.latency_ms, Statistic::MEDIAN);
            record["requests_per_second"] = level.rate.into();
            record["sustained"] = level.is_sustained.into();
            record
        });
        vec![json!({
            "max_requests_per_second": self.max_sustained_rate(),
            "saturates": self.saturates(),
            "tried": tried.collect::<Vec<Value>>(),
        })]
    }
}
