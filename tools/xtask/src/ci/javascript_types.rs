//! Checks the `JSDoc` types of JavaScript with `tsc --checkJs --strict`.
//!
//! Every source file is checked unless it is exempt here, so a new file needs no entry.

use std::path::Path;

use crate::TaskResult;
use crate::install::tools;
use crate::process::{command, output};

/// The files without types. Add only a file whose code was moved out of one of them.
const UNTYPED: [&str; 32] = [
    "crates/stages/js/runtime.js",
    "crates/stages/js/solution.js",
    "embed/src/attributes.js",
    "embed/src/downloads.js",
    "embed/src/element.js",
    "embed/src/failures.js",
    "embed/src/main.js",
    "embed/src/poster.js",
    "embed/src/scheduler.js",
    "embed/src/session.js",
    "embed/src/styles.js",
    "embed/src/support.js",
    "embed/src/theme.js",
    "embed/src/trust.js",
    "static/article/sketches.js",
    "static/boot.js",
    "static/embed.js",
    "static/figure.js",
    "static/guard.js",
    "static/learn/pages.js",
    "static/learn/search.js",
    "static/learn/words.js",
    "static/translators.js",
    "static/worker.js",
    "web/npm/bundle.mjs",
    "web/npm/editor.js",
    "web/npm/editor/completion.js",
    "web/npm/editor/documentation.js",
    "web/npm/editor/marks.js",
    "web/npm/editor/syntax.js",
    "web/npm/editor/theme.js",
    "web/npm/engine.js",
];
/// The folder of the end-to-end tests. All other tests are in folders named `tests`.
const END_TO_END_TESTS: &str = "tools/e2e/";
/// The test whose types tie the npm package's declarations to what a browser checks.
const DECLARATIONS_TEST: &str = "embed/tests/declarations.js";

const OPTIONS: &str = "--allowJs --checkJs --strict --noEmit --pretty false --target es2023 \
    --module esnext --moduleResolution bundler --moduleDetection force";

/// Checks every source file that is tracked, or untracked and not ignored.
pub(crate) fn check() -> TaskResult {
    let mut list = command("git");
    list.args(["ls-files", "--cached", "--others", "--exclude-standard"]);
    list.args(["*.js", "*.mjs", "*.cjs"]);
    let files = output(&mut list).ok_or("failed to list files with git")?;
    let mut files: Vec<&str> = files.lines().collect();
    files.retain(|file| !is_exempt(file) && Path::new(file).is_file());

    let mut tsc = command(tools::typescript()?);
    // The declarations for a page and those for a worker contradict each other.
    tsc.args(OPTIONS.split(' ')).arg("--skipLibCheck");
    let result = tsc.args(&files).output();
    let result = result.map_err(|error| format!("cannot run tsc: {error}"))?;

    let report = String::from_utf8_lossy(&result.stdout);
    if !result.status.success() && report.trim().is_empty() {
        let reason = String::from_utf8_lossy(&result.stderr);
        return Err(format!("tsc failed: {reason}"));
    }

    let errors = errors_outside_exemptions(&report);
    if !errors.is_empty() {
        return Err(format!("type errors in JavaScript:\n{}", errors.join("\n")));
    }
    println!("tsc: {} files", files.len());
    Ok(())
}

fn is_exempt(file: &str) -> bool {
    let is_test = file.starts_with(END_TO_END_TESTS) || file.contains("/tests/");
    (is_test && file != DECLARATIONS_TEST) || UNTYPED.contains(&file)
}

/// Returns the lines of a report, except those on exempt files that a checked one imports.
fn errors_outside_exemptions(report: &str) -> Vec<&str> {
    let mut errors = Vec::new();
    let mut is_ignored = false;
    for line in report.lines() {
        // An indented line continues the error above it.
        if !line.starts_with(' ') {
            is_ignored = line
                .split_once('(')
                .is_some_and(|(file, _)| is_exempt(file));
        }
        if !is_ignored {
            errors.push(line);
        }
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_source_file_is_checked_even_beside_exempt_ones() {
        assert!(!is_exempt("static/learn/new.js"));
        assert!(!is_exempt("web/npm/editor/tests.js"));
        assert!(!is_exempt(DECLARATIONS_TEST));
        assert!(is_exempt("static/learn/words.js"));
        assert!(is_exempt("web/tests/support/new.js"));
        assert!(is_exempt("tools/e2e/src/scripts/new.js"));
    }

    #[test]
    fn every_exempt_file_exists() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        for file in UNTYPED.into_iter().chain([DECLARATIONS_TEST]) {
            assert!(root.join(file).is_file(), "{file}");
        }
    }

    #[test]
    fn only_the_errors_of_exempt_files_are_ignored() {
        let report = "static/boot.js(1,2): error TS1: a\n  b\n\
            static/new.js(3,4): error TS2: c\n  d\nerror TS3: e\n";
        let expected = ["static/new.js(3,4): error TS2: c", "  d", "error TS3: e"];
        assert_eq!(errors_outside_exemptions(report), expected);
    }
}
