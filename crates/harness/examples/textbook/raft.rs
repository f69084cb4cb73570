//! The library under test: Figure 2 of the Raft paper, without any I/O. It knows nothing of
//! Raftworks.

use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug)]
pub(crate) struct Config {
    pub(crate) id: u64,
    pub(crate) voters: Vec<u64>,
    pub(crate) max_entries_per_message: usize,
    /// A deliberate bug: a voter compares only the lengths of the logs, not their last terms.
    pub(crate) ignores_last_term: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Entry {
    pub(crate) term: u64,
    pub(crate) command: u64,
}

#[derive(Clone, Debug)]
pub(crate) enum Message {
    RequestVote {
        term: u64,
        last_index: u64,
        last_term: u64,
    },
    Vote {
        term: u64,
        granted: bool,
    },
    Append {
        term: u64,
        prev_index: u64,
        prev_term: u64,
        entries: Vec<Entry>,
        commit: u64,
    },
    /// `index` is the last matching index on success, and otherwise the last one that may match.
    Appended {
        term: u64,
        success: bool,
        index: u64,
    },
}

/// A change to the persistent state.
#[derive(Clone, Debug)]
pub(crate) enum Update {
    Vote {
        term: u64,
        voted_for: Option<u64>,
    },
    /// Replaces the log from `index` on with `entry`.
    Entry {
        index: u64,
        entry: Entry,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Role {
    Follower,
    Candidate,
    Leader,
}

/// The work that the application must do, in this order.
#[derive(Debug, Default)]
pub(crate) struct Ready {
    /// The changes to make durable.
    pub(crate) updates: Vec<Update>,
    /// The messages to send, each after its recipient.
    pub(crate) messages: Vec<(u64, Message)>,
    /// The commands to apply, each after its index.
    pub(crate) committed: Vec<(u64, u64)>,
    /// Whether to restart the timer: for a heartbeat on a leader, and otherwise for an election.
    pub(crate) resets_timer: bool,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Peer {
    pub(crate) next_index: u64,
    pub(crate) match_index: u64,
}

#[derive(Debug)]
pub(crate) struct Raft {
    config: Config,
    pub(crate) term: u64,
    pub(crate) voted_for: Option<u64>,
    pub(crate) log: Vec<Entry>,
    pub(crate) role: Role,
    pub(crate) commit_index: u64,
    /// A leader's progress for each other server.
    pub(crate) peers: BTreeMap<u64, Peer>,
    votes: BTreeSet<u64>,
    ready: Ready,
}

impl Raft {
    /// Starts a server from its durable updates.
    pub(crate) fn new(config: Config, updates: &[Update]) -> Raft {
        let mut raft = Raft {
            config,
            term: 0,
            voted_for: None,
            log: Vec::new(),
            role: Role::Follower,
            commit_index: 0,
            peers: BTreeMap::new(),
            votes: BTreeSet::new(),
            ready: Ready::default(),
        };
        for update in updates {
            raft.update(update.clone());
        }

        // These updates are durable already, so they must not be written again.
        raft.ready = Ready {
            resets_timer: true,
            ..Ready::default()
        };
        raft
    }

    pub(crate) fn take_ready(&mut self) -> Ready {
        std::mem::take(&mut self.ready)
    }

    pub(crate) fn last_index(&self) -> u64 {
        self.log.len() as u64
    }

    pub(crate) fn time_out(&mut self) {
        self.ready.resets_timer = true;
        if self.role == Role::Leader {
            self.replicate_to_all();
        } else {
            self.start_election();
        }
    }

    /// Appends `command`, or returns `false` if this server is not the leader.
    pub(crate) fn propose(&mut self, command: u64) -> bool {
        if self.role != Role::Leader {
            return false;
        }

        let index = self.last_index() + 1;
        let entry = Entry {
            term: self.term,
            command,
        };
        self.update(Update::Entry { index, entry });
        self.replicate_to_all();

        // In a cluster of one server, the leader alone is a majority.
        self.advance_commit_index();
        true
    }

    pub(crate) fn receive(&mut self, from: u64, message: Message) {
        let (Message::RequestVote { term, .. }
        | Message::Vote { term, .. }
        | Message::Append { term, .. }
        | Message::Appended { term, .. }) = message;
        if term > self.term {
            self.become_follower(term);
        }

        // A request from an earlier term is refused, and a reply from one is ignored (§5.1).
        let is_current = term == self.term;
        match message {
            Message::RequestVote {
                last_index,
                last_term,
                ..
            } => {
                let granted = is_current && self.vote(from, last_index, last_term);
                let reply = Message::Vote {
                    term: self.term,
                    granted,
                };
                self.send(from, reply);
            }
            Message::Vote { granted: true, .. } if is_current => self.count_vote(from),
            Message::Append {
                prev_index,
                prev_term,
                entries,
                commit,
                ..
            } => {
                let (success, index) = if is_current {
                    self.append(prev_index, prev_term, &entries, commit)
                } else {
                    (false, self.last_index())
                };
                let reply = Message::Appended {
                    term: self.term,
                    success,
                    index,
                };
                self.send(from, reply);
            }
            Message::Appended { success, index, .. } if is_current => {
                self.track(from, success, index);
            }
            _ => {}
        }
    }

    /// Adopts a higher `term` (§5.1).
    fn become_follower(&mut self, term: u64) {
        self.update(Update::Vote {
            term,
            voted_for: None,
        });

        // A leader's timer is set for a heartbeat. Another server's election timer keeps running.
        self.ready.resets_timer |= self.role == Role::Leader;
        self.role = Role::Follower;
        self.peers.clear();
    }

    /// Votes for this server in a new term, and requests the votes of the others (§5.2).
    fn start_election(&mut self) {
        let term = self.term + 1;
        self.update(Update::Vote {
            term,
            voted_for: Some(self.config.id),
        });
        self.role = Role::Candidate;
        self.votes.clear();

        let last_index = self.last_index();
        let last_term = self.term_at(last_index);
        let request = Message::RequestVote {
            term,
            last_index,
            last_term,
        };
        for to in self.others() {
            self.send(to, request.clone());
        }
        self.count_vote(self.config.id);
    }

    /// Votes for `candidate` if its log is up to date (§5.4.1) and no other candidate has this
    /// term's vote. Returns whether the vote was granted.
    fn vote(&mut self, candidate: u64, last_index: u64, last_term: u64) -> bool {
        let is_up_to_date = if self.config.ignores_last_term {
            last_index >= self.last_index()
        } else {
            (last_term, last_index) >= (self.term_at(self.last_index()), self.last_index())
        };

        let granted = is_up_to_date && self.voted_for.is_none_or(|voted| voted == candidate);
        if granted {
            self.update(Update::Vote {
                term: self.term,
                voted_for: Some(candidate),
            });
            self.ready.resets_timer = true;
        }
        granted
    }

    fn count_vote(&mut self, voter: u64) {
        self.votes.insert(voter);
        if self.role == Role::Candidate && self.is_majority(self.votes.len()) {
            self.become_leader();
        }
    }

    fn become_leader(&mut self) {
        self.role = Role::Leader;
        self.ready.resets_timer = true;

        let peer = Peer {
            next_index: self.last_index() + 1,
            match_index: 0,
        };
        self.peers = self.others().into_iter().map(|id| (id, peer)).collect();
        self.replicate_to_all();
    }

    /// Appends the current leader's entries (§5.3). Returns `success` and `index` for the reply.
    fn append(
        &mut self,
        prev_index: u64,
        prev_term: u64,
        entries: &[Entry],
        commit: u64,
    ) -> (bool, u64) {
        self.role = Role::Follower;
        self.ready.resets_timer = true;

        if prev_index > self.last_index() || self.term_at(prev_index) != prev_term {
            return (false, self.last_index().min(prev_index - 1));
        }

        // Skip the entries that match, or a delayed request would truncate newer ones.
        for (index, &entry) in (prev_index + 1..).zip(entries) {
            if index > self.last_index() || self.term_at(index) != entry.term {
                self.update(Update::Entry { index, entry });
            }
        }

        // Entries beyond this request may still differ from the leader's.
        let verified = prev_index + entries.len() as u64;
        self.commit_up_to(commit.min(verified));
        (true, verified)
    }

    /// Handles a follower's reply. Only a reply that brings news causes another request.
    fn track(&mut self, follower: u64, success: bool, index: u64) {
        let last_index = self.last_index();
        let Some(peer) = self.peers.get_mut(&follower) else {
            return;
        };

        // Replies can arrive out of order, so `match_index` never decreases.
        let before = peer.next_index;
        if success {
            peer.match_index = peer.match_index.max(index);
        }
        peer.next_index = before.min(index + 1).max(peer.match_index + 1);

        if peer.next_index != before && peer.next_index <= last_index {
            self.replicate(follower);
        }
        self.advance_commit_index();
    }

    fn replicate_to_all(&mut self) {
        for follower in self.others() {
            self.replicate(follower);
        }
    }

    fn replicate(&mut self, follower: u64) {
        let prev_index = self.peers[&follower].next_index - 1;
        let entries = self.log[prev_index as usize..]
            .iter()
            .copied()
            .take(self.config.max_entries_per_message)
            .collect();
        let request = Message::Append {
            term: self.term,
            prev_index,
            prev_term: self.term_at(prev_index),
            entries,
            commit: self.commit_index,
        };
        self.send(follower, request);
    }

    /// Commits the latest entry of this term that a majority has (§5.4.2).
    fn advance_commit_index(&mut self) {
        let is_committed = |&index: &u64| {
            let copies = self.peers.values().filter(|peer| peer.match_index >= index);
            self.term_at(index) == self.term && self.is_majority(1 + copies.count())
        };
        if let Some(index) = (self.commit_index + 1..=self.last_index()).rfind(is_committed) {
            self.commit_up_to(index);
        }
    }

    fn commit_up_to(&mut self, index: u64) {
        while self.commit_index < index {
            let command = self.log[self.commit_index as usize].command;
            self.commit_index += 1;
            self.ready.committed.push((self.commit_index, command));
        }
    }

    /// Changes the persistent state in memory, and asks the application to make the change durable.
    fn update(&mut self, update: Update) {
        match update {
            Update::Vote { term, voted_for } => {
                self.term = term;
                self.voted_for = voted_for;
            }
            Update::Entry { index, entry } => {
                self.log.truncate(index as usize - 1);
                self.log.push(entry);
            }
        }
        self.ready.updates.push(update);
    }

    fn send(&mut self, to: u64, message: Message) {
        self.ready.messages.push((to, message));
    }

    /// Returns the term of the entry at `index`. Indexes start at 1, and index 0 has term 0.
    fn term_at(&self, index: u64) -> u64 {
        index
            .checked_sub(1)
            .map_or(0, |position| self.log[position as usize].term)
    }

    fn others(&self) -> Vec<u64> {
        self.config
            .voters
            .iter()
            .copied()
            .filter(|&id| id != self.config.id)
            .collect()
    }

    fn is_majority(&self, servers: usize) -> bool {
        2 * servers > self.config.voters.len()
    }
}
