//! The interface through which the benchmark drives each Raft library.

/// A cluster of servers, numbered from 1, built on one Raft library.
///
/// Messages are delivered in FIFO order. Storage is in memory, and writes complete immediately. The
/// cluster makes progress only when one of these methods is called.
pub trait Library {
    /// Name shown in the report.
    const NAME: &'static str;

    /// Creates a cluster with the given number of voters.
    fn new(servers: usize) -> Self;

    /// Makes server `id` start an election.
    fn campaign(&mut self, id: usize);

    /// Proposes `commands` commands of `bytes` bytes each to server `id`, using the library's
    /// recommended way of batching.
    fn propose(&mut self, id: usize, commands: usize, bytes: usize);

    /// Advances time by one heartbeat interval.
    fn tick(&mut self);

    /// Delivers messages until the queue is empty.
    fn deliver_all(&mut self);

    /// Isolates server `id` from the network, or reconnects it.
    fn isolate(&mut self, id: usize, isolated: bool);

    /// Returns the total number of commands that server `id` has applied.
    fn applied(&self, id: usize) -> u64;

    /// Returns whether server `id` is a leader.
    fn is_leader(&self, id: usize) -> bool;

    /// Compacts every log up to the last entry that all servers have applied.
    fn compact(&mut self);

    /// Returns the total number of messages delivered.
    fn messages(&self) -> u64;
}
