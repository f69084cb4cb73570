//! All that is published, in one folder for any static host: the page, in `book/` the
//! book, in `api/` the documentation of the crates, and the element as a package for npm.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::page::{self, DIST};
use crate::run::{cargo, run};
use crate::{Outcome, links, package, tools};

/// What other programs can build on.
const CRATES: [&str; 3] = ["raftworks-core", "raftworks-sim", "raftworks-labs"];
/// Documentation is built apart, so that nothing else stands in it.
const API: &str = "target/api";

/// Builds everything; with `keep_page`, beside the page that is there. `preprocessor` takes the
/// place of the command in `book.toml`.
pub(crate) fn build(keep_page: bool, preprocessor: Option<&str>) -> Outcome {
    if keep_page {
        page::built()?;
    } else {
        page::build()?;
    }
    let mdbook = tools::mdbook()?;
    // It says itself where the book goes, in book.toml.
    let mut book = Command::new("mdbook");
    book.envs(preprocessor.map(|command| ("MDBOOK_PREPROCESSOR__RAFTWORKS__COMMAND", command)));
    run(book.arg("build").env("PATH", mdbook))?;
    let mut doc = cargo(&["doc", "--no-deps", "--quiet", "--target-dir", API]);
    run(doc.args(CRATES.iter().flat_map(|name| ["--package", name])))?;
    let api = Path::new(DIST).join("api");
    // What an earlier build left there may have other names.
    let _ = std::fs::remove_dir_all(&api);
    copy(&Path::new(API).join("doc"), &api).map_err(|error| format!("{API}: {error}"))?;
    links::check(&Path::new(DIST).join("book"))?;
    package::pack()?;
    println!(
        "The site is in {DIST}/, its book in {DIST}/book/; copy it to any folder of any static host."
    );
    Ok(())
}

fn copy(from: &Path, to: &Path) -> std::io::Result<()> {
    std::fs::create_dir_all(to)?;
    for entry in std::fs::read_dir(from)? {
        let path: PathBuf = entry?.path();
        let Some(name) = path.file_name() else {
            continue;
        };
        if path.is_dir() {
            copy(&path, &to.join(name))?;
        } else {
            std::fs::copy(&path, to.join(name))?;
        }
    }
    Ok(())
}
