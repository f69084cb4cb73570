//! The performance lab, a playground page that simulates the user's scenario with many seeds to
//! measure the cluster's performance, such as its latency and throughput.
//!
//! Depending on its parameters, it runs a [`benchmark`] or a [`load_test`]. `raftworks bench` runs
//! the same experiments.

pub mod benchmark;
pub mod labels;
pub mod load_test;
mod parameters;

use std::ops::Range;
use std::sync::Arc;

use benchmark::{Benchmark, BenchmarkReport, BottleneckScope};
use load_test::{LoadReport, LoadTest, MIN_RATE};
pub use parameters::{PerformanceGoal, PerformanceParameters};
use raftworks_scenario::replay::export;
use raftworks_scenario::{Run, Scenario};
use raftworks_view::describe;
use raftworks_view::markup::escape;

use crate::experiment::charts::{Chart, ChartSize};
use crate::experiment::csv::CsvWriter;
use crate::experiment::metric::Metric;
use crate::experiment::no_measurement::has_faults;
use crate::experiment::statistics::Sample;
use crate::experiment::variant::{OverrideError, ScenarioVariant, SweepParameter, sets_seed};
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
    /// The user's scenario, including their actions.
    text: String,
    /// A description of the lines that were added to make the scenario measurable.
    additions: String,
    /// The experiment to run, or an error message.
    plan: Result<PerformancePlan, String>,
}

#[derive(Clone, PartialEq, Debug)]
enum PerformancePlan {
    Benchmark(Benchmark),
    Load(LoadTest),
}

/// The report of the experiment that the performance lab ran.
#[derive(Clone, PartialEq, Debug)]
pub enum PerformanceReport {
    /// The results of a [`Benchmark`].
    Benchmark(BenchmarkReport),
    /// The results of a [`LoadTest`].
    Load(LoadReport),
}

impl PerformanceLab {
    /// Returns the reason why nothing is measured, if the parameters are invalid.
    pub fn error(&self) -> Option<&str> {
        self.plan.as_ref().err().map(String::as_str)
    }

    /// Returns the scenario that the summary of `report` describes, if there is one.
    pub fn summarized_scenario(&self, report: &PerformanceReport) -> Option<Arc<Scenario>> {
        match (self.plan.as_ref().ok()?, report) {
            (_, PerformanceReport::Benchmark(report)) => {
                let variant = report.benchmark.variants.get(report.summarized_index())?;
                Some(Arc::clone(&variant.scenario))
            }
            (PerformancePlan::Load(test), PerformanceReport::Load(report)) => {
                Some(test.scenario_at(report.max_sustained_rate().unwrap_or(MIN_RATE)))
            }
            (PerformancePlan::Benchmark(_), PerformanceReport::Load(_)) => None,
        }
    }
}

impl Experiment for PerformanceLab {
    type Report = PerformanceReport;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<PerformanceReport> {
        match self.plan.as_ref().ok()? {
            PerformancePlan::Benchmark(plan) => {
                plan.evaluate(trials).map(PerformanceReport::Benchmark)
            }
            PerformancePlan::Load(plan) => plan.evaluate(trials).map(PerformanceReport::Load),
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
            plan: plan(&text, parameters),
            text,
            additions,
        }
    }

    fn summary(&self, report: Option<&PerformanceReport>) -> LabSummary {
        let mut summary = match report {
            Some(PerformanceReport::Benchmark(report)) => report.summary(),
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
            // A load test does not know in advance how many runs it needs.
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
        let overrides = &self.parameters.overrides;
        let (seeds, options) = match &self.plan {
            Err(_) => return String::new(),
            Ok(PerformancePlan::Load(test)) => (&test.seeds, String::new()),
            Ok(PerformancePlan::Benchmark(benchmark)) if benchmark.is_comparison() => {
                (&benchmark.seeds, option("compare", overrides))
            }
            Ok(PerformancePlan::Benchmark(benchmark)) => {
                let sweep = self
                    .parameters
                    .lines()
                    .next()
                    .map(|line| option("sweep", line));
                (&benchmark.seeds, sweep.unwrap_or_default())
            }
        };
        format!("raftworks bench {file} --metric {metric} --seeds {seeds:?}{options}")
    }

    fn scenario_text(&self) -> Option<&str> {
        Some(&self.text)
    }
}

impl PerformanceReport {
    fn inner(&self) -> &dyn ExperimentReport {
        match self {
            PerformanceReport::Benchmark(report) => report,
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
    let describe = |error: OverrideError| {
        format!(
            "{}: {}",
            error.overrides,
            describe::parse_problem(&error.error)
        )
    };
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
    let swept = sweep_parameter(parameters)?;
    let variants = match &swept {
        Some(parameter) => parameter.variants(text).map_err(describe)?,
        None if parameters.overrides.trim().is_empty() => vec![variant("")?],
        None => vec![variant("")?, variant(&parameters.overrides)?],
    };
    let bottlenecks = if swept.is_none() {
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

/// Returns the setting to sweep, if the overrides have a list of values.
fn sweep_parameter(parameters: &PerformanceParameters) -> Result<Option<SweepParameter>, String> {
    let Some(swept) = parameters.lines().find_map(SweepParameter::parse) else {
        return Ok(None);
    };
    if parameters.lines().count() > 1 {
        return Err(t!("performance-list-is-not-alone").to_owned());
    }
    let runs = swept.values.len() as u64 * SEEDS.end;
    if runs > MAX_RUNS {
        return Err(t!("performance-too-many-runs", runs, limit = MAX_RUNS));
    }
    Ok(Some(swept))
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

#[cfg(test)]
mod tests;
