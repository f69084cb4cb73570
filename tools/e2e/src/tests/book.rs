//! Tests the book's embedded players and search, and the playground's links to the book.

use std::path::{Path, PathBuf};

use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::server::TestServer;
use crate::site_copy::build_folder;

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
        let query = term.replace(' ', "%20");
        browser.navigate(&server.url(&format!("book/index.html?search={query}")))?;

        let results = r"
            const links = [...document.querySelectorAll('#mdbook-searchresults a')];
            return (
                links.length > 0 &&
                links
                    .slice(0, 3)
                    .map((link) => link.pathname + link.hash)
                    .join(' ')
            );";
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

    check_linked_pages_exist(server.folder())
}

/// Checks that every page of the book that is named in a WebAssembly module of `site` exists.
fn check_linked_pages_exist(site: &Path) -> TestResult {
    // Anything longer is unrelated data between a `book/` and some later `.html`.
    const MAX_PAGE_BYTES: usize = 39;

    let build = site.join(build_folder(site)?);
    let modules = files_in(&build).filter(|file| has_extension(file, "wasm"));
    let mut count = 0;
    for module in modules {
        let bytes = std::fs::read(module).map_err(|error| error.to_string())?;
        for rest in String::from_utf8_lossy(&bytes).split("book/").skip(1) {
            if let Some((page, _)) = rest.split_once(".html")
                && page.len() <= MAX_PAGE_BYTES
            {
                let file = site.join(format!("book/{page}.html"));
                check(&format!("{} exists", file.display()), file.is_file())?;
                count += 1;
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

        let all_load = r"
            return customElements
                .whenDefined('raft-playground')
                .then(() =>
                    Promise.all(
                        [...document.querySelectorAll('raft-playground')].map((player) =>
                            player.state(),
                        ),
                    ),
                )
                .then(
                    (all) => all.every((state) => state.servers.length > 1),
                    (error) => error.message,
                );";
        let is_running = browser.run(all_load)?;
        check(
            &format!("every player in {path} loads (result: {is_running})"),
            is_running == true,
        )?;
    }
    browser.take_console_errors().map(drop)
}

/// Collects the pages that embed a player, except the print page.
fn find_pages_with_players(folder: &Path, pages: &mut Vec<PathBuf>) {
    for path in files_in(folder) {
        if path.is_dir() {
            find_pages_with_players(&path, pages);
        } else if has_extension(&path, "html") && !path.ends_with("print.html") && has_player(&path)
        {
            pages.push(path);
        }
    }
}

fn has_player(page: &Path) -> bool {
    std::fs::read_to_string(page).is_ok_and(|html| html.contains("<raft-playground"))
}

fn files_in(folder: &Path) -> impl Iterator<Item = PathBuf> {
    std::fs::read_dir(folder)
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.path())
}

fn has_extension(file: &Path, extension: &str) -> bool {
    file.extension().is_some_and(|actual| actual == extension)
}
