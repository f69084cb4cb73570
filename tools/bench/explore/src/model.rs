//! The cluster as a model: its states, what can happen in each, and what must
//! hold in all of them.

use std::collections::{BTreeMap, HashSet};
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex};

use raftworks_core::{Change, Config, Configuration, Entry, Members, Role, ServerId, Time};
use stateright::{Model, Property};

use crate::node::{Command, Disks, Mail, Node, Outcome, key_of};
use crate::properties::{committed_is_durable, conflict, leader_completeness, log_matching};

/// The servers, by their keys, of which it is known that somebody can lead them: what is on its
/// way makes no difference.
pub type GoesOn = Arc<Mutex<HashSet<Vec<u64>>>>;

/// How often somebody asks for votes until it counts as stuck: the first times, it hears of
/// later terms.
const ATTEMPTS: usize = 4;

/// How far the exploration goes.
#[derive(Clone, Debug)]
pub struct Bounds {
    pub servers: u64,
    /// How many of them campaign.
    pub candidates: usize,
    /// It begins with server 1 as the leader of term 1, whom everybody follows.
    pub elected: bool,
    /// The highest term in which anybody campaigns.
    pub terms: u64,
    /// How many commands are proposed.
    pub commands: u8,
    /// What happens to the members, in this order.
    pub changes: &'static [Change],
    /// Whether the last server stores no commands.
    pub witness: bool,
    /// Whether it is tried in every state that somebody can lead, and commit, once all run and
    /// hear each other.
    pub goes_on: Option<GoesOn>,
    /// How often a server crashes, in all.
    pub crashes: u8,
    /// How often a leader repeats what may have got lost, in all.
    pub heartbeats: u8,
    /// How many messages arrive twice, in all.
    pub duplicates: u8,
    /// With PreVote.
    pub pre_vote: bool,
    /// How disks write.
    pub disks: Disks,
    /// The rules of Raft that no server follows.
    #[cfg(feature = "ablation")]
    pub broken: raftworks_core::Rules,
}

impl Bounds {
    /// A second leader of three, and nothing else that could be left out.
    pub const LEAST: Bounds = Bounds {
        servers: 3,
        candidates: 2,
        elected: true,
        terms: 2,
        commands: 0,
        changes: &[],
        witness: false,
        goes_on: None,
        crashes: 0,
        heartbeats: 0,
        duplicates: 0,
        pre_vote: false,
        disks: Disks::Slow,
        #[cfg(feature = "ablation")]
        broken: raftworks_core::Rules::NONE,
    };

    fn config(&self, id: ServerId) -> Config {
        Config {
            pre_vote: self.pre_vote,
            #[cfg(feature = "ablation")]
            broken: self.broken,
            ..Config::new(id)
        }
    }

    /// Who takes part at the beginning.
    pub(crate) fn members(&self) -> Configuration {
        let all: Vec<ServerId> = (1..=self.servers).map(ServerId).collect();
        let witnesses = all.last().filter(|_| self.witness).copied();
        let members = Members::new(all).expect("voters");
        let members = members.with_witnesses(witnesses.into_iter().collect());
        Configuration::from(members.expect("somebody who is no witness"))
    }

    /// Whether what servers promise holds: not where disks lie or a rule is missing.
    fn is_raft(&self) -> bool {
        #[cfg(feature = "ablation")]
        let whole = self.broken.never_any();
        #[cfg(not(feature = "ablation"))]
        let whole = true;
        whole && self.disks != Disks::Lying
    }
}

/// A state of the cluster.
#[derive(Clone, Debug)]
pub struct Cluster {
    pub(crate) nodes: Vec<Arc<Node>>,
    /// What was sent and has not arrived, and how often it still can. It may arrive
    /// at any time or never: the network loses and reorders.
    network: BTreeMap<u64, (Arc<Mail>, u8)>,
    duplicates: u8,
    commands: u8,
    changes: u8,
    crashes: u8,
    heartbeats: u8,
    /// Who was elected in each term so far.
    pub(crate) leaders: BTreeMap<u64, ServerId>,
    /// What the first server to get there applied, and whether another one
    /// applied something else.
    pub(crate) applied: Vec<Entry<Command>>,
    contradiction: bool,
    second_leader: bool,
}

impl PartialEq for Cluster {
    fn eq(&self, other: &Cluster) -> bool {
        let keys = |state: &Cluster| -> Vec<u64> { state.nodes.iter().map(|n| n.key()).collect() };
        keys(self) == keys(other)
            && in_flight(self).eq(in_flight(other))
            && self.spent() == other.spent()
            && self.leaders == other.leaders
            && self.applied == other.applied
            && (self.contradiction, self.second_leader)
                == (other.contradiction, other.second_leader)
    }
}

impl Hash for Cluster {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        for node in &self.nodes {
            hasher.write_u64(node.key());
        }
        for (key, copies) in in_flight(self) {
            hasher.write_u64(key);
            hasher.write_u8(copies);
        }
        hasher.write(&self.spent());
        self.leaders.hash(hasher);
        let flags = [self.contradiction, self.second_leader];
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

/// What can happen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// A server's election timeout runs out.
    TimeOut(usize),
    /// A leader's heartbeat is due.
    Heartbeat(usize),
    /// A client asks this leader for a command.
    Propose(usize),
    /// This leader is asked for the next change of members.
    Change(usize),
    /// A server's oldest write is done.
    Written(usize),
    /// A server crashes and starts again; the first so many of its writes under
    /// way have reached the disk.
    Crash(usize, usize),
    /// A message arrives, and perhaps once more later.
    Deliver {
        /// Which one.
        message: u64,
        /// Whether it stays in the network.
        again: bool,
    },
}

impl Cluster {
    /// How much has happened that may happen so often only.
    fn spent(&self) -> [u8; 5] {
        [
            self.commands,
            self.changes,
            self.crashes,
            self.heartbeats,
            self.duplicates,
        ]
    }

    fn took(&mut self, place: usize, (node, outcome): (Node, Outcome)) {
        for message in outcome.sent {
            let key = key_of(&message);
            let flight = self.network.entry(key).or_insert((Arc::new(message), 0));
            flight.1 += 1;
        }
        for entry in outcome.applied {
            let place = entry.index.0 as usize - 1;
            match self.applied.get(place) {
                Some(other) => self.contradiction |= *other != entry,
                // Entries are applied in order.
                None => self.applied.push(entry),
            }
        }
        if node.server.is_leader() {
            let id = node.server.id();
            let elected = self.leaders.entry(node.server.term().0).or_insert(id);
            self.second_leader |= *elected != id;
        }
        self.nodes[place] = Arc::new(node);
    }
}

impl Bounds {
    /// Whether somebody leads, and commits all that it has, once all run and hear each other.
    fn can_go_on(&self, cluster: &Cluster) -> bool {
        let Some(known) = &self.goes_on else {
            return true;
        };
        // Writes end by themselves, in another state.
        if cluster.nodes.iter().any(|node| node.writes_under_way() > 0) {
            return true;
        }
        let keys: Vec<u64> = cluster.nodes.iter().map(|node| node.key()).collect();
        if known.lock().is_ok_and(|known| known.contains(&keys)) {
            return true;
        }
        let goes_on = (0..cluster.nodes.len()).any(|place| {
            let mut tried = cluster.clone();
            tried.network.clear();
            (0..ATTEMPTS).any(|_| {
                self.settle(&mut tried, Step::TimeOut(place));
                let server = &tried.nodes[place].server;
                server.is_leader() && server.commit_index() == server.log().last().index
            })
        });
        if goes_on && let Ok(mut known) = known.lock() {
            known.insert(keys);
        }
        goes_on
    }

    /// Takes a step, and then all that follows from it, with nothing lost.
    fn settle(&self, cluster: &mut Cluster, first: Step) {
        let mut step = Some(first);
        while let Some(next) = step {
            match (self.next_state(cluster, next.clone()), next) {
                (Some(state), _) => *cluster = state,
                (None, Step::Deliver { message, .. }) => {
                    cluster.network.remove(&message);
                }
                // Who has left the cluster waits for nothing.
                (None, Step::TimeOut(_)) => return,
                (None, other) => unreachable!("{other:?} cannot happen"),
            }
            let writes = cluster
                .nodes
                .iter()
                .position(|node| node.writes_under_way() > 0);
            let message = cluster.network.keys().next().copied();
            let deliver = |message| Step::Deliver {
                message,
                again: false,
            };
            step = writes.map(Step::Written).or(message.map(deliver));
        }
    }
}

impl Model for Bounds {
    type State = Cluster;
    type Action = Step;

    fn init_states(&self) -> Vec<Cluster> {
        let members = Arc::new(self.members());
        let node = |id: u64| {
            let config = self.config(ServerId(id));
            Arc::new(Node::new(config, Arc::clone(&members), self.disks))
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
            contradiction: false,
            second_leader: false,
        };
        if self.elected {
            // Server 1 leads, and its first entry reaches everybody.
            self.settle(&mut cluster, Step::TimeOut(0));
        }
        vec![cluster]
    }

    fn actions(&self, state: &Cluster, steps: &mut Vec<Step>) {
        for (place, node) in state.nodes.iter().enumerate() {
            let server = &node.server;
            if server.is_leader() {
                if state.commands < self.commands {
                    steps.push(Step::Propose(place));
                }
                if usize::from(state.changes) < self.changes.len() {
                    steps.push(Step::Change(place));
                }
                if state.heartbeats < self.heartbeats {
                    steps.push(Step::Heartbeat(place));
                }
            } else if server.term().0 < self.terms
                && place < self.candidates
                // One that asks once more says the same in the same term, without end.
                && server.role() != Role::PreCandidate
            {
                steps.push(Step::TimeOut(place));
            }
            if node.writes_under_way() > 0 {
                steps.push(Step::Written(place));
            }
            if state.crashes < self.crashes {
                let kept = 0..=node.writes_under_way();
                steps.extend(kept.map(|kept| Step::Crash(place, kept)));
            }
        }
        for &message in state.network.keys() {
            let again = false;
            steps.push(Step::Deliver { message, again });
            if state.duplicates < self.duplicates {
                let again = true;
                steps.push(Step::Deliver { message, again });
            }
        }
    }

    fn next_state(&self, last: &Cluster, step: Step) -> Option<Cluster> {
        let mut state = last.clone();
        match step {
            Step::TimeOut(place) | Step::Heartbeat(place) => {
                state.heartbeats += u8::from(matches!(step, Step::Heartbeat(_)));
                let due = last.nodes[place].server.deadline()?;
                let next = last.nodes[place].step(|server| server.advance(due));
                state.took(place, next);
            }
            Step::Propose(place) => {
                state.commands += 1;
                let command = vec![state.commands];
                let next = last.nodes[place].step(|server| {
                    let proposed = server.propose(Time(0), command);
                    proposed.expect("a leader takes commands");
                });
                state.took(place, next);
            }
            Step::Change(place) => {
                let change = self.changes.get(usize::from(state.changes))?.clone();
                state.changes += 1;
                let mut is_refused = false;
                let next = last.nodes[place].step(|server| {
                    is_refused = server.change_configuration(Time(0), change).is_err();
                });
                if is_refused {
                    return None;
                }
                state.took(place, next);
            }
            Step::Written(place) => state.took(place, last.nodes[place].write_done()),
            Step::Crash(place, kept) => {
                state.crashes += 1;
                state.took(place, last.nodes[place].crash(kept));
            }
            Step::Deliver {
                message: key,
                again,
            } => {
                let (message, copies) = last.network.get(&key)?;
                let place = message.to.0 as usize - 1;
                let node = &last.nodes[place];
                let next = node.step(|server| {
                    let heard = server.receive(Time(0), Mail::clone(message));
                    let refused = heard.is_err() && self.is_raft();
                    assert!(!refused, "{message:?}: {heard:?}");
                });
                // What changes nothing might as well be lost, or arrive later.
                if next.0.key() == node.key() && next.1.is_nothing() {
                    return None;
                }
                if again {
                    state.duplicates += 1;
                } else if *copies > 1 {
                    state.network.insert(key, (Arc::clone(message), copies - 1));
                } else {
                    state.network.remove(&key);
                }
                state.took(place, next);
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
                !state.contradiction
            }),
            Property::always("Committed Is Durable", |bounds, state: &Cluster| {
                committed_is_durable(bounds, state)
            }),
            Property::always("Somebody Can Lead", Bounds::can_go_on),
            Property::sometimes("a command is applied", |_, state: &Cluster| {
                state.applied.iter().any(|entry| entry.command().is_some())
            }),
            Property::sometimes("the last term has a leader", |bounds, state: &Cluster| {
                state.leaders.contains_key(&bounds.terms)
            }),
            Property::sometimes("a log conflicts with a leader's", |_, state| {
                conflict(state)
            }),
        ]
    }
}
