//! Keeps the bugs in `docs/findings.md` out of a site, until the maintainers of the affected
//! libraries have heard about them. See `RELEASING.md`.
//!
//! That page is the only part of the site that may describe them. An mdBook preprocessor replaces
//! it with a notice, so the links to it still work and the search index never sees its text.

use std::path::Path;

use serde_json::Value;

use crate::TaskResult;
use crate::process::files_in;

const PAGE: &str = "findings.md";
const NOTICE: &str = "# Findings\n\nThis page will list bugs in other Raft libraries, once we have \
    told their maintainers. [Watch a recording of a failure](recordings.md) shows two bugs in \
    old releases.\n";

/// Runs as an mdBook preprocessor, which reads `[context, book]` and prints the book.
pub(crate) fn preprocess() -> TaskResult {
    let (_context, mut book): (Value, Value) = serde_json::from_reader(std::io::stdin().lock())
        .map_err(|error| format!("cannot read the book: {error}"))?;
    let page = book["items"]
        .as_array_mut()
        .into_iter()
        .flatten()
        .find(|item| item["Chapter"]["path"] == PAGE)
        .ok_or_else(|| format!("the book has no top-level page {PAGE}"))?;

    page["Chapter"]["content"] = NOTICE.into();
    println!("{book}");
    Ok(())
}

/// Fails if any file below `folder` quotes a bug's title or the name of its test.
///
/// This catches a copy of the page or a link into it. It cannot catch a paraphrase.
pub(crate) fn check_absent(folder: &Path) -> TaskResult {
    let source = Path::new("docs").join(PAGE);
    let page = std::fs::read_to_string(&source)
        .map_err(|error| format!("{}: {error}", source.display()))?;
    let phrases = telltale_phrases(&page);

    for file in files_in(folder)? {
        let bytes = std::fs::read(&file).map_err(|error| format!("{}: {error}", file.display()))?;
        let text = String::from_utf8_lossy(&bytes);
        if let Some(phrase) = phrases.iter().find(|phrase| text.contains(**phrase)) {
            return Err(format!("{} reveals a finding: {phrase}", file.display()));
        }
    }
    Ok(())
}

/// Returns the title, the anchor and the tests of each bug on the page.
fn telltale_phrases(page: &str) -> Vec<&str> {
    let mut phrases = Vec::new();
    for line in page.lines() {
        if let Some(title) = line.strip_prefix("### ") {
            phrases.push(title);
        } else if let Some(tests) = line.strip_prefix("- Test") {
            // Later code spans on the line can name a library's types.
            phrases.extend(tests.split('`').nth(1));
        } else if line.starts_with('|')
            && let Some((_, link)) = line.split_once("](#")
        {
            phrases.extend(link.split(')').next());
        }
    }
    phrases
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_bug_has_a_title_an_anchor_and_a_test() {
        let page = "| Crash | [A panic](#a-panic) |\n\n## raft\n\n### A panic\n\n\
            As in [noraft](#noraft).\n\n- Test: `it_panics`, which uses `Transport`\n";
        assert_eq!(telltale_phrases(page), ["a-panic", "A panic", "it_panics"]);

        let real = include_str!("../../../../docs/findings.md");
        let bugs = real.matches("\n### ").count();
        assert_eq!(telltale_phrases(real).len(), 3 * bugs);
    }
}
