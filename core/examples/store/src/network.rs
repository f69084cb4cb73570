//! Newline-delimited JSON over TCP, used by both peers and clients. Try it with
//! `nc 127.0.0.1 7001`.

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};
use std::thread;

use raftworks_core::{Change, Message, ServerId};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::machine::{StoreCommand, StoreResponse};

/// Maximum line length, so that an unterminated line cannot exhaust the server's memory.
const MAX_LINE_BYTES: u64 = 16 << 20;

/// Capacity of each peer's send queue. Messages are dropped when the queue is full.
const MAX_QUEUED_MESSAGES: usize = 1000;

/// A request from a peer or a client.
#[derive(Debug, Serialize, Deserialize)]
pub enum Request {
    /// A Raft message and its sender's address. A joining server needs the address to reply,
    /// because it has no configuration yet.
    Raft(Message<StoreCommand>, String),
    /// Replicates a command and responds once it has been applied.
    Do(StoreCommand),
    /// Reads the value of a key.
    Get(String),
    /// Changes the cluster membership.
    Change(Change),
}

/// A request and the channel for its response. Dropping the sender tells the client to retry.
pub type IncomingRequest = (Request, Sender<StoreResponse>);

/// Writes `value` as one line of JSON.
///
/// # Errors
///
/// Fails if `value` cannot be serialized or the connection is broken.
pub fn send(mut stream: &TcpStream, value: &impl Serialize) -> io::Result<()> {
    let mut line = serde_json::to_vec(value)?;
    line.push(b'\n');
    stream.write_all(&line)
}

/// Reads one line and parses it as JSON.
///
/// # Errors
///
/// Fails if the connection is broken or closed, or if the line is too long or is not a `T`.
pub fn receive<T: DeserializeOwned>(stream: &mut BufReader<TcpStream>) -> io::Result<T> {
    let mut line = Vec::new();
    stream.take(MAX_LINE_BYTES).read_until(b'\n', &mut line)?;
    Ok(serde_json::from_slice(&line)?)
}

/// Accepts connections and forwards their requests to `inputs`, using one thread per connection.
pub fn listen(listener: &TcpListener, inputs: &SyncSender<IncomingRequest>) {
    for stream in listener.incoming().flatten() {
        let inputs = inputs.clone();
        // The thread exits when the connection closes or a request fails to parse.
        thread::spawn(move || serve(&stream, &inputs));
    }
}

fn serve(stream: &TcpStream, inputs: &SyncSender<IncomingRequest>) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let mut lines = BufReader::new(stream.try_clone()?);
    loop {
        let request = receive(&mut lines)?;
        let expects_response = !matches!(request, Request::Raft(..));
        let (sender, response) = channel();
        inputs.send((request, sender)).map_err(io::Error::other)?;

        if expects_response {
            // If the server drops the sender without responding, the client should retry elsewhere.
            let response = response.recv().unwrap_or(StoreResponse::Elsewhere(None));
            send(stream, &response)?;
        }
    }
}

/// Outgoing connections to the other servers, each with its own writer thread.
#[derive(Debug)]
pub struct Peers {
    own_address: String,
    peers: BTreeMap<ServerId, Peer>,
}

#[derive(Debug)]
struct Peer {
    address: String,
    /// Feeds the peer's writer thread, which ends when this sender is dropped.
    queue: SyncSender<Message<StoreCommand>>,
}

impl Peers {
    /// Creates an empty set of peers for the server that listens on `own_address`.
    pub fn new(own_address: String) -> Peers {
        let peers = BTreeMap::new();
        Peers { own_address, peers }
    }

    /// Registers a peer, or updates its address.
    pub fn register(&mut self, id: ServerId, address: &str) {
        if self
            .peers
            .get(&id)
            .is_some_and(|peer| peer.address == address)
        {
            return;
        }

        // Replacing a peer closes its old queue, which ends its old thread.
        let (queue, messages) = sync_channel(MAX_QUEUED_MESSAGES);
        let peer = Peer {
            address: address.to_owned(),
            queue,
        };
        self.peers.insert(id, peer);

        let address = address.to_owned();
        let own_address = self.own_address.clone();
        thread::spawn(move || deliver(&messages, &address, &own_address));
    }

    /// Returns whether the peer's address is known.
    pub fn contains(&self, id: ServerId) -> bool {
        self.peers.contains_key(&id)
    }

    /// Queues a message, or drops it if the peer is unknown or its queue is full. Raft tolerates
    /// message loss.
    pub fn send(&self, message: Message<StoreCommand>) {
        if let Some(peer) = self.peers.get(&message.to) {
            let _ = peer.queue.try_send(message);
        }
    }
}

/// Sends `messages` to one peer. A message that fails is dropped, and the next one reconnects.
fn deliver(messages: &Receiver<Message<StoreCommand>>, address: &str, own_address: &str) {
    let mut connection = None;
    for message in messages {
        if connection.is_none() {
            connection = TcpStream::connect(address).ok();
        }
        let Some(stream) = &connection else {
            continue;
        };

        let request = Request::Raft(message, own_address.to_owned());
        let sent = send(stream, &request);
        if sent.is_err() {
            connection = None;
        }
    }
}
