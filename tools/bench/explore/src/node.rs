//! The model checker's representation of one Raft server and its disk. Each server provides a hash
//! of its state (a fingerprint), which lets the model checker recognize states that it has already
//! visited.

use std::collections::VecDeque;
use std::fmt::{self, Write as _};
use std::sync::Arc;

use raftworks_core::{
    Config, Configuration, Entry, HardState, Index, Message, Output, Saved, Server, Time, WriteId,
};

/// A state machine command. The model uses one byte.
pub type Command = Vec<u8>;
pub type RaftMessage = Message<Command>;
pub type Log = Vec<Entry<Command>>;

/// A write that the server has issued.
#[derive(Clone, Debug)]
struct PendingWrite {
    id: WriteId,
    hard_state: Option<HardState>,
    /// The index from which the stored log is replaced, and the new entries.
    log: Option<(Index, Log)>,
}

/// Timing of disk writes and their acknowledgments.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DiskMode {
    /// A write becomes durable, and is acknowledged, in a later transition.
    Slow,
    /// A write becomes durable and is acknowledged immediately.
    Instant,
    /// A write is acknowledged immediately but becomes durable only in a later transition.
    Lying,
}

/// A server with its durable state and its pending writes.
#[derive(Clone, Debug)]
pub struct Node {
    pub server: Server<Command>,
    disk: Saved<Command>,
    pending_writes: VecDeque<PendingWrite>,
    disk_mode: DiskMode,
    /// Initial configuration, for a server that starts with an empty disk.
    members: Arc<Configuration>,
    /// Hash of `server`, `disk` and `pending_writes`. [`Node::drain`] computes it, so each method
    /// that returns a new node ends with that call.
    fingerprint: u64,
}

/// Messages sent and entries applied during a transition.
#[derive(Default)]
pub struct Effects {
    pub sent: Vec<RaftMessage>,
    pub applied: Log,
}

impl Effects {
    /// Returns whether nothing was sent or applied.
    pub fn is_empty(&self) -> bool {
        self.sent.is_empty() && self.applied.is_empty()
    }
}

impl Node {
    pub fn new(config: Config, members: Arc<Configuration>, disk_mode: DiskMode) -> Node {
        let disk = Saved::default();
        let server = start(config, &members, &disk);
        let mut node = Node {
            server,
            disk,
            pending_writes: VecDeque::new(),
            disk_mode,
            members,
            fingerprint: 0,
        };
        node.drain();
        node
    }

    /// Returns a hash of all state that affects the node's future behavior.
    pub fn fingerprint(&self) -> u64 {
        self.fingerprint
    }

    /// Returns the entries that would survive a crash.
    pub fn durable_log(&self) -> &[Entry<Command>] {
        &self.disk.entries
    }

    pub fn pending_write_count(&self) -> usize {
        self.pending_writes.len()
    }

    /// Runs `action` on a copy of the server, and returns the resulting node and its effects.
    pub fn step(&self, action: impl FnOnce(&mut Server<Command>)) -> (Node, Effects) {
        let mut node = self.clone();
        action(&mut node.server);
        let effects = node.drain();
        (node, effects)
    }

    /// Persists the oldest pending write and notifies the server, unless the disk already has.
    pub fn complete_write(&self) -> (Node, Effects) {
        let mut node = self.clone();
        if let Some(write) = node.pending_writes.pop_front() {
            node.persist(&write);
            if node.disk_mode != DiskMode::Lying {
                node.server
                    .written(Time(0), write.id)
                    .expect("the write was issued");
            }
        }
        let effects = node.drain();
        (node, effects)
    }

    /// Crashes the server, losing its volatile state and all but the first `kept` pending writes.
    ///
    /// The server restarts immediately, because downtime is indistinguishable from message loss.
    pub fn crash(&self, kept: usize) -> (Node, Effects) {
        let mut node = self.clone();
        for _ in 0..kept {
            if let Some(write) = node.pending_writes.pop_front() {
                node.persist(&write);
            }
        }
        node.pending_writes.clear();

        node.server = start(node.server.config().clone(), &node.members, &node.disk);
        let effects = node.drain();
        (node, effects)
    }

    fn persist(&mut self, write: &PendingWrite) {
        self.disk.hard_state = write.hard_state.unwrap_or(self.disk.hard_state);
        if let Some((first, entries)) = &write.log {
            self.disk.entries.retain(|entry| entry.index < *first);
            self.disk.entries.extend_from_slice(entries);
        }
    }

    fn start_write(&mut self, write: PendingWrite) {
        let id = write.id;
        if self.disk_mode == DiskMode::Instant {
            self.persist(&write);
        } else {
            self.pending_writes.push_back(write);
        }

        if self.disk_mode != DiskMode::Slow {
            self.server
                .written(Time(0), id)
                .expect("the write was issued");
        }
    }

    /// Handles all outputs of the server, and updates the fingerprint.
    fn drain(&mut self) -> Effects {
        let mut effects = Effects::default();
        while let Some(output) = self.server.poll() {
            match output {
                Output::Write(write) => {
                    let log = write.log.map(|log| {
                        let entries = self.server.log().range(log.first, log.last);
                        (log.first, entries.cloned().collect())
                    });
                    self.start_write(PendingWrite {
                        id: write.id,
                        hard_state: write.hard_state,
                        log,
                    });
                }
                Output::Send(message) => effects.sent.push(message),
                Output::Apply { first, last } => {
                    let entries = self.server.log().range(first, last);
                    effects.applied.extend(entries.cloned());
                }
                other => unreachable!("unexpected output: {other:?}"),
            }
        }

        let state = (&self.server, &self.disk, &self.pending_writes);
        self.fingerprint = match self.disk_mode {
            // No write is ever pending, so write IDs cannot affect future behavior.
            DiskMode::Instant => fingerprint_ignoring(&state, IgnoredFields::TimesAndWriteIds),
            DiskMode::Slow | DiskMode::Lying => fingerprint_of(&state),
        };
        effects
    }
}

fn start(config: Config, members: &Configuration, disk: &Saved<Command>) -> Server<Command> {
    let seed = 1;
    Server::new(config, members.clone(), disk.clone(), seed, Time(0))
        .expect("the persisted state is valid")
}

/// Hashes a value's `Debug` output, except for settings and times.
///
/// Settings never change. Times are irrelevant because the model can fire any timer in any state.
pub fn fingerprint_of(value: &impl fmt::Debug) -> u64 {
    fingerprint_ignoring(value, IgnoredFields::Times)
}

fn fingerprint_ignoring(value: &impl fmt::Debug, ignored: IgnoredFields) -> u64 {
    let mut hasher = DebugHasher {
        hash: FNV_OFFSET_BASIS,
        ignored,
        skip: SkipState::Nothing,
        recent_bytes: 0,
    };
    write!(hasher, "{value:?}").expect("hashing does not fail");
    hasher.hash
}

/// Numeric fields to exclude from a fingerprint.
#[derive(Clone, Copy, PartialEq, Eq)]
enum IgnoredFields {
    Times,
    TimesAndWriteIds,
}

const FNV_OFFSET_BASIS: u64 = 0xcbf2_9ce4_8422_2325;
/// 2^64 divided by the golden ratio, the multiplier of Fibonacci hashing.
const GOLDEN_RATIO: u64 = 0x9e37_79b9_7f4a_7c15;

/// Hasher for `Debug` output that skips `Config { … }` and the numbers in `Time(…)`,
/// `timeout_us: …`, `draws: …` and optionally `WriteId(…)`.
///
/// It recognizes these markers only at the end of a `write_str` call, which is where derived
/// `Debug` implementations put them. If that changes, nothing is skipped and the checker visits
/// more states than necessary, but stays sound.
struct DebugHasher {
    hash: u64,
    ignored: IgnoredFields,
    skip: SkipState,
    /// Last eight bytes hashed, in big-endian order.
    recent_bytes: u64,
}

enum SkipState {
    Nothing,
    Digits,
    /// Everything until this many open braces have been closed.
    Braces(usize),
}

/// Packs the last eight bytes of `text`, or fewer, into a big-endian integer.
const fn pack(text: &[u8]) -> u64 {
    let mut number = 0;
    let mut index = 0;
    while index < text.len() {
        number = number << 8 | text[index] as u64;
        index += 1;
    }
    number
}

impl DebugHasher {
    fn add(&mut self, text: &[u8]) {
        let (words, rest) = text.as_chunks::<8>();
        for &word in words {
            self.mix(u64::from_be_bytes(word));
        }
        // The remainder has at most seven bytes, which leaves the top byte for its length.
        let end = pack(rest);
        self.mix(end | (rest.len() as u64) << 56);

        self.recent_bytes = match text.last_chunk::<8>() {
            Some(&last) => u64::from_be_bytes(last),
            None => self.recent_bytes << (8 * rest.len()) | end,
        };
    }

    fn mix(&mut self, word: u64) {
        self.hash = (self.hash ^ word).wrapping_mul(GOLDEN_RATIO);
        self.hash ^= self.hash >> 32;
    }

    /// Returns what to skip next, based on the most recent bytes.
    fn next_skip_state(&self) -> SkipState {
        // Only eight bytes are remembered, so a longer marker is recognized by its end.
        const TIME: u64 = pack(b"Time(");
        const TIMEOUT_US: u64 = pack(b"ut_us: ");
        const RNG_DRAWS: u64 = pack(b"draws: ");
        const WRITE: u64 = pack(b"WriteId(");
        const CONFIG: u64 = pack(b"onfig { ");

        let last = |bytes: u32| self.recent_bytes & (u64::MAX >> (64 - 8 * bytes));
        match self.recent_bytes as u8 {
            b'(' if last(5) == TIME => SkipState::Digits,
            b'(' if self.recent_bytes == WRITE
                && self.ignored == IgnoredFields::TimesAndWriteIds =>
            {
                SkipState::Digits
            }
            b' ' if [TIMEOUT_US, RNG_DRAWS].contains(&last(7)) => SkipState::Digits,
            b' ' if self.recent_bytes == CONFIG => SkipState::Braces(1),
            _ => SkipState::Nothing,
        }
    }
}

impl fmt::Write for DebugHasher {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        let rest = match self.skip {
            SkipState::Nothing => text,
            SkipState::Digits => text.trim_start_matches(|c: char| c.is_ascii_digit()),
            // Derived `Debug` writes each brace at the end of a call, apart from a trailing space.
            SkipState::Braces(depth) => match text.as_bytes() {
                [.., b'{', b' '] => {
                    self.skip = SkipState::Braces(depth + 1);
                    return Ok(());
                }
                [.., b'}'] if depth == 1 => "}",
                [.., b'}'] => {
                    self.skip = SkipState::Braces(depth - 1);
                    return Ok(());
                }
                _ => return Ok(()),
            },
        };
        if rest.is_empty() {
            return Ok(());
        }

        self.add(rest.as_bytes());
        self.skip = self.next_skip_state();
        Ok(())
    }
}
