//! Collects the licenses of the third-party crates in a program that we distribute.

use std::fmt::Write as _;
use std::path::Path;

use serde_json::Value;

use crate::TaskResult;
use crate::process::{cargo, files_in, output};

/// The name of the notices in the site and in the npm package.
pub(crate) const FILE: &str = "THIRD-PARTY-NOTICES.txt";

/// Returns the licenses of everything that is linked into `program`, including bundled C libraries.
/// `target` is a target triple, or `all`.
pub(crate) fn collect(program: &str, target: &str) -> TaskResult<String> {
    let mut tree = cargo(&["tree", "--locked", "--all-features", "--package", program]);
    tree.args(["--target", target]);
    tree.args(["--edges", "normal,no-proc-macro", "--prefix", "none"]);
    let linked = output(&mut tree).ok_or("cargo tree failed")?;

    let mut command = cargo(&["metadata", "--locked", "--all-features"]);
    let json = output(command.arg("--format-version=1")).ok_or("cargo metadata failed")?;
    let metadata: Value = serde_json::from_str(&json).map_err(|error| error.to_string())?;

    let mut notices = "Raftworks includes the following third-party software.\n".to_owned();
    for package in metadata["packages"].as_array().into_iter().flatten() {
        let field = |name: &str| package[name].as_str().unwrap_or_default();
        let id = format!("{} v{}", field("name"), field("version"));
        // `cargo tree` prints `NAME vVERSION`, sometimes followed by a note in parentheses.
        let is_linked = linked
            .lines()
            .any(|line| line.split(" (").next() == Some(&id));
        // A crate without a source is a path dependency, and so one of ours.
        if is_linked && !package["source"].is_null() {
            append_notice(&mut notices, &id, package)?;
        }
    }
    Ok(notices)
}

fn append_notice(notices: &mut String, id: &str, package: &Value) -> TaskResult {
    let field = |name: &str| package[name].as_str().unwrap_or_default();
    let license = field("license");

    // Some crates ship no license file, so name their authors and source too.
    let _ = writeln!(notices, "\n==== {id} ({license})\n{}", field("repository"));
    for author in package["authors"].as_array().into_iter().flatten() {
        let _ = writeln!(notices, "{}", author.as_str().unwrap_or_default());
    }

    let texts = license_texts(&Path::new(field("manifest_path")).with_file_name(""))?;
    if texts.is_empty() {
        let terms = standard_terms(license).ok_or_else(|| format!("{id} has no license file"))?;
        notices.push_str(terms);
    } else {
        notices.push_str(&texts);
    }
    Ok(())
}

/// Refers to the license files that accompany the notices, for a crate that ships none.
fn standard_terms(license: &str) -> Option<&'static str> {
    // With `AND`, several licenses apply at once, so we cannot choose one.
    if license.contains("AND") {
        return None;
    }
    if license.contains("Apache-2.0") {
        return Some("\nCopyright its authors, and used under the terms in LICENSE-APACHE.\n");
    }
    if license.contains("MIT") {
        return Some("\nCopyright its authors, and used under the terms in LICENSE-MIT.\n");
    }
    None
}

fn license_texts(folder: &Path) -> TaskResult<String> {
    let mut texts = String::new();
    for file in files_in(folder)?.iter().filter(|file| is_license(file)) {
        let text = std::fs::read(file).map_err(|error| format!("{}: {error}", file.display()))?;
        let name = file.strip_prefix(folder).unwrap_or(file).display();
        let _ = writeln!(
            texts,
            "\n---- {name}\n\n{}",
            String::from_utf8_lossy(&text).trim_end()
        );
    }
    Ok(texts)
}

fn is_license(file: &Path) -> bool {
    let name = file
        .file_name()
        .unwrap_or_default()
        .to_string_lossy()
        .to_uppercase();
    ["LICENSE", "COPYING", "COPYRIGHT", "NOTICE"]
        .iter()
        .any(|prefix| name.starts_with(prefix))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_playgrounds_notices_cover_its_linked_crates_and_no_others() {
        let notices = collect("raftworks-web", crate::install::tools::WASM).unwrap();
        for name in ["yew", "serde", "wasm_split_helpers"] {
            assert!(notices.contains(&format!("==== {name} v")), "{name}");
        }
        for name in ["clap", "proptest", "raftworks-core"] {
            assert!(!notices.contains(&format!("==== {name} v")), "{name}");
        }
        for notice in notices.split("\n==== ").skip(1) {
            assert!(
                notice.contains("\n---- ") || notice.contains("terms in LICENSE-"),
                "{notice}"
            );
        }
    }
}
