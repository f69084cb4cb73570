//! Checks that no text or control is covered, clipped or off screen.
//!
//! The accessibility tests run the same check on every view, on a laptop, a tablet and a phone.

use serde_json::json;

use super::accessibility::{all_views_test, check_no_findings, texts};
use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::server::TestServer;
use crate::ui_states::VIEWS;

/// Returns a description of each text and control that cannot be seen.
pub(super) const SCRIPT: &str = include_str!("../scripts/visibility.js");

const NEEDS_SCROLLING: &str = r"
    const text = document.querySelector('.narration-text');
    return text.scrollHeight > text.clientHeight + 1;";

const BREAK_IT: &str = "index.html#tab=break-it";

/// Upper bound on the pauses in the course, so that a dead end fails the test.
const MAX_PAUSES: usize = 400;

/// With reduced motion, Break it goes straight to the failure.
const fn without_motion(device: DeviceProfile) -> DeviceProfile {
    DeviceProfile {
        reduced_motion: true,
        ..device
    }
}

pub(super) const TESTS: &[BrowserTest] = &[
    all_views_test(
        "every_view_is_visible_on_small_phones",
        DeviceProfile::SMALL_PHONE,
        every_view,
    ),
    all_views_test(
        "every_rule_is_visible_on_small_phones",
        without_motion(DeviceProfile::SMALL_PHONE),
        |browser, _| walk_rules(browser, findings_on_phones),
    ),
    all_views_test(
        "every_rule_is_visible_on_a_tablet",
        without_motion(DeviceProfile::TABLET),
        every_rule,
    ),
    all_views_test(
        "every_rule_is_visible_on_a_laptop",
        without_motion(DeviceProfile::DESKTOP),
        every_rule,
    ),
    all_views_test(
        "every_chapter_is_visible_on_small_phones",
        DeviceProfile::SMALL_PHONE,
        |browser, _| walk_course(browser, 0, findings_on_phones),
    ),
    all_views_test(
        "every_step_fits_on_a_short_phone",
        DeviceProfile::SHORT_PHONE,
        every_step_fits,
    ),
    all_views_test(
        "every_chapter_is_visible_on_a_tablet",
        DeviceProfile::TABLET,
        every_chapter,
    ),
    all_views_test(
        "every_chapter_is_visible_on_a_laptop",
        DeviceProfile::DESKTOP,
        every_chapter,
    ),
    chromium_only(BrowserTest {
        device: without_motion(DeviceProfile::SMALL_PHONE),
        ..test(
            "break_it_shows_one_step_at_a_time_on_a_phone",
            BREAK_IT,
            one_step_at_a_time,
        )
    }),
    chromium_only(BrowserTest {
        device: without_motion(DeviceProfile::TABLET),
        ..test("hidden_text_and_controls_are_detected", BREAK_IT, detection)
    }),
];

pub(super) fn findings(browser: &Browser<'_>) -> TestResult<Vec<String>> {
    browser.wait_for_render()?;
    Ok(texts(&browser.run(SCRIPT)?))
}

/// Returns the findings in the window as it is, and on the shortest phones.
fn findings_on_phones(browser: &Browser<'_>) -> TestResult<Vec<String>> {
    let mut all = findings(browser)?;
    all.extend(browser.inspect_on(&DeviceProfile::SHORTEST_PHONES, || findings(browser))?);
    Ok(all)
}

fn every_view(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let mut all = Vec::new();
    for view in VIEWS {
        view.show(browser, server)?;
        for finding in findings_on_phones(browser)? {
            all.push(format!("{}: {finding}", view.name));
        }

        // Discard console errors, because the crash screen's view causes a deliberate panic.
        browser.take_console_errors()?;
    }
    check_no_findings(&all)
}

fn every_chapter(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    walk_course(browser, 0, findings)
}

/// Takes the course once for each position of an answer, because the feedback differs in length.
fn every_step_fits(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for choice in [0, 1, -1] {
        walk_course(browser, choice, |browser| {
            let mut found = findings(browser)?;
            if browser.run(NEEDS_SCROLLING)? == true {
                found.push(format!("the text needs scrolling with choice {choice}"));
            }
            Ok(found)
        })?;

        browser.run("localStorage.clear()")?;
        browser.navigate(&server.url("index.html"))?;
        browser.wait_ready()?;
    }
    Ok(())
}

/// Goes through the whole course, and inspects every state in which it pauses. Answers each question
/// and bet with the button at `choice`, where -1 is the last.
fn walk_course(
    browser: &Browser<'_>,
    choice: i32,
    inspect: impl Fn(&Browser<'_>) -> TestResult<Vec<String>>,
) -> TestResult {
    const IS_OVER: &str = r"
        return (
            document.querySelector('[data-part=where]').textContent.startsWith('11.') &&
            !!document.querySelector('[data-part=chapter-end]')
        );";
    let advance = format!(
        "const CHOICE = {choice};\n{}",
        include_str!("../scripts/advance.js")
    );

    browser.click("[data-command=start-course]")?;
    browser.wait(
        "the course",
        "return !!document.querySelector('.step-next')",
    )?;

    let mut all = Vec::new();
    let mut position = json!("the first step");
    for _ in 0..MAX_PAUSES {
        for finding in inspect(browser)? {
            all.push(format!("{position}: {finding}"));
        }
        if browser.run(IS_OVER)? == true {
            return check_no_findings(&all);
        }
        position = browser.run(&advance)?;
    }
    Err(format!("the course is stuck at {position}").into())
}

fn show_failure(browser: &Browser<'_>, rule: &str) -> TestResult {
    browser.click(&format!("[data-rule={rule}]"))?;
    let has_failed = "return !!document.querySelector('[data-part=broken]')";
    browser
        .wait(&format!("the failure without {rule}"), has_failed)
        .map(drop)
}

fn every_rule(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    walk_rules(browser, findings)
}

/// Disables each rule in turn, and inspects its failure.
fn walk_rules(
    browser: &Browser<'_>,
    inspect: impl Fn(&Browser<'_>) -> TestResult<Vec<String>>,
) -> TestResult {
    browser.click("[data-nav=break-it]")?;
    let list = r"
        const rows = [...document.querySelectorAll('[data-rule]')];
        return rows.length > 0 && rows.map((row) => row.dataset.rule);";

    let mut all = Vec::new();
    for rule in texts(&browser.wait("the rules", list)?) {
        browser.click(".more-rules > summary")?;
        show_failure(browser, &rule)?;
        for finding in inspect(browser)? {
            all.push(format!("{rule}: {finding}"));
        }
        browser.click("[data-command=another-rule]")?;
    }
    check_no_findings(&all)
}

fn one_step_at_a_time(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let shows = |selector: &str| {
        let script = format!(
            r"
            const open = document.querySelector('.open-step');
            return (
                open.checkVisibility() &&
                open.textContent === document.querySelector('{selector} .step-text').textContent
            );"
        );
        browser
            .wait(&format!("the text of {selector}"), &script)
            .map(drop)
    };

    show_failure(browser, "one-vote")?;
    shows("li.decisive")?;
    check_no_findings(&findings(browser)?)?;
    check_eq(
        "the text needs scrolling",
        browser.run(NEEDS_SCROLLING)?,
        json!(false),
    )?;

    for step in ["li:first-child", "li:last-child"] {
        browser.click(&format!(".cause-steps {step} button"))?;
        shows(step)?;
    }
    Ok(())
}

/// Breaks the layout in each way, and checks that the script notices.
fn detection(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    show_failure(browser, "one-vote")?;
    check_no_findings(&findings(browser)?)?;

    for (style, problem) in [
        // The picture and the text share a row of the grid.
        (
            ".column { grid-row: stage / time !important }",
            "is covered by svg.cluster",
        ),
        (
            ".button-row { height: 10px; overflow: hidden }",
            "is clipped by div.button-row",
        ),
        (
            ".cluster text { translate: 100vw }",
            "is clipped by svg.cluster",
        ),
        (".button-row { translate: 0 100vh }", "is off screen"),
        (
            ".button-row .pill { position: fixed; inset: 0 }",
            "covers server-1",
        ),
        (
            ".headline { position: fixed; inset: 100px 0 auto; font-size: 80px }",
            "is printed over",
        ),
    ] {
        let add_style = format!(
            r"
            const sheet = new CSSStyleSheet();
            sheet.replaceSync('{style}');
            document.adoptedStyleSheets = [sheet];"
        );
        browser.run(&add_style)?;

        let found = findings(browser)?;
        check(
            &format!("one of {found:?} {problem}"),
            found.iter().any(|finding| finding.contains(problem)),
        )?;
    }
    Ok(())
}
