//! Runner for the browser tests, which are grouped by topic. Each test starts in a clean window and
//! fails on any console error.

mod book;
mod editor;
mod element;
mod embed;
mod everyone;
mod guests;
mod hostile;
mod labs;
mod loading;
mod offline;
mod origins;
mod panels;
mod questions;
mod recipes;
mod share;
mod time;
mod traces;
mod ways;

use std::path::Path;
use std::sync::Mutex;
use std::time::Instant;

use crate::browser::{Browser, Look, Step};
use crate::driver::{Driver, Kind};
use crate::failure::Failure;
use crate::hosts::Host;
use crate::server::Server;

/// Number of tests that run in parallel. CI machines have two CPU cores.
const WINDOWS: usize = 2;

/// A browser test: its name, device, start URL and body.
#[derive(Clone, Copy)]
pub(crate) struct Test {
    name: &'static str,
    look: Look,
    path: &'static str,
    run: fn(&Browser<'_>, &Server) -> Step,
    /// Whether the test visits every view. Such tests take minutes, so they run only with `--views`
    /// or when selected by name.
    every_view: bool,
    /// Browsers in which the test is skipped, each with the reason.
    not_in: &'static [(Kind, &'static str)],
}

/// Creates a test that runs in a desktop window.
pub(crate) const fn test(
    name: &'static str,
    path: &'static str,
    run: fn(&Browser<'_>, &Server) -> Step,
) -> Test {
    Test {
        name,
        look: Look::DESKTOP,
        path,
        run,
        every_view: false,
        not_in: &[],
    }
}

/// Restricts a test of browser-independent behavior to Chromium.
pub(crate) const fn once(test: Test) -> Test {
    const SAME: &str = "browser-independent, so it runs only in Chromium";
    Test {
        not_in: &[(Kind::Firefox, SAME), (Kind::Webkit, SAME)],
        ..test
    }
}

/// All test groups, slowest first.
const TOPICS: &[&[Test]] = &[
    ways::TESTS,
    everyone::TESTS,
    panels::TESTS,
    hostile::TESTS,
    time::TESTS,
    questions::TESTS,
    editor::TESTS,
    traces::TESTS,
    share::TESTS,
    element::TESTS,
    origins::TESTS,
    embed::TESTS,
    guests::TESTS,
    recipes::TESTS,
    offline::TESTS,
    labs::TESTS,
    loading::TESTS,
    crate::shots::TESTS,
    book::TESTS,
];

/// Returns the reason to skip a test in this browser, if there is one.
fn obstacle(test: &Test, kind: Kind) -> Option<&'static str> {
    let own = test.not_in.iter().find(|(browser, _)| *browser == kind);
    if let Some((_, why)) = own {
        return Some(why);
    }
    if test.name == recipes::NAME && std::env::var_os("RECIPES").is_none() {
        return Some("needs the sites that `cargo xtask campaign --only recipes` builds");
    }
    if test.name == element::REACT && std::env::var_os("REACT_APP").is_none() {
        return Some("`cargo xtask test` builds the app and runs this test separately");
    }
    if test.every_view && std::env::var_os("AXE").is_none() {
        return Some("AXE is not set to the path of axe.min.js; `cargo xtask test` installs it");
    }
    match kind {
        Kind::Webkit if test.look.touch => Some("the driver does not support touch input"),
        Kind::Webkit if test.look.calm || test.look.dark => {
            Some("the driver cannot emulate dark mode or reduced motion")
        }
        _ => None,
    }
}

/// Runs the tests whose name contains `filter`. `views` selects the tests that visit every view.
pub(crate) fn run(dist: &Path, kind: Kind, filter: &str, views: bool) -> Step {
    let all = TOPICS.iter().copied().flatten();
    let asked = |test: &&Test| {
        let by_name = !filter.is_empty() && !views;
        test.name.contains(filter) && (by_name || test.every_view == views)
    };
    let wanted = all.filter(asked);
    let (skipped, mut wanted): (Vec<&Test>, Vec<&Test>) =
        wanted.partition(|test| obstacle(test, kind).is_some());
    // Group tests by device so that windows can be reused. Phones go first, because their long test
    // would otherwise run alone at the end.
    wanted.sort_by_key(|test| (!test.look.touch, test.look.calm, test.look.width));
    for test in &skipped {
        let why = obstacle(test, kind).unwrap_or_default();
        println!("test {} ... skipped in {kind}: {why}", test.name);
    }
    let server = Server::start(dist)?;
    let queue = Mutex::new(wanted.iter());
    let outcomes: Vec<Step<(usize, usize)>> = std::thread::scope(|scope| {
        let windows =
            (0..WINDOWS.min(wanted.len())).map(|_| scope.spawn(|| work(&server, kind, &queue)));
        let windows: Vec<_> = windows.collect();
        let ended = windows.into_iter().map(|window| {
            let ended = window.join();
            ended.unwrap_or_else(|_| Err("a test panicked".into()))
        });
        ended.collect()
    });
    let (mut passed, mut failed) = (0, 0);
    for outcome in outcomes {
        let (well, badly) = outcome?;
        passed += well;
        failed += badly;
    }
    let skipped = skipped.len();
    println!("e2e in {kind}: {passed} passed, {failed} failed, {skipped} skipped");
    if failed == 0 && passed > 0 {
        return Ok(());
    }
    Err(Failure::Page(format!(
        "end-to-end tests failed; to rerun one: cargo run -p e2e -- test --browser {} --filter NAME",
        kind.to_string().to_lowercase()
    )))
}

/// Runs tests from the queue until it is empty, and returns the numbers that passed and failed.
fn work(
    server: &Server,
    kind: Kind,
    queue: &Mutex<std::slice::Iter<'_, &Test>>,
) -> Step<(usize, usize)> {
    let driver = Driver::start(kind)?;
    let (mut passed, mut failed) = (0, 0);
    let mut window: Option<(Look, Browser<'_>)> = None;
    loop {
        let next = queue.lock().map_err(|error| error.to_string())?.next();
        let Some(test) = next else {
            return Ok((passed, failed));
        };
        // Drivers occasionally drop a key press or a click, or lose the browser. Retry such a
        // failure once and report the retry.
        for left in (0..2).rev() {
            let start = Instant::now();
            // Reuse the window, except in Chromium, which opens a new one quickly.
            let again = window.take().filter(|(look, browser)| {
                kind != Kind::Chromium && *look == test.look && browser.clear().is_ok()
            });
            let opened = match again {
                Some((_, browser)) => Ok(browser),
                None => open(&driver, test),
            };
            let (browser, outcome) = match opened {
                Ok(browser) => {
                    let outcome = perform(&browser, server, test);
                    (Some(browser), outcome)
                }
                Err(failure) => (None, Err(failure)),
            };
            let seconds = start.elapsed().as_secs_f64();
            let name = test.name;
            match outcome {
                Ok(()) => {
                    passed += 1;
                    println!("test {name} ... ok ({seconds:.1} s)");
                    window = browser.map(|browser| (test.look, browser));
                    break;
                }
                Err(failure) if left > 0 && failure.may_be_the_driver() => {
                    println!("test {name} ... retrying after {seconds:.1} s\n    {failure}");
                }
                Err(failure) => {
                    failed += 1;
                    println!("test {name} ... FAILED ({seconds:.1} s)\n    {failure}");
                    if let Some(browser) = browser {
                        save_picture(&browser, name);
                    }
                    break;
                }
            }
        }
    }
}

/// Opens a window for a test. A failure here cannot be the page's fault, so it is reported and
/// retried once.
fn open<'a>(driver: &'a Driver, test: &Test) -> Step<Browser<'a>> {
    let opened = Browser::open(driver, test.look).or_else(|failure| {
        let name = test.name;
        println!("test {name} ... retrying because no window opened\n    {failure}");
        Browser::open(driver, test.look)
    });
    opened.map_err(|failure| failure.of_the_driver().while_at("opening a window"))
}

/// Traps that WebKit on Linux raises intermittently, mostly on a loaded machine.
///
/// The first also occurs in other programs (<https://bugs.webkit.org/show_bug.cgi?id=259441>,
/// <https://github.com/wasm-bindgen/wasm-bindgen/issues/3470>). The second is a failed bounds
/// check on a server index in the event loop, in deterministic runs that pass when repeated. Its
/// cause is unknown. A real panic still fails the test in the other browsers, and here on retry.
const WEBKIT_TRAPS: [&str; 2] = [
    "RuntimeError: Out of bounds memory access",
    "RuntimeError: Unreachable code should not be executed",
];

/// Runs a test. Any console error fails it without a retry, except for `WEBKIT_TRAPS`.
fn perform(browser: &Browser<'_>, server: &Server, test: &Test) -> Step {
    let outcome = act(browser, server, test);
    let errors = match &outcome {
        Ok(()) => browser.errors()?,
        Err(_) => browser.errors().unwrap_or_default(),
    };
    if errors.is_empty() {
        return outcome;
    }
    let says = format!("console errors: {}", errors.join("; "));
    let says = match outcome {
        Ok(()) => says,
        Err(failure) => format!("{failure}; {says}"),
    };
    let is_trap = |error: &String| WEBKIT_TRAPS.iter().any(|trap| error.contains(trap));
    let trapped = browser.kind() == Kind::Webkit && errors.iter().all(is_trap);
    Err(if trapped {
        Failure::Driver(says)
    } else {
        Failure::Page(says)
    })
}

fn act(browser: &Browser<'_>, server: &Server, test: &Test) -> Step {
    browser.go(&server.url(test.path))?;
    let (host, path) = Host::of(test.path);
    if matches!(host, Host::Site | Host::Unprotected)
        && !["host", "book"].iter().any(|it| path.starts_with(it))
    {
        browser.wait_ready()?;
    }
    if matches!(host, Host::Package | Host::Isolated) {
        let is_defined = "return !!customElements.get('raft-playground')";
        browser.wait("the element's script", is_defined)?;
    }
    (test.run)(browser, server)
}

fn save_picture(browser: &Browser<'_>, name: &str) {
    let folder = Path::new("shots");
    let file = folder.join(format!("failed-{name}-{}.png", browser.kind()));
    if let Ok(picture) = browser.picture()
        && std::fs::create_dir_all(folder).is_ok()
        && std::fs::write(&file, picture).is_ok()
    {
        println!("    see {}", file.display());
    }
}
