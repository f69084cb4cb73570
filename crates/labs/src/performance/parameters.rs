//! Defines what the user can choose in the performance lab, such as the metric to measure and the
//! settings to compare. These choices are stored as URL parameters.

use raftworks_scenario::ScenarioWorld;
use raftworks_view::app::share_link;
use raftworks_view::app::share_link::{ExpectedValue, LinkError, Pairs};
use raftworks_view::app::state::Tab;

use crate::experiment::metric::Metric;
use crate::parameters::{LabParameters, parse_parameter};
use crate::{experiment, t};

/// The URL parameter for the goal.
const METRIC_PARAM: &str = "metric";
/// The URL parameter for overrides that are compared or swept.
const OVERRIDES_PARAM: &str = "compare";

/// The quantity that the performance lab measures.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PerformanceGoal {
    /// The distribution of a metric.
    Metric(Metric),
    /// The highest request rate that the cluster sustains.
    MaxLoad,
}

impl PerformanceGoal {
    /// Returns all goals, in the order of the form.
    pub fn all() -> impl Iterator<Item = PerformanceGoal> {
        let metrics = Metric::ALL.into_iter().map(PerformanceGoal::Metric);
        metrics.chain([PerformanceGoal::MaxLoad])
    }

    /// Returns the goal's name in URLs and on the command line.
    pub fn name(self) -> &'static str {
        match self {
            PerformanceGoal::Metric(metric) => metric.name(),
            PerformanceGoal::MaxLoad => "load",
        }
    }

    /// Returns the goal's label.
    pub fn label(self) -> &'static str {
        match self {
            PerformanceGoal::Metric(metric) => experiment::labels::metric_labels(metric).0,
            PerformanceGoal::MaxLoad => t!("performance-load"),
        }
    }
}

/// The inputs of the performance lab.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PerformanceParameters {
    /// The quantity to measure.
    pub goal: PerformanceGoal,
    /// Either one scenario line with a list of values to sweep, or lines separated by semicolons to
    /// compare with the scenario's own settings.
    pub overrides: String,
}

impl PerformanceParameters {
    /// Returns the non-empty lines of the overrides.
    pub(super) fn lines(&self) -> impl Iterator<Item = &str> {
        self.overrides
            .split(';')
            .map(str::trim)
            .filter(|line| !line.is_empty())
    }
}

impl Default for PerformanceParameters {
    fn default() -> PerformanceParameters {
        PerformanceParameters {
            goal: PerformanceGoal::Metric(Metric::Latency),
            overrides: String::new(),
        }
    }
}

impl LabParameters for PerformanceParameters {
    const TAB: Tab = Tab::Lab("performance");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        let mut query = vec![(METRIC_PARAM, self.goal.name().to_owned())];
        if !self.overrides.is_empty() {
            query.push((OVERRIDES_PARAM, self.overrides.clone()));
        }
        query
    }

    fn from_query(query: &Pairs, _: &ScenarioWorld) -> Result<Option<Self>, LinkError> {
        let goal = parse_parameter(query, METRIC_PARAM, |name| {
            let goal = PerformanceGoal::all().find(|goal| goal.name() == name);
            goal.ok_or((
                name,
                ExpectedValue::OneOf("latency, failover, load, \u{2026}"),
            ))
        })?;
        Ok(Some(PerformanceParameters {
            goal: goal.unwrap_or(PerformanceParameters::default().goal),
            overrides: share_link::value(query, OVERRIDES_PARAM)
                .unwrap_or_default()
                .to_owned(),
        }))
    }
}
