//! What the reader can turn, and the text in which links and jobs say it.

use raftworks_view::link::{LinkError, Pairs};
use raftworks_view::page::Room;

use crate::parameters::{ASK, LabParameters, parse_parameter};
use std::fmt;

use crate::failover::presets::Timing;
use raftworks_sim::Span;
use raftworks_sim::scenario::{Us, parse_time};

use super::of_the_paper;
use crate::failover::words;
use raftworks_view::link::Wanted;

/// What the reader can choose, in microseconds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Dial {
    /// The shortest election timeout.
    Shortest,
    /// How much longer it can be, at random.
    RandomPart,
    /// To another server and back.
    RoundTrip,
    /// A write to disk.
    Disk,
}

/// All of them, in the order of the page.
pub const DIALS: [Dial; 4] = [
    Dial::Shortest,
    Dial::RandomPart,
    Dial::RoundTrip,
    Dial::Disk,
];

impl Dial {
    /// What can be chosen, in microseconds.
    pub fn steps(self) -> &'static [u64] {
        match self {
            Dial::Shortest => &[
                12_000, 25_000, 50_000, 75_000, 100_000, 150_000, 200_000, 300_000, 500_000,
                1_000_000,
            ],
            Dial::RandomPart => &[
                1_000, 5_000, 12_000, 25_000, 50_000, 100_000, 150_000, 200_000, 300_000, 500_000,
                1_000_000,
            ],
            Dial::RoundTrip => &[
                100, 250, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 70_000, 150_000,
            ],
            Dial::Disk => &[50, 200, 500, 1_000, 2_780, 5_000, 10_000, 20_000],
        }
    }

    /// The least and the most that can be chosen.
    fn bounds(self) -> (u64, u64) {
        let steps = self.steps().iter().copied();
        (steps.clone().min().unwrap_or(0), steps.max().unwrap_or(0))
    }

    /// What it says of a cluster.
    pub fn of(self, timing: Timing) -> u64 {
        let (from, to) = timing.election_timeout;
        match self {
            Dial::Shortest => from,
            Dial::RandomPart => to - from,
            Dial::RoundTrip => timing.round_trip,
            Dial::Disk => timing.disk,
        }
    }

    /// The same cluster with another value.
    #[must_use]
    pub fn set(self, mut timing: Timing, us: u64) -> Timing {
        let (from, to) = timing.election_timeout;
        match self {
            Dial::Shortest => timing.election_timeout = (us, us + (to - from)),
            Dial::RandomPart => timing.election_timeout = (from, from + us),
            Dial::RoundTrip => timing.round_trip = us,
            Dial::Disk => timing.disk = us,
        }
        timing
    }

    /// What it is called, and what it says.
    pub fn said(self, timing: Timing) -> (&'static str, String) {
        let words = words::elections();
        let name = match self {
            Dial::Shortest => words.shortest,
            Dial::RandomPart => words.random_part,
            Dial::RoundTrip => words.round_trip,
            Dial::Disk => words.disk,
        };
        let value = match self {
            Dial::RandomPart => words::span(timing.election_timeout.1),
            _ => words::span(self.of(timing)),
        };
        (name, value)
    }
}

/// What is measured.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Experiment {
    /// The reader's setting.
    pub now: Timing,
    /// The one that they compare it with.
    pub before: Option<Timing>,
}

impl Default for Experiment {
    fn default() -> Experiment {
        Experiment {
            now: Timing::PAPER,
            before: None,
        }
    }
}

impl Experiment {
    /// The settings that are measured: the reader's first.
    pub(super) fn timings(&self) -> Vec<Timing> {
        let mut timings = vec![self.now];
        match self.before {
            Some(before) => timings.push(before),
            None => timings.extend(of_the_paper()),
        }
        timings
    }
}

/// A setting as links and jobs say it.
pub(crate) struct Told(pub(crate) Timing);

impl fmt::Display for Told {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Told(timing) = self;
        let (from, to) = timing.election_timeout;
        write!(
            out,
            "{ELECTION_TIMEOUT} {} {ROUND_TRIP} {} {DISK} {}",
            Span::between(from, to),
            Us(timing.round_trip),
            Us(timing.disk)
        )
    }
}

const ELECTION_TIMEOUT: &str = "election-timeout";
const ROUND_TRIP: &str = "round-trip";
const DISK: &str = "disk";

/// Reads what [`Told`] says; what it leaves out is as in the paper. What cannot be so is
/// returned, with what was expected there.
pub(crate) fn read_timing(text: &str) -> Result<Timing, (&str, Wanted)> {
    let mut timing = Timing::PAPER;
    let mut words = text.split_whitespace();
    while let Some(name) = words.next() {
        let value = words.next().unwrap_or_default();
        match name {
            ELECTION_TIMEOUT => {
                let (from, to) = value.split_once("..").unwrap_or((value, ""));
                let from = time(from, Dial::Shortest.bounds())?;
                let (least, most) = Dial::RandomPart.bounds();
                timing.election_timeout = (from, time(to, (from + least, from + most))?);
            }
            ROUND_TRIP => timing.round_trip = time(value, Dial::RoundTrip.bounds())?,
            DISK => timing.disk = time(value, Dial::Disk.bounds())?,
            _ => return Err((name, Wanted::OneOf("election-timeout, round-trip, disk"))),
        }
    }
    Ok(timing)
}

fn time(text: &str, (least, most): (u64, u64)) -> Result<u64, (&str, Wanted)> {
    let us = parse_time(text).map(|time| time.0);
    let us = us.filter(|us| (least..=most).contains(us));
    us.ok_or((text, Wanted::TimeBetween(least, most)))
}

impl LabParameters for Experiment {
    const ROOM: Room = Room::Lab("elections");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        let before = self.before.map(|it| ("before", Told(it).to_string()));
        [(ASK, Told(self.now).to_string())]
            .into_iter()
            .chain(before)
            .collect()
    }

    fn from_query(query: &Pairs, _: &raftworks_sim::World) -> Result<Option<Self>, LinkError> {
        Ok(Some(Experiment {
            now: parse_parameter(query, ASK, read_timing)?.unwrap_or(Timing::PAPER),
            before: parse_parameter(query, "before", read_timing)?,
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_reads_back() {
        let timing = Dial::Shortest.set(Timing::PAPER, 50_000);
        let text = Told(timing).to_string();
        assert_eq!(
            text,
            "election-timeout 50ms..200ms round-trip 250us disk 2780us"
        );
        assert_eq!(read_timing(&text), Ok(timing));
        assert_eq!(read_timing(""), Ok(Timing::PAPER));
        for (wrong, found) in [
            ("disk", ""),
            ("disk 1h", "1h"),
            ("round-trip 0ms", "0ms"),
            ("election-timeout 150ms", ""),
            ("election-timeout 300ms..150ms", "150ms"),
            ("election-timeout 1us..2us", "1us"),
            ("heartbeat 5ms", "heartbeat"),
        ] {
            assert_eq!(read_timing(wrong).map_err(|it| it.0), Err(found), "{wrong}");
        }
    }
}
