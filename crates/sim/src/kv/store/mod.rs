//! The replicated state machine: a key-value store with client sessions (dissertation §6.3).
//!
//! A session caches the result of each command until the client acknowledges it. A duplicate
//! command changes nothing and returns the cached result. Snapshots include the sessions, so every
//! server detects the same duplicates.

mod image;

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::digest::{Digest, avalanche, mix};
use crate::kv::{ClientId, Command, CommandKind, CommandResult};

/// The sequence number of a command that belongs to no session.
const NO_SESSION: u64 = 0;

/// One server's key-value store. It lives in memory and is rebuilt from the snapshot and log after
/// a restart.
#[derive(Clone, Debug, Default)]
pub struct Store {
    values: BTreeMap<Arc<str>, StoredValue>,
    sessions: BTreeMap<ClientId, Session>,
    digest: StoreDigest,
}

/// The result of applying a command to the store.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ApplyResult {
    /// The result to return to the client.
    pub outcome: CommandResult,
    /// Whether the command was a duplicate and was therefore not executed.
    pub duplicate: bool,
}

impl Store {
    /// Applies a command. If `deduplicate` is set, duplicates are not executed again. Sequence
    /// number 0 bypasses the session.
    pub(crate) fn apply(&mut self, command: &Command, deduplicate: bool) -> ApplyResult {
        let Store {
            values,
            sessions,
            digest,
        } = self;

        let sequence = command.sequence();
        if sequence == NO_SESSION || !deduplicate {
            let outcome = execute(values, command, digest);
            return ApplyResult {
                outcome,
                duplicate: false,
            };
        }

        let session = sessions.entry(command.client()).or_default();
        if command.first_pending() > session.first_unacked {
            session.evict_before(command.client(), command.first_pending(), digest);
        }
        if let Some(outcome) = session.duplicate_result(sequence) {
            return ApplyResult {
                outcome,
                duplicate: true,
            };
        }

        let outcome = execute(values, command, digest);
        session.cache_result(command.client(), sequence, outcome.clone(), digest);
        ApplyResult {
            outcome,
            duplicate: false,
        }
    }

    /// Returns a hash of the contents, including sessions. Equal stores have equal digests
    /// regardless of their history.
    pub fn digest(&self) -> u64 {
        self.digest.0
    }

    /// Returns the value of `key`, if it is set.
    pub fn get(&self, key: &str) -> Option<&str> {
        self.values.get(key).map(|stored| stored.value.as_ref())
    }

    pub(crate) fn get_shared(&self, key: &str) -> Option<Arc<str>> {
        self.values.get(key).map(|stored| Arc::clone(&stored.value))
    }

    /// Returns all key-value pairs, sorted by key.
    pub fn values(&self) -> impl Iterator<Item = (&str, &str)> {
        self.values
            .iter()
            .map(|(key, stored)| (key.as_ref(), stored.value.as_ref()))
    }

    /// Returns the highest applied sequence number of each client.
    pub fn sessions(&self) -> impl Iterator<Item = (ClientId, u64)> + '_ {
        self.sessions.iter().map(|(&client, session)| {
            let highest = match session.results.last() {
                Some(cached) => cached.sequence,
                None => session.first_unacked.saturating_sub(1),
            };
            (client, highest)
        })
    }

    /// Returns a client's cached results with their sequence numbers.
    pub fn cached_results(&self, client: ClientId) -> impl Iterator<Item = (u64, &CommandResult)> {
        let session = self.sessions.get(&client);
        let results = session.map_or(&[][..], |session| &session.results);
        results
            .iter()
            .map(|cached| (cached.sequence, &cached.outcome))
    }
}

/// A value, with the hash that it and its key contribute to the store's digest.
#[derive(Clone, Debug)]
struct StoredValue {
    value: Arc<str>,
    hash: u64,
}

fn execute(
    values: &mut BTreeMap<Arc<str>, StoredValue>,
    command: &Command,
    digest: &mut StoreDigest,
) -> CommandResult {
    let key = command.shared_key();
    let stored = values.get_mut(key);
    let current = stored.as_ref().map(|stored| &stored.value);
    let value = match command.kind() {
        CommandKind::Get => {
            let value = current.cloned();
            return CommandResult::Value { value };
        }
        CommandKind::CompareAndSet { expected, .. } if current != expected.as_ref() => {
            let current = current.cloned();
            return CommandResult::Mismatch { current };
        }
        CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. } => value,
    };

    let hash = command.hash_of_value();
    let value = Arc::clone(value);
    digest.add(hash);
    match stored {
        Some(stored) => {
            digest.remove(stored.hash);
            *stored = StoredValue { value, hash };
        }
        None => {
            values.insert(Arc::clone(key), StoredValue { value, hash });
        }
    }
    CommandResult::Done
}

/// The deduplication state for one client.
#[derive(Clone, Debug, Default)]
struct Session {
    /// The lowest sequence number whose result the client has not acknowledged.
    first_unacked: u64,
    /// The cached results of applied commands from `first_unacked` onward, sorted by sequence
    /// number.
    results: Vec<CachedResult>,
}

/// A cached command result, with its contribution to the store's digest.
#[derive(Clone, Debug)]
struct CachedResult {
    sequence: u64,
    outcome: CommandResult,
    hash: u64,
}

impl Session {
    fn duplicate_result(&self, sequence: u64) -> Option<CommandResult> {
        if sequence < self.first_unacked {
            return Some(CommandResult::Expired);
        }

        let index = self.index_of(sequence);
        let cached = self.results.get(index)?;
        (cached.sequence == sequence).then(|| cached.outcome.clone())
    }

    #[inline]
    fn evict_before(&mut self, client: ClientId, first: u64, digest: &mut StoreDigest) {
        digest.remove(hash_of_first_unacked(client, self.first_unacked));
        digest.add(hash_of_first_unacked(client, first));
        self.first_unacked = first;

        self.results.retain(|cached| {
            if cached.sequence < first {
                digest.remove(cached.hash);
            }
            cached.sequence >= first
        });
    }

    /// Returns the position in `results` at which `sequence` is or would be inserted.
    fn index_of(&self, sequence: u64) -> usize {
        self.results
            .partition_point(|cached| cached.sequence < sequence)
    }

    fn cache_result(
        &mut self,
        client: ClientId,
        sequence: u64,
        outcome: CommandResult,
        digest: &mut StoreDigest,
    ) {
        let hash = hash_of_result(client, sequence, &outcome);
        digest.add(hash);
        let cached = CachedResult {
            sequence,
            outcome,
            hash,
        };
        self.results.insert(self.index_of(sequence), cached);
    }
}

/// An order-independent hash of a store. It is the wrapping sum of the hashes of all items, so each
/// update takes constant time.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct StoreDigest(u64);

impl StoreDigest {
    fn add(&mut self, hash: u64) {
        self.0 = self.0.wrapping_add(hash);
    }

    fn remove(&mut self, hash: u64) {
        self.0 = self.0.wrapping_sub(hash);
    }
}

/// Returns the contribution of a key-value pair to the store's digest.
pub fn hash_of_value(key: &str, value: &str) -> u64 {
    let mut digest = Digest::new();
    digest.add_text(key);
    digest.add_text(value);
    avalanche(digest.value())
}

fn hash_of_result(client: ClientId, sequence: u64, outcome: &CommandResult) -> u64 {
    let mut digest = Digest::new();
    digest.add_all(&[u64::from(client.0), sequence, hash_of_outcome(outcome)]);
    avalanche(digest.value())
}

fn hash_of_first_unacked(client: ClientId, first_unacked: u64) -> u64 {
    // A new session is created without updating the digest, so it must contribute nothing.
    if first_unacked == 0 {
        return 0;
    }
    avalanche(mix(u64::from(client.0), first_unacked))
}

/// Returns a hash of a command's result, which tells an unset key from an empty value.
pub fn hash_of_outcome(outcome: &CommandResult) -> u64 {
    // The numbers only need to differ between the variants.
    let (kind, value) = match outcome {
        CommandResult::Done => return 1,
        CommandResult::Expired => return 2,
        CommandResult::Mismatch { current } => (3, current),
        CommandResult::Value { value } => (4, value),
    };

    let mut digest = Digest::new();
    digest.add_all(&[kind, u64::from(value.is_some())]);
    digest.add_text(value.as_deref().unwrap_or_default());
    digest.value()
}

#[cfg(test)]
mod tests {
    use super::*;

    const C1: ClientId = ClientId(1);

    fn cas(sequence: u64, first_unacked: u64, expected: Option<&str>, value: &str) -> Command {
        let expected = expected.map(Arc::from);
        let value = value.into();
        let kind = CommandKind::CompareAndSet { expected, value };
        Command::with_kind(C1, sequence, first_unacked, "x".into(), kind)
    }

    fn get(sequence: u64, first_unacked: u64) -> Command {
        Command::with_kind(C1, sequence, first_unacked, "x".into(), CommandKind::Get)
    }

    fn text(value: &str) -> Arc<str> {
        value.into()
    }

    #[test]
    fn compare_and_set_writes_only_if_the_value_matches() {
        let mut store = Store::default();
        let outcomes = [
            (
                cas(1, 1, Some("1"), "2"),
                CommandResult::Mismatch { current: None },
            ),
            (cas(2, 2, None, "1"), CommandResult::Done),
            (
                cas(3, 3, None, "3"),
                CommandResult::Mismatch {
                    current: Some(text("1")),
                },
            ),
            (cas(4, 4, Some("1"), "2"), CommandResult::Done),
            (
                get(5, 5),
                CommandResult::Value {
                    value: Some(text("2")),
                },
            ),
        ];

        for (command, outcome) in outcomes {
            let applied = store.apply(&command, true);
            assert_eq!((applied.outcome, applied.duplicate), (outcome, false));
        }
        assert_eq!(store.get("x"), Some("2"));
    }

    #[test]
    fn duplicate_returns_the_cached_result_without_executing() {
        let mut store = Store::default();

        // Two commands are in flight at once, and the later one is applied first.
        store.apply(&Command::new(C1, 1, "x", "1"), true);
        assert_eq!(
            store.apply(&cas(3, 2, Some("1"), "3"), true).outcome,
            CommandResult::Done
        );
        assert_eq!(
            store.apply(&get(2, 2), true).outcome,
            CommandResult::Value {
                value: Some(text("3"))
            }
        );

        let retry = store.apply(&cas(3, 2, Some("1"), "3"), true);
        assert_eq!(
            (retry.outcome, retry.duplicate),
            (CommandResult::Done, true)
        );
        assert_eq!(store.cached_results(C1).count(), 2);

        // Command 4 acknowledges the results of commands 2 and 3.
        assert!(!store.apply(&Command::new(C1, 4, "x", "4"), true).duplicate);
        assert_eq!(store.cached_results(C1).count(), 1);
        for sequence in [1, 2, 3] {
            let late = store.apply(&Command::new(C1, sequence, "x", "late"), true);
            assert_eq!(
                (late.outcome, late.duplicate),
                (CommandResult::Expired, true)
            );
        }
        assert_eq!(store.get("x"), Some("4"));
        assert_eq!(store.sessions().next(), Some((C1, 4)));
    }

    #[test]
    fn sequence_zero_is_never_deduplicated() {
        let mut store = Store::default();
        let command = Command::new(ClientId::USER, 0, "x", "1");
        assert!(!store.apply(&command, true).duplicate);
        assert!(!store.apply(&command, true).duplicate);
        assert_eq!(store.sessions().count(), 0);
    }

    #[test]
    fn serialization_round_trips() {
        let mut store = Store::default();
        let empty_image = store.image(true);
        store.apply(&Command::new(C1, 1, "x", "5"), true);
        store.apply(&cas(2, 1, Some("4"), "6"), true);
        store.apply(&get(3, 1), true);
        store.apply(&Command::new(ClientId(2), 9, "a \u{e9}", ""), true);
        let image = store.image(true);

        for image in [&empty_image, &image] {
            let restored = Store::from_image(image).expect("an image");
            assert_eq!(&restored.image(true), image);
        }

        let mut restored = Store::from_image(&image).expect("an image");
        assert_eq!(restored.get("x"), Some("5"));
        let retry = restored.apply(&cas(2, 1, Some("4"), "6"), true);
        let current = Some(text("5"));
        assert_eq!(
            (retry.outcome, retry.duplicate),
            (CommandResult::Mismatch { current }, true)
        );

        for length in 0..image.len() {
            // Truncated input must not panic: it is either rejected or decodes as a smaller store.
            let _ = Store::from_image(&image[..length]);
        }
        // Six bytes end within the first client's ID, which follows the four-byte session count.
        assert!(Store::from_image(&image[..6]).is_none());
    }

    #[test]
    fn digest_depends_only_on_contents() {
        let mut store = Store::default();
        let mut digests = vec![store.digest()];
        let commands = [
            Command::new(C1, 1, "x", "1"),
            cas(3, 2, Some("1"), "3"),
            get(2, 2),
            cas(3, 2, Some("1"), "3"),
            Command::new(C1, 4, "y", "4"),
            Command::new(C1, 1, "x", "late"),
        ];

        for command in commands {
            store.apply(&command, true);
            let restored = Store::from_image(&store.image(true)).expect("an image");
            assert_eq!(restored.digest(), store.digest());
            digests.push(store.digest());
        }

        // The empty store and the four distinct commands each have a digest of their own.
        digests.dedup();
        assert_eq!(digests.len(), 5, "repetitions change nothing");
    }
}
