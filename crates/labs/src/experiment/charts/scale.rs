//! Linear and logarithmic axis scales, with ticks at round values.

use raftworks_view::{describe, i18n};

use crate::experiment::metric::Metric;
use crate::t;

/// The ratio of the largest to the smallest value above which a scale is logarithmic.
const LOG_THRESHOLD: f64 = 30.0;
/// The approximate number of ticks on a linear scale.
const LINEAR_TICKS: f64 = 5.0;
/// The narrowest range that a linear scale is fitted to, so that its step is never zero.
const MIN_SPAN: f64 = 1e-3;

/// The unit of the values on an axis.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AxisUnit {
    /// Durations.
    Milliseconds,
    /// Counts and rates.
    Count,
}

impl AxisUnit {
    /// Returns the unit of a metric.
    pub fn of(metric: Metric) -> AxisUnit {
        if metric.is_duration() {
            AxisUnit::Milliseconds
        } else {
            AxisUnit::Count
        }
    }

    /// Appends the unit to the name of a quantity.
    pub fn title(self, quantity: &str) -> String {
        match self {
            AxisUnit::Milliseconds => format!("{quantity} (ms)"),
            AxisUnit::Count => quantity.to_owned(),
        }
    }

    /// Rounds a value for display. A duration gets the unit that suits it, such as "18 ms" or
    /// "1 s".
    pub fn format(self, value: f64) -> String {
        match self {
            _ if value.is_nan() => describe::NO_VALUE.to_owned(),
            _ if value == 0.0 => "0".to_owned(),
            _ if value.is_infinite() => "\u{221e}".to_owned(),
            // `duration` truncates, so round to the precision that it shows.
            AxisUnit::Milliseconds if value < 1.0 => {
                i18n::duration((value * 1_000.0).round() as u64)
            }
            AxisUnit::Milliseconds if value < 10.0 => {
                i18n::duration((value * 10.0).round() as u64 * 100)
            }
            AxisUnit::Milliseconds if value < 999.5 => i18n::duration(value.round() as u64 * 1_000),
            AxisUnit::Milliseconds => i18n::decimal(value / 1_000.0, 2) + " s",
            AxisUnit::Count if value < 100.0 => i18n::decimal(value, 1),
            AxisUnit::Count => i18n::decimal(value, 0),
        }
    }
}

/// A mapping between values and positions on an axis, which run from 0 to 1.
#[derive(Clone, PartialEq, Debug)]
pub struct AxisScale {
    min: f64,
    max: f64,
    pub(super) is_logarithmic: bool,
    pub(super) ticks: Vec<f64>,
    pub(super) unit: AxisUnit,
}

impl AxisScale {
    /// Creates a logarithmic scale from the first tick to the last.
    pub fn logarithmic(ticks: &[f64], unit: AxisUnit) -> AxisScale {
        AxisScale {
            min: ticks.first().copied().unwrap_or(1.0),
            max: ticks.last().copied().unwrap_or(10.0),
            is_logarithmic: true,
            ticks: ticks.to_vec(),
            unit,
        }
    }

    /// Creates a scale that covers all finite values.
    pub fn fitting<'a>(values: impl IntoIterator<Item = &'a f64>, unit: AxisUnit) -> AxisScale {
        let finite = values.into_iter().filter(|value| value.is_finite());
        let (min, max) = finite.fold((f64::INFINITY, 0.0_f64), |(min, max), &value| {
            (min.min(value), max.max(value))
        });
        if min > 0.0 && max / min > LOG_THRESHOLD {
            return AxisScale::logarithmic(&logarithmic_ticks(min, max), unit);
        }

        // Without any finite value, `min` is still infinite.
        let min = min.min(max);

        // If the values are nearly equal, the step is based on a tenth of their size instead.
        let span = (max - min).max(max / 10.0).max(MIN_SPAN);
        let step = round_step(span / LINEAR_TICKS);
        let first = (min / step).floor();
        let last = (max / step).ceil().max(first + 1.0);
        let ticks = (0..=(last - first) as u32).map(|index| (first + f64::from(index)) * step);

        AxisScale {
            min: first * step,
            max: last * step,
            is_logarithmic: false,
            ticks: ticks.collect(),
            unit,
        }
    }

    /// Creates a linear scale that starts at zero and covers all finite values.
    pub fn from_zero(values: &[f64], unit: AxisUnit) -> AxisScale {
        AxisScale::fitting(values.iter().chain(&[0.0]), unit)
    }

    /// Returns the position of a value, clamped to the axis.
    pub fn position(&self, value: f64) -> f64 {
        let value = value.clamp(self.min, self.max);
        if self.is_logarithmic {
            (value / self.min).ln() / (self.max / self.min).ln()
        } else {
            (value - self.min) / (self.max - self.min)
        }
    }

    /// Returns the title of an axis with this scale, such as "Latency (ms)". The name of a count
    /// already includes its unit.
    pub fn title(&self, quantity: &str) -> String {
        let title = self.unit.title(quantity);
        if self.is_logarithmic {
            return t!("experiment-log-scale", title);
        }
        title
    }

    /// Returns whether a value lies beyond the end of the axis.
    pub fn is_beyond(&self, value: f64) -> bool {
        value > self.max
    }
}

/// Formats a tick, whose unit is in the axis title.
pub(super) fn tick_label(value: f64) -> String {
    i18n::decimal(value, 4)
}

/// Returns the part of the sequence …, 1, 3, 10, 30, … that covers `min` to `max`.
fn logarithmic_ticks(min: f64, max: f64) -> Vec<f64> {
    let mut ticks = vec![10_f64.powf(min.log10().floor())];
    while let Some(&last) = ticks.last()
        && last < max
    {
        let is_power_of_ten = ticks.len() % 2 == 1;
        ticks.push(if is_power_of_ten {
            last * 3.0
        } else {
            last / 3.0 * 10.0
        });
    }

    // Only one tick is needed at or below `min`.
    if ticks.get(1).is_some_and(|second| *second <= min) {
        ticks.remove(0);
    }
    ticks
}

/// Rounds up to 1, 2 or 5 times a power of ten.
fn round_step(min_step: f64) -> f64 {
    let power = 10_f64.powf(min_step.log10().floor());
    // The tolerance keeps a rounding error from selecting the next larger step.
    [1.0, 2.0, 5.0]
        .map(|digit| digit * power)
        .into_iter()
        .find(|step| *step >= min_step * 0.999)
        .unwrap_or(10.0 * power)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ticks(values: &[f64]) -> String {
        let scale = AxisScale::fitting(values, AxisUnit::Milliseconds);
        let labels: Vec<String> = scale
            .ticks
            .iter()
            .map(|ms| scale.unit.format(*ms))
            .collect();
        labels.join(", ")
    }

    #[test]
    fn ticks_are_round_values() {
        assert_eq!(ticks(&[103.0, 391.0]), "100 ms, 200 ms, 300 ms, 400 ms");
        assert_eq!(
            ticks(&[12.0, 700.0, f64::INFINITY]),
            "10 ms, 30 ms, 100 ms, 300 ms, 1 s"
        );
        assert_eq!(
            ticks(&[4.0, 400.0]),
            "3.0 ms, 10 ms, 30 ms, 100 ms, 300 ms, 1 s"
        );
        assert!(ticks(&[7.0, 7.0]).contains("7.0 ms"));
        assert!(!ticks(&[]).is_empty());
    }

    #[test]
    fn durations_are_rounded_and_not_truncated() {
        let texts = [0.8996, 2.96, 17.9, 17.4, 999.7].map(|ms| AxisUnit::Milliseconds.format(ms));
        assert_eq!(texts, ["900 µs", "3.0 ms", "18 ms", "17 ms", "1 s"]);
    }

    #[test]
    fn positions_are_clamped() {
        let linear = AxisScale::from_zero(&[180.0], AxisUnit::Count);
        let percent = |value| (linear.position(value) * 100.0) as u32;
        assert_eq!(
            [0.0, 100.0, 200.0, f64::INFINITY].map(percent),
            [0, 50, 100, 100]
        );
        let logarithmic = AxisScale::logarithmic(&[10.0, 100.0], AxisUnit::Milliseconds);
        assert!((logarithmic.position(50.0) - 5_f64.log10()).abs() < 1e-9);
    }
}
