//! `cargo xtask test`: the steps of the default and the full test suite.
//!
//! Compiling takes most of the time, so the default suite makes only two builds: the native tests,
//! and the playground that `cargo xtask serve` builds. All its steps share them.

use clap::Args;

use super::browser_tests::{
    build_journey, journeys, journeys_except_build, on_site, random_user, slow_wasm, wasm,
};
use super::steps::{self, Selection, Step};
use crate::TaskResult;
use crate::build::site::Findings;
use crate::build::{playground, serve, site, size};
use crate::ci::{adapters, javascript_types, layers, release, static_checks, tidy};
use crate::install::browsers::Browser::{Chromium, Firefox};
use crate::install::prerequisites::Prerequisite::{PythonVenv, ReferenceRust};
use crate::install::prerequisites::{ARIAL, GIT, GO, LIBRSVG, NPM, PYTHON, SHELLCHECK};
use crate::install::tools;
use crate::measure::mutants;
use crate::process::{cargo, run as run_command};

/// Options of `cargo xtask test`.
#[derive(Args)]
pub(crate) struct TestArguments {
    /// Add lints, slow tests, the optimized site, all browser tests, Firefox and Go
    #[arg(long)]
    full: bool,
    #[command(flatten)]
    selection: Selection,
}

/// Runs `cargo xtask test`.
pub(crate) fn run(arguments: &TestArguments) -> TaskResult {
    let mut all = default_steps();
    // `--only` can name any step, even without `--full`.
    if arguments.full || !arguments.selection.only.is_empty() {
        all.extend(static_checks());
        all.extend(full_steps());
    }
    steps::run("test", all, &arguments.selection)
}

/// Runs `cargo xtask check`.
pub(crate) fn check(selection: &Selection) -> TaskResult {
    steps::run("check", static_checks(), selection)
}

fn default_steps() -> Vec<Step> {
    vec![
        Step::new(
            "dev-build",
            "the playground and the book, as `serve` builds them",
            serve::build,
        ),
        Step::in_background("wasm", "wasm-bindgen-test in Chromium", || wasm(Chromium))
            .needs(Chromium.prerequisites())
            .needs(&[ARIAL]),
        Step::new("native", "native tests of all crates", native),
        Step::new("python", "native tests that run Python", || {
            ignored_tests(&["python::", "--skip", "slow::"])
        })
        .needs(&[PYTHON]),
        Step::new("journeys", "four tabs and an embed in Chromium", || {
            journeys_except_build(Chromium)
        })
        .needs(Chromium.prerequisites())
        .after("dev-build"),
        Step::new("build-journey", "the Build tab in Chromium", || {
            build_journey(Chromium)
        })
        .needs(Chromium.prerequisites())
        .needs(&[NPM])
        .after("dev-build"),
    ]
}

fn static_checks() -> Vec<Step> {
    vec![
        Step::new(
            "tidy",
            "repository hygiene and Markdown wrapping",
            tidy::check,
        )
        .needs(&[GIT]),
        Step::new("layers", "no cycles between modules", layers::check),
        Step::new(
            "mutants-apply",
            "the planted mutants match the core's source",
            mutants::check,
        ),
        Step::new(
            "packages",
            "published crates use no file outside their folder",
            release::check_packages,
        ),
        Step::new("rustfmt", "formatting of Rust", static_checks::rustfmt).needs(&[ReferenceRust]),
        Step::new(
            "prettier",
            "formatting of CSS, JavaScript, TypeScript and JSON",
            static_checks::prettier,
        )
        .needs(&[NPM]),
        Step::new("oxlint", "lints of JavaScript", static_checks::oxlint).needs(&[NPM]),
        Step::new("tsc", "types of JavaScript", javascript_types::check).needs(&[GIT, NPM]),
        Step::new(
            "ruff",
            "formatting and lints of Python",
            static_checks::ruff,
        )
        .needs(&[PYTHON, PythonVenv]),
        Step::new("mypy", "types of Python", static_checks::mypy).needs(&[PYTHON, PythonVenv]),
        Step::new("gofmt", "formatting of Go", static_checks::gofmt).needs(&[GO]),
        Step::new("clippy", "lints of Rust", static_checks::clippy).needs(&[ReferenceRust]),
    ]
}

fn full_steps() -> Vec<Step> {
    vec![
        Step::new("slow", "the slow native tests", || {
            ignored_tests(&["slow::", "--skip", "python::"])
        }),
        Step::new("slow-python", "all tests that run Python", || {
            ignored_tests(&["python::"])
        })
        .needs(&[PYTHON]),
        Step::new(
            "slow-wasm",
            "the slow wasm-bindgen tests in Chromium",
            || slow_wasm(Chromium),
        )
        .needs(Chromium.prerequisites()),
        Step::new("random-user", "random steps in the playground", random_user)
            .needs(Chromium.prerequisites())
            .needs(&[ARIAL]),
        Step::new("librsvg", "exported images in librsvg", || {
            ignored_tests(&["in_librsvg"])
        })
        .needs(&[LIBRSVG]),
        Step::new(
            "docs",
            "API documentation without warnings",
            static_checks::docs,
        )
        .needs(&[ReferenceRust]),
        Step::new(
            "workflows",
            "lints of the GitHub workflows",
            release::lint_workflows,
        )
        .needs(&[SHELLCHECK, PYTHON, PythonVenv]),
        Step::new("no-std", "the core without a standard library", no_std).needs(&[ReferenceRust]),
        Step::new(
            "go-lab",
            "`raftworks go` finds a planted bug",
            adapters::go_quick,
        )
        .needs(&[GO]),
        Step::new(
            "journeys-firefox",
            "each tab and an embed in Firefox",
            || journeys(Firefox),
        )
        .needs(Firefox.prerequisites())
        .needs(&[NPM])
        .after("dev-build"),
        Step::in_background("wasm-firefox", "wasm-bindgen-test in Firefox", || {
            wasm(Firefox)
        })
        .needs(Firefox.prerequisites())
        .needs(&[ARIAL]),
        Step::new("build", "the optimized playground", playground::build).needs(&[NPM]),
        Step::new("size", "the download limits", size::check)
            .needs(&[ReferenceRust])
            .after("build"),
        Step::new(
            "withheld",
            "the default site reveals no unreported bug",
            || site::build_for_tests(Findings::Withheld),
        )
        .after("build"),
        Step::new(
            "site",
            "the book, the API documentation and the npm tarball",
            || site::build_for_tests(Findings::Published),
        )
        .after("build"),
        Step::new("links", "the links of the site", site::check_links).after("site"),
        Step::new("end-to-end", "end-to-end tests in Chromium", || {
            on_site(Chromium, "behavior")
        })
        .needs(Chromium.prerequisites())
        .needs(&[LIBRSVG])
        .after("site"),
        Step::new("views", "layout and accessibility of every view", || {
            on_site(Chromium, "views")
        })
        .needs(Chromium.prerequisites())
        .needs(&[ARIAL])
        .after("site"),
    ]
}

fn native() -> TaskResult {
    run_command(cargo(&["test", "--workspace", "--no-fail-fast"]).args(["--", "--quiet"]))
}

/// Runs the tests that plain `cargo test` ignores, and that `filters` select by their module.
fn ignored_tests(filters: &[&str]) -> TaskResult {
    run_command(
        cargo(&["test", "--workspace", "--tests", "--no-fail-fast"])
            .args(["--", "--quiet", "--ignored"])
            .args(filters),
    )
}

fn no_std() -> TaskResult {
    const TARGET: &str = "x86_64-unknown-none";
    tools::rustup_target(TARGET, "needed to check that the core builds as no_std")?;

    // Deny warnings: without the `ablation` feature some code may be unused, and users of the
    // crate would see that.
    run_command(
        cargo(&["build", "--quiet", "--package", "raftworks-core"])
            .args(["--target", TARGET])
            .env("RUSTFLAGS", "-D warnings"),
    )
}
