//! The `raftworks plan leader` command, which estimates the commit latency for each possible
//! leader.

use std::path::PathBuf;
use std::sync::Arc;

use clap::Args;
use raftworks_labs::quorum::placement::rank_leaders;
use raftworks_sim::{ServerId, World};
use serde_json::{Value, json};

use crate::input;
use crate::lab::table::{cell, cells, table};
use crate::output::{SUCCESS, print, print_json};

/// Arguments of `raftworks plan leader`.
#[derive(Args)]
pub(crate) struct LeaderArguments {
    /// Scenario file that describes the servers, links and disks
    file: PathBuf,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(arguments: &LeaderArguments) -> Result<u8, String> {
    let scenario = input::scenario(&arguments.file)?;
    let seed = scenario.seed;
    let world = World::new(Arc::new(scenario), seed);
    let configuration = raftworks_view::panels::members::effective_configuration(&world);
    let estimates = configuration.map_or(Vec::new(), |it| rank_leaders(&world, it));
    if arguments.json {
        let record = |&(ServerId(id), latency_us): &(_, u64)| json!({ "leader": id, "commit_us": latency_us });
        print_json(&estimates.iter().map(record).collect::<Vec<Value>>())?;
        return Ok(SUCCESS);
    }
    let row = |(id, latency_us): &(_, u64)| {
        vec![format!("server {id}"), cell(*latency_us as f64 / 1_000.0)]
    };
    let mut rows = vec![cells(["Leader", "Estimated commit latency (ms)"])];
    rows.extend(estimates.iter().map(row));
    print(&table(&rows))?;
    Ok(SUCCESS)
}
