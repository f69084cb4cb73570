//! The test suite as a list of steps. It runs in two phases, each with a foreground and a
//! background lane so that both CPU cores are busy.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use crate::run::{cargo, run as run_command};
use crate::{Outcome, bench, browsers, check, package, page, release, site, size, tools};

/// One step of the test suite or the campaign.
#[derive(Clone, Copy)]
pub(crate) struct Step {
    /// Name for `--only`.
    pub(crate) name: &'static str,
    /// One-line description.
    pub(crate) what: &'static str,
    pub(crate) run: fn() -> Outcome,
}

const fn step(name: &'static str, what: &'static str, run: fn() -> Outcome) -> Step {
    Step { name, what, run }
}

/// First phase, foreground.
const NATIVE: &[Step] = &[
    step(
        "check",
        "formatting, lints and repository hygiene",
        check::all,
    ),
    step("native", "native tests of all crates", native),
];

/// First phase, background: link-time optimization uses only one core.
const BUILD: &[Step] = &[step(
    "build",
    "optimized playground and its size limits",
    build,
)];

/// Second phase, foreground. These need the results of the first phase.
const BROWSER: &[Step] = &[
    step(
        "site",
        "book, API documentation and npm tarball, with all links",
        site,
    ),
    step("end-to-end", "end-to-end tests in Chromium", chromium),
];

/// Second phase, background: mostly compiling, while the browser tests mostly wait.
const WASM: &[Step] = &[
    step("wasm", "wasm-bindgen-test in Chromium", wasm),
    step("wasm-firefox", "wasm-bindgen-test in Firefox", wasm_firefox),
];

/// Added to the second phase's foreground by `--full`.
const FULL_BROWSER: &[Step] = &[
    step(
        "views",
        "accessibility of every view: axe, contrast and target sizes",
        views,
    ),
    step(
        "package",
        "the npm tarball in TypeScript, Node and a React app",
        package::test,
    ),
    step("firefox", "end-to-end tests in Firefox", firefox),
    step("webkit", "end-to-end tests in WebKit", webkit),
];

/// Added to the second phase's background by `--full`.
const FULL_BUILDS: &[Step] = &[
    step("docs", "API documentation without warnings", check::docs),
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
    ),
    step(
        "crates",
        "every published crate builds from its package",
        release::package_crates,
    ),
    step("benchmarks", "the benchmarks compile", bench::compile),
    step(
        "release",
        "an optimized build has the same digests",
        release,
    ),
];

/// Runs the default or the full suite, or the steps whose name contains `only`.
pub(crate) fn run(full: bool, only: Option<&str>, list: bool) -> Outcome {
    let default = [NATIVE, BUILD, BROWSER, WASM].concat();
    let extra = [FULL_BROWSER, FULL_BUILDS].concat();
    if list {
        run_steps("test", &default, None, true)?;
        println!("\nWith --full:");
        return run_steps("test", &extra, None, true);
    }
    if only.is_some() {
        return run_steps("test", &[default, extra].concat(), only, false);
    }
    let if_full = |steps: &'static [Step]| if full { steps } else { &[] };
    let foreground = [BROWSER, if_full(FULL_BROWSER)].concat();
    let background = [WASM, if_full(FULL_BUILDS)].concat();
    // Both sides need it, and only one rustup may install at a time.
    tools::rustup("target", tools::WASM, "the page is compiled to WebAssembly")?;
    let xtask = std::env::current_exe().map_err(|error| error.to_string())?;
    let failed = AtomicBool::new(false);
    let until_one_fails = |steps: &[Step], take: &dyn Fn(&Step) -> Outcome| {
        let mut steps = steps.iter().take_while(|_| !failed.load(Ordering::Relaxed));
        let outcome = steps.try_for_each(take);
        outcome.inspect_err(|_| failed.store(true, Ordering::Relaxed))
    };
    let side_by_side = |steps: &[Step], others: &[Step], is_urgent: bool| {
        std::thread::scope(|scope| {
            let apart = |step: &Step| take_apart(&xtask, step, is_urgent);
            let others = scope.spawn(move || until_one_fails(others, &apart));
            let first = until_one_fails(steps, &|step| take("test", step));
            if !others.is_finished() {
                println!("\nWaiting for what runs in the background.");
            }
            match (first, others.join().map_err(|_| "a step panicked")?) {
                (Err(one), Err(other)) => Err(format!("{one}\n\n{other}")),
                (first, others) => first.and(others),
            }
        })
    };
    side_by_side(NATIVE, BUILD, true)?;
    side_by_side(&foreground, &background, false)?;
    let steps = NATIVE.len() + BUILD.len() + foreground.len() + background.len();
    println!("\nxtask: {steps} passed, 0 failed");
    Ok(())
}

/// Takes a step in a process of its own, so that what it says stays in one piece.
fn take_apart(xtask: &Path, step: &Step, is_urgent: bool) -> Outcome {
    let mut command = Command::new(xtask);
    if !is_urgent && cfg!(unix) {
        command = Command::new("nice");
        command.args(["-n", "19"]).arg(xtask);
    }
    let output = command.args(["test", "--only", step.name]).output();
    let output = output.map_err(|error| format!("{}: {error}", step.name))?;
    let said = String::from_utf8_lossy(&output.stdout);
    if !output.status.success() {
        return Err(format!("{said}{}", String::from_utf8_lossy(&output.stderr)));
    }
    print!("{said}");
    Ok(())
}

/// Takes a step of this command, and says how long it took.
fn take(command: &str, Step { name, what, run }: &Step) -> Outcome {
    println!("\n=== {name}: {what}");
    let start = Instant::now();
    let outcome = run();
    let seconds = start.elapsed().as_secs();
    outcome.map_err(|error| {
        format!("=== {name} failed after {seconds} s\n{error}\nRepeat it with: cargo xtask {command} --only {name}")
    })?;
    println!("=== {name} passed in {seconds} s");
    Ok(())
}

/// Runs the steps of this command whose name contains `only`, or lists them.
pub(crate) fn run_steps(command: &str, all: &[Step], only: Option<&str>, list: bool) -> Outcome {
    let exact = only.filter(|only| all.iter().any(|step| step.name == *only));
    let chosen = |step: &&Step| match (exact, only) {
        (Some(name), _) => step.name == name,
        (None, Some(part)) => step.name.contains(part),
        (None, None) => true,
    };
    let steps: Vec<&Step> = all.iter().filter(chosen).collect();
    if list || steps.is_empty() {
        for step in all {
            println!("{:<12} {}", step.name, step.what);
        }
        return if list {
            Ok(())
        } else {
            Err("no such step".to_owned())
        };
    }
    steps.into_iter().try_for_each(|step| take(command, step))
}

fn build() -> Outcome {
    page::build()?;
    size::check()
}

fn native() -> Outcome {
    run_command(&mut cargo(&["test", "--workspace", "--quiet"]))
}

/// In its package: nothing of the repository is around it. (In the workspace, the simulator
/// switches `ablation` on for it, too.)
fn core() -> Outcome {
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

fn no_std() -> Outcome {
    for target in ["wasm32v1-none", "thumbv7em-none-eabihf"] {
        tools::rustup(
            "target",
            target,
            "it proves that the core needs no standard library",
        )?;
        // Where the feature `ablation` is off, some code is not used: whoever depends on the
        // core would see the warnings.
        run_command(
            cargo(&["build", "--quiet", "--package", "raftworks-core"])
                .args(["--target", target])
                .env("RUSTFLAGS", "-D warnings"),
        )?;
    }
    Ok(())
}

/// Only what could differ: the rest of the tests would tell nothing new.
fn release() -> Outcome {
    run_command(&mut cargo(&[
        "test",
        "--quiet",
        "--release",
        "--package",
        "raftworks-sim",
        "--test",
        "digests",
    ]))
}

/// With the command line that the tests were run with: to build another one takes minutes.
fn site() -> Outcome {
    run_command(&mut cargo(&["test", "--workspace", "--quiet", "--no-run"]))?;
    site::build(true, None, Some("target/debug/raftworks mdbook"))
}

fn wasm() -> Outcome {
    parts("CHROMEDRIVER", browsers::chromium()?)
}

fn wasm_firefox() -> Outcome {
    parts("GECKODRIVER", browsers::firefox()?)
}

/// The tests of the page's parts, with this driver.
fn parts(variable: &str, driver: PathBuf) -> Outcome {
    let bindgen = tools::for_wasm_tests()?;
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
    // They run for seconds, and optimizing them takes minutes.
    command.args(["--config", "profile.test.opt-level=0"]);
    // The runner takes the first driver of which it hears.
    for other in ["CHROMEDRIVER", "GECKODRIVER"] {
        command.env_remove(other);
    }
    command.env("PATH", tools::path_with(&[bindgen])?);
    command.env(variable, driver);
    // The whole of a test file, on a machine that is busy.
    command.env("WASM_BINDGEN_TEST_TIMEOUT", "180");
    command.env("WASM_BINDGEN_TEST_DRIVER_TIMEOUT", "60");
    run_command(&mut command)
}

fn chromium() -> Outcome {
    in_chromium(&["test"])
}

fn firefox() -> Outcome {
    in_browser("firefox", "GECKODRIVER", browsers::firefox()?)
}

fn webkit() -> Outcome {
    if cfg!(not(target_os = "linux")) {
        println!("WebKit for GTK runs on Linux only: left out here.");
        return Ok(());
    }
    in_browser("webkit", "WEBKITDRIVER", browsers::webkit()?)
}

fn in_browser(name: &str, variable: &str, driver: PathBuf) -> Outcome {
    let mut command = cargo(&["run", "--quiet", "--package", "e2e", "--"]);
    command.args(["test", "--browser", name]);
    command
        .env("AXE", tools::axe()?)
        .env("PATH", tools::mdbook()?);
    run_command(command.env(variable, driver))
}

fn views() -> Outcome {
    in_chromium(&["test", "--views"])
}

fn in_chromium(words: &[&str]) -> Outcome {
    let mut command = page::end_to_end(words)?;
    command.envs(browsers::headless_shell().map(|shell| ("CHROMIUM", shell)));
    // One test builds a book.
    command.env("PATH", tools::mdbook()?);
    run_command(command.env("AXE", tools::axe()?))
}
