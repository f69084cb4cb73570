//! The state that the driver keeps for external nodes, apart from what they report.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use raftworks_core::{Index, ServerId, Time};

use crate::chunked_vec::ChunkedVec;
use crate::external::{Capabilities, External, Input, NodeError, StalledThread, StepResult, Tape};
use crate::host::external_node::adapter_error;
use crate::kv::{ClientId, Command};
use crate::message::{MessageInfo, Opaque};

/// The maximum distance from a reported index to the known ones. Libraries skip only a few entries.
const MAX_INDEX_GAP: u64 = 1_000;

/// The state of a cluster of external nodes that belongs to no single server.
#[derive(Clone, Debug)]
pub(crate) struct ExternalCluster {
    pub(crate) implementation: External,
    pub(crate) capabilities: Capabilities,
    /// The number of events after which the run ends, if the nodes are replayed from a recording.
    pub(crate) recorded_events: Option<u64>,
    /// The number of events so far.
    pub(crate) events: u64,
    /// The command of each client request, by its number minus one. Reads have none.
    pub(crate) requests: ChunkedVec<Option<Command>>,
    /// The highest number of a command that any node has applied, or 0.
    pub(crate) newest_applied_request: u64,
    /// The command that was first applied at each index from 1 on, or `None` for an entry without
    /// a command. Snapshots are rebuilt from these.
    pub(crate) applied: ChunkedVec<Option<Command>>,
    /// The indexes of the no-op entries that a snapshot covered before any server had applied them.
    pub(crate) compacted_no_ops: BTreeSet<Index>,
    /// The tapes of the nodes that have crashed, each with its [`NodeIo::held_outputs`] then.
    pub(crate) finished_tapes: ChunkedVec<(Tape, usize)>,
    /// The error that ended the run. Once it is set, no node gets another input.
    pub(crate) error: Option<NodeError>,
    /// The number of messages that the nodes have sent.
    pub(crate) sent: u64,
    /// The highest sequence number that has been delivered, by sender and receiver.
    pub(crate) delivered: BTreeMap<(ServerId, ServerId), u64>,
    /// The servers whose removal has been requested, if removal is final.
    pub(crate) retired: Vec<ServerId>,
    pub(crate) stalls: ChunkedVec<StalledThread>,
}

/// The inputs and outputs of one node that are in progress. A crash discards them.
#[derive(Clone, Debug, Default)]
pub(crate) struct NodeIo {
    /// The node's tape, unless the node is down.
    pub(crate) tape: Option<Tape>,
    /// The time on the host's clock at which the node's next [`Input::Timer`] is due.
    pub(crate) wake_at: Option<Time>,
    /// The step that waits for a sync. While there is one, new inputs stay in `inbox`.
    pub(crate) held: Option<HeldStep>,
    pub(crate) inbox: VecDeque<QueuedInput>,
    /// [`QueuedInput::follows_disorder`] of the latest input. It is set before each step, and the
    /// messages of that step inherit it, including those that wait for a sync.
    pub(crate) follows_disorder: bool,
    /// The inputs that the node has worked on in the event `inputs_event`.
    pub(crate) inputs: Vec<Input<MessageInfo>>,
    pub(crate) inputs_event: u64,
    pub(crate) unsynced: Unsynced,
    /// Present while the observer has yet to see the node's latest report.
    pub(crate) unchecked: Option<UncheckedReport>,
    /// The unanswered proposals, by the number that the node knows them by.
    pub(crate) proposals: BTreeMap<u64, PendingRequest>,
    /// The unanswered reads, which share their numbering with the proposals.
    pub(crate) reads: BTreeMap<u64, PendingRequest>,
    /// The last index that the node itself has applied or restored. The state machine is ahead of
    /// it if the node has skipped entries since.
    pub(crate) applied_by_node: Index,
    /// The applied index at the latest [`Input::Compact`].
    pub(crate) compacted_at: Index,
    /// The indexes of the commands that left the log for a snapshot before they were applied.
    pub(crate) compacted_commands: BTreeSet<Index>,
    pub(crate) is_apply_paused: bool,
    /// Whether the latest [`Input::Stall`] has asked for pauses.
    pub(crate) may_stall: bool,
}

impl NodeIo {
    /// Returns the number of outputs that wait for a sync.
    pub(crate) fn held_outputs(&self) -> usize {
        self.held
            .as_ref()
            .map_or(0, |held| held.result.outputs.len() - held.next_output)
    }
}

impl ExternalCluster {
    pub(crate) fn new(implementation: External) -> ExternalCluster {
        let mut capabilities = implementation.capabilities();
        capabilities.reports_log &= capabilities.reports_status;

        ExternalCluster {
            capabilities,
            recorded_events: implementation.recorded_events(),
            implementation,
            requests: ChunkedVec::default(),
            newest_applied_request: 0,
            applied: ChunkedVec::default(),
            compacted_no_ops: BTreeSet::new(),
            finished_tapes: ChunkedVec::default(),
            events: 0,
            error: None,
            sent: 0,
            delivered: BTreeMap::new(),
            retired: Vec::new(),
            stalls: ChunkedVec::default(),
        }
    }

    /// Returns the command that was proposed with `number`.
    pub(crate) fn command(&self, number: u64) -> Result<&Command, NodeError> {
        let offset = number
            .checked_sub(1)
            .and_then(|offset| usize::try_from(offset).ok());
        let command = offset.and_then(|offset| self.requests.get(offset)?.as_ref());
        command.ok_or_else(|| {
            adapter_error(format!(
                "reported command {number}, which no client proposed"
            ))
        })
    }

    /// Rejects an index that is far beyond all applied entries and the node's `last` entry.
    pub(crate) fn check_index(&self, index: u64, last: Index, what: &str) -> Result<(), NodeError> {
        // Accepting an index raises the known one, so a faulty node could climb by one gap after
        // another. The number of events caps that, because new entries take events.
        let known = last
            .0
            .max(self.applied.len() as u64)
            .min(self.events + MAX_INDEX_GAP);
        if index <= known + MAX_INDEX_GAP {
            return Ok(());
        }
        Err(adapter_error(format!(
            "reported {what} index {index}, but no log is known to reach beyond index {known}"
        )))
    }
}

#[derive(Clone, Debug)]
pub(crate) struct HeldStep {
    pub(crate) result: Arc<StepResult>,
    /// The position of the first output after the sync.
    pub(crate) next_output: usize,
}

/// An input that waits for a node.
#[derive(Clone, Debug)]
pub(crate) struct QueuedInput {
    pub(crate) input: Input<Opaque>,
    pub(crate) info: MessageInfo,
    /// A message's sequence number, or 0 for any other input.
    pub(crate) sequence: u64,
    /// Whether this message was duplicated or overtaken, or was sent in response to one that was,
    /// directly or through further messages.
    pub(crate) follows_disorder: bool,
}

/// A node's report that the observer has not seen.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct UncheckedReport {
    /// The first log index that has changed.
    pub(crate) first: Option<Index>,
}

/// The changes since a node's last sync or flush.
#[derive(Clone, Debug, Default)]
pub(crate) struct Unsynced {
    pub(crate) records: Vec<Opaque>,
    /// The first log index that has changed.
    pub(crate) first: Option<Index>,
    /// The index of the snapshot at the last sync or flush.
    pub(crate) snapshot: Index,
    /// The number of syncs and flushes so far.
    pub(crate) count: u64,
}

/// A client's request that a node has neither answered nor refused.
#[derive(Clone, Debug)]
pub(crate) struct PendingRequest {
    pub(crate) arrived_at: Time,
    /// The number of messages that all nodes had sent when the request arrived.
    pub(crate) sent_before: u64,
    pub(crate) client: ClientId,
    pub(crate) sequence: u64,
    pub(crate) key: Arc<str>,
    /// The index that must be applied before a read is answered, once the node has named it.
    pub(crate) read_index: Option<Index>,
}
