//! Server-side handling of client requests: proposing commands, serving reads and responding.

use std::sync::Arc;

use raftworks_core::{Index, ProposeRefusal, ReadId, ReadKind, ReadRefusal, ServerId};

use crate::driver::Driver;
use crate::event::{Effect, RequestRefusal};
use crate::host::{DiskState, NodeInput, NodeReply, PendingClientCommand, PendingClientRead};
use crate::kv::{ClientId, Command, CommandKind, Invocation, ReadMode, Request, ResponseBody};
use crate::settings::Rule;

impl Driver<'_> {
    /// Handles a client's request.
    pub(in crate::driver) fn serve_core(&mut self, request: &Request) {
        let server = self.id();
        let client = request.client;
        let command = match &request.invocation {
            Invocation::Command(command) => command.clone(),
            Invocation::Read {
                sequence,
                key,
                mode,
            } => return self.serve_read(server, client, *sequence, (key, *mode)),
        };
        self.serve_command(command);
    }

    fn serve_command(&mut self, command: Command) {
        let server = self.hosts[self.index].id;
        let (client, sequence) = (command.client(), command.sequence());
        if self.hosts[self.index].disk.state() == DiskState::Full {
            return self.refuse(server, client, sequence, RequestRefusal::DiskFull);
        }
        let reply = self.step(NodeInput::Propose(command));
        // Register the client before driving the server: with rules disabled, the entry may be
        // applied immediately.
        if let NodeReply::Proposed(position) = reply {
            let pending = PendingClientCommand {
                term: position.term,
                client,
                sequence,
                outcome: None,
            };
            self.hosts[self.index]
                .pending_commands
                .insert(position.index, pending);
        }
        self.drain_outputs();
        let NodeReply::Denied(refusal) = reply else {
            return;
        };
        match refusal {
            RequestRefusal::Write(ProposeRefusal::NotLeader { leader }) => {
                self.cx.event.effects.push(Effect::Redirected {
                    client,
                    by: server,
                    leader,
                });
                self.respond(client, sequence, ResponseBody::NotLeader { leader });
            }
            _ => self.refuse(server, client, sequence, refusal),
        }
    }

    /// Refuses a request with `ResponseBody::Busy`, which lets the client retry later.
    fn refuse(&mut self, by: ServerId, client: ClientId, sequence: u64, reason: RequestRefusal) {
        self.cx
            .event
            .effects
            .push(Effect::Refused { client, by, reason });
        self.respond(client, sequence, ResponseBody::Busy);
    }

    /// Responds to the clients that are waiting on this server for the applied entries
    /// `first..=last`.
    pub(super) fn respond_to_applied(&mut self, first: Index, last: Index) {
        while let Some(entry) = self.hosts[self.index].pending_commands.first_entry()
            && *entry.key() <= last
        {
            let (index, pending) = entry.remove_entry();
            let in_order = index >= first || !self.cx.settings.options.rules.never_disabled();
            debug_assert!(in_order, "entries are applied in order");
            let term = self.hosts[self.index].node.log().term_at(index);
            let body = match pending.outcome {
                // The same index and term identify the same entry (§5.3).
                Some(result) if term == Some(pending.term) => {
                    ResponseBody::from_result(index, result)
                }
                _ => ResponseBody::Overwritten,
            };
            self.respond(pending.client, pending.sequence, body);
        }
    }

    /// Handles pending commands when a leader steps down.
    ///
    /// They may still commit, so their clients normally get no response. With
    /// `Rule::StepDownIsNoFailure` disabled, the commands are wrongly reported as failed.
    pub(super) fn on_step_down(&mut self) {
        let rules = self.cx.settings.options.rules;
        if rules.is_enabled(Rule::StepDownIsNoFailure) {
            return;
        }
        let host = &mut self.hosts[self.index];
        for pending in std::mem::take(&mut host.pending_commands).into_values() {
            self.respond(pending.client, pending.sequence, ResponseBody::Failed);
        }
    }

    fn serve_read(
        &mut self,
        server: ServerId,
        client: ClientId,
        sequence: u64,
        (key, mode): (&Arc<str>, ReadMode),
    ) {
        let kind = match mode {
            ReadMode::Index => ReadKind::Index,
            ReadMode::Lease => ReadKind::Lease,
            ReadMode::Stale => return self.respond_with_value(client, sequence, key),
            ReadMode::Log => {
                let key = Arc::clone(key);
                let command = Command::with_kind(client, sequence, sequence, key, CommandKind::Get);
                return self.serve_command(command);
            }
        };
        self.observer.on_read_requested(server, self.hosts, kind);
        // Register the client before driving the server, because a lease read completes
        // immediately.
        let reply = self.step(NodeInput::Read(kind));
        if let NodeReply::ReadStarted(read) = reply {
            self.hosts[self.index]
                .pending_reads
                .push(PendingClientRead {
                    read,
                    client,
                    sequence,
                    key: Arc::clone(key),
                });
        }
        self.drain_outputs();
        if let NodeReply::Denied(RequestRefusal::Read(refusal)) = reply {
            self.refuse_read(server, client, sequence, refusal);
        }
    }

    /// Responds to a pending read that the server has confirmed or refused.
    pub(super) fn finish_read(&mut self, read: ReadId, refusal: Option<ReadRefusal>) {
        let host = &mut self.hosts[self.index];
        let position = host
            .pending_reads
            .iter()
            .position(|pending| pending.read == read);
        self.observer
            .on_api_used(host.id, "Server::read", position.is_some());
        let Some(position) = position else {
            return;
        };
        let pending = host.pending_reads.remove(position);
        let server = host.id;
        match refusal {
            None => {
                self.respond_with_value(pending.client, pending.sequence, &pending.key);
            }
            Some(refusal) => {
                self.refuse_read(server, pending.client, pending.sequence, refusal);
            }
        }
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
                self.cx.event.effects.push(Effect::Redirected {
                    client,
                    by: server,
                    leader,
                });
                ResponseBody::NotLeader { leader }
            }
            _ => return self.refuse(server, client, sequence, RequestRefusal::Read(refusal)),
        };
        self.respond(client, sequence, body);
    }
}
