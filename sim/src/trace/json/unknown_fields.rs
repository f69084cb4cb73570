//! Collects the unrecognized JSON field names in an imported trace and, where possible, suggests
//! the field that was intended.

use std::collections::BTreeMap;

use serde_json::Value;

use super::observation::FIELD_NAMES;
use crate::scenario::nearest;

/// Maximum number of unknown names to report.
const MAX_NAMES: usize = 20;

/// Field names common in other implementations, normalized to lowercase without underscores, and
/// their equivalents in this format.
const ALIASES: [(&str, &str); 24] = [
    ("node", "server"),
    ("nodeid", "server"),
    ("id", "server"),
    ("peer", "server"),
    ("state", "role"),
    ("status", "role"),
    ("currentterm", "term"),
    ("vote", "voted_for"),
    ("entries", "log"),
    ("lastlogindex", "last_index"),
    ("commit", "commit_index"),
    ("committed", "commit_index"),
    ("committedindex", "commit_index"),
    ("appliedindex", "last_applied"),
    ("time", "time_us"),
    ("timestamp", "time_us"),
    ("ts", "time_us"),
    ("restarted", "started"),
    ("voters", "members"),
    ("peers", "members"),
    ("config", "members"),
    ("configuration", "members"),
    ("servers", "members"),
    ("sampling", "sampled"),
];

/// An unrecognized field in an observation. Its value is ignored.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct UnknownField {
    /// The field name as written.
    pub name: String,
    /// Line number of its first occurrence.
    pub line: u64,
    /// The field that was probably intended, if any.
    pub suggestion: Option<&'static str>,
}

/// The unknown field names seen so far, each with the line of its first occurrence.
#[derive(Debug, Default)]
pub(super) struct UnknownFields(BTreeMap<String, u64>);

impl UnknownFields {
    /// Records the unknown fields of the observation `value`.
    pub(super) fn record(&mut self, line: u64, value: &Value) {
        let names = value
            .as_object()
            .into_iter()
            .flat_map(|fields| fields.keys());
        for name in names.filter(|name| !FIELD_NAMES.contains(&name.as_str())) {
            if self.0.len() < MAX_NAMES && !self.0.contains_key(name) {
                self.0.insert(name.clone(), line);
            }
        }
    }

    /// Returns each unknown field once, ordered by first occurrence.
    pub(super) fn finish(self) -> Vec<UnknownField> {
        let mut all: Vec<UnknownField> = self.0.into_iter().map(UnknownField::new).collect();
        all.sort_by_key(|field| field.line);
        all
    }
}

impl UnknownField {
    fn new((name, line): (String, u64)) -> UnknownField {
        let normalized = normalize(&name);
        let known = FIELD_NAMES.iter().map(|known| (*known, *known));
        let known = known.chain(ALIASES.iter().map(|(other, known)| (*other, *known)));
        let known: Vec<(String, &'static str)> = known
            .map(|(word, known)| (self::normalize(word), known))
            .collect();
        let same = known.iter().find(|(word, _)| *word == normalized);
        let near = || {
            let words: Vec<&str> = known.iter().map(|(word, _)| word.as_str()).collect();
            let word = nearest(&normalized, &words)?;
            known.iter().find(|(known, _)| *known == word)
        };
        UnknownField {
            suggestion: same.or_else(near).map(|(_, known)| *known),
            name,
            line,
        }
    }
}

/// Lowercases `word` and removes separators, so that naming conventions do not affect comparisons.
fn normalize(word: &str) -> String {
    let letters = word.chars().filter(|letter| letter.is_alphanumeric());
    letters.take(64).flat_map(char::to_lowercase).collect()
}
