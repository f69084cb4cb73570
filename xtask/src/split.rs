//! Cuts the page's program: the player, what is fetched on first use (`web/src/rooms/lazy.rs`),
//! and the languages that are not built in (`web/src/app/language.rs`).
//!
//! The linker leaves its notes in the program, from which `wasm-split-cli` sees
//! what can be reached from where. wasm-bindgen then does its work on the first part.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::Outcome;
use crate::page::{DIST, NAME};
use crate::run::run;
use crate::tools;

/// What `-C link-arg` must say for the program to be cut.
pub(crate) const LINK: &str = " -Clink-arg=--emit-relocs";
/// The feature of the page with which there is a place to cut at.
pub(crate) const FEATURE: &str = "split";
/// Where the parts lie before they are published.
const PARTS: &str = "target/split";
/// What fetches the lazy part.
pub(crate) const LOADER: &str = "__wasm_split.js";
/// How the names of the lazy parts begin.
const LAZY: [&str; 3] = ["split_", "chunk_", "rest-"];

/// The program as the compiler leaves it.
pub(crate) fn whole() -> PathBuf {
    let name = format!("target/{}/page/{NAME}.wasm", tools::WASM);
    PathBuf::from(name)
}

/// Puts the parts into the place of the whole that Trunk published.
pub(crate) fn cut(tools: &tools::Tools) -> Outcome {
    let parts = Path::new(PARTS);
    // Nothing may be left of another cut.
    let _ = std::fs::remove_dir_all(parts);
    run(Command::new("wasm-split-cli")
        .arg(whole())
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
    publish(parts).map_err(|error| format!("the parts of the program: {error}"))
}

/// Each lazy part carries a hash of itself in its name: a page that was opened
/// before an update must not go on with a part of another program.
fn publish(parts: &Path) -> std::io::Result<()> {
    for old in lazy_parts(Path::new(DIST))? {
        std::fs::remove_file(old)?;
    }
    let folder = Path::new(DIST);
    let mut loader = std::fs::read_to_string(parts.join(LOADER))?;
    for part in lazy_parts(parts)? {
        let bytes = std::fs::read(&part)?;
        let name = part.file_stem().unwrap_or_default().to_string_lossy();
        let hashed = hashed(&name, &bytes) + ".wasm";
        loader = loader.replace(&format!("{name}.wasm"), &hashed);
        std::fs::write(folder.join(&hashed), bytes)?;
    }
    std::fs::write(folder.join(LOADER), loader)
}

/// A name for these bytes alone.
pub(crate) fn hashed(name: &str, bytes: &[u8]) -> String {
    let mut hasher = DefaultHasher::new();
    bytes.hash(&mut hasher);
    format!("{name}-{:016x}", hasher.finish())
}

/// The parts in a folder that are fetched later.
pub(crate) fn lazy_parts(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let files = std::fs::read_dir(folder)?;
    let paths = files.filter_map(|file| Some(file.ok()?.path()));
    let is_lazy = |path: &PathBuf| {
        let name = path.file_name().and_then(|name| name.to_str());
        name.is_some_and(|name| LAZY.iter().any(|start| name.starts_with(start)))
    };
    let mut parts: Vec<PathBuf> = paths.filter(is_lazy).collect();
    parts.sort();
    Ok(parts)
}
