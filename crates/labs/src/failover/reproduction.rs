//! Repeats a published leader election experiment, and compares the simulated election times with
//! the published ones.

use std::ops::Range;

use super::leader_crash::{Agreement, FailoverResults};
use super::presets::FailoverPreset;
use crate::experiment::charts::{AxisScale, AxisTitles, AxisUnit, Chart, ChartSize, cdf_chart};
use crate::experiment::statistics::Sample;
use crate::experiment::{Series, Trial};
use crate::t;

/// The experiment that reproduces a published result.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Reproduction {
    /// The published experiment to reproduce.
    pub preset: FailoverPreset,
    /// The seeds to run, or `None` for each case's default.
    pub seeds: Option<Range<u64>>,
}

/// The results of a [`Reproduction`].
#[derive(Clone, PartialEq, Debug)]
pub struct ReproductionReport {
    /// The results of each of the preset's cases.
    pub results: Vec<FailoverResults>,
}

impl Reproduction {
    /// Returns the trials of each case.
    pub fn series(&self) -> Vec<Series> {
        // The scenarios are constants, and the tests of the presets parse each of them.
        self.preset
            .cases()
            .iter()
            .filter_map(|case| case.series(self.seeds.as_ref()).ok())
            .collect()
    }

    /// Builds the report from the trials of each of [`Self::series`].
    pub fn report(&self, results: &[Vec<Trial>]) -> ReproductionReport {
        let results = self
            .preset
            .cases()
            .into_iter()
            .zip(results)
            .map(|(case, trials)| FailoverResults {
                case,
                times_ms: Sample::of(trials),
            })
            .collect();
        ReproductionReport { results }
    }
}

impl ReproductionReport {
    /// Returns the number of cases with this outcome.
    pub fn count(&self, agreement: Agreement) -> usize {
        self.results
            .iter()
            .filter(|results| results.agreement() == agreement)
            .count()
    }

    /// Draws the simulated distributions, with the published values as circles.
    pub fn chart(&self, size: ChartSize) -> Chart {
        let curves: Vec<_> = self
            .distinct()
            .into_iter()
            .map(FailoverResults::curve)
            .collect();

        let values = curves.iter().flat_map(|curve| curve.sample.values());
        let scale = AxisScale::fitting(values, AxisUnit::Milliseconds);
        let titles = AxisTitles {
            x: scale.title(t!("elections-election-time")),
            y: t!("elections-elected-within").to_owned(),
        };
        cdf_chart(&titles, t!("elections-as-published"), &curves, &scale, size)
    }

    /// Returns the results without repetitions. Figure 16 has one case in both of its halves.
    pub(super) fn distinct(&self) -> Vec<&FailoverResults> {
        let mut distinct: Vec<&FailoverResults> = Vec::new();
        for results in &self.results {
            let is_new = distinct
                .iter()
                .all(|other| other.case.text != results.case.text);
            if is_new {
                distinct.push(results);
            }
        }
        distinct
    }
}
