//! Settings of a client: request rate, mix of operations, key distribution and retry behavior.

use raftworks_core::ServerId;

use crate::kv::ReadMode;
use crate::rng::DelayDistribution;

/// Maximum number of keys in a client's workload.
pub const MAX_KEYS: u64 = 100;

/// Workload of a client that generates its own requests.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClientSettings {
    /// Think time between a response and the next request or, in an open loop, the time between two
    /// requests.
    pub think_time: DelayDistribution,
    /// Simulated time at which the first think time begins, in microseconds.
    pub start_us: u64,
    /// Time to wait for a response before trying another server, in microseconds.
    pub timeout_us: u64,
    /// Server that the client is colocated with. The client contacts it first and shares its side
    /// of any partition. With `None`, partitions do not affect the client.
    pub colocated_with: Option<ServerId>,
    /// Maximum number of operations in flight for an open-loop client. `None` selects a closed loop
    /// with one operation at a time.
    pub open_loop_limit: Option<u32>,
    /// Number of distinct keys that the client accesses.
    pub keys: u64,
    /// Distribution of operations over the keys.
    pub key_distribution: KeyDistribution,
    /// Share of operations that are reads, in parts per million.
    pub reads_ppm: u32,
    /// Protocol used for reads.
    pub read_mode: ReadMode,
    /// Share of operations that are compare-and-sets, in parts per million. All remaining
    /// operations are writes.
    pub cas_ppm: u32,
    /// Whether the client retries after a timeout. If not, it abandons the operation without
    /// learning the result.
    pub retry: bool,
    /// Share of requests that are sent twice, in parts per million.
    pub duplicate_ppm: u32,
    /// Share of operations that are abandoned before the request timeout, in parts per million.
    pub abandon_ppm: u32,
}

/// Distribution of a client's operations over its keys.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum KeyDistribution {
    /// All keys are equally likely.
    Uniform,
    /// The probability of the n-th key is proportional to 1/n.
    Zipf,
    /// The first key gets 90% of the operations.
    Hot,
}

impl Default for ClientSettings {
    /// Returns a closed loop of writes to three keys, with a think time of 100 to 200 ms.
    fn default() -> Self {
        ClientSettings {
            think_time: DelayDistribution::between(100_000, 200_000),
            start_us: 0,
            timeout_us: 400_000,
            colocated_with: None,
            open_loop_limit: None,
            keys: 3,
            key_distribution: KeyDistribution::Uniform,
            reads_ppm: 0,
            read_mode: ReadMode::Index,
            cas_ppm: 0,
            retry: true,
            duplicate_ppm: 0,
            abandon_ppm: 0,
        }
    }
}
