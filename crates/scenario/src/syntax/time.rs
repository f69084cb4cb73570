//! Parses times and ranges of times, for scenarios, the labs' fields and the CLI's options.
//!
//! The standard spellings are `150ms` and `150ms..300ms`. A unit may also be in capitals or follow
//! a space, and a range may have a dash and only one unit, as in `150-300 ms`.

use raftworks_core::Time;
use raftworks_sim::DelayDistribution;

use super::value::scaled;
use super::{Parsed, checked};
use crate::error::ParseError;
use crate::expected_input::SyntaxElement;
use crate::lexer::{Role, TokenCursor};
use crate::mistake::is_invisible;

pub(super) const MAX_TIME_US: u64 = 3_600 * SECOND_US;
/// The latest time of a user's action. The playground continues past the end of a scenario.
const MAX_ACTION_TIME_US: u64 = 1_000 * MAX_TIME_US;
const SECOND_US: u64 = 1_000_000;

/// The units in lowercase, with their lengths in microseconds. The micro sign has two look-alikes,
/// the small and the capital Greek mu.
const UNITS: [(&str, u64); 7] = [
    ("us", 1),
    ("\u{b5}s", 1),
    ("\u{3bc}s", 1),
    ("\u{39c}s", 1),
    ("ms", 1_000),
    ("s", SECOND_US),
    ("min", 60 * SECOND_US),
];
/// The marks between the bounds of a range. `~` is for a log-normal distribution.
const SEPARATORS: [&str; 5] = ["..", "~", "-", "\u{2013}", "\u{2014}"];
/// The most words in a time, as in `150 ms`.
const TIME_WORDS: usize = 2;
/// The most words in a range, as in `150 ms - 300 ms`.
const RANGE_WORDS: usize = 2 * TIME_WORDS + 1;

/// Parses a time such as `1.5s` or `150 ms`. Returns `None` if it is malformed, longer than an hour,
/// or not a whole number of microseconds.
pub fn parse_time(text: &str) -> Option<Time> {
    Quantity::split(text).to_us(MAX_TIME_US).map(Time)
}

/// Parses a range with two bounds, such as `150ms..300ms` or `150-300 ms`. Returns `None` if a
/// bound is not a time, or if the first is greater.
pub fn parse_time_range(text: &str) -> Option<(Time, Time)> {
    let (low, separator, high) = split_range(text)?;
    if separator == "~" {
        return None;
    }
    bounds(low, high)
}

/// Returns whether `word` is a unit of time, such as `ms`.
pub fn is_time_unit(word: &str) -> bool {
    unit_us(word).is_some()
}

/// Returns the standard spelling of a valid time or range. Its numbers and units stay.
pub(crate) fn respell_time(text: &str) -> String {
    match split_range(text) {
        None => Quantity::split(text).respell(),
        Some((low, "~", high)) => low.respell() + "~" + &high.respell(),
        Some((low, _, high)) => low.respell() + ".." + &high.respell(),
    }
}

pub(super) fn time(line: &mut TokenCursor<'_>) -> Parsed<Time> {
    require_time(line, SyntaxElement::Time, TIME_WORDS, parse_time)
}

/// Parses the time at which the user took an action.
pub(super) fn action_time(line: &mut TokenCursor<'_>) -> Parsed<Time> {
    require_time(line, SyntaxElement::Time, TIME_WORDS, |text| {
        Quantity::split(text).to_us(MAX_ACTION_TIME_US).map(Time)
    })
}

pub(super) fn positive_time_us(line: &mut TokenCursor<'_>) -> Parsed<u64> {
    checked(line, SyntaxElement::PositiveTime, |line| {
        Ok(Some(time(line)?.0).filter(|us| *us > 0))
    })
}

/// Parses a time (`10ms`) or a uniform range of times (`8ms..12ms`).
pub(super) fn span(line: &mut TokenCursor<'_>) -> Parsed<DelayDistribution> {
    require_time(line, SyntaxElement::TimeRange, RANGE_WORDS, uniform)
}

/// Parses a delay that is fixed (`10ms`), uniform (`8ms..12ms`) or log-normal (`8ms~12ms`).
pub(super) fn delay_distribution(line: &mut TokenCursor<'_>) -> Parsed<DelayDistribution> {
    require_time(line, SyntaxElement::TimeRange, RANGE_WORDS, |text| {
        let Some((low, "~", high)) = split_range(text) else {
            return uniform(text);
        };
        let (min, max) = bounds(low, high)?;
        Some(DelayDistribution::log_normal(min.0, max.0))
    })
}

/// Consumes the longest run of at most `max_words` words that `parse` accepts.
///
/// No keyword is a unit or starts like the rest of a range, so this never takes too many.
fn require_time<T>(
    line: &mut TokenCursor<'_>,
    expected: SyntaxElement,
    max_words: usize,
    parse: fn(&str) -> Option<T>,
) -> Parsed<T> {
    for count in (1..=max_words).rev() {
        if let Some(value) = line.peek_words(count).and_then(parse) {
            line.join_words(count);
            line.consume_as(Role::Time);
            return Ok(value);
        }
    }
    Err(time_error(line, expected))
}

/// Builds an error that quotes all words of the time, so that `5000 s` does not seem to lack a unit.
fn time_error(line: &mut TokenCursor<'_>, expected: SyntaxElement) -> ParseError {
    let mut count = 1;
    while line.peek_word().is_some() && line.peek_word_ahead(count).is_some_and(continues_time) {
        count += 1;
    }
    line.join_words(count);
    line.expected(expected)
}

/// Returns whether `word` is anything but a keyword.
fn continues_time(word: &str) -> bool {
    !word.starts_with(|c: char| c.is_ascii_alphabetic())
        || is_time_unit(word.trim_end_matches([',', ';']))
        || word.chars().any(is_invisible)
}

fn unit_us(unit: &str) -> Option<u64> {
    let mut units = UNITS.iter();
    let &(_, us) = units.find(|(name, _)| name.eq_ignore_ascii_case(unit))?;
    Some(us)
}

fn uniform(text: &str) -> Option<DelayDistribution> {
    if let Some(time) = parse_time(text) {
        return Some(DelayDistribution::exactly(time.0));
    }
    let (min, max) = parse_time_range(text)?;
    Some(DelayDistribution::between(min.0, max.0))
}

fn bounds(low: Quantity<'_>, high: Quantity<'_>) -> Option<(Time, Time)> {
    let min_us = low.to_us(MAX_TIME_US)?;
    let max_us = high.to_us(MAX_TIME_US)?;
    (min_us <= max_us).then_some((Time(min_us), Time(max_us)))
}

/// Splits a range into its bounds and the mark between them. A first bound without a unit takes
/// that of the second.
fn split_range(text: &str) -> Option<(Quantity<'_>, &'static str, Quantity<'_>)> {
    SEPARATORS.into_iter().find_map(|separator| {
        let (low, high) = text.split_once(separator)?;
        let mut low = Quantity::split(low);
        let high = Quantity::split(high);
        if low.unit.is_empty() {
            low.unit = high.unit;
        }
        Some((low, separator, high))
    })
}

/// A decimal number and its unit, as they were written. Either may be invalid.
#[derive(Clone, Copy)]
struct Quantity<'a> {
    number: &'a str,
    unit: &'a str,
}

impl<'a> Quantity<'a> {
    fn split(text: &'a str) -> Quantity<'a> {
        let text = text.trim();
        let unit = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
        Quantity {
            number: &text[..text.len() - unit.len()],
            unit: unit.trim_start(),
        }
    }

    fn to_us(self, max_us: u64) -> Option<u64> {
        scaled(self.number, unit_us(self.unit)?).filter(|us| *us <= max_us)
    }

    fn respell(self) -> String {
        let unit = self.unit.to_ascii_lowercase();
        self.number.to_owned() + &unit.replace(['\u{3bc}', '\u{39c}'], "u")
    }
}
