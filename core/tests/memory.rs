//! Tests that persisted commands can be evicted from memory and read back from disk for
//! replication.

use raftworks_core::{Body, Entry, Index};

use crate::common::cluster::Cluster;
use crate::common::{Bytes, TestMessage, entries_after};

/// Enough entries to fill more than two chunks of the in-memory log.
const ENTRIES: u64 = 150;

/// Refills the evicted commands in `message` from `disk` and returns how many there were.
fn refill_commands(message: &mut TestMessage, disk: &[Entry<Bytes>]) -> u64 {
    let mut refilled = 0;
    if let Body::AppendEntries { entries, .. } = &mut message.body {
        for entry in entries {
            if entry.command().is_some_and(Vec::is_empty) {
                *entry = disk[entry.index.0 as usize - 1].clone();
                refilled += 1;
            }
        }
    }
    refilled
}

#[test]
fn lagging_follower_receives_commands_evicted_from_memory() {
    let mut cluster = Cluster::new(0, &[&[], &[], &[]], |_| {});
    cluster.campaign_until(1, 1, &[1, 2]);
    for entry in entries_after(1, &[1; ENTRIES as usize]) {
        let command = entry.command().cloned().unwrap_or_default();
        cluster.host(1).propose(&command);
    }
    cluster.heartbeat_among(1, &[1, 2]);
    let leader = cluster.host(1);
    assert_eq!(leader.server.last_applied(), Index(ENTRIES + 1));

    // This entry's write is still pending, so it must not be evicted.
    leader.propose(b"new");

    let mut evicted = 0;
    let next = leader.server.unload(Index(1), |index, command| {
        assert!(leader.disk.entries[index.0 as usize - 1].command() == Some(command));
        command.clear();
        evicted += 1;
    });
    assert_eq!((evicted, next), (ENTRIES, Index(ENTRIES + 2)));

    let again = leader
        .server
        .unload(next, |index, _| panic!("{index} is needed"));
    assert_eq!(again, next);

    let disk = leader.disk.entries.clone();
    let mut quiet = 0;
    let mut fetched = 0;
    while quiet < 2 {
        cluster.host(1).time_out();
        for (from, to) in [(1, 3), (3, 1)] {
            let host = cluster.host(from);
            host.flush();
            let sent = std::mem::take(&mut host.sent);
            for mut message in sent.into_iter().filter(|message| message.to.0 == to) {
                fetched += refill_commands(&mut message, &disk);
                cluster.host(to).receive(from, message.term.0, message.body);
            }
        }

        let (leader, follower) = (cluster.host(1).disk.clone(), &cluster.host(3).disk);
        quiet += u64::from(leader.entries == follower.entries);
    }

    assert!(fetched >= ENTRIES, "{fetched} commands came from the disk");
    let empty = |entry: &Entry<Bytes>| entry.command().is_some_and(Vec::is_empty);
    assert!(!cluster.host(3).applied.iter().any(empty));
}
