//! The naive reference checker, which keeps the full history of a run and evaluates each property
//! directly from its definition.

mod past;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use raftworks_check::Property;
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Body, Configuration, Event, EventKind, Message, Note, Packet, Payload, ServerId,
};

use crate::differential::plain::{
    QuorumKind, affects, common_prefix_length, has_prefix, has_quorum, is_valid_change,
};
use crate::differential::view::{LogPrefixes, PlainEntry, ServerView};

type RaftMessage = Message<raftworks_sim::Command>;

/// A won election, with the leader's log at the time it won.
struct Election {
    term: u64,
    leader: ServerId,
    log: Vec<PlainEntry>,
}

struct Ack {
    term: u64,
    leader: ServerId,
    follower: ServerId,
    index: u64,
}

/// The full history of a run and the properties violated so far.
pub(crate) struct NaiveChecker {
    initial_configuration: Configuration,
    servers: Vec<ServerView>,
    prefixes: LogPrefixes,
    configurations: BTreeMap<String, Configuration>,
    elections: Vec<Election>,
    votes: BTreeMap<(ServerId, u64), Vec<ServerId>>,
    delivered_votes: BTreeSet<(ServerId, u64, ServerId)>,
    holders: BTreeMap<(u64, u64), BTreeSet<ServerId>>,
    directly_committed: BTreeSet<(u64, u64)>,
    /// The truthful acknowledgments of entries so far.
    acked: Vec<Ack>,
    applied: BTreeMap<u64, PlainEntry>,
    states: BTreeMap<u64, BTreeMap<String, String>>,
    last_applied: BTreeMap<ServerId, u64>,
    /// The last observed match index, keyed by leader, term and follower.
    matched: BTreeMap<(ServerId, u64, ServerId), u64>,
    violated: BTreeSet<Property>,
}

impl NaiveChecker {
    pub(crate) fn new(world: &ScenarioWorld) -> NaiveChecker {
        let mut naive = NaiveChecker {
            initial_configuration: Configuration::joining(),
            servers: Vec::new(),
            prefixes: LogPrefixes::new(),
            configurations: BTreeMap::new(),
            elections: Vec::new(),
            votes: BTreeMap::new(),
            delivered_votes: BTreeSet::new(),
            holders: BTreeMap::new(),
            directly_committed: BTreeSet::new(),
            acked: Vec::new(),
            applied: BTreeMap::new(),
            states: BTreeMap::new(),
            last_applied: BTreeMap::new(),
            matched: BTreeMap::new(),
            violated: BTreeSet::new(),
        };

        if let Some(host) = world
            .hosts()
            .iter()
            .find(|host| host.node().configuration().members().is_some())
        {
            naive.initial_configuration = host.node().configuration().clone();
        }
        for host in world.hosts() {
            naive
                .servers
                .push(ServerView::of(host, &naive.prefixes, None));
        }
        naive
    }

    /// Returns the properties violated so far.
    pub(crate) fn violated(&self) -> &BTreeSet<Property> {
        &self.violated
    }

    fn check(&mut self, property: Property, holds: bool) {
        if !holds {
            self.violated.insert(property);
        }
    }

    /// Records the latest event and checks all properties.
    pub(crate) fn observe(&mut self, world: &ScenarioWorld) {
        let event = world.last_event().expect("an event").clone();
        let before = self.servers.clone();
        self.learn_configurations(world);
        let seen = (self.elections.len(), self.directly_committed.len());

        for (slot, host) in world.hosts().iter().enumerate() {
            if affects(&event, host.id()) {
                self.servers[slot] = ServerView::of(host, &self.prefixes, Some(&before[slot]));
                self.check_log_matching(slot, &before[slot]);
            }
        }
        for slot in 0..before.len() {
            self.record_durable_entries(slot, &before);
        }

        let committed: Vec<(u64, u64)> = self.directly_committed.iter().copied().collect();
        self.check_delivery(&event, &before);
        for (slot, old) in before.iter().enumerate() {
            let new = self.servers[slot].clone();
            self.check_election(old, &new);
            self.check_transition(old, &new, &committed);
            self.check_configuration(old, &new);
        }

        // A configuration takes effect as soon as it is appended, even for earlier entries.
        self.commit_under_latest_configuration();

        for message in sent_messages(world, &event) {
            self.check_sent_message(&message);
        }

        for (slot, old) in before.iter().enumerate() {
            let new = self.servers[slot].clone();
            self.check_match_indexes(&new);
            self.check_commit(old, &new);
            self.check_snapshot(&event, old, &new);
        }
        self.check_state_machines(&event, &before);

        if seen != (self.elections.len(), self.directly_committed.len()) {
            self.check_history();
        }
    }

    fn learn_configurations(&mut self, world: &ScenarioWorld) {
        for host in world.hosts() {
            let log = host.node().log();
            for entry in log.range(log.base().index.next(), log.last().index) {
                if let Payload::Configuration(configuration) = &entry.payload {
                    self.configurations
                        .entry(format!("{:?}", entry.payload))
                        .or_insert_with(|| (**configuration).clone());
                }
            }
        }
    }

    /// Checks I8 (Log Matching).
    fn check_log_matching(&mut self, slot: usize, before: &ServerView) {
        let view = &self.servers[slot];
        if view.log == before.log {
            return;
        }

        let mut same = true;
        for index in 1..=view.log.len() {
            let key = (index as u64, view.log[index - 1].0);
            let prefix = &view.log[..index];
            let known = self
                .prefixes
                .entry(key)
                .or_insert_with(|| Rc::new(prefix.to_vec()));
            same &= known.as_slice() == prefix;
        }
        self.check(Property::LogMatching, same);
    }

    /// Records the entries that have reached a server's disk, which can also happen as it crashes,
    /// and any that are committed as a result.
    fn record_durable_entries(&mut self, slot: usize, before: &[ServerView]) {
        if self.servers[slot].disk == before[slot].disk {
            return;
        }

        let view = self.servers[slot].clone();
        for (index, (term, _)) in (1..).zip(view.disk.iter()) {
            if *term != view.disk_term {
                continue;
            }
            let key = (index, *term);
            self.holders.entry(key).or_default().insert(view.id);
            let decided = self.latest_configuration(&view.disk[..index as usize]);
            if has_quorum(&decided, &self.holders[&key], QuorumKind::Commit) {
                self.directly_committed.insert(key);
            }
        }

        // Also count against the configuration that the leader had before this event.
        let now = std::mem::replace(&mut self.servers, before.to_vec());
        self.commit_under_latest_configuration();
        self.servers = now;
    }

    /// Returns the latest configuration in `log`, or the initial one if it has none.
    fn latest_configuration(&self, log: &[PlainEntry]) -> Configuration {
        log.iter()
            .rev()
            .find_map(|(_, payload)| self.configurations.get(payload))
            .unwrap_or(&self.initial_configuration)
            .clone()
    }

    /// Marks as committed each entry of a leader's current term that is durable on a quorum of its
    /// latest configuration.
    fn commit_under_latest_configuration(&mut self) {
        for view in self.servers.iter().filter(|view| view.up && view.leads) {
            let latest = self.latest_configuration(&view.log);
            for (&(index, term), holders) in &self.holders {
                let entry = view.log.get(index as usize - 1);
                let own =
                    term == view.term && entry.is_some_and(|(entry_term, _)| *entry_term == term);
                if own && has_quorum(&latest, holders, QuorumKind::Commit) {
                    self.directly_committed.insert((index, term));
                }
            }
        }
    }

    /// Returns whether all of `log` is committed, given the directly committed `(index, term)`
    /// pairs.
    fn is_committed(&self, log: &[PlainEntry], direct: &[(u64, u64)]) -> bool {
        log.is_empty()
            || direct
                .iter()
                .any(|key| has_prefix(&self.prefixes[key], log))
    }

    /// Checks I4 (Up-to-Date Vote) and records delivered votes.
    fn check_delivery(&mut self, event: &Event, before: &[ServerView]) {
        let EventKind::Delivered { packet, .. } = &event.kind else {
            return;
        };
        let Some(Packet::Raft(message)) = packet else {
            return;
        };

        let slot = message.to.0 as usize - 1;
        let (old, new) = (&before[slot], &self.servers[slot]);
        match &message.body {
            Body::RequestVoteReply { granted: true } => {
                let vote = (message.to, message.term.0, message.from);
                self.delivered_votes.insert(vote);
            }
            Body::RequestVote { last, .. } => {
                let changed = (old.term, old.voted_for) != (new.term, new.voted_for);
                let granted = new.term == message.term.0 && new.voted_for == Some(message.from);
                let own = old.log.last().map_or(0, |(term, _)| *term);
                let up_to_date = (last.term.0, last.index.0) >= (own, old.log.len() as u64);
                self.check(Property::UpToDateVote, !changed || !granted || up_to_date);
            }
            _ => {}
        }
    }

    /// Records a new leader for I1 (Election Safety) and checks I5 (Quorum for Leadership).
    fn check_election(&mut self, old: &ServerView, new: &ServerView) {
        let led = old.leads && old.term == new.term && new.is_same_incarnation(old);
        if !new.up || !new.leads || led {
            return;
        }

        let mut log = new.log.to_vec();
        while log.last().is_some_and(|(term, _)| *term == new.term) {
            log.pop();
        }

        if (new.disk_term, new.disk_vote) == (new.term, Some(new.id)) {
            self.record_vote(new.id, new.term, new.id);
            self.delivered_votes.insert((new.id, new.term, new.id));
        }

        let voted: BTreeSet<ServerId> = self
            .delivered_votes
            .iter()
            .filter(|(to, term, _)| (*to, *term) == (new.id, new.term))
            .map(|(_, _, voter)| *voter)
            .filter(|&voter| {
                let votes = self.votes.get(&(voter, new.term));
                votes.and_then(|votes| votes.first()) == Some(&new.id)
            })
            .collect();
        let elected = has_quorum(
            &self.latest_configuration(&log),
            &voted,
            QuorumKind::Election,
        );
        self.check(Property::LeadershipQuorum, elected);

        self.elections.push(Election {
            term: new.term,
            leader: new.id,
            log,
        });
    }

    /// Checks I6, I7, I12 and I14, which compare a server's state before and after an event.
    fn check_transition(&mut self, old: &ServerView, new: &ServerView, direct: &[(u64, u64)]) {
        if !new.is_same_incarnation(old) {
            if old.incarnation != new.incarnation || old.up != new.up {
                self.check(Property::TermMonotonicity, new.term == new.disk_term);
                self.last_applied.insert(new.id, new.disk_applied);
            }
            return;
        }

        self.check(Property::TermMonotonicity, new.term >= old.term);
        let leads = old.leads && new.leads && old.term == new.term;
        self.check(
            Property::LeaderAppendOnly,
            !leads || has_prefix(&new.log, &old.log),
        );

        let common = common_prefix_length(&old.log, &new.log);
        if common < old.log.len() {
            let first = common + 1;
            let until: Vec<(u64, u64)> = direct
                .iter()
                .copied()
                .filter(|(_, term)| *term <= new.term)
                .collect();
            let kept = first as u64 > old.commit && !self.is_committed(&old.log[..first], &until);
            self.check(Property::NoCommittedTruncation, kept);
        }

        let order = new.applied <= new.commit && new.commit <= new.last;
        let grows = new.applied >= old.applied && new.commit >= old.commit;
        self.check(Property::IndexOrder, order && grows);
    }

    /// Checks I18 (Configuration Preconditions).
    fn check_configuration(&mut self, old: &ServerView, new: &ServerView) {
        let own_first = self
            .elections
            .iter()
            .find(|election| (election.term, election.leader) == (new.term, new.id))
            .map(|election| election.log.len() + 1);
        let direct: Vec<(u64, u64)> = self.directly_committed.iter().copied().collect();
        let common = common_prefix_length(&old.log, &new.log);

        for index in common + 1..=new.log.len() {
            let (term, payload) = &new.log[index - 1];
            let Some(next) = self.configurations.get(payload).cloned() else {
                continue;
            };
            let Some(own_first) = own_first.filter(|_| *term == new.term && new.up) else {
                continue;
            };

            let earlier = &new.log[..index - 1];
            let previous = self.latest_configuration(earlier);
            let slot = earlier
                .iter()
                .rposition(|(_, payload)| self.configurations.contains_key(payload));
            let certain = self.is_committed(&earlier[..slot.map_or(0, |slot| slot + 1)], &direct);
            let own = self.is_committed(&new.log[..own_first.min(index)], &direct);
            self.check(
                Property::ConfigurationRules,
                certain && own && is_valid_change(&previous, &next),
            );
        }

        let waits = new
            .log
            .iter()
            .all(|(_, payload)| !self.configurations.contains_key(payload));
        let joining = waits && new.snapshot.is_none();
        let expected = format!("{:?}", self.latest_configuration(&new.log));
        let alone = format!("{:?}", Configuration::joining());
        let counts = new.configuration == expected || (joining && new.configuration == alone);
        self.check(Property::ConfigurationRules, counts);
    }

    fn record_vote(&mut self, voter: ServerId, term: u64, candidate: ServerId) {
        let votes = self.votes.entry((voter, term)).or_default();
        votes.push(candidate);
        let one = votes.iter().all(|other| *other == votes[0]);
        self.check(Property::OneVotePerTerm, one);
    }

    /// Checks I2, I3, I6, I15 and I17, which apply to outgoing messages.
    fn check_sent_message(&mut self, message: &RaftMessage) {
        let (from, to) = (message.from, message.to);
        let term = message.term.0;
        let view = self.servers[from.0 as usize - 1].clone();
        self.check(Property::TermMonotonicity, term <= view.disk_term);

        let vote = match &message.body {
            Body::RequestVote { .. } => Some(from),
            Body::RequestVoteReply { granted: true } => Some(to),
            _ => None,
        };
        if let Some(candidate) = vote {
            let durable = (view.disk_term, view.disk_vote) == (term, Some(candidate));
            self.check(Property::VoteDurable, durable);
            self.record_vote(from, term, candidate);
        }

        let claimed = match &message.body {
            Body::AppendEntriesAccepted { match_index, .. } => Some(match_index.0),
            Body::InstallSnapshotReply {
                last,
                installed: true,
                ..
            } => Some(last.index.0),
            _ => None,
        };
        if let Some(claimed) = claimed.filter(|&claimed| claimed > 0) {
            self.check_ack(&view, to, term, claimed);
        }

        if let Body::AppendEntries {
            previous, entries, ..
        } = &message.body
        {
            let leads = self
                .elections
                .iter()
                .find(|election| election.term == term)
                .is_some_and(|election| election.leader == from);
            let at = |index: u64| view.log.get((index as usize).wrapping_sub(1));
            let before = match previous.index.0 {
                0 => previous.term.0 == 0,
                index => at(index).is_some_and(|(logged_term, _)| *logged_term == previous.term.0),
            };
            let all = entries.iter().all(|entry| {
                at(entry.index.0).is_some_and(|(logged_term, payload)| {
                    let same = *payload == format!("{:?}", entry.payload);
                    *logged_term == entry.term.0 && same
                })
            });
            let is_own = view.term > term || (before && all);
            self.check(Property::AppendsFromLeaders, leads && is_own);
        }
    }

    fn check_ack(&mut self, view: &ServerView, leader: ServerId, term: u64, claimed: u64) {
        // If a disabled rule gave this term several leaders, compare with the one being
        // acknowledged.
        let elected = self
            .elections
            .iter()
            .rev()
            .filter(|election| election.term == term);
        let own = elected.clone().find(|election| election.leader == leader);
        let Some(election) = own.or(elected.clone().next()) else {
            return;
        };

        let holds = view.disk.get(..claimed as usize).is_some_and(|disk| {
            let (inherited, own) = disk.split_at(election.log.len().min(disk.len()));
            has_prefix(&election.log, inherited)
                && own.iter().all(|(entry_term, _)| *entry_term == term)
        });
        let truthful = holds && election.leader == leader;
        self.check(Property::AckTruthful, truthful);
        if truthful {
            self.acked.push(Ack {
                term,
                leader,
                follower: view.id,
                index: claimed,
            });
        }
    }

    /// Checks I16 (Match Index Truthful).
    fn check_match_indexes(&mut self, view: &ServerView) {
        if !view.up || !view.leads {
            return;
        }

        for progress in &view.followers {
            let acked = self
                .acked
                .iter()
                .filter(|ack| {
                    (ack.term, ack.leader, ack.follower) == (view.term, view.id, progress.id)
                })
                .map(|ack| ack.index)
                .max()
                .unwrap_or(0);
            let key = (view.id, view.term, progress.id);
            let before = self.matched.insert(key, progress.matched).unwrap_or(0);
            let grows = progress.regressed || progress.matched >= before;
            let next = progress.next > progress.matched && progress.next <= view.last + 1;
            self.check(
                Property::MatchTruthful,
                progress.matched <= acked && grows && next,
            );
        }

        let follows = |id: ServerId| view.followers.iter().any(|follower| follower.id == id);
        self.matched
            .retain(|(leader, _, follower), _| *leader != view.id || follows(*follower));
    }

    /// Checks I9 (Commit Justified).
    fn check_commit(&mut self, old: &ServerView, new: &ServerView) {
        if new.is_same_incarnation(old) && new.commit > old.commit {
            let direct: Vec<(u64, u64)> = self.directly_committed.iter().copied().collect();
            let log = new.log.get(..new.commit as usize);
            let justified = log.is_some_and(|log| self.is_committed(log, &direct));
            self.check(Property::CommitJustified, justified);
        }
    }

    /// Checks I20 (Snapshot Consistency).
    fn check_snapshot(&mut self, event: &Event, old: &ServerView, new: &ServerView) {
        for (server, note) in &event.notes {
            if let Note::SnapshotInstalled { last, .. } = note
                && *server == new.id
            {
                self.check(Property::SnapshotConsistency, old.commit <= last.index.0);
            }
        }

        let Some((index, term, configuration)) = new.snapshot.clone() else {
            return;
        };
        if new.snapshot == old.snapshot {
            return;
        }

        let direct: Vec<(u64, u64)> = self.directly_committed.iter().copied().collect();
        let sound = self.prefixes.get(&(index, term)).is_some_and(|log| {
            let same = format!("{:?}", self.latest_configuration(log)) == configuration;
            same && self.is_committed(log, &direct)
        });
        self.check(Property::SnapshotConsistency, sound);
    }
}

/// Returns the Raft messages that `event` sent, without the network's duplicates.
fn sent_messages(world: &ScenarioWorld, event: &Event) -> Vec<RaftMessage> {
    event
        .sent
        .iter()
        .filter_map(|&id| world.in_flight_message(id))
        .filter(|flight| flight.copy_of.is_none())
        .filter_map(|flight| match &flight.packet {
            Packet::Raft(message) => Some(message.clone()),
            _ => None,
        })
        .collect()
}
