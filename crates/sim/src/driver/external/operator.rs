//! Passes the operator's requests to an external node: snapshots, elections, leadership transfers
//! and membership changes.

use raftworks_core::{
    Change as CoreChange, ChangeRefusal, ConfigurationError, Members, ServerId, TransferRefusal,
};

use crate::action::AdminRefusal;
use crate::driver::Driver;
use crate::external::{Change, Input, Opaque};
use crate::host::{ExternalNode, NodeInput, NodeReply};

impl Driver<'_> {
    /// Asks a node for a snapshot if it has applied enough entries since the last one.
    pub(super) fn request_snapshot_if_due(&mut self) {
        if let Some(interval) = self.cx.settings.options.snapshot_every
            && self.cluster().capabilities.snapshots
        {
            self.request_snapshot(interval);
        }
    }

    /// Asks a node for a snapshot now. Returns `false` if it has nothing new to include.
    pub(in crate::driver) fn compact_external(&mut self) -> bool {
        let is_requested = self.request_snapshot(1);
        self.drain_external();
        is_requested
    }

    fn request_snapshot(&mut self, min_entries: u64) -> bool {
        let node = self.external_node();
        let covered = node.log.base().index.max(node.io.compacted_at);
        let is_due = node.io.applied_by_node.0.saturating_sub(covered.0) >= min_entries.max(1);
        if is_due {
            node.io.compacted_at = node.io.applied_by_node;
            self.queue_input(Input::Compact);
        }
        is_due
    }

    /// Passes an operator's request to an external node.
    ///
    /// The node does not reply, so only requests that are plainly invalid are refused. In
    /// particular, the node itself must refuse a change while another is in progress.
    pub(in crate::driver) fn operate_external(&mut self, request: NodeInput) -> NodeReply {
        let node = self.external_node();
        let checked = match request {
            NodeInput::TimeOut | NodeInput::Campaign => Ok(Input::ElectionTimeout),
            NodeInput::TransferLeadership(target) => {
                transfer_input(node, target).map_err(AdminRefusal::Transfer)
            }
            NodeInput::ChangeMembership(change) => change_for(node, &change)
                .map(Input::ChangeMembership)
                .map_err(AdminRefusal::Change),
            // The other requests are specific to the core.
            _ => return NodeReply::Ignored,
        };
        let input = match checked {
            Ok(input) => input,
            Err(refusal) => return NodeReply::Refused(refusal),
        };

        // With `final_removal`, a removed server must never return under the same ID. A server is
        // retired once its removal is requested, and no later change that names it as a member
        // reaches the node.
        if let Input::ChangeMembership(change) = &input
            && self.cluster().capabilities.final_removal
        {
            let retired = &self.cluster().retired;
            if retired.iter().any(|&id| is_future_member(change, id)) {
                return NodeReply::Ignored;
            }
            self.retire_removed_servers(change);
        }

        self.drive_external(input);
        NodeReply::Accepted
    }

    /// Records the servers that `change` removes. The request suffices, because the operator cannot
    /// tell whether it will still take effect.
    fn retire_removed_servers(&mut self, change: &Change) {
        for id in self.external_node().configuration.all() {
            let is_removed = match change {
                Change::Remove(removed) => *removed == id.0,
                Change::Replace { .. } => !is_future_member(change, id),
                Change::AddVoter(_) | Change::AddLearner(_) => false,
            };
            let retired = &mut self.cluster_mut().retired;
            if is_removed && !retired.contains(&id) {
                retired.push(id);
            }
        }
    }
}

/// Returns whether `change` names `server` as a future member.
fn is_future_member(change: &Change, server: ServerId) -> bool {
    match change {
        Change::AddVoter(id) | Change::AddLearner(id) => *id == server.0,
        Change::Remove(_) => false,
        Change::Replace { voters, learners } => {
            voters.contains(&server.0) || learners.contains(&server.0)
        }
    }
}

fn transfer_input(node: &ExternalNode, target: ServerId) -> Result<Input<Opaque>, TransferRefusal> {
    let leader = node.leader;
    if leader != Some(node.config.id) {
        Err(TransferRefusal::NotLeader { leader })
    } else if !node.configuration.is_voter(target) {
        Err(TransferRefusal::CannotLead)
    } else {
        Ok(Input::TransferLeadership(target.0))
    }
}

/// Converts `change` for an external node. Refuses it if the node is not a leader with known
/// members, or if the change has no effect, has no external equivalent or would leave no voter.
fn change_for(node: &ExternalNode, change: &CoreChange) -> Result<Change, ChangeRefusal> {
    let leader = node.leader;
    if leader != Some(node.config.id) {
        return Err(ChangeRefusal::NotLeader { leader });
    }

    // An external node can claim to lead without having reported any voters. With no members to
    // check the change against, it is refused like a non-leader, although `leader` names itself.
    let Some(members) = node.configuration.members() else {
        return Err(ChangeRefusal::NotLeader { leader });
    };

    match change {
        CoreChange::AddLearner(id) | CoreChange::Remove(id) if members.voters() == [*id] => {
            Err(ChangeRefusal::Configuration(ConfigurationError::NoVoters))
        }
        CoreChange::AddVoter(id) if !members.voters().contains(id) => Ok(Change::AddVoter(id.0)),
        CoreChange::AddLearner(id) if !members.learners().contains(id) => {
            Ok(Change::AddLearner(id.0))
        }
        CoreChange::Remove(id) if members.contains(*id) => Ok(Change::Remove(id.0)),
        CoreChange::Replace { members: new, .. } if !matches_members(node, new, members) => {
            Ok(Change::Replace {
                voters: raw_ids(new.voters()),
                learners: raw_ids(new.learners()),
            })
        }
        // Either the members already reflect the change, or an external node has no input for it
        // (`SetQuorums`, `SetAddress` and `Leave`).
        _ => Err(ChangeRefusal::NoEffect),
    }
}

/// Returns whether `requested` equals `current` once it has the quorum sizes that the library
/// declares, which the node's configuration already uses.
fn matches_members(node: &ExternalNode, requested: &Members, current: &Members) -> bool {
    node.capabilities.commit_quorum.resize_members(requested) == *current
}

fn raw_ids(servers: &[ServerId]) -> Vec<u64> {
    servers.iter().map(|id| id.0).collect()
}
