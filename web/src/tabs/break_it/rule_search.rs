//! The search in the list of rules.

use raftworks_sim::Rule;
use raftworks_view::describe;

/// Words that a question may contain without narrowing it to some rules.
const FILLER: &str =
    "a an are be can could do does how i if in is it node nodes of the to what when why without";

/// Shortest part of a word that is left when its ending is removed.
const MIN_STEM_LENGTH: usize = 3;

/// Returns whether `rule` mentions every word of the lowercase `query`, in any order and with any
/// ending: "can a node vote twice?" finds "votes twice".
pub(super) fn matches(rule: Rule, query: &str) -> bool {
    let text = describe::rule_text(rule);
    let haystack = [text.sentence, text.keywords, rule.name()]
        .join(" ")
        .to_ascii_lowercase();

    query
        .split(|c: char| c.is_whitespace() || c == '?' || c == ',')
        .filter(|word| !FILLER.split(' ').any(|filler| filler == *word))
        .all(|word| haystack.contains(stem(word)))
}

fn stem(word: &str) -> &str {
    // The rules say "lost write" and "data loss".
    if matches!(word, "lose" | "loses" | "losing" | "lost" | "loss") {
        return " los";
    }
    for ending in ["ing", "ies", "ed", "es", "s"] {
        if let Some(stem) = word.strip_suffix(ending)
            && stem.len() >= MIN_STEM_LENGTH
        {
            return stem;
        }
    }
    word
}
