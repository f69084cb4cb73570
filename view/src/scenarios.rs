//! The built-in scenarios that the playground offers, grouped by subject.

use raftworks_core::Rule as RaftRule;
use raftworks_scenarios::{CHAPTERS, EXAMPLES};
use raftworks_sim::Rule;

use crate::command::Kind;
use crate::i18n;

/// A scenario file.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ScenarioFile {
    /// Its name in links: the file's name without its ending.
    pub key: &'static str,
    /// What it is about.
    pub shelf: Shelf,
    /// File name, without folder and extension.
    file: &'static str,
}

macro_rules! scenarios {
    ($($shelf:ident: $($key:literal $(in $file:literal)?),* ;)*) => {
        /// All built-in scenarios: the course first, then each subject from easy to hard.
        pub const LIST: &[ScenarioFile] = &[$($(ScenarioFile {
            key: $key,
            shelf: Shelf::$shelf,
            file: [$($file,)? $key][0],
        }),*),*];
    };
}

scenarios! {
    Course:
        "one-leader" in "1-one-leader",
        "votes" in "2-votes",
        "the-log" in "3-the-log",
        "committed" in "4-committed",
        "logs-that-differ" in "5-logs-that-differ",
        "who-may-lead" in "6-who-may-lead",
        "old-terms" in "7-old-terms",
        "cut-in-two" in "8-cut-in-two",
        "new-members" in "9-new-members",
        "honest-reads" in "10-honest-reads";
    Elections:
        "clean-election",
        "predict",
        "split-vote",
        "leadership-transfer",
        "pre-vote",
        "disruptive-server",
        "check-quorum",
        "narrow-timeouts",
        "constrained-election";
    Logs:
        "welcome",
        "leader-crash",
        "snapshot",
        "quorum-loss",
        "figure-7";
    Members:
        "grow-the-cluster",
        "replace-the-servers",
        "witness",
        "flexible-quorums";
    Clients:
        "read-index",
        "lease-read",
        "slow-clock",
        "clock-out-of-bounds";
    Faults:
        "minority-partition",
        "partial-connectivity",
        "chained",
        "wiped-disk",
        "quorum-gone";
}

/// What scenarios that belong together are about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Shelf {
    /// The chapters, in their order.
    Course,
    /// Who leads, and how that comes about.
    Elections,
    /// What is written, and what is committed.
    Logs,
    /// Who takes part.
    Members,
    /// What clients are told.
    Clients,
    /// What goes wrong.
    Faults,
}

/// All of them, in the order of the contents.
pub const SHELVES: [Shelf; 6] = [
    Shelf::Course,
    Shelf::Elections,
    Shelf::Logs,
    Shelf::Members,
    Shelf::Clients,
    Shelf::Faults,
];

/// The scenarios on a shelf.
pub fn on_shelf(shelf: Shelf) -> impl Iterator<Item = &'static ScenarioFile> {
    LIST.iter().filter(move |file| file.shelf == shelf)
}

/// How many chapters there are.
pub fn chapters() -> usize {
    on_shelf(Shelf::Course).count()
}

/// Which chapter a scenario is, from 1.
pub fn chapter(key: &str) -> Option<usize> {
    let place = on_shelf(Shelf::Course).position(|file| file.key == key);
    place.map(|place| place + 1)
}

/// The rule of Raft that each chapter shows.
const SHOWN: [RaftRule; 10] = [
    RaftRule::TimerAfterAppend,
    RaftRule::OneVote,
    RaftRule::MatchPrevious,
    RaftRule::CommitMajority,
    RaftRule::RemoveTail,
    RaftRule::VoteUpToDate,
    RaftRule::CommitOwnTerm,
    RaftRule::RefuseOldTerms,
    RaftRule::OneChange,
    RaftRule::ConfirmReads,
];

/// The rule that this chapter shows: without it, what it tells goes wrong.
pub fn shown_rule(chapter: usize) -> Option<Rule> {
    SHOWN.get(chapter.checked_sub(1)?).copied().map(Rule::Raft)
}

/// A rule without which one would see what this scenario is about.
pub fn related_rule(key: &str) -> Option<Rule> {
    Rule::find(match key {
        "wiped-disk" => "vote-after-write",
        "minority-partition" | "quorum-gone" => "commit-majority",
        "read-index" | "lease-read" | "clock-out-of-bounds" => "confirm-reads",
        "split-vote" | "narrow-timeouts" | "quorum-loss" => "random-timeouts",
        _ => return None,
    })
}

/// The chapter with this number, from 1.
pub fn chapter_file(number: usize) -> Option<&'static ScenarioFile> {
    on_shelf(Shelf::Course).nth(number.checked_sub(1)?)
}

impl ScenarioFile {
    /// What it is for.
    pub fn kind(&self) -> Kind {
        match self.shelf {
            Shelf::Course => Kind::Learn,
            _ => Kind::Scenario,
        }
    }

    /// Returns the scenario's source text.
    pub fn text(&self) -> &'static str {
        let folder = match self.shelf {
            Shelf::Course => CHAPTERS,
            _ => EXAMPLES,
        };
        folder.get(self.file).unwrap_or_default()
    }

    /// Returns the title in the current language, without parsing the scenario.
    pub fn title(&self) -> &'static str {
        let translation = format!("in {} ", i18n::language().code());
        let mut lines = self
            .text()
            .lines()
            .skip_while(|it| !it.starts_with("title "));
        let title = lines.next();
        let mut translations = lines.take_while(|line| line.starts_with("in "));
        let line = translations.find(|line| line.starts_with(&translation));
        let quoted = line.or(title).and_then(|line| line.split('"').nth(1));
        quoted.unwrap_or(self.key)
    }
}

/// The scenario of this name.
pub fn find(key: &str) -> Option<&'static ScenarioFile> {
    LIST.iter().find(|file| file.key == key)
}

#[cfg(test)]
mod tests {
    use super::*;
    use raftworks_sim::Scenario;

    #[test]
    fn every_scenario_file_is_in_the_list_and_reads() {
        assert_eq!(
            EXAMPLES.names().len() + CHAPTERS.names().len(),
            LIST.len(),
            "a file is not in the list"
        );
        for file in LIST {
            let scenario = Scenario::parse(file.text()).unwrap();
            assert_eq!(scenario.title, file.title());
            assert_eq!(find(file.key), Some(file));
        }
    }

    #[test]
    fn every_scenario_tells_all_of_its_texts_in_every_language() {
        for file in LIST {
            let scenario = Scenario::parse(file.text()).unwrap();
            for language in i18n::LANGUAGES.into_iter().skip(1) {
                for text in scenario.texts() {
                    let translation = scenario.translation(language.code(), text);
                    let other = translation.is_some_and(|other| other != text);
                    assert!(other, "{}: {text}", file.key);
                }
                i18n::set_language(language);
                let translated = scenario.in_language(language.code(), &scenario.title);
                assert_eq!(translated, file.title());
                i18n::set_language(i18n::Language::English);
            }
        }
    }
}
