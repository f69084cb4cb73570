//! Tests the service worker: the playground runs offline after the first visit, updates on the next
//! visit, caches the Build tab on first use, and does not cache embeds.

use std::path::{Path, PathBuf};

use super::{BrowserTest, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::build_tab::{BUILD, run_tests, wait_for_tab};
use crate::server::{SUB_FOLDER, TestServer};

pub(super) const TESTS: &[BrowserTest] = &[
    test("the_playground_works_offline", "index.html", offline),
    test(
        "an_update_takes_effect_on_the_next_visit",
        "index.html",
        update,
    ),
    test("an_embed_bypasses_the_service_worker", "index.html", embed),
    test("the_build_tab_is_cached_on_first_use", "index.html", build),
    test(
        "an_outdated_page_reloads_for_the_build_tab",
        "index.html",
        outdated,
    ),
    test(
        "two_copies_on_one_origin_both_work_offline",
        "index.html",
        two_copies,
    ),
    test("an_outdated_page_offers_the_update", "index.html", offer),
];

/// Returns the files of the Build tab in all caches.
const CACHED_BUILD_FILES: &str = "const files = caches.keys()
  .then(names => Promise.all(names.map(async name => (await caches.open(name)).keys())))
  .then(lists => lists.flat().map(request => request.url.split('/').pop()).filter(name => /build|quickjs/.test(name)));";
const IS_NEWER: &str = "return 'newer' in document.getElementById('app').dataset";
const HAS_ONLY_NEWER_CACHE: &str =
    "return caches.keys().then(names => names.length === 1 && names[0].includes('/ newer'))";

/// A temporary, writable copy of the built playground, removed on drop.
pub(super) struct SiteCopy(PathBuf);

impl SiteCopy {
    pub(super) fn new(folder: &Path, name: &str) -> TestResult<SiteCopy> {
        let unique = format!("raftworks-{name}-{}", std::process::id());
        let copy = SiteCopy(std::env::temp_dir().join(unique));
        let made = std::fs::create_dir_all(&copy.0);
        made.map_err(|error| error.to_string())?;
        let files = std::fs::read_dir(folder).map_err(|error| error.to_string())?;
        // Skip subdirectories such as the book, which is not part of the playground.
        for file in files.flatten().filter(|file| file.path().is_file()) {
            let to = copy.0.join(file.file_name());
            std::fs::copy(file.path(), to).map_err(|error| error.to_string())?;
        }
        Ok(copy)
    }

    pub(super) fn folder(&self) -> &Path {
        &self.0
    }

    /// Removes a file, and fails if there is none.
    pub(super) fn remove(&self, file: &str) -> TestResult {
        std::fs::remove_file(self.0.join(file)).map_err(|error| format!("{file}: {error}").into())
    }

    /// Renames the module of each split point, as a new build does.
    pub(super) fn rename_lazy_modules(&self) -> TestResult {
        let files = std::fs::read_dir(&self.0).map_err(|error| error.to_string())?;
        let names: Vec<String> = files
            .flatten()
            .map(|file| file.file_name().to_string_lossy().into_owned())
            .filter(|name| name.starts_with("split_"))
            .collect();
        for old in names {
            let new = old.replace(".wasm", "-newer.wasm");
            self.replace("__wasm_split.js", &old, &new)?;
            let renamed = std::fs::rename(self.0.join(old), self.0.join(new));
            renamed.map_err(|error| error.to_string())?;
        }
        Ok(())
    }

    /// Replaces the first occurrence of `old` in a file, and fails if there is none.
    fn replace(&self, file: &str, old: &str, new: &str) -> TestResult {
        let file = self.0.join(file);
        let text = std::fs::read_to_string(&file).map_err(|error| error.to_string())?;
        check(old, text.contains(old))?;
        let written = std::fs::write(file, text.replacen(old, new, 1));
        written.map_err(|error| error.to_string().into())
    }
}

impl Drop for SiteCopy {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

/// Loads a URL from a blank page of `server`. WebKit's driver may return before the previous page has
/// unloaded, which could then be mistaken for the new one.
///
/// `about:blank` would not do. WebKit may stop a host's service workers while it has no page of that
/// host open, and a private session, such as the driver's, then loses their caches.
pub(super) fn visit(browser: &Browser<'_>, server: &TestServer, url: &str) -> TestResult {
    browser.navigate(&server.url("blank/host.html"))?;
    browser.wait("a blank page", "return typeof raftworks === 'undefined'")?;
    browser.navigate(url)?;
    browser.wait_ready()
}

/// Waits until the service worker is active. Pauses playback first, because Chromium checks for
/// updates only when idle.
fn wait_for_service_worker(browser: &Browser<'_>) -> TestResult {
    browser.run("raftworks.pause()")?;
    browser
        .wait(
            "the service worker to activate",
            "return navigator.serviceWorker.getRegistration().then(r => r?.active?.state === 'activated' && !r.waiting && !r.installing)",
        )
        .map(drop)
}

fn offline(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let own = TestServer::start(server.folder())?;
    let page = own.url("index.html");
    visit(browser, server, &page)?;
    wait_for_service_worker(browser)?;
    drop(own);
    for url in [page.clone(), page.replace("index.html", "")] {
        visit(browser, server, &url)?;
        browser.run("raftworks.pause(); raftworks.seekTime(700000)")?;
        check_eq(
            "the simulation advances",
            browser.run("return raftworks.state().event > 50")?,
            true.into(),
        )?;
        let is_styled =
            "return getComputedStyle(document.querySelector('.page')).display === 'grid'";
        check_eq(
            "the style sheet is applied",
            browser.run(is_styled)?,
            true.into(),
        )?;
    }
    // The lazy module is cached too, but not the book.
    browser.press(&["?"])?;
    browser.wait("the help", "return document.querySelector('dialog')?.open")?;
    let book = browser.run("return fetch('book/index.html').then(() => true, () => false)")?;
    check_eq("the book is available", book, false.into())?;
    // Discard the errors for the test's error recorder and other uncached files.
    browser.take_console_errors().map(drop)
}

/// The server has the site in several folders, which are visited before and after an update.
fn two_copies(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let copy = SiteCopy::new(server.folder(), &format!("copies-{}", browser.kind()))?;
    let own = TestServer::start(&copy.0)?;
    let older = own.url("unprotected/index.html");
    let newer = own.url(&format!("{SUB_FOLDER}index.html"));
    visit(browser, server, &older)?;
    wait_for_service_worker(browser)?;
    release_update(&copy)?;
    visit(browser, server, &newer)?;
    wait_for_service_worker(browser)?;
    drop(own);
    for (url, is_newer) in [(older, false), (newer, true)] {
        visit(browser, server, &url)?;
        check_eq(&url, browser.run(IS_NEWER)?, is_newer.into())?;
    }
    // Discard the errors for the test's error recorder and other uncached files.
    browser.take_console_errors().map(drop)
}

fn update(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let copy = SiteCopy::new(server.folder(), &format!("update-{}", browser.kind()))?;
    let own = TestServer::start(&copy.0)?;
    visit(browser, server, &own.url("index.html"))?;
    wait_for_service_worker(browser)?;
    let caches =
        "return caches.keys().then(names => names.filter(name => name.startsWith('raftworks ')))";
    let first = browser.run(caches)?;
    check_eq("caches", first.as_array().map(Vec::len), Some(1))?;
    release_update(&copy)?;
    // This visit still gets the cached version, and downloads the new one.
    visit(browser, server, &own.url("index.html"))?;
    browser.run("raftworks.pause()")?;
    check_eq(
        "the update is active on the first visit",
        browser.run(IS_NEWER)?,
        false.into(),
    )?;
    browser.wait("the new cache to replace the old one", HAS_ONLY_NEWER_CACHE)?;
    visit(browser, server, &own.url("index.html"))?;
    check_eq(
        "the update is active on the next visit",
        browser.run(IS_NEWER)?,
        true.into(),
    )?;
    check_eq(
        "caches",
        browser.run(caches)?.as_array().map(Vec::len),
        Some(1),
    )
}

/// The update takes over at once on the start page, and waits on the Build tab.
fn offer(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for path in ["index.html", BUILD] {
        let copy = SiteCopy::new(server.folder(), &format!("offer-{}", browser.kind()))?;
        let own = TestServer::start(&copy.0)?;
        visit(browser, server, &own.url("index.html"))?;
        wait_for_service_worker(browser)?;
        let is_offered = browser.run("return !!document.getElementById('load-update')")?;
        check_eq("an offer on the first visit", is_offered, false.into())?;
        release_update(&copy)?;
        visit(browser, server, &own.url(path))?;
        browser.run("raftworks.pause()")?;
        browser.click("#load-update")?;
        browser.wait("the newer version", IS_NEWER)?;
        browser.wait_ready()?;
        // The page must not outlive its server.
        browser.navigate("about:blank")?;
    }
    Ok(())
}

/// Turns the copy into a newer version, whose `#app` has the attribute `data-newer`.
fn release_update(copy: &SiteCopy) -> TestResult {
    copy.replace(
        "index.html",
        "<div id=\"app\"",
        "<div data-newer id=\"app\"",
    )?;
    copy.replace(
        "offline.js",
        "const VERSION = \"",
        "const VERSION = \"newer",
    )
}

fn build(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let copy = SiteCopy::new(server.folder(), &format!("build-{}", browser.kind()))?;
    let own = TestServer::start(&copy.0)?;
    let (start, build) = (own.url("index.html"), own.url(BUILD));
    visit(browser, server, &start)?;
    wait_for_service_worker(browser)?;
    browser.press(&["?"])?;
    browser.wait("the help", "return document.querySelector('dialog')?.open")?;
    browser.press(&["Escape"])?;
    let used = "performance.getEntriesByType('resource').map(entry => entry.name).filter(name => /(build|quickjs)[^/]*$/.test(name))";
    let early = format!("{CACHED_BUILD_FILES} return files.then(names => [...names, ...{used}])");
    let none = serde_json::json!([]);
    check_eq("the files before the first use", browser.run(&early)?, none)?;

    // Opening the tab is enough to cache the engine too.
    browser.click("[data-nav=build]")?;
    let has_engine =
        format!("{CACHED_BUILD_FILES} return files.then(names => names.includes('quickjs.wasm'))");
    browser.wait("the engine to be cached", &has_engine)?;

    // An update downloads these files again, although the tab is not open.
    release_update(&copy)?;
    visit(browser, server, &start)?;
    browser.run("raftworks.pause()")?;
    browser.wait("the update", HAS_ONLY_NEWER_CACHE)?;
    drop(own);
    visit(browser, server, &build)?;
    let headline = run_tests(browser, 1, "null.offline;")?["headline"].to_string();
    check(&headline, headline.contains("threw a TypeError on line 1"))?;
    let editor = "document.querySelector('[data-part=editor] > div')?.shadowRoot";
    browser.wait("the editor", &format!("return !!{editor}"))?;
    // Discard the errors for the test's error recorder and other uncached files.
    browser.take_console_errors().map(drop)
}

/// After an update has taken over, the open page would get the workers of the newer version.
fn outdated(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let copy = SiteCopy::new(server.folder(), &format!("outdated-{}", browser.kind()))?;
    let own = TestServer::start(&copy.0)?;
    visit(browser, server, &own.url("index.html"))?;
    wait_for_service_worker(browser)?;
    release_update(&copy)?;
    visit(browser, server, &own.url("index.html"))?;
    browser.run("raftworks.pause()")?;
    browser.wait("the update", HAS_ONLY_NEWER_CACHE)?;
    browser.click("[data-nav=build]")?;
    browser.wait("the newer version", IS_NEWER)?;
    wait_for_tab(browser)
}

fn embed(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    // A new server has a new origin, with no service worker or cache.
    let own = TestServer::start(server.folder())?;
    let url = own.url("embed.html?scenario=clean-election&autoplay=0");
    visit(browser, server, &url)?;
    let cached = "return Promise.all([navigator.serviceWorker.getRegistrations(), caches.keys()]).then(lists => lists.map(list => list.length))";
    check_eq(
        "service workers and caches",
        browser.run(cached)?,
        serde_json::json!([0, 0]),
    )?;
    // Even after the playground has installed its service worker, the embed must bypass it.
    visit(browser, server, &own.url("index.html"))?;
    wait_for_service_worker(browser)?;
    browser.run("return caches.keys().then(async names => { const cache = await caches.open(names[0]); await cache.put('style.css', new Response('body { display: none }', { headers: { 'Content-Type': 'text/css' } })); })")?;
    visit(browser, server, &url)?;
    let display = browser.run("return getComputedStyle(document.body).display")?;
    check_eq(
        "the body's display (from the uncached style sheet)",
        display,
        "block".into(),
    )
}
