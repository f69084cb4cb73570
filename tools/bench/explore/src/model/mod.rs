//! Defines a small Raft cluster as a state machine for the model checker to explore. Each
//! transition is one event, such as a message delivery, a timeout or a crash.

mod recovery;

use std::collections::{BTreeMap, HashSet};
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex};

use raftworks_core::{Change, Config, Configuration, Entry, Role, ServerId, Time};
use stateright::{Model, Property};

use crate::fingerprint::fingerprint_of;
use crate::node::{Command, DiskMode, Effects, Node, RaftMessage};
use crate::properties::{committed_is_durable, has_conflict, leader_completeness, log_matching};

/// Cache of states from which the cluster is known to recover. The key is the list of node
/// fingerprints, because in-flight messages do not affect the result.
pub type RecoverableStates = Arc<Mutex<HashSet<Vec<u64>>>>;

/// Limits that make the state space finite. Counts apply to the whole cluster, not to each server.
#[derive(Clone, Debug)]
pub struct Bounds {
    pub servers: u64,
    /// Number of servers, starting from the first, whose election timers may fire.
    pub candidates: usize,
    /// Whether server 1 is already the established leader of term 1 in the initial state.
    pub elected: bool,
    /// Highest term in which a server may campaign.
    pub terms: u64,
    /// Maximum number of commands proposed.
    pub commands: u8,
    /// Membership changes, in the order in which they are proposed.
    pub changes: &'static [Change],
    /// If set, checks in every state that a leader could be elected and commit its log once the
    /// faults stop.
    pub recoverable: Option<RecoverableStates>,
    /// Maximum number of crashes.
    pub crashes: u8,
    /// Maximum number of heartbeats, which trigger the retransmission of lost messages.
    pub heartbeats: u8,
    /// Maximum number of duplicated messages.
    pub duplicates: u8,
    /// Whether PreVote is enabled.
    pub pre_vote: bool,
    /// Timing of disk writes and their acknowledgments.
    pub disk_mode: DiskMode,
}

impl Bounds {
    /// Smallest bounds that allow a change of leader among three servers.
    pub const MINIMAL: Bounds = Bounds {
        servers: 3,
        candidates: 2,
        elected: true,
        terms: 2,
        commands: 0,
        changes: &[],
        recoverable: None,
        crashes: 0,
        heartbeats: 0,
        duplicates: 0,
        pre_vote: false,
        disk_mode: DiskMode::Slow,
    };

    fn config(&self, id: ServerId) -> Config {
        Config {
            pre_vote: self.pre_vote,
            ..Config::new(id)
        }
    }

    /// Returns the initial configuration.
    pub(crate) fn members(&self) -> Configuration {
        let all: Vec<ServerId> = (1..=self.servers).map(ServerId).collect();
        Configuration::new(all).expect("voters")
    }

    /// Returns whether every message must be valid, which is not the case if disks lie.
    fn expects_valid_messages(&self) -> bool {
        self.disk_mode != DiskMode::Lying
    }
}

/// Global state of the model: servers, network and the history that the properties need.
#[derive(Clone, Debug)]
pub struct Cluster {
    pub(crate) nodes: Vec<Arc<Node>>,
    /// In-flight messages by fingerprint, each with its number of copies. A message may be
    /// delivered at any time or never, which models reordering and loss.
    network: BTreeMap<u64, (Arc<RaftMessage>, u8)>,

    // How often each limited event has happened so far. `Bounds` has a limit of the same name.
    duplicates: u8,
    commands: u8,
    changes: u8,
    crashes: u8,
    heartbeats: u8,

    /// Leader of each term so far.
    pub(crate) leaders: BTreeMap<u64, ServerId>,
    /// Entry at each index, as applied by the first server to reach it.
    pub(crate) applied: Vec<Entry<Command>>,
    /// Whether two servers have applied different entries at the same index.
    applied_conflict: bool,
    /// Whether some term has had two leaders.
    second_leader: bool,
}

impl PartialEq for Cluster {
    fn eq(&self, other: &Cluster) -> bool {
        self.fingerprints() == other.fingerprints()
            && in_flight(self).eq(in_flight(other))
            && self.counters() == other.counters()
            && self.leaders == other.leaders
            && self.applied == other.applied
            && (self.applied_conflict, self.second_leader)
                == (other.applied_conflict, other.second_leader)
    }
}

impl Hash for Cluster {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        for node in &self.nodes {
            hasher.write_u64(node.fingerprint());
        }
        for (key, copies) in in_flight(self) {
            hasher.write_u64(key);
            hasher.write_u8(copies);
        }
        hasher.write(&self.counters());
        self.leaders.hash(hasher);
        let flags = [self.applied_conflict, self.second_leader];
        (self.applied.len(), flags).hash(hasher);
        for entry in &self.applied {
            hasher.write_u64(entry.term.0);
        }
    }
}

fn in_flight(state: &Cluster) -> impl Iterator<Item = (u64, u8)> + '_ {
    state
        .network
        .iter()
        .map(|(&key, (_, copies))| (key, *copies))
}

/// A transition of the model. Servers are identified by their zero-based position in the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Transition {
    /// A server's election timer fires.
    TimeOut(usize),
    /// A leader's heartbeat timer fires.
    Heartbeat(usize),
    /// A client proposes a command to a leader.
    Propose(usize),
    /// A leader is asked to make the next membership change.
    Change(usize),
    /// A server's oldest pending write completes.
    Written(usize),
    /// A server crashes and restarts. The second field is the number of pending writes that reach
    /// the disk first.
    Crash(usize, usize),
    /// A message is delivered.
    Deliver {
        /// Fingerprint of the message.
        message: u64,
        /// Whether a copy stays in the network.
        duplicate: bool,
    },
}

impl Cluster {
    fn fingerprints(&self) -> Vec<u64> {
        self.nodes.iter().map(|node| node.fingerprint()).collect()
    }

    fn first_with_pending_write(&self) -> Option<usize> {
        self.nodes
            .iter()
            .position(|node| node.pending_write_count() > 0)
    }

    fn next_write_or_delivery(&self) -> Option<Transition> {
        if let Some(slot) = self.first_with_pending_write() {
            return Some(Transition::Written(slot));
        }
        let &message = self.network.keys().next()?;
        Some(Transition::Deliver {
            message,
            duplicate: false,
        })
    }

    /// Returns the counts of the transitions that [`Bounds`] limits.
    fn counters(&self) -> [u8; 5] {
        [
            self.commands,
            self.changes,
            self.crashes,
            self.heartbeats,
            self.duplicates,
        ]
    }

    fn record(&mut self, slot: usize, (node, effects): (Node, Effects)) {
        for message in effects.sent {
            let key = fingerprint_of(&message);
            let (_, copies) = self.network.entry(key).or_insert((Arc::new(message), 0));
            *copies += 1;
        }

        for entry in effects.applied {
            let offset = entry.index.0 as usize - 1;
            match self.applied.get(offset) {
                Some(other) => self.applied_conflict |= *other != entry,
                // Entries are applied in order, so this is the next index.
                None => self.applied.push(entry),
            }
        }

        if node.server.is_leader() {
            let id = node.server.id();
            let elected = self.leaders.entry(node.server.term().0).or_insert(id);
            self.second_leader |= *elected != id;
        }
        self.nodes[slot] = Arc::new(node);
    }
}

impl Bounds {
    /// Takes the transition `first`, then completes writes and delivers messages until none are
    /// left.
    fn run_to_quiescence(&self, cluster: &mut Cluster, first: Transition) {
        let mut step = Some(first);
        while let Some(next) = step {
            match (self.next_state(cluster, next.clone()), next) {
                (Some(state), _) => *cluster = state,
                // `next_state` prunes a delivery without an effect, so the message is still there.
                (None, Transition::Deliver { message, .. }) => {
                    cluster.network.remove(&message);
                }
                // A server that has left the cluster has no election timer.
                (None, Transition::TimeOut(_)) => return,
                (None, other) => unreachable!("{other:?} cannot happen"),
            }

            step = cluster.next_write_or_delivery();
        }
    }

    fn after_delivery(&self, mut state: Cluster, key: u64, duplicate: bool) -> Option<Cluster> {
        let (message, copies) = state.network.get(&key)?.clone();
        let slot = message.to.0 as usize - 1;
        let node = &state.nodes[slot];
        let (receiver, effects) = node.step(|server| {
            let result = server.receive(Time(0), RaftMessage::clone(&message));
            let refused = result.is_err() && self.expects_valid_messages();
            assert!(!refused, "{message:?}: {result:?}");
        });

        // Prune deliveries without an effect. They are equivalent to losing or delaying the message.
        if receiver.fingerprint() == node.fingerprint() && effects.is_empty() {
            return None;
        }

        if duplicate {
            state.duplicates += 1;
        } else if copies > 1 {
            state.network.insert(key, (message, copies - 1));
        } else {
            state.network.remove(&key);
        }
        state.record(slot, (receiver, effects));
        Some(state)
    }
}

impl Model for Bounds {
    type State = Cluster;
    type Action = Transition;

    fn init_states(&self) -> Vec<Cluster> {
        let members = Arc::new(self.members());
        let node = |id: u64| {
            let config = self.config(ServerId(id));
            Arc::new(Node::new(config, Arc::clone(&members), self.disk_mode))
        };
        let mut cluster = Cluster {
            nodes: (1..=self.servers).map(node).collect(),
            network: BTreeMap::new(),
            commands: 0,
            changes: 0,
            crashes: 0,
            heartbeats: 0,
            duplicates: 0,
            leaders: BTreeMap::new(),
            applied: Vec::new(),
            applied_conflict: false,
            second_leader: false,
        };

        if self.elected {
            // Elect server 1 and replicate its first entry to all servers.
            self.run_to_quiescence(&mut cluster, Transition::TimeOut(0));
        }
        vec![cluster]
    }

    fn actions(&self, state: &Cluster, steps: &mut Vec<Transition>) {
        for (slot, node) in state.nodes.iter().enumerate() {
            let server = &node.server;
            if server.is_leader() {
                if state.commands < self.commands {
                    steps.push(Transition::Propose(slot));
                }
                if usize::from(state.changes) < self.changes.len() {
                    steps.push(Transition::Change(slot));
                }
                if state.heartbeats < self.heartbeats {
                    steps.push(Transition::Heartbeat(slot));
                }
            } else if server.term().0 < self.terms
                && slot < self.candidates
                // A pre-candidate could repeat the same round forever without changing its term.
                && server.role() != Role::PreCandidate
            {
                steps.push(Transition::TimeOut(slot));
            }

            if node.pending_write_count() > 0 {
                steps.push(Transition::Written(slot));
            }
            if state.crashes < self.crashes {
                let kept = 0..=node.pending_write_count();
                steps.extend(kept.map(|kept| Transition::Crash(slot, kept)));
            }
        }

        for &message in state.network.keys() {
            steps.push(Transition::Deliver {
                message,
                duplicate: false,
            });
            if state.duplicates < self.duplicates {
                steps.push(Transition::Deliver {
                    message,
                    duplicate: true,
                });
            }
        }
    }

    fn next_state(&self, last: &Cluster, step: Transition) -> Option<Cluster> {
        let mut state = last.clone();
        match step {
            Transition::TimeOut(slot) | Transition::Heartbeat(slot) => {
                if matches!(step, Transition::Heartbeat(_)) {
                    state.heartbeats += 1;
                }
                let deadline = last.nodes[slot].server.deadline()?;
                let next = last.nodes[slot].step(|server| server.advance(deadline));
                state.record(slot, next);
            }
            Transition::Propose(slot) => {
                state.commands += 1;
                let command = vec![state.commands];
                let next = last.nodes[slot].step(|server| {
                    let proposed = server.propose(Time(0), command);
                    proposed.expect("the leader accepts proposals");
                });
                state.record(slot, next);
            }
            Transition::Change(slot) => {
                let change = self.changes.get(usize::from(state.changes))?.clone();
                state.changes += 1;

                let mut is_refused = false;
                let next = last.nodes[slot].step(|server| {
                    is_refused = server.change_configuration(Time(0), change).is_err();
                });
                if is_refused {
                    return None;
                }
                state.record(slot, next);
            }
            Transition::Written(slot) => state.record(slot, last.nodes[slot].complete_write()),
            Transition::Crash(slot, kept) => {
                state.crashes += 1;
                state.record(slot, last.nodes[slot].crash(kept));
            }
            Transition::Deliver { message, duplicate } => {
                return self.after_delivery(state, message, duplicate);
            }
        }
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Bounds>> {
        vec![
            Property::always("Election Safety", |_, state: &Cluster| !state.second_leader),
            Property::always("Log Matching", |_, state| log_matching(state)),
            Property::always("Leader Completeness", |_, state| leader_completeness(state)),
            Property::always("State Machine Safety", |_, state: &Cluster| {
                !state.applied_conflict
            }),
            Property::always("Committed Is Durable", |bounds, state: &Cluster| {
                committed_is_durable(bounds, state)
            }),
            Property::always("Recoverability", Bounds::is_recoverable),
            Property::sometimes("a command is applied", |_, state: &Cluster| {
                state.applied.iter().any(|entry| entry.command().is_some())
            }),
            Property::sometimes("the last term has a leader", |bounds, state: &Cluster| {
                state.leaders.contains_key(&bounds.terms)
            }),
            Property::sometimes("a log conflicts with a leader's", |_, state| {
                has_conflict(state)
            }),
        ]
    }
}
