//! Functions that choose a message for a value and supply its arguments.
//!
//! The messages themselves are in the Fluent catalogs; see [`crate::i18n`].

// A text says itself what it is.
#![allow(missing_docs)]

mod actions;
mod branches;
mod broken;
mod commands;
mod consequences;
mod controls;
mod diagram;
mod editor;
mod events;
mod extensions;
mod help;
mod inspector;
mod links;
mod logs;
mod members;
mod names;
mod options;
mod page;
mod palette;
mod panels;
mod parse_errors;
mod planned;
mod player;
mod properties;
mod refusals;
mod rules;
mod sentence;
pub mod situations;
mod stage;
mod traces;
mod verdicts;
mod violations;
mod why;
mod decisions;
mod expectations;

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
pub use expectations::*;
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

pub use sentence::Sentence;
pub use stage::*;
pub use traces::*;
pub use verdicts::*;
pub use violations::*;
pub use why::*;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::Language;
    use crate::run_of;

    /// The numbers of a text, sorted: languages have them in another order.
    pub(super) fn numbers(text: &str) -> Vec<&str> {
        let digits = |c: char| !c.is_ascii_digit();
        let mut numbers: Vec<&str> = text.split(digits).filter(|n| !n.is_empty()).collect();
        numbers.sort_unstable();
        numbers
    }

    pub(super) fn in_german<R>(say: impl FnOnce() -> R) -> R {
        crate::i18n::with_language(Language::German, say)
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
}
