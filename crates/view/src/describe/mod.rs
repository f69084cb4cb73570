//! Turns simulator data, such as events, messages and server roles, into text. This text is
//! shared by all parts of the UI.
//!
//! The functions choose messages from the catalogs (see [`crate::i18n`]) and supply their
//! arguments. Text that only one feature needs usually lives with that feature. Errors, such as
//! violations and refusals, are worded by their own `Display` implementations.
//!
//! - `events`, `decisions`, `actions`, `outcomes`, `faults`: what happened in an event, and why.
//! - `attacks`: the messages that an attacker has made or changed.
//! - `external`: what was observed in an event of another implementation.
//! - `words`: the few words on a message in flight, and on a server that decides something.
//! - `planned_actions`, `commands`: actions that are yet to happen, and their button labels.
//! - `names`, `participants`: roles, messages, log entries, lanes, servers and clients.
//! - `requests`: the stages of a client's request.
//! - `properties`: what is checked.
//! - `rules`: the Raft rules that can be disabled.
//! - `sentence`, `phrases`: building blocks.

mod actions;
mod attacks;
mod commands;
mod decisions;
mod events;
mod external;
mod faults;
mod names;
mod outcomes;
mod participants;
mod phrases;
mod planned_actions;
mod properties;
mod requests;
mod rules;
mod sentence;
mod words;

pub(crate) use actions::action_sentence;
pub(crate) use attacks::tampered_message;
pub use commands::{CommandName, action_label, invitation_label, read_label, write_label};
pub(crate) use decisions::entry_range;
pub use decisions::{entries, entry};
pub(crate) use events::main_note;
pub use events::{
    event_sentence, event_with_terms, initial_sentence, last_event_sentence, last_event_text,
};
pub(crate) use names::request;
pub use names::{
    NO_VALUE, axis_time, client_in, client_lane, command, configuration, delivery_name,
    is_steady_load, lane, message, message_name, outcome, payload, read_mode, read_of,
    response_name, role_name, value_or_nothing,
};
pub(crate) use outcomes::performed_action;
pub use participants::{address, client_name, servers};
pub use phrases::{capitalize, number_word, servers_or_count};
pub use planned_actions::{
    action_title, is_reverse, planned_action, planned_join_step, planned_step, without_effect,
};
pub use properties::property_meaning;
pub(crate) use requests::request_stage;
pub use rules::{FaultText, RuleText, fault_text, rule_group, rule_text};
pub use sentence::Sentence;
pub use words::{
    EntryCell, Label, LabelKind, MAX_LABEL_CHARS, MessageWords, Narrator, Tone, WordsKind,
    cell_text,
};
pub(crate) use words::{
    MAX_CELL_CHARS, cut_peers, is_filler, one_way_cuts, shorten_command, shorten_key,
};

/// The rate of a clock that does not drift.
pub(crate) const STEADY_PERMILLE: u32 = 1_000;

#[cfg(test)]
mod tests {
    use super::*;

    /// Users search for the symptom that they see, rather than for the paper's term.
    #[test]
    fn keywords_include_common_symptoms() {
        let keywords: Vec<&str> = raftworks_sim::Rule::all()
            .into_iter()
            .map(|rule| rule_text(rule).keywords)
            .collect();

        for symptom in [
            "two leaders",
            "split brain",
            "stale read",
            "lost write",
            "power loss",
            "stuck",
        ] {
            assert!(
                keywords.iter().any(|text| text.contains(symptom)),
                "{symptom}"
            );
        }
    }
}
