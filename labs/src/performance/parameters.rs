//! Defines what the user can choose in the performance lab, such as the metric to measure and the
//! settings to compare. These choices are stored as URL parameters.

use raftworks_sim::scenario::DisplayMicros;
use raftworks_sim::{ClusterSettings, DelayDistribution, World};
use raftworks_view::app::share_link;
use raftworks_view::app::share_link::{ExpectedValue, LinkError, Pairs};
use raftworks_view::app::state::Tab;
use raftworks_view::i18n;

use crate::experiment::metric::Metric;
use crate::parameters::{LabParameters, parse_parameter};
use crate::{experiment, t};

/// The URL parameter for the goal.
const METRIC_PARAM: &str = "metric";
/// The URL parameter for overrides that are compared or swept.
const OVERRIDES_PARAM: &str = "compare";
/// The URL parameter for overrides that are tuned.
const TUNE_PARAM: &str = "tune";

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

    /// Returns the goal's name in URLs.
    pub fn name(self) -> &'static str {
        match self {
            PerformanceGoal::Metric(metric) => metric.name(),
            PerformanceGoal::MaxLoad => "load",
        }
    }

    /// Returns the goal's label in the current language.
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
    /// Scenario lines separated by semicolons. Lines with lists of values are swept, and others
    /// are compared with the scenario's own settings.
    pub overrides: String,
    /// Whether to search the lists for the best values instead of sweeping them.
    pub tunes: bool,
}

impl PerformanceParameters {
    /// Returns the parameters that tune the listed settings, or else the timers of `cluster`.
    /// Returns `None` if the lab is already tuning, or if the goal cannot be tuned.
    pub(super) fn tuned(&self, cluster: &ClusterSettings) -> Option<PerformanceParameters> {
        let overrides = if self.overrides.contains(',') {
            self.overrides.clone()
        } else {
            timers_to_tune(cluster)
        };
        (self.goal != PerformanceGoal::MaxLoad && !self.tunes).then_some(PerformanceParameters {
            goal: self.goal,
            overrides,
            tunes: true,
        })
    }

    /// Returns the non-empty lines of the overrides.
    pub(super) fn lines(&self) -> impl Iterator<Item = &str> {
        self.overrides
            .split(';')
            .map(str::trim)
            .filter(|line| !line.is_empty())
    }
}

/// Lists valid election timeouts and heartbeat intervals around those of a cluster.
fn timers_to_tune(cluster: &ClusterSettings) -> String {
    let (timeout, heartbeat_us) = (cluster.election_timeout, cluster.heartbeat_us);
    let scaled = |thirds: u64| {
        DelayDistribution::between(timeout.min_us * thirds / 3, timeout.max_us * thirds / 3)
    };
    let timeouts = [2, 3, 6].map(scaled).into_iter();
    let timeouts = timeouts.filter(|it| it.min_us > heartbeat_us);
    let heartbeats = [(heartbeat_us * 2 / 5).max(1), heartbeat_us].map(DisplayMicros);
    format!(
        "election-timeout {}; heartbeat {}",
        i18n::join(timeouts, ","),
        i18n::join(heartbeats, ",")
    )
}

impl Default for PerformanceParameters {
    fn default() -> PerformanceParameters {
        PerformanceParameters {
            goal: PerformanceGoal::Metric(Metric::Latency),
            overrides: String::new(),
            tunes: false,
        }
    }
}

impl LabParameters for PerformanceParameters {
    const TAB: Tab = Tab::Lab("performance");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        let mut query = vec![(METRIC_PARAM, self.goal.name().to_owned())];
        if !self.overrides.is_empty() {
            query.push((
                if self.tunes {
                    TUNE_PARAM
                } else {
                    OVERRIDES_PARAM
                },
                self.overrides.clone(),
            ));
        }
        query
    }

    fn from_query(query: &Pairs, _: &World) -> Result<Option<Self>, LinkError> {
        let goal = parse_parameter(query, METRIC_PARAM, |name| {
            let goal = PerformanceGoal::all().find(|goal| goal.name() == name);
            goal.ok_or((
                name,
                ExpectedValue::OneOf("latency, failover, load, \u{2026}"),
            ))
        })?;
        let tuned = share_link::value(query, TUNE_PARAM);
        Ok(Some(PerformanceParameters {
            goal: goal.unwrap_or(PerformanceParameters::default().goal),
            overrides: tuned
                .or(share_link::value(query, OVERRIDES_PARAM))
                .unwrap_or_default()
                .to_owned(),
            tunes: tuned.is_some(),
        }))
    }
}
