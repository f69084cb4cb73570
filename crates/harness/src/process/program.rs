//! Runs the nodes of a simulated cluster in child processes, which it reuses between runs.

use std::fmt;
use std::sync::{Arc, Mutex};
use std::thread::{self, ThreadId};

use raftworks_sim::external::{
    Capabilities, External, Implementation, Input, Node, NodeError, NodeErrorKind, Opaque, Setup,
    Status, StepResult,
};

use super::ProgramCommand;
use super::connection::{CallError, Connection};
use super::wire::{self, Api, Hello, Request};
use crate::sync::lock;

type SharedConnection = Arc<Mutex<Connection>>;

/// The [`Implementation`] that runs nodes in child processes, one process per thread.
///
/// The processes and their descendants end when the program and its nodes are dropped.
///
/// ```no_run
/// use raftworks_harness::{Harness, ProgramCommand};
///
/// let program = ProgramCommand::new("python3", ["raft.py"]).start()?;
/// Harness::with_implementation(program).fuzz().assert_passed();
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub struct Program {
    command: ProgramCommand,
    hello: Hello,
    /// The processes that nodes share, or `None` if each node has its own.
    pool: Option<Mutex<Vec<PooledProcess>>>,
}

struct PooledProcess {
    connection: SharedConnection,
    /// The thread that last took the process from the pool.
    user: ThreadId,
}

impl PooledProcess {
    fn for_current_thread(connection: SharedConnection) -> PooledProcess {
        PooledProcess {
            connection,
            user: thread::current().id(),
        }
    }

    fn has_nodes(&self) -> bool {
        // Each node holds a reference to its process, in addition to that of the pool.
        Arc::strong_count(&self.connection) > 1
    }
}

impl ProgramCommand {
    /// Starts the program and asks for its name and capabilities.
    ///
    /// # Errors
    ///
    /// Fails if the program cannot be started, does not complete the handshake, or declares the
    /// handler API.
    pub fn start(self) -> Result<Program, NodeError> {
        let (connection, hello) = Connection::open(&self, Api::Node)?;
        let first = PooledProcess::for_current_thread(Arc::new(Mutex::new(connection)));
        Ok(Program {
            command: self,
            hello,
            pool: Some(Mutex::new(vec![first])),
        })
    }
}

impl Program {
    /// Returns the process for a new node.
    fn connection(&self) -> Result<SharedConnection, NodeError> {
        let Some(pool) = &self.pool else {
            return self.open();
        };
        if let Some(connection) = reuse(&mut lock(pool)) {
            return Ok(connection);
        }

        // The pool is not locked during the handshake, which can take long.
        let connection = self.open()?;
        lock(pool).push(PooledProcess::for_current_thread(Arc::clone(&connection)));
        Ok(connection)
    }

    fn open(&self) -> Result<SharedConnection, NodeError> {
        let (connection, hello) = Connection::open(&self.command, Api::Node)?;
        if hello != self.hello {
            let message = format!(
                "the program changed its name, version or capabilities during the test: it was \
                 \"{}\" and is now \"{}\"",
                self.hello.name, hello.name
            );
            return Err(NodeError::new(NodeErrorKind::Process, message));
        }
        Ok(Arc::new(Mutex::new(connection)))
    }
}

fn reuse(pool: &mut Vec<PooledProcess>) -> Option<SharedConnection> {
    let thread = thread::current().id();

    // Do not lock a process that another thread is using, because it may be hanging.
    pool.retain(|process| {
        let is_used_elsewhere = process.user != thread && process.has_nodes();
        is_used_elsewhere || !lock(&process.connection).has_failed()
    });

    let index = match pool.iter().position(|process| process.user == thread) {
        Some(own) => own,
        None => pool.iter().position(|process| !process.has_nodes())?,
    };
    pool[index].user = thread;
    Some(Arc::clone(&pool[index].connection))
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Program").field(&self.command).finish()
    }
}

impl Implementation for Program {
    fn name(&self) -> &str {
        &self.hello.name
    }

    fn capabilities(&self) -> Capabilities {
        self.hello.capabilities
    }

    fn start(
        &self,
        setup: &Setup,
        disk: &[Opaque],
    ) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        let connection = self.connection()?;
        let number = lock(&connection).add_node();
        let mut node = Box::new(RemoteNode {
            connection,
            number,
            capabilities: self.hello.capabilities,
            status: Status::default(),
        });
        let result = node.call(&Request::start(number, setup, disk))?;
        Ok((node, result))
    }

    /// Gives each node a process of its own. One fresh process for the whole run would miss
    /// variables that the servers share.
    fn isolated(&self) -> Option<External> {
        Some(External::new(Program {
            command: ProgramCommand {
                on_stderr: None,
                ..self.command.clone()
            },
            hello: self.hello.clone(),
            pool: None,
        }))
    }
}

/// A node that lives in a child process.
struct RemoteNode {
    connection: SharedConnection,
    number: u64,
    capabilities: Capabilities,
    status: Status,
}

impl RemoteNode {
    fn call(&mut self, request: &Request<'_>) -> Result<StepResult, NodeError> {
        let decode = |reply: wire::Object<'_>| wire::step_result(reply, self.capabilities);
        let mut connection = lock(&self.connection);
        let mut result = connection
            .call(request, decode)
            .map_err(CallError::into_node_error)??;

        // Programs may repeat their status in every reply, which is not worth recording.
        if result.status.as_ref() == Some(&self.status) {
            result.status = None;
        } else if let Some(status) = &result.status {
            self.status.clone_from(status);
        }
        Ok(result)
    }
}

impl Node for RemoteNode {
    fn step(&mut self, now_us: u64, input: &Input<Opaque>) -> Result<StepResult, NodeError> {
        self.call(&Request::step(self.number, now_us, input))
    }

    fn stacks(&mut self) -> Vec<String> {
        // Stacks only add detail to a report, so an error just leaves them out.
        let request = Request::stacks(self.number);
        lock(&self.connection)
            .call(&request, wire::stack)
            .unwrap_or_default()
    }
}

impl Drop for RemoteNode {
    fn drop(&mut self) {
        lock(&self.connection).drop_node(self.number);
    }
}
