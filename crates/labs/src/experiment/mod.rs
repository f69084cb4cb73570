//! Experiments: running a scenario with many seeds, and summarizing the measurements.
//!
//! - A *trial* is one run with one seed, and a [`Probe`] selects the measurement to take.
//! - A [`Series`] is the trials of one scenario for a range of seeds.
//! - An [`Experiment`] requests series from a [`TrialSource`], and turns their results into a
//!   report.
//! - A [`MeasuringLab`] is an experiment that has a page in the playground.
//!
//! Experiments do not run trials themselves. The playground's [`Runner`] hands them to Web Workers
//! and the CLI runs them on threads, both through a [`TrialCache`]. Trials are deterministic, so
//! the report does not depend on where or in which order they ran.

mod cache;
pub mod charts;
pub mod critical_path;
pub mod csv;
pub mod idle_cluster;
pub mod labels;
pub mod metric;
pub mod no_measurement;
pub mod outage;
pub mod reading;
mod runner;
mod series;
pub mod statistics;
pub mod variant;

pub use cache::{TrialCache, TrialProgress};
use charts::{Chart, ChartSize};
use raftworks_scenario::Run;
pub use runner::{Evaluation, Runner};
pub use series::{BatchResults, Probe, Series, SeriesResults, TrialBatch};

use crate::parameters::LabParameters;

/// A computation over the results of simulated runs.
///
/// [`evaluate`](Experiment::evaluate) may find that results are missing. It then returns what it
/// can, and is called again when more are known. An adaptive search is therefore plain sequential
/// code that returns early, and gets one step further each time.
///
/// # Example
///
/// ```
/// use std::sync::Arc;
///
/// use raftworks_labs::experiment::metric::Metric;
/// use raftworks_labs::experiment::{Experiment, Probe, Runner, Series, TrialSource};
/// use raftworks_scenario::Scenario;
///
/// /// Measures the median failover time of a scenario, in milliseconds.
/// struct MedianFailover(Arc<Scenario>);
///
/// impl Experiment for MedianFailover {
///     type Report = f64;
///
///     fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<f64> {
///         let sample = trials.sample(Series {
///             scenario: Arc::clone(&self.0),
///             probe: Probe::Metric(Metric::Failover),
///             seeds: 0..20,
///         })?;
///         Some(sample.quantile(0.5))
///     }
/// }
///
/// let scenario = Scenario::parse("servers 3\nuntil 3s\nwhen leader after 1s crash leader\n")?;
/// let mut runner = Runner::new(MedianFailover(Arc::new(scenario)).into());
/// let median_ms = runner.run_to_completion().report.unwrap();
/// assert!((100.0..400.0).contains(&median_ms));
/// # Ok::<(), raftworks_scenario::ParseError>(())
/// ```
pub trait Experiment {
    /// The result of the experiment.
    type Report;

    /// Whether to re-evaluate as individual trials finish, rather than only when a series is
    /// complete.
    const USES_PARTIAL_SERIES: bool = false;

    /// Requests the required series and builds a report from their results. Returns `None` if there
    /// is nothing to report yet.
    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<Self::Report>;
}

/// A provider of trial results.
pub trait TrialSource {
    /// Returns the results of each series, in order. A source that does not block returns the
    /// results that it has, and schedules the other trials.
    fn results(&mut self, series: &[Series]) -> Vec<SeriesResults>;

    /// Returns the values of one series, or `None` until all of its trials have finished.
    fn sample(&mut self, series: Series) -> Option<statistics::Sample> {
        self.results(&[series]).first()?.complete_sample()
    }
}

/// A report that can be drawn and exported.
pub trait ExperimentReport {
    /// Draws the results, or returns `None` if there are too few.
    fn chart(&self, size: ChartSize) -> Option<Chart>;

    /// Says in one sentence what the chart shows, or returns `None` if it shows nothing.
    fn reading(&self) -> Option<String>;

    /// Formats the results as CSV.
    fn to_csv(&self) -> String;

    /// Returns whether the report has no data yet. The playground then keeps showing the previous
    /// one, which avoids flicker while a slider is dragged.
    fn is_empty(&self) -> bool {
        false
    }
}

/// An experiment with a page in the playground.
pub trait MeasuringLab: Experiment<Report: ExperimentReport> + PartialEq + 'static {
    /// The inputs that the user can set.
    type Parameters: LabParameters;

    /// The name of exported files, without an extension.
    const FILE_STEM: &str;

    /// Sets up the experiment for these parameters and the cluster of `run`.
    fn new(parameters: &Self::Parameters, run: &Run) -> Self;

    /// Describes the results, or the experiment while there are none.
    fn summary(&self, report: Option<&Self::Report>) -> LabSummary;

    /// Describes the progress. Unlike the summary, this is called on every render.
    fn status(&self, report: Option<&Self::Report>, progress: TrialProgress) -> LabStatus;

    /// Returns the CLI command that repeats the experiment.
    fn command(&self) -> String;

    /// Returns the text of the scenario file that the command reads, if there is one.
    fn scenario_text(&self) -> Option<&str> {
        None
    }
}

/// The caption of a measuring lab.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LabSummary {
    /// The main result, in one sentence.
    pub headline: String,
    /// The explanation below the headline.
    pub details: String,
}

/// The progress line of a measuring lab.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LabStatus {
    /// A text such as "40 of 100 runs".
    pub text: String,
    /// Whether the summary is final.
    pub is_finished: bool,
}

/// Runs an experiment on this thread and returns its report.
#[cfg(test)]
pub(crate) fn report_of<E: Experiment>(experiment: impl Into<std::rc::Rc<E>>) -> Option<E::Report> {
    let evaluation = Runner::new(experiment.into()).run_to_completion();
    std::rc::Rc::into_inner(evaluation)?.report
}
