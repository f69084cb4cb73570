//! Tests what a figure shows while its player loads.

use super::element::{HOST, script};
use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, DeviceProfile, TestResult};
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

/// Helpers that hold the main module back, and look into a poster.
const HELPERS: &str = r#"
    const FIGURE = "<raft-playground src=figures/election.raft ui=button></raft-playground>";
    const posterOf = (player) => player.shadowRoot?.querySelector(".figure")?.shadowRoot;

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

fn run(browser: &Browser<'_>, body: &str) -> TestResult {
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
            { ...page, "Content-Disposition": "attachment" },
            { ...page, "Content-Security-Policy": "sandbox" },
        ]) {
            headers = new Headers(inert);
            const [player] = mount(figure);
            await until(() => answers.length);
            await answers.pop();
            player.remove();
        }

        headers = new Headers(page);
        const [player] = mount(figure);
        await until(() => posterOf(player));
        same("the posters that were read", reads, 1);
        player.remove();"#;
    run(browser, body)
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
        same("the redirected requests", (await Promise.all(answers)).length, 3);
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
