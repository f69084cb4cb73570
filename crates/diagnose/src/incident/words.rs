//! Formats members, counts, durations and times for the report.

use super::index::Index;
use crate::logs::{civil, logged_year};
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

    /// Returns the time of a line on its writer's clock, with the date if the logs span days.
    pub(super) fn time(&self, line: &Observation) -> Option<String> {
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
        Some(match logged_year(time) {
            Some(year) => format!("{year}-{day}"),
            None => day,
        })
    }
}

/// Formats a lower bound on a duration, if it says anything.
pub(super) fn at_least(us: i64) -> Option<String> {
    (us > 0).then(|| format!("at least {}", duration(us)))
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

/// Formats a number of occurrences: `once`, `twice`, `3 times`.
pub(super) fn times(count: usize) -> String {
    match count {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        _ => format!("{count} times"),
    }
}

/// Turns a clause into a sentence. A member's name at its start is not capitalized.
pub(super) fn sentence(clause: &str) -> String {
    if clause.starts_with("the ") || clause.starts_with("this ") {
        return format!("T{}.", &clause[1..]);
    }
    format!("{clause}.")
}

/// Replaces the characters with which a log could control a terminal or reorder the text.
pub(super) fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        let is_invisible = matches!(character, '\u{61c}' | '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{fffe}' | '\u{ffff}');
        if matches!(character, '\t' | '\n') {
            escaped.push(' ');
        } else if character.is_control() || is_invisible {
            escaped.extend(character.escape_unicode());
        } else {
            escaped.push(character);
        }
    }
    escaped
}
