//! Tests the side panels: event list and search, upcoming events, sequence diagram, branch
//! comparison and forms.

use serde_json::{Value, json};

use super::reachability::run_command;
use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::server::TestServer;

const RUN: &str = "index.html#v=2&scenario=leader-crash&at=224";

pub(super) const TESTS: &[BrowserTest] = &[
    test(
        "a_server_can_be_added_and_every_panel_survives_rewinding",
        RUN,
        add_server,
    ),
    test(
        "the_event_list_follows_the_playhead_and_is_searchable",
        RUN,
        events,
    ),
    test("the_context_menu_appears_in_place", RUN, menu_in_place),
    chromium_only(test("a_long_search_can_be_stopped", RUN, long_search)),
    chromium_only(test(
        "pending_messages_can_be_delivered_held_and_released",
        RUN,
        upcoming_events,
    )),
    test(
        "hover_and_focus_highlight_a_server_in_other_views",
        RUN,
        hover_highlight,
    ),
    test(
        "the_sequence_diagram_can_be_zoomed_panned_and_exported",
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
    chromium_only(test(
        "two_branches_can_be_compared_side_by_side",
        RUN,
        branch_comparison,
    )),
    test(
        "a_network_link_can_be_configured_by_slider_and_text",
        RUN,
        link_settings,
    ),
    chromium_only(test(
        "membership_can_be_changed_by_joint_consensus",
        RUN,
        members,
    )),
    chromium_only(test(
        "the_options_panel_applies_changes_and_explains_errors",
        RUN,
        options,
    )),
    chromium_only(test(
        "reads_and_writes_can_be_sent_to_a_chosen_server",
        RUN,
        requests,
    )),
    test(
        "a_crash_that_would_lose_quorum_needs_confirmation",
        RUN,
        preflight_confirmation,
    ),
    chromium_only(test(
        "a_run_fails_only_while_a_rule_is_disabled",
        "index.html",
        disable_rule,
    )),
    chromium_only(test(
        "linearizability_refinement_and_recovery_can_be_checked",
        RUN,
        verdicts,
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
    browser.wait(
        selector,
        &format!("return !!document.querySelector({selector:?})"),
    )?;
    browser.run(&format!(
        "const f = document.querySelector({selector:?}); f.value = {value:?}; for (const type of ['input', 'change']) f.dispatchEvent(new Event(type, {{ bubbles: true }}))"
    ))?;
    browser.wait_for_render()
}

/// Waits until an element that matches `selector` contains `text`.
fn wait_for_text(browser: &Browser<'_>, selector: &str, text: &str) -> TestResult {
    let script = format!(
        "return [...document.querySelectorAll({selector:?})].some(it => it.innerText.includes({text:?}))"
    );
    browser.wait(text, &script).map(drop)
}

/// Waits until the run's share link contains the action.
pub(super) fn wait_for_action(browser: &Browser<'_>, action: &str) -> TestResult {
    let script = format!(
        "return new URLSearchParams(raftworks.link().split('#')[1]).getAll('do').some(it => it.includes({action:?}))"
    );
    browser.wait(action, &script).map(drop)
}

fn events(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.click("[data-tab=events]")?;
    // The list follows the playhead, and its current row matches the caption while stepping.
    let same = "const row = document.querySelector('[data-part=events] .now'); return row && +row.dataset.event + 1 === raftworks.state().event && row.querySelector('.event-text').innerText === document.querySelector('.headline').innerText";
    browser.wait("the row at the playhead", same)?;
    browser.run("raftworks.seekTime(600000); raftworks.seek(raftworks.state().event)")?;
    browser.wait("the current row to follow a seek", same)?;
    let rows = "return [...document.querySelectorAll('[data-part=events] [data-event]')].map(e => +e.dataset.event)";
    let number = browser.run(rows)?[1].clone();
    browser.click(&format!("[data-event='{number}']"))?;
    browser.wait(
        "the playhead to move to the clicked event",
        &format!("return raftworks.state().event === {number} + 1"),
    )?;
    let search = "[data-part=search]";
    set_field(browser, search, "kind:vote sevrer:3")?;
    wait_for_text(browser, ".search-status", "Column 11")?;
    set_field(browser, search, "kind:leader")?;
    wait_for_text(browser, ".search-status", "found")?;
    browser.run("raftworks.seek(0)")?;
    browser.click("[data-action=match-next]")?;
    browser.wait("the first leader", "return raftworks.state().event > 0 && document.querySelector('.headline').innerText.includes('becomes leader')")?;
    // The query survives switching tabs.
    browser.click("[data-tab=logs]")?;
    browser.click("[data-tab=events]")?;
    let line = browser.wait(
        "the restored search query",
        "return document.querySelector('[data-part=search]')?.value",
    )?;
    check_eq("the restored search query", line, json!("kind:leader"))
}

/// With 300,000 events, only the visible rows are rendered and searching does not block the UI.
fn long_search(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.open('servers 5\\nclient pause 0ms\\n'); raftworks.pause(); raftworks.seek(300000)")?;
    browser.click("[data-tab=events]")?;
    browser.wait(
        "a virtualized list of rows",
        "const n = document.querySelectorAll('[data-event]').length; return n > 3 && n < 60",
    )?;
    set_field(browser, "[data-part=search]", "nothing says this")?;
    browser.wait(
        "search progress",
        "return /[1-9]\\d?% searched/.test(document.querySelector('.search-status').innerText)",
    )?;
    browser.click("[data-action=search-stop]")?;
    browser.click("[data-action=search-go-on]")?;
    wait_for_text(browser, ".search-status", "0 events found")?;
    // An empty result suggests what to try.
    wait_for_text(browser, "[data-part=nothing-found]", "Remove a filter")
}

fn upcoming_events(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.click("[data-tab=next]")?;
    browser.wait("two messages in flight", "if (document.querySelectorAll('[data-part=coming] [data-next=message]').length < 2) { raftworks.step(1); return false; } return true")?;
    browser.wait_for_render()?;
    // Delivering the last message now moves it to the top of the list.
    let last = "const rows = [...document.querySelectorAll('[data-part=coming] [data-next=message]')]; const it = rows.at(-1); it.querySelector('[data-action=next-now]').id = 'chosen'; return it.querySelector('.next-text').innerText.replace(/:[^:]*$/, '')";
    let text = browser.run(last)?;
    browser.click("#chosen")?;
    browser.wait("the chosen message to be first in the queue", &format!("return document.querySelector('[data-part=coming] li .next-text').innerText.startsWith({text})"))?;
    browser.wait("a message in flight", "if (!document.querySelector('[data-part=coming] [data-next=message]')) { raftworks.step(1); return false; } return true")?;
    browser.wait_for_render()?;
    browser.click("[data-next=message] [data-action=next-hold]")?;
    browser.wait(
        "the message to be held",
        "return raftworks.state().messages.some(m => m.held)",
    )?;
    browser.click("[data-next=message] [data-action=next-release]")?;
    browser
        .wait(
            "the message to be released",
            "return !raftworks.state().messages.some(m => m.held)",
        )
        .map(drop)
}

fn hover_highlight(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let highlighted = "return [...new Set([...document.querySelectorAll('.server[data-lit]')].map(it => it.dataset.key))]";
    let (x, y) = browser.center_of(".logs tbody tr:nth-child(4) td.entry")?;
    browser.hover_at(x, y)?;
    browser.wait_for_render()?;
    check_eq(
        "the highlighted server in the cluster view",
        browser.run(highlighted)?,
        json!(["server-4"]),
    )?;
    // Keyboard focus highlights like hovering does, including in the logs.
    browser.hover_at(5.0, 5.0)?;
    browser.run("document.querySelector('[data-key=server-2]').focus()")?;
    browser.wait_for_render()?;
    let rows = "return [...document.querySelectorAll('.logs th.row-name[data-lit]')].map(it => it.innerText.slice(0, 2))";
    check_eq("the highlighted log row", browser.run(rows)?, json!(["S2"]))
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
    for action in [
        "unfold-heartbeats",
        "zoom-in",
        "zoom-out",
        "zoom-all",
        "by-event",
        "by-time",
    ] {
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
        "const turn = ctrlKey => document.querySelector('{CANVAS}').dispatchEvent(new WheelEvent('wheel', {{ bubbles: true, cancelable: true, ctrlKey, deltaY: -240 }})); return [turn(false), turn(true)]"
    );
    check_eq(
        "whether the wheel scrolls the page, without and with Ctrl",
        browser.run(&wheel)?,
        json!([true, false]),
    )?;
    browser.click("[data-action=zoom-all]")?;
    browser.wait_for_render()?;
    // `pointercancel` ends the gesture, so a later `pointerup` does not count as a click.
    browser.run(&format!(
        "for (const type of ['pointerdown', 'pointercancel', 'pointerup']) document.querySelector('{CANVAS}').dispatchEvent(new PointerEvent(type, {{ bubbles: true, clientX: {x} - 150, clientY: {y} }}))"
    ))?;
    browser.wait_for_render()?;
    check_eq(
        "the current event after a canceled gesture",
        &browser.state()?["event"],
        &event,
    )?;
    browser.drag(&[(x - 150.0, y)])?;
    browser.wait(
        "the playhead to move",
        &format!("return raftworks.state().event !== {event}"),
    )?;
    // The selection is shared with the other views.
    browser.click("[data-lane='1']")?;
    wait_for_text(browser, "[data-part=about]", "Server 2")?;
    browser.run("window.saved = []; const make = URL.createObjectURL; URL.createObjectURL = blob => { window.saved.push(blob); return make.call(URL, blob); }")?;
    browser.click("[data-action=diagram-save]")?;
    for (index, action) in ["save-svg", "save-shiviz"].into_iter().enumerate() {
        browser.click(&format!("[data-action={action}]"))?;
        browser.wait(action, &format!("return window.saved.length > {index}"))?;
    }
    let texts = browser.run("return Promise.all(window.saved.map(b => b.text()))")?;
    let begins = |n: usize, with: &str| texts[n].as_str().is_some_and(|it| it.starts_with(with));
    check(
        "the exports are an SVG and a ShiViz log",
        begins(0, "<svg") && begins(1, "(?<event>"),
    )
}

fn sequence_by_touch(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    show_sequence(browser)?;
    let (x, y) = browser.center_of(CANVAS)?;
    check_redraws(browser, "panning by touch redraws the diagram", || {
        browser.drag(&[(x, y), (x + 90.0, y)])
    })?;
    let event = browser.state()?["event"].clone();
    browser.drag(&[(x - 60.0, y)])?;
    browser
        .wait(
            "the playhead to move",
            &format!("return raftworks.state().event !== {event}"),
        )
        .map(drop)
}

fn branch_comparison(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    run_command(browser, "compare two branches")?;
    browser.click("[data-action=vary-pre-vote-on]")?;
    browser.wait(
        "two cluster views",
        "return document.querySelectorAll('[data-part=compare] .cluster .server').length === 10",
    )?;
    browser.wait(
        "the list of differences",
        "return document.querySelector('[data-part=differences]').innerText.length > 20",
    )?;
    browser.click("[data-action=first-difference]")?;
    browser.wait(
        "the playhead to move to the first difference",
        "const s = raftworks.state(); return s.time_us < 500000 && s.event > 0",
    )?;
    // Both branches play on the same clock.
    browser.run("raftworks.speed(0.5)")?;
    browser.wait(
        "playback to advance, across any captions",
        "if (!raftworks.state().playing) raftworks.play(); return raftworks.state().time_us > 700000",
    )?;
    browser.run("raftworks.pause()")?;
    browser.wait("a leader in the other branch", "return document.querySelectorAll('[data-part=compare-there] .server path.body').length === 1").map(drop)
}

fn link_settings(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.click("[data-key=link-1-2]")?;
    browser.wait(
        "the link's menu",
        "return !!document.querySelector('[data-part=verbs]')",
    )?;
    browser.press(&["Enter"])?;
    let slider = "[data-control=loss]";
    let (x, y) = browser.center_of(slider)?;
    let width = browser.run(&format!(
        "return document.querySelector('{slider}').getBoundingClientRect().width"
    ))?;
    browser.drag(&[(x + width.as_f64().unwrap_or_default() / 4.0, y)])?;
    wait_for_action(browser, "set 1 -> 2 loss")?;
    browser.click("[data-scope=both]")?;
    browser.wait_for_render()?;
    set_field(browser, "[data-setting=latency]", "80ms..120ms")?;
    wait_for_action(browser, "set 2 -> 1 latency 80ms..120ms")?;
    wait_for_text(
        browser,
        "[data-description=latency]",
        "more than half the minimum election timeout",
    )?;
    set_field(browser, "[data-setting=jitter]", "soon")?;
    browser
        .wait(
            "the validation error",
            "return !!document.querySelector('[data-part=inspector] [role=alert]')",
        )
        .map(drop)
}

fn members(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open(
        browser,
        "servers 5\nseed 3\nmembers 1 2 3\noption catch-up off\n",
        1_000,
    )?;
    run_command(browser, "change membership")?;
    for id in [4, 5] {
        browser.wait("the form", &format!("const f = document.querySelector('[data-member=\"{id}\"]'); if (!f) return false; f.selectedIndex = 0; f.dispatchEvent(new Event('change', {{ bubbles: true }})); return true"))?;
        browser.wait_for_render()?;
    }
    browser.click("[name=stay]")?;
    browser.click("[data-action=reconfigure]")?;
    browser.wait(
        "the joint configuration",
        "return raftworks.state().servers.some(s => s.configuration.outgoing.length === 3)",
    )?;
    let advance = "raftworks.seekTime(raftworks.state().time_us + 1000000)";
    browser.run(advance)?;
    browser.click("[data-action=leave-joint]")?;
    browser.run(advance)?;
    browser.wait(
        "all servers to leave the joint configuration",
        "return raftworks.state().servers.every(s => s.configuration.outgoing.length === 0 && s.configuration.voters.length === 5)",
    )?;
    check_eq("violations", &browser.state()?["violations"], &json!([]))
}

fn add_server(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open(browser, "servers 5\nseed 3\nclient pause 100ms\n", 1_000)?;
    run_command(browser, "change membership")?;
    browser.click("[data-action=add-member]")?;
    wait_for_text(browser, ".headline", "Server 6 started with an empty log.")?;
    browser.run("raftworks.seekTime(2000000)")?;
    wait_for_text(browser, ".headline", "Server 6 became a voter.")?;
    browser.wait(
        "a sixth row",
        "return !!document.querySelector('[data-member=\"6\"]')",
    )?;
    // The selected server does not exist before it is added.
    browser.click("[data-key=server-6] .body")?;
    browser.press(&["v"])?;
    browser.click("[data-command=close-panel]")?;
    let tabs = "[...document.querySelectorAll('[role=tab][data-tab]')]";
    let count = browser.wait("the tabs", &format!("return {tabs}.length"))?;
    for tab in 0..count.as_u64().unwrap_or_default() {
        browser.run(&format!("{tabs}[{tab}].click()"))?;
        for (time_us, servers) in [(500_000, 5), (2_000_000, 6)] {
            browser.run(&format!("raftworks.seekTime({time_us})"))?;
            browser.wait_for_render()?;
            let actual = browser.run("return raftworks.state().servers.length")?;
            check_eq("servers", &actual, &json!(servers))?;
        }
    }
    check_eq("violations", &browser.state()?["violations"], &json!([]))
}

fn options(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.press(&["o"])?;
    browser.click("[data-setting=pre-vote]")?;
    wait_for_action(browser, "switch pre-vote on")?;
    // An invalid value shows an error next to the field and changes nothing.
    let events = browser.state()?["events"].clone();
    set_field(browser, "[data-setting=lease]", "drif 1%")?;
    wait_for_text(browser, ".sidebar", "did you mean \u{201c}drift\u{201d}?")?;
    check_eq("events", &browser.state()?["events"], &events)?;
    set_field(browser, "[data-setting=heartbeat]", "140ms")?;
    wait_for_text(
        browser,
        "[data-part=timer-warning]",
        "Fewer than two heartbeats",
    )?;
    // An option that is applied from the start opens a second run for comparison.
    browser.click("[data-action=switch-beside]")?;
    browser.click("[data-setting=check-quorum]")?;
    let both = "return !!document.querySelector('[data-part=compare] .differences')";
    browser.wait("both runs", both).map(drop)
}

fn requests(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open(browser, "servers 3\nseed 3\n", 1_000)?;
    let follower = "return raftworks.state().servers.find(s => s.role === 'follower').id";
    let follower = browser.run(follower)?;
    browser.press(&[&follower.to_string()])?;
    browser.press(&["Enter"])?;
    set_field(browser, "[name=key]", "colour")?;
    set_field(browser, "[name=value]", "deep blue")?;
    browser.click("[data-action=send-write]")?;
    browser.wait(
        "the request",
        &format!("return raftworks.state().clients[0].asked === {follower}"),
    )?;
    browser.run("raftworks.seekTime(raftworks.state().time_us + 500000)")?;
    browser.wait(
        "all servers to apply the write",
        "return raftworks.state().servers.every(s => s.state.colour === 'deep blue')",
    )?;
    browser.press(&["Escape", "Escape"])?;
    browser.wait_for_render()?;
    browser.press(&["w"])?;
    browser.wait("the form", "const f = document.querySelector('[name=ask]'); if (!f) return false; f.selectedIndex = 1; f.dispatchEvent(new Event('change', { bubbles: true })); return true")?;
    browser.wait_for_render()?;
    set_field(browser, "[name=key]", "colour")?;
    browser.click("[data-action=send-write]")?;
    browser.run("raftworks.seekTime(raftworks.state().time_us + 500000)")?;
    check_eq(
        "completed requests",
        &browser.state()?["clients"][0]["completed"],
        &json!(2),
    )
}

fn verdicts(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.click("[data-command=properties]")?;
    wait_for_text(
        browser,
        "[data-part=linearizability]",
        "the log order is a valid linearization",
    )?;
    browser.click("[data-action=settle]")?;
    wait_for_text(browser, "[data-part=recovery]", "The cluster recovers")?;
    let kept = browser.run("return raftworks.state().playing")?;
    check_eq("playing", kept, Value::Bool(false))
}

/// On a slow machine, Yew yields between rendering the menu and the effect that positions it.
fn menu_in_place(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.wait("the lazy module", "return !!document.querySelector('.why')")?;
    browser.run(include_str!("../scripts/slow_menu.js"))?;
    browser.click("[data-key=server-2] .body")?;
    let placed = "return !!document.querySelector('[data-part=verbs][data-placed]')";
    browser.wait("the menu", placed)?;
    browser.wait_for_render()?;
    let was_late = browser.run("return menu.wasLate")?;
    check_eq("Yew has yielded", was_late, json!(true))?;
    let positions = browser.run("return menu.positions.size")?;
    check_eq("the number of positions", positions, json!(1))
}

/// A crash that would make the cluster unavailable asks for confirmation and offers a safe
/// alternative.
fn preflight_confirmation(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open(browser, "servers 5\nat 1s crash 4\nat 1s crash 5\n", 2_000)?;
    let up = "return raftworks.state().servers.filter(server => server.up).length";
    browser.click("[data-key=server-2] .body")?;
    browser.click("[data-part=verbs] button")?;
    wait_for_text(browser, "[data-part=gate]", "This would stop all writes.")?;
    check_eq(
        "running servers before confirmation",
        browser.run(up)?,
        3.into(),
    )?;
    let inside = "const [a, b] = ['.gate', '.stage'].map(it => document.querySelector(it).getBoundingClientRect()); return a.left >= b.left && a.right <= b.right && a.bottom <= b.bottom";
    browser.wait("the confirmation to fit inside the cluster view", inside)?;
    browser.press(&["Escape"])?;
    browser.wait(
        "the confirmation to close",
        "return !document.querySelector('.gate')",
    )?;
    browser.click("[data-part=verbs] button")?;
    browser.click("[data-command=safe-first]")?;
    browser.wait("the servers to restart", &format!("{up} === 5"))?;
    // The cluster now tolerates failures, so no confirmation is needed.
    browser.click("[data-key=server-3] .body")?;
    browser.click("[data-part=verbs] button")?;
    browser
        .wait("the server to crash", &format!("{up} === 4"))
        .map(drop)
}

/// The same run violates a property with the rule disabled and passes with it enabled.
fn disable_rule(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let expect_part = |part: &str| {
        let expect_part = format!("return !!document.querySelector('[data-part={part}]')");
        browser.wait(part, &expect_part).map(drop)
    };
    browser.click("[data-nav=break-it]")?;
    browser.click("[data-rule=one-vote]")?;
    expect_part("broken")?;
    // Meanwhile, web workers fuzz the user's own cluster.
    wait_for_text(browser, ".narration", "Reproduce in my cluster")?;
    browser.click("[data-command=another-failure]")?;
    let found = "return document.body.innerText.includes('found by fuzzing your cluster')";
    browser.wait("a counterexample in the user's cluster", found)?;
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
    let is_marked = "return +document.querySelector('li:first-child > [data-step][aria-current]')?.dataset.step + 1 === raftworks.state().event";
    browser.wait("the first step to be marked", is_marked)?;
    // A second rule is disabled by clicking its text, and either one can be enabled again.
    browser.click("[data-command=disable-another]")?;
    browser.click("[data-rule=commit-majority] span")?;
    wait_for_text(browser, ".modified", "2 rules")?;
    expect_part("broken")?;
    browser.click("[data-part=disabled-rules] [data-rule=commit-majority]")?;
    wait_for_text(browser, "[data-part=broken]", "Two leaders")?;
    browser.click("[data-command=enable-rule]")?;
    browser.click("[data-command=all-rules]")?;
    expect_part("rules")?;
    run_command(browser, "the election restriction")?;
    expect_part("where")?;
    browser.click("[data-nav=break-it]")?;
    browser.click("[data-rule=one-vote]")?;
    browser.click("[data-command=back-to-the-course]")?;
    wait_for_text(browser, ".learn .breadcrumb", "The election restriction")
}
