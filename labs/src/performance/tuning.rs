//! Searches for the cluster settings that give the best value of one metric, such as latency or
//! failover time.
//!
//! The search is a coordinate descent. It tries the values of one parameter at a time, keeps each
//! change that is a significant improvement, and repeats until a round changes nothing.

use std::ops::Range;

use super::benchmark::distribution_chart;
use super::{format_change, samples_to_csv};
use crate::experiment::charts::{Chart, ChartSize};
use crate::experiment::metric::Metric;
use crate::experiment::statistics::{Ratio, Sample};
use crate::experiment::variant::{OverrideError, ScenarioVariant, SweepParameter};
use crate::experiment::{Experiment, ExperimentReport, LabSummary, Probe, Series, TrialSource};
use crate::t;

/// The smallest relative improvement that is kept.
const MIN_IMPROVEMENT: f64 = 0.05;
const MAX_ROUNDS: usize = 5;

/// The experiment that searches for better settings.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Tuning {
    text: String,
    metric: Metric,
    parameters: Vec<SweepParameter>,
    seeds: Range<u64>,
}

/// The results of a [`Tuning`].
#[derive(Clone, PartialEq, Debug)]
pub struct TuningReport {
    /// The metric that was optimized.
    pub metric: Metric,
    /// The changes that were tried, in order.
    pub attempts: Vec<TuningAttempt>,
    /// The scenario lines of the best settings. Empty if nothing beat the baseline.
    pub best_lines: Vec<String>,
    /// The values with the scenario's own settings, and with the best ones.
    pub samples: [Sample; 2],
}

/// One change that was tried.
#[derive(Clone, PartialEq, Debug)]
pub struct TuningAttempt {
    /// The scenario line that was changed.
    pub line: String,
    /// The ratio of the result to the best result before this attempt.
    pub ratio: Ratio,
    /// Whether the change was kept.
    pub is_kept: bool,
}

/// The outcome of measuring a combination of settings.
enum Measurement {
    Finished(Sample),
    /// The values are valid on their own, but not in combination.
    Invalid,
    Pending,
}

impl Tuning {
    /// Sets up a search over `parameters`, and checks that the scenario accepts each value.
    pub fn new(
        text: &str,
        metric: Metric,
        parameters: Vec<SweepParameter>,
        seeds: Range<u64>,
    ) -> Result<Tuning, OverrideError> {
        for line in parameters.iter().flat_map(SweepParameter::lines) {
            ScenarioVariant::new(text, &line)?;
        }
        Ok(Tuning {
            text: text.to_owned(),
            metric,
            parameters,
            seeds,
        })
    }
}

impl Experiment for Tuning {
    type Report = TuningReport;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<TuningReport> {
        descend(self.metric, &self.parameters, |lines| {
            let Ok(variant) = ScenarioVariant::new(&self.text, &lines.join(";")) else {
                return Measurement::Invalid;
            };
            let sample = trials.sample(Series {
                scenario: variant.scenario,
                probe: Probe::Metric(self.metric),
                seeds: self.seeds.clone(),
            });
            sample.map_or(Measurement::Pending, Measurement::Finished)
        })
    }
}

/// Runs the search, calling `measure` with the lines to override. Returns `None` at the first
/// measurement that is pending.
fn descend(
    metric: Metric,
    parameters: &[SweepParameter],
    mut measure: impl FnMut(&[String]) -> Measurement,
) -> Option<TuningReport> {
    let Measurement::Finished(baseline) = measure(&[]) else {
        return None;
    };
    let mut best = baseline.clone();
    let mut kept: Vec<Option<String>> = vec![None; parameters.len()];
    let (mut attempts, mut visited) = (Vec::new(), Vec::new());
    for _ in 0..MAX_ROUNDS {
        let kept_before = kept.clone();
        for (index, parameter) in parameters.iter().enumerate() {
            for line in parameter.lines() {
                let mut candidate = kept.clone();
                candidate[index] = Some(line.clone());
                let lines: Vec<String> = candidate.iter().flatten().cloned().collect();
                if visited.contains(&lines) {
                    continue;
                }
                let measurement = measure(&lines);
                visited.push(lines);
                let sample = match measurement {
                    Measurement::Finished(sample) => sample,
                    Measurement::Invalid => continue,
                    Measurement::Pending => return None,
                };
                let ratio = sample.ratio_to(&best, metric.statistic());
                let is_kept =
                    ratio.is_significant() && improvement(metric, &ratio) >= MIN_IMPROVEMENT;
                if is_kept {
                    (kept, best) = (candidate, sample);
                }
                attempts.push(TuningAttempt {
                    line,
                    ratio,
                    is_kept,
                });
            }
        }
        if kept == kept_before {
            break;
        }
    }
    Some(TuningReport {
        metric,
        attempts,
        best_lines: kept.into_iter().flatten().collect(),
        samples: [baseline, best],
    })
}

/// Returns the relative improvement, which is negative if the metric got worse.
fn improvement(metric: Metric, ratio: &Ratio) -> f64 {
    if metric.lower_is_better() {
        1.0 - ratio.value
    } else {
        ratio.value - 1.0
    }
}

impl TuningReport {
    /// Returns the best settings as overrides, or `None` if nothing beat the baseline.
    pub fn best_overrides(&self) -> Option<String> {
        (!self.best_lines.is_empty()).then(|| self.best_lines.join("; "))
    }

    /// Describes the outcome of an attempt in the current language.
    pub fn describe(&self, attempt: &TuningAttempt) -> String {
        let ratio = &attempt.ratio;
        let percent = format_change(ratio.value);
        if !ratio.is_significant() || percent == "0" {
            t!("performance-unclear").to_owned()
        } else if !ratio.value.is_finite() {
            t!("performance-worse").to_owned()
        } else if attempt.is_kept {
            t!("performance-kept", percent)
        } else if improvement(self.metric, ratio) > 0.0 {
            t!("performance-hardly", percent)
        } else {
            t!("performance-worse-by", percent)
        }
    }

    pub(super) fn summary(&self) -> LabSummary {
        let [baseline, best] = self
            .samples
            .each_ref()
            .map(|it| it.get(self.metric.statistic()));
        LabSummary {
            headline: if self.best_lines.is_empty() {
                t!("performance-nothing-better").to_owned()
            } else {
                t!(
                    "performance-better",
                    percent = format_change(best / baseline)
                )
            },
            details: t!("performance-how-tried").to_owned(),
        }
    }
}

impl ExperimentReport for TuningReport {
    fn chart(&self, size: ChartSize) -> Option<Chart> {
        let samples = if self.best_lines.is_empty() {
            &self.samples[..1]
        } else {
            &self.samples
        };
        Some(distribution_chart(
            self.metric,
            [t!("performance-as-it-stands"), t!("performance-best")],
            samples,
            size,
        ))
    }

    fn to_csv(&self) -> String {
        let names = [String::new(), self.best_overrides().unwrap_or_default()];
        samples_to_csv(self.metric, names.into_iter().zip(&self.samples))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_significant_improvements_of_five_percent_are_kept() {
        let parameters =
            ["latency 3,2,1", "loss 1,2,no"].map(|it| SweepParameter::parse(it).unwrap());
        let measure = |lines: &[String]| {
            let mut base = 100.0;
            for line in lines {
                base += match line.as_str() {
                    "latency 3" => 20.0,
                    "latency 2" => -20.0,
                    "latency 1" => -22.0,
                    "loss 2" => -4.0,
                    "loss no" => return Measurement::Invalid,
                    _ => 0.0,
                };
            }
            Measurement::Finished(Sample::new(
                (0..100).map(|n| base + f64::from(n * 37 % 100) / 10.0),
            ))
        };
        let report = descend(Metric::Latency, &parameters, measure).unwrap();
        assert_eq!(report.best_lines, ["latency 2"]);
        // No combination is tried twice, and invalid ones are left out.
        assert_eq!(report.attempts.len(), 5, "{:?}", report.attempts);
        assert_eq!(report.attempts.iter().filter(|it| it.is_kept).count(), 1);
    }
}
