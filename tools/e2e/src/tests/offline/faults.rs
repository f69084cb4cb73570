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
use crate::deployments::{DeploymentHost, version};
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
        check_load(browser, host, 3)?;
        wait_for_caches(browser, "v3")?;
        check_load_offline(browser, host, 3)
    })
}

pub(super) fn figures(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_copy(browser, server, |browser, host| {
        let article = host.url("/raftworks/raft-in-ten-minutes/");
        browser.navigate(&article)?;
        in_figure(browser, 0, || check_version(browser, 1))?;

        // A window that the page opens stays open while the test returns to the page.
        deploy(host, server, 2)?;
        browser.run("window.second = open(location.href)")?;
        browser.wait("the second tab", "return second.versions?.includes(2)")?;
        // This brings the first tab to the front again. A hidden one loads no figure.
        browser.open_window("about:blank", || Ok(()))?;
        stop_worker(browser)?;
        in_figure(browser, 6, || check_version(browser, 1))?;

        browser.run("second.close()")?;
        browser.load(&article)?;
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
    deploy(&host, server, 2)?;
    check_text(&choose_item(browser, "ready")?, "another version")?;
    host.fail(Disconnect, "");
    browser.click("[data-action=reload]")?;
    browser.wait("the reload", "return !versions.includes(1)")?;
    browser.wait_ready()?;

    // The labs' style sheet is the last one. Firefox reuses that of the earlier page, until the
    // page has replaced it.
    let is_current = "return getComputedStyle(document.body).getPropertyValue('--version') == 2";
    browser.wait("the labs' styles", is_current)?;
    check_version(browser, 2)?;

    visit(browser, &host.url("/raftworks/#tab=labs"))?;
    browser.wait("the labs' styles", is_current).map(drop)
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

    // A deployment during the download replaces some of the listed files.
    host.repair();
    let mut files = version(server.folder(), 1)?;
    let mut newer = version(server.folder(), 2)?;
    files.extend(newer.remove_entry(LATE_FILE));
    host.deploy(SITE, files);
    browser.click("[data-action=retry]")?;
    let names_file =
        format!("return document.querySelector('dialog').innerText.includes('{LATE_FILE}')");
    browser.wait("the mismatch", &names_file)?;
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

        // This tab gets no file of the saved version, nor of a later one.
        let fetch = format!("return fetch('{LATE_FILE}').then(() => 'loaded', () => 'failed')");
        check_eq("a missing file", browser.run(&fetch)?, json!("failed"))?;
        host.repair();
        deploy(host, server, 3)?;
        check_eq("a replaced file", browser.run(&fetch)?, json!("failed"))?;

        check_load_offline(browser, host, 1)?;
        check_load(browser, host, 3)?;
        wait_for_note(browser, "Ready")?;
        check_load_offline(browser, host, 3)
    })
}

pub(super) fn half_deployed(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_copy(browser, server, |browser, host| {
        let mut files = version(server.folder(), 2)?;
        files.extend(version(server.folder(), 1)?.remove_entry("raftworks-web.js"));
        host.deploy(SITE, files);
        check_load(browser, host, 1)?;
        wait_for_note(browser, "Outdated")?;

        deploy(host, server, 2)?;
        check_load(browser, host, 2)
    })
}

/// A host that rewrites pages, or that has no list anymore, still gets its new version shown.
pub(super) fn unusable_list(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_copy(browser, server, |browser, host| {
        let mut files = version(server.folder(), 2)?;
        files
            .entry("index.html".to_owned())
            .or_default()
            .extend(b"<!-- analytics -->");
        host.deploy(SITE, files);
        check_load(browser, host, 2)?;

        let mut files = version(server.folder(), 3)?;
        files.remove("offline.json");
        host.deploy(SITE, files);
        reload(browser)?;
        check_version(browser, 3)?;

        // Another program may have taken the port.
        host.deploy(SITE, [].into());
        reload(browser)?;
        check_version(browser, 1)
    })
}

pub(super) fn full_storage(browser: &Browser<'_>, server: &TestServer) -> TestResult {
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

    fill_storage(browser)?;
    check_load(browser, &host, 1)?;
    deploy(&host, server, 2)?;
    browser.open_window(&host.url(SITE), || {
        browser.wait_ready()?;
        check_text(&choose_item(browser, "outdated")?, "storage is full")?;
        stop_worker(browser)?;
        check_version(browser, 2)
    })?;
    check_version(browser, 1)?;
    check_load_offline(browser, &host, 1)?;

    free_storage(browser)?;
    check_load(browser, &host, 2)?;
    wait_for_note(browser, "Ready")?;
    check_load_offline(browser, &host, 2)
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
