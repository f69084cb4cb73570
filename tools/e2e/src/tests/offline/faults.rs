//! Tests that the offline copy neither mixes versions nor holds on to an old one, whatever happens
//! to the host, the network or the storage.

use serde_json::json;

use super::steps::{
    SITE, Visitor, check_text, check_version, check_worker_version, choose_item, close_dialog,
    deploy, fill_storage, free_storage, in_figure, reload, run_lab, save_copy, start_host,
    stop_worker, visit, wait_for_caches, wait_for_editor, wait_for_note, wait_for_state,
    wait_until_only,
};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::deployments::{DeploymentHost, build_path, version};
use crate::http::NetworkFault::{Disconnect, Hang};
use crate::server::TestServer;

/// A file that is saved late, and that the playground does not need at the start.
const LATE_FILE: &str = "build-engine.js";

/// Runs `steps` in a browser that has saved version 1 and shows it.
fn with_copy(
    browser: &Browser<'_>,
    server: &TestServer,
    steps: impl FnOnce(&Browser<'_>, &DeploymentHost) -> TestResult,
) -> TestResult {
    let visitor = Visitor::like(browser)?;
    let browser = visitor.start_browser()?;
    let host = start_host(server)?;
    save_copy(&browser, &host.url(SITE))?;
    steps(&browser, &host)
}

/// Loads the playground, and checks its version.
fn check_load(browser: &Browser<'_>, host: &DeploymentHost, expected: u32) -> TestResult {
    visit(browser, &host.url(SITE))?;
    check_version(browser, expected)
}

fn check_load_offline(browser: &Browser<'_>, host: &DeploymentHost, expected: u32) -> TestResult {
    host.fail(Disconnect, "");
    check_load(browser, host, expected)?;
    host.repair();
    Ok(())
}

pub(super) fn open_tab(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_copy(browser, server, |browser, host| {
        check_load(browser, host, 1)?;
        check_worker_version(browser, 1)?;

        deploy(host, server, 2)?;
        browser.open_window(&host.url(SITE), || {
            wait_for_note(browser, "Ready")?;
            check_version(browser, 2)?;
            check_worker_version(browser, 2)
        })?;

        // The host no longer has the lazy modules of this tab.
        stop_worker(browser)?;
        check_worker_version(browser, 1)?;
        run_lab(browser)?;
        browser.click("[data-nav=build]")?;
        wait_for_editor(browser)?;
        check_version(browser, 1)?;

        // The host returns to the version that this tab has kept, and then moves on.
        deploy(host, server, 1)?;
        check_load(browser, host, 1)?;
        wait_for_note(browser, "Ready")?;
        check_load_offline(browser, host, 1)?;

        deploy(host, server, 3)?;
        reload(browser)?;
        check_version(browser, 3)?;
        wait_for_note(browser, "Ready")?;
        wait_for_caches(browser, "v1,v3")?;
        check_load_offline(browser, host, 3)
    })
}

pub(super) fn figures(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_copy(browser, server, |browser, host| {
        let article = host.url("/raftworks/raft-in-ten-minutes/");
        browser.navigate(&article)?;
        in_figure(browser, 0, || check_version(browser, 1))?;

        // Without a connection, a figure gets the saved player, whatever the HTTP cache has.
        deploy(host, server, 2)?;
        in_figure(browser, 3, || check_version(browser, 2))?;
        host.fail(Disconnect, "");
        stop_worker(browser)?;
        in_figure(browser, 6, || check_version(browser, 1))?;

        host.repair();
        browser.load(&article)?;
        check_version(browser, 2)?;
        in_figure(browser, 0, || check_version(browser, 2))
    })
}

/// Tabs that have loaded before the copy use it, but only if it has their version.
pub(super) fn earlier_tabs(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let visitor = Visitor::like(browser)?;
    let browser = &visitor.start_browser()?;
    let host = start_host(server)?;
    visit(browser, &host.url(SITE))?;
    browser.open_window(&host.url(SITE), || {
        browser.wait_ready()?;
        choose_item(browser, "ready").map(drop)
    })?;
    wait_for_note(browser, "Ready")?;
    deploy(&host, server, 2)?;
    run_lab(browser)?;
    check_version(browser, 1)?;

    let host = start_host(server)?;
    visit(browser, &host.url("/raftworks/#tab=labs"))?;
    // This host keeps the earlier build folder.
    let mut files = version(server.folder(), 1)?;
    files.extend(version(server.folder(), 2)?);
    host.deploy(SITE, files);
    check_text(&choose_item(browser, "ready")?, "another version")?;
    host.fail(Disconnect, "");
    browser.click("[data-action=reload]")?;
    browser.wait("the reload", "return !versions.includes(1)")?;
    browser.wait_ready()?;
    browser.wait_for("[data-part=gallery]")?;
    check_version(browser, 2)?;

    // Without that folder, the tab cannot load the dialog, and reloads.
    let host = start_host(server)?;
    visit(browser, &host.url(SITE))?;
    deploy(&host, server, 2)?;
    browser.run("dispatchEvent(new Event('raftworks:offline'))")?;
    browser
        .wait("the reload", "return window.versions?.includes(2)")
        .map(drop)
}

pub(super) fn first_download(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let visitor = Visitor::like(browser)?;
    let browser = &visitor.start_browser()?;
    let host = start_host(server)?;
    visit(browser, &host.url(SITE))?;

    host.fail(Disconnect, LATE_FILE);
    check_text(&choose_item(browser, "failed")?, "interrupted")?;
    wait_until_only(browser, "")?;

    host.fail(Hang, LATE_FILE);
    browser.click("[data-action=retry]")?;
    wait_for_progress(browser)?;
    browser.click("[data-action=cancel]")?;
    wait_for_state(browser, "none")?;
    wait_until_only(browser, "")?;

    browser.click("[data-action=save]")?;
    wait_for_progress(browser)?;
    check_text(&wait_for_state(browser, "failed")?, "interrupted")?;

    // A deployment during the download removes some of the listed files.
    host.repair();
    let mut files = version(server.folder(), 1)?;
    files.remove(&build_path(1, LATE_FILE));
    host.deploy(SITE, files);
    browser.click("[data-action=retry]")?;
    let names_file =
        format!("return document.querySelector('dialog').innerText.includes('{LATE_FILE}')");
    browser.wait("the missing file", &names_file)?;
    wait_until_only(browser, "")?;

    deploy(&host, server, 1)?;
    browser.click("[data-action=retry]")?;
    wait_for_state(browser, "ready")?;
    check_load_offline(browser, &host, 1)
}

fn wait_for_progress(browser: &Browser<'_>) -> TestResult {
    let script = "const { value } = document.querySelector('dialog progress:not([hidden])'); \
        return value > 0.5 && value < 1";
    browser.wait("progress", script).map(drop)
}

pub(super) fn closed_browser(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let visitor = Visitor::like(browser)?;
    let host = start_host(server)?;
    {
        let browser = &visitor.start_browser()?;
        visit(browser, &host.url(SITE))?;
        host.fail(Hang, LATE_FILE);
        choose_item(browser, "saving")?;
        wait_for_progress(browser)?;
    }

    // Half a copy is never used.
    let browser = &visitor.start_browser()?;
    host.fail(Disconnect, "");
    browser.navigate(&host.url("/raftworks/?new"))?;
    check_text(&browser.text("main")?, "did not finish")?;

    host.repair();
    host.take_requests();
    visit(browser, &host.url(SITE))?;
    wait_for_note(browser, "Ready")?;
    let is_repeated = |path: &String| path.contains("/rule/");
    check(
        "saved files stay",
        !host.take_requests().iter().any(is_repeated),
    )?;
    check_load_offline(browser, &host, 1)
}

pub(super) fn failed_update(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_copy(browser, server, |browser, host| {
        deploy(host, server, 2)?;
        host.fail(Disconnect, LATE_FILE);
        check_load(browser, host, 2)?;
        wait_for_note(browser, "Outdated")?;

        // The worker forgets the failure, but the storage still tells.
        stop_worker(browser)?;
        check_text(&choose_item(browser, "outdated")?, "interrupted")?;
        host.fail(Disconnect, "");
        stop_worker(browser)?;
        check_load(browser, host, 1)?;
        wait_for_note(browser, "Outdated")?;

        host.repair();
        deploy(host, server, 3)?;
        check_load(browser, host, 3)?;
        wait_for_note(browser, "Ready")?;
        check_load_offline(browser, host, 3)
    })
}

pub(super) fn half_deployed(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_copy(browser, server, |browser, host| {
        let mut files = version(server.folder(), 2)?;
        files.remove(&build_path(2, "raftworks-web.js"));
        host.deploy(SITE, files);
        check_load(browser, host, 1)?;
        wait_for_note(browser, "Outdated")?;

        deploy(host, server, 2)?;
        check_load(browser, host, 2)
    })
}

/// A host that rewrites scripts, or that has no list anymore, still gets its new version shown.
pub(super) fn unusable_list(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_copy(browser, server, |browser, host| {
        let mut files = version(server.folder(), 2)?;
        files
            .entry(build_path(2, "boot.js"))
            .or_default()
            .extend(b"// minified");
        host.deploy(SITE, files);
        check_load(browser, host, 2)?;
        check_text(&choose_item(browser, "outdated")?, "boot.js differs")?;

        let mut files = version(server.folder(), 3)?;
        files.remove("offline.json");
        host.deploy(SITE, files);
        reload(browser)?;
        check_version(browser, 3)?;
        wait_for_note(browser, "Outdated")?;

        // Another program may have taken the port.
        host.deploy(SITE, [].into());
        reload(browser)?;
        check_version(browser, 1)
    })
}

/// Netlify removes `.html` from links, and Cloudflare adds a script.
pub(super) fn rewritten_pages(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_copy(browser, server, |browser, host| {
        let mut files = version(server.folder(), 2)?;
        for page in files
            .values_mut()
            .filter(|file| file.starts_with(b"<!doctype"))
        {
            let html = String::from_utf8_lossy(page).replace(".html\"", "\"");
            *page = (html + "<!-- analytics -->").into();
        }
        host.deploy(SITE, files);
        check_load(browser, host, 2)?;
        wait_for_note(browser, "Ready")?;
        check_load_offline(browser, host, 2)?;

        // A page of another build is still refused.
        let mut files = version(server.folder(), 3)?;
        files.extend(version(server.folder(), 2)?.remove_entry("learn/index.html"));
        host.deploy(SITE, files);
        check_load(browser, host, 3)?;
        check_text(&choose_item(browser, "outdated")?, "learn/index.html")
    })
}

/// The new host sends no CORS headers.
pub(super) fn moved_host(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_copy(browser, server, |browser, host| {
        let new_host = DeploymentHost::start()?;
        deploy(&new_host, server, 2)?;
        host.move_to(&new_host);
        check_load(browser, host, 2)?;
        check_eq(
            "the URL",
            browser.run("return origin")?,
            json!(new_host.url("")),
        )
    })
}

/// An earlier download has left files that Firefox stored empty.
pub(super) fn empty_files(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_copy(browser, server, |browser, host| {
        let script = r"
            const folder = new URL('.', location);
            return caches.open(`raftworks-offline ${folder} version v2`).then((cache) =>
                Promise.all(arguments[0].map((path) => cache.put(folder + path, new Response()))));";
        let paths = [
            "index.html",
            "offline.json",
            &build_path(2, "boot.js"),
            &build_path(2, LATE_FILE),
        ];
        browser.run_with(script, &json!([paths]))?;

        deploy(host, server, 2)?;
        check_load(browser, host, 2)?;
        wait_for_note(browser, "Ready")?;
        host.fail(Disconnect, "");
        check_load(browser, host, 2)?;
        let size = format!(
            "return fetch('{}').then((file) => file.blob()).then(({{ size }}) => size > 0)",
            build_path(2, LATE_FILE)
        );
        check_eq(
            "the late file has content",
            browser.run(&size)?,
            json!(true),
        )
    })
}

pub(super) fn full_storage(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    // Each part has its own profile. Once its storage has been full to the last byte, Firefox can
    // lose later writes, even after space is freed.
    full_before_the_download(browser, server)?;
    with_copy(browser, server, |browser, host| {
        fill_storage(browser)?;
        check_load(browser, host, 1)?;
        deploy(host, server, 2)?;
        browser.open_window(&host.url(SITE), || {
            browser.wait_ready()?;
            check_text(&choose_item(browser, "outdated")?, "storage is full")?;
            stop_worker(browser)?;
            check_version(browser, 2)
        })?;
        check_version(browser, 1)?;
        check_load_offline(browser, host, 1)?;

        free_storage(browser)?;
        check_load(browser, host, 2)?;
        wait_for_note(browser, "Ready")?;
        check_load_offline(browser, host, 2)
    })
}

fn full_before_the_download(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let visitor = Visitor::like(browser)?;
    let browser = &visitor.start_browser()?;
    let host = start_host(server)?;

    visit(browser, &host.url(SITE))?;
    fill_storage(browser)?;
    check_text(&choose_item(browser, "failed")?, "storage is full")?;
    wait_until_only(browser, "ballast")?;

    free_storage(browser)?;
    browser.click("[data-action=retry]")?;
    wait_for_state(browser, "ready")?;
    close_dialog(browser)?;
    check_load_offline(browser, &host, 1)
}

pub(super) fn hanging_network(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_copy(browser, server, |browser, host| {
        // The list arrives, but the new version cannot start.
        deploy(host, server, 2)?;
        host.fail(Hang, "raftworks-web_bg.wasm");
        check_load(browser, host, 1)?;

        host.fail(Hang, "");
        check_load(browser, host, 1)?;
        run_lab(browser)?;
        browser.click("[data-nav=build]")?;
        wait_for_editor(browser)?;

        browser.navigate(&host.url("/raftworks/book/"))?;
        check_text(&browser.text("h1")?, "not saved for offline use")?;

        host.repair();
        browser.navigate(&host.url(SITE))?;
        browser.wait_ready()?;
        check_version(browser, 2)
    })
}
