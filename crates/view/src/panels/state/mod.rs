//! View model of the state panel, which compares the servers' key-value stores, indexes and
//! failure detection.

mod failure_detection;
mod indexes;

use std::collections::{BTreeMap, BTreeSet};

use raftworks_scenario::Run;
use raftworks_sim::{CommandKind, Host, Index, Role, ServerId};

use crate::selection::Selection;
use crate::{describe, t};

/// Maximum number of keys to show.
const MAX_KEYS: usize = 100;
/// How many entries at the end of a log are scanned for unapplied writes.
const MAX_PENDING_ENTRIES: u64 = 500;

/// The heading for one server in the state tables.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ServerHeading {
    /// The server's id.
    pub id: ServerId,
    /// Short label for the server's role. Empty for a follower.
    pub role: &'static str,
    /// Whether the server is up.
    pub up: bool,
}

/// A write that is in a server's log but has not been applied.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct UnappliedWrite {
    /// Description of the write.
    pub text: String,
    /// The entry's log index.
    pub index: u64,
    /// Whether the server knows that the entry is committed.
    pub committed: bool,
}

/// The value of one column on one server.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct StateCell {
    /// The formatted value, if the server has one.
    pub value: Option<String>,
    /// Whether the value differs from that on the running server with the highest `lastApplied`.
    /// Always false for a server that is down.
    pub differs: bool,
    /// The last unapplied write to this key.
    pub pending: Option<UnappliedWrite>,
}

/// One key, index or statistic across all servers.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StateColumn {
    /// The column's label.
    pub name: String,
    /// One cell per server.
    pub cells: Vec<StateCell>,
}

impl StateColumn {
    /// Builds a column whose values are not compared between servers.
    fn plain(name: &str, values: impl Iterator<Item = Option<String>>) -> StateColumn {
        let cells = values.map(|value| StateCell {
            value,
            ..StateCell::default()
        });
        StateColumn {
            name: name.to_owned(),
            cells: cells.collect(),
        }
    }
}

/// The contents of the state panel.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct StateView {
    /// The server headings.
    pub servers: Vec<ServerHeading>,
    /// One column per key in the key-value store.
    pub keys: Vec<StateColumn>,
    /// Number of further keys that are not shown.
    pub omitted_keys: usize,
    /// `commitIndex`, `lastApplied`, `matchIndex` and `nextIndex`.
    pub indexes: Vec<StateColumn>,
    /// A sentence that says which leader `matchIndex` and `nextIndex` come from.
    pub leader_note: String,
    /// Statistics on which servers suspected the leader of having failed.
    pub failure_detection: Vec<StateColumn>,
}

/// Returns the state of all servers at the playhead.
pub fn state(run: &Run, selection: Selection) -> StateView {
    let (world, hosts) = (run.world(), run.world().hosts());
    let reference = hosts
        .iter()
        .filter(|host| host.is_up())
        .max_by_key(|host| (host.node().last_applied(), std::cmp::Reverse(host.id())));
    let pending: Vec<BTreeMap<String, UnappliedWrite>> = hosts.iter().map(pending_writes).collect();
    let mut names: BTreeSet<&str> = BTreeSet::new();
    for (host, pending) in hosts.iter().zip(&pending) {
        names.extend(host.store().values().map(|(key, _)| key));
        names.extend(pending.keys().map(String::as_str));
    }
    let mut names: Vec<&str> = names.into_iter().collect();
    // Sort by length first, so that `x2` comes before `x10`.
    names.sort_by_key(|name| (name.len(), *name));
    let omitted_keys = names.len().saturating_sub(MAX_KEYS);
    let keys = names.iter().take(MAX_KEYS).map(|name| StateColumn {
        name: (*name).to_owned(),
        cells: hosts
            .iter()
            .zip(&pending)
            .map(|(host, pending)| cell(host, reference, name, pending.get(*name)))
            .collect(),
    });
    let (indexes, leader_note) = indexes::indexes(world, selection);
    StateView {
        servers: hosts.iter().map(server).collect(),
        keys: keys.collect(),
        omitted_keys,
        indexes,
        leader_note,
        failure_detection: failure_detection::columns(run),
    }
}

fn server(host: &Host) -> ServerHeading {
    ServerHeading {
        id: host.id(),
        role: match host.node().role() {
            _ if !host.is_up() => t!("panel-down"),
            Role::Follower => "",
            role => describe::role_name(role),
        },
        up: host.is_up(),
    }
}

fn cell(
    host: &Host,
    reference: Option<&Host>,
    key: &str,
    pending: Option<&UnappliedWrite>,
) -> StateCell {
    let value = host.store().get(key);
    StateCell {
        value: value.map(str::to_owned),
        differs: host.is_up() && reference.is_some_and(|other| other.store().get(key) != value),
        pending: pending.cloned(),
    }
}

/// Returns the last unapplied write to each key in the server's log.
fn pending_writes(host: &Host) -> BTreeMap<String, UnappliedWrite> {
    let node = host.node();
    let log = node.log();
    let last = log.last().index.0;
    let first = (node.last_applied().0 + 1).max(last.saturating_sub(MAX_PENDING_ENTRIES));
    let mut pending = BTreeMap::new();
    for index in first..=last {
        let entry = log.get(Index(index));
        let Some(command) = entry.and_then(raftworks_sim::Entry::command) else {
            continue;
        };
        let view = UnappliedWrite {
            text: pending_label(command.kind()),
            index,
            committed: index <= node.commit_index().0,
        };
        pending.insert(command.key().to_owned(), view);
    }
    pending
}

/// Returns the label of an unapplied command: the value that it writes, with a question mark for a
/// compare-and-set, or a note that it is a read.
fn pending_label(kind: &CommandKind) -> String {
    match kind {
        CommandKind::Set { value } => value.to_string(),
        CommandKind::CompareAndSet { value, .. } => format!("{value}?"),
        CommandKind::Get => t!("panel-pending-read").to_owned(),
    }
}

/// Returns the tooltip of an unapplied write at log index `index`.
pub fn pending_title(index: u64, committed: bool) -> String {
    if committed {
        t!("panel-pending-committed", index)
    } else {
        t!("panel-pending", index)
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;

    use super::*;
    use crate::run_of;

    #[test]
    fn write_is_pending_until_applied() {
        let mut run = run_of("servers 3\n", 600_000);
        let leader = run.world().leader().unwrap().0 as usize - 1;
        run.act(
            run.world().now(),
            parse_action("write colour = blue").unwrap(),
        );
        let mut uncommitted = false;
        for _ in 0..200 {
            let view = state(&run, Selection::Nothing);
            let Some(column) = view.keys.first() else {
                run.step_forward();
                continue;
            };
            assert_eq!((column.name.as_str(), column.cells.len()), ("colour", 3));
            for (cell, host) in column.cells.iter().zip(run.world().hosts()) {
                if let Some(pending) = &cell.pending {
                    assert!(pending.text.contains("blue") && cell.value.is_none());
                    assert!(host.node().last_applied().0 < pending.index);
                    uncommitted |= !pending.committed;
                }
            }
            // The followers differ until they have applied the write as well.
            if column.cells[leader].value.is_some() {
                assert!(column.cells.iter().any(|cell| cell.differs));
                break;
            }
            run.step_forward();
        }
        assert!(uncommitted);
        run.seek_time(raftworks_sim::Time(2_000_000));
        let view = state(&run, Selection::Nothing);
        let cells = &view.keys[0].cells;
        assert!(
            cells
                .iter()
                .all(|c| c.value.as_deref() == Some("blue") && !c.differs)
        );
        assert!(cells.iter().all(|cell| cell.pending.is_none()));
    }

    #[test]
    fn crashed_server_is_never_marked_as_differing() {
        let text = "servers 3\nclient pause 2ms keys 30\nat 700ms crash leader\n";
        let run = run_of(text, 900_000);
        let view = state(&run, Selection::Nothing);
        let down: Vec<_> = view.servers.iter().filter(|server| !server.up).collect();
        assert_eq!(down.len(), 1);
        let position = down[0].id.0 as usize - 1;
        assert!(
            view.keys
                .iter()
                .all(|column| !column.cells[position].differs)
        );
        assert!(view.keys.len() > 3, "{}", view.keys.len());
        let names: Vec<_> = view
            .keys
            .iter()
            .map(|column| (column.name.len(), &column.name))
            .collect();
        assert!(names.is_sorted());
    }
}
