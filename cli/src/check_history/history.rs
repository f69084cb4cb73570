//! Pairs each invocation with its completion, and groups the resulting operations by key.

use std::collections::HashMap;

use super::edn::Form;
use super::events::{Event, EventType};
use super::source::InputError;

pub(super) const NIL: &str = "nil";
const EMPTY_STRING: &str = "\"\"";

/// The choices that a history file leaves open.
#[derive(Clone, Copy)]
pub(super) struct Semantics<'a> {
    pub(super) initial: &'a str,
    /// Whether a failed compare-and-set without an error is a [`Outcome::Mismatch`].
    pub(super) strict_cas: bool,
}

/// The operations of a history by key, in the order in which the keys first appear.
pub(super) struct History {
    pub(super) keys: Vec<KeyHistory>,
}

/// The operations on one key, in order of invocation.
pub(super) struct KeyHistory {
    /// The key, or `None` in the history of a single register.
    pub(super) key: Option<String>,
    pub(super) initial: String,
    /// Whether an unset key reads as an empty string, as in the key-value model of Porcupine.
    pub(super) unset_is_empty: bool,
    pub(super) operations: Vec<Operation>,
}

/// An invocation and its completion. Byte offsets in the file serve as times.
#[derive(Debug)]
pub(super) struct Operation {
    pub(super) process: String,
    /// The name of the function, without the colon.
    pub(super) function: String,
    pub(super) action: Action,
    pub(super) outcome: Outcome,
    pub(super) invoked: usize,
    pub(super) completed: Option<usize>,
}

/// The meaning of an operation. Values are in canonical EDN.
#[derive(PartialEq, Eq, Debug)]
pub(super) enum Action {
    Read(String),
    Write(String),
    Cas(String, String),
    Append(String),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Outcome {
    /// The operation took effect between its invocation and its completion.
    Ok,
    /// The operation never took effect.
    Failed,
    /// A compare-and-set failed because it found a value other than the expected one.
    Mismatch,
    /// The operation may take effect at any time after its invocation, or never.
    Indeterminate,
}

impl Outcome {
    pub(super) fn name(self) -> &'static str {
        match self {
            Outcome::Ok => "ok",
            Outcome::Failed | Outcome::Mismatch => "fail",
            Outcome::Indeterminate => "info",
        }
    }
}

impl Action {
    /// Returns the value that the key must hold for the action to succeed.
    pub(super) fn observed(&self) -> Option<&str> {
        match self {
            Action::Read(value) | Action::Cas(value, _) => Some(value),
            Action::Write(_) | Action::Append(_) => None,
        }
    }

    /// Returns the value with which the action replaces the key's value.
    pub(super) fn written(&self) -> Option<&str> {
        match self {
            Action::Write(value) | Action::Cas(_, value) => Some(value),
            Action::Read(_) | Action::Append(_) => None,
        }
    }

    /// Returns the string that the action appends.
    pub(super) fn appended(&self) -> Option<&str> {
        match self {
            Action::Append(value) => Some(value),
            _ => None,
        }
    }
}

impl History {
    pub(super) fn new(events: &[Event<'_>], semantics: Semantics<'_>) -> Result<Self, InputError> {
        let tuples = has_tuples(events);
        let is_string_store =
            |event: &Event<'_>| matches!(event.function.atom(), Some(":get" | ":put" | ":append"));
        let unset_is_empty = events.iter().any(is_string_store);
        let mut keys = Vec::new();
        let mut indexes = HashMap::new();
        for (invocation, completion) in pair_events(events)? {
            let (key, mut operation) = invoke(invocation, tuples)?;
            if let Some(completion) = completion {
                operation.complete(key.as_deref(), completion, tuples, semantics)?;
            }
            let index = *indexes.entry(key.clone()).or_insert_with(|| {
                keys.push(KeyHistory {
                    key,
                    initial: semantics.initial.to_owned(),
                    unset_is_empty,
                    operations: Vec::new(),
                });
                keys.len() - 1
            });
            keys[index].operations.push(operation);
        }
        keys.iter().try_for_each(KeyHistory::validate_appends)?;
        Ok(History { keys })
    }

    pub(super) fn operations(&self) -> impl Iterator<Item = &Operation> {
        self.keys.iter().flat_map(|key| &key.operations)
    }
}

impl KeyHistory {
    /// Returns the form in which `value` is compared.
    pub(super) fn normalize<'a>(&self, value: &'a str) -> &'a str {
        if self.unset_is_empty && value == NIL {
            EMPTY_STRING
        } else {
            value
        }
    }

    pub(super) fn has_appends(&self) -> bool {
        let mut operations = self.operations.iter();
        operations.any(|it| it.action.appended().is_some())
    }

    fn validate_appends(&self) -> Result<(), InputError> {
        if !self.has_appends() {
            return Ok(());
        }
        for operation in &self.operations {
            let action = &operation.action;
            let values = [action.observed(), action.written(), action.appended()];
            let mut values = values.into_iter().flatten().chain([&*self.initial]);
            if let Some(value) = values.find(|value| !self.normalize(value).starts_with('"')) {
                let title = format!("the value {value} is not a string");
                return Err(InputError::new(operation.invoked, title)
                    .help("all values of a key with :append operations must be strings"));
            }
        }
        Ok(())
    }
}

impl Operation {
    fn complete(
        &mut self,
        key: Option<&str>,
        event: &Event<'_>,
        tuples: bool,
        semantics: Semantics<'_>,
    ) -> Result<(), InputError> {
        self.completed = Some(event.offset);
        let repeats_invocation = || {
            let repeated = invoke(event, tuples);
            repeated.is_ok_and(|(_, repeated)| repeated.action == self.action)
        };
        match event.kind {
            EventType::Invoke | EventType::Info => {}
            EventType::Fail => {
                // Older versions of Jepsen replace the value with the error.
                let is_mismatch = semantics.strict_cas
                    && matches!(self.action, Action::Cas(..))
                    && !event.has_error
                    && repeats_invocation();
                self.outcome = if is_mismatch {
                    Outcome::Mismatch
                } else {
                    Outcome::Failed
                };
            }
            EventType::Ok if matches!(self.action, Action::Read(_)) => {
                let (found, value) = split_key(event, tuples)?;
                if found.is_some() && found.as_deref() != key {
                    let title = "this completion has a different key than its invocation";
                    return Err(InputError::new(event.offset, title));
                }
                (self.action, self.outcome) = (Action::Read(value.to_string()), Outcome::Ok);
            }
            EventType::Ok => {
                let is_blank = matches!(&*event.value.to_string(), NIL | EMPTY_STRING);
                if !is_blank && !repeats_invocation() {
                    let title = "this completion has a different value than its invocation";
                    return Err(InputError::new(event.value.offset, title)
                        .help("only a read can return a value"));
                }
                self.outcome = Outcome::Ok;
            }
        }
        Ok(())
    }
}

/// An invocation, and its completion if there is one.
type EventPair<'e, 'a> = (&'e Event<'a>, Option<&'e Event<'a>>);

fn pair_events<'e, 'a>(events: &'e [Event<'a>]) -> Result<Vec<EventPair<'e, 'a>>, InputError> {
    let mut pairs: Vec<EventPair<'e, 'a>> = Vec::new();
    let mut pending = HashMap::new();
    for event in events {
        let process = &event.process;
        let error = |text: &str| InputError::new(event.offset, format!("process {process} {text}"));
        match (event.kind, pending.remove(process)) {
            (EventType::Invoke, None) => {
                pending.insert(process, pairs.len());
                pairs.push((event, None));
            }
            (EventType::Invoke, Some(_)) => {
                return Err(error("invokes an operation while another is pending")
                    .help("a process runs one operation at a time"));
            }
            // An informational event, such as a fault from a nemesis with another name.
            (EventType::Info, None) => {}
            (_, None) => return Err(error("completes an operation that it has not invoked")),
            (_, Some(index)) => {
                let (invoked, completed) = (&pairs[index].0.function, &event.function);
                if invoked.atom() != completed.atom() {
                    return Err(error(&format!(
                        "invoked {invoked} but completes {completed}"
                    )));
                }
                pairs[index].1 = Some(event);
            }
        }
    }
    Ok(pairs)
}

/// Returns whether values are `[key value]` tuples, as written by `jepsen.independent`. A write of
/// a pair is ambiguous, so the first read or compare-and-set decides.
fn has_tuples(events: &[Event<'_>]) -> bool {
    let mut invocations = events.iter().filter(|it| it.kind == EventType::Invoke);
    let decision = invocations.find_map(|event| match event.function.atom()? {
        _ if event.key.is_some() => Some(false),
        ":read" | ":get" => Some(event.value.pair().is_some()),
        ":cas" => {
            let [first, second] = event.value.pair()?;
            match (first.pair(), second.pair()) {
                (_, None) => Some(false),
                (None, Some(_)) if first.atom() != Some(NIL) => Some(true),
                _ => None,
            }
        }
        _ => None,
    });
    decision.unwrap_or(false)
}

fn split_key<'e, 'a>(
    event: &'e Event<'a>,
    tuples: bool,
) -> Result<(Option<String>, &'e Form<'a>), InputError> {
    if !tuples {
        return Ok((event.key.as_ref().map(Form::to_string), &event.value));
    }
    let [key, value] = event.value.pair().ok_or_else(|| {
        InputError::new(event.value.offset, "expected a [key value] tuple")
            .help("other operations in this history have keys")
    })?;
    Ok((Some(key.to_string()), value))
}

/// Returns the key and the pending operation of an invocation.
fn invoke(event: &Event<'_>, tuples: bool) -> Result<(Option<String>, Operation), InputError> {
    let (key, value) = split_key(event, tuples)?;
    let function = event.function.to_string();
    let action = match &*function {
        ":read" | ":get" => Action::Read(NIL.to_owned()),
        ":write" | ":put" => Action::Write(value.to_string()),
        ":delete" => Action::Write(NIL.to_owned()),
        ":append" => Action::Append(value.to_string()),
        ":cas" => {
            let error = || InputError::new(value.offset, "expected [expected new] for :cas");
            let [expected, new] = value.pair().ok_or_else(error)?;
            Action::Cas(expected.to_string(), new.to_string())
        }
        _ => {
            let title = format!("unsupported function {function}");
            return Err(InputError::new(event.function.offset, title)
                .help("expected :read, :write, :cas, :get, :put, :append or :delete"));
        }
    };
    let operation = Operation {
        process: event.process.clone(),
        function: function[1..].to_owned(),
        action,
        outcome: Outcome::Indeterminate,
        invoked: event.offset,
        completed: None,
    };
    Ok((key, operation))
}
