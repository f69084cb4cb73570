//! Formats an availability, which is a fraction from 0 to 1.

use raftworks_view::i18n::decimal;

use crate::experiment::statistics::SECONDS_PER_YEAR;
use crate::t;

/// Formats an availability as a percentage, with enough digits to tell it from 100%.
pub fn format_availability(availability: f64) -> String {
    let percent = availability * 100.0;
    match (4..=10).find(|digits| 100.0 - percent >= 0.1_f64.powi(*digits)) {
        Some(digits) => format!("{percent:.*}%", digits as usize),
        None => ">99.9999999999%".to_owned(),
    }
}

/// Formats the downtime per year in the largest unit that fits.
pub fn format_downtime(availability: f64) -> String {
    let seconds = (1.0 - availability) * SECONDS_PER_YEAR;
    match seconds {
        ..1.0 => t!("quorum-under-a-second").to_owned(),
        ..60.0 => t!("quorum-in-seconds", value = decimal(seconds, 0)),
        ..3_600.0 => t!("quorum-in-minutes", value = decimal(seconds / 60.0, 0)),
        ..172_800.0 => t!("quorum-in-hours", value = decimal(seconds / 3_600.0, 1)),
        _ => t!("quorum-in-days", value = decimal(seconds / 86_400.0, 1)),
    }
}
