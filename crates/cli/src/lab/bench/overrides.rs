//! Applies `--compare` and `--sweep` to a scenario. Both give *overrides*: scenario lines that are
//! separated by semicolons.

use std::path::Path;

use raftworks_labs::experiment::variant::{
    OverrideError, ScenarioVariant, SweepParameter, sets_seed,
};
use raftworks_scenario::{Scenario, lines};
use raftworks_sim::Setting;

use super::BenchArguments;
use crate::diagnostic::{parse_error, with_help};
use crate::input;

/// Returns the variants to measure, in output order.
pub(super) fn read_variants(
    file: &Path,
    arguments: &BenchArguments,
) -> Result<Vec<ScenarioVariant>, String> {
    let (scenario, text) = input::scenario_with_text(file)?;
    let swept: Vec<String> = arguments
        .swept
        .iter()
        .flat_map(SweepParameter::lines)
        .collect();
    reject_seed("--compare", &arguments.compared)?;
    reject_seed("--sweep", &swept)?;
    warn_about_shadowing(
        &scenario,
        &[swept.as_slice(), arguments.compared.as_slice()].concat(),
    );

    if let Some(parameter) = &arguments.swept {
        return parameter
            .variants(&text)
            .map_err(|error| override_error("--sweep", &text, &error));
    }

    let mut variants = vec![ScenarioVariant::baseline(scenario, &text)];
    for overrides in &arguments.compared {
        let variant = ScenarioVariant::new(&text, overrides)
            .map_err(|error| override_error("--compare", &text, &error))?;
        variants.push(variant);
    }
    Ok(variants)
}

/// Formats an error in the overrides that `option` applies to the scenario `text`.
fn override_error(option: &str, text: &str, invalid: &OverrideError) -> String {
    // The overrides are parsed as extra lines after the scenario's own.
    let overrides = &invalid.overrides;
    let mut error = *invalid.error.clone();
    error.line = error.line.saturating_sub(lines(text).count() as u32);
    if error.line == 0 {
        // The error is in one of the scenario's lines, which are valid without the overrides.
        let problem = error.message();
        return format!("{option}: \"{overrides}\" conflicts with the scenario: {problem}");
    }
    parse_error(option, &overrides.replace(';', "\n"), &error)
}

/// Rejects overrides of the seed, which would have no effect.
fn reject_seed(option: &str, overrides: &[String]) -> Result<(), String> {
    if overrides.iter().any(|text| sets_seed(text)) {
        let problem = format!("{option}: setting the seed has no effect");
        return Err(with_help(&problem, "choose the seeds with --seeds"));
    }
    Ok(())
}

/// Warns about per-server settings that take precedence over the cluster-wide ones in `overrides`.
fn warn_about_shadowing(scenario: &Scenario, overrides: &[String]) {
    let lines = overrides.join(";").to_ascii_lowercase();
    for &(id, custom) in &scenario.cluster.options.overrides {
        let shadowing = custom.to_string();
        let is_shadowed = |line| setting_name(line) == setting_name(&shadowing);
        if lines.split(';').any(is_shadowed) {
            let setting = Setting::Override(id, custom);
            crate::output::warning(&format!(
                "\"{setting}\" takes precedence over the values that are compared"
            ));
        }
    }
}

/// Returns the words that identify the setting in `line`, such as `heartbeat` or `rule one-vote`.
fn setting_name(line: &str) -> Vec<&str> {
    let mut words: Vec<&str> = line.split_whitespace().collect();
    words.retain(|&word| word != "option");
    let is_rule = words.first() == Some(&"rule");
    words.truncate(if is_rule { 2 } else { 1 });
    words
}
