//! Runs a learner's JavaScript file as a [`Program`].
//!
//! The playground and the CLI embed different builds of QuickJS. Both implement [`Engine`], so they
//! share the runtime (`js/runtime.js`), the limits and the handling of errors.

mod limits;
#[cfg(feature = "quickjs")]
mod quickjs;

pub use limits::{MAX_INTERRUPTS, MAX_MEMORY_BYTES, MAX_SOURCE_BYTES, MAX_STEPS};
#[cfg(feature = "quickjs")]
pub use quickjs::QuickJs;
use serde::{Deserialize, Serialize};

use crate::program::{Invocation, Program, ProgramError};

/// A script whose value is an object with the functions `load`, `call`, `drop` and `abort`. Each
/// takes and returns one string.
pub const RUNTIME: &str = include_str!("../../js/runtime.js");

/// A sandbox that has evaluated [`RUNTIME`], and that enforces the limits.
pub trait Engine {
    /// Calls one of the runtime's functions. The count of steps starts at zero.
    fn invoke(&self, function: &str, argument: &str) -> Result<String, EngineError>;
}

/// The reason why a function of the runtime did not return.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EngineError {
    /// It exceeded [`MAX_INTERRUPTS`].
    Interrupted,
    /// It exhausted the stack of the host, which the runtime cannot catch.
    StackOverflow,
    /// It threw an exception or returned no string. The runtime catches everything else, so the
    /// memory is exhausted.
    OutOfMemory,
    /// It returned more than [`MAX_REPLY_BYTES`](crate::program::MAX_REPLY_BYTES).
    ReplyTooLong,
    /// The engine itself failed, which says nothing about the learner's code.
    Crashed,
}

/// The reason why a file cannot run.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum LoadError {
    /// The file is not valid JavaScript in strict mode.
    Syntax {
        /// The line, starting at 1.
        line: u32,
        /// The column in characters, starting at 1.
        column: u32,
        /// The parser's message.
        message: String,
    },
    /// The file declares an `async` function.
    Async {
        /// The line of the first one, starting at 1.
        line: u32,
    },
    /// The first syntax error is on a line that has a type annotation or declaration.
    #[serde(rename = "typescript")]
    TypeScript {
        /// That line, starting at 1.
        line: u32,
    },
    /// The file exceeds [`MAX_SOURCE_BYTES`], or is too complex to compile within the limits.
    TooLarge,
}

/// A JavaScript file that is loaded in an engine.
#[derive(Debug)]
pub struct Script<E>(E);

impl<E: Engine> Script<E> {
    /// Compiles `source` without running it.
    pub fn load(engine: E, source: &str) -> Result<Script<E>, LoadError> {
        if source.len() > MAX_SOURCE_BYTES {
            return Err(LoadError::TooLarge);
        }
        let source = source
            .trim_start_matches('\u{feff}')
            .replace("\r\n", "\n")
            .replace('\r', "\n");

        // The reply is `null` or an error. Any other outcome counts as an exceeded limit.
        let reply = engine
            .invoke("load", &source)
            .map_err(|_| LoadError::TooLarge)?;
        let error: Option<LoadError> =
            serde_json::from_str(&reply).map_err(|_| LoadError::TooLarge)?;
        let Some(mut error) = error else {
            return Ok(Script(engine));
        };

        if let LoadError::Syntax { line, column, .. } = &mut error {
            *column = column_in_chars(&source, *line, *column);
        }
        Err(error)
    }
}

/// Converts a column of QuickJS, which counts bytes.
fn column_in_chars(source: &str, line: u32, column: u32) -> u32 {
    let text = source.lines().nth(line.saturating_sub(1) as usize);
    let chars_before = text
        .unwrap_or_default()
        .char_indices()
        .filter(|(offset, _)| offset + 1 < column as usize)
        .count();
    chars_before as u32 + 1
}

impl<E: Engine> Program for Script<E> {
    fn call(&self, invocation: &Invocation<'_>) -> Result<String, ProgramError> {
        let json = serde_json::to_string(invocation).expect("an invocation is plain data");
        let limit = match self.0.invoke("call", &json) {
            Ok(reply) => return Ok(reply),
            Err(EngineError::Interrupted) => "steps",
            Err(EngineError::StackOverflow) => "stack",
            Err(EngineError::OutOfMemory) => "memory",
            Err(EngineError::ReplyTooLong) => "output",
            Err(EngineError::Crashed) => {
                return Err(ProgramError::Failed(
                    "the JavaScript engine crashed".to_owned(),
                ));
            }
        };

        // The runtime adds the console output so far, if it still works.
        let fallback = |_| format!(r#"{{"failure":{{"type":"limit","limit":"{limit}"}}}}"#);
        Ok(self.0.invoke("abort", limit).unwrap_or_else(fallback))
    }

    fn drop_node(&self, node: u64) {
        // If this fails, so does the next call.
        let _ = self.0.invoke("drop", &node.to_string());
    }
}
