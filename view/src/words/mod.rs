//! All words that a reader sees, in one folder per language.
//!
//! What is said when is decided once, in the files beside this one: each has a struct
//! of all its texts, and functions that choose among them and fill their gaps. A
//! language is a value of each struct, in a folder of its own. One that lacks a text,
//! or has one with other gaps, does not compile.

// A text says itself what it is.
#![allow(missing_docs)]

#[macro_use]
mod text;

mod actions;
mod branches;
mod broken;
mod commands;
mod consequences;
mod controls;
mod de;
mod diagram;
mod editor;
mod en;
mod events;
mod extensions;
mod help;
mod inspector;
mod links;
mod logs;
mod members;
mod names;
mod notes;
mod options;
mod outcomes;
mod page;
mod palette;
mod panels;
mod parse_errors;
mod picture;
mod planned;
mod player;
mod properties;
mod refusals;
mod rules;
pub mod situations;
mod stage;
mod traces;
mod verdicts;
mod violations;
mod why;

use std::cell::Cell;

pub use branches::*;
pub use broken::*;
pub use commands::*;
pub use consequences::*;
pub use controls::*;
pub use diagram::*;
pub use editor::*;
pub use events::*;
pub use help::*;
pub use inspector::*;
pub use links::*;
pub use logs::*;
pub use members::*;
pub use names::*;
pub use options::*;
pub use outcomes::*;
pub use page::*;
pub use palette::*;
pub use panels::*;
pub use parse_errors::*;
pub use planned::*;
pub use player::{
    Shape, beat, bet_outcome, contents, heading, numbered_event, pace, panel, room, shelf,
    words_with_shapes,
};
pub use properties::*;
pub use refusals::why_skipped;
pub use rules::*;

pub use stage::*;
pub use text::Sentence;
pub use traces::*;
pub use verdicts::*;
pub use violations::*;
pub use why::*;

/// A language.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Language {
    /// English, which everything is written in first.
    #[default]
    English,
    /// German.
    German,
}

/// All languages, in the order in which the page offers them.
pub const LANGUAGES: [Language; 2] = [Language::English, Language::German];

impl Language {
    /// Its code, as browsers and links have it.
    pub fn code(self) -> &'static str {
        match self {
            Language::English => "en",
            Language::German => "de",
        }
    }

    /// The language with this code; a region may follow, as in `de-AT`.
    pub fn of(code: &str) -> Option<Language> {
        let code = code.split('-').next().unwrap_or_default();
        let same = |language: &Language| language.code().eq_ignore_ascii_case(code);
        LANGUAGES.into_iter().find(same)
    }

    /// The one that is offered next.
    #[must_use]
    pub fn next(self) -> Language {
        match self {
            Language::English => Language::German,
            Language::German => Language::English,
        }
    }
}

thread_local! {
    // What is chosen for the whole page, and its words, unless they are built in.
    // Everything else is handed on; this alone is not, since every sentence depends on it.
    static CHOSEN: Cell<(Language, Option<&'static Words>)> =
        const { Cell::new((Language::English, None)) };
}

/// The language that is chosen.
pub fn language() -> Language {
    CHOSEN.get().0
}

/// Chooses a language. Who shows words has to be told.
pub fn choose(language: Language) {
    match language {
        Language::English => CHOSEN.set((language, None)),
        Language::German => choose_with(language, &de::WORDS),
    }
}

/// Chooses a language with words that were fetched.
pub fn choose_with(language: Language, words: &'static Words) {
    CHOSEN.set((language, Some(words)));
}

/// Says something in English, whatever is chosen.
pub fn in_english<R>(say: impl FnOnce() -> R) -> R {
    let chosen = CHOSEN.replace((Language::English, None));
    let said = say();
    CHOSEN.set(chosen);
    said
}

/// The words of German, which the page fetches when it needs them.
pub fn german() -> &'static Words {
    &de::WORDS
}

/// The same in small letters, to look for it. The tables of the standard library for
/// the letters of all languages would be kilobytes of the download.
pub fn small(text: &str) -> String {
    let letter = |letter: char| match letter {
        'Ä' => 'ä',
        'Ö' => 'ö',
        'Ü' => 'ü',
        other => other.to_ascii_lowercase(),
    };
    text.chars().map(letter).collect()
}

/// Makes the struct of all words, and a function for each of its parts. English is taken
/// part by part, so that the parts which are needed late are fetched late.
macro_rules! parts {
    ($($part:ident: $Part:ty = $ENGLISH:path,)*) => {
        /// All words of a language.
        pub struct Words { $($part: $Part,)* }

        $(#[doc = concat!("The words of `", stringify!($part), "`, in the language that is chosen.")]
        pub fn $part() -> &'static $Part {
            CHOSEN.get().1.map_or(&$ENGLISH, |words| &words.$part)
        })*
    };
}

parts! {
    actions: actions::Actions = en::events::ACTIONS,
    branches: branches::Branches = en::page::BRANCHES,
    break_it: broken::BreakIt = en::broken::BREAK_IT,
    broken: broken::Broken = en::broken::BROKEN,
    commands: commands::Commands = en::player::COMMANDS,
    consequences: consequences::Consequences = en::options::CONSEQUENCES,
    controls: controls::Controls = en::controls::CONTROLS,
    diagram: diagram::Diagram = en::views::DIAGRAM,
    editor: editor::Editor = en::scenarios::EDITOR,
    events: events::Events = en::events::EVENTS,
    extensions: extensions::Extensions = en::events::EXTENSIONS,
    help: help::Help = en::page::HELP,
    inspector: inspector::Inspector = en::views::INSPECTOR,
    links: links::Links = en::views::LINKS,
    logs: logs::Logs = en::views::LOGS,
    members: members::Members = en::options::MEMBERS,
    names: names::Names = en::page::NAMES,
    notes: notes::Notes = en::events::NOTES,
    options: options::Options = en::options::OPTIONS,
    outcomes: outcomes::Outcomes = en::scenarios::OUTCOMES,
    page: page::Page = en::page::PAGE,
    palette: palette::Palette = en::page::PALETTE,
    panels: panels::Panels = en::views::PANELS,
    parse_errors: parse_errors::ParseErrors = en::scenarios::PARSE_ERRORS,
    picture: picture::Picture = en::player::PICTURE,
    planned: planned::Planned = en::events::PLANNED,
    player: player::Player = en::player::PLAYER,
    properties: properties::Properties = en::rules::PROPERTIES,
    refusals: refusals::Refusals = en::explanations::REFUSALS,
    rules: rules::Rules = en::rules::RULES,
    situations: situations::Situations = en::situations::SITUATIONS,
    stage: stage::Stage = en::views::STAGE,
    traces: traces::Traces = en::scenarios::TRACES,
    verdicts: verdicts::Verdicts = en::explanations::VERDICTS,
    violations: violations::Violations = en::explanations::VIOLATIONS,
    why: why::Why = en::explanations::WHY,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    /// The numbers of a text, sorted: languages have them in another order.
    pub(super) fn numbers(text: &str) -> Vec<&str> {
        let digits = |c: char| !c.is_ascii_digit();
        let mut numbers: Vec<&str> = text.split(digits).filter(|n| !n.is_empty()).collect();
        numbers.sort_unstable();
        numbers
    }

    pub(super) fn in_german<R>(say: impl FnOnce() -> R) -> R {
        choose(Language::German);
        let said = say();
        choose(Language::English);
        said
    }

    #[test]
    fn every_event_of_every_scenario_is_told_alike_in_all_languages() {
        for file in crate::scenarios::LIST {
            let mut run = run_of(file.text(), 0);
            let until = run.scenario().until;
            while run.next_time().is_some_and(|time| time <= until) {
                let event = run.step_forward().unwrap();
                let english = event_sentence(event);
                let german = in_german(|| event_sentence(event));
                let text = &german.text;
                assert_ne!(english.text, *text, "{}", file.key);
                assert_eq!(numbers(&english.text), numbers(text), "{}", file.key);
                assert_eq!(numbers(english.section), numbers(german.section), "{text}");
                let first = text.chars().next().unwrap();
                assert!(text.ends_with('.') && !first.is_lowercase(), "{text}");
                assert!(text.chars().count() < 180, "{text}");
            }
        }
    }

    #[test]
    fn rules_have_the_same_sections_in_all_languages() {
        for rule in raftworks_sim::Rule::all() {
            let (english, german) = (rule_text(rule), in_german(|| rule_text(rule)));
            assert_ne!(english.sentence, german.sentence);
            assert_eq!(
                numbers(english.section),
                numbers(german.section),
                "{rule:?}"
            );
        }
    }

    /// People look for what they see, and not for its name in the paper.
    #[test]
    fn rules_properties_and_controls_are_found_by_what_people_see() {
        let known = || {
            let rules = raftworks_sim::Rule::all().into_iter();
            let controls = crate::controls::ControlId::ALL.iter();
            [
                rules.map(|rule| rule_text(rule).also).collect::<Vec<_>>(),
                raftworks_sim::PROPERTIES
                    .map(|property| property_text(property).also)
                    .to_vec(),
                controls.map(|&id| control_text(id).also).collect(),
            ]
        };
        let (english, german) = (known(), in_german(known));
        for (typed, getippt) in [
            ("two leaders", "zwei Leader"),
            ("split brain", "Split Brain"),
            ("stale read", "veraltete Antwort"),
            ("lost write", "verlorenes Schreiben"),
            ("power loss", "Stromausfall"),
            ("stuck", "steckt fest"),
        ] {
            for (kind, art) in english.iter().zip(&german) {
                assert!(kind.iter().any(|also| also.contains(typed)), "{typed}");
                assert!(art.iter().any(|also| also.contains(getippt)), "{getippt}");
            }
        }
    }

    #[test]
    fn a_language_is_known_by_its_code_with_or_without_a_region() {
        assert_eq!(Language::of("de-CH"), Some(Language::German));
        assert_eq!(Language::of("EN"), Some(Language::English));
        assert_eq!(Language::of("den"), None);
        for language in LANGUAGES {
            assert_eq!(Language::of(language.code()), Some(language));
            assert_ne!(language.next(), language);
        }
        assert_eq!(in_german(|| time(1_516_000)), "1,516 s");
        assert_eq!(time(1_516_000), "1.516 s");
    }
}
