//! The calls that an application makes on behalf of its clients and its operator.

use std::collections::BTreeSet;

use openraft::errors::{ClientWriteError, RaftError};
use openraft::rt::WatchReceiver;
use openraft::{ChangeMembers, EmptyNode, ReadPolicy};
use raftworks_harness::Change;

use crate::Raft;
use crate::host::Host;

/// Proposes `command`, and reports the outcome if it is certain.
pub(crate) async fn propose(raft: Raft, host: Host, command: u64) {
    match raft.client_write(command).await {
        Ok(_) => host.io(move |io| io.acknowledge(command)),
        Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_))) => {
            host.io(move |io| io.reject(command));
        }
        // After any other error, the command may still be committed.
        Err(_) => {}
    }
}

pub(crate) async fn read(raft: Raft, host: Host, read: u64) {
    if host.lock().is_recovering {
        host.io(move |io| io.reject(read));
        return;
    }

    // `ensure_linearizable` also waits for the state machine, so the answer need not wait.
    if raft
        .ensure_linearizable(ReadPolicy::ReadIndex)
        .await
        .is_ok()
    {
        host.io(move |io| io.read_at(read, 0));
    } else {
        host.io(move |io| io.reject(read));
    }
}

/// Allows reads once the state machine has caught up after a restart. openraft requires this of a
/// node that may resume its leadership and does not flush its commit index.
pub(crate) async fn recover(raft: Raft, host: Host) {
    if raft.wait_for_recovery(None).await.is_ok() {
        host.lock().is_recovering = false;
    }
}

/// Calls openraft up to twice: to add nodes and replace the voters, and then to remove learners.
pub(crate) async fn change_membership(raft: Raft, change: Change) {
    let current = raft.metrics().borrow_watched().membership_config.clone();
    // In a joint configuration, the last set has the incoming voters.
    let old_voters = current
        .get_joint_config()
        .last()
        .cloned()
        .unwrap_or_default();
    let old_nodes: BTreeSet<u64> = current.nodes().map(|(id, _)| *id).collect();

    let mut voters = old_voters.clone();
    let mut nodes = old_nodes.clone();
    apply_change(change, &mut voters, &mut nodes);

    // openraft either removes all outgoing voters or keeps them all as learners.
    let retain = old_voters.difference(&voters).any(|id| nodes.contains(id));
    let added = nodes.iter().map(|&id| (id, EmptyNode {})).collect();
    let changes = ChangeMembers::Batch(vec![
        ChangeMembers::AddNodes(added),
        ChangeMembers::ReplaceAllVoters(voters),
    ]);
    if raft.change_membership(changes, retain).await.is_err() {
        return;
    }

    let mut removed = &old_nodes - &nodes;
    if !retain {
        // The first call has already removed the outgoing voters.
        removed = &removed - &old_voters;
    }
    if !removed.is_empty() {
        let removal = ChangeMembers::RemoveNodes(removed);
        drop(raft.change_membership(removal, false).await);
    }
}

/// `nodes` holds both the voters and the learners.
fn apply_change(change: Change, voters: &mut BTreeSet<u64>, nodes: &mut BTreeSet<u64>) {
    match change {
        Change::AddVoter(id) => {
            voters.insert(id);
            nodes.insert(id);
        }
        Change::AddLearner(id) => {
            voters.remove(&id);
            nodes.insert(id);
        }
        Change::Remove(id) => {
            voters.remove(&id);
            nodes.remove(&id);
        }
        Change::Replace {
            voters: new,
            learners,
        } => {
            *nodes = new.iter().copied().chain(learners).collect();
            *voters = new.into_iter().collect();
        }
    }
}

/// Finishes an interrupted change by proposing an empty one. openraft does not leave a joint
/// configuration by itself, and the original `change_membership` call fails if the leader changes.
pub(crate) async fn leave_joint_configuration(raft: Raft) {
    let no_change = ChangeMembers::AddVoterIds(BTreeSet::new());
    drop(raft.change_membership(no_change, false).await);
}
