//! Tests what must be in view on the phones with the least height. `visibility.rs` checks that
//! nothing is covered there.

use serde_json::json;

use super::accessibility::{check_no_findings, texts};
use super::loading::block;
use super::visibility::findings;
use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, DeviceProfile, TestResult};
use crate::server::TestServer;
use crate::ui_states::perform;

const fn phone_test(
    name: &'static str,
    path: &'static str,
    run: fn(&Browser<'_>, &TestServer) -> TestResult,
) -> BrowserTest {
    chromium_only(BrowserTest {
        device: DeviceProfile::SHORT_PHONE,
        ..test(name, path, run)
    })
}

pub(super) const TESTS: &[BrowserTest] = &[
    phone_test(
        "the_first_screen_of_short_phones_is_whole_and_stays_in_place",
        "index.html",
        first_screen,
    ),
    phone_test(
        "short_phones_show_the_title_of_a_run",
        "index.html#tab=explore",
        title,
    ),
    phone_test(
        "short_phones_show_the_steps_of_a_failure_in_build",
        "index.html",
        build_failure,
    ),
    phone_test(
        "wide_phones_show_every_choice",
        "learn/leader-election/",
        choices,
    ),
    phone_test(
        "short_phones_show_the_result_of_a_tapped_attack",
        "index.html",
        attack_result,
    ),
];

const SCREENS: [DeviceProfile; 9] = [
    DeviceProfile::SHORT_PHONE,
    DeviceProfile::phone(375, 553),
    DeviceProfile::phone(360, 520),
    DeviceProfile::phone(320, 568),
    DeviceProfile::phone(320, 454),
    DeviceProfile::phone(667, 331),
    DeviceProfile::phone(750, 330),
    DeviceProfile::phone(844, 390),
    DeviceProfile::phone(932, 430),
];

/// Returns those of `selectors` whose element is hidden, or not on screen without scrolling.
fn out_of_view(browser: &Browser<'_>, selectors: &[&str]) -> TestResult<Vec<String>> {
    let script = r"
        const isInView = (element) => {
            const { top, bottom } = element.getBoundingClientRect();
            return element.checkVisibility() && top >= 0 && bottom <= innerHeight + 1;
        };
        return arguments[0]
            .filter((selector) => !isInView(document.querySelector(selector)))
            .map((selector) => `${selector} is out of view`);";
    browser.wait_for_render()?;
    Ok(texts(&browser.run_with(script, &json!([selectors]))?))
}

fn first_screen(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let button = r"
        const { x, y, width } = document.querySelector('.first-steps .pill').getBoundingClientRect();
        return [[x, y, width].map(Math.round).join()];";
    let places = || browser.inspect_on(&SCREENS, || Ok(texts(&browser.run(button)?)));
    let problems = || {
        browser.inspect_on(&SCREENS, || {
            let mut found = out_of_view(browser, &[".tap-hint", ".real-library"])?;
            found.extend(findings(browser)?);
            Ok(found)
        })
    };

    block(browser, &["*_bg.wasm"])?;
    browser.navigate(&server.url("index.html"))?;
    let while_loading = places()?;
    block(browser, &[])?;

    browser.wait_ready()?;
    browser.run("raftworks.pause()")?;
    let mut all = problems()?;
    for (before, after) in while_loading.iter().zip(places()?) {
        if *before != after {
            all.push(format!("the button moves: {before}; {after}"));
        }
    }

    // Discard the errors for the blocked module.
    browser.take_console_errors()?;
    check_no_findings(&all)
}

fn title(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.wait_for(".faults")?;
    browser.run("raftworks.pause()")?;
    check_no_findings(&browser.inspect_on(&SCREENS, || {
        let mut found = out_of_view(browser, &["[data-menu=title] > summary"])?;
        found.extend(findings(browser)?);
        Ok(found)
    })?)
}

fn attack_result(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    const CELL: &str = "tbody:last-child tr:last-child td:last-child button";
    browser.click("[data-nav=labs]")?;
    browser.click("[data-lab=security]")?;
    browser.wait_for(".attacks")?;

    check_no_findings(&browser.inspect_on(&SCREENS, || {
        let mut found = Vec::new();
        for cell in [CELL, "[data-attack=double-vote] button"] {
            browser.click(cell)?;
            browser.wait_for(&format!("{cell}[aria-pressed=true]"))?;
            let parts = [
                cell,
                ".attacks thead",
                ".attack-result",
                "[data-command=open-in-explore]",
            ];
            found.extend(out_of_view(browser, &parts)?);
        }
        Ok(found)
    })?)
}

/// Returns a finding for each element of `selector` that something else covers or clips.
fn hidden_elements(browser: &Browser<'_>, selector: &str) -> TestResult<Vec<String>> {
    browser.wait_for_render()?;
    let script = r"
        const all = [...document.querySelectorAll(arguments[0])];
        const isHidden = (element) => {
            const { left, width, top, bottom } = element.getBoundingClientRect();
            const hits = [top + 3, bottom - 3].map((y) => document.elementFromPoint(left + width / 2, y));
            return !hits.every((hit) => element.contains(hit));
        };
        if (all.length < 2) return ['too few elements'];
        return all.filter(isHidden).map((element) => `${element.textContent} is not in view`);";
    Ok(texts(&browser.run_with(script, &json!([selector]))?))
}

fn build_failure(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    perform(browser, "await test(3, code.truncating, 'failure')")?;
    let screens = [(390, 844), (390, 664), (360, 560)];
    let screens = screens.map(|(width, height)| DeviceProfile::phone(width, height));
    let steps = ".cause-steps button, .open-step";
    check_no_findings(&browser.inspect_on(&screens, || hidden_elements(browser, steps))?)
}

fn choices(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let script = "while (!document.querySelector('[data-part=bet], .choice')) await nextStep()";
    perform(browser, script)?;
    let screens = [(915, 356), (932, 370), (844, 340)];
    let screens = screens.map(|(width, height)| DeviceProfile::phone(width, height));
    let buttons = "[data-part=bet], .choice";
    check_no_findings(&browser.inspect_on(&screens, || hidden_elements(browser, buttons))?)
}
