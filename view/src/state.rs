//! View model of the state panel, which compares the servers' key-value stores, client sessions,
//! replication progress and failure detection.

mod known;

use std::collections::{BTreeMap, BTreeSet};

use raftworks_sim::{ClientId, Host, Index, Run, ServerId, World};

use crate::logs::role_of;
use crate::words;

/// Maximum number of keys to show.
const MOST_KEYS: usize = 100;
/// How many entries at the end of a log are scanned for unapplied writes.
const MOST_PENDING: u64 = 500;

/// The heading for one server in the state tables.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ServerView {
    /// The server's id.
    pub id: ServerId,
    /// Short label for the server's role. Empty for a follower.
    pub role: &'static str,
    /// Whether the server is up.
    pub up: bool,
}

/// A write that is in a server's log but has not been applied.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PendingView {
    /// Description of the write.
    pub text: String,
    /// The entry's log index.
    pub index: u64,
    /// Whether the server knows that the entry is committed.
    pub committed: bool,
}

/// The value of one row on one server.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct CellView {
    /// The formatted value, if the server has one.
    pub value: Option<String>,
    /// Whether the value differs from that on the running server with the highest `lastApplied`.
    /// Always false for a server that is down.
    pub differs: bool,
    /// The last unapplied write to this key.
    pub pending: Option<PendingView>,
}

/// One key, client or statistic across all servers.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RowView {
    /// The row's label.
    pub name: String,
    /// One cell per server.
    pub cells: Vec<CellView>,
}

/// The contents of the state panel.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct StateView {
    /// The server headings.
    pub servers: Vec<ServerView>,
    /// One row per key in the key-value store.
    pub keys: Vec<RowView>,
    /// Number of further keys that are not shown.
    pub more: usize,
    /// One row per client session, with its last applied command and the result.
    pub sessions: Vec<RowView>,
    /// The leader's replication progress for each follower.
    pub followers: Vec<RowView>,
    /// Statistics on which servers suspected the leader of having failed.
    pub detection: Vec<RowView>,
}

/// Returns the state of all servers at the playhead.
pub fn state(run: &Run) -> StateView {
    let (world, hosts) = (run.world(), run.world().hosts());
    let first = hosts
        .iter()
        .filter(|host| host.is_up())
        .max_by_key(|host| (host.node().last_applied(), std::cmp::Reverse(host.id())));
    let pending: Vec<BTreeMap<String, PendingView>> = hosts.iter().map(pending_of).collect();
    let mut names: BTreeSet<&str> = BTreeSet::new();
    for (host, pending) in hosts.iter().zip(&pending) {
        names.extend(host.store().values().map(|(key, _)| key));
        names.extend(pending.keys().map(String::as_str));
    }
    let mut names: Vec<&str> = names.into_iter().collect();
    // Sort by length first, so that `x2` comes before `x10`.
    names.sort_by_key(|name| (name.len(), *name));
    let more = names.len().saturating_sub(MOST_KEYS);
    let keys = names.iter().take(MOST_KEYS).map(|name| RowView {
        name: (*name).to_owned(),
        cells: row(
            hosts,
            first,
            |host| host.store().get(name).map(str::to_owned),
            |place| pending[place].get(*name).cloned(),
        ),
    });
    StateView {
        servers: hosts.iter().map(server).collect(),
        keys: keys.collect(),
        more,
        sessions: sessions(world, first),
        followers: known::followers(world),
        detection: known::detection(run),
    }
}

fn server(host: &Host) -> ServerView {
    ServerView {
        id: host.id(),
        role: role_of(host),
        up: host.is_up(),
    }
}

fn row(
    hosts: &[Host],
    first: Option<&Host>,
    value: impl Fn(&Host) -> Option<String>,
    pending: impl Fn(usize) -> Option<PendingView>,
) -> Vec<CellView> {
    let right = first.map(&value);
    let cells = hosts.iter().enumerate().map(|(place, host)| {
        let value = value(host);
        CellView {
            differs: host.is_up() && right.as_ref().is_some_and(|right| *right != value),
            value,
            pending: pending(place),
        }
    });
    cells.collect()
}

/// Returns the last unapplied write to each key in the server's log.
fn pending_of(host: &Host) -> BTreeMap<String, PendingView> {
    let server = host.node();
    let log = server.log();
    let last = log.last().index.0;
    let first = (server.last_applied().0 + 1).max(last.saturating_sub(MOST_PENDING));
    let mut pending = BTreeMap::new();
    for index in first..=last {
        let entry = log.get(Index(index));
        let Some(command) = entry.and_then(raftworks_sim::Entry::command) else {
            continue;
        };
        let view = PendingView {
            text: words::pending(command.change()),
            index,
            committed: index <= server.commit_index().0,
        };
        pending.insert(command.key().to_owned(), view);
    }
    pending
}

fn sessions(world: &World, first: Option<&Host>) -> Vec<RowView> {
    let hosts = world.hosts();
    let clients = hosts.iter().flat_map(|host| host.store().sessions());
    let clients: BTreeSet<ClientId> = clients.map(|(client, _)| client).collect();
    let told = |host: &Host, client: ClientId| {
        let mut sessions = host.store().sessions();
        let (_, last) = sessions.find(|(id, _)| *id == client)?;
        let answer = host.store().answers(client).last();
        let answer = answer.map(|(_, outcome)| words::outcome(outcome));
        Some(words::session(last, answer.as_deref()))
    };
    let rows = clients.into_iter().map(|client| RowView {
        name: words::client_name(client.0),
        cells: row(hosts, first, |host| told(host, client), |_| None),
    });
    rows.collect()
}

#[cfg(test)]
mod tests {
    use super::super::run_of;
    use super::*;
    use raftworks_sim::scenario::parse_action;

    #[test]
    fn what_is_written_is_pending_before_it_is_there() {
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
        let told: Vec<_> = view.sessions[0]
            .cells
            .iter()
            .map(|cell| &cell.value)
            .collect();
        assert!(
            told.iter().all(|it| it.is_some() && *it == told[0]),
            "{told:?}"
        );
    }

    #[test]
    fn a_server_that_is_down_has_no_say() {
        let text = "servers 3\nclient pause 2ms keys 30\nat 700ms crash leader\n";
        let run = run_of(text, 900_000);
        let view = state(&run);
        let down: Vec<_> = view.servers.iter().filter(|server| !server.up).collect();
        assert_eq!(down.len(), 1);
        let place = down[0].id.0 as usize - 1;
        assert!(view.keys.iter().all(|row| !row.cells[place].differs));
        assert!(view.keys.len() > 3, "{}", view.keys.len());
        let names: Vec<_> = view
            .keys
            .iter()
            .map(|row| (row.name.len(), &row.name))
            .collect();
        assert!(names.is_sorted());
    }
}
