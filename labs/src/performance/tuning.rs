//! Searches for the cluster settings that give the best value of one metric, such as latency or
//! failover time.
//!
//! The search is a coordinate descent. It tries the values of one parameter at a time, keeps each
//! change that is a significant improvement, and repeats until a round changes nothing. The best
//! of many attempts may just have been lucky, so it must then beat the baseline on fresh seeds too.
//!
//! A cluster that does nothing has no elections and sends no messages, so a change is not kept if
//! the runs make less progress with it.

use std::ops::Range;

use super::benchmark::distribution_chart;
use super::{format_change, labels, samples_to_csv};
use crate::experiment::charts::{Chart, ChartSize};
use crate::experiment::metric::Metric;
use crate::experiment::no_measurement::NoMeasurement;
use crate::experiment::statistics::{MIN_RUNS, Ratio, Sample, Statistic};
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
    /// The conclusion.
    pub outcome: TuningOutcome,
    /// The values with the scenario's own settings and, if there are better ones, with those.
    pub samples: Vec<Sample>,
}

/// The conclusion of a [`Tuning`].
#[derive(Clone, PartialEq, Debug)]
pub enum TuningOutcome {
    /// Other settings were better in the search, and again on fresh seeds.
    Better {
        /// The scenario lines of those settings.
        lines: Vec<String>,
        /// The ratio to the baseline on the fresh seeds.
        ratio: Ratio,
    },
    /// The best settings of the search were not clearly better on fresh seeds.
    NotConfirmed,
    /// No change was clearly better.
    NothingBetter,
    /// Fewer than [`MIN_RUNS`] runs of the baseline have values, so nothing can be compared.
    TooFewRuns,
    /// The baseline measured nothing, and no change was better.
    NotMeasured(NoMeasurement),
}

/// One change that was tried.
#[derive(Clone, PartialEq, Debug)]
pub struct TuningAttempt {
    /// The scenario line that was changed.
    pub line: String,
    /// The ratio of the result to the best result before this attempt, or `None` if the line
    /// conflicts with the changes that were kept.
    pub ratio: Option<Ratio>,
    /// The lines that gave the best result before this attempt. The baseline has none.
    pub compared_with: Vec<String>,
    /// Whether the metric improved, but the runs committed nothing, or more of them missed their
    /// faults or ended without a leader.
    pub loses_progress: bool,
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

    fn series(&self, lines: &[String], seeds: &Range<u64>) -> Option<Series> {
        let variant = ScenarioVariant::new(&self.text, &lines.join(";")).ok()?;
        Some(Series {
            scenario: variant.scenario,
            probe: Probe::Metric(self.metric),
            seeds: seeds.clone(),
        })
    }

    /// Returns as many seeds as the search uses, but none of the same.
    fn fresh_seeds(&self) -> Range<u64> {
        let Range { start, end } = self.seeds;
        match end.checked_add(end - start) {
            Some(fresh_end) => end..fresh_end,
            None => start.saturating_sub(end - start)..start,
        }
    }
}

impl Experiment for Tuning {
    type Report = TuningReport;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<TuningReport> {
        let metric = self.metric;
        let (attempts, lines) = descend(metric, &self.parameters, |lines, probe| {
            let Some(series) = self.series(lines, &self.seeds) else {
                return Measurement::Invalid;
            };
            let sample = trials.sample(Series { probe, ..series });
            sample.map_or(Measurement::Pending, Measurement::Finished)
        })?;
        let series = self.series(&[], &self.seeds)?;
        let mut samples = vec![trials.sample(series.clone())?];
        let outcome = if lines.is_empty() {
            match NoMeasurement::find(&series, metric, &samples[0], trials)? {
                Some(reason) => TuningOutcome::NotMeasured(reason),
                None if samples[0].measured_run_count() < MIN_RUNS => TuningOutcome::TooFewRuns,
                None => TuningOutcome::NothingBetter,
            }
        } else {
            let baseline = trials.sample(self.series(&[], &self.fresh_seeds())?)?;
            let best = trials.sample(self.series(&lines, &self.fresh_seeds())?)?;
            let ratio = best.ratio_to(&baseline, metric.statistic());
            if is_improvement(metric, &ratio) {
                samples = vec![baseline, best];
                TuningOutcome::Better { lines, ratio }
            } else {
                TuningOutcome::NotConfirmed
            }
        };
        Some(TuningReport {
            metric,
            attempts,
            outcome,
            samples,
        })
    }
}

/// Runs the search, calling `measure` with the lines to override. Returns the attempts and the
/// lines that were kept, or `None` at the first measurement that is pending.
fn descend(
    metric: Metric,
    parameters: &[SweepParameter],
    mut measure: impl FnMut(&[String], Probe) -> Measurement,
) -> Option<(Vec<TuningAttempt>, Vec<String>)> {
    let Measurement::Finished(mut best) = measure(&[], Probe::Metric(metric)) else {
        return None;
    };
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
                let measurement = measure(&lines, Probe::Metric(metric));
                visited.push(lines.clone());
                let sample = match measurement {
                    Measurement::Finished(sample) => Some(sample),
                    Measurement::Invalid => None,
                    Measurement::Pending => return None,
                };
                let ratio = sample
                    .as_ref()
                    .map(|it| it.ratio_to(&best, metric.statistic()));
                let is_better = ratio.is_some_and(|ratio| is_improvement(metric, &ratio));
                // Latency and throughput get worse by themselves if the cluster stops working.
                let loses_progress =
                    is_better && !metric.needs_requests() && loses_progress(&lines, &mut measure)?;
                let is_kept = is_better && !loses_progress;
                let compared_with = kept.iter().flatten().cloned().collect();
                if let Some(sample) = sample.filter(|_| is_kept) {
                    (kept, best) = (candidate, sample);
                }
                attempts.push(TuningAttempt {
                    line,
                    ratio,
                    compared_with,
                    loses_progress,
                    is_kept,
                });
            }
        }
        if kept == kept_before {
            break;
        }
    }
    Some((attempts, kept.into_iter().flatten().collect()))
}

/// Returns whether the runs with `lines` make no progress, or clearly less than the baseline's.
/// Returns `None` while that is pending.
fn loses_progress(
    lines: &[String],
    mut measure: impl FnMut(&[String], Probe) -> Measurement,
) -> Option<bool> {
    let [
        Measurement::Finished(baseline),
        Measurement::Finished(changed),
    ] = [&[], lines].map(|lines| measure(lines, Probe::Progress))
    else {
        return None;
    };
    Some(has_less_progress(&changed, &baseline))
}

/// Returns whether `sample` shows no progress, or clearly less than `other`. Both are results of
/// [`Probe::Progress`].
pub(super) fn has_less_progress(sample: &Sample, other: &Sample) -> bool {
    let ratio = sample.ratio_to(other, Statistic::Mean);
    sample.mean() <= 0.0 || (ratio.is_significant() && ratio.value < 1.0 - MIN_IMPROVEMENT)
}

fn is_improvement(metric: Metric, ratio: &Ratio) -> bool {
    ratio.is_significant() && improvement(metric, ratio) >= MIN_IMPROVEMENT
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
        match &self.outcome {
            TuningOutcome::Better { lines, .. } => Some(lines.join("; ")),
            _ => None,
        }
    }

    /// Describes the outcome of an attempt in the current language.
    pub fn describe(&self, attempt: &TuningAttempt) -> String {
        let Some(ratio) = &attempt.ratio else {
            return t!("performance-conflicts").to_owned();
        };
        if attempt.loses_progress {
            return t!("performance-loses-progress").to_owned();
        }
        let percent = format_change(ratio.value);
        let change = if ratio.value.is_nan() {
            t!("performance-not-comparable").to_owned()
        } else if !ratio.is_significant() || percent == "0" {
            t!("performance-unclear").to_owned()
        } else if !ratio.has_percentage() && attempt.is_kept {
            t!("performance-kept-without-percentage").to_owned()
        } else if !ratio.has_percentage() {
            t!("performance-worse").to_owned()
        } else if attempt.is_kept {
            t!("performance-kept", percent)
        } else if improvement(self.metric, ratio) > 0.0 {
            t!("performance-slightly-better", percent)
        } else {
            t!("performance-worse-by", percent)
        };
        if attempt.compared_with.is_empty() {
            return change;
        }
        t!(
            "performance-compared-with",
            change,
            settings = attempt.compared_with.join("; ")
        )
    }

    pub(super) fn summary(&self) -> LabSummary {
        let headline = match &self.outcome {
            TuningOutcome::Better { ratio, .. } if ratio.has_percentage() => {
                t!("performance-better", percent = format_change(ratio.value))
            }
            TuningOutcome::Better { .. } => t!("performance-better-without-percentage").to_owned(),
            TuningOutcome::NotConfirmed => t!("performance-not-confirmed").to_owned(),
            TuningOutcome::NothingBetter => t!("performance-nothing-better").to_owned(),
            TuningOutcome::TooFewRuns => t!("performance-too-few-runs", minimum = MIN_RUNS),
            TuningOutcome::NotMeasured(reason) => return labels::nothing_measured(*reason),
        };
        LabSummary {
            headline,
            details: t!("performance-how-tried").to_owned(),
        }
    }
}

impl ExperimentReport for TuningReport {
    fn chart(&self, size: ChartSize) -> Option<Chart> {
        Some(distribution_chart(
            self.metric,
            [t!("performance-baseline"), t!("performance-best")],
            &self.samples,
            size,
        ))
    }

    fn reading(&self) -> Option<String> {
        let names = [t!("performance-baseline"), t!("performance-best")].map(str::to_owned);
        crate::experiment::reading::extremes(self.metric, names.into_iter().zip(&self.samples))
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
        let measure = |lines: &[String], _| {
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
        let (attempts, lines) = descend(Metric::Latency, &parameters, measure).unwrap();
        assert_eq!(lines, ["latency 2"]);
        // No combination is tried twice, and invalid ones are reported.
        assert_eq!(attempts.len(), 6, "{attempts:?}");
        assert_eq!(attempts[5].ratio, None);
        assert_eq!(attempts.iter().filter(|it| it.is_kept).count(), 1);
    }

    /// A source in which a faster disk halves the latency, but only for the first 100 seeds.
    struct LuckySeeds;

    impl TrialSource for LuckySeeds {
        fn results(&mut self, _: &[Series]) -> Vec<crate::experiment::SeriesResults> {
            Vec::new()
        }

        fn sample(&mut self, series: Series) -> Option<Sample> {
            let is_fast = series.scenario.cluster.disk.max_us == 1_000;
            let ms = |seed| if is_fast && seed < 100 { 10.0 } else { 20.0 };
            Some(Sample::new(series.seeds.map(ms)))
        }
    }

    #[test]
    fn an_improvement_must_recur_on_fresh_seeds() {
        let best = |seeds| {
            let parameters = vec![SweepParameter::parse("disk 1ms,2ms").unwrap()];
            let tuning = Tuning::new("servers 3\n", Metric::Latency, parameters, seeds).unwrap();
            tuning.evaluate(&mut LuckySeeds).unwrap()
        };
        assert_eq!(best(0..50).best_overrides().unwrap(), "disk 1ms");
        assert_eq!(best(0..100).outcome, TuningOutcome::NotConfirmed);
        assert_eq!(best(0..3).outcome, TuningOutcome::TooFewRuns);
    }
}
