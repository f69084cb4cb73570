//! `raftworks lab`: the laboratories on the command line.

mod bench;
mod laws;
mod leader;
mod load;
mod overlap;
mod plan;
mod quorum;
mod runs;
mod table;
mod threats;
mod timeouts;
mod tune;
pub(crate) mod worlds;

use std::fmt::Display;

use clap::Subcommand;
use raftworks_sim::ServerId;
use serde::Serialize;

use crate::exit::say;
use bench::BenchArguments;
use laws::LawsArguments;
use leader::LeaderArguments;
use load::LoadArguments;
use quorum::{QuorumArguments, probability};
use threats::ThreatsArguments;
use timeouts::TimeoutArguments;
use tune::TuneArguments;
use worlds::WorldsArguments;

#[derive(Subcommand)]
pub(crate) enum Lab {
    /// How many servers may fail: guaranteed and lucky failures, the smallest quorums, what
    /// blocks them, and how much of the time the cluster works. And how to get from these
    /// voters to others.
    Quorum(QuorumArguments),
    /// With which leader writes are the fastest, and how long they take with each.
    Leader(LeaderArguments),
    /// What comes of a scenario that runs again and again: how long it is without a leader, how
    /// long answers take, and how that changes with other settings. Or an experiment whose
    /// outcome was published.
    Bench(BenchArguments),
    /// Which of some settings are better, tried one after the other.
    Tune(TuneArguments),
    /// How many requests a second a cluster bears.
    Load(LoadArguments),
    /// Which election timeouts suit a network and its disks.
    Timeouts(TimeoutArguments),
    /// Does an application need Raft? The same requests, faults and links, with Raft and with
    /// servers that answer by themselves and tell each other afterwards.
    Worlds(WorldsArguments),
    /// Who can harm a cluster? Attacks on the messages between servers, each against each way to
    /// protect them.
    Threats(ThreatsArguments),
    /// How replicated data types go wrong: the shortest way to break each of some that are
    /// often written so, and the right ones beside them.
    Laws(LawsArguments),
}

/// Runs the command.
pub(crate) fn run(lab: &Lab) -> Result<u8, String> {
    match lab {
        Lab::Quorum(arguments) => quorum::run(arguments),
        Lab::Leader(arguments) => leader::run(arguments),
        Lab::Bench(arguments) => bench::run(arguments),
        Lab::Tune(arguments) => tune::run(arguments),
        Lab::Load(arguments) => load::run(arguments),
        Lab::Timeouts(arguments) => timeouts::run(arguments),
        Lab::Worlds(arguments) => worlds::run(arguments),
        Lab::Threats(arguments) => threats::run(arguments),
        Lab::Laws(arguments) => laws::run(arguments),
    }
}

/// Prints an answer as JSON, or in words.
fn tell<T: Serialize>(
    answer: &T,
    json: bool,
    text: impl FnOnce(&T) -> String,
) -> Result<(), String> {
    if !json {
        return say(&text(answer));
    }
    let json = serde_json::to_string_pretty(answer).map_err(|error| error.to_string())?;
    say(&(json + "\n"))
}

fn numbers(ids: &[ServerId]) -> Vec<u64> {
    ids.iter().map(|id| id.0).collect()
}

fn list(items: &[impl Display], between: &str) -> String {
    let items: Vec<String> = items.iter().map(ToString::to_string).collect();
    items.join(between)
}
