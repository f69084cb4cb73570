//! Witnesses for mutants of log replication and the in-memory log.

use raftworks_core::{Body, Index};

use super::{ALL, three_voters};

#[test]
fn reordered_rejection_is_data_loss() {
    let mut cluster = three_voters(|_| {});

    // The second request overtakes the first, and the replies are reordered too.
    cluster.write(1, b"a", &[]);
    cluster.propose(1, b"b");
    cluster.exchange(|message| message.to.0 == 2);
    cluster.release(|message| message.to.0 == 2);
    cluster.exchange_among(&[1, 2]);
    cluster.release(|message| message.from.0 == 2);

    cluster.run(&[1, 2]);
    cluster.assert_state(1, "ab");
}

#[test]
fn abandoned_bytes_stay_in_flight() {
    let mut cluster = three_voters(|config| config.max_bytes_in_flight = 4);
    for command in [b"ab", b"cd"] {
        cluster.write(1, command, &[]);
        cluster.run(ALL);
    }

    cluster.write(1, b"e", ALL);
    cluster.run(ALL);
    cluster.assert_state(1, "abcde");
}

#[test]
fn probe_stuck_at_log_base() {
    let mut cluster = three_voters(|_| {});
    cluster.write(1, b"x", &[]);
    cluster.elect(2, &[2, 3]);
    cluster.run(&[2, 3]);

    // The snapshot ends at the index of server 1's conflicting entry.
    cluster.take_snapshot(3);
    cluster.elect(3, &[2, 3]);
    cluster.propose(3, b"a");

    // The exchange is bounded, because the probes may never end.
    for _ in 0..100 {
        cluster.heartbeat(3);
        cluster.send_without_polling(3, 1);
        cluster.send_without_polling(1, 3);
    }
    cluster.assert_state(3, "a");
}

#[test]
fn compacted_previous_rejected() {
    let mut cluster = three_voters(|_| {});

    // A heartbeat overtakes an entry on the way to server 3, whose rejection is delayed.
    cluster.write(1, b"a", &[1, 2]);
    cluster.heartbeat(1);
    cluster.exchange(|message| message.from.0 != 3);
    cluster.release(|message| message.to.0 == 3);

    // By the time that the leader repeats the entry, server 3 has compacted it.
    cluster.heartbeat(1);
    cluster.exchange(|message| message.from.0 != 3);
    cluster.take_snapshot(3);
    cluster.write(1, b"b", &[]);
    cluster.release(|message| matches!(message.body, Body::AppendEntriesRejected { .. }));

    cluster.run(&[1, 3]);
    cluster.assert_state(1, "ab");
}

#[test]
fn truncation_keeps_cut_chunk() {
    let mut cluster = three_voters(|_| {});
    for _ in 0..70 {
        cluster.write(1, b"x", &[]);
    }

    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);

    cluster.heartbeat(2);
    cluster.exchange_among(ALL);
    cluster.assert_state(1, "a");
}

#[test]
fn unload_evicts_unapplied() {
    let mut cluster = three_voters(|_| {});
    cluster.server(1).apply_up_to(Index(2));
    cluster.write(1, b"a", ALL);
    cluster.write(1, b"b", ALL);

    cluster
        .server(1)
        .unload(Index(1), |_, command| command.fill(b'?'));

    cluster.server(1).apply_up_to(Index(u64::MAX));
    cluster.exchange_among(ALL);
    cluster.assert_state(1, "ab");
}
