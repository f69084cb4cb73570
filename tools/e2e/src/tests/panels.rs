//! Tests the side panels: event list and filter, upcoming events and sequence diagram.

use serde_json::{Value, json};

use super::reachability::run_command;
use super::{BrowserTest, chromium_only, journey, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::server::TestServer;

const RUN: &str = "index.html#v=2&scenario=leader-crash&at=224";
const FILTER_STATUS: &str = "[data-part=filter-status]";

pub(super) const TESTS: &[BrowserTest] = &[
    test(
        "a_server_can_be_added_and_every_panel_survives_rewinding",
        RUN,
        add_server,
    ),
    test(
        "the_event_list_follows_the_playhead_and_can_be_filtered",
        RUN,
        events,
    ),
    chromium_only(test(
        "an_answer_closes_when_its_event_is_rewritten",
        RUN,
        outdated_answer,
    )),
    chromium_only(test("a_long_run_is_filtered_in_slices", RUN, long_search)),
    chromium_only(test(
        "pending_messages_can_be_delivered_held_and_released",
        RUN,
        upcoming_events,
    )),
    test(
        "the_sequence_diagram_can_be_zoomed_and_panned",
        RUN,
        sequence,
    ),
    BrowserTest {
        device: DeviceProfile::PHONE,
        ..test(
            "the_sequence_diagram_responds_to_touch",
            RUN,
            sequence_by_touch,
        )
    },
    journey(test(
        "a_run_fails_only_while_a_rule_is_disabled",
        "index.html",
        disable_rule,
    )),
];

/// Opens a scenario in the Explore tab, paused at `ms` milliseconds.
fn open(browser: &Browser<'_>, text: &str, ms: u32) -> TestResult {
    browser.run(&format!(
        "raftworks.open({text:?}); raftworks.pause(); raftworks.seekTime({ms}000)"
    ))?;
    browser.wait_for_render()
}

/// Sets a field's value and dispatches `input` and `change` events.
fn set_field(browser: &Browser<'_>, selector: &str, value: &str) -> TestResult {
    browser.wait_for(selector)?;
    let script = format!(
        r"
        const field = document.querySelector({selector:?});
        field.value = {value:?};
        for (const type of ['input', 'change'])
            field.dispatchEvent(new Event(type, {{ bubbles: true }}));"
    );
    browser.run(&script)?;
    browser.wait_for_render()
}

/// Waits until an element that matches `selector` contains `text`.
fn wait_for_text(browser: &Browser<'_>, selector: &str, text: &str) -> TestResult {
    let script = format!(
        r"
        return [...document.querySelectorAll({selector:?})].some((element) =>
            element.innerText.includes({text:?}),
        );"
    );
    browser.wait(text, &script).map(drop)
}

fn events(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.click("[data-tab=events]")?;
    // The list follows the playhead, and its current row is the event that "Why?" asks about.
    let same = r"
        const row = document.querySelector('[data-part=events] .now');
        return (
            row &&
            +row.dataset.event + 1 === raftworks.state().event &&
            document.body.innerText.includes(`Why did event ${row.dataset.event} happen?`)
        );";
    browser.wait("the row at the playhead", same)?;

    browser.run("raftworks.seekTime(600000); raftworks.seek(raftworks.state().event)")?;
    browser.wait("the current row to follow a seek", same)?;

    let rows = r"
        return [...document.querySelectorAll('[data-part=events] [data-event]')].map(
            (row) => +row.dataset.event,
        );";
    let number = browser.run(rows)?[1].clone();
    browser.click(&format!("[data-event='{number}']"))?;
    browser.wait(
        "the playhead to move to the clicked event",
        &format!("return raftworks.state().event === {number} + 1"),
    )?;

    event_filter(browser)
}

fn event_filter(browser: &Browser<'_>) -> TestResult {
    let wait_for_rows = |what: &str, condition: &str| {
        let script = format!(
            r"
            const rows = [...document.querySelectorAll('[data-part=events] [data-event]')].map(
                (row) => row.textContent,
            );
            return rows.length > 0 && rows.every((text) => {condition});"
        );
        browser.wait(what, &script).map(drop)
    };

    set_field(browser, "[data-filter=text]", "Becomes LEADER")?;
    wait_for_rows("only elections won", "text.includes('becomes leader')")?;

    set_field(browser, "[data-filter=kind]", "Disk writes")?;
    wait_for_text(browser, FILTER_STATUS, "0 events found")?;

    set_field(browser, "[data-filter=text]", "")?;
    set_field(browser, "[data-filter=server]", "2")?;
    wait_for_rows("only the events of S2", "text.includes('S2')")?;

    // The filter survives closing the panel.
    browser.click("[data-command=close-panel]")?;
    browser.click("[data-tab=events]")?;
    let read_filter = r"
        const fields = [...document.querySelectorAll('[data-filter]')];
        return fields.length > 0 && fields.map((field) => field.value);";
    let values = browser.wait("the restored filter", read_filter)?;
    check_eq(
        "the restored filter",
        values,
        json!(["", "2", "Disk writes"]),
    )
}

/// With 300,000 events, only the visible rows are rendered and searching does not block the UI.
fn long_search(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let open_long_run = r"
        raftworks.open('servers 5\nclient pause 0ms\n');
        raftworks.pause();
        raftworks.seek(300000);";
    browser.run(open_long_run)?;
    browser.click("[data-tab=events]")?;
    let has_few_rows = r"
        const rows = document.querySelectorAll('[data-event]').length;
        return rows > 3 && rows < 60;";
    browser.wait("a virtualized list of rows", has_few_rows)?;

    set_field(browser, "[data-filter=text]", "nothing says this")?;
    let is_searching = r"
        return /[1-9]\d?% searched/.test(
            document.querySelector('[data-part=filter-status]').innerText,
        );";
    browser.wait("search progress", is_searching)?;

    // Clearing the text ends the search at once.
    set_field(browser, "[data-filter=text]", "")?;
    wait_for_text(browser, FILTER_STATUS, "Showing all events")
}

fn upcoming_events(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.click("[data-tab=events]")?;
    browser.click("[data-events=next]")?;
    let step_to_two_messages = r"
        if (document.querySelectorAll('[data-part=coming] [data-next=message]').length < 2) {
            raftworks.step(1);
            return false;
        }
        return true;";
    browser.wait("two messages in flight", step_to_two_messages)?;
    browser.wait_for_render()?;

    // Delivering the last message now moves it to the top of the list.
    let last = r"
        const rows = [...document.querySelectorAll('[data-part=coming] [data-next=message]')];
        const row = rows.at(-1);
        row.querySelector('[data-action=next-now]').id = 'chosen';
        return row.querySelector('.next-text').innerText.replace(/:[^:]*$/, '');";
    let text = browser.run(last)?;
    browser.click("#chosen")?;
    let is_first = format!(
        r"
        return document
            .querySelector('[data-part=coming] li .next-text')
            .innerText.startsWith({text});"
    );
    browser.wait("the chosen message to be first in the queue", &is_first)?;

    let step_to_a_message = r"
        if (!document.querySelector('[data-part=coming] [data-next=message]')) {
            raftworks.step(1);
            return false;
        }
        return true;";
    browser.wait("a message in flight", step_to_a_message)?;
    browser.wait_for_render()?;

    browser.click("[data-next=message] [data-action=next-hold]")?;
    let is_held = "return raftworks.state().messages.some((message) => message.held)";
    browser.wait("the message to be held", is_held)?;

    browser.click("[data-next=message] [data-action=next-release]")?;
    let is_released = "return !raftworks.state().messages.some((message) => message.held)";
    browser
        .wait("the message to be released", is_released)
        .map(drop)
}

const CANVAS: &str = "[data-part=diagram] canvas";

/// Performs an action and checks that it redraws the sequence diagram.
fn check_redraws(browser: &Browser<'_>, what: &str, act: impl Fn() -> TestResult) -> TestResult {
    let pixels = format!("return document.querySelector('{CANVAS}').toDataURL()");
    browser.wait_for_render()?;
    let before = browser.run(&pixels)?;
    act()?;
    browser.wait_for_render()?;
    check(what, browser.run(&pixels)? != before)
}

fn show_sequence(browser: &Browser<'_>) -> TestResult {
    browser.press(&["v"])?;
    browser.wait(
        "the sequence diagram",
        &format!("return document.querySelector('{CANVAS}')?.width > 100"),
    )?;
    browser.wait_for_render()
}

fn sequence(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    show_sequence(browser)?;
    for action in ["unfold-heartbeats", "zoom-in", "zoom-out", "zoom-all"] {
        check_redraws(browser, action, || {
            browser.click(&format!("[data-action={action}]"))
        })?;
    }

    let (x, y) = browser.center_of(CANVAS)?;
    let event = browser.state()?["event"].clone();
    check_redraws(browser, "dragging redraws the diagram", || {
        browser.drag(&[(x, y), (x + 90.0, y)])
    })?;
    check_eq(
        "the current event after a drag",
        &browser.state()?["event"],
        &event,
    )?;

    // The wheel scrolls the page; Ctrl+wheel goes to the diagram.
    let wheel = format!(
        r"
        const turn = (ctrlKey) =>
            document
                .querySelector('{CANVAS}')
                .dispatchEvent(
                    new WheelEvent('wheel', {{
                        bubbles: true,
                        cancelable: true,
                        ctrlKey,
                        deltaY: -240,
                    }}),
                );
        return [turn(false), turn(true)];"
    );
    check_eq(
        "whether the wheel scrolls the page, without and with Ctrl",
        browser.run(&wheel)?,
        json!([true, false]),
    )?;

    browser.click("[data-action=zoom-all]")?;
    browser.wait_for_render()?;
    check_pointer_gestures(browser, (x, y), &event)?;

    // The selection is shared with the other views.
    browser.click("[data-lane='1']")?;
    wait_for_text(browser, "[data-part=inspector] h2", "S2")
}

/// Checks that a click left of the diagram's center moves the playhead away from `event`, and that
/// a canceled one does not.
fn check_pointer_gestures(browser: &Browser<'_>, (x, y): (f64, f64), event: &Value) -> TestResult {
    // `pointercancel` ends the gesture, so a later `pointerup` does not count as a click.
    let cancel_a_click = format!(
        r"
        for (const type of ['pointerdown', 'pointercancel', 'pointerup'])
            document
                .querySelector('{CANVAS}')
                .dispatchEvent(
                    new PointerEvent(type, {{ bubbles: true, clientX: {x} - 150, clientY: {y} }}),
                );"
    );
    browser.run(&cancel_a_click)?;
    browser.wait_for_render()?;
    check_eq(
        "the current event after a canceled gesture",
        &browser.state()?["event"],
        event,
    )?;

    browser.drag(&[(x - 150.0, y)])?;
    let has_moved = format!("return raftworks.state().event !== {event}");
    browser.wait("the playhead to move", &has_moved).map(drop)
}

fn sequence_by_touch(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    show_sequence(browser)?;
    let (x, y) = browser.center_of(CANVAS)?;
    check_redraws(browser, "panning by touch redraws the diagram", || {
        browser.drag(&[(x, y), (x + 90.0, y)])
    })?;

    let event = browser.state()?["event"].clone();
    browser.drag(&[(x - 60.0, y)])?;
    let has_moved = format!("return raftworks.state().event !== {event}");
    browser.wait("the playhead to move", &has_moved).map(drop)
}

fn add_server(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open(browser, "servers 5\nseed 3\nclient pause 100ms\n", 1_000)?;

    browser.click("[data-command=add-server]")?;
    wait_for_text(browser, ".journal", "S6 starts with an empty log")?;
    browser.run("raftworks.seekTime(2000000)")?;
    wait_for_text(browser, ".journal", "S6 becomes a voter")?;

    run_command(browser, "change membership")?;
    browser.wait(
        "a sixth row",
        "return !!document.querySelector('[data-member=\"6\"]')",
    )?;

    // The selected server does not exist before it is added.
    browser.click("[data-key=server-6] .body")?;
    browser.press(&["v"])?;
    for panel in [None, Some("events"), Some("state machine")] {
        if let Some(name) = panel {
            run_command(browser, name)?;
        }
        for (time_us, servers) in [(500_000, 5), (2_000_000, 6)] {
            browser.run(&format!("raftworks.seekTime({time_us})"))?;
            browser.wait_for_render()?;
            let actual = browser.run("return raftworks.state().servers.length")?;
            check_eq("servers", &actual, &json!(servers))?;
        }
    }

    check_eq("violations", &browser.state()?["violations"], &json!([]))
}

fn outdated_answer(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let answer = "document.querySelector('[data-part=answer]')";
    browser.click("[data-part=why] > button")?;
    browser.wait("the answer", &format!("return !!{answer}"))?;

    browser.run("raftworks.seekTime(300000); raftworks.act('crash 1')")?;
    browser
        .wait("the answer to close", &format!("return !{answer}"))
        .map(drop)
}

/// Checks that one run violates a property with the rule disabled and passes with it enabled.
fn disable_rule(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let expect_part = |part: &str| {
        let script = format!("return !!document.querySelector('[data-part={part}]')");
        browser.wait(part, &script).map(drop)
    };

    browser.click("[data-nav=break-it]")?;
    browser.click("[data-rule=one-vote]")?;
    expect_part("broken")?;

    browser.click("[data-command=enable-rule]")?;
    expect_part("with-the-rule")?;
    // With the rule disabled, there would be two leaders by this time.
    browser.run("raftworks.seekTime(40000)")?;
    browser.wait_for_render()?;
    let has_violation =
        browser.run("return !!document.querySelector('.chip.is-bad, [data-part=broken]')")?;
    check_eq(
        "a violation with the rule enabled",
        has_violation,
        json!(false),
    )?;

    browser.click("[data-command=disable-again]")?;
    expect_part("broken")?;

    // The marked step is the one that the cluster view shows.
    browser.click("[data-step]")?;
    let is_marked = r"
        const marked = document.querySelector('li:first-child > [data-step][aria-current]');
        return +marked?.dataset.step + 1 === raftworks.state().event;";
    browser.wait("the first step to be marked", is_marked)?;

    // Another rule, chosen by clicking its text, replaces the first.
    browser.click("[data-command=another-rule]")?;
    browser.click("[data-rule=commit-own-term] span")?;
    browser.click("[data-command=skip]")?;
    expect_part("broken")?;
    let is_replaced = r"
        const link = raftworks.link();
        return link.includes('commit-own-term') && !link.includes('one-vote');";
    browser.wait("only the second rule to be disabled", is_replaced)?;

    browser.click("[data-command=enable-rule]")?;
    expect_part("with-the-rule")?;
    browser.click("[data-command=another-rule]")?;
    expect_part("rules")?;

    run_command(browser, "the election restriction")?;
    expect_part("where")?;
    browser.click("[data-nav=break-it]")?;
    browser.click("[data-rule=one-vote]")?;
    browser.click("[data-command=back-to-the-course]")?;
    wait_for_text(browser, ".learn .breadcrumb", "The election restriction")
}
