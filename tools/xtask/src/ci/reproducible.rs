//! Checks that two clean builds of the playground are identical.

use std::collections::BTreeMap;
use std::path::PathBuf;

use crate::TaskResult;
use crate::build::playground::DIST;
use crate::process::{cargo, command, files_in, run};
use crate::workspace::target;

/// Builds two clones of the last commit in different folders, and compares the results.
pub(crate) fn check() -> TaskResult {
    let first = build("first")?;
    let second = build("second-clone")?;

    let names = first
        .keys()
        .chain(second.keys().filter(|name| !first.contains_key(*name)));
    let different: Vec<_> = names
        .filter(|name| first.get(*name) != second.get(*name))
        .collect();
    if !different.is_empty() {
        return Err(format!("two clean builds differ in {different:?}"));
    }

    println!("Two clean builds are identical: {} files.", first.len());
    Ok(())
}

/// Returns the contents of all files that a fresh clone builds.
fn build(name: &str) -> TaskResult<BTreeMap<PathBuf, Vec<u8>>> {
    let clone = target("reproducible").join(name);
    let _ = std::fs::remove_dir_all(&clone);
    run(command("git").args(["clone", "--quiet", "."]).arg(&clone))?;

    run(cargo(&["xtask", "build"])
        .current_dir(&clone)
        .env("CARGO_TARGET_DIR", clone.join("target")))?;

    let dist = clone.join(DIST);
    let mut contents = BTreeMap::new();
    for file in files_in(&dist)? {
        let bytes = std::fs::read(&file).map_err(|error| format!("{}: {error}", file.display()))?;
        contents.insert(file.strip_prefix(&dist).unwrap_or(&file).to_owned(), bytes);
    }
    Ok(contents)
}
