//! The variables of the learner's code, with their names and values in JavaScript.

use raftworks_sim::{Role, ServerId};

/// A top-level variable of the learner's code.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Variable {
    Role,
    CurrentTerm,
    VotedFor,
    Votes,
    Log,
    CommitIndex,
    MatchIndex,
    NextIndex,
}

impl Variable {
    /// In the order of a panel's rows.
    pub(super) const ALL: [Variable; 8] = [
        Variable::Role,
        Variable::CurrentTerm,
        Variable::VotedFor,
        Variable::Votes,
        Variable::Log,
        Variable::CommitIndex,
        Variable::MatchIndex,
        Variable::NextIndex,
    ];

    /// Returns the name in JavaScript.
    pub(super) fn name(self) -> &'static str {
        match self {
            Variable::Role => "role",
            Variable::CurrentTerm => "currentTerm",
            Variable::VotedFor => "votedFor",
            Variable::Votes => "votes",
            Variable::Log => "log",
            Variable::CommitIndex => "commitIndex",
            Variable::MatchIndex => "matchIndex",
            Variable::NextIndex => "nextIndex",
        }
    }
}

/// Returns the value of the variable `role`.
pub(super) fn role_value(role: Role) -> &'static str {
    match role {
        Role::Leader => "leader",
        Role::Candidate => "candidate",
        // The decoder accepts only these three roles.
        _ => "follower",
    }
}

/// Returns the value of the variable `votedFor`.
pub(super) fn vote_value(vote: Option<ServerId>) -> String {
    vote.map_or_else(|| "null".to_owned(), |id| id.to_string())
}
