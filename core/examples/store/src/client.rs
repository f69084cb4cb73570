//! A client that retries requests across servers and uses a session so that each write is applied
//! at most once.

use std::io::{self, BufReader, ErrorKind};
use std::net::TcpStream;
use std::thread;
use std::time::{Duration, Instant};

use raftworks_core::{Change, Index, ServerId};

use crate::machine::{StoreCommand, StoreResponse, Write};
use crate::network::{Request, receive, send};

/// Time to wait for a response before trying another server.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);

/// Delay between attempts, so that retries do not slow down a cluster that is recovering.
const RETRY_DELAY: Duration = Duration::from_millis(20);

/// A blocking client for the key-value store.
#[derive(Debug)]
pub struct Client {
    servers: Vec<String>,
    /// Address of the server to try next, which may be missing from `servers` after a redirect.
    server: String,
    connection: Option<BufReader<TcpStream>>,
    /// Total time to spend on one request, including retries.
    timeout: Duration,
    /// Session ID, assigned by the cluster before the first write.
    session_id: Option<Index>,
    last_sequence: u64,
}

impl Client {
    /// Creates a client for the servers at the given addresses, some of which may be down.
    ///
    /// `servers` must not be empty. Each request is retried until `timeout` has elapsed.
    pub fn new(servers: Vec<String>, timeout: Duration) -> Client {
        Client {
            server: servers.first().cloned().unwrap_or_default(),
            servers,
            connection: None,
            timeout,
            session_id: None,
            last_sequence: 0,
        }
    }

    /// Returns the value of `key`, using a linearizable read.
    ///
    /// # Errors
    ///
    /// Fails if no server answers within the timeout.
    pub fn get(&mut self, key: &str) -> io::Result<Option<String>> {
        into_value(self.call(&Request::Get(key.to_owned()))?)
    }

    /// Performs a write and returns the key's previous value.
    ///
    /// # Errors
    ///
    /// Fails if the write is refused or times out. It then may or may not take effect, but it never
    /// takes effect after this client's next write.
    pub fn write(&mut self, write: Write) -> io::Result<Option<String>> {
        let client = self.ensure_session()?;

        // Every retry carries the same number, so the state machine can recognize duplicates.
        self.last_sequence += 1;
        let command = StoreCommand::Write {
            client,
            number: self.last_sequence,
            write,
        };
        into_value(self.call(&Request::Do(command))?)
    }

    /// Adds a server that was started with `store join`, first as a learner and then as a voter.
    ///
    /// # Errors
    ///
    /// Fails if one of the changes does not succeed within the timeout.
    pub fn add(&mut self, id: ServerId, address: &str) -> io::Result<()> {
        self.change(Change::SetAddress(id, address.into()))?;
        self.change(Change::AddLearner(id))?;
        self.change(Change::AddVoter(id))
    }

    /// Removes a server from the cluster. The server exits when it learns of its removal.
    ///
    /// # Errors
    ///
    /// Fails if the change does not succeed within the timeout.
    pub fn remove(&mut self, id: ServerId) -> io::Result<()> {
        self.change(Change::Remove(id))
    }

    fn ensure_session(&mut self) -> io::Result<Index> {
        if let Some(session_id) = self.session_id {
            return Ok(session_id);
        }

        match self.call(&Request::Do(StoreCommand::Begin))? {
            StoreResponse::Begun(session_id) => {
                self.session_id = Some(session_id);
                Ok(session_id)
            }
            other => Err(unexpected(&other)),
        }
    }

    fn change(&mut self, change: Change) -> io::Result<()> {
        match self.call(&Request::Change(change))? {
            StoreResponse::Changed => Ok(()),
            other => Err(unexpected(&other)),
        }
    }

    /// Sends `request`, following redirects and trying other servers until one responds or the
    /// timeout expires.
    fn call(&mut self, request: &Request) -> io::Result<StoreResponse> {
        let start = Instant::now();
        let mut reason = "nobody answers".to_owned();
        while start.elapsed() < self.timeout {
            match self.call_once(request) {
                Ok(StoreResponse::Elsewhere(Some(leader))) if leader != self.server => {
                    self.switch_server(leader);
                    continue;
                }
                Ok(StoreResponse::Later(why)) => reason = why,
                Ok(StoreResponse::Elsewhere(_)) | Err(_) => self.switch_to_next_server(),
                Ok(response) => return Ok(response),
            }
            thread::sleep(RETRY_DELAY);
        }
        Err(io::Error::new(ErrorKind::TimedOut, reason))
    }

    fn switch_to_next_server(&mut self) {
        let current = self
            .servers
            .iter()
            .position(|server| *server == self.server);
        // After a redirect to a server that is not listed, start over with the first one.
        let next = current.map_or(0, |index| (index + 1) % self.servers.len());
        self.switch_server(self.servers[next].clone());
    }

    fn switch_server(&mut self, server: String) {
        self.server = server;
        self.connection = None;
    }

    fn call_once(&mut self, request: &Request) -> io::Result<StoreResponse> {
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => connect(&self.server)?,
        };
        send(connection.get_ref(), request)?;
        let response = receive(&mut connection)?;

        // Reuse the connection only after success. Otherwise a late response could be mistaken for
        // the response to the next request.
        self.connection = Some(connection);
        Ok(response)
    }
}

fn connect(server: &str) -> io::Result<BufReader<TcpStream>> {
    let stream = TcpStream::connect(server)?;
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(RESPONSE_TIMEOUT))?;
    Ok(BufReader::new(stream))
}

fn into_value(response: StoreResponse) -> io::Result<Option<String>> {
    match response {
        StoreResponse::Found(value) => Ok(value),
        other => Err(unexpected(&other)),
    }
}

fn unexpected(response: &StoreResponse) -> io::Error {
    match response {
        StoreResponse::Refused(reason) => io::Error::other(reason.clone()),
        other => io::Error::other(format!("unexpected response: {other:?}")),
    }
}
