//! Tests `docs/embed-docs.md`, the guide to adding an interactive Raft cluster to a documentation
//! site. The test follows the guide with the real tools, such as mdBook and Sphinx, and opens the
//! resulting sites in a browser.
//!
//! The second word of a code block's info string says what to do with the block. A shell block is
//! run in that directory, a `raft` block becomes `lesson.raft`, and any other block is appended to
//! the file of that name. A block without a second word is skipped.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};
use serde_json::json;

use crate::TaskResult;
use crate::build::playground::DIST;
use crate::build::{npm_package, playground};
use crate::install::browsers::Browser;
use crate::install::tools;
use crate::process::{build_program, command, npm_install, path_with, run as run_command};

const PAGE: &str = "docs/embed-docs.md";
/// The placeholder for the player's URL. In the test, the player is at the root of the server.
const PLAYER: &str = "https://example.com/raftworks/";
const PYTHON_PACKAGES: [&str; 7] = [
    "mkdocs==1.6.1",
    "mkdocs-material==9.8.4",
    "sphinx==9.2.0",
    "nbconvert==7.18.0",
    "ipykernel==7.4.0",
    "readme-renderer==46.0",
    "comrak==0.0.16",
];
/// webpack is pinned because some later versions break Docusaurus 3.
const DOCUSAURUS_PACKAGES: [&str; 5] = [
    "@docusaurus/core@3.10.2",
    "@docusaurus/preset-classic@3.10.2",
    "react@19",
    "react-dom@19",
    "webpack@5.102.1",
];
/// The directory and command with which each tool builds its site.
const BUILDS: [(&str, &str); 8] = [
    ("hugo", "hugo --quiet --minify"),
    ("mdbook/my-book", "mdbook build"),
    ("mkdocs", "mkdocs build --quiet"),
    ("sphinx", "sphinx-build -q . _build"),
    // The test serves the site from a subdirectory.
    (
        "jekyll",
        "jekyll build --quiet --baseurl /unprotected/recipes/jekyll/_site",
    ),
    (
        "jupyter",
        "jupyter nbconvert --execute --to html raft.ipynb",
    ),
    // PyPI's renderer, which sanitizes HTML much as code hosts do.
    (
        "readme",
        "python -m readme_renderer README.md -o index.html",
    ),
    ("rustdoc", "rustdoc lib.rs --crate-name raft -o build"),
];

/// Builds every recipe and checks it in a browser.
pub(crate) fn check() -> TaskResult {
    playground::build()?;
    let folder = create_folder_with_package()?;
    let search_path = path_with(&[
        build_program("raftworks")?,
        tools::python(&PYTHON_PACKAGES, "needed to build the recipes")?,
        tools::mdbook()?,
    ])?;

    follow_page(&folder, &search_path)?;
    let notebook = notebook(&folder.join("jupyter/cell.py"))?;
    write(&folder.join("jupyter/raft.ipynb"), &notebook)?;

    // The guide assumes a site that exists already.
    write(&folder.join("hugo/config.toml"), "")?;
    write(&folder.join("hugo/layouts/index.html"), "{{ .Content }}")?;

    for (directory, command) in BUILDS {
        shell(command, &folder.join(directory), &search_path)?;
    }
    build_docusaurus(&folder.join("docusaurus"))?;

    let mut test = playground::end_to_end(Browser::Chromium)?;
    test.args(["test", "--filter", "every_recipe_shows_a_cluster"]);
    let result = run_command(test.env("RECIPES", "1"));
    if result.is_ok() {
        // The results are not part of the site.
        let _ = std::fs::remove_dir_all(&folder);
    }
    result
}

fn create_folder_with_package() -> TaskResult<PathBuf> {
    let folder =
        std::path::absolute(Path::new(DIST).join("recipes")).map_err(|error| error.to_string())?;
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).map_err(|error| error.to_string())?;

    let package = npm_package::pack(None)?;
    let copy = folder.join(package.file_name().unwrap_or_default());
    std::fs::copy(&package, copy).map_err(|error| error.to_string())?;
    Ok(folder)
}

/// Runs the page's commands and writes its files, in order.
fn follow_page(folder: &Path, search_path: &OsStr) -> TaskResult {
    let page = std::fs::read_to_string(PAGE).map_err(|error| format!("{PAGE}: {error}"))?;
    let mut events = Parser::new(&page);
    while let Some(event) = events.next() {
        let Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) = event else {
            continue;
        };

        let mut block = String::new();
        while let Some(Event::Text(text)) = events.next() {
            block.push_str(&text);
        }

        match info.split_once(' ') {
            None => {}
            Some(("raft", _)) => write(&folder.join("lesson.raft"), &block)?,
            Some(("sh", directory)) => {
                let script = block.replace("path/to", &format!("'{}'", folder.display()));
                shell(&script, &folder.join(directory), search_path)?;
            }
            Some((_, name)) => {
                let file = folder.join(name);
                // The file need not exist yet.
                let existing = std::fs::read_to_string(&file).unwrap_or_default();
                write(&file, &(existing + &block.replace(PLAYER, "/")))?;
            }
        }
    }
    Ok(())
}

fn shell(script: &str, directory: &Path, search_path: &OsStr) -> TaskResult {
    std::fs::create_dir_all(directory).map_err(|error| error.to_string())?;
    run_command(
        command("sh")
            .args(["-ec", script])
            .current_dir(directory)
            .env("PATH", search_path),
    )
}

fn write(file: &Path, text: &str) -> TaskResult {
    let fail = |error: std::io::Error| format!("{}: {error}", file.display());
    let folder = file.parent().unwrap_or(Path::new("."));
    std::fs::create_dir_all(folder).map_err(fail)?;
    std::fs::write(file, text).map_err(fail)
}

fn build_docusaurus(folder: &Path) -> TaskResult {
    // The test serves the site from a subdirectory.
    let settings = folder.join("docusaurus.config.js");
    let text = std::fs::read_to_string(&settings).map_err(|error| error.to_string())?;
    let here = r#"baseUrl: "/unprotected/recipes/docusaurus/build/""#;
    write(&settings, &text.replace(r#"baseUrl: "/""#, here))?;

    write(&folder.join("package.json"), "{ \"private\": true }\n")?;
    run_command(
        npm_install("install")
            .args(DOCUSAURUS_PACKAGES)
            .current_dir(folder),
    )?;

    let mut build = command(folder.join("node_modules/.bin/docusaurus"));
    build.env("DOCUSAURUS_DISABLE_TELEMETRY", "1");
    run_command(build.args(["build"]).current_dir(folder))
}

/// Returns a Jupyter notebook whose only cell is the file `cell`.
fn notebook(cell: &Path) -> TaskResult<String> {
    let source = std::fs::read_to_string(cell).map_err(|error| error.to_string())?;
    let cell = json!({
        "cell_type": "code",
        "id": "raft",
        "source": source,
        "metadata": {},
        "outputs": [],
        "execution_count": null,
    });
    let notebook = json!({
        "cells": [cell],
        "metadata": {"kernelspec": {"name": "python3", "display_name": "Python 3"}},
        "nbformat": 4,
        "nbformat_minor": 5,
    });
    Ok(notebook.to_string())
}
