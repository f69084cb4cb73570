//! Reads the JSON objects of a reply field by field, so that an error can name its field.

use std::collections::BTreeMap;
use std::fmt;

use serde::Deserialize;
use serde_json::value::RawValue;

/// The fields of a JSON object that have not been decoded yet.
pub(in crate::process) struct Object<'a> {
    fields: BTreeMap<String, &'a RawValue>,
    pub(super) path: Path,
}

/// The position of an object in a reply.
#[derive(Clone, Copy)]
pub(super) enum Path {
    Reply,
    Output(usize),
    Log,
    Entry(usize),
}

/// Formats the prefix of the object's field names.
impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Path::Reply => Ok(()),
            Path::Output(index) => write!(f, "outputs[{index}]."),
            Path::Log => f.write_str("log."),
            Path::Entry(index) => write!(f, "log.entries[{index}]."),
        }
    }
}

impl<'a> Object<'a> {
    pub(super) fn nested(value: &'a RawValue, path: Path) -> Result<Object<'a>, String> {
        let fields = serde_json::from_str(value.get()).map_err(|_| {
            let name = path.to_string();
            invalid(name.trim_end_matches('.'), "expected an object")
        })?;
        Ok(Object { fields, path })
    }

    /// Returns the fields that are left as a JSON object.
    pub(in crate::process) fn to_json(&self) -> String {
        serde_json::to_string(&self.fields).expect("the keys are strings")
    }

    /// Removes a field that may be absent or `null`.
    pub(super) fn optional<T: Deserialize<'a>>(&mut self, name: &str) -> Result<Option<T>, String> {
        match self.fields.remove(name) {
            Some(value) => self.decode(name, value),
            None => Ok(None),
        }
    }

    pub(super) fn required<T: Deserialize<'a>>(&mut self, name: &str) -> Result<T, String> {
        match self.fields.remove(name) {
            Some(value) => self.decode(name, value),
            None => Err(format!("replied without `{}{name}`", self.path)),
        }
    }

    /// Removes an optional field that only a program with `capability` may send.
    pub(super) fn declared<T: Deserialize<'a>>(
        &mut self,
        name: &str,
        (capability, is_declared): (&str, bool),
    ) -> Result<Option<T>, String> {
        match self.optional(name)? {
            Some(_) if !is_declared => Err(format!(
                "replied with `{}{name}`, but did not declare the capability `{capability}`",
                self.path
            )),
            value => Ok(value),
        }
    }

    fn decode<T: Deserialize<'a>>(&self, name: &str, value: &'a RawValue) -> Result<T, String> {
        let mut json = serde_json::Deserializer::from_str(value.get());
        serde_path_to_error::deserialize(&mut json).map_err(|error| {
            let mut field = format!("{}{name}", self.path);
            if error.path().iter().next().is_some() {
                field = format!("{field}.{}", error.path());
            }

            // The program's author need not know Rust's names for types.
            let reason = without_position(error.inner())
                .replace("expected u64", "expected a non-negative integer");
            invalid(&field, &reason)
        })
    }

    /// Rejects the fields that are left.
    pub(super) fn finish(self) -> Result<(), String> {
        if let Some(name) = self.fields.keys().next() {
            return Err(format!(
                "replied with the unknown field `{}{name}`",
                self.path
            ));
        }
        Ok(())
    }
}

pub(super) fn invalid(field: &str, reason: &str) -> String {
    format!("replied with an invalid `{field}`: {reason}")
}

fn without_position(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let position = format!(" at line {} column {}", error.line(), error.column());
    text.strip_suffix(&position).unwrap_or(&text).to_owned()
}

/// Parses the reply to the input with the number `seq`.
pub(in crate::process) fn parse_reply(line: &[u8], seq: u64) -> Result<Object<'_>, String> {
    const HINT: &str = "debugging output belongs on standard error";
    let fields = serde_json::from_slice(line.trim_ascii_end()).map_err(|error| {
        let reason = without_position(&error);
        let column = error.column().max(1);
        format!("wrote a line that is not a JSON object ({reason} at column {column}); {HINT}")
    })?;

    let mut reply = Object {
        fields,
        path: Path::Reply,
    };
    match reply.required::<u64>("seq")? {
        number if number == seq => Ok(reply),
        number => Err(format!(
            "replied with `seq` {number} to input {seq}; each input needs exactly one reply"
        )),
    }
}
