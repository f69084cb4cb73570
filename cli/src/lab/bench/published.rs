//! `raftworks bench --preset`: reproduces a published experiment and compares the results.

use raftworks_labs::failover::presets::{Line, Outcome, Preset, Verdict};
use raftworks_labs::failover::reproduction::chart;
use serde_json::Value;

use super::{BenchArguments, SIZE, draw};
use crate::exit::{self, print, print_data, success_if};
use crate::fuzz::seeds::Seeds;
use crate::lab::runs::each;
use crate::lab::table::{csv, lines, numbers, rounded, table};
use crate::shell::this_command;

/// Runs every setting of a preset. Fails if any result differs from the published one.
pub(super) fn run(preset: Preset, arguments: &BenchArguments) -> Result<u8, String> {
    let (mut records, mut outcomes) = (Vec::new(), Vec::new());
    for line in preset.lines() {
        let scenario = line.scenario().map_err(|error| error.to_string())?;
        let seeds = arguments.seeds.unwrap_or(Seeds {
            from: 0,
            to: line.runs,
        });
        let runs = each(seeds.count(), |run| line.run(&scenario, seeds.from + run));
        let outcome = Outcome::of(runs);
        records.push(as_json(&line, &outcome, seeds.count()));
        outcomes.push((line, outcome));
    }
    if let Some(path) = &arguments.output {
        draw(path, &chart(preset, &outcomes, SIZE))?;
    }
    let tally = |verdict| {
        let all = outcomes.iter();
        all.filter(|(line, outcome)| outcome.verdict(line) == verdict)
            .count()
    };
    let (matching, differing) = (tally(Verdict::AsPublished), tally(Verdict::Differs));
    if arguments.json || arguments.csv {
        let format = if arguments.csv { csv } else { lines };
        print_data(&format(&records))?;
        return Ok(success_if(differing == 0));
    }
    print(&as_text(&outcomes))?;
    let skipped = outcomes.len() - matching - differing;
    let summary = format!("{matching} matched, {differing} differed, {skipped} not compared");
    exit::verdict(differing == 0, &summary)
}

fn result(line: &Line, outcome: &Outcome) -> &'static str {
    match outcome.verdict(line) {
        Verdict::AsPublished => "matches",
        Verdict::Differs => "differs",
        Verdict::TooFew => "too few runs",
        Verdict::NotPublished => "not published",
    }
}

fn name_of(part: Option<f64>) -> String {
    part.map_or("mean".to_owned(), |part| {
        format!("p{}", (part * 1_000.0).round() / 10.0)
    })
}

fn as_json(line: &Line, outcome: &Outcome, runs: u64) -> Value {
    let mut record = numbers(&outcome.took, Some(0.5));
    let published = line.published.iter();
    let published = published.map(|it| (name_of(it.part), it.ms.into()));
    record["settings"] = line.name.as_str().into();
    record["runs"] = runs.into();
    record["messages"] = rounded(outcome.messages);
    record["published"] = Value::Object(published.collect());
    record["verdict"] = result(line, outcome).into();
    record["command"] = this_command().into();
    record
}

fn as_text(outcomes: &[(Line, Outcome)]) -> String {
    // One column for each statistic that was published for any setting.
    let mut statistics = Vec::new();
    for published in outcomes.iter().flat_map(|(line, _)| &line.published) {
        if !statistics.contains(&published.part) {
            statistics.push(published.part);
        }
    }
    let mut headings = vec!["Setting".to_owned()];
    headings.extend(statistics.iter().map(|it| format!("{} (ms)", name_of(*it))));
    headings.push("Result".to_owned());
    let mut rows = vec![headings];
    for (line, outcome) in outcomes {
        let mut row = vec![line.name.clone()];
        row.extend(statistics.iter().map(|statistic| {
            let simulated = outcome.took.value(*statistic);
            match line.published.iter().find(|it| it.part == *statistic) {
                Some(published) => format!("{simulated:.0} ({:.0})", published.ms),
                None => format!("{simulated:.0}"),
            }
        }));
        row.push(result(line, outcome).to_owned());
        rows.push(row);
    }
    format!(
        "Failover time, with published values in parentheses\n{}",
        table(&rows)
    )
}
