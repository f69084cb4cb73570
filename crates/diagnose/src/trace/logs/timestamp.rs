//! Finds the timestamp in a line of a log.
//!
//! Timestamps serve to estimate clock skew, and to order a server's files if their contents do
//! not. No check depends on them.

use jiff::civil::Date;

const SECOND_US: u64 = 1_000_000;
const MONTHS: [&str; 12] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
];
/// The year of a timestamp that has none. It is a leap year, so that every date is valid.
const DEFAULT_YEAR: u64 = 2000;

/// A timestamp in a line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Timestamp<'a> {
    /// Microseconds since 1970. A time without a zone counts as UTC.
    pub(super) us: u64,
    /// The timestamp as it is written.
    pub(super) text: &'a str,
}

impl<'a> Timestamp<'a> {
    /// Returns the `ts` field of a JSON logger, or else the first timestamp in `line`.
    pub(super) fn find(line: &'a str) -> Option<Timestamp<'a>> {
        let field = line.split_once("\"ts\":").and_then(|(_, value)| {
            let value = value.trim_start_matches([' ', '"']);
            Timestamp::parse(value, date_time).or_else(|| Timestamp::parse(value, unix_time))
        });
        field.or_else(|| {
            let mut starts = line.match_indices(|c: char| c == '2' || c.is_ascii_uppercase());
            starts.find_map(|(at, _)| Timestamp::parse(&line[at..], date_time))
        })
    }

    /// Returns the time in microseconds. etcd's text format logs Raft messages in whole seconds,
    /// so the time of the preceding line is a better estimate if it is in the same second.
    pub(super) fn refine(self, preceding_us: Option<u64>) -> u64 {
        let is_better = |us: &u64| us - us % SECOND_US == self.us && !self.text.contains('.');
        preceding_us.filter(is_better).unwrap_or(self.us)
    }

    fn parse(text: &'a str, parser: fn(&mut &str) -> Option<u64>) -> Option<Timestamp<'a>> {
        let mut rest = text;
        let us = parser(&mut rest)?;
        let text = &text[..text.len() - rest.len()];
        Some(Timestamp { us, text })
    }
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
    const EPOCH: Date = Date::constant(1970, 1, 1);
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
        for (line, text) in [
            (
                r#"Jan 01 00:00:00 etcd[7]: {"ts":"2024-03-01T12:00:05.25Z"}"#,
                "2024-03-01T12:00:05.25Z",
            ),
            (
                r#"{"ts":"2024-03-01T17:30:05.250+0530"}"#,
                "2024-03-01T17:30:05.250+0530",
            ),
            (r#"{"ts":1709294405.25,"msg":""}"#, "1709294405.25"),
            (
                "[2024/02/29 23:00:05.250000999 -13:00] [INFO]",
                "2024/02/29 23:00:05.250000999 -13:00",
            ),
            (
                "2024-03-01 12:00:05.250000 I | raft:",
                "2024-03-01 12:00:05.250000",
            ),
        ] {
            let us = 1_709_294_405_250_000;
            assert_eq!(Timestamp::find(line), Some(Timestamp { us, text }));
        }
        let us = |line| Timestamp::find(line).map(|timestamp| timestamp.us);
        assert_eq!(us("Mar  1 12:00:05 a"), us("raft2000/03/01 12:00:05 INFO"));
        assert_eq!(us("2024-13-01 12:00:05 Marü 2é"), None);
        assert_eq!(us("2023-02-29 12:00:05"), None);
    }
}
