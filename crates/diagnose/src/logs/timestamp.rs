//! Finds the timestamp in a line of a log.

use std::ops::Range;

use jiff::SignedDuration;
use jiff::civil::{Date, DateTime};

use crate::observation::{Precision, Time};

/// One day, in microseconds.
pub(super) const DAY_US: i64 = 86_400 * crate::observation::SECOND_US;
const SECOND_US: u64 = 1_000_000;
const MONTHS: [&str; 12] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
];
/// The year of a timestamp that has none. It is a leap year, so that every date is valid.
const DEFAULT_YEAR: u64 = 2000;
const EPOCH: Date = Date::constant(1970, 1, 1);
/// A date further into a line than this belongs to the message.
const MAX_PREFIX_BYTES: usize = 100;

/// A timestamp in a line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Timestamp {
    /// The time. One without a zone counts as UTC.
    pub(super) time: Time,
    pub(super) has_year: bool,
    /// The position in the line.
    pub(super) span: Range<usize>,
}

impl Timestamp {
    /// Returns the first timestamp, if it is near the start of `line`.
    pub(super) fn find(line: &str) -> Option<Timestamp> {
        let bytes = line.bytes().take(MAX_PREFIX_BYTES).enumerate();
        let mut starts = bytes.filter(|(_, byte)| *byte == b'2' || byte.is_ascii_uppercase());
        let found = starts.find_map(|(at, _)| Timestamp::parse(line, at, date_time))?;
        // Banners say when the program was built, and errors when a certificate expires.
        let before = &line[..found.span.start];
        let phrases = [", built ", "Build Date: ", "current time "];
        (!phrases.iter().any(|phrase| before.ends_with(phrase))).then_some(found)
    }

    /// Returns the timestamp that the program itself wrote, if it is a field of a JSON record or
    /// directly follows the prefix of syslog.
    pub(super) fn find_inner(line: &str) -> Option<Timestamp> {
        let parse_after = |key: &str| {
            let value = line.split_once(key)?.1;
            let value = value.trim_start_matches([' ', '"', '\\', ':', '[']);
            let at = line.len() - value.trim_start_matches("raft").len();
            let found = Timestamp::parse(line, at, date_time);
            found.or_else(|| Timestamp::parse(line, at, unix_time))
        };
        let keys: &[&str] = if line.contains('{') {
            &["\"ts", "\"@timestamp", "]: "]
        } else {
            &["]: "]
        };
        let found = keys.iter().find_map(|key| parse_after(key));
        found.filter(|timestamp| timestamp.has_year)
    }

    fn parse(line: &str, at: usize, parser: fn(&mut &str) -> Option<u64>) -> Option<Timestamp> {
        let mut rest = &line[at..];
        let us = i64::try_from(parser(&mut rest)?).ok()?;
        let span = at..line.len() - rest.len();
        let text = &line[span.clone()];
        let precision = if text.contains('.') {
            Precision::Fraction
        } else {
            Precision::Seconds
        };
        Some(Timestamp {
            time: Time { us, precision },
            has_year: text.starts_with(|c: char| c.is_ascii_digit()),
            span,
        })
    }
}

/// Converts microseconds since 1970 to a date and time.
pub(crate) fn civil(us: i64) -> DateTime {
    DateTime::from(EPOCH).saturating_add(SignedDuration::from_micros(us))
}

/// Returns the year of a time, unless it was filled in. A log may run into the year after that.
pub(crate) fn logged_year(time: DateTime) -> Option<i16> {
    (u64::from(time.year().unsigned_abs()) > DEFAULT_YEAR + 1).then_some(time.year())
}

/// Returns the time that a timestamp without a year has, if it shows the same day and time as `us`.
pub(super) fn without_year(us: i64) -> i64 {
    let time = civil(us);
    let (month, day) = (time.month().unsigned_abs(), time.day().unsigned_abs());
    let days = days_since_1970(DEFAULT_YEAR, month.into(), day.into());
    days.map_or(us, |days| days.cast_signed() * DAY_US + us % DAY_US)
}

/// Parses `2024-01-07T18:21:45.755+0100`, `2024/01/07 18:21:45` or `Jan  7 18:21:45.755`.
///
/// `jiff`'s `strptime` would need a format for each mix of separators, fraction and zone.
fn date_time(rest: &mut &str) -> Option<u64> {
    let days = date(rest)?;
    *rest = rest.strip_prefix([' ', 'T'])?;
    let mut seconds = days * 24 + digits(rest, 2)?;
    for _ in 0..2 {
        *rest = rest.strip_prefix(':')?;
        seconds = seconds * 60 + digits(rest, 2)?;
    }
    let fraction_us = fraction_us(rest);
    let seconds = seconds.checked_add_signed(-zone_seconds(rest))?;
    Some(seconds * SECOND_US + fraction_us)
}

/// Parses a date, and returns the number of days since 1970.
fn date(rest: &mut &str) -> Option<u64> {
    if let Some(month) = MONTHS.iter().position(|month| rest.starts_with(month)) {
        *rest = rest[3..].strip_prefix(' ')?.trim_start_matches(' ');
        let day = digits(rest, 2).or_else(|| digits(rest, 1))?;
        return days_since_1970(DEFAULT_YEAR, month as u64 + 1, day);
    }
    let year = digits(rest, 4)?;
    let mut next = || {
        *rest = rest.strip_prefix(['-', '/'])?;
        digits(rest, 2)
    };
    days_since_1970(year, next()?, next()?)
}

fn days_since_1970(year: u64, month: u64, day: u64) -> Option<u64> {
    let date = Date::new(
        year.try_into().ok()?,
        month.try_into().ok()?,
        day.try_into().ok()?,
    )
    .ok()?;
    u64::try_from(date.duration_since(EPOCH).as_hours() / 24).ok()
}

/// Parses seconds since 1970, such as `1718271672.969`.
fn unix_time(rest: &mut &str) -> Option<u64> {
    let seconds = digits(rest, 10)?;
    let is_complete = !rest.starts_with(|c: char| c.is_ascii_digit());
    is_complete.then(|| seconds * SECOND_US + fraction_us(rest))
}

fn fraction_us(rest: &mut &str) -> u64 {
    let Some(fraction) = rest.strip_prefix('.') else {
        return 0;
    };
    let count = fraction.bytes().take(9).take_while(u8::is_ascii_digit);
    let (fraction, after) = fraction.split_at(count.count());
    *rest = after;
    let padded = fraction.bytes().chain(std::iter::repeat(b'0')).take(6);
    padded.fold(0, |us, digit| us * 10 + u64::from(digit - b'0'))
}

/// Parses an optional time zone, and returns its offset from UTC.
fn zone_seconds(rest: &mut &str) -> i64 {
    let offset = |mut text: &str| {
        let sign = if text.starts_with('-') { -60 } else { 60 };
        text = text.strip_prefix(['+', '-'])?;
        let hours = digits(&mut text, 2)?;
        text = text.strip_prefix(':').unwrap_or(text);
        let minutes = i64::try_from(hours * 60 + digits(&mut text, 2)?).ok()?;
        Some((sign * minutes, text.len()))
    };
    let Some((seconds, remaining)) = offset(rest.strip_prefix(' ').unwrap_or(rest)) else {
        *rest = rest.strip_prefix('Z').unwrap_or(rest);
        return 0;
    };
    *rest = &rest[rest.len() - remaining..];
    seconds
}

fn digits(rest: &mut &str, count: usize) -> Option<u64> {
    let (digits, after) = rest.split_at_checked(count)?;
    if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    *rest = after;
    digits.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_notations_give_the_same_time() {
        for line in [
            r#"Jan 01 00:00:00 etcd[7]: {"ts":"2024-03-01T12:00:05.25Z"}"#,
            r#"{"ts":"2024-03-01T17:30:05.250+0530"}"#,
            r#"{"ts":1709294405.25,"msg":""}"#,
            r#"{"@message":"Mar  2 01:00:00","@timestamp":"2024-03-01T12:00:05.250000Z"}"#,
            "Mar 01 13:00:05 host nomad[7]:     2024-03-01T12:00:05.250Z [INFO]",
            "[2024/02/29 23:00:05.250000999 -13:00] [INFO]",
            "2024-03-01 12:00:05.250000 I | raft:",
        ] {
            let found = Timestamp::find_inner(line).or(Timestamp::find(line));
            let us = found.map(|timestamp| timestamp.time.us);
            assert_eq!(us, Some(1_709_294_405_250_000), "{line}");
        }
        let us = |line| Timestamp::find(line).map(|timestamp| timestamp.time.us);
        let dated = us("raft2023/03/01 12:00:05 INFO");
        assert_eq!(us("Mar  1 12:00:05 a"), dated.map(without_year));
        assert_eq!(us("2024-13-01 12:00:05 Marü 2é"), None);
        assert_eq!(us("2023-02-29 12:00:05"), None);
    }
}
