//! The commands that the benchmark compares, with their inputs.

use std::process::ExitStatus;

use super::{Cli, file_error};
use crate::TaskResult;

/// A comparison of the costs of two commands.
pub(super) struct Case {
    pub(super) description: &'static str,
    pub(super) resource: Resource,
    /// The usual size of the input, and 10 and 100 times that, or the largest that is allowed.
    pub(super) sizes: [u64; 3],
    pub(super) size_unit: &'static str,
    /// Each of these writes the input for a size, and returns the command to measure.
    pub(super) subject: fn(&Cli, u64) -> TaskResult<Invocation>,
    pub(super) baseline: fn(&Cli, u64) -> TaskResult<Invocation>,
    /// The size that the `budgets` step checks, and the highest ratio that it accepts.
    pub(super) budget: (u64, f64),
}

pub(super) enum Resource {
    Cpu,
    Memory,
}

/// A run of the CLI.
pub(super) struct Invocation {
    /// The arguments, separated by spaces.
    pub(super) arguments: String,
    /// The expected exit status.
    pub(super) status: i32,
    /// Part of an error message that is acceptable instead.
    pub(super) refusal: Option<&'static str>,
}

impl Invocation {
    pub(super) fn has_ended_as_planned(&self, status: ExitStatus, stderr: &str) -> bool {
        match (status.code(), self.refusal) {
            (Some(2), Some(refusal)) => stderr.contains(refusal),
            (code, _) => code == Some(self.status),
        }
    }
}

const SERVERS: [u64; 3] = [5, 50, 100];
const SECONDS: [u64; 3] = [36, 360, 3_600];

pub(super) const CASES: [Case; 8] = [
    Case {
        description: "`run --explain` against `run`",
        resource: Resource::Cpu,
        sizes: SERVERS,
        size_unit: "servers",
        subject: |cli, servers| on_scenario(cli, "run --explain", &failovers(servers, 6)),
        baseline: |cli, servers| on_scenario(cli, "run", &failovers(servers, 6)),
        budget: (100, 8.0),
    },
    Case {
        description: "`run --explain` against `run`, in a partition",
        resource: Resource::Cpu,
        sizes: SERVERS,
        size_unit: "servers",
        subject: |cli, servers| on_scenario(cli, "run --explain", &partition(servers)),
        baseline: |cli, servers| on_scenario(cli, "run", &partition(servers)),
        budget: (100, 8.0),
    },
    Case {
        description: "`run` with the liveness check of `settle all` against without",
        resource: Resource::Cpu,
        sizes: SERVERS,
        size_unit: "servers",
        subject: |cli, servers| {
            on_scenario(cli, "run", &(failovers(servers, 6) + "at 3s settle all"))
        },
        baseline: |cli, servers| on_scenario(cli, "run", &failovers(servers, 6)),
        budget: (50, 20.0),
    },
    Case {
        description: "Memory of `run` against `fuzz`",
        resource: Resource::Memory,
        sizes: SECONDS,
        size_unit: "seconds",
        subject: |cli, seconds| on_scenario(cli, "run", &failovers(5, seconds)),
        baseline: fuzz_one_seed,
        budget: (3_600, 2.0),
    },
    Case {
        description: "Memory of `render` against `fuzz`",
        resource: Resource::Memory,
        sizes: SECONDS,
        size_unit: "seconds",
        subject: |cli, seconds| on_scenario(cli, "render", &failovers(5, seconds)),
        baseline: fuzz_one_seed,
        budget: (3_600, 3.0),
    },
    Case {
        description: "`merge` of failing results against that of 30 lines",
        resource: Resource::Cpu,
        sizes: [30, 300, 3_000],
        size_unit: "lines",
        subject: merge,
        baseline: |cli, _| merge(cli, 30),
        budget: (3_000, 110.0),
    },
    Case {
        description: "An animation of 6 s, or its refusal, against that with 5 servers",
        resource: Resource::Cpu,
        sizes: SERVERS,
        size_unit: "servers",
        subject: |cli, servers| animation(cli, servers, "6s"),
        baseline: |cli, _| animation(cli, 5, "6s"),
        budget: (50, 20.0),
    },
    Case {
        description: "An animation of 600 ms, or its refusal, against that with 5 servers",
        resource: Resource::Cpu,
        sizes: SERVERS,
        size_unit: "servers",
        subject: |cli, servers| animation(cli, servers, "600ms"),
        baseline: |cli, _| animation(cli, 5, "600ms"),
        budget: (50, 125.0),
    },
];

/// Returns a scenario with one client, in which the leader crashes every 20 s.
fn failovers(servers: u64, seconds: u64) -> String {
    format!(
        "servers {servers}\nuntil {seconds}s\nclient pause 40ms timeout 300ms\n\
         at 1500ms every 20s crash leader\nthen after 1s restart down\n"
    )
}

/// Returns a scenario with one client, in which 40% of the servers are partitioned for 3 s.
fn partition(servers: u64) -> String {
    let minority: Vec<String> = (1..=servers * 2 / 5).map(|id| id.to_string()).collect();
    format!(
        "servers {servers}\nuntil 6s\nclient pause 40ms timeout 300ms\n\
         at 1500ms partition {} | rest\nthen after 3s heal\n",
        minority.join(" ")
    )
}

fn on_scenario(cli: &Cli, command: &str, scenario: &str) -> TaskResult<Invocation> {
    cli.write("input.raft", scenario)?;
    Ok(Invocation {
        arguments: format!("{command} input.raft"),
        status: 0,
        refusal: None,
    })
}

fn fuzz_one_seed(cli: &Cli, seconds: u64) -> TaskResult<Invocation> {
    on_scenario(cli, "fuzz --seeds 1..2 --threads 1", &failovers(5, seconds))
}

fn animation(cli: &Cli, servers: u64, length: &str) -> TaskResult<Invocation> {
    let command = format!("render --to {length}");
    Ok(Invocation {
        refusal: Some("error: the animation"),
        ..on_scenario(cli, &command, &failovers(servers, 6))?
    })
}

/// Writes a result file in which each of the `lines` has 20 failing seeds.
fn merge(cli: &Cli, lines: u64) -> TaskResult<Invocation> {
    let path = cli.path("results.jsonl");
    if path.exists() {
        std::fs::remove_file(&path).map_err(|error| file_error(&path, &error))?;
    }

    let seeds = 20 * lines;
    let fuzz = format!("fuzz --seeds 0..{seeds} --chunk 20 --json-lines results.jsonl");
    let scenario = "servers 1\nuntil 10ms\nexpect leader by 1ms\n";
    cli.run(&Invocation {
        status: 1,
        ..on_scenario(cli, &fuzz, scenario)?
    })?;

    Ok(Invocation {
        arguments: "merge results.jsonl".to_owned(),
        status: 1,
        refusal: None,
    })
}
