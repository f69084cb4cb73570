//! Experiments that others published, as they are shown: what came out for them, beside what
//! comes out here.

use std::rc::Rc;

use crate::failover::presets::{Line, Outcome, Preset, UPPER_HALF, Verdict};
use raftworks_view::page::Room;

use crate::experiment::charts::{Chart, Curve, Scale, Unit, shares};
use crate::experiment::portions::Measures;
use crate::failover::lines::Lines;
use crate::failover::words;
use raftworks_view::fixed::cell;

/// The id of the lab that reproduces Figure 16.
pub const FIGURE_16_ROOM: Room = Room::Lab("figure-16");

/// What a line is called where one sees in which half of the figure it stands.
fn name_of(line: &Line) -> String {
    let name = line.name.split(" (").next().unwrap_or_default();
    name.replace('-', "\u{2013}")
}

/// The lines of an experiment, and what came out, as a chart: a curve for each, and what was
/// published as circles.
pub fn chart(preset: Preset, outcomes: &[(Line, Outcome)], size: (f64, f64)) -> Chart {
    // The figure shows one line in both of its halves.
    let is_new = |(place, (line, _)): &(usize, &(Line, Outcome))| {
        let mut before = outcomes.iter().take(*place);
        before.all(|(other, _)| other.text != line.text)
    };
    let curves = outcomes.iter().enumerate().filter(is_new).map(|it| it.1);
    let curves = curves.map(|(line, outcome)| Curve::of(name_of(line), line, outcome));
    let curves: Vec<Curve<'_>> = curves.collect();
    let values = outcomes.iter().flat_map(|(_, it)| it.took.values());
    let scale = Scale::of(&values.copied().collect::<Vec<f64>>(), Unit::Ms);
    let words = words::elections();
    let source = match preset {
        Preset::Figure16 => words.paper,
        Preset::WideArea | Preset::Backoff => words.as_published,
    };
    shares(words.over_after, source, &curves, &scale, size)
}

/// Figure 16 of the paper, measured again.
#[derive(Default)]
pub struct Measuring {
    all: Vec<Line>,
    lines: Lines,
}

/// What came of it so far.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Results {
    /// How many crashes are over.
    pub over: usize,
    /// Of how many.
    pub of: usize,
    lines: Rc<[(Line, Outcome)]>,
}

/// A line as it is shown.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Row {
    /// From when to when followers lose their patience.
    pub name: String,
    /// After how long which part of the crashes is over: here, and as published.
    pub values: [(String, String); 3],
    /// Whether that is the same; nothing as long as it is measured.
    pub agrees: Option<bool>,
}

/// Which parts are told.
const PARTS: [f64; 3] = [0.5, 0.9, 0.99];

impl Measures for Measuring {
    type Asked = ();
    type Results = Results;

    fn want(&mut self, (): &()) {
        self.all = Preset::Figure16.lines();
        self.lines.want(&self.all);
    }

    fn next(&mut self, most: usize) -> Option<String> {
        self.lines.next(most)
    }

    fn hear(&mut self, answer: &str) -> bool {
        self.lines.hear(answer)
    }

    fn results(&self) -> Results {
        let (over, of) = self.lines.progress();
        let lines = self.all.iter().cloned().zip(self.lines.outcomes());
        let lines = lines.collect();
        Results { over, of, lines }
    }
}

fn is_over((line, outcome): &(Line, Outcome)) -> bool {
    outcome.took.values().len() as u64 == line.runs
}

fn agrees((line, outcome): &(Line, Outcome)) -> bool {
    outcome.verdict(line) == Verdict::AsPublished
}

/// After how many milliseconds this part was over, as published.
fn published(line: &Line, part: f64) -> Option<f64> {
    let mut published = line.published.iter();
    let published = published.find(|it| it.part == Some(part));
    published.map(|it| it.ms)
}

fn row(it: &(Line, Outcome)) -> Row {
    let ((line, outcome), is_over) = (it, is_over(it));
    let said = |value: Option<f64>| value.map_or(String::new(), |ms| Unit::Ms.say(ms));
    let values = PARTS.map(|part| {
        let ours = is_over.then(|| outcome.took.quantile(part));
        (said(ours), said(published(line, part)))
    });
    Row {
        name: name_of(line),
        values,
        agrees: is_over.then(|| agrees(it)),
    }
}

impl Results {
    /// The answer, once there is one.
    pub fn headline(&self) -> Option<String> {
        let words = words::published();
        let (agree, all) = (
            self.lines.iter().filter(|it| agrees(it)).count(),
            self.lines.len(),
        );
        let is_over = self.of > 0 && self.over == self.of;
        is_over.then(|| {
            if agree == all {
                words.all_agree.with([&all])
            } else {
                words.some_agree.with([&agree, &all])
            }
        })
    }

    /// The two halves of the figure, each with its lines.
    pub fn halves(&self) -> [(&'static str, Vec<Row>); 2] {
        let (upper, lower) = self.lines.split_at(UPPER_HALF.min(self.lines.len()));
        let words = words::published();
        let rows = |lines: &[(Line, Outcome)]| lines.iter().map(row).collect();
        [
            (words.wider_timeouts, rows(upper)),
            (words.shorter_timeouts, rows(lower)),
        ]
    }

    /// The figure, as far as it is measured.
    pub fn chart(&self, size: (f64, f64)) -> Option<Chart> {
        let lines = self.lines.iter().filter(|it| is_over(it)).cloned();
        let lines: Vec<(Line, Outcome)> = lines.collect();
        (!lines.is_empty()).then(|| chart(Preset::Figure16, &lines, size))
    }

    /// The numbers, as comma-separated values, in milliseconds.
    pub fn table(&self) -> String {
        let mut text = String::from("line,p50,p90,p99,published p50,published p90,published p99\n");
        for (line, outcome) in self.lines.iter().filter(|it| is_over(it)) {
            let ours = PARTS.map(|part| outcome.took.quantile(part));
            let theirs = PARTS.map(|part| published(line, part).unwrap_or(f64::NAN));
            text += &line.name;
            for ms in ours.into_iter().chain(theirs) {
                text.push(',');
                text += &cell(ms);
            }
            text.push('\n');
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::worker::work;

    #[test]
    fn each_line_is_judged_as_soon_as_it_is_over() {
        let mut measuring = Measuring::default();
        measuring.want(&());
        let rows = |results: &Results| results.halves().map(|(_, rows)| rows);
        let results = measuring.results();
        assert_eq!(rows(&results).each_ref().map(Vec::len), [6, 5]);
        assert!(results.headline().is_none() && results.chart((800.0, 500.0)).is_none());
        // The first line has a hundred runs, and takes longest.
        let told = std::cell::RefCell::new(String::new());
        while rows(&measuring.results())[0][0].agrees.is_none() {
            let order = measuring.next(20).unwrap();
            work(&order, &|answer| answer.clone_into(&mut told.borrow_mut()));
            assert!(measuring.hear(&told.take()), "{order}");
        }
        let results = measuring.results();
        let [upper, lower] = rows(&results);
        assert_eq!(
            (upper[0].name.as_str(), upper[0].agrees),
            ("150\u{2013}150 ms", Some(true))
        );
        assert_eq!(upper[0].values[0].1, "41.1 s");
        // What is published is known before anything is measured.
        assert_eq!(lower[0].values[0], (String::new(), "30 ms".to_owned()));
        assert_eq!((results.over, results.of), (100, 9_100));
        let drawn = results.chart((800.0, 500.0)).unwrap().drawing;
        assert_eq!(drawn.matches("class=\"dot\"").count(), 2);
        assert_eq!(results.table().lines().count(), 2);
    }
}
