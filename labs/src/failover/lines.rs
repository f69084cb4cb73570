//! Lines of an experiment, each of them the same election again and again, are measured in
//! portions, by the page itself or by its workers. What was measured is remembered.

use std::fmt::Write as _;
use std::ops::Range;

use crate::experiment::outage::Until;
use crate::failover::presets::{Line, Outcome};

use crate::experiment::portions::Portions;

/// So many lines are remembered: whoever turns a dial back sees at once what was there.
const MOST_KNOWN: usize = 40;

/// How long the cluster was without a leader, in milliseconds, and how many messages were sent.
type Course = (f64, u64);

/// What is known of a line.
struct Known {
    /// Its number in orders.
    number: u64,
    line: Line,
    runs: Portions<Course>,
}

/// Everything that was measured.
#[derive(Default)]
pub(crate) struct Lines {
    known: Vec<Known>,
    /// The numbers of those that are wanted now, what matters most first.
    wanted: Vec<u64>,
    count: u64,
}

impl Lines {
    /// Measures these, or goes on with them.
    pub(crate) fn want<'a>(&mut self, lines: impl IntoIterator<Item = &'a Line>) {
        let wanted = lines.into_iter().map(|line| self.number_of(line)).collect();
        self.wanted = wanted;
        let too_many = self.known.len().saturating_sub(MOST_KNOWN);
        let old = self.known.iter().map(|known| known.number);
        let old = old.filter(|number| !self.wanted.contains(number));
        let old: Vec<u64> = old.take(too_many).collect();
        self.known.retain(|known| !old.contains(&known.number));
    }

    fn number_of(&mut self, line: &Line) -> u64 {
        let is_same = |known: &&Known| {
            let other = &known.line;
            (&other.text, other.runs, other.until) == (&line.text, line.runs, line.until)
        };
        if let Some(known) = self.known.iter().find(is_same) {
            return known.number;
        }
        self.count += 1;
        self.known.push(Known {
            number: self.count,
            line: line.clone(),
            runs: Portions::new(line.runs as usize),
        });
        self.count
    }

    fn of(&self, place: usize) -> Option<&Known> {
        let number = self.wanted.get(place)?;
        self.known.iter().find(|known| known.number == *number)
    }

    /// An order for [`work`], of up to so many runs.
    pub(crate) fn next(&mut self, most: usize) -> Option<String> {
        let Lines { known, wanted, .. } = self;
        let is_wanted = |known: &&mut Known| wanted.contains(&known.number);
        let mut open = known.iter_mut().filter(is_wanted);
        if open.all(|known| known.runs.are_given()) {
            let all = known.iter_mut().filter(is_wanted);
            all.for_each(|known| known.runs.give_again());
        }
        wanted.iter().find_map(|number| {
            let known = known.iter_mut().find(|known| known.number == *number)?;
            let (Range { start, end }, line) = (known.runs.give(most)?, &known.line);
            let until = match line.until {
                Until::Elected => ELECTED,
                Until::AllFollow => ALL_FOLLOW,
            };
            let (lived_on, text) = (line.lived_on_ms, &line.text);
            Some(format!(
                "line {number} {start} {end} {until} {lived_on}\n{text}"
            ))
        })
    }

    /// Takes what came of an order. Says whether it is that.
    pub(crate) fn hear(&mut self, answer: &str) -> bool {
        let Some((number, runs, courses)) = read(answer) else {
            return false;
        };
        if let Some(known) = self.known.iter_mut().find(|it| it.number == number) {
            known.runs.take(runs, courses);
        }
        true
    }

    /// What came of each so far.
    pub(crate) fn outcomes(&self) -> Vec<Outcome> {
        let runs = |place| self.of(place).into_iter().flat_map(|it| it.runs.known());
        let outcome = |place| Outcome::of(runs(place).map(|(_, course)| *course));
        (0..self.wanted.len()).map(outcome).collect()
    }

    /// How many runs are over, and of how many.
    pub(crate) fn progress(&self) -> (usize, usize) {
        let all = self.known.iter();
        let all = all.filter(|known| self.wanted.contains(&known.number));
        let both = all.map(|known| (known.runs.known().count(), known.line.runs as usize));
        both.fold((0, 0), |sum, it| (sum.0 + it.0, sum.1 + it.1))
    }

    /// Which runs of one of them are over.
    pub(crate) fn over(&self, place: usize) -> Vec<usize> {
        let known = self.of(place).into_iter().flat_map(|it| it.runs.known());
        known.map(|(run, _)| run).collect()
    }
}

const ELECTED: &str = "elected";
const ALL_FOLLOW: &str = "all-follow";

/// Does what `next` ordered; `None` if this is something else.
pub(crate) fn work(order: &str) -> Option<String> {
    let (head, text) = order.strip_prefix("line ")?.split_once('\n')?;
    let mut head = head.split(' ');
    let mut number = || head.next()?.parse::<u64>().ok();
    let (id, start, end) = (number()?, number()?, number()?);
    let line = Line {
        name: String::new(),
        text: text.to_owned(),
        runs: end,
        until: if head.next()? == ELECTED {
            Until::Elected
        } else {
            Until::AllFollow
        },
        lived_on_ms: head.next()?.parse().ok()?,
        published: Vec::new(),
    };
    let scenario = line.scenario().ok()?;
    let mut answer = format!("measured {id} {start} {end}\n");
    for run in start..end {
        let (took, messages) = line.run(&scenario, run);
        let _ = write!(answer, "{took} {messages} ");
    }
    Some(answer)
}

/// Reads what `work` answered: the number of the line, its runs, and what came of each.
fn read(answer: &str) -> Option<(u64, Range<usize>, Vec<Course>)> {
    let (head, values) = answer.strip_prefix("measured ")?.split_once('\n')?;
    let mut head = head.split(' ');
    let number = head.next()?.parse().ok()?;
    let (start, end) = (head.next()?.parse().ok()?, head.next()?.parse().ok()?);
    let mut values = values.split_whitespace();
    let course = || Some((values.next()?.parse().ok()?, values.next()?.parse().ok()?));
    let courses: Vec<Course> = std::iter::from_fn(course).collect();
    (Some(courses.len()) == usize::checked_sub(end, start)).then_some((number, start..end, courses))
}
