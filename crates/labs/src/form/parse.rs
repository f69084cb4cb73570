//! Parsers for the values of fields and of the CLI's options. An error says what was expected,
//! and names the mistake if it is a common one.

use std::ops::RangeInclusive;

use raftworks_scenario::{Mistake, parse_time, parse_time_range};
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
        _ => Err(with_mistake(
            t!("expected-fraction"),
            Mistake::in_number(text),
        )),
    }
}

/// Parses a percentage into a fraction. The sign is required, because `0.5` could mean 0.5% or 50%.
pub(crate) fn percentage(text: &str) -> Result<f64, String> {
    match fraction(text) {
        Ok(share) if text.ends_with('%') => Ok(share),
        _ => Err(with_mistake(
            t!("expected-percentage"),
            Mistake::in_number(text),
        )),
    }
}

/// Parses a list of distinct server IDs, such as `1,2,3` or `S1 S2 S3`. It may be empty.
pub fn servers(text: &str) -> Result<Vec<ServerId>, String> {
    let mut ids = Vec::new();
    let items = text.split(|c: char| c == ',' || c.is_whitespace());
    for item in items.filter(|item| !item.is_empty()) {
        let digits = item.strip_prefix(['S', 's']).unwrap_or(item);
        let Ok(id @ 1..) = digits.parse::<u64>() else {
            return Err(with_mistake(
                t!("expected-servers"),
                Mistake::in_number(item),
            ));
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
        _ => {
            let expected = t!("expected-number", min = range.start(), max = range.end());
            Err(with_mistake(&expected, Mistake::in_number(text)))
        }
    }
}

/// Parses a duration, such as `2ms` or `1.5 s`.
pub(crate) fn duration_us(text: &str, range_us: RangeInclusive<u64>) -> Result<u64, String> {
    match parse_time(text) {
        Some(time) if range_us.contains(&time.0) => Ok(time.0),
        _ => Err(with_mistake(
            &expected_duration(&range_us),
            Mistake::in_time(text),
        )),
    }
}

/// Parses the bounds of a range of durations, such as `150ms..300ms` or `150-300 ms`.
pub(crate) fn duration_range_us(
    text: &str,
    range_us: RangeInclusive<u64>,
) -> Result<(u64, u64), String> {
    let Some((min, max)) = parse_time_range(text) else {
        return Err(with_mistake(t!("expected-range"), Mistake::in_time(text)));
    };
    if !range_us.contains(&min.0) || !range_us.contains(&max.0) {
        return Err(expected_duration(&range_us));
    }
    Ok((min.0, max.0))
}

/// Splits a list of numbers or durations at its commas.
pub(crate) fn list(text: &str) -> Result<Vec<&str>, String> {
    let items: Vec<&str> = text.split(',').map(str::trim).collect();
    for item in &items {
        let words = item.split(|c: char| c == ';' || c.is_whitespace());
        let numbers = words.filter(|word| word.starts_with(|c: char| c.is_ascii_digit()));
        if numbers.count() > 1 {
            return Err(t!("expected-commas").to_owned());
        }
    }
    Ok(items)
}

/// Finds the value of a menu, which a link can set to anything.
pub(crate) fn choice(text: &str, choices: &[&'static str]) -> Result<&'static str, String> {
    choices
        .iter()
        .copied()
        .find(|choice| *choice == text)
        .ok_or_else(|| t!("expected-choice", choices = choices.join(", ")))
}

/// Appends `mistake` to the description of what was `expected`.
pub fn with_mistake(expected: &str, mistake: Option<Mistake>) -> String {
    match mistake {
        Some(mistake) => t!("expected-with-mistake", expected, mistake),
        None => expected.to_owned(),
    }
}

fn expected_duration(range_us: &RangeInclusive<u64>) -> String {
    t!(
        "expected-duration",
        min = DisplayMicros(*range_us.start()),
        max = DisplayMicros(*range_us.end())
    )
}

#[cfg(test)]
mod tests {
    use crate::{failover, performance, quorum};

    #[test]
    fn fields_take_the_spellings_of_scenarios() {
        let form = failover::form();
        let scenario = |query| form.question(query).unwrap().scenario().unwrap();
        assert_eq!(
            scenario("election-timeout=200–400+MS&heartbeat=60\u{a0}ms&disk=500\u{3bc}s"),
            scenario("election-timeout=200ms..400ms&heartbeat=60ms&disk=500us")
        );

        let form = quorum::form();
        let scenario = |query| form.question(query).unwrap().scenario().unwrap();
        assert_eq!(scenario("voters=S1,+s2,\u{a0}S3"), scenario("voters=1,2,3"));
        assert!(
            performance::form()
                .question("vary=servers&sizes=3,+5,+7")
                .is_ok()
        );
    }

    #[test]
    fn an_error_names_the_mistake() {
        for (form, query, cause) in [
            (performance::form(), "round-trip=40", "needs a unit"),
            (performance::form(), "apply=0", "needs a unit"),
            (performance::form(), "load=1,000", "a comma in a number"),
            (performance::form(), "disk=1,5ms", "a comma in a number"),
            (
                performance::form(),
                "vary=servers&sizes=3+5+7",
                "commas between",
            ),
            (
                performance::form(),
                "vary=servers&sizes=3;5",
                "commas between",
            ),
            (performance::form(), "servers=3\u{200b}&load=50", "U+200B"),
            (failover::form(), "election-timeout=150-300", "needs a unit"),
            (failover::form(), "loss=0,5%25", "a comma in a number"),
        ] {
            let message = form.question(query).err().expect(query).message;
            assert!(message.contains(cause), "{query}: {message}");
        }
    }
}
