//! An experiment: a scenario runs again and again, with seeds of its own, and something is
//! measured in each run. Settings that are compared, and dials that are swept, are lines of
//! the scenario.

use std::sync::Arc;

use raftworks_sim::scenario::{Expected, ParseError};
use raftworks_sim::{Effect, Note, Record, Scenario};

use crate::experiment::outage::{at_any_moment, outages, watch};

/// What is measured.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Measure {
    /// How long nobody leads who can commit, each time that this happens, in milliseconds.
    WithoutLeader,
    /// How long each request of a client takes, in milliseconds. One that is never answered
    /// counts with the time that its client waited.
    Latency,
    /// How many requests are answered in a second.
    Throughput,
    /// How many elections there are in a run.
    Elections,
    /// How many messages servers send in a second.
    Messages,
}

/// All of them, with the names by which they are asked for.
pub const MEASURES: [(&str, Measure); 5] = [
    ("failover", Measure::WithoutLeader),
    ("latency", Measure::Latency),
    ("throughput", Measure::Throughput),
    ("elections", Measure::Elections),
    ("messages", Measure::Messages),
];

impl Measure {
    /// Whether it is a time, and a run may have any number of them. Of all others there is one
    /// in each run.
    pub fn is_time(self) -> bool {
        matches!(self, Measure::WithoutLeader | Measure::Latency)
    }

    /// What settings are compared by: the median of times, and the mean of everything else.
    pub fn middle(self) -> Option<f64> {
        self.is_time().then_some(0.5)
    }

    /// Whether it is better when it is less.
    pub fn is_better_small(self) -> bool {
        self != Measure::Throughput
    }

    /// What one run gives.
    pub fn of_run(self, scenario: &Arc<Scenario>, seed: u64) -> Vec<f64> {
        if self == Measure::WithoutLeader {
            let all = outages(scenario, seed).into_iter();
            return all.map(|us| us.map_or(f64::INFINITY, ms)).collect();
        }
        let (mut answers, mut elections, mut messages) = (0_u64, 0_u64, 0_u64);
        let scenario = Arc::new(at_any_moment(scenario, seed));
        let world = watch(&scenario, seed, |world| {
            let Some(event) = world.last_event() else {
                return;
            };
            let is_answer = |it: &&Effect| matches!(it, Effect::Completed { .. });
            let begins = |(_, it): &&(_, Note)| matches!(it, Note::ElectionStarted { .. });
            answers += event.effects.iter().filter(is_answer).count() as u64;
            elections += event.notes.iter().filter(begins).count() as u64;
            messages += event.sent.len() as u64;
        });
        let until = scenario.until;
        let waited = |it: &Record| {
            let ended = it.ended().map_or(until, |ended| ended.time);
            ms(ended.0.saturating_sub(it.invoked.time.0))
        };
        let a_second = |count: u64| count as f64 / (until.0 as f64 / 1e6);
        match self {
            Measure::Latency => world.history().records().map(waited).collect(),
            Measure::Throughput => vec![a_second(answers)],
            Measure::Messages => vec![a_second(messages)],
            Measure::Elections | Measure::WithoutLeader => vec![elections as f64],
        }
    }
}

fn ms(us: u64) -> f64 {
    us as f64 / 1_000.0
}

/// A scenario with other settings. What it says once is replaced, and anything else is added.
pub fn with_settings(text: &str, settings: &str) -> Result<Scenario, ParseError> {
    let mut lines: Vec<&str> = text.lines().collect();
    loop {
        let whole = [&lines.join("\n"), "\n", settings].concat();
        let errors = Scenario::check(&whole).into_iter();
        let twice = errors.filter_map(|error| match error.expected {
            Expected::Once(word) => Some(word),
            _ => None,
        });
        let says = |word: &str| {
            let mut places = lines.iter();
            places.position(|line| line.split_whitespace().next() == Some(word))
        };
        let replaced = twice.into_iter().find_map(says);
        match replaced.and_then(|place| lines.get_mut(place)) {
            // An empty line keeps the places of all others.
            Some(line) => *line = "",
            None => return Scenario::parse(&whole),
        }
    }
}

/// A setting with several values: a line of a scenario in which one word is a list, such as
/// `latency 1ms,5ms,20ms`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Dial {
    before: String,
    after: String,
    /// Its values, as they stand there.
    pub values: Vec<String>,
}

impl Dial {
    /// Reads one; none if there is no list, or more than one, or a value is missing in it.
    pub fn parse(text: &str) -> Option<Dial> {
        let mut lists = text.split_whitespace().filter(|word| word.contains(','));
        let list = lists.next().filter(|_| lists.next().is_none())?;
        let (before, after) = text.split_once(list)?;
        let values: Vec<String> = list.split(',').map(str::to_owned).collect();
        values.iter().all(|value| !value.is_empty()).then(|| Dial {
            before: before.trim().to_owned(),
            after: after.trim().to_owned(),
            values,
        })
    }

    /// What it is called: what stands around the values.
    pub fn name(&self) -> String {
        let between = if self.after.is_empty() {
            ""
        } else {
            " \u{2026} "
        };
        [&self.before, between, &self.after].concat()
    }

    /// The line with one of its values.
    pub fn at(&self, value: &str) -> String {
        let line = format!("{} {value} {}", self.before, self.after);
        line.trim().to_owned()
    }
}

/// One of the settings that are measured.
#[derive(Clone, PartialEq, Debug)]
pub struct Setting {
    /// The lines that make it, with semicolons between them.
    pub name: String,
    /// What each dial is called, and its value.
    pub values: Vec<(String, String)>,
    /// The scenario with these lines.
    pub scenario: Arc<Scenario>,
}

/// Settings that cannot be, and what is wrong with them.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Wrong {
    /// The lines.
    pub settings: String,
    /// What was expected there.
    pub error: Box<ParseError>,
}

impl Setting {
    /// A scenario with these lines in place of its own, a semicolon between them.
    pub fn of(text: &str, lines: &str) -> Result<Setting, Wrong> {
        let wrong = |error| Wrong {
            settings: lines.to_owned(),
            error: Box::new(error),
        };
        let scenario = with_settings(text, &lines.replace(';', "\n")).map_err(wrong)?;
        Ok(Setting {
            name: lines.to_owned(),
            values: Vec::new(),
            scenario: Arc::new(scenario),
        })
    }
}

/// A scenario with each value of each dial, and every one of the others.
pub fn sweep(text: &str, dials: &[Dial]) -> Result<Vec<Setting>, Wrong> {
    let mut all: Vec<Vec<(&Dial, &String)>> = vec![Vec::new()];
    // The first dial is the quickest.
    for dial in dials.iter().rev() {
        let longer = all.iter().flat_map(|values| {
            let with = move |value| std::iter::once((dial, value)).chain(values.iter().copied());
            dial.values.iter().map(move |value| with(value).collect())
        });
        all = longer.collect();
    }
    let setting = |values: Vec<(&Dial, &String)>| {
        let lines: Vec<String> = values.iter().map(|(dial, value)| dial.at(value)).collect();
        let named = values
            .iter()
            .map(|(dial, value)| (dial.name(), (*value).clone()));
        Ok(Setting {
            values: named.collect(),
            ..Setting::of(text, &lines.join("; "))?
        })
    };
    all.into_iter().map(setting).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::statistics::Sample;

    #[test]
    fn settings_replace_what_is_said_once() {
        let text = "servers 3\nlatency 1ms\nwhen leader crash leader\nthen after 1s restart down\n";
        let scenario = with_settings(text, "latency 5ms\noption pre-vote on").unwrap();
        let same = text.replace("1ms", "5ms") + "option pre-vote on\n";
        assert_eq!(scenario, Scenario::parse(&same).unwrap());
        assert!(with_settings(text, "latency 5ms\nlatency 6ms").is_err());
        assert!(with_settings(text, "latncy 5ms").is_err());
    }

    #[test]
    fn a_dial_is_a_line_with_a_list() {
        let dial = Dial::parse("client every 20ms,10ms outstanding 50").unwrap();
        assert_eq!(dial.name(), "client every \u{2026} outstanding 50");
        assert_eq!(dial.at(&dial.values[1]), "client every 10ms outstanding 50");
        let dial = Dial::parse("latency 1ms,5ms").unwrap();
        assert_eq!(
            (dial.name(), dial.at("5ms")),
            ("latency".to_owned(), "latency 5ms".to_owned())
        );
        for wrong in ["latency 5ms", "", "a,b c,d", "latency 1ms,", "latency ,"] {
            assert_eq!(Dial::parse(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn a_sweep_has_each_pair_of_values() {
        let dials = ["latency 1ms,5ms", "disk 2ms,3ms,4ms"].map(|it| Dial::parse(it).unwrap());
        let all = sweep("servers 3\n", &dials).unwrap();
        assert_eq!(all.len(), 6);
        assert_eq!(all[1].name, "latency 5ms; disk 2ms");
        assert_eq!(all[2].values[1], ("disk".to_owned(), "3ms".to_owned()));
        let wrong = sweep("servers 3\n", &[Dial::parse("servers 5,x").unwrap()]).unwrap_err();
        assert_eq!(wrong.settings, "servers x");
    }

    #[test]
    fn a_slower_network_is_measured_as_one() {
        let text = "servers 3\nuntil 5s\nclient pause 10ms\nwhen leader after 1s crash leader\n";
        let mean = |measure: Measure, settings| {
            let scenario = Arc::new(with_settings(text, settings).unwrap());
            let runs = (0..20).map(|seed| measure.of_run(&scenario, seed));
            Sample::of_runs(runs).value(measure.middle())
        };
        let (near, far) = ("latency 1ms", "latency 20ms");
        assert!(mean(Measure::Latency, near) + 30.0 < mean(Measure::Latency, far));
        assert!(mean(Measure::Throughput, near) > 2.0 * mean(Measure::Throughput, far));
        assert!(mean(Measure::Messages, near) > mean(Measure::Messages, far));
        // The first leader, and the one after the crash.
        assert!((2.0..4.0).contains(&mean(Measure::Elections, near)));
        assert!((100.0..400.0).contains(&mean(Measure::WithoutLeader, near)));
    }
}
