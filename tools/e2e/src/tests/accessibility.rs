//! Accessibility and layout tests: every view in each size and theme, keyboard navigation,
//! screen reader labels and printing.

use serde_json::{Value, json};

use super::{BrowserTest, Suite, chromium_only, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::driver::BrowserKind;
use crate::server::TestServer;
use crate::ui_states::{PageView, VIEWS};

pub(super) const fn all_views_test(
    name: &'static str,
    device: DeviceProfile,
    run: fn(&Browser<'_>, &TestServer) -> TestResult,
) -> BrowserTest {
    chromium_only(BrowserTest {
        device,
        suite: Suite::Views,
        ..test(name, "index.html", run)
    })
}

/// Views that are checked in every browser, because layout differs between engines: the tabs and
/// the states that replace the caption.
const MAIN_VIEWS: [&str; 18] = [
    "first",
    "bet",
    "reveal",
    "explore",
    "violation",
    "break-it",
    "find",
    "contents",
    "presentation",
    "health-note",
    "labs",
    "fault-tolerance",
    "performance",
    "crdt",
    "attacks",
    "build",
    "build-failure",
    "embed",
];

const fn main_views_test(name: &'static str, device: DeviceProfile) -> BrowserTest {
    BrowserTest {
        device,
        skip_in: &[(BrowserKind::Chromium, "covered by the tests of every view")],
        ..test(name, "index.html", in_main_views)
    }
}

pub(super) const TESTS: &[BrowserTest] = &[
    all_views_test(
        "every_view_is_accessible_on_a_laptop",
        DeviceProfile::SHORT_LAPTOP,
        in_all_views,
    ),
    all_views_test(
        "every_view_is_accessible_on_a_phone",
        DeviceProfile::SHORT_PHONE,
        in_all_views,
    ),
    all_views_test(
        "every_view_is_accessible_on_a_tablet",
        DeviceProfile::TABLET,
        in_all_views,
    ),
    all_views_test(
        "every_view_shows_its_controls_in_forced_colors",
        DeviceProfile {
            dark: true,
            forced_colors: true,
            ..DeviceProfile::DESKTOP
        },
        forced_colors,
    ),
    main_views_test(
        "main_views_are_accessible_on_a_laptop",
        DeviceProfile::DESKTOP,
    ),
    main_views_test(
        "main_views_are_accessible_on_a_tablet",
        DeviceProfile::TABLET,
    ),
    main_views_test(
        "main_views_are_accessible_on_a_phone",
        DeviceProfile {
            touch: false,
            ..DeviceProfile::PHONE
        },
    ),
    test(
        "text_on_term_colors_has_enough_contrast",
        "index.html#v=2&scenario=leader-crash&at=224",
        contrast,
    ),
    test(
        "every_control_is_reachable_with_the_tab_key",
        "index.html#v=2&scenario=leader-crash&at=224",
        tab_order,
    ),
    test(
        "servers_and_messages_have_accessible_names",
        "index.html#v=2&scenario=leader-crash&at=224",
        accessible_names,
    ),
    chromium_only(BrowserTest {
        device: DeviceProfile {
            dark: true,
            ..DeviceProfile::DESKTOP
        },
        ..test(
            "printing_produces_one_page_in_light_colors",
            "index.html#v=2&scenario=leader-crash&at=224",
            printing,
        )
    }),
];

/// Fails with a list of all findings, if there are any.
pub(super) fn check_no_findings(findings: &[String]) -> TestResult {
    if findings.is_empty() {
        return Ok(());
    }

    let list = findings.join("\n    ");
    Err(format!("{} findings:\n    {list}", findings.len()).into())
}

pub(super) fn texts(value: &Value) -> Vec<String> {
    value
        .as_array()
        .into_iter()
        .flatten()
        .map(|text| text.as_str().unwrap_or_default().to_owned())
        .collect()
}

fn in_all_views(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    audit_views(browser, server, VIEWS.iter())
}

fn in_main_views(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let views = VIEWS.iter().filter(|view| MAIN_VIEWS.contains(&view.name));
    check_eq("views", views.clone().count(), MAIN_VIEWS.len())?;
    audit_views(browser, server, views)
}

/// Audits each view in the light and dark themes, and fails with all findings.
fn audit_views<'a>(
    browser: &Browser<'_>,
    server: &TestServer,
    views: impl Iterator<Item = &'a PageView>,
) -> TestResult {
    // Names and roles are the same in every browser, so only Chromium checks them. Colors are
    // checked everywhere.
    let light = (browser.kind() != BrowserKind::Chromium).then_some("light");

    let mut findings = Vec::new();
    for view in views {
        view.show(browser, server)?;

        let run_audit = |script: &str, arguments: &Value| {
            browser
                .run_with(script, arguments)
                .map_err(|error| error.context(view.name))
        };
        let axe = include_str!("../scripts/axe.js");
        let results = [
            run_audit(include_str!("../scripts/judge.js"), &json!([]))?,
            run_audit(super::visibility::SCRIPT, &json!([]))?,
            run_audit(axe, &json!([light]))?,
            run_audit(axe, &json!(["dark"]))?,
        ];
        for text in results.iter().flat_map(texts) {
            findings.push(format!("{}: {text}", view.name));
        }

        // Discard console errors, because the crash screen's view causes a deliberate panic.
        browser.take_console_errors()?;
    }
    check_no_findings(&findings)
}

fn forced_colors(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let mut findings = Vec::new();
    let mut audit = |name: &str| -> TestResult {
        let found = browser.run(include_str!("../scripts/forced_colors.js"))?;
        findings.extend(texts(&found).iter().map(|text| format!("{name}: {text}")));
        Ok(())
    };

    for view in VIEWS {
        view.show(browser, server)?;
        audit(view.name)?;
    }
    // The views have stored some progress, which the contents page shows.
    for path in [
        "learn/",
        "questions/figure-8/",
        "raft-in-ten-minutes/",
        "404.html",
    ] {
        browser.navigate(&server.url(path))?;
        audit(path)?;
    }

    browser.navigate(&server.url("host.html"))?;
    let body = "mount('<raft-playground scenario=leader-crash loading=click></raft-playground>')";
    super::element::script(browser, body)?;
    browser.wait_for_render()?;
    audit("the element's button")?;

    // Discard console errors, because the crash screen's view causes a deliberate panic.
    browser.take_console_errors()?;
    check_no_findings(&findings)
}

fn contrast(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let mut findings = Vec::new();
    for theme in ["light", "dark"] {
        browser.run(&format!(
            "document.documentElement.dataset.theme = '{theme}'"
        ))?;
        let low_contrast = browser.run(include_str!("../scripts/contrast.js"))?;
        for text in texts(&low_contrast) {
            findings.push(format!("{theme}: {text}"));
        }
    }
    check_no_findings(&findings)
}

/// Presses Tab until focus leaves the page, and checks that every control was reached.
fn tab_order(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.wait_for_render()?;
    let script = include_str!("../scripts/focus.js");
    let all = texts(&browser.run(script)?["all"]);
    check("more than 20 controls are found", all.len() > 20)?;

    let mut reached = Vec::new();
    let mut findings = Vec::new();
    // Some browsers also stop at scrollable containers.
    for _ in 0..2 * all.len() {
        browser.press(&["Tab"])?;
        let now = browser.run(script)?;
        let Some(at) = now["at"].as_str() else {
            break;
        };

        // An unfocused window shows no focus ring, and no window has focus on WebKit's virtual
        // display.
        if now["seen"] != true && browser.kind() != BrowserKind::Webkit {
            findings.push(format!("{at}: no visible focus indicator"));
        }
        if now["named"] != true {
            findings.push(format!("{at}: no accessible name"));
        }
        if let Some(by) = now["covered"].as_str() {
            findings.push(format!("{at}: covered by {by}"));
        }

        if reached.first().is_some_and(|first| first == at) {
            break;
        }
        reached.push(at.to_owned());
    }

    let missed = all.iter().filter(|control| !reached.contains(control));
    findings.extend(missed.map(|control| format!("{control}: not reachable with Tab")));
    check_no_findings(&findings)
}

fn accessible_names(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let label_of = |selector: &str| {
        let script =
            format!("return document.querySelector('{selector}')?.getAttribute('aria-label')");
        browser.wait(selector, &script)
    };

    let leader = label_of("[data-key=server-5]")?;
    check(
        &format!("the label {leader} describes the leader"),
        leader
            .as_str()
            .is_some_and(|label| label.starts_with("S5 term 2, leader")),
    )?;

    let message = label_of(".message[role=button]")?;
    check(
        &format!("the label {message} describes the message"),
        message
            .as_str()
            .is_some_and(|label| label.contains("AppendEntries")),
    )?;

    let is_announced = r"
        const region = document.querySelector('[data-part=announcer][aria-live=polite]');
        return region.textContent.includes(document.querySelector('.headline').textContent);";
    browser
        .wait("the caption's announcement", is_announced)
        .map(drop)
}

/// The printed page uses light colors, fits on one sheet and keeps the cluster and caption.
fn printing(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let has_logs = "return !!document.querySelector('.cluster .cell')";
    browser.wait("the logs", has_logs)?;

    let pdf = browser.print_to_pdf()?;
    check(
        "the output is a PDF",
        pdf.starts_with(b"%PDF") && pdf.len() > 10_000,
    )?;

    // `/Type /Pages` is a node of the page tree, not a page.
    let pages = pdf
        .windows(b"/Type /Pages".len())
        .filter(|part| part.starts_with(b"/Type /Page") && !part.ends_with(b"s"));
    check_eq("pages", pages.count(), 1)?;

    browser.print_media(true)?;
    let script = r"
        const count = (selector) =>
            [...document.querySelectorAll(selector)].filter(
                (element) => element.checkVisibility() && element.getClientRects().length,
            ).length;
        return [
            count('.cluster .server'),
            count('.headline'),
            getComputedStyle(document.body).backgroundColor,
        ];";
    let seen = browser.run(script)?;
    browser.print_media(false)?;
    check_eq(
        "visible servers, captions and the background color",
        seen,
        json!([5, 1, "rgb(255, 255, 255)"]),
    )
}
