//! Repeats a published leader election experiment in the simulator, and compares the simulated
//! election times with the published ones. The playground uses it to reproduce Figure 16 of the
//! Raft paper.

use std::ops::Range;

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_view::app::share_link::{LinkError, Pairs};
use raftworks_view::app::state::Tab;

use super::leader_crash::{Agreement, FailoverResults};
use super::presets::{FIGURE_16_QUANTILES, FailoverPreset, UPPER_HALF_LEN};
use crate::experiment::charts::{
    AxisScale, AxisTitles, AxisUnit, CdfCurve, Chart, ChartSize, cdf_chart,
};
use crate::experiment::csv::CsvWriter;
use crate::experiment::metric::Metric;
use crate::experiment::statistics::Statistic;
use crate::experiment::{
    Experiment, ExperimentReport, LabStatus, LabSummary, MeasuringLab, TrialProgress, TrialSource,
    reading,
};
use crate::parameters::LabParameters;
use crate::t;

/// The experiment that reproduces a published result.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReproductionLab {
    /// The published experiment to reproduce.
    pub preset: FailoverPreset,
    /// The seeds to run, or `None` for each case's default.
    pub seeds: Option<Range<u64>>,
}

/// The results of a [`ReproductionLab`] so far.
#[derive(Clone, PartialEq, Debug)]
pub struct ReproductionReport {
    preset: FailoverPreset,
    /// The results of each of the preset's cases.
    pub results: Vec<FailoverResults>,
}

/// A row of the table that compares results with Figure 16.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Figure16Row {
    /// The election timeout range.
    pub name: String,
    /// The simulated and the published p50, p90 and p99. Unknown values are empty.
    pub quantiles: [(String, String); 3],
    /// A symbol and a label for how the values compare, or `None` until the row is complete.
    pub verdict: Option<(&'static str, &'static str)>,
}

/// The parameters of the Figure 16 lab, of which there are none.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Figure16Parameters;

impl LabParameters for Figure16Parameters {
    const TAB: Tab = Tab::Lab("figure-16");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        Vec::new()
    }

    fn from_query(_: &Pairs, _: &ScenarioWorld) -> Result<Option<Self>, LinkError> {
        Ok(None)
    }
}

impl Experiment for ReproductionLab {
    type Report = ReproductionReport;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<ReproductionReport> {
        Some(ReproductionReport {
            preset: self.preset,
            results: FailoverResults::request(self.preset.cases(), self.seeds.as_ref(), trials)?,
        })
    }
}

impl MeasuringLab for ReproductionLab {
    type Parameters = Figure16Parameters;

    const FILE_STEM: &str = "figure-16";

    fn new(_: &Figure16Parameters, _: &Run) -> ReproductionLab {
        ReproductionLab {
            preset: FailoverPreset::Figure16,
            seeds: None,
        }
    }

    fn summary(&self, report: Option<&ReproductionReport>) -> LabSummary {
        let complete =
            report.filter(|report| report.results.iter().all(|results| results.is_complete));
        let counts =
            complete.map(|report| (report.count(Agreement::Matches), report.results.len()));
        LabSummary {
            headline: match counts {
                None => t!("reproduction-title").to_owned(),
                Some((matching, total)) if matching == total => t!("reproduction-all-agree", total),
                Some((matching, total)) => t!("reproduction-some-agree", matching, total),
            },
            details: t!("reproduction-method").to_owned(),
        }
    }

    fn status(&self, _: Option<&ReproductionReport>, progress: TrialProgress) -> LabStatus {
        LabStatus {
            text: t!(
                "reproduction-crashes",
                finished = progress.finished,
                total = progress.total
            ),
            is_finished: progress.remaining() == 0,
        }
    }

    fn command(&self) -> String {
        format!("raftworks bench --preset {}", self.preset.name())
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

    /// Returns the heading and the rows for each half of Figure 16.
    pub fn figure_16_halves(&self) -> [(&'static str, Vec<Figure16Row>); 2] {
        let (upper, lower) = self
            .results
            .split_at(UPPER_HALF_LEN.min(self.results.len()));
        let rows = |results: &[FailoverResults]| results.iter().map(Figure16Row::new).collect();
        [
            (t!("reproduction-wider-timeouts"), rows(upper)),
            (t!("reproduction-shorter-timeouts"), rows(lower)),
        ]
    }

    fn complete_results(&self) -> impl Iterator<Item = &FailoverResults> {
        self.results.iter().filter(|results| results.is_complete)
    }
}

impl ExperimentReport for ReproductionReport {
    fn chart(&self, size: ChartSize) -> Option<Chart> {
        // Figure 16 has one case twice.
        let mut distinct: Vec<&FailoverResults> = Vec::new();
        for results in self.complete_results() {
            if distinct
                .iter()
                .all(|other| other.case.text != results.case.text)
            {
                distinct.push(results);
            }
        }
        let curves: Vec<CdfCurve<'_>> = distinct
            .iter()
            .map(|results| results.curve(short_name(results)))
            .collect();
        let values = curves.iter().flat_map(|curve| curve.sample.values());
        let scale = AxisScale::fitting(values, AxisUnit::Milliseconds);
        let legend = match self.preset {
            FailoverPreset::Figure16 => t!("elections-paper"),
            FailoverPreset::WideArea | FailoverPreset::Backoff => t!("elections-as-published"),
        };
        let titles = AxisTitles {
            x: scale.title(t!("elections-election-time")),
            y: t!("elections-elected-within").to_owned(),
        };
        (!curves.is_empty()).then(|| cdf_chart(&titles, legend, &curves, &scale, size))
    }

    fn reading(&self) -> Option<String> {
        let named = self
            .complete_results()
            .map(|results| (short_name(results), &results.times_ms));
        reading::extremes(Metric::Failover, named)
    }

    fn to_csv(&self) -> String {
        let published = ["published p50", "published p90", "published p99"];
        let mut csv =
            CsvWriter::with_header(["line", "p50", "p90", "p99"].iter().chain(&published));
        for FailoverResults { case, times_ms, .. } in self.complete_results() {
            let simulated = FIGURE_16_QUANTILES.map(|fraction| times_ms.quantile(fraction));
            let published = FIGURE_16_QUANTILES.map(|fraction| {
                case.published_ms(Statistic::Quantile(fraction))
                    .unwrap_or(f64::NAN)
            });
            csv.labeled_row(&case.name, simulated.into_iter().chain(published));
        }
        csv.finish()
    }
}

impl Figure16Row {
    fn new(results: &FailoverResults) -> Figure16Row {
        let format =
            |ms: Option<f64>| ms.map_or(String::new(), |ms| AxisUnit::Milliseconds.format(ms));
        let quantiles = FIGURE_16_QUANTILES.map(|fraction| {
            let simulated = match fraction {
                _ if !results.is_complete => None,
                0.99.. => results.times_ms.p99(),
                _ => Some(results.times_ms.quantile(fraction)),
            };
            let published = results.case.published_ms(Statistic::Quantile(fraction));
            (format(simulated), format(published))
        });
        Figure16Row {
            name: short_name(results),
            quantiles,
            verdict: match results.agreement() {
                _ if !results.is_complete => None,
                Agreement::Matches => Some(("\u{2713}", t!("reproduction-agrees"))),
                Agreement::WithinSamplingError => {
                    Some(("\u{2248}", t!("reproduction-within-sampling-error")))
                }
                Agreement::Differs => Some(("\u{2260}", t!("reproduction-differs"))),
                Agreement::TooFewRuns | Agreement::NotPublished => None,
            },
        }
    }
}

/// Returns a case's name without "(lower half)", and with an en dash in its range.
fn short_name(results: &FailoverResults) -> String {
    let name = results.case.name.split(" (").next().unwrap_or_default();
    name.replace('-', "\u{2013}")
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::*;
    use crate::experiment::Runner;

    #[test]
    fn each_row_is_compared_as_soon_as_it_is_complete() {
        let lab = Rc::new(ReproductionLab::new(
            &Figure16Parameters,
            &crate::run_of("servers 3\n", 0),
        ));
        let mut runner = Runner::new(Rc::clone(&lab));
        let rows = |report: &ReproductionReport| report.figure_16_halves().map(|(_, rows)| rows);
        let report = runner.evaluation().report.clone().unwrap();
        assert_eq!(rows(&report).each_ref().map(Vec::len), [6, 5]);
        assert_eq!(
            lab.summary(Some(&report)).headline,
            t!("reproduction-title")
        );
        assert_eq!(report.chart((800.0, 500.0)), None);
        // The first row has 100 runs.
        for _ in 0..5 {
            let batch = runner.next_batch(20).unwrap();
            runner.record(batch.run());
        }
        let report = runner.evaluation().report.clone().unwrap();
        let [upper, lower] = rows(&report);
        assert_eq!(
            (upper[0].name.as_str(), upper[0].verdict),
            ("150\u{2013}150 ms", Some(("\u{2713}", "as published")))
        );
        assert_eq!(upper[0].quantiles[0].1, "41.1 s");
        // Published values are shown before anything is measured.
        assert_eq!(lower[0].quantiles[0], (String::new(), "30 ms".to_owned()));
        assert_eq!(
            lab.status(Some(&report), runner.progress()).text,
            "100 of 9100 crashes"
        );
        let drawing = report.chart((800.0, 500.0)).unwrap().drawing;
        assert_eq!(drawing.matches("class=\"dot\"").count(), 2);
        assert!(drawing.contains("series color-0") && drawing.contains("class=\"swatch\""));
        assert!(report.reading().unwrap().starts_with("The median is"));
        assert_eq!(report.to_csv().lines().count(), 2);
    }
}
