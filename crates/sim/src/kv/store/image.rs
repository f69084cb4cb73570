//! Binary serialization of the store, used as snapshot data.
//!
//! An image consists of the session count, the sessions, and then key-value pairs up to the end.
//! Integers are little-endian, and strings have a one-byte length prefix.

use std::sync::Arc;

use super::{Session, Store, StoreDigest, StoredValue, hash_of_first_unacked, hash_of_value};
use crate::kv::{ClientId, CommandResult};

// The variants of `CommandResult` in a serialized store.
const TAG_DONE: u8 = 0;
const TAG_MISMATCH: u8 = 1;
const TAG_VALUE: u8 = 2;
const TAG_EXPIRED: u8 = 3;

impl Store {
    /// Serializes the store, including its sessions if `with_sessions` is set.
    pub fn image(&self, with_sessions: bool) -> Vec<u8> {
        let mut image = Vec::new();

        let session_count = if with_sessions {
            self.sessions.len()
        } else {
            0
        };
        image.extend_from_slice(&(session_count as u32).to_le_bytes());
        for (client, session) in self.sessions.iter().take(session_count) {
            push_session(&mut image, *client, session);
        }

        for (key, value) in self.values() {
            push_text(&mut image, key);
            push_text(&mut image, value);
        }
        image
    }

    /// Deserializes a store. Returns `None` if `image` is malformed.
    pub(crate) fn from_image(image: &[u8]) -> Option<Store> {
        let mut store = Store::default();
        let mut rest = image;

        for _ in 0..take_u32(&mut rest)? {
            let client = ClientId(take_u32(&mut rest)?);
            let session = take_session(&mut rest, client, &mut store.digest)?;
            store.sessions.insert(client, session);
        }

        while !rest.is_empty() {
            let key = take_text(&mut rest)?;
            let value = take_text(&mut rest)?;
            let hash = hash_of_value(&key, &value);
            store.digest.add(hash);
            store.values.insert(key, StoredValue { value, hash });
        }
        Some(store)
    }
}

fn push_session(image: &mut Vec<u8>, client: ClientId, session: &Session) {
    image.extend_from_slice(&client.0.to_le_bytes());
    image.extend_from_slice(&session.first_unacked.to_le_bytes());
    image.extend_from_slice(&(session.results.len() as u32).to_le_bytes());
    for cached in &session.results {
        image.extend_from_slice(&cached.sequence.to_le_bytes());
        push_outcome(image, &cached.outcome);
    }
}

fn push_text(image: &mut Vec<u8>, text: &str) {
    image.push(text.len() as u8);
    image.extend_from_slice(text.as_bytes());
}

/// Appends a header byte, then the value if there is one. The header's lowest bit marks the
/// presence of a value, and the other bits hold the variant's tag.
fn push_outcome(image: &mut Vec<u8>, outcome: &CommandResult) {
    let (tag, value) = match outcome {
        CommandResult::Done => (TAG_DONE, &None),
        CommandResult::Mismatch { current } => (TAG_MISMATCH, current),
        CommandResult::Value { value } => (TAG_VALUE, value),
        CommandResult::Expired => (TAG_EXPIRED, &None),
    };

    image.push(tag << 1 | u8::from(value.is_some()));
    if let Some(value) = value {
        push_text(image, value);
    }
}

fn take_session(rest: &mut &[u8], client: ClientId, digest: &mut StoreDigest) -> Option<Session> {
    let mut session = Session {
        first_unacked: take_u64(rest)?,
        results: Vec::new(),
    };
    digest.add(hash_of_first_unacked(client, session.first_unacked));

    for _ in 0..take_u32(rest)? {
        let sequence = take_u64(rest)?;
        let outcome = take_outcome(rest)?;
        session.cache_result(client, sequence, outcome, digest);
    }
    Some(session)
}

fn take_outcome(rest: &mut &[u8]) -> Option<CommandResult> {
    let (&header, after) = rest.split_first()?;
    *rest = after;
    let has_value = header & 1 == 1;
    let value = if has_value {
        Some(take_text(rest)?)
    } else {
        None
    };

    match header >> 1 {
        TAG_DONE => Some(CommandResult::Done),
        TAG_MISMATCH => Some(CommandResult::Mismatch { current: value }),
        TAG_VALUE => Some(CommandResult::Value { value }),
        TAG_EXPIRED => Some(CommandResult::Expired),
        _ => None,
    }
}

fn take_text(rest: &mut &[u8]) -> Option<Arc<str>> {
    let (&length, after) = rest.split_first()?;
    let (text, after) = after.split_at_checked(usize::from(length))?;
    *rest = after;
    Some(std::str::from_utf8(text).ok()?.into())
}

fn take_u32(rest: &mut &[u8]) -> Option<u32> {
    let (bytes, after) = rest.split_first_chunk()?;
    *rest = after;
    Some(u32::from_le_bytes(*bytes))
}

fn take_u64(rest: &mut &[u8]) -> Option<u64> {
    let (bytes, after) = rest.split_first_chunk()?;
    *rest = after;
    Some(u64::from_le_bytes(*bytes))
}
