//! Reconstructs states that a node has passed through within one step.
//!
//! A node reports only its state after a step. A leader that is a quorum by itself can do so much
//! in one step that this hides what the checker must see. For example, it can append, commit, apply
//! and compact an entry, which then appears in no report. The functions here build the missing
//! report, which the driver handles before the real one. They return `None` if none is needed or it
//! cannot be built.

use crate::external::{EntryInfo, EntryKind, LogChange, NodeRole, Output, StepResult};
use crate::host::ExternalNode;

/// Returns the report of a node that has elected itself in `start`, as of just before it won. The
/// entries of its own term were not recovered from the disk, so they are not durable yet.
pub(super) fn before_election(start: &StepResult) -> Option<StepResult> {
    let mut status = start.status.clone()?;
    let is_write = |output: &Output| matches!(output, Output::Write(_) | Output::Save(_));
    if status.role != NodeRole::Leader || !start.outputs.iter().any(is_write) {
        return None;
    }

    let mut log = start.log.clone()?;
    let is_new = |entry: &EntryInfo| entry.term == status.term;
    let recovered = log.entries.iter().position(is_new)?;
    log.entries.truncate(recovered);

    status.role = NodeRole::Follower;
    status.last_index = log.first.checked_add(recovered as u64)?.checked_sub(1)?;
    status.commit_index = status.commit_index.min(status.last_index);
    Some(StepResult {
        outputs: Vec::new(),
        status: Some(status),
        log: Some(log),
    })
}

/// Returns the report of a leader that has appended, applied and compacted entries in `step`, as of
/// just before its snapshot. No report shows those entries, so they are learned from the outputs.
pub(super) fn before_compaction(node: &ExternalNode, step: &StepResult) -> Option<StepResult> {
    let after = step.status.as_ref()?;
    let first = node.log.last().index.next().0;
    let hides_own_entries = after.role == NodeRole::Leader
        && after.snapshot_term == after.term
        && after.snapshot_index >= first;
    if !hides_own_entries || !node.capabilities.reports_log {
        return None;
    }

    let mut entries = Vec::new();
    for index in first..=after.snapshot_index {
        let apply = step
            .outputs
            .iter()
            .find(|output| matches!(output, Output::Apply { index: at, .. } if *at == index));
        let kind = match apply {
            Some(Output::Apply {
                command: Some(command),
                ..
            }) => EntryKind::Command(*command),
            // The step has changed the membership, which is attributed to its first new entry.
            _ if index == first && after.membership != node.status.membership => {
                EntryKind::Membership(after.membership.clone().map(Box::new))
            }
            // The entry was applied without a command.
            Some(_) => EntryKind::Noop,
            // A new leader need not apply its no-op entry.
            None if index == first && node.status.role != NodeRole::Leader => EntryKind::Noop,
            // Nothing shows that this entry ever existed, so the checker will reject the snapshot.
            None => return None,
        };
        let term = after.term;
        entries.push(EntryInfo { term, kind });
    }
    if let Some(log) = &step.log {
        entries.extend_from_slice(&log.entries);
    }

    let mut status = after.clone();
    status.commit_index = after.commit_index.max(after.snapshot_index);
    status.snapshot_index = node.status.snapshot_index;
    status.snapshot_term = node.status.snapshot_term;
    Some(StepResult {
        outputs: Vec::new(),
        status: Some(status),
        log: Some(LogChange { first, entries }),
    })
}
