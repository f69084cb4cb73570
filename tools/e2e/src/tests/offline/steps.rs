//! The steps that the tests of offline use share.

use std::time::Duration;

use serde_json::{Value, json};

use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::deployments::{DeploymentHost, version};
use crate::driver::{BrowserKind, WebDriver};
use crate::server::TestServer;
use crate::session::BrowserProfile;

/// The site's folder on a [`DeploymentHost`].
pub(super) const SITE: &str = "/raftworks/";

/// Timeout for a wait that includes saving a whole version.
const SAVE_TIMEOUT: Duration = Duration::from_secs(120);

/// A browser with a profile of its own, so that no worker stays behind for other tests.
pub(super) struct Visitor {
    driver: WebDriver,
    pub(super) profile: BrowserProfile,
}

impl Visitor {
    pub(super) fn like(browser: &Browser<'_>) -> TestResult<Visitor> {
        Ok(Visitor {
            driver: WebDriver::start(browser.kind())?,
            profile: BrowserProfile::new()?,
        })
    }

    pub(super) fn start_browser(&self) -> TestResult<Browser<'_>> {
        Browser::open_with(&self.driver, DeviceProfile::DESKTOP, Some(&self.profile))
    }
}

/// Starts a host with version 1 in [`SITE`].
pub(super) fn start_host(server: &TestServer) -> TestResult<DeploymentHost> {
    let host = DeploymentHost::start()?;
    deploy(&host, server, 1)?;
    Ok(host)
}

pub(super) fn deploy(host: &DeploymentHost, server: &TestServer, number: u32) -> TestResult {
    host.deploy(SITE, version(server.folder(), number)?);
    Ok(())
}

/// Loads the playground as a new page.
pub(super) fn visit(browser: &Browser<'_>, url: &str) -> TestResult {
    browser.navigate("about:blank")?;
    browser.navigate(url)?;
    browser.wait_ready()
}

/// Reloads the page as a user does. The reload of Firefox's driver bypasses service workers.
pub(super) fn reload(browser: &Browser<'_>) -> TestResult {
    browser.run("window.isOld = true; setTimeout(() => location.reload())")?;
    browser.wait("the reload", "return !window.isOld")?;
    browser.wait_ready()
}

/// Chooses the menu item, and waits until its dialog is in `state`. Returns the dialog's text.
pub(super) fn choose_item(browser: &Browser<'_>, state: &str) -> TestResult<String> {
    browser.click("[data-menu=more] summary")?;
    browser.click("[data-command='Use offline']")?;
    wait_for_state(browser, state)
}

pub(super) fn wait_for_state(browser: &Browser<'_>, state: &str) -> TestResult<String> {
    let script = format!("return !!document.querySelector('dialog[open][data-state={state}]')");
    let outcome = browser.wait_up_to(SAVE_TIMEOUT, state, &script);
    let text = browser.text("dialog[open]")?;
    outcome.map_err(|error| error.context(&text))?;
    Ok(text)
}

pub(super) fn close_dialog(browser: &Browser<'_>) -> TestResult {
    browser.press(&["Escape"])?;
    let is_closed = "return !document.querySelector('dialog[open]')";
    browser.wait("the dialog to close", is_closed).map(drop)
}

/// Opens the playground at `url`, and saves it.
pub(super) fn save_copy(browser: &Browser<'_>, url: &str) -> TestResult {
    visit(browser, url)?;
    choose_item(browser, "ready")?;
    close_dialog(browser)
}

pub(super) fn remove_copy(browser: &Browser<'_>) -> TestResult {
    choose_item(browser, "ready")?;
    browser.click("[data-action=remove]")?;
    wait_for_state(browser, "none")?;
    close_dialog(browser)
}

/// Waits until the menu item has this note.
pub(super) fn wait_for_note(browser: &Browser<'_>, note: &str) -> TestResult {
    let script = format!(
        r#"const item = document.querySelector("[data-command='Use offline']");
        return getComputedStyle(item, '::after').content === '"{note}"';"#
    );
    if let Err(error) = browser.wait_up_to(SAVE_TIMEOUT, note, &script) {
        let shown = "return document.documentElement.style.getPropertyValue('--offline-note')";
        return Err(error.context(format!("{} with {}", browser.run(shown)?, stored(browser)?)));
    }
    Ok(())
}

pub(super) fn check_text(text: &str, expected: &str) -> TestResult {
    check(
        &format!("{expected:?} in {text:?}"),
        text.contains(expected),
    )
}

/// Script for the names of the origin's caches and the scopes of its workers.
const STORED: &str = r"
    Promise.all([caches.keys(), navigator.serviceWorker.getRegistrations()]).then(
        ([names, workers]) => [...names, ...workers.map(({ scope }) => scope)],
    )";

pub(super) fn stored(browser: &Browser<'_>) -> TestResult<Value> {
    browser.run(&format!("return ({STORED})"))
}

/// Waits until the origin has no worker, and only these caches.
pub(super) fn wait_until_only(browser: &Browser<'_>, caches: &str) -> TestResult {
    // A worker's removal is queued behind the check for a newer one. Chromium gives that check its
    // lowest priority, whose tasks it may defer for the first three minutes after its start.
    const TIMEOUT: Duration = Duration::from_secs(200);

    let script = format!("return ({STORED}).then((names) => names.join() === '{caches}')");
    let outcome = browser.wait_up_to(TIMEOUT, "the removal", &script);
    let left = stored(browser)?;
    outcome.map(drop).map_err(|error| error.context(left))
}

/// Waits until exactly these versions have a cache.
pub(super) fn wait_for_caches(browser: &Browser<'_>, expected: &str) -> TestResult {
    let script = format!(
        r"return caches.keys().then((names) =>
            names.flatMap((name) => name.split(' version ').slice(1)).sort().join() === '{expected}');"
    );
    browser.wait(expected, &script).map(drop)
}

/// Checks that the page, its scripts and its styles are of one version, and so is a file that it
/// loads now.
pub(super) fn check_version(browser: &Browser<'_>, expected: u32) -> TestResult {
    let versions = browser.run(
        r"
        const root = document.documentElement;
        const style = getComputedStyle(root).getPropertyValue('--version');
        const file = new URL('version.txt', document.querySelector('[rel=stylesheet]').href);
        return fetch(file)
            .then((response) => response.text())
            .then((late) => [...new Set([root.dataset.version, style, ...versions, late].map(Number))]);",
    )?;
    check_eq("the versions in the page", versions, json!([expected]))
}

/// Checks the version that a Web Worker of the page gets. The first call starts that worker.
pub(super) fn check_worker_version(browser: &Browser<'_>, expected: u32) -> TestResult {
    let version = browser.run(
        r"
        window.probe ??= new Worker(`${document.documentElement.dataset.build}/probe.js`);
        probe.postMessage(null);
        return new Promise((resolve) => (probe.onmessage = ({ data }) => resolve(data)));",
    )?;
    check_eq("the version in a worker", version, json!(expected))
}

/// Runs `steps` in the frame of a figure, once its player has started.
pub(super) fn in_figure(
    browser: &Browser<'_>,
    index: usize,
    steps: impl FnOnce() -> TestResult,
) -> TestResult {
    browser.run(&format!(
        r"
        document.getElementById('tested')?.removeAttribute('id');
        const figure = document.querySelectorAll('raft-playground')[{index}];
        figure.id = 'tested';
        figure.scrollIntoView();"
    ))?;
    browser.switch_to_player_frame("#tested")?;
    browser.wait_ready()?;
    steps()?;
    browser.switch_to_frame(None)
}

/// Opens a lab that computes in Web Workers, and waits for its result.
pub(super) fn run_lab(browser: &Browser<'_>) -> TestResult {
    // A lab would also compute without its workers.
    browser.run(
        r"
        window.Worker = class extends Worker {
            constructor(...all) {
                super(...all);
                this.addEventListener('message', ({ data }) => (window.hasWorked ||= !!data));
            }
        };",
    )?;
    browser.click("[data-nav=labs]")?;
    browser.click("[data-lab=failover]")?;
    let has_result = "return window.hasWorked && !!document.querySelector('.lab-result')";
    browser.wait("the lab's workers", has_result).map(drop)
}

/// Waits for the Build tab's editor, which is a download of its own.
pub(super) fn wait_for_editor(browser: &Browser<'_>) -> TestResult {
    let script = "return !!document.querySelector('[data-part=editor] > div')?.shadowRoot?.querySelector('.cm-content')";
    browser.wait("the editor", script).map(drop)
}

/// Stops the service worker, as browsers do when it is idle. Firefox's profile does so by itself.
pub(super) fn stop_worker(browser: &Browser<'_>) -> TestResult {
    if browser.kind() == BrowserKind::Chromium {
        browser.cdp("ServiceWorker.enable", &json!({}))?;
        browser.cdp("ServiceWorker.stopAllWorkers", &json!({}))?;
    }
    Ok(())
}

/// Fills the origin's storage with the cache `ballast`, up to the last bytes.
pub(super) fn fill_storage(browser: &Browser<'_>) -> TestResult {
    if browser.kind() == BrowserKind::Chromium {
        let quota = json!({ "origin": browser.run("return origin")?, "quotaSize": 20_000_000 });
        browser.cdp("Storage.overrideQuotaForOrigin", &quota)?;
    }

    let script = r"
        const noise = (bytes) => Uint8Array.from({ length: bytes }, () => Math.random() * 256);
        return (async () => {
            const cache = await caches.open('ballast');
            let count = 0;
            for (const bytes of [1e6, 3e4, 1e3, 0]) {
                try {
                    for (let n = 0; n < 60; n++) await cache.put(`/${count++}`, new Response(noise(bytes)));
                    // Small entries may fit into space that the browser has reserved already.
                    if (bytes === 1e6) return false;
                } catch {}
            }
            return true;
        })();";
    check_eq("the storage is full", browser.run(script)?, json!(true))
}

/// Empties the ballast. Deleting its cache would free nothing until the garbage is collected.
pub(super) fn free_storage(browser: &Browser<'_>) -> TestResult {
    let script = r"
        return (async () => {
            const cache = await caches.open('ballast');
            for (const key of await cache.keys()) await cache.delete(key);
        })();";
    browser.run(script).map(drop)
}
