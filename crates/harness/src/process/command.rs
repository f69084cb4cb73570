//! The command line of a program under test, and the time that it may take to reply.

use std::ffi::OsString;
use std::fmt;
use std::time::Duration;

use raftworks_sim::external::{NodeError, NodeErrorKind};

/// The command that starts a [`Program`](crate::Program), and the options for running it.
#[derive(Clone, Debug)]
pub struct ProgramCommand {
    pub(super) program: OsString,
    pub(super) arguments: Vec<OsString>,
    pub(super) reply_timeout: Duration,
    pub(super) on_stderr: Option<fn(&str)>,
}

impl ProgramCommand {
    /// The default for [`reply_timeout`](ProgramCommand::reply_timeout).
    pub const REPLY_TIMEOUT: Duration = Duration::from_secs(10);

    /// Creates a command that runs `program` with `arguments`, without a shell.
    pub fn new(
        program: impl Into<OsString>,
        arguments: impl IntoIterator<Item = impl Into<OsString>>,
    ) -> ProgramCommand {
        ProgramCommand {
            program: program.into(),
            arguments: arguments.into_iter().map(Into::into).collect(),
            reply_timeout: ProgramCommand::REPLY_TIMEOUT,
            on_stderr: None,
        }
    }

    /// Sets the real time that the program may take for one reply. The handshake may take six times
    /// as long, because a command such as `go run` compiles the program first.
    #[must_use]
    pub fn reply_timeout(mut self, timeout: Duration) -> ProgramCommand {
        self.reply_timeout = timeout;
        self
    }

    /// Passes each line of the program's standard error to `print`, except while a failure is being
    /// confirmed. By default, standard error appears only in error messages.
    #[must_use]
    pub fn on_stderr(mut self, print: fn(&str)) -> ProgramCommand {
        self.on_stderr = Some(print);
        self
    }
}

impl fmt::Display for ProgramCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.program.display())?;
        for argument in &self.arguments {
            write!(f, " {}", argument.display())?;
        }
        Ok(())
    }
}

/// The reason why a program is not ready for its first input.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum StartError {
    /// The command is wrong: it cannot be started, or its program has the other API.
    Command(String),
    /// The program did not complete the handshake, for example because of a syntax error.
    Handshake(String),
}

impl fmt::Display for StartError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (StartError::Command(message) | StartError::Handshake(message)) = self;
        f.write_str(message)
    }
}

impl std::error::Error for StartError {}

impl From<StartError> for NodeError {
    fn from(error: StartError) -> NodeError {
        NodeError::new(NodeErrorKind::Process, error.to_string())
    }
}
