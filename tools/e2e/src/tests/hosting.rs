//! Tests the playground and the player on hosts that differ from the usual one.

use serde_json::json;

use super::hostile::{TempSite, build_mdbook};
use super::{BrowserTest, build, chromium_only, element, test};
use crate::browser::{Browser, TestResult, check_eq};
use crate::server::{SUB_FOLDER, TestServer};
use crate::site_copy::SiteCopy;

pub(super) const TESTS: &[BrowserTest] = &[
    test(
        "the_playground_needs_no_media_type_for_webassembly",
        "no-wasm-type/index.html#tab=explore",
        playground_without_type,
    ),
    test(
        "the_player_needs_no_media_type_for_webassembly",
        "no-wasm-type/host.html",
        player_without_type,
    ),
    chromium_only(test(
        "the_front_page_of_an_mdbook_has_the_player_of_its_first_chapter",
        "blank/host.html",
        front_page,
    )),
];

fn playground_without_type(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let script = "return fetch(document.querySelector('[rel=preload]').href)
        .then((response) => response.headers.get('Content-Type'))";
    let sent = browser.run(script)?;
    check_eq("the media type", sent, json!("application/octet-stream"))?;

    browser.wait_for(".faults")?;
    browser.click("[data-nav=labs]")?;
    browser.wait_for("[data-lab=security]")?;
    build::open_failure(browser)
}

fn player_without_type(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        const [player] = mount("<raft-playground text='servers 3' views=sequence></raft-playground>");
        await player.seek(1);
        await until(() => inside(player, ".diagram"));"#;
    element::script(browser, body).map(drop)
}

/// mdBook copies the first chapter to `index.html`, which is one folder higher in this book.
fn front_page(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let source = TempSite::new("front-page")?;
    let recording = include_str!("../../../../docs/recordings/noraft-0.4.0.raftrec");
    let chapter = "# Intro\n\n```raft play\nservers 4\n```\n\n```raft play file=bug.raftrec\n```\n";
    std::fs::create_dir_all(source.0.join("src/intro")).map_err(|error| error.to_string())?;
    source.write("src/intro/bug.raftrec", recording)?;
    source.write("src/intro/first.md", chapter)?;
    source.write("src/SUMMARY.md", "- [Intro](intro/first.md)\n")?;
    build_mdbook(&source, "./")?;

    // The book is below the host's root, with the player in its top folder.
    let site = SiteCopy::new(server.folder(), "front-page")?;
    let book = source.0.join("book");
    site.add(&book, "")?;
    for folder in ["intro", "css", "fonts"] {
        site.add(&book, folder)?;
    }

    let host = TestServer::start(site.folder())?;
    let body = r#"
        await until(() => customElements.get("raft-playground"));
        const [player, recorded] = players();
        same("the servers", (await player.state()).servers.length, 4);
        await recorded.digest();"#;
    for page in ["index.html", "intro/first.html"] {
        browser.navigate(&host.url(&format!("{SUB_FOLDER}unprotected/{page}")))?;
        element::script(browser, body)?;
    }
    browser.navigate("about:blank")
}
