//! Builds the site into `dist/`: the playground, the book (`book/`), the API documentation
//! (`api/`) and the npm tarball.

use std::path::Path;
use std::process::Command;

use clap::Args;

use crate::TaskResult;
use crate::build::playground::DIST;
use crate::build::{npm_package, playground, static_pages};
use crate::install::tools;
use crate::process::{build_test_programs, cargo, copy_folder, files_in, run as run_command};

/// Crates whose API documentation is published.
const CRATES: [&str; 7] = [
    "raftworks-core",
    "raftworks-sim",
    "raftworks-check",
    "raftworks-scenario",
    "raftworks-fuzz",
    "raftworks-harness",
    "raftworks-labs",
];
/// A separate target folder, so that no other crate's documentation is included.
const API: &str = "target/api";
/// Stands for the site's address in the book's sources.
const PLACEHOLDER_URL: &str = "https://example.com/raftworks/";

/// Options of `cargo xtask site`.
#[derive(Args)]
pub(crate) struct SiteArguments {
    /// URL at which the site will be hosted, for snippets and links
    #[arg(long, value_name = "URL", value_parser = parse_base_url)]
    base_url: Option<String>,
    /// Reuse the playground that is already in dist/
    #[arg(long)]
    keep_page: bool,
}

/// Runs `cargo xtask site`.
pub(crate) fn run(arguments: &SiteArguments) -> TaskResult {
    build(arguments.keep_page, arguments.base_url.as_deref(), None)
}

/// Builds the site around the playground in `dist/`.
pub(crate) fn build_for_tests() -> TaskResult {
    build(true, None, Some(test_preprocessor()?))
}

/// Returns the book's preprocessor from the build of the native tests, because compiling another
/// CLI takes minutes.
pub(super) fn test_preprocessor() -> TaskResult<&'static str> {
    build_test_programs()?;
    Ok("../target/debug/raftworks mdbook")
}

/// Validates `--base-url`, and adds the trailing slash.
pub(crate) fn parse_base_url(url: &str) -> TaskResult<String> {
    let rest = url.strip_prefix("https://").or(url.strip_prefix("http://"));
    // These characters need no escaping in HTML, JavaScript or a shell.
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-._~:/%@".contains(c);
    match rest {
        Some(rest) if rest.starts_with(char::is_alphanumeric) && rest.chars().all(is_plain) => {
            Ok(format!("{}/", url.trim_end_matches('/')))
        }
        _ => Err(format!(
            "expected an http(s) URL without a query, such as {PLACEHOLDER_URL}"
        )),
    }
}

/// Builds the site. With `keep_page`, reuses the playground in `dist/`. `preprocessor`
/// overrides the command in `book.toml`, which runs in `docs/`.
fn build(keep_page: bool, base_url: Option<&str>, preprocessor: Option<&str>) -> TaskResult {
    if keep_page {
        playground::ensure_built()?;
    } else {
        playground::build()?;
    }
    if let Some(url) = base_url {
        static_pages::set_base_url(Path::new(DIST), url)?;
    }
    let book_folder = Path::new(DIST).join("book");
    book(&book_folder, base_url, preprocessor)?;
    let mut doc = cargo(&["doc", "--no-deps", "--quiet", "--target-dir", API]);
    run_command(doc.args(CRATES.iter().flat_map(|name| ["--package", name])))?;
    let api = Path::new(DIST).join("api");
    let _ = std::fs::remove_dir_all(&api);
    copy_folder(Path::new(API).join("doc"), &api)?;
    npm_package::pack(base_url)?;
    println!("The site is in {DIST}/; copy it to any folder of any static host.");
    Ok(())
}

/// Checks that every local link in the book and the static pages leads to an existing file and anchor.
pub(crate) fn check_links() -> TaskResult {
    let mut lychee = Command::new("lychee");
    lychee.args(["--offline", "--include-fragments", "--no-progress"]);
    lychee.args(["--index-files", "index.html"]);
    // The fragment of a link to the playground is a share link, not an anchor.
    lychee.args(["--exclude", r"/dist/index\.html#"]);
    lychee.args(["--exclude", "/dist/?#"]);
    let folders = ["book", "learn", "questions", "raft-in-ten-minutes"];
    lychee.args(folders.map(|folder| format!("{DIST}/{folder}/**/*.html")));
    run_command(lychee.env("PATH", tools::lychee()?))
}

/// Builds the book into `folder`.
pub(crate) fn book(
    folder: &Path,
    base_url: Option<&str>,
    preprocessor: Option<&str>,
) -> TaskResult {
    let mut mdbook = Command::new("mdbook");
    mdbook.envs(preprocessor.map(|command| ("MDBOOK_PREPROCESSOR__RAFTWORKS__COMMAND", command)));
    mdbook.args(["build", "docs", "--dest-dir"]).arg(folder);
    run_command(mdbook.env("PATH", tools::mdbook()?))?;
    base_url.map_or(Ok(()), |url| fill_in_base_url(folder, url))
}

fn fill_in_base_url(folder: &Path, url: &str) -> TaskResult {
    for file in files_in(folder)? {
        // The search index, a script, holds the text of the pages too.
        if file
            .extension()
            .is_some_and(|extension| extension == "html" || extension == "js")
        {
            std::fs::read_to_string(&file)
                .and_then(|text| std::fs::write(&file, text.replace(PLACEHOLDER_URL, url)))
                .map_err(|error| format!("{}: {error}", file.display()))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn base_urls_are_validated_and_end_in_a_slash() {
        for url in ["https://raft.test/a", "https://raft.test/a/"] {
            assert_eq!(parse_base_url(url).as_deref(), Ok("https://raft.test/a/"));
        }
        for url in [
            "",
            "raft.test",
            "https://",
            "javascript:1",
            "https://a/\"><b>",
            "http://a/?b",
        ] {
            assert!(parse_base_url(url).is_err(), "{url}");
        }
    }

    #[test]
    fn the_base_url_replaces_the_placeholder_in_every_page() {
        let book = std::env::temp_dir().join(format!("raftworks-book-{}", std::process::id()));
        let page = book.join("chapters/page.html");
        std::fs::create_dir_all(book.join("chapters")).unwrap();
        std::fs::write(&page, format!("{PLACEHOLDER_URL}a {PLACEHOLDER_URL}b")).unwrap();
        fill_in_base_url(&book, "https://raft.test/").unwrap();
        let text = std::fs::read_to_string(&page).unwrap();
        assert_eq!(text, "https://raft.test/a https://raft.test/b");
        std::fs::remove_dir_all(book).unwrap();
    }
}
