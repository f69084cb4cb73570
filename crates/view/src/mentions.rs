//! Finds the log indexes and the servers that a caption names, so that the views can highlight
//! them.

use raftworks_scenario::{GoalCondition, ScenarioWorld};
use raftworks_sim::{Index, ServerId};

use crate::markup::emphasis;
use crate::server_names::ServerNames;
use crate::timeline::split_first_sentence;

/// The longest range of entries that is highlighted, and the distance from the end of each log
/// within which a term is looked up.
const MAX_ENTRIES: u64 = 16;

/// The indexes and the servers that the text on screen is about.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Mentions {
    pub(crate) indexes: Vec<u64>,
    pub(crate) servers: Vec<ServerId>,
}

impl Mentions {
    /// Returns what to highlight for the scenario's caption. If there is none, or it is a takeaway,
    /// that is the entries in a challenge's goals, and the writes whose fate is reported.
    pub(crate) fn of(world: &ScenarioWorld) -> Mentions {
        let Some(caption) = world
            .scripted_caption()
            .filter(|caption| !caption.is_takeaway)
        else {
            return Mentions {
                indexes: goal_and_write_indexes(world),
                servers: Vec::new(),
            };
        };

        let mut mentions = Mentions::in_text(world, &emphasis::plain(&caption.text));
        // Highlighting the servers in a question could give the answer away.
        if caption.bet.is_some() || caption.question.is_some() {
            mentions.servers.clear();
        }
        mentions
    }

    /// Returns the servers in the first sentence of `text`, and the indexes in the first sentence
    /// that has any.
    fn in_text(world: &ScenarioWorld, text: &str) -> Mentions {
        let sentences = || text.split(['.', '?', '!']).map(words);
        let names = ServerNames::of(world);
        let server = |word: &&str| Some(ServerId(word.strip_prefix('S')?.parse().ok()?));
        let (headline, _) = split_first_sentence(text);
        let mut servers = names.mentioned_in(headline);
        let mut numbers = words(headline);
        numbers.retain(|word| names.server(word).is_none());
        servers.extend(numbers.iter().filter_map(server));
        Mentions {
            indexes: sentences()
                .map(|words| indexes_in(world, &words))
                .find(|indexes| !indexes.is_empty())
                .unwrap_or_default(),
            servers,
        }
    }
}

fn goal_and_write_indexes(world: &ScenarioWorld) -> Vec<u64> {
    let mut indexes = Vec::new();
    for goal in &world.scenario().challenge.goals {
        if let GoalCondition::Stored(entry, _) | GoalCondition::Replaced(entry) = goal.condition {
            indexes.push(entry.index.0);
        }
    }

    if let Some(clients) = world.side_clients()
        && clients.are_latest_news
    {
        for write in &clients.writes {
            if let Some(index) = world.index_of_command(write.client, write.sequence) {
                indexes.push(index.0);
            }
        }
    }
    indexes
}

/// Splits a sentence into words. A hyphen does not end a word, so that "term-2" stays whole.
fn words(sentence: &str) -> Vec<&str> {
    sentence
        .split(|letter: char| !letter.is_alphanumeric() && letter != '-')
        .filter(|word| !word.is_empty())
        .collect()
}

/// Returns the indexes in phrases such as "entry 3", "index 2", "entries 3 to 5" and "term-2
/// entry".
fn indexes_in(world: &ScenarioWorld, words: &[&str]) -> Vec<u64> {
    let number = |position: usize| words.get(position)?.parse::<u64>().ok();
    let mut indexes = Vec::new();
    for (position, word) in words.iter().enumerate() {
        if let Some(term) = word
            .strip_prefix("term-")
            .and_then(|term| term.parse().ok())
        {
            indexes.extend(only_index_with_term(world, term));
        }

        if !["entry", "entries", "index"].contains(&&*word.to_ascii_lowercase()) {
            continue;
        }
        let Some(first) = number(position + 1) else {
            continue;
        };
        match (words.get(position + 2), number(position + 3)) {
            (Some(&"to"), Some(last)) => indexes.extend((first..=last).take(MAX_ENTRIES as usize)),
            (Some(&"and"), Some(other)) => indexes.extend([first, other]),
            _ => indexes.push(first),
        }
    }
    indexes
}

/// Returns the index of the entries of `term`, if they all have the same one.
fn only_index_with_term(world: &ScenarioWorld, term: u64) -> Option<u64> {
    let stored = world.hosts().iter().flat_map(|host| {
        let log = host.node().log();
        let last = log.last().index.0;
        (last.saturating_sub(MAX_ENTRIES)..=last).filter_map(move |index| log.get(Index(index)))
    });
    let overwritten = world
        .overwritten_entries()
        .iter()
        .map(|overwritten| &overwritten.entry);

    let mut indexes = stored
        .chain(overwritten)
        .filter(|entry| entry.term.0 == term)
        .map(|entry| entry.index.0);
    let first = indexes.next()?;
    indexes.all(|index| index == first).then_some(first)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    #[test]
    fn finds_the_indexes_and_servers_that_a_text_names() {
        let run = run_of("servers 3\nlog 1: 1 2 3 3\nlog 2: 1 2\n", 0);
        for (text, indexes, servers) in [
            (
                "Entry 3 is on S1 and S2. S3 lacks entry 4.",
                &[3][..],
                &[1, 2][..],
            ),
            (
                "S1's log is long. It sends entries 2 to 4.",
                &[2, 3, 4],
                &[1],
            ),
            ("It sends entries 2 and 4, at index 1.", &[2, 4, 1], &[]),
            ("The term-2 entry is lost.", &[2], &[]),
            // Two entries have this term.
            ("The term-3 entry is lost.", &[], &[]),
            ("Servers in term 2 have 3 entries.", &[], &[]),
        ] {
            let found = Mentions::in_text(run.world(), text);
            let ids: Vec<u64> = found.servers.iter().map(|id| id.0).collect();
            assert_eq!((&found.indexes[..], &ids[..]), (indexes, servers), "{text}");
        }
    }
}
