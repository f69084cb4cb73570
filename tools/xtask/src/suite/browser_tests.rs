//! Runs wasm-bindgen-test and the end-to-end tests in a browser.

use crate::TaskResult;
use crate::build::{playground, serve};
use crate::install::browsers::Browser;
use crate::install::tools;
use crate::process::{cargo, run};

/// Runs the wasm-bindgen tests, which reuse the crates of the development build.
pub(super) fn wasm(browser: Browser) -> TaskResult {
    let mut command = cargo(&["test", "--package", "raftworks-web", "--test", "all"]);
    command.args(["--target", tools::WASM]);
    command.env("PATH", tools::path_with(&[tools::for_wasm_tests()?])?);

    // The test runner uses the first driver variable that it finds.
    command.env_remove("CHROMEDRIVER").env_remove("GECKODRIVER");
    run(command.envs([browser.driver()?]))
}

/// Runs one journey through each tab and an embed, on the development build.
pub(super) fn journeys(browser: Browser) -> TaskResult {
    let mut command = playground::end_to_end(browser)?;
    run(command.args(["test", "--suite", "journeys", "--dist", serve::SITE]))
}

/// Runs a suite of end-to-end tests on the site in `dist/`.
pub(super) fn on_site(browser: Browser, suite: &str) -> TaskResult {
    let mut command = playground::end_to_end(browser)?;
    command.env("AXE", tools::axe()?);
    // One test builds a book.
    command.env("PATH", tools::mdbook()?);
    run(command.args(["test", "--suite", suite]))
}
