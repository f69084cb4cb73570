//! Formats an availability, which is a fraction from 0 to 1.

use std::ops::RangeInclusive;

use raftworks_view::i18n::decimal;

use crate::experiment::statistics::SECONDS_PER_YEAR;
use crate::t;

/// The fewest and the most decimal places in a percentage.
const DECIMALS: RangeInclusive<i32> = 4..=10;

const MINUTE_S: f64 = 60.0;
const HOUR_S: f64 = 60.0 * MINUTE_S;
const DAY_S: f64 = 24.0 * HOUR_S;
const TWO_DAYS_S: f64 = 2.0 * DAY_S;

/// Formats an availability as a percentage, with enough digits to tell it from 100%.
pub fn format_availability(availability: f64) -> String {
    let percent = availability * 100.0;
    let mut decimals = DECIMALS;
    match decimals.find(|digits| 100.0 - percent >= 0.1_f64.powi(*digits)) {
        Some(digits) => format!("{percent:.*}%", digits as usize),
        None => ">99.9999999999%".to_owned(),
    }
}

/// Formats the downtime per year in the largest unit that fits.
pub fn format_downtime(availability: f64) -> String {
    let seconds = (1.0 - availability) * SECONDS_PER_YEAR;
    match seconds {
        ..1.0 => t!("quorum-under-a-second").to_owned(),
        ..MINUTE_S => t!("quorum-in-seconds", value = decimal(seconds, 0)),
        ..HOUR_S => t!("quorum-in-minutes", value = decimal(seconds / MINUTE_S, 0)),
        ..TWO_DAYS_S => t!("quorum-in-hours", value = decimal(seconds / HOUR_S, 1)),
        _ => t!("quorum-in-days", value = decimal(seconds / DAY_S, 1)),
    }
}
