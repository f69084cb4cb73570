//! Decides whether the editor's text is a new version of its run, or another piece of work.
//!
//! That only chooses the entry among the saved runs. The text that is replaced stays either way.

use std::collections::BTreeSet;

use raftworks_scenario::{Directive, Scenario, Schedule, lines};

use super::file::title;
use crate::markup::shorten;
use crate::t;

/// Maximum length of a line in the list of versions.
const MAX_QUOTED_CHARS: usize = 60;

/// A text that a run has had.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Version {
    /// The scenario, followed by the user's actions.
    pub text: String,
    /// The time at which it was last replaced, in milliseconds since 1970.
    pub replaced_ms: u64,
}

/// Describes the first line in which `version` differs from the `later` one. A comment counts only
/// if all statements are the same. The result is empty if only spaces and blank lines differ.
pub fn first_difference(version: &str, later: &str) -> String {
    let is_statement = |line: &str| !line.is_empty() && !line.starts_with('#');
    difference(version, later, is_statement)
        .or_else(|| difference(version, later, |line| !line.is_empty()))
        .unwrap_or_default()
}

fn difference(version: &str, later: &str, counts: fn(&str) -> bool) -> Option<String> {
    let [own, others] = [version, later].map(|text| {
        let numbered = lines(text).map(str::trim).zip(1_u32..);
        numbered
            .filter(|(line, _)| counts(line))
            .collect::<Vec<_>>()
    });
    let has = |lines: &[(&str, u32)], line: &str| lines.iter().any(|(other, _)| *other == line);
    let pairs = own.iter().zip(&others);
    let shared = pairs.take_while(|(line, other)| line.0 == other.0).count();

    // If the later version has only added a line here, that one tells them apart.
    if let Some(&(added, _)) = others.get(shared)
        && !has(&own, added)
        && own.get(shared).is_none_or(|(line, _)| has(&others, line))
    {
        let text = shorten(added, MAX_QUOTED_CHARS);
        return Some(t!("editor-version-lacks", text));
    }

    let &(line, number) = own.get(shared)?;
    let text = shorten(line, MAX_QUOTED_CHARS);
    Some(t!("editor-version-line", number, text))
}

/// Returns whether `edited` has the title of `stored`, at least half of its lines, and all of its
/// saved actions and captions.
///
/// ```
/// use raftworks_view::editor::version::is_new_version;
///
/// let stored = "servers 3\nat 1s crash leader\n";
/// assert!(is_new_version(stored, "servers 5\nat 1s crash leader\n"));
/// assert!(!is_new_version(stored, "servers 5\nat 1s partition 1 | rest\n"));
/// ```
pub fn is_new_version(stored: &str, edited: &str) -> bool {
    let (Ok(old), Ok(new)) = (Scenario::parse(stored), Scenario::parse(edited)) else {
        return false;
    };
    is_same_work(stored, edited)
        && is_subsequence(saved_actions(&old), saved_actions(&new))
        && is_subsequence(old.captions.iter(), new.captions.iter())
}

/// Returns whether `edited` has the title of `stored`, and at least half of its lines. Either text
/// may have errors.
pub fn is_same_work(stored: &str, edited: &str) -> bool {
    if title(stored) != title(edited) {
        return false;
    }

    let mut edited_lines = BTreeSet::new();
    edited_lines.extend(nonblank_lines(edited));
    let kept = nonblank_lines(stored).filter(|line| edited_lines.contains(line));
    2 * kept.count() >= nonblank_lines(stored).count()
}

fn nonblank_lines(text: &str) -> impl Iterator<Item = &str> {
    lines(text).map(str::trim).filter(|line| !line.is_empty())
}

fn saved_actions(scenario: &Scenario) -> impl Iterator<Item = (&Schedule, &Directive)> {
    let steps = scenario.steps.iter();
    steps
        .filter(|step| matches!(step.when, Schedule::Saved { .. }))
        .map(|step| (&step.when, &step.directive))
}

fn is_subsequence<T: PartialEq>(
    mut part: impl Iterator<Item = T>,
    mut whole: impl Iterator<Item = T>,
) -> bool {
    part.all(|wanted| whole.any(|item| item == wanted))
}

#[cfg(test)]
mod tests {
    use super::*;

    const STORED: &str = "title \"Talk\"\nservers 3\nseed 2\nuntil 5s\n\n\
                          at 1s event 90 crash 2\nat 2s event 120 caption \"Now\"\n";

    #[test]
    fn a_new_version_has_the_title_the_actions_and_the_captions() {
        for (from, to, expected) in [
            ("servers 3", "servers 5", true),
            ("seed 2\n", "seed 2\nloss 1%\nat 3s heal\n", true),
            (
                "at 1s event 90 crash 2",
                "at 1000ms  event 90 crash S2",
                true,
            ),
            ("\n", "\r\n", true),
            ("Talk", "Talk 2", false),
            ("title \"Talk\"", "", false),
            ("crash 2", "crash 3", false),
            ("at 1s event 90 crash 2", "", false),
            ("Now", "Later", false),
            ("at 2s", "# at 2s", false),
        ] {
            let edited = STORED.replace(from, to);
            Scenario::parse(&edited).unwrap();
            assert_eq!(is_new_version(STORED, &edited), expected, "{edited}");
        }
    }

    #[test]
    fn a_version_is_described_by_its_first_difference() {
        let version = "# Mine\nservers 3\n\nseed 2\n";
        for (from, to, expected) in [
            ("seed 2", "seed 7\nloss 1%", "line 4: seed 2"),
            ("servers 3", "", "line 2: servers 3"),
            ("seed 2", "loss 1%\nseed 2", "without “loss 1%”"),
            ("seed 2", "seed 2\n\n# Later\nloss 1%", "without “loss 1%”"),
            (
                "servers 3\n\nseed 2",
                "seed 2\nservers 3",
                "line 2: servers 3",
            ),
            ("Mine", "Yours", "line 1: # Mine"),
            ("\n\n", "\n", ""),
        ] {
            let difference = first_difference(version, &version.replace(from, to));
            assert_eq!(difference.replace('\u{a0}', " "), expected);
        }
    }

    #[test]
    fn a_new_version_keeps_at_least_half_of_the_lines() {
        let stored = "servers 3\n\n\n\nseed 2\nuntil 5s\nloss 1%\n";
        assert!(is_new_version(stored, "  servers 3\nseed 2\n"));
        assert!(!is_new_version(stored, "servers 3\n\n\n\nseed 9\n"));
    }
}
