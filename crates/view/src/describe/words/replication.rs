//! The labels for entries that are committed, withheld or overwritten.

use raftworks_scenario::Details;
use raftworks_sim::{Command, Entry, Index, Note, Position, Role, ServerId};

use super::entries::{Interest, cell_text, is_duplicate, main_entry, range_text};
use super::{Label, LabelKind, Step, fitting};
use crate::t;

/// Returns the label of a leader that has committed up to `index`, unless the entries are routine.
pub(super) fn commit(step: &Step<'_>, index: Index) -> Option<Label> {
    let node = step.host.node();
    let first = step.before.commit.next().min(index);
    // What an earlier leader has committed is no news, even if this one learns of it only now.
    let first_new = step.committed.next().clamp(first, index);
    let entry = main_entry(step.world, node.log(), first_new, index);
    if entry.is_some_and(|entry| Interest::of(step.world, entry).is_routine()) {
        return None;
    }

    if node.is_external() {
        let name = entry.and_then(|entry| write_name(step, entry));
        let what = name.unwrap_or_else(|| range_text(step.world, first, index));
        return Some(step.label(LabelKind::Commit, &t!("does-commit", what)));
    }

    // The configuration that the leader counted by has been replaced, which has a label of its own.
    if step
        .notes()
        .any(|note| matches!(note, Note::ConfigurationAppended { .. }))
    {
        return None;
    }

    // Copies of an entry from an earlier term are not the reason for a commit (§5.4.2).
    let counted = node.log().get(index);
    let entry = entry.filter(|entry| entry.term == node.term()).or(counted);
    let name = entry.and_then(|entry| write_name(step, entry));
    let is_noop = entry.is_some_and(|entry| Interest::of(step.world, entry) == Interest::Noop);

    let outlined = match entry {
        Some(entry) if name.is_some() || is_noop => entry.index,
        _ => index,
    };
    let holders = holders(step, outlined);

    let text = match (entry, name) {
        // Otherwise it would look as if the client had written twice.
        (Some(entry), Some(what)) if is_duplicate(node.log(), entry) => {
            t!("does-commit.duplicate", what)
        }
        (_, name) => commit_text(step, &holders, name, is_noop),
    };
    Some(Label {
        outlined: holders.iter().map(|&id| (id, outlined)).collect(),
        ..step.label(LabelKind::Commit, &text)
    })
}

/// Gives the reason for a commit. `name` is the text of the entry's cell, if that shows a command.
fn commit_text(
    step: &Step<'_>,
    holders: &[ServerId],
    name: Option<String>,
    is_noop: bool,
) -> String {
    let configuration = step.host.node().configuration();
    let has_majorities = configuration
        .members()
        .into_iter()
        .chain(configuration.outgoing())
        .all(|members| {
            let holding = members.voters().iter().filter(|id| holders.contains(id));
            holding.count() > members.voters().len() / 2
        });

    // A flexible quorum, a disabled rule or a forged acknowledgment lets a minority commit.
    if !has_majorities {
        return t!(
            "does-commit.copies",
            copies = holders.len(),
            voters = voters(step).len()
        );
    }

    match name {
        _ if configuration.is_joint() => t!("does-commit.joint").into(),
        _ if is_noop => t!("does-commit.noop").into(),
        Some(what) => t!("does-commit.named", what),
        None => t!("does-commit.majority").into(),
    }
}

/// Returns the label of a leader that may not commit `index` by counting replicas (§5.4.2).
pub(super) fn withheld(step: &Step<'_>, index: Index) -> Label {
    let text = if step.shows(Details::TERMS) {
        t!("does-withhold")
    } else {
        t!("does-withhold.plain")
    };
    Label {
        outlined: holders(step, index).iter().map(|&id| (id, index)).collect(),
        ..step.label(LabelKind::CommitWithheld, text)
    }
}

/// Returns the voters of the server's configuration, from both halves if it is joint.
pub(super) fn voters(step: &Step<'_>) -> Vec<ServerId> {
    let configuration = step.host.node().configuration();
    let mut voters = configuration.all();
    voters.retain(|&id| configuration.is_voter(id));
    voters
}

/// Returns the voters that the leader counts for its entry at `index`, and that really have it.
fn holders(step: &Step<'_>, index: Index) -> Vec<ServerId> {
    let leader = step.host.node();
    let term = leader.log().term_at(index).unwrap_or_default();
    let mut holders = voters(step);
    holders.retain(|&id| {
        let is_counted = leader
            .follower(id)
            .is_none_or(|follower| follower.match_index >= index);
        let log = step.world.host(id).map(|host| host.node().log());
        is_counted && log.is_some_and(|log| log.contains(Position { term, index }))
    });
    holders
}

pub(super) fn overwrite(step: &Step<'_>, first: Index, last: Index) -> Option<Label> {
    let log = step.host.node().log();
    let mut removed = Vec::new();
    for record in step.world.overwritten_entries() {
        if record.server == step.host.id() && (first..=last).contains(&record.entry.index) {
            removed.push(&record.entry);
        }
    }

    // Only the end of a long log is remembered, so `removed` may be incomplete.
    let total = last.0.saturating_sub(first.0) as usize + 1;
    let (first_removed, count) = if removed.len() == total {
        // With a rule disabled, a follower removes matching entries and appends them again.
        removed.retain(|&entry| log.get(entry.index) != Some(entry));
        removed.retain(|entry| Interest::of(step.world, entry) != Interest::Hidden);
        (removed.first()?.index, removed.len())
    } else {
        (first, total)
    };

    let mut names: Vec<_> = removed
        .iter()
        .filter_map(|entry| write_name(step, entry))
        .collect();
    // A retried write can be in the log twice, which reads better as a count.
    names.dedup();
    let what = match count {
        1 | 2 if names.len() == count => names.join(", "),
        1 => range_text(step.world, first_removed, first_removed),
        _ => t!("says-entries", count),
    };

    // The leader's entries may end before those that were removed.
    let is_replaced = log.get(first_removed).is_some();
    let mut text = if is_replaced {
        t!("does-overwrite", what)
    } else {
        t!("does-drop", what)
    };
    if step.before.role == Role::Leader && !step.host.is_leader() {
        text = fitting(t!("does-step-down.drop", what), &text);
    }
    Some(step.label(LabelKind::Overwrite, &text))
}

/// Maximum length of a write that a label names.
const MAX_NAMED_CHARS: usize = 7;

/// Returns the text of an entry's cell, if that is a whole command and leaves room in a label.
fn write_name(step: &Step<'_>, entry: &Entry<Command>) -> Option<String> {
    entry.command()?;
    Some(cell_text(step.world, entry))
        .filter(|name| (1..=MAX_NAMED_CHARS).contains(&name.chars().count()))
}
