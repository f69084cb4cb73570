//! `raftworks fuzz --shrink` for the core: saves the failures of a search as minimized scenarios.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};

use raftworks_harness::write_numbered;

use super::failure::FuzzFailure;
use super::run_seed::FuzzSource;
use super::shrink;
use crate::diagnostic::io_error;
use crate::output::{status, warning};

/// Shrinks the first failure with each key and writes the scenarios to `dir`.
pub(super) fn shrink_and_save<'a>(
    source: &FuzzSource,
    failures: impl Iterator<Item = &'a FuzzFailure>,
    dir: &Path,
    stop: &AtomicBool,
) -> Result<(), String> {
    std::fs::create_dir_all(dir).map_err(|error| io_error("write", dir, &error))?;

    let mut keys = BTreeSet::new();
    let mut targets = BTreeSet::new();
    for failure in failures {
        // The shrinker preserves only a run's first violation of a property.
        let is_first_in_run = targets.insert((failure.seed, &failure.property));
        if !is_first_in_run {
            continue;
        }
        let is_new_key = keys.insert(&failure.key);
        if !is_new_key || stop.load(Ordering::Relaxed) {
            continue;
        }

        let scenario = source.scenario(failure.seed);
        let target = failure.target();
        let Some(shrunk) = shrink::shrink(&scenario, failure.seed, target, shrink::MAX_RUNS, stop)
        else {
            let reason = match target {
                Some(_) => "its scenario does not reproduce the failure when saved as text",
                None => "it violates no property",
            };
            warning(&format!("cannot shrink seed {}: {reason}", failure.seed));
            continue;
        };

        let path = write_numbered(dir, &file_stem(failure), "raft", |_| shrunk.text())
            .map_err(|error| io_error("write", dir, &error))?
            .path;
        let summary = shrunk.summary().replace('\n', "\n    ");
        status(&format!("wrote {}\n    {summary}", path.display()));
    }
    Ok(())
}

fn file_stem(failure: &FuzzFailure) -> String {
    let kind = failure
        .property
        .to_lowercase()
        .replace(|c: char| !c.is_alphanumeric(), "-");
    format!("{kind}-{}", failure.seed)
}
