//! Provides localized text for the reports of the failover and performance labs. It names each
//! metric and its chart, and formats durations.

use raftworks_view::i18n::decimal;

use super::metric::Metric;
use crate::t;

/// Returns a metric's name, and the title of its CDF chart.
pub fn metric_labels(metric: Metric) -> (&'static str, &'static str) {
    match metric {
        Metric::Failover => (
            t!("experiment-measures-failover"),
            t!("experiment-measures-failover.description"),
        ),
        Metric::Latency => (
            t!("experiment-measures-latency"),
            t!("experiment-measures-latency.description"),
        ),
        Metric::Throughput => (
            t!("experiment-measures-throughput"),
            t!("experiment-measures-throughput.description"),
        ),
        Metric::Elections => (
            t!("experiment-measures-elections"),
            t!("experiment-measures-elections.description"),
        ),
        Metric::Messages => (
            t!("experiment-measures-messages"),
            t!("experiment-measures-messages.description"),
        ),
    }
}

/// Formats a duration in seconds, minutes, hours or days, using the largest unit that fits.
pub fn format_duration(seconds: f64) -> String {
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
