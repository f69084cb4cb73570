//! The performance lab, a playground page that simulates the user's scenario with many seeds to
//! measure the cluster's performance, such as its latency and throughput.
//!
//! Depending on its parameters, it runs one of three experiments, each of which is also a CLI
//! command: a [`benchmark`] (`bench`), a [`tuning`] search (`tune`) or a [`load_test`] test
//! (`load-test`).

pub mod benchmark;
pub mod labels;
pub mod load_test;
mod parameters;
pub mod tuning;

use std::ops::Range;

use benchmark::{Benchmark, BenchmarkReport, BottleneckScope};
use load_test::{LoadReport, LoadTest};
pub use parameters::{PerformanceGoal, PerformanceParameters};
use raftworks_sim::replay::export;
use raftworks_sim::{Run, Scenario};
use raftworks_view::markup::escape;
use raftworks_view::{describe, i18n};
use tuning::{Tuning, TuningReport};

use crate::experiment::charts::{Chart, ChartSize};
use crate::experiment::csv::CsvWriter;
use crate::experiment::metric::Metric;
use crate::experiment::no_measurement::has_faults;
use crate::experiment::statistics::{Sample, percent_change};
use crate::experiment::variant::{
    OverrideError, ScenarioVariant, SweepParameter, sets_seed, sweep,
};
use crate::experiment::{
    Experiment, ExperimentReport, LabStatus, LabSummary, MeasuringLab, TrialProgress, TrialSource,
};
use crate::t;

/// The seeds that each variant is run with.
const SEEDS: Range<u64> = 0..100;
/// The seeds of a load test, whose runs take much longer.
const LOAD_SEEDS: Range<u64> = 0..3;
/// The largest number of runs that is reasonable in a browser.
const MAX_RUNS: u64 = 10_000;

/// The experiment of the performance lab.
#[derive(Clone, PartialEq, Debug)]
pub struct PerformanceLab {
    /// The inputs that the user has set.
    pub parameters: PerformanceParameters,
    /// The inputs that start a search for better settings, if one can be started.
    pub tuned: Option<PerformanceParameters>,
    /// The user's scenario, including their actions.
    text: String,
    /// A description of the lines that were added to make the scenario measurable.
    additions: String,
    /// The experiment to run, or an error message in the current language.
    plan: Result<PerformancePlan, String>,
}

#[derive(Clone, PartialEq, Debug)]
enum PerformancePlan {
    Benchmark(Benchmark),
    Tuning(Tuning),
    Load(LoadTest),
}

/// The report of the experiment that the performance lab ran.
#[derive(Clone, PartialEq, Debug)]
pub enum PerformanceReport {
    /// The results of a [`Benchmark`].
    Benchmark(BenchmarkReport),
    /// The results of a [`Tuning`].
    Tuning(TuningReport),
    /// The results of a [`LoadTest`].
    Load(LoadReport),
}

impl PerformanceLab {
    /// Returns the reason why nothing is measured, if the parameters are invalid.
    pub fn error(&self) -> Option<&str> {
        self.plan.as_ref().err().map(String::as_str)
    }

    /// Returns the measured scenario with some settings overridden.
    pub fn scenario_with(&self, overrides: &str) -> Option<Scenario> {
        let variant = ScenarioVariant::new(&self.text, overrides).ok()?;
        Some(Scenario::clone(&variant.scenario))
    }
}

impl Experiment for PerformanceLab {
    type Report = PerformanceReport;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<PerformanceReport> {
        match self.plan.as_ref().ok()? {
            PerformancePlan::Benchmark(it) => it.evaluate(trials).map(PerformanceReport::Benchmark),
            PerformancePlan::Tuning(it) => it.evaluate(trials).map(PerformanceReport::Tuning),
            PerformancePlan::Load(it) => it.evaluate(trials).map(PerformanceReport::Load),
        }
    }
}

impl MeasuringLab for PerformanceLab {
    type Parameters = PerformanceParameters;

    const FILE_STEM: &str = "performance";

    fn new(parameters: &PerformanceParameters, run: &Run) -> PerformanceLab {
        let (text, additions) = measurable_scenario(run, parameters.goal);
        PerformanceLab {
            parameters: parameters.clone(),
            tuned: parameters.tuned(&run.scenario().cluster),
            plan: plan(&text, parameters),
            text,
            additions,
        }
    }

    fn summary(&self, report: Option<&PerformanceReport>) -> LabSummary {
        let mut summary = match report {
            Some(PerformanceReport::Benchmark(report)) => report.summary(),
            Some(PerformanceReport::Tuning(report)) => report.summary(),
            Some(PerformanceReport::Load(report)) => report.summary(),
            None => LabSummary {
                headline: t!("performance-title").to_owned(),
                details: match self.parameters.goal {
                    PerformanceGoal::MaxLoad => t!("performance-load-method").to_owned(),
                    PerformanceGoal::Metric(_) => t!("performance-method").to_owned(),
                },
            },
        };
        summary.details = [&summary.details, " ", &self.additions].concat();
        summary
    }

    fn status(&self, report: Option<&PerformanceReport>, progress: TrialProgress) -> LabStatus {
        let is_finished = progress.remaining() == 0;
        let text = match &self.plan {
            Ok(PerformancePlan::Benchmark(benchmark)) => {
                let total = benchmark.variants.len() as u64 * SEEDS.end;
                // The runs that remain once there is a report only look for the bottleneck.
                let remaining = report.map_or(progress.remaining(), |_| 0);
                t!(
                    "performance-runs",
                    total = total.saturating_sub(remaining),
                    other_total = total
                )
            }
            // A search does not know in advance how many runs it needs.
            _ if !is_finished => t!("performance-measuring").to_owned(),
            _ => String::new(),
        };
        LabStatus { text, is_finished }
    }

    fn command(&self) -> String {
        let (file, metric) = (
            format!("{}.raft", Self::FILE_STEM),
            self.parameters.goal.name(),
        );
        // A link can set the overrides, and the command is meant to be pasted into a terminal.
        let option = |name: &str, value: &str| {
            format!(" --{name} {}", escape::shell(&escape::terminal(value)))
        };
        let option_per_line = |name| {
            self.parameters
                .lines()
                .map(|line| option(name, line))
                .collect()
        };
        let (command, options): (&str, String) = match &self.plan {
            Err(_) => return String::new(),
            Ok(PerformancePlan::Load(_)) => {
                return format!("raftworks load-test {file} --seeds {LOAD_SEEDS:?}");
            }
            Ok(PerformancePlan::Tuning(_)) => ("tune", option_per_line("try")),
            Ok(PerformancePlan::Benchmark(it)) if it.is_comparison() => {
                ("bench", option("compare", &self.parameters.overrides))
            }
            Ok(PerformancePlan::Benchmark(_)) => ("bench", option_per_line("sweep")),
        };
        format!("raftworks {command} {file} --metric {metric} --seeds {SEEDS:?}{options}")
    }

    fn scenario_text(&self) -> Option<&str> {
        Some(&self.text)
    }
}

impl PerformanceReport {
    fn inner(&self) -> &dyn ExperimentReport {
        match self {
            PerformanceReport::Benchmark(report) => report,
            PerformanceReport::Tuning(report) => report,
            PerformanceReport::Load(report) => report,
        }
    }
}

impl ExperimentReport for PerformanceReport {
    fn chart(&self, size: ChartSize) -> Option<Chart> {
        self.inner().chart(size)
    }

    fn reading(&self) -> Option<String> {
        self.inner().reading()
    }

    fn to_csv(&self) -> String {
        self.inner().to_csv()
    }
}

/// Returns the text of the user's run, with a client or a crash added if the metric needs one,
/// and a description of the additions.
fn measurable_scenario(run: &Run, goal: PerformanceGoal) -> (String, String) {
    let mut scenario = export::with_actions(run);
    // Expectations hold for the user's seed and settings only.
    scenario.expectations.clear();
    scenario.translations.clear();
    let (line, description) = match goal {
        PerformanceGoal::Metric(metric)
            if metric.needs_requests() && scenario.cluster.clients.is_empty() =>
        {
            ("client pause 20ms\n", t!("performance-adds-client"))
        }
        PerformanceGoal::Metric(Metric::Failover) if !has_faults(&scenario) => (
            "when leader after 1s crash leader\n",
            t!("performance-adds-crash"),
        ),
        _ => ("", ""),
    };
    (scenario.to_string() + line, description.to_owned())
}

/// Chooses and validates the experiment that the parameters describe.
fn plan(text: &str, parameters: &PerformanceParameters) -> Result<PerformancePlan, String> {
    let describe =
        |it: OverrideError| format!("{}: {}", it.overrides, describe::parse_problem(&it.error));
    let variant = |overrides: &str| ScenarioVariant::new(text, overrides).map_err(describe);
    let PerformanceGoal::Metric(metric) = parameters.goal else {
        return Ok(PerformancePlan::Load(LoadTest {
            scenario: variant("")?.scenario,
            seeds: LOAD_SEEDS,
            finds_bottleneck: true,
        }));
    };
    if parameters.lines().any(sets_seed) {
        return Err(t!("performance-seed-has-no-effect").to_owned());
    }
    let swept = sweep_parameters(parameters)?;
    if parameters.tunes {
        let tuning = Tuning::new(text, metric, swept, SEEDS);
        return tuning.map(PerformancePlan::Tuning).map_err(describe);
    }
    let variants = match swept.len() {
        0 if parameters.overrides.trim().is_empty() => vec![variant("")?],
        0 => vec![variant("")?, variant(&parameters.overrides)?],
        1 | 2 => sweep(text, &swept).map_err(describe)?,
        _ => return Err(t!("performance-too-many-lists").to_owned()),
    };
    let bottlenecks = if swept.is_empty() {
        BottleneckScope::Last
    } else {
        BottleneckScope::None
    };
    Ok(PerformancePlan::Benchmark(Benchmark {
        metric,
        variants,
        swept,
        seeds: SEEDS,
        bottlenecks,
    }))
}

/// Parses the overrides as lists of values. Either all lines have a list, or none has.
fn sweep_parameters(parameters: &PerformanceParameters) -> Result<Vec<SweepParameter>, String> {
    let swept: Vec<SweepParameter> = parameters
        .lines()
        .filter_map(SweepParameter::parse)
        .collect();
    if swept.len() < parameters.lines().count() && (parameters.tunes || !swept.is_empty()) {
        return Err(t!("performance-no-list").to_owned());
    }
    let counts = swept.iter().map(|parameter| parameter.values.len() as u64);
    let variants = if parameters.tunes {
        counts.sum()
    } else {
        counts.fold(1, u64::saturating_mul)
    };
    let runs = variants.saturating_mul(SEEDS.end);
    if runs > MAX_RUNS {
        return Err(t!("performance-too-many-runs", runs, limit = MAX_RUNS));
    }
    Ok(swept)
}

/// Writes a row of statistics for each sample. `ci_low` and `ci_high` bound the 95% confidence interval
/// of the metric's main statistic.
fn samples_to_csv<'a>(
    metric: Metric,
    rows: impl IntoIterator<Item = (String, &'a Sample)>,
) -> String {
    let mut csv = CsvWriter::with_header([
        "settings", "mean", "p50", "p90", "p99", "max", "ci_low", "ci_high",
    ]);
    for (name, sample) in rows {
        let [p50, p90, p99, max] = [0.5, 0.9, 0.99, 1.0].map(|fraction| sample.quantile(fraction));
        let (low, high) = sample.confidence_interval(metric.statistic());
        csv.labeled_row(&name, [sample.mean(), p50, p90, p99, max, low, high]);
    }
    csv.finish()
}

/// Formats a ratio as an unsigned change in whole percent.
fn format_change(ratio: f64) -> String {
    i18n::decimal(percent_change(ratio), 0)
}

#[cfg(test)]
mod tests;
