//! Formatting of numbers, times and lists in the current language.

use std::fmt::Display;

use crate::markup::number::Fixed;
use crate::t;

/// Formats a time in seconds, truncated to milliseconds: `1.516 s`.
pub fn time(time_us: u64) -> String {
    let (seconds, millis) = (time_us / 1_000_000, time_us / 1_000 % 1_000);
    format!("{seconds}{}{millis:03} s", t!("format-decimal-separator"))
}

/// Formats a duration in the unit that suits it: `250 µs`, `1.5 ms`, `150 ms` or `1.516 s`.
pub fn duration(us: u64) -> String {
    let separator = t!("format-decimal-separator");
    match us {
        0..1_000 => format!("{us} µs"),
        1_000..10_000 => format!("{}{separator}{} ms", us / 1_000, us / 100 % 10),
        10_000..1_000_000 => format!("{} ms", us / 1_000),
        _ => time(us),
    }
}

/// Formats a number with at most `digits` decimal places and no trailing zeros.
pub fn decimal(value: f64, digits: u32) -> String {
    let text = Fixed(value, digits).to_string();
    match t!("format-decimal-separator") {
        "." => text,
        separator => text.replace('.', separator),
    }
}

/// Formats a playback speed: `0.05×`.
pub fn speed(speed: f64) -> String {
    decimal(speed, 4) + "×"
}

/// Formats `items` with `separator` between them.
pub fn join(items: impl IntoIterator<Item: Display>, separator: &str) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    items.join(separator)
}

/// Lowercases ASCII letters and German umlauts, for case-insensitive search.
///
/// `str::to_lowercase` would add kilobytes of Unicode tables to the download.
pub fn fold_case(text: &str) -> String {
    let fold = |c: char| match c {
        'Ä' => 'ä',
        'Ö' => 'ö',
        'Ü' => 'ü',
        other => other.to_ascii_lowercase(),
    };
    text.chars().map(fold).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Language, with_language};

    #[test]
    fn the_decimal_separator_depends_on_the_language() {
        let samples = || [time(1_516_000), duration(1_500), decimal(0.25, 3)];
        assert_eq!(samples(), ["1.516 s", "1.5 ms", "0.25"]);
        let german = with_language(Language::German, samples);
        assert_eq!(german, ["1,516 s", "1,5 ms", "0,25"]);
    }
}
