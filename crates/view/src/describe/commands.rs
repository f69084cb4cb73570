//! Labels for UI commands, such as writing a key, and the keywords by which the command
//! palette finds them.

use raftworks_sim::{Action, MemberChange, ServerId};

use crate::{describe, t};

/// The label of a command, with its search keywords.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CommandName {
    /// Label.
    pub name: &'static str,
    /// Additional search keywords, matched regardless of case.
    pub keywords: &'static str,
}

/// Looks up a [`CommandName`](crate::describe::CommandName) by message id.
#[macro_export]
macro_rules! command_name {
    ($id:literal) => {
        $crate::describe::CommandName {
            name: $crate::t!($id),
            keywords: $crate::t!(concat!($id, ".also")),
        }
    };
}

/// Returns the button label for a write.
pub fn write_label(key: &str, value: &str) -> String {
    t!("command-write-it", key, value)
}

/// Returns the button label for a read.
pub fn read_label(key: &str) -> String {
    t!("command-read-it", key)
}

/// Returns the label of the button that performs an invited action, on `server` if it takes one.
pub fn invitation_label(action: &Action, server: Option<ServerId>) -> String {
    if let Action::Change { change, .. } = action
        && let MemberChange::Replace { members, .. } = change
    {
        return t!(
            "invitation-voters",
            servers = describe::servers(&members.voters)
        );
    }
    let Some(server) = server else {
        return action_label(action);
    };

    let command = action_label(&action.clone().with_target(server));
    match action {
        Action::Crash(_) | Action::Restart(_) | Action::Pause(_) | Action::Resume(_) => {
            t!("invitation-of-server", command, server)
        }
        Action::Campaign(_) | Action::TimeOut(_) | Action::Snapshot(_) => {
            t!("invitation-on-server", command, server)
        }
        Action::Write { .. } | Action::WriteOnce { .. } | Action::Transfer { .. } => {
            t!("invitation-to-server", command, server)
        }
        Action::Read { .. } | Action::ReadOnce { .. } => {
            t!("invitation-from-server", command, server)
        }
        // The other labels already name their server.
        _ => command,
    }
}

/// Returns the button label for `action`.
pub fn action_label(action: &Action) -> String {
    let label = match action {
        Action::Crash(_) => command_name!("command-crash"),
        Action::Restart(_) => command_name!("command-restart"),
        Action::Pause(_) => command_name!("command-pause"),
        Action::Resume(_) => command_name!("command-resume"),
        Action::Campaign(_) | Action::TimeOut(_) => command_name!("command-start-election"),
        Action::Transfer { .. } => command_name!("command-transfer"),
        Action::Snapshot(_) => command_name!("command-snapshot"),
        Action::AddServer => command_name!("command-add-server"),
        Action::Heal => command_name!("command-reconnect"),
        Action::Write { key, value, .. }
        | Action::WriteOnce { key, value, .. }
        | Action::Submit {
            key,
            value: Some(value),
            ..
        } => {
            return describe::write_label(key, value);
        }
        Action::Read { key, .. }
        | Action::ReadOnce { key, .. }
        | Action::Submit {
            key, value: None, ..
        } => {
            return describe::read_label(key);
        }
        _ => return describe::action_title(std::slice::from_ref(action)),
    };
    label.name.to_owned()
}
