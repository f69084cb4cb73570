//! Records the steps of an external node, so that a world that contains it can be cloned.
//!
//! A node cannot be cloned, but its results can. All clones of a world share one tape per node, and
//! each has its own position on it. A clone that is behind reads the results from the tape. At the
//! end of the tape, it runs the node. A clone that passes a different input branches: it starts a
//! fresh node and replays the earlier inputs, which must give the same results again.

use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::{External, Input, Node, NodeError, NodeErrorKind, Opaque, Output, Setup, StepResult};

/// The steps of one node, from its start up to one world's position.
#[derive(Clone)]
pub struct Tape {
    implementation: External,
    start: Arc<Start>,
    shared: Arc<Mutex<Shared>>,
    position: usize,
}

/// One input to a node and its result.
#[derive(Clone, Debug)]
pub struct TapeStep {
    /// The time on the server's clock.
    pub now_us: u64,
    /// The input, or `None` for the node's start.
    pub input: Option<Input<Opaque>>,
    /// The node's result.
    pub result: Result<Arc<StepResult>, NodeError>,
}

/// The arguments with which the node is started, again for each branch.
struct Start {
    setup: Setup,
    disk: Vec<Opaque>,
}

/// The part of a tape that all clones share until they branch.
#[derive(Default)]
struct Shared {
    steps: Vec<TapeStep>,
    /// The node after the last step, unless it has failed or crashed.
    node: Option<Box<dyn Node>>,
}

impl Tape {
    /// Returns the settings that the node started with.
    pub fn setup(&self) -> &Setup {
        &self.start.setup
    }

    /// Returns the steps so far. The first one is the node's start.
    pub fn steps(&self) -> Vec<TapeStep> {
        self.lock().steps[..self.position].to_vec()
    }

    /// Returns the node's [stacks](Node::stacks), unless it has stopped or run ahead.
    pub fn stacks(&self) -> Vec<String> {
        let shared = &mut *self.lock();
        match &mut shared.node {
            Some(node) if shared.steps.len() == self.position => node.stacks(),
            _ => Vec::new(),
        }
    }

    /// Creates an empty tape. Its first step must have no input.
    pub(crate) fn new(implementation: External, setup: Setup, disk: Vec<Opaque>) -> Tape {
        Tape {
            implementation,
            start: Arc::new(Start { setup, disk }),
            shared: Arc::default(),
            position: 0,
        }
    }

    /// Returns the node's result for the next input.
    pub(crate) fn step(
        &mut self,
        now_us: u64,
        input: Option<Input<Opaque>>,
    ) -> Result<Arc<StepResult>, NodeError> {
        let mut shared = self.lock();

        // After a backward jump, the node's time stands still until its clock has caught up.
        let previous = shared.steps[..self.position].last();
        let now_us = previous.map_or(now_us, |step| step.now_us.max(now_us));

        let result = match shared.steps.get(self.position) {
            Some(step) if step.now_us == now_us && step.input == input => step.result.clone(),
            None if shared.node.is_some() || self.position == 0 => {
                let result = self.run(&mut shared.node, now_us, input.as_ref());
                shared.steps.push(TapeStep {
                    now_us,
                    input,
                    result: result.clone(),
                });
                result
            }
            // The recorded step has a different input or time, or no node is left to run.
            _ => {
                drop(shared);
                self.branch()?;
                return self.step(now_us, input);
            }
        };

        drop(shared);
        self.position += 1;
        result
    }

    /// Drops the node after a crash, which frees its resources. The steps are kept. If a clone has
    /// run ahead, the node is in that clone's state and stays alive.
    pub(crate) fn stop(&self) {
        let mut shared = self.lock();
        if shared.steps.len() == self.position {
            shared.node = None;
        }
    }

    /// An error leaves `node` empty.
    fn run(
        &self,
        node: &mut Option<Box<dyn Node>>,
        now_us: u64,
        input: Option<&Input<Opaque>>,
    ) -> Result<Arc<StepResult>, NodeError> {
        let Start { setup, disk } = &*self.start;
        let (stepped, result) = match node.take().zip(input) {
            Some((mut node, input)) => {
                let result = node.step(now_us, input)?;
                (node, result)
            }
            None => self.implementation.start(setup, disk)?,
        };
        *node = Some(stepped);
        Ok(Arc::new(result))
    }

    /// Moves to a tape of its own, whose node has handled the inputs so far.
    fn branch(&mut self) -> Result<(), NodeError> {
        let steps = self.steps();
        let mut node = None;
        for step in &steps {
            let result = self.run(&mut node, step.now_us, step.input.as_ref())?;
            let is_reproduced = step
                .result
                .as_ref()
                .is_ok_and(|recorded| recorded.is_like(&result));
            if !is_reproduced {
                let message = format!(
                    "server {} gave a different result when it was replayed, for the input {:?}",
                    self.setup().id,
                    step.input
                );
                return Err(NodeError::new(NodeErrorKind::Nondeterminism, message));
            }
        }

        self.shared = Arc::new(Mutex::new(Shared { steps, node }));
        Ok(())
    }

    fn lock(&self) -> MutexGuard<'_, Shared> {
        self.shared.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl fmt::Debug for Tape {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tape")
            .field("position", &self.position)
            .finish_non_exhaustive()
    }
}

impl StepResult {
    /// Returns whether two results are equal, ignoring the contents of messages and records, which
    /// the simulator cannot compare.
    pub fn is_like(&self, other: &StepResult) -> bool {
        self.status == other.status
            && self.log == other.log
            && self.outputs.len() == other.outputs.len()
            && self
                .outputs
                .iter()
                .zip(&other.outputs)
                .all(|(ours, theirs)| are_alike(ours, theirs))
    }
}

/// Returns whether two outputs are equal, ignoring their opaque contents.
fn are_alike(ours: &Output, theirs: &Output) -> bool {
    match (ours, theirs) {
        (Output::Write(_), Output::Write(_)) | (Output::Save(_), Output::Save(_)) => true,
        (
            Output::Send { to, info, .. },
            Output::Send {
                to: their_to,
                info: their_info,
                ..
            },
        ) => to == their_to && info == their_info,
        _ => ours == theirs,
    }
}
