//! `cargo xtask campaign`: everything that is too slow for the test suite, such as packaging, the
//! adapters and fuzzing a million seeds. It provides the evidence for claims in the documentation.
//!
//! No step depends on another, so each can run on a machine of its own. Steps that would take more
//! than an hour on two CPU cores are split into shards.

use std::time::{SystemTime, UNIX_EPOCH};

use super::browser_tests;
use super::steps::{Selection, Step, run as run_steps};
use crate::TaskResult;
use crate::build::site::Findings;
use crate::build::{npm_package, playground, screenshots, serve, site};
use crate::ci::{
    adapters, advisories, embedding_guide, fuzz_deployment, oldest_rust, release, reproducible,
    static_checks,
};
use crate::install::browsers::Browser::{Chromium, Firefox, Webkit};
use crate::install::prerequisites::Prerequisite::ReferenceRust;
use crate::install::prerequisites::{
    ARIAL, GIT, GO, HUGO, JEKYLL, LIBRSVG, NPM, PROTOC, PYTHON, VALGRIND,
};
use crate::measure::{bench, coverage, model_check, mutants};
use crate::process::{cargo, run as run_command};
use crate::workspace::target;

/// The shards of the step `go`, each with the filter for its tests.
const GO_SHARD_FILTERS: [(&str, &str); 5] = [
    ("planted", "go::campaign::each_planted_bug"),
    ("hashicorp", "go::campaign::search_finds"),
    ("mutex", "go::campaign::mutex_style"),
    ("channels", "go::campaign::channel_style"),
    ("polling", "go::campaign::polling_style"),
];

/// The shards of the step `stages`, each with the filter for its tests.
const STAGE_SHARD_FILTERS: [(&str, &str); 4] = [
    ("designs", "fairness::every_design"),
    ("solutions", "fairness::every_solution"),
    ("bugs", "strength::every_bug"),
    ("last", "strength::the_last_stage"),
];

const CLAIM_SHARD_COUNT: u64 = 5;
const SEED_SHARD_COUNT: u64 = 5;
const MUTANT_SHARD_COUNT: u64 = 32;

/// Runs `cargo xtask campaign`.
pub(crate) fn run(selection: &Selection) -> TaskResult {
    let mut all = packaging_steps();
    all.extend(browser_steps());
    all.extend(implementation_steps()?);
    all.extend(oracle_steps());
    all.extend(core_steps());
    run_steps("campaign", all, selection)
}

fn packaging_steps() -> Vec<Step> {
    vec![
        Step::new(
            "core",
            "tests of the packaged core, without the ablation feature",
            release::test_packaged_core,
        ),
        Step::new(
            "crates",
            "every published crate builds from its package",
            release::package_crates,
        ),
        Step::new(
            "release",
            "an optimized build has the same digests",
            release::test_optimized_digests,
        ),
        Step::new(
            "oldest-rust",
            "the oldest supported Rust compiles the workspace and the build tools",
            oldest_rust::check,
        ),
        Step::new(
            "advisories/crates",
            "no crate in Cargo.lock has a known vulnerability",
            advisories::check_crates,
        )
        .needs(&[GIT]),
        Step::new(
            "advisories/npm",
            "no bundled npm package has a known vulnerability",
            advisories::check_npm_packages,
        )
        .needs(&[NPM]),
        Step::new(
            "benchmarks",
            "the benchmarks compile and pass Clippy",
            bench::compile,
        )
        .needs(&[ReferenceRust]),
        Step::new(
            "lints/rust",
            "Clippy for the adapters and tools/pinned",
            static_checks::clippy_for_other_workspaces,
        )
        .needs(&[ReferenceRust, PROTOC]),
        Step::new(
            "lints/go",
            "`go vet` for crates/go and the adapter for hashicorp/raft",
            adapters::vet_go,
        )
        .needs(&[GO]),
        Step::new(
            "budgets",
            "the core's instructions and allocations per commit, and the CLI's costs",
            bench::check_budgets,
        )
        .needs(&[VALGRIND, ReferenceRust]),
        Step::new(
            "reproducible",
            "two clean builds of the playground are identical",
            reproducible::check,
        ),
        Step::new(
            "many-machines",
            "the scripts in deploy/ resume a killed task and match a single run",
            fuzz_deployment::check,
        ),
    ]
}

fn browser_steps() -> Vec<Step> {
    vec![
        Step::new(
            "package",
            "the npm tarball in TypeScript, Node and a React app",
            npm_package::test,
        )
        .needs(Chromium.prerequisites()),
        Step::new(
            "pictures",
            "the README's screenshots match the playground",
            screenshots::check_readme,
        )
        .needs(Chromium.prerequisites()),
        Step::new(
            "recipes",
            "the embedding recipes work with the real documentation tools",
            embedding_guide::check,
        )
        .needs(&[HUGO, JEKYLL])
        .needs(Chromium.prerequisites()),
        Step::new(
            "wasm-pack",
            "the README's command for wasm-bindgen-test",
            browser_tests::wasm_pack,
        )
        .needs(Chromium.prerequisites()),
        Step::new(
            "random-user",
            "5,000 new random steps in the playground",
            walk_daily_seeds,
        )
        .needs(Chromium.prerequisites())
        .needs(&[ARIAL]),
        Step::new("firefox", "end-to-end tests in Firefox", test_in_firefox)
            .needs(Firefox.prerequisites())
            .needs(&[LIBRSVG]),
        Step::new(
            "webkit",
            "the journeys in WebKit, except Build",
            test_in_webkit,
        )
        .needs(Webkit.prerequisites()),
    ]
}

/// Returns the steps that test other implementations of Raft.
fn implementation_steps() -> TaskResult<Vec<Step>> {
    let mut steps = vec![
        Step::new(
            "clients",
            "the Go clients, and the adapters for etcd/raft and PySyncObj",
            adapters::test_clients,
        )
        .needs(&[GO, PYTHON]),
        Step::new(
            "etcd-raft",
            "fuzzing of etcd/raft through the process protocol finds no new failure",
            adapters::etcd_campaign,
        )
        .needs(&[GO]),
        Step::new(
            "go-releases",
            "`raftworks go` with each supported release of Go",
            adapters::go_full,
        )
        .needs(&[GO]),
        Step::new(
            "stage-languages",
            "the solutions in Python and Go pass every stage with the digests of JavaScript",
            adapters::stage_solutions,
        )
        .needs(&[GO, PYTHON]),
    ];

    for manifest in adapters::all_manifests()? {
        let folder = manifest.parent().unwrap_or(&manifest).display().to_string();
        let description = "known bugs are found, and long searches find no others";
        steps.push(
            Step::new(folder, description, move || adapters::test(&manifest)).needs(&[PROTOC]),
        );
    }

    for (shard, filter) in GO_SHARD_FILTERS {
        let description = "`raftworks go` finds bugs, and passes correct code with 5,000 seeds";
        let test = move || adapters::run_go_tests_optimized(filter);
        steps.push(Step::new(format!("go/{shard}"), description, test).needs(&[GO]));
    }

    for (shard, filter) in STAGE_SHARD_FILTERS {
        let description = "safe designs pass every stage, and each bug fails in its stage";
        steps.push(Step::new(
            format!("stages/{shard}"),
            description,
            move || test_stages(filter),
        ));
    }
    Ok(steps)
}

/// Returns the steps that compare our statements with an independent source.
fn oracle_steps() -> Vec<Step> {
    let mut steps = vec![
        Step::new(
            "second-opinion",
            "differential testing of the checkers on 20,000 seeds with a rule disabled",
            test_checkers_differentially,
        ),
        Step::new(
            "labs",
            "the labs' statements about 200 random clusters match independent oracles",
            test_lab_claims,
        ),
    ];
    steps.extend(shards(
        "claims",
        "every statement about 100,000 random runs is true",
        CLAIM_SHARD_COUNT,
        test_claims,
    ));
    steps
}

/// Returns the steps that search for bugs in the core, or measure that search.
fn core_steps() -> Vec<Step> {
    let mut steps = vec![
        Step::new(
            "rules",
            "no disabled rule causes a panic (500 seeds per rule)",
            test_disabled_rules,
        ),
        Step::new(
            "kills",
            "the replicated store stays linearizable through ten minutes of process kills",
            test_process_kills,
        ),
        Step::new(
            "states",
            "model checking of a three-server cluster with larger bounds",
            model_check::check_all_cases,
        ),
        Step::new(
            "coverage",
            "line coverage of the core under the fuzzer alone",
            coverage::measure,
        ),
        Step::new(
            "subtle",
            "planted mutants, and how soon the fuzzer finds each",
            test_subtle_mutants,
        ),
        Step::new(
            "unseen",
            "the fuzzer finds 90% of the mutants written without knowledge of it",
            test_unseen_mutants,
        ),
    ];
    steps.extend(shards(
        "seeds",
        "fuzzing of a million seeds with all fault types",
        SEED_SHARD_COUNT,
        fuzz_daily_seeds,
    ));
    steps.extend(shards(
        "mutants",
        "mutation testing of the core with cargo-mutants",
        MUTANT_SHARD_COUNT,
        test_generated_mutants,
    ));
    steps
}

/// One of `count` equal parts of a step.
#[derive(Clone, Copy)]
struct Shard {
    index: u64,
    count: u64,
}

impl Shard {
    /// Returns this shard's part of `total` seeds that begin at `first`, as `A..B`.
    fn seeds(self, first: u64, total: u64) -> String {
        let start = first + total * self.index / self.count;
        let end = first + total * (self.index + 1) / self.count;
        format!("{start}..{end}")
    }
}

/// Splits a step into `count` steps, named `NAME/0` and so on.
fn shards(
    name: &'static str,
    description: &'static str,
    count: u64,
    run: fn(Shard) -> TaskResult,
) -> impl Iterator<Item = Step> {
    (0..count).map(move |index| {
        Step::new(format!("{name}/{index}"), description, move || {
            run(Shard { index, count })
        })
    })
}

fn test_in_firefox() -> TaskResult {
    playground::build()?;
    site::build_for_tests(Findings::Published)?;
    browser_tests::on_site(Firefox, "behavior")
}

fn test_in_webkit() -> TaskResult {
    serve::build()?;
    browser_tests::journeys(Webkit)
}

/// Fuzzes a shard of a million seeds. The range depends on the date, so each day covers new seeds
/// and a rerun on the same day resumes.
fn fuzz_daily_seeds(shard: Shard) -> TaskResult {
    const SEEDS_PER_DAY: u64 = 1_000_000;

    let day = days_since_1970();
    let results = target(format!("seeds-{day}-{}.jsonl", shard.index));
    let seeds = shard.seeds(day * SEEDS_PER_DAY, SEEDS_PER_DAY);

    let mut fuzz = cargo(&["run", "--profile=dist", "--package", "raftworks", "--"]);
    fuzz.args(["fuzz", "--seeds", &seeds, "--resume"]);
    run_command(fuzz.arg("--json-lines").arg(results))
}

/// Runs the random user with seeds that depend on the date. Each seed has 50 steps.
fn walk_daily_seeds() -> TaskResult {
    const SEEDS_PER_DAY: u64 = 100;

    let first = days_since_1970() * SEEDS_PER_DAY;
    let seeds = format!("{first}..{}", first + SEEDS_PER_DAY);
    browser_tests::random_user_with(Some(&seeds))
}

fn days_since_1970() -> u64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |since| since.as_secs() / (24 * 60 * 60))
}

/// Tests that run longer if an environment variable says so.
struct ExtendedTest<'a> {
    package: &'a str,
    /// The test program, as in `cargo test --test`.
    program: &'a str,
    /// Selects tests by name. If it is empty, all tests of the program run.
    filter: &'a str,
    variable: &'a str,
}

impl ExtendedTest<'_> {
    fn run_with(&self, value: &str) -> TaskResult {
        println!("{}={value}", self.variable);

        let mut command = cargo(&["test", "--release", "--package", self.package]);
        command.args(["--test", self.program, self.filter]);
        command.args(["--", "--include-ignored", "--nocapture"]);
        run_command(command.env(self.variable, value))
    }
}

fn test_claims(shard: Shard) -> TaskResult {
    let statements = ExtendedTest {
        package: "raftworks-view",
        program: "all",
        filter: "claims::every_statement",
        variable: "CLAIM_SEEDS",
    };
    let fates = ExtendedTest {
        filter: "claims::fates::",
        ..statements
    };
    let words = ExtendedTest {
        filter: "claims::words::every_word",
        ..statements
    };

    // Words and fates are checked event by event, so fewer runs suffice.
    words.run_with(&shard.seeds(0, 2_500))?;
    fates.run_with(&shard.seeds(0, 20_000))?;
    statements.run_with(&shard.seeds(0, 100_000))
}

fn test_checkers_differentially() -> TaskResult {
    let test = ExtendedTest {
        package: "raftworks-check",
        program: "all",
        filter: "differential::",
        variable: "DIFFERENTIAL_SEEDS",
    };
    test.run_with("20000")
}

fn test_disabled_rules() -> TaskResult {
    let test = ExtendedTest {
        package: "raftworks-fuzz",
        program: "all",
        filter: "rules::disabled_rules_never_cause_a_panic",
        variable: "RULES_SEEDS",
    };
    test.run_with("500")
}

fn test_stages(filter: &str) -> TaskResult {
    let mut command = cargo(&["test", "--release", "--package", "raftworks-stages"]);
    command.args(["--features", "quickjs", "--test", "all"]);
    run_command(command.args(["--", "--ignored", "--nocapture", filter]))
}

fn test_process_kills() -> TaskResult {
    let test = ExtendedTest {
        package: "store",
        program: "fault_injection",
        filter: "",
        variable: "STORE_SECONDS",
    };
    test.run_with("600")
}

fn test_lab_claims() -> TaskResult {
    let test = ExtendedTest {
        package: "raftworks-labs",
        program: "claims",
        filter: "",
        variable: "LAB_CLUSTERS",
    };
    test.run_with("0..200")
}

fn test_subtle_mutants() -> TaskResult {
    mutants::planted(&["--subtle".to_owned()])
}

fn test_unseen_mutants() -> TaskResult {
    mutants::planted(&["--unseen".to_owned()])
}

fn test_generated_mutants(shard: Shard) -> TaskResult {
    let output = target(format!("mutants-{}", shard.index));
    mutants::generated(&[
        format!("--shard={}/{}", shard.index, shard.count),
        format!("--output={}", output.display()),
    ])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shards_cover_every_seed_once() {
        let ranges = [0, 1, 2].map(|index| Shard { index, count: 3 }.seeds(100, 10));
        // Ten seeds from 100 on. The last shard takes the one that is left over.
        assert_eq!(ranges, ["100..103", "103..106", "106..110"]);
    }
}
