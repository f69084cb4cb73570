//! Bundles the npm packages of the Build tab: its editor and its JavaScript engine.
//!
//! `web/npm/bundle.mjs` writes them to `web/npm/public/`, which Trunk copies into the playground.

use std::path::{Path, PathBuf};
use std::time::SystemTime;

use crate::TaskResult;
use crate::install::prerequisites::{Host, NPM};
use crate::process::{command, npm_install, run};

const PACKAGE: &str = "web/npm";
/// The files that the editor loads.
pub(crate) const EDITOR: [&str; 1] = ["build-editor.js"];
/// The files that the engine loads.
pub(crate) const ENGINE: [&str; 2] = ["build-engine.js", "quickjs.wasm"];

/// Installs the locked packages if needed, and bundles them. Does nothing if npm is missing.
pub(crate) fn build() -> TaskResult {
    let host = Host::current();
    if !host.has(NPM) {
        println!("{}", host.instructions(&[NPM]));
        println!("Continuing without the editor and the engine of the Build tab.");
        return Ok(());
    }

    // Before the first installation, the time on the left is `None`, which counts as older.
    let modified_at = |name| modified(&Path::new(PACKAGE).join(name));
    if modified_at("node_modules/.package-lock.json") < modified_at("package-lock.json") {
        run(npm_install("ci").current_dir(PACKAGE))?;
    }

    run(command("npm")
        .args(["run", "--silent", "bundle"])
        .current_dir(PACKAGE))
}

/// Returns the time of the latest change to the sources of the bundles.
pub(crate) fn last_change() -> Option<SystemTime> {
    let sources = sources(Path::new(PACKAGE));
    sources.iter().filter_map(|file| modified(file)).max()
}

/// Lists the files below `folder`, except the installed packages and the bundles themselves.
fn sources(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder).into_iter().flatten().flatten() {
        let path = entry.path();
        if path.is_file() {
            files.push(path);
        } else if !path.ends_with("node_modules") && !path.ends_with("public") {
            files.extend(sources(&path));
        }
    }
    files
}

/// Returns whether the file is one of the bundles, which are already optimized.
pub(crate) fn is_bundle(path: &Path) -> bool {
    EDITOR
        .iter()
        .chain(&ENGINE)
        .any(|name| path.ends_with(name))
}

/// Returns whether only the Build tab needs the file with this name in `dist/`.
pub(crate) fn belongs_to_build_tab(name: &str) -> bool {
    let prefixes = ["build", "quickjs", "split_build"];
    prefixes.iter().any(|prefix| name.starts_with(prefix))
}

fn modified(path: &Path) -> Option<SystemTime> {
    path.metadata()
        .and_then(|metadata| metadata.modified())
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sources_include_subfolders_but_not_the_bundles() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let sources = sources(&root.join(PACKAGE));

        assert!(sources.iter().any(|file| file.ends_with("bundle.mjs")));
        assert!(sources.iter().any(|file| file.ends_with("editor/marks.js")));
        assert!(!sources.iter().any(|file| is_bundle(file)));
    }

    #[test]
    fn every_package_is_locked_by_hash_and_names_no_registry() {
        let lock = include_str!("../../../../web/npm/package-lock.json");
        let lock: serde_json::Value = serde_json::from_str(lock).unwrap();
        let packages = lock["packages"].as_object().unwrap();
        assert!(packages.contains_key("node_modules/quickjs-wasi"));
        // The entry without a name is our own package.
        for (name, package) in packages.iter().filter(|(name, _)| !name.is_empty()) {
            assert!(package["integrity"].is_string(), "{name}");
            assert!(package["resolved"].is_null(), "{name}");
        }
    }
}
