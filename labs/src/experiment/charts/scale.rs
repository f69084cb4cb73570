//! From values to places on an axis, and what stands beside it.

use crate::experiment::metric::Measure;

use crate::experiment::words;

/// What the values are.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Unit {
    /// Milliseconds.
    Ms,
    /// Plain numbers.
    Count,
}

impl Unit {
    /// That of what is measured.
    pub fn of(measure: Measure) -> Unit {
        if measure.is_time() {
            Unit::Ms
        } else {
            Unit::Count
        }
    }

    /// A value in words.
    pub fn say(self, value: f64) -> String {
        match self {
            _ if value.is_nan() => words::NO_VALUE.to_owned(),
            _ if value == 0.0 => "0".to_owned(),
            _ if value.is_infinite() => "\u{221e}".to_owned(),
            Unit::Ms if value < 1_000.0 => words::span((value * 1_000.0).round() as u64),
            Unit::Ms => words::decimal(value / 1_000.0, 2) + " s",
            Unit::Count if value < 100.0 => words::decimal(value, 1),
            Unit::Count => words::decimal(value, 0),
        }
    }
}

/// From where to where an axis goes.
#[derive(Clone, PartialEq, Debug)]
pub struct Scale {
    from: f64,
    to: f64,
    /// Whether each step is so many times as much, and not so much more.
    is_log: bool,
    /// What is written beside it.
    pub ticks: Vec<f64>,
    /// What the values are.
    pub unit: Unit,
}

/// From so many times as much on, the steps of a scale are times and not sums.
const WIDE: f64 = 30.0;
/// About how many ticks there are.
const TICKS: f64 = 5.0;

impl Scale {
    /// With these ticks from end to end, of which each is about three times the one before.
    pub fn times(ticks: &[f64], unit: Unit) -> Scale {
        Scale {
            from: ticks.first().copied().unwrap_or(1.0),
            to: ticks.last().copied().unwrap_or(10.0),
            is_log: true,
            ticks: ticks.to_vec(),
            unit,
        }
    }

    /// On which all these values have a place. What has no end has it at the end.
    pub fn of(values: &[f64], unit: Unit) -> Scale {
        let finite = || values.iter().copied().filter(|value| value.is_finite());
        let least = finite().fold(f64::INFINITY, f64::min);
        let most = finite().fold(0.0, f64::max);
        if least > 0.0 && most / least > WIDE {
            let mut ticks = vec![10_f64.powf(least.log10().floor())];
            while let Some(last) = ticks.last().copied().filter(|last| *last < most) {
                let is_power = ticks.len() % 2 == 1;
                ticks.push(if is_power {
                    last * 3.0
                } else {
                    last / 3.0 * 10.0
                });
            }
            if ticks.get(1).is_some_and(|second| *second <= least) {
                ticks.remove(0);
            }
            return Scale::times(&ticks, unit);
        }
        let least = least.min(most);
        let step = round_step((most - least).max(most / 10.0).max(1e-3) / TICKS);
        let (first, last) = ((least / step).floor(), (most / step).ceil());
        let last = last.max(first + 1.0);
        let steps = 0..=(last - first) as u32;
        Scale {
            from: first * step,
            to: last * step,
            is_log: false,
            ticks: steps.map(|n| (first + f64::from(n)) * step).collect(),
            unit,
        }
    }

    /// The same from nothing on, so that twice as much looks like it.
    pub fn from_zero(values: &[f64], unit: Unit) -> Scale {
        Scale::of(&[values, &[0.0]].concat(), unit)
    }

    /// Where a value is, from 0 to 1.
    pub fn part(&self, value: f64) -> f64 {
        let value = value.clamp(self.from, self.to);
        if self.is_log {
            (value / self.from).ln() / (self.to / self.from).ln()
        } else {
            (value - self.from) / (self.to - self.from)
        }
    }

    /// The value at this place, from 0 to 1.
    pub fn value(&self, part: f64) -> f64 {
        if self.is_log {
            self.from * (self.to / self.from).powf(part)
        } else {
            self.from + (self.to - self.from) * part
        }
    }

    /// Whether it ends before this value.
    pub fn ends_before(&self, value: f64) -> bool {
        value > self.to
    }
}

/// The next larger one of 1, 2, 5, 10, 20, 50, …, and the same below 1.
fn round_step(least: f64) -> f64 {
    let power = 10_f64.powf(least.log10().floor());
    let steps = [1.0, 2.0, 5.0].map(|digit| digit * power);
    let step = steps.into_iter().find(|step| *step >= least * 0.999);
    step.unwrap_or(10.0 * power)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ticks(values: &[f64]) -> String {
        let scale = Scale::of(values, Unit::Ms);
        let said: Vec<String> = scale.ticks.iter().map(|ms| scale.unit.say(*ms)).collect();
        said.join(", ")
    }

    #[test]
    fn ticks_are_round() {
        assert_eq!(ticks(&[103.0, 391.0]), "100 ms, 200 ms, 300 ms, 400 ms");
        assert_eq!(
            ticks(&[12.0, 700.0, f64::INFINITY]),
            "10 ms, 30 ms, 100 ms, 300 ms, 1 s"
        );
        assert_eq!(
            ticks(&[4.0, 400.0]),
            "3.0 ms, 10 ms, 30 ms, 100 ms, 300 ms, 1 s"
        );
        // All alike, or nothing at all.
        assert!(ticks(&[7.0, 7.0]).contains("7.0 ms"));
        assert!(!ticks(&[]).is_empty());
        let scale = Scale::from_zero(&[180.0], Unit::Count);
        let parts = [0.0, 100.0, 200.0, f64::INFINITY].map(|value| scale.part(value) * 100.0);
        assert_eq!(parts.map(|part| part as u32), [0, 50, 100, 100]);
        for scale in [scale, Scale::times(&[10.0, 100.0], Unit::Ms)] {
            assert!((scale.value(scale.part(50.0)) - 50.0).abs() < 1e-9);
        }
    }
}
