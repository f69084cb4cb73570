//! Tests that open and cached pages run one build after a deployment, without an offline copy. The
//! host lets browsers cache every file for ten minutes.

use raftworks_stages::Stage;
use serde_json::json;

use super::{BrowserTest, element, journey, test};
use crate::browser::{Browser, TestResult, check_eq};
use crate::build_tab::{run_tests, wait_for_tab};
use crate::server::TestServer;
use crate::site_copy::{NEWER_BUILD, SiteCopy, build_folder};

const BLANK: &str = "blank/host.html";

pub(super) const TESTS: &[BrowserTest] = &[
    journey(test("a_reload_runs_only_the_new_build", BLANK, reload)),
    test("a_cached_page_of_a_gone_build_reloads_once", BLANK, pages),
    test("a_cached_player_of_a_gone_build_restarts", BLANK, players),
    test("an_embed_restarts_after_a_deployment", BLANK, open_embed),
    test("an_outdated_page_reloads_for_a_missing_module", BLANK, labs),
    test("an_outdated_page_reloads_for_the_build_tab", BLANK, build),
];

/// Runs `steps` on a copy of the site with a host of its own.
fn with_host(
    browser: &Browser<'_>,
    server: &TestServer,
    name: &str,
    steps: impl FnOnce(&SiteCopy, &TestServer) -> TestResult,
) -> TestResult {
    let copy = SiteCopy::new(server.folder(), &format!("{name}-{}", browser.kind()))?;
    let host = TestServer::start_cacheable(copy.folder())?;
    steps(&copy, &host)?;

    // The page must not outlive its server. The console has errors for the missing files.
    browser.navigate("about:blank")?;
    browser.take_console_errors().map(drop)
}

fn wait_for_newer_build(browser: &Browser<'_>) -> TestResult {
    let is_newer = format!("return document.documentElement?.dataset.build === '{NEWER_BUILD}'");
    browser.wait("the newer build", &is_newer)?;
    browser.wait_ready()
}

fn count_requests(host: &TestServer, path: &str) -> usize {
    let requests = host.take_requests();
    requests.iter().filter(|request| *request == path).count()
}

/// WebKit keeps preloaded files in memory, whatever their headers say.
fn reload(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_host(browser, server, "reload", |copy, host| {
        browser.load(&host.url("index.html"))?;
        browser.wait_ready()?;

        copy.deploy_newer_build()?;
        host.take_requests();
        browser.run("setTimeout(() => location.reload())")?;
        wait_for_newer_build(browser)?;

        let requests = host.take_requests();
        for file in ["raftworks-web.js", "raftworks-web_bg.wasm", "style.css"] {
            let mut sent = requests.iter().filter(|path| path.ends_with(file));
            check_eq(file, sent.next(), Some(&format!("/{NEWER_BUILD}/{file}")))?;
        }
        Ok(())
    })
}

fn pages(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for (page, query) in [("/index.html", ""), ("/embed.html", "?scenario=figure-7")] {
        with_host(browser, server, "cached-page", |copy, host| {
            // This visit caches the page without its files. The host has no other page to offer.
            copy.replace_build_folder()?;
            browser.navigate(&host.url(&[page, query].concat()))?;
            let has_checked =
                "return performance.getEntriesByName(location.href, 'resource').length";
            browser.wait("the check", has_checked)?;
            let load = browser.run("return performance.getEntriesByType('navigation')[0].type")?;
            check_eq("the load of a broken page", load, json!("navigate"))?;

            browser.navigate("about:blank")?;
            copy.replace_pages()?;
            host.take_requests();
            browser.navigate(&host.url(&[page, query].concat()))?;
            wait_for_newer_build(browser)?;
            let load = browser.run("return performance.getEntriesByType('navigation')[0].type")?;
            check_eq("the load of a cached page", load, json!("reload"))?;
            check_eq("the check and one reload", count_requests(host, page), 2)
        })?;
    }
    Ok(())
}

fn players(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for is_foreign in [false, true] {
        with_host(browser, server, "cached-player", |copy, host| {
            let folder = if is_foreign {
                host.other_origin_url("")
            } else {
                host.url("")
            };
            browser.load(&host.url(BLANK))?;
            let body = format!("await (await fetch('{folder}embed.html')).text()");
            element::script(browser, &body)?;

            copy.deploy_newer_build()?;
            let body = format!(
                r#"
                await import("/raft-playground.js");
                const [player] = mount(
                    "<raft-playground scenario=leader-crash player={folder}></raft-playground>",
                );
                await until(() => player.events.includes("ready"));"#
            );
            element::script(browser, &body)?;
            let module = format!("/{NEWER_BUILD}/raftworks-web_bg.wasm");
            check_eq("the new module", count_requests(host, &module), 1)
        })?;
    }
    Ok(())
}

/// A running player still waits for the module of its diagram when the host deploys.
fn open_embed(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    const MODULE: &str = "split_sequence.wasm";

    with_host(browser, server, "deployment", |copy, host| {
        copy.remove(MODULE)?;
        browser.load(&host.url(BLANK))?;
        let body = r#"
            await import("/raft-playground.js");
            await mount(
                "<raft-playground scenario=leader-crash start=1s views=sequence></raft-playground>",
            )[0].state();"#;
        element::script(browser, body)?;

        copy.replace_build_folder()?;
        let module = server
            .folder()
            .join(build_folder(server.folder())?)
            .join(MODULE);
        std::fs::copy(module, copy.folder().join(NEWER_BUILD).join(MODULE))
            .map_err(|error| error.to_string())?;
        copy.replace_pages()?;
        let body = r#"
            const [player] = players();
            await until(() => alertOf(player).textContent.includes("has been updated"));
            await until(() =>
                frameOf(player)?.contentDocument?.querySelector("[data-part=diagram] canvas"),
            );
            same("the restarts", player.events.filter((event) => event === "error").length, 1);"#;
        element::script(browser, body).map(drop)
    })
}

fn labs(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_host(browser, server, "module", |copy, host| {
        browser.load(&host.url("index.html"))?;
        browser.wait_ready()?;

        copy.deploy_newer_build()?;
        browser.click("[data-nav=labs]")?;
        wait_for_newer_build(browser)?;
        browser.wait_for("[data-part=gallery]")
    })
}

/// The tab has loaded before the deployment, but its workers and their engine have not.
fn build(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    with_host(browser, server, "workers", |copy, host| {
        browser.load(&host.url("index.html#tab=build"))?;
        wait_for_tab(browser)?;

        copy.deploy_newer_build()?;
        browser.click("[data-command=run-tests]")?;
        wait_for_newer_build(browser)?;
        wait_for_tab(browser)?;
        let result = run_tests(browser, 1, Stage::ALL[0].solution())?;
        check_eq("Build's tests", &result["kind"], &json!("pass"))
    })
}
