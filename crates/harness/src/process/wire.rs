//! Encodes the inputs and decodes the replies of the process protocol.
//!
//! Each decoding error continues a sentence that starts with "the program", and names the field.

use std::collections::BTreeMap;
use std::fmt;

use raftworks_sim::external::{
    Capabilities, Change, EntryInfo, EntryKind, Input, LogChange, Membership, NodeError,
    NodeErrorKind, Opaque, Output, Setup, Stall, StepResult,
};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

/// The version of the protocol.
const VERSION: u64 = 1;
/// The largest integer below which a double has no gaps.
const MAX_SAFE_INTEGER: u64 = (1 << 53) - 1;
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

/// An input, without its sequence number.
#[derive(Serialize)]
pub(super) struct Request<'a> {
    #[serde(flatten)]
    body: Body<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    node: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    now_us: Option<u64>,
}

/// The kinds of input, which `docs/protocol.md` specifies.
#[derive(Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
enum Body<'a> {
    Hello {
        protocol: u64,
    },
    Start {
        #[serde(flatten)]
        setup: Setup,
        disk: Vec<&'a RawValue>,
    },
    Timer,
    Message {
        from: u64,
        message: &'a RawValue,
    },
    Flushed {
        token: u64,
    },
    Propose {
        command: u64,
    },
    Read {
        read: u64,
    },
    LeaseRead {
        read: u64,
    },
    ElectionTimeout,
    ChangeMembership {
        change: &'a Change,
    },
    TransferLeadership {
        target: u64,
    },
    Compact,
    PauseApply,
    ResumeApply,
    Stall(Stall),
    Stacks,
    Drop,
}

impl<'a> Request<'a> {
    pub(super) fn hello() -> Request<'a> {
        Request::untimed(None, Body::Hello { protocol: VERSION })
    }

    pub(super) fn start(node: u64, setup: &Setup, disk: &'a [Opaque]) -> Request<'a> {
        let mut setup = setup.clone();
        // Every language and every random number generator can take 32 bits.
        setup.seed >>= 32;
        setup.cluster_seed >>= 32;
        setup.max_entries_per_message = setup.max_entries_per_message.min(MAX_SAFE_INTEGER);

        let disk = disk.iter().map(Json::unwrap).collect();
        Request::untimed(Some(node), Body::Start { setup, disk })
    }

    pub(super) fn step(node: u64, now_us: u64, input: &'a Input<Opaque>) -> Request<'a> {
        let body = match *input {
            Input::Timer => Body::Timer,
            Input::Message { from, ref message } => Body::Message {
                from,
                message: Json::unwrap(message),
            },
            Input::Flushed(token) => Body::Flushed { token },
            Input::Propose(command) => Body::Propose { command },
            Input::Read(read) => Body::Read { read },
            Input::LeaseRead(read) => Body::LeaseRead { read },
            Input::ElectionTimeout => Body::ElectionTimeout,
            Input::ChangeMembership(ref change) => Body::ChangeMembership { change },
            Input::TransferLeadership(target) => Body::TransferLeadership { target },
            Input::Compact => Body::Compact,
            Input::PauseApply => Body::PauseApply,
            Input::ResumeApply => Body::ResumeApply,
            Input::Stall(stall) => Body::Stall(stall),
        };
        Request {
            body,
            node: Some(node),
            now_us: Some(now_us),
        }
    }

    pub(super) fn stacks(node: u64) -> Request<'a> {
        Request::untimed(Some(node), Body::Stacks)
    }

    pub(super) fn drop(node: u64) -> Request<'a> {
        Request::untimed(Some(node), Body::Drop)
    }

    fn untimed(node: Option<u64>, body: Body<'a>) -> Request<'a> {
        Request {
            body,
            node,
            now_us: None,
        }
    }
}

/// The input of the handler API, without its sequence number.
#[derive(Serialize)]
#[serde(tag = "type", rename = "call")]
pub(super) struct Call<T> {
    #[serde(flatten)]
    pub(super) fields: T,
}

/// Returns the line to send for `input`, including its line break.
pub(super) fn to_line(seq: u64, input: &impl Serialize) -> String {
    #[derive(Serialize)]
    struct Line<T> {
        seq: u64,
        #[serde(flatten)]
        input: T,
    }

    serde_json::to_string(&Line { seq, input }).expect("an input is plain data") + "\n"
}

/// The fields of a JSON object that have not been decoded yet.
pub(super) struct Object<'a> {
    fields: BTreeMap<String, &'a RawValue>,
    path: Path,
}

/// The position of an object in a reply.
#[derive(Clone, Copy)]
enum Path {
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
    fn nested(value: &'a RawValue, path: Path) -> Result<Object<'a>, String> {
        let fields = serde_json::from_str(value.get()).map_err(|_| {
            let name = path.to_string();
            invalid(name.trim_end_matches('.'), "expected an object")
        })?;
        Ok(Object { fields, path })
    }

    /// Returns the fields that are left as a JSON object.
    pub(super) fn to_json(&self) -> String {
        serde_json::to_string(&self.fields).expect("the keys are strings")
    }

    /// Removes a field that may be absent or `null`.
    fn optional<T: Deserialize<'a>>(&mut self, name: &str) -> Result<Option<T>, String> {
        match self.fields.remove(name) {
            Some(value) => self.decode(name, value),
            None => Ok(None),
        }
    }

    fn required<T: Deserialize<'a>>(&mut self, name: &str) -> Result<T, String> {
        match self.fields.remove(name) {
            Some(value) => self.decode(name, value),
            None => Err(format!("replied without `{}{name}`", self.path)),
        }
    }

    /// Removes an optional field that only a program with `capability` may send.
    fn declared<T: Deserialize<'a>>(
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
    fn finish(self) -> Result<(), String> {
        if let Some(name) = self.fields.keys().next() {
            return Err(format!(
                "replied with the unknown field `{}{name}`",
                self.path
            ));
        }
        Ok(())
    }
}

fn invalid(field: &str, reason: &str) -> String {
    format!("replied with an invalid `{field}`: {reason}")
}

fn without_position(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let position = format!(" at line {} column {}", error.line(), error.column());
    text.strip_suffix(&position).unwrap_or(&text).to_owned()
}

/// Parses the reply to the input with the number `seq`.
pub(super) fn reply(line: &[u8], seq: u64) -> Result<Object<'_>, String> {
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

pub(super) fn hello(mut reply: Object<'_>) -> Result<Hello, String> {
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

/// Checks that a program's name and version are fit to print in reports.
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
            .map(|(index, value)| output(Object::nested(value, Path::Output(index))?, capabilities))
            .collect::<Result<_, _>>()?,
        status: reply.declared("status", ("reports_status", capabilities.reports_status))?,
        log: log.map(log_change).transpose()?,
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

/// Returns the start of `text`, without control characters.
fn printable(text: &str, max_chars: usize) -> String {
    text.chars()
        .take(max_chars)
        .map(|c| if c.is_control() { ' ' } else { c })
        .collect()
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

fn output(mut object: Object<'_>, capabilities: Capabilities) -> Result<Output, String> {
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

fn log_change(value: &RawValue) -> Result<LogChange, String> {
    let mut object = Object::nested(value, Path::Log)?;
    let first = object.required("first")?;
    let entries: Vec<&RawValue> = object.required("entries")?;
    object.finish()?;

    let entries = entries
        .into_iter()
        .enumerate()
        .map(|(index, value)| entry(Object::nested(value, Path::Entry(index))?))
        .collect::<Result<_, _>>()?;
    Ok(LogChange { first, entries })
}

fn entry(mut object: Object<'_>) -> Result<EntryInfo, String> {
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
