//! Tests the translation files for problems that the build script does not detect: unused messages,
//! and a mismatch between the supported languages and the translations present.

#![cfg(not(target_arch = "wasm32"))]

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use raftworks_view::i18n::{LANGUAGES, SIGNATURES};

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
    for folder in ["view/src", "labs/src", "web/src", "cli/src"] {
        read_sources(&root.join(folder), &mut sources);
    }
    let id = |key: &str| key.split('.').next().unwrap().to_owned();
    let literals: BTreeSet<String> = sources.split('"').map(id).collect();
    let ids = SIGNATURES.iter().map(|signature| id(signature.key));
    let unused: BTreeSet<String> = ids.filter(|id| !literals.contains(id)).collect();
    assert!(unused.is_empty(), "unused messages: {unused:?}");
}

#[test]
fn the_languages_are_those_that_have_catalogs() {
    let locales = Path::new(env!("CARGO_MANIFEST_DIR")).join("locales");
    let folders: BTreeSet<String> = fs::read_dir(locales)
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .collect();
    let codes = LANGUAGES.map(|language| language.code().to_owned());
    assert_eq!(folders, BTreeSet::from(codes));
}
