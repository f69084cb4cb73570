//! The result at one request rate, without the figures that would measure the test itself.
//!
//! If a state machine applies 50 entries per second and 1,000 requests arrive, each waits longer
//! than the one before. Their median is about half of the run's length, whatever that is.

use raftworks_scenario::Scenario;
use raftworks_sim::rng::MILLION;
use raftworks_sim::{Action, ServerOverride, Setting};

use crate::experiment::Trial;
use crate::experiment::charts::{PointFlag, SweepPoint};
use crate::experiment::labels::number;
use crate::experiment::metric::Metric;
use crate::experiment::skipped::{MAX_OUTSTANDING, SkippedRequests};
use crate::experiment::statistics::Sample;
use crate::t;

/// The share of the offered requests that must succeed for a cluster to keep up.
const MIN_SUCCESS_SHARE: f64 = 0.9;

/// The results at one request rate.
#[derive(Clone, PartialEq, Debug)]
pub struct LoadLevel {
    /// The offered requests per second.
    pub rate: u64,
    /// The completed requests per second, or NaN if that is withheld.
    pub throughput: f64,
    /// The latency of each request.
    pub latency_ms: Sample,
    /// The requests that the client skipped.
    pub skipped: SkippedRequests,
    /// Whether nearly all requests were sent and succeeded, and not much more slowly than at the
    /// lowest rate. A short run can pass this test at a rate slightly above the cluster's capacity.
    pub is_below_knee: bool,
    pub(super) overload: Option<Overload>,
    /// The completed requests per second, even if they are withheld.
    completed: f64,
}

/// The reason why a load was not served.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum Overload {
    /// Writes arrive at least as fast as the state machine can apply them.
    StateMachine { entries_per_second: f64 },
    /// The client skipped more than 1% of its requests.
    Client,
    /// The requests were sent, but too few completed.
    Backlog,
}

impl LoadLevel {
    /// Sums up the `trials` of `scenario`, whose only client sends `rate` requests per second. The
    /// level is not yet below the knee.
    pub(super) fn new(scenario: &Scenario, rate: u64, trials: &[Trial]) -> LoadLevel {
        let skipped = Trial::skipped_in(trials);
        let mut latency_ms = Metric::Latency.sample(trials);
        let mut completed = throughput(trials);

        // The capacity is calculated, because a short run would not reveal a load just above it.
        let read_share = f64::from(scenario.cluster.clients[0].reads_ppm) / f64::from(MILLION);
        let reads_per_second = rate as f64 * read_share;
        let mut overload = None;
        if let Some(entries_per_second) = apply_capacity(scenario)
            && rate as f64 - reads_per_second >= entries_per_second
        {
            overload = Some(Overload::StateMachine { entries_per_second });
            latency_ms = latency_ms.withhold_all();
            // A run can have a response at both of its ends, which is one too many for a rate.
            completed = completed.min(entries_per_second + reads_per_second);
        }

        let mut throughput = completed;
        if !skipped.offered_the_load() {
            overload.get_or_insert(Overload::Client);
            throughput = f64::NAN;
        }

        LoadLevel {
            rate,
            throughput,
            latency_ms,
            skipped,
            is_below_knee: false,
            overload,
            completed,
        }
    }

    /// Adapts the level to a scenario without faults. There, only a backlog keeps requests from
    /// being sent or completed, so a load that was not served has no latency.
    pub(super) fn without_faults(mut self) -> LoadLevel {
        if !self.keeps_up() {
            self.overload.get_or_insert(Overload::Backlog);
            self.latency_ms = self.latency_ms.withhold_all();
        }

        // Skipped requests do not matter if the others kept the state machine busy.
        if let Some(Overload::StateMachine { entries_per_second }) = self.overload
            && self.completed >= MIN_SUCCESS_SHARE * entries_per_second
        {
            self.throughput = self.completed;
        }
        self
    }

    /// Returns whether the load was offered, and nearly all of it completed.
    pub(super) fn keeps_up(&self) -> bool {
        self.overload.is_none() && self.completed >= MIN_SUCCESS_SHARE * self.rate as f64
    }

    /// Quotes the measurements, or says why the load was not served.
    pub(super) fn describe(&self) -> String {
        let rate = self.rate;
        let completed = number(self.completed);
        match self.overload {
            Some(Overload::StateMachine { entries_per_second }) => {
                let capacity = number(entries_per_second);
                t!("performance-saturated", rate, capacity)
            }
            Some(Overload::Client) => t!("performance-client-limit", rate, limit = MAX_OUTSTANDING),
            Some(Overload::Backlog) => t!("performance-overloaded", rate, completed),
            None => {
                let median = number(self.latency_ms.quantile(0.5));
                t!("load-level", rate, completed, median)
            }
        }
    }

    /// Says why figures are withheld, if any are.
    pub fn describe_withheld(&self) -> Option<String> {
        let skipped = self.skipped;
        match self.overload {
            Some(Overload::StateMachine { .. } | Overload::Backlog) => {
                let mut sentences = vec![t!("load-withheld-latency").to_owned()];
                sentences.extend(skipped.describe_throughput());
                Some(sentences.join(" "))
            }
            Some(Overload::Client) => {
                let latency = skipped.describe_latency()?;
                Some(t!("load-withheld-both", latency))
            }
            None => skipped.describe_latency(),
        }
    }

    /// Returns the level's point in a chart.
    pub(super) fn point(&self, label: String, x: f64) -> SweepPoint {
        let flag = self.overload.map(|overload| match overload {
            Overload::StateMachine { .. } | Overload::Backlog => PointFlag::Saturated,
            Overload::Client => PointFlag::NotOffered,
        });
        SweepPoint {
            flag,
            ..SweepPoint::new(label, x, Metric::Latency, &self.latency_ms)
        }
    }
}

/// Returns the entries per second that the leader can apply, if that is limited and the same for
/// every server at all times.
fn apply_capacity(scenario: &Scenario) -> Option<f64> {
    let options = &scenario.cluster.options;
    let mut overrides = options.overrides.iter();
    let differs = overrides.any(|(_, setting)| matches!(setting, ServerOverride::Apply(_)));
    let changes = scenario.steps.iter().any(|step| {
        matches!(
            step.directive.action(),
            Some(Action::Switch(
                Setting::Apply(_) | Setting::Override(_, ServerOverride::Apply(_))
            ))
        )
    });

    let apply_us = options.apply_latency.apply_us;
    if differs || changes || apply_us == 0 {
        return None;
    }
    Some(1e6 / apply_us as f64)
}

/// Returns the completed requests per second in trials that measured latency.
fn throughput(trials: &[Trial]) -> f64 {
    let latency_ms = Sample::of(trials);
    let completed = latency_ms.finite_count();
    if completed == 0 {
        return 0.0;
    }

    // No response can arrive until one latency after the client has started.
    let fastest_s = latency_ms.quantile(0.0) / 1e3;
    let seconds: f64 = trials
        .iter()
        .map(|trial| (trial.seconds - fastest_s).max(0.0))
        .sum();
    if seconds > 0.0 {
        completed as f64 / seconds
    } else {
        0.0
    }
}
