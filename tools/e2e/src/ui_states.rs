//! Catalog of the playground's UI states, used for screenshots and accessibility tests. To cover a
//! new state, add it to [`VIEWS`].

use raftworks_stages::Stage;
use serde_json::json;

use crate::browser::{Browser, TestResult};
use crate::learner_code::{OPEN_BUILD, truncating};
use crate::server::TestServer;

/// A UI state of the playground, and the steps to reach it.
pub(crate) struct PageView {
    /// Name used in filters, error messages and screenshot file names.
    pub(crate) name: &'static str,
    /// Start URL.
    path: &'static str,
    /// Async script that reaches the state. It can use the functions in [`HELPERS`] and
    /// [`OPEN_BUILD`], and the files in `code`.
    script: &'static str,
}

/// JavaScript helpers for the scripts of views.
const HELPERS: &str = include_str!("scripts/views.js");

impl PageView {
    /// Loads the view.
    pub(crate) fn show(&self, browser: &Browser<'_>, server: &TestServer) -> TestResult {
        self.load(browser, server)
            .map_err(|error| error.context(self.name))
    }

    fn load(&self, browser: &Browser<'_>, server: &TestServer) -> TestResult {
        // No view depends on the runs that earlier views have saved.
        let forget_runs = r"
            if (origin !== 'null') addEventListener('pagehide', () => {
                for (const key of Object.keys(localStorage))
                    if (key.startsWith('raftworks-run-')) localStorage.removeItem(key);
            })";
        browser.run(forget_runs)?;
        browser.load(&server.url(self.path))?;
        browser.wait_ready()?;
        perform(browser, self.script)
    }
}

/// Runs a script like that of a [`PageView`], and waits until the page shows its effect.
pub(crate) fn perform(browser: &Browser<'_>, body: &str) -> TestResult {
    let code = json!({ "election": Stage::Election.solution(), "truncating": truncating() });
    let script = format!("{OPEN_BUILD}{HELPERS}return (async () => {{ {body} }})()");
    browser.run_with(&script, &json!([code]))?;
    browser.wait_for_render()?;

    let is_loaded = r"
        return !document.querySelector('[data-part=loading]') || window.raftworksGuard.isDown();";
    browser.wait("the panel to load", is_loaded)?;
    browser.wait_for_render()
}

const fn view(name: &'static str, path: &'static str, script: &'static str) -> PageView {
    PageView { name, path, script }
}

/// A run in which the leader has crashed and a new one has been elected.
const RUN: &str = "index.html#v=2&scenario=leader-crash&at=224";

const EXPLORE: &str = "index.html#tab=explore";

/// A recording of another implementation.
const RECORDING: &str = "index.html#recording=noraft-0.4.0";

/// The times that the scripts pass to `seekTime`, `advance`, `write` and `open` are simulated
/// microseconds.
pub(crate) const VIEWS: &[PageView] = &[
    view("first", "index.html", "raftworks.pause()"),
    view(
        "first-recovered",
        "index.html",
        r"
        await press('[data-command=crash-leader]');
        raftworks.seekTime(900000);
        await there('[data-command=crash-again]');",
    ),
    view(
        "first-no-majority",
        "index.html",
        r"
        await press('[data-command=crash-leader]');
        raftworks.seekTime(900000);
        await press('[data-command=crash-again]');
        raftworks.pause();
        raftworks.seekTime(1300000);",
    ),
    view(
        "figure-8",
        "index.html#tab=learn&v=2&scenario=earlier-terms&play=1",
        "await onTo('.cluster .overwritten'); await until(() => !raftworks.state().playing)",
    ),
    view(
        "challenge",
        "index.html#tab=explore&v=2&scenario=challenge-figure-8",
        "await press('[data-command=hint]'); await select('server-5')",
    ),
    view(
        "challenge-solved",
        "index.html#tab=explore&v=2&scenario=challenge-two-leaders",
        r"
        await there('[data-part=challenge]');
        raftworks.act('isolate 1');
        raftworks.act('campaign 2');
        raftworks.seekTime(400000);
        await there('[data-command=next-challenge]');",
    ),
    view(
        "saved-runs",
        EXPLORE,
        r#"
        raftworks.act('crash 2');
        raftworks.open('title "A scenario with a title that is far too long for the menu"');
        raftworks.open('title "Two partitions"\nservers 3');
        raftworks.act('partition 1 | 2 3');
        await there('[data-part=history]');
        await until(() => document.querySelector('[data-menu=title]').innerText.includes('Two'));
        await press('[data-menu=title] > summary');
        await until(() => document.querySelectorAll('[data-part=saved-run]').length === 3);"#,
    ),
    view(
        "all-runs",
        EXPLORE,
        r#"
        raftworks.act('crash 2');
        raftworks.open('title "A scenario with a title that is far too long for one line on a phone"');
        raftworks.open('title "Two partitions"\nservers 3');
        raftworks.act('partition 1 | 2 3');
        await there('[data-part=history]');
        await until(() => document.querySelector('[data-menu=title]').innerText.includes('Two'));
        await press('[data-menu=title] > summary');
        await press('[data-command=all-runs]');
        await press('[data-action=rename-run]');
        await there('.run-list input');"#,
    ),
    view(
        "explore",
        EXPLORE,
        r"
        await partition();
        await write(1, 20000);
        await write(0, 16500);",
    ),
    view(
        "healed",
        EXPLORE,
        r"
        await partition();
        await write(0, 100000);
        await write(1, 100000);
        await press('[data-command=heal]');
        await advance(300000);
        await there('.cluster .overwritten');",
    ),
    view(
        "explore-opened",
        EXPLORE,
        r"
        raftworks.pause();
        await there('.faults');
        await advance(1);",
    ),
    view(
        "history",
        EXPLORE,
        r"
        await partition();
        await write(1, 100000);
        await press('[data-command=history]');
        await there('[data-panel=history] li');",
    ),
    view("step", "index.html", "await onTo('[data-part=step]')"),
    view(
        "between-steps",
        "index.html",
        "await onTo('[data-part=between-steps]'); raftworks.pause()",
    ),
    view(
        "invitation",
        "index.html",
        "await onTo('.your-turn [data-part=invited]')",
    ),
    view(
        "chapter-end",
        "index.html",
        "await onTo('[data-part=chapter-end]')",
    ),
    view("bet", "index.html", "await onTo('[data-part=bet]')"),
    view(
        "reveal",
        "index.html",
        r"
        await onTo('[data-part=bet]');
        await press('[data-part=bet]');
        await onTo('[data-part=outcome]');",
    ),
    view("selected", RUN, "await select('server-5')"),
    view(
        "new-cluster",
        "index.html#tab=explore",
        r"
        raftworks.pause();
        raftworks.act('crash 2');
        await press('[data-menu=title] summary');",
    ),
    view(
        "modified",
        "index.html#tab=explore&v=2&text=rule+one-vote+off",
        "raftworks.pause()",
    ),
    view(
        "more",
        EXPLORE,
        "raftworks.pause(); await press('[data-menu=more] summary')",
    ),
    view(
        "more-tools",
        EXPLORE,
        r"
        raftworks.pause();
        await press('[data-command=more-tools]');
        await there('.open-panel');",
    ),
    view(
        "read",
        EXPLORE,
        r"
        raftworks.pause();
        await press('[data-command=load]');
        await press('[data-command=read]');
        await advance(300001);",
    ),
    view("crashed", RUN, "await select('server-3')"),
    view(
        "link",
        RUN,
        "raftworks.act('cut 1 -> 2'); await select(innerWidth > 520 ? 'link-1-2' : 'link-3-4')",
    ),
    view(
        "you",
        RUN,
        r"
        raftworks.act('crash 5');
        raftworks.act('write x = 9');
        if (innerWidth > 520) await select('client-0');",
    ),
    view(
        "why",
        RUN,
        "await press('[data-part=why] > button'); await there('[data-part=answer] li')",
    ),
    view(
        "events",
        RUN,
        "await press('[data-tab=events]'); await there('[data-part=events] .now')",
    ),
    view(
        "events-found",
        RUN,
        r"
        await press('[data-tab=events]');
        await type('[data-filter=text]', 'vote');
        await until(() =>
            /^\d+ /.test(document.querySelector('[data-part=filter-status]').innerText.trim()),
        );",
    ),
    view(
        "values",
        RUN,
        "await press('[data-tab=values]'); await there('.state-table')",
    ),
    view(
        "requests",
        RUN,
        r"
        await press('[data-tab=events]');
        await press('[data-events=requests]');
        await there('[data-part=operations] canvas');",
    ),
    view(
        "next",
        RUN,
        r"
        await press('[data-tab=events]');
        await press('[data-events=next]');
        await there('[data-part=coming] li');",
    ),
    view(
        "controls",
        RUN,
        "key('2'); await press('[data-control=disk] [data-choice=stuck]')",
    ),
    view(
        "members",
        RUN,
        "await find('change membership'); await there('[data-part=members]')",
    ),
    view(
        "settings",
        RUN,
        "key('o'); await there('[data-control=pre-vote]')",
    ),
    view(
        "properties",
        RUN,
        "await find('properties'); await there('.properties')",
    ),
    view(
        "commands",
        RUN,
        "raftworks.act('snapshot 1'); raftworks.act('partition 1 3 | rest')",
    ),
    view("sides", RUN, "key('x'); await there('[data-part=sides]')"),
    view(
        "sequence",
        RUN,
        "key('v'); await there('[data-part=diagram] canvas')",
    ),
    view(
        "presentation",
        RUN,
        "key('f'); await there('.is-presenting .server')",
    ),
    view("named-servers", EXPLORE, "open(authored(''), 400000)"),
    view(
        "logs-alone",
        EXPLORE,
        "open(authored('hide network'), 400000)",
    ),
    view(
        "presented-lesson",
        EXPLORE,
        r#"open(authored('at 400ms say "Who leads `next`?" bet leader'), 400000);
        key('f'); await there('.presenting [data-part=bet]')"#,
    ),
    view(
        "performance",
        RUN,
        "await lab('performance'); await there('.chart .curve.is-yours')",
    ),
    view(
        "failover",
        RUN,
        "await lab('failover'); await there('.chart .curve.is-yours')",
    ),
    view(
        "figure-16",
        RUN,
        r"
        await lab('failover');
        await fill('experiment', 'figure-16');
        await there('.chart .series');",
    ),
    view(
        "crdt",
        RUN,
        r"
        await lab('crdt');
        const slider = await there('[name=time]');
        slider.value = 75;
        slider.dispatchEvent(new InputEvent('input', { bubbles: true }));
        await there('.comparison .response.is-bad');",
    ),
    view(
        "attacks",
        RUN,
        "await lab('security'); await there('.attacks')",
    ),
    view(
        "health-note",
        RUN,
        r"
        open('servers 5\nat 1s crash 4\nat 1s crash 5\n', 2000000);
        await select('server-2');
        await there('.health-note:not(:empty)');",
    ),
    view(
        "find",
        RUN,
        r"
        key('/');
        await type('[data-part=find] input', 'two leaders');
        await there('[data-part=find] [aria-selected=true]');",
    ),
    view(
        "contents",
        RUN,
        "await find('all chapters'); await there('[data-part=contents]')",
    ),
    view(
        "recap",
        RUN,
        "await find('recap'); await there('[data-part=recap]')",
    ),
    view(
        "offline",
        RUN,
        r"
        // The download stays at its start, and leaves no worker behind for other views.
        navigator.serviceWorker.register = () => new Promise(() => {});
        await find('use offline');
        await there('dialog[open] progress');",
    ),
    view("help", RUN, "key('?'); await there('dialog .legend')"),
    view(
        "share",
        RUN,
        "key('s'); await there('[data-part=embed-code]'); await there('[data-part=preview]')",
    ),
    view(
        "caption",
        RUN,
        "await find('caption'); await there('[data-part=caption-text]')",
    ),
    view(
        "editor",
        RUN,
        r"
        key('e');
        await until(() => document.querySelector('[data-part=scenario-text]')?.value);
        await type('[data-part=scenario-text]', 'servers 3\nat 1s crsh leader\n');
        await there('[data-part=editor-errors] button');",
    ),
    view(
        "open-recording",
        RUN,
        "await find('open a recording'); await there('[data-recording]')",
    ),
    view(
        "recording",
        RECORDING,
        "await there('[data-part=verdicts]')",
    ),
    view(
        "recording-steps",
        RECORDING,
        r"
        await there('[data-part=verdicts]');
        await until(() => document.activeElement.matches('[data-part=recording]'));
        await press('[data-tab=steps]');
        await press('[data-step]');
        key('1');
        await there('[data-part=inspector]');",
    ),
    view(
        "question",
        RUN,
        r#"
        open(
            'servers 3\nuntil 3s\nwhen leader ask "Leader?" wrong "S1" right "S2" because "S2!"\n',
            900000,
        );
        raftworks.seekTime(600000);
        await press('[data-choice="0"]');
        await there('[data-part=verdict]');"#,
    ),
    view(
        "violation",
        RUN,
        r"
        open('servers 3\nlog 1: 1 2\nlog 2: 2 2\nexpect violates log-matching by 1ms\n', 100000);
        await there('[data-part=violation]');",
    ),
    view(
        "long-violation",
        EXPLORE,
        r"
        const scenario =
            'servers 5\nat 10ms timeout 1\n' +
            'at 500ms disk 1 lying\nthen disk 2 lying\nthen disk 3 lying\n' +
            'then crash 4 5\nthen write x=7\n' +
            'at 600ms crash 1 2 3\nat 610ms restart all\n';
        open(scenario, 1600000);
        await press('[data-part=violation]');
        await there('.cause-steps');",
    ),
    view(
        "nine-servers",
        EXPLORE,
        "open('servers 9\\nat 10ms timeout 6\\n', 800000); await there('[data-key=server-9]')",
    ),
    view(
        "many-servers",
        EXPLORE,
        "open('servers 25\\nat 10ms timeout 6\\n', 800000); await there('[data-key=server-25]')",
    ),
    view(
        "break-it",
        RUN,
        r"
        await press('[data-nav=break-it]');
        await press('[data-rule=one-vote]');
        await there('.modified');
        raftworks.pause();",
    ),
    view(
        "two-leaders",
        RUN,
        r"
        await press('[data-nav=break-it]');
        await press('[data-rule=one-vote]');
        await there('.modified');
        raftworks.pause();
        while (!document.querySelector('.is-broken')) {
            raftworks.step(1);
            for (let n = 0; n < 4; n++) await new Promise(requestAnimationFrame);
        }
        await there('[data-part=broken]');",
    ),
    view(
        "rules",
        RUN,
        r"
        await press('[data-nav=break-it]');
        await there('[data-rule]');
        raftworks.pause();",
    ),
    view(
        "rule-enabled",
        RUN,
        r"
        await press('[data-nav=break-it]');
        await press('[data-rule=one-vote]');
        await press('[data-command=enable-rule]');
        await there('[data-part=with-the-rule]');
        raftworks.pause();",
    ),
    view(
        "labs",
        RUN,
        "await press('[data-nav=labs]'); await there('[data-part=gallery]')",
    ),
    view(
        "fault-tolerance",
        RUN,
        r"
        await lab('fault-tolerance');
        await press('[data-command=preset]:nth-child(2)');
        await there('[data-site=A] + * > :nth-child(3)');
        await press('[data-site=A]');
        await there('.site.is-down');",
    ),
    view(
        "twelve-servers",
        "index.html#tab=fault-tolerance&voters=1,2,3,4,5,6,7,8,9,10,11&sites=1,2,3,4,5,6,7|8|12&down=2,8",
        "await there('.site.is-absent')",
    ),
    view(
        "plan",
        RUN,
        "await lab('fault-tolerance'); await press('[data-command=preset]:last-child')",
    ),
    view(
        "lab-error",
        RUN,
        r"
        await lab('fault-tolerance');
        await fill('voters', '5');
        await there('#lab-error');",
    ),
    view("build", RUN, "await edit(1)"),
    view(
        "build-stages",
        RUN,
        "await edit(8); await press('[data-menu=stages] summary')",
    ),
    view(
        "build-failure",
        RUN,
        "await test(3, code.truncating, 'failure')",
    ),
    view(
        "build-hint",
        RUN,
        "await test(1, '', 'failure'); await press('[data-command=hint]')",
    ),
    view(
        "build-call",
        RUN,
        r"
        await test(3, code.truncating, 'failure');
        await press('[data-step]');
        await press('[data-pane=code]');",
    ),
    view(
        "build-testing",
        RUN,
        r"
        window.Worker = class extends EventTarget {
            postMessage() {}
            terminate() {}
        };
        await test(1, '', 'progress');",
    ),
    view(
        "build-passed",
        RUN,
        r"
        await test(1, code.election, 'pass');
        await until(() => raftworks.state().events);
        raftworks.pause();
        raftworks.seek(raftworks.state().events);",
    ),
    view(
        "build-play",
        RUN,
        r"
        await test(1, code.election, 'pass');
        await press('[data-command=play-with-cluster]');
        await there('[data-part=play]');
        raftworks.pause();
        raftworks.seek(40);
        await until(() => raftworks.state().event === 40);",
    ),
    view(
        "build-syntax-error",
        RUN,
        "await test(1, 'let = ;', 'notice')",
    ),
    view(
        "build-solution",
        RUN,
        r"
        await edit(2);
        await press('[data-action=show-solution]');
        await there('[data-part=solution]');",
    ),
    view(
        "many",
        RUN,
        "open('servers 25\\nseed 3\\n', 600000); await there('[data-key=server-25]')",
    ),
    view(
        "notice",
        "index.html#v=2&scenario=xyz",
        "raftworks.pause(); await there('[data-part=notice]')",
    ),
    view(
        "embed",
        "embed.html?scenario=leader-crash&autoplay=0",
        "raftworks.seekTime(900000)",
    ),
    view(
        "embed-logs",
        "embed.html?scenario=figure-7&views=logs&autoplay=0",
        "raftworks.seekTime(900000); await there('.cell')",
    ),
    view(
        "embed-challenge",
        "embed.html?scenario=challenge-two-leaders",
        "await there('[data-part=challenge]')",
    ),
    view(
        "embed-figure",
        "embed.html?ui=button&autoplay=0#text=servers+3%0Aat+0s+timeout+1%0Aat+100ms+say+%22Crash+S1%22%0Athen+invite+crash+1%0Athen+when+leader+say+%22Elected.%22",
        "await there('[data-command=figure]')",
    ),
    view(
        "embed-crdt",
        "embed.html?autoplay=0&start=4s#text=application+bank%0Aservers+7%0Auntil+6s%0Aclient+near+1+pause+2600ms%0Aclient+near+4+pause+3200ms%0Aat+2s+partition+1+2+3+|+4+5+6+7%0Aat+5s+heal",
        "await there('.balance')",
    ),
    view(
        "guard",
        RUN,
        "try { raftworks.panic() } catch {}; await there('.guard')",
    ),
];
