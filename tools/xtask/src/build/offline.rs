//! Writes the files behind "Use offline": the service worker, and the list of the files that it
//! saves.
//!
//! The worker rejects a file whose hash differs from the list, so write the list again after any
//! change to a build.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde::Serialize;
use sha2::{Digest as _, Sha256};

use crate::TaskResult;
use crate::build::entry_points::{MAIN_MODULE, PAGE, SHELL};
use crate::build::{build_folder, modules, notices};
use crate::process::files_in;

const LIST: &str = "offline.json";
/// A service worker controls only its own folder, so this file is at the top.
pub(crate) const WORKER: &str = "offline-worker.js";
const WORKER_SOURCES: &str = "static/offline-worker";
/// The worker's modules, each after those that it imports.
const WORKER_MODULES: [&str; 6] = [
    "network.js",
    "storage.js",
    "saving.js",
    "not-saved.js",
    "versions.js",
    "main.js",
];

/// The top-level files and folders that no saved page loads. Everything else is saved.
const UNSAVED: [&str; 11] = [
    LIST,
    WORKER,
    "404.html",
    "LICENSE-APACHE",
    "LICENSE-MIT",
    notices::FILE,
    "api",
    "book",
    "downloads.json",
    "host.html",
    "preview.png",
];

/// The content of [`LIST`], which `static/offline-worker/network.js` describes.
#[derive(Serialize)]
struct FileList {
    version: String,
    files: BTreeMap<String, SavedFile>,
    startup: Vec<String>,
}

#[derive(Serialize)]
struct SavedFile {
    hash: String,
    bytes: usize,
}

/// Joins the worker's modules into one script, because Firefox runs module workers only since 147.
pub(crate) fn write_worker(site: &Path) -> TaskResult {
    let modules = modules::join(WORKER_SOURCES, &WORKER_MODULES)?;
    let script = format!("\"use strict\";\n{modules}");
    fs::write(site.join(WORKER), script).map_err(|error| format!("{WORKER}: {error}"))
}

/// Lists the files in `site` as they are now.
pub(crate) fn write_list(site: &Path) -> TaskResult {
    let json = serde_json::to_string(&list(site)?).map_err(|error| error.to_string())?;
    fs::write(site.join(LIST), json).map_err(|error| format!("{LIST}: {error}"))
}

/// Returns a hash of all files in `site` that a copy includes.
pub(crate) fn version(site: &Path) -> TaskResult<String> {
    Ok(list(site)?.version)
}

fn list(site: &Path) -> TaskResult<FileList> {
    let mut files = BTreeMap::new();
    for file in files_in(site)? {
        let path = file.strip_prefix(site).unwrap_or(&file);
        let path = path.to_string_lossy().replace('\\', "/");
        if !is_saved(&path) {
            continue;
        }

        // The worker looks a file up by the path in its URL.
        if !path
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "-._/".contains(c))
        {
            return Err(format!("{path}: a URL would have to escape this name"));
        }
        let content = fs::read(&file).map_err(|error| format!("{path}: {error}"))?;
        if content.is_empty() {
            return Err(format!(
                "{path}: the worker takes an empty file for a lost one"
            ));
        }
        let (hash, bytes) = (hash(&content), content.len());
        files.insert(path, SavedFile { hash, bytes });
    }

    // A build without code splitting has no loader.
    let mut startup = Vec::new();
    for name in [&SHELL[..], &PAGE, &MAIN_MODULE].concat() {
        let path = build_folder::locate(site, name)?;
        startup.extend(files.contains_key(&path).then_some(path));
    }

    let json = serde_json::to_vec(&files).map_err(|error| error.to_string())?;
    Ok(FileList {
        version: hash(&json),
        files,
        startup,
    })
}

fn is_saved(path: &str) -> bool {
    let top = path.split('/').next().unwrap_or(path);
    let is_npm_package = Path::new(path).extension() == Some("tgz".as_ref());
    !UNSAVED.contains(&top) && !is_npm_package
}

/// Returns the first 64 bits of the SHA-256 hash, in hexadecimal.
fn hash(content: &[u8]) -> String {
    let digest = Sha256::digest(content);
    let start = u64::from_be_bytes(std::array::from_fn(|index| digest[index]));
    format!("{start:016x}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_follows_every_saved_file_and_no_other() {
        let site = std::env::temp_dir().join(format!("raftworks-list-{}", std::process::id()));
        let add = |path: &str, text: &str| {
            let file = site.join(path);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, text).unwrap();
            write_list(&site).unwrap();
            version(&site).unwrap()
        };

        let first = add("build-0f/boot.js", "abc");
        assert_eq!(add("book/index.html", "a"), first);
        assert_eq!(add("raft-playground-0.1.0.tgz", "a"), first);
        let second = add("new/book/module.wasm", "a");
        assert_ne!(second, first);
        assert_ne!(add("new/book/module.wasm", "b"), second);

        let list = list(&site).unwrap();
        assert!(
            list.files
                .keys()
                .eq(["build-0f/boot.js", "new/book/module.wasm"])
        );
        assert_eq!(list.files["build-0f/boot.js"].hash, "ba7816bf8f01cfea");
        assert_eq!(list.startup, ["build-0f/boot.js"]);

        for (path, text) in [("a b.js", "a"), ("empty.js", "")] {
            fs::write(site.join(path), text).unwrap();
            assert!(write_list(&site).unwrap_err().starts_with(path));
            fs::remove_file(site.join(path)).unwrap();
        }
        fs::remove_dir_all(site).unwrap();
    }
}
