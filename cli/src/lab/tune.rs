//! `raftworks tune`: searches for the settings that improve a metric the most.

use std::path::PathBuf;

use clap::Args;
use raftworks_labs::experiment;
use raftworks_labs::experiment::metric::{Dial, Setting};
use raftworks_labs::performance::search::tune;
use serde_json::{Value, json};

use super::bench::{dial, invalid, measurable};
use super::runs::{CacheArgument, MetricArgument, Runs};
use super::table::{CHANGE, add_change, cells, compared, table};
use super::{count, reproduce};
use crate::exit::{SUCCESS, print, print_json};
use crate::fuzz::seeds::{Seeds, parse_seeds};
use crate::shell::this_command;

/// Arguments of `raftworks tune`.
#[derive(Args)]
pub(crate) struct TuneArguments {
    /// Scenario file
    file: PathBuf,
    /// Setting and values to try, e.g. "heartbeat 20ms,50ms" (repeatable)
    #[arg(long = "try", value_name = "SETTING", value_parser = dial, required = true)]
    dials: Vec<Dial>,
    #[command(flatten)]
    what: MetricArgument,
    /// Seed range, end exclusive; each seed is one run
    #[arg(long, value_name = "A..B", value_parser = parse_seeds, default_value = "0..1000")]
    seeds: Seeds,
    #[command(flatten)]
    cache: CacheArgument,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
}

/// Runs the command.
pub(crate) fn run(arguments: &TuneArguments) -> Result<u8, String> {
    let measure = arguments.what.metric;
    let (_, text) = measurable(&arguments.file, measure)?;
    for dial in &arguments.dials {
        for value in &dial.values {
            Setting::of(&text, &dial.at(value)).map_err(|wrong| invalid("--try", &text, &wrong))?;
        }
    }
    let mut runs = Runs::new(measure, arguments.seeds, &arguments.cache)?;
    let (tried, kept) = tune(measure, &arguments.dials, |lines| {
        // Each value is valid on its own, but a combination may not be.
        let Ok(setting) = Setting::of(&text, &lines.join(";")) else {
            return Ok(None);
        };
        runs.of(&[setting.scenario])
            .map(|mut samples| samples.pop())
    })?;
    if arguments.json {
        let tried = tried.iter().map(|it| {
            let mut record = json!({ "settings": it.line, "kept": it.is_kept });
            add_change(&mut record, Some(&it.change));
            record
        });
        let tried: Vec<Value> = tried.collect();
        let (runs, command) = (arguments.seeds.count(), this_command());
        print_json(&json!({ "tried": tried, "best": kept, "runs": runs, "command": command }))?;
        return Ok(SUCCESS);
    }
    let mut rows = vec![cells(["Setting", CHANGE, "Decision"])];
    rows.extend(tried.iter().map(|it| {
        let decision = if it.is_kept { "kept" } else { "discarded" };
        vec![it.line.clone(), compared(&it.change), decision.to_owned()]
    }));
    let best = if kept.is_empty() {
        "No setting gave a significant improvement of 5% or more.".to_owned()
    } else {
        format!("Best settings: {}", kept.join("; "))
    };
    let (name, _) = experiment::words::measured(measure);
    let runs = count(arguments.seeds.count(), "run");
    print(&format!(
        "{name}, {runs} per setting\n{}{best}\n{}",
        table(&rows),
        reproduce()
    ))?;
    Ok(SUCCESS)
}
