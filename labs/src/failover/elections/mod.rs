//! The laboratory of elections, as it is shown: how long is a cluster without a leader?
//!
//! What can be asked is in `dials`, who measures it in `measuring`, and how one of
//! the crashes is played in `watch`.

mod measuring;
mod parameters;
mod replay;

use std::fmt::Write as _;

use crate::failover::advice::crash;
use crate::failover::presets::Preset;
pub use crate::failover::presets::{Line, Outcome, Timing};
use raftworks_sim::{Action, Setting, Span};

pub use measuring::Measuring;
pub use parameters::{DIALS, Dial, Experiment};
pub use replay::{Mark, Watched};

use crate::experiment::charts::{Chart, Curve, Scale, Unit, shares};
use crate::failover::words;
use raftworks_view::fixed::cell;

/// How many crashes there are on each line.
pub const RUNS: usize = 1_000;
/// The scale is always the same, so that turning a dial moves the curve: in milliseconds.
const TICKS: [f64; 7] = [10.0, 30.0, 100.0, 300.0, 1_000.0, 3_000.0, 10_000.0];
/// The second and third line of Figure 16: from when to when followers lose their patience,
/// in milliseconds.
const BESIDE: [(u64, u64); 2] = [(150, 151), (150, 155)];

/// A chart that is narrower has fewer curves, in CSS pixels.
const NARROW: f64 = 480.0;

/// The lines of the paper that stand beside the reader's.
fn of_the_paper() -> [Timing; 2] {
    BESIDE.map(|(from, to)| Timing {
        election_timeout: (from * 1_000, to * 1_000),
        ..Timing::PAPER
    })
}

/// A line, and what came out.
pub type Measured = (Line, Outcome);

/// What came of an experiment so far.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Results {
    /// The reader's line; then what they compare it with, or else lines of the paper.
    lines: Vec<Measured>,
    /// Which crashes of the reader's line are over.
    over: Vec<usize>,
    experiment: Experiment,
}

impl Results {
    /// What was measured of each setting, in the order in which the experiment has them.
    fn new(experiment: Experiment, outcomes: Vec<Outcome>, over: Vec<usize>) -> Results {
        let mut lines: Vec<Line> = experiment.timings().into_iter().map(crashes).collect();
        if experiment.before.is_none() {
            let papers = Preset::Figure16.lines().into_iter().skip(1);
            for (line, paper) in lines.iter_mut().skip(1).zip(papers) {
                line.published = paper.published;
            }
        }
        Results {
            lines: lines.into_iter().zip(outcomes).collect(),
            over,
            experiment,
        }
    }

    /// What came of the reader's setting, once there is something.
    fn now(&self) -> Option<&Outcome> {
        let outcome = self.lines.first().map(|(_, outcome)| outcome);
        outcome.filter(|outcome| !outcome.took.values().is_empty())
    }

    /// How many crashes of the reader's setting are over.
    pub fn runs(&self) -> usize {
        self.now().map_or(0, |now| now.took.values().len())
    }

    /// What is drawn, with its names.
    fn named(&self) -> impl Iterator<Item = (String, &Measured)> {
        let words = words::elections();
        let beside = BESIDE.map(|(from, to)| words.from_to.with([&from, &words::span(to * 1_000)]));
        let [first, second] = beside;
        let names = if self.experiment.before.is_some() {
            let names = [words.yours_now, words.before].into_iter().zip(&self.lines);
            names
                .map(|(name, it)| format!("{name}: {}", it.0.name))
                .collect()
        } else {
            vec![words.yours_now.to_owned(), first, second]
        };
        names.into_iter().zip(&self.lines)
    }

    /// What the sentence says.
    pub fn headline(&self) -> String {
        let Some(now) = self.now() else {
            return String::new();
        };
        let half = now.took.quantile(0.5);
        if half.is_finite() {
            let half = words::span((half * 1_000.0) as u64);
            words::elections().half.with([&half])
        } else {
            words::experiment().half_never.to_owned()
        }
    }

    /// How it compares with what was there before, once all runs are over.
    pub fn difference(&self) -> Option<String> {
        let [(_, now), (_, before)] = &self.lines[..] else {
            return None;
        };
        let (now, before, words) = (&now.took, &before.took, words::elections());
        if now.values().len().min(before.values().len()) < RUNS {
            return None;
        }
        let change = now.compare(before, Some(0.5));
        let percent = words::decimal((change.times - 1.0).abs() * 100.0, 0);
        Some(match change.times {
            _ if !change.is_clear() => words.same.to_owned(),
            times if times < 1.0 => self.shorter(&percent),
            times if times.is_finite() => words.more_time.with([&percent]),
            _ => words::experiment().half_never.to_owned(),
        })
    }

    /// What short timeouts win, and what they cost.
    fn shorter(&self, percent: &str) -> String {
        let (words, Experiment { now, before }) = (words::elections(), self.experiment);
        let less = words.less.with([&percent]);
        let is_hasty = before.is_some_and(|it| now.election_timeout.0 < it.election_timeout.0);
        if is_hasty {
            [&less, " ", words.hasty].concat()
        } else {
            less
        }
    }

    /// After how many milliseconds which part of the crashes is over, as comma-separated values.
    pub fn table(&self) -> String {
        let named: Vec<(String, &Measured)> = self.named().collect();
        let mut text = String::from("%");
        for (name, _) in &named {
            let _ = write!(text, ",{}", raftworks_view::escape::csv(name));
        }
        for percent in 1..=100_u32 {
            let _ = write!(text, "\n{percent}");
            for (_, (_, outcome)) in &named {
                let ms = outcome.took.quantile(f64::from(percent) / 100.0);
                text.push(',');
                text += &cell(ms);
            }
        }
        text + "\n"
    }

    /// How many elections are over after how long: a curve for each line, the reader's first, and
    /// what was published as circles.
    pub fn chart(&self, size: (f64, f64)) -> Chart {
        let curves = self.named();
        let curves = curves.map(|(name, (line, outcome))| Curve::of(name, line, outcome));
        // On a phone there is room for the names of two.
        let most = if size.0 < NARROW { 2 } else { 3 };
        let curves: Vec<Curve<'_>> = curves.take(most).collect();
        let scale = Scale::times(&TICKS, Unit::Ms);
        let words = words::elections();
        shares(words.over_after, words.paper, &curves, &scale, size)
    }
}

/// What is measured of a setting.
fn crashes(timing: Timing) -> Line {
    crash(timing, timing.heartbeat())
}

/// The command that measures the same.
pub fn command(timing: Timing) -> String {
    let ((from, to), heartbeat) = (timing.election_timeout, timing.heartbeat());
    let (trip, disk) = (timing.round_trip, timing.disk);
    format!(
        "raftworks plan timeouts --round-trip {trip}us --disk {disk}us --heartbeat {heartbeat}us --election-timeout {from}us..{to}us"
    )
}

/// A leader says that it is there so often that two of three times may be lost.
fn heartbeat(timing: Timing) -> u64 {
    timing.election_timeout.0 / 3
}

/// What makes the reader's own cluster wait like that, and its leader speak so often.
pub(crate) fn wait(election_timeout: Span, heartbeat: u64) -> Vec<Action> {
    vec![
        Action::Switch(Setting::Heartbeat(heartbeat)),
        Action::Switch(Setting::ElectionTimeout(election_timeout)),
    ]
}

/// The same for a setting.
pub fn actions(timing: Timing) -> Vec<Action> {
    let (from, to) = timing.election_timeout;
    wait(Span::between(from, to), heartbeat(timing))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::worker::{Measures, measure};

    /// Measures everything, without anybody's help.
    fn measured(experiment: Experiment) -> Results {
        let mut measuring = Measuring::default();
        measure(&mut measuring, &experiment);
        measuring.results()
    }

    #[test]
    fn every_setting_can_be_measured() {
        for dial in DIALS {
            for &us in dial.steps() {
                let timing = dial.set(Timing::PAPER, us);
                assert_eq!(dial.of(timing), us);
                assert!(crashes(timing).scenario().is_ok(), "{dial:?} {us}");
                let settings = actions(timing);
                assert_eq!(settings.len(), 2);
            }
            assert!(dial.steps().contains(&dial.of(Timing::PAPER)), "{dial:?}");
        }
    }

    #[test]
    fn the_chart_shows_what_was_measured() {
        let results = measured(Experiment::default());
        assert_eq!(results.runs(), RUNS);
        assert!(results.headline().starts_with("Half of the time"));
        let drawn = results.chart((800.0, 600.0)).drawing;
        assert_eq!(drawn.matches("class=\"dot\"").count(), 6);
        assert!(!drawn.contains("NaN") && !drawn.contains("inf"), "{drawn}");
        // What is not measured yet is not there.
        let nothing = Results::default();
        assert_eq!((nothing.runs(), nothing.headline()), (0, String::new()));
    }

    #[test]
    fn two_settings_are_compared() {
        let before = Some(Timing::PAPER);
        let same = measured(Experiment {
            before,
            ..Experiment::default()
        });
        assert_eq!(same.difference().unwrap(), words::elections().same);
        let now = Dial::Shortest.set(Timing::PAPER, 50_000);
        let results = measured(Experiment { now, before });
        let difference = results.difference().unwrap();
        assert!(
            difference.contains(" % shorter") && difference.ends_with(words::elections().hasty)
        );
        let drawn = results.chart((800.0, 600.0)).drawing;
        assert_eq!(drawn.matches("class=\"curve").count(), 2);
        let table = results.table();
        assert!(table.starts_with("%,yours: 50ms..200ms,before: 150ms..300ms\n1,"));
        assert_eq!(table.lines().count(), 101);
        assert!(command(Timing::PAPER).contains("--election-timeout 150000us..300000us"));
    }
}
