//! Server-side handling of client requests: proposing commands, serving reads and responding.

use std::sync::Arc;

use raftworks_core::{Index, ProposeRefusal, ReadId, ReadKind, ReadRefusal, ServerId};

use crate::client::{Answer, ClientId, Invocation, ReadMode, Request, Response};
use crate::net::message::{Address, Packet};
use crate::node::command::{Change, Command, Outcome};
use crate::node::disk::DiskState;
use crate::node::host::{Host, Reading, Waiting};
use crate::node::raft::{NodeInput, NodeReply};
use crate::world::World;
use crate::world::event::{Denial, Effect};
use crate::world::rule::Rule;

impl World {
    /// Handles a client request that has arrived at `server`.
    pub(crate) fn serve(&mut self, server: ServerId, request: &Request) {
        let place = World::place_of(server);
        let client = request.client;
        let command = match &request.invocation {
            Invocation::Command(command) => command.clone(),
            Invocation::Read {
                sequence,
                key,
                mode,
            } => return self.serve_read(server, client, *sequence, (key, *mode)),
        };
        self.serve_command(place, command);
    }

    fn serve_command(&mut self, place: usize, command: Command) {
        let server = self.hosts[place].id;
        let (client, sequence) = (command.client(), command.sequence());
        let host = &mut self.hosts[place];
        // With `check_disk`, a leader accepts the command despite a full disk. The stalled write
        // makes it step down, and a follower that has stored the entry takes over.
        let watches = host.node.is_leader() && host.node.config().check_disk;
        if host.disk.state() == DiskState::Full && !watches {
            return self.refuse(server, client, sequence, Denial::DiskFull);
        }
        let reply = host.step(self.now, NodeInput::Propose(command));
        // Register the client before driving the server: with rules disabled, the entry may be
        // applied immediately.
        if let NodeReply::Proposed(position) = reply {
            let waiting = Waiting {
                term: position.term,
                client,
                sequence,
                outcome: None,
            };
            host.waiting.insert(position.index, waiting);
        }
        self.drain_outputs(place);
        let NodeReply::Denied(denial) = reply else {
            return;
        };
        match denial {
            Denial::Write(ProposeRefusal::NotLeader { leader }) => {
                self.event.effects.push(Effect::Redirected {
                    client,
                    by: server,
                    leader,
                });
                self.respond(server, client, sequence, Answer::NotLeader { leader });
            }
            _ => self.refuse(server, client, sequence, denial),
        }
    }

    /// Refuses a request with `Answer::Busy`, which lets the client retry later.
    fn refuse(&mut self, by: ServerId, client: ClientId, sequence: u64, why: Denial) {
        self.event.effects.push(Effect::Refused { client, by, why });
        self.respond(by, client, sequence, Answer::Busy);
    }

    /// Responds to the clients that are waiting on this server for the applied entries
    /// `first..=last`.
    pub(super) fn answer_clients(&mut self, place: usize, first: Index, last: Index) {
        let server = self.hosts[place].id;
        while let Some(first_waiting) = self.hosts[place].waiting.first_entry()
            && *first_waiting.key() <= last
        {
            let (index, waiting) = first_waiting.remove_entry();
            let in_order = index >= first || !self.settings.options.rules.never_any();
            debug_assert!(in_order, "entries are applied in order");
            let term = self.hosts[place].node.log().term_at(index);
            let own = waiting.outcome.filter(|_| term == Some(waiting.term));
            let answer = match own {
                Some(Outcome::Value { value }) => Answer::Value {
                    value,
                    applied: index,
                },
                Some(outcome) => Answer::Done { index, outcome },
                None => Answer::Overwritten,
            };
            self.respond(server, waiting.client, waiting.sequence, answer);
        }
    }

    /// Handles pending commands when a leader steps down.
    ///
    /// They may still commit, so their clients normally get no response. With
    /// `Rule::StepDownIsNoFailure` disabled, the commands are wrongly reported as failed.
    pub(super) fn stepped_down(&mut self, place: usize) {
        let rules = self.settings.options.rules;
        if rules.keep(Rule::StepDownIsNoFailure) {
            return;
        }
        let host = &mut self.hosts[place];
        let server = host.id;
        for waiting in std::mem::take(&mut host.waiting).into_values() {
            self.respond(server, waiting.client, waiting.sequence, Answer::Failed);
        }
    }

    fn serve_read(
        &mut self,
        server: ServerId,
        client: ClientId,
        sequence: u64,
        (key, mode): (&Arc<str>, ReadMode),
    ) {
        let place = World::place_of(server);
        let kind = match mode {
            ReadMode::Index => ReadKind::Index,
            ReadMode::Lease => ReadKind::Lease,
            ReadMode::Stale => return self.answer_value(place, client, sequence, key),
            ReadMode::Log => {
                let key = Arc::clone(key);
                let command = Command::with(client, sequence, sequence, key, Change::Get);
                return self.serve_command(place, command);
            }
        };
        if self.is_replaced(place) {
            self.coverage.nearly_stale(kind);
        }
        let host = &mut self.hosts[place];
        // Register the client before driving the server, because a lease read completes
        // immediately.
        let reply = host.step(self.now, NodeInput::Read(kind));
        if let NodeReply::ReadStarted(read) = reply {
            host.reading.push(Reading {
                read,
                client,
                sequence,
                key: Arc::clone(key),
            });
        }
        self.drain_outputs(place);
        if let NodeReply::Denied(Denial::Read(refusal)) = reply {
            self.refuse_read(server, client, sequence, refusal);
        }
    }

    /// Returns whether this server considers itself leader although a leader of a higher term has
    /// committed more entries.
    fn is_replaced(&self, place: usize) -> bool {
        let host = &self.hosts[place];
        let (term, commit) = (host.node.term(), host.node.commit_index());
        let replaces = |other: &Host| {
            let server = &other.node;
            other.leads() && server.term() > term && server.commit_index() > commit
        };
        host.leads() && self.hosts.iter().any(replaces)
    }

    /// Responds to a pending read that the server has confirmed or refused.
    pub(super) fn answer_read(&mut self, place: usize, read: ReadId, refusal: Option<ReadRefusal>) {
        let host = &mut self.hosts[place];
        let Some(found) = host.reading.iter().position(|reading| reading.read == read) else {
            return;
        };
        let reading = host.reading.remove(found);
        let server = host.id;
        match refusal {
            None => self.answer_value(place, reading.client, reading.sequence, &reading.key),
            Some(refusal) => {
                self.refuse_read(server, reading.client, reading.sequence, refusal);
            }
        }
    }

    fn answer_value(&mut self, place: usize, client: ClientId, sequence: u64, key: &str) {
        let host = &self.hosts[place];
        let (server, applied) = (host.id, host.node.last_applied());
        let value = host.store.shared(key);
        self.event.effects.push(Effect::ReadAnswered {
            client,
            by: server,
            applied,
        });
        self.respond(server, client, sequence, Answer::Value { value, applied });
    }

    fn refuse_read(
        &mut self,
        server: ServerId,
        client: ClientId,
        sequence: u64,
        refusal: ReadRefusal,
    ) {
        let answer = match refusal {
            ReadRefusal::NotLeader { leader } => {
                self.event.effects.push(Effect::Redirected {
                    client,
                    by: server,
                    leader,
                });
                Answer::NotLeader { leader }
            }
            _ => return self.refuse(server, client, sequence, Denial::Read(refusal)),
        };
        self.respond(server, client, sequence, answer);
    }

    fn respond(&mut self, server: ServerId, client: ClientId, sequence: u64, answer: Answer) {
        let response = Response { sequence, answer };
        let (from, to) = (Address::Server(server), Address::Client(client));
        self.launch(from, to, Packet::Response(response));
    }
}
