//! A process with the handler API. This module only carries the calls; `raftworks-stages` defines
//! their contents.

use std::fmt;

use raftworks_sim::external::NodeError;
use serde::Serialize;

use super::connection::Connection;
use super::wire::{Api, Call, Hello};
use super::{ProgramCommand, StartError};

/// A child process that has declared the handler API. Dropping it ends the process and its
/// descendants.
pub struct HandlerProcess {
    connection: Connection,
    hello: Hello,
}

impl HandlerProcess {
    /// Starts the program and performs the handshake.
    ///
    /// # Errors
    ///
    /// Returns [`StartError::Command`] if the program cannot be started or declares the node API,
    /// and [`StartError::Handshake`] if its first reply is missing, late or invalid.
    pub fn start(command: &ProgramCommand) -> Result<HandlerProcess, StartError> {
        let (connection, hello) = Connection::open(command, Api::Handlers)?;
        Ok(HandlerProcess { connection, hello })
    }

    /// Returns the program's name, followed by its version if it has one.
    pub fn name(&self) -> &str {
        &self.hello.name
    }

    /// Returns the programming language that the program has declared, such as `python`.
    pub fn language(&self) -> Option<&str> {
        self.hello.language.as_deref()
    }

    /// Returns the text that the program's line numbers refer to, if it has sent that.
    pub fn source(&self) -> Option<&str> {
        self.hello.source.as_deref()
    }

    /// Sends a `call` with the `fields` of a struct. Returns the reply as JSON, without its `seq`.
    ///
    /// # Errors
    ///
    /// Fails if the program exits, does not reply in time or breaks the protocol. That ends the
    /// process, and every later call returns the same error.
    ///
    /// # Panics
    ///
    /// Panics if `fields` cannot be serialized as the fields of a JSON object.
    pub fn call(&mut self, fields: &impl Serialize) -> Result<String, NodeError> {
        self.connection
            .call(&Call { fields }, |reply| Ok(reply.to_json()))
            .map_err(|failure| failure.error)
    }

    /// Tells the process to forget `node`, before the next call.
    pub fn drop_node(&mut self, node: u64) {
        self.connection.drop_node(node);
    }
}

impl fmt::Debug for HandlerProcess {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("HandlerProcess")
            .field(&self.hello.name)
            .finish()
    }
}
