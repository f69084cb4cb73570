//! A cluster driven by a random schedule, with a checker for the safety properties of Figure 3.

use std::collections::BTreeMap;

use raftworks_core::{Body, Config, Entry, Index, ServerId, Term};

use crate::common::invariants::{StateSample, check};
use crate::common::{Bytes, Host, TestMessage, voters};

type CheckResult = Result<(), String>;

/// Capacity of the network. The oldest messages are dropped when it overflows.
const MAX_IN_FLIGHT: usize = 256;

pub(crate) struct CheckedCluster {
    pub(crate) hosts: Vec<Host>,
    pub(crate) network: Vec<TestMessage>,
    samples: Vec<StateSample>,
    restarts: u64,
    leaders: BTreeMap<Term, ServerId>,
    /// Every vote ever sent, keyed by voter and term.
    votes: BTreeMap<(ServerId, Term), ServerId>,
    /// The committed entries, each with the term in which its commit was first observed.
    committed: Vec<(Entry<Bytes>, Term)>,
}

impl CheckedCluster {
    /// Creates `size` voters and two spare servers that have not joined yet.
    pub(crate) fn new(size: u64, adjust: impl Fn(&mut Config)) -> CheckedCluster {
        let bootstrap = voters(size);
        let hosts: Vec<Host> = (1..=size + 2)
            .map(|id| {
                let mut config = Config::new(ServerId(id));
                adjust(&mut config);
                Host::bootstrap(config, &bootstrap)
            })
            .collect();

        CheckedCluster {
            samples: hosts
                .iter()
                .map(|host| StateSample::of(&host.server))
                .collect(),
            hosts,
            network: Vec::new(),
            restarts: 0,
            leaders: BTreeMap::new(),
            votes: BTreeMap::new(),
            committed: Vec::new(),
        }
    }

    pub(crate) fn committed(&self) -> usize {
        self.committed.len()
    }

    pub(crate) fn deliver(&mut self, message: TestMessage) -> CheckResult {
        let host = &mut self.hosts[message.to.0 as usize - 1];
        let result = host.server.receive(host.now, message);
        host.poll();
        result.map_err(|error| format!("a fair message was refused: {error}"))
    }

    /// Restarts a server from its disk, losing its volatile state and pending writes.
    pub(crate) fn crash(&mut self, slot: usize) {
        self.restarts += 1;
        let host = &mut self.hosts[slot];
        host.restart(host.server.id().0 + 100 * self.restarts);
        self.samples[slot] = StateSample::of(&host.server);
    }

    /// Moves sent messages into the network and checks all invariants.
    pub(crate) fn observe(&mut self) -> CheckResult {
        for slot in 0..self.hosts.len() {
            let sent = std::mem::take(&mut self.hosts[slot].sent);
            for message in sent {
                self.check_sent_message(slot, &message)?;
                self.network.push(message);
            }

            check(&self.samples[slot], &self.hosts[slot].server)?;
            self.samples[slot] = StateSample::of(&self.hosts[slot].server);
            self.check_commits(slot)?;
            self.check_leader(slot)?;
        }

        let excess = self.network.len().saturating_sub(MAX_IN_FLIGHT);
        self.network.drain(..excess);
        self.check_log_matching()
    }

    /// Checks that the message's term is durable and that no server votes for two candidates in a
    /// term, even across restarts.
    fn check_sent_message(&mut self, slot: usize, message: &TestMessage) -> CheckResult {
        let disk = &self.hosts[slot].disk;
        if message.term > disk.hard_state.term {
            return Err(format!("the term is not on the disk: {message:?}"));
        }

        let candidate = match message.body {
            Body::RequestVote { .. } => message.from,
            Body::RequestVoteReply { granted: true } => message.to,
            _ => return Ok(()),
        };
        let key = (message.from, message.term);
        let first = *self.votes.entry(key).or_insert(candidate);
        if first != candidate {
            return Err(format!("a second vote in one term: {message:?}"));
        }
        Ok(())
    }

    /// Checks that a leader commits only entries that are durable on a quorum of its configuration,
    /// that all servers agree on the committed entries, and that only those are applied.
    fn check_commits(&mut self, slot: usize) -> CheckResult {
        let server = &self.hosts[slot].server;
        let known = Index(self.committed.len() as u64);
        if server.log().base().index > known {
            return Err(format!("a snapshot of what is not committed: {known:?}"));
        }

        for entry in server.log().range(known.next(), server.commit_index()) {
            let has = |id: ServerId| {
                let disk = &self.hosts[id.0 as usize - 1].disk;
                let covered = disk.snapshot.as_ref().map(|snapshot| snapshot.last.index);
                covered.is_some_and(|covered| covered >= entry.index)
                    || disk
                        .entries
                        .iter()
                        .any(|other| other.position() == entry.position())
            };
            let has_quorum = |members: &raftworks_core::Members| {
                let count = members.voters().iter().filter(|&&id| has(id)).count();
                count >= members.quorums().commit
            };

            let configuration = server.configuration();
            let (new, old) = (configuration.members(), configuration.outgoing());
            // Only check leaders: a follower's configuration may be ahead of or behind the deciding
            // one.
            if server.is_leader() && !(new.is_none_or(has_quorum) && old.is_none_or(has_quorum)) {
                return Err(format!("committed without a quorum of disks: {entry:?}"));
            }
            self.committed.push((entry.clone(), server.term()));
        }

        let base = server.log().base().index.0 as usize;
        let committed = || self.committed.iter().map(|(entry, _)| entry);
        let in_log = server.log().range(Index(1), server.commit_index());
        if let Some((ours, theirs)) = in_log.zip(committed().skip(base)).find(|(a, b)| a != b) {
            return Err(format!("committed {theirs:?} and then {ours:?}"));
        }

        let host = &self.hosts[slot];
        let restored = host.restored.last().map_or(0, |last| last.index.0 as usize);
        if !committed()
            .skip(restored)
            .zip(&host.applied)
            .all(|(a, b)| a == b)
        {
            return Err(format!("server {} applied {:?}", slot + 1, host.applied));
        }
        Ok(())
    }

    /// Checks Election Safety and Leader Completeness.
    fn check_leader(&mut self, slot: usize) -> CheckResult {
        let server = &self.hosts[slot].server;
        if !server.is_leader() {
            return Ok(());
        }

        let first = *self.leaders.entry(server.term()).or_insert(server.id());
        if first != server.id() {
            return Err(format!("{first} and {} lead one term", server.id()));
        }

        let known = server.log().base().index;
        let lost = self
            .committed
            .iter()
            .filter(|(entry, term)| *term < server.term() && entry.index > known)
            .find(|(entry, _)| !server.log().contains(entry.position()));
        match lost {
            Some(lost) => Err(format!("leader {} lacks {lost:?}", server.id())),
            None => Ok(()),
        }
    }

    /// Checks Log Matching: any two logs are identical up to the last index at which their terms
    /// agree.
    fn check_log_matching(&self) -> CheckResult {
        for (slot, one) in self.hosts.iter().enumerate() {
            for other in &self.hosts[..slot] {
                let (one, other) = (one.server.log(), other.server.log());
                let first = one.base().index.max(other.base().index).next();
                let mut both: Vec<_> = one
                    .range(first, one.last().index)
                    .zip(other.range(first, other.last().index))
                    .collect();
                while both.last().is_some_and(|(a, b)| a.term != b.term) {
                    both.pop();
                }
                if let Some(pair) = both.into_iter().find(|(a, b)| a != b) {
                    return Err(format!("the logs differ below a common entry: {pair:?}"));
                }
            }
        }
        Ok(())
    }
}
