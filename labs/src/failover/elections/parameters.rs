//! The settings of the election lab, a page that charts how long it takes to replace a crashed
//! leader. The user changes the settings with sliders, and they are stored in the page's URL.

use raftworks_sim::scenario::{DisplayMicros, parse_time};
use raftworks_sim::{DelayDistribution, World};
use raftworks_view::app::share_link::{ExpectedValue, LinkError, Pairs};
use raftworks_view::app::state::Tab;
use raftworks_view::i18n;

use crate::failover::leader_crash::ElectionTiming;
use crate::parameters::{InvalidValue, LabParameters, MAIN_PARAM, parse_parameter};
use crate::t;

/// The URL parameter for the baseline.
const BASELINE_PARAM: &str = "before";

/// The inputs of the election lab.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ElectionParameters {
    /// The timing that the sliders show.
    pub timing: ElectionTiming,
    /// An earlier timing that the user pinned for comparison.
    pub baseline: Option<ElectionTiming>,
}

impl Default for ElectionParameters {
    fn default() -> ElectionParameters {
        ElectionParameters {
            timing: ElectionTiming::PAPER,
            baseline: None,
        }
    }
}

impl LabParameters for ElectionParameters {
    const TAB: Tab = Tab::Lab("elections");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        let mut query = vec![(MAIN_PARAM, format_timing(self.timing))];
        query.extend(
            self.baseline
                .map(|timing| (BASELINE_PARAM, format_timing(timing))),
        );
        query
    }

    fn from_query(query: &Pairs, _: &World) -> Result<Option<Self>, LinkError> {
        Ok(Some(ElectionParameters {
            timing: parse_parameter(query, MAIN_PARAM, parse_timing)?
                .unwrap_or(ElectionTiming::PAPER),
            baseline: parse_parameter(query, BASELINE_PARAM, parse_timing)?,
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
            TimingSlider::Disk => &[50, 200, 500, 1_000, 2_780, 5_000, 10_000, 20_000],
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
        timing
    }

    /// Returns the slider's label in the current language.
    pub fn label(self) -> &'static str {
        match self {
            TimingSlider::MinTimeout => t!("elections-shortest"),
            TimingSlider::TimeoutSpread => t!("elections-random-part"),
            TimingSlider::RoundTrip => t!("elections-round-trip"),
            TimingSlider::Disk => t!("elections-disk"),
        }
    }

    /// Formats the value next to the slider. For the spread, that is the longest timeout.
    pub fn value_text(self, timing: ElectionTiming) -> String {
        i18n::duration(match self {
            TimingSlider::TimeoutSpread => timing.election_timeout.1,
            _ => self.value_us(timing),
        })
    }

    /// Parses a time within the slider's range, shifted up by `offset_us`.
    fn parse(self, text: &str, offset_us: u64) -> Result<u64, InvalidValue<'_>> {
        let steps = self.steps_us();
        let [min, max] = [steps.first(), steps.last()].map(|us| offset_us + us.unwrap_or(&0));
        let us = parse_time(text).map(|time| time.0);
        us.filter(|us| (min..=max).contains(us))
            .ok_or((text, ExpectedValue::TimeBetween(min, max)))
    }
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

/// Parses the output of [`format_timing`]. Omitted settings default to the paper's.
fn parse_timing(text: &str) -> Result<ElectionTiming, InvalidValue<'_>> {
    let mut timing = ElectionTiming::PAPER;
    let mut words = text.split_whitespace();
    while let Some(name) = words.next() {
        let value = words.next().unwrap_or_default();
        match name {
            "election-timeout" => {
                let (min, max) = value.split_once("..").unwrap_or((value, ""));
                let min_us = TimingSlider::MinTimeout.parse(min, 0)?;
                timing.election_timeout = (min_us, TimingSlider::TimeoutSpread.parse(max, min_us)?);
            }
            "round-trip" => timing.round_trip_us = TimingSlider::RoundTrip.parse(value, 0)?,
            "disk" => timing.disk_us = TimingSlider::Disk.parse(value, 0)?,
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
            ("election-timeout 150ms", ""),
            ("election-timeout 300ms..150ms", "150ms"),
            ("election-timeout 1us..2us", "1us"),
            ("heartbeat 5ms", "heartbeat"),
        ] {
            assert_eq!(
                parse_timing(text).map_err(|it| it.0),
                Err(invalid),
                "{text}"
            );
        }
    }
}
