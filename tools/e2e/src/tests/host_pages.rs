//! Tests embedding the player in demanding pages: those with several players, and those that are
//! sandboxed or cross-origin isolated.

use serde_json::json;

use super::element::{HOST, script};
use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::driver::BrowserKind;
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    test(
        "an_embed_shows_only_the_configured_views_and_controls",
        HOST,
        views,
    ),
    test(
        "starting_one_player_pauses_the_others",
        HOST,
        exclusive_playback,
    ),
    test(
        "offscreen_players_load_nothing_and_stay_idle",
        HOST,
        lazy_loading,
    ),
    test(
        "a_player_works_in_a_cross_origin_isolated_page",
        "isolated/host.html",
        cross_origin_isolated,
    ),
    test(
        "a_host_can_show_a_figure_from_the_package",
        HOST,
        packaged_figure,
    ),
    test(
        "a_player_keeps_its_height_in_a_page_without_a_doctype",
        "raft-playground/no-doctype.html",
        without_doctype,
    ),
    test(
        "a_host_with_fading_slides_plays_the_visible_one",
        HOST,
        slides,
    ),
    test(
        "a_host_prints_the_title_of_an_unloaded_player",
        HOST,
        printed_title,
    ),
    chromium_only(test(
        "pages_with_drawings_opt_out_of_dark_reader",
        "host.html",
        dark_reader,
    )),
    chromium_only(test(
        "a_host_is_told_which_header_blocks_the_player",
        HOST,
        blocking_headers,
    )),
    chromium_only(test(
        "a_host_is_told_which_redirect_breaks_the_player",
        HOST,
        redirects,
    )),
    BrowserTest {
        skip_in: &[(
            BrowserKind::Webkit,
            "in a sandboxed iframe, the CSP source 'self' does not match the page's own scripts",
        )],
        ..test(
            "a_player_works_in_a_sandboxed_iframe",
            "isolated/host.html",
            sandboxed,
        )
    },
];

/// Replaces the page's body with the given HTML.
fn set_body(browser: &Browser<'_>, elements: &str) -> TestResult {
    let script = format!(
        r"
        window.all = () => [...document.querySelectorAll('raft-playground')];
        document.body.innerHTML = {};",
        json!(elements)
    );
    browser.run(&script).map(drop)
}

fn views(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    set_body(
        browser,
        "<raft-playground scenario=leader-crash start=1s views='cluster logs' ui=basic height=480></raft-playground>",
    )?;
    let servers = browser.run("return all()[0].state().then(state => state.servers.length)")?;
    check_eq("servers", servers, 5.into())?;

    browser.switch_to_player_frame("raft-playground")?;
    let is_styled = r"
        const cell = document.querySelector('.cluster .cell.t2');
        return !!cell && getComputedStyle(cell).fill !== 'rgb(0, 0, 0)';";
    browser.wait("the styled logs", is_styled)?;
    let seen = "return document.querySelectorAll('.server').length";
    check_eq("servers in the one picture", browser.run(seen)?, json!(5))?;

    let press_enter = r"
        document
            .querySelector('.cluster .server')
            .dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true }));";
    browser.run(press_enter)?;
    browser.wait(
        "a selected server",
        "return !!document.querySelector('.server.chosen')",
    )?;
    let action_menus =
        browser.run("return document.querySelectorAll('[data-part=verbs]').length")?;
    check_eq("action menus with basic controls", action_menus, 0.into())?;

    browser.switch_to_frame(None)?;
    browser
        .run("all()[0].setAttribute('ui', 'none'); all()[0].setAttribute('views', 'sequence')")?;
    browser.run("return all()[0].state()")?;

    browser.switch_to_player_frame("raft-playground")?;
    browser.wait(
        "the sequence diagram",
        "return !!document.querySelector('.diagram canvas')",
    )?;
    let transport = browser.run("return document.querySelectorAll('.playback').length")?;
    check_eq("playback controls with ui=none", transport, 0.into())
}

fn exclusive_playback(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    set_body(
        browser,
        &"<raft-playground scenario=leader-crash ui=none height=200></raft-playground>".repeat(2),
    )?;
    let paused =
        |states: &str| format!("return String(all().map(player => player.paused)) === '{states}'");

    browser.run("return all()[0].play()")?;
    browser.wait("the first player to play", &paused("false,true"))?;

    browser.run("return all()[1].play()")?;
    browser.wait(
        "the second player to play and the first to pause",
        &paused("true,false"),
    )?;

    browser.run("return all()[1].pause()")?;
    browser.wait("both players to pause", &paused("true,true"))?;

    browser.run("all().forEach(player => player.setAttribute('together', ''))")?;
    browser.run("return Promise.all(all().map(player => player.play()))")?;
    browser.wait("both players to play", &paused("false,false"))?;
    Ok(())
}

fn lazy_loading(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let one = "<raft-playground scenario=leader-crash autoplay><img src=icon.svg alt=''></raft-playground>";
    let gap = "<div class=host-gap></div>".repeat(10);
    set_body(browser, &(gap + &one.repeat(6)))?;

    // Insert the players again, so that the measurement covers their whole life.
    let reinsert = r"
        window.insertedAt = performance.now();
        all().forEach((player) => player.replaceWith(player.cloneNode(true)));";
    browser.run(reinsert)?;
    check_eq(
        "animation frame requests",
        browser.frame_requests()?,
        json!(0),
    )?;

    let downloads = r"
        return performance
            .getEntriesByType('resource')
            .filter((entry) => entry.startTime > insertedAt && /wasm|embed/.test(entry.name))
            .length;";
    check_eq("player downloads", browser.run(downloads)?, json!(0))?;

    let script_size = r"
        return fetch('raft-playground.js')
            .then((response) => response.text())
            .then((text) => text.length);";
    let size = browser.run(script_size)?.as_u64().unwrap_or(u64::MAX);
    check("the script is small", size < 60_000)
}

fn packaged_figure(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        for (const name of ["election", "two-leaders"]) {
            const [player] = mount(
                `<raft-playground src=figures/${name}.raft ui=button></raft-playground>`,
            );
            await player.press();
        }"#;
    script(browser, body).map(drop)
}

fn without_doctype(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let measure = r#"
        const heights = [];
        for (const attributes of [
            "src=figures/election.raft ui=button",
            "src=figures/election.raft ui=button height=250",
            "scenario=leader-crash",
            "scenario=leader-crash height=700",
        ]) {
            const [player] = mount(`<raft-playground ${attributes}></raft-playground>`);
            await player.state();
            await until(() => player.shadowRoot.querySelector(".revealed, .connected"));
            await until(() => player.shadowRoot.querySelector(".spacer").style.minHeight);
            heights.push([player.offsetHeight, frameOf(player).offsetHeight]);
        }
        return heights;"#;
    let set_width = "document.body.style.cssText = 'width: 680px; max-width: none; padding: 0'";

    let mode = browser.run("return document.compatMode")?;
    check_eq("the mode", mode, json!("BackCompat"))?;
    browser.run(set_width)?;
    let heights = script(browser, measure)?;

    browser.navigate(&server.url(HOST))?;
    browser.wait(
        "the element",
        "return !!customElements.get('raft-playground')",
    )?;
    browser.run(set_width)?;
    check_eq("the heights", heights, script(browser, measure)?)
}

fn slides(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const slide =
            "<section><raft-playground text='servers 3' autoplay height=200></raft-playground></section>";
        const [first, second] = mount(slide.repeat(2));
        await Promise.all([first.play(), second.play()]);

        for (const [shown, faded] of [
            [first, second],
            [second, first],
        ]) {
            shown.parentElement.style.opacity = 1;
            faded.parentElement.style.opacity = 0;
            await until(() => !shown.paused && faded.paused);
        }"#;
    script(browser, body).map(drop)
}

/// Applies the element's print rules to the screen, where they can be inspected.
fn printed_title(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount(
            "<raft-playground scenario=leader-crash loading=click></raft-playground>",
        );
        const rules = [...player.shadowRoot.adoptedStyleSheets[0].cssRules];
        rules.find((rule) => rule.conditionText === "print").media.mediaText = "all";

        const box = await until(() =>
            player.shadowRoot.querySelector("[data-title='Leader crash']"),
        );
        contains(
            "the printed text",
            getComputedStyle(box, "::before").content,
            "Interactive figure",
        );
        same("no blank space", player.offsetHeight < 100, true);"#;
    script(browser, body).map(drop)
}

/// The extension Dark Reader recolors the drawings gray on gray, unless the page has its lock.
fn dark_reader(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        for (const path of ["index.html", "embed.html", "raft-in-ten-minutes/", "questions/figure-8/"])
            contains(path, await (await fetch(path)).text(), '<meta name="darkreader-lock"');"#;
    script(browser, body).map(drop)
}

fn blocking_headers(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        for (const [host, header] of [
            ["frames-denied", "X-Frame-Options"],
            ["trusted-types", "require-trusted-types-for"],
        ]) {
            const [player] = mount(
                `<raft-playground player=/${host}/ scenario=leader-crash></raft-playground>`,
            );
            contains("the error", await rejection(player.state()), header);
        }"#;
    script(browser, body)?;
    browser.take_console_errors().map(drop)
}

fn redirects(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        for (const [host, target] of [
            ["trailing-slash", "/trailing-slash/embed/,"],
            ["lost-subpath", "/embed."],
        ]) {
            const [player] = mount(
                `<raft-playground player=/${host}/ scenario=leader-crash></raft-playground>`,
            );
            const error = await rejection(player.state());
            contains("the error", error, `/${host}/embed.html, which redirects to ${origin}${target}`);
            contains("the help", error, "without that redirect");
        }"#;
    script(browser, body)?;
    browser.take_console_errors().map(drop)
}

const PLAYER_IS_RUNNING: &str = r"
    const player = document.querySelector('#own');
    return (
        !!player &&
        customElements
            .whenDefined('raft-playground')
            .then(() => player.state())
            .then((state) => state.servers.length === 3)
    );";

/// Loads the host page again in an iframe and waits for its player. `sandbox` is a script that may
/// configure the iframe.
fn load_in_iframe(browser: &Browser<'_>, sandbox: &str) -> TestResult {
    let add_frame = format!(
        r"
        const frame = document.createElement('iframe');
        frame.id = 'frame';
        {sandbox}
        frame.src = 'host.html';
        document.body.prepend(frame);
        return new Promise((done) => {{
            frame.onload = done;
        }});"
    );
    browser.run(&add_frame)?;

    browser.switch_to_frame(Some("#frame"))?;
    browser.wait("a player in a frame", PLAYER_IS_RUNNING)?;
    browser.switch_to_frame(None)
}

fn sandboxed(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    load_in_iframe(browser, "frame.sandbox = 'allow-scripts';")
}

/// The player works on a cross-origin isolated page and in an iframe of it. Loading a second copy
/// of the script has no effect.
fn cross_origin_isolated(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let add_second_copy = r"
        const script = document.createElement('script');
        script.type = 'module';
        script.src = 'raft-playground.js?other';
        document.head.append(script);
        return new Promise((done) => {
            script.onload = done;
        });";
    browser.run(add_second_copy)?;
    browser.wait("a player", PLAYER_IS_RUNNING)?;

    load_in_iframe(browser, "")?;

    let remove_and_call = r"
        const player = document.querySelector('#own');
        player.remove();
        return player.state().then(
            () => '',
            (error) => error.message,
        );";
    let rejection = browser.run(remove_and_call)?;
    check(
        "calls to a removed player are rejected",
        rejection
            .as_str()
            .is_some_and(|message| message.contains("not in the page")),
    )
}
