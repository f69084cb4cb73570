//! The `raftworks` command exits with 0 on success, 1 if a check failed or was inconclusive, and 2
//! on invalid input or an I/O error. This module defines these exit codes.
//!
//! A command returns `Result<u8, String>`: its exit code, or an error message without the `error: `
//! prefix.

use std::process::ExitCode;

use super::error;

/// The command succeeded.
pub(crate) const SUCCESS: u8 = 0;
/// A check failed or was inconclusive, or an experiment measured nothing.
pub(crate) const FAILURE: u8 = 1;
/// The arguments or the input are invalid, or an I/O error occurred.
pub(crate) const ERROR: u8 = 2;

/// Converts a command's result to an exit code, printing the error if there is one.
pub(crate) fn exit_code(result: Result<u8, String>) -> ExitCode {
    ExitCode::from(result.unwrap_or_else(|message| {
        error(&message);
        ERROR
    }))
}

pub(crate) fn success_if(passed: bool) -> u8 {
    if passed { SUCCESS } else { FAILURE }
}
