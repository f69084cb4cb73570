//! Checks and embeds the Fluent catalogs in `locales/`, and generates the files of the stages.

#[path = "build/stage_files.rs"]
mod stage_files;

use std::path::PathBuf;
use std::{env, fs};

/// The annotated source of every starting file and solution.
const SOURCE: &str = "js/solution.js";

fn main() -> Result<(), String> {
    raftworks_i18n_build::compile()?;
    write_stage_files()
}

fn write_stage_files() -> Result<(), String> {
    println!("cargo::rerun-if-changed={SOURCE}");
    let out_dir = PathBuf::from(env::var_os("OUT_DIR").ok_or("OUT_DIR is not set")?);

    let source = fs::read_to_string(SOURCE).map_err(|error| format!("{SOURCE}: {error}"))?;
    let files = stage_files::generate(&source)
        .map_err(|error| format!("{SOURCE}:{}: {}", error.line, error.message))?;

    for (name, text) in files {
        let path = out_dir.join(name);
        fs::write(&path, text).map_err(|error| format!("{}: {error}", path.display()))?;
    }
    Ok(())
}
