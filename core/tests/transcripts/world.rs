//! The in-memory cluster that the golden-file (transcript) tests drive: its servers, its network
//! and the output recorded so far.

use std::collections::{BTreeMap, BTreeSet};

use raftworks_core::{Config, Configuration, Index, Members, Payload, ServerId, Term, Time};

use crate::common::invariants::{StateSample, check};
use crate::common::{Bytes, Host, TestMessage, entries_after};
use crate::transcripts::format;

pub(crate) struct TranscriptCluster {
    pub(crate) hosts: BTreeMap<u64, Host>,
    pub(crate) down: BTreeSet<u64>,
    pub(crate) cut_links: BTreeSet<(u64, u64)>,
    pub(crate) in_flight: Vec<TestMessage>,
    pub(crate) initial_configuration: Configuration,
    /// Output lines recorded since the last command.
    lines: Vec<String>,
    samples: BTreeMap<u64, StateSample>,
    /// The first entry that any server applied at each index.
    applied: BTreeMap<u64, (Term, Payload<Bytes>)>,
    /// The `(server, index)` pairs at which a State Machine Safety violation has been reported.
    diverged: BTreeSet<(u64, u64)>,
    reads_recorded: BTreeMap<u64, usize>,
    pub(crate) shows_timers: bool,
}

impl TranscriptCluster {
    pub(crate) fn new(
        servers: u64,
        initial_configuration: Configuration,
        config: impl Fn(u64) -> Config,
    ) -> TranscriptCluster {
        let mut world = TranscriptCluster {
            hosts: BTreeMap::new(),
            down: BTreeSet::new(),
            cut_links: BTreeSet::new(),
            in_flight: Vec::new(),
            initial_configuration,
            lines: Vec::new(),
            samples: BTreeMap::new(),
            applied: BTreeMap::new(),
            diverged: BTreeSet::new(),
            reads_recorded: BTreeMap::new(),
            shows_timers: false,
        };

        for id in 1..=servers {
            let host = Host::bootstrap(config(id), &world.initial_configuration);
            world.hosts.insert(id, host);
            world.on_start(id);
        }
        world
    }

    pub(crate) fn host(&mut self, id: u64) -> &mut Host {
        self.hosts.get_mut(&id).expect("a server of the cluster")
    }

    fn on_start(&mut self, id: u64) {
        let host = self.host(id);
        host.server.observer_mut().enabled = true;
        let seen = StateSample::of(&host.server);
        self.samples.insert(id, seen);
        self.reads_recorded.insert(id, 0);
    }

    /// Restarts a server from its disk.
    pub(crate) fn restart(&mut self, id: u64) {
        self.host(id).restart(id);
        self.down.remove(&id);
        self.on_start(id);
    }

    /// Forces a new configuration onto the disk of a stopped server, as an operator would.
    pub(crate) fn force(&mut self, id: u64, members: Members) {
        let host = self.host(id);
        match host.disk.force_members(&host.initial, members) {
            Ok((write, entry)) => host.disk.apply(&write, [entry]),
            Err(error) => self.lines.push(format!("{id}: refused: {error}")),
        }
    }

    /// Completes writes, except on slow disks, then records each server's output and checks its
    /// invariants.
    pub(crate) fn collect_output(&mut self) {
        let ids: Vec<u64> = self.hosts.keys().copied().collect();
        for id in ids {
            if self.down.contains(&id) {
                self.host(id).sent.clear();
                continue;
            }

            let host = self.host(id);
            host.drive();
            let notes = std::mem::take(&mut host.server.observer_mut().notes);
            let sent = std::mem::take(&mut host.sent);

            for note in notes {
                let text = format::note(&note);
                if self.shows_timers || !text.starts_with("TimerReset") {
                    self.lines.push(format!("{id}: {text}"));
                }
            }
            self.collect_reads(id);
            for message in sent {
                self.send(id, message);
            }
            self.check(id);
        }
    }

    fn send(&mut self, id: u64, message: TestMessage) {
        let to = message.to;
        let what = format::body(&message.body);
        let lost = self.cut_links.contains(&(id, to.0)) || !self.hosts.contains_key(&to.0);
        let end = if lost { " (lost)" } else { "" };
        self.lines
            .push(format!("{id} -> {to} term {}: {what}{end}", message.term));
        if !lost {
            self.in_flight.push(message);
        }
    }

    fn collect_reads(&mut self, id: u64) {
        let recorded = self.reads_recorded[&id];
        let reads = self.host(id).reads[recorded..].to_vec();
        for (read, outcome) in &reads {
            self.lines.push(match outcome {
                Ok(index) => format!("{id}: answers read {}, having applied {index}", read.0),
                Err(why) => format!("{id}: refuses read {}: {why}", read.0),
            });
        }
        self.reads_recorded.insert(id, recorded + reads.len());
    }

    /// Checks the server's local invariants, and records a warning if it applied a different entry
    /// than another server.
    fn check(&mut self, id: u64) {
        let host = &self.hosts[&id];
        let outcome = check(&self.samples[&id], &host.server);
        outcome.unwrap_or_else(|problem| panic!("server {id}: {problem}"));
        self.samples.insert(id, StateSample::of(&host.server));

        for entry in &host.applied {
            let ours = (entry.term, entry.payload.clone());
            let theirs = self.applied.entry(entry.index.0).or_insert(ours.clone());
            if *theirs != ours && self.diverged.insert((id, entry.index.0)) {
                let index = entry.index;
                self.lines
                    .push(format!("{id}: !! applies something else at {index}"));
            }
        }
    }

    pub(crate) fn record(&mut self, line: String) {
        self.lines.push(line);
    }

    /// Discards the recorded output, except for safety warnings.
    pub(crate) fn discard_output(&mut self) {
        self.lines.retain(|line| line.contains("!!"));
    }

    pub(crate) fn take_lines(&mut self) -> Vec<String> {
        std::mem::take(&mut self.lines)
    }

    /// Delivers a message, or drops it if the recipient is down.
    pub(crate) fn deliver(&mut self, message: TestMessage) {
        let to = message.to.0;
        if self.down.contains(&to) {
            return;
        }
        let host = self.host(to);
        if let Err(error) = host.server.receive(host.now, message) {
            self.record(format!("{to}: does not look at it: {error}"));
        }
        self.collect_output();
    }

    /// Removes and returns the messages in flight on `link`: all of them, or only the oldest or
    /// newest.
    pub(crate) fn take_from_link(
        &mut self,
        link: (u64, u64),
        oldest: bool,
        newest: bool,
    ) -> Vec<TestMessage> {
        let mut messages = self.take_matching(|message| (message.from.0, message.to.0) == link);
        if newest {
            messages.reverse();
        }
        if (oldest || newest) && !messages.is_empty() {
            self.in_flight.extend(messages.split_off(1));
        }
        messages
    }

    /// Removes and returns the in-flight messages that match `wanted`.
    pub(crate) fn take_matching(
        &mut self,
        wanted: impl Fn(&TestMessage) -> bool,
    ) -> Vec<TestMessage> {
        let all = std::mem::take(&mut self.in_flight);
        let (taken, rest) = all.into_iter().partition(|message| wanted(message));
        self.in_flight = rest;
        taken
    }

    /// Delivers messages among `ids` until none remain. An empty slice means all servers.
    pub(crate) fn stabilize(&mut self, ids: &[u64]) {
        let among = |message: &TestMessage| {
            let all = ids.is_empty();
            all || (ids.contains(&message.from.0) && ids.contains(&message.to.0))
        };
        for _ in 0..100 {
            let batch = self.take_matching(among);
            if batch.is_empty() {
                return;
            }
            for message in batch {
                self.deliver(message);
            }
        }
        panic!("it never becomes quiet");
    }

    pub(crate) fn wait(&mut self, us: u64) {
        let ids: Vec<u64> = self.hosts.keys().copied().collect();
        for id in ids {
            let down = self.down.contains(&id);
            let host = self.host(id);
            host.now = Time(host.now.0 + us);
            if !down {
                host.server.advance(host.now);
            }
        }
        self.collect_output();
    }

    /// Records one status line per server.
    pub(crate) fn record_states(&mut self) {
        let ids: Vec<u64> = self.hosts.keys().copied().collect();
        for id in ids {
            let host = &self.hosts[&id];
            let server = &host.server;
            let role = if self.down.contains(&id) {
                "down".to_owned()
            } else {
                format!("{:?}", server.role()).to_lowercase()
            };
            let vote = server
                .voted_for()
                .map_or("-".to_owned(), |id| id.to_string());

            let base = server.log().base().index;
            let entries = server.log().range(base.next(), server.log().last().index);
            let mut terms: Vec<String> = entries.map(|entry| entry.term.to_string()).collect();
            if base > Index(0) {
                terms.insert(0, format!("..{base}"));
            }

            let line = format!(
                "{id}: {role}, term {}, vote {vote}, log [{}], commit {}, applied {}, {}",
                server.term(),
                terms.join(" "),
                server.commit_index(),
                server.last_applied(),
                format::configuration(server.configuration()),
            );
            self.record(line);
        }
    }

    /// Records the replication progress of each follower of leader `id`.
    pub(crate) fn record_followers(&mut self, id: u64) {
        let followers = self.hosts[&id].server.followers().to_vec();
        for follower in followers {
            let line = format!(
                "{id}: follower {}: {:?}, match {}, next {}, in flight {}",
                follower.id(),
                follower.mode(),
                follower.match_index(),
                follower.next_index(),
                follower.messages_in_flight()
            );
            self.record(line);
        }
    }

    /// Overwrites a server's disk and restarts the server.
    ///
    /// Each element of `log` is an entry's term, optionally followed by a configuration:
    /// `2{1,2,3}`, or `2{1,2,3+4}` with a learner.
    pub(crate) fn set_disk(&mut self, id: u64, term: u64, vote: Option<u64>, log: &[String]) {
        let mut entries = Vec::new();
        for (text, index) in log.iter().zip(1..) {
            let (number, members) = match text.split_once('{') {
                Some((number, members)) => (number, Some(members.trim_end_matches('}'))),
                None => (text.as_str(), None),
            };
            let term = number.parse().expect("a term");
            let mut entry = entries_after(index - 1, &[term]).remove(0);
            entry.payload = match members {
                None => Payload::Command(format!("{}", (b'a' + index as u8 - 1) as char).into()),
                Some(members) => {
                    Payload::Configuration(std::sync::Arc::new(configuration(members)))
                }
            };
            entries.push(entry);
        }

        let host = self.host(id);
        host.disk.hard_state.term = Term(term);
        host.disk.hard_state.voted_for = vote.map(ServerId);
        host.disk.entries = entries;
        self.restart(id);
    }
}

/// Parses server IDs separated by commas or spaces.
pub(crate) fn ids(text: &str) -> Vec<ServerId> {
    text.split([',', ' '])
        .filter(|word| !word.is_empty())
        .map(|word| ServerId(word.parse().expect("a server")))
        .collect()
}

fn configuration(text: &str) -> Configuration {
    let (voters, learners) = text.split_once('+').unwrap_or((text, ""));
    let members =
        Members::new(ids(voters)).and_then(|members| members.with_learners(ids(learners)));
    members.expect("members").into()
}
