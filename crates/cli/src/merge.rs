//! `raftworks merge`: combines the results that `raftworks fuzz` wrote on several machines.

use std::path::PathBuf;

use clap::Args;
use raftworks_fuzz::Verdict;

use crate::diagnostic::with_help;
use crate::fuzz::seeds::{SeedRange, parse_seeds};
use crate::fuzz::totals::FuzzTotals;
use crate::output::{self, print, print_json, success_if};

#[derive(Args)]
pub(crate) struct MergeArguments {
    /// Result files from raftworks fuzz --json-lines
    #[arg(required = true)]
    files: Vec<PathBuf>,
    /// Require a result for every seed in this range [default: from the first to the last]
    #[arg(long, value_name = "RANGE", value_parser = parse_seeds)]
    seeds: Option<SeedRange>,
    /// Print how often each message, fault and check occurred
    #[arg(long)]
    coverage: bool,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(arguments: &MergeArguments) -> Result<u8, String> {
    let mut totals = FuzzTotals::default();
    for path in &arguments.files {
        totals.add_file(path)?;
    }

    let Some(span) = totals.span() else {
        return Err(with_help(
            "the files contain no fuzz results",
            "write results with raftworks fuzz --json-lines FILE",
        ));
    };
    let range = arguments.seeds.unwrap_or(span);
    totals.warn_of_seeds_outside(range);
    totals.warn_of_missing_counts();

    let quota = totals.quota(range);
    let verdict = totals.tally.verdict(quota);
    if arguments.json {
        print_json(&totals.to_json(range, quota, arguments.coverage))?;
        return Ok(success_if(verdict == Verdict::Passed));
    }

    print(&totals.to_text(range, arguments.coverage))?;
    print(&totals.checks_off_text())?;
    print(totals.tally.replies_note(verdict))?;
    output::verdict(verdict, &totals.tally.summary(quota))
}
