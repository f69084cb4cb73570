//! Tests the book's embedded players and search, and the playground's links to the book.

use std::path::{Path, PathBuf};

use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    chromium_only(test(
        "every_player_in_the_book_loads",
        "book/index.html",
        embedded_players,
    )),
    chromium_only(test(
        "the_book_search_finds_helpful_pages",
        "book/index.html",
        search,
    )),
    chromium_only(test(
        "the_playground_links_to_the_book",
        "index.html",
        links,
    )),
];

/// Search terms, and the pages of which one must be among the first three results.
const SEARCHES: [(&str, &[&str]); 6] = [
    ("install", &["install.html"]),
    ("download", &["install.html"]),
    ("split brain", &["glossary.html#split-brain"]),
    (
        "timeout",
        &["election-timeouts.html", "glossary.html#election-timeout"],
    ),
    ("pre-vote", &["glossary.html#prevote"]),
    ("PreVote", &["glossary.html#prevote"]),
];

fn search(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for (term, helpful) in SEARCHES {
        browser.navigate(&server.url(&format!(
            "book/index.html?search={}",
            term.replace(' ', "%20")
        )))?;
        let results = "const links = [...document.querySelectorAll('#mdbook-searchresults a')]; return links.length > 0 && links.slice(0, 3).map(link => link.pathname + link.hash).join(' ')";
        let found = browser.wait("search results", results)?.to_string();
        let is_helpful = helpful.iter().any(|page| found.contains(page));
        check(
            &format!("{term:?} finds one of {helpful:?}, not only {found}"),
            is_helpful,
        )?;
    }
    browser.take_console_errors().map(drop)
}

fn links(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    browser.run("window.open = (url) => { window.opened = new URL(url, location).href; }")?;
    browser.press(&["/"])?;
    browser.wait(
        "the search field to get focus",
        "return document.activeElement.matches('[data-part=find] input')",
    )?;
    browser.type_text("book")?;
    browser.press(&["Enter"])?;
    let book = server.url("book/index.html").into();
    check_eq(
        "the URL that the search opens",
        &browser.wait("a new tab", "return window.opened")?,
        &book,
    )?;
    check_eq(
        "the header's link",
        browser.run("return document.querySelector('.header .docs').href")?,
        book,
    )?;
    // Every page that the playground's code links to exists.
    let mut count = 0;
    for module in std::fs::read_dir(server.folder())
        .into_iter()
        .flatten()
        .flatten()
    {
        if module
            .path()
            .extension()
            .is_some_and(|extension| extension == "wasm")
        {
            let bytes = std::fs::read(module.path()).map_err(|error| error.to_string())?;
            for rest in String::from_utf8_lossy(&bytes).split("book/").skip(1) {
                let page = rest.split_once(".html").map(|(page, _)| page);
                if let Some(page) = page.filter(|page| page.len() < 40) {
                    let file = server.folder().join(format!("book/{page}.html"));
                    check(&format!("{} exists", file.display()), file.is_file())?;
                    count += 1;
                }
            }
        }
    }
    check("the playground links to several pages", count > 5)
}

fn embedded_players(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let mut pages = Vec::new();
    find_pages_with_players(&server.folder().join("book"), &mut pages);
    check(
        "the book exists (`cargo xtask site` builds it)",
        pages.len() > 10,
    )?;
    for page in pages {
        let path = page.strip_prefix(server.folder()).unwrap_or(&page);
        let path = path.to_string_lossy().replace('\\', "/");
        browser.navigate(&server.url(&path))?;
        let is_running = browser.run("return customElements.whenDefined('raft-playground').then(() => Promise.all([...document.querySelectorAll('raft-playground')].map(player => player.state()))).then(all => all.every(state => state.servers.length > 1), error => error.message)")?;
        check(
            &format!("every player in {path} loads (result: {is_running})"),
            is_running == true,
        )?;
    }
    browser.take_console_errors().map(drop)
}

/// Collects the pages that embed a player, except the print page.
fn find_pages_with_players(folder: &Path, pages: &mut Vec<PathBuf>) {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    for path in entries.map(|entry| entry.path()) {
        let has_player =
            || std::fs::read_to_string(&path).is_ok_and(|page| page.contains("<raft-playground"));
        if path.is_dir() {
            find_pages_with_players(&path, pages);
        } else if path
            .extension()
            .is_some_and(|extension| extension == "html")
            && !path.ends_with("print.html")
            && has_player()
        {
            pages.push(path);
        }
    }
}
