//! Localized names and sentences for the simulator's values, shared by all features.
//!
//! Each function chooses a message from the catalogs (see [`crate::i18n`]) and supplies its
//! arguments. Text that only one feature needs lives with that feature.
//!
//! - `events`, `decisions`, `actions`, `refusals`: what happened in an event, and why.
//! - `planned_actions`, `commands`: actions that are yet to happen, and their button labels.
//! - `names`: roles, messages, log entries and lanes.
//! - `properties`, `violations`, `expectations`: what is checked, and how a check failed.
//! - `rules`: the Raft rules that can be disabled.
//! - `parse_errors`: errors in a scenario file.
//! - `sentence`, `phrases`: building blocks.

mod actions;
mod commands;
mod decisions;
mod events;
mod expectations;
mod names;
mod parse_errors;
mod phrases;
mod planned_actions;
mod properties;
mod refusals;
mod rules;
mod sentence;
mod violations;

pub use commands::{Named, action_label, do_action, read_it, write_it};
pub use events::{
    address, client_name, event_sentence, event_sentence_or_none, nothing_yet, servers,
};
pub use expectations::{missing, seen};
pub use names::{
    NO_VALUE, answer_name, axis_time, client_lane, command, configuration, fate_name, lane,
    message, message_kind, message_name, mode, outcome, payload, read_mode, read_of, role_letter,
    role_name, value_or_nothing,
};
pub use parse_errors::{mistake, problem};
pub use phrases::{capital, number, who};
pub use planned_actions::{planned_step, your_action};
pub use properties::{PropertyText, property_text};
pub use refusals::why_skipped;
pub use rules::{RuleText, fault_text, first_rules, rule_group, rule_text};
pub use sentence::Sentence;
pub(crate) use sentence::sentence;
pub use violations::{detail, finding, violation};

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::controls::labels::control_text;
    use crate::i18n::Language;
    use crate::run_of;

    /// Returns the numbers in `text`, sorted because word order differs between languages.
    pub(crate) fn numbers(text: &str) -> Vec<&str> {
        let digits = |c: char| !c.is_ascii_digit();
        let mut numbers: Vec<&str> = text.split(digits).filter(|n| !n.is_empty()).collect();
        numbers.sort_unstable();
        numbers
    }

    pub(crate) fn in_german<R>(say: impl FnOnce() -> R) -> R {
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

    /// Users search for the symptom that they see, rather than for the paper's term.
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
