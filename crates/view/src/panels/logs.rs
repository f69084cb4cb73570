//! View model of the log table, which has one row per server and a scrollable window of columns,
//! one per log index.

use std::ops::Range;

use raftworks_core::Entry;
use raftworks_scenario::{Details, ScenarioWorld};
use raftworks_sim::{Command, CommandKind, Host, Index, Payload, Role, ServerId, Term};

use crate::markup::shorten;
use crate::markup::svg::text_width;
use crate::mentions::Mentions;
use crate::selection::Selection;
use crate::{describe, t};

/// Names of the numbers in each row, as in the paper. Each is split in two, to fit a narrow column.
pub const NUMBER_HEADINGS: [[&str; 2]; 3] =
    [["commit", "Index"], ["match", "Index"], ["next", "Index"]];

/// Maximum length of a command in a cell, in characters.
const MAX_COMMAND_CHARS: usize = 5;

/// One index of one server's log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogCell {
    /// The log index.
    pub index: u64,
    /// The entry at this index, if the log has one.
    pub entry: Option<EntryView>,
    /// Description of the entry, used as a tooltip. Only the table has it.
    pub title: String,
}

/// The kinds of entry that look different.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EntryKind {
    /// A client's command.
    Command,
    /// The entry that a new leader appends.
    Noop,
    /// A membership change.
    Configuration,
}

/// A log entry as shown in the table and in the cluster view.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EntryView {
    /// The entry's term.
    pub term: Term,
    /// The kind of payload.
    pub kind: EntryKind,
    /// The payload in a few characters, such as `x=8`.
    pub command: String,
    /// Whether this server knows that the entry is committed.
    pub committed: bool,
    /// Whether this server has persisted the entry.
    pub durable: bool,
}

/// The columns of a log whose entries have been replaced by a snapshot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SnapshotBlock {
    /// Number of columns, starting at the first.
    pub columns: u64,
    /// Index of the last entry that the snapshot covers.
    pub last: u64,
}

impl SnapshotBlock {
    /// Returns the longest label that fits in `width` at the font size `size`.
    pub fn label(self, width: f64, size: f64) -> String {
        let index = self.last;
        let labels = [
            t!("log-snapshot-to", index),
            t!("log-snapshot-short", index),
            format!("≤{index}"),
        ];
        let fitting = labels
            .into_iter()
            .find(|label| 0.9 * text_width(label, size) + 3.5 <= width);
        fitting.unwrap_or_else(|| "S".to_owned())
    }
}

/// A range of indexes of one server's log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogWindow {
    /// The snapshot, if the range starts with compacted entries.
    pub snapshot: Option<SnapshotBlock>,
    /// The remaining indexes.
    pub cells: Vec<LogCell>,
}

impl LogWindow {
    /// Returns `columns` indexes of the log of `host`, starting at `first`.
    pub fn new(host: &Host, first: u64, columns: u64) -> LogWindow {
        let node = host.node();
        let base = node.log().base().index.0;
        let compacted = (base + 1).saturating_sub(first).min(columns);
        // A server may keep some of the entries that its snapshot covers.
        let last = node
            .snapshot()
            .map_or(base, |snapshot| snapshot.last.index.0);
        let cell = |index| LogCell {
            index,
            entry: entry(host, Index(index)),
            title: String::new(),
        };
        LogWindow {
            snapshot: (compacted > 0).then_some(SnapshotBlock {
                columns: compacted,
                last,
            }),
            cells: (first + compacted..first + columns).map(cell).collect(),
        }
    }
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
    /// Tooltip with the server's commit, applied and last indexes.
    pub title: String,
    /// The values for [`NUMBER_HEADINGS`]. A server that is down has no `commitIndex`, and only the
    /// followers of a leader have the other two.
    pub numbers: [Option<u64>; 3],
    /// The visible indexes. Empty if the row is not visible.
    pub log: LogWindow,
    /// The entries that the server has overwritten since the last action, each with its index.
    pub overwritten: Vec<(u64, EntryView)>,
    /// Whether the next row's server is on another side of a partition.
    pub ends_side: bool,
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
    /// Sentence that says which leader `matchIndex` and `nextIndex` come from.
    pub note: String,
    /// The indexes that the text on screen names.
    pub named: Vec<u64>,
    /// Whether the cells show their commands. Only a challenge can do without them.
    pub shows_commands: bool,
}

/// Returns the number of columns needed for the longest log and the next entry.
pub fn columns_needed(world: &ScenarioWorld) -> u64 {
    longest(world) + 1
}

fn longest(world: &ScenarioWorld) -> u64 {
    let hosts = world.hosts().iter();
    let lengths = hosts.map(|host| host.node().log().last().index.0);
    lengths.max().unwrap_or(0)
}

/// Returns the table with `columns` columns starting at index `first`, or at the end of the logs if
/// `first` is `None`. Only the rows in `visible_rows` get cells.
pub fn logs(
    world: &ScenarioWorld,
    selection: Selection,
    first: Option<u64>,
    columns: u64,
    visible_rows: &Range<usize>,
) -> LogsView {
    let longest = longest(world);
    // Leave one empty column at the end for the next entry.
    let latest = (longest + 2).saturating_sub(columns).max(1);
    let first = first.unwrap_or(latest).clamp(1, latest);
    let leader = shown_leader(world, selection);
    let sides = world.sides();
    let rows = world.hosts().iter().enumerate().map(|(position, host)| {
        let is_visible = visible_rows.contains(&position);
        let (id, next) = (host.id(), ServerId(host.id().0 + 1));
        let is_together = |side: &Vec<ServerId>| side.contains(&id) && side.contains(&next);
        LogRow {
            overwritten: overwritten(world, id),
            ends_side: world.host(next).is_some() && !sides.iter().any(is_together),
            ..row(host, leader, first, if is_visible { columns } else { 0 })
        }
    });
    LogsView {
        rows: rows.collect(),
        first,
        longest,
        columns,
        note: note(world, leader),
        named: Mentions::of(world).indexes,
        shows_commands: !world.scenario().is_challenge()
            || world.details().contains(Details::COMMANDS),
    }
}

/// Returns the leader whose `matchIndex` and `nextIndex` are shown: the selected one, or else the
/// one with the highest term.
fn shown_leader(world: &ScenarioWorld, selection: Selection) -> Option<&Host> {
    let selected = match selection {
        Selection::Server(id) => world.host(id).filter(|host| host.is_leader()),
        _ => None,
    };
    selected.or_else(|| world.host(world.leader()?))
}

fn note(world: &ScenarioWorld, leader: Option<&Host>) -> String {
    match world.capabilities() {
        Some(capabilities) if !capabilities.reports_log => return t!("external-no-log").to_owned(),
        Some(capabilities) if !capabilities.reports_progress => {
            return t!("external-no-progress").to_owned();
        }
        _ => {}
    }
    let Some(leader) = leader else {
        return t!("log-no-leader").to_owned();
    };
    let (server, term) = (leader.id(), leader.node().term());
    let mut others = world.hosts().iter().filter(|host| host.id() != server);
    match others.find(|host| host.is_leader()) {
        Some(other) => t!(
            "log-one-of-several-leaders",
            server,
            term,
            other = other.id()
        ),
        None => t!("log-one-leader", server),
    }
}

/// Returns the row of `host`, with `columns` indexes starting at `first`.
fn row(host: &Host, leader: Option<&Host>, first: u64, columns: u64) -> LogRow {
    let node = host.node();
    let progress = leader.and_then(|leader| leader.node().follower(host.id()));
    let mut log = LogWindow::new(host, first, columns);
    for cell in &mut log.cells {
        cell.title = entry_title(host, cell).unwrap_or_default();
    }
    let (commit, applied, last) = (
        node.commit_index(),
        node.last_applied(),
        node.log().last().index,
    );
    LogRow {
        id: host.id(),
        role: role_label(host),
        up: host.is_up(),
        title: if node.reports_log() {
            t!("log-progress", commit, applied, last)
        } else {
            String::new()
        },
        numbers: [
            (host.is_up() && node.reports_status()).then_some(commit.0),
            progress.map(|progress| progress.match_index.0),
            leader.and_then(|leader| Some(leader.node().next_index(host.id())?.0)),
        ],
        log,
        overwritten: Vec::new(),
        ends_side: false,
    }
}

/// Formats one of a row's [`numbers`](LogRow::numbers).
pub fn number_label(number: Option<u64>) -> String {
    number.map_or_else(|| "–".to_owned(), |number| number.to_string())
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
    Some(EntryView {
        committed: index <= host.committed(),
        durable: index <= host.node().stable_index(),
        ..uncommitted_entry(host.node().log().get(index)?)
    })
}

fn uncommitted_entry(entry: &Entry<Command>) -> EntryView {
    EntryView {
        term: entry.term,
        kind: match entry.payload {
            Payload::Command(_) => EntryKind::Command,
            Payload::Noop => EntryKind::Noop,
            Payload::Configuration(_) => EntryKind::Configuration,
        },
        command: payload_label(&entry.payload),
        committed: false,
        durable: true,
    }
}

/// Returns the entries that `server` has overwritten since the last action, each with its index.
pub(crate) fn overwritten(world: &ScenarioWorld, server: ServerId) -> Vec<(u64, EntryView)> {
    let all = world.overwritten_entries().iter();
    let own = all.filter(|overwritten| overwritten.server == server);
    own.map(|overwritten| {
        (
            overwritten.entry.index.0,
            uncommitted_entry(&overwritten.entry),
        )
    })
    .collect()
}

/// Abbreviates a payload to fit in a cell: `x=8` for a write, and `x?` for a read.
pub(crate) fn payload_label(payload: &Payload<Command>) -> String {
    let label = match payload {
        Payload::Noop => "no-op".to_owned(),
        Payload::Configuration(_) => "±".to_owned(),
        Payload::Command(command) => match command.kind() {
            CommandKind::Set { value } => [command.key(), "=", value].concat(),
            CommandKind::CompareAndSet { value, .. } => [command.key(), "?=", value].concat(),
            CommandKind::Get => [command.key(), "?"].concat(),
        },
    };
    if label.chars().count() <= MAX_COMMAND_CHARS {
        return label;
    }
    // The ellipsis is as wide as two characters.
    shorten(&label, MAX_COMMAND_CHARS - 1)
}

fn entry_title(host: &Host, cell: &LogCell) -> Option<String> {
    let (index, view) = (cell.index, cell.entry.as_ref()?);
    let payload = describe::payload(&host.node().log().get(Index(index))?.payload);
    let state = match (view.committed, view.durable) {
        (true, _) => t!("cluster-committed"),
        (false, true) => t!("cluster-uncommitted"),
        (false, false) => t!("cluster-unsynced"),
    };
    Some(t!("cluster-entry", index, term = view.term, payload, state))
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::Run;

    use super::*;
    use crate::run_of;

    /// Server 1 leads, and commits a no-op entry and two writes.
    const WRITES: &str = "servers 3\nat 1ms timeout 1\nat 100ms write x=8 to 1\n\
                          at 200ms write answer=42 to 1\n";

    fn table(run: &Run, first: Option<u64>, columns: u64) -> LogsView {
        logs(run.world(), Selection::Nothing, first, columns, &(0..9))
    }

    fn numbers(view: &LogsView) -> Vec<String> {
        let row = |row: &LogRow| row.numbers.map(number_label).join(" ");
        view.rows.iter().map(row).collect()
    }

    #[test]
    fn cells_show_their_commands() {
        let view = table(&run_of(WRITES, 400_000), None, 5);
        let cells = &view.rows[0].log.cells;
        let entries = cells.iter().filter_map(|cell| cell.entry.as_ref());
        assert!(
            entries
                .clone()
                .all(|entry| entry.committed && entry.durable)
        );
        assert!(
            entries
                .map(|entry| &*entry.command)
                .eq(["no-op", "x=8", "ans…"])
        );
        assert!(cells[2].title.contains("answer = 42"));
    }

    #[test]
    fn rows_show_commit_match_and_next_index() {
        let view = table(&run_of(WRITES, 400_000), None, 5);
        assert_eq!(numbers(&view), ["3 – –", "3 3 4", "3 3 4"]);
        assert!(view.note.contains("leader, S1"), "{}", view.note);
    }

    #[test]
    fn without_a_leader_there_is_no_match_or_next_index() {
        let run = run_of(&format!("{WRITES}at 400ms crash 1\n"), 410_000);
        let view = table(&run, None, 5);
        assert_eq!(numbers(&view), ["– – –", "3 – –", "3 – –"]);
        assert!(view.note.contains("no leader"), "{}", view.note);
    }

    #[test]
    fn of_two_leaders_the_selected_or_the_newer_one_is_shown() {
        let text = format!("{WRITES}at 400ms partition 1 | rest\nat 410ms campaign 2\n");
        let run = run_of(&text, 540_000);
        let newer = table(&run, None, 5);
        assert_eq!(numbers(&newer), ["3 0 4", "4 – –", "4 4 5"]);
        assert!(newer.note.contains("S2 (term 2)") && newer.note.contains("Select S1"));
        let older = logs(
            run.world(),
            Selection::Server(ServerId(1)),
            None,
            5,
            &(0..9),
        );
        assert_eq!(numbers(&older), ["3 – –", "4 3 4", "4 3 4"]);
        assert!(older.note.contains("S1 (term 1)") && older.note.contains("Select S2"));
    }

    #[test]
    fn snapshot_is_one_block_that_ends_at_its_last_entry() {
        let run = run_of(&format!("{WRITES}at 400ms snapshot 1\n"), 500_000);
        let window = |first, columns| LogWindow::new(&run.world().hosts()[0], first, columns);
        let block = |columns| Some(SnapshotBlock { columns, last: 3 });
        let windows = [window(1, 5), window(3, 5), window(1, 2), window(4, 5)];
        let shapes = windows.map(|window| (window.snapshot, window.cells.len()));
        assert_eq!(
            shapes,
            [(block(3), 2), (block(1), 4), (block(2), 0), (None, 5)]
        );
        let labels = [90.0, 50.0, 20.0, 10.0].map(|width| block(3).unwrap().label(width, 11.0));
        assert_eq!(labels, ["snapshot to 3", "snap 3", "≤3", "S"]);
    }

    #[test]
    fn only_visible_rows_have_cells() {
        let run = run_of("servers 25\nclient pause 20ms\n", 1_500_000);
        let view = logs(run.world(), Selection::Nothing, None, 14, &(5..15));
        let with_cells = view.rows.iter().filter(|row| !row.log.cells.is_empty());
        assert!(with_cells.map(|row| row.id.0).eq(6..=15));
        assert_eq!(view.rows.len(), 25);
    }

    #[test]
    fn window_follows_the_end_of_the_log_and_is_clamped() {
        let run = run_of("servers 3\nclient pause 5ms\n", 5_000_000);
        let view = table(&run, None, 10);
        assert!(view.longest > 50);
        assert_eq!(view.first + view.columns, view.longest + 2);
        assert_eq!(table(&run, Some(9_999), 10).first, view.first);
        assert_eq!(table(&run, Some(0), 10).first, 1);
    }
}
