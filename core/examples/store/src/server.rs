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
    Change, ChangeRefusal, Config, Configuration, Index, Message, Output, Position, ProposeRefusal,
    ReadId, ReadKind, Server, ServerId, Time,
};

use crate::disk::Disk;
use crate::machine::{StateMachine, StoreCommand, StoreResponse};
use crate::network::{IncomingRequest, Peers, Request, listen};

/// Number of applied entries between snapshots.
const ENTRIES_PER_SNAPSHOT: u64 = 1000;

/// Maximum number of queued inputs to handle before polling, so that their outputs are batched.
const MAX_INPUTS: usize = 1000;

/// The position of a proposed entry or, if Raft refused it, the response for the client.
type Proposal = Result<Position, StoreResponse>;

/// A Raft server together with its storage, state machine and network.
struct Store {
    raft: Server<StoreCommand>,
    disk: Disk,
    machine: StateMachine,
    peers: Peers,
    start: Instant,
    /// Clients waiting for a proposed entry to be applied.
    writes: BTreeMap<Position, Sender<StoreResponse>>,
    /// Clients waiting for a linearizable read, with the key that each requested.
    reads: BTreeMap<ReadId, (String, Sender<StoreResponse>)>,
    /// Applied index at which to take the next snapshot.
    next_snapshot: Index,
}

/// Runs a server until it is removed from the cluster or its disk fails.
///
/// `initial_configuration` is the configuration that the cluster was created with, or
/// [`Configuration::joining`] for a server that is being added.
///
/// # Errors
///
/// Fails if `address` cannot be bound, if the saved state is invalid, or if the disk fails.
pub fn run(
    id: ServerId,
    address: &str,
    initial_configuration: Configuration,
    folder: &Path,
) -> io::Result<()> {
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
    let raft = Server::new(config, initial_configuration, saved, seed, Time(0))
        .map_err(io::Error::other)?;

    thread::spawn(move || listen(&listener, &sender));
    let store = Store {
        raft,
        disk,
        machine: StateMachine::default(),
        peers: Peers::new(address.to_owned()),
        start: Instant::now(),
        writes: BTreeMap::new(),
        reads: BTreeMap::new(),
        next_snapshot: Index(ENTRIES_PER_SNAPSHOT),
    };
    store.run(&inputs)
}

impl Store {
    fn run(mut self, inputs: &Receiver<IncomingRequest>) -> io::Result<()> {
        let id = self.raft.id();
        let mut was_leader = false;
        while !self.raft.was_removed() {
            self.process_outputs()?;
            self.maybe_take_snapshot()?;

            if self.raft.is_leader() && !was_leader {
                println!("server {id} is the leader of term {}", self.raft.term());
            }
            was_leader = self.raft.is_leader();

            self.process_inputs(inputs)?;
            self.raft.advance(self.now());
        }
        println!("server {id} was removed");
        Ok(())
    }

    fn process_inputs(&mut self, inputs: &Receiver<IncomingRequest>) -> io::Result<()> {
        // A server without a deadline, such as an idle learner, blocks until input arrives.
        let deadline = self.raft.deadline().unwrap_or(Time(u64::MAX));
        let timeout = Duration::from_micros(deadline.0.saturating_sub(self.now().0));
        match inputs.recv_timeout(timeout) {
            Ok(input) => self.handle_input(input),
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return Err(io::ErrorKind::NotConnected.into()),
        }

        for input in inputs.try_iter().take(MAX_INPUTS) {
            self.handle_input(input);
        }
        Ok(())
    }

    fn now(&self) -> Time {
        Time(self.start.elapsed().as_micros() as u64)
    }

    /// Passes a peer's message or a client's request to Raft.
    fn handle_input(&mut self, (request, client): IncomingRequest) {
        let now = self.now();
        match request {
            Request::Raft(message, address) => {
                self.peers.register(message.from, &address);
                if let Err(error) = self.raft.receive(now, message) {
                    println!("server {}: {error}", self.raft.id());
                }
            }
            // Any server can serve reads. A follower first gets a read index from the leader.
            Request::Get(key) => {
                // A refusal drops `client`, which tells it to retry.
                if let Ok(read) = self.raft.read(now, ReadKind::Index) {
                    self.reads.insert(read, (key, client));
                }
            }
            Request::Do(command) => {
                let proposal = self.propose(now, command);
                self.respond_when_applied(proposal, client);
            }
            Request::Change(change) => {
                let proposal = self.change_membership(now, change);
                self.respond_when_applied(proposal, client);
            }
        }
    }

    fn propose(&mut self, now: Time, command: StoreCommand) -> Proposal {
        self.raft
            .propose(now, command)
            .map_err(|refusal| match refusal.reason {
                ProposeRefusal::NotLeader { leader } => self.redirect(leader),
                ProposeRefusal::TooLarge { .. } => StoreResponse::Refused(refusal.to_string()),
                _ => StoreResponse::Later(refusal.to_string()),
            })
    }

    fn change_membership(&mut self, now: Time, change: Change) -> Proposal {
        self.raft
            .change_configuration(now, change)
            .map_err(|refusal| match refusal {
                ChangeRefusal::NotLeader { leader } => self.redirect(leader),
                // An earlier attempt may have succeeded without the client learning of it.
                ChangeRefusal::NoEffect => StoreResponse::Changed,
                _ => StoreResponse::Later(refusal.to_string()),
            })
    }

    fn respond_when_applied(&mut self, proposal: Proposal, client: Sender<StoreResponse>) {
        match proposal {
            Ok(position) => drop(self.writes.insert(position, client)),
            Err(response) => respond(&client, response),
        }
    }

    fn redirect(&self, leader: Option<ServerId>) -> StoreResponse {
        let address = leader.and_then(|leader| self.raft.configuration().address(leader));
        StoreResponse::Elsewhere(address.map(ToString::to_string))
    }

    /// Handles outputs and syncs the disk until no work remains.
    fn process_outputs(&mut self) -> io::Result<()> {
        loop {
            while let Some(output) = self.raft.poll() {
                self.handle_output(output)?;
            }

            // Messages that do not depend on these writes have already been sent. One `fsync`
            // covers the whole batch.
            let Some(last) = self.disk.sync()? else { break };
            self.raft
                .written_up_to(self.now(), last)
                .map_err(io::Error::other)?;
        }

        // Once this server stops leading a term, that term's entries may never be applied. Drop the
        // waiting clients so that they retry. Their sessions deduplicate any write that did commit.
        let is_leader = self.raft.is_leader();
        let term = self.raft.term();
        self.writes
            .retain(|position, _| is_leader && position.term == term);
        Ok(())
    }

    fn handle_output(&mut self, output: Output<StoreCommand>) -> io::Result<()> {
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
            Output::Apply { first, last } => self.apply(first, last),
            Output::Restore(snapshot) => {
                let state = self.disk.read(&snapshot, 0, snapshot.size_bytes)?;
                self.machine = serde_json::from_slice(&state)?;
                self.next_snapshot = snapshot.last.index.plus(ENTRIES_PER_SNAPSHOT);
            }
            Output::Read { read, .. } => {
                if let Some((key, client)) = self.reads.remove(&read) {
                    respond(&client, StoreResponse::Found(self.machine.get(&key)));
                }
            }
            // Dropping the sender tells the client to retry.
            Output::ReadRefused { read, .. } => drop(self.reads.remove(&read)),
        }
        Ok(())
    }

    fn apply(&mut self, first: Index, last: Index) {
        for entry in self.raft.log().range(first, last) {
            let response = match entry.command() {
                Some(command) => self.machine.apply(entry.index, command),
                // This is a configuration or a no-op, and no client waits for a no-op.
                None => StoreResponse::Changed,
            };

            // The term must match too: another leader may have put a different entry at this index.
            if let Some(client) = self.writes.remove(&entry.position()) {
                respond(&client, response);
            }
        }
    }

    /// Sends a message, taking the address from the configuration if the peer has not reported one.
    fn send(&mut self, message: Message<StoreCommand>) {
        let configuration = self.raft.configuration();
        if !self.peers.contains(message.to)
            && let Some(address) = configuration.address(message.to)
        {
            self.peers.register(message.to, address);
        }
        self.peers.send(message);
    }

    /// Takes a snapshot and compacts the log, if enough entries have been applied since the last
    /// snapshot.
    fn maybe_take_snapshot(&mut self) -> io::Result<()> {
        let last = self.raft.last_applied();
        if last < self.next_snapshot {
            return Ok(());
        }
        self.next_snapshot = last.plus(ENTRIES_PER_SNAPSHOT);

        // The data must be durable before Raft discards the entries that it replaces.
        let state = serde_json::to_vec(&self.machine)?;
        self.disk.save(self.raft.id(), last, &state)?;
        match self.raft.snapshot_taken(last, state.len() as u64) {
            // Keep the previous snapshot until the journal durably records the new one.
            Ok(_) => self.process_outputs()?,
            Err(refusal) => println!(
                "server {}: cannot take a snapshot: {refusal}",
                self.raft.id()
            ),
        }
        self.disk.collect_garbage(self.raft.snapshots_in_use())
    }
}

/// Sends a response, ignoring clients that have disconnected.
fn respond(client: &Sender<StoreResponse>, response: StoreResponse) {
    let _ = client.send(response);
}
