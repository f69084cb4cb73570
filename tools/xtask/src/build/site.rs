//! Builds the site into `dist/`: the playground, the book (`book/`), the API documentation
//! (`api/`) and the npm tarball.

use std::path::Path;
use std::process::Command;

use clap::Args;

use crate::TaskResult;
use crate::build::playground::DIST;
use crate::build::{findings, jekyll, npm_package, offline, playground, static_pages};
use crate::install::tools;
use crate::process::{
    build_program, cargo, command, copy_folder, files_in, path_with, run as run_command,
};
use crate::workspace::target;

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
    /// Include the bugs that we found in other libraries; report them first (see RELEASING.md)
    #[arg(long)]
    with_findings: bool,
}

impl SiteArguments {
    fn findings(&self) -> Findings {
        if self.with_findings {
            Findings::Published
        } else {
            Findings::Withheld
        }
    }
}

/// Whether the book lists the bugs that we found in other libraries.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Findings {
    Published,
    Withheld,
}

/// Options for building the book.
pub(crate) struct BookOptions<'a> {
    /// The address of the site, for snippets and links.
    pub(crate) base_url: Option<&'a str>,
    pub(crate) findings: Findings,
}

/// Runs `cargo xtask site`.
pub(crate) fn run(arguments: &SiteArguments) -> TaskResult {
    if arguments.keep_page {
        playground::ensure_built()?;
    } else {
        playground::build()?;
    }

    build(&BookOptions {
        base_url: arguments.base_url.as_deref(),
        findings: arguments.findings(),
    })
}

/// Builds the site around the playground that an earlier step has built.
pub(crate) fn build_for_tests(findings: Findings) -> TaskResult {
    playground::ensure_built()?;
    build(&BookOptions {
        base_url: None,
        findings,
    })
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

/// Builds the site around the playground in `dist/`.
fn build(options: &BookOptions<'_>) -> TaskResult {
    let dist = Path::new(DIST);
    if let Some(url) = options.base_url {
        static_pages::set_base_url(dist, url)?;
    }
    book(&dist.join("book"), options)?;
    api_documentation(&dist.join("api"))?;
    jekyll::check(dist)?;
    npm_package::pack(options.base_url)?;
    offline::write_list(dist)?;

    if options.findings == Findings::Withheld {
        findings::check_absent(dist)?;
        findings::check_absent(&npm_package::staging_folder())?;
    }
    println!("The site is in {DIST}/; copy it to any folder of any static host.");
    Ok(())
}

/// Builds the API documentation into `folder`.
fn api_documentation(folder: &Path) -> TaskResult {
    // A target folder of its own keeps out the documentation of other crates.
    let build_folder = target("api");
    // Cargo never removes the pages of a crate or a source file that no longer exists.
    let _ = std::fs::remove_dir_all(build_folder.join("doc"));
    run_command(
        cargo(&["doc", "--no-deps", "--quiet", "--target-dir"])
            .arg(&build_folder)
            .args(CRATES.iter().flat_map(|name| ["--package", name])),
    )?;

    let _ = std::fs::remove_dir_all(folder);
    copy_folder(build_folder.join("doc"), folder)
}

/// Checks that every local link in the book and the static pages leads to an existing file and anchor.
pub(crate) fn check_links() -> TaskResult {
    let mut lychee = command("lychee");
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
pub(crate) fn book(folder: &Path, options: &BookOptions<'_>) -> TaskResult {
    // mdBook reads every file that it finds, so it gets a copy without an editor's leftovers. The
    // pages play scenarios from the other two folders.
    let source = target("book-source");
    let _ = std::fs::remove_dir_all(&source);
    for name in ["docs", "scenarios", "static/article"] {
        copy_folder(name, &source.join(name))?;
    }

    std::fs::read_to_string("CHANGELOG.md")
        .and_then(|text| {
            std::fs::write(
                source.join("docs/changelog.md"),
                text.replace("](docs/", "]("),
            )
        })
        .map_err(|error| format!("CHANGELOG.md: {error}"))?;

    let mut mdbook = command("mdbook");
    mdbook.arg("build").arg(source.join("docs"));
    mdbook.arg("--dest-dir").arg(folder);
    set_up_preprocessors(&mut mdbook, options)?;
    run_command(&mut mdbook)?;

    match options.base_url {
        Some(url) => fill_in_base_url(folder, url),
        None => Ok(()),
    }
}

fn set_up_preprocessors(mdbook: &mut Command, options: &BookOptions<'_>) -> TaskResult {
    // The preprocessors are found through `PATH`, because mdBook splits their commands at spaces.
    let mut folders = vec![tools::mdbook()?, build_program("raftworks")?];
    mdbook.env(
        "MDBOOK_PREPROCESSOR__RAFTWORKS__COMMAND",
        "raftworks mdbook",
    );

    if options.findings == Findings::Withheld {
        let xtask = std::env::current_exe().map_err(|error| error.to_string())?;
        folders.extend(xtask.parent().map(Path::to_owned));
        mdbook.env(
            "MDBOOK_PREPROCESSOR__FINDINGS__COMMAND",
            "xtask withhold-findings",
        );
    }

    mdbook.env("PATH", path_with(&folders)?);
    Ok(())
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
    use clap::{Command, FromArgMatches};

    use super::*;

    #[test]
    fn findings_are_published_only_on_request() {
        let findings = |line: &str| {
            let command = SiteArguments::augment_args(Command::new("site"));
            let matches = command.get_matches_from(line.split(' '));
            SiteArguments::from_arg_matches(&matches)
                .unwrap()
                .findings()
        };
        assert!(findings("site") == Findings::Withheld);
        assert!(findings("site --base-url https://example.com/") == Findings::Withheld);
        assert!(findings("site --with-findings") == Findings::Published);
    }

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
