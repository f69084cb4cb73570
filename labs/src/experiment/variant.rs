//! Creates variants of a scenario by overriding some of its settings, so that an experiment can
//! compare them. A *sweep*, such as `latency 1ms,5ms,20ms`, creates one variant for each value.
//!
//! Overrides are lines in the scenario language, separated by semicolons.

use std::sync::Arc;

use raftworks_sim::Scenario;
use raftworks_sim::scenario::{Expected, ParseError};

/// A scenario with some settings overridden.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScenarioVariant {
    /// The label in reports, which is initially the overrides.
    pub name: String,
    /// The name and the value of each sweep parameter.
    pub assignments: Vec<(String, String)>,
    /// The resulting scenario.
    pub scenario: Arc<Scenario>,
}

/// Overrides that do not parse, or that conflict with the scenario.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OverrideError {
    /// The overrides that were rejected.
    pub overrides: String,
    /// The error, with line numbers as if the overrides followed the scenario's text.
    pub error: Box<ParseError>,
}

impl ScenarioVariant {
    /// Applies overrides to a scenario's text. A statement that may occur only once replaces the
    /// scenario's own, and any other is appended.
    pub fn new(text: &str, overrides: &str) -> Result<ScenarioVariant, OverrideError> {
        let parsed = parse_with_overrides(text, &overrides.replace(';', "\n"));
        let scenario = parsed.map_err(|error| OverrideError {
            overrides: overrides.to_owned(),
            error: Box::new(error),
        })?;
        Ok(ScenarioVariant {
            name: overrides.to_owned(),
            assignments: Vec::new(),
            scenario: Arc::new(scenario),
        })
    }
}

/// Returns whether overrides set the seed, which has no effect because each run has its own.
pub fn sets_seed(overrides: &str) -> bool {
    let mut lines = overrides.split([';', '\n']);
    lines.any(|line| first_word(line) == Some("seed"))
}

fn parse_with_overrides(text: &str, overrides: &str) -> Result<Scenario, ParseError> {
    let mut lines: Vec<&str> = text.lines().collect();
    loop {
        let combined = [&lines.join("\n"), "\n", overrides].concat();
        let mut errors = Scenario::check(&combined).into_iter();
        let overridden = errors.find_map(|error| match error.expected {
            Expected::Once(keyword) => lines.iter().position(|it| first_word(it) == Some(keyword)),
            _ => None,
        });
        match overridden {
            Some(index) => blank_statement(&mut lines[index..]),
            None => return Scenario::parse(&combined),
        }
    }
}

/// Blanks the first line and the translations (`in de "…"`) below it. Removing the lines instead
/// would change the line numbers in errors.
fn blank_statement(lines: &mut [&str]) {
    let Some((statement, rest)) = lines.split_first_mut() else {
        return;
    };
    *statement = "";
    for line in rest {
        match first_word(line) {
            Some("in") => *line = "",
            Some(word) if !word.starts_with('#') => break,
            _ => {}
        }
    }
}

fn first_word(line: &str) -> Option<&str> {
    line.split_whitespace().next()
}

/// A setting with several values: a scenario line in which one word is a comma-separated list,
/// such as `latency 1ms,5ms,20ms`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SweepParameter {
    prefix: String,
    suffix: String,
    /// The items of the list.
    pub values: Vec<String>,
}

impl SweepParameter {
    /// Parses a line. Returns `None` unless it has exactly one list, with no empty item.
    pub fn parse(line: &str) -> Option<SweepParameter> {
        let mut lists = line.split_whitespace().filter(|word| word.contains(','));
        let list = lists.next().filter(|_| lists.next().is_none())?;
        let (prefix, suffix) = line.split_once(list)?;
        let values: Vec<String> = list.split(',').map(str::to_owned).collect();
        values
            .iter()
            .all(|value| !value.is_empty())
            .then(|| SweepParameter {
                prefix: prefix.trim().to_owned(),
                suffix: suffix.trim().to_owned(),
                values,
            })
    }

    /// Returns the line without its list, for use as a label.
    pub fn name(&self) -> String {
        if self.suffix.is_empty() {
            self.prefix.clone()
        } else {
            format!("{} \u{2026} {}", self.prefix, self.suffix)
        }
    }

    /// Returns one scenario line for each value.
    pub fn lines(&self) -> impl Iterator<Item = String> {
        self.values.iter().map(|value| self.line(value))
    }

    fn line(&self, value: &str) -> String {
        let line = format!("{} {value} {}", self.prefix, self.suffix);
        line.trim().to_owned()
    }
}

/// Returns a variant for each combination of values. The first parameter varies fastest.
pub fn sweep(
    text: &str,
    parameters: &[SweepParameter],
) -> Result<Vec<ScenarioVariant>, OverrideError> {
    let mut combinations: Vec<Vec<(&SweepParameter, &String)>> = vec![Vec::new()];
    for parameter in parameters {
        let extended = parameter.values.iter().flat_map(|value| {
            let combinations = combinations.iter();
            combinations.map(move |earlier| [earlier, &[(parameter, value)][..]].concat())
        });
        combinations = extended.collect();
    }
    let variant = |combination: Vec<(&SweepParameter, &String)>| {
        let lines: Vec<String> = combination
            .iter()
            .map(|(it, value)| it.line(value))
            .collect();
        let assignments = combination
            .iter()
            .map(|(it, value)| (it.name(), (*value).clone()));
        Ok(ScenarioVariant {
            assignments: assignments.collect(),
            ..ScenarioVariant::new(text, &lines.join("; "))?
        })
    };
    combinations.into_iter().map(variant).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overrides_replace_unique_statements_and_append_others() {
        let text = "servers 3\nlatency 1ms\nwhen leader crash leader\nthen after 1s restart down\n";
        let variant = ScenarioVariant::new(text, "latency 5ms; option pre-vote on").unwrap();
        let expected = text.replace("1ms", "5ms") + "option pre-vote on\n";
        assert_eq!(*variant.scenario, Scenario::parse(&expected).unwrap());
        assert!(ScenarioVariant::new(text, "latency 5ms; latency 6ms").is_err());
        assert!(ScenarioVariant::new(text, "latncy 5ms").is_err());
    }

    #[test]
    fn overriding_a_text_drops_only_its_translations() {
        let about = "about \"Text\"\n  in de \"Inhalt\"\nservers 3\n";
        let text =
            format!("title \"Old\"\n  in de \"Alt\"\n\n# French\n  in fr \"Vieux\"\n{about}");
        let variant = ScenarioVariant::new(&text, "title \"New\"").unwrap();
        let expected = Scenario::parse(&format!("title \"New\"\n{about}")).unwrap();
        assert_eq!(*variant.scenario, expected);
    }

    #[test]
    fn a_sweep_parameter_has_exactly_one_list() {
        let parameter = SweepParameter::parse("client every 20ms,10ms outstanding 50").unwrap();
        assert_eq!(parameter.name(), "client every \u{2026} outstanding 50");
        assert_eq!(
            parameter.lines().last().unwrap(),
            "client every 10ms outstanding 50"
        );
        let parameter = SweepParameter::parse("latency 1ms,5ms").unwrap();
        assert_eq!(parameter.name(), "latency");
        assert_eq!(parameter.lines().last().unwrap(), "latency 5ms");
        for invalid in ["latency 5ms", "", "a,b c,d", "latency 1ms,", "latency ,"] {
            assert_eq!(SweepParameter::parse(invalid), None, "{invalid}");
        }
    }

    #[test]
    fn a_sweep_covers_every_combination() {
        let parse = |line| SweepParameter::parse(line).unwrap();
        let parameters = ["latency 1ms,5ms", "disk 2ms,3ms,4ms"].map(parse);
        let variants = sweep("servers 3\n", &parameters).unwrap();
        assert_eq!(variants.len(), 6);
        assert_eq!(variants[1].name, "latency 5ms; disk 2ms");
        assert_eq!(
            variants[2].assignments[1],
            ("disk".to_owned(), "3ms".to_owned())
        );
        let error = sweep("servers 3\n", &[parse("servers 5,x")]).unwrap_err();
        assert_eq!(error.overrides, "servers x");
    }
}
