//! The disk records, and recovery from them.

use std::collections::BTreeMap;

use noraft::{ClusterConfig, Log, LogEntries, LogPosition, Node, NodeId, Term};
use raftworks_harness::Setup;

use crate::release;

/// The commands of log entries. A position (term and index) never has two different commands.
pub(crate) type Commands = BTreeMap<LogPosition, u64>;

/// A snapshot. Its index identifies the state of the state machine, so it needs no other data.
#[derive(Clone, Debug)]
pub struct Snapshot {
    pub(crate) last: LogPosition,
    pub(crate) config: ClusterConfig,
}

/// A record in the write-ahead log.
#[derive(Clone, Debug)]
pub enum Record {
    /// `currentTerm` and `votedFor`.
    Vote(Term, Option<NodeId>),
    /// Entries that replace everything after their previous position.
    Append(LogEntries, Commands),
    /// A snapshot that was taken or received.
    Snapshot(Snapshot),
}

/// Replays the records on `disk`. The log starts with an empty snapshot of the initial members.
pub(crate) fn recover(setup: &Setup, disk: &[Record]) -> (Node, Commands) {
    let mut config = &ClusterConfig {
        voters: setup.voters.iter().copied().map(NodeId::new).collect(),
        non_voters: setup.learners.iter().copied().map(NodeId::new).collect(),
        ..ClusterConfig::new()
    };
    let mut term = Term::ZERO;
    let mut voted_for = None;
    let mut log = LogEntries::new(LogPosition::ZERO);
    let mut commands = Commands::new();

    for record in disk {
        match record {
            Record::Vote(new_term, new_vote) => (term, voted_for) = (*new_term, *new_vote),
            Record::Append(entries, new_commands) => {
                log.truncate(count_up_to(&log, entries.prev_position()));
                log.extend(entries.iter());
                commands.extend(new_commands);
            }
            Record::Snapshot(snapshot) => {
                log = entries_after(&log, snapshot.last);
                config = &snapshot.config;
            }
        }
    }

    let log = Log::new(config.clone(), log);
    (release::restart(setup, term, voted_for, log), commands)
}

/// Returns the entries that survive a snapshot up to `last`: none, unless `log` has that entry (§7).
fn entries_after(log: &LogEntries, last: LogPosition) -> LogEntries {
    let covered = count_up_to(log, last);
    if log.contains(last) {
        LogEntries::from_iter(last, log.iter().skip(covered))
    } else {
        LogEntries::new(last)
    }
}

fn count_up_to(log: &LogEntries, last: LogPosition) -> usize {
    (last.index - log.prev_position().index).get() as usize
}
