//! Tests the Explore tab as an engineer uses it: each common job within its budget of clicks, by
//! keyboard and by touch, on a cluster that nothing else changes.

use serde_json::{Value, json};

use super::{BrowserTest, chromium_only, journey, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::server::TestServer;

const EXPLORE: &str = "index.html#tab=explore";

pub(super) const TESTS: &[BrowserTest] = &[
    journey(test(
        "explore_jobs_take_few_clicks",
        EXPLORE,
        |browser, server| do_all(browser, server, Input::Mouse),
    )),
    chromium_only(test(
        "explore_jobs_can_be_done_by_keyboard",
        EXPLORE,
        |browser, server| do_all(browser, server, Input::Keyboard),
    )),
    BrowserTest {
        device: DeviceProfile::SHORT_PHONE,
        ..test("explore_jobs_take_few_taps", EXPLORE, |browser, server| {
            do_all(browser, server, Input::Touch)
        })
    },
    chromium_only(test(
        "the_first_server_is_two_tab_stops_away",
        EXPLORE,
        tab_stops,
    )),
    test("explore_runs_to_the_next_change", EXPLORE, next_change),
    test(
        "a_dropped_scenario_opens_in_explore",
        "index.html",
        dropped_scenario,
    ),
    test("explore_does_nothing_by_itself", "index.html", untouched),
    test(
        "explore_survives_other_tabs_and_a_reload",
        EXPLORE,
        other_tabs,
    ),
    chromium_only(test("explore_resumes_after_the_search", EXPLORE, search)),
    test("explore_keeps_its_column_in_place", EXPLORE, column),
    test("explore_shows_all_of_a_long_caption", EXPLORE, long_caption),
];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Input {
    Mouse,
    Keyboard,
    Touch,
}

/// One step of a job.
#[derive(Clone, Copy)]
enum Step {
    /// Selects the initial leader.
    Leader,
    /// Selects one of the initial followers, always the same.
    Follower,
    /// Presses the button with this `data-command`. The keyboard uses this shortcut or, if it is
    /// empty, the Tab order.
    Command(&'static str, &'static str),
    /// Taps the button with this `data-command`, on a phone only.
    OnPhone(&'static str),
    /// Sets the control with this name to a choice.
    Choice(&'static str, &'static str),
    /// Presses the link to a panel.
    Panel(&'static str),
    /// Lets a simulated second pass, as while a user looks for the next button.
    Wait,
}

/// A job, the clicks that it may take, and its result.
struct Job {
    name: &'static str,
    max_clicks: usize,
    /// An action that is performed before the job starts.
    given: Option<&'static str>,
    steps: &'static [Step],
    /// JavaScript condition on the run's `state` and its initial `leader` and `follower`.
    /// Declarations may precede it, the last of which must end in a semicolon and a space.
    result: &'static str,
}

/// Number of taps that a phone may need beyond a job's clicks.
const EXTRA_TAPS: usize = 2;

const GOT_SNAPSHOT: &str = "follower.snapshot_index === 5 && follower.state.x === '4'";

const JOBS: &[Job] = {
    use Step::{Choice, Command, Follower, Leader, OnPhone, Panel, Wait};
    &[
        Job {
            name: "crash the leader",
            max_clicks: 2,
            given: None,
            steps: &[Leader, Command("Crash", "c"), Wait],
            result: "!leader.up \
                && state.servers.some(server => server.up && server.role === 'leader')",
        },
        Job {
            name: "write to a chosen server",
            max_clicks: 2,
            given: None,
            steps: &[Follower, Command("Write here", "w"), Wait],
            result: "state.last_action === `submit write x=4 to ${follower.id}` \
                && follower.state.x === '4'",
        },
        Job {
            name: "partition the leader with one follower",
            max_clicks: 4,
            given: None,
            steps: &[
                Command("partition", "x"),
                Leader,
                Follower,
                Command("cut-sides", "Enter"),
            ],
            result: "const side = id => id === leader.id || id === follower.id; \
                state.cut.length === 12 && state.cut.every(([a, b]) => side(a) !== side(b))",
        },
        Job {
            name: "switch PreVote on",
            max_clicks: 2,
            given: None,
            steps: &[
                OnPhone("more-tools"),
                Panel("settings"),
                Choice("pre-vote", "on"),
            ],
            result: "state.last_action === 'switch pre-vote on'",
        },
        Job {
            name: "add a sixth voter",
            max_clicks: 2,
            given: None,
            steps: &[OnPhone("more-tools"), Command("add-server", "a"), Wait],
            result: "state.servers.length === 6 \
                && state.servers.every(server => server.configuration.voters.length === 6)",
        },
        Job {
            name: "see nextIndex and matchIndex",
            max_clicks: 1,
            given: None,
            steps: &[OnPhone("more-tools"), Panel("values")],
            result: "const table = document.querySelector('[data-part=indexes] table'); \
                const row = table?.tBodies[0].rows[follower.id - 1]; \
                row?.checkVisibility() \
                && [...row.querySelectorAll('td')].map(cell => cell.innerText).join() === '4,4,4,5'",
        },
        Job {
            name: "force a snapshot onto an isolated follower",
            max_clicks: 6,
            // Otherwise the follower deposes the leader when it reconnects.
            given: Some("switch pre-vote on"),
            steps: &[
                Follower,
                Command("Isolate", "i"),
                OnPhone("close-panel"),
                Command("write", ""),
                Wait,
                Leader,
                Command("Take snapshot", ""),
                OnPhone("close-panel"),
                Command("heal", "h"),
                Wait,
            ],
            result: GOT_SNAPSHOT,
        },
        Job {
            name: "force a snapshot onto a crashed follower",
            max_clicks: 7,
            given: None,
            steps: &[
                Follower,
                Command("Crash", "c"),
                OnPhone("close-panel"),
                Command("write", ""),
                Wait,
                Leader,
                Command("Take snapshot", ""),
                Follower,
                Command("Restart", "c"),
                Wait,
            ],
            result: GOT_SNAPSHOT,
        },
        Job {
            name: "remove a follower",
            max_clicks: 2,
            given: None,
            steps: &[Follower, Command("Remove", ""), Wait],
            result: "leader.configuration.voters.length === 4 \
                && !leader.configuration.voters.includes(follower.id)",
        },
        Job {
            name: "undo",
            max_clicks: 1,
            given: Some("crash 1"),
            steps: &[Command("undo", "u")],
            result: "leader.up \
                && !state.last_action \
                && document.querySelector('[data-command=redo]')?.title.includes(`Crash: S${leader.id}`)",
        },
    ]
};

fn do_all(browser: &Browser<'_>, server: &TestServer, input: Input) -> TestResult {
    for job in JOBS {
        browser.load(&server.url(EXPLORE))?;
        browser.wait_ready()?;
        do_job(browser, job, input).map_err(|error| error.context(job.name))?;
    }
    Ok(())
}

fn do_job(browser: &Browser<'_>, job: &Job, input: Input) -> TestResult {
    let id_of = |role: &str| {
        browser.run(&format!(
            "return raftworks.state().servers.find(server => server.role === '{role}').id"
        ))
    };
    let (leader, follower) = (id_of("leader")?, id_of("follower")?);
    if let Some(action) = job.given {
        browser.run(&format!("raftworks.act('{action}')"))?;
    }

    let mut clicks = 0;
    for step in job.steps {
        wait_for_panels(browser)?;
        match *step {
            Step::Leader => select(browser, &leader, input)?,
            Step::Follower => select(browser, &follower, input)?,
            Step::Command(name, key) => press(browser, &command(name), key, input)?,
            Step::Panel(name) => press(browser, &format!("[data-tab={name}]"), "", input)?,
            Step::Choice(control, choice) => {
                let button = format!("[data-control={control}] [data-choice={choice}]");
                press(browser, &button, "", input)?;
            }
            Step::OnPhone(name) if input == Input::Touch => {
                press(browser, &command(name), "", input)?;
            }
            Step::OnPhone(_) => continue,
            Step::Wait => {
                browser.run("raftworks.seekTime(raftworks.state().time_us + 1000000)")?;
                continue;
            }
        }
        clicks += 1;
    }

    let extra_taps = if input == Input::Touch { EXTRA_TAPS } else { 0 };
    let max_clicks = job.max_clicks + extra_taps;
    check(
        &format!("{clicks} clicks are at most {max_clicks}"),
        clicks <= max_clicks,
    )?;

    let (setup, result) = job.result.rsplit_once("; ").unwrap_or(("", job.result));
    let script = format!(
        r"
        const state = raftworks.state();
        const leader = state.servers[{leader} - 1];
        const follower = state.servers[{follower} - 1];
        {setup};
        return {result};"
    );
    browser.wait(result, &script)?;
    check_eq("violations", &browser.state()?["violations"], &json!([]))
}

/// Waits until the panels are loaded and all views show the current state.
fn wait_for_panels(browser: &Browser<'_>) -> TestResult {
    let is_loaded = "return !!document.querySelector('.column-foot, .open-panel')";
    browser.wait("the panels", is_loaded)?;

    // During playback the views take turns to update, but pausing updates them all.
    let was_playing = browser.state()?["playing"] == true;
    if was_playing {
        browser.run("raftworks.pause()")?;
        browser.wait_for_render()?;
        browser.run("raftworks.play()")?;
    }
    browser.wait_for_render()
}

fn select(browser: &Browser<'_>, id: &Value, input: Input) -> TestResult {
    match input {
        Input::Keyboard => browser.press(&[&id.to_string()]),
        Input::Mouse | Input::Touch => browser.click(&format!("[data-key=server-{id}] .body")),
    }
}

fn command(name: &str) -> String {
    format!("[data-command='{name}']")
}

fn press(browser: &Browser<'_>, button: &str, key: &str, input: Input) -> TestResult {
    const MAX_TAB_STOPS: usize = 80;

    if input != Input::Keyboard {
        return browser.click(button);
    }
    if !key.is_empty() {
        return browser.press(&[key]);
    }

    let has_focus = format!("return document.activeElement.matches({button:?})");
    for _ in 0..MAX_TAB_STOPS {
        browser.press(&["Tab"])?;
        if browser.run(&has_focus)? == true {
            return browser.press(&["Enter"]);
        }
    }
    Err(format!("the Tab key does not reach {button}").into())
}

/// Script that returns what the user can change about the cluster.
const CLUSTER: &str = r"
    const state = raftworks.state();
    return [state.servers, state.cut, state.last_action, state.caption, state.clients.length];";

fn untouched(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.click("[data-nav=explore]")?;
    let is_healthy = r"
        const { servers } = raftworks.state();
        return (
            !!document.querySelector('.toolbar') &&
            servers.length === 5 &&
            servers.every((server) => server.up && server.commit_index === 4)
        );";
    browser.wait("a healthy cluster of five", is_healthy)?;
    let before = browser.run(CLUSTER)?;

    browser.run("raftworks.speed(100)")?;
    let has_played = r"
        const state = raftworks.state();
        return state.playing && state.time_us > 30000000;";
    browser.wait("half a simulated minute to pass", has_played)?;
    check_eq("the cluster", browser.run(CLUSTER)?, before)
}

fn switch_tab(browser: &Browser<'_>, tab: &str) -> TestResult {
    browser.click(&format!("[data-nav={tab}]"))?;
    let is_current = format!("return !!document.querySelector('[data-nav={tab}][aria-current]')");
    browser.wait(tab, &is_current).map(drop)
}

fn other_tabs(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.pause(); raftworks.act('crash 2'); raftworks.speed(0.2)")?;
    let state = r"
        const state = raftworks.state();
        return [raftworks.digest(), state.time_us, state.speed, state.playing];";
    let before = browser.run(state)?;

    for tab in ["learn", "break-it", "labs"] {
        switch_tab(browser, tab)?;
        check_eq(
            "the last action",
            &browser.state()?["last_action"],
            &Value::Null,
        )?;

        browser.run("raftworks.act('crash 1'); raftworks.speed(0.01); raftworks.play()")?;
        switch_tab(browser, "explore")?;
        check_eq(
            &format!("Explore after {tab}"),
            browser.run(state)?,
            before.clone(),
        )?;
    }

    switch_tab(browser, "break-it")?;
    browser.wait("the URL", "return location.hash.includes('tab=break-it')")?;

    // The page may update its URL after the reload has started.
    let reload = r"
        addEventListener('pagehide', () => history.replaceState(null, '', '#tab=break-it'), true);
        raftworks.pause();
        window.isOld = true;
        location.reload();";
    browser.run(reload)?;
    browser.wait(
        "the page to reload",
        "return !window.isOld && !!window.raftworks",
    )?;

    switch_tab(browser, "explore")?;
    check_eq(
        "the digest after a reload",
        &browser.run(state)?[0],
        &before[0],
    )
}

fn search(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    super::reachability::run_command(browser, "crash 3")?;
    let resumed = r"
        const state = raftworks.state();
        return state.playing && !state.servers[2].up;";
    browser.wait("playback to resume", resumed).map(drop)
}

/// Script that defines `box(selector)` and `isInside(inner, outer)`.
const GEOMETRY: &str = r"
    const box = (selector) => document.querySelector(selector).getBoundingClientRect();
    const isInside = (a, b) => a.top >= b.top - 1 && a.bottom <= b.bottom + 1;";

fn column(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let holds = |what: &str, condition: &str| {
        browser
            .wait(what, &format!("{GEOMETRY} return {condition}"))
            .map(drop)
    };

    wait_for_panels(browser)?;
    let links_top = format!("{GEOMETRY} return Math.round(box('.panel-links').top)");
    let top = browser.run(&links_top)?;

    let step_into_a_write = r"
        raftworks.act('crash follower');
        raftworks.act('write x=4');
        raftworks.pause();
        while (!raftworks.state().servers.some((server) => server.log.length === 5))
            raftworks.step(1);";
    browser.run(step_into_a_write)?;
    browser.wait_for_render()?;
    browser.press(&["m"])?;
    holds(
        "all fields of the message",
        "!!document.querySelector('.facts dd') && isInside(box('.facts'), box('.open-panel'))",
    )?;

    browser.click("[data-command=close-panel]")?;
    browser.click("[data-tab=events]")?;
    browser.click("[data-part=why] > button")?;
    let has_room = r"!!document.querySelector('.answer li')
        && [...document.querySelectorAll('.event-row')]
            .filter((row) => isInside(row.getBoundingClientRect(), box('.rows'))).length >= 6
        && isInside(box('.rows'), box('.open-panel'))";
    holds("six events beside the causes of one", has_room)?;

    browser.click("[data-command=close-panel]")?;
    let crash_all = r"
        raftworks.act('crash 1');
        raftworks.act('crash 1');
        raftworks.act('crash all');
        raftworks.play();";
    browser.run(crash_all)?;
    holds(
        "a suggested repair",
        "!!document.querySelector('[data-command=restart]:not([aria-disabled])')",
    )?;
    check_eq("the top of the links", browser.run(&links_top)?, top)?;

    browser.click("[data-command=partition]")?;
    holds(
        "the partition bar below the cluster",
        "box('[data-part=sides]').top >= box('.stage').bottom",
    )
}

fn long_caption(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    wait_for_panels(browser)?;
    let act = r"
        raftworks.act('partition 1 2 | rest');
        raftworks.act('write x=4 to 1');
        raftworks.act('abandon');
        raftworks.act('write x=5 to 1');
        raftworks.act('crash 2');
        raftworks.seekTime(3000001);";
    browser.run(act)?;

    let is_long = r"
        return document
            .querySelector('.sentence')
            .innerText.includes('S2 is down. S1 and S2 are partitioned');";
    browser.wait("a long caption", is_long)?;

    let is_whole = r"
        const text = document.querySelector('.narration-text');
        return text.scrollHeight <= text.clientHeight + 1;";
    check_eq(
        "the whole caption is visible",
        browser.run(is_whole)?,
        json!(true),
    )
}

fn tab_stops(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    wait_for_panels(browser)?;
    browser.press(&["Tab"])?;
    browser.press(&["Enter"])?;
    let focused = browser.run("return document.activeElement.dataset.key")?;
    check_eq(
        "the focus after the skip button",
        focused,
        json!("server-1"),
    )?;

    let first_stop =
        "return document.querySelector('main :is(button, summary, [tabindex=\"0\"])').dataset.key";
    let first = browser.run(first_stop)?;
    check_eq(
        "the first tab stop below the header",
        first,
        json!("server-1"),
    )
}

fn next_change(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    wait_for_panels(browser)?;
    browser.run("raftworks.pause(); raftworks.act('write x=4 to leader')")?;

    browser.click("[data-command=next-change]")?;
    let is_appended = r"
        const state = raftworks.state();
        return (
            !state.playing &&
            state.servers
                .filter((server) => server.log.length === 5)
                .map((server) => server.role)
                .join() === 'leader'
        );";
    browser
        .wait("only the leader to have the entry", is_appended)
        .map(drop)
}

fn dropped_scenario(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let drop_file = |text: &str| {
        let script = format!(
            r"
            const dataTransfer = new DataTransfer();
            dataTransfer.items.add(new File([{}], 'mine.raft'));
            document.body.dispatchEvent(
                new DragEvent('drop', {{ dataTransfer, bubbles: true, cancelable: true }}),
            );",
            json!(text)
        );
        browser.run(&script)
    };

    drop_file("servers 7\n")?;
    let is_open = r"
        return (
            !!document.querySelector('.player.explore') && raftworks.state().servers.length === 7
        );";
    browser.wait("the scenario", is_open)?;

    drop_file("servers 3\nat 1s crsh 2\n")?;
    let error = r"
        const text = document.querySelector('[data-part=notice]')?.innerText;
        return !!text?.includes('mine.raft') && text.includes('line 2');";
    browser.wait("the error with its position", error)?;
    check_eq(
        "the scenario is still open",
        browser.run(is_open)?,
        json!(true),
    )
}
