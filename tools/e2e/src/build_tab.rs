//! Runs code through the tests of the Build tab, and measures how long they take.

#[expect(dead_code, reason = "the tests of the stages use the rest")]
#[path = "../../../crates/stages/tests/variants/mod.rs"]
mod variants;

use std::path::Path;

use raftworks_stages::Stage;
use serde_json::{Value, json};

use crate::benchmarks::print_result;
use crate::browser::{Browser, DeviceProfile, TestResult, check_eq};
use crate::driver::{BrowserKind, WebDriver};
use crate::server::TestServer;

/// The URL of the tab.
pub(crate) const BUILD: &str = "index.html#tab=build";

/// Waits until the tab has loaded.
pub(crate) fn wait_for_tab(browser: &Browser<'_>) -> TestResult {
    let has_button = "return !!document.querySelector('[data-command=run-tests]')";
    browser.wait("the Build tab", has_button).map(drop)
}

/// Tests `code` in `stage`. `scripts/run_tests.js` describes the result.
pub(crate) fn run_tests(browser: &Browser<'_>, stage: u64, code: &str) -> TestResult<Value> {
    wait_for_tab(browser)?;
    browser.run_with(include_str!("scripts/run_tests.js"), &json!([stage, code]))
}

/// Prints the time from "Run tests" to the result, for the typical bugs and the solutions.
pub(crate) fn print_benchmarks(dist: &Path) -> TestResult {
    let server = TestServer::start(dist)?;
    let driver = WebDriver::start(BrowserKind::Chromium)?;
    let browser = Browser::open(&driver, DeviceProfile::DESKTOP)?;
    browser.navigate(&server.url(BUILD))?;

    let mut failures = Vec::new();
    for bug in variants::bugs() {
        let result = run_tests(&browser, bug.stage.number().into(), &bug.source)?;
        check_eq(bug.name, &result["kind"], &json!("failure"))?;
        failures.push(result);
    }

    let mut passes = Vec::new();
    for stage in Stage::ALL {
        let result = run_tests(&browser, stage.number().into(), stage.solution())?;
        check_eq("the solution", &result["kind"], &json!("pass"))?;
        passes.push(result);
    }

    let is_shrunk = |result: &&Value| {
        result["label"]
            .as_str()
            .is_some_and(|label| label.contains("shrunk"))
    };
    print_times("first failure, cold", failures.iter().take(1));
    print_times("failure", failures.iter());
    print_times("shrunk failure", failures.iter().filter(is_shrunk));
    print_times("passed stage", passes.iter());
    Ok(())
}

fn print_times<'a>(name: &str, results: impl Iterator<Item = &'a Value>) {
    let mut times: Vec<f64> = results
        .filter_map(|result| Some(result["ms"].as_f64()? / 1000.0))
        .collect();
    times.sort_by(f64::total_cmp);
    let (Some(&median), Some(slowest)) = (times.get(times.len() / 2), times.last()) else {
        return;
    };

    let label = format!("Build: {name}, p50 of {}", times.len());
    print_result(&label, median, "s");
    println!("    slowest {slowest:.2} s");
}
