//! Validates the JSON values that the learner's code produces, and describes those that are
//! invalid.

use raftworks_sim::notation::printable;
use serde_json::Value;

use crate::api::{Entry, Log};

/// The largest term or index.
pub(super) const MAX_NUMBER: u64 = u32::MAX as u64;
/// The length at which an invalid value is cut off.
const MAX_VALUE_CHARS: usize = 60;

/// A value that our API does not accept.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Invalid {
    /// The place where the value occurred.
    pub source: Source,
    /// The name of the variable, argument or field, such as `log[2].term`.
    pub path: String,
    /// The value as JSON, or `None` if it is missing or `null`. Values such as `undefined` and
    /// `NaN` arrive that way too.
    pub found: Option<String>,
    /// The values that are accepted.
    pub expected: Expected,
    /// The line of the call to our API, if known.
    pub line: Option<u32>,
}

/// The place where an invalid value occurred.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Source {
    /// A top-level variable.
    Variable,
    /// An argument of this function of our API, or a field of it.
    Argument(&'static str),
    /// A field of a request with this name.
    Request(String),
    /// The handler's return value, whose path is `reply`, or a field of it.
    Reply,
}

/// A description of valid values.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Expected {
    /// A whole number that is not negative.
    WholeNumber,
    /// `true` or `false`.
    Boolean,
    /// An object.
    Object,
    /// An array.
    Array,
    /// `"follower"`, `"candidate"` or `"leader"`.
    Role,
    /// A server ID or `null`.
    Vote,
    /// One of `peers`.
    Peer,
    /// `{ term, command }`.
    Entry,
    /// `{ term: 0 }`.
    Placeholder,
    /// The name of an RPC, such as `"RequestVote"`.
    RpcName,
    /// `"election"` or `"heartbeat"`.
    TimerName,
    /// A number of milliseconds that is at least 1.
    Delay,
    /// The index of a log entry, from 1 to this last index.
    LogIndex(u64),
    /// The argument of `onClientRead`.
    Read,
}

/// Validates the values from one source.
#[derive(Clone, Copy)]
pub(super) struct Place<'a>(pub(super) &'a Source);

impl Place<'_> {
    pub(super) fn invalid(self, path: &str, value: &Value, expected: Expected) -> Invalid {
        let found = (!value.is_null()).then(|| printable(&value.to_string(), MAX_VALUE_CHARS));
        Invalid {
            source: self.0.clone(),
            path: path.to_owned(),
            found,
            expected,
            line: None,
        }
    }

    pub(super) fn check<'v, T>(
        self,
        path: &str,
        value: &'v Value,
        expected: Expected,
        read: impl FnOnce(&'v Value) -> Option<T>,
    ) -> Result<T, Invalid> {
        read(value).ok_or_else(|| self.invalid(path, value, expected))
    }

    pub(super) fn number(self, path: &str, value: &Value) -> Result<u64, Invalid> {
        self.check(path, value, Expected::WholeNumber, whole_number)
    }

    pub(super) fn entries(self, path: &str, value: &Value) -> Result<Vec<Entry>, Invalid> {
        let items = self.check(path, value, Expected::Array, Value::as_array)?;
        let entry = |(index, item): (usize, &Value)| match whole_number(&item["term"]) {
            Some(term) => {
                let command = parse_command(&item["command"]);
                Ok(Entry { term, command })
            }
            None if item.is_object() => {
                let path = format!("{path}[{index}].term");
                Err(self.invalid(&path, &item["term"], Expected::WholeNumber))
            }
            None => Err(self.invalid(&format!("{path}[{index}]"), item, Expected::Entry)),
        };

        items.iter().enumerate().map(entry).collect()
    }

    pub(super) fn log(self, value: &Value) -> Result<Log, Invalid> {
        if value.is_array() && whole_number(&value[0]["term"]) != Some(0) {
            return Err(self.invalid("log[0]", &value[0], Expected::Placeholder));
        }
        Ok(Log(self.entries("log", value)?.into()))
    }
}

/// Accepts `2.0` too, because some languages write whole numbers that way.
pub(super) fn whole_number(value: &Value) -> Option<u64> {
    let is_whole = |number: &f64| number.fract() == 0.0 && *number >= 0.0;
    let number = value.as_f64().filter(is_whole)? as u64;
    (number <= MAX_NUMBER).then_some(number)
}

/// The inverse of [`command_text`](crate::api::command_text).
pub(super) fn parse_command(value: &Value) -> Option<u64> {
    value.as_str()?.strip_prefix("cmd")?.parse().ok()
}
