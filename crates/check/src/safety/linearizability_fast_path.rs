//! Fast path of the linearizability check: compares each client response with the committed log.
//!
//! The committed log orders all operations, so it is a candidate linearization. A response passes
//! if it matches the state at its log index, and if that index respects every response that any
//! client received before the operation began. If all responses pass, the history is linearizable
//! and no search is needed. A response that fails is only a suspected violation, because a
//! different order may still explain it.
//!
//! The checker computes the expected values itself. It never consults a server's state machine.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_core::{Index, ServerId};
use raftworks_sim::chunked_vec::ChunkedVec;
use raftworks_sim::{ClientId, Command, CommandKind, CommandResult, Invocation, ResponseBody};

use super::ViolationDetail;
use super::exactly_once::FirstPending;
use crate::history::{CommandEffect, History, Moment, OperationStatus};

/// Maximum number of premature commands to retain.
const MAX_PREMATURE: usize = 64;

/// Client history, plus a reference key-value store to compare responses with.
#[derive(Clone, Debug, Default)]
pub(super) struct ResponseChecker {
    pub(super) history: History,
    keys: BTreeMap<Arc<str>, KeyVersions>,
    /// Lowest sequence number that each client still awaits a response to, according to the
    /// commands applied so far.
    first_pending: Vec<FirstPending>,
    /// Highest log index of any command whose client has received a response.
    answered: Index,
    /// Commands that were applied before their clients sent them, which indicates a serious bug.
    premature: Vec<PrematureCommand>,
    /// Lowest index at which a server may have applied another entry than the reference store.
    diverged: Option<Index>,
}

/// A command that was applied although the history has no invocation of it.
#[derive(Clone, Debug)]
struct PrematureCommand {
    client: ClientId,
    sequence: u64,
    effect: CommandEffect,
}

/// A value of a key, and the index of the entry that wrote it.
#[derive(Clone, Debug)]
struct Version {
    index: Index,
    value: Arc<str>,
}

#[derive(Clone, Debug, Default)]
struct KeyVersions {
    /// Every version of the key, in log order.
    versions: ChunkedVec<Version>,
    /// Index of the latest version that any client has observed.
    last_observed: Index,
}

impl KeyVersions {
    fn current(&self) -> Option<&Arc<str>> {
        self.versions.last().map(|version| &version.value)
    }

    fn write(&mut self, index: Index, value: &Arc<str>) {
        let value = Arc::clone(value);
        self.versions.push(Version { index, value });
    }

    /// Applies `command`, the entry at `index`, and returns the result that its client must get.
    #[inline]
    fn apply(&mut self, index: Index, command: &Command) -> CommandResult {
        match command.kind() {
            CommandKind::Set { value } => {
                self.write(index, value);
                CommandResult::Done
            }
            CommandKind::CompareAndSet { expected, value }
                if self.current() == expected.as_ref() =>
            {
                self.write(index, value);
                CommandResult::Done
            }
            CommandKind::CompareAndSet { .. } => CommandResult::Mismatch {
                current: self.current().cloned(),
            },
            CommandKind::Get => CommandResult::Value {
                value: self.current().cloned(),
            },
        }
    }

    /// Returns the latest version at or before `index`.
    fn version_at(&self, index: Index) -> Option<&Version> {
        // Most responses concern the last version.
        if let Some(last) = self.versions.last()
            && last.index <= index
        {
            return Some(last);
        }
        let count = self
            .versions
            .partition_point(|version| version.index <= index);
        self.versions.get(count.checked_sub(1)?)
    }

    fn version_index(&self, index: Index) -> Index {
        self.version_at(index)
            .map_or(Index::ZERO, |version| version.index)
    }
}

/// Guarantee that a response must satisfy.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) enum Guarantee {
    /// No guarantee, as for a stale read.
    #[default]
    None,
    /// The read returns an up-to-date value.
    Read,
    /// The command took effect exactly once and in real-time order, and the response reports its
    /// result.
    Command,
}

/// Errors found in one response.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct ResponseErrors {
    pub(super) guarantee: Guarantee,
    /// The command never took effect, or had a different result (I21).
    pub(super) effect: Option<ViolationDetail>,
    /// The command took effect before another that completed before it began (I22).
    pub(super) order: Option<ViolationDetail>,
    /// The response contradicts the log order, which is a suspected violation of I23.
    pub(super) state: Option<ViolationDetail>,
}

/// A response received by a client, with the real-time constraints on its operation.
struct ReceivedResponse<'a> {
    client: ClientId,
    sequence: u64,
    index: Index,
    outcome: &'a CommandResult,
    /// Index of the key's latest version that any client had observed when the operation began.
    min_version: Index,
    /// Highest index of any command that had completed when the operation began.
    must_follow: Index,
}

impl ResponseChecker {
    /// Records the invocation of an operation and returns its number in the history.
    pub(super) fn begin(&mut self, client: ClientId, invocation: &Invocation, now: Moment) -> u64 {
        // Without its record, a late duplicate of a command would take effect a second time.
        let first_pending = &self.first_pending;
        self.history.make_room(|record| {
            let session = first_pending.get(record.client.0 as usize);
            let is_open = |first: &FirstPending| record.invocation.sequence() >= first.get();
            record.effect.is_some() && session.is_some_and(is_open)
        });

        let min_version = self
            .keys
            .get(invocation.key())
            .map_or(Index::ZERO, |key| key.last_observed);
        let number = self
            .history
            .begin(client, invocation, now, min_version, self.answered);

        if let (Some(effect), Invocation::Command(command)) = (
            self.premature_effect(client, invocation.sequence()),
            invocation,
        ) {
            self.history.record_effect(command, effect);
        }
        number
    }

    fn premature_effect(&self, client: ClientId, sequence: u64) -> Option<CommandEffect> {
        self.premature
            .iter()
            .find(|command| command.client == client && command.sequence == sequence)
            .map(|command| command.effect.clone())
    }

    /// Applies a command to the reference store. Called the first time any server applies the
    /// entry.
    pub(super) fn apply(&mut self, index: Index, command: &Command, at: Moment) {
        let client = command.client();
        let sequence = command.sequence();

        // Sequence number 0 belongs to no session, so its commands are never deduplicated.
        if sequence > 0 {
            let first_pending = self.raise_first_pending(index, command);
            if sequence < first_pending || self.has_taken_effect(client, sequence) {
                return;
            }
        }

        // `entry` needs an owned key, so use it only for a new one.
        let key = match self.keys.get_mut(command.key()) {
            Some(key) => key,
            None => self
                .keys
                .entry(Arc::clone(command.shared_key()))
                .or_default(),
        };
        let outcome = key.apply(index, command);

        let effect = CommandEffect { index, outcome, at };
        let was_invoked = self.history.record_effect(command, effect.clone());
        if was_invoked {
            return;
        }

        // The history has no such invocation. Keep the effect for `begin`, in case one follows.
        if sequence > 0 && self.premature.len() < MAX_PREMATURE {
            self.premature.push(PrematureCommand {
                client,
                sequence,
                effect,
            });
        }
    }

    /// Records that a server may have applied another entry than the reference store at `index`.
    /// Their states can then differ at every later index too.
    pub(super) fn on_divergence(&mut self, index: Index) {
        self.diverged = Some(self.diverged.unwrap_or(index).min(index));
    }

    /// Undoes the effects of all entries after `kept`. Responses that clients have already received
    /// stay in the history.
    pub(super) fn discard_after(&mut self, kept: Index) {
        for key in self.keys.values_mut() {
            let retained = key
                .versions
                .partition_point(|version| version.index <= kept);
            key.versions.truncate(retained);
        }
        for first_pending in &mut self.first_pending {
            first_pending.discard_after(kept);
        }
        self.answered = self.answered.min(kept);
        self.premature
            .retain(|command| command.effect.index <= kept);
        self.history.discard_after(kept);
    }

    /// Records the acknowledgments that `command` carries. Returns the lowest sequence number that
    /// its client still awaits a response to.
    fn raise_first_pending(&mut self, index: Index, command: &Command) -> u64 {
        let slot = command.client().0 as usize;
        if self.first_pending.len() <= slot {
            self.first_pending
                .resize_with(slot + 1, FirstPending::default);
        }

        let first_pending = &mut self.first_pending[slot];
        first_pending.raise(index, command);
        first_pending.get()
    }

    fn has_taken_effect(&self, client: ClientId, sequence: u64) -> bool {
        match self.history.get_by_sequence(client, sequence) {
            Some(record) => record.effect.is_some(),
            None => self.premature_effect(client, sequence).is_some(),
        }
    }

    /// Records a response and checks it against the log.
    pub(super) fn on_response(
        &mut self,
        number: u64,
        by: ServerId,
        response: &ResponseBody,
        at: Moment,
    ) -> ResponseErrors {
        let (index, outcome) = match response {
            ResponseBody::Done { index, outcome } => (*index, outcome.clone()),
            ResponseBody::Value { value, applied } => {
                let value = value.clone();
                (*applied, CommandResult::Value { value })
            }
            // These responses carry no result to check.
            ResponseBody::NotLeader { .. }
            | ResponseBody::Overwritten
            | ResponseBody::Busy
            | ResponseBody::Failed => return ResponseErrors::default(),
        };
        let status = OperationStatus::Completed {
            at,
            by,
            outcome: outcome.clone(),
            index,
        };
        self.history.set_status(number, status);

        self.check_response(number, index, &outcome)
    }

    /// Checks that the log explains the `outcome` of an operation, which a server reported for
    /// `index`. Records what the client has observed, for the operations that begin later.
    #[inline]
    fn check_response(
        &mut self,
        number: u64,
        index: Index,
        outcome: &CommandResult,
    ) -> ResponseErrors {
        let Some(record) = self.history.get(number) else {
            return ResponseErrors::default();
        };
        if record.is_stale_read() {
            return ResponseErrors::default();
        }

        let key = match self.keys.get_mut(record.invocation.key()) {
            Some(key) => key,
            None => self.keys.entry(record.invocation.key().into()).or_default(),
        };
        let received = ReceivedResponse {
            client: record.client,
            sequence: record.invocation.sequence(),
            index,
            outcome,
            min_version: record.min_version,
            must_follow: record.must_follow,
        };

        // `seen` is the index of the state that the response has revealed to the client.
        let (seen, mut errors) = match (&record.invocation, &record.effect) {
            (Invocation::Read { .. }, _) => (index, received.check_read(key)),
            (Invocation::Command(_), None) => (Index::ZERO, received.without_effect()),
            (Invocation::Command(_), Some(effect)) => {
                self.answered = self.answered.max(effect.index);
                (effect.index, received.check_command(key, effect))
            }
        };
        key.last_observed = key.last_observed.max(key.version_index(seen));

        // The reference store follows only one log. Once State Machine Safety has failed, or a
        // forced reconfiguration has discarded entries, another log may explain this result. Only
        // the search for an order can refute the response.
        if errors.effect.is_some() && self.diverged.is_some_and(|first| index >= first) {
            errors.effect = None;
            errors.state = Some(ViolationDetail::NotLinearizable {
                client: received.client,
                sequence: received.sequence,
            });
        }
        errors
    }

    /// Records a failure response. Returns a violation if the operation has in fact taken effect.
    pub(super) fn on_failure(
        &mut self,
        number: u64,
        by: ServerId,
        at: Moment,
    ) -> Option<ViolationDetail> {
        self.history
            .set_status(number, OperationStatus::Failed { at, by });

        let record = self.history.get(number)?;
        let effect = record.effect.as_ref()?;
        Some(ViolationDetail::WrongResponse {
            client: record.client,
            sequence: record.invocation.sequence(),
            index: effect.index,
        })
    }

    pub(super) fn on_abandon(&mut self, number: u64, at: Moment) {
        self.history
            .set_status(number, OperationStatus::Abandoned { at });
    }
}

impl ReceivedResponse<'_> {
    fn stale_read(&self, applied: Index) -> ViolationDetail {
        ViolationDetail::StaleRead {
            client: self.client,
            missed: self.min_version,
            applied,
        }
    }

    fn wrong_response(&self, index: Index) -> ViolationDetail {
        ViolationDetail::WrongResponse {
            client: self.client,
            sequence: self.sequence,
            index,
        }
    }

    /// Checks that a read that bypassed the log returned the value at a sufficiently recent index.
    fn check_read(&self, key: &KeyVersions) -> ResponseErrors {
        let version = key.version_at(self.index);
        let value = version.map(|version| &version.value);
        let recent_enough =
            version.map_or(Index::ZERO, |version| version.index) >= self.min_version;
        let has_value = match self.outcome {
            CommandResult::Value { value: returned } => returned.as_ref() == value,
            _ => false,
        };

        let state = if !recent_enough {
            Some(self.stale_read(self.index))
        } else if !has_value {
            Some(self.wrong_response(self.index))
        } else {
            None
        };
        ResponseErrors {
            guarantee: Guarantee::Read,
            state,
            ..ResponseErrors::default()
        }
    }

    /// Reports a response to a command that the reference store has not applied.
    fn without_effect(&self) -> ResponseErrors {
        let detail = ViolationDetail::AcknowledgedButNotApplied {
            client: self.client,
            sequence: self.sequence,
        };
        ResponseErrors {
            guarantee: Guarantee::Command,
            effect: Some(detail),
            state: Some(detail),
            order: None,
        }
    }

    /// Checks that the response carries the result of the command's first application, and that the
    /// command follows every operation that completed before it began.
    fn check_command(&self, key: &KeyVersions, effect: &CommandEffect) -> ResponseErrors {
        let index = effect.index;
        let out_of_order = ViolationDetail::WriteOutOfOrder {
            client: self.client,
            sequence: self.sequence,
            index,
            after: self.must_follow.max(self.min_version),
        };
        let mut errors = ResponseErrors {
            guarantee: Guarantee::Command,
            ..ResponseErrors::default()
        };

        if index <= self.must_follow {
            errors.order = Some(out_of_order);
        }

        // A command may read a version that was observed before it began, but not create it.
        let version = key.version_index(index);
        let is_creator = version == index;
        let recent_enough =
            version > self.min_version || (version == self.min_version && !is_creator);
        if effect.outcome != *self.outcome {
            errors.effect = Some(self.wrong_response(index));
            errors.state = errors.effect;
        } else if !recent_enough {
            errors.state = Some(out_of_order);
        }
        errors
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lost_command_takes_effect_again_when_its_duplicate_is_committed() {
        let write = |sequence, value| Command::new(ClientId(1), sequence, "x", value);
        let at = Moment {
            event: 0,
            time: raftworks_core::Time(0),
        };

        let mut checker = ResponseChecker::default();
        checker.apply(Index(2), &write(1, "a"), at);
        checker.apply(Index(3), &write(2, "b"), at);

        checker.discard_after(Index(1));
        checker.apply(Index(4), &write(1, "a"), at);
        assert_eq!(checker.keys["x"].current(), Some(&Arc::from("a")));
    }
}
