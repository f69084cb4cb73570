//! Runs code through the tests of the Build tab, and measures how long they take.

use std::path::Path;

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

/// Prints the time from "Run tests" to the result, for the bugs and solutions in the JSON file
/// `files`, which `stages/examples/files.rs` writes.
pub(crate) fn print_benchmarks(dist: &Path, files: &Path) -> TestResult {
    let files = std::fs::read(files).map_err(|error| format!("{}: {error}", files.display()))?;
    let files: Value = serde_json::from_slice(&files).map_err(|error| error.to_string())?;
    let server = TestServer::start(dist)?;
    let driver = WebDriver::start(BrowserKind::Chromium)?;
    let browser = Browser::open(&driver, DeviceProfile::DESKTOP)?;
    browser.navigate(&server.url(BUILD))?;
    let failures = run_all(&browser, &files["bugs"], "failure")?;
    let passes = run_all(&browser, &files["solutions"], "pass")?;
    let is_shrunk = |it: &&Value| it["label"].as_str().is_some_and(|it| it.contains("shrunk"));
    print_times("first failure, cold", failures.iter().take(1), 1.0);
    print_times("failure", failures.iter(), 1.0);
    print_times("shrunk failure", failures.iter().filter(is_shrunk), 1.0);
    print_times("passed stage", passes.iter(), 5.0);
    Ok(())
}

/// Tests each file, and checks that the result is of the `expected` kind.
fn run_all(browser: &Browser<'_>, files: &Value, expected: &str) -> TestResult<Vec<Value>> {
    let run = |file: &Value| {
        let (stage, source) = (file["stage"].as_u64(), file["source"].as_str());
        let (stage, source) = stage.zip(source).ok_or("expected a stage and a source")?;
        let result = run_tests(browser, stage, source)?;
        check_eq(&file["name"].to_string(), &result["kind"], &json!(expected))?;
        Ok(result)
    };
    files.as_array().into_iter().flatten().map(run).collect()
}

fn print_times<'a>(name: &str, results: impl Iterator<Item = &'a Value>, target_s: f64) {
    let times = results.filter_map(|it| Some(it["ms"].as_f64()? / 1000.0));
    let mut times: Vec<f64> = times.collect();
    times.sort_by(f64::total_cmp);
    let (Some(&median), Some(slowest)) = (times.get(times.len() / 2), times.last()) else {
        return;
    };
    let label = format!("Build: {name}, p50 of {}", times.len());
    print_result(&label, median, "s", target_s, false);
    println!("    slowest {slowest:.2} s");
}
