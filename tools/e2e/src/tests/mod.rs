//! Runner for the browser tests, which are grouped by topic. Each test starts in a clean window and
//! fails on any console error.

mod accessibility;
mod book;
mod build;
mod challenges;
mod code;
mod contents;
mod downloads;
mod editor;
mod element;
mod embed;
mod embedding_guide;
mod explore;
mod export;
mod first_visit;
mod fixtures;
mod host_pages;
mod hostile;
mod hosting;
mod labs;
mod lessons;
mod loading;
mod offline;
mod origins;
mod panels;
mod play;
mod playback;
mod posters;
mod prerendered;
mod questions;
mod reachability;
mod recordings;
mod sandbox;
mod saved_charts;
mod saved_runs;
mod share;
mod short_phones;
mod steps;
mod translators;
mod updates;
mod visibility;

use std::path::Path;
use std::sync::Mutex;
use std::thread::ScopedJoinHandle;
use std::time::Instant;

use crate::browser::{Browser, DeviceProfile, TestResult};
use crate::driver::{BrowserKind, WebDriver};
use crate::hosts::WebHost;
use crate::server::TestServer;

/// Number of tests that run in parallel. CI machines have two CPU cores.
const PARALLEL_TESTS: usize = 2;

/// A selection of the tests.
#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Suite {
    /// One journey through each tab and an embed, which works on the development build too
    Journeys,
    /// The journeys, and all other tests of behavior
    Behavior,
    /// The layout and accessibility of every view
    Views,
}

impl Suite {
    fn contains(self, test: &BrowserTest) -> bool {
        self == test.suite || (self == Suite::Behavior && test.suite == Suite::Journeys)
    }
}

/// A browser test: its name, device, start URL and body.
#[derive(Clone, Copy)]
pub(crate) struct BrowserTest {
    name: &'static str,
    device: DeviceProfile,
    path: &'static str,
    run: fn(&Browser<'_>, &TestServer) -> TestResult,
    /// The smallest suite that contains the test.
    suite: Suite,
    /// Browsers in which the test is skipped, each with the reason.
    skip_in: &'static [(BrowserKind, &'static str)],
}

/// Creates a test that runs in a desktop window.
pub(crate) const fn test(
    name: &'static str,
    path: &'static str,
    run: fn(&Browser<'_>, &TestServer) -> TestResult,
) -> BrowserTest {
    BrowserTest {
        name,
        device: DeviceProfile::DESKTOP,
        path,
        run,
        suite: Suite::Behavior,
        skip_in: &[],
    }
}

/// Adds a test to the journeys, which `cargo xtask test` runs.
pub(crate) const fn journey(test: BrowserTest) -> BrowserTest {
    BrowserTest {
        suite: Suite::Journeys,
        ..test
    }
}

/// Restricts a test of browser-independent behavior to Chromium.
pub(crate) const fn chromium_only(test: BrowserTest) -> BrowserTest {
    const REASON: &str = "browser-independent, so it runs only in Chromium";
    BrowserTest {
        skip_in: &[
            (BrowserKind::Firefox, REASON),
            (BrowserKind::Webkit, REASON),
        ],
        ..test
    }
}

/// Marks a test that calls [`Browser::download`].
pub(crate) const fn saves_files(test: BrowserTest) -> BrowserTest {
    BrowserTest {
        skip_in: &[(
            BrowserKind::Webkit,
            "the driver cannot choose the download folder",
        )],
        ..test
    }
}

/// All test groups, slowest first.
const TOPICS: &[&[BrowserTest]] = &[
    reachability::TESTS,
    accessibility::TESTS,
    visibility::TESTS,
    prerendered::TESTS,
    translators::TESTS,
    offline::TESTS,
    updates::TESTS,
    sandbox::TESTS,
    steps::TESTS,
    first_visit::TESTS,
    short_phones::TESTS,
    lessons::TESTS,
    contents::TESTS,
    challenges::TESTS,
    build::TESTS,
    play::TESTS,
    explore::TESTS,
    export::TESTS,
    panels::TESTS,
    hostile::TESTS,
    playback::TESTS,
    posters::TESTS,
    questions::TESTS,
    editor::TESTS,
    code::TESTS,
    recordings::TESTS,
    saved_runs::TESTS,
    share::TESTS,
    fixtures::TESTS,
    element::TESTS,
    origins::TESTS,
    embed::TESTS,
    host_pages::TESTS,
    hosting::TESTS,
    embedding_guide::TESTS,
    labs::TESTS,
    saved_charts::TESTS,
    loading::TESTS,
    downloads::TESTS,
    book::TESTS,
];

/// Returns the reason to skip a test in this browser, if there is one.
fn skip_reason(test: &BrowserTest, kind: BrowserKind) -> Option<&'static str> {
    if let Some((_, reason)) = test.skip_in.iter().find(|(browser, _)| *browser == kind) {
        return Some(reason);
    }

    if test.name == embedding_guide::NAME && std::env::var_os("RECIPES").is_none() {
        return Some("needs the sites that `cargo xtask campaign --only recipes` builds");
    }
    if test.name == element::REACT && std::env::var_os("REACT_APP").is_none() {
        return Some("needs the app that `cargo xtask campaign --only package` builds");
    }
    if test.suite == Suite::Views && std::env::var_os("AXE").is_none() {
        return Some(
            "AXE is not set to the path of axe.min.js; `cargo xtask test --full` installs it",
        );
    }

    match kind {
        BrowserKind::Webkit if test.device.touch => Some("the driver does not support touch input"),
        BrowserKind::Webkit if test.device.reduced_motion || test.device.dark => {
            Some("the driver cannot emulate dark mode or reduced motion")
        }
        _ => None,
    }
}

/// Runs the tests of `suite`, or of all suites, whose name contains `filter` but not `skip`.
pub(crate) fn run(
    dist: &Path,
    kind: BrowserKind,
    filter: &str,
    skip: Option<&str>,
    suite: Option<Suite>,
) -> TestResult {
    let (skipped, mut selected): (Vec<&BrowserTest>, Vec<&BrowserTest>) = TOPICS
        .iter()
        .copied()
        .flatten()
        .filter(|test| test.name.contains(filter))
        .filter(|test| skip.is_none_or(|skip| !test.name.contains(skip)))
        .filter(|test| suite.is_none_or(|suite| suite.contains(test)))
        .partition(|test| skip_reason(test, kind).is_some());

    // Group tests by device so that windows can be reused. Phones go first, because their long test
    // would otherwise run alone at the end.
    selected.sort_by_key(|test| {
        (
            !test.device.touch,
            test.device.reduced_motion,
            test.device.width,
        )
    });

    for test in &skipped {
        let reason = skip_reason(test, kind).unwrap_or_default();
        println!("test {} ... skipped in {kind}: {reason}", test.name);
    }

    let server = TestServer::start(dist)?;
    let Tally { passed, failed } = run_in_parallel(&server, kind, &selected)?;
    let skipped = skipped.len();
    println!("e2e in {kind}: {passed} passed, {failed} failed, {skipped} skipped");
    if failed == 0 && passed > 0 {
        return Ok(());
    }

    let program = std::env::current_exe().map_err(|error| error.to_string())?;
    let message = format!(
        "end-to-end tests failed; to rerun one: \
         \"{}\" test --dist \"{}\" --browser {} --filter NAME",
        program.display(),
        dist.display(),
        kind.to_string().to_lowercase()
    );
    Err(message.into())
}

#[derive(Default)]
struct Tally {
    passed: usize,
    failed: usize,
}

fn run_in_parallel(
    server: &TestServer,
    kind: BrowserKind,
    tests: &[&BrowserTest],
) -> TestResult<Tally> {
    let queue = Mutex::new(tests.iter());
    let outcomes: Vec<_> = std::thread::scope(|scope| {
        let workers: Vec<_> = (0..PARALLEL_TESTS.min(tests.len()))
            .map(|_| scope.spawn(|| run_worker(server, kind, &queue)))
            .collect();
        workers.into_iter().map(ScopedJoinHandle::join).collect()
    });

    let mut total = Tally::default();
    for outcome in outcomes {
        let Ok(result) = outcome else {
            return Err("a test panicked".into());
        };
        let tally = result?;
        total.passed += tally.passed;
        total.failed += tally.failed;
    }
    Ok(total)
}

fn run_worker(
    server: &TestServer,
    kind: BrowserKind,
    queue: &Mutex<std::slice::Iter<'_, &BrowserTest>>,
) -> TestResult<Tally> {
    let driver = WebDriver::start(kind)?;
    let mut tally = Tally::default();
    let mut window: Option<(DeviceProfile, Browser<'_>)> = None;
    loop {
        let next = queue.lock().map_err(|error| error.to_string())?.next();
        let Some(test) = next else {
            return Ok(tally);
        };
        let start = Instant::now();

        // Reuse the window, except in Chromium, which opens a new one quickly.
        let browser = match window.take() {
            Some((device, browser)) if kind != BrowserKind::Chromium && device == test.device => {
                browser.reset(server).map(|()| browser)
            }
            other => {
                // Firefox's and WebKit's drivers allow only one session at a time.
                drop(other);
                Browser::open(&driver, test.device)
            }
        };

        let outcome = match browser {
            Ok(browser) => run_test(&browser, server, test)
                .inspect_err(|_| save_screenshot(&browser, test.name))
                .map(|()| browser),
            Err(failure) => Err(failure.context("preparing a window")),
        };

        let seconds = start.elapsed().as_secs_f64();
        match outcome {
            Ok(browser) => {
                tally.passed += 1;
                println!("test {} ... ok ({seconds:.1} s)", test.name);
                window = Some((test.device, browser));
            }
            Err(failure) => {
                tally.failed += 1;
                println!(
                    "test {} ... FAILED ({seconds:.1} s)\n    {failure}",
                    test.name
                );
            }
        }
    }
}

/// Runs a test. Any console error fails it.
fn run_test(browser: &Browser<'_>, server: &TestServer, test: &BrowserTest) -> TestResult {
    let outcome = load_and_run(browser, server, test);
    let errors = match &outcome {
        Ok(()) => browser.take_console_errors()?,
        Err(_) => browser.take_console_errors().unwrap_or_default(),
    };
    if errors.is_empty() {
        return outcome;
    }

    let message = format!("console errors: {}", errors.join("; "));
    match outcome {
        Ok(()) => Err(message.into()),
        Err(failure) => Err(format!("{failure}; {message}").into()),
    }
}

fn load_and_run(browser: &Browser<'_>, server: &TestServer, test: &BrowserTest) -> TestResult {
    browser.navigate(&server.url(test.path))?;

    let (host, path) = WebHost::from_path(test.path);
    let is_playground = matches!(host, WebHost::Site | WebHost::Unprotected)
        && !path.starts_with("host")
        && !path.starts_with("book");
    if is_playground {
        browser.wait_ready()?;
    }
    if matches!(host, WebHost::Package | WebHost::Isolated) {
        let is_defined = "return !!customElements.get('raft-playground')";
        browser.wait("the element's script", is_defined)?;
    }

    (test.run)(browser, server)
}

fn save_screenshot(browser: &Browser<'_>, name: &str) {
    let folder = Path::new("shots");
    let file = folder.join(format!("failed-{name}-{}.png", browser.kind()));
    if let Ok(screenshot) = browser.screenshot()
        && std::fs::create_dir_all(folder).is_ok()
        && std::fs::write(&file, screenshot).is_ok()
    {
        println!("test {name} ... saved {}", file.display());
    }
}
