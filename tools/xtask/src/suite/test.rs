//! `cargo xtask test`: the steps of the default and the full test suite.
//!
//! Compiling takes most of the time, so the default suite makes only two builds: the native tests,
//! and the playground that `cargo xtask serve` builds. All its steps share them.

use clap::Args;

use super::browser_tests::{journeys, on_site, wasm};
use super::steps::{self, Selection, Step};
use crate::TaskResult;
use crate::build::{playground, serve, site, size};
use crate::ci::{adapters, layers, release, static_checks, tidy};
use crate::install::browsers::Browser::{Chromium, Firefox};
use crate::install::prerequisites::{CURL, GIT, GO, NPM, PYTHON, SHELLCHECK};
use crate::install::tools;
use crate::process::{cargo, run as run_command};

/// Options of `cargo xtask test`.
#[derive(Args)]
pub(crate) struct TestArguments {
    /// Add lints, the optimized site, all browser tests, Firefox and Go
    #[arg(long)]
    full: bool,
    #[command(flatten)]
    selection: Selection,
}

/// Runs `cargo xtask test`.
pub(crate) fn run(arguments: &TestArguments) -> TaskResult {
    let mut all = default_steps();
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
        Step::new("native", "native tests of all crates", native).needs(&[PYTHON, CURL]),
        Step::new(
            "dev-build",
            "the playground and the book, as `serve` builds them",
            serve::build,
        )
        .needs(&[NPM]),
        Step::new("wasm", "wasm-bindgen-test in Chromium", || wasm(Chromium))
            .needs(Chromium.prerequisites()),
        Step::new("journeys", "each tab and an embed in Chromium", || {
            journeys(Chromium)
        })
        .needs(Chromium.prerequisites())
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
            "manifests",
            "the Rust version and package contents",
            static_checks::manifests,
        ),
        Step::new("rustfmt", "formatting of Rust", static_checks::rustfmt),
        Step::new(
            "prettier",
            "formatting of CSS, JavaScript, TypeScript and JSON",
            static_checks::prettier,
        )
        .needs(&[NPM]),
        Step::new("oxlint", "lints of JavaScript", static_checks::oxlint).needs(&[NPM]),
        Step::new(
            "ruff",
            "formatting and lints of Python",
            static_checks::ruff,
        )
        .needs(&[PYTHON]),
        Step::new("gofmt", "formatting of Go", static_checks::gofmt).needs(&[GO]),
        Step::new("clippy", "lints of Rust", static_checks::clippy),
    ]
}

fn full_steps() -> Vec<Step> {
    vec![
        Step::new(
            "docs",
            "API documentation without warnings",
            static_checks::docs,
        ),
        Step::new(
            "workflows",
            "lints of the GitHub workflows",
            release::lint_workflows,
        )
        .needs(&[SHELLCHECK, PYTHON]),
        Step::new("no-std", "the core without a standard library", no_std),
        Step::new(
            "go-lab",
            "`raftworks go` finds a planted bug",
            adapters::go_quick,
        )
        .needs(&[GO]),
        Step::new("wasm-firefox", "wasm-bindgen-test in Firefox", || {
            wasm(Firefox)
        })
        .needs(Firefox.prerequisites()),
        Step::new(
            "journeys-firefox",
            "each tab and an embed in Firefox",
            || journeys(Firefox),
        )
        .needs(Firefox.prerequisites())
        .after("dev-build"),
        Step::new("build", "the optimized playground", playground::build).needs(&[NPM]),
        Step::new("size", "the download limits", size::check).after("build"),
        Step::new(
            "site",
            "the book, the API documentation and the npm tarball",
            site::build_for_tests,
        )
        .after("build"),
        Step::new("links", "the links of the site", site::check_links).after("site"),
        Step::new("end-to-end", "end-to-end tests in Chromium", || {
            on_site(Chromium, "behavior")
        })
        .needs(Chromium.prerequisites())
        .after("site"),
        Step::new("views", "layout and accessibility of every view", || {
            on_site(Chromium, "views")
        })
        .needs(Chromium.prerequisites())
        .after("site"),
    ]
}

fn native() -> TaskResult {
    run_command(&mut cargo(&[
        "test",
        "--workspace",
        "--no-fail-fast",
        "--",
        "--quiet",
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
