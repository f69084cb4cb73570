//! The commands that run experiments on Raft clusters or help to plan one: `bench` and `plan`.
//!
//! The computations are in `raftworks-labs`. These modules parse arguments and format results.

pub(crate) mod bench;
mod experiment_output;
mod experiment_runner;
pub(crate) mod plan;
pub(crate) mod table;

use std::fmt::Display;

use raftworks_sim::ServerId;
use serde::Serialize;

use crate::output::{print, print_json, success_if, verdict};
use crate::shell::this_command;

/// Prints the result of a check and returns its exit code: either `report` as JSON, or `text`
/// followed by a verdict with `summary`.
fn conclude(
    json: bool,
    report: &impl Serialize,
    text: &str,
    passed: bool,
    summary: &str,
) -> Result<u8, String> {
    if json {
        print_json(report)?;
        return Ok(success_if(passed));
    }
    print(text)?;
    verdict(passed, summary)
}

/// Returns the last line of an experiment's output: the command that repeats it.
fn reproduce_hint() -> String {
    format!("To reproduce: {}\n", this_command())
}

fn raw_ids(ids: &[ServerId]) -> Vec<u64> {
    ids.iter().map(|id| id.0).collect()
}

fn join(items: &[impl Display], separator: &str) -> String {
    let items: Vec<String> = items.iter().map(ToString::to_string).collect();
    items.join(separator)
}

/// Formats a set of servers as `{1, 2, 3}`.
fn format_set(servers: &[u64]) -> String {
    format!("{{{}}}", join(servers, ", "))
}
