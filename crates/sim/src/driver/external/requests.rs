//! Connects an external node to the simulator's clients. The node sees a request only as a number.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_core::Index;

use crate::driver::Driver;
use crate::event::Effect;
use crate::external::{Input, NodeError};
use crate::host::PendingRequest;
use crate::kv::{ClientId, Command, Invocation, ReadMode, Request, ResponseBody};

/// The number of unanswered proposals or reads that a server remembers. Clients have long given up
/// on older ones.
const MAX_PENDING_REQUESTS: usize = 1_024;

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

        let number = self.register_request(None);
        let read = self.pending_request(client, sequence, Arc::clone(key));
        remember(&mut self.external_node().io.reads, number, read);
        self.drive_external(to_input(number));
    }

    fn propose_external(&mut self, command: Command) {
        let client = command.client();
        let sequence = command.sequence();
        let key = Arc::clone(command.shared_key());

        let number = self.register_request(Some(command));
        let proposal = self.pending_request(client, sequence, key);
        remember(&mut self.external_node().io.proposals, number, proposal);
        self.drive_external(Input::Propose(number));
    }

    fn pending_request(&self, client: ClientId, sequence: u64, key: Arc<str>) -> PendingRequest {
        PendingRequest {
            arrived_at: self.cx.now,
            sent_before: self.cluster().sent,
            client,
            sequence,
            key,
            read_index: None,
        }
    }

    fn register_request(&mut self, command: Option<Command>) -> u64 {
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

    pub(super) fn answer_reads(&mut self) {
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
                .on_external_read(server, read.arrived_at, read.sent_before, has_leases);
            self.respond_with_value(read.client, read.sequence, &read.key);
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
