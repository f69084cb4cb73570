//! Runs wasm-bindgen-test and the end-to-end tests in a browser.

use std::process::Command;

use serde_json::Value;

use crate::TaskResult;
use crate::build::{playground, serve};
use crate::install::browsers::Browser;
use crate::install::tools;
use crate::process::{cargo, command, path_with, run};
use crate::workspace::target;

/// The start of the name of the Build tab's journey, which needs the bundles from npm.
const BUILD_JOURNEY: &str = "build_";

/// Compiles the wasm-bindgen tests, which reuse the crates of the development build. Returns the
/// command that runs them.
pub(super) fn wasm(browser: Browser) -> TaskResult<Command> {
    let arguments = ["test", "--package", "raftworks-web", "--test", "all"];
    let path = path_with(&[tools::for_wasm_tests()?])?;
    run(cargo(&arguments).args(["--target", tools::WASM, "--no-run"]))?;

    let mut test = cargo(&arguments);
    test.args(["--target", tools::WASM]).env("PATH", path);
    // The test runner uses the first driver variable that it finds.
    test.env_remove("CHROMEDRIVER").env_remove("GECKODRIVER");
    test.envs([browser.driver()?]);
    Ok(test)
}

/// Runs the wasm-bindgen tests that are ignored because of their large counts.
pub(super) fn slow_wasm(browser: Browser) -> TaskResult {
    run(wasm(browser)?.args(["--", "--include-ignored", "slow::"]))
}

/// Runs the random user with the seeds in `RANDOM_USER_SEEDS`, or else with the test's own.
pub(super) fn random_user() -> TaskResult {
    let seeds = std::env::var("RANDOM_USER_SEEDS").ok();
    random_user_with(seeds.as_deref())
}

/// Runs the random user with `seeds`, such as `17..20`.
pub(super) fn random_user_with(seeds: Option<&str>) -> TaskResult {
    let mut test = wasm(Browser::Chromium)?;
    test.args(["--", "--include-ignored", "random_user::"]);

    if let Some(seeds) = seeds {
        println!("RANDOM_USER_SEEDS={seeds}");
        let path = target("random-user-webdriver.json");
        std::fs::write(&path, capabilities_with_seeds(seeds)?)
            .map_err(|error| format!("{}: {error}", path.display()))?;
        test.env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", path);
    }
    run(&mut test)
}

/// Returns the browser's settings with `seeds` in its user agent. A test in a browser has no
/// environment, and a variable that the compiler reads would cost a build for each range.
fn capabilities_with_seeds(seeds: &str) -> TaskResult<String> {
    let bounds = seeds.split_once("..");
    let range = bounds.and_then(|(first, end)| Some(first.parse::<u32>().ok()?..end.parse().ok()?));
    let Some(range) = range.filter(|range| !range.is_empty()) else {
        return Err(format!("expected seeds such as 17..20, found “{seeds}”"));
    };

    let mut capabilities: Value =
        serde_json::from_str(include_str!("../../../../web/webdriver.json"))
            .map_err(|error| format!("web/webdriver.json: {error}"))?;
    capabilities["goog:chromeOptions"]["args"]
        .as_array_mut()
        .ok_or("web/webdriver.json has no arguments for Chrome")?
        .push(format!("--user-agent=Chrome seeds={range:?}").into());
    Ok(capabilities.to_string())
}

/// Runs the README's `wasm-pack` command, exactly as it is written there.
pub(super) fn wasm_pack() -> TaskResult {
    let readme =
        std::fs::read_to_string("README.md").map_err(|error| format!("README.md: {error}"))?;
    let arguments = readme
        .split('`')
        .find_map(|code| code.strip_prefix("wasm-pack "))
        .ok_or("README.md has no wasm-pack command")?;

    let path = path_with(&[tools::wasm_pack()?, tools::for_wasm_tests()?])?;
    run(command("wasm-pack")
        .args(arguments.split(' '))
        .env("PATH", path))
}

/// Runs one journey through each tab and an embed, on the development build.
pub(super) fn journeys(browser: Browser) -> TaskResult {
    run_journeys(browser, &[])
}

/// Runs the journeys that work without Node.js.
pub(super) fn journeys_except_build(browser: Browser) -> TaskResult {
    run_journeys(browser, &["--skip", BUILD_JOURNEY])
}

/// Runs the journey through the Build tab.
pub(super) fn build_journey(browser: Browser) -> TaskResult {
    run_journeys(browser, &["--filter", BUILD_JOURNEY])
}

fn run_journeys(browser: Browser, options: &[&str]) -> TaskResult {
    run(playground::end_to_end(browser)?
        .args(["test", "--suite", "journeys", "--dist"])
        .arg(serve::site_folder())
        .args(options))
}

/// Runs a suite of end-to-end tests on the site in `dist/`.
pub(super) fn on_site(browser: Browser, suite: &str) -> TaskResult {
    let mut e2e = playground::end_to_end(browser)?;
    e2e.env("AXE", tools::axe()?);
    // One test builds a book.
    e2e.env("PATH", path_with(&[tools::mdbook()?])?);
    run(e2e.args(["test", "--suite", suite]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_range_with_seeds_reaches_the_browser() {
        let capabilities = capabilities_with_seeds("17..20").unwrap();
        assert!(capabilities.contains("--headless") && capabilities.contains("seeds=17..20"));

        for seeds in ["17", "17..17", "20..17", "a..b", ""] {
            assert!(capabilities_with_seeds(seeds).is_err(), "{seeds}");
        }
    }
}
