//! An in-memory cluster of test hosts in which the test decides which messages are delivered.

use std::collections::BTreeSet;

use raftworks_core::{Body, Config, ServerId};

use super::{Host, TestMessage, saved};

#[derive(Clone, Debug)]
pub(crate) struct Cluster {
    hosts: Vec<Host>,
    /// Servers whose writes are currently stalled.
    pub(crate) slow_disks: BTreeSet<u64>,
    /// Every message delivered so far.
    pub(crate) delivered: Vec<TestMessage>,
}

impl Cluster {
    /// Creates servers 1, 2, … in `term`. Each element of `logs` lists the entry terms of one
    /// server's log.
    pub(crate) fn new(term: u64, logs: &[&[u64]], adjust: impl Fn(&mut Config)) -> Cluster {
        let size = logs.len() as u64;
        let host = |(log, id): (&&[u64], u64)| {
            let mut config = Config::new(ServerId(id));
            adjust(&mut config);
            Host::new(config, size, saved(term, log), id)
        };
        Cluster {
            hosts: logs.iter().zip(1..).map(host).collect(),
            slow_disks: BTreeSet::new(),
            delivered: Vec::new(),
        }
    }

    pub(crate) fn host(&mut self, id: u64) -> &mut Host {
        &mut self.hosts[id as usize - 1]
    }

    /// Restarts a server from its disk, discarding its volatile state.
    pub(crate) fn restart(&mut self, id: u64) {
        let host = self.host(id);
        let config = host.server.config().clone();
        let size = host.server.configuration().voters().len() as u64;
        *host = Host::new(config, size, host.disk.clone(), id);
    }

    /// Completes writes and delivers messages until no server sends any more. Drops the messages
    /// for which `allow` returns `false`.
    pub(crate) fn exchange(&mut self, allow: impl Fn(&TestMessage) -> bool) {
        loop {
            let mut messages = Vec::new();
            for host in &mut self.hosts {
                if self.slow_disks.contains(&host.server.id().0) {
                    host.poll();
                } else {
                    host.flush();
                }
                messages.append(&mut host.sent);
            }
            if messages.is_empty() {
                return;
            }

            for message in messages.into_iter().filter(|message| allow(message)) {
                self.delivered.push(message.clone());
                let from = message.from.0;
                let term = message.term.0;
                self.host(message.to.0).receive(from, term, message.body);
            }
        }
    }

    /// Runs `exchange`, delivering only messages between the servers in `ids`.
    pub(crate) fn exchange_among(&mut self, ids: &[u64]) {
        self.exchange(|message| ids.contains(&message.from.0) && ids.contains(&message.to.0));
    }

    /// Makes `id` campaign until it reaches `term`, with only the servers in `ids` voting. If it
    /// wins, its initial AppendEntries requests are dropped.
    pub(crate) fn elect(&mut self, id: u64, term: u64, ids: &[u64]) {
        while self.host(id).server.term().0 < term {
            assert!(!self.host(id).server.is_leader(), "a leader has its term");
            self.host(id).server.campaign(raftworks_core::Time(0));
            self.exchange(|message| {
                let vote = matches!(
                    message.body,
                    Body::RequestVote { .. } | Body::RequestVoteReply { .. }
                );
                vote && ids.contains(&message.from.0) && ids.contains(&message.to.0)
            });
        }
        assert_eq!(self.host(id).server.term().0, term);
    }

    /// Fires the heartbeat timer of leader `id`, then exchanges messages among `ids`.
    pub(crate) fn heartbeat_among(&mut self, id: u64, ids: &[u64]) {
        self.host(id).time_out();
        self.exchange_among(ids);
    }

    /// Returns the number of AppendEntries rejections delivered from `follower`.
    pub(crate) fn rejections_from(&self, follower: u64) -> usize {
        let is_from_follower = |message: &&TestMessage| {
            let is_rejection = matches!(message.body, Body::AppendEntriesRejected { .. });
            is_rejection && message.from.0 == follower
        };
        self.delivered.iter().filter(is_from_follower).count()
    }
}
