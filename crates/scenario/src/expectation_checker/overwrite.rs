//! Finds the load client that has overwritten the value of an unmet expectation.

use raftworks_check::OperationRecord;
use raftworks_core::Index;
use raftworks_sim::{ClientId, CommandKind, CommandResult, Invocation};

use crate::ScenarioWorld;

/// Returns the load client whose write replaced `key=value`, if an action's write had stored that.
pub(super) fn overwriter(world: &ScenarioWorld, key: &str, value: &str) -> Option<ClientId> {
    let is_load = |client: ClientId| {
        let client = world.clients().get(client.0 as usize);
        client.is_some_and(raftworks_sim::Client::is_generated)
    };
    let writes = || {
        let records = world.history().remembered();
        records.filter_map(|record| stored_write(record, key))
    };

    let own = writes().filter(|&(_, client, stored)| stored == value && !is_load(client));
    let index = own.map(|(index, ..)| index).max()?;
    let (_, client, _) = writes()
        .filter(|&(later, ..)| later > index)
        .min_by_key(|&(later, ..)| later)?;
    is_load(client).then_some(client)
}

/// Returns the index, the client and the value of `record`, if it has changed `key`.
fn stored_write<'a>(record: &'a OperationRecord, key: &str) -> Option<(Index, ClientId, &'a str)> {
    let effect = record.effect.as_ref()?;
    let Invocation::Command(command) = &record.invocation else {
        return None;
    };
    let (CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. }) = command.kind()
    else {
        return None;
    };
    let is_stored = command.key() == key && effect.outcome == CommandResult::Done;
    is_stored.then_some((effect.index, record.client, value))
}
