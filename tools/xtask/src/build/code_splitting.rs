//! Splits the playground into a main module and the modules that it loads on demand.
//!
//! The split points are declared in `web/` with `#[wasm_split]`. `wasm-split-cli` uses the
//! linker's relocations to find the code that is reachable only from each of them. Then
//! wasm-bindgen processes the main module.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::TaskResult;
use crate::build::playground::{DIST, NAME};
use crate::install::tools;
use crate::process::run;

/// Linker flag that keeps the relocations.
pub(crate) const LINK_FLAGS: &str = " -Clink-arg=--emit-relocs";
/// Feature of `raftworks-web` that enables the split points.
pub(crate) const FEATURE: &str = "split";
/// Intermediate output folder.
const PARTS: &str = "target/split";
/// Generated script that loads the lazy modules.
const LOADER: &str = "__wasm_split.js";
/// File name prefixes of the lazy modules.
const LAZY_PREFIXES: [&str; 2] = ["split_", "chunk_"];

/// Returns the path of the unsplit module.
fn unsplit_module() -> PathBuf {
    let name = format!("target/{}/page/{NAME}.wasm", tools::WASM);
    PathBuf::from(name)
}

/// Replaces Trunk's single module in `dist/` with the split modules.
pub(crate) fn split_module(tools: &tools::BuildTools) -> TaskResult {
    let parts = Path::new(PARTS);
    // Remove the output of earlier builds.
    let _ = std::fs::remove_dir_all(parts);
    run(Command::new("wasm-split-cli")
        .arg(unsplit_module())
        .args([PARTS, "--out-name", NAME])
        .env("PATH", &tools.path))?;
    run(Command::new("wasm-bindgen")
        .arg(parts.join(format!("{NAME}.wasm")))
        .args([
            "--target",
            "web",
            "--no-typescript",
            "--keep-lld-exports",
            "--no-demangle",
        ])
        .args(["--out-dir", DIST])
        .env("PATH", &tools.path))?;
    publish(parts).map_err(|error| format!("cannot copy the lazy modules: {error}"))
}

/// Copies the lazy modules under names that contain their hash, so that a tab opened before
/// an update never loads a module of another build.
fn publish(parts: &Path) -> std::io::Result<()> {
    for old in lazy_modules(Path::new(DIST))? {
        std::fs::remove_file(old)?;
    }
    let folder = Path::new(DIST);
    let mut loader = std::fs::read_to_string(parts.join(LOADER))?;
    for part in lazy_modules(parts)? {
        let bytes = std::fs::read(&part)?;
        let name = part.file_stem().unwrap_or_default().to_string_lossy();
        let hashed = hashed(&name, &bytes) + ".wasm";
        loader = loader.replace(&format!("{name}.wasm"), &hashed);
        std::fs::write(folder.join(&hashed), bytes)?;
    }
    std::fs::write(folder.join(LOADER), loader)
}

/// Appends a content hash to a name.
pub(crate) fn hashed(name: &str, bytes: &[u8]) -> String {
    let mut hasher = DefaultHasher::new();
    bytes.hash(&mut hasher);
    format!("{name}-{:016x}", hasher.finish())
}

/// Lists the lazy modules in a folder.
pub(crate) fn lazy_modules(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let files = std::fs::read_dir(folder)?;
    let paths = files.filter_map(|file| Some(file.ok()?.path()));
    let is_lazy = |path: &PathBuf| {
        let name = path.file_name().and_then(|name| name.to_str());
        name.is_some_and(|name| LAZY_PREFIXES.iter().any(|start| name.starts_with(start)))
    };
    let mut parts: Vec<PathBuf> = paths.filter(is_lazy).collect();
    parts.sort();
    Ok(parts)
}
