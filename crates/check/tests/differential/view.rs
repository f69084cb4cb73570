//! A copy of a server's observable state after an event, with its logs expanded to include
//! compacted entries.

use std::collections::BTreeMap;
use std::rc::Rc;

use raftworks_sim::{Entry, Host, Mode, Position, Role, ServerId};

/// A log entry as its term and the `Debug` text of its payload.
pub(crate) type PlainEntry = (u64, String);

/// Every observed log prefix, keyed by the index and term of its last entry.
pub(crate) type LogPrefixes = BTreeMap<(u64, u64), Rc<Vec<PlainEntry>>>;

/// A leader's replication progress for one follower.
#[derive(Clone)]
pub(crate) struct FollowerView {
    pub(crate) id: ServerId,
    pub(crate) matched: u64,
    pub(crate) next: u64,
    pub(crate) regressed: bool,
}

/// The observable state of one server.
#[derive(Clone)]
pub(crate) struct ServerView {
    pub(crate) id: ServerId,
    pub(crate) up: bool,
    pub(crate) incarnation: u32,
    pub(crate) term: u64,
    pub(crate) voted_for: Option<ServerId>,
    pub(crate) leads: bool,
    pub(crate) commit: u64,
    pub(crate) applied: u64,
    pub(crate) last: u64,
    pub(crate) log: Rc<Vec<PlainEntry>>,
    pub(crate) disk: Rc<Vec<PlainEntry>>,
    pub(crate) disk_applied: u64,
    pub(crate) disk_term: u64,
    pub(crate) disk_vote: Option<ServerId>,
    pub(crate) configuration: String,
    pub(crate) snapshot: Option<(u64, u64, String)>,
    pub(crate) followers: Vec<FollowerView>,
    pub(crate) values: BTreeMap<String, String>,
}

fn plain_entry(entry: &Entry<raftworks_sim::Command>) -> PlainEntry {
    (entry.term.0, format!("{:?}", entry.payload))
}

fn prefix_up_to(prefixes: &LogPrefixes, position: Position) -> Option<Vec<PlainEntry>> {
    if position.index.0 == 0 {
        return Some(Vec::new());
    }
    prefixes
        .get(&(position.index.0, position.term.0))
        .map(|log| log.to_vec())
}

impl ServerView {
    pub(crate) fn of(
        host: &Host,
        prefixes: &LogPrefixes,
        before: Option<&ServerView>,
    ) -> ServerView {
        let server = host.node();
        let log = server.log();
        let mut full =
            prefix_up_to(prefixes, log.base()).unwrap_or_else(|| unseen_prefix(host, before));
        for entry in log.range(log.base().index.next(), log.last().index) {
            full.push(plain_entry(entry));
        }

        let disk = host.disk();
        let snapshot = server.snapshot().map(|snapshot| {
            let configuration = format!("{:?}", snapshot.configuration);
            (snapshot.last.index.0, snapshot.last.term.0, configuration)
        });
        let followers = server.followers().map(|progress| FollowerView {
            id: progress.id,
            matched: progress.match_index.0,
            next: progress.next_index.0,
            regressed: progress.mode == Mode::Regressed,
        });
        let values = host.store().values();
        ServerView {
            id: host.id(),
            up: host.is_up(),
            incarnation: host.incarnation(),
            term: server.term().0,
            voted_for: server.voted_for(),
            leads: server.role() == Role::Leader,
            commit: server.commit_index().0,
            applied: server.last_applied().0,
            last: log.last().index.0,
            log: Rc::new(full),
            disk: Rc::new(disk_log(host, prefixes, before)),
            disk_applied: disk.applied().0,
            disk_term: disk.hard_state().term.0,
            disk_vote: disk.hard_state().voted_for,
            configuration: format!("{:?}", server.configuration()),
            snapshot,
            followers: followers.collect(),
            values: values
                .map(|(key, value)| (key.to_owned(), value.to_owned()))
                .collect(),
        }
    }

    /// Returns whether the server was up in both views and did not restart between them.
    pub(crate) fn is_same_incarnation(&self, before: &ServerView) -> bool {
        before.up && self.up && before.incarnation == self.incarnation
    }
}

/// Returns the compacted entries of a server that has appended and compacted some in one event.
fn unseen_prefix(host: &Host, before: Option<&ServerView>) -> Vec<PlainEntry> {
    let mut log = before.map_or_default(|view| view.log.to_vec());
    for entry in host.disk().pending().flat_map(|write| &write.entries) {
        log.truncate(entry.index.previous().0 as usize);
        log.push(plain_entry(entry));
    }
    log.truncate(host.node().log().base().index.0 as usize);
    log
}

/// Returns the log on disk from index 1, including entries that have been compacted.
fn disk_log(host: &Host, prefixes: &LogPrefixes, before: Option<&ServerView>) -> Vec<PlainEntry> {
    let disk = host.disk();
    let entries: Vec<_> = disk.entries().collect();
    let covered = disk.snapshot().map_or_default(|snapshot| snapshot.last);
    let first = entries
        .first()
        .map_or(covered.index.0 + 1, |entry| entry.index.0);
    let before = before.map_or(&[][..], |view| view.disk.as_slice());
    let start = (first - 1) as usize;

    let mut full = match prefix_up_to(prefixes, covered) {
        Some(log) if log.len() >= start => log,
        _ => before.to_vec(),
    };
    full.truncate(start);
    for entry in entries {
        full.push(plain_entry(entry));
    }
    full
}
