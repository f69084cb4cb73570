//! The playground's service worker caches files for offline use. This build step writes the list of
//! those files, with their integrity hashes, into the service worker's script.

use std::collections::BTreeMap;
use std::path::Path;

use base64::Engine as _;
use serde_json::json;
use sha2::{Digest, Sha256};

use crate::TaskResult;
use crate::build::bundles;

/// Files that are not cached: the service worker itself, and those that only embeds and link
/// previews use.
const NOT_CACHED: [&str; 7] = [
    "preview.png",
    "offline.js",
    "embed.html",
    "embed.css",
    "embed.js",
    "host.html",
    "raft-playground.js",
];

/// Fills in the service worker's version and file lists. The version is a hash of the cached files
/// and of the worker itself.
pub(crate) fn write(dist: &Path) -> TaskResult {
    let worker = dist.join("offline.js");
    let fail = |error: std::io::Error| format!("{}: {error}", worker.display());
    let text = std::fs::read_to_string(&worker).map_err(fail)?;
    let mut version_hasher = Sha256::new_with_prefix(&text);
    let (mut files, mut build_files) = (BTreeMap::new(), BTreeMap::new());
    let mut entries = std::fs::read_dir(dist)
        .and_then(Iterator::collect::<std::io::Result<Vec<_>>>)
        .map_err(fail)?;
    entries.sort_by_key(std::fs::DirEntry::file_name);
    for entry in entries {
        let name = entry.file_name().to_string_lossy().into_owned();
        if NOT_CACHED.contains(&name.as_str()) || entry.path().is_dir() {
            continue;
        }
        let bytes = std::fs::read(entry.path()).map_err(fail)?;
        version_hasher.update(&name);
        version_hasher.update(&bytes);
        let hash = format!("sha256-{}", encode_base64(&Sha256::digest(&bytes)));
        // HTML files get no integrity hash, because web hosts may modify them. The index page is
        // cached under its directory's URL.
        let (name, hash) = match name.strip_suffix(".html") {
            Some("index") => ("./".to_owned(), String::new()),
            Some(_) => (name, String::new()),
            None => (name, hash),
        };
        if bundles::belongs_to_build_tab(&name) {
            build_files.insert(name, hash);
        } else {
            files.insert(name, hash);
        }
    }
    let (files, build_files) = (json!(files), json!(build_files));
    let version = encode_base64(version_hasher.finalize().get(..9).unwrap_or_default());
    let mut filled = text;
    for (placeholder, replacement) in [
        (
            "const VERSION = \"\";",
            format!("const VERSION = \"{version}\";"),
        ),
        ("const FILES = {};", format!("const FILES = {files};")),
        (
            "const BUILD_FILES = {};",
            format!("const BUILD_FILES = {build_files};"),
        ),
    ] {
        if filled.matches(placeholder).count() != 1 {
            return Err(format!("{} has no line `{placeholder}`", worker.display()));
        }
        filled = filled.replace(placeholder, &replacement);
    }
    std::fs::write(&worker, filled).map_err(fail)
}

fn encode_base64(bytes: &[u8]) -> String {
    base64::engine::general_purpose::STANDARD.encode(bytes)
}
