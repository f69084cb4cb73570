//! The rules on the entries that a call adds to the log.

use raftworks_sim::Role;

use crate::api::{AppendEntries, Call, Reply, State};
use crate::check::Mistake;

/// Checks that only a leader creates entries, and only with its own term (§5.3).
pub(super) fn check_created_entries(call: &Call, after: &State) -> Result<(), Mistake> {
    let is_own = |index| after.role == Role::Leader && after.log.term_at(index) == Some(after.term);
    if let Some(index) = new_indexes(call, after).find(|&index| !is_own(index)) {
        return Err(Mistake::EntryCreatedWrongly(index));
    }
    Ok(())
}

/// Checks the log against the request that changed it (§5.3). The safety checks do not see the
/// entries of a request.
pub(super) fn check_appended_entries(
    call: &Call,
    after: &State,
    request: &AppendEntries,
    reply: &Reply,
) -> Result<(), Mistake> {
    let has_previous =
        call.before.log.term_at(request.prev_log_index) == Some(request.prev_log_term);
    if !has_previous && (reply.is_positive || new_indexes(call, after).next().is_some()) {
        return Err(Mistake::MismatchAccepted);
    }

    let sent = |index: u64| {
        let offset = index.checked_sub(request.prev_log_index + 1)?;
        request.entries.get(offset as usize).copied()
    };
    if let Some(index) = new_indexes(call, after).find(|&index| after.log.get(index) != sent(index))
    {
        return Err(Mistake::MisplacedEntry(index));
    }

    if reply.is_positive
        && let Some((index, _)) = request
            .indexed_entries()
            .find(|&(index, entry)| after.log.get(index) != Some(entry))
    {
        return Err(Mistake::EntryNotStored(index));
    }
    Ok(())
}

/// Returns the indexes whose entries the call has added or replaced.
fn new_indexes<'a>(call: &'a Call, after: &'a State) -> impl Iterator<Item = u64> {
    let last = after.log.last_index();
    // For equal logs, the range is empty.
    let first = after
        .log
        .first_difference(&call.before.log)
        .unwrap_or(last + 1);
    (first..=last).filter(|&index| after.log.get(index) != call.before.log.get(index))
}
