//! Formatting of numbers, times and lists.

use std::fmt::Display;

use raftworks_sim::notation::DisplayTime;

use crate::markup::number::Fixed;

/// Formats a time in seconds, truncated to milliseconds: `1.516 s`.
pub fn time(time_us: u64) -> String {
    DisplayTime(time_us).to_string()
}

/// Formats a duration in the unit that suits it: `250 µs`, `1.5 ms`, `150 ms` or `1.516 s`.
pub fn duration(us: u64) -> String {
    match us {
        0..1_000 => format!("{us} µs"),
        1_000..10_000 => format!("{}.{} ms", us / 1_000, us / 100 % 10),
        10_000..1_000_000 => format!("{} ms", us / 1_000),
        _ => time(us),
    }
}

/// Formats a number with at most `digits` decimal places and no trailing zeros.
pub fn decimal(value: f64, digits: u32) -> String {
    Fixed(value, digits).to_string()
}

/// Formats `items` with `separator` between them.
pub fn join(items: impl IntoIterator<Item: Display>, separator: &str) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    items.join(separator)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fractions_have_a_decimal_point() {
        assert_eq!(time(1_516_000), "1.516 s");
        assert_eq!(duration(1_500), "1.5 ms");
        assert_eq!(decimal(0.25, 3), "0.25");
    }
}
