//! Encodes the inputs and decodes the replies of the process protocol.
//!
//! Each decoding error continues a sentence that starts with "the program".
//!
//! - `request`: encodes the inputs.
//! - `object`: reads the fields of a reply, from which this file builds its meaning.

mod object;
mod request;

use std::fmt;

use raftworks_sim::external::{
    Capabilities, EntryInfo, EntryKind, LogChange, Membership, NodeError, NodeErrorKind, Opaque,
    Output, StepResult,
};
use raftworks_sim::notation::printable;
use serde::Deserialize;
use serde_json::value::RawValue;

pub(super) use self::object::{Object, parse_reply};
use self::object::{Path, invalid};
pub(super) use self::request::{Call, Request, to_line};

/// The version of the protocol.
const VERSION: u64 = 1;
/// The maximum length of a program's name and of its version.
const MAX_NAME_CHARS: usize = 100;
/// The length at which the text of an exception is cut off.
const MAX_ERROR_CHARS: usize = 1_000;
/// The number of lines of an exception's stack that are kept.
const MAX_STACK_LINES: usize = 40;

/// A message or record, exactly as the program wrote it.
struct Json {
    value: Box<RawValue>,
    /// The program's name for a message, which reports use.
    name: Option<String>,
}

impl Json {
    fn wrap(value: &RawValue, name: Option<String>) -> Opaque {
        Opaque::new(Json {
            value: value.to_owned(),
            name,
        })
    }

    fn unwrap(opaque: &Opaque) -> &RawValue {
        &opaque
            .get::<Json>()
            .expect("all servers run the same program")
            .value
    }
}

impl fmt::Debug for Json {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.value.get())
    }
}

/// Returns the name that a program has given to `message`, if any.
pub(crate) fn message_name(message: &Opaque) -> Option<String> {
    let name = message.get::<Json>()?.name.as_ref()?;
    Some(printable(name, MAX_NAME_CHARS))
}

/// A program's reply to `hello`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Hello {
    /// The name, followed by the version if there is one.
    pub(super) name: String,
    pub(super) api: Api,
    /// The features of a program with the node API.
    pub(super) capabilities: Capabilities,
    /// The programming language of a program with the handler API.
    pub(super) language: Option<String>,
    /// The file that the line numbers of a program with the handler API refer to.
    pub(super) source: Option<String>,
}

/// The inputs that a program handles after the handshake.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(rename_all = "snake_case", variant_identifier)]
pub(super) enum Api {
    /// The inputs of a [`RaftNode`](crate::RaftNode).
    #[default]
    Node,
    /// The calls of `raftworks test`. See [`HandlerProcess`](crate::HandlerProcess).
    Handlers,
}

pub(super) fn decode_hello(mut reply: Object<'_>) -> Result<Hello, String> {
    if let Some(error) = reply.optional::<String>("error")? {
        return Err(format!("refused the handshake: {error}"));
    }
    let protocol: u64 = reply.required("protocol")?;
    if protocol != VERSION {
        return Err(format!(
            "speaks protocol version {protocol}, but this release of Raftworks speaks version \
             {VERSION}"
        ));
    }

    let name: String = reply.required("name")?;
    let version: String = reply.optional("version")?.unwrap_or_default();
    let full_name = format!("{name} {version}").trim().to_owned();
    let api: Api = reply.optional("api")?.unwrap_or_default();

    // The fields of the other API are left in the reply, and so rejected as unknown.
    let hello = match api {
        Api::Node => Hello {
            name: full_name,
            api,
            capabilities: reply.optional("capabilities")?.unwrap_or_default(),
            language: None,
            source: None,
        },
        Api::Handlers => Hello {
            name: full_name,
            api,
            capabilities: Capabilities::default(),
            language: reply.optional("language")?,
            source: reply.optional("source")?,
        },
    };
    reply.finish()?;

    check_name(&name, &version)?;
    if hello.capabilities.reports_log && !hello.capabilities.reports_status {
        let reason = "`reports_log` requires `reports_status`";
        return Err(invalid("capabilities", reason));
    }
    Ok(hello)
}

fn check_name(name: &str, version: &str) -> Result<(), String> {
    if name.trim().is_empty() {
        return Err(invalid("name", "it is empty"));
    }
    for (field, text) in [("name", name), ("version", version)] {
        if text.chars().count() > MAX_NAME_CHARS || text.contains(char::is_control) {
            let reason = format!("expected at most {MAX_NAME_CHARS} printable characters");
            return Err(invalid(field, &reason));
        }
    }
    Ok(())
}

/// Decodes the reply to a start or a step. The inner error is an exception in the implementation.
pub(super) fn step_result(
    mut reply: Object<'_>,
    capabilities: Capabilities,
) -> Result<Result<StepResult, NodeError>, String> {
    if let Some(error) = reply.optional::<String>("error")? {
        let mut error = exception(&error);
        error.is_apply_order = reply.optional("apply_order")?.unwrap_or(false);
        for line in stack(reply)? {
            error.message.extend(["\n", &line]);
        }
        return Ok(Err(error));
    }

    let outputs: Vec<&RawValue> = reply.optional("outputs")?.unwrap_or_default();
    let log = reply.declared("log", ("reports_log", capabilities.reports_log))?;
    let result = StepResult {
        outputs: outputs
            .into_iter()
            .enumerate()
            .map(|(index, value)| {
                decode_output(Object::nested(value, Path::Output(index))?, capabilities)
            })
            .collect::<Result<_, _>>()?,
        status: reply.declared("status", ("reports_status", capabilities.reports_status))?,
        log: log.map(decode_log_change).transpose()?,
    };
    reply.finish()?;
    Ok(Ok(result))
}

/// Decodes the `stack` field of a reply.
pub(super) fn stack(mut reply: Object<'_>) -> Result<Vec<String>, String> {
    let lines: Vec<String> = reply.optional("stack")?.unwrap_or_default();
    Ok(lines
        .iter()
        .take(MAX_STACK_LINES)
        .map(|line| printable(line, MAX_ERROR_CHARS))
        .collect())
}

/// Decodes the `error` field of a reply: a text, optionally followed by ` (file:line)`.
fn exception(error: &str) -> NodeError {
    let printable = |text: &str| printable(text, MAX_ERROR_CHARS);
    let error = error.trim();
    if let Some(rest) = error.strip_suffix(')')
        && let Some((text, location)) = rest.rsplit_once(" (")
        && let Some((_, line)) = location.rsplit_once(':')
        && line.parse::<u32>().is_ok()
    {
        return NodeError::panic_at(&printable(text), &printable(location));
    }
    NodeError::new(NodeErrorKind::Panic, printable(error))
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case", variant_identifier)]
enum OutputType {
    Send,
    WakeAt,
    Apply,
    Acknowledge,
    Reject,
    Write,
    Sync,
    Flush,
    ReadAt,
    Restore,
    Stalled,
}

fn decode_output(mut object: Object<'_>, capabilities: Capabilities) -> Result<Output, String> {
    let output = match object.required("type")? {
        OutputType::Send => Output::Send {
            to: object.required("to")?,
            message: Json::wrap(object.required("message")?, object.optional("name")?),
            info: if capabilities.reports_messages {
                object.required("info")?
            } else {
                // `info` must be absent, so this is an error or `MessageInfo::Other`.
                object
                    .declared("info", ("reports_messages", false))?
                    .unwrap_or_default()
            },
        },
        OutputType::WakeAt => Output::WakeAt(object.required("time_us")?),
        OutputType::Apply => Output::Apply {
            index: object.required("index")?,
            command: object.optional("command")?,
        },
        OutputType::Acknowledge => Output::Acknowledge(object.required("command")?),
        OutputType::Reject => Output::Reject(object.required("request")?),
        OutputType::Write => Output::Write(Json::wrap(object.required("record")?, None)),
        OutputType::Sync => Output::Sync,
        OutputType::Flush => Output::Flush(object.required("token")?),
        OutputType::ReadAt => Output::ReadAt {
            read: object.required("read")?,
            index: object.required("index")?,
        },
        OutputType::Restore => Output::Restore(object.required("index")?),
        OutputType::Stalled => Output::Stalled {
            duration_us: object.required("duration_us")?,
            place: printable(&object.required::<String>("place")?, MAX_NAME_CHARS),
        },
    };
    object.finish()?;
    Ok(output)
}

fn decode_log_change(value: &RawValue) -> Result<LogChange, String> {
    let mut object = Object::nested(value, Path::Log)?;
    let first = object.required("first")?;
    let entries: Vec<&RawValue> = object.required("entries")?;
    object.finish()?;

    let entries = entries
        .into_iter()
        .enumerate()
        .map(|(index, value)| decode_entry(Object::nested(value, Path::Entry(index))?))
        .collect::<Result<_, _>>()?;
    Ok(LogChange { first, entries })
}

fn decode_entry(mut object: Object<'_>) -> Result<EntryInfo, String> {
    let term = object.required("term")?;
    let members: Option<Box<Membership>> = object.optional("membership")?;
    let kind = match (object.optional("command")?, members) {
        (None, None) => EntryKind::Noop,
        (Some(command), None) => EntryKind::Command(command),
        // A program that changes its members on apply may send just `"membership":{}`.
        (None, Some(members)) if members.voters.is_empty() => EntryKind::Membership(None),
        (None, Some(members)) => EntryKind::Membership(Some(members)),
        (Some(_), Some(_)) => {
            let field = format!("{}command", object.path);
            return Err(invalid(&field, "a membership entry has no command"));
        }
    };
    object.finish()?;
    Ok(EntryInfo { term, kind })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exception_keeps_its_location_even_if_its_text_is_cut_off() {
        let short = exception("f(3) (raft.py:88)");
        assert_eq!(short.message, "f(3) (raft.py:88)");
        assert_eq!(short.location.as_deref(), Some("raft.py:88"));

        let long = exception(&format!("{} (raft.py:88)", "x".repeat(2 * MAX_ERROR_CHARS)));
        assert_eq!(long.location, short.location);
        assert!(long.message.len() < 2 * MAX_ERROR_CHARS);

        assert_eq!(exception("bad index (7)").location, None);
    }
}
