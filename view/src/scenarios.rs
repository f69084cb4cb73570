//! The scenarios that the page brings along.

#[cfg(feature = "apart")]
use std::{
    cell::{Cell, RefCell},
    collections::BTreeMap,
};

use raftworks_core::Rule as RaftRule;
use raftworks_sim::Rule;

use crate::command::Kind;
use crate::words;

/// A scenario file.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ScenarioFile {
    /// Its name in links: the file's name without its ending.
    pub key: &'static str,
    /// What it is about.
    pub shelf: Shelf,
    /// Its title in each of [`words::LANGUAGES`].
    titles: [&'static str; 2],
}

/// Makes the list of files, and that of their texts.
macro_rules! scenarios {
    ($($shelf:ident: $($key:literal in $path:literal),* ;)*) => {
        /// All of them, the chapters of the course first, and on each shelf the easier ones.
        pub const LIST: &[ScenarioFile] = &[$($(ScenarioFile {
            key: $key,
            shelf: Shelf::$shelf,
            titles: [
                alone!(quoted(text_of!($path), "title \"")),
                alone!(quoted(text_of!($path), "\nin de \"")),
            ],
        }),*),*];

        #[cfg(not(feature = "apart"))]
        const TEXTS: &[&str] = &[$($(text_of!($path)),*),*];

        /// Where they stand among the project's scenarios.
        #[cfg(feature = "apart")]
        const PATHS: &[&str] = &[$($($path),*),*];
    };
}

macro_rules! text_of {
    ($path:literal) => {
        include_str!(concat!("../../scenarios/", $path, ".raft"))
    };
}

/// A part of a text, without the rest of it in the program.
macro_rules! alone {
    ($part:expr) => {{
        const PART: &str = $part;
        const COPY: [u8; PART.len()] = copy(PART);
        match str::from_utf8(&COPY) {
            Ok(part) => part,
            Err(_) => "",
        }
    }};
}

const fn copy<const N: usize>(part: &str) -> [u8; N] {
    let mut copy = [0; N];
    copy.copy_from_slice(part.as_bytes());
    copy
}

/// What follows the first `before`, to the next quotation mark.
const fn quoted<'a>(text: &'a str, before: &str) -> &'a str {
    let from = place_of(before.as_bytes(), text.as_bytes()) + before.len();
    let (_, rest) = text.split_at(from);
    rest.split_at(place_of(b"\"", rest.as_bytes())).0
}

/// Where it stands. Does not compile when it does not.
const fn place_of(what: &[u8], text: &[u8]) -> usize {
    let (mut from, mut same) = (0, 0);
    while same < what.len() {
        if text[from + same] == what[same] {
            same += 1;
        } else {
            from += 1;
            same = 0;
        }
    }
    from
}

scenarios! {
    Course:
        "one-leader" in "chapters/1-one-leader",
        "votes" in "chapters/2-votes",
        "the-log" in "chapters/3-the-log",
        "committed" in "chapters/4-committed",
        "logs-that-differ" in "chapters/5-logs-that-differ",
        "who-may-lead" in "chapters/6-who-may-lead",
        "old-terms" in "chapters/7-old-terms",
        "cut-in-two" in "chapters/8-cut-in-two",
        "new-members" in "chapters/9-new-members",
        "honest-reads" in "chapters/10-honest-reads";
    Elections:
        "clean-election" in "clean-election",
        "predict" in "predict",
        "split-vote" in "split-vote",
        "leadership-transfer" in "leadership-transfer",
        "pre-vote" in "pre-vote",
        "disruptive-server" in "disruptive-server",
        "check-quorum" in "check-quorum",
        "narrow-timeouts" in "narrow-timeouts",
        "constrained-election" in "constrained-election";
    Logs:
        "welcome" in "welcome",
        "leader-crash" in "leader-crash",
        "snapshot" in "snapshot",
        "quorum-loss" in "quorum-loss",
        "figure-7" in "figure-7";
    Members:
        "grow-the-cluster" in "grow-the-cluster",
        "replace-the-servers" in "replace-the-servers",
        "witness" in "witness",
        "flexible-quorums" in "flexible-quorums";
    Clients:
        "read-index" in "read-index",
        "lease-read" in "lease-read",
        "slow-clock" in "slow-clock",
        "clock-out-of-bounds" in "clock-out-of-bounds";
    Faults:
        "minority-partition" in "minority-partition",
        "partial-connectivity" in "partial-connectivity",
        "chained" in "chained",
        "wiped-disk" in "wiped-disk",
        "quorum-gone" in "quorum-gone";
}

#[cfg(feature = "apart")]
thread_local! {
    static BRINGS: Cell<fn(&str) -> String> = const { Cell::new(|_| String::new()) };
    static BROUGHT: RefCell<BTreeMap<usize, &'static str>> = const { RefCell::new(BTreeMap::new()) };
}

/// Says who brings the text that stands at a path such as `chapters/2-votes`.
#[cfg(feature = "apart")]
pub fn bring_with(brings: fn(&str) -> String) {
    BRINGS.set(brings);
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

    /// What stands in it.
    #[cfg(not(feature = "apart"))]
    pub fn text(&self) -> &'static str {
        let mut texts = LIST.iter().zip(TEXTS);
        let found = texts.find(|(file, _)| file.key == self.key);
        found.map_or("", |(_, text)| text)
    }

    /// What stands in it. It is brought when it is wanted for the first time; with the first
    /// chapter the page begins.
    #[cfg(feature = "apart")]
    pub fn text(&self) -> &'static str {
        let Some(place) = LIST.iter().position(|file| file.key == self.key) else {
            return "";
        };
        if place == 0 {
            return text_of!("chapters/1-one-leader");
        }
        let known = BROUGHT.with_borrow(|texts| texts.get(&place).copied());
        known.unwrap_or_else(|| {
            let text: &'static str = BRINGS.get()(PATHS[place]).leak();
            BROUGHT.with_borrow_mut(|texts| texts.insert(place, text));
            text
        })
    }

    /// Its title in the language of the page.
    pub fn title(&self) -> &'static str {
        let mut titles = words::LANGUAGES.into_iter().zip(self.titles);
        let found = titles.find(|(language, _)| *language == words::language());
        found.map_or(self.key, |(_, title)| title)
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
        let root = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios");
        let files = |folder: &str| {
            let files = std::fs::read_dir(format!("{root}{folder}")).unwrap();
            files
                .filter(|file| file.as_ref().unwrap().path().is_file())
                .count()
        };
        assert_eq!(
            files("") + files("/chapters"),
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
            for language in words::LANGUAGES.into_iter().skip(1) {
                for text in scenario.texts() {
                    let translation = scenario.translation(language.code(), text);
                    let other = translation.is_some_and(|other| other != text);
                    assert!(other, "{}: {text}", file.key);
                }
                words::choose(language);
                let translated = scenario.in_language(language.code(), &scenario.title);
                assert_eq!(translated, file.title());
                words::choose(words::Language::English);
            }
        }
    }
}
