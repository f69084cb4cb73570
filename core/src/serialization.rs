//! Serde support. Configurations are deserialized through their constructors, so untrusted input
//! cannot produce an invalid one, such as a quorum of size zero.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use serde::Deserialize;
use serde::de::{Deserializer, SeqAccess, Visitor};

use crate::configuration::{Configuration, Leave, Members, Quorums};
use crate::error::ConfigurationError;
use crate::types::ServerId;

/// The serialized form of [`Members`], before validation.
#[derive(Deserialize)]
#[serde(rename = "Members")]
pub(crate) struct UncheckedMembers {
    voters: Vec<ServerId>,
    learners: Vec<ServerId>,
    quorums: Quorums,
    addresses: Vec<(ServerId, Arc<str>)>,
    locked_out: Vec<ServerId>,
}

impl TryFrom<UncheckedMembers> for Members {
    type Error = ConfigurationError;

    fn try_from(unchecked: UncheckedMembers) -> Result<Members, ConfigurationError> {
        let mut members = Members::new(unchecked.voters)?
            .with_learners(unchecked.learners)?
            .with_quorums(unchecked.quorums)?
            .with_locked_out(unchecked.locked_out)?;
        for (id, address) in unchecked.addresses {
            members = members.with_address(id, address);
        }
        Ok(members)
    }
}

/// The serialized form of a [`Configuration`], before validation.
#[derive(Deserialize)]
#[serde(rename = "Configuration")]
pub(crate) struct UncheckedConfiguration {
    members: Option<Members>,
    outgoing: Option<Members>,
    leave: Leave,
}

impl TryFrom<UncheckedConfiguration> for Configuration {
    type Error = ConfigurationError;

    fn try_from(unchecked: UncheckedConfiguration) -> Result<Configuration, ConfigurationError> {
        match (unchecked.members, unchecked.outgoing) {
            (Some(members), Some(outgoing)) => {
                Ok(Configuration::joint(outgoing, members, unchecked.leave))
            }
            (Some(members), None) => Ok(Configuration::from(members)),
            (None, None) => Ok(Configuration::joining()),
            (None, Some(_)) => Err(ConfigurationError::NoVoters),
        }
    }
}

/// Serializes a `Vec<u8>` as a byte string instead of a sequence of numbers.
pub(crate) mod bytes {
    use super::{BytesVisitor, Deserializer, Vec};
    use serde::Serializer;

    pub(crate) fn serialize<S: Serializer>(data: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(data)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Vec<u8>, D::Error> {
        deserializer.deserialize_byte_buf(BytesVisitor)
    }
}

struct BytesVisitor;

impl<'de> Visitor<'de> for BytesVisitor {
    type Value = Vec<u8>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("bytes")
    }

    fn visit_bytes<E>(self, data: &[u8]) -> Result<Vec<u8>, E> {
        Ok(data.to_vec())
    }

    fn visit_byte_buf<E>(self, data: Vec<u8>) -> Result<Vec<u8>, E> {
        Ok(data)
    }

    /// Accepts a sequence too, for formats such as JSON that have no byte strings.
    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Vec<u8>, A::Error> {
        let mut data = Vec::new();
        while let Some(byte) = list.next_element()? {
            data.push(byte);
        }
        Ok(data)
    }
}
