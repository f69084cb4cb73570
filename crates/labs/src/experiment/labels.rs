//! Provides text for the reports of the failover and performance labs. It names each
//! metric and its chart, and formats measurements.

use raftworks_view::describe::NO_VALUE;
use raftworks_view::i18n::decimal;

use super::metric::Metric;
use crate::t;

/// Returns a metric's name, and the title of the vertical axis of its CDF.
pub fn metric_labels(metric: Metric) -> (&'static str, &'static str) {
    match metric {
        Metric::Failover => (
            t!("experiment-measures-failover"),
            t!("experiment-measures-failover.share"),
        ),
        Metric::Latency => (
            t!("experiment-measures-latency"),
            t!("experiment-measures-latency.share"),
        ),
        Metric::Throughput => (
            t!("experiment-measures-throughput"),
            t!("experiment-share-of-runs"),
        ),
    }
}

/// Formats a measurement without its unit, as precisely as the CLI's tables do.
pub(crate) fn number(value: f64) -> String {
    match value {
        _ if value.is_nan() => NO_VALUE.to_owned(),
        f64::INFINITY => "\u{221e}".to_owned(),
        ..1.0 => decimal(value, 3),
        ..100.0 => decimal(value, 1),
        _ => decimal(value, 0),
    }
}
