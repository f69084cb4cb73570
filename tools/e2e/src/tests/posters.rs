//! Tests what a figure shows while its player loads.

use std::fmt::Write as _;

use serde_json::json;

use super::element::{HOST, script};
use super::hostile::{TempSite, build_chapter};
use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    test("a_poster_keeps_a_press_and_its_size", HOST, kept_press),
    BrowserTest {
        device: DeviceProfile {
            touch: false,
            ..DeviceProfile::PHONE
        },
        ..test(
            "a_poster_keeps_a_press_and_its_size_on_a_phone",
            HOST,
            kept_press,
        )
    },
    test("a_poster_hands_its_press_and_focus_over", HOST, handover),
    test(
        "a_poster_is_not_taken_from_an_upload",
        "blank/host.html",
        upload,
    ),
    test(
        "a_poster_has_only_shapes_and_text",
        "blank/host.html",
        markup,
    ),
    test(
        "an_inline_poster_takes_no_styles_from_an_upload",
        "blank/host.html",
        uploaded_styles,
    ),
    test(
        "every_ready_made_poster_is_shown",
        "blank/host.html",
        ready_made,
    ),
    chromium_only(test(
        "every_poster_from_mdbook_is_shown",
        "blank/host.html",
        from_mdbook,
    )),
    test("a_poster_works_from_a_cdn", "blank/host.html", cdn),
    test("a_poster_follows_the_theme", HOST, theme),
    test("a_poster_never_delays_the_player", HOST, late_or_wrong),
    test(
        "a_poster_comes_only_from_a_trusted_players_folder",
        "blank/host.html",
        untrusted,
    ),
    chromium_only(test(
        "a_figure_in_the_book_has_a_poster",
        "book/embed-web-page.html",
        book,
    )),
];

/// A figure whose first picture has an overwritten entry, as no ready-made one does.
const OVERWRITTEN_ENTRY: &str = r#"servers 3
latency 10ms
disk 1ms
election-timeout 2s..3s
until 1s
at 0s timeout 1
at 100ms isolate 1
then write x=1 to 1
then after 25ms timeout 2
then after 100ms heal
then when apply 2 by 1 after 5ms say "Crash the leader"
then invite crash 2
then after 50ms say "S2 is down.""#;

/// Helpers that hold the main module back, and look into a poster.
const HELPERS: &str = r#"
    const FIGURE = "<raft-playground src=figures/election.raft ui=button></raft-playground>";
    const posterOf = (player) => player.shadowRoot?.querySelector(".figure")?.shadowRoot;

    const tap = (root, number) =>
        [...root.querySelectorAll(".server")]
            .find((server) => isShown(server) && server.querySelector(".name").textContent === `S${number}`)
            .dispatchEvent(new MouseEvent("click", { bubbles: true, composed: true }));

    /** Lets `answer` respond to the element's requests for URLs that match `pattern`. */
    const intercept = (pattern, answer) => {
        const fetch = window.fetch.bind(window);
        window.fetch = (url, options) =>
            pattern.test(url) ? answer(() => fetch(url, options)) : fetch(url, options);
    };

    /** Holds the main module back, and returns the function that releases it. */
    const holdModule = () => {
        let release;
        const released = new Promise((resolve) => (release = resolve));
        intercept(/_bg\.wasm/, (request) => released.then(request));
        return release;
    };

    /** Returns a figure with this markup as its inline poster. */
    const withInlinePoster = (markup, attributes = "") => {
        const [player] = mount(`<raft-playground text="servers 3" ui=button ${attributes}></raft-playground>`);
        const inline = Object.assign(document.createElement("script"), { type: "text/html", text: markup });
        inline.dataset.posterHeight = 400;
        player.append(inline);
        return player;
    };
    const PLAIN_POSTER = "<div class=figure-picture></div><div class=figure-controls></div>";

    /** Presses the poster's button, releases the module, and waits for the leader to crash. */
    const checkPoster = async (player, release) => {
        const poster = await until(() => posterOf(player));
        const servers = [...poster.querySelectorAll(".server")].filter(isShown);
        same("the servers", servers.length, 3);
        same("the leader is styled", getComputedStyle(servers[0].querySelector(".body")).fill !== "rgb(0, 0, 0)", true);
        contains("the caption", poster.textContent, "The rings shrink");
        const height = player.offsetHeight;

        const button = poster.querySelector("button");
        same("the button", [button.textContent, isShown(button)], ["Crash the leader", true]);
        button.click();
        button.click();
        release();

        await until(async () => (await player.state()).servers.some((server) => !server.up));
        same("the height", player.offsetHeight, height);
        same("the poster afterward", posterOf(player), undefined);
    };"#;

pub(super) fn run(browser: &Browser<'_>, body: &str) -> TestResult {
    script(browser, &[HELPERS, body].concat()).map(drop)
}

fn kept_press(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const sheets = () => document.styleSheets.length + document.adoptedStyleSheets.length;
        const before = sheets();
        const release = holdModule();
        await checkPoster(mount(FIGURE)[0], release);
        same("the page's style sheets", sheets(), before);"#;
    run(browser, body)
}

fn handover(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const release = holdModule();
        const [player] = mount(FIGURE);
        (await until(() => posterOf(player))).querySelector("button").click();

        // Frameworks move elements around.
        document.body.append(player);
        await until(() => frameOf(player)?.isConnected);
        posterOf(player).querySelector("button").focus();
        release();

        await until(async () => (await player.state()).servers.some((server) => !server.up));
        const focused = frameOf(player).contentDocument.activeElement;
        same("the focus", focused.dataset.command, "figure");"#;
    run(browser, body)
}

/// The player's folder is on the page's origin, but is not that of the element's script.
fn upload(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        await import("/raft-playground.js");
        holdModule();
        const figure = FIGURE.replace("src=", "player=/some/folder/ src=/some/folder/");

        let headers;
        let reads = 0;
        const answers = [];
        const serve = async (request) => {
            const response = await request();
            const html = await response.text();
            return { ok: true, url: response.url, headers, text: async () => (reads++, html) };
        };
        intercept(/figure\.html/, (request) => (answers.push(serve(request)), answers.at(-1)));

        const page = { "Content-Type": "text/html" };
        for (const inert of [
            { "Content-Type": "text/plain" },
            { "Content-Type": "text/html-sandboxed" },
            { "Content-Type": "text/html; charset=utf-8, text/plain" },
            { ...page, "Content-Disposition": "attachment" },
            { ...page, "Content-Disposition": "download" },
            { ...page, "Content-Security-Policy": "sandbox" },
            { ...page, "Content-Security-Policy": "default-src 'none'" },
            { ...page, "Content-Security-Policy": "default-src 'self'; script-src 'none'" },
            { ...page, "Content-Security-Policy": "script-src 'self' 'nonce-a' 'strict-dynamic'" },
            { ...page, "Content-Security-Policy": "script-src 'self'; script-src-elem 'none'" },
            { ...page, "Content-Security-Policy": "img-src *, script-src https://cdn.test" },
        ]) {
            headers = new Headers(inert);
            const [player] = mount(figure);
            await until(() => answers.length);
            await answers.pop();
            player.remove();
        }

        const policy = "default-src 'none'; script-src 'self'; frame-src sandbox.test";
        headers = new Headers({ ...page, "Content-Security-Policy": policy });
        const [player] = mount(figure);
        await until(() => posterOf(player));
        same("the posters that were read", reads, 1);
        player.remove();"#;
    run(browser, body)
}

/// The page has no Content Security Policy, so only the element's own check protects it.
fn markup(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        await import("/raft-playground.js");
        holdModule();

        // The element builds the poster as soon as it has read the style sheet.
        let reads = 0;
        intercept(/\.css/, async (request) => {
            const { url } = await request();
            return { ok: true, url, text: async () => (reads++, "") };
        });
        const isAccepted = async (markup) => {
            reads = 0;
            const player = withInlinePoster(markup);
            await until(() => reads === 1);
            return !!posterOf(player);
        };

        const inPicture = (markup) => `<div class=figure-controls></div><div class=figure-picture>${markup}`;
        same("a plain poster", await isAccepted(inPicture("<svg><line x1=1 /></svg>")), true);
        for (const markup of [
            ...[
                `<script src="data:text/javascript,document.title='ran'">`,
                `<img src=none onerror="document.title='ran'">`,
                `<svg onload="document.title='ran'"></svg>`,
                `<svg><g><script>document.title='ran'`,
                `<svg><title><iframe srcdoc=x></iframe>`,
                "<svg><use href=#a /></svg>",
                "<svg><text xlink:href=x /></svg>",
                "<svg><set attributeName=href /></svg>",
                "<svg><foreignObject /></svg>",
                "<svg><rect fill=url(/x) /></svg>",
                "<style>* { color: red }</style>",
                "<p style=color:red>",
                "<p id=a>",
                "<p is=x-a>",
                "<x-a>",
                "<template><p>",
                "<button popovertarget=a autofocus>",
                "<form><input name=localName><input name=children></form>",
            ].map(inPicture),
            "<div class=figure-picture></div><div class=figure-controls onclick=1></div>",
            "<a class=figure-picture></a><div class=figure-controls></div>",
        ]) {
            same(`the poster ${markup} is shown`, await isAccepted(markup), false);
        }
        same("the page's title", document.title, "Host");
        mount("");"#;
    run(browser, body)
}

fn uploaded_styles(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        await import("/raft-playground.js");
        let requests = 0;
        intercept(/\.css/, (request) => (requests++, request()));

        await rejection(withInlinePoster(PLAIN_POSTER, "player=/some/folder/").state());
        same("the requests for another folder's styles", requests, 0);
        await rejection(withInlinePoster(PLAIN_POSTER).state());
        same("the requests for the styles next to the script", requests, 1);"#;
    run(browser, body)?;
    browser.take_console_errors().map(drop)
}

/// Returns the name and the scenario of each ready-made figure.
pub(super) fn figures(server: &TestServer) -> TestResult<Vec<(String, String)>> {
    let folder = server.folder().join("figures");
    let mut figures = Vec::new();
    for file in folder
        .read_dir()
        .map_err(|error| error.to_string())?
        .flatten()
    {
        if let Some(name) = file.file_name().to_string_lossy().strip_suffix(".raft") {
            let text = std::fs::read_to_string(file.path()).map_err(|error| error.to_string())?;
            figures.push((name.to_owned(), text));
        }
    }
    check("there are figures", figures.len() > 30)?;
    Ok(figures)
}

/// Keeps the element's list of allowed names from falling behind the drawing.
fn ready_made(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let names: Vec<String> = figures(server)?.into_iter().map(|(name, _)| name).collect();
    let body = r#"
        await import("/raft-playground.js");
        holdModule();
        for (const name of names) {
            const [player] = mount(FIGURE.replace("figures/election", `/figures/${name}`));
            await until(() => posterOf(player)).catch(() => same("a refused poster", name, null));
        }
        mount("");"#;
    run(browser, &format!("const names = {}; {body}", json!(names)))
}

/// Like [`ready_made`], for the posters that the mdBook preprocessor draws.
fn from_mdbook(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let site = TempSite::new("posters")?;
    let mut chapter = String::from("# Posters\n\n");
    for (name, text) in figures(server)? {
        site.write(&format!("src/{name}.raft"), &text)?;
        let _ = writeln!(chapter, "```raft play file={name}.raft ui=button\n```\n");
    }
    let _ = writeln!(chapter, "```raft play ui=button\n{OVERWRITTEN_ENTRY}\n```");
    build_chapter(&site, &chapter, server)?;

    let page = site.0.join("book/chapter.html");
    let page = std::fs::read_to_string(page).map_err(|error| error.to_string())?;
    let body = r#"
        await import("/raft-playground.js");
        holdModule();
        const book = new DOMParser().parseFromString(page, "text/html");
        const posters = book.querySelectorAll("script[data-poster-height]");
        same("the book has posters", posters.length > 30, true);

        let player;
        for (const { text } of posters) {
            player = withInlinePoster(text);
            await until(() => posterOf(player)).catch(() => same("a refused poster", text, null));
        }
        same("the overwritten entry", !!posterOf(player).querySelector("line.strike"), true);
        mount("");"#;
    run(browser, &format!("const page = {}; {body}", json!(page)))
}

fn cdn(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let folder = server.other_origin_url("cdn/");
    let body = format!(
        r#"
        await import("{folder}raft-playground.js");
        const release = holdModule();
        await checkPoster(mount(FIGURE.replace("figures", "{folder}figures"))[0], release);"#
    );
    run(browser, &body)
}

fn theme(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        holdModule();
        const [player] = mount(FIGURE);
        const caption = (await until(() => posterOf(player))).querySelector(".figure-controls p");
        for (const [text, ink] of [
            ["white", "rgb(238, 236, 230)"],
            ["black", "rgb(23, 25, 29)"],
        ]) {
            document.body.style.color = text;
            await until(() => getComputedStyle(caption).color === ink);
        }
        player.remove();"#;
    run(browser, body)
}

fn late_or_wrong(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const answers = {
            late: () => new Promise(() => {}),
            refused: () => Promise.reject(new TypeError("Failed to fetch")),
            missing: async () => new Response("", { status: 404 }),
            "another page": () => fetch("host.html"),
            "more than shapes": async () => ({
                ok: true,
                url: new URL("figures/election.figure.html", location).href,
                text: async () =>
                    "<raft-playground><div class=figure-picture><img src=none></div><div class=figure-controls>",
            }),
        };
        for (const [name, answer] of Object.entries(answers)) {
            intercept(/figure\.html/, answer);
            const [player] = mount(FIGURE);
            await player.press();
            same(`the errors if the poster is ${name}`, player.events.includes("error"), false);
        }"#;
    run(browser, body)
}

fn untrusted(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let other = server.other_origin_url("cdn/");
    let body = format!(
        r#"
        await import("/raft-playground.js");
        let requests = 0;
        intercept(/figure\.html|\.css/, (request) => (requests++, request()));

        const inline = "<script type=text/html data-poster-height=482></script>";
        for (const element of [
            "src={other}figures/election.raft player={other}>",
            "src={other}figures/election.raft>",
            "src=/raft-in-ten-minutes/election.raft>",
            "src=/figures/..%2Ffigures%2Felection.raft>",
            "src=/figures/election.raft seed=2>",
            `scenario=leader-crash player={other}>${{inline}}`,
        ]) {{
            const [player] = mount(`<raft-playground ui=button ${{element}}</raft-playground>`);
            await rejection(player.state());
            same(`the requests for a poster with ${{element}}`, requests, 0);
        }}

        // The page's own origin passes these requests on to a third party.
        const answers = [];
        intercept(/figure\.html|\.css/, (request) => (answers.push(request()), answers.at(-1)));
        const [player] = mount(
            "<raft-playground player=/redirect/ src=/redirect/figures/election.raft ui=button></raft-playground>",
        );
        let isInserted = false;
        new MutationObserver(() => (isInserted ||= !!posterOf(player))).observe(player.shadowRoot, {{
            childList: true,
            subtree: true,
        }});
        await rejection(player.state());
        same("the redirected requests", (await Promise.all(answers)).length, 2);
        same("the redirected poster", isInserted, false);"#
    );
    run(browser, &body)?;
    browser.take_console_errors().map(drop)
}

fn book(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    // The page's own element has started to load already, so a copy takes its place.
    let body = r#"
        await customElements.whenDefined("raft-playground");
        const [loaded] = players();
        await loaded.state();

        const release = holdModule();
        const player = loaded.cloneNode(true);
        loaded.replaceWith(player);
        player.scrollIntoView();
        await until(() => posterOf(player));
        same("the image of the outcome", isShown(player.querySelector("img")), false);
        await checkPoster(player, release);"#;
    run(browser, body)
}
