//! Tests that a page translator neither breaks the playground nor leaves old text on the screen.
//!
//! `scripts/translator.js` imitates the two ways in which browsers translate a page, and
//! `static/translators.js` explains why they need care.

use serde_json::json;

use super::accessibility::{all_views_test, check_no_findings, texts};
use super::{BrowserTest, journey, test, visibility};
use crate::browser::{Browser, DeviceProfile, TestResult, check_eq};
use crate::server::TestServer;
use crate::ui_states::{VIEWS, perform};

const TRANSLATOR: &str = include_str!("../scripts/translator.js");

pub(super) const TESTS: &[BrowserTest] = &[
    journey(test(
        "text_stays_current_when_a_translator_replaces_it",
        "index.html",
        |browser, server| follow(browser, server, "replace", TOURS),
    )),
    test(
        "text_stays_current_when_a_translator_reuses_it",
        "index.html",
        |browser, server| follow(browser, server, "reuse", TOURS),
    ),
    journey(test(
        "build_stays_current_when_a_translator_replaces_its_text",
        "index.html",
        |browser, server| follow(browser, server, "replace", &[BUILD_TOUR]),
    )),
    test(
        "build_stays_current_when_a_translator_reuses_its_text",
        "index.html",
        |browser, server| follow(browser, server, "reuse", &[BUILD_TOUR]),
    ),
    test(
        "the_articles_figures_are_translated_at_every_step",
        "host.html",
        article,
    ),
    test(
        "the_questions_and_their_search_are_translated",
        "host.html",
        questions,
    ),
    all_views_test(
        "every_view_has_room_for_a_translation_on_a_laptop",
        DeviceProfile::SHORT_LAPTOP,
        |browser, server| every_view(browser, server, "reuse"),
    ),
    all_views_test(
        "every_view_has_room_for_a_translation_on_a_phone",
        DeviceProfile::SHORT_PHONE,
        |browser, server| every_view(browser, server, "replace"),
    ),
];

/// A URL, and scripts with the helpers of `scripts/views.js`. Each script must end in the same
/// state every time, with playback paused.
type Tour = (&'static str, &'static [&'static str]);

const TOURS: &[Tour] = &[
    (
        "index.html",
        &[
            "raftworks.pause(); raftworks.seekTime(300000)",
            r"
            await press('[data-command=crash-leader]');
            raftworks.pause();
            raftworks.seekTime(900000);
            await there('[data-command=crash-again]');",
            "await press('[data-command=start-course]'); await nextStep()",
            "await nextStep()",
            "await nextStep()",
            "await nextStep()",
        ],
    ),
    (
        "index.html#tab=explore&v=2&scenario=challenge-two-leaders",
        &[
            "await press('[data-command=hint]')",
            r"
            raftworks.act('isolate 1');
            raftworks.act('campaign 2');
            raftworks.pause();
            raftworks.seekTime(400000);
            await there('[data-command=next-challenge]');",
        ],
    ),
    (
        "index.html#v=2&scenario=leader-crash&at=224",
        &[
            "open('servers 3\\nat 10ms timeout 1\\n', 500000); await there('.faults')",
            "await write(0, 100000)",
            "raftworks.act('crash 1'); raftworks.pause(); await advance(1000)",
            "await press('[data-tab=values]'); await there('.state-table')",
            "await advance(600000); await write(0, 300000)",
            "await press('[data-command=close-panel]'); key('2'); await there('.inspector')",
            "key('1')",
            "await press('[data-command=close-panel]')",
            "await press('[data-scenario=challenge-two-leaders]'); raftworks.pause()",
            "key('/'); await type('[data-part=find] input', 'crash 2')",
        ],
    ),
    (
        "index.html#tab=break-it",
        &[
            "await type('.find-rule input', 'vote'); raftworks.pause()",
            r"
            await press('[data-rule=one-vote]');
            await press('[data-command=skip]');
            await there('[data-part=broken]');
            await until(() => !raftworks.state().playing);",
            "await press('[data-step]')",
        ],
    ),
    (
        "index.html#tab=labs",
        &[
            "await lab('fault-tolerance'); await there('.lab-table')",
            "await fill('voters', '5'); await there('#lab-error')",
            "await press('[data-command=preset]:last-child')",
            "await press('[data-command=preset]')",
            "await press('[data-site=A]')",
            "await lab('security'); await press('[data-outcome][aria-pressed=false]')",
        ],
    ),
    (
        "embed.html?scenario=leader-crash&autoplay=0",
        &["await advance(400000)", "await advance(900000)"],
    ),
];

const BUILD_TOUR: Tour = (
    "index.html#tab=labs",
    &[
        "await edit(3, code.truncating)",
        "await press('[data-command=run-tests]'); await there('[data-brief=failure]')",
        "await press('[data-command=hint]')",
        "await press('[data-step]')",
    ],
);

/// Follows each tour without a translator and with one, and compares the text after every step.
fn follow(browser: &Browser<'_>, server: &TestServer, style: &str, tours: &[Tour]) -> TestResult {
    for (path, steps) in tours {
        open(browser, server, path)?;
        let mut expected = Vec::new();
        for step in *steps {
            perform(browser, step)
                .and_then(|()| browser.wait_until_idle())
                .map_err(|error| error.context(format!("untranslated {path}, after {step}")))?;
            expected.push(evaluate(browser, "readText((text) => text.toUpperCase())")?);
        }

        open(browser, server, path)?;
        evaluate(browser, &format!("translate('{style}')"))?;
        for (step, expected) in steps.iter().zip(expected) {
            perform(browser, step)
                .and_then(|()| wait_for_text(browser, &expected))
                .map_err(|error| error.context(format!("{path}, after {step}")))?;
        }
        check_no_findings(&submitted_names(browser)?)?;
    }
    Ok(())
}

fn open(browser: &Browser<'_>, server: &TestServer, path: &str) -> TestResult {
    browser.reset(server)?;
    browser.navigate(&server.url(path))?;
    browser.wait_ready()
}

/// Evaluates an expression that uses `scripts/translator.js`, and returns the strings in its value.
fn evaluate(browser: &Browser<'_>, expression: &str) -> TestResult<Vec<String>> {
    let value = browser.run(&format!("{TRANSLATOR} return {expression}"))?;
    Ok(texts(&value))
}

/// Waits until an expression that uses `scripts/translator.js` is an empty array.
fn wait_for_none(browser: &Browser<'_>, description: &str, expression: &str) -> TestResult {
    let is_empty = format!("{TRANSLATOR} return {expression}.length === 0");
    if browser.wait(description, &is_empty).is_ok() {
        return Ok(());
    }
    check_eq(description, evaluate(browser, expression)?, Vec::new())
}

fn wait_for_text(browser: &Browser<'_>, expected: &[String]) -> TestResult {
    let differences = format!("differences({})", json!(expected));
    wait_for_none(browser, "text that differs", &differences)
}

/// Returns the texts that were submitted for translation, although they contain an identifier, or
/// are a server's name or a reading of the clock.
fn submitted_names(browser: &Browser<'_>) -> TestResult<Vec<String>> {
    let name = r"/[a-z][A-Z][a-z]|Raftworks|^S\d+$|^0\.\d{3}\ss$/";
    let script = format!("[...submitted].filter((text) => {name}.test(text))");
    evaluate(browser, &script)
}

/// Checks that every view is translated, and that longer words neither cover nor displace anything.
fn every_view(browser: &Browser<'_>, server: &TestServer, style: &str) -> TestResult {
    let mut all = Vec::new();
    // The crash screen is built without the app, and its view causes a deliberate panic.
    for view in VIEWS.iter().filter(|view| view.name != "guard") {
        view.show(browser, server)?;
        // German is about a third longer than English.
        evaluate(browser, &format!("translate('{style}', 0.35)"))?;
        wait_for_none(browser, view.name, "readEnglish()")?;
        browser.wait_for_render()?;

        let hidden = texts(&browser.run(visibility::SCRIPT)?);
        let overflowing = evaluate(browser, "overflowingLabels()")?;
        for finding in [hidden, overflowing, submitted_names(browser)?].concat() {
            all.push(format!("{}: {finding}", view.name));
        }
    }
    check_no_findings(&all)
}

fn article(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    browser.navigate(&server.url("raft-in-ten-minutes/"))?;
    evaluate(browser, "translate('replace')")?;

    for _ in 0..2 {
        browser.click("#overlap [data-command=figure]")?;
        wait_for_none(browser, "English in the article", "readEnglish()")?;
    }

    // This figure is far down the page, so it loads after the translator has seen its element.
    let figure = "document.querySelector('raft-playground[src*=partition]')";
    browser.run(&format!(
        "{figure}.scrollIntoView(); return {figure}.state()"
    ))?;
    let frame = format!("{figure}.shadowRoot.querySelector('iframe').contentDocument");
    let button = format!("{frame}.querySelector('[data-command=figure]').textContent");
    let english = format!("readEnglish({frame}.body)");
    for _ in 0..2 {
        wait_for_none(browser, "English in the figure", &english)?;
        let label = browser.run(&format!("return {button}"))?;
        browser.run(&format!("return {figure}.press()"))?;
        browser.wait("another label", &format!("return {button} !== {label}"))?;
    }
    wait_for_none(browser, "English in the figure", &english)
}

fn questions(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for style in ["replace", "reuse"] {
        browser.load(&server.url("questions/voted-for/"))?;
        browser.wait_for("h1 code")?;
        evaluate(browser, &format!("translate('{style}')"))?;

        browser.click(".search input")?;
        browser.type_text("matchIndex")?;
        browser.wait_for(".results a[href*=match-index]")?;
        wait_for_none(browser, "English in the results", "readEnglish()")?;
        check_no_findings(&submitted_names(browser)?)?;
    }
    Ok(())
}
