//! Checks that the commands whose success a library reports are not lost, as a part of I23.
//!
//! A library may report a success at the commit, long before any server applies the command. But
//! a command that is proposed after that report must take effect after it. If such a command is
//! applied first, the history is not linearizable. The last write of a recovery phase thus decides
//! on everything that was acknowledged before it.
//!
//! A retry has a number of its own, and cannot make up for a lost attempt: a real client would not
//! have retried after a success.

use raftworks_core::ServerId;

use crate::safety::{Checker, Property, ViolationDetail};

/// The successes that the library has reported, and the commands that have been applied.
#[derive(Clone, Debug, Default)]
pub(crate) struct AcknowledgedCommands {
    /// Whether the library has reported any success.
    pub(crate) is_reported: bool,
    /// Whether any server has applied each command, by its number.
    is_applied: Vec<bool>,
    /// The acknowledged commands that no server has applied yet, oldest first.
    unapplied: Vec<Success>,
}

#[derive(Clone, Copy, Debug)]
struct Success {
    server: ServerId,
    command: u64,
    /// The highest request number at the time of the report. A command with a higher number was
    /// proposed after the report, and so must be applied after `command`.
    requests: u64,
}

impl AcknowledgedCommands {
    /// Records that `server` has acknowledged `command`, when there had been `requests` requests.
    pub(crate) fn add(&mut self, server: ServerId, command: u64, requests: u64) {
        self.is_reported = true;

        let is_applied = self.is_applied.get(command as usize) == Some(&true);
        let is_repeated = self.unapplied.iter().any(|known| known.command == command);
        if !is_applied && !is_repeated {
            self.unapplied.push(Success {
                server,
                command,
                requests,
            });
        }
    }

    /// Returns whether an acknowledged command is neither applied nor known to be lost.
    pub(crate) fn has_unapplied(&self) -> bool {
        !self.unapplied.is_empty()
    }

    /// Records that `command` is applied. The unapplied successes that were reported before it was
    /// proposed are now lost: forgets them, and returns the oldest.
    fn apply(&mut self, command: u64) -> Option<Success> {
        let offset = command as usize;
        if self.is_applied.len() <= offset {
            self.is_applied.resize(offset + 1, false);
        }
        self.is_applied[offset] = true;

        let oldest = *self.unapplied.first()?;
        self.unapplied
            .retain(|success| success.command != command && success.requests >= command);
        // `requests` grows along the list, so if any success is lost, the oldest one is.
        (oldest.requests < command).then_some(oldest)
    }
}

impl Checker {
    /// Returns whether the library reports successes, but a fault would excuse their loss.
    pub(crate) fn waives_acknowledged_commands(&self) -> bool {
        self.acknowledged.is_reported && self.faults.data_lost
    }

    /// Checks that everything that was acknowledged before `command` was proposed has been applied.
    pub(crate) fn on_external_command_applied(&mut self, command: u64) {
        let Some(lost) = self.acknowledged.apply(command) else {
            return;
        };
        // A disk that loses durable data can take a committed command with it. It need not
        // have held that command: a forgotten vote is enough to elect a second leader.
        if self.waives_acknowledged_commands() {
            return;
        }

        let detail = ViolationDetail::LostCommand {
            server: lost.server,
            command: lost.command,
            later: command,
        };
        self.results
            .record_failure(Property::Linearizability, detail);
    }
}
