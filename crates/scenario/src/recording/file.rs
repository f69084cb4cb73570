//! The JSON format of a recording.
//!
//! Three things keep a file small. A step lists only the fields of the status that it changed.
//! Equal messages are stored once. The contents of disk records are left out, because only the
//! implementation could read them.

use std::collections::BTreeMap;

use raftworks_sim::external::{
    Capabilities, Change, Input, LogChange, Membership, MessageInfo, NodeError, NodeErrorKind,
    NodeRole, Opaque, Output, Progress, Status, Tape, TapeStep,
};
use serde::{Deserialize, Deserializer, Serialize};

use super::ReportedFailure;
use super::text::Text;
use crate::{Scenario, ScenarioWorld};

pub(super) const FORMAT: &str = "raftworks-recording";
pub(super) const VERSION: u64 = 1;
pub(super) const SIMULATOR: &str = env!("CARGO_PKG_VERSION");

/// The part of a file that is the same in every version of the format.
#[derive(Deserialize)]
pub(super) struct Header {
    pub(super) version: u64,
}

/// A whole recording. A file is untrusted, so each [`Text`] is cut to the length in its type.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct File {
    format: Text<40>,
    version: u64,
    /// The version of Raftworks that made the recording.
    pub(super) simulator: Text<40>,
    /// The name of the recorded implementation.
    pub(super) name: Text<60>,
    pub(super) capabilities: Capabilities,
    pub(super) seed: u64,
    /// The number of events in the run.
    pub(super) events: u64,
    pub(super) digest: Text<16>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) reported_failure: Option<ReportedFailure>,
    pub(super) scenario: String,
    /// The distinct messages, to which [`RecordedOutput::Send`] refers by position.
    pub(super) messages: Vec<Message>,
    pub(super) tapes: Vec<RecordedTape>,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Message {
    pub(super) text: MessageText,
    #[serde(default)]
    pub(super) info: MessageInfo,
}

type MessageText = Text<240>;

/// The inputs and results of one server, from a start until its crash or the end of the run.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct RecordedTape {
    pub(super) server: u64,
    pub(super) incarnation: u32,
    pub(super) steps: Vec<Step>,
}

/// One input and its result. A step that failed has an `error` instead of `outputs`, `status` and
/// `log`.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Step {
    /// The time on the server's clock, in microseconds.
    pub(super) at: u64,
    #[serde(rename = "in")]
    pub(super) input: RecordedInput,
    #[serde(rename = "out", default, skip_serializing_if = "Vec::is_empty")]
    pub(super) outputs: Vec<RecordedOutput>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) status: Option<Box<StatusChange>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) log: Option<Box<LogChange>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) error: Option<Box<RecordedError>>,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct RecordedError {
    pub(super) kind: NodeErrorKind,
    pub(super) message: Text<600>,
}

/// An [`Input`], or the start of a node. The variants are documented there.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum RecordedInput {
    Start,
    Timer,
    /// A message from this server.
    Message(u64),
    Flushed(u64),
    Propose(u64),
    Read(u64),
    LeaseRead(u64),
    ElectionTimeout,
    ChangeMembership(Box<Change>),
    TransferLeadership(u64),
    Compact,
    PauseApply,
    ResumeApply,
    Stall,
}

/// An [`Output`], without the contents of disk records. The variants are documented there.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum RecordedOutput {
    /// The recipient, and the message's position in [`File::messages`].
    Send(u64, usize),
    Write,
    Sync,
    Flush(u64),
    Save,
    WakeAt(u64),
    /// The index and the command.
    Apply(u64, Option<u64>),
    Restore(u64),
    /// The read and its index.
    ReadAt(u64, u64),
    Acknowledge(u64),
    Reject(u64),
    /// The duration in microseconds, and the place.
    Stalled(u64, Text<100>),
}

impl File {
    pub(super) fn new(
        name: &str,
        capabilities: Capabilities,
        scenario: &Scenario,
        world: &ScenarioWorld,
    ) -> File {
        let mut messages = MessageTable::default();
        let mut tapes: Vec<RecordedTape> = world
            .tapes()
            .map(|tape| RecordedTape::new(tape, &mut messages))
            .collect();
        tapes.sort_by_key(|tape| (tape.server, tape.incarnation));

        File {
            format: Text::new(&FORMAT),
            version: VERSION,
            simulator: Text::new(&SIMULATOR),
            name: Text::new(&name),
            capabilities,
            seed: world.seed(),
            events: world.events(),
            digest: Text::new(&world.digest()),
            reported_failure: None,
            scenario: scenario.to_string(),
            messages: messages.messages,
            tapes,
        }
    }

    /// Returns the JSON text, with one line for each message and step.
    pub(super) fn to_json(&self) -> String {
        let mut json = serde_json::to_string(self).expect("all keys are strings");
        // A quote inside a string is escaped, so these patterns match only the structure.
        for start in ["{\"text\":", "{\"server\":", "{\"at\":"] {
            json = json.replace(start, &format!("\n{start}"));
        }
        json + "\n"
    }
}

/// The distinct messages of a file that is being written.
#[derive(Default)]
struct MessageTable {
    messages: Vec<Message>,
    /// The positions of the messages with each text. Truncated texts can coincide.
    positions: BTreeMap<String, Vec<usize>>,
}

impl MessageTable {
    /// Adds a message unless an equal one is present, and returns its position.
    fn insert(&mut self, payload: &Opaque, info: MessageInfo) -> usize {
        let text = MessageText::new(&format_args!("{payload:?}"));
        let positions = self.positions.entry(text.as_str().to_owned()).or_default();
        let known = positions
            .iter()
            .rfind(|&&position| self.messages[position].info == info);
        if let Some(&position) = known {
            return position;
        }

        positions.push(self.messages.len());
        self.messages.push(Message { text, info });
        self.messages.len() - 1
    }
}

impl RecordedTape {
    fn new(tape: &Tape, messages: &mut MessageTable) -> RecordedTape {
        let mut status = Status::default();
        let steps = tape
            .steps()
            .iter()
            .map(|step| Step::new(step, &mut status, messages))
            .collect();

        RecordedTape {
            server: tape.setup().id,
            incarnation: tape.setup().incarnation,
            steps,
        }
    }
}

impl Step {
    /// Converts `step`, and updates `status` from the one before it to the one after it.
    fn new(step: &TapeStep, status: &mut Status, messages: &mut MessageTable) -> Step {
        let at = step.now_us;
        let input = RecordedInput::new(step.input.as_ref());
        let result = match &step.result {
            Ok(result) => result,
            Err(error) => return Step::failed(at, input, error),
        };

        let outputs = result
            .outputs
            .iter()
            .map(|output| RecordedOutput::new(output, messages))
            .collect();

        let mut status_change = None;
        if let Some(new) = &result.status {
            status_change = Some(Box::new(StatusChange::between(status, new)));
            status.clone_from(new);
        }

        Step {
            at,
            input,
            outputs,
            status: status_change,
            log: result.log.clone().map(Box::new),
            error: None,
        }
    }

    fn failed(at: u64, input: RecordedInput, error: &NodeError) -> Step {
        Step {
            at,
            input,
            outputs: Vec::new(),
            status: None,
            log: None,
            error: Some(Box::new(RecordedError {
                kind: error.kind,
                message: Text::new(&error.message),
            })),
        }
    }
}

impl RecordedInput {
    pub(super) fn new(input: Option<&Input<Opaque>>) -> RecordedInput {
        match input {
            None => RecordedInput::Start,
            Some(Input::Timer) => RecordedInput::Timer,
            Some(Input::Message { from, .. }) => RecordedInput::Message(*from),
            Some(Input::Flushed(token)) => RecordedInput::Flushed(*token),
            Some(Input::Propose(command)) => RecordedInput::Propose(*command),
            Some(Input::Read(read)) => RecordedInput::Read(*read),
            Some(Input::LeaseRead(read)) => RecordedInput::LeaseRead(*read),
            Some(Input::ElectionTimeout) => RecordedInput::ElectionTimeout,
            Some(Input::ChangeMembership(change)) => {
                RecordedInput::ChangeMembership(Box::new(change.clone()))
            }
            Some(Input::TransferLeadership(to)) => RecordedInput::TransferLeadership(*to),
            Some(Input::Compact) => RecordedInput::Compact,
            Some(Input::PauseApply) => RecordedInput::PauseApply,
            Some(Input::ResumeApply) => RecordedInput::ResumeApply,
            Some(Input::Stall(_)) => RecordedInput::Stall,
        }
    }
}

impl RecordedOutput {
    fn new(output: &Output, messages: &mut MessageTable) -> RecordedOutput {
        match output {
            Output::Send { to, message, info } => {
                RecordedOutput::Send(*to, messages.insert(message, *info))
            }
            Output::Write(_) => RecordedOutput::Write,
            Output::Sync => RecordedOutput::Sync,
            Output::Save(_) => RecordedOutput::Save,
            Output::Flush(token) => RecordedOutput::Flush(*token),
            Output::WakeAt(time_us) => RecordedOutput::WakeAt(*time_us),
            Output::Apply { index, command } => RecordedOutput::Apply(*index, *command),
            Output::Restore(index) => RecordedOutput::Restore(*index),
            Output::ReadAt { read, index } => RecordedOutput::ReadAt(*read, *index),
            Output::Acknowledge(command) => RecordedOutput::Acknowledge(*command),
            Output::Reject(request) => RecordedOutput::Reject(*request),
            Output::Stalled { duration_us, place } => {
                RecordedOutput::Stalled(*duration_us, Text::new(place))
            }
        }
    }
}

/// Defines [`StatusChange`] from the fields of [`Status`].
macro_rules! status_change {
    ($($field:ident: $type:ty,)*) => {
        /// The fields of a [`Status`] that differ from the node's previous one.
        #[derive(Clone, Serialize, Deserialize)]
        #[serde(deny_unknown_fields)]
        #[allow(clippy::option_option, reason = "a field can change to `None`")]
        pub(super) struct StatusChange {
            $(
                #[serde(default, deserialize_with = "present")]
                #[serde(skip_serializing_if = "Option::is_none")]
                pub(super) $field: Option<$type>,
            )*
        }

        impl StatusChange {
            fn between(old: &Status, new: &Status) -> StatusChange {
                let Status { $($field,)* } = new.clone();
                StatusChange { $($field: (old.$field != $field).then_some($field),)* }
            }

            pub(super) fn apply_to(&self, status: &mut Status) {
                $(
                    if let Some(value) = &self.$field {
                        status.$field.clone_from(value);
                    }
                )*
            }
        }
    };
}

status_change! {
    term: u64,
    role: NodeRole,
    voted_for: Option<u64>,
    leader: Option<u64>,
    commit_index: u64,
    last_index: u64,
    snapshot_index: u64,
    snapshot_term: u64,
    membership: Option<Membership>,
    followers: Vec<Progress>,
    election_deadline_us: Option<u64>,
}

/// Deserializes a field that is present, so that `null` differs from a missing field.
fn present<'de, T: Deserialize<'de>, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<T>, D::Error> {
    T::deserialize(deserializer).map(Some)
}
