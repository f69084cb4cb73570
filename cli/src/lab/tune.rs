//! The `raftworks tune` command. It simulates a scenario with different settings, such as heartbeat
//! intervals, to find those that give the best value of a metric, such as failover time.

use std::path::PathBuf;

use clap::Args;
use raftworks_labs::experiment::labels;
use raftworks_labs::experiment::statistics::MIN_RUNS;
use raftworks_labs::experiment::variant::SweepParameter;
use raftworks_labs::performance::tuning::{Tuning, TuningOutcome, TuningReport};
use serde_json::{Value, json};

use super::bench::{override_error, parse_sweep, reject_seed, warn_about_shadowing};
use super::experiment_output::{
    PrintableReport, RATIO_HEADING, ReportFormat, TextReport, format_ratio, insert_ratio,
    nothing_measured, print_report,
};
use super::experiment_runner::{CacheArgument, MetricArgument, run_experiment};
use super::table::cells;
use crate::check::counted;
use crate::fuzz::seeds::{SeedRange, parse_seeds};
use crate::input;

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
    let (scenario, text) = input::scenario_with_text(&arguments.file)?;
    reject_seed(
        "--try",
        arguments.parameters.iter().flat_map(SweepParameter::lines),
    )?;
    warn_about_shadowing(
        &scenario,
        arguments.parameters.iter().flat_map(SweepParameter::lines),
    );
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
        let mut rows = vec![cells([
            "Setting",
            RATIO_HEADING,
            "Compared with",
            "Decision",
        ])];
        rows.extend(self.attempts.iter().map(|attempt| {
            let decision = match (attempt.is_kept, attempt.loses_progress) {
                (true, _) => "kept",
                (false, true) => raftworks_labs::t!("performance-loses-progress"),
                (false, false) => "discarded",
            };
            let reference = match &attempt.compared_with[..] {
                [] => "baseline".to_owned(),
                lines => lines.join("; "),
            };
            let change = attempt.ratio.as_ref().map(format_ratio);
            let change = change.as_deref().unwrap_or("conflicts with kept settings");
            cells([&attempt.line, change, &reference, decision])
        }));
        let notes = match &self.outcome {
            TuningOutcome::Better { lines, ratio } => vec![
                format!("Best settings: {}", lines.join("; ")),
                format!(
                    "Change from the baseline on fresh seeds: {}",
                    format_ratio(ratio)
                ),
            ],
            TuningOutcome::NotConfirmed => {
                vec!["The improvement did not recur on fresh seeds. Keep the baseline.".to_owned()]
            }
            TuningOutcome::NothingBetter if self.attempts.iter().any(|it| it.loses_progress) => {
                vec!["No usable setting gave a significant improvement of 5% or more.".to_owned()]
            }
            TuningOutcome::NothingBetter => {
                vec!["No setting gave a significant improvement of 5% or more.".to_owned()]
            }
            TuningOutcome::TooFewRuns | TuningOutcome::NotMeasured(_) => Vec::new(),
        };
        let (name, _) = labels::metric_labels(self.metric);
        let runs = counted(self.samples[0].run_count(), "run");
        TextReport {
            title: format!("{name}, {runs} per setting"),
            rows,
            notes,
        }
    }

    fn verdict(&self) -> Option<(bool, String)> {
        match self.outcome {
            TuningOutcome::NotMeasured(reason) => Some(nothing_measured(reason)),
            TuningOutcome::TooFewRuns => Some((
                false,
                format!("a comparison needs at least {MIN_RUNS} runs with measurements"),
            )),
            _ => None,
        }
    }

    fn records(&self) -> Vec<Value> {
        let tried = self.attempts.iter().map(|attempt| {
            let mut record = json!({
                "settings": attempt.line,
                "compared_with": attempt.compared_with,
                "loses_progress": attempt.loses_progress,
                "kept": attempt.is_kept,
            });
            insert_ratio(&mut record, attempt.ratio);
            record
        });
        let (best, ratio) = match &self.outcome {
            TuningOutcome::Better { lines, ratio } => (&lines[..], Some(*ratio)),
            _ => (&[][..], None),
        };
        let mut record = json!({
            "tried": tried.collect::<Vec<Value>>(),
            "best": best,
            "runs": self.samples[0].run_count(),
        });
        insert_ratio(&mut record, ratio);
        vec![record]
    }
}
