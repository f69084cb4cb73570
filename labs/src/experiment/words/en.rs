//! English messages that all measuring labs share.

use super::{Measures, Shared};
use crate::text::text;

pub(super) const SHARED: Shared = Shared {
    how: "How it counts",
    half_never: "Mostly, nobody wins.",
    use_these: "Use these here",
    save: "Save",
    save_chart: "Chart (SVG)",
    save_table: "Numbers (CSV)",
    copy_command: "Copy the command that repeats it",
    measures: Measures {
        without_leader: ("Failover time", "Failovers completed within"),
        latency: ("Latency", "Requests completed within"),
        throughput: (
            "Throughput (requests/s)",
            "Runs with at most this many requests/s",
        ),
        elections: ("Elections per run", "Runs with at most this many elections"),
        messages: (
            "Messages per second",
            "Runs with at most this many messages/s",
        ),
    },
    by: text("{0}, by {1}"),
    of_2: "p50",
    of_100: "p99",
    stop: "Stop",
    go_on: "Go on",
    save_scenario: "Scenario that is measured",
};
