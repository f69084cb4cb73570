//! Messages that all measuring labs share.

#![allow(missing_docs, reason = "the fields are messages")]

mod de;
mod en;

use raftworks_view::i18n::{Language, language};
pub(crate) use raftworks_view::words::{NO_VALUE};
use raftworks_view::i18n::{decimal, span};

use super::metric::Metric;
use crate::text::Text;

/// The shared messages.
pub struct Shared {
    pub how: &'static str,
    pub half_never: &'static str,
    pub use_these: &'static str,
    /// Takes the outcome along: the chart, the numbers, and the command.
    pub save: &'static str,
    pub save_chart: &'static str,
    pub save_table: &'static str,
    pub copy_command: &'static str,
    /// What can be measured: what it is called, and what stands
    /// above a chart of how much of it stays below which value.
    pub measures: Measures,
    /// That, for each value of a setting.
    pub by: Text<2>,
    /// The names of two curves: so many stay below.
    pub of_2: &'static str,
    pub of_100: &'static str,
    pub stop: &'static str,
    pub go_on: &'static str,
    pub save_scenario: &'static str,
}

texts_of! { Measures((&'static str, &'static str)) for Metric {
    without_leader: Metric::Failover,
    latency: Metric::Latency,
    throughput: Metric::Throughput,
    elections: Metric::Elections,
    messages: Metric::Messages,
} }

/// Returns a metric's name, and the title of its CDF chart.
pub fn measured(metric: Metric) -> (&'static str, &'static str) {
    experiment().measures.of(metric)
}

/// Returns the messages in the current language.
pub fn experiment() -> &'static Shared {
    match language() {
        Language::English => &en::SHARED,
        Language::German => &de::SHARED,
    }
}
