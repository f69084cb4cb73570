//! Tests that the Fluent catalogs of all crates have no unused messages.

#![cfg(not(target_arch = "wasm32"))]

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// The crates with catalogs, each with the crates that can use its messages.
const CATALOGS: [(&str, &[&str]); 3] = [
    ("view", &["view", "labs", "stages", "../web", "cli"]),
    ("labs", &["labs", "../web", "cli"]),
    ("stages", &["stages", "../web", "cli"]),
];

fn folder(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(name)
}

/// Returns the text of all files under `path` that have `extension`.
fn read_all(path: &Path, extension: &str) -> String {
    if path.is_dir() {
        let entries = fs::read_dir(path).unwrap();
        let texts = entries.map(|entry| read_all(&entry.unwrap().path(), extension));
        texts.collect()
    } else if path.extension().is_some_and(|actual| actual == extension) {
        fs::read_to_string(path).unwrap()
    } else {
        String::new()
    }
}

#[test]
fn every_message_is_used() {
    for (owner, users) in CATALOGS {
        let read_sources = |user: &&str| read_all(&folder(user).join("src"), "rs");
        let sources: String = users.iter().map(read_sources).collect();
        let literals = sources.split('"').filter_map(|key| key.split('.').next());
        let literals: BTreeSet<&str> = literals.collect();
        let catalog = read_all(&folder(owner).join("locales/en"), "ftl");
        let messages = catalog
            .lines()
            .filter(|line| line.starts_with(char::is_alphabetic));
        let ids = messages.filter_map(|line| line.split([' ', '=']).next());
        let unused: Vec<&str> = ids.filter(|id| !literals.contains(id)).collect();
        assert!(unused.is_empty(), "unused messages in {owner}: {unused:?}");
    }
}
