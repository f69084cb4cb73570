//! Lists the files that a visitor downloads until the controls work, for each way into the site.
//!
//! The build writes these lists to `dist/downloads.json`. The size check adds them up, and an
//! end-to-end test compares them with the requests of a real browser.

use std::collections::BTreeMap;
use std::path::Path;

use crate::TaskResult;
use crate::build::playground::DIST;
use crate::build::{build_folder, code_splitting};

const MANIFEST: &str = "dist/downloads.json";

/// The script that reloads a page whose build is gone.
pub(crate) const RELOADER: &str = "reload.js";
/// The files that both the playground and an embed load first.
pub(crate) const SHELL: [&str; 8] = [
    RELOADER,
    "guard.js",
    "translators.js",
    "boot.js",
    "cluster.css",
    "style.css",
    "panels.css",
    "icon.svg",
];
/// With these and [`SHELL`], the playground shows an animation.
pub(crate) const PAGE: [&str; 4] = ["index.html", "theme.js", "first.css", "playground.css"];
pub(crate) const ELEMENT: &str = "raft-playground.js";
/// The element checks `embed.html` before its frame loads it.
const EMBED: [&str; 6] = [
    ELEMENT,
    "embed.html",
    "embed.html",
    "embed.css",
    "figure.css",
    "embed.js",
];
/// The main module and its glue, which hold the player and all built-in scenarios.
pub(crate) const MAIN_MODULE: [&str; 3] = [
    "raftworks-web.js",
    code_splitting::LOADER,
    "raftworks-web_bg.wasm",
];

/// A way into the site.
pub(crate) struct EntryPoint {
    pub(crate) name: &'static str,
    /// Limit in bytes, after brotli compression.
    pub(crate) limit: usize,
    /// Its files, apart from [`SHELL`] and [`MAIN_MODULE`].
    files: &'static [&'static [&'static str]],
    /// The split point that it needs, from `web/src/tabs/lazy.rs`.
    split_point: Option<&'static str>,
}

pub(crate) const ENTRY_POINTS: [EntryPoint; 4] = [
    EntryPoint {
        name: "first screen",
        limit: 701_000,
        files: &[&PAGE],
        split_point: None,
    },
    EntryPoint {
        name: "embed",
        limit: 708_000,
        files: &[&EMBED],
        split_point: None,
    },
    EntryPoint {
        name: "challenge",
        limit: 701_000,
        files: &[&["challenge/split-vote/index.html"], &PAGE],
        split_point: None,
    },
    EntryPoint {
        name: "Explore",
        limit: 843_000,
        files: &[&PAGE],
        split_point: Some("panels"),
    },
];

impl EntryPoint {
    /// Returns the entry point's files in `dist/`, as the build has listed them.
    pub(crate) fn downloads(&self) -> TaskResult<Vec<String>> {
        let json = std::fs::read(MANIFEST).map_err(|error| format!("{MANIFEST}: {error}"))?;
        let mut lists: BTreeMap<String, Vec<String>> =
            serde_json::from_slice(&json).map_err(|error| format!("{MANIFEST}: {error}"))?;
        lists
            .remove(self.name)
            .ok_or_else(|| format!("{MANIFEST} does not list {}", self.name))
    }
}

/// Writes the lists. `loader` is the generated loader of the lazy modules.
pub(crate) fn write_manifest(loader: &str) -> TaskResult {
    let mut lists = BTreeMap::new();
    for entry in ENTRY_POINTS {
        let fixed = [&entry.files.concat()[..], &SHELL, &MAIN_MODULE].concat();
        let mut files: Vec<String> = fixed.into_iter().map(str::to_owned).collect();
        if let Some(split_point) = entry.split_point {
            files.extend(code_splitting::modules_of(loader, split_point)?);
        }
        for file in &mut files {
            *file = build_folder::locate(Path::new(DIST), file)?;
        }
        lists.insert(entry.name, files);
    }

    std::fs::write(MANIFEST, format!("{:#}\n", serde_json::json!(lists)))
        .map_err(|error| format!("{MANIFEST}: {error}"))
}
