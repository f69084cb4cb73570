//! Tests that the embedding instructions in `docs/embed-docs.md` work for each documentation tool,
//! such as mdBook or Sphinx. It opens the sites that `tools/xtask/src/ci/embedding_guide.rs` builds from
//! those instructions and checks that each shows a cluster.

use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, TestResult};
use crate::server::TestServer;

pub(super) const NAME: &str = "every_recipe_shows_a_cluster";

pub(super) const TESTS: &[BrowserTest] = &[chromium_only(test(NAME, "host.html", all))];

/// The page that each tool generates, and the script that checks it.
const PAGES: [(&str, &str); 11] = [
    ("hugo/public/index.html", FIGURE),
    ("mdbook/my-book/book/chapter_1.html", ELEMENTS),
    ("mkdocs/site/failover/index.html", ELEMENTS),
    ("sphinx/_build/index.html", ELEMENTS),
    ("jekyll/_site/failover.html", ELEMENTS),
    ("docusaurus/build/index.html", ELEMENTS),
    ("rustdoc/build/raft/index.html", ELEMENTS),
    ("html/index.html", ELEMENTS),
    ("html/frame.html", FRAME),
    ("jupyter/raft.html", FRAME),
    ("readme/index.html", IMAGE),
];

const ELEMENTS: &str = r"
    const players = [...document.querySelectorAll('raft-playground')];
    return (
        players.length > 0 &&
        customElements
            .whenDefined('raft-playground')
            .then(() => Promise.all(players.map((player) => player.state())))
            .then((states) => states.every((state) => state.servers.length > 1))
    );";
/// A minifier that drops an attribute's value leaves a player without the figure's button.
const FIGURE: &str = r"
    const figure = document.querySelector('raft-playground');
    window.pressed ??= customElements.whenDefined('raft-playground').then(() => figure.press());
    return pressed.then(() => figure.state()).then((state) => state.servers.some(({ up }) => !up));";
const FRAME: &str =
    "return document.querySelector('iframe').contentWindow.raftworks?.state().servers.length > 1";
const IMAGE: &str = "return document.querySelector('img').naturalWidth > 0";

fn all(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for (page, is_ready) in PAGES {
        browser.navigate(&server.url(&format!("unprotected/recipes/{page}")))?;
        browser.wait(page, is_ready)?;
        // Ignore the tools' own errors, such as web fonts that cannot be fetched.
        browser.take_console_errors()?;
    }
    Ok(())
}
