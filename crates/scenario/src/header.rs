//! Recognizes the comment with which the shrinker starts a saved failure.
//!
//! A failure of the core has its description, and then `# after event 93 at 412.000 ms`. That of a
//! program has `# NAME: FAILURE: DETAIL`, with or without the name, and may have `# Reproduce: …`.

use raftworks_check::{PROPERTIES, liveness};

use crate::lines::lines;

/// The names of a program's failures, other than those of the properties.
const FAILURES: [&str; 9] = [
    liveness::NAME,
    "Expectation",
    "Panic",
    "Hang",
    "Apply Order",
    "Nondeterminism",
    "Unsupported Setting",
    "Process Error",
    "Adapter Error",
];

/// Returns whether the scenario `text` starts with the shrinker's header.
pub(crate) fn has_shrinker_header(text: &str) -> bool {
    let mut lines = lines(text);
    let Some(comment) = lines.next().and_then(|line| line.strip_prefix("# ")) else {
        return false;
    };
    let second = lines.next().unwrap_or_default();
    if second.starts_with("# after event ") {
        return true;
    }

    let names = PROPERTIES.iter().map(|property| property.name());
    let names_failure = names.chain(FAILURES).any(|name| {
        let mut parts = comment.split(": ");
        comment.contains(": ") && parts.any(|part| part == name)
    });

    // A user's comment may start with "Liveness:" too, so the printer's first lines must follow.
    let is_printed = second.starts_with("title ")
        && lines.next().is_some_and(|line| line.starts_with("about "))
        && lines
            .skip_while(|line| !line.starts_with("seed "))
            .nth(1)
            .is_some_and(|line| line.starts_with("until "));
    names_failure && (is_printed || second.starts_with("# Reproduce: "))
}
