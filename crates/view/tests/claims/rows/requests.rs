//! The oracles for the sentences of Requests.
//!
//! They compare values and times, while the panel orders events and indexes.

use raftworks_check::OperationRecord;
use raftworks_check::history::OperationStatus;
use raftworks_scenario::Run;
use raftworks_sim::{CommandKind, CommandResult, Invocation, Time};
use raftworks_view::describe::client_name;
use raftworks_view::i18n;
use raftworks_view::panels::operations::describe_operation;

use super::phrases::{Arguments, Phrase, Phrases};

/// The number of requests to check at the end of a run. Each sentence reads the whole history.
const MAX_REQUESTS: usize = 40;

pub(super) type Oracle = fn(&Request<'_>, &Arguments<'_>) -> bool;

/// A request, and the history around it.
pub(super) struct Request<'a> {
    phrases: &'a Phrases<Oracle>,
    record: &'a OperationRecord,
    all: &'a [&'a OperationRecord],
}

pub(super) const PHRASES: &[Phrase<Oracle>] = &[
    ("*: * sent at *; *.", is_outline_true),
    (
        "*: * sent at *, took effect at * in entry #; *.",
        |request, found| {
            let effect = request.record.effect.as_ref();
            is_outline_true(request, found)
                && effect.is_some_and(|effect| effect.index.0 == found.numbers[0])
                && request.was_current_at(found.texts[3])
        },
    ),
    (
        "*: * sent at *, read the state as of *; *.",
        |request, found| is_outline_true(request, found) && request.was_current_at(found.texts[3]),
    ),
    (
        "*: * sent at *; *. That value is stale: a later write was acknowledged before this read was sent.",
        |request, found| is_outline_true(request, found) && request.is_stale(),
    ),
    ("no response yet", |request, _| {
        matches!(request.record.status, OperationStatus::Pending)
    }),
    ("abandoned at *", |request, found| {
        matches!(
            request.record.status,
            OperationStatus::Abandoned { at } if i18n::time(at.time.0) == found.texts[0]
        )
    }),
    ("S#'s response arrived at *: *", |request, found| {
        matches!(
            request.record.status,
            OperationStatus::Completed { at, by, .. } | OperationStatus::Failed { at, by }
                if by.0 == found.numbers[0] && i18n::time(at.time.0) == found.texts[0]
        )
    }),
];

pub(super) fn check(phrases: &Phrases<Oracle>, run: &Run) -> Result<(), String> {
    let all: &[&OperationRecord] = &run.world().history().records().collect::<Vec<_>>();
    for record in all.iter().rev().take(MAX_REQUESTS) {
        let text = describe_operation(run, record.number).unwrap();
        if !(Request {
            phrases,
            record,
            all,
        })
        .holds(&text)
        {
            return Err(format!("Requests: {text}"));
        }
    }
    Ok(())
}

/// Checks the parts that every sentence has: the client, the time of the request and its end.
fn is_outline_true(request: &Request<'_>, found: &Arguments<'_>) -> bool {
    let record = request.record;
    found.texts[0] == client_name(record.client.0)
        && found.texts[2] == i18n::time(record.invoked.time.0)
        && request.holds(found.texts[found.texts.len() - 1])
}

impl Request<'_> {
    fn holds(&self, text: &str) -> bool {
        let parsed = self.phrases.parse(text);
        parsed.is_some_and(|(oracle, arguments)| oracle(self, &arguments))
    }

    /// Returns the time of the response and the value in it, if this is a completed read.
    fn read_result(&self) -> Option<(Time, Option<&str>)> {
        match &self.record.status {
            OperationStatus::Completed {
                at,
                outcome: CommandResult::Value { value },
                ..
            } => Some((at.time, value.as_deref())),
            _ => None,
        }
    }

    /// Returns whether a read's value was current at the time that `point` names, while the read
    /// was pending. For any other request, `point` must be the time of its effect.
    fn was_current_at(&self, point: &str) -> bool {
        let record = self.record;
        let effect_time = record.effect.as_ref().map(|effect| effect.at.time);
        let Some((returned, value)) = self.read_result() else {
            return effect_time.is_some_and(|time| i18n::time(time.0) == point);
        };

        // The values of the key, each with the time from which it was current.
        let mut writes: Vec<_> = self
            .all
            .iter()
            .filter(|write| write.invocation.key() == record.invocation.key())
            .filter_map(|write| {
                let effect = write
                    .effect
                    .as_ref()
                    .filter(|effect| effect.outcome == CommandResult::Done)?;
                Some((effect.at.time, effect.index, written_value(write)?))
            })
            .collect();
        writes.sort_unstable();

        let is_current_at = |time: Time| {
            let earlier = writes.iter().rfind(|write| write.0 < time);
            earlier.map(|write| write.2) == value
                || writes
                    .iter()
                    .any(|write| write.0 == time && Some(write.2) == value)
        };
        let sent = record.invoked.time;
        let mut times = vec![sent];
        times.extend(writes.iter().map(|write| write.0));
        times.extend(effect_time);
        times.retain(|time| (sent..=returned).contains(time) && is_current_at(*time));
        times.iter().any(|time| i18n::time(time.0) == point)
    }

    fn is_stale(&self) -> bool {
        let Some((_, value)) = self.read_result() else {
            return false;
        };
        self.all.iter().any(|other| {
            other.invocation.key() == self.record.invocation.key()
                && written_value(other).is_some_and(|written| Some(written) != value)
                && other
                    .returned()
                    .is_some_and(|at| at.time <= self.record.invoked.time)
        })
    }
}

fn written_value(record: &OperationRecord) -> Option<&str> {
    let Invocation::Command(command) = &record.invocation else {
        return None;
    };
    match command.kind() {
        CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. } => Some(value),
        CommandKind::Get => None,
    }
}
