//! Server-side handling of client requests: proposing commands, serving reads and responding.

use std::sync::Arc;

use raftworks_core::{Index, ProposeRefusal, ReadId, ReadKind, ReadRefusal, ServerId};

use crate::client::{ClientId, Invocation, ReadMode, Request, Response, ResponseBody};
use crate::net::message::{Address, Packet};
use crate::node::command::{Command, CommandKind, CommandResult};
use crate::node::disk::DiskState;
use crate::node::host::{Host, PendingClientCommand, PendingClientRead};
use crate::node::raft::{NodeInput, NodeReply};
use crate::world::World;
use crate::world::event::{Effect, RequestRefusal};
use crate::world::rule::Rule;

impl ResponseBody {
    /// Returns the response to a command that was applied at `index`.
    pub(crate) fn from_result(index: Index, result: CommandResult) -> ResponseBody {
        match result {
            CommandResult::Value { value } => ResponseBody::Value {
                value,
                applied: index,
            },
            outcome => ResponseBody::Done { index, outcome },
        }
    }
}

impl World {
    /// Handles a client request that has arrived at `server`.
    pub(crate) fn serve(&mut self, server: ServerId, request: &Request) {
        let host_index = World::host_index(server);
        if let Some(driver) = self.external_driver() {
            return (driver.serve)(self, host_index, request);
        }
        let client = request.client;
        let command = match &request.invocation {
            Invocation::Command(command) => command.clone(),
            Invocation::Read {
                sequence,
                key,
                mode,
            } => return self.serve_read(server, client, *sequence, (key, *mode)),
        };
        self.serve_command(host_index, command);
    }

    fn serve_command(&mut self, host_index: usize, command: Command) {
        let server = self.hosts[host_index].id;
        let (client, sequence) = (command.client(), command.sequence());
        let host = &mut self.hosts[host_index];
        if host.disk.state() == DiskState::Full {
            return self.refuse(server, client, sequence, RequestRefusal::DiskFull);
        }
        let reply = host.step(self.now, NodeInput::Propose(command));
        // Register the client before driving the server: with rules disabled, the entry may be
        // applied immediately.
        if let NodeReply::Proposed(position) = reply {
            let pending = PendingClientCommand {
                term: position.term,
                client,
                sequence,
                outcome: None,
            };
            host.pending_commands.insert(position.index, pending);
        }
        self.drain_outputs(host_index);
        let NodeReply::Denied(refusal) = reply else {
            return;
        };
        match refusal {
            RequestRefusal::Write(ProposeRefusal::NotLeader { leader }) => {
                self.event.effects.push(Effect::Redirected {
                    client,
                    by: server,
                    leader,
                });
                self.respond(server, client, sequence, ResponseBody::NotLeader { leader });
            }
            _ => self.refuse(server, client, sequence, refusal),
        }
    }

    /// Refuses a request with `ResponseBody::Busy`, which lets the client retry later.
    fn refuse(&mut self, by: ServerId, client: ClientId, sequence: u64, reason: RequestRefusal) {
        self.event
            .effects
            .push(Effect::Refused { client, by, reason });
        self.respond(by, client, sequence, ResponseBody::Busy);
    }

    /// Responds to the clients that are waiting on this server for the applied entries
    /// `first..=last`.
    pub(super) fn respond_to_applied(&mut self, host_index: usize, first: Index, last: Index) {
        let server = self.hosts[host_index].id;
        while let Some(entry) = self.hosts[host_index].pending_commands.first_entry()
            && *entry.key() <= last
        {
            let (index, pending) = entry.remove_entry();
            let in_order = index >= first || !self.settings.options.rules.never_disabled();
            debug_assert!(in_order, "entries are applied in order");
            let term = self.hosts[host_index].node.log().term_at(index);
            let result = pending.outcome.filter(|_| term == Some(pending.term));
            let body = match result {
                Some(result) => ResponseBody::from_result(index, result),
                None => ResponseBody::Overwritten,
            };
            self.respond(server, pending.client, pending.sequence, body);
        }
    }

    /// Handles pending commands when a leader steps down.
    ///
    /// They may still commit, so their clients normally get no response. With
    /// `Rule::StepDownIsNoFailure` disabled, the commands are wrongly reported as failed.
    pub(super) fn on_step_down(&mut self, host_index: usize) {
        let rules = self.settings.options.rules;
        if rules.is_enabled(Rule::StepDownIsNoFailure) {
            return;
        }
        let host = &mut self.hosts[host_index];
        let server = host.id;
        for pending in std::mem::take(&mut host.pending_commands).into_values() {
            self.respond(
                server,
                pending.client,
                pending.sequence,
                ResponseBody::Failed,
            );
        }
    }

    fn serve_read(
        &mut self,
        server: ServerId,
        client: ClientId,
        sequence: u64,
        (key, mode): (&Arc<str>, ReadMode),
    ) {
        let host_index = World::host_index(server);
        let kind = match mode {
            ReadMode::Index => ReadKind::Index,
            ReadMode::Lease => ReadKind::Lease,
            ReadMode::Stale => return self.respond_with_value(host_index, client, sequence, key),
            ReadMode::Log => {
                let key = Arc::clone(key);
                let command = Command::with_kind(client, sequence, sequence, key, CommandKind::Get);
                return self.serve_command(host_index, command);
            }
        };
        if self.is_stale_leader(host_index) {
            self.coverage.record_near_miss(kind);
        }
        let host = &mut self.hosts[host_index];
        // Register the client before driving the server, because a lease read completes
        // immediately.
        let reply = host.step(self.now, NodeInput::Read(kind));
        if let NodeReply::ReadStarted(read) = reply {
            host.pending_reads.push(PendingClientRead {
                read,
                client,
                sequence,
                key: Arc::clone(key),
            });
        }
        self.drain_outputs(host_index);
        if let NodeReply::Denied(RequestRefusal::Read(refusal)) = reply {
            self.refuse_read(server, client, sequence, refusal);
        }
    }

    /// Returns whether this server considers itself leader although a leader of a higher term has
    /// committed more entries.
    fn is_stale_leader(&self, host_index: usize) -> bool {
        let host = &self.hosts[host_index];
        let (term, commit) = (host.node.term(), host.node.commit_index());
        let supersedes = |other: &Host| {
            let node = &other.node;
            other.is_leader() && node.term() > term && node.commit_index() > commit
        };
        host.is_leader() && self.hosts.iter().any(supersedes)
    }

    /// Responds to a pending read that the server has confirmed or refused.
    pub(super) fn finish_read(
        &mut self,
        host_index: usize,
        read: ReadId,
        refusal: Option<ReadRefusal>,
    ) {
        let host = &mut self.hosts[host_index];
        let position = host.pending_reads.iter().position(|it| it.read == read);
        self.checker
            .check_contract(host.id, "Server::read", position.is_some());
        let Some(position) = position else {
            return;
        };
        let pending = host.pending_reads.remove(position);
        let server = host.id;
        match refusal {
            None => {
                self.respond_with_value(host_index, pending.client, pending.sequence, &pending.key);
            }
            Some(refusal) => {
                self.refuse_read(server, pending.client, pending.sequence, refusal);
            }
        }
    }

    pub(crate) fn respond_with_value(
        &mut self,
        host_index: usize,
        client: ClientId,
        sequence: u64,
        key: &str,
    ) {
        let host = &self.hosts[host_index];
        let (server, applied) = (host.id, host.node.last_applied());
        let value = host.store.get_shared(key);
        self.event.effects.push(Effect::ReadAnswered {
            client,
            by: server,
            applied,
        });
        self.respond(
            server,
            client,
            sequence,
            ResponseBody::Value { value, applied },
        );
    }

    fn refuse_read(
        &mut self,
        server: ServerId,
        client: ClientId,
        sequence: u64,
        refusal: ReadRefusal,
    ) {
        let body = match refusal {
            ReadRefusal::NotLeader { leader } => {
                self.event.effects.push(Effect::Redirected {
                    client,
                    by: server,
                    leader,
                });
                ResponseBody::NotLeader { leader }
            }
            _ => return self.refuse(server, client, sequence, RequestRefusal::Read(refusal)),
        };
        self.respond(server, client, sequence, body);
    }

    pub(crate) fn respond(
        &mut self,
        server: ServerId,
        client: ClientId,
        sequence: u64,
        body: ResponseBody,
    ) {
        let response = Response { sequence, body };
        let (from, to) = (Address::Server(server), Address::Client(client));
        self.send_packet(from, to, Packet::Response(response));
    }
}
