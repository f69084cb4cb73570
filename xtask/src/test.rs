//! Everything that CI runs, in steps: two groups side by side, then the browsers, and
//! meanwhile what nobody waits for.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use crate::run::{cargo, run as run_command};
use crate::{Outcome, bench, browsers, check, page, site, size, tools};

/// One of the things that are run, one after the other.
#[derive(Clone, Copy)]
pub(crate) struct Step {
    /// What it is chosen by.
    pub(crate) name: &'static str,
    /// What it says about the project.
    pub(crate) what: &'static str,
    /// Does it.
    pub(crate) run: fn() -> Outcome,
}

/// Lints and native tests.
const FIRST: [Step; 4] = [
    Step {
        name: "check",
        what: "format, lints, documentation, versions, tidiness",
        run: check::all,
    },
    Step {
        name: "native",
        what: "core, simulator, scenarios, command line and view-models",
        run: native,
    },
    Step {
        name: "core",
        what: "the core as other people's programs have it: no rule can be switched off",
        run: core,
    },
    Step {
        name: "no-std",
        what: "the core without a standard library, for two targets",
        run: no_std,
    },
];

/// It uses one core most of the time, and runs at the same time as [`FIRST`].
const BESIDE: [Step; 1] = [Step {
    name: "build",
    what: "the page as it is published, and what it may weigh",
    run: || page::build().and_then(|()| size::check()),
}];

/// No other step needs these: they get the time that browsers leave unused while they wait.
const MEANWHILE: [Step; 2] = [
    Step {
        name: "benchmarks",
        what: "everything that measures is compiled, and nothing is measured",
        run: bench::compile,
    },
    Step {
        name: "release",
        what: "digests of an optimized build, equal to those of every other",
        run: release,
    },
];

/// Steps that need the results of [`FIRST`] and [`BESIDE`].
const LAST: [Step; 7] = [
    Step {
        name: "site",
        what: "the book and the documentation of the crates beside it, with every link",
        run: site,
    },
    Step {
        name: "wasm",
        what: "the page's parts in Chromium, digests equal the native ones",
        run: wasm,
    },
    Step {
        name: "end-to-end",
        what: "what a newcomer does, in Chromium, by mouse, touch and keyboard",
        run: chromium,
    },
    Step {
        name: "views",
        what: "every view of the page, for everyone: axe, and the size of targets",
        run: views,
    },
    Step {
        name: "wasm-firefox",
        what: "the page's parts in Firefox",
        run: wasm_firefox,
    },
    Step {
        name: "firefox",
        what: "what a newcomer does, in Firefox",
        run: firefox,
    },
    Step {
        name: "webkit",
        what: "the same in WebKit, as far as its driver goes",
        run: webkit,
    },
];

/// Runs the steps of CI whose name contains `only`.
pub(crate) fn run(only: Option<&str>, list: bool) -> Outcome {
    let all = [&FIRST[..], &BESIDE, &LAST, &MEANWHILE].concat();
    if list || only.is_some() {
        return run_steps("test", &all, only, list);
    }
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
    side_by_side(&FIRST, &BESIDE, true)?;
    side_by_side(&LAST, &MEANWHILE, false)?;
    println!("\nxtask: {} passed, 0 failed", all.len());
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
    site::build(true, Some("target/debug/raftworks mdbook"))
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
        "raftworks-view",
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
    command.env("AXE", tools::axe()?);
    run_command(command.env(variable, driver))
}

fn views() -> Outcome {
    in_chromium(&["test", "--views"])
}

fn in_chromium(words: &[&str]) -> Outcome {
    let mut command = page::end_to_end(words)?;
    command.envs(browsers::headless_shell().map(|shell| ("CHROMIUM", shell)));
    run_command(command.env("AXE", tools::axe()?))
}
