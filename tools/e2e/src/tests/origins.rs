//! Tests the `<raft-playground>` element when it loads its player from another origin, such as a
//! CDN. An untrusted player or a malicious attribute value must not compromise the host page.

use serde_json::json;

use super::element::{HOST, script};
use super::{BrowserTest, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::driver::BrowserKind;
use crate::server::TestServer;

const BLANK: &str = "blank/host.html";

pub(super) const TESTS: &[BrowserTest] = &[
    test("element_runs_sandboxed_from_an_npm_cdn", BLANK, cdn),
    test("element_distrusts_players_on_other_origins", BLANK, foreign),
    test(
        "element_distrusts_a_player_with_a_sandbox_policy",
        BLANK,
        sandboxed,
    ),
    test(
        "element_sends_no_recording_to_another_origin",
        BLANK,
        led_away,
    ),
    test("element_explains_why_the_player_is_missing", HOST, missing),
    test("element_retries_a_stalled_download", BLANK, stalled),
    test("element_survives_hostile_attribute_values", BLANK, hostile),
    BrowserTest {
        skip_in: &[(
            BrowserKind::Webkit,
            "an automated session has no HTTP cache",
        )],
        ..test("element_downloads_each_module_once", BLANK, cached)
    },
    test(
        "element_downloads_only_modules_for_a_frame",
        BLANK,
        confined,
    ),
];

/// Loads the element's script and checks its export.
fn import(browser: &Browser<'_>, url: &str) -> TestResult {
    let body = format!(
        r"
        const {{ RaftPlaygroundElement }} = await import({});
        same(
            'the exported class',
            RaftPlaygroundElement === customElements.get('raft-playground'),
            true,
        );",
        json!(url)
    );
    script(browser, &body).map(drop)
}

/// The sequence view is in a module that the frame downloads later.
fn cdn(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    import(browser, &server.other_origin_url("cdn/raft-playground.js"))?;
    let body = r#"
        const [player] = mount(
            "<raft-playground src=/element-test.raft views='logs sequence' start=1s></raft-playground>",
        );
        const { servers, time_us } = await player.state();
        same("the run", [servers.length, time_us], [6, 1e6]);
        same("access to the frame", frameOf(player).contentDocument, null);

        const html = await (await fetch("/cdn/embed.html")).text();
        const playground = /data-playground="(.*?)"/.exec(html)[1];
        same("the link", (await player.toLink()).split(/[?#]/)[0], playground);
        return playground !== "";"#;
    let has_playground = script(browser, body)?;

    browser.switch_to_player_frame("raft-playground")?;
    let body = r#"
        await until(() => document.querySelectorAll(".cluster .server").length === 6);
        await until(() => document.querySelector("[data-part=diagram] canvas"));
        same("the origin", origin, "null");
        return isShown(document.querySelector("[data-part=open-page]"));"#;
    let has_link = script(browser, body)?;
    browser.switch_to_frame(None)?;

    check_eq("the link to the playground", has_link, has_playground)
}

/// Also checks that a long failure message cannot stretch the page.
fn stalled(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    import(browser, &server.url("raft-playground.js"))?;
    let body = r#"
        const real = { fetch, setTimeout };
        window.setTimeout = (callback, ms) =>
            real.setTimeout.call(window, callback, ms > 10000 ? 0 : ms);
        window.fetch = (url, options) =>
            String(url).endsWith(".wasm")
                ? new Promise(
                      (_, reject) => (options.signal.onabort = () => reject(options.signal.reason)),
                  )
                : real.fetch.call(window, url, options);

        const [player] = mount("<raft-playground scenario=leader-crash></raft-playground>");
        const event = (name) => new Promise((resolve) => player.addEventListener(name, resolve));
        same("the reason", (await event("error")).detail.message.includes("stalled"), true);

        Object.assign(window, real);
        await event("ready");

        const data = { raftworks: 1, failure: "Long. ".repeat(50000) };
        dispatchEvent(new MessageEvent("message", { source: frameOf(player).contentWindow, data }));
        same("a low message", !frameOf(player) && player.offsetHeight < 500, true);"#;
    script(browser, body)?;
    browser.take_console_errors().map(drop)
}

/// Opens a page with six players from the CDN. Returns the modules that the server has sent for it.
fn view_six_players(browser: &Browser<'_>, server: &TestServer) -> TestResult<Vec<String>> {
    browser.load(&server.url(BLANK))?;
    import(browser, &server.other_origin_url("cdn/raft-playground.js"))?;
    let body = r#"
        const html =
            "<raft-playground scenario=leader-crash views='cluster sequence' start=1s></raft-playground>";
        await Promise.all(mount(html.repeat(6)).map((player) => player.state()));"#;
    script(browser, body)?;

    for number in 1..=6 {
        // Browsers do not render a frame from another origin while it is off screen.
        let player = format!("raft-playground:nth-of-type({number})");
        browser.run(&format!(
            "document.querySelector('{player}').scrollIntoView()"
        ))?;
        browser.switch_to_player_frame(&player)?;
        browser.wait(
            "the sequence diagram",
            "return !!document.querySelector('[data-part=diagram] canvas')",
        )?;
        browser.switch_to_frame(None)?;
    }

    let mut modules = server.take_requests();
    modules.retain(|path| path.contains(".wasm"));
    modules.sort();
    Ok(modules)
}

fn cached(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let own = TestServer::start_cacheable(server.folder())?;
    let first = view_six_players(browser, &own)?;
    let mut distinct = first.clone();
    distinct.dedup();
    check("the main module and a lazy one load", distinct.len() > 1)?;
    check_eq("the downloads of the first page view", first, distinct)?;

    let second = view_six_players(browser, &own)?;
    check_eq("the downloads of the second page view", second, Vec::new())
}

/// Every refused name leads to a file that exists and that the page may read.
fn confined(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    import(browser, &server.other_origin_url("cdn/raft-playground.js"))?;
    let body =
        r#"await mount("<raft-playground scenario=leader-crash></raft-playground>")[0].state()"#;
    script(browser, body)?;

    browser.switch_to_player_frame("raft-playground")?;
    let body = r#"
        const isSent = (module) =>
            new Promise((resolve) => {
                const { port1, port2 } = new MessageChannel();
                port1.onmessage = ({ data }) => resolve(data !== null);
                parent.postMessage({ raftworks: 1, module }, "*", [port2]);
            });

        const { build } = document.documentElement.dataset;
        const file = "raftworks-web_bg.wasm";
        const main = `${build}/${file}`;
        same("the main module is sent", await isSent(main), true);
        for (const name of [
            host + main,
            `/${main}`,
            `../${main}`,
            `..\\${main}`,
            `%2e%2e/${main}`,
            `${build}/../${main}`,
            `cdn/${main}`,
            `${main}?a`,
            `${main}\n`,
            file,
            "embed.html",
            "embed.html?.wasm",
            [main],
        ]) {
            same(`${name} is sent`, await isSent(name), false);
        }"#;
    let host = json!(server.url(""));
    script(browser, &format!("const host = {host}; {body}"))?;
    browser.switch_to_frame(None)
}

fn foreign(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    import(browser, "/raft-playground/raft-playground.js")?;

    let cdn = json!(server.other_origin_url("cdn/"));
    let body = r#"
        for (const folder of [cdn, "/redirect/"]) {
            const [player] = mount(
                `<raft-playground scenario=leader-crash player=${folder}></raft-playground>`,
            );
            await player.state();
            const { sandbox } = frameOf(player);
            same(
                `the sandbox for ${folder}`,
                [sandbox.contains("allow-scripts"), sandbox.contains("allow-same-origin")],
                [true, false],
            );
            Object.assign(player, { scenario: null, src: "/element-test.raft" });
            contains("the error", await rejection(player.state()), "src cannot be used");
        }

        const [player] = mount(
            `<raft-playground scenario=leader-crash player=${cdn}></raft-playground>`,
        );
        await player.state();
        player.addEventListener("click", () => player.events.push("click"));
        player.addEventListener("caption", () => player.events.push(player.offsetHeight));
        player.events.length = 0;
        // A message from the page itself is not from the player.
        postMessage({ raftworks: 1, event: "ended" }, "*");"#;
    script(browser, &format!("const cdn = {cdn}; {body}"))?;

    browser.switch_to_player_frame("raft-playground")?;
    browser.run(
        "parent.postMessage({ raftworks: 1, event: 'click' }, '*');
         parent.postMessage({ raftworks: 1, event: 'caption', height: 1e9 }, '*')",
    )?;
    browser.switch_to_frame(None)?;

    let body = r#"
        const [player] = players();
        await until(() => player.events.length > 0);
        same("forged events and height", player.events, ["caption", 4000]);"#;
    script(browser, body)?;
    browser.take_console_errors().map(drop)
}

fn sandboxed(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    import(browser, "/raft-playground.js")?;
    let body = r#"
        let policy;
        let privateRequests = 0;
        let moduleOptions;
        const realFetch = fetch.bind(window);
        window.fetch = async (url, options) => {
            if (String(url).endsWith("element-test.raft")) privateRequests++;
            if (/\/some\/folder\/.*_bg\.wasm$/.test(url)) moduleOptions = options;
            const response = await realFetch(url, options);
            const headers = new Headers({ "Content-Security-Policy": policy });
            return Object.defineProperty(response, "headers", { value: headers });
        };
        const outcome = (attributes) =>
            rejection(mount(`<raft-playground ${attributes}></raft-playground>`)[0].state());

        for (policy of ["sandbox allow-scripts", "img-src *;SANDBOX", "img-src *, sandbox"]) {
            for (const name of ["src", "recording"]) {
                const error = await outcome(`player=/some/folder/ ${name}=/element-test.raft`);
                contains("the error", error, "Content Security Policy sandbox");
            }
        }
        same("the requests for the private file", privateRequests, 0);

        // The upload's server could redirect its module to a private page.
        await outcome("player=/some/folder/ scenario=leader-crash");
        const { credentials, redirect } = moduleOptions;
        same("the request for its module", [credentials, redirect], ["omit", "error"]);
        same("the script's own player", await outcome("src=/element-test.raft"), "(resolved)");

        policy = "frame-src 'self' sandbox.test";
        const other = await outcome("player=/some/folder/ src=/element-test.raft");
        same("a policy that only has that word", other, "(resolved)");"#;
    script(browser, body)?;
    browser.take_console_errors().map(drop)
}

/// An uploaded player can navigate without a script, with `<meta http-equiv="refresh">`.
fn led_away(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    import(browser, "/raft-playground.js")?;
    let other = json!(server.other_origin_url(BLANK));
    let body = r#"
        const [player] = mount("<raft-playground scenario=leader-crash></raft-playground>");
        await player.state();
        await new Promise((onload) => Object.assign(frameOf(player), { onload, src: other }));"#;
    script(browser, &format!("const other = {other}; {body}"))?;

    browser.switch_to_player_frame("raft-playground")?;
    browser.run("window.received = []; onmessage = ({ data }) => received.push(data)")?;
    browser.switch_to_frame(None)?;

    // The element sends its recording after each load. Messages arrive in order.
    let body = r#"
        const frame = frameOf(players()[0]);
        frame.dispatchEvent(new Event("load"));
        frame.contentWindow.postMessage("last", "*");"#;
    script(browser, body)?;

    browser.switch_to_player_frame("raft-playground")?;
    let body = r#"
        await until(() => received.includes("last"));
        same("the messages", received, ["last"]);"#;
    script(browser, body)?;
    browser.switch_to_frame(None)?;
    script(browser, "mount('')")?;
    browser.take_console_errors().map(drop)
}

fn missing(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const cases = [
            ["scenario=leader-crash player=/nowhere/", "copy node_modules/raft-playground"],
            ["scenario=leader-crash player=/blank/", "copy node_modules/raft-playground"],
            ["scenario=leader-crash player=//localhost:1/", "Content Security Policy"],
            [
                "scenario=leader-crash player='javascript://x/%0Atop.pwned=1;//x/'",
                "not an http or https URL",
            ],
            ["src=nowhere.raft", "HTTP 404"],
            ["scenario=leader-crash text='servers 3'", "exactly one"],
            ["scenario=nothing height=200", "figure-7"],
        ];

        for (const [attributes, message] of cases) {
            const [player] = mount(
                `<raft-playground ${attributes}><img src=icon.svg alt="" width=300 height=200></raft-playground>`,
            );
            contains("the rejection", await rejection(player.state()), message);

            const alert = alertOf(player);
            contains("the alert", alert.innerText, message);
            const { x, y } = alert.getBoundingClientRect();
            const isOnTop = player.shadowRoot.elementFromPoint(x + 9, y + 9) === alert;
            same(
                "alert, poster and events",
                [isOnTop, isShown(player.firstChild), player.events],
                [true, true, ["error"]],
            );
        }"#;
    script(browser, body)?;
    browser.take_console_errors().map(drop)
}

/// Values that reach the frame are tested with the CDN, because `srcdoc` puts them into markup.
fn hostile(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    // Relative URLs must not resolve to the blank host, which has a page for every path.
    browser.run("history.replaceState(null, '', '/nowhere/')")?;
    import(browser, &server.other_origin_url("cdn/raft-playground.js"))?;

    let strings = include_str!("../../../../crates/view/tests/hostile.json");
    let body = r#"
        console.error = console.warn = () => {};
        const create = (attributes) => {
            const player = document.createElement("raft-playground");
            for (const [name, value] of Object.entries(attributes))
                player.setAttribute(name, value);
            document.body.replaceChildren(player);
            return player;
        };
        const outline = (root) =>
            [...root.querySelectorAll("*")].map(
                (element) => `${element.localName} ${element.getAttributeNames()}`,
            );
        const frameOutline = async (player) => {
            const { srcdoc } = await until(() => frameOf(player));
            return outline(new DOMParser().parseFromString(srcdoc, "text/html"));
        };

        const expected = await frameOutline(create({ scenario: "x", loading: "eager" }));
        const passed = [
            "seed",
            "start",
            "end",
            "speed",
            "views",
            "ui",
            "theme",
            "title",
            "width",
            "height",
        ];
        for (const value of strings) {
            for (const name of ["player", "src"]) {
                const player = create(
                    name === "src" ? { src: value } : { scenario: "leader-crash", player: value },
                );
                same(
                    `${name}=${value} is rejected`,
                    (await rejection(player.state())) !== "(resolved)",
                    true,
                );
                same(
                    "the alert's elements and the frame",
                    [alertOf(player).children.length, frameOf(player)],
                    [0, null],
                );
            }
            for (const source of ["scenario", "text", "link"]) {
                const player = create({
                    ...Object.fromEntries(passed.map((name) => [name, value])),
                    [source]: source === "link" ? `#${value}` : value,
                    loading: "eager",
                });
                same(`the frame's markup for ${value}`, await frameOutline(player), expected);
                same(
                    "the title's elements",
                    player.shadowRoot.querySelector("b").children.length,
                    0,
                );
            }
        }

        // The player quotes a value in its error message, which the element then shows.
        const player = create({ scenario: strings[2] });
        contains("the error", await rejection(player.state()), "onerror");
        same("the alert's elements", alertOf(player).children.length, 0);
        same("injected script", "pwned" in window, false);"#;
    script(browser, &format!("const strings = {strings}; {body}"))?;
    browser.take_console_errors().map(drop)
}
