//! The period to which a report is limited.

use std::str::FromStr;

use super::timestamp::{DAY_US, Timestamp, without_year};

/// One end of a time range.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TimeLimit {
    us: i64,
    /// If not, `us` is a time of day.
    has_date: bool,
}

impl FromStr for TimeLimit {
    type Err = &'static str;

    /// Parses `2026-03-01 12:00`, `2026-03-01T12:00:05+01:00`, `2026-03-01` or `12:00:05`.
    fn from_str(text: &str) -> Result<TimeLimit, Self::Err> {
        for (date, has_date) in [("", true), ("2000-01-01 ", false)] {
            for rest in ["", ":00", " 00:00:00"] {
                let full = format!("{date}{text}{rest}");
                if let Some(found) = Timestamp::find(&full)
                    && found.span == (0..full.len())
                    && found.has_year
                {
                    let us = found.time.us;
                    let us = if has_date { us } else { us % DAY_US };
                    return Ok(TimeLimit { us, has_date });
                }
            }
        }
        Err("expected a time such as \"2026-03-01 12:00:05\" or \"12:00\"")
    }
}

/// The period to which a report is limited. A time of day refers to the day of the first line.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct TimeRange {
    /// The earliest time, inclusive.
    pub since: Option<TimeLimit>,
    /// The latest time, inclusive.
    pub until: Option<TimeLimit>,
}

impl TimeRange {
    /// Returns both ends in microseconds, for logs whose first timestamp is `first_us`.
    pub(super) fn resolve(self, first_us: i64, has_year: bool) -> (i64, i64) {
        let us = |limit: TimeLimit| match (limit.has_date, has_year) {
            (true, true) => limit.us,
            (true, false) => without_year(limit.us),
            (false, _) => first_us - first_us % DAY_US + limit.us,
        };
        (self.since.map_or(0, us), self.until.map_or(i64::MAX, us))
    }
}
