//! Presents a typed [`RaftNode`] to the simulator, which deals only in plain data.

use std::fmt;
use std::sync::Arc;

use raftworks_sim::external::{
    Capabilities, EntryInfo, Implementation, Input, LogChange, Node, NodeError, NodeErrorKind,
    Opaque, Setup, Status, StepResult,
};

use crate::layout::shorten;
use crate::{Io, RaftNode, panics, watchdog};

/// The number of uncommitted entries at the end of the log that are compared after every step. A
/// faulty library can overwrite an entry and leave the later ones unchanged.
const RECHECKED_ENTRIES: u64 = 16;

type Start<N> = dyn Fn(&Setup, &[<N as RaftNode>::Record], &mut Io<N>) -> N + Send + Sync;

/// The [`Implementation`] that runs nodes of type `N`.
pub struct Adapter<N: RaftNode> {
    start: Arc<Start<N>>,
}

impl<N: RaftNode> Adapter<N> {
    /// Creates an adapter that starts each node with [`RaftNode::start`].
    pub fn new() -> Adapter<N> {
        Adapter::with_start(N::start)
    }

    /// Creates an adapter that starts each node with `start`, for example to pass it options.
    pub fn with_start(
        start: impl Fn(&Setup, &[N::Record], &mut Io<N>) -> N + Send + Sync + 'static,
    ) -> Adapter<N> {
        Adapter {
            start: Arc::new(start),
        }
    }
}

impl<N: RaftNode> Default for Adapter<N> {
    fn default() -> Adapter<N> {
        Adapter::new()
    }
}

impl<N: RaftNode> fmt::Debug for Adapter<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Adapter").field(&N::NAME).finish()
    }
}

impl<N: RaftNode> Implementation for Adapter<N> {
    fn name(&self) -> &str {
        N::NAME
    }

    fn capabilities(&self) -> Capabilities {
        N::CAPABILITIES
    }

    fn start(
        &self,
        setup: &Setup,
        disk: &[Opaque],
    ) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        if watchdog::is_interrupted() {
            return Err(hang_error("`start`"));
        }

        let disk: Vec<N::Record> = disk.iter().map(downcast).collect();
        let mut io = Io::new(setup);
        let start = || {
            let mut node = Box::new(RunningNode {
                node: (self.start)(setup, &disk, &mut io),
                io,
                status: Status::default(),
                entries: Vec::new(),
            });
            let result = node.report()?;
            Ok((node as Box<dyn Node>, result))
        };
        watchdog::watch("start", || panics::catch(start))?
    }
}

/// A node, with a copy of the state that it last reported.
struct RunningNode<N> {
    node: N,
    io: Io<N>,
    status: Status,
    /// The log after `status.snapshot_index`.
    entries: Vec<EntryInfo>,
}

impl<N: RaftNode> Node for RunningNode<N> {
    fn step(&mut self, now_us: u64, input: &Input<Opaque>) -> Result<StepResult, NodeError> {
        if watchdog::is_interrupted() {
            let input = shorten(&format!("{input:?}"));
            return Err(hang_error(&format!("`step` for {input}")));
        }

        self.io.now_us = now_us;
        let step = || {
            self.node.step(input.map_message(downcast), &mut self.io);
            self.report()
        };
        watchdog::watch("step", || panics::catch(step))?
    }
}

impl<N: RaftNode> RunningNode<N> {
    /// Returns the node's outputs and the changes to its state.
    fn report(&mut self) -> Result<StepResult, NodeError> {
        let mut result = StepResult {
            outputs: std::mem::take(&mut self.io.outputs),
            ..StepResult::default()
        };
        if N::CAPABILITIES.reports_status {
            let status = self.node.status();
            if N::CAPABILITIES.reports_log {
                result.log = self.log_change(&status)?;
            }
            if status != self.status {
                self.status.clone_from(&status);
                result.status = Some(status);
            }
        }
        Ok(result)
    }

    /// Updates the copy of the log, and returns the part that differs. `self.status` must still be
    /// that of the previous step.
    fn log_change(&mut self, status: &Status) -> Result<Option<LogChange>, NodeError> {
        let base = status.snapshot_index;
        let has_new_snapshot =
            (base, status.snapshot_term) != (self.status.snapshot_index, self.status.snapshot_term);
        if has_new_snapshot {
            // A snapshot may or may not keep the entries after it, so report them all again.
            self.entries.clear();
        }

        let last_copied = base.saturating_add(self.entries.len() as u64);
        let kept = self.last_unchanged_index(status, last_copied)?;
        if kept == last_copied && kept >= status.last_index && !has_new_snapshot {
            return Ok(None);
        }

        let first = kept.saturating_add(1);
        let entries: Vec<EntryInfo> = (first..=status.last_index)
            .map(|index| self.entry(index, status))
            .collect::<Result<_, _>>()?;
        self.entries.truncate((kept - base) as usize);
        self.entries.extend_from_slice(&entries);
        Ok(Some(LogChange { first, entries }))
    }

    /// Returns the index up to which the node's log agrees with the copy, which ends at
    /// `last_copied`.
    ///
    /// This runs after every step, so it does not read the whole log. It compares backward, and
    /// stops at the first unchanged entry that needs no [recheck](RECHECKED_ENTRIES).
    fn last_unchanged_index(&self, status: &Status, last_copied: u64) -> Result<u64, NodeError> {
        let base = status.snapshot_index;
        let last_common = last_copied.min(status.last_index).max(base);
        let recheck_after = last_common
            .saturating_sub(RECHECKED_ENTRIES)
            .max(self.status.commit_index);

        let mut kept = last_common;
        for index in (base.saturating_add(1)..=last_common).rev() {
            if self.entry(index, status)? != self.entries[(index - base - 1) as usize] {
                kept = index - 1;
            } else if index <= recheck_after {
                break;
            }
        }
        Ok(kept)
    }

    fn entry(&self, index: u64, status: &Status) -> Result<EntryInfo, NodeError> {
        self.node.entry(index).ok_or_else(|| {
            let message = format!(
                "`entry({index})` returned `None`, although `snapshot_index` is {} and \
                 `last_index` is {}",
                status.snapshot_index, status.last_index
            );
            NodeError::new(NodeErrorKind::Adapter, message)
        })
    }
}

/// Returns the error that takes the place of a `call` that hung in an earlier run.
fn hang_error(call: &str) -> NodeError {
    let message = format!("{call} did not return, so it probably loops or blocks forever");
    NodeError::new(NodeErrorKind::Process, message)
}

fn downcast<T: Clone + 'static>(value: &Opaque) -> T {
    value
        .get::<T>()
        .expect("all servers run the same adapter")
        .clone()
}
