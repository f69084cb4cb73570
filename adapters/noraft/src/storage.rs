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
    let (mut term, mut voted_for) = (Term::ZERO, None);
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
                // Entries after a snapshot survive only if the log has its last entry (§7).
                let suffix = log.iter().skip(count_up_to(&log, snapshot.last));
                let is_kept = log.contains(snapshot.last);
                log = LogEntries::from_iter(snapshot.last, suffix.filter(|_| is_kept));
                config = &snapshot.config;
            }
        }
    }
    let log = Log::new(config.clone(), log);
    (release::restart(setup, term, voted_for, log), commands)
}

fn count_up_to(log: &LogEntries, last: LogPosition) -> usize {
    (last.index - log.prev_position().index).get() as usize
}
