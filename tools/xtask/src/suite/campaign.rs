//! `cargo xtask campaign`: runs the checks that are too slow for the regular test suite, such as
//! fuzzing a million seeds. They take hours, and provide the evidence for claims in the
//! documentation.

use std::time::{SystemTime, UNIX_EPOCH};

use clap::Args;

use super::test::{TaskStep, run_steps, step};
use crate::TaskResult;
use crate::ci::{adapters, embedding_guide, fuzz_deployment, reproducible};
use crate::measure::{coverage, model_check, mutants};
use crate::process::{cargo, run as run_command};

const STEPS: &[TaskStep] = &[
    step(
        "reproducible",
        "two clean builds of the playground are identical",
        reproducible::check,
    ),
    step(
        "many-machines",
        "the scripts in deploy/ resume a killed task and match a single run",
        fuzz_deployment::check,
    ),
    step(
        "seeds",
        "fuzzing of a million seeds with all fault types (an hour or more on one CPU core)",
        seeds,
    ),
    step(
        "adapters",
        "the known bugs of other libraries are found, and fixed releases pass 20,000 seeds",
        adapters::campaign,
    ),
    step(
        "etcd-raft",
        "fuzzing of etcd/raft through the process protocol finds no new failure",
        adapters::etcd_campaign,
    ),
    step(
        "go",
        "`raftworks go` finds each planted and known bug, and passes correct code with 5,000 seeds",
        adapters::go_campaign,
    ),
    step(
        "stage-languages",
        "the solutions in Python and Go pass every stage with the digests of JavaScript",
        adapters::stage_solutions,
    ),
    step(
        "claims",
        "every statement about 100,000 random runs is true",
        claims,
    ),
    step(
        "convictions",
        "fuzzing of a million seeds with signed messages; no honest server is accused",
        false_accusations,
    ),
    step(
        "second-opinion",
        "differential testing of the checkers on 20,000 seeds with a rule disabled",
        differential,
    ),
    step(
        "rules",
        "no disabled rule causes a panic (500 seeds per rule)",
        rules,
    ),
    step(
        "stages",
        "safe designs pass every stage with 600 seeds, and stage 8 catches earlier bugs",
        stages,
    ),
    step(
        "kills",
        "the replicated store stays linearizable through ten minutes of process kills",
        kills,
    ),
    step(
        "logs",
        "the reports on fresh incidents of etcd, Nomad and raft-rs are right (needs etcd and nomad)",
        real_logs,
    ),
    step(
        "reports",
        "the incident reports on 5,000 fuzzer runs match the simulator's state",
        reports,
    ),
    step(
        "what-if",
        "10,000 fault tolerance predictions match the simulation",
        what_if,
    ),
    step(
        "labs",
        "the labs' statements about 200 random clusters match independent oracles",
        lab_claims,
    ),
    step(
        "recipes",
        "the embedding recipes work with the real documentation tools",
        embedding_guide::check,
    ),
    step(
        "states",
        "model checking of a three-server cluster with larger bounds",
        model_check,
    ),
    step(
        "coverage",
        "line coverage of the core under the fuzzer alone",
        coverage::measure,
    ),
    step(
        "subtle",
        "hand-written mutants, and how soon the fuzzer finds each",
        handwritten_mutants,
    ),
    step(
        "unseen",
        "the fuzzer finds 90% of the mutants written without knowledge of it",
        unseen_mutants,
    ),
    step(
        "mutants",
        "mutation testing of the core with cargo-mutants",
        mutants,
    ),
];

/// Options of `cargo xtask campaign`.
#[derive(Args)]
pub(crate) struct CampaignArguments {
    /// Run only the steps whose name contains STEP
    #[arg(long, value_name = "STEP")]
    only: Option<String>,
    /// List the steps
    #[arg(long)]
    list: bool,
}

/// Runs the steps whose name contains `only`.
pub(crate) fn run(arguments: &CampaignArguments) -> TaskResult {
    let (only, list) = (arguments.only.as_deref(), arguments.list);
    run_steps("campaign", STEPS, only, list)
}

fn seeds() -> TaskResult {
    fuzz_million_seeds("seeds", &[])
}

fn false_accusations() -> TaskResult {
    fuzz_million_seeds("convictions", &["--protection", "signatures"])
}

/// Fuzzes a million seeds and writes the results to a file whose name starts with `results`. The
/// range depends on the date, so each day covers new seeds and a rerun on the same day resumes.
fn fuzz_million_seeds(results: &str, options: &[&str]) -> TaskResult {
    let today = SystemTime::now().duration_since(UNIX_EPOCH);
    let day = today.map_or(0, |since| since.as_secs() / (24 * 60 * 60));
    // With `CARGO_TARGET_DIR`, Cargo does not create this folder.
    std::fs::create_dir_all("target").map_err(|error| format!("target: {error}"))?;
    let results = format!("target/{results}-{day}.jsonl");
    let seeds = format!("{}..{}", day * 1_000_000, (day + 1) * 1_000_000);
    let mut fuzz = cargo(&["run", "--profile=dist", "--package", "raftworks", "--"]);
    fuzz.args(["fuzz", "--seeds", &seeds, "--resume"]);
    run_command(fuzz.args(["--json-lines", &results]).args(options))
}

/// Runs a test in a release build, with an environment variable that makes it run longer.
fn run_extended_test(
    package: &str,
    test: &str,
    filter: &str,
    variable: (&str, &str),
) -> TaskResult {
    let mut command = cargo(&["test", "--release", "--package", package, "--test", test]);
    let (name, value) = variable;
    println!("{name}={value}");
    run_command(command.args([filter, "--", "--nocapture"]).env(name, value))
}

fn claims() -> TaskResult {
    let seeds = ("CLAIM_SEEDS", "0..100000");
    run_extended_test("raftworks-view", "claims", "every_statement", seeds)
}

fn differential() -> TaskResult {
    let seeds = ("DIFFERENTIAL_SEEDS", "20000");
    run_extended_test("raftworks-check", "all", "differential::", seeds)
}

fn rules() -> TaskResult {
    run_extended_test(
        "raftworks-fuzz",
        "all",
        "rules::disabled_rules_never_cause_a_panic",
        ("RULES_SEEDS", "500"),
    )
}

fn stages() -> TaskResult {
    let mut command = cargo(&["test", "--release", "--package", "raftworks-stages"]);
    command.args(["--features", "quickjs", "--test", "all"]);
    run_command(command.args(["--", "--ignored", "--nocapture"]))
}

fn kills() -> TaskResult {
    run_extended_test("store", "fault_injection", "", ("STORE_SECONDS", "600"))
}

fn real_logs() -> TaskResult {
    let mut test = cargo(&["test", "--package", "raftworks-diagnose", "--test", "all"]);
    test.args(["real_clusters::", "--", "--ignored", "--nocapture"]);
    // A cluster that competes for the processor has incidents of its own.
    run_command(test.arg("--test-threads=1"))
}

fn reports() -> TaskResult {
    run_extended_test(
        "raftworks-diagnose",
        "all",
        "oracle::",
        ("DIAGNOSE_RUNS", "5000"),
    )
}

fn what_if() -> TaskResult {
    run_extended_test("raftworks-labs", "what_if", "", ("WHAT_IFS", "10000"))
}

fn lab_claims() -> TaskResult {
    run_extended_test("raftworks-labs", "claims", "", ("LAB_CLUSTERS", "0..200"))
}

fn model_check() -> TaskResult {
    model_check::model_check(true)
}

fn handwritten_mutants() -> TaskResult {
    mutants::handwritten(&["--subtle".to_owned()])
}

fn unseen_mutants() -> TaskResult {
    mutants::handwritten(&["--unseen".to_owned()])
}

fn mutants() -> TaskResult {
    mutants::generated(&[])
}
