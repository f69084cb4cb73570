//! The event loop of one server, which feeds inputs to Raft and handles its outputs.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};
use std::io;
use std::net::TcpListener;
use std::path::Path;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, sync_channel};
use std::thread;
use std::time::{Duration, Instant};

use raftworks_core::{
    ChangeRefusal, Config, Configuration, Index, Message, Output, Position, ProposeRefusal, ReadId,
    ReadKind, Server, ServerId, Time,
};

use crate::disk::Disk;
use crate::machine::{Machine, Order};
use crate::network::{Answer, Input, Peers, Request, listen};

/// Number of applied entries between snapshots.
const ENTRIES_PER_SNAPSHOT: u64 = 1000;

/// Maximum number of queued inputs to handle before polling, so that their outputs are batched.
const MAX_INPUTS: usize = 1000;

/// A Raft server together with its storage, state machine and network.
struct Store {
    raft: Server<Order>,
    disk: Disk,
    machine: Machine,
    peers: Peers,
    start: Instant,
    /// Clients waiting for a proposed entry to be applied.
    writes: BTreeMap<Position, Sender<Answer>>,
    /// Clients waiting for a linearizable read, with the key that each requested.
    reads: BTreeMap<ReadId, (String, Sender<Answer>)>,
    /// Applied index at which to take the next snapshot.
    next_snapshot: Index,
}

/// Runs a server until it is removed from the cluster or its disk fails.
///
/// `initial_configuration` is the configuration that the cluster was created with, or
/// [`Configuration::joining`] for a server that is being added.
pub fn run(id: ServerId, address: &str, founders: Configuration, folder: &Path) -> io::Result<()> {
    // Bind first: the port acts as a lock, so two processes never open the same directory.
    let listener = TcpListener::bind(address)?;
    let (sender, inputs) = sync_channel(MAX_INPUTS);
    let (disk, saved) = Disk::open(folder)?;
    let config = Config {
        // Keep some entries, so that a follower that lags briefly does not need a snapshot.
        trailing_entries: ENTRIES_PER_SNAPSHOT / 2,
        ..Config::recommended(id)
    };
    // Each start needs a new seed, and `RandomState` is the only source of randomness in `std`.
    let seed = RandomState::new().hash_one(id);
    let raft = Server::new(config, founders, saved, seed, Time(0)).map_err(io::Error::other)?;
    thread::spawn(move || listen(&listener, &sender));
    let store = Store {
        raft,
        disk,
        machine: Machine::default(),
        peers: Peers::new(address.to_owned()),
        start: Instant::now(),
        writes: BTreeMap::new(),
        reads: BTreeMap::new(),
        next_snapshot: Index(ENTRIES_PER_SNAPSHOT),
    };
    store.run(&inputs)
}

impl Store {
    fn run(mut self, inputs: &Receiver<Input>) -> io::Result<()> {
        let (id, mut led) = (self.raft.id(), false);
        while !self.raft.was_removed() {
            self.work()?;
            self.take_snapshot()?;
            if self.raft.is_leader() && !led {
                println!("server {id} leads in term {}", self.raft.term());
            }
            led = self.raft.is_leader();
            // A non-voter has no deadline, so it blocks until input arrives.
            let deadline = self.raft.deadline().unwrap_or(Time(u64::MAX));
            let patience = Duration::from_micros(deadline.0.saturating_sub(self.now().0));
            match inputs.recv_timeout(patience) {
                Err(RecvTimeoutError::Disconnected) => {
                    return Err(io::ErrorKind::NotConnected.into());
                }
                first => {
                    let others = inputs.try_iter().take(MAX_INPUTS);
                    first
                        .into_iter()
                        .chain(others)
                        .for_each(|input| self.take(input));
                }
            }
            self.raft.advance(self.now());
        }
        println!("server {id} was removed");
        Ok(())
    }

    fn now(&self) -> Time {
        Time(self.start.elapsed().as_micros() as u64)
    }

    /// Passes a peer's message or a client's request to Raft.
    fn take(&mut self, (request, client): Input) {
        let now = self.now();
        match request {
            Request::Raft(message, address) => {
                self.peers.meet(message.from, &address);
                if let Err(error) = self.raft.receive(now, message) {
                    println!("server {}: {error}", self.raft.id());
                }
            }
            // Any server can serve reads. A follower first gets a read index from the leader.
            Request::Get(key) => {
                if let Ok(read) = self.raft.read(now, ReadKind::Index) {
                    self.reads.insert(read, (key, client));
                }
            }
            Request::Do(order) => {
                let position = self.raft.propose(now, order);
                let position = position.map_err(|refusal| match refusal {
                    ProposeRefusal::NotLeader { leader } => self.elsewhere(leader),
                    ProposeRefusal::TooLarge { .. } => Answer::Refused(refusal.to_string()),
                    _ => Answer::Later(refusal.to_string()),
                });
                self.wait(position, client);
            }
            Request::Change(change) => {
                let position = self.raft.change_configuration(now, change);
                let position = position.map_err(|refusal| match refusal {
                    ChangeRefusal::NotLeader { leader } => self.elsewhere(leader),
                    ChangeRefusal::NoEffect => Answer::Changed,
                    _ => Answer::Later(refusal.to_string()),
                });
                self.wait(position, client);
            }
        }
    }

    /// Registers `client` for a response when the entry at `position` is applied, or responds now
    /// if the proposal was refused.
    fn wait(&mut self, position: Result<Position, Answer>, client: Sender<Answer>) {
        match position {
            Ok(position) => drop(self.writes.insert(position, client)),
            Err(answer) => tell(&client, answer),
        }
    }

    fn elsewhere(&self, leader: Option<ServerId>) -> Answer {
        let address = leader.and_then(|leader| self.raft.configuration().address(leader));
        Answer::Elsewhere(address.map(ToString::to_string))
    }

    /// Handles outputs and syncs the disk until no work remains.
    fn work(&mut self) -> io::Result<()> {
        loop {
            while let Some(output) = self.raft.poll() {
                self.act(output)?;
            }
            // Messages that do not depend on these writes have already been sent. One `fsync`
            // covers the whole batch.
            let Some(last) = self.disk.sync()? else { break };
            let written = self.raft.written_up_to(self.now(), last);
            written.map_err(io::Error::other)?;
        }
        // Once this server stops leading a term, that term's entries may never be applied. Drop the
        // waiting clients so that they retry. Their sessions deduplicate any write that did commit.
        let (leads, term) = (self.raft.is_leader(), self.raft.term());
        self.writes
            .retain(|position, _| leads && position.term == term);
        Ok(())
    }

    fn act(&mut self, output: Output<Order>) -> io::Result<()> {
        match output {
            Output::Write(write) => {
                let entries = self.raft.entries_of(&write).cloned().collect();
                self.disk.write(write, entries)?;
            }
            Output::Send(message) => self.send(message),
            Output::SendSnapshot {
                message,
                snapshot,
                offset,
                size_bytes,
            } => {
                let part = self.disk.read(&snapshot, offset, size_bytes)?;
                self.send(message.with_data(part));
            }
            Output::Apply { first, last } => {
                for entry in self.raft.log().range(first, last) {
                    let answer = match entry.command() {
                        Some(order) => self.machine.apply(entry.index, order),
                        None => Answer::Changed,
                    };
                    if let Some(client) = self.writes.remove(&entry.position()) {
                        tell(&client, answer);
                    }
                }
            }
            Output::Restore(snapshot) => {
                let state = self.disk.read(&snapshot, 0, snapshot.size_bytes)?;
                self.machine = serde_json::from_slice(&state)?;
                self.next_snapshot = snapshot.last.index.plus(ENTRIES_PER_SNAPSHOT);
            }
            Output::Read { read, .. } => {
                if let Some((key, client)) = self.reads.remove(&read) {
                    tell(&client, Answer::Found(self.machine.get(&key)));
                }
            }
            Output::ReadRefused { read, .. } => drop(self.reads.remove(&read)),
        }
        Ok(())
    }

    /// Sends a message, taking the address from the configuration if the peer has not reported one.
    fn send(&mut self, message: Message<Order>) {
        let configuration = self.raft.configuration();
        if !self.peers.knows(message.to)
            && let Some(address) = configuration.address(message.to)
        {
            self.peers.meet(message.to, address);
        }
        self.peers.send(message);
    }

    /// Takes a snapshot and compacts the log, if enough entries have been applied since the last
    /// snapshot.
    fn take_snapshot(&mut self) -> io::Result<()> {
        let last = self.raft.last_applied();
        if last < self.next_snapshot {
            return Ok(());
        }
        self.next_snapshot = last.plus(ENTRIES_PER_SNAPSHOT);
        let state = serde_json::to_vec(&self.machine)?;
        self.disk.save(self.raft.id(), last, &state)?;
        match self.raft.snapshot_taken(last, state.len() as u64) {
            // Keep the previous snapshot until the journal durably records the new one.
            Ok(_) => self.work()?,
            Err(refusal) => println!("server {}: no snapshot, {refusal}", self.raft.id()),
        }
        self.disk.clean(self.raft.snapshots_in_use())
    }
}

/// Sends a response, ignoring clients that have disconnected.
fn tell(client: &Sender<Answer>, answer: Answer) {
    let _ = client.send(answer);
}
