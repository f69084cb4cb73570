//! Checks that every state change of a simulated server is allowed by a small executable
//! specification of Raft (a refinement check).
//!
//! The specification expresses Raft's actions as guards over a server's observable state, in the
//! style of Ongaro's TLA+ specification. It knows nothing about the implementation. One event may
//! combine several actions, such as adopting a higher term and then granting a vote, and the event
//! must justify each part of the state change.
//!
//! The check examines entire logs, so it is off unless enabled with [`World::set_refinement`].

mod guards;

use std::fmt;

use raftworks_core::{HardState, Index, Role, ServerId, Term};

use crate::net::message::{Address, Packet};
use crate::node::host::Host;
use crate::world::World;
use crate::world::event::EventKind;

/// Maximum number of violations to retain.
const MAX_VIOLATIONS: usize = 10;

/// A state change that the specification does not allow.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RefinementViolation {
    /// Index of the event that caused the change.
    pub event: u64,
    /// Server whose state changed.
    pub server: ServerId,
    /// Part of the state that changed without justification.
    pub change: UnjustifiedChange,
}

/// A change to a server's state that no action of the specification justifies.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum UnjustifiedChange {
    /// The state changed in an event that does not involve the server.
    Unrelated,
    /// The state after a restart does not match the disk.
    Restart,
    /// The term changed without a message from a higher term (`UpdateTerm`) or a timeout
    /// (`Timeout`).
    Term,
    /// The vote changed without a request from an eligible candidate (`HandleRequestVoteRequest`).
    Vote,
    /// The role changed without `Timeout`, `BecomeLeader`, `UpdateTerm` or a message from the
    /// current leader.
    Role,
    /// The log changed without `ClientRequest`, `HandleAppendEntriesRequest` or a snapshot.
    Log,
    /// The commit index changed without `AdvanceCommitIndex`, a message from the leader or a
    /// snapshot.
    Commit,
    /// The last applied index decreased or exceeds the commit index.
    Applied,
}

impl fmt::Display for UnjustifiedChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            UnjustifiedChange::Unrelated => "changed state in an event that did not involve it",
            UnjustifiedChange::Restart => "started with a state that differs from its disk",
            UnjustifiedChange::Term => "changed its term without cause",
            UnjustifiedChange::Vote => "granted a vote without cause",
            UnjustifiedChange::Role => "changed its role without cause",
            UnjustifiedChange::Log => "changed its log without cause",
            UnjustifiedChange::Commit => "changed its commitIndex without cause",
            UnjustifiedChange::Applied => "applied an uncommitted entry",
        })
    }
}

impl fmt::Display for RefinementViolation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let RefinementViolation {
            event,
            server,
            change,
        } = self;
        write!(f, "event {event}: server {server} {change}")
    }
}

/// Abstract state of one server.
#[derive(Clone, PartialEq, Eq, Debug)]
struct AbstractState {
    up: bool,
    incarnation: u32,
    hard_state: HardState,
    role: Role,
    /// Term of each log entry, starting at index 1.
    log: Vec<Term>,
    /// Last index covered by a snapshot. Entries up to here are committed and in every leader's
    /// log.
    base: Index,
    commit: Index,
    applied: Index,
    /// Whether the configuration is joint.
    joint: bool,
    /// Servers whose votes it has received in its current term.
    votes: Vec<ServerId>,
}

impl AbstractState {
    /// Captures the current state of `host`. `before` supplies the terms of compacted entries.
    fn capture(host: &Host, before: &[Term]) -> AbstractState {
        let node = host.node();
        let log = node.log();
        let base = log.base();
        let mut terms = before.to_vec();
        terms.resize(base.index.0 as usize, Term(0));
        if let Some(last) = terms.last_mut() {
            *last = base.term;
        }
        let entries = log.range(base.index.next(), log.last().index);
        terms.extend(entries.map(|entry| entry.term));
        AbstractState {
            up: host.is_up(),
            incarnation: host.incarnation(),
            hard_state: HardState {
                term: node.term(),
                voted_for: node.voted_for(),
            },
            role: node.role(),
            log: terms,
            base: base.index,
            commit: node.commit_index(),
            applied: node.last_applied(),
            joint: node.configuration().is_joint(),
            votes: Vec::new(),
        }
    }

    fn term(&self) -> Term {
        self.hard_state.term
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        match index {
            Index::ZERO => Some(Term(0)),
            _ => self.log.get(index.0 as usize - 1).copied(),
        }
    }
}

/// Checks each event of a run against the specification.
#[derive(Clone, Debug)]
pub(crate) struct RefinementChecker {
    nodes: Vec<AbstractState>,
    violations: Vec<RefinementViolation>,
}

impl RefinementChecker {
    pub(crate) fn new(hosts: &[Host]) -> RefinementChecker {
        RefinementChecker {
            nodes: hosts
                .iter()
                .map(|host| AbstractState::capture(host, &[]))
                .collect(),
            violations: Vec::new(),
        }
    }

    pub(crate) fn violations(&self) -> &[RefinementViolation] {
        &self.violations
    }

    /// Checks the state changes made by the latest event.
    pub(crate) fn observe(&mut self, world: &World) {
        let Some(event) = world.last_event() else {
            return;
        };
        for added in world.hosts().iter().skip(self.nodes.len()) {
            self.nodes.push(AbstractState::capture(added, &[]));
        }
        for (index, host) in world.hosts().iter().enumerate() {
            let old = &self.nodes[index];
            let mut new = AbstractState::capture(host, &old.log);
            let unjustified = if may_affect(&event.kind, host.id()) {
                new.votes = guards::votes(old, &new, event);
                guards::find_unjustified_change(old, &new, host, event)
            } else {
                new.votes.clone_from(&old.votes);
                (*old != new).then_some(UnjustifiedChange::Unrelated)
            };
            if let Some(change) = unjustified
                && self.violations.len() < MAX_VIOLATIONS
            {
                self.violations.push(RefinementViolation {
                    event: event.number,
                    server: host.id(),
                    change,
                });
            }
            self.nodes[index] = new;
        }
    }
}

/// Returns whether an event of this kind may change the state of `server`.
fn may_affect(kind: &EventKind, server: ServerId) -> bool {
    match kind {
        EventKind::Delivered { message, packet } => {
            let serves = !matches!(packet, Some(Packet::Response(_)));
            serves && message.to == Address::Server(server)
        }
        EventKind::DeadlinePassed { server: other }
        | EventKind::Written { server: other, .. }
        | EventKind::Applied { server: other }
        | EventKind::Polled { server: other }
        | EventKind::WriteFailed { server: other, .. } => *other == server,
        EventKind::Lost { .. } | EventKind::ClientActed { .. } | EventKind::Narrated => false,
        EventKind::Acted { .. } => true,
    }
}
