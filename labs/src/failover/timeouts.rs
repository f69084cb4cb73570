//! The laboratory of timeouts, as it is shown: the reader says what their network and their disks
//! are like, or leaves it at those of their cluster, and learns which election timeouts suit them.

use raftworks_view::link::Pairs;
use raftworks_view::page::Room;

use crate::parameters::{ASK, LabParameters, parse_parameter};
use std::fmt::{self, Write as _};
use std::rc::Rc;

use crate::failover::advice::{Advice, Conditions, DISKS, HEARTBEATS, ROUND_TRIPS, quickest};
use crate::failover::presets::Line;
use raftworks_sim::scenario::{Us, parse_time};
use raftworks_sim::{Action, Span, World};

use crate::experiment::charts::{Chart, Curve, Scale, Unit, shares};
use crate::experiment::portions::Measures;
use crate::failover::elections::wait;
use crate::failover::lines::Lines;
use crate::failover::words;
use crate::quorum::view::YEAR;
use raftworks_view::fixed::cell;
use raftworks_view::link::{LinkError, Wanted};

/// What the reader can say.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Field {
    /// To another server and back, on average.
    RoundTrip,
    /// The same for the slowest of a hundred.
    SlowRoundTrip,
    /// A write to disk.
    Disk,
    /// How often the leader says that it is there.
    Heartbeat,
}

/// All of it, with the names that links have for it, in the order of the page.
pub const FIELDS: [(&str, Field); 4] = [
    ("round-trip", Field::RoundTrip),
    ("round-trip-p99", Field::SlowRoundTrip),
    ("disk", Field::Disk),
    ("heartbeat", Field::Heartbeat),
];

impl Field {
    /// What it is called.
    pub fn name(self) -> &'static str {
        words::timeouts().fields.of(self)
    }

    fn of(self, conditions: &mut Conditions) -> &mut u64 {
        match self {
            Field::RoundTrip => &mut conditions.round_trip,
            Field::SlowRoundTrip => &mut conditions.slow_round_trip,
            Field::Disk => &mut conditions.disk,
            Field::Heartbeat => &mut conditions.heartbeat,
        }
    }

    /// Reads what was typed here; the others, as far as they are read.
    fn read(self, text: &str, conditions: &Conditions) -> Result<u64, Wanted> {
        let bounds = match self {
            Field::RoundTrip => ROUND_TRIPS,
            Field::SlowRoundTrip => conditions.round_trip..=4 * ROUND_TRIPS.end(),
            Field::Disk => DISKS,
            Field::Heartbeat => HEARTBEATS,
        };
        let us = parse_time(text).map(|time| time.0);
        us.filter(|us| bounds.contains(us))
            .ok_or(Wanted::TimeBetween(*bounds.start(), *bounds.end()))
    }
}

/// What the reader says, in the order of [`FIELDS`]; nothing where it is as in their cluster.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Asked(pub [String; 4]);

impl fmt::Display for Asked {
    /// As links say it.
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let said = FIELDS
            .iter()
            .zip(&self.0)
            .filter(|(_, text)| !text.is_empty());
        for (place, ((name, _), text)) in said.enumerate() {
            let between = if place > 0 { " " } else { "" };
            write!(out, "{between}{name} {text}")?;
        }
        Ok(())
    }
}

impl Asked {
    /// Reads what `to_string` wrote. What is unknown is returned, with what is known.
    pub(crate) fn read(text: &str) -> Result<Asked, (&str, Wanted)> {
        let (mut asked, mut words) = (Asked::default(), text.split_whitespace());
        while let Some(name) = words.next() {
            let place = FIELDS.iter().position(|(known, _)| *known == name);
            let place = place.ok_or((
                name,
                Wanted::OneOf("round-trip, round-trip-p99, disk, heartbeat"),
            ))?;
            words
                .next()
                .unwrap_or_default()
                .clone_into(&mut asked.0[place]);
        }
        Ok(asked)
    }

    /// The same with something else in one of the fields.
    #[must_use]
    pub fn with(&self, field: Field, text: &str) -> Asked {
        let mut asked = self.clone();
        // A space between number and unit is no mistake, and links have none there.
        let mut text: String = text.split_whitespace().collect();
        if text.parse::<f64>().is_ok() {
            text.push_str("ms");
        }
        asked.0[field as usize] = text;
        asked
    }
}

/// Timeouts are looked for that suit this.
#[derive(Clone, PartialEq, Debug)]
pub struct Experiment {
    conditions: Conditions,
    /// The election timeouts that the reader's cluster has.
    own: (u64, u64),
    /// What is wrong with what is asked.
    pub mistake: Option<String>,
}

/// What is asked of a cluster.
pub fn experiment(world: &World, asked: &Asked) -> Experiment {
    let (mut conditions, mut mistake) = (Conditions::of(world), None);
    for ((_, field), text) in FIELDS.into_iter().zip(&asked.0) {
        match field.read(text, &conditions) {
            _ if text.is_empty() => {}
            Ok(us) => {
                if field == Field::RoundTrip {
                    // Unless they say it themselves, it varies as much as in their cluster.
                    let varies = conditions.slow_round_trip as f64 / conditions.round_trip as f64;
                    conditions.slow_round_trip = (us as f64 * varies) as u64;
                }
                *field.of(&mut conditions) = us;
            }
            Err(expected) => {
                let (name, found) = (field.name().to_owned(), raftworks_view::shorten(text, 40));
                let wrong = LinkError::BadPart {
                    name,
                    found,
                    expected,
                };
                mistake = mistake.or(Some(words::link_error(&wrong)));
            }
        }
    }
    if mistake.is_none() && conditions.candidates().is_empty() {
        mistake = Some(words::timeouts().too_lossy.to_owned());
    }
    let Span { min_us, max_us, .. } = world.settings().election_timeout;
    Experiment {
        conditions,
        own: (min_us, max_us),
        mistake,
    }
}

impl Experiment {
    /// What stands in a field.
    pub fn value(&self, field: Field) -> String {
        let mut conditions = self.conditions;
        Us(*field.of(&mut conditions)).to_string()
    }

    /// Those of the reader's cluster, if its leader speaks often enough for them.
    fn own(&self) -> Option<(u64, u64)> {
        Some(self.own).filter(|own| own.0 > self.conditions.heartbeat)
    }

    /// The command that says the same.
    pub fn command(&self) -> String {
        let fields = FIELDS.map(|(name, field)| format!(" --{name} {}", self.value(field)));
        let Conditions { loss, servers, .. } = self.conditions;
        let fields = fields.concat();
        format!("raftworks plan timeouts{fields} --loss {loss} --servers {servers}")
    }
}

/// Crashes with several timeouts, under way.
#[derive(Default)]
pub struct Measuring {
    experiment: Option<Experiment>,
    lines: Lines,
}

/// What came of it so far.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Results {
    /// How many crashes are over.
    pub over: usize,
    /// Of how many.
    pub of: usize,
    found: Option<Rc<Found>>,
}

#[derive(PartialEq, Debug)]
struct Found {
    conditions: Conditions,
    advice: Advice,
    /// How those of the reader's cluster do.
    own: Option<Advice>,
}

impl Measures for Measuring {
    type Asked = Experiment;
    type Results = Results;

    fn want(&mut self, experiment: &Experiment) {
        let conditions = experiment.conditions;
        let is_fine = experiment.mistake.is_none();
        let timeouts = experiment.own().into_iter().chain(conditions.candidates());
        let lines = timeouts.filter(|_| is_fine);
        let lines: Vec<Line> = lines.map(|it| conditions.crashes(it)).collect();
        self.lines.want(&lines);
        self.experiment = Some(experiment.clone());
    }

    fn next(&mut self, most: usize) -> Option<String> {
        self.lines.next(most)
    }

    fn hear(&mut self, answer: &str) -> bool {
        self.lines.hear(answer)
    }

    fn results(&self) -> Results {
        let (over, of) = self.lines.progress();
        let experiment = self.experiment.as_ref().filter(|_| over == of && of > 0);
        let found = experiment.and_then(|experiment| {
            let (conditions, mut outcomes) =
                (experiment.conditions, self.lines.outcomes().into_iter());
            let own = experiment.own();
            let own = own.and_then(|own| Some(conditions.advise(own, outcomes.next()?)));
            let others = conditions.candidates().into_iter().zip(outcomes);
            let advice = quickest(others.map(|(it, outcome)| conditions.advise(it, outcome)))?;
            Some(Rc::new(Found {
                conditions,
                advice,
                own,
            }))
        });
        Results { over, of, found }
    }
}

fn curve<'a>(name: &str, advice: &'a Advice) -> Curve<'a> {
    Curve {
        name: format!("{name}: {}", from_to(advice.election_timeout)),
        sample: &advice.without_leader.took,
        published: Vec::new(),
    }
}

fn from_to((from, to): (u64, u64)) -> String {
    let (from, to) = (words::span(from), words::span(to));
    words::elections().from_to.with([&from, &to])
}

impl Found {
    /// Whether the reader's cluster waits like that.
    fn is_so(&self) -> bool {
        let own = self.own.as_ref().map(|own| own.election_timeout);
        own == Some(self.advice.election_timeout)
    }

    /// What is said of the timeouts that the reader has.
    fn of_own(&self) -> Option<String> {
        let (words, own) = (words::timeouts(), self.own.as_ref()?);
        let timeouts = from_to(own.election_timeout);
        Some(match own.needless_a_year {
            _ if self.is_so() => words.so_already.to_owned(),
            _ if self.conditions.misses(own.election_timeout) <= 1 => words.hasty.with([&timeouts]),
            many if many > 1.0 => words
                .too_many
                .with([&timeouts, &words::length(YEAR / many)]),
            _ => words.enough.with([&timeouts]),
        })
    }
}

impl Results {
    /// The answer, and what it is good for.
    pub fn said(&self) -> Option<(String, String)> {
        let (words, found) = (words::timeouts(), self.found.as_ref()?);
        let Advice {
            election_timeout,
            needless_a_year,
            without_leader,
        } = &found.advice;
        let part = |part| Unit::Ms.say(without_leader.took.quantile(part));
        let needless = words::decimal(*needless_a_year, 1);
        let more = if without_leader.took.quantile(0.5).is_finite() {
            words.more.with([&part(0.5), &part(0.99), &needless])
        } else {
            words::experiment().half_never.to_owned()
        };
        let own = found.of_own().unwrap_or_default();
        let headline = words.advice.with([&from_to(*election_timeout)]);
        Some((headline, [&more, " ", &own].concat()))
    }

    /// What makes the reader's cluster wait like that; nothing if it does.
    pub fn actions(&self) -> Option<Vec<Action>> {
        let found = self.found.as_ref().filter(|found| !found.is_so())?;
        let (from, to) = found.advice.election_timeout;
        Some(wait(Span::between(from, to), found.conditions.heartbeat))
    }

    /// How many crashes are over after how long, with these timeouts and with the reader's.
    pub fn chart(&self, size: (f64, f64)) -> Option<Chart> {
        let (labs, found) = (words::elections(), self.found.as_ref()?);
        let mut curves = vec![curve(words::timeouts().these, &found.advice)];
        let own = found.own.as_ref().filter(|_| !found.is_so());
        curves.extend(own.map(|own| curve(labs.yours_now, own)));
        let values = curves.iter().flat_map(|curve| curve.sample.values());
        let scale = Scale::of(&values.copied().collect::<Vec<f64>>(), Unit::Ms);
        Some(shares(labs.over_after, "", &curves, &scale, size))
    }

    /// The numbers, as comma-separated values, in milliseconds.
    pub fn table(&self) -> String {
        let mut text = String::from("from,to,p50,p90,p99,needless_a_year\n");
        let found = self.found.iter();
        for advice in found.flat_map(|it| std::iter::once(&it.advice).chain(&it.own)) {
            let (from, to) = advice.election_timeout;
            let took = [0.5, 0.9, 0.99].map(|part| advice.without_leader.took.quantile(part));
            let ends = [from, to].map(|us| us as f64 / 1_000.0);
            let values = ends.into_iter().chain(took).chain([advice.needless_a_year]);
            let _ = writeln!(
                text,
                "{}",
                values.map(cell).collect::<Vec<String>>().join(",")
            );
        }
        text
    }
}

impl LabParameters for Asked {
    const ROOM: Room = Room::Lab("timeouts");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        vec![(ASK, self.to_string())]
    }

    fn from_query(query: &Pairs, _: &raftworks_sim::World) -> Result<Option<Self>, LinkError> {
        parse_parameter(query, ASK, Asked::read)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;
    use crate::worker::measure;

    fn asked(text: &str, fields: [&str; 4]) -> (Experiment, Results) {
        let run = run_of(text, 0);
        let experiment = experiment(run.world(), &Asked(fields.map(str::to_owned)));
        let mut measuring = Measuring::default();
        measure(&mut measuring, &experiment);
        (experiment, measuring.results())
    }

    #[test]
    fn a_cluster_gets_timeouts_that_suit_it() {
        let hasty =
            "servers 3\nlatency 5ms\ndisk 1ms\nheartbeat 50ms\nelection-timeout 80ms..120ms\n";
        let (experiment, results) = asked(hasty, [""; 4]);
        assert_eq!(experiment.value(Field::RoundTrip), "10ms");
        let (headline, more) = results.said().unwrap();
        assert!(
            headline.starts_with("Use election timeouts of"),
            "{headline}"
        );
        assert!(more.contains("one heartbeat that is late"), "{more}");
        assert_eq!(results.actions().unwrap().len(), 2);
        assert_eq!(results.table().lines().count(), 3);
        let drawn = results.chart((800.0, 500.0)).unwrap().drawing;
        assert_eq!(drawn.matches("class=\"curve").count(), 2);
        // Whoever uses them has them.
        let (from, to) = results.found.unwrap().advice.election_timeout;
        let used = hasty.replace("80ms..120ms", &format!("{from}us..{to}us"));
        let (_, results) = asked(&used, [""; 4]);
        assert_eq!(results.actions(), None);
        assert!(
            results
                .said()
                .unwrap()
                .1
                .ends_with(words::timeouts().so_already)
        );
    }

    #[test]
    fn what_the_reader_says_counts() {
        let (experiment, results) = asked("servers 5\n", ["80ms", "", "5ms", "100ms"]);
        assert_eq!(experiment.value(Field::SlowRoundTrip), "96ms");
        let command = "raftworks plan timeouts --round-trip 80ms --round-trip-p99 96ms --disk 5ms --heartbeat 100ms --loss 0.001 --servers 5";
        assert_eq!(experiment.command(), command);
        assert!(results.found.unwrap().advice.election_timeout.0 > 500_000);
        for (fields, why) in [
            (["80", "", "", ""], "Round trip"),
            (["80ms", "20ms", "", ""], "a time from 80 ms"),
            (["", "", "", "1us"], "a time from 1"),
        ] {
            let (experiment, results) = asked("servers 3\n", fields);
            assert!(experiment.mistake.unwrap().contains(why));
            assert_eq!((results.of, results.said()), (0, None));
        }
        let (lost, _) = asked("servers 3\nloss 100%\n", [""; 4]);
        assert_eq!(lost.mistake.unwrap(), words::timeouts().too_lossy);
    }
}
