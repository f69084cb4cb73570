//! View model of the state panel, which compares the servers' key-value stores, client sessions,
//! replication progress and failure detection.

mod replication_and_failure_detection;

use std::collections::{BTreeMap, BTreeSet};

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{ClientId, CommandKind, Host, Index, ServerId};

use crate::panels::logs::role_label;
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

/// The value of one row on one server.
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

/// One key, client or statistic across all servers.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StateRow {
    /// The row's label.
    pub name: String,
    /// One cell per server.
    pub cells: Vec<StateCell>,
}

/// The contents of the state panel.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct StateView {
    /// The server headings.
    pub servers: Vec<ServerHeading>,
    /// One row per key in the key-value store.
    pub keys: Vec<StateRow>,
    /// Number of further keys that are not shown.
    pub omitted_keys: usize,
    /// One row per client session, with its last applied command and the result.
    pub sessions: Vec<StateRow>,
    /// The leader's replication progress for each follower.
    pub followers: Vec<StateRow>,
    /// Statistics on which servers suspected the leader of having failed.
    pub failure_detection: Vec<StateRow>,
}

/// Returns the state of all servers at the playhead.
pub fn state(run: &Run) -> StateView {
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
    let keys = names.iter().take(MAX_KEYS).map(|name| StateRow {
        name: (*name).to_owned(),
        cells: row(
            hosts,
            reference,
            |host| host.store().get(name).map(str::to_owned),
            |position| pending[position].get(*name).cloned(),
        ),
    });
    StateView {
        servers: hosts.iter().map(server).collect(),
        keys: keys.collect(),
        omitted_keys,
        sessions: sessions(world, reference),
        followers: replication_and_failure_detection::replication_rows(world),
        failure_detection: replication_and_failure_detection::failure_detection_rows(run),
    }
}

fn server(host: &Host) -> ServerHeading {
    ServerHeading {
        id: host.id(),
        role: role_label(host),
        up: host.is_up(),
    }
}

fn row(
    hosts: &[Host],
    reference: Option<&Host>,
    value: impl Fn(&Host) -> Option<String>,
    pending: impl Fn(usize) -> Option<UnappliedWrite>,
) -> Vec<StateCell> {
    let expected = reference.map(&value);
    let cells = hosts.iter().enumerate().map(|(position, host)| {
        let value = value(host);
        StateCell {
            differs: host.is_up() && expected.as_ref().is_some_and(|expected| *expected != value),
            value,
            pending: pending(position),
        }
    });
    cells.collect()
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

fn sessions(world: &ScenarioWorld, reference: Option<&Host>) -> Vec<StateRow> {
    let hosts = world.hosts();
    let clients = hosts.iter().flat_map(|host| host.store().sessions());
    let clients: BTreeSet<ClientId> = clients.map(|(client, _)| client).collect();
    let session_text = |host: &Host, client: ClientId| {
        let mut sessions = host.store().sessions();
        let (_, last) = sessions.find(|(id, _)| *id == client)?;
        let result = host.store().cached_results(client).last();
        let result = result.map(|(_, outcome)| describe::outcome(outcome));
        Some(session_label(last, result.as_deref()))
    };
    let rows = clients.into_iter().map(|client| StateRow {
        name: describe::client_name(client.0),
        cells: row(
            hosts,
            reference,
            |host| session_text(host, client),
            |_| None,
        ),
    });
    rows.collect()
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

/// Formats a client session as its last sequence number and the cached result, if any.
fn session_label(last: u64, result: Option<&str>) -> String {
    match result {
        Some(result) => format!("{last}: {result}"),
        None => last.to_string(),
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
            let view = state(&run);
            let Some(row) = view.keys.first() else {
                run.step_forward();
                continue;
            };
            assert_eq!((row.name.as_str(), row.cells.len()), ("colour", 3));
            for (cell, host) in row.cells.iter().zip(run.world().hosts()) {
                if let Some(pending) = &cell.pending {
                    assert!(pending.text.contains("blue") && cell.value.is_none());
                    assert!(host.node().last_applied().0 < pending.index);
                    uncommitted |= !pending.committed;
                }
            }
            // The followers differ until they have applied the write as well.
            if row.cells[leader].value.is_some() {
                assert!(row.cells.iter().any(|cell| cell.differs));
                break;
            }
            run.step_forward();
        }
        assert!(uncommitted);
        run.seek_time(raftworks_sim::Time(2_000_000));
        let view = state(&run);
        let cells = &view.keys[0].cells;
        assert!(
            cells
                .iter()
                .all(|c| c.value.as_deref() == Some("blue") && !c.differs)
        );
        assert!(cells.iter().all(|cell| cell.pending.is_none()));
        assert_eq!(view.sessions.len(), 1);
        let session_text: Vec<_> = view.sessions[0]
            .cells
            .iter()
            .map(|cell| &cell.value)
            .collect();
        assert!(
            session_text
                .iter()
                .all(|text| text.is_some() && *text == session_text[0]),
            "{session_text:?}"
        );
    }

    #[test]
    fn crashed_server_is_never_marked_as_differing() {
        let text = "servers 3\nclient pause 2ms keys 30\nat 700ms crash leader\n";
        let run = run_of(text, 900_000);
        let view = state(&run);
        let down: Vec<_> = view.servers.iter().filter(|server| !server.up).collect();
        assert_eq!(down.len(), 1);
        let position = down[0].id.0 as usize - 1;
        assert!(view.keys.iter().all(|row| !row.cells[position].differs));
        assert!(view.keys.len() > 3, "{}", view.keys.len());
        let names: Vec<_> = view
            .keys
            .iter()
            .map(|row| (row.name.len(), &row.name))
            .collect();
        assert!(names.is_sorted());
    }
}
