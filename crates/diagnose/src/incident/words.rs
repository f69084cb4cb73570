//! Formats members, counts, durations and times for the report.

use super::index::Index;
use crate::logs::civil;
use crate::observation::{MemberSet, Observation, Precision, SECOND_US};

impl Index<'_> {
    /// Lists members: `m1, m2 and m3`.
    pub(super) fn names(&self, members: MemberSet) -> String {
        let names: Vec<&str> = members.iter().map(|member| self.name(member)).collect();
        match &names[..] {
            [] => "another member".to_owned(),
            [name] => (*name).to_owned(),
            [others @ .., last] => format!("{} and {last}", others.join(", ")),
        }
    }

    /// Lists members, followed by `was` or `were`.
    pub(super) fn names_were(&self, members: MemberSet) -> String {
        let verb = if members.len() > 1 { "were" } else { "was" };
        format!("{} {verb}", self.names(members))
    }

    /// Formats a lower bound on a duration. Those of a simulated run are exact.
    pub(super) fn at_least(&self, us: i64) -> String {
        if self.is_simulated() {
            duration(us)
        } else {
            format!("at least {}", duration(us))
        }
    }

    /// Returns the time of a line on its writer's clock, with the date if the logs span days.
    pub(super) fn time(&self, line: &Observation) -> Option<String> {
        if self.is_simulated() {
            return Some(simulated_time(line.time.us));
        }
        let time = civil(line.time.us);
        let mut text = format!(
            "{:02}:{:02}:{:02}",
            time.hour(),
            time.minute(),
            time.second()
        );
        match line.time.precision {
            Precision::Fraction => text = format!("{text}.{:03}", time.millisecond()),
            Precision::Seconds => {}
            Precision::Missing => return None,
        }
        let mut days = self
            .input
            .list
            .iter()
            .filter(|line| line.time.us != 0)
            .map(|line| civil(line.time.us).date());
        let (first, last) = (days.next(), days.next_back());
        if last.is_none() || first == last {
            return Some(text);
        }
        let day = format!("{:02}-{:02} {text}", time.month(), time.day());
        Some(if self.input.has_year {
            format!("{}-{day}", time.year())
        } else {
            day
        })
    }
}

pub(super) fn simulated_time(us: i64) -> String {
    format!("{}.{:03} s", us / SECOND_US, us % SECOND_US / 1_000)
}

/// Formats a duration, rounded down.
pub(super) fn duration(us: i64) -> String {
    match us / SECOND_US {
        ..=0 if us < 1_000 => format!("{us} \u{b5}s"),
        ..=0 => format!("{} ms", us / 1_000),
        seconds @ 1..120 => format!("{seconds}.{} s", us % SECOND_US / 100_000),
        seconds @ 120..7_200 => format!("{} min", seconds / 60),
        seconds => format!("{} h", seconds / 3_600),
    }
}

/// Formats a duration, rounded up.
pub(super) fn duration_rounded_up(us: i64) -> String {
    let unit_us = match us / SECOND_US {
        ..=0 => 1_000,
        1..120 => SECOND_US / 10,
        120..7_200 => 60 * SECOND_US,
        _ => 3_600 * SECOND_US,
    };
    duration((us + unit_us - 1) / unit_us * unit_us)
}

/// Formats a number of occurrences: `once`, `twice`, `3 times`.
pub(super) fn times(count: usize) -> String {
    match count {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        _ => format!("{count} times"),
    }
}

/// Turns a clause into a sentence.
pub(super) fn sentence(clause: &str) -> String {
    capitalize(clause) + "."
}

/// Capitalizes a sentence, unless it begins with a member's name.
pub(super) fn capitalize(text: &str) -> String {
    let words = ["the ", "this ", "connections ", "another "];
    if words.iter().any(|word| text.starts_with(word)) {
        return text[..1].to_ascii_uppercase() + &text[1..];
    }
    text.to_owned()
}

/// Replaces the characters with which a log could control a terminal or reorder the text.
pub(super) fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        let is_invisible = matches!(character, '\u{61c}' | '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{fffe}' | '\u{ffff}');
        if character == '\t' {
            escaped.push(' ');
        } else if character.is_control() || is_invisible {
            escaped.extend(character.escape_unicode());
        } else {
            escaped.push(character);
        }
    }
    escaped
}
