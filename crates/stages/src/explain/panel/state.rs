//! The table of a server's variables before and after a call.

use raftworks_sim::{Role, ServerId};
use raftworks_view::i18n::join;

use super::values::printable;
use crate::api::{Call, Rpc, State, Trigger};
use crate::explain::SourceLanguage;
use crate::explain::variables::{Variable, role_value, vote_value};
use crate::t;

/// A variable before and after a call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StateRow {
    /// The variable, as named in the learner's language.
    pub name: String,
    /// The value before the call, unless the server has just started.
    pub before: Option<StateValue>,
    /// The value after the call, unless the call has no valid result.
    pub after: Option<StateValue>,
    /// Whether the explanation finds fault with the new value.
    pub is_wrong: bool,
}

/// The value of a variable.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum StateValue {
    /// A number, role or other short text.
    Text(String),
    /// The term of each log entry, from index 1 on.
    Log(Vec<u64>),
}

impl StateRow {
    /// Returns whether the call changed the variable.
    pub fn has_changed(&self) -> bool {
        self.before.is_some() && self.after.is_some() && self.before != self.after
    }
}

/// Formats a log as its terms, such as `[1, 1, 2]`, or as "empty".
impl std::fmt::Display for StateValue {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            StateValue::Text(text) => f.write_str(text),
            StateValue::Log(terms) if terms.is_empty() => f.write_str(t!("panel-empty-log")),
            StateValue::Log(terms) => write!(f, "[{}]", join(terms, ", ")),
        }
    }
}

pub(super) fn state_rows(
    call: &Call,
    wrong: Option<Variable>,
    language: SourceLanguage,
) -> Vec<StateRow> {
    let before = (call.trigger != Trigger::Start).then_some(&*call.before);
    let after = call.after.as_deref().ok();

    let mut rows = Vec::new();
    for variable in Variable::ALL {
        let row = StateRow {
            name: language.name(variable.name()),
            before: before.map(|state| value_of(variable, state, language)),
            after: after.map(|state| value_of(variable, state, language)),
            is_wrong: wrong == Some(variable),
        };
        if row.is_wrong || is_relevant(call, variable, &row) {
            rows.push(row);
        }
    }
    rows
}

fn is_relevant(call: &Call, variable: Variable, row: &StateRow) -> bool {
    let is_election = match &call.trigger {
        Trigger::ElectionTimeout { .. } => true,
        Trigger::Request { request, .. } | Trigger::Reply { request, .. } => {
            request.asks_for_vote()
        }
        _ => false,
    };
    let is_request = matches!(call.trigger, Trigger::Request { .. });
    let is_append_reply = matches!(&call.trigger, Trigger::Reply { request, .. }
        if matches!(request.rpc, Rpc::AppendEntries(_)));
    let has_votes = call.after.as_ref().is_ok_and(|state| state.votes.is_some());

    match variable {
        Variable::VotedFor => is_election || row.before.is_none() || row.has_changed(),
        Variable::Votes => is_election && !is_request && has_votes,
        Variable::MatchIndex => is_append_reply && !call.before.match_index.is_empty(),
        Variable::NextIndex => is_append_reply && !call.before.next_index.is_empty(),
        Variable::Role | Variable::CurrentTerm | Variable::Log | Variable::CommitIndex => true,
    }
}

fn value_of(variable: Variable, state: &State, language: SourceLanguage) -> StateValue {
    StateValue::Text(match variable {
        Variable::Role => role_value(state.role).to_owned(),
        Variable::CurrentTerm => state.term.to_string(),
        Variable::VotedFor => language.name(&vote_value(state.voted_for)),
        Variable::Votes => printable(state.votes.as_deref().unwrap_or("undefined")),
        Variable::Log => {
            let terms = state.log.entries().iter().map(|entry| entry.term).collect();
            return StateValue::Log(terms);
        }
        Variable::CommitIndex => state.commit_index.to_string(),
        Variable::MatchIndex | Variable::NextIndex if state.role != Role::Leader => {
            t!("panel-not-leader").to_owned()
        }
        Variable::MatchIndex => indexes(&state.match_index),
        Variable::NextIndex => indexes(&state.next_index),
    })
}

fn indexes(by_peer: &[(ServerId, u64)]) -> String {
    let all = by_peer.iter().map(|(id, index)| format!("{id}: {index}"));
    format!("{{{}}}", join(all, ", "))
}
