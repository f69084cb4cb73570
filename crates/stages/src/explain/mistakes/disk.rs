//! Explains persistent variables that differ between memory and the disk.

use crate::api::State;
use crate::check::Persistent;
use crate::explain::history::History;
use crate::explain::record::Record;
use crate::explain::story::{Story, Target, cause, story};
use crate::explain::variables::{Variable, vote_value};
use crate::t;

struct Comparison {
    flagged: Variable,
    memory: String,
    disk: String,
}

fn compare(variable: Persistent, state: &State) -> Comparison {
    let saved = state.saved.as_deref();
    match variable {
        Persistent::Term => Comparison {
            flagged: Variable::CurrentTerm,
            memory: state.term.to_string(),
            disk: saved.map_or(0, |saved| saved.term).to_string(),
        },
        Persistent::Vote => {
            let describe = |vote| format!("`{}`", vote_value(vote));
            Comparison {
                flagged: Variable::VotedFor,
                memory: describe(state.voted_for),
                disk: describe(saved.and_then(|saved| saved.voted_for)),
            }
        }
        Persistent::Log(index) => {
            let describe = |term: Option<u64>| match term {
                Some(term) => t!("phrase-entry-of-term", index, term),
                None => t!("phrase-no-entry", index),
            };
            Comparison {
                flagged: Variable::Log,
                memory: describe(state.log.term_at(index)),
                disk: describe(saved.and_then(|saved| saved.log.term_at(index))),
            }
        }
    }
}

pub(super) fn not_saved(history: &History<'_>, call: &Record, variable: Persistent) -> Story {
    let Comparison {
        flagged,
        memory,
        disk,
    } = compare(variable, &call.after);
    let name = flagged.name();

    let changes = |record: &Record| match variable {
        Persistent::Term => record.before.term != record.after.term,
        Persistent::Vote => {
            record.before.voted_for != record.after.voted_for
                || record.before.term != record.after.term
        }
        Persistent::Log(index) => record.before.log.get(index) != record.after.log.get(index),
    };
    let culprit = history
        .up_to(call)
        .find(|record| changes(record) || record.saves())
        .unwrap_or(call);

    let handler = culprit.handler();
    let cause = if culprit.saves() {
        cause!("cause-saved-too-early", handler, name)
    } else {
        cause!("cause-never-saved", handler, name)
    };
    let outcome = if changes(culprit) {
        t!("outcome-unsaved", name)
    } else {
        t!("outcome-saves").to_owned()
    };

    // Selects the variant of the message: what the server did that relied on the unsaved value.
    let action = match variable {
        _ if call.reply.is_some() && call.message_term().is_some() => "reply",
        Persistent::Log(_) => "commit",
        Persistent::Term | Persistent::Vote => "request",
    };

    story!(call, "not-saved", "rule-save", name, memory, disk, action)
        .because(cause)
        .after_outcome(culprit, outcome)
        .flagging(flagged)
        .marking(Target::Handler)
}

pub(super) fn not_restored(history: &History<'_>, call: &Record, variable: Persistent) -> Story {
    // Compare with the disk that the server started from, which `onStart` may have overwritten.
    let mut state = State::clone(&call.after);
    state.saved.clone_from(&call.before.saved);
    let Comparison {
        flagged,
        memory,
        disk,
    } = compare(variable, &state);
    let name = flagged.name();

    let mut story = story!(call, "not-restored", "rule-restore", name, memory, disk);
    if let Some(save) = history.up_to(call).skip(1).find(|record| record.saves()) {
        story = story.after_outcome(save, t!("outcome-saves"));
    }
    story.flagging(flagged).with_context()
}
