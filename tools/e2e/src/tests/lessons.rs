//! Tests an author's own material in the playground: their names, their captions and their lecture.

use serde_json::{Value, json};

use super::accessibility::check_no_findings;
use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::server::TestServer;
use crate::ui_states::perform;

const EXPLORE: &str = "index.html#tab=explore";

const LECTURE: &str = r#"servers 7
hide network timers
log 1: 1 1 1 4 4 5 5 6 6 6 term 8
log 2: 1 1 1 4 4 5 5 6 6 term 8
log 5: 1 1 1 4 4 5 5 6 6 6 7 7 term 8
server 2 label "beta"
election-timeout 10min..11min
at 0s say "Who can win?" bet leader among followers
then campaign 5
then when leader say "Promote a follower."
then invite add voter 2
then after 1ms say "It votes already."
then invite crash 5
then after 20ms takeaway "The end."
"#;

pub(super) const TESTS: &[BrowserTest] = &[
    chromium_only(test(
        "a_lesson_is_presented_like_a_chapter",
        EXPLORE,
        lecture,
    )),
    chromium_only(test("the_back_row_can_read_the_logs", EXPLORE, back_row)),
    chromium_only(test(
        "a_remote_moves_through_break_it_by_changes",
        "index.html#tab=break-it",
        remote,
    )),
    chromium_only(test(
        "labels_name_the_servers_beside_the_picture",
        EXPLORE,
        names,
    )),
    chromium_only(test(
        "captions_have_code_and_a_direction",
        EXPLORE,
        typesetting,
    )),
    chromium_only(test("a_long_caption_is_not_cut_off", EXPLORE, long_caption)),
];

/// Opens a scenario, paused after `events` events, and then runs `script`.
fn open(browser: &Browser<'_>, text: &str, events: u64, script: &str) -> TestResult {
    let text = json!(text);
    perform(
        browser,
        &format!("open({text}); raftworks.seek({events}); {script}"),
    )
}

/// Presses a key of a remote, and waits until playback has paused.
fn press_remote(browser: &Browser<'_>, key: &str) -> TestResult<Value> {
    let script = format!(
        "key('{key}'); await new Promise(requestAnimationFrame);
        if (raftworks.state().playing) key('{key}');
        await until(() => !raftworks.state().playing)"
    );
    perform(browser, &script)?;
    browser.state()
}

fn wait_for_text(browser: &Browser<'_>, selector: &str, text: &str) -> TestResult {
    let script = format!(
        "return !!document.querySelector({})?.textContent.includes({})",
        json!(selector),
        json!(text)
    );
    browser.wait(text, &script).map(drop)
}

fn lecture(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open(browser, LECTURE, 1, "key('f'); await there('.presenting')")?;
    let has_tools = "return !!document.querySelector('.toolbar, .panel-links')";
    check_eq("Explore's controls", browser.run(has_tools)?, false.into())?;
    check_eq(
        "a bet",
        browser.text("[data-part=bet][data-server='2']")?,
        "beta".to_owned(),
    )?;

    browser.click("[data-part=bet][data-server='5']")?;
    wait_for_text(browser, "[data-part=outcome]", "S5")?;
    browser.wait(
        "the invitation to wait",
        "return !raftworks.state().playing",
    )?;
    browser.click("[data-part=invited]")?;
    wait_for_text(browser, ".headline", "It votes already.")?;
    wait_for_text(browser, "[data-key=status-5]", "refuses")?;

    press_remote(browser, "PageDown")?;
    wait_for_text(browser, ".headline", "The end.")?;
    press_remote(browser, "PageUp")?;
    wait_for_text(browser, ".headline", "It votes already.")?;

    perform(browser, "key('f'); await there('.explore .toolbar')")?;
    open(browser, LECTURE, 1, "key('f'); await there('.presenting')")?;
    press_remote(browser, "PageDown")?;
    wait_for_text(browser, "[data-part=outcome]", "S5")?;
    perform(browser, "key('f'); await there('.explore .toolbar')")?;
    perform(
        browser,
        "open('servers 3'); key('f'); await there('.is-presenting .toolbar')",
    )
}

fn back_row(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open(browser, LECTURE, 1, "key('f'); await there('.presenting')")?;
    let screens = [(1_920, 1_080), (1_024, 768)].map(|(width, height)| DeviceProfile {
        width,
        height,
        ..DeviceProfile::DESKTOP
    });
    let findings = browser.inspect_on(&screens, || {
        browser.wait_for_render()?;
        let smallest = r"
            const digits = [...document.querySelectorAll('.log .cell-n, .log-head .index')];
            const sizes = digits.map((digit) => Number(digit.getAttribute('font-size')));
            return digits.length > 40 ? Math.min(...sizes) / innerHeight : 0";
        let share = browser.run(smallest)?.as_f64().unwrap_or_default();
        Ok(Vec::from_iter(
            (share < 0.025).then(|| format!("the digits take {share} of the height")),
        ))
    })?;
    check_no_findings(&findings)
}

fn remote(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    browser.load(&server.url("rule/commit-own-term/"))?;
    browser.wait_ready()?;
    perform(
        browser,
        "raftworks.pause(); raftworks.seek(0); key('f'); await there('.presenting')",
    )?;

    let mut times = Vec::new();
    while browser.run("return !document.querySelector('[data-part=broken]')")? == true {
        times.push(press_remote(browser, "PageDown")?["time_us"].clone());
        check("at most 30 presses reach the failure", times.len() <= 30)?;
    }
    for expected in times.iter().rev().skip(1).take(3) {
        check_eq(
            "the time after PageUp",
            &press_remote(browser, "PageUp")?["time_us"],
            expected,
        )?;
    }
    Ok(())
}

fn names(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    perform(
        browser,
        "open(authored(''), 400000); raftworks.act('crash 2'); await advance(1000)",
    )?;
    wait_for_text(browser, ".headline", "metadata-store-1")?;
    wait_for_text(browser, "[data-part=history]", "metadata-store-2 crashes")?;

    let numbers = r"return document.querySelector('.open-panel').innerText.match(/.*\bS\d.*/g)";
    for panel in ["values", "members"] {
        browser.click(&format!("[data-tab={panel}]"))?;
        wait_for_text(browser, ".open-panel", "metadata-store-3")?;
        check_eq(panel, browser.run(numbers)?, Value::Null)?;
        browser.click("[data-command=close-panel]")?;
    }
    perform(
        browser,
        "await select('server-1'); await there('[data-part=inspector]')",
    )?;
    check_eq("the inspector", browser.run(numbers)?, Value::Null)?;

    browser.press(&["v"])?;
    wait_for_text(browser, "[data-lane='0']", "metadata-store-1")
}

fn typesetting(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open(
        browser,
        "at 0s say \"Run `member add`.\"",
        1,
        "await there('.headline .literal')",
    )?;
    check_eq(
        "the code",
        browser.text(".headline .literal")?,
        "member add".to_owned(),
    )?;

    open(
        browser,
        "at 0s say \"S1 تعطل القائد.\"",
        1,
        "await there('.sentence[dir=rtl]')",
    )?;
    let name_is_rightmost = r"
        const headline = document.querySelector('.headline');
        const range = new Range();
        const text = document.createTreeWalker(headline, NodeFilter.SHOW_TEXT);
        while (text.nextNode() && !text.currentNode.data.startsWith('S1'));
        range.setStart(text.currentNode, 0);
        range.setEnd(text.currentNode, 2);
        return headline.getBoundingClientRect().right - range.getBoundingClientRect().right < 2";
    check_eq(
        "S1 starts the line",
        browser.run(name_is_rightmost)?,
        true.into(),
    )
}

fn long_caption(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let text = "The leader has crashed, and its followers have yet to notice. ".repeat(4);
    browser.run("raftworks.pause()")?;
    perform(
        browser,
        "await find('caption'); await there('[data-part=caption-text]')",
    )?;
    browser.type_text(&text)?;
    browser.click("[data-action=save-caption]")?;
    wait_for_text(browser, ".by-user", "have yet to notice")?;

    let screens = [(1_280, 720), (1_366, 768), (390, 844)].map(|(width, height)| DeviceProfile {
        width,
        height,
        ..DeviceProfile::DESKTOP
    });
    let is_cut = r"
        const text = document.querySelector('.narration-text');
        return text.scrollHeight > text.clientHeight + 1";
    for mode in ["Explore", "a presentation"] {
        let findings = browser.inspect_on(&screens, || {
            browser.wait_for_render()?;
            Ok(Vec::from_iter(
                (browser.run(is_cut)? == true).then(|| format!("{mode} cuts the caption off")),
            ))
        })?;
        check_no_findings(&findings)?;
        perform(browser, "key('f')")?;
    }
    Ok(())
}
