//! States a violation with the servers and values that the user has seen. The checker cannot,
//! because it keeps only hashes and sequence numbers.

use raftworks_check::history::OperationStatus;
use raftworks_check::{OperationRecord, Violation, ViolationDetail};
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{ClientId, CommandResult, Effect, Index, Invocation, ServerId};

use super::steps::MAX_LOOK_BACK_EVENTS;
use super::text::to_sentence;
use crate::{describe, t};

/// Describes `violation`, whose event `run` has just executed. Quotes the checker if the run no
/// longer has the values.
pub(super) fn observation(run: &Run, violation: &Violation) -> String {
    let world = run.world();
    let text = match violation.detail {
        ViolationDetail::AppliedDifferently { server, index } => disagreement(run, server, index),
        ViolationDetail::StaleRead { client, .. }
        | ViolationDetail::NotLinearizable { client, .. } => impossible_read(world, client),
        ViolationDetail::AppliedTwice {
            client,
            sequence,
            index,
        } => {
            let request = world.history().get_by_sequence(client, sequence);
            let write = request.and_then(command_text);
            write.map(|write| t!("counterexample-applied-twice", write, index))
        }
        _ => None,
    };
    text.unwrap_or_else(|| to_sentence(&violation.detail))
}

/// Names the entry that `second` has applied at `index`, and an earlier one with its server.
fn disagreement(run: &Run, second: ServerId, index: Index) -> Option<String> {
    let later = entry_text(run.world(), second, index)?;

    // The earlier entry may have been overwritten since, so the run is replayed.
    let mut cursor = run.cursor_at(run.moment().saturating_sub(MAX_LOOK_BACK_EVENTS));
    while cursor.moment() < run.moment() {
        let world = cursor.step(run)?;
        for effect in &world.last_event()?.effects {
            if let Effect::Applied {
                server,
                first,
                last,
            } = *effect
                && (first..=last).contains(&index)
                && let Some(earlier) = entry_text(world, server, index)
                && earlier != later
            {
                return Some(t!("counterexample-applied", server, earlier, second, later));
            }
        }
    }
    None
}

/// Names an entry by its value and term. Two no-op entries differ only in the latter.
fn entry_text(world: &ScenarioWorld, server: ServerId, index: Index) -> Option<String> {
    let entry = world.host(server)?.node().log().get(index)?;
    let value = match entry.command() {
        Some(command) if describe::is_filler(entry, command) => t!("says-entry", index),
        _ => describe::payload(&entry.payload),
    };
    Some(t!("counterexample-entry", value, term = entry.term))
}

fn impossible_read(world: &ScenarioWorld, client: ClientId) -> Option<String> {
    let (request, _) = world.clients().get(client.0 as usize)?.last_completed()?;
    let history = world.history();
    let read = history.get_by_sequence(client, request.sequence())?;
    let OperationStatus::Completed {
        outcome: CommandResult::Value { value },
        index: applied,
        ..
    } = &read.status
    else {
        return None;
    };
    let seen = format!(
        "{} = {}",
        request.key(),
        describe::value_or_nothing(value.as_deref())
    );

    let previous = history.get_by_sequence(client, request.sequence().checked_sub(1)?)?;
    if previous.invocation.key() != request.key() || previous.ended()? > read.invoked {
        return None;
    }

    let write = command_text(previous)?;
    let client = describe::client_name(client.0);
    match previous.status {
        OperationStatus::Completed {
            outcome: CommandResult::Done,
            index,
            ..
        } if index > *applied && write != seen => {
            Some(t!("counterexample-read-misses", client, write, seen))
        }
        OperationStatus::Failed { .. } if write == seen => {
            Some(t!("counterexample-read-finds", client, write))
        }
        _ => None,
    }
}

fn command_text(record: &OperationRecord) -> Option<String> {
    match &record.invocation {
        Invocation::Command(command) => Some(describe::command(command)),
        Invocation::Read { .. } => None,
    }
}
