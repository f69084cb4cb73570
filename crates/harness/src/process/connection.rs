//! Exchanges lines with one child process, and explains its failures.
//!
//! Pipes have no portable timeouts, so a thread does the blocking I/O while the caller watches the
//! clock, the process and its standard error.

use std::fmt::Write as _;
use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::process::{ChildStdin, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread;
use std::time::Duration;

use raftworks_sim::external::{NodeError, NodeErrorKind};
use raftworks_sim::notation::shorten;
use serde::Serialize;

use super::stderr::StderrTail;
use super::tree::ProcessTree;
use super::wire::{self, Api, Hello, Object, Request};
use super::{ProgramCommand, StartError};
use crate::watchdog::{POLL_INTERVAL, Watchdog};

const MIB: usize = 1 << 20;
/// The maximum length of a reply.
const MAX_REPLY_BYTES: usize = 16 * MIB;
/// The amount of standard error, without a reply, that counts as a flood.
const MAX_STDERR_BYTES: usize = MIB;
/// The handshake's timeout, as a multiple of the reply timeout.
const HANDSHAKE_FACTOR: u32 = 6;
/// The time that a process has to exit by itself, for example to write a coverage profile.
const EXIT_TIMEOUT: Duration = Duration::from_secs(2);
/// The number of characters of a line that an error message quotes.
const MAX_QUOTED_CHARS: usize = 500;

/// A running child process.
pub(super) struct Connection {
    command: ProgramCommand,
    tree: ProcessTree,
    /// The lines to write. Dropping the sender closes the child's standard input.
    inputs: Option<Sender<Arc<str>>>,
    replies: Receiver<Vec<u8>>,
    stderr: StderrTail,
    /// The number of inputs so far.
    seq: u64,
    /// The number of nodes so far.
    nodes: u64,
    /// The dropped nodes that the process has not been told about.
    dropped: Vec<u64>,
    /// The error that ended the process. Every later call returns it.
    error: Option<NodeError>,
}

/// The failure of a call, after which the process has ended.
pub(super) struct CallError {
    pub(super) error: NodeError,
    /// The name of the signal, if this call's own request crashed the process.
    crash_signal: Option<&'static str>,
}

impl CallError {
    /// Returns the error for the node that made the call. A crash counts as a panic of that node:
    /// like an exception, it is the same whenever the run is repeated.
    pub(super) fn into_node_error(self) -> NodeError {
        match self.crash_signal {
            Some(signal) => {
                let message = format!("the program crashed with {signal}");
                NodeError::new(NodeErrorKind::Panic, message)
            }
            None => self.error,
        }
    }
}

impl From<NodeError> for CallError {
    fn from(error: NodeError) -> CallError {
        CallError {
            error,
            crash_signal: None,
        }
    }
}

impl Connection {
    /// Starts a process and performs the handshake, in which it must declare `api`.
    pub(super) fn open(
        command: &ProgramCommand,
        api: Api,
    ) -> Result<(Connection, Hello), StartError> {
        let mut connection = Connection::spawn(command).map_err(|error| {
            StartError::Command(format!(
                "cannot start {}: {error}",
                command.program.display()
            ))
        })?;

        let timeout = command.reply_timeout.saturating_mul(HANDSHAKE_FACTOR);
        let hello = connection
            .exchange(&Request::hello(), timeout, wire::decode_hello)
            .map_err(|failure| StartError::Handshake(failure.error.message))?;
        if hello.api == api {
            return Ok((connection, hello));
        }

        let problem = match hello.api {
            Api::Node => {
                "uses the node API, which `raftworks fuzz`, `run` and `shrink` test; the stages need the handler API"
            }
            Api::Handlers => "uses the handler API, which only `raftworks test` tests",
        };
        Err(StartError::Command(format!("{} {problem}", hello.name)))
    }

    fn spawn(command: &ProgramCommand) -> io::Result<Connection> {
        let mut tree = ProcessTree::spawn(
            Command::new(&command.program)
                .args(&command.arguments)
                .stdin(Stdio::piped())
                .stdout(Stdio::piped())
                .stderr(Stdio::piped()),
        )?;
        let stdin = tree.child.stdin.take().expect("it is piped");
        let stdout = tree.child.stdout.take().expect("it is piped");
        let stderr = tree.child.stderr.take().expect("it is piped");

        let (inputs, input_receiver) = mpsc::channel();
        let (reply_sender, replies) = mpsc::channel();
        thread::Builder::new()
            .spawn(move || relay(stdin, stdout, &input_receiver, &reply_sender))?;

        Ok(Connection {
            command: command.clone(),
            tree,
            inputs: Some(inputs),
            replies,
            stderr: StderrTail::follow(stderr, command.on_stderr)?,
            seq: 0,
            nodes: 0,
            dropped: Vec::new(),
            error: None,
        })
    }

    /// Returns an unused node number.
    pub(super) fn add_node(&mut self) -> u64 {
        self.nodes += 1;
        self.nodes
    }

    /// Tells the process to forget `node`. That waits until the next call, which can report errors.
    pub(super) fn drop_node(&mut self, node: u64) {
        self.dropped.push(node);
    }

    pub(super) fn has_failed(&self) -> bool {
        self.error.is_some()
    }

    /// Sends `request` and decodes its reply. Any error ends the process.
    pub(super) fn call<T>(
        &mut self,
        request: &impl Serialize,
        decode: impl FnOnce(Object<'_>) -> Result<T, String>,
    ) -> Result<T, CallError> {
        let timeout = self.command.reply_timeout;
        for node in std::mem::take(&mut self.dropped) {
            // A crash here is not caused by `request`, so its signal is left out.
            self.exchange(&Request::drop(node), timeout, |_| Ok(()))
                .map_err(|failure| failure.error)?;
        }
        self.exchange(request, timeout, decode)
    }

    fn exchange<T>(
        &mut self,
        request: &impl Serialize,
        timeout: Duration,
        decode: impl FnOnce(Object<'_>) -> Result<T, String>,
    ) -> Result<T, CallError> {
        if let Some(error) = &self.error {
            return Err(error.clone().into());
        }

        self.seq += 1;
        let input: Arc<str> = wire::to_line(self.seq, request).into();
        self.stderr.reset_count();
        if let Some(inputs) = &self.inputs {
            // If the thread has ended, `receive` finds out why.
            let _ = inputs.send(Arc::clone(&input));
        }

        let line = self
            .receive(timeout)
            .map_err(|problem| self.fail(&problem, &input, b""))?;
        if !line.ends_with(b"\n") {
            return Err(self.fail_unfinished(&input, &line));
        }
        wire::parse_reply(&line, self.seq)
            .and_then(decode)
            .map_err(|problem| self.fail(&problem, &input, &line).into())
    }

    /// Waits for the next line, which is unfinished if it is too long or the output has ended.
    fn receive(&mut self, timeout: Duration) -> Result<Vec<u8>, String> {
        let mut watchdog = Watchdog::default();
        while !watchdog.has_expired(timeout) {
            match self.replies.recv_timeout(POLL_INTERVAL) {
                Ok(line) => return Ok(line),
                Err(RecvTimeoutError::Disconnected) => return Ok(Vec::new()),
                Err(RecvTimeoutError::Timeout) => watchdog.tick(),
            }

            if self.stderr.recent_bytes() > MAX_STDERR_BYTES {
                let limit = MAX_STDERR_BYTES / MIB;
                return Err(format!(
                    "wrote more than {limit} MiB to standard error without replying"
                ));
            }
            if self.tree.wait(Duration::ZERO).is_some() {
                // Its descendants may be keeping the output open.
                self.tree.kill();
            }
        }

        Err(format!(
            "did not reply within {timeout:?}; it is stuck, or did not end its line and flush it"
        ))
    }

    /// Like [`fail`](Self::fail), for a `line` that has no line break.
    fn fail_unfinished(&mut self, input: &str, line: &[u8]) -> CallError {
        if line.len() >= MAX_REPLY_BYTES {
            let problem = format!("wrote a line of more than {} MiB", MAX_REPLY_BYTES / MIB);
            return self.fail(&problem, input, line).into();
        }

        let status = self.tree.wait(EXIT_TIMEOUT);
        let problem = match status {
            Some(status) => format!("exited without replying ({status})"),
            None => "closed its standard output".to_owned(),
        };
        CallError {
            error: self.fail(&problem, input, line),
            crash_signal: status.and_then(crash_signal),
        }
    }

    /// Ends the process and returns the error. `problem` completes a sentence that starts with "the
    /// program".
    fn fail(&mut self, problem: &str, input: &str, output: &[u8]) -> NodeError {
        self.tree.kill();

        let mut message = format!("the program {}", quote(problem));
        let _ = write!(message, "\n  command: {}", quote(&self.command.to_string()));
        let _ = write!(message, "\n  last input: {}", quote(input));
        if !output.is_empty() {
            let output = quote(&String::from_utf8_lossy(output));
            let _ = write!(message, "\n  output: {output}");
        }

        let lines = self.stderr.finish();
        message.push_str("\n  standard error:");
        if lines.is_empty() {
            message.push_str(" (empty)");
        }
        for line in lines {
            let _ = write!(message, "\n    {}", quote(&line));
        }

        let error = NodeError::new(NodeErrorKind::Process, message);
        self.error.insert(error).clone()
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        // Close the child's standard input, and give it time to exit by itself.
        self.inputs = None;
        self.tree.wait(EXIT_TIMEOUT);
        self.tree.kill();

        // Let the last lines reach `on_stderr`.
        self.stderr.finish();
    }
}

/// Returns the name of the signal that ended a process, if it is one that a program's own bug
/// raises.
#[cfg(unix)]
fn crash_signal(status: ExitStatus) -> Option<&'static str> {
    // These numbers are the same on every Unix.
    match std::os::unix::process::ExitStatusExt::signal(&status)? {
        4 => Some("SIGILL"),
        6 => Some("SIGABRT"),
        8 => Some("SIGFPE"),
        11 => Some("SIGSEGV"),
        _ => None,
    }
}

#[cfg(not(unix))]
fn crash_signal(_: ExitStatus) -> Option<&'static str> {
    None
}

/// Writes each of the `inputs`, and reads one line after it.
fn relay(
    mut stdin: ChildStdin,
    stdout: ChildStdout,
    inputs: &Receiver<Arc<str>>,
    replies: &Sender<Vec<u8>>,
) {
    let mut stdout = BufReader::new(stdout);
    for input in inputs {
        // If the write fails, the process's remaining output or its exit status says why.
        let _ = stdin.write_all(input.as_bytes());

        let mut line = Vec::new();
        let mut limited = (&mut stdout).take(MAX_REPLY_BYTES as u64);
        if limited.read_until(b'\n', &mut line).is_err() || replies.send(line).is_err() {
            return;
        }
    }
}

/// Returns the start of `text` as one line that is safe to print.
fn quote(text: &str) -> String {
    let mut quoted = String::new();
    for c in shorten(text.trim_end(), MAX_QUOTED_CHARS).chars() {
        if c.is_control() && c != '\t' {
            quoted.extend(c.escape_default());
        } else {
            quoted.push(c);
        }
    }
    quoted
}
