//! Keeps a client's limit out of the measurements.
//!
//! An open-loop client skips its turn while too many of its requests are in flight, which is just
//! when the cluster is slow. Measuring only the requests that it sent would hide that time: the
//! error is known as *coordinated omission*. If 17% of the turns were skipped, they could be the
//! slowest 17%, so p50 is reported and p90 is withheld.

use raftworks_scenario::ScenarioWorld;
use raftworks_view::i18n::decimal;
use serde::{Deserialize, Serialize};

use crate::t;

/// The highest limit on a client's requests in flight, and the default in an experiment.
pub const MAX_OUTSTANDING: u32 = 1_000;

/// The requests that the clients of some runs skipped, and those that they sent.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct SkippedRequests {
    /// Number of turns that were skipped.
    pub count: u64,
    sent: u64,
    /// The lowest limit at which a client skipped a turn.
    limit: Option<u32>,
}

impl SkippedRequests {
    /// Counts the turns that were skipped in a finished run, whose clients have `sent` requests.
    pub(super) fn new(world: &ScenarioWorld, sent: u64) -> SkippedRequests {
        let skipping = world.clients().iter().filter(|client| client.skipped() > 0);
        let of_clients = skipping.map(|client| SkippedRequests {
            count: client.skipped(),
            sent: 0,
            limit: client.settings().open_loop_limit,
        });
        SkippedRequests {
            sent,
            ..of_clients.sum()
        }
    }

    /// Returns the share of the turns in which a request was sent. Higher quantiles of the latency
    /// are unknown.
    pub(crate) fn sent_share(self) -> f64 {
        if self.count == 0 {
            return 1.0;
        }
        self.sent as f64 / self.turns() as f64
    }

    /// Returns whether the clients offered their load: they skipped at most 1% of their turns.
    pub fn offered_the_load(self) -> bool {
        100 * self.count <= self.turns()
    }

    /// Says which figures of the latency are withheld and why, if any are.
    pub(crate) fn describe_latency(self) -> Option<String> {
        let skipped = self.describe()?;
        let percentile = decimal(100.0 - self.percent(), 1);
        Some(t!("experiment-withheld-latency", skipped, percentile))
    }

    /// Says why the throughput is withheld, if it is.
    pub(crate) fn describe_throughput(self) -> Option<String> {
        if self.offered_the_load() {
            return None;
        }
        let skipped = self.describe()?;
        Some(t!("experiment-withheld-throughput", skipped))
    }

    /// Says how to change a scenario so that its clients skip less.
    pub(crate) fn advice(self) -> String {
        if self.limit == Some(MAX_OUTSTANDING) {
            return t!("experiment-lower-rate").to_owned();
        }
        t!("experiment-raise-limit", limit = MAX_OUTSTANDING)
    }

    fn describe(self) -> Option<String> {
        let limit = self.limit?;
        Some(t!(
            "experiment-skipped",
            count = self.count,
            turns = self.turns(),
            percent = decimal(self.percent(), 1),
            limit
        ))
    }

    fn turns(self) -> u64 {
        self.sent + self.count
    }

    /// Rounds up to a tenth of a percent, so that a share above a threshold is printed above it.
    fn percent(self) -> f64 {
        (1_000 * self.count).div_ceil(self.turns()) as f64 / 10.0
    }
}

impl std::iter::Sum for SkippedRequests {
    fn sum<I: Iterator<Item = SkippedRequests>>(parts: I) -> SkippedRequests {
        let mut total = SkippedRequests::default();
        for part in parts {
            total.count += part.count;
            total.sent += part.sent;
            total.limit = total.limit.into_iter().chain(part.limit).min();
        }
        total
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::Trial;
    use crate::experiment::metric::Metric;

    fn trial(count: u64) -> Trial {
        Trial {
            values: vec![5.0],
            skipped: SkippedRequests {
                count,
                sent: 1_000 - count,
                limit: (count > 0).then_some(8),
            },
            ..Trial::default()
        }
    }

    #[test]
    fn a_percentile_is_withheld_once_the_skipped_share_exceeds_the_share_above_it() {
        for (fraction, above) in [(0.5, 500), (0.9, 100), (0.95, 50), (0.99, 10), (1.0, 0)] {
            let quantile = |count| Metric::Latency.sample(&[trial(count)]).quantile(fraction);
            assert!(quantile(above).is_finite(), "{fraction}");
            assert!(quantile(above + 1).is_nan(), "{fraction}");
        }
    }

    #[test]
    fn throughput_is_withheld_above_one_percent_of_all_runs() {
        let mean = |counts: [u64; 2]| Metric::Throughput.sample(&counts.map(trial)).mean();
        assert!(mean([20, 0]).is_finite());
        assert!(mean([20, 1]).is_nan());
    }

    #[test]
    fn skipped_requests_do_not_change_the_failover_time() {
        assert!(Metric::Failover.sample(&[trial(900)]).mean().is_finite());
    }
}
