//! The words for a saved run, in the list and in notices.

use crate::t;

const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
const DAY_MS: u64 = 24 * HOUR_MS;

/// Returns how long ago a run was changed, and its last action if it has one.
pub fn details(age_ms: u64, last_action: &str) -> String {
    if last_action.is_empty() {
        return age(age_ms);
    }
    format!("{} · {last_action}", age(age_ms))
}

fn age(age_ms: u64) -> String {
    match age_ms {
        ..MINUTE_MS => t!("runs-just-now").to_owned(),
        MINUTE_MS..HOUR_MS => t!("runs-minutes-ago", count = age_ms / MINUTE_MS),
        HOUR_MS..DAY_MS => t!("runs-hours-ago", count = age_ms / HOUR_MS),
        DAY_MS.. => t!("runs-days-ago", count = age_ms / DAY_MS),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_age_is_rounded_down_to_its_largest_unit() {
        for (age_ms, text) in [
            (59_999, "just now"),
            (60_000, "a minute ago"),
            (HOUR_MS - 1, "59 minutes ago"),
            (DAY_MS - 1, "23 hours ago"),
            (40 * DAY_MS, "40 days ago"),
        ] {
            assert_eq!(details(age_ms, "").replace('\u{a0}', " "), text);
        }
        assert_eq!(details(0, "Heal"), "just now · Heal");
    }
}
