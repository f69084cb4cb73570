//! Messages of the performance lab.

#![allow(missing_docs, reason = "the fields are messages")]

mod de;
mod en;

use raftworks_view::i18n::{Language, language};
pub(crate) use raftworks_view::words::{problem};
use raftworks_view::i18n::{decimal};

use crate::experiment::critical_path::{Bottleneck, DelaySource};
use crate::experiment::metric::Metric;
pub(crate) use crate::experiment::words::{experiment, measured};

use crate::text::Text;

/// The texts of this file.
pub struct Measuring {
    pub question: &'static str,
    /// So many runs of so many.
    pub runs: Text<2>,
    /// Where nobody knows how many it takes.
    pub under_way: &'static str,
    /// What is measured, and the one thing that is not in all runs alike.
    pub measured: &'static str,
    pub load: &'static str,
    /// Other settings.
    pub settings: &'static str,
    pub example: &'static str,
    pub find_better: &'static str,
    pub use_them: &'static str,
    /// The middle of what was measured.
    pub answers: Medians,
    pub nothing: &'static str,
    /// What happens in the runs.
    pub again_and_again: &'static str,
    /// Where the truth is.
    pub sure: Text<2>,
    pub adds_client: &'static str,
    pub adds_crash: &'static str,
    /// Names of curves.
    pub as_it_stands: &'static str,
    pub best: &'static str,
    /// A setting, and of how many it is the best.
    pub best_of: Text<2>,
    /// Compared with the reader's own settings.
    pub same: &'static str,
    pub less: Text<1>,
    pub more: Text<1>,
    /// What came of a search for better settings, and of each of them.
    pub better: Text<1>,
    pub nothing_better: &'static str,
    pub how_tried: &'static str,
    pub unclear: &'static str,
    pub worse: &'static str,
    pub kept: Text<1>,
    pub hardly: Text<1>,
    pub worse_by: Text<1>,
    /// More and more requests.
    pub requests_a_second: &'static str,
    pub bears: Text<1>,
    pub bears_so_far: Text<1>,
    pub more_and_more: &'static str,
    pub saturated: &'static str,
    pub not_tried: &'static str,
    /// What holds the cluster back, and its share of the time.
    pub limits: Bottlenecks,
    /// What cannot be asked.
    pub too_many_runs: Text<2>,
    pub too_many_lists: &'static str,
    pub no_list: &'static str,
}

texts_of! { Bottlenecks(Text<1>) for DelaySource {
    clients: DelaySource::Clients,
    network: DelaySource::Network,
    bandwidth: DelaySource::Bandwidth,
    leader_disk: DelaySource::LeaderDisk,
    disks: DelaySource::Disks,
    state_machine: DelaySource::StateMachine,
    turn: DelaySource::Stalls,
    timer: DelaySource::Timer,
    pauses: DelaySource::Idle,
} }

texts_of! { Medians(Text<1>) for Metric {
    without_leader: Metric::Failover,
    latency: Metric::Latency,
    throughput: Metric::Throughput,
    elections: Metric::Elections,
    messages: Metric::Messages,
} }

/// Returns the headline for a metric, with a placeholder for its median or mean.
pub fn answers(metric: Metric) -> Text<1> {
    measuring().answers.of(metric)
}

/// Describes a bottleneck.
pub fn bottleneck(bottleneck: &Bottleneck) -> String {
    let percent = decimal(bottleneck.share * 100.0, 0);
    measuring().limits.of(bottleneck.source).with([&percent])
}

/// Returns the messages in the current language.
pub fn measuring() -> &'static Measuring {
    match language() {
        Language::English => &en::MEASURING,
        Language::German => &de::MEASURING,
    }
}
