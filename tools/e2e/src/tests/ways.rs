//! Checks that every feature is reachable in at most two actions by mouse, touch and keyboard, and
//! that the layout does not shift unless the view or the membership changes.
//!
//! To cover a new feature, add a row to [`ROUTES`].

use serde_json::{Value, json};

use super::{Test, once, test};
use crate::browser::{Browser, Look, Step, check};
use crate::failure::Failure;
use crate::server::Server;

pub(super) const TESTS: &[Test] = &[
    test("every_task_can_be_done_by_mouse", "index.html", by_mouse),
    Test {
        look: Look::PHONE,
        ..test("every_task_can_be_done_by_touch", "index.html", by_touch)
    },
    once(test(
        "every_task_can_be_done_by_keyboard",
        "index.html",
        by_keyboard,
    )),
];

/// A paused run in which server 3 is down and server 5 leads term 2.
const RUN: &str = "index.html#v=2&scenario=leader-crash&at=224";
/// URL of a first visit.
const FIRST: &str = "index.html";

/// The actions that reach one feature, for each input method. An action is a key, a CSS selector to
/// click, or a command to pick from the search, such as `>other timing`.
struct Way {
    /// Start URL.
    from: &'static str,
    what: &'static str,
    by_mouse: &'static [&'static str],
    /// Actions on a phone, if they differ from those for the mouse.
    by_touch: Option<&'static [&'static str]>,
    by_keys: &'static [&'static str],
    /// JavaScript expression that is true once the feature is reached.
    reached: &'static str,
    /// Whether the layout may change, because the view or the membership does.
    moves: bool,
}

const fn way(
    what: &'static str,
    by_mouse: &'static [&'static str],
    by_keys: &'static [&'static str],
    reached: &'static str,
) -> Way {
    Way {
        from: RUN,
        what,
        by_mouse,
        by_touch: None,
        by_keys,
        reached,
        moves: false,
    }
}

impl Way {
    const fn on_a_phone(self, by_touch: &'static [&'static str]) -> Way {
        Way {
            by_touch: Some(by_touch),
            ..self
        }
    }

    const fn moving(self) -> Way {
        Way {
            moves: true,
            ..self
        }
    }

    const fn at_first(self) -> Way {
        Way {
            from: FIRST,
            ..self
        }
    }
}

const TITLE: &str = "[data-menu=title] summary";
const MORE: &str = "[data-menu=more] summary";
const CLUSTER: &str = "[data-menu^=cluster-menu] summary";
const FIND: &str = "[data-does=find]";
const PANELS: &str = "[data-does=panels]";
const SERVER: &str = "[data-key=server-2] .body";
const CRASHED: &str = "[data-key=server-3] .body";
const LINK: &str = "[data-key=link-1-2]";
const MESSAGE: &str = ".message .body";
const YOU: &str = "[data-key=client-0] .person";

#[rustfmt::skip]
const WAYS: &[Way] = &[
    // Tabs.
    way("Learn", &["[data-room=learn]"], &["/", ">learn raft"], "!!document.querySelector('.player.learn')").moving(),
    way("Explore", &["[data-room=explore]"], &["/", ">explore"], "!!document.querySelector('.player.explore')").at_first().moving(),
    way("Break it", &["[data-room=break-it]"], &["/", ">break it"], "!!document.querySelector('[data-part=rules] [data-rule]')").moving(),
    way("Labs", &["[data-room=labs]"], &["/", ">how many may fail"], "!!document.querySelector('[data-part=lab] .outages li')").moving(),
    // Scenarios.
    way("the table of contents", &[TITLE, "[data-does^='All chapters']"], &["/", ">contents"], "!!document.querySelector('dialog[open] [data-scenario=figure-7]')"),
    way("restart with the same seed", &[TITLE, "[data-does='Same run again']"], &["r"], "raftworks.state().event < before.event && raftworks.state().seed === '11'"),
    way("restart with a new seed", &[TITLE, "[data-does='Other timing']"], &["Shift+R"], "raftworks.state().seed !== '11'"),
    way("the scenario editor", &[TITLE, "[data-does='Edit the text']"], &["e"], "!!document.querySelector('dialog[open] [data-part=scenario-text]')?.value"),
    way("run an action from the search", &[FIND, ">crash 1"], &["/", ">crash 1"], "!raftworks.state().servers[0].up"),
    way("find a chapter by keyword", &[FIND, ">split brain"], &["/", ">split brain"], "!!document.querySelector('.player.learn')").moving(),
    // The "More" menu.
    way("switch the theme", &[MORE, "[data-does='Light or dark']"], &["/", ">light or dark"], "!!document.documentElement.dataset.theme"),
    way("switch the language", &[MORE, "[data-does=Deutsch]"], &["/", ">deutsch"], "document.documentElement.lang === 'de'"),
    way("the help and legend", &[MORE, "[data-does='Keys and shapes']"], &["?"], "document.querySelectorAll('dialog[open] .legend li').length > 10"),
    way("presentation mode", &[MORE, "[data-does='Lecture: for a wall']"], &["f"], "!!document.querySelector('.player.lecture')").moving(),
    way("the trace dialog", &[MORE, "[data-does='Open or save a trace']"], &["/", ">open or save a trace"], "!!document.querySelector('dialog[open] [data-part=trace-text]')"),
    way("export the cluster view as SVG", &[MORE, "[data-does='Save the picture as SVG']"], &["/", ">svg"], "window.saved?.includes('raftworks.svg')"),
    way("export the cluster view as PNG", &[MORE, "[data-does='Save the picture as PNG']"], &["/", ">png"], "window.saved?.includes('raftworks.png')"),
    way("export the logs as SVG", &[FIND, ">logs as svg"], &["/", ">logs as svg"], "window.saved?.includes('raftworks.svg')"),
    way("share a link to the current state", &["[data-does=share]"], &["s"], "document.querySelector('dialog[open] [data-part=link]')?.value.includes(`at=${before.event}`)").on_a_phone(&[FIND, ">share"]),
    // Views of the run.
    way("the sequence diagram", &["[data-projection=Sequence]"], &["v"], "!!document.querySelector('[data-part=diagram] canvas')").on_a_phone(&[FIND, ">sequence"]).moving(),
    way("compare two branches", &[FIND, ">compare"], &["/", ">compare"], "!!document.querySelector('[data-part=compare]')").moving(),
    // Panels.
    way("events", &["[data-tab=events]"], &["/", ">events"], "!!document.querySelector('[data-part=events] .now')").on_a_phone(&[PANELS, "[data-tab=events]"]),
    way("values", &["[data-tab=values]"], &["/", ">values"], "!!document.querySelector('[data-part=state]')").on_a_phone(&[PANELS, "[data-tab=values]"]),
    way("requests", &["[data-tab=requests]"], &["/", ">requests"], "!!document.querySelector('[data-part=operations] canvas')").on_a_phone(&[PANELS, "[data-tab=requests]"]),
    way("pending events", &["[data-tab=next]"], &["/", ">what comes next"], "!!document.querySelector('[data-part=coming] li')").on_a_phone(&[PANELS, "[data-tab=next]"]),
    way("metrics", &["[data-tab=metrics]"], &["/", ">metrics"], "!!document.querySelector('[data-part=metrics]')").on_a_phone(&[PANELS, "[data-tab=metrics]"]),
    way("properties and check results", &["[data-does=properties]"], &["/", ">properties"], "!!document.querySelector('.properties li.holds') && !!document.querySelector('[data-part=linearizability]')").on_a_phone(&[FIND, ">properties"]),
    way("explain an event", &["[data-question] button"], &["/", ">why did this"], "!!document.querySelector('[data-part=answer] li')").on_a_phone(&[PANELS, "[data-question] button"]),
    // Client requests.
    way("send a write", &["[data-does=write]"], &["/", ">write x = 9"], "!!raftworks.state().clients[0].waiting_for"),
    way("the request form", &[YOU, "[data-does='Write something']"], &["w"], "!!document.querySelector('form[data-part=write] select')").on_a_phone(&[FIND, ">write something"]),
    // Server actions.
    way("crash a server", &[SERVER, "[data-does=Crash]"], &["2", "c"], "!raftworks.state().servers[1].up"),
    way("restart a server", &[CRASHED, "[data-does=Restart]"], &["3", "c"], "raftworks.state().servers[2].up"),
    way("wipe a disk", &[CRASHED, "[data-does='Lose its disk']"], &["/", ">lose its disk"], "raftworks.link().includes('wipe+3')"),
    way("pause a server", &[SERVER, "[data-does=Pause]"], &["2", "p"], "raftworks.state().servers[1].paused"),
    way("isolate a server", &[SERVER, "[data-does='Cut off']"], &["2", "i"], "raftworks.state().cut.length === 8"),
    way("start an election", &[SERVER, "[data-does='Start an election']"], &["2", "t"], "raftworks.state().servers[1].term === 3").on_a_phone(&[FIND, ">election: server 2"]),
    way("a server's disk and clock settings", &[SERVER, "[data-does=More]"], &["2", "Enter"], "!!document.querySelector('[data-group=disk]') && !!document.querySelector('[data-group=clock]')"),
    // Message and link actions.
    way("drop a message", &[MESSAGE, "[data-does='Lose it']"], &["m", "c"], "raftworks.link().includes('drop')"),
    way("hold a message", &[MESSAGE, "[data-does='Hold back']"], &["m", "g"], "raftworks.state().messages.some(m => m.held)"),
    way("cut a link", &[LINK, "[data-does=Cut]"], &["l", "c"], "raftworks.state().cut.length === 2"),
    way("cut a link in one direction", &[LINK, "[data-does='Cut one way']"], &["/", ">cut 1 -> 2"], "JSON.stringify(raftworks.state().cut) === '[[1,2]]'"),
    way("add latency to a link", &[LINK, "[data-does='Make it slow']"], &["/", ">set 1 -> 2 latency 90ms"], "raftworks.link().includes('latency')"),
    way("add packet loss to a link", &[LINK, "[data-does='Lose some']"], &["/", ">set 1 -> 2 loss 30%"], "raftworks.link().includes('loss')").on_a_phone(&[FIND, ">set 1 -> 2 loss 30%"]),
    // Cluster-wide actions.
    way("partition the network", &[CLUSTER, "[data-does^=Partition]"], &["x"], "!!document.querySelector('[data-part=sides]')").on_a_phone(&[FIND, ">partition"]),
    way("network settings", &[CLUSTER, "[data-does='Links of the whole cluster']"], &["n"], "!!document.querySelector('[data-dial=loss]')").on_a_phone(&[FIND, ">links"]),
    way("change the membership", &[CLUSTER, "[data-does^=Members]"], &["/", ">members"], "document.querySelectorAll('[data-member]').length === 5").on_a_phone(&[FIND, ">members"]),
    way("Raft options", &[CLUSTER, "[data-does='Options of Raft']"], &["o"], "!!document.querySelector('[data-setting=pre-vote]')").on_a_phone(&[FIND, ">options"]),
    way("disable a rule", &["[data-room=break-it]", "[data-rule=one-vote]"], &["/", ">switch rule one-vote off"], "raftworks.link().includes('one-vote')").moving(),
    // Playback.
    way("start playback", &["[data-does=play]"], &["Space"], "raftworks.state().playing"),
    way("step back", &["[data-does=back]"], &["Left"], "raftworks.state().event === before.event - 1"),
    way("step forward", &["[data-does=forward]"], &["Right"], "raftworks.state().event === before.event + 1"),
    way("step to the next caption", &["[data-does=forward]"], &["Right"], "raftworks.state().event > before.event && !raftworks.state().playing").at_first(),
    way("jump to the previous notable event", &[FIND, ">interesting event before"], &["Shift+Left"], "raftworks.state().event < before.event"),
    way("jump to the start", &[FIND, ">beginning"], &["Home"], "raftworks.state().event === 0"),
    way("change the playback speed", &["[data-menu=pace] summary", "[data-pace='5× slower']"], &["]"], "raftworks.state().speed > 0.01").on_a_phone(&[FIND, ">faster"]),
];

/// Script that saves the initial state in `window.before` and records downloads.
const NOTE: &str = "window.before = raftworks.state(); window.saved = []; HTMLAnchorElement.prototype.click = function () { window.saved.push(this.download); };";

fn by_mouse(browser: &Browser<'_>, server: &Server) -> Step {
    all(browser, server, |way| way.by_mouse)
}

fn by_touch(browser: &Browser<'_>, server: &Server) -> Step {
    all(browser, server, |way| way.by_touch.unwrap_or(way.by_mouse))
}

fn by_keyboard(browser: &Browser<'_>, server: &Server) -> Step {
    all(browser, server, |way| way.by_keys)
}

/// Follows every route, and fails with a list of those that do not work.
fn all(browser: &Browser<'_>, server: &Server, steps: fn(&Way) -> &'static [&'static str]) -> Step {
    let mut lost = Vec::new();
    for way in WAYS {
        match go(browser, server, way, steps(way)) {
            Ok(()) => {}
            Err(failure @ Failure::Driver(_)) => return Err(failure.while_at(way.what)),
            Err(failure) => {
                // Read the console now, because the next route loads a new page.
                let console = browser.errors().unwrap_or_default();
                lost.push(format!("{}: {failure}; console: {console:?}", way.what));
            }
        }
    }
    if lost.is_empty() {
        return Ok(());
    }
    Err(format!(
        "{} of {} tasks failed:\n    {}",
        lost.len(),
        WAYS.len(),
        lost.join("\n    ")
    )
    .into())
}

fn go(browser: &Browser<'_>, server: &Server, way: &Way, steps: &[&str]) -> Step {
    check("the task takes at most two actions", steps.len() <= 2)?;
    browser.go("about:blank")?;
    browser.go(&server.url(way.from))?;
    browser.wait_ready()?;
    browser.run(NOTE)?;
    browser.settle()?;
    let boxes = include_str!("../scripts/boxes.js");
    let before = browser.run(boxes)?;
    for step in steps {
        take(browser, step)?;
    }
    browser.wait(way.reached, &format!("return {}", way.reached))?;
    if way.moves {
        return Ok(());
    }
    browser.settle()?;
    let after = browser.run(boxes)?;
    let names = before
        .as_object()
        .into_iter()
        .flat_map(|boxes| boxes.keys());
    let moved = names.filter(|name| before[*name] != after[*name]);
    let moved: Vec<String> = moved
        .map(|name| {
            format!(
                "layout shift: {name} moved from {} to {}",
                before[name], after[name]
            )
        })
        .collect();
    if moved.is_empty() {
        return Ok(());
    }
    Err(moved.join(", ").into())
}

/// Runs a command by typing its name into the search.
pub(super) fn find(browser: &Browser<'_>, words: &str) -> Step {
    take(browser, "/")?;
    take(browser, &format!(">{words}"))
}

/// Performs one action of a [`Route`].
fn take(browser: &Browser<'_>, step: &str) -> Step {
    let Some(words) = step.strip_prefix('>') else {
        return if step.starts_with(['[', '.']) {
            browser.click(step)
        } else {
            browser.press(&[step])
        };
    };
    let field = "document.activeElement?.matches('[data-part=find] input')";
    browser.wait("the search field to get focus", &format!("return {field}"))?;
    browser.type_text(words)?;
    let typed = format!("return document.activeElement.value === {}", json!(words));
    browser.wait(words, &typed)?;
    let is_touched = browser.run("return matchMedia('(pointer: coarse)').matches")?;
    if is_touched == Value::Bool(true) {
        browser.click("[data-part=find] [aria-selected=true]")
    } else {
        browser.press(&["Enter"])
    }
}
