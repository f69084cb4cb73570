//! View model of the log table, which has one row per server and a scrollable window of columns,
//! one per log index.

use raftworks_sim::{Host, Index, Payload, Role, ServerId, World};

use crate::markup::term_colours::term_class;
use crate::{describe, t};

/// One index of one server's log.
#[derive(Clone, PartialEq, Eq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is drawn on its own")]
pub struct LogCell {
    /// The log index.
    pub index: u64,
    /// The entry at this index, if the log has one.
    pub entry: Option<EntryView>,
    /// Whether the entry has been compacted into a snapshot.
    pub in_snapshot: bool,
    /// Whether this is the leader's `matchIndex` for the server.
    pub is_match: bool,
    /// Whether this is the leader's `nextIndex` for the server.
    pub is_next: bool,
    /// Whether this is the server's `commitIndex`.
    pub is_commit: bool,
    /// Whether this is the server's `lastApplied`.
    pub is_applied: bool,
}

/// A log entry as shown in the table.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EntryView {
    /// The entry's term.
    pub term: u64,
    /// CSS class for the color of that term.
    pub term_class: String,
    /// Whether this server knows that the entry is committed.
    pub committed: bool,
    /// Whether this server has applied the entry.
    pub applied: bool,
    /// Whether this server has persisted the entry.
    pub durable: bool,
    /// CSS class for the payload: `noop`, `configuration`, `omitted`, or empty for a command.
    pub kind: &'static str,
    /// Description of the entry, used as a tooltip.
    pub title: String,
}

/// One server's row in the log table.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogRow {
    /// The server's id.
    pub id: ServerId,
    /// Short label for the server's role. Empty for a follower.
    pub role: &'static str,
    /// Whether the server is up.
    pub up: bool,
    /// Tooltip with the server's commit, applied and last indexes, and the leader's `matchIndex`
    /// and `nextIndex` for it.
    pub title: String,
    /// The cells in the column window. Empty if the row is not visible.
    pub cells: Vec<LogCell>,
}

/// The visible part of the log table.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogsView {
    /// One row per server.
    pub rows: Vec<LogRow>,
    /// The log index of the first column.
    pub first: u64,
    /// The highest log index on any server.
    pub longest: u64,
    /// Number of columns in the window.
    pub columns: u64,
}

/// Returns the number of columns needed for the longest log and the next entry.
pub fn columns_needed(world: &World) -> u64 {
    longest(world) + 1
}

fn longest(world: &World) -> u64 {
    let hosts = world.hosts().iter();
    let lengths = hosts.map(|host| host.node().log().last().index.0);
    lengths.max().unwrap_or(0)
}

/// Returns the table with `columns` columns starting at index `first`, or at the end of the logs if
/// `first` is `None`. Only the rows in `visible_rows` get cells.
pub fn logs(
    world: &World,
    first: Option<u64>,
    columns: u64,
    visible_rows: &std::ops::Range<usize>,
) -> LogsView {
    let longest = longest(world);
    // Leave one empty column at the end for the next entry.
    let latest = (longest + 2).saturating_sub(columns).max(1);
    let first = first.unwrap_or(latest).clamp(1, latest);
    LogsView {
        rows: rows(world, first, columns, visible_rows),
        first,
        longest,
        columns,
    }
}

/// Returns the rows for a window starting at index `first`, without clamping it to the end of the
/// logs.
pub fn rows(
    world: &World,
    first: u64,
    columns: u64,
    visible_rows: &std::ops::Range<usize>,
) -> Vec<LogRow> {
    let leader = world.leader().and_then(|id| world.host(id));
    let hosts = world.hosts().iter().enumerate();
    let rows = hosts.map(|(position, host)| {
        let columns = if visible_rows.contains(&position) {
            columns
        } else {
            0
        };
        row(host, leader, first, columns)
    });
    rows.collect()
}

fn row(host: &Host, leader: Option<&Host>, first: u64, columns: u64) -> LogRow {
    let node = host.node();
    let progress = leader.and_then(|leader| leader.node().follower(host.id()));
    let cells = (first..first + columns).map(|index| LogCell {
        index,
        entry: entry(host, Index(index)),
        in_snapshot: index <= node.log().base().index.0,
        is_match: progress.is_some_and(|p| p.match_index.0 == index),
        is_next: progress.is_some_and(|p| p.next_index.0 == index),
        is_commit: node.commit_index().0 == index,
        is_applied: node.last_applied().0 == index,
    });
    let indexes = [
        node.commit_index(),
        node.last_applied(),
        node.log().last().index,
    ];
    let leader_view = progress.map(|p| [p.match_index.0, p.next_index.0]);
    LogRow {
        id: host.id(),
        role: role_label(host),
        up: host.is_up(),
        title: row_title(indexes.map(|index| index.0), leader_view),
        cells: cells.collect(),
    }
}

/// Returns a short label for a server's role, or for being down. Followers get an empty label.
pub(crate) fn role_label(host: &Host) -> &'static str {
    match (host.is_up(), host.node().role()) {
        (false, _) => t!("cluster-down"),
        (true, Role::Follower) => "",
        (true, Role::Candidate) => t!("cluster-short-candidate"),
        (true, Role::PreCandidate) => t!("cluster-short-pre-candidate"),
        (true, role) => describe::role_name(role),
    }
}

fn entry(host: &Host, index: Index) -> Option<EntryView> {
    let node = host.node();
    let entry = node.log().get(index)?;
    let committed = index <= host.committed();
    let durable = index <= node.stable_index();
    let payload = describe::payload(&entry.payload);
    let kind = match entry.payload {
        Payload::Command(_) => "",
        Payload::Noop => "noop",
        Payload::Configuration(_) => "configuration",
        Payload::Omitted => "omitted",
    };
    let state = match (committed, durable) {
        (true, _) => t!("cluster-committed"),
        (false, true) => t!("cluster-uncommitted"),
        (false, false) => t!("cluster-unsynced"),
    };
    Some(EntryView {
        term: entry.term.0,
        term_class: term_class(entry.term),
        committed,
        applied: index <= node.last_applied(),
        durable,
        kind,
        title: t!("cluster-entry", index, term = entry.term, payload, state),
    })
}

/// Returns a row's tooltip: the server's commit, applied and last indexes, followed by the leader's
/// `matchIndex` and `nextIndex` for it, if known.
fn row_title([commit, applied, last]: [u64; 3], leader_view: Option<[u64; 2]>) -> String {
    let text = t!("log-progress", commit, applied, last);
    match leader_view {
        Some([matched, next]) => t!(
            "log-at-the-leader",
            progress = text,
            match_index = matched,
            next_index = next
        ),
        None => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    #[test]
    fn cells_mark_committed_durable_and_next_entries() {
        let run = run_of("servers 3\nclient pause 50ms\nuntil 2s\n", 1_500_000);
        let view = logs(run.world(), None, 14, &(0..9));
        assert_eq!(view.rows.len(), 3);
        let leader = run.world().leader().unwrap();
        let row = &view.rows[leader.0 as usize - 1];
        assert_eq!(row.role, "leader");
        assert!(row.cells.iter().all(|cell| !cell.is_match && !cell.is_next));
        let mut entries = row.cells.iter().filter_map(|cell| cell.entry.as_ref());
        assert!(entries.any(|entry| entry.committed && entry.applied && entry.durable));
        for row in view.rows.iter().filter(|row| row.id != leader) {
            assert_eq!(row.cells.iter().filter(|cell| cell.is_next).count(), 1);
        }
        for (row, host) in view.rows.iter().zip(run.world().hosts()) {
            let commit = host.node().commit_index().0;
            let drawn = row.cells.iter().filter(|cell| cell.is_commit);
            assert!(drawn.map(|cell| cell.index).eq([commit]), "{}", row.title);
            assert_eq!(row.cells.iter().filter(|cell| cell.is_applied).count(), 1);
            assert!(row.title.contains(&commit.to_string()));
        }
        let first = logs(run.world(), Some(1), 3, &(0..9)).rows[0].cells[0].clone();
        assert_eq!(first.index, 1);
        let first = first.entry.unwrap();
        assert!(first.kind == "noop" && first.title.contains("no-op"));
    }

    #[test]
    fn only_visible_rows_have_cells() {
        let run = run_of("servers 25\nclient pause 20ms\n", 1_500_000);
        let view = logs(run.world(), None, 14, &(5..15));
        let with_cells = view.rows.iter().filter(|row| !row.cells.is_empty());
        assert!(with_cells.map(|row| row.id.0).eq(6..=15));
        assert_eq!(view.rows.len(), 25);
    }

    #[test]
    fn window_follows_the_end_of_the_log_and_is_clamped() {
        let run = run_of("servers 3\nclient pause 5ms\n", 5_000_000);
        let view = logs(run.world(), None, 10, &(0..9));
        assert!(view.longest > 50);
        assert_eq!(view.first + view.columns, view.longest + 2);
        assert_eq!(
            logs(run.world(), Some(9_999), 10, &(0..9)).first,
            view.first
        );
        assert_eq!(logs(run.world(), Some(0), 10, &(0..9)).first, 1);
    }
}
