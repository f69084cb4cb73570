//! The `raftworks plan leader` command, which estimates the commit latency for each possible
//! leader.

use std::path::PathBuf;
use std::sync::Arc;

use clap::Args;
use raftworks_labs::quorum::placement::rank_leaders;
use raftworks_labs::quorum::state::depends_on_chance;
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{Action, ServerId, Time};
use serde_json::{Value, json};

use crate::input;
use crate::lab::table::{cell, cells, table};
use crate::output::{SUCCESS, print, print_json, status, success_if, verdict, warning};

const NO_LEADER: &str = "no server can both become leader and reach a commit quorum";
/// The number of simulated events within which a leader must be elected.
const ELECTION_EVENTS: u64 = 50_000;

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
    let mut run = Run::new(Arc::new(scenario), seed);
    run.seek_time(Time(0));
    let world = run.world();
    if world.has_script() {
        warning(
            "the estimate describes the cluster at 0s; later steps of the scenario are not applied",
        );
    }
    let configuration = raftworks_view::panels::members::effective_configuration(world);
    let mut estimates = configuration.map_or(Vec::new(), |configuration| {
        rank_leaders(world, configuration)
    });
    let mut failure = NO_LEADER;
    if !estimates.is_empty() && !elects_leader(world.clone()) {
        estimates.clear();
        failure = "no leader was elected in a simulation of this cluster";
    }
    if !estimates.is_empty() && depends_on_chance(world) {
        warning("the estimate does not include lost messages, queueing or repeated elections");
    }
    if !estimates.is_empty() && !world.settings().clients.is_empty() {
        warning("the estimate is for a single write; the scenario's clients are not simulated");
    }
    if arguments.json {
        let record = |&(ServerId(id), latency_us): &(_, u64)| json!({ "leader": id, "commit_us": latency_us });
        print_json(&estimates.iter().map(record).collect::<Vec<Value>>())?;
        if estimates.is_empty() {
            status(&format!("FAILED: {failure}"));
        }
        return Ok(success_if(!estimates.is_empty()));
    }
    if estimates.is_empty() {
        return verdict(false, failure);
    }
    let row = |(id, latency_us): &(_, u64)| {
        vec![format!("server {id}"), cell(*latency_us as f64 / 1_000.0)]
    };
    let mut rows = vec![cells(["Leader", "Estimated commit latency (ms)"])];
    rows.extend(estimates.iter().map(row));
    print(&table(&rows))?;
    Ok(SUCCESS)
}

/// Returns whether the cluster elects a leader when the rest of its scenario is dropped.
fn elects_leader(mut world: ScenarioWorld) -> bool {
    world.act(Time(0), Action::TakeOver);
    while world.leader().is_none()
        && world.events() < ELECTION_EVENTS
        && world.next_event_by(Time(u64::MAX)).is_some()
    {}
    world.leader().is_some()
}
