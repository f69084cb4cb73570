//! `cargo xtask campaign`: checks that take hours, and that back up claims in the documentation for
//! which the test suite has no time.

use std::process::Command;
use std::time::{SystemTime, UNIX_EPOCH};

use crate::Outcome;
use crate::ci::test::{Step, run_steps};
use crate::ci::{deploy, recipes, reproducible};
use crate::measure::{bench, pgo};
use crate::run::{cargo, run as run_command};

const STEPS: &[Step] = &[
    Step {
        name: "reproducible",
        what: "two clean builds of the playground are identical",
        run: reproducible::check,
    },
    Step {
        name: "many-machines",
        what: "the scripts in deploy/ resume a killed task and match a single run",
        run: deploy::check,
    },
    Step {
        name: "seeds",
        what: "fuzzing of a million seeds with all fault types (20 minutes on one CPU core)",
        run: seeds,
    },
    Step {
        name: "convictions",
        what: "fuzzing of a million seeds with signed messages; no honest server is accused",
        run: convictions,
    },
    Step {
        name: "second-opinion",
        what: "differential testing of the checkers on 20,000 seeds with a rule disabled",
        run: second_opinion,
    },
    Step {
        name: "rules",
        what: "no disabled rule causes a panic (500 seeds per rule)",
        run: rules,
    },
    Step {
        name: "kills",
        what: "the replicated store stays linearizable through ten minutes of process kills",
        run: kills,
    },
    Step {
        name: "what-if",
        what: "10,000 fault tolerance predictions match the simulation",
        run: what_if,
    },
    Step {
        name: "recipes",
        what: "the embedding recipes work with the real documentation tools",
        run: recipes::check,
    },
    Step {
        name: "states",
        what: "model checking of a three-server cluster with larger bounds",
        run: states,
    },
    Step {
        name: "subtle",
        what: "hand-written mutants, and how soon the fuzzer finds each",
        run: subtle,
    },
    Step {
        name: "mutants",
        what: "mutation testing of the core",
        run: mutants,
    },
];

/// Runs the steps whose name contains `only`.
pub(crate) fn run(only: Option<&str>, list: bool) -> Outcome {
    run_steps("campaign", STEPS, only, list)
}

fn seeds() -> Outcome {
    million("seeds", &[])
}

fn convictions() -> Outcome {
    million("convictions", &["--protection", "signatures"])
}

/// Fuzzes a million seeds and writes the results to a file whose name starts with `results`. The
/// range depends on the date, so each day covers new seeds and a rerun on the same day resumes.
fn million(found: &str, how: &[&str]) -> Outcome {
    let program = pgo::command_line()?;
    let today = SystemTime::now().duration_since(UNIX_EPOCH);
    let day = today.map_or(0, |since| since.as_secs() / (24 * 60 * 60));
    let found = program.with_file_name(format!("{found}-{day}.jsonl"));
    let seeds = format!("{}..{}", day * 1_000_000, (day + 1) * 1_000_000);
    let mut explore = Command::new(program);
    explore.args(["fuzz", "--seeds", &seeds, "--resume", "--json-lines"]);
    run_command(explore.arg(&found).args(how))
}

/// Runs a test in a release build, with an environment variable that makes it run longer.
fn longer(package: &str, test: &str, only: &str, variable: (&str, &str)) -> Outcome {
    let mut test_it = cargo(&["test", "--release", "--package", package, "--test", test]);
    let (name, value) = variable;
    println!("{name}={value}");
    run_command(test_it.args([only, "--", "--nocapture"]).env(name, value))
}

fn second_opinion() -> Outcome {
    let seeds = ("DIFFERENTIAL_SEEDS", "20000");
    longer("raftworks-sim", "all", "differential::", seeds)
}

fn rules() -> Outcome {
    longer(
        "raftworks-sim",
        "all",
        "rules::no_missing_rule",
        ("RULES_SEEDS", "500"),
    )
}

fn kills() -> Outcome {
    longer("store", "fault_injection", "", ("STORE_SECONDS", "600"))
}

fn what_if() -> Outcome {
    longer("raftworks-labs", "what_if", "", ("WHAT_IFS", "10000"))
}

fn states() -> Outcome {
    bench::explore(true)
}

fn subtle() -> Outcome {
    bench::subtle(&[], false)
}

fn mutants() -> Outcome {
    bench::mutants(&[])
}
