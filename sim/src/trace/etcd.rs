//! Exports a run in the format of etcd/raft's TLA+ trace validation, so that it can be checked
//! against the same specification.
//!
//! One simulator event can expand to several etcd events, each of which carries the server's state
//! at that point. The exporter keeps a shadow copy of each server and updates it note by note to
//! reconstruct these intermediate states. `docs/trace.md` lists the mapping and its omissions.

use raftworks_core::{
    Body, CommitReason, Configuration, Entry, Index, Message, Note, Payload, Role, ServerId,
    StepDownReason, Term,
};

use super::etcd_event::{
    ConfChange, EtcdEvent, EtcdMessage, EtcdState, changes_between, voter_ids,
};
use super::observer::voter_sets;
use crate::net::message::{Address, Packet};
use crate::node::command::Command;
use crate::node::host::Host;
use crate::world::World;
use crate::world::event::{Effect, Event, EventKind};

/// Converts a run, event by event, into etcd/raft trace events.
#[derive(Clone, Debug)]
pub struct EtcdTrace {
    servers: Vec<ShadowServer>,
}

/// A server's state as of the last emitted trace event.
#[derive(Clone, Debug)]
struct ShadowServer {
    id: ServerId,
    up: bool,
    incarnation: u32,
    role: Role,
    term: Term,
    vote: Option<ServerId>,
    commit: Index,
    last: Index,
    stable: Index,
    /// The last applied configuration, which is the one that etcd/raft uses.
    applied: Configuration,
    /// The latest configuration in the log.
    appended: Configuration,
}

impl EtcdTrace {
    /// Starts a trace. Also returns the events that describe each server's initial state.
    pub fn new(world: &World) -> (EtcdTrace, Vec<EtcdEvent>) {
        let servers: Vec<ShadowServer> =
            world.hosts().iter().map(ShadowServer::from_host).collect();
        let first = servers.iter().flat_map(ShadowServer::started).collect();
        (EtcdTrace { servers }, first)
    }

    /// Returns the trace events for the latest event in `world`, in order. Call this after every
    /// event.
    pub fn observe(&mut self, world: &World) -> Vec<EtcdEvent> {
        let mut out = Vec::new();
        let Some(event) = world.last_event() else {
            return out;
        };
        for (host, shadow) in world.hosts().iter().zip(&mut self.servers) {
            if !host.is_up() {
                shadow.up = false;
            } else if !shadow.up || shadow.incarnation != host.incarnation() {
                *shadow = ShadowServer::from_host(host);
                out.extend(shadow.started());
            } else {
                shadow.emit(host, event, world, &mut out);
            }
        }
        for added in world.hosts().iter().skip(self.servers.len()) {
            let shadow = ShadowServer::from_host(added);
            out.extend(shadow.started());
            self.servers.push(shadow);
        }
        out
    }
}

impl ShadowServer {
    fn from_host(host: &Host) -> ShadowServer {
        let node = host.node();
        ShadowServer {
            id: host.id(),
            up: host.is_up(),
            incarnation: host.incarnation(),
            role: node.role(),
            term: node.term(),
            vote: node.voted_for(),
            commit: node.commit_index(),
            last: node.log().last().index,
            stable: node.stable_index(),
            applied: node.configuration().clone(),
            appended: node.configuration().clone(),
        }
    }

    fn started(&self) -> [EtcdEvent; 2] {
        [self.event("InitState"), self.event("BecomeFollower")]
    }

    fn event(&self, name: &'static str) -> EtcdEvent {
        EtcdEvent {
            name,
            nid: self.id.to_string(),
            state: EtcdState {
                term: self.term.0,
                vote: self.vote.map_or(0, |id| id.0).to_string(),
                commit: self.commit.0,
            },
            role: match self.role {
                Role::Follower => "StateFollower",
                Role::PreCandidate => "StatePreCandidate",
                Role::Candidate => "StateCandidate",
                Role::Leader => "StateLeader",
            },
            log: self.last.0,
            conf: voter_ids(&self.applied),
            members: voter_sets(&self.appended),
            msg: None,
            prop: None,
        }
    }

    fn message_event(&self, name: &'static str, message: EtcdMessage) -> EtcdEvent {
        EtcdEvent {
            msg: Some(message),
            ..self.event(name)
        }
    }

    /// Emits this server's trace events for `event` and updates the shadow state to match.
    fn emit(&mut self, host: &Host, event: &Event, world: &World, out: &mut Vec<EtcdEvent>) {
        let emitted_before = out.len();
        let mut sends = self.sends(event, world);
        self.emit_cause(host, event, out);
        for (server, note) in &event.notes {
            if *server == self.id {
                if ends_leadership(note) && self.role == Role::Leader {
                    // Messages that it sent as leader must appear before it steps down.
                    self.emit_sends(&mut sends, out);
                }
                self.emit_note(note, host, out);
            }
        }
        self.emit_applied(host, event, out);
        let server = host.node();
        // Pick up any state changes that no note reported.
        self.role = server.role();
        self.term = server.term();
        self.vote = server.voted_for();
        self.commit = server.commit_index();
        self.last = server.log().last().index;
        self.stable = server.stable_index();
        self.appended = server.configuration().clone();
        self.emit_sends(&mut sends, out);
        if out.len() > emitted_before {
            out.push(self.event("Ready"));
        }
    }

    /// Returns the messages that this server sent in `event`.
    fn sends(&self, event: &Event, world: &World) -> Vec<(&'static str, EtcdMessage)> {
        let ids = event.sent.iter();
        let ids = ids.filter(|id| id.from == Address::Server(self.id));
        let sends = ids.filter_map(|id| match &world.in_flight_message(*id)?.packet {
            Packet::Raft(message) => sent(message),
            _ => None,
        });
        sends.collect()
    }

    /// Emits the messages of the current term and leaves the others in `sends`.
    fn emit_sends(&self, sends: &mut Vec<(&'static str, EtcdMessage)>, out: &mut Vec<EtcdEvent>) {
        for (name, message) in std::mem::take(sends) {
            if message.term == self.term.0 {
                out.push(self.message_event(name, message));
            } else {
                sends.push((name, message));
            }
        }
    }

    /// Emits the input that caused `event`: a received message or a completed write.
    fn emit_cause(&mut self, host: &Host, event: &Event, out: &mut Vec<EtcdEvent>) {
        match &event.kind {
            EventKind::Delivered {
                packet: Some(Packet::Raft(message)),
                ..
            } if message.to == self.id => {
                if let Some((name, message)) = received(message) {
                    out.push(self.message_event(name, message));
                }
            }
            EventKind::Written { server, .. } if *server == self.id => {
                // A leader acknowledges its own persisted entries, as a follower would.
                let stable = host.node().stable_index();
                if self.role == Role::Leader && stable > self.stable {
                    let message = EtcdMessage {
                        index: stable.0,
                        ..EtcdMessage::new("MsgAppResp", self.term, self.id, self.id)
                    };
                    out.push(self.message_event("ReceiveAppendEntriesResponse", message));
                }
            }
            _ => {}
        }
    }

    fn emit_note(&mut self, note: &Note, host: &Host, out: &mut Vec<EtcdEvent>) {
        match *note {
            Note::TermAdopted { new, .. } => {
                self.term = new;
                self.vote = None;
                self.role = Role::Follower;
                out.push(self.event("BecomeFollower"));
            }
            // The accompanying `TermAdopted` note emits `BecomeFollower`.
            Note::SteppedDown {
                reason: StepDownReason::HigherTerm { .. },
                ..
            } => {}
            Note::SteppedDown { .. } => {
                self.role = Role::Follower;
                out.push(self.event("BecomeFollower"));
            }
            Note::ElectionStarted { term, .. } => {
                self.term = term;
                self.vote = Some(self.id);
                self.role = Role::Candidate;
                out.push(self.event("BecomeCandidate"));
                let vote = EtcdMessage::new("MsgVoteResp", term, self.id, self.id);
                out.push(self.message_event("SendRequestVoteResponse", vote));
            }
            Note::VoteCounted { voter, .. } if voter == self.id => {
                let vote = EtcdMessage::new("MsgVoteResp", self.term, self.id, self.id);
                out.push(self.message_event("ReceiveRequestVoteResponse", vote));
            }
            Note::LeaderElected { .. } => {
                self.role = Role::Leader;
                out.push(self.event("BecomeLeader"));
            }
            Note::VoteGranted { candidate, .. } => self.vote = Some(candidate),
            Note::EntriesRemoved { first, .. } => self.last = first.previous(),
            Note::EntriesAppended { first, last } => self.emit_appended(first, last, host, out),
            Note::CommitAdvanced { index, reason } => {
                self.commit = index;
                if reason == CommitReason::Majority {
                    out.push(self.event("Commit"));
                }
            }
            Note::SnapshotInstalled { last, .. } => {
                self.last = self.last.max(last.index);
                self.commit = self.commit.max(last.index);
            }
            _ => {}
        }
    }

    fn emit_appended(&mut self, first: Index, last: Index, host: &Host, out: &mut Vec<EtcdEvent>) {
        for entry in host.node().log().range(first, last) {
            if self.role == Role::Leader {
                out.push(self.proposed(entry));
            }
            if let Payload::Configuration(configuration) = &entry.payload {
                self.appended = Configuration::clone(configuration);
            }
            self.last = entry.index;
        }
        if self.role == Role::Leader {
            let message = EtcdMessage {
                index: last.0,
                ..EtcdMessage::new("MsgAppResp", self.term, self.id, self.id)
            };
            out.push(self.message_event("SendAppendEntriesResponse", message));
        }
    }

    /// Returns the event for a leader's proposal of `entry`, with the state from before the append.
    fn proposed(&self, entry: &Entry<Command>) -> EtcdEvent {
        if let Payload::Configuration(configuration) = &entry.payload {
            let changes = changes_between(&self.appended, configuration);
            if !changes.is_empty() {
                return EtcdEvent {
                    prop: Some(ConfChange::new(changes, Vec::new())),
                    ..self.event("ChangeConf")
                };
            }
        }
        self.event("Replicate")
    }

    /// Emits the applied configuration changes. In etcd/raft, a configuration takes effect when it
    /// is applied.
    fn emit_applied(&mut self, host: &Host, event: &Event, out: &mut Vec<EtcdEvent>) {
        for effect in &event.effects {
            match effect {
                Effect::Applied {
                    server,
                    first,
                    last,
                } if *server == self.id => {
                    for entry in host.node().log().range(*first, *last) {
                        if let Payload::Configuration(configuration) = &entry.payload {
                            let [new, _] = voter_ids(configuration);
                            out.push(EtcdEvent {
                                prop: Some(ConfChange::new(Vec::new(), new)),
                                ..self.event("ApplyConfChange")
                            });
                            self.applied = Configuration::clone(configuration);
                        }
                    }
                }
                Effect::Restored { server, .. } if *server == self.id => {
                    self.applied = host.node().configuration().clone();
                }
                _ => {}
            }
        }
    }
}

fn ends_leadership(note: &Note) -> bool {
    matches!(note, Note::TermAdopted { .. } | Note::SteppedDown { .. })
}

/// Returns the event name and payload for sending `message`.
fn sent(message: &Message<Command>) -> Option<(&'static str, EtcdMessage)> {
    let converted = to_etcd_message(message)?;
    let name = match &message.body {
        Body::RequestVote { .. } => "SendRequestVoteRequest",
        Body::RequestVoteReply { .. } => "SendRequestVoteResponse",
        Body::AppendEntries { .. } => "SendAppendEntriesRequest",
        Body::InstallSnapshot { .. } => "SendSnapshot",
        _ => "SendAppendEntriesResponse",
    };
    Some((name, converted))
}

/// Returns the event name and payload for receiving `message`.
fn received(message: &Message<Command>) -> Option<(&'static str, EtcdMessage)> {
    let converted = to_etcd_message(message)?;
    let name = match &message.body {
        Body::RequestVote { .. } => "ReceiveRequestVoteRequest",
        Body::RequestVoteReply { .. } => "ReceiveRequestVoteResponse",
        Body::AppendEntries { .. } => "ReceiveAppendEntriesRequest",
        Body::InstallSnapshot { .. } => "ReceiveSnapshot",
        _ => "ReceiveAppendEntriesResponse",
    };
    Some((name, converted))
}

/// Converts `message` to its etcd/raft form. Returns `None` if the specification has no equivalent.
fn to_etcd_message(message: &Message<Command>) -> Option<EtcdMessage> {
    let base = |kind| EtcdMessage::new(kind, message.term, message.from, message.to);
    Some(match &message.body {
        Body::RequestVote { last, .. } => EtcdMessage {
            log_term: last.term.0,
            index: last.index.0,
            ..base("MsgVote")
        },
        Body::RequestVoteReply { granted } => EtcdMessage {
            reject: !granted,
            ..base("MsgVoteResp")
        },
        Body::AppendEntries {
            previous,
            entries,
            commit,
            ..
        } => EtcdMessage {
            entries: entries.len() as u64,
            log_term: previous.term.0,
            index: previous.index.0,
            commit: commit.0,
            ..base("MsgApp")
        },
        Body::AppendEntriesAccepted { match_index, .. } => EtcdMessage {
            index: match_index.0,
            ..base("MsgAppResp")
        },
        Body::AppendEntriesRejected { probed, hint, .. } => EtcdMessage {
            index: probed.0,
            log_term: hint.term.0,
            reject: true,
            reject_hint: hint.index.0,
            ..base("MsgAppResp")
        },
        // etcd/raft sends a snapshot as one message, so only the last chunk is reported.
        Body::InstallSnapshot {
            snapshot,
            done: true,
            ..
        } => EtcdMessage {
            entries: snapshot.last.index.0,
            ..base("MsgSnap")
        },
        Body::InstallSnapshotReply {
            last,
            installed: true,
            ..
        } => EtcdMessage {
            index: last.index.0,
            ..base("MsgAppResp")
        },
        _ => return None,
    })
}
