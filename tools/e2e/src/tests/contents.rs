//! Tests the contents page, the questions and the search.

use serde_json::json;

use super::accessibility::{check_no_findings, texts};
use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check_eq};
use crate::server::{SUB_FOLDER, TestServer};

pub(super) const TESTS: &[BrowserTest] = &[
    test("contents_search_ranks_the_best_first", START, ranking),
    test("contents_and_playground_link_each_other", START, round_trip),
    test("contents_search_is_kept_for_back", START, back_to_search),
    test("contents_continue_the_course_at_its_step", START, resume),
    test(
        "explore_keeps_its_run_across_the_sites_pages",
        "index.html#v=2&text=servers+7",
        kept_run,
    ),
    test(
        "contents_search_leaves_enter_to_an_input_method",
        START,
        composition,
    ),
    test(
        "contents_pages_are_complete_as_html",
        START,
        without_scripts,
    ),
    test("contents_pages_keep_the_chosen_theme", START, theme),
    chromium_only(BrowserTest {
        device: DeviceProfile::PHONE,
        ..test("contents_pages_are_accessible", START, accessibility)
    }),
];

const START: &str = "index.html#tab=explore";

fn ranking(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let findings = browser.run(include_str!("../scripts/search.js"))?;
    check_no_findings(&texts(&findings))
}

fn round_trip(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    // The last step has the right number only if all earlier ones were counted.
    browser.navigate(&server.url(&format!("{SUB_FOLDER}learn/")))?;
    let find_last_step = r"
        return fetch(`../${document.documentElement.dataset.build}/learn/search.json`)
            .then((reply) => reply.json())
            .then((index) => index.steps.findLast(([url]) => url.includes('earlier-terms')));";
    let step = browser.run(find_last_step)?;
    let (url, text) = (&step[0], &step[1]);
    browser.run(&format!("location = '../' + {url}"))?;
    let is_shown = format!("return document.body?.innerText.includes({text})");
    browser.wait("the end of chapter 7", &is_shown)?;

    browser.click(".breadcrumb > a")?;
    let has_none =
        "return /Start the course.*11 chapters, one step/s.test(document.body?.innerText)";
    browser.wait("the contents without progress", has_none)?;

    browser.click(".search input")?;
    browser.type_text("odd")?;
    browser.press(&["Enter"])?;
    browser.wait("the answer", "return document.title.includes('odd')")?;
    let has_figure = r"
        const figure = document.querySelector('raft-playground');
        figure?.scrollIntoView();
        return figure?.state?.().then(Boolean);";
    browser.wait("its figure", has_figure)?;

    browser.click("header [href$=explore]")?;
    browser.wait_ready()?;

    browser.type_text("/lastApplied")?;
    let is_first = r"
        return (
            document.activeElement.value === 'lastApplied' &&
            document.querySelector('#found-0')?.innerText.includes('differ?')
        );";
    browser.wait("the answer to precede the rule", is_first)?;

    browser.press(&["Enter"])?;
    let is_open = "return document.title.includes('lastApplied')";
    browser.wait("the answer", is_open).map(drop)
}

fn back_to_search(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    browser.navigate(&server.url("questions/"))?;
    browser.click(".search input")?;
    browser.type_text("odd")?;
    browser.press(&["Enter"])?;
    browser.wait("the answer", "return document.title.includes('odd')")?;

    let has_results = r"
        return (
            document.querySelector('.search input')?.value === 'odd' &&
            !!document.querySelector('.results a')
        );";
    browser.run("history.back()")?;
    browser.wait("the search after Back", has_results)?;

    // The browser may have kept the whole page, but a reload keeps only its history entry.
    browser.run("window.isOld = true; location.reload()")?;
    browser.wait("the reload", "return !window.isOld")?;
    browser.wait("the search after it", has_results).map(drop)
}

fn resume(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let is_at_step_2 = "return document.querySelector('[data-part=step]')?.innerText[0] === '2'";
    browser.run("localStorage.setItem('raftworks-finished-consensus', '1')")?;
    browser.navigate(&server.url(&format!("{SUB_FOLDER}learn/")))?;
    browser.click("main a[href*=log-conflicts]")?;
    browser.click("[data-command=next-step]")?;
    let is_saved = "return localStorage['raftworks-step-log-conflicts'] === '2'";
    browser.wait("the second step", is_saved)?;

    // A chapter that the search finds is only looked up.
    browser.click(".breadcrumb > a")?;
    browser.click(".search input")?;
    browser.type_text("how is the leader chosen")?;
    browser.press(&["Enter"])?;
    browser.click("[data-command=next-step]")?;
    let is_read = "return localStorage['raftworks-step-leader-election'] === '2'";
    browser.wait("the second step of the result", is_read)?;

    browser.click(".breadcrumb > a")?;
    let progress = "return /Continue with chapter 5, step 2.*finished 1 of 11/s.test(document.body?.innerText)";
    browser.wait("the progress", progress)?;
    browser.click("#resume")?;
    browser.wait("the same step", is_at_step_2).map(drop)
}

fn kept_run(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.act('crash 6'); raftworks.act('crash 7')")?;
    let digest = browser.digest()?;

    browser.type_text("/odd number")?;
    let is_found = "return document.querySelector('#found-0')?.innerText.includes('odd')";
    browser.wait("the answer in the search", is_found)?;
    browser.click("#found-0")?;
    browser.wait("the answer", "return document.title.includes('odd')")?;
    browser.click("header [href$=explore]")?;
    browser.wait_ready()?;
    check_eq("the run after an answer", browser.digest()?, digest.clone())?;

    browser.click("[data-nav=learn]")?;
    browser.click(".first-steps [href='learn/']")?;
    browser.click("main a[href*=log-conflicts]")?;
    browser.wait_ready()?;
    browser.click("[data-nav=explore]")?;
    browser.wait_for(".explore")?;
    check_eq("the run after a chapter", browser.digest()?, digest)
}

fn composition(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    browser.navigate(&server.url("learn/"))?;
    let script = r"
        const field = document.querySelector('.search input');
        const press = (properties) =>
            field.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', ...properties }));
        window.opened = [];
        addEventListener('click', (event) => {
            event.preventDefault();
            opened.push(event.target.href);
        });

        field.value = 'odd';
        press({ isComposing: true });
        press({ keyCode: 229 });
        press({});";
    browser.run(script)?;
    browser.wait("a result to be opened", "return opened.length > 0")?;
    browser.wait_for_render()?;
    check_eq(
        "opened results",
        browser.run("return opened.length")?,
        json!(1),
    )
}

fn without_scripts(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let script = include_str!("../scripts/static_pages.js");
    let findings = browser.run_with(script, &json!([server.url(SUB_FOLDER)]))?;
    check_no_findings(&texts(&findings))
}

fn theme(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    browser.click("[data-menu=more] > summary")?;
    browser.click("[data-command='Switch theme']")?;
    let shown = "return document.documentElement.dataset.theme ?? 'system'";
    check_eq("the first press", browser.run(shown)?, json!("dark"))?;

    for (path, theme) in [
        ("learn/", "dark"),
        ("questions/figure-8/", "dark"),
        ("raft-in-ten-minutes/", "dark"),
        ("index.html", "dark"),
        ("embed.html?scenario=leader-crash", "system"),
    ] {
        browser.navigate(&server.url(path))?;
        check_eq(path, browser.run(shown)?, json!(theme))?;
    }
    Ok(())
}

fn accessibility(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for path in "learn/ questions/ questions/figure-8/ challenge/ rule/ 404.html".split(' ') {
        browser.navigate(&server.url(path))?;
        for theme in [None, Some("dark")] {
            let findings = browser.run_with(include_str!("../scripts/axe.js"), &json!([theme]))?;
            check_eq(path, findings, json!([]))?;
        }
    }
    Ok(())
}
