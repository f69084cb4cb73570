//! Tests "Use offline": what the copy holds, and what it leaves alone. [`faults`] tests deployments
//! and failures.

mod faults;
mod steps;

use raftworks_stages::Stage;
use serde_json::json;

use self::steps::{
    SITE, Visitor, check_text, check_version, choose_item, close_dialog, deploy, in_figure,
    remove_copy, run_lab, save_copy, start_host, stored, visit, wait_for_editor, wait_for_note,
    wait_until_only,
};
use super::{BrowserTest, journey, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::build_tab::run_tests;
use crate::deployments::{DeploymentHost, read_build, version};
use crate::driver::BrowserKind;
use crate::http::NetworkFault;
use crate::server::TestServer;
use crate::session::INSECURE_HOST;

pub(super) const TESTS: &[BrowserTest] = &[
    journey(case("offline_copy_is_saved_used_and_removed", round_trip)),
    case("offline_everything_works_after_a_restart", after_a_restart),
    case("offline_starts_only_on_request", only_on_request),
    case("offline_embeds_on_other_pages_bypass_the_copy", embeds),
    case("offline_copies_on_one_host_are_separate", neighbors),
    case("offline_item_says_why_it_is_unavailable", unavailable),
    case("offline_tab_keeps_its_version", faults::open_tab),
    case("offline_figure_runs_one_version", faults::figures),
    case("offline_earlier_tabs_join_the_copy", faults::earlier_tabs),
    case("offline_first_download_fails", faults::first_download),
    case("offline_first_download_resumes", faults::closed_browser),
    case("offline_update_fails", faults::failed_update),
    case("offline_deployment_is_half_done", faults::half_deployed),
    case("offline_host_drops_the_list", faults::unusable_list),
    case("offline_host_rewrites_pages", faults::rewritten_pages),
    case("offline_host_moves", faults::moved_host),
    case("offline_empty_files_are_replaced", faults::empty_files),
    case("offline_storage_is_full", faults::full_storage),
    case("offline_network_hangs", faults::hanging_network),
];

const fn case(name: &'static str, run: fn(&Browser<'_>, &TestServer) -> TestResult) -> BrowserTest {
    BrowserTest {
        skip_in: &[(BrowserKind::Webkit, "the driver keeps no profile")],
        ..test(name, "blank/host.html", run)
    }
}

/// Starts a host that serves the build unchanged, with the list that the build has written.
fn host_build(server: &TestServer) -> TestResult<DeploymentHost> {
    let host = DeploymentHost::start()?;
    host.deploy(SITE, read_build(server.folder())?);
    Ok(host)
}

fn round_trip(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let host = host_build(server)?;
    let url = host.url(SITE);
    save_copy(browser, &url)?;
    drop(host);

    visit(browser, &format!("{url}index.html?from=slides#tab=explore"))?;
    wait_for_note(browser, "Ready")?;
    remove_copy(browser)?;
    wait_until_only(browser, "")
}

fn after_a_restart(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let visitor = Visitor::like(browser)?;
    let host = host_build(server)?;
    let url = host.url(SITE);
    save_copy(&visitor.start_browser()?, &url)?;
    drop(host);

    let browser = &visitor.start_browser()?;
    if browser.kind() == BrowserKind::Chromium {
        browser.cdp("Network.clearBrowserCache", &json!({}))?;
    }
    use_playground(browser, &url)?;
    read_pages(browser, &url)?;

    for path in ["book/", "book/playground.html", "api/", "no/such/page"] {
        browser.navigate(&format!("{url}{path}"))?;
        check_text(&browser.text("h1")?, "not saved for offline use")?;
    }
    browser.click("main a")?;
    browser.wait_ready()
}

fn use_playground(browser: &Browser<'_>, url: &str) -> TestResult {
    for (path, content) in [
        ("#tab=explore", ".player.explore .toolbar"),
        ("#tab=break-it", "[data-rule]"),
        ("#recording=noraft-0.4.0", "[data-verdict=violated]"),
        ("#recording=raft-io-0.5.0", "[data-verdict=violated]"),
        ("challenge/split-vote/", "[data-part=challenge]"),
        ("rule/one-vote/index.html", ".break-it"),
        ("learn/leader-election?from=slides", ".step-controls"),
    ] {
        visit(browser, &format!("{url}{path}"))?;
        browser.wait_for(content)?;
    }
    browser.press(&["?"])?;
    browser.wait_for("dialog[open] .legend")?;
    close_dialog(browser)?;
    run_lab(browser)?;

    visit(browser, &format!("{url}#tab=build"))?;
    wait_for_editor(browser)?;
    let result = run_tests(browser, 1, Stage::ALL[0].solution())?;
    check_eq("Build's tests", &result["kind"], &json!("pass"))
}

fn read_pages(browser: &Browser<'_>, url: &str) -> TestResult {
    browser.navigate(&format!("{url}raft-in-ten-minutes/"))?;
    in_figure(browser, 0, || Ok(()))?;
    in_figure(browser, 5, || Ok(()))?;

    browser.navigate(&format!("{url}learn"))?;
    browser.click(".search input")?;
    browser.type_text("two leaders")?;
    browser.click(".results a[href*='questions/two-leaders']")?;
    browser.wait_for("main.question")?;
    in_figure(browser, 0, || Ok(()))
}

fn only_on_request(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let visitor = Visitor::like(browser)?;
    let browser = &visitor.start_browser()?;
    let host = start_host(server)?;

    for path in ["/raftworks/raft-in-ten-minutes/", "/other.html"] {
        browser.navigate(&host.url(path))?;
        in_figure(browser, 0, || {
            let request = "dispatchEvent(new Event('raftworks:offline'))";
            browser.run(request).map(drop)
        })?;
    }
    visit(browser, &host.url(SITE))?;
    browser.click("[data-menu=more] summary")?;
    browser.wait_for_render()?;

    let mut requests = host.take_requests();
    requests.retain(|path| path.contains("offline"));
    check_eq("requests", requests, Vec::new())?;
    check_eq("stored", stored(browser)?, json!([]))
}

fn embeds(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let visitor = Visitor::like(browser)?;
    let browser = &visitor.start_browser()?;
    let host = start_host(server)?;
    save_copy(browser, &host.url(SITE))?;
    deploy(&host, server, 2)?;

    for path in ["/other.html", "/raftworks/book/other.html"] {
        browser.navigate(&host.url(path))?;
        in_figure(browser, 0, || check_version(browser, 2))?;
    }
    steps::wait_for_caches(browser, "v1")
}

fn neighbors(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let visitor = Visitor::like(browser)?;
    let browser = &visitor.start_browser()?;
    let host = DeploymentHost::start()?;
    let sites = [("/a/", 1), ("/a/below/", 2), ("/ab/", 3)];
    for (folder, number) in sites {
        host.deploy(folder, version(server.folder(), number)?);
    }

    // The copy of the folder above neither serves this site nor counts as its copy.
    save_copy(browser, &host.url("/a/"))?;
    browser.run("return caches.open('another-app').then(() => null)")?;
    let before = stored(browser)?;
    host.take_requests();
    visit(browser, &host.url("/a/below/"))?;
    check_version(browser, 2)?;
    let is_own = |path: &String| path.starts_with("/a/below/offline");
    check("no download", !host.take_requests().iter().any(is_own))?;
    check_eq("stored", stored(browser)?, before)?;

    for folder in ["/a/below/", "/ab/"] {
        save_copy(browser, &host.url(folder))?;
    }
    host.fail(NetworkFault::Disconnect, "");
    for (folder, number) in sites {
        visit(browser, &host.url(folder))?;
        check_version(browser, number)?;
        remove_copy(browser)?;
    }
    wait_until_only(browser, "another-app")
}

fn unavailable(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let mut visitor = Visitor::like(browser)?;
    let host = DeploymentHost::start()?;
    let mut files = read_build(server.folder())?;
    files.insert("another-worker.js".to_owned(), Vec::new());
    host.deploy(SITE, files);

    {
        let browser = &visitor.start_browser()?;
        visit(browser, &host.url(SITE).replace("127.0.0.1", INSECURE_HOST))?;
        check_text(&choose_item(browser, "unavailable")?, "HTTPS")?;

        visit(browser, &host.url(SITE))?;
        browser
            .run("return navigator.serviceWorker.register('another-worker.js').then(() => null)")?;
        check_text(
            &choose_item(browser, "unavailable")?,
            "another service worker",
        )?;

        let file = std::path::absolute(server.folder().join("index.html"));
        let file = file.map_err(|error| error.to_string())?;
        browser.navigate(&format!("file://{}", file.display()))?;
        check_text(&browser.text("#boot")?, "from a file")?;
    }

    visitor = Visitor::like(browser)?;
    visitor.profile.blocks_workers = true;
    let browser = &visitor.start_browser()?;
    visit(browser, &host.url(SITE))?;
    check_text(&choose_item(browser, "unavailable")?, "does not allow")
}
