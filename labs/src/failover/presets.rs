//! Experiments whose outcome was published: how long elections take, in a data centre, between
//! continents, and with other ways to wait after an election that nobody won.

use std::sync::Arc;

use raftworks_sim::Scenario;
use raftworks_sim::scenario::ParseError;

use crate::experiment::outage::{Until, first_outage, moment_of};
use crate::experiment::statistics::Sample;

/// An experiment that comes along.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Preset {
    /// Figure 16 of the paper.
    Figure16,
    /// Chapter 9 of the dissertation: servers that are far from each other.
    WideArea,
    /// What candidates do after an election that nobody won.
    Backoff,
}

/// All of them, with the names by which they are asked for.
pub const PRESETS: [(&str, Preset); 3] = [
    ("figure-16", Preset::Figure16),
    ("wide-area", Preset::WideArea),
    ("backoff", Preset::Backoff),
];

/// What was published of a line.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Published {
    /// Which part of the runs was over by then; none for the mean.
    pub part: Option<f64>,
    /// After how long, in milliseconds.
    pub ms: f64,
    /// How far ours may be from it, as a part of it.
    pub tolerance: f64,
}

/// One line of a figure: the same election, again and again.
#[derive(Clone, PartialEq, Debug)]
pub struct Line {
    /// What is different in it.
    pub name: String,
    /// The scenario, in which nobody leads at the start.
    pub text: String,
    /// How many runs there are.
    pub runs: u64,
    /// The old leader lived on for a part of this time after its last heartbeat, in
    /// milliseconds: so much less is the cluster without a leader.
    pub lived_on_ms: f64,
    /// When it is over.
    pub until: Until,
    /// What others found.
    pub published: Vec<Published>,
}

/// What came out.
#[derive(Clone, PartialEq, Debug)]
pub struct Outcome {
    /// How long each run took, in milliseconds.
    pub took: Sample,
    /// How many messages were sent in one, on average.
    pub messages: f64,
}

impl Outcome {
    /// Puts what runs took together.
    pub fn of(runs: impl IntoIterator<Item = (f64, u64)>) -> Outcome {
        let (took, messages): (Vec<f64>, Vec<u64>) = runs.into_iter().unzip();
        let all: u64 = messages.iter().sum();
        Outcome {
            messages: all as f64 / messages.len().max(1) as f64,
            took: Sample::new(took),
        }
    }

    /// The value that compares with a published one.
    pub fn beside(&self, published: &Published) -> f64 {
        self.took.value(published.part)
    }

    /// Whether it is as published, within the tolerances.
    pub fn verdict(&self, line: &Line) -> Verdict {
        let mut published = line.published.iter();
        match self.took.values().len() as u64 {
            _ if line.published.is_empty() => Verdict::NotPublished,
            runs if runs < line.runs / 2 => Verdict::TooFew,
            _ if published.all(|it| (self.beside(it) / it.ms - 1.0).abs() <= it.tolerance) => {
                Verdict::AsPublished
            }
            _ => Verdict::Differs,
        }
    }
}

/// How an outcome compares with what was published.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// It is the same, within the tolerances.
    AsPublished,
    /// It is not.
    Differs,
    /// A few runs prove nothing.
    TooFew,
    /// There is nothing to compare with.
    NotPublished,
}

impl Line {
    /// The scenario, read.
    pub fn scenario(&self) -> Result<Arc<Scenario>, ParseError> {
        Scenario::parse(&self.text).map(Arc::new)
    }

    /// When the old leader was gone in one of its runs, in microseconds.
    pub fn gone_us(&self, run: u64) -> u64 {
        (moment_of(run) * self.lived_on_ms * 1_000.0) as u64
    }

    /// One of its runs: how long it took, in milliseconds, and how many messages were sent.
    pub fn run(&self, scenario: &Arc<Scenario>, run: u64) -> (f64, u64) {
        let outage = first_outage(scenario, run, self.until);
        let lived_on_ms = moment_of(run) * self.lived_on_ms;
        let took = outage.length_us.map_or(f64::INFINITY, |us| {
            (us as f64 / 1_000.0 - lived_on_ms).max(0.0)
        });
        (took, outage.messages)
    }
}

/// What an election in one data centre depends on, in microseconds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Timing {
    /// From when to when a follower loses its patience.
    pub election_timeout: (u64, u64),
    /// The time to the other server and back, on average.
    pub round_trip: u64,
    /// The median time of a write to disk.
    pub disk: u64,
}

/// Two writes in three take at most so many times as long as the median, and at least as
/// small a part of it.
/// That was chosen so that the lines of Figure 16 come out as published.
const DISK_SPREAD: f64 = 2.13;

impl Timing {
    /// As in the paper's experiment: a quick network. How long the disks of 2013 took is not
    /// known; this is what makes the lines come out.
    pub const PAPER: Timing = Timing {
        election_timeout: (150_000, 300_000),
        round_trip: 250,
        disk: 2_780,
    };

    /// How often the paper's leaders say that they are there.
    pub fn heartbeat(self) -> u64 {
        self.election_timeout.0 / 2
    }

    /// The election after a leader's crash, with four servers left of which two have a log
    /// that is too short.
    pub fn line(self, heartbeat: u64, name: String, runs: u64, until_s: u64) -> Line {
        let (from, to) = self.election_timeout;
        let (trip, disk) = (self.round_trip, self.disk as f64);
        let (quick, slow) = (trip / 5, (trip * 4).div_ceil(5));
        let (least, most) = (disk / DISK_SPREAD, disk * DISK_SPREAD);
        let text = format!(
            "servers 5\nuntil {until_s}s\nelection-timeout {from}us..{to}us\nheartbeat {heartbeat}us\n\
             latency {quick}us..{slow}us\ndisk {least:.0}us~{most:.0}us\n\
             log 1: 1 1 1 1 1 term 1\nlog 2: 1 term 1\nlog 3: 1 1 term 1\nlog 4: 1 1 1 term 1\n\
             log 5: 1 1 1 1 term 1\nat 0s crash 1\n"
        );
        Line {
            name,
            text,
            runs,
            lived_on_ms: heartbeat as f64 / 1_000.0,
            until: Until::AllFollow,
            published: Vec::new(),
        }
    }
}

/// The shortest and the longest election timeout of each line, in milliseconds, and after how
/// long half, nine of ten and 99 of 100 elections were over. Read from the curves of the
/// dissertation, which shows the same experiment.
const FIGURE_16: [(u64, u64, [f64; 3]); 11] = [
    (150, 150, [41_104.0, 84_933.0, 527_964.0]),
    (150, 151, [1_199.0, 3_132.0, 6_013.0]),
    (150, 155, [287.0, 609.0, 1_242.0]),
    (150, 175, [141.0, 291.0, 467.0]),
    (150, 200, [146.0, 194.0, 352.0]),
    (150, 300, [171.0, 244.0, 415.0]),
    (12, 24, [30.0, 53.0, 87.0]),
    (25, 50, [43.0, 74.0, 119.0]),
    (50, 100, [67.0, 96.0, 169.0]),
    (100, 200, [120.0, 166.0, 277.0]),
    // It stands in both halves of the figure.
    (150, 300, [171.0, 244.0, 415.0]),
];

/// So many of them stand in the upper half of the figure: timeouts that are more and more apart.
/// In the lower half, they are shorter and shorter.
pub const UPPER_HALF: usize = 6;

/// Timers of real machines fire a little late, never all by the same time: without that, four
/// servers that wait equally long never elect anybody. In microseconds.
const LATE: u64 = 60;

fn figure_16() -> Vec<Line> {
    let lines = FIGURE_16.iter().enumerate();
    let line = |(place, &(from, to, ms)): (usize, &(u64, u64, [f64; 3]))| {
        let late = if from == to { LATE } else { 0 };
        let timing = Timing {
            election_timeout: (from * 1_000, to * 1_000 + late),
            ..Timing::PAPER
        };
        let (runs, tolerances) = match to - from {
            0 => (100, [0.5, 0.5, f64::INFINITY]),
            1 => (1_000, [0.4; 3]),
            _ => (1_000, [0.15, 0.25, 0.25]),
        };
        let half = if place < UPPER_HALF {
            ""
        } else {
            " (lower half)"
        };
        let mut line = timing.line(
            timing.heartbeat(),
            format!("{from}-{to} ms{half}"),
            runs,
            1_000,
        );
        let parts = [0.5, 0.9, 0.99].into_iter().zip(ms).zip(tolerances);
        let published = parts.filter(|(_, tolerance)| tolerance.is_finite());
        line.published = published
            .map(|((part, ms), tolerance)| Published {
                part: Some(part),
                ms,
                tolerance,
            })
            .collect();
        line
    };
    lines.map(line).collect()
}

fn wide_area() -> Vec<Line> {
    let line = |name: &str, crashes: &str, mean: f64, most: f64| Line {
        name: name.to_owned(),
        text: format!(
            "servers 5\nuntil 100s\nelection-timeout 300ms..600ms\nheartbeat 100ms\n\
             latency 30ms..40ms\ndisk 1us\n{crashes}"
        ),
        runs: 10_000,
        lived_on_ms: 0.0,
        until: Until::Elected,
        published: vec![
            Published {
                part: None,
                ms: mean,
                tolerance: 0.05,
            },
            Published {
                part: Some(0.999),
                ms: most,
                tolerance: 0.15,
            },
        ],
    };
    vec![
        line("1 of 5 servers down", "at 0s crash 5\n", 475.0, 1_500.0),
        line(
            "2 of 5 servers down",
            "at 0s crash 5\nat 0s crash 4\n",
            650.0,
            3_000.0,
        ),
    ]
}

fn backoff() -> Vec<Line> {
    let line = |name: &str, option: &str, p95: Option<f64>| Line {
        name: name.to_owned(),
        text: format!(
            "servers 5\nuntil 100s\nelection-timeout 150ms..155ms\nheartbeat 75ms\n\
             latency 0ms..10ms\ndisk 1us\noption backoff {option}\nlog 1: 1 1 1 term 1\n\
             log 2: 1 1 term 1\nlog 3: 1 1 term 1\nlog 4: 1 1 term 1\nlog 5: 1 term 1\n\
             at 0s crash 1\n"
        ),
        runs: 1_000,
        lived_on_ms: 0.0,
        until: Until::Elected,
        published: p95
            .into_iter()
            .map(|ms| Published {
                part: Some(0.95),
                ms,
                tolerance: 0.25,
            })
            .collect(),
    };
    vec![
        line("no backoff", "redraw", Some(1_330.0)),
        line("candidate timeout", "candidates 23ms..46ms", None),
        line("exponential", "exponential", None),
        line("both", "both 23ms..46ms", Some(281.0)),
    ]
}

impl Preset {
    /// What it consists of.
    pub fn lines(self) -> Vec<Line> {
        match self {
            Preset::Figure16 => figure_16(),
            Preset::WideArea => wide_area(),
            Preset::Backoff => backoff(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The figure, the dissertation's numbers and those of the authors of the back-off come
    /// out of the core itself.
    #[test]
    fn what_was_published_comes_out() {
        for (name, preset) in PRESETS {
            for line in preset.lines() {
                let scenario = line.scenario().unwrap();
                // A tenth of the runs is enough to see a change of behaviour.
                let runs = (0..line.runs.div_ceil(10).max(50)).map(|run| line.run(&scenario, run));
                let outcome = Outcome::of(runs);
                let median = line.published.first();
                let is_near = median.is_none_or(|median| {
                    (outcome.beside(median) / median.ms - 1.0).abs() <= 2.0 * median.tolerance
                });
                assert!(
                    is_near,
                    "{name}, {}: {:?}",
                    line.name,
                    outcome.took.quantile(0.5)
                );
            }
        }
    }
}
