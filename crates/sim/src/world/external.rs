//! Queries about the external implementation that the servers run, if any.

use crate::action::{Action, Fault};
use crate::external::{Capabilities, NodeError, Output, StalledThread, Tape};
use crate::world::World;

impl World {
    /// Returns the capabilities of the external implementation, or `None` if the cluster runs the
    /// core.
    pub fn capabilities(&self) -> Option<Capabilities> {
        self.external.as_ref().map(|cluster| cluster.capabilities)
    }

    /// Returns whether the servers support `action`. The core supports all but the faults that
    /// pause a thread or the state machine.
    pub fn supports(&self, action: &Action) -> bool {
        match &self.external {
            // Routing relies on the roles and the pending requests of the core.
            Some(_) if matches!(action, Action::Submit { .. }) => false,
            Some(cluster) => cluster.implementation.supports(action),
            // The core has no threads, and its state machine applies entries at once.
            None => !matches!(
                action,
                Action::Fault(Fault::PauseApply(_) | Fault::ResumeApply(_) | Fault::Stall(..))
            ),
        }
    }

    /// Returns whether the nodes are [ready](crate::external::Implementation::is_ready) for the
    /// next event.
    #[inline]
    pub fn is_ready(&self) -> bool {
        self.external
            .as_ref()
            .is_none_or(|cluster| cluster.implementation.is_ready(self.digest()))
    }

    /// Returns whether the nodes run an external implementation and do not play a recording.
    pub fn is_live_external(&self) -> bool {
        self.external.is_some() && !self.is_recording()
    }

    /// Returns whether the nodes play a recording. Such a world cannot be changed, and a copy of it
    /// cannot run beyond the recording's end.
    pub fn is_recording(&self) -> bool {
        self.external
            .as_ref()
            .is_some_and(|cluster| cluster.recorded_events.is_some())
    }

    /// Returns the error of an external node that ended the run, if any.
    pub fn node_error(&self) -> Option<&NodeError> {
        self.external.as_ref()?.error.as_ref()
    }

    /// Returns the pauses of the external nodes' threads so far, oldest first.
    pub fn stalls(&self) -> impl Iterator<Item = &StalledThread> {
        self.external
            .iter()
            .flat_map(|cluster| cluster.stalls.iter())
    }

    /// Returns the number of client requests that have reached external nodes. They are numbered
    /// from 1 in that order, and a retry gets a new number.
    pub fn external_requests(&self) -> u64 {
        self.external
            .as_ref()
            .map_or(0, |cluster| cluster.requests.len() as u64)
    }

    /// Returns the highest [number](World::external_requests) of a command that an external node
    /// has applied, or 0.
    pub fn newest_applied_request(&self) -> u64 {
        self.external
            .as_ref()
            .map_or(0, |cluster| cluster.newest_applied_request)
    }

    /// Returns the tape of each external node that has run so far, one per server and incarnation.
    pub fn tapes(&self) -> impl Iterator<Item = &Tape> {
        self.tapes_with_held_outputs().map(|(tape, _)| tape)
    }

    /// Returns the server and the outputs of each of the [tapes](World::tapes), without the outputs
    /// that are waiting for a disk sync, or were when their node crashed.
    pub fn performed_outputs(&self) -> impl Iterator<Item = (u64, Vec<Output>)> {
        self.tapes_with_held_outputs().map(|(tape, held)| {
            let results = tape.steps().into_iter().filter_map(|step| step.result.ok());
            let mut outputs: Vec<_> = results.flat_map(|result| result.outputs.clone()).collect();
            outputs.truncate(outputs.len().saturating_sub(held));
            (tape.setup().id, outputs)
        })
    }

    fn tapes_with_held_outputs(&self) -> impl Iterator<Item = (&Tape, usize)> {
        let finished = self
            .external
            .iter()
            .flat_map(|cluster| cluster.finished_tapes.iter());
        let running = self.hosts.iter().filter_map(|host| {
            let io = &host.node.external()?.io;
            Some((io.tape.as_ref()?, io.held_outputs()))
        });
        finished.map(|(tape, held)| (tape, *held)).chain(running)
    }
}
