//! Provides text for the reports of the failover and performance labs. It names each
//! metric and its chart, and formats durations.

use raftworks_view::i18n::decimal;

use super::charts::{AxisScale, AxisTitles};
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
        Metric::Elections => (
            t!("experiment-measures-elections"),
            t!("experiment-share-of-runs"),
        ),
        Metric::Messages => (
            t!("experiment-measures-messages"),
            t!("experiment-share-of-runs"),
        ),
    }
}

/// Returns the axis titles for the CDF of a metric.
pub fn cdf_titles(metric: Metric, scale: &AxisScale) -> AxisTitles {
    let (name, share) = metric_labels(metric);
    AxisTitles {
        x: scale.title(name),
        y: share.to_owned(),
    }
}

/// Formats a configured duration without rounding it.
pub(crate) fn exact_duration(us: u64) -> String {
    if us < 1_000_000 {
        decimal(us as f64 / 1e3, 3) + " ms"
    } else {
        decimal(us as f64 / 1e6, 6) + " s"
    }
}

/// Formats a configured range of durations without rounding it.
pub(crate) fn exact_range(min_us: u64, max_us: u64) -> String {
    if min_us == max_us {
        return exact_duration(min_us);
    }
    t!(
        "elections-from-to",
        duration = exact_duration(min_us),
        other_duration = exact_duration(max_us)
    )
}

/// Formats a duration in seconds, minutes, hours or days, using the largest unit that fits.
pub fn format_duration(seconds: f64) -> String {
    if seconds > 0.0 && seconds < 1.0 {
        return t!("quorum-under-a-second").to_owned();
    }
    let units = [1.0, 60.0, 3_600.0, 86_400.0];
    let index = units.iter().rposition(|unit| seconds >= *unit);
    let index = index.unwrap_or(0);
    let value = seconds / units[index];
    let digits = u32::from(value < 9.95 && index > 1);
    let value = decimal(value, digits);
    match index {
        0 => t!("quorum-in-seconds", value),
        1 => t!("quorum-in-minutes", value),
        2 => t!("quorum-in-hours", value),
        _ => t!("quorum-in-days", value),
    }
}
