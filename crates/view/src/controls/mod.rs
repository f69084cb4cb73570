//! The controls that act on a selected server, link, message or client, or on the whole cluster.
//!
//! A control is a line of the scenario language with a name. For example, "Crash" is
//! `crash {server}`, where `{server}` is a *gap* that the selection fills. Only the common actions
//! have a control, and the user can type the others.
//!
//! - `table`: the definitions of the controls, with their lines.
//! - `button`, `picker`: the two kinds of control.
//! - `repair`: the buttons that undo the active faults.
//! - `target`: the selection, which fills the gaps in a line.
//! - `values`: the current value of each picker.
//! - `typed_line`: the lines that the user types.
//! - `rule_switches`: the rules that can be disabled.

mod button;
mod picker;
mod repair;
pub mod rule_switches;
mod table;
mod target;
#[cfg(test)]
mod tests;
mod typed_line;
mod values;

pub use button::{Button, Prominence, button_shortcuts, buttons, common_faults};
pub use picker::{Choice, Picker, pickers};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, EventKind, FailedPrecondition, Selector, SkipReason};
pub use repair::{Repair, repairs};
pub(crate) use target::{is_cut, is_isolated};
pub use typed_line::{LineError, example_line, parse_line};

use crate::setup::concerns_setup_write;
use crate::t;

/// Returns why `actions` would all be skipped now, or `None` if one of them may have an effect.
///
/// Where possible, it tries them on a copy of the cluster, so that no control repeats the
/// simulator's preconditions.
pub fn refusal(world: &ScenarioWorld, actions: &[Action]) -> Option<SkipReason> {
    if let [action] = actions
        && concerns_setup_write(world, action)
    {
        return Some(SkipReason::NotPossible(FailedPrecondition::NoRequest));
    }

    // An external node cannot be copied. A trial would run it, and replay it from its start.
    if world.is_live_external() {
        return evident_refusal(world, actions.last()?);
    }

    let mut trial = world.clone();
    let mut reason = None;
    for action in actions {
        let event = trial.act(world.now(), action.clone());
        match &event.kind {
            EventKind::Acted { skipped: None, .. } => return None,
            EventKind::Acted {
                skipped: Some(skipped),
                ..
            } => reason = Some(skipped.clone()),
            _ => {}
        }
    }
    reason
}

/// Words a refusal as a sentence. Its `Display` text is only a clause, for a scenario's author.
pub fn refusal_sentence(reason: &SkipReason) -> String {
    match reason {
        SkipReason::NoMatch(Selector::Leader) => t!("label-action-refused.no-leader").to_owned(),
        _ => t!("label-action-refused", reason),
    }
}

/// Returns a reason for skipping `action` that is known without trying it.
fn evident_refusal(world: &ScenarioWorld, action: &Action) -> Option<SkipReason> {
    if let Err(reason) = world.resolve_action(action) {
        return Some(reason);
    }

    let (Action::Pause(Selector::Server(id)) | Action::Campaign(Selector::Server(id))) = *action
    else {
        return None;
    };
    let host = world.host(id)?;
    let failed = match action {
        _ if !host.is_up() => FailedPrecondition::Down(id),
        _ if host.is_paused() => FailedPrecondition::Paused(id),
        Action::Campaign(_) if host.is_leader() => FailedPrecondition::IsLeader(id),
        _ => return None,
    };
    Some(SkipReason::NotPossible(failed))
}
