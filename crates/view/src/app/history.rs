//! The steps that Undo and Redo move through.

use raftworks_sim::{Action, DiskFault, Fault, MemberChange, Recipient, Selector};

use crate::describe::action_label;
use crate::t;

/// One step of a tab's undo history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum HistoryStep {
    /// The actions that one command performed.
    Actions(Vec<Action>),
    /// A caption was added, changed or removed.
    Caption,
    /// A server got another name.
    Rename,
    /// A new cluster replaced the run.
    NewCluster,
    /// A copy of another tab's run replaced the run.
    OpenInExplore,
    /// The run was restarted.
    Restart,
    /// A scenario or link replaced the run.
    Open,
    /// The editor replaced the run with a new version of it.
    Edit,
}

impl HistoryStep {
    /// Returns the label of the command that caused the step, with its target.
    pub fn label(&self) -> String {
        let name = match self {
            HistoryStep::Actions(actions) => return actions_label(actions),
            HistoryStep::Caption => t!("history-caption"),
            HistoryStep::Rename => t!("history-rename"),
            HistoryStep::NewCluster => t!("command-new-cluster"),
            HistoryStep::OpenInExplore => t!("command-open-in-explore"),
            HistoryStep::Restart => t!("player-start-over"),
            HistoryStep::Open => t!("history-open"),
            HistoryStep::Edit => t!("command-edit"),
        };
        name.to_owned()
    }
}

/// Returns the label of the command that performs `actions`, such as "Isolate: S2".
pub fn actions_label(actions: &[Action]) -> String {
    let requested = requested_actions(actions);
    let Some(action) = requested.first() else {
        return String::new();
    };
    if is_repair(requested) {
        return t!("repair-any").to_owned();
    }
    // A command that cuts or restores both directions performs one action for each.
    let is_two_way = requested.len() == 2;
    let Some(command) = command_label(action, is_two_way) else {
        return action_label(action);
    };

    // The server in `LeaderNear` only identifies a side of a partition, so the label omits it.
    if let Action::Submit {
        to: Recipient::LeaderNear(_),
        ..
    } = action
    {
        return command;
    }

    match action.selectors() {
        [Some(Selector::Server(from)), Some(Selector::Server(to))] => {
            t!("history-on-link", command, from, to)
        }
        [Some(Selector::Server(server)), _] => t!("command-to-server", command, server),
        _ => command,
    }
}

/// Returns whether `actions` end other faults before they heal the network or restart servers, as
/// only Repair does.
fn is_repair(actions: &[Action]) -> bool {
    use Action::{Fault, Heal, Readmit, Restart, Resume, SetLink, Switch};
    matches!(
        actions,
        [
            SetLink { .. } | Fault(_) | Resume(_) | Readmit(_) | Switch(_) | Heal,
            ..,
            Heal | Restart(_)
        ]
    )
}

/// Strips the actions that only prepare or follow up on what the user asked for.
fn requested_actions(mut actions: &[Action]) -> &[Action] {
    while let [
        Action::TakeOver
        | Action::Abandon(_)
        | Action::Fault(Fault::Disk {
            fault: DiskFault::Healthy,
            ..
        }),
        _,
        ..,
    ] = actions
    {
        actions = &actions[1..];
    }

    if let [_, .., Action::StopRetrying] = actions {
        actions = &actions[..actions.len() - 1];
    }
    actions
}

/// Returns the label to which the target of `action` is appended, or `None` if the result of
/// [`action_label`] is shown unchanged.
fn command_label(action: &Action, is_two_way: bool) -> Option<String> {
    let is_all_links = is_two_way && action.selectors()[1] == Some(&Selector::All);
    let name = match action {
        Action::Cut { .. } if is_all_links => t!("command-isolate"),
        Action::Cut { .. } if is_two_way => t!("command-cut"),
        Action::Cut { .. } => t!("history-one-way"),
        Action::Restore { .. } if is_all_links => t!("command-rejoin"),
        Action::Restore { .. } => t!("command-restore"),
        Action::SetLink { .. } => t!("history-network"),
        Action::Partition(sides, _) if sides.len() == 1 => t!("command-isolate"),
        Action::Partition(..) => t!("command-partition"),
        Action::Change { change, by: None } => match change {
            MemberChange::Remove(_) => t!("command-remove"),
            MemberChange::AddLearner(_) => t!("command-add-learner"),
            MemberChange::AddVoter(_)
            | MemberChange::Replace { .. }
            | MemberChange::Leave
            | MemberChange::Quorums(_) => t!("command-members"),
        },
        Action::Wipe(_) => t!("command-wipe"),
        Action::Drop(_) => t!("command-drop"),
        Action::Hold(_) => t!("command-hold"),
        Action::Release(_) => t!("command-release"),
        Action::Duplicate(_) => t!("command-duplicate"),
        Action::SendAgain { .. } => t!("command-send-again"),
        Action::Abandon(_) => t!("command-stop-waiting"),
        Action::Crash(_)
        | Action::Restart(_)
        | Action::Pause(_)
        | Action::Resume(_)
        | Action::Campaign(_)
        | Action::Snapshot(_)
        | Action::Write { .. }
        | Action::WriteOnce { .. }
        | Action::ReadOnce { .. }
        | Action::Submit { .. }
        | Action::Transfer { by: None, .. } => return Some(action_label(action)),
        _ => return None,
    };
    Some(name.to_owned())
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;

    use super::*;

    #[test]
    fn label_names_the_command_and_its_target() {
        for (actions, label) in [
            ("take-over; crash 2", "Crash: S2"),
            ("cut 2 -> all; cut all -> 2", "Isolate: S2"),
            ("cut 1 -> 2; cut 2 -> 1", "Cut link: S1–S2"),
            ("cut 1 -> 2", "Cut one direction: S1–S2"),
            ("abandon; write x=4 to 3", "Write x = 4: S3"),
            ("abandon", "Stop waiting"),
            ("partition 1 2 | rest", "Partition"),
            (
                "set all -> all loss 0%; resume 3; heal; restart 2",
                "Repair",
            ),
            ("remove 4", "Remove: S4"),
            ("add server", "Add server"),
            ("settle", "Stop all faults on a quorum of servers"),
        ] {
            let actions = actions.split("; ").map(|text| parse_action(text).unwrap());
            assert_eq!(HistoryStep::Actions(actions.collect()).label(), label);
        }
    }
}
