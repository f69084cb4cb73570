//! Tests the service worker: the playground runs offline after the first visit, updates on the next
//! visit, and does not cache embeds.

use std::path::{Path, PathBuf};

use super::{Test, test};
use crate::browser::{Browser, Step, check, equal};
use crate::server::Server;

pub(super) const TESTS: &[Test] = &[
    test("the_playground_works_offline", "index.html", offline),
    test(
        "an_update_takes_effect_on_the_next_visit",
        "index.html",
        update,
    ),
    test("an_embed_bypasses_the_service_worker", "index.html", embed),
];

/// A temporary, writable copy of the built playground, removed on drop.
struct Copy(PathBuf);

impl Copy {
    fn of(folder: &Path, name: &str) -> Step<Copy> {
        let unique = format!("raftworks-{name}-{}", std::process::id());
        let copy = Copy(std::env::temp_dir().join(unique));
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

    /// Replaces the first occurrence of `old` in a file, and fails if there is none.
    fn replace(&self, file: &str, old: &str, new: &str) -> Step {
        let file = self.0.join(file);
        let text = std::fs::read_to_string(&file).map_err(|error| error.to_string())?;
        check(old, text.contains(old))?;
        let written = std::fs::write(file, text.replacen(old, new, 1));
        written.map_err(|error| error.to_string().into())
    }
}

impl Drop for Copy {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

/// Loads a URL from a blank page. WebKit's driver may return before the previous page has unloaded,
/// which could then be mistaken for the new one.
fn visit(browser: &Browser<'_>, address: &str) -> Step {
    browser.go("about:blank")?;
    browser.wait("a blank page", "return typeof raftworks === 'undefined'")?;
    browser.go(address)?;
    browser.wait_ready()
}

/// Waits until the service worker is active. Pauses playback first, because Chromium checks for
/// updates only when idle.
fn wait_kept(browser: &Browser<'_>) -> Step {
    browser.run("raftworks.pause()")?;
    browser
        .wait(
            "the service worker to activate",
            "return navigator.serviceWorker.getRegistration().then(r => r?.active?.state === 'activated' && !r.waiting && !r.installing)",
        )
        .map(drop)
}

fn offline(browser: &Browser<'_>, server: &Server) -> Step {
    let own = Server::start(server.folder())?;
    let page = own.url("index.html");
    visit(browser, &page)?;
    wait_kept(browser)?;
    drop(own);
    for address in [page.clone(), page.replace("index.html", "")] {
        visit(browser, &address)?;
        browser.run("raftworks.pause(); raftworks.seekTime(700000)")?;
        equal(
            "the simulation advances",
            browser.run("return raftworks.state().event > 50")?,
            true.into(),
        )?;
        let coloured =
            "return getComputedStyle(document.querySelector('.page')).display === 'grid'";
        equal(
            "the style sheet is applied",
            browser.run(coloured)?,
            true.into(),
        )?;
    }
    // The lazy module is cached too, but not the book.
    browser.press(&["?"])?;
    browser.wait("the help", "return document.querySelector('dialog')?.open")?;
    let book = browser.run("return fetch('book/index.html').then(() => true, () => false)")?;
    equal("the book is available", book, false.into())?;
    // Discard the errors for the test's error recorder and other uncached files.
    browser.errors().map(drop)
}

fn update(browser: &Browser<'_>, server: &Server) -> Step {
    let copy = Copy::of(server.folder(), &format!("update-{}", browser.kind()))?;
    let own = Server::start(&copy.0)?;
    visit(browser, &own.url("index.html"))?;
    wait_kept(browser)?;
    let caches =
        "return caches.keys().then(names => names.filter(name => name.startsWith('raftworks ')))";
    let first = browser.run(caches)?;
    equal("caches", first.as_array().map(Vec::len), Some(1))?;
    copy.replace(
        "index.html",
        "<div id=\"app\"",
        "<div data-newer id=\"app\"",
    )?;
    copy.replace(
        "offline.js",
        "const VERSION = \"",
        "const VERSION = \"newer",
    )?;
    // This visit still gets the cached version, and downloads the new one.
    visit(browser, &own.url("index.html"))?;
    browser.run("raftworks.pause()")?;
    let is_newer = "return 'newer' in document.getElementById('app').dataset";
    equal(
        "the update is active on the first visit",
        browser.run(is_newer)?,
        false.into(),
    )?;
    let newer = "return caches.keys().then(names => names.length === 1 && names[0].startsWith('raftworks newer'))";
    browser.wait("the new cache to replace the old one", newer)?;
    visit(browser, &own.url("index.html"))?;
    equal(
        "the update is active on the next visit",
        browser.run(is_newer)?,
        true.into(),
    )?;
    equal(
        "caches",
        browser.run(caches)?.as_array().map(Vec::len),
        Some(1),
    )
}

fn embed(browser: &Browser<'_>, server: &Server) -> Step {
    // A new server has a new origin, with no service worker or cache.
    let own = Server::start(server.folder())?;
    let address = own.url("embed.html?scenario=clean-election&autoplay=0");
    visit(browser, &address)?;
    let kept = "return Promise.all([navigator.serviceWorker.getRegistrations(), caches.keys()]).then(lists => lists.map(list => list.length))";
    equal(
        "service workers and caches",
        browser.run(kept)?,
        serde_json::json!([0, 0]),
    )?;
    // Even after the playground has installed its service worker, the embed must bypass it.
    visit(browser, &own.url("index.html"))?;
    wait_kept(browser)?;
    browser.run("return caches.keys().then(async names => { const cache = await caches.open(names[0]); await cache.put('style.css', new Response('body { display: none }', { headers: { 'Content-Type': 'text/css' } })); })")?;
    visit(browser, &address)?;
    let display = browser.run("return getComputedStyle(document.body).display")?;
    equal(
        "the body's display (from the uncached style sheet)",
        display,
        "block".into(),
    )
}
