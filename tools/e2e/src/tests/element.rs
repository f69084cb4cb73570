//! Tests the attributes, properties, methods and events of `<raft-playground>`, the custom element
//! that embeds the simulator in a web page.

use serde_json::{Value, json};

use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check_eq};
use crate::server::TestServer;

/// A page that serves the package from its own origin, without CORS and with a strict policy.
pub(super) const HOST: &str = "raft-playground/host.html";
/// The test that needs the app which the campaign builds from `embed/tests/react`.
pub(super) const REACT: &str = "element_works_in_a_server_rendered_react_app";

pub(super) const TESTS: &[BrowserTest] = &[
    test("element_state_is_current_when_a_call_resolves", HOST, state),
    test("element_events_behave_like_those_of_a_video", HOST, events),
    test("element_has_the_types_that_it_declares", HOST, declarations),
    test("element_runs_the_examples_of_the_manual", HOST, examples),
    test("element_reports_a_solved_challenge", HOST, solved),
    test("element_plays_only_the_range_it_is_given", HOST, range),
    test("element_applies_changed_attributes", HOST, changes),
    test("element_follows_the_theme_of_the_page", HOST, theme),
    BrowserTest {
        device: DeviceProfile {
            dark: true,
            ..DeviceProfile::DESKTOP
        },
        ..test(
            "element_follows_the_color_scheme_of_a_page_without_a_background",
            "blank/host.html",
            color_scheme,
        )
    },
    test("element_warns_about_harmless_attributes", HOST, harmless),
    test("element_shows_a_poster_until_it_is_clicked", HOST, poster),
    test("element_pauses_at_prompts_and_questions", HOST, invitations),
    test("element_takes_the_height_that_its_views_need", HOST, height),
    test("element_size_cannot_inject_styles", HOST, hostile_size),
    test(
        "element_shows_a_long_replay_instead_of_its_poster",
        HOST,
        long_replay,
    ),
    test("element_retries_failed_downloads", HOST, back_online),
    chromium_only(test(
        "javascript_api_is_documented",
        "index.html",
        documented,
    )),
    chromium_only(test(REACT, "react/index.html", react)),
];

/// Runs a script as an async function, with the helpers of `scripts/element.js` in scope.
pub(super) fn script(browser: &Browser<'_>, body: &str) -> TestResult<Value> {
    let helpers = include_str!("../scripts/element.js");
    browser.run(&format!("{helpers}\nreturn (async () => {{ {body} }})()"))
}

/// Runs the JavaScript of the npm README and of the guide, each on the first player that it finds.
fn examples(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let block = |page: &'static str, start: &str| {
        let rest = page.split_once(start).map(|(_, rest)| rest);
        rest.and_then(|rest| rest.split("```").next())
            .ok_or("an example is missing")
    };
    let readme = include_str!("../../../../embed/README.md");
    let guide = include_str!("../../../../docs/embed-web-page.md");

    for (page, html) in [
        (readme, block(readme, "```html\n")?),
        (guide, block(guide, "control it.\n\n```html\n")?),
    ] {
        // The host page is in the package's folder, which has no recording.
        let html = json!(html.replace("./raft-playground/", "./"));
        let example = block(page, "```js\n")?;
        let body = format!(
            r#"
            mount({html}.replace(/<raft-playground recording.*/, ""));
            {example}
            contains("the action", JSON.stringify((await player.state()).last_action), "crash");"#
        );
        script(browser, &body)?;
    }
    Ok(())
}

fn state(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount("<raft-playground text='servers 3' start=0.3s></raft-playground>");
        await player.seek(1);
        same("the time", player.currentTime, 1);
        await player.seek(0.5);
        same("the time", player.currentTime, 0.5);

        await player.play();
        same("paused", player.paused, false);
        await player.pause();
        same("paused", player.paused, true);

        player.currentTime = 0.8;
        same("the time", [player.currentTime, (await player.state()).time_us], [0.8, 800000]);
        same("the duration", String(player.duration), "Infinity");

        const digest = await player.digest();
        contains("the error", await rejection(player.act("crash 9")), "9");
        contains("the error", await rejection(player.act("crsh 1")), "crsh");
        same("the digest after rejected actions", await player.digest(), digest);
        await player.act("crash 2");
        same(
            "the servers",
            (await player.state()).servers.map((server) => server.up),
            [true, false, true],
        );"#;
    script(browser, body).map(drop)
}

fn declarations(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let test = include_str!("../../../../embed/tests/declarations.js").replace("\nexport ", "\n");
    script(browser, &format!("{test} await testDeclarations();"))?;
    // `reload.js` answers an `error` event by downloading the page, and could fail only afterwards.
    browser
        .run("return fetch(document.baseURI, { cache: 'reload' }).then((page) => page.text())")?;
    // The test causes one failure, for its `error` event.
    let errors = browser.take_console_errors()?;
    check_eq(
        &format!("the number of errors in {errors:?}"),
        errors.len(),
        1,
    )
}

fn solved(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount(
            "<raft-playground scenario=challenge-two-leaders></raft-playground>",
        );
        await player.act("isolate 1");
        await player.act("campaign 2");
        await player.seek(0.5);
        same(
            "the events",
            player.events.filter((type) => type === "solved"),
            ["solved"],
        );"#;
    script(browser, body).map(drop)
}

fn events(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount(
            "<raft-playground text='servers 3' end=1s speed=2></raft-playground>",
        );
        await player.state();
        same("the events on load", player.events.splice(0), ["ready"]);

        await player.seek(0.9);
        same("the events of a seek", player.events.splice(0), [
            "timeupdate",
            "leaderchange",
            "commit",
        ]);

        await player.seek(0);
        same("the events of a rewind", player.events.splice(0), ["timeupdate", "leaderchange"]);

        const playback = () =>
            player.events.splice(0).filter((type) => /play|pause|ended/.test(type));
        await player.play();
        await until(() => player.events.includes("ended"));
        same("the events up to the end", playback(), ["play", "pause", "ended"]);
        same(
            "the state",
            [player.currentTime, player.duration, player.paused, player.ended],
            [1, 1, true, true],
        );

        // At this rate, the run cannot end again before the test has looked at it.
        player.playbackRate = 0.001;
        await player.act("crash 1");
        await player.play();
        const again = await player.state();
        same(
            "playing again",
            [player.ended, again.time_us < 1e6, again.last_action],
            [false, true, null],
        );

        // Without an end, the loop uses the scenario's `until`.
        Object.assign(player, { text: "servers 3\nuntil 1s", end: null, loop: true });
        await player.pause();
        playback();
        player.playbackRate = 0.001;
        await player.play();
        for (let loops = 0; loops < 2; loops++) {
            await player.seek(0.9999);
            await until(() => player.currentTime < 0.5);
        }
        same("the events of a loop", [playback(), player.duration], [["play"], 1]);"#;
    script(browser, body).map(drop)
}

fn range(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount(`<raft-playground start="It begins" end="It ends" text='servers 3
            at 500ms say "It begins."
            then say "It goes on."
            at 1500ms say "It ends."'></raft-playground>`);
        same("the first caption", (await player.state()).caption, "It begins.");
        same("the range", [player.currentTime, player.duration], [0.5, 1.5]);

        for (const [move, time] of [
            [() => player.seek(9), 1.5],
            [() => player.seek(0), 0.5],
            [() => player.step(5000), 1.5],
            [() => player.step(-5000), 0.5],
        ]) {
            await move();
            same(`the time after ${move}`, player.currentTime, time);
        }

        const bar = inside(player, "[data-part=bar]");
        await until(
            () =>
                bar.getAttribute("aria-valuemin") === "500" &&
                bar.getAttribute("aria-valuemax") === "1500",
        );
        const box = bar.getBoundingClientRect();
        const middle = {
            bubbles: true,
            clientX: box.left + box.width / 2,
            clientY: box.bottom - 5,
        };
        bar.setPointerCapture = () => {};
        bar.dispatchEvent(new PointerEvent("pointerdown", middle));
        await until(() => Math.abs(player.currentTime - 1) < 0.01);

        player.start = "No such caption";
        contains("the error", await rejection(player.state()), "the first words of a caption");"#;
    script(browser, body)?;
    browser.take_console_errors().map(drop)
}

fn changes(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount(
            "<raft-playground><script type=text/raft>servers 3</script></raft-playground>",
        );
        const servers = async () => (await player.state()).servers.length;
        same("the inline scenario", await servers(), 3);

        player.firstChild.textContent = "servers 7";
        same("the changed inline scenario", await servers(), 7);

        // MkDocs Material's instant navigation replaces every script.
        const frame = frameOf(player);
        player.firstChild.replaceWith(document.createElement("script"));
        same(
            "the scenario without its script",
            [await servers(), frameOf(player) === frame],
            [7, true],
        );

        player.text = "servers 4";
        same("the text property", [await servers(), player.getAttribute("text")], [4, "servers 4"]);

        Object.assign(player, { text: null, src: "/element-test.raft" });
        same("the src property", [await servers(), player.hasAttribute("text")], [6, false]);

        const utf16 = Uint16Array.from("\ufeffservers 2", (letter) => letter.charCodeAt());
        const realFetch = fetch;
        window.fetch = async (url, options) =>
            String(url).endsWith("/utf-16.raft") ? new Response(utf16) : realFetch(url, options);
        player.src = "/utf-16.raft";
        same("a file in UTF-16", await servers(), 2);
        window.fetch = realFetch;

        player.setAttribute("together", "");
        player.width = 600;
        await player.state();
        same("reflection", [player.together, player.loop, player.offsetWidth], [true, false, 600]);

        // Elements of another document are upgraded only when they are inserted.
        const early = document.implementation.createHTMLDocument().createElement("raft-playground");
        early.scenario = "leader-crash";
        document.body.replaceChildren(early);
        same("a property set before the upgrade", (await early.state()).scenario, "leader-crash");"#;
    script(browser, body).map(drop)
}

fn hostile_size(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount("<raft-playground scenario=leader-crash></raft-playground>");
        player.width = 'var(--x) "';
        player.height = 'var(--y) ";position:fixed;inset:0}"';
        await player.state();
        same("the position", getComputedStyle(player).position, "relative");

        player.width = "calc(200px + 100px)";
        await player.state();
        same("a calculated width", player.offsetWidth, 300);"#;
    script(browser, body).map(drop)
}

fn long_replay(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount(
            "<raft-playground link='#v=2&text=servers+9&at=2000000' start=3000s><p>Poster</p></raft-playground>",
        );
        const cancel = await until(
            () => frameOf(player) && inside(player, "[data-command=cancel-replay]"),
        );
        await until(() => getComputedStyle(frameOf(player)).opacity === "1");

        cancel.click();
        same("it stopped midway", (await player.state()).event < 2000000, true);
        await until(() => !inside(player, "[data-part=replaying]"));"#;
    script(browser, body).map(drop)
}

fn back_online(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const realFetch = fetch;
        window.fetch = () => Promise.reject(new TypeError("offline"));
        const [player] = mount(
            "<raft-playground scenario=leader-crash start=2s></raft-playground>",
        );
        contains("the error", await rejection(player.state()), "connection");

        window.fetch = realFetch;
        dispatchEvent(new Event("online"));
        same("the scenario", (await player.state()).scenario, "leader-crash");
        same("the error is shown", isShown(alertOf(player)), false);
        same("the initial leader is announced", player.events.includes("leaderchange"), true);

        // A server that was briefly unreachable causes no `online` event.
        window.fetch = () => Promise.resolve(new Response("", { status: 503 }));
        const [other] = mount("<raft-playground scenario=leader-crash></raft-playground>");
        contains("the error", await rejection(other.state()), "HTTP 503");
        window.fetch = realFetch;
        await until(() => other.events.includes("ready"));"#;
    script(browser, body)?;
    browser.take_console_errors().map(drop)
}

fn theme(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount(
            "<raft-playground scenario=leader-crash start=1.2s></raft-playground>",
        );
        const background = () => getComputedStyle(inside(player, "body")).backgroundColor;
        const shows = (theme, isTransparent) =>
            until(
                () =>
                    inside(player, "html").dataset.theme === theme &&
                    getComputedStyle(frameOf(player)).colorScheme === theme &&
                    (background() === "rgba(0, 0, 0, 0)") === isTransparent,
            );

        document.body.style.cssText = "background: white; color: #555";
        await player.seek(2);
        await shows("light", true);

        player.theme = "dark";
        await shows("dark", false);

        player.theme = "auto";
        await shows("light", true);

        // The text decides, because a background may be a gradient, or may lie behind a slide.
        for (const [style, theme] of [
            ["background: linear-gradient(#0b1020, #1b2a49); color: #eee", "dark"],
            ["background: linear-gradient(white, white) black; color: #246", "light"],
            ["background: rgb(30 33 41); color: oklch(70% 0.02 220)", "dark"],
        ]) {
            document.body.style.cssText = style;
            await shows(theme, true);
        }

        // Gray text fits either kind of page, so the captions need a background.
        document.body.style.cssText = "background: white; color: #828282";
        await shows("dark", false);
        same("the time", (await player.state()).time_us, 2e6);"#;
    script(browser, body).map(drop)
}

/// Runs on a dark system. Each step changes the theme, so that none can pass by doing nothing.
fn color_scheme(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        document.head.insertAdjacentHTML("beforeend", "<meta name=color-scheme content='light dark'>");
        const meta = document.head.lastChild;
        await import("/raft-playground.js");
        const [player] = mount("<raft-playground scenario=leader-crash></raft-playground>");
        await player.state();

        const { style } = document.documentElement;
        for (const [change, theme] of [
            [() => {}, "dark"],
            [() => (meta.content = "only light"), "light"],
            [() => (meta.content = "dark"), "dark"],
            [() => (style.colorScheme = "light"), "light"],
            [() => (style.colorScheme = "normal"), "dark"],
            [() => meta.remove(), "light"],
            [() => document.head.append(Object.assign(meta, { content: "dark light" })), "dark"],
        ]) {
            change();
            await until(() => inside(player, "html").dataset.theme === theme).catch(() => {
                throw new Error(`the theme is not ${theme} after ${change}`);
            });
        }"#;
    script(browser, body).map(drop)
}

fn harmless(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const warnings = [];
        console.warn = (message) => warnings.push(message);
        const [player] = mount(
            "<raft-playground scenario=leader-crash lang=fr theme=blue ui name=a alt=b poster=c data-x=d></raft-playground>",
        );
        await player.state();
        same("the controls", isShown(inside(player, "[data-command=play]")), true);
        same("the warnings", warnings.map((warning) => /"(.*?)"/.exec(warning)[1]).sort(), [
            "alt",
            "blue",
            "name",
            "poster",
        ]);"#;
    script(browser, body).map(drop)
}

fn poster(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount(
            `<raft-playground loading=click text='title "My lesson"\nservers 3'></raft-playground>`,
        );
        const button = player.shadowRoot.querySelector("button");
        await until(() => isShown(button));
        same(
            "the poster",
            [button.innerText.trim(), isShown(button.querySelector("svg"))],
            ["My lesson", true],
        );

        // A lazy player would start to load once its intersection observer has fired.
        await new Promise((resolve) => new IntersectionObserver(resolve).observe(player));
        await new Promise(requestAnimationFrame);
        same("the frame before the click", frameOf(player), null);"#;
    script(browser, body)?;

    browser.click("raft-playground")?;
    let body = r#"
        const [player] = players();
        await until(() => !player.paused);
        same("the button", isShown(player.shadowRoot.querySelector("button")), false);"#;
    script(browser, body).map(drop)
}

fn invitations(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const text = `servers 3
            at 1s say "Try."
            then invite crash leader
            then after 20ms say "Who?" bet candidates
            then when election say "This one."`;
        const crashed = async (player) =>
            (await player.state()).servers.filter((server) => !server.up).length;
        const visible = (player, selector) =>
            until(() => allInside(player, selector).find(isShown));

        for (const attributes of ["", "views=sequence"]) {
            const [player] = mount(
                `<raft-playground text='${text}' start=1s speed=1 autoplay ${attributes}></raft-playground>`,
            );
            await until(() => player.events.includes("pause"));
            same("crashed servers while it waits", await crashed(player), 0);

            (await visible(player, "[data-part=invited]")).click();
            await until(async () => (await player.state()).caption === "Who?" && player.paused);
            same("crashed servers after the click", await crashed(player), 1);

            (await visible(player, "[data-part=bet]")).click();
            await visible(player, "[data-part=outcome]");
        }

        const [basic] = mount(
            `<raft-playground text='${text}' start=1s speed=1 autoplay ui=basic></raft-playground>`,
        );
        await until(async () => (await basic.state()).caption === "This one.");
        same("pauses with basic controls", basic.events.includes("pause"), false);"#;
    script(browser, body).map(drop)
}

fn height(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount(
            "<raft-playground scenario=figure-7 views='cluster sequence'></raft-playground>",
        );
        document.body.style.maxWidth = "none";
        await player.state();

        const isUnclipped = (element) => element.scrollHeight <= element.clientHeight + 1;
        const heights = {};
        for (const width of [740, 360]) {
            player.width = width;
            await until(() => inside(player, "html").clientWidth === width);
            await until(() => allInside(player, ".cluster .server").length === 7);
            await until(() => allInside(player, ".lane-names button").length >= 7);
            await until(() => isUnclipped(inside(player, ".narration-text")));
            await until(() => inside(player, ".views > .stage").offsetHeight >= 345);
            await until(() =>
                allInside(player, ".lane-names button").every(
                    (button) => button.offsetHeight >= 30,
                ),
            );
            heights[width] = player.offsetHeight;
        }

        Object.assign(player, { views: "logs", width: 740 });
        await player.state();
        await until(
            () => inside(player, ".cluster .server") && player.offsetHeight < heights[740] - 200,
        );

        player.height = 250;
        await player.state();
        same(
            "a height set by the author",
            [player.offsetHeight, frameOf(player).offsetHeight],
            [250, 250],
        );"#;
    script(browser, body).map(drop)
}

fn documented(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const { RaftPlaygroundElement } = await import("/raft-playground/raft-playground.js");
        const missing = (names, page) =>
            names.filter((name) => !new RegExp(`\`${name}[\`(]`).test(page));

        raftworks.restart(1);
        const link = new URLSearchParams(new URL(raftworks.link()).hash.slice(1));
        const names = [
            ...Object.keys(raftworks),
            ...Object.keys(raftworks.state()),
            ...link.keys(),
        ];
        same("undocumented API names", missing(names, pages[0]), []);

        const members = Object.getOwnPropertyNames(RaftPlaygroundElement.prototype).filter(
            (name) => !/constructor|Callback/.test(name),
        );
        same("undocumented members", missing(members, pages[1]), []);
        same(
            "members without types",
            members.filter((name) => !new RegExp(` ${name}[:(]`).test(pages[2])),
            [],
        );"#;

    let pages = json!([
        include_str!("../../../../docs/javascript-api.md"),
        include_str!("../../../../docs/embed-web-page.md"),
        include_str!("../../../../embed/raft-playground.d.ts"),
    ]);
    script(browser, &format!("const pages = {pages}; {body}")).map(drop)
}

fn react(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const click = (label) =>
            [...document.querySelectorAll("button")]
                .find((button) => button.textContent === label)
                .click();
        const [first, second] = await until(() => players().length === 2 && players());
        same("the server-rendered player", (await first.state()).servers.length, 3);

        click("Crash the leader");
        await until(() => document.querySelector("section p").textContent === "Leader: none");

        click("Use five servers");
        await until(() => first.text.includes("5"));
        same("the changed scenario", (await first.state()).servers.length, 5);

        await second.seek(2);
        await until(() => document.querySelector("output").textContent === "2");
        for (const theme of ["dark", "light"]) {
            click("Toggle the theme");
            await until(() => inside(second, "html").dataset.theme === theme);
        }
        const { seed, time_us, playing } = await second.state();
        same("the run after theme changes", [seed, time_us, playing], ["7", 2e6, false]);"#;
    script(browser, body).map(drop)
}
