//! Reproduces each bug in `docs/findings.md` with openraft's public API on tokio, without the
//! simulator or the adapter. Each test passes while its bug exists.

mod cluster;

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Once;
use std::time::Duration;

use openraft::alias::{EntryOf, LogIdOf, SnapshotMetaOf, SnapshotOf, VoteOf};
use openraft::errors::{Fatal, RaftError};
use openraft::raft::AppendEntriesRequest;
use openraft::{Config, EntryPayload, Vote};
use tokio::time::{sleep, timeout};

use crate::cluster::{Cluster, Types};

#[tokio::test(start_paused = true)]
async fn a_restored_leader_loses_a_committed_write() {
    let applied = write_across_a_leader_restart(Config::default()).await;
    assert_eq!(applied, [vec![200], vec![100], vec![100]]);
}

#[tokio::test(start_paused = true)]
async fn no_write_is_lost_without_leader_restore() {
    let config = Config {
        enable_leader_restore: Some(false),
        ..Config::default()
    };
    let applied = write_across_a_leader_restart(config).await;
    assert_eq!(applied, [[100, 200], [100, 200], [100, 200]]);
}

/// Writes 100, restarts the leader before its own disk has flushed that entry, and writes 200. Both
/// writes succeed. Returns the commands that each server has applied.
async fn write_across_a_leader_restart(config: Config) -> [Vec<u64>; 3] {
    let cluster = Cluster::initialized(config).await;
    cluster.stall_disk(1);
    // Servers 2 and 3 are a quorum.
    cluster.raft(1).client_write(100).await.unwrap();
    sleep(Duration::from_millis(10)).await;
    cluster.crash(1).await;
    cluster.start(1).await;
    sleep(Duration::from_secs(5)).await;

    let leader = cluster.raft(2).current_leader().await.unwrap();
    cluster.raft(leader).client_write(200).await.unwrap();
    sleep(Duration::from_secs(5)).await;
    [1, 2, 3].map(|id| cluster.applied(id))
}

#[tokio::test(start_paused = true)]
async fn a_removed_leader_panics_on_a_membership_change() {
    record_panics();
    let cluster = Cluster::initialized(Config::default()).await;
    let leader = cluster.raft(1);
    let change =
        |voters: &[u64]| leader.change_membership(BTreeSet::from_iter(voters.to_vec()), false);
    change(&[2, 3]).await.unwrap();

    let result = change(&[2]).await;
    assert!(matches!(result, Err(RaftError::Fatal(Fatal::Panicked))));
    assert_panicked("Only leader is allowed to call update_effective_membership()");
}

#[tokio::test(start_paused = true)]
async fn a_follower_panics_on_a_snapshot_that_ends_inside_its_log() {
    record_panics();
    let cluster = Cluster::new(Config::default());
    cluster.start(2).await;
    let follower = cluster.raft(2);
    let response = follower.append_entries(append(0..6, None)).await;
    assert!(response.unwrap().is_success());

    // The response is lost. The leader commits with other followers, and compacts its log.
    let result = follower.install_full_snapshot(leader(), snapshot(3)).await;
    assert!(matches!(result, Err(Fatal::Panicked)));
    assert_panicked("< new_submitted:");
}

#[tokio::test(start_paused = true)]
async fn a_follower_acknowledges_a_snapshot_that_it_then_loses() {
    let cluster = Cluster::new(Config::default());
    cluster.start(2).await;
    let follower = cluster.raft(2);
    follower.append_entries(append(0..1, None)).await.unwrap();
    cluster.stall_disk(2);
    // The leader has committed these entries with other followers.
    let response = follower.append_entries(append(1..4, Some(3)));
    assert!(timeout(Duration::from_millis(50), response).await.is_err());

    // The leader compacts its log. A response with its own vote makes it set `matchIndex` to 3.
    let response = follower.install_full_snapshot(leader(), snapshot(3)).await;
    assert_eq!(response.unwrap().vote, leader());

    cluster.crash(2).await;
    cluster.start(2).await;
    let heartbeat = cluster.raft(2).append_entries(append(4..4, Some(3))).await;
    assert!(heartbeat.unwrap().is_conflict());
}

/// Returns the vote of server 1 as the leader of term 1.
fn leader() -> VoteOf<Types> {
    Vote::new_committed(1, 1)
}

fn log_id(index: u64) -> LogIdOf<Types> {
    LogIdOf::<Types>::new_term_index(1, index)
}

fn append(indexes: Range<u64>, commit: Option<u64>) -> AppendEntriesRequest<Types> {
    let entry = |index| EntryOf::<Types> {
        log_id: log_id(index),
        payload: EntryPayload::Blank,
    };
    AppendEntriesRequest {
        vote: leader(),
        prev_log_id: indexes.start.checked_sub(1).map(log_id),
        entries: indexes.map(entry).collect(),
        leader_commit: commit.map(log_id),
    }
}

fn snapshot(last: u64) -> SnapshotOf<Types, ()> {
    let meta = SnapshotMetaOf::<Types> {
        last_log_id: Some(log_id(last)),
        ..Default::default()
    };
    SnapshotOf::<Types, ()> { meta, snapshot: () }
}

thread_local! {
    /// The panics on this thread, which runs all tasks of one test.
    static PANICS: RefCell<String> = const { RefCell::new(String::new()) };
}

fn record_panics() {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let previous = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |info| {
            PANICS.with_borrow_mut(|panics| panics.push_str(&info.to_string()));
            previous(info);
        }));
    });
}

fn assert_panicked(message: &str) {
    let panics = PANICS.take();
    assert!(panics.contains(message), "{panics}");
}
