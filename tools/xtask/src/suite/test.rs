//! `cargo xtask test`: runs the whole test suite as a list of named steps. The steps run in two
//! phases, and each phase runs two sequences of steps in parallel to keep two CPU cores busy.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use clap::Args;

use crate::TaskResult;
use crate::build::{npm_package, playground, site, size};
use crate::ci::{adapters, release, static_checks};
use crate::install::prerequisites::{
    CURL, GIT, GO, Host, NPM, PROTOC, PYTHON, Prerequisite, SHELLCHECK, require,
};
use crate::install::{browsers, tools};
use crate::measure::bench;
use crate::process::{cargo, run as run_command};

/// One step of the test suite or the campaign.
#[derive(Clone, Copy)]
pub(crate) struct TaskStep {
    /// Name for `--only`.
    pub(crate) name: &'static str,
    /// One-line description.
    pub(crate) description: &'static str,
    pub(crate) run: fn() -> TaskResult,
    /// Programs that `cargo xtask test` looks for before it runs any step.
    prerequisites: &'static [Prerequisite],
}

impl TaskStep {
    const fn needs(self, prerequisites: &'static [Prerequisite]) -> TaskStep {
        TaskStep {
            prerequisites,
            ..self
        }
    }

    fn can_run_without(&self, missing: &[Prerequisite]) -> bool {
        !missing
            .iter()
            .any(|prerequisite| self.prerequisites.contains(prerequisite))
    }
}

pub(super) const fn step(
    name: &'static str,
    description: &'static str,
    run: fn() -> TaskResult,
) -> TaskStep {
    TaskStep {
        name,
        description,
        run,
        prerequisites: &[],
    }
}

/// Steps that run first, in the foreground.
const NATIVE: &[TaskStep] = &[
    step(
        "check",
        "formatting, lints and repository hygiene",
        static_checks::all,
    )
    .needs(&[GIT]),
    step("native", "native tests of all crates", native).needs(&[PYTHON, CURL]),
    step(
        "go-lab",
        "`raftworks go` finds a planted bug",
        adapters::go_quick,
    )
    .needs(&[GO]),
];

/// First phase, background: link-time optimization uses only one core.
const BUILD: &[TaskStep] =
    &[step("build", "optimized playground and its size limits", build).needs(&[NPM])];

/// Second phase, foreground. These need the results of the first phase.
const BROWSER: &[TaskStep] = &[
    step(
        "site",
        "book, API documentation and npm tarball, with all links",
        site,
    )
    .needs(&[NPM]),
    step("end-to-end", "end-to-end tests in Chromium", chromium).needs(browsers::CHROMIUM),
    step("wasm", "wasm-bindgen-test in Chromium", wasm).needs(browsers::CHROMIUM),
    step("wasm-firefox", "wasm-bindgen-test in Firefox", wasm_firefox).needs(browsers::FIREFOX),
];

/// Second phase, background. At its low priority, a process can get almost no CPU time for minutes,
/// so tests with timeouts belong in the foreground.
const WASM: &[TaskStep] = &[step(
    "wasm-build",
    "the tests for wasm-bindgen-test compile",
    build_wasm_tests,
)];

/// Added to the second phase's foreground by `--full`.
const FULL_FOREGROUND: &[TaskStep] = &[
    step(
        "views",
        "accessibility of every view: axe, contrast and target sizes",
        views,
    )
    .needs(browsers::CHROMIUM),
    step(
        "package",
        "the npm tarball in TypeScript, Node and a React app",
        npm_package::test,
    )
    .needs(browsers::CHROMIUM),
    step("firefox", "end-to-end tests in Firefox", firefox).needs(browsers::FIREFOX),
    step("webkit", "end-to-end tests in WebKit", webkit).needs(browsers::WEBKIT),
    step(
        "go-releases",
        "`raftworks go` with each supported release of Go",
        adapters::go_full,
    )
    .needs(&[GO]),
];

/// Added to the second phase's background by `--full`.
const FULL_BUILDS: &[TaskStep] = &[
    step(
        "docs",
        "API documentation without warnings",
        static_checks::docs,
    ),
    step(
        "core",
        "tests of the packaged core, without the ablation feature",
        core,
    ),
    step(
        "no-std",
        "the core on two targets without a standard library",
        no_std,
    ),
    step(
        "workflows",
        "the GitHub workflows pass actionlint",
        release::lint_workflows,
    )
    .needs(&[SHELLCHECK, PYTHON]),
    step(
        "crates",
        "every published crate builds from its package",
        release::package_crates,
    ),
    step(
        "adapters",
        "the adapters for all current releases, and the Go clients",
        adapters::test_current,
    )
    .needs(&[GO, PROTOC, PYTHON]),
    step("benchmarks", "the benchmarks compile", bench::compile),
    step(
        "release",
        "an optimized build has the same digests",
        release,
    ),
];

/// Options of `cargo xtask test`.
#[derive(Args)]
pub(crate) struct TestArguments {
    /// Also run the slow steps: more browsers, accessibility, packaging and others
    #[arg(long)]
    full: bool,
    /// Run only the steps whose name contains STEP, including those of --full
    #[arg(long, value_name = "STEP")]
    only: Option<String>,
    /// List the steps
    #[arg(long)]
    list: bool,
}

/// Runs the default or the full suite, or the steps whose name contains `only`.
pub(crate) fn run(arguments: &TestArguments) -> TaskResult {
    let TestArguments { full, list, .. } = *arguments;
    let only = arguments.only.as_deref();
    let default = [NATIVE, BUILD, BROWSER, WASM].concat();
    let extra = [FULL_FOREGROUND, FULL_BUILDS].concat();
    if list {
        run_steps("test", &default, None, true)?;
        println!("\nWith --full:");
        return run_steps("test", &extra, None, true);
    }
    if only.is_some() {
        let steps = select(&[default, extra].concat(), only)?;
        // A step that the user has asked for is never skipped.
        require(&prerequisites_of(&steps))?;
        return steps.iter().try_for_each(|step| run_step("test", step));
    }
    let if_full = |steps: &'static [TaskStep]| if full { steps } else { &[] };
    let mut native = NATIVE.to_vec();
    let mut foreground = [BROWSER, if_full(FULL_FOREGROUND)].concat();
    let mut background = [WASM, if_full(FULL_BUILDS)].concat();

    let all = [NATIVE, BUILD, &foreground, &background].concat();
    let host = Host::current();
    let missing = host.install(&prerequisites_of(&all));
    let is_ci = std::env::var_os("CI").is_some();
    let skipped = steps_to_skip(&all, &missing, is_ci)
        .map_err(|reason| format!("{reason}:\n{}", host.instructions(&missing)))?;
    let print_skipped = || {
        if !skipped.is_empty() {
            println!("\nSkipped steps: {}", skipped.join(", "));
            println!("{}", host.instructions(&missing));
        }
    };
    print_skipped();
    for steps in [&mut native, &mut foreground, &mut background] {
        steps.retain(|step| !skipped.contains(&step.name));
    }

    // Install the target first: both lanes need it, and rustup cannot run concurrently.
    tools::wasm_target()?;
    let xtask = std::env::current_exe().map_err(|error| error.to_string())?;
    let failed = AtomicBool::new(false);
    let until_one_fails = |steps: &[TaskStep], run_one: &dyn Fn(&TaskStep) -> TaskResult| {
        let mut steps = steps.iter().take_while(|_| !failed.load(Ordering::Relaxed));
        let outcome = steps.try_for_each(run_one);
        outcome.inspect_err(|_| failed.store(true, Ordering::Relaxed))
    };
    let run_in_parallel = |steps: &[TaskStep], others: &[TaskStep], is_urgent: bool| {
        std::thread::scope(|scope| {
            let in_subprocess = |step: &TaskStep| run_step_in_subprocess(&xtask, step, is_urgent);
            let others = scope.spawn(move || until_one_fails(others, &in_subprocess));
            let first = until_one_fails(steps, &|step| run_step("test", step));
            if !others.is_finished() {
                println!("\nWaiting for the background steps to finish.");
            }
            match (first, others.join().map_err(|_| "a step panicked")?) {
                (Err(one), Err(other)) => Err(format!("{one}\n\n{other}")),
                (first, others) => first.and(others),
            }
        })
    };
    run_in_parallel(&native, BUILD, true)?;
    run_in_parallel(&foreground, &background, false)?;
    print_skipped();
    let passed = all.len() - skipped.len();
    println!(
        "\nxtask: {passed} passed, 0 failed, {} skipped",
        skipped.len()
    );
    Ok(())
}

fn prerequisites_of(steps: &[TaskStep]) -> Vec<Prerequisite> {
    steps
        .iter()
        .flat_map(|step| step.prerequisites)
        .copied()
        .collect()
}

/// Returns the names of the steps that need a missing prerequisite, or the reason why they must not
/// be skipped.
fn steps_to_skip(
    steps: &[TaskStep],
    missing: &[Prerequisite],
    is_ci: bool,
) -> TaskResult<Vec<&'static str>> {
    if missing.iter().any(|prerequisite| !prerequisite.is_optional) {
        return Err("the tests cannot start".to_owned());
    }
    let skipped = steps.iter().filter(|step| !step.can_run_without(missing));
    let skipped: Vec<&str> = skipped.map(|step| step.name).collect();
    if is_ci && !skipped.is_empty() {
        return Err(format!(
            "cannot skip {} because CI is set",
            skipped.join(", ")
        ));
    }
    Ok(skipped)
}

/// Runs a step in a child process and buffers its output, so that the lanes do not interleave.
/// Unless `is_urgent`, the process has low priority.
fn run_step_in_subprocess(xtask: &Path, step: &TaskStep, is_urgent: bool) -> TaskResult {
    let mut command = Command::new(xtask);
    if !is_urgent && cfg!(unix) {
        command = Command::new("nice");
        command.args(["-n", "19"]).arg(xtask);
    }
    let output = command.args(["test", "--only", step.name]).output();
    let output = output.map_err(|error| format!("{}: {error}", step.name))?;
    let stdout = String::from_utf8_lossy(&output.stdout);
    if !output.status.success() {
        return Err(format!(
            "{stdout}{}",
            String::from_utf8_lossy(&output.stderr)
        ));
    }
    print!("{stdout}");
    Ok(())
}

/// Runs a step and prints its duration. `command` names the task in the hint for rerunning it.
fn run_step(command: &str, step: &TaskStep) -> TaskResult {
    let name = step.name;
    println!("\n=== {name}: {}", step.description);
    let start = Instant::now();
    let outcome = (step.run)();
    let seconds = start.elapsed().as_secs();
    outcome.map_err(|error| {
        format!("=== {name} failed after {seconds} s\n{error}\nTo rerun this step: cargo xtask {command} --only {name}")
    })?;
    println!("=== {name} passed in {seconds} s");
    Ok(())
}

/// Runs the step named `only`, or else all steps whose name contains it. With `list`, prints the
/// steps instead.
pub(crate) fn run_steps(
    command: &str,
    all: &[TaskStep],
    only: Option<&str>,
    list: bool,
) -> TaskResult {
    if list {
        for step in all {
            println!("{:<12} {}", step.name, step.description);
        }
        return Ok(());
    }
    select(all, only)?
        .iter()
        .try_for_each(|step| run_step(command, step))
}

/// Returns the step named `only`, or else all steps whose name contains it.
fn select(all: &[TaskStep], only: Option<&str>) -> TaskResult<Vec<TaskStep>> {
    let only = only.unwrap_or_default();
    if let Some(exact) = all.iter().find(|step| step.name == only) {
        return Ok(vec![*exact]);
    }
    let mut steps = all.to_vec();
    steps.retain(|step| step.name.contains(only));
    if steps.is_empty() {
        return Err(format!("no step matches `{only}`; --list shows the steps"));
    }
    Ok(steps)
}

fn build() -> TaskResult {
    playground::build()?;
    size::check()
}

fn native() -> TaskResult {
    run_command(&mut cargo(&["test", "--workspace", "--quiet"]))
}

/// Tests the packaged core on its own. In the workspace, feature unification with the simulator
/// would enable `ablation`.
fn core() -> TaskResult {
    run_command(&mut cargo(&[
        "package",
        "--quiet",
        "--package",
        "raftworks-core",
        "--allow-dirty",
    ]))?;
    let manifest = format!(
        "target/package/raftworks-core-{}/Cargo.toml",
        env!("CARGO_PKG_VERSION")
    );
    run_command(&mut cargo(&[
        "test",
        "--quiet",
        "--manifest-path",
        &manifest,
        "--target-dir",
        "target",
        "--features",
        "serde",
    ]))
}

fn no_std() -> TaskResult {
    for target in ["wasm32v1-none", "thumbv7em-none-eabihf"] {
        tools::rustup(
            "target",
            target,
            "needed to check that the core builds as no_std",
        )?;
        // Deny warnings: without the `ablation` feature some code may be unused, and users of the
        // crate would see that.
        run_command(
            cargo(&["build", "--quiet", "--package", "raftworks-core"])
                .args(["--target", target])
                .env("RUSTFLAGS", "-D warnings"),
        )?;
    }
    Ok(())
}

/// Runs only the digest tests, since no other result could differ in a release build.
fn release() -> TaskResult {
    run_command(&mut cargo(&[
        "test",
        "--quiet",
        "--release",
        "--package",
        "raftworks-scenario",
        "--test",
        "digests",
    ]))
}

/// Builds the site with the CLI binary from the test build, because compiling another takes
/// minutes.
fn site() -> TaskResult {
    run_command(&mut cargo(&["test", "--workspace", "--quiet", "--no-run"]))?;
    site::build(true, None, Some("../target/debug/raftworks mdbook"))?;
    site::check_links()
}

fn wasm() -> TaskResult {
    wasm_tests("CHROMEDRIVER", browsers::chromium()?)
}

fn wasm_firefox() -> TaskResult {
    wasm_tests("GECKODRIVER", browsers::firefox()?)
}

fn build_wasm_tests() -> TaskResult {
    tools::wasm_target()?;
    run_command(wasm_test_command().arg("--no-run"))
}

fn wasm_test_command() -> Command {
    let mut command = cargo(&[
        "test",
        "--package",
        "raftworks-labs",
        "--package",
        "raftworks-web",
        "--target",
        tools::WASM,
    ]);
    command.args(["--test", "digests", "--test", "page"]);
    // These tests run in seconds but take minutes to optimize.
    command.args(["--config", "profile.test.opt-level=0"]);
    command
}

/// Runs the wasm-bindgen tests with `driver`, passed in the environment variable `variable`.
fn wasm_tests(variable: &str, driver: PathBuf) -> TaskResult {
    let bindgen = tools::for_wasm_tests()?;
    let mut command = wasm_test_command();
    // The test runner uses the first driver variable that it finds.
    for other in ["CHROMEDRIVER", "GECKODRIVER"] {
        command.env_remove(other);
    }
    command.env("PATH", tools::path_with(&[bindgen])?);
    command.env(variable, driver);
    // The timeouts must cover a whole test file on a busy machine.
    command.env("WASM_BINDGEN_TEST_TIMEOUT", "180");
    command.env("WASM_BINDGEN_TEST_DRIVER_TIMEOUT", "60");
    run_command(&mut command)
}

fn chromium() -> TaskResult {
    in_chromium(&[])
}

fn firefox() -> TaskResult {
    in_browser("firefox", "GECKODRIVER", browsers::firefox()?)
}

fn webkit() -> TaskResult {
    in_browser("webkit", "WEBKITDRIVER", browsers::webkit()?)
}

fn in_browser(name: &str, variable: &str, driver: PathBuf) -> TaskResult {
    let mut command = playground::browser_tests(&["--browser", name])?;
    command
        .env("AXE", tools::axe()?)
        .env("PATH", tools::mdbook()?);
    run_command(command.env(variable, driver))
}

fn views() -> TaskResult {
    in_chromium(&["--views"])
}

fn in_chromium(options: &[&str]) -> TaskResult {
    let mut command = playground::browser_tests(options)?;
    command.env("CHROMEDRIVER", browsers::chromium()?);
    command.envs(browsers::headless_shell().map(|shell| ("CHROMIUM", shell)));
    // One test builds a book.
    command.env("PATH", tools::mdbook()?);
    run_command(command.env("AXE", tools::axe()?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::install::prerequisites::{CHROMEDRIVER, FIREFOX};

    fn skipped(missing: &[Prerequisite], is_ci: bool) -> TaskResult<Vec<&'static str>> {
        steps_to_skip(&[NATIVE, BUILD, BROWSER, WASM].concat(), missing, is_ci)
    }

    #[test]
    fn a_missing_browser_skips_only_its_steps() {
        assert_eq!(skipped(&[FIREFOX], false).unwrap(), ["wasm-firefox"]);
        assert_eq!(
            skipped(&[CHROMEDRIVER], false).unwrap(),
            ["end-to-end", "wasm"]
        );
    }

    #[test]
    fn skipping_is_an_error_in_ci() {
        assert!(skipped(&[], true).unwrap().is_empty());
        assert!(
            skipped(&[FIREFOX], true)
                .unwrap_err()
                .contains("wasm-firefox")
        );
    }

    #[test]
    fn a_missing_required_program_is_an_error() {
        assert!(skipped(&[NPM], false).is_err());
    }
}
