//! A client that retries requests across servers and uses a session so that each write is applied
//! at most once.

use std::io::{self, BufReader, ErrorKind};
use std::net::TcpStream;
use std::thread;
use std::time::{Duration, Instant};

use raftworks_core::{Change, Index, ServerId};

use crate::machine::{Order, Write};
use crate::network::{Answer, Request, receive, send};

/// Time to wait for a response before trying another server.
const PATIENCE: Duration = Duration::from_secs(1);

/// Delay between attempts, so that retries do not slow down a cluster that is recovering.
const PAUSE: Duration = Duration::from_millis(20);

/// A blocking client for the key-value store.
#[derive(Debug)]
pub struct Client {
    servers: Vec<String>,
    server: String,
    connection: Option<BufReader<TcpStream>>,
    /// Total time to spend on one request, including retries.
    patience: Duration,
    /// Session ID, assigned by the cluster before the first write.
    name: Option<Index>,
    writes: u64,
}

impl Client {
    /// Creates a client for the servers at the given addresses, some of which may be down.
    ///
    /// Each request is retried until `timeout` has elapsed.
    pub fn new(servers: Vec<String>, patience: Duration) -> Client {
        Client {
            server: servers.first().cloned().unwrap_or_default(),
            servers,
            connection: None,
            patience,
            name: None,
            writes: 0,
        }
    }

    /// Returns the value of `key`, using a linearizable read.
    pub fn get(&mut self, key: &str) -> io::Result<Option<String>> {
        found(self.ask(&Request::Get(key.to_owned()))?)
    }

    /// Performs a write and returns the key's previous value.
    ///
    /// After an error, the write may or may not take effect, but it never takes effect after this
    /// client's next write.
    pub fn write(&mut self, write: Write) -> io::Result<Option<String>> {
        let client = match self.name {
            Some(name) => name,
            None => match self.ask(&Request::Do(Order::Begin))? {
                Answer::Begun(name) => *self.name.insert(name),
                other => return Err(unexpected(&other)),
            },
        };
        self.writes += 1;
        let number = self.writes;
        found(self.ask(&Request::Do(Order::Write {
            client,
            number,
            write,
        }))?)
    }

    /// Adds a server that was started with `store join`, first as a learner and then as a voter.
    pub fn add(&mut self, id: ServerId, address: &str) -> io::Result<()> {
        self.change(Change::SetAddress(id, address.into()))?;
        self.change(Change::AddLearner(id))?;
        self.change(Change::AddVoter(id))
    }

    /// Removes a server from the cluster. The server exits when it learns of its removal.
    pub fn remove(&mut self, id: ServerId) -> io::Result<()> {
        self.change(Change::Remove(id))
    }

    fn change(&mut self, change: Change) -> io::Result<()> {
        match self.ask(&Request::Change(change))? {
            Answer::Changed => Ok(()),
            other => Err(unexpected(&other)),
        }
    }

    /// Sends `request`, following redirects and trying other servers until one responds or the
    /// timeout expires.
    fn ask(&mut self, request: &Request) -> io::Result<Answer> {
        let start = Instant::now();
        let mut reason = "nobody answers".to_owned();
        while start.elapsed() < self.patience {
            match self.ask_once(request) {
                Ok(Answer::Elsewhere(Some(leader))) if leader != self.server => {
                    self.turn_to(leader);
                    continue;
                }
                Ok(Answer::Later(why)) => reason = why,
                Ok(Answer::Elsewhere(_)) | Err(_) => {
                    let place = self
                        .servers
                        .iter()
                        .position(|server| *server == self.server);
                    let next = place.map_or(0, |place| (place + 1) % self.servers.len());
                    self.turn_to(self.servers[next].clone());
                }
                Ok(answer) => return Ok(answer),
            }
            thread::sleep(PAUSE);
        }
        Err(io::Error::new(ErrorKind::TimedOut, reason))
    }

    fn turn_to(&mut self, server: String) {
        self.server = server;
        self.connection = None;
    }

    fn ask_once(&mut self, request: &Request) -> io::Result<Answer> {
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => connect(&self.server)?,
        };
        send(connection.get_ref(), request)?;
        let answer = receive(&mut connection)?;
        // Reuse the connection only after success. Otherwise a late response could be mistaken for
        // the response to the next request.
        self.connection = Some(connection);
        Ok(answer)
    }
}

fn connect(server: &str) -> io::Result<BufReader<TcpStream>> {
    let stream = TcpStream::connect(server)?;
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(PATIENCE))?;
    Ok(BufReader::new(stream))
}

fn found(answer: Answer) -> io::Result<Option<String>> {
    match answer {
        Answer::Found(value) => Ok(value),
        other => Err(unexpected(&other)),
    }
}

fn unexpected(answer: &Answer) -> io::Error {
    match answer {
        Answer::Refused(reason) => io::Error::other(reason.clone()),
        other => io::Error::other(format!("an answer to something else: {other:?}")),
    }
}
