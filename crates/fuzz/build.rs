//! Build script that fingerprints the search of other implementations, so that results from before
//! and after a change are never mixed. The simulator's own digest covers only runs of the core.

use std::path::Path;
use std::{fs, io};

/// The folders whose files decide the scenario of a seed, and the verdict on its run.
pub(crate) const FOLDERS: [&str; 4] = ["openings", "src/external", "src/swarm", "src/verdict"];

fn main() -> io::Result<()> {
    for folder in FOLDERS {
        println!("cargo::rerun-if-changed={folder}");
    }

    // Cargo runs a build script in its crate's directory.
    let fingerprint = fingerprint(Path::new("."))?;
    println!("cargo::rustc-env=RAFTWORKS_SEARCH_FINGERPRINT={fingerprint}");
    Ok(())
}

/// Returns the FNV-1a hash of the sources in the [`FOLDERS`] of the crate at `root`.
pub(crate) fn fingerprint(root: &Path) -> io::Result<String> {
    const OFFSET_BASIS: u64 = 0xCBF2_9CE4_8422_2325;
    const PRIME: u64 = 0x0100_0000_01B3;

    let mut sources = Vec::new();
    for folder in FOLDERS {
        append_sources(&root.join(folder), &mut sources)?;
    }

    // A checkout on Windows may have other line endings.
    sources.retain(|&byte| byte != b'\r');
    let hash = sources.iter().fold(OFFSET_BASIS, |hash, &byte| {
        (hash ^ u64::from(byte)).wrapping_mul(PRIME)
    });
    Ok(format!("{hash:016x}"))
}

fn append_sources(folder: &Path, sources: &mut Vec<u8>) -> io::Result<()> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder)? {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    // The Finder and Emacs leave hidden files such as `._NAME.rs` and `.#NAME.rs`.
    names.retain(|name| !name.starts_with('.'));
    names.sort();

    for name in names {
        let path = folder.join(name);
        let extension = path.extension().unwrap_or_default();
        if path.is_dir() {
            append_sources(&path, sources)?;
        } else if extension == "rs" || extension == "raft" {
            sources.extend(fs::read(path)?);
        }
    }
    Ok(())
}
