//! Creates variants of a scenario by overriding some of its settings, so that an experiment can
//! compare them. A *sweep*, such as `latency 1ms,5ms,20ms`, creates one variant for each value.
//!
//! Overrides are lines in the scenario language, separated by semicolons.
//!
//! In every variant, an open-loop client without `outstanding` gets the highest limit, so that it
//! rarely [skips a request](super::skipped).

use std::sync::Arc;

use raftworks_scenario::{
    CLIENT_CLAUSES, Expected, ParseError, Scenario, is_time_unit, lines, respell,
};

use super::skipped::MAX_OUTSTANDING;

/// A scenario with some settings overridden.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScenarioVariant {
    /// The label in reports, which is initially the overrides.
    pub name: String,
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
    /// Creates the variant without overrides. `scenario` must have been parsed from `text`.
    pub fn baseline(scenario: Scenario, text: &str) -> ScenarioVariant {
        ScenarioVariant {
            name: "baseline".to_owned(),
            scenario: Arc::new(raise_default_limits(scenario, text)),
        }
    }

    /// Applies overrides to a scenario's text. A statement that may occur only once replaces the
    /// scenario's own, a client replaces the most similar client, and any other line is appended.
    pub fn new(text: &str, overrides: &str) -> Result<ScenarioVariant, OverrideError> {
        ScenarioVariant::replacing(text, overrides, overrides)
    }

    /// Applies overrides, after removing the client that is most similar to each in `pattern`.
    fn replacing(
        text: &str,
        pattern: &str,
        overrides: &str,
    ) -> Result<ScenarioVariant, OverrideError> {
        let mut lines: Vec<&str> = lines(text).collect();
        for client in pattern.split([';', '\n']).filter(|line| is_client(line)) {
            if let Some(index) = most_similar_client(&lines, client) {
                lines[index] = "";
            }
        }

        let parsed = parse_with_overrides(lines, &overrides.replace(';', "\n"));
        let scenario = parsed.map_err(|error| OverrideError {
            overrides: overrides.to_owned(),
            error: Box::new(error),
        })?;
        Ok(ScenarioVariant {
            name: overrides.to_owned(),
            scenario: Arc::new(scenario),
        })
    }
}

/// Returns whether overrides set the seed, which has no effect because each run has its own.
pub fn sets_seed(overrides: &str) -> bool {
    overrides
        .split([';', '\n'])
        .any(|line| starts_with_keyword(line, "seed"))
}

/// Parses `lines` followed by `overrides`. If an override repeats a statement that may occur only
/// once, the original line is dropped.
fn parse_with_overrides(mut lines: Vec<&str>, overrides: &str) -> Result<Scenario, ParseError> {
    loop {
        let combined = [&lines.join("\n"), "\n", overrides].concat();
        match overridden_line(&lines, &combined) {
            // Blank the line, because removing it would change the line numbers in errors.
            Some(index) => lines[index] = "",
            None => return Ok(raise_default_limits(Scenario::parse(&combined)?, &combined)),
        }
    }
}

/// Gives the highest limit to each open-loop client whose line in `text` sets none. A parsed
/// scenario does not tell the default limit from an explicit one.
fn raise_default_limits(mut scenario: Scenario, text: &str) -> Scenario {
    let client_lines = lines(text).map(respell).filter(|line| is_client(line));
    for (client, line) in scenario.cluster.clients.iter_mut().zip(client_lines) {
        let is_explicit = line.split_whitespace().any(|word| word == "outstanding");
        if client.open_loop_limit.is_some() && !is_explicit {
            client.open_loop_limit = Some(MAX_OUTSTANDING);
        }
    }
    scenario
}

fn overridden_line(lines: &[&str], combined: &str) -> Option<usize> {
    Scenario::check(combined).into_iter().find_map(|error| {
        let Expected::Once(keyword) = error.expected else {
            return None;
        };
        lines
            .iter()
            .position(|line| starts_with_keyword(line, keyword))
    })
}

/// Returns the index of the first client that shares the most parameters, such as `near 2`.
fn most_similar_client(lines: &[&str], client: &str) -> Option<usize> {
    let client = respell(client);
    let wanted: Vec<&str> = client.split_whitespace().skip(1).collect();
    (0..lines.len())
        .filter(|index| is_client(lines[*index]))
        .min_by_key(|index| {
            let line = respell(lines[*index]);
            let words: Vec<&str> = line.split_whitespace().collect();
            wanted
                .windows(2)
                .filter(|pair| !words.windows(2).any(|other| other == *pair))
                .count()
        })
}

/// Returns the line `client`, completed with the parameters of `original` that it leaves open.
fn inherit_parameters(client: &str, original: &str) -> String {
    let client = respell(client);
    let original = respell(original);
    let mut parameters = client_parameters(&client);
    let mut replaced: Vec<&str> = parameters.iter().map(|words| words[0]).collect();

    // A client either waits for each response (`pause`) or sends at a given rate (`every`, limited
    // by `outstanding`), so choosing one mode drops the parameters of the other.
    if replaced.contains(&"pause") {
        replaced.extend(["every", "outstanding"]);
    } else if replaced.contains(&"every") {
        replaced.push("pause");
    }

    let inherited = client_parameters(&original)
        .into_iter()
        .filter(|words| !replaced.contains(&words[0]));
    parameters.extend(inherited);

    // `outstanding` is only valid after `every`.
    parameters.sort_by_key(|words| words[0] == "outstanding");
    format!("client {}", parameters.concat().join(" "))
}

/// Splits a `client` line in the standard spelling into the words of each parameter.
fn client_parameters(line: &str) -> Vec<Vec<&str>> {
    let words: Vec<&str> = line.split_whitespace().skip(1).collect();
    words
        .chunk_by(|_, next| !CLIENT_CLAUSES.contains(next))
        .map(<[_]>::to_vec)
        .collect()
}

fn is_client(line: &str) -> bool {
    starts_with_keyword(line, "client")
}

fn starts_with_keyword(line: &str, keyword: &str) -> bool {
    let first = line.split_whitespace().next().unwrap_or_default();
    first.eq_ignore_ascii_case(keyword)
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
        let line = join_list(line);
        let mut lists = line.split_whitespace().filter(|word| word.contains(','));
        let (Some(list), None) = (lists.next(), lists.next()) else {
            return None;
        };

        let (prefix, suffix) = line.split_once(list)?;
        let values: Vec<String> = list.split(',').map(str::to_owned).collect();
        if values.iter().any(String::is_empty) {
            return None;
        }

        Some(SweepParameter {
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
        self.values.iter().map(|value| {
            let line = format!("{} {value} {}", self.prefix, self.suffix);
            line.trim().to_owned()
        })
    }

    /// Returns a variant of the scenario `text` for each value. A swept client keeps its other
    /// parameters.
    pub fn variants(&self, text: &str) -> Result<Vec<ScenarioVariant>, OverrideError> {
        // All variants must replace the same client. A value could make another client the most
        // similar one, so the client is chosen by the swept line without its list.
        let name = self.name();
        let lines: Vec<&str> = lines(text).collect();
        let pattern = name.split(';').find(|statement| is_client(statement));
        let original = pattern.and_then(|pattern| most_similar_client(&lines, pattern));

        let mut variants = Vec::new();
        for line in self.lines() {
            let client = line.split(';').find(|statement| is_client(statement));
            let overrides = match client.zip(original) {
                Some((client, index)) => {
                    line.replacen(client, &inherit_parameters(client, lines[index]), 1)
                }
                None => line.clone(),
            };

            let variant = ScenarioVariant::replacing(text, &name, &overrides)?;
            variants.push(ScenarioVariant {
                name: line,
                ..variant
            });
        }
        Ok(variants)
    }
}

/// Removes the spaces within a list, as in `latency 1 ms, 5 ms`.
fn join_list(line: &str) -> String {
    let mut joined = String::new();
    for word in line.split_whitespace() {
        let unit = word.split(',').next().unwrap_or_default();
        let ends_time = is_time_unit(unit) && joined.ends_with(|c: char| c.is_ascii_digit());
        if !joined.is_empty() && !joined.ends_with(',') && !ends_time {
            joined.push(' ');
        }
        joined.push_str(word);
    }
    joined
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
    fn a_sweep_replaces_the_same_client_for_every_value() {
        let text = "client near 1 every 4ms\nclient near 2 every 9ms\n";
        let sweep = SweepParameter::parse("client near 2 every 4ms,9ms,1ms").unwrap();
        for (value, variant) in sweep.values.iter().zip(sweep.variants(text).unwrap()) {
            let expected = ScenarioVariant::new(&text.replace("9ms", value), "").unwrap();
            assert_eq!(variant.scenario, expected.scenario);
        }
    }

    #[test]
    fn only_a_client_without_a_limit_gets_the_highest() {
        let text = "title \"client every 1ms\"\nclient#closed loop\nclient every 1ms # outstanding 4\n\
                    at 1s abandon from client 1\n  CLIENT Every 2 ms Outstanding 8\rclient every 3ms\n";
        let baseline = ScenarioVariant::baseline(Scenario::parse(text).unwrap(), text);
        let compared = ScenarioVariant::new(text, "disk 1ms").unwrap();

        for variant in [baseline, compared] {
            let clients = variant.scenario.cluster.clients.iter();
            let limits: Vec<_> = clients.map(|client| client.open_loop_limit).collect();
            assert_eq!(limits, [None, Some(1_000), Some(8), Some(1_000)]);
        }
    }

    #[test]
    fn a_swept_client_keeps_its_other_parameters() {
        let open = "every 9ms outstanding 500";
        for (original, swept, expected) in [
            (open, "every 1ms,2ms", "every 1ms outstanding 500"),
            (open, "outstanding 1,2", "every 9ms outstanding 1"),
            (open, "pause 1ms,2ms", "pause 1ms"),
            (
                "pause 9ms reads 5% stale # near 2",
                "every 1ms,2ms",
                "every 1ms outstanding 1000 reads 5% stale",
            ),
        ] {
            let sweep = SweepParameter::parse(&format!("client {swept}")).unwrap();
            let variants = sweep.variants(&format!("client {original}")).unwrap();
            let expected = Scenario::parse(&format!("client {expected}")).unwrap();
            assert_eq!(*variants[0].scenario, expected);
        }
    }

    #[test]
    fn other_spellings_give_the_same_variants() {
        let clean = "latency 1ms\nclient near 1 every 4ms\nclient near 2 every 9ms keys 3\n";
        let typed = "LATENCY 1 ms\rClient near S1 every 4 ms\rClient Near S2 every 9 MS Keys 3\r";
        let compared = |text, overrides| ScenarioVariant::new(text, overrides).unwrap().scenario;
        for (overrides, respelled) in [
            ("latency 5ms", "Latency 5 ms"),
            ("client every 9ms", "CLIENT every 9 ms"),
            ("client near 2", "client near s2"),
        ] {
            assert_eq!(compared(typed, respelled), compared(clean, overrides));
        }

        let swept = |text, line| {
            let variants = SweepParameter::parse(line).unwrap().variants(text).unwrap();
            variants
                .into_iter()
                .map(|variant| variant.scenario)
                .collect::<Vec<_>>()
        };
        assert_eq!(
            swept(typed, "Client near S2 Every 1 ms, 2 ms"),
            swept(clean, "client near 2 every 1ms,2ms")
        );
        assert!(sets_seed("latency 1ms; Seed 4"));
    }

    #[test]
    fn a_sweep_has_a_variant_for_each_value() {
        let sweep = |line| SweepParameter::parse(line).unwrap().variants("servers 3\n");
        let variants = sweep("disk 2ms,3ms,4ms").unwrap();
        assert_eq!(variants.len(), 3);
        assert_eq!(variants[1].name, "disk 3ms");
        assert_eq!(variants[1].scenario.cluster.disk.max_us, 3_000);

        let error = sweep("servers 5,x").unwrap_err();
        assert_eq!(error.overrides, "servers x");
    }
}
