//! Says why a step had no effect, and what to write instead.

use raftworks_core::Time;
use raftworks_scenario::{ScenarioStep, Schedule, TriggerKind};
use raftworks_sim::notation::DisplayMicros;
use raftworks_sim::{Action, Attack, FailedPrecondition, Selector, SkipReason};

/// Explains a step whose selector matched no server, as `cause` says.
pub(super) fn unmatched(cause: &str) -> String {
    format!(
        "{cause}; choose a later time, or wait with a trigger, as in \u{201c}when leader crash \
         leader\u{201d}"
    )
}

/// Explains a step whose `action` was skipped.
pub(super) fn skipped(action: &Action, reason: &SkipReason) -> String {
    use FailedPrecondition::{Down, IsLeader, NoBackup, NoSuchMessage, Paused};

    let advice = match (reason, action) {
        // This reason has its own advice.
        (SkipReason::NoMatch(Selector::Leader), _) => return reason.to_string(),
        (SkipReason::NoMatch(_), _) => return unmatched(&reason.to_string()),
        (SkipReason::NothingToDo, Action::Partition(..)) => {
            return "all servers are on one side, or the sides were apart already; name other \
                    servers, or write \u{201c}heal\u{201d} first"
                .to_owned();
        }
        (SkipReason::NoSuchServer(_), _) => "put the step after \u{201c}add server\u{201d}",
        (SkipReason::NoSuchMessage(_), _) => {
            "messages differ between runs, so use a fault of the link, such as \u{201c}cut\u{201d}"
        }
        (
            SkipReason::NotPossible(NoSuchMessage),
            Action::Attack(Attack::Replay(_) | Attack::Redirect { .. }),
        ) => "record one with an earlier \u{201c}tap\u{201d}",
        (SkipReason::NotPossible(NoSuchMessage), _) => "choose a time at which there is one",
        (SkipReason::NotPossible(NoBackup(_)), _) => {
            "take one with an earlier \u{201c}backup\u{201d}"
        }
        (SkipReason::NotPossible(IsLeader(_)), _) => {
            "choose another server, such as \u{201c}follower\u{201d}"
        }
        (SkipReason::NothingToDo | SkipReason::NotPossible(Down(_) | Paused(_)), _) => {
            "choose other servers, or repair the earlier fault first"
        }
        _ => "change the step, or remove it",
    };
    format!("{reason}; {advice}")
}

/// Explains the step on `line`, which never ran because `pending` did not. That is the step itself,
/// or one that it follows with `then`. It was `due` after `until`, or else waiting for its trigger.
pub(super) fn unreached(
    line: u32,
    pending: &ScenarioStep,
    due: Option<Time>,
    until: Time,
) -> String {
    let subject = if pending.line == line {
        "the step".to_owned()
    } else {
        format!("the step follows line {}, which", pending.line)
    };
    if let Some(due) = due {
        let [due, until] = [due, until].map(|time| DisplayMicros(time.0));
        return format!(
            "{subject} is due at {due}, but the run ends at {until}; write a later \
             \u{201c}until\u{201d}"
        );
    }

    let advice = match &pending.when {
        Schedule::On(trigger)
            if matches!(trigger.kind, TriggerKind::Snapshot | TriggerKind::Install) =>
        {
            "it needs enough writes, and a line such as \u{201c}option snapshots 10\u{201d}"
        }
        _ => "add a step that causes it, or give a time with \u{201c}at\u{201d}",
    };
    format!("{subject} waits for an event that never happened; {advice}")
}
