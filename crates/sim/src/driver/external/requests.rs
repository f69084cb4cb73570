//! Connects an external node to the simulator's clients, operator and state machine.
//!
//! The node sees a client's request only as a number. The state machine is deterministic, so its
//! state is identified by the last applied index, and a snapshot needs no other data.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_core::{
    Change as CoreChange, ChangeRefusal, ConfigurationError, Entry, Index, Payload, ServerId, Term,
    TransferRefusal,
};

use super::{Input, NodeError, Opaque, StepResult};
use crate::action::AdminRefusal;
use crate::driver::Driver;
use crate::event::Effect;
use crate::external::{Change, MembershipModel};
use crate::host::external_node::adapter_error;
use crate::host::{ExternalNode, NodeInput, NodeReply, PendingRequest};
use crate::kv::{
    ClientId, Command, CommandResult, Invocation, ReadMode, Request, ResponseBody, Store,
};

/// The number of unanswered proposals or reads that a server remembers. Clients have long given up
/// on older ones.
const MAX_PENDING_REQUESTS: usize = 1_024;

/// The state machine always skips duplicates, because rules cannot be disabled for external nodes.
const DEDUPLICATE: bool = true;

/// Clients.
impl Driver<'_> {
    /// Passes a client's request to an external node, whatever its role.
    pub(in crate::driver) fn serve_external(&mut self, request: &Request) {
        if self.is_inbox_full() {
            return;
        }

        match &request.invocation {
            Invocation::Command(command) => self.propose_external(command.clone()),
            Invocation::Read {
                sequence,
                key,
                mode,
            } => self.read_external(request.client, *sequence, key, *mode),
        }
    }

    fn read_external(&mut self, client: ClientId, sequence: u64, key: &Arc<str>, mode: ReadMode) {
        let to_input = match mode {
            ReadMode::Stale => return self.respond_with_value(client, sequence, key),
            ReadMode::Lease => Input::LeaseRead,
            ReadMode::Index | ReadMode::Log => Input::Read,
        };

        let number = self.number_request(None);
        let read = self.pending_request(client, sequence, Arc::clone(key));
        remember(&mut self.external_node().io.reads, number, read);
        self.drive_external(to_input(number));
    }

    fn propose_external(&mut self, command: Command) {
        let client = command.client();
        let sequence = command.sequence();
        let key = Arc::clone(command.shared_key());

        let number = self.number_request(Some(command));
        let proposal = self.pending_request(client, sequence, key);
        remember(&mut self.external_node().io.proposals, number, proposal);
        self.drive_external(Input::Propose(number));
    }

    fn pending_request(&self, client: ClientId, sequence: u64, key: Arc<str>) -> PendingRequest {
        PendingRequest {
            sent_before: self.cluster().sent,
            client,
            sequence,
            key,
            read_index: None,
        }
    }

    /// Assigns the next number to a command, or to a read if there is no `command`.
    fn number_request(&mut self, command: Option<Command>) -> u64 {
        let requests = &mut self.cluster_mut().requests;
        requests.push(command);
        requests.len() as u64
    }

    pub(super) fn acknowledge(&mut self, number: u64) -> Result<(), NodeError> {
        // Only a command that a client has proposed can succeed.
        self.cluster().command(number)?;

        let server = self.hosts[self.index].id;
        let requests = self.cluster().requests.len() as u64;
        self.show_observer();
        self.observer
            .on_external_acknowledge(server, number, requests);
        Ok(())
    }

    pub(super) fn reject_request(&mut self, number: u64) {
        let node = self.external_node();
        let proposal = node.io.proposals.remove(&number);
        let Some(request) = proposal.or_else(|| node.io.reads.remove(&number)) else {
            // No client is waiting for this number, so there is nobody to tell.
            return;
        };

        let by = node.config.id;
        let client = request.client;
        let leader = node.leader;
        // The node gives no reason. A leader has no other server to redirect the client to.
        let body = if leader == Some(by) {
            ResponseBody::Busy
        } else {
            let redirected = Effect::Redirected { client, by, leader };
            self.cx.event.effects.push(redirected);
            ResponseBody::NotLeader { leader }
        };
        self.respond(client, request.sequence, body);
    }

    pub(super) fn confirm_read(&mut self, number: u64, index: Index) {
        if let Some(read) = self.external_node().io.reads.get_mut(&number) {
            read.read_index.get_or_insert(index);
            self.answer_reads();
        }
    }

    fn answer_reads(&mut self) {
        let node = self.external_node();
        if node.io.reads.is_empty() {
            return;
        }

        // A read waits until the state machine has reached its index (dissertation §6.4). It need
        // not wait for entries without a command, which the node may never pass on.
        let mut applied = node.applied;
        while applied < node.commit
            && let Some(entry) = node.log.get(applied.next())
            && entry.command().is_none()
        {
            applied = entry.index;
        }

        let mut ready = Vec::new();
        node.io.reads.retain(|_, read| {
            let is_ready = read.read_index.is_some_and(|index| index <= applied);
            if is_ready {
                ready.push(read.clone());
            }
            !is_ready
        });

        let server = node.config.id;
        let has_leases = self.cx.settings.options.lease_drift_ppm.is_some();
        for read in ready {
            self.show_observer();
            self.observer
                .on_external_read(server, read.sent_before, has_leases);
            self.respond_with_value(read.client, read.sequence, &read.key);
        }
    }
}

/// The state machine.
impl Driver<'_> {
    /// Tells an external node to stop or to continue applying entries. Returns whether that is a
    /// change.
    pub(crate) fn set_apply_paused(&mut self, is_paused: bool) -> bool {
        let host = &self.hosts[self.index];
        if !host.up || host.is_apply_paused() == is_paused {
            return false;
        }

        self.external_node().io.is_apply_paused = is_paused;
        self.queue_input(if is_paused {
            Input::PauseApply
        } else {
            Input::ResumeApply
        });
        if self.hosts[self.index].is_running() {
            self.drain_external();
        }
        true
    }

    /// Applies the entry at `index`, which holds the command with this `number` if there is one,
    /// and responds to its client.
    pub(super) fn apply_external(
        &mut self,
        index: u64,
        number: Option<u64>,
    ) -> Result<(), NodeError> {
        if index == 0 {
            return Err(adapter_error("applied index 0, but log indexes start at 1"));
        }

        let node = &self.hosts[self.index].node;
        let index = Index(index);
        let applied = node.last_applied();
        self.cluster()
            .check_index(index.0, node.log().last().index, "an applied entry at")?;
        let command = match number {
            Some(number) => Some(self.cluster().command(number)?.clone()),
            None => None,
        };

        self.show_observer();
        let node = self.external_node();
        let previous = std::mem::replace(&mut node.io.applied_by_node, index);
        // `apply_skipped_entries` has already applied this entry on the node's behalf.
        if previous < index && index <= applied && command.is_none() {
            return Ok(());
        }

        // Fill in the entries without a command that the node has skipped.
        for skipped in (applied.0 + 1..index.0).map(Index) {
            if self.is_known_command(skipped) {
                break;
            }
            self.apply_entry(skipped, None);
        }

        let outcome = self.apply_entry(index, command);
        self.record_applied(index.min(applied.next()), index);
        if let Some(number) = number {
            let cluster = self.cluster_mut();
            cluster.newest_applied_request = cluster.newest_applied_request.max(number);
            self.observer.on_external_command_applied(number);
        }

        let proposals = &mut self.external_node().io.proposals;
        let request = number.and_then(|number| proposals.remove(&number));
        if let Some(request) = request
            && let Some(outcome) = outcome
        {
            let body = ResponseBody::from_result(index, outcome);
            self.respond(request.client, request.sequence, body);
        }
        self.answer_reads();
        Ok(())
    }

    fn is_known_command(&mut self, index: Index) -> bool {
        let node = self.external_node();
        if let Some(entry) = node.log.get(index) {
            return entry.command().is_some();
        }
        if node.io.compacted_commands.contains(&index) {
            return true;
        }

        // Without the entry, go by the first server that applied this index.
        let first_applied = self.cluster().applied.get(index.0 as usize - 1);
        first_applied.is_some_and(Option::is_some)
    }

    /// Applies the committed entries without a command that follow the last applied one, since a
    /// node need not pass them on.
    pub(super) fn apply_skipped_entries(&mut self) {
        let first = self.external_node().applied.next();
        let mut next = first;
        while self.may_be_skipped(next) {
            self.apply_entry(next, None);
            next = next.next();
        }

        if next > first {
            self.record_applied(first, next.previous());
            self.answer_reads();
        }
    }

    /// Records the no-op entries that the snapshot of `step` is about to remove from the node's log.
    /// If the node skips them, nothing else shows that they had no command.
    pub(super) fn remember_compacted_no_ops(&mut self, step: &StepResult) {
        let cluster = self.external.as_mut().expect("the nodes are external");
        let log = &self.hosts[self.index].node.external_mut().log;
        if let Some(status) = &step.status
            && let Some(last) = log.get(Index(status.snapshot_index))
            && last.term.0 == status.snapshot_term
        {
            for entry in log.suffix(Index(cluster.applied.len() as u64 + 1)) {
                if entry.index <= last.index && matches!(entry.payload, Payload::Noop) {
                    cluster.compacted_no_ops.insert(entry.index);
                }
            }
        }
    }

    /// Handles a snapshot that ends at `last`, beyond the entries that any server has applied. That
    /// is legitimate if the remaining entries are no-ops, which are then applied here.
    fn apply_compacted_no_ops(&mut self, last: u64) -> Result<(), NodeError> {
        let cluster = self.cluster();
        let known = cluster.applied.len() as u64;

        // If logs are not reported, assume that they are no-ops. If one has a command after all,
        // the next server to apply that command disagrees with this one.
        let is_no_op = |index| {
            !cluster.capabilities.reports_log || cluster.compacted_no_ops.contains(&Index(index))
        };
        if known < last && (known + 1..=last).all(is_no_op) {
            self.restore_external(known)?;
            for index in known + 1..=last {
                self.apply_entry(Index(index), None);
            }
        }
        Ok(())
    }

    /// Returns whether the entry at `index` is committed and can be applied on the node's behalf.
    fn may_be_skipped(&self, index: Index) -> bool {
        let cluster = self.cluster();
        let node = &self.hosts[self.index].node;
        if index > node.commit_index() {
            return false;
        }

        match node.log().get(index).map(|entry| &entry.payload) {
            Some(Payload::Command(_)) => false,
            // If a change takes effect when it is applied, only the node knows when that is.
            Some(Payload::Configuration(_)) => {
                cluster.capabilities.membership != MembershipModel::OnApply
            }
            Some(Payload::Noop) => true,
            None if cluster.compacted_no_ops.contains(&index) => true,
            // Without the log, go by the first server that applied this index.
            None => cluster
                .applied
                .get(index.0 as usize - 1)
                .is_some_and(Option::is_none),
        }
    }

    fn apply_entry(&mut self, index: Index, command: Option<Command>) -> Option<CommandResult> {
        let cluster = self.external.as_mut().expect("the nodes are external");

        // The first server to apply an index defines what snapshots contain there.
        if index.0 == cluster.applied.len() as u64 + 1 {
            cluster.applied.push(command.clone());
        }

        let host = &mut self.hosts[self.index];
        let result = command
            .as_ref()
            .map(|command| host.store.apply(command, DEDUPLICATE));
        let node = host.node.external_mut();
        node.applied = index;
        node.update_configuration_index(cluster.capabilities.membership);

        // A node need not report its log, so the checker compares entries without their terms.
        let entry = Entry {
            index,
            term: Term(0),
            payload: command.map_or(Payload::Noop, Payload::Command),
        };
        self.observer
            .on_external_apply(node, &entry, result.as_ref(), &host.store);
        result.map(|result| result.outcome)
    }

    /// Adds applied entries to the current event, merging them with the preceding ones.
    fn record_applied(&mut self, first: Index, last: Index) {
        let server = self.hosts[self.index].id;
        match self.cx.event.effects.last_mut() {
            Some(Effect::Applied {
                server: by,
                last: end,
                ..
            }) if (*by, end.next()) == (server, first) => {
                *end = last;
            }
            _ => self.cx.event.effects.push(Effect::Applied {
                server,
                first,
                last,
            }),
        }
    }

    /// Replaces the state machine with its state after the entry at `index`.
    pub(super) fn restore_external(&mut self, index: u64) -> Result<(), NodeError> {
        let node = &self.hosts[self.index].node;
        let last = Index(index);
        let applied = node.last_applied();
        self.cluster()
            .check_index(index, node.log().last().index, "snapshot data for")?;

        // A cluster may start from a snapshot, which then covers only entries without commands.
        if self.cluster().requests.is_empty() {
            for skipped in applied.0 + 1..=index {
                self.apply_entry(Index(skipped), None);
            }
        }
        self.apply_compacted_no_ops(index)?;

        let cluster = self.external.as_ref().expect("the nodes are external");
        let host = &mut self.hosts[self.index];
        let node = host.node.external_mut();
        let previous = std::mem::replace(&mut node.io.applied_by_node, last);
        self.observer.on_external_restore(node, previous, last);
        node.applied = last;

        // A snapshot carries no data, so rebuild its state from the commands applied so far.
        host.store = Store::default();
        for command in cluster.applied.iter().take(index as usize).flatten() {
            host.store.apply(command, DEDUPLICATE);
        }

        let server = host.id;
        if last != applied {
            self.cx
                .event
                .effects
                .push(Effect::Restored { server, last });
        }
        self.answer_reads();
        Ok(())
    }
}

/// The operator.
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

    /// Queues a request for a snapshot if the node has applied `min_entries` since its latest
    /// snapshot and since the previous request. Returns whether it did.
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

        if let Input::ChangeMembership(change) = &input
            && self.cluster().capabilities.final_removal
        {
            let retired = &self.cluster().retired;
            if retired.iter().any(|&id| includes(change, id)) {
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
                Change::Replace { .. } => !includes(change, id),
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
fn includes(change: &Change, server: ServerId) -> bool {
    match change {
        Change::AddVoter(id) | Change::AddLearner(id) => *id == server.0,
        Change::Remove(_) => false,
        Change::Replace { voters, learners } => {
            voters.contains(&server.0) || learners.contains(&server.0)
        }
    }
}

fn remember(requests: &mut BTreeMap<u64, PendingRequest>, number: u64, request: PendingRequest) {
    if requests.len() >= MAX_PENDING_REQUESTS {
        // Numbers rise, so the first request is the oldest.
        requests.pop_first();
    }
    requests.insert(number, request);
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

/// Converts `change` for an external node, unless it has no effect or would leave no voter.
fn change_for(node: &ExternalNode, change: &CoreChange) -> Result<Change, ChangeRefusal> {
    let leader = node.leader;
    if leader != Some(node.config.id) {
        return Err(ChangeRefusal::NotLeader { leader });
    }
    let Some(members) = node.configuration.members() else {
        return Err(ChangeRefusal::NotLeader { leader });
    };

    let ids = |ids: &[ServerId]| ids.iter().map(|id| id.0).collect();
    let differs = |new| node.capabilities.commit_quorum.resize_members(new) != *members;
    match change {
        CoreChange::AddLearner(id) | CoreChange::Remove(id) if members.voters() == [*id] => {
            Err(ChangeRefusal::Configuration(ConfigurationError::NoVoters))
        }
        CoreChange::AddVoter(id) if !members.voters().contains(id) => Ok(Change::AddVoter(id.0)),
        CoreChange::AddLearner(id) if !members.learners().contains(id) => {
            Ok(Change::AddLearner(id.0))
        }
        CoreChange::Remove(id) if members.contains(*id) => Ok(Change::Remove(id.0)),
        CoreChange::Replace { members: new, .. } if differs(new) => Ok(Change::Replace {
            voters: ids(new.voters()),
            learners: ids(new.learners()),
        }),
        _ => Err(ChangeRefusal::NoEffect),
    }
}
