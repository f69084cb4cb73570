//! Finds and lists the built-in scenarios, which commands accept in place of a file.

use std::fmt::Write as _;

use raftworks_builtin_scenarios::{ATTACKS, CHALLENGES, CHAPTERS, CRDT, EXAMPLES, Folder, RULES};
use raftworks_scenario::Scenario;

/// The heading of each folder, the prefix of its scenarios' names, and the folder itself.
const FOLDERS: [(&str, &str, Folder); 6] = [
    ("Examples", "", EXAMPLES),
    ("Chapters of the course", "chapters/", CHAPTERS),
    ("Challenges", "challenges/", CHALLENGES),
    ("Disabled rules", "rules/", RULES),
    ("Attacks", "attacks/", ATTACKS),
    ("Raft vs. CRDTs", "crdt/", CRDT),
];

/// Returns the text of a scenario, such as `rules/one-vote`. The folder is optional.
pub(crate) fn text(name: &str) -> Option<&'static str> {
    for (_, prefix, folder) in FOLDERS {
        if let Some(text) = folder.get(name.strip_prefix(prefix).unwrap_or(name)) {
            return Some(text);
        }
    }

    // Links and embeds name chapters and challenges without their numbers.
    let file = raftworks_view::scenarios::all().find(|file| file.key == name)?;
    Some(file.text())
}

/// Lists the name and title of every scenario, by folder.
pub(crate) fn list() -> String {
    let mut sections = Vec::new();
    for (heading, prefix, folder) in FOLDERS {
        let mut names: Vec<&str> = folder.names().collect();
        names.sort_by_key(|name| leading_number(name));
        let width = folder.names().map(str::len).max().unwrap_or_default();

        let mut section = format!("{heading}:\n");
        for name in names {
            let scenario = folder.get(name).and_then(|text| Scenario::parse(text).ok());
            let title = scenario.expect("built-in scenarios are valid").title;
            let _ = writeln!(section, "  {prefix}{name:width$}  {title}");
        }
        sections.push(section);
    }
    sections.join("\n")
}

/// Returns the number of a chapter or challenge, such as 10 for `10-linearizable-reads`.
fn leading_number(name: &str) -> Option<u32> {
    name.split_once('-')?.0.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_name_hides_another() {
        for (_, prefix, folder) in FOLDERS {
            for name in folder.names() {
                assert_eq!(text(&format!("{prefix}{name}")), folder.get(name));
                assert_eq!(text(name), folder.get(name), "{name}");
            }
        }
        for file in raftworks_view::scenarios::all() {
            assert_eq!(text(file.key), Some(file.text()), "{}", file.key);
        }
    }
}
