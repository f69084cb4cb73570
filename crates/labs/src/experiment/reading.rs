//! One-sentence readings of charts, computed from the data that the charts draw.

use super::charts::AxisUnit;
use super::metric::Metric;
use super::statistics::{Sample, Statistic};
use crate::t;

/// Reads the median off the CDF of `sample`, and the 99th percentile if there are enough values.
/// Returns `None` if there are none.
pub fn distribution(metric: Metric, sample: &Sample) -> Option<String> {
    let values = sample.values();
    values.first()?;
    if metric.is_duration() && sample.quantile(0.99).is_infinite() {
        let percent = 100 * values.iter().filter(|value| value.is_finite()).count() / values.len();
        return Some(match metric {
            Metric::Failover => t!("reading-failovers-incomplete", percent),
            _ => t!("reading-requests-incomplete", percent),
        });
    }
    let unit = AxisUnit::of(metric);
    let p50 = unit.format(sample.quantile(0.5));
    Some(match (metric, sample.p99().map(|p99| unit.format(p99))) {
        (Metric::Failover, Some(p99)) => t!("reading-failovers", p50, p99),
        (Metric::Failover, None) => t!("reading-failovers-median", p50),
        (Metric::Latency, Some(p99)) => t!("reading-requests", p50, p99),
        (Metric::Latency, None) => t!("reading-requests-median", p50),
        (_, Some(p99)) => t!("reading-runs", p50, p99),
        (_, None) => t!("reading-runs-median", p50),
    })
}

/// Names the samples with the lowest and the highest median or mean. Empty samples are ignored.
pub fn extremes<'a>(
    metric: Metric,
    samples: impl IntoIterator<Item = (String, &'a Sample)>,
) -> Option<String> {
    let mut samples: Vec<_> = samples.into_iter().collect();
    samples.retain(|(_, sample)| !sample.values().is_empty());
    let value = |sample: &Sample| sample.get(metric.statistic());
    samples.sort_by(|a, b| value(a.1).total_cmp(&value(b.1)));
    let ((lowest, first), (highest, last)) = (samples.first()?, samples.last()?);
    let [low, high] = [first, last].map(|sample| AxisUnit::of(metric).format(value(sample)));
    Some(match metric.statistic() {
        Statistic::Mean if low == high => t!("reading-equal-means", low),
        Statistic::Mean => t!("reading-means", low, lowest, high, highest),
        Statistic::Quantile(_) if low == high => t!("reading-equal-medians", low),
        Statistic::Quantile(_) => t!("reading-medians", low, lowest, high, highest),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_distribution_is_read_at_its_median_and_its_tail() {
        let steps =
            |slow: f64, count| Sample::new([vec![20.0; 1_000 - count], vec![slow; count]].concat());
        assert_eq!(
            distribution(Metric::Latency, &steps(300.0, 100)).unwrap(),
            "Half of the requests complete within 20 ms, and 99% within 300 ms."
        );
        assert_eq!(
            distribution(Metric::Failover, &steps(f64::INFINITY, 300)).unwrap(),
            "Only 70% of the failovers complete."
        );
        assert_eq!(
            distribution(Metric::Latency, &Sample::new([20.0; 100])).unwrap(),
            "Half of the requests complete within 20 ms."
        );
        assert_eq!(distribution(Metric::Latency, &Sample::new([])), None);
    }

    #[test]
    fn extremes_are_named_and_empty_samples_are_ignored() {
        let samples = [vec![40.0], vec![], vec![90.0], vec![10.0]].map(Sample::new);
        let named = || {
            ["a", "b", "c", "d"]
                .map(str::to_owned)
                .into_iter()
                .zip(&samples)
        };
        assert_eq!(
            extremes(Metric::Latency, named()).unwrap(),
            "The median ranges from 10 ms (d) to 90 ms (c)."
        );
        assert_eq!(
            extremes(Metric::Latency, named().take(2)).unwrap(),
            "The median is 40 ms."
        );
    }
}
