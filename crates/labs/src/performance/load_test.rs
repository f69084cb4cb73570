//! Measures latency at a fixed series of request rates, which shows where a cluster saturates.
//!
//! The *knee* is the load beyond which latency rises sharply, or throughput stops following it.

use std::ops::Range;
use std::sync::Arc;

use raftworks_scenario::Scenario;
use raftworks_sim::DelayDistribution;

use super::load_level::{LoadLevel, Overload};
use crate::experiment::charts::{AxisUnit, Chart, ChartSize, SweepPoint, sweep_chart};
use crate::experiment::metric::Metric;
use crate::experiment::no_measurement::NoMeasurement;
use crate::experiment::skipped::MAX_OUTSTANDING;
use crate::experiment::statistics::MIN_VALUES_FOR_P99;
use crate::experiment::{Probe, Series, Trial};
use crate::t;

/// The offered loads, in requests per second.
pub(super) const RATES: [u64; 10] = [10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000];
/// The factor by which the median latency below the knee may exceed that of the lowest rate.
const SATURATION_FACTOR: f64 = 3.0;
/// The limit on the runs that a low rate gets in order to collect enough requests.
const MAX_RUNS: u64 = 100;

/// The experiment that measures latency against load.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LoadTest {
    /// The scenario. Its first client, if it has one, generates the load.
    pub scenario: Arc<Scenario>,
    /// The seeds of each rate. Low rates continue with the following seeds, until they have enough
    /// requests for a 99th percentile.
    pub seeds: Range<u64>,
}

/// The results of a [`LoadTest`].
#[derive(Clone, PartialEq, Debug)]
pub struct LoadReport {
    /// The results of each rate, in ascending order.
    pub levels: Vec<LoadLevel>,
    /// The reason why no request succeeded at the lowest rate, if none did.
    pub failure: Option<NoMeasurement>,
}

impl LoadTest {
    /// Returns the trials at `rate` requests per second.
    pub fn series_at(&self, rate: u64) -> Series {
        let mut scenario = Scenario::clone(&self.scenario);
        let mut client = scenario
            .cluster
            .clients
            .first()
            .copied()
            .unwrap_or_default();

        // Random intervals let requests arrive in bursts. Their mean is 1 / `rate` seconds.
        client.think_time = DelayDistribution::between(1, 2_000_000 / rate);
        client.open_loop_limit = Some(MAX_OUTSTANDING);
        scenario.cluster.clients = vec![client];

        // Twice as many requests as needed, because the warm-up takes part of each run.
        let requests = 2 * MIN_VALUES_FOR_P99 as u64;
        let runs = (requests * 1_000_000).div_ceil((rate * scenario.until.0).max(1));
        let end = self.seeds.start.saturating_add(runs.min(MAX_RUNS));

        Series {
            scenario: Arc::new(scenario),
            probe: Probe::Metric(Metric::Latency),
            seeds: self.seeds.start..self.seeds.end.max(end),
        }
    }

    /// Returns the trials of all rates.
    pub fn series(&self) -> Vec<Series> {
        RATES.map(|rate| self.series_at(rate)).into()
    }

    /// Builds the report from the trials of [`Self::series`], or of the first few of them.
    pub fn report(&self, results: &[Vec<Trial>]) -> LoadReport {
        let lowest = self.series_at(RATES[0]);
        let failure = NoMeasurement::find(&lowest.scenario, Metric::Latency, &results[0]);
        let unloaded_ms = Metric::Latency.sample(&results[0]).quantile(0.5);

        let mut levels = Vec::new();
        for (rate, trials) in RATES.into_iter().zip(results) {
            let mut level = LoadLevel::new(&lowest.scenario, rate, trials);
            let median_ms = level.latency_ms.quantile(0.5);
            let is_fast = median_ms.is_finite() && median_ms <= SATURATION_FACTOR * unloaded_ms;
            level.is_below_knee = is_fast && level.keeps_up();
            levels.push(level);
        }
        LoadReport { levels, failure }
    }
}

impl LoadReport {
    /// Adapts [each level](LoadLevel::without_faults) to a scenario without faults.
    pub(super) fn without_faults(mut self) -> LoadReport {
        let levels = self.levels.into_iter();
        self.levels = levels.map(LoadLevel::without_faults).collect();
        self
    }

    /// Adds a level, in place of any other at its rate.
    pub(super) fn insert(&mut self, inserted: LoadLevel) {
        let rate = inserted.rate;
        self.levels.retain(|level| level.rate != rate);
        let position = self.levels.partition_point(|level| level.rate < rate);
        self.levels.insert(position, inserted);
    }

    /// Returns the last level before latency or throughput first degrades.
    pub fn last_below_knee(&self) -> Option<&LoadLevel> {
        self.levels
            .iter()
            .take_while(|level| level.is_below_knee)
            .last()
    }

    /// Quotes the measurements on both sides of the knee.
    pub fn describe(&self) -> String {
        // A rate that the client could not offer says nothing about the cluster.
        let above = self.levels.iter().find(|level| !level.is_below_knee);
        let knee = above.filter(|level| level.overload != Some(Overload::Client));

        match (self.last_below_knee(), knee) {
            (Some(below), Some(knee)) => format!("{} {}", below.describe(), knee.describe()),
            (Some(below), None) => format!("{} {}", below.describe(), t!("load-no-knee")),
            (None, Some(_)) => t!("load-none", rate = RATES[0]),
            (None, None) => self.levels[0].describe(),
        }
    }

    /// Returns the chart's point for each level.
    pub(super) fn points(&self) -> Vec<SweepPoint> {
        let mut points = Vec::new();
        for level in &self.levels {
            let x = (level.rate as f64).ln();
            points.push(level.point(level.rate.to_string(), x));
        }
        points
    }

    /// Draws the latency against the load, and marks the user's `rate`, in requests per second.
    pub fn chart(&self, rate: Option<u64>, size: ChartSize) -> Chart {
        let x_title = t!("experiment-log-scale", title = t!("field-load"));
        sweep_chart(
            x_title,
            t!("experiment-measures-latency"),
            &self.points(),
            rate.map(|rate| ((rate as f64).ln(), t!("load-yours", rate))),
            AxisUnit::Milliseconds,
            size,
        )
    }
}
