//! Connects the library in `raft.rs` to the simulator.

use raftworks_harness::{
    Capabilities, EntryInfo, EntryKind, Input, Io, MessageInfo, NodeRole, Progress, RaftNode,
    Setup, Status,
};

use super::raft::{Config, Message, Raft, Role, Update};

/// One server. `BUG` switches on the library's deliberate bug.
pub(crate) struct Textbook<const BUG: bool> {
    raft: Raft,
    heartbeat_us: u64,
}

impl<const BUG: bool> RaftNode for Textbook<BUG> {
    type Message = Message;
    type Record = Update;

    const NAME: &'static str = "textbook";
    const CAPABILITIES: Capabilities = Capabilities {
        persistence: true,
        forced_elections: true,
        reports_status: true,
        reports_log: true,
        reports_messages: true,
        reports_progress: true,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, disk: &[Update], io: &mut Io<Self>) -> Self {
        let config = Config {
            id: setup.id,
            voters: setup.voters.clone(),
            max_entries_per_message: setup.max_entries_per_message as usize,
            ignores_last_term: BUG,
        };
        let mut node = Textbook {
            raft: Raft::new(config, disk),
            heartbeat_us: setup.heartbeat_us,
        };
        node.handle_ready(io);
        node
    }

    fn step(&mut self, input: Input<Message>, io: &mut Io<Self>) {
        match input {
            Input::Timer | Input::ElectionTimeout => self.raft.time_out(),
            Input::Message { from, message } => self.raft.receive(from, message),
            Input::Propose(command) => {
                let is_accepted = self.raft.propose(command);
                if !is_accepted {
                    io.reject(command);
                }
            }
            // The other inputs belong to capabilities that this adapter does not declare.
            _ => {}
        }
        self.handle_ready(io);
    }

    // The remaining methods are optional. Each one enables more checks.

    fn status(&self) -> Status {
        let followers = self.raft.peers.iter().map(|(&id, peer)| Progress {
            id,
            match_index: peer.match_index,
            next_index: Some(peer.next_index),
        });
        Status {
            term: self.raft.term,
            role: match self.raft.role {
                Role::Follower => NodeRole::Follower,
                Role::Candidate => NodeRole::Candidate,
                Role::Leader => NodeRole::Leader,
            },
            voted_for: self.raft.voted_for,
            commit_index: self.raft.commit_index,
            last_index: self.raft.last_index(),
            followers: followers.collect(),
            ..Status::default()
        }
    }

    fn entry(&self, index: u64) -> Option<EntryInfo> {
        let entry = self.raft.log.get(index as usize - 1)?;
        Some(EntryInfo {
            term: entry.term,
            kind: EntryKind::Command(entry.command),
        })
    }

    fn describe(message: &Message) -> MessageInfo {
        match *message {
            Message::RequestVote {
                term,
                last_index,
                last_term,
            } => MessageInfo::RequestVote {
                term,
                last_log_index: last_index,
                last_log_term: last_term,
            },
            Message::Vote { term, granted } => MessageInfo::RequestVoteReply { term, granted },
            Message::Append {
                term,
                prev_index,
                prev_term,
                ref entries,
                commit,
            } => MessageInfo::AppendEntries {
                term,
                prev_log_index: prev_index,
                prev_log_term: prev_term,
                entries: entries.len() as u64,
                leader_commit: commit,
            },
            Message::Appended {
                term,
                success,
                index,
            } => MessageInfo::AppendEntriesReply {
                term,
                success,
                match_index: success.then_some(index),
            },
        }
    }
}

impl<const BUG: bool> Textbook<BUG> {
    /// Does what the library asks for, in the order that its documentation requires.
    fn handle_ready(&mut self, io: &mut Io<Self>) {
        let ready = self.raft.take_ready();

        if !ready.updates.is_empty() {
            for update in ready.updates {
                io.write(update);
            }
            io.sync();
        }

        for (to, message) in ready.messages {
            io.send(to, message);
        }
        for (index, command) in ready.committed {
            io.apply(index, Some(command));
        }

        if ready.resets_timer {
            let delay_us = match self.raft.role {
                Role::Leader => self.heartbeat_us,
                _ => io.random_election_timeout_us(),
            };
            io.wake_after(delay_us);
        }
    }
}
