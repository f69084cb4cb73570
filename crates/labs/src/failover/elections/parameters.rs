//! The settings of the election lab, a page that charts how long it takes to replace a crashed
//! leader. The user changes the settings with sliders, and they are stored in the page's URL.

use std::ops::RangeInclusive;

use raftworks_scenario::{ScenarioWorld, parse_time};
use raftworks_sim::DelayDistribution;
use raftworks_sim::notation::DisplayMicros;
use raftworks_view::app::share_link::{ExpectedValue, LinkError, Pairs};
use raftworks_view::app::state::Tab;
use raftworks_view::i18n;

use crate::failover::cluster::{Cluster, LATENCY_RANGE_US, MAX_TIME_US};
use crate::failover::leader_crash::ElectionTiming;
use crate::parameters::{InvalidValue, LabParameters, parse_parameter};
use crate::t;

/// The URL parameter for the sliders.
const TIMING_PARAM: &str = "timing";
/// The URL parameter for the baseline.
const BASELINE_PARAM: &str = "baseline";

/// The inputs of the election lab.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ElectionParameters {
    /// The timing that the user has set, or `None` for that of their cluster.
    pub timing: Option<ElectionTiming>,
    /// An earlier timing that the user pinned for comparison.
    pub baseline: Option<ElectionTiming>,
}

impl LabParameters for ElectionParameters {
    const TAB: Tab = Tab::Lab("failover");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        let timings = [(TIMING_PARAM, self.timing), (BASELINE_PARAM, self.baseline)].into_iter();
        timings
            .filter_map(|(name, timing)| Some((name, format_timing(timing?))))
            .collect()
    }

    fn from_query(query: &Pairs, world: &ScenarioWorld) -> Result<Option<Self>, LinkError> {
        let own = ElectionTiming::of(&Cluster::of(world));
        Ok(Some(ElectionParameters {
            timing: parse_parameter(query, TIMING_PARAM, |text| parse_timing(text, own))?,
            baseline: parse_parameter(query, BASELINE_PARAM, |text| parse_timing(text, own))?,
        }))
    }
}

/// A slider that sets one part of an [`ElectionTiming`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimingSlider {
    /// The shortest election timeout.
    MinTimeout,
    /// The width of the election timeout range.
    TimeoutSpread,
    /// The round-trip time.
    RoundTrip,
    /// The disk latency.
    Disk,
}

impl TimingSlider {
    /// All sliders, in the order of the form.
    pub const ALL: [TimingSlider; 4] = [
        TimingSlider::MinTimeout,
        TimingSlider::TimeoutSpread,
        TimingSlider::RoundTrip,
        TimingSlider::Disk,
    ];

    /// Returns the selectable values in ascending order.
    pub fn steps_us(self) -> &'static [u64] {
        match self {
            TimingSlider::MinTimeout => &[
                12_000, 25_000, 50_000, 75_000, 100_000, 150_000, 200_000, 300_000, 500_000,
                1_000_000,
            ],
            TimingSlider::TimeoutSpread => &[
                1_000, 5_000, 12_000, 25_000, 50_000, 100_000, 150_000, 200_000, 300_000, 500_000,
                1_000_000,
            ],
            TimingSlider::RoundTrip => &[
                100, 250, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 70_000, 150_000,
            ],
            TimingSlider::Disk => &[50, 200, 500, 1_000, 2_500, 5_000, 10_000, 20_000],
        }
    }

    /// Returns the slider's value.
    pub fn value_us(self, timing: ElectionTiming) -> u64 {
        let (min_us, max_us) = timing.election_timeout;
        match self {
            TimingSlider::MinTimeout => min_us,
            TimingSlider::TimeoutSpread => max_us - min_us,
            TimingSlider::RoundTrip => timing.round_trip_us,
            TimingSlider::Disk => timing.disk_us,
        }
    }

    /// Returns `timing` with the slider moved to `us`.
    #[must_use]
    pub fn set(self, mut timing: ElectionTiming, us: u64) -> ElectionTiming {
        let (min_us, max_us) = timing.election_timeout;
        match self {
            TimingSlider::MinTimeout => timing.election_timeout = (us, us + (max_us - min_us)),
            TimingSlider::TimeoutSpread => timing.election_timeout = (min_us, min_us + us),
            TimingSlider::RoundTrip => timing.round_trip_us = us,
            TimingSlider::Disk => timing.disk_us = us,
        }
        timing.election_timeout.1 = timing.election_timeout.1.min(MAX_TIME_US);
        timing
    }

    /// Returns the slider's label.
    pub fn label(self) -> &'static str {
        match self {
            TimingSlider::MinTimeout => t!("elections-min-timeout"),
            TimingSlider::TimeoutSpread => t!("elections-timeout-width"),
            TimingSlider::RoundTrip => t!("elections-round-trip"),
            TimingSlider::Disk => t!("elections-disk"),
        }
    }

    /// Formats the value next to the slider.
    pub fn value_text(self, timing: ElectionTiming) -> String {
        i18n::duration(self.value_us(timing))
    }
}

/// Parses a time. A cluster's own values may lie beyond the ends of the sliders.
fn parse_us(text: &str, range: RangeInclusive<u64>) -> Result<u64, InvalidValue<'_>> {
    let us = parse_time(text).map(|time| time.0);
    us.filter(|us| range.contains(us)).ok_or((
        text,
        ExpectedValue::TimeBetween(*range.start(), *range.end()),
    ))
}

fn format_timing(timing: ElectionTiming) -> String {
    let (min_us, max_us) = timing.election_timeout;
    format!(
        "election-timeout {} round-trip {} disk {}",
        DelayDistribution::between(min_us, max_us),
        DisplayMicros(timing.round_trip_us),
        DisplayMicros(timing.disk_us)
    )
}

/// Parses the output of [`format_timing`]. Omitted settings keep their values in `timing`.
fn parse_timing(
    text: &str,
    mut timing: ElectionTiming,
) -> Result<ElectionTiming, InvalidValue<'_>> {
    let mut words = text.split_whitespace();
    while let Some(name) = words.next() {
        let value = words.next().unwrap_or_default();
        match name {
            "election-timeout" => {
                let (min, max) = value.split_once("..").unwrap_or((value, value));
                let min_us = parse_us(min, 1_000..=MAX_TIME_US)?;
                timing.election_timeout = (min_us, parse_us(max, min_us..=MAX_TIME_US)?);
            }
            "round-trip" => timing.round_trip_us = parse_us(value, LATENCY_RANGE_US)?,
            "disk" => timing.disk_us = parse_us(value, LATENCY_RANGE_US)?,
            _ => {
                return Err((
                    name,
                    ExpectedValue::OneOf("election-timeout, round-trip, disk"),
                ));
            }
        }
    }
    Ok(timing)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_timing_round_trips_and_invalid_parts_are_named() {
        let timing = TimingSlider::MinTimeout.set(ElectionTiming::PAPER, 50_000);
        let text = format_timing(timing);
        let parse_timing = |text| parse_timing(text, ElectionTiming::PAPER);
        assert_eq!(
            text,
            "election-timeout 50ms..200ms round-trip 250us disk 2780us"
        );
        assert_eq!(parse_timing(&text), Ok(timing));
        assert_eq!(parse_timing(""), Ok(ElectionTiming::PAPER));
        for (text, invalid) in [
            ("disk", ""),
            ("disk 1h", "1h"),
            ("round-trip 0ms", "0ms"),
            ("election-timeout 300ms..150ms", "150ms"),
            ("election-timeout 1us..2us", "1us"),
            ("heartbeat 5ms", "heartbeat"),
        ] {
            assert_eq!(
                parse_timing(text).map_err(|error| error.0),
                Err(invalid),
                "{text}"
            );
        }
    }
}
