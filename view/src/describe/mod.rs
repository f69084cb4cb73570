//! Turns simulator data, such as events, messages and server roles, into text in the user's
//! language. This text is shared by all parts of the UI.
//!
//! Each function chooses a message from the catalogs (see [`crate::i18n`]) and supplies its
//! arguments. Text that only one feature needs lives with that feature.
//!
//! - `events`, `decisions`, `actions`, `refusals`: what happened in an event, and why.
//! - `external`: what was observed in an event of another implementation.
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
mod external;
mod faults;
mod names;
mod parse_errors;
mod phrases;
mod planned_actions;
mod properties;
mod refusals;
mod rules;
mod sentence;
mod violations;

pub use commands::{CommandName, action_label, read_label, write_label};
pub use events::{
    address, client_name, event_sentence, initial_sentence, last_event_text, servers,
};
pub use expectations::{expectation_failure, liveness_failure};
pub use names::{
    NO_VALUE, axis_time, client_lane, command, configuration, delivery_name, lane, message,
    message_kind, message_name, outcome, payload, read_mode, read_of, replication_mode,
    response_name, role_letter, role_name, value_or_nothing,
};
pub use parse_errors::{parse_error, parse_problem};
pub use phrases::{capitalize, number_word, servers_or_count};
pub use planned_actions::{
    action_title, is_reverse, planned_action, planned_join_step, planned_step, without_effect,
};
pub use properties::{PropertyText, property_text};
pub use refusals::skip_reason;
pub use rules::{RuleText, fault_text, rule_group, rule_text, starter_rules};
pub use sentence::Sentence;
pub(crate) use sentence::sentence;
pub use violations::{abort_reason, detail, violation};

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::controls::labels::control_text;
    use crate::i18n::Language;
    use crate::run_of;

    /// Returns the numbers in `text`, sorted because word order differs between languages.
    pub(crate) fn numbers(text: &str) -> Vec<&str> {
        let is_separator = |c: char| !c.is_ascii_digit();
        let mut numbers: Vec<&str> = text.split(is_separator).filter(|n| !n.is_empty()).collect();
        numbers.sort_unstable();
        numbers
    }

    pub(crate) fn in_german<R>(f: impl FnOnce() -> R) -> R {
        crate::i18n::with_language(Language::German, f)
    }

    #[test]
    fn event_sentences_have_the_same_numbers_in_all_languages() {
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
    fn keywords_include_common_symptoms() {
        let keywords = || {
            let rules = raftworks_sim::Rule::all().into_iter();
            let controls = crate::controls::ControlId::ALL.iter();
            [
                rules
                    .map(|rule| rule_text(rule).keywords)
                    .collect::<Vec<_>>(),
                raftworks_sim::PROPERTIES
                    .map(|property| property_text(property).keywords)
                    .to_vec(),
                controls.map(|&id| control_text(id).keywords).collect(),
            ]
        };
        let (english, german) = (keywords(), in_german(keywords));
        for (term_en, term_de) in [
            ("two leaders", "zwei Leader"),
            ("split brain", "Split Brain"),
            ("stale read", "veraltete Antwort"),
            ("lost write", "verlorenes Schreiben"),
            ("power loss", "Stromausfall"),
            ("stuck", "steckt fest"),
        ] {
            for (list_en, list_de) in english.iter().zip(&german) {
                assert!(
                    list_en.iter().any(|text| text.contains(term_en)),
                    "{term_en}"
                );
                assert!(
                    list_de.iter().any(|text| text.contains(term_de)),
                    "{term_de}"
                );
            }
        }
    }
}
