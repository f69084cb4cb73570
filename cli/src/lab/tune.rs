//! The `raftworks tune` command. It simulates a scenario with different settings, such as heartbeat
//! intervals, to find those that give the best value of a metric, such as failover time.

use std::path::PathBuf;

use clap::Args;
use raftworks_labs::experiment::labels;
use raftworks_labs::experiment::variant::SweepParameter;
use raftworks_labs::performance::tuning::{Tuning, TuningReport};
use serde_json::{Value, json};

use super::bench::{override_error, parse_sweep, read_measurable};
use super::experiment_output::{
    PrintableReport, RATIO_HEADING, ReportFormat, TextReport, format_ratio, insert_ratio,
    print_report,
};
use super::experiment_runner::{CacheArgument, MetricArgument, run_experiment};
use super::table::cells;
use crate::check::counted;
use crate::fuzz::seeds::{SeedRange, parse_seeds};

/// Arguments of `raftworks tune`.
#[derive(Args)]
pub(crate) struct TuneArguments {
    /// Scenario file
    file: PathBuf,
    /// Setting and values to try, e.g. "heartbeat 20ms,50ms" (repeatable)
    #[arg(long = "try", value_name = "SETTING", value_parser = parse_sweep, required = true)]
    parameters: Vec<SweepParameter>,
    #[command(flatten)]
    measured: MetricArgument,
    /// Seed range, end exclusive; each seed is one run
    #[arg(long, value_name = "A..B", value_parser = parse_seeds, default_value = "0..1000")]
    seeds: SeedRange,
    #[command(flatten)]
    cache: CacheArgument,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(arguments: &TuneArguments) -> Result<u8, String> {
    let metric = arguments.measured.metric;
    let (_, text) = read_measurable(&arguments.file, metric)?;
    let tuning = Tuning::new(
        &text,
        metric,
        arguments.parameters.clone(),
        arguments.seeds.range(),
    )
    .map_err(|error| override_error("--try", &text, &error))?;
    let report = run_experiment(&tuning, &arguments.cache)?;
    print_report(&report, ReportFormat::Json.or_text_unless(arguments.json))
}

impl PrintableReport for TuningReport {
    fn text(&self) -> TextReport {
        let mut rows = vec![cells(["Setting", RATIO_HEADING, "Decision"])];
        rows.extend(self.attempts.iter().map(|attempt| {
            let decision = if attempt.is_kept { "kept" } else { "discarded" };
            cells([&attempt.line, &format_ratio(&attempt.ratio), decision])
        }));
        let conclusion = match self.best_overrides() {
            Some(overrides) => format!("Best settings: {overrides}"),
            None => "No setting gave a significant improvement of 5% or more.".to_owned(),
        };
        let (name, _) = labels::metric_labels(self.metric);
        let runs = counted(self.samples[0].run_count(), "run");
        TextReport {
            title: format!("{name}, {runs} per setting"),
            rows,
            notes: vec![conclusion],
        }
    }

    fn records(&self) -> Vec<Value> {
        let tried = self.attempts.iter().map(|attempt| {
            let mut record = json!({ "settings": attempt.line, "kept": attempt.is_kept });
            insert_ratio(&mut record, Some(attempt.ratio));
            record
        });
        vec![json!({
            "tried": tried.collect::<Vec<Value>>(),
            "best": self.best_lines,
            "runs": self.samples[0].run_count(),
        })]
    }
}
