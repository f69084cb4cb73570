//! Sets up the experiment in §9.3 of the Raft paper: crash the leader and measure how long it takes
//! to elect a new one. A *case* is one choice of election timeouts, network and disks. This module
//! also summarizes the results of each case.

use std::ops::Range;
use std::sync::Arc;

use raftworks_scenario::{ParseError, Scenario};
use raftworks_sim::DelayDistribution;
use raftworks_view::describe::NO_VALUE;

use super::cluster::DISK_SPREAD;
use crate::experiment::charts::CdfCurve;
use crate::experiment::labels::number;
use crate::experiment::outage::ElectionEnd;
use crate::experiment::statistics::{Sample, Statistic};
use crate::experiment::{Probe, Series};

/// The number of crashes that are simulated for an [`ElectionTiming`], as in the paper.
pub const CRASHES: u64 = 1_000;

/// The number of standard errors by which a result must miss its tolerance to differ. Figure 16
/// needs about 30 comparisons, so each uses a 99.9% confidence interval.
const Z_DIFFERS: f64 = 3.29;

/// The shortest and the longest election timeout, in microseconds.
pub type TimeoutRange = (u64, u64);

/// The times that determine how long an election takes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ElectionTiming {
    /// The range of the randomized election timeout.
    pub election_timeout: TimeoutRange,
    /// The median round-trip time between servers.
    pub round_trip_us: u64,
    /// The median latency of a disk write.
    pub disk_us: u64,
}

impl ElectionTiming {
    /// The paper's setup. Its disk latency was not published, and is fitted to Figure 16.
    pub const PAPER: ElectionTiming = ElectionTiming {
        election_timeout: (150_000, 300_000),
        round_trip_us: 250,
        disk_us: 2_780,
    };

    /// Returns the heartbeat interval that the paper uses: half of the shortest timeout.
    pub fn paper_heartbeat_us(self) -> u64 {
        self.election_timeout.0 / 2
    }

    /// Builds the paper's experiment: the leader of five servers crashes, and the logs of two of
    /// the others are too short for them to win.
    pub(crate) fn case_with_time_limit(self, heartbeat_us: u64, limit_s: u64) -> FailoverCase {
        let (min, max) = self.election_timeout;

        // One direction takes from 20% to 80% of the round trip, which is half on average.
        let fast = self.round_trip_us / 5;
        let slow = (self.round_trip_us * 4).div_ceil(5);
        let fast_disk = self.disk_us as f64 / DISK_SPREAD;
        let slow_disk = self.disk_us as f64 * DISK_SPREAD;

        let name = DelayDistribution::between(min, max).to_string();
        FailoverCase {
            short_name: name.clone(),
            name,
            text: format!(
                "servers 5\nuntil {limit_s}s\nelection-timeout {min}us..{max}us\n\
                 heartbeat {heartbeat_us}us\nlatency {fast}us..{slow}us\n\
                 disk {fast_disk:.0}us~{slow_disk:.0}us\n\
                 log 1: 1 1 1 1 1 term 1\nlog 2: 1 term 1\nlog 3: 1 1 term 1\nlog 4: 1 1 1 term 1\n\
                 log 5: 1 1 1 1 term 1\nat 0s crash 1\n"
            ),
            runs: CRASHES,
            crash_window_us: heartbeat_us,
            end: ElectionEnd::AllFollowing,
            published: Vec::new(),
        }
    }
}

/// One configuration of a failover experiment, which is one curve in a chart.
#[derive(Clone, PartialEq, Debug)]
pub struct FailoverCase {
    /// The label in reports.
    pub name: String,
    /// The label in charts and in the playground's table. Two cases may share it.
    pub short_name: String,
    /// The text of a scenario that starts without a leader.
    pub text: String,
    /// The default number of runs.
    pub runs: u64,
    /// The time after its last heartbeat within which the leader crashes. See
    /// [`Probe::FirstElection`].
    pub crash_window_us: u64,
    /// The event that ends the failover.
    pub end: ElectionEnd,
    /// The results to compare with.
    pub published: Vec<PublishedValue>,
}

/// A published statistic of the election time.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct PublishedValue {
    /// The statistic that was published.
    pub statistic: Statistic,
    /// The published value, in milliseconds.
    pub ms: f64,
    /// The largest relative deviation that counts as a match.
    pub tolerance: f64,
}

impl FailoverCase {
    /// Returns the series for `seeds`, or for the default number of runs if `seeds` is `None`.
    /// Fails if the scenario does not parse.
    pub fn series(&self, seeds: Option<&Range<u64>>) -> Result<Series, ParseError> {
        Ok(Series {
            scenario: Arc::new(Scenario::parse(&self.text)?),
            probe: Probe::FirstElection {
                end: self.end,
                crash_window_us: self.crash_window_us,
            },
            seeds: seeds.cloned().unwrap_or(0..self.runs),
        })
    }

    /// Returns the published value of a statistic, in milliseconds.
    pub fn published_ms(&self, statistic: Statistic) -> Option<f64> {
        self.published
            .iter()
            .find(|value| value.statistic == statistic)
            .map(|value| value.ms)
    }
}

/// The results of a [`FailoverCase`].
#[derive(Clone, PartialEq, Debug)]
pub struct FailoverResults {
    /// The configuration that was measured.
    pub case: FailoverCase,
    /// The election time of each finished run.
    pub times_ms: Sample,
}

/// The outcome of comparing results with the published ones.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Agreement {
    /// All statistics are within their tolerances.
    Matches,
    /// Some statistics are outside their tolerances, but by no more than sampling error.
    WithinSamplingError,
    /// The whole confidence interval of at least one statistic is outside its tolerance.
    Differs,
    /// Fewer than half of the default number of runs have finished.
    TooFewRuns,
    /// The case has no published results.
    NotPublished,
}

impl FailoverResults {
    /// Compares the results with the published ones.
    pub fn agreement(&self) -> Agreement {
        let matches = |value: &PublishedValue| {
            (self.times_ms.get(value.statistic) / value.ms - 1.0).abs() <= value.tolerance
        };
        let may_match = |value: &PublishedValue| {
            let (low, high) = self.times_ms.normal_interval(value.statistic, Z_DIFFERS);
            low <= value.ms * (1.0 + value.tolerance) && high >= value.ms * (1.0 - value.tolerance)
        };

        if self.case.published.is_empty() {
            Agreement::NotPublished
        } else if (self.times_ms.run_count() as u64) < self.case.runs / 2 {
            Agreement::TooFewRuns
        } else if self.case.published.iter().all(matches) {
            Agreement::Matches
        } else if self.case.published.iter().all(may_match) {
            Agreement::WithinSamplingError
        } else {
            Agreement::Differs
        }
    }

    /// Formats a statistic in milliseconds, with its published value in parentheses.
    pub fn comparison(&self, statistic: Statistic) -> String {
        let simulated = match statistic {
            Statistic::Quantile(0.99..) if self.times_ms.p99().is_none() => NO_VALUE.to_owned(),
            _ => number(self.times_ms.get(statistic)),
        };
        match self.case.published_ms(statistic) {
            Some(published) => format!("{simulated} ({})", number(published)),
            None => simulated,
        }
    }

    /// Returns the curve of the failover times, with the published quantiles.
    pub(super) fn curve(&self) -> CdfCurve<'_> {
        let published = self
            .case
            .published
            .iter()
            .filter_map(|value| match value.statistic {
                Statistic::Quantile(fraction) => Some((value.ms, fraction)),
                Statistic::Mean => None,
            });
        CdfCurve {
            name: self.case.short_name.clone(),
            sample: &self.times_ms,
            published: published.collect(),
        }
    }
}
