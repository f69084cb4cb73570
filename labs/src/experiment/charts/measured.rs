//! What came of an experiment: the chart that suits what was asked.

use crate::experiment::metric::{Dial, Measure};
use crate::experiment::statistics::Sample;

use super::{Chart, Curve, Scale, SweepPoint, Unit, heat, shares, sweep};
use crate::experiment::words;

/// Curves of how much lies below what; of one dial, what comes of each value; of two, of each
/// pair.
pub fn measured(
    measure: Measure,
    dials: &[Dial],
    names: &[&str],
    samples: &[Sample],
    size: (f64, f64),
) -> Chart {
    let (unit, middle) = (Unit::of(measure), measure.middle());
    let (name, below) = words::measured(measure);
    let by = || {
        let dials: Vec<String> = dials.iter().map(Dial::name).collect();
        words::experiment().by.with([&name, &dials.join(", ")])
    };
    match dials {
        [] => {
            let is_alone = samples.len() == 1;
            let curves = names.iter().zip(samples).map(|(name, sample)| Curve {
                name: if is_alone { "" } else { name }.to_owned(),
                sample,
                published: Vec::new(),
            });
            let curves: Vec<Curve<'_>> = curves.collect();
            let values: Vec<f64> = samples.iter().flat_map(Sample::values).copied().collect();
            shares(below, "", &curves, &Scale::of(&values, unit), size)
        }
        [one] => {
            let point = |(value, sample): (&String, &Sample)| SweepPoint {
                label: value.clone(),
                value: sample.value(middle),
                between: sample.interval(middle),
                slow: measure.is_time().then(|| sample.quantile(0.99)),
            };
            let points: Vec<SweepPoint> = one.values.iter().zip(samples).map(point).collect();
            sweep(&by(), &points, unit, size)
        }
        [one, other, ..] => {
            let cells: Vec<f64> = samples.iter().map(|sample| sample.value(middle)).collect();
            let values = [one, other].map(|dial| &dial.values[..]);
            heat(&by(), values, &cells, unit, size)
        }
    }
}
