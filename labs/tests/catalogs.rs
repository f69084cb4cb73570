//! Checks that every Fluent message is used and that every language has a catalog.

#![cfg(not(target_arch = "wasm32"))]

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use raftworks_labs::i18n::SIGNATURES;
use raftworks_view::i18n::LANGUAGES;

/// Appends all Rust sources under `folder` to `sources`.
fn read_sources(folder: &Path, sources: &mut String) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            read_sources(&path, sources);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            *sources += &fs::read_to_string(path).unwrap();
        }
    }
}

#[test]
fn every_message_is_used() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut sources = String::new();
    for folder in ["labs/src", "web/src", "cli/src"] {
        read_sources(&root.join(folder), &mut sources);
    }
    let id = |key: &str| key.split('.').next().unwrap().to_owned();
    let literals: BTreeSet<String> = sources.split('"').map(id).collect();
    let ids = SIGNATURES.iter().map(|signature| id(signature.key));
    let unused: BTreeSet<String> = ids.filter(|id| !literals.contains(id)).collect();
    assert!(unused.is_empty(), "unused messages: {unused:?}");
}

#[test]
fn languages_match_the_locale_folders() {
    let locales = Path::new(env!("CARGO_MANIFEST_DIR")).join("locales");
    let folders: BTreeSet<String> = fs::read_dir(locales)
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .collect();
    let codes = LANGUAGES.map(|language| language.code().to_owned());
    assert_eq!(folders, BTreeSet::from(codes));
}
