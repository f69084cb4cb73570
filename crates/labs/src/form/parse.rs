//! Parsers for the values of fields and of the CLI's options. An error says what was expected.

use std::ops::RangeInclusive;

use raftworks_scenario::parse_time;
use raftworks_sim::ServerId;
use raftworks_sim::notation::DisplayMicros;

use crate::t;

/// Parses a share of a whole, such as `1%` or `0.01`.
pub fn fraction(text: &str) -> Result<f64, String> {
    let number = match text.strip_suffix('%') {
        Some(percent) => percent.trim().parse::<f64>().map(|percent| percent / 100.0),
        None => text.parse(),
    };
    match number {
        Ok(number) if (0.0..=1.0).contains(&number) => Ok(number),
        _ => Err(t!("expected-fraction").to_owned()),
    }
}

/// Parses a percentage into a fraction. The sign is required, because `0.5` could mean 0.5% or 50%.
pub(crate) fn percentage(text: &str) -> Result<f64, String> {
    match fraction(text) {
        Ok(share) if text.ends_with('%') => Ok(share),
        _ => Err(t!("expected-percentage").to_owned()),
    }
}

/// Parses a list of distinct server IDs, such as `1,2,3`. It may be empty.
pub fn servers(text: &str) -> Result<Vec<ServerId>, String> {
    let mut ids = Vec::new();
    for item in text.split([',', ' ']).filter(|item| !item.is_empty()) {
        let Ok(id @ 1..) = item.parse::<u64>() else {
            return Err(t!("expected-servers").to_owned());
        };
        if ids.contains(&ServerId(id)) {
            return Err(t!("listed-twice", id));
        }
        ids.push(ServerId(id));
    }
    Ok(ids)
}

/// Parses a list of voters. A lone number above 1 is refused, because it reads as a count.
pub fn voters(text: &str) -> Result<Vec<ServerId>, String> {
    if let Ok(id @ 2..) = text.trim().parse::<u64>() {
        return Err(t!("expected-ids", id));
    }

    let ids = servers(text)?;
    if ids.is_empty() {
        return Err(t!("expected-servers").to_owned());
    }
    Ok(ids)
}

pub(crate) fn number(text: &str, range: RangeInclusive<u64>) -> Result<u64, String> {
    match text.parse() {
        Ok(number) if range.contains(&number) => Ok(number),
        _ => Err(t!(
            "expected-number",
            min = range.start(),
            max = range.end()
        )),
    }
}

/// Parses a duration, such as `2ms` or `1.5 s`.
pub(crate) fn duration_us(text: &str, range_us: RangeInclusive<u64>) -> Result<u64, String> {
    match parse_time(&text.replace(' ', "")) {
        Some(time) if range_us.contains(&time.0) => Ok(time.0),
        _ => Err(t!(
            "expected-duration",
            min = DisplayMicros(*range_us.start()),
            max = DisplayMicros(*range_us.end())
        )),
    }
}

/// Finds the value of a menu, which a link can set to anything.
pub(crate) fn choice(text: &str, choices: &[&'static str]) -> Result<&'static str, String> {
    choices
        .iter()
        .copied()
        .find(|choice| *choice == text)
        .ok_or_else(|| t!("expected-choice", choices = choices.join(", ")))
}
