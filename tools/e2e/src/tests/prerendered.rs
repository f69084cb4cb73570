//! Tests prerendered figures: as one file, in Share, and in the element before its module has loaded.

use std::process::Command;

use serde_json::json;

use super::element::HOST;
use super::hostile::TempSite;
use super::posters::{figures, run};
use super::{BrowserTest, journey, saves_files, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::cli::raftworks;
use crate::server::TestServer;

const ELECTION: &str = include_str!("../../../../static/article/election.raft");
const REDUCED_MOTION: DeviceProfile = DeviceProfile {
    reduced_motion: true,
    ..DeviceProfile::DESKTOP
};

pub(super) const TESTS: &[BrowserTest] = &[
    BrowserTest {
        device: REDUCED_MOTION,
        ..test(
            "prerendered_steps_match_the_live_ones_at_358_px",
            HOST,
            |browser, server| compare_with_live(browser, server, 358),
        )
    },
    BrowserTest {
        device: REDUCED_MOTION,
        ..test(
            "prerendered_steps_match_the_live_ones_at_680_px",
            HOST,
            |browser, server| compare_with_live(browser, server, 680),
        )
    },
    journey(test(
        "prerendered_file_plays_from_disk",
        "host.html",
        from_disk,
    )),
    test(
        "prerendered_file_fits_the_frame_that_is_offered",
        "host.html",
        frame,
    ),
    journey(saves_files(test(
        "prerendered_file_from_share_is_that_of_render",
        "index.html#tab=explore",
        share,
    ))),
    test("prerendered_element_hands_over_at_a_step", HOST, handover),
    test(
        "prerendered_element_loads_no_module_until_it_must",
        HOST,
        on_click,
    ),
    test("prerendered_element_can_ignore_taps", HOST, no_taps),
];

fn compare_with_live(browser: &Browser<'_>, server: &TestServer, width: u32) -> TestResult {
    let helpers = include_str!("../scripts/figure_steps.js");
    let body = r#"
        const [player] = mount(FIGURE.replace("election.raft", `${name}.raft loading=click width=${width}`));
        player.style.maxWidth = "none";
        const prerendered = await readSteps(await until(() => posterOf(player)), (button) => button.click());

        await player.state();
        const live = await readSteps(frameOf(player).contentDocument, (button) => {
            const isLast = button.textContent === "Replay";
            button.click();
            if (!isLast) button.click();
        });

        const texts = (steps) => steps.map(({ button, caption }) => [button, caption]);
        same(`the texts of ${name}`, texts(prerendered), texts(live));
        for (const [index, step] of live.entries()) {
            same(`step ${index} of ${name} has a picture`, step.shapes.length > 3, true);
            same(`what step ${index} of ${name} lacks`, shapesMissingIn(prerendered[index], step), []);
            same(`what step ${index} of ${name} adds`, shapesMissingIn(step, prerendered[index]), []);
        }"#;
    for (name, _) in figures(server)? {
        let settings = json!([name, width]);
        run(
            browser,
            &format!("{helpers} const [name, width] = {settings}; {body}"),
        )?;
    }
    Ok(())
}

/// Writes `figure.html` into `site`, and returns the line that embeds it.
fn render(site: &TempSite, scenario: &str) -> TestResult<String> {
    site.write("figure.raft", scenario)?;
    let mut command = Command::new(raftworks()?);
    command.args(["render", "figure.raft", "-o", "figure.html"]);
    let output = command.current_dir(&site.0).output();
    let output = output.map_err(|error| error.to_string())?;
    check(
        &String::from_utf8_lossy(&output.stderr),
        output.status.success(),
    )?;
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

fn open_file(browser: &Browser<'_>, site: &TempSite, name: &str) -> TestResult {
    browser.navigate(&format!("file://{}", site.0.join(name).display()))
}

fn wait_for_button(browser: &Browser<'_>, label: &str) -> TestResult {
    let script =
        format!("return document.querySelector('[data-command=figure]').textContent === '{label}'");
    browser.wait(label, &script).map(drop)
}

fn crashed_servers(browser: &Browser<'_>) -> TestResult<serde_json::Value> {
    // WebKit has boxes even for the SVG elements that it does not draw.
    browser.run(
        "const isDrawn = (node) =>
             !node || (getComputedStyle(node).display !== 'none' && isDrawn(node.parentElement));
         return [...document.querySelectorAll('.prerendered .server.down')].filter(isDrawn).length",
    )
}

fn from_disk(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let site = TempSite::new("figure-file")?;
    render(&site, ELECTION)?;
    open_file(browser, &site, "figure.html")?;
    browser.wait_for(".figure-controls.is-playing")?;

    browser.click("[data-command=figure]")?;
    wait_for_button(browser, "Next")?;
    check_eq("the crashed servers", crashed_servers(browser)?, json!(1))?;
    let caption = browser.text("[aria-live]")?;
    check(&caption, caption.contains("candidate"))?;

    // The button has kept the focus.
    browser.press(&["Enter"])?;
    wait_for_button(browser, "Replay")?;
    for label in ["Next", "Crash the leader"] {
        browser.click("[data-command=back]")?;
        wait_for_button(browser, label)?;
    }
    check_eq("the crashed servers", crashed_servers(browser)?, json!(0))?;

    let requests = browser.run("return performance.getEntriesByType('resource').length")?;
    check_eq("the requests", requests, json!(0))
}

fn frame(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let long = "When the Members of WAREHOUSE-WEST disagree, somebody must win. ".repeat(6);
    let site = TempSite::new("figure-frame")?;
    let code = render(
        &site,
        &format!("servers 5\nat 1s say \"Short.\"\nthen after 1ms say \"{long}\""),
    )?;

    let scrolls = "const caption = document.querySelector('[aria-live]');
        return [caption.scrollHeight > caption.clientHeight, document.documentElement.scrollHeight > innerHeight]";
    let picture = "return document.querySelector('.figure-picture').offsetHeight";
    for (height, is_enough) in [("", true), ("height: 330px !important", false)] {
        let code = code.replace("<iframe", "<iframe sandbox=allow-scripts");
        site.write(
            "page.html",
            &format!("<!doctype html><style>iframe {{ width: 358px; {height} }}</style>{code}"),
        )?;
        open_file(browser, &site, "page.html")?;
        browser.switch_to_frame(Some("iframe"))?;
        browser.wait_for(".figure-controls.is-playing")?;
        browser.click("[data-command=figure]")?;
        wait_for_button(browser, "Replay")?;

        check_eq(
            "the caption and the page scroll",
            browser.run(scrolls)?,
            json!([!is_enough, false]),
        )?;
        let has_room = browser.run(picture)?.as_f64() >= Some(450.0);
        check_eq("the picture has its room", has_room, is_enough)?;
        browser.switch_to_frame(None)?;
    }
    Ok(())
}

fn share(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let site = TempSite::new("figure-share")?;
    render(&site, ELECTION)?;
    let expected = std::fs::read_to_string(site.0.join("figure.html"));

    browser.run_with(
        "raftworks.open(arguments[0]); raftworks.pause()",
        &json!([ELECTION]),
    )?;
    browser.click("[data-command=share]")?;
    browser.wait_for("[data-action=preview-figure]")?;
    browser.click("[data-action=preview-figure]")?;
    browser.wait_for(".figure-controls.is-playing")?;
    browser.click("[data-command=figure]")?;
    wait_for_button(browser, "Next")?;
    check_eq("the crashed servers", crashed_servers(browser)?, json!(1))?;

    let file = browser.download("[data-action=save-figure]")?;
    check(
        "the files are equal",
        expected.ok().as_deref() == Some(file.text()?),
    )?;
    let code = browser.run("return document.querySelector('[data-part=figure-code]').value")?;
    let source = format!("src=\"{}\"", file.name.replace(' ', "%20"));
    check(
        &source,
        code.as_str().is_some_and(|code| code.contains(&source)),
    )
}

fn handover(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const release = holdModule();
        const [player] = mount(FIGURE);
        const poster = await until(() => posterOf(player));
        const button = poster.querySelector("[data-command=figure]");
        const place = (control, frame = { x: 0, y: 0 }) => {
            const { x, y, width } = control.getBoundingClientRect();
            return [x + frame.x, y + frame.y, width, document.body.offsetHeight];
        };
        const before = place(button);

        tap(poster, 1);
        same("the button after the invited tap", button.textContent, "Skip to the result");
        await until(() => button.textContent === "Next");
        contains("the caption", poster.querySelector("[aria-live]").textContent, "candidate");

        // The player is ready while the last step is still playing.
        button.click();
        poster.querySelector("[data-command=play]").click();
        release();
        await until(() => player.events.includes("ready"));
        same("the poster during a step", !!posterOf(player), true);
        player.events.length = 0;

        button.click();
        await until(() => !posterOf(player));
        const live = await until(() => inside(player, "[data-command=figure]"));
        await until(() => live.textContent === "Replay");
        same("the button's place", place(live, frameOf(player).getBoundingClientRect()), before);
        for (const event of ["leaderchange", "caption"])
            same(`the event ${event}`, player.events.includes(event), true);"#;
    run(browser, body)
}

fn on_click(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        let requests = 0;
        intercept(/\.wasm|embed\.html/, (request) => (requests++, request()));
        const [player] = mount(FIGURE.replace("ui=", "loading=click ui="));
        const poster = await until(() => posterOf(player));
        const button = poster.querySelector("[data-command=figure]");
        button.click();
        await until(() => button.textContent === "Next");
        same("the requests for the player", [requests, frameOf(player)], [0, null]);

        tap(poster, 3);
        same("the caption", poster.querySelector("[aria-live]").textContent, "Loading the simulator…");
        await until(() => !posterOf(player));
        const { servers } = await player.state();
        same("the servers", servers.map(({ up }) => up), [false, true, false]);"#;
    run(browser, body)
}

fn no_taps(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount(FIGURE.replace("ui=", "loading=click notap ui="));
        const poster = await until(() => posterOf(player));
        for (const server of [1, 2]) tap(poster, server);
        same("the poster's hint", poster.querySelector(".tap-hint"), null);

        await player.state();
        await until(() => inside(player, ".server"));
        for (const server of [1, 2]) tap(frameOf(player).contentDocument, server);
        same("the hint and the servers' buttons", allInside(player, ".tap-hint, .server[role=button]"), []);
        same("the button", inside(player, "[data-command=figure]").textContent, "Crash the leader");
        same("the servers", (await player.state()).servers.map(({ up }) => up), [true, true, true]);"#;
    run(browser, body)
}
