//! `raftworks load-test`: finds the highest request rate that a cluster sustains.

use std::path::PathBuf;
use std::sync::Arc;

use clap::Args;
use raftworks_labs::experiment::metric::Metric;
use raftworks_labs::experiment::statistics::Statistic;
use raftworks_labs::performance::load_test::{LoadReport, LoadTest, MIN_RATE, Saturation};
use serde_json::{Value, json};

use super::experiment_output::{
    PrintableReport, ReportFormat, TextReport, nothing_measured, print_report, sample_headings,
    sample_record, sample_row,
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
        let reason = match self.saturation() {
            Some(Saturation::Latency) => "above this, median latency more than triples",
            Some(Saturation::Throughput) => "above this, less than 90% of the requests succeed",
            None => "higher rates were not tested",
        };
        let mut notes = self.caveats();
        let rate = self.max_sustained_rate();
        notes.extend(rate.map(|it| format!("Highest sustained load: {it} requests/s ({reason})")));
        TextReport {
            title: "Latency under load".to_owned(),
            rows,
            notes,
        }
    }

    fn verdict(&self) -> Option<(bool, String)> {
        let overloaded = || {
            let summary = format!(
                "less than 90% of the requests succeed at {MIN_RATE} requests/s, the lowest rate"
            );
            self.max_sustained_rate()
                .is_none()
                .then_some((false, summary))
        };
        self.failure.map(nothing_measured).or_else(overloaded)
    }

    fn records(&self) -> Vec<Value> {
        let tried = self.levels.iter().map(|level| {
            let mut record = sample_record(&level.latency_ms, Statistic::MEDIAN);
            record["requests_per_second"] = level.rate.into();
            record["sustained"] = level.is_sustained().into();
            record
        });
        vec![json!({
            "max_requests_per_second": self.max_sustained_rate(),
            "saturates": self.saturation().is_some(),
            "tried": tried.collect::<Vec<Value>>(),
        })]
    }
}
