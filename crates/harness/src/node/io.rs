//! A node's access to the simulated network, disk, clock and state machine.

use std::marker::PhantomData;
use std::ops::RangeInclusive;

use raftworks_sim::external::{MessageInfo, Opaque, Output, Setup};

use super::RaftNode;

/// The number of outputs in one step that is taken as an endless loop. Such a loop would exhaust
/// the memory before it is noticed as a hang.
const MAX_OUTPUTS: usize = 100_000;

/// Collects the I/O that a node requests. The simulator performs it in order, after the step.
///
/// # Panics
///
/// A method that requests I/O panics if the current step has already made 100,000 requests, which
/// indicates an endless loop. The harness reports this like any other panic of the node.
#[derive(Debug)]
pub struct Io<N> {
    pub(crate) outputs: Vec<Output>,
    pub(crate) now_us: u64,
    applied: u64,
    rng: fastrand::Rng,
    election_timeout_us: RangeInclusive<u64>,
    node: PhantomData<fn(N)>,
}

/// Network and disk.
impl<N: RaftNode> Io<N> {
    pub(crate) fn new(setup: &Setup) -> Io<N> {
        Io {
            outputs: Vec::new(),
            now_us: setup.now_us,
            applied: 0,
            rng: fastrand::Rng::with_seed(setup.seed),
            election_timeout_us: setup.election_timeout_min_us..=setup.election_timeout_max_us,
            node: PhantomData,
        }
    }

    fn push(&mut self, output: Output) {
        assert!(
            self.outputs.len() < MAX_OUTPUTS,
            "one step requested more than {MAX_OUTPUTS} outputs, so it probably loops forever"
        );
        self.outputs.push(output);
    }

    /// Sends a message to server `to`. The network may delay, reorder, duplicate or lose it.
    pub fn send(&mut self, to: u64, message: N::Message) {
        let info = if N::CAPABILITIES.reports_messages {
            N::describe(&message)
        } else {
            MessageInfo::Other
        };
        let message = Opaque::new(message);
        self.push(Output::Send { to, message, info });
    }

    /// Appends a record to the disk. Until a later [`sync`](Io::sync) or [`flush`](Io::flush)
    /// completes, a crash may lose it, along with all later records.
    pub fn write(&mut self, record: N::Record) {
        self.push(Output::Write(Opaque::new(record)));
    }

    /// Makes all records durable, like a blocking `fsync`.
    ///
    /// The call returns at once, but the simulator holds back all later I/O and inputs until the
    /// disk is done. A crash discards what was held back.
    pub fn sync(&mut self) {
        self.push(Output::Sync);
    }

    /// Makes all records durable in the background. The node then receives `token` in
    /// [`Input::Flushed`](crate::Input::Flushed). Flushes complete in order.
    pub fn flush(&mut self, token: u64) {
        self.push(Output::Flush(token));
    }
}

/// Time and randomness.
impl<N: RaftNode> Io<N> {
    /// Returns the time on this server's clock, in microseconds.
    pub fn now_us(&self) -> u64 {
        self.now_us
    }

    /// Requests one [`Input::Timer`](crate::Input::Timer) at `time_us` on this server's clock.
    /// The time is in microseconds, like [`now_us`](Io::now_us). Replaces the previous request.
    pub fn wake_at(&mut self, time_us: u64) {
        self.push(Output::WakeAt(time_us));
    }

    /// Like [`wake_at`](Io::wake_at), but `delay_us` microseconds after the current time.
    pub fn wake_after(&mut self, delay_us: u64) {
        self.wake_at(self.now_us.saturating_add(delay_us));
    }

    /// Returns a random number in `range`, derived from the run's seed.
    ///
    /// # Panics
    ///
    /// Panics if the range is empty.
    pub fn random(&mut self, range: RangeInclusive<u64>) -> u64 {
        self.rng.u64(range)
    }

    /// Returns a random election timeout from the configured range, in microseconds.
    pub fn random_election_timeout_us(&mut self) -> u64 {
        self.random(self.election_timeout_us.clone())
    }
}

/// State machine and clients.
impl<N: RaftNode> Io<N> {
    /// Applies the committed entry at `index`, and responds to its client.
    ///
    /// `command` is the number from [`Input::Propose`](crate::Input::Propose). For other entries,
    /// pass `None` or skip the call.
    pub fn apply(&mut self, index: u64, command: Option<u64>) {
        self.applied = index;
        self.push(Output::Apply { index, command });
    }

    /// Returns the index of the last entry that was applied or restored.
    ///
    /// This number identifies the state of the state machine, so use it as the data of a snapshot.
    pub fn applied(&self) -> u64 {
        self.applied
    }

    /// Replaces the state machine with a snapshot. `applied` is the snapshot's data: the value of
    /// [`applied`](Io::applied) when it was taken, on any server.
    pub fn restore(&mut self, applied: u64) {
        self.applied = applied;
        self.push(Output::Restore(applied));
    }

    /// Answers the read with the number `read` as soon as the entry at `index` is applied. Pass 0
    /// to answer at once.
    pub fn read_at(&mut self, read: u64, index: u64) {
        self.push(Output::ReadAt { read, index });
    }

    /// Reports that the library has told its caller that `command` succeeded, for example through
    /// a callback or a future. If that command is lost, the run violates Linearizability.
    ///
    /// Call this before or after [`apply`](Io::apply), which is still needed.
    pub fn acknowledge(&mut self, command: u64) {
        self.push(Output::Acknowledge(command));
    }

    /// Refuses the proposal or read with the number `request`. Its client retries, at the leader if
    /// this server knows one. A request that is ignored instead times out.
    pub fn reject(&mut self, request: u64) {
        self.push(Output::Reject(request));
    }
}
