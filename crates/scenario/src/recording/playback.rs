//! An [`Implementation`] whose nodes return the results that a recording holds.

use raftworks_sim::external::{
    Capabilities, Implementation, Input, Node, NodeError, NodeErrorKind, Opaque, Output, Setup,
    Status, StepResult,
};

use super::file::{RecordedInput, RecordedOutput};
use super::{Contents, Recording};
use crate::ScenarioWorld;

/// The most followers and members, taken together, that a recorded status may list.
const MAX_LISTED_SERVERS: usize = 256;

pub(super) struct Playback(pub(super) Recording);

impl Implementation for Playback {
    fn name(&self) -> &str {
        self.0.name()
    }

    fn capabilities(&self) -> Capabilities {
        self.0.capabilities()
    }

    fn start(&self, setup: &Setup, _: &[Opaque]) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        let Playback(recording) = self;
        let tape = recording
            .0
            .file
            .tapes
            .iter()
            .position(|tape| tape.server == setup.id && tape.incarnation == setup.incarnation)
            .ok_or_else(not_recorded)?;

        let mut node = RecordedNode {
            recording: recording.clone(),
            tape,
            position: 0,
            status: Status::default(),
        };
        let result = node.next_result(setup.now_us, None)?;
        Ok((Box::new(node), result))
    }

    fn recorded_events(&self) -> Option<u64> {
        Some(self.0.events())
    }
}

/// Returns whether `world` has passed a node an input that the recording does not contain.
pub(super) fn has_diverged(world: &ScenarioWorld) -> bool {
    world
        .node_error()
        .is_some_and(|error| error.kind == NodeErrorKind::NotRecorded)
}

/// One incarnation of a server, which reads its results from its tape.
struct RecordedNode {
    recording: Recording,
    /// The index of the tape in the file.
    tape: usize,
    /// The index of the next step on the tape.
    position: usize,
    /// The status after the last step. The file stores only the changes to it.
    status: Status,
}

impl Node for RecordedNode {
    fn step(&mut self, now_us: u64, input: &Input<Opaque>) -> Result<StepResult, NodeError> {
        self.next_result(now_us, Some(input))
    }
}

impl RecordedNode {
    /// Returns the recorded result for `input`, which is `None` when the node starts.
    fn next_result(
        &mut self,
        now_us: u64,
        input: Option<&Input<Opaque>>,
    ) -> Result<StepResult, NodeError> {
        let contents = &*self.recording.0;
        let steps = &contents.file.tapes[self.tape].steps;
        let step = steps.get(self.position).ok_or_else(not_recorded)?;

        // The recorded result is valid only for the same input at the same time.
        if step.at != now_us || step.input != RecordedInput::new(input) {
            return Err(not_recorded());
        }

        self.position += 1;
        if let Some(error) = &step.error {
            return Err(NodeError::new(error.kind, error.message.as_str()));
        }

        let mut status = None;
        if let Some(change) = &step.status {
            change.apply_to(&mut self.status);
            status = Some(self.status.clone());
        }
        if !is_plausible(&self.status) {
            return Err(not_recorded());
        }

        let outputs = step
            .outputs
            .iter()
            .map(|recorded| output(recorded, contents))
            .collect::<Option<_>>()
            .ok_or_else(not_recorded)?;
        Ok(StepResult {
            outputs,
            status,
            log: step.log.as_deref().cloned(),
        })
    }
}

/// Returns whether the lists in `status` are short enough to copy at every step.
fn is_plausible(status: &Status) -> bool {
    let members = status.membership.as_ref().map_or(0, |members| {
        members.voters.len() + members.outgoing_voters.len() + members.learners.len()
    });
    status.followers.len() + members <= MAX_LISTED_SERVERS
}

/// Returns the output, or `None` if it refers to a message that the file lacks.
fn output(recorded: &RecordedOutput, contents: &Contents) -> Option<Output> {
    Some(match *recorded {
        RecordedOutput::Send(to, position) => {
            let info = contents.file.messages.get(position)?.info;
            let message = contents.payloads[position].clone();
            Output::Send { to, message, info }
        }
        RecordedOutput::Write => Output::Write(Opaque::new(())),
        RecordedOutput::Sync => Output::Sync,
        RecordedOutput::Save => Output::Save(Opaque::new(())),
        RecordedOutput::Flush(token) => Output::Flush(token),
        RecordedOutput::WakeAt(time_us) => Output::WakeAt(time_us),
        RecordedOutput::Apply(index, command) => Output::Apply { index, command },
        RecordedOutput::Restore(index) => Output::Restore(index),
        RecordedOutput::ReadAt(read, index) => Output::ReadAt { read, index },
        RecordedOutput::Acknowledge(command) => Output::Acknowledge(command),
        RecordedOutput::Reject(request) => Output::Reject(request),
        RecordedOutput::Stalled(duration_us, ref place) => Output::Stalled {
            duration_us,
            place: place.as_str().to_owned(),
        },
    })
}

fn not_recorded() -> NodeError {
    let message = "the recording has no result for this input";
    NodeError::new(NodeErrorKind::NotRecorded, message)
}
