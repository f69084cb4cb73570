//! Messages that all measuring labs share.

pub(crate) use raftworks_view::describe::NO_VALUE;

use super::metric::Metric;
use crate::t;

/// Returns a metric's name, and the title of its CDF chart.
pub fn measured(metric: Metric) -> (&'static str, &'static str) {
    match metric {
        Metric::Failover => (
            t!("experiment-measures-without-leader"),
            t!("experiment-measures-without-leader.description"),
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
