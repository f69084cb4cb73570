//! Checks the simulator's model of message protection against the real algorithms.
//!
//! The simulator only tracks which key protects a message. Here, the messages of each attack are
//! really sealed and opened, with HMAC-SHA-256 (RFC 2104) or ChaCha20-Poly1305 (RFC 8439). Both
//! must accept and reject the same messages.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use chacha20poly1305::aead::Aead;
use chacha20poly1305::{ChaCha20Poly1305, KeyInit, Nonce};
use hmac::{Hmac, Mac};
use raftworks_labs::security::{THREATS, Threat};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    EventKind, InFlightMessage, LossReason, PROTECTIONS, Protection, Seal, ServerId, Time,
};
use sha2::Sha256;

const CLUSTER_SECRET: &[u8] = b"known to the members";
const ATTACKER_SECRET: &[u8] = b"a guess";
const TAG_BYTES: usize = 32;
/// The time for which the previous keys stay valid, according to the book.
const GRACE_PERIOD_US: u64 = 100_000;
/// The number of events to check in each run. Floods only repeat themselves after that.
const MAX_EVENTS: u64 = 1_500;

fn hmac(key: &[u8], message: &[u8]) -> [u8; TAG_BYTES] {
    let mut mac = Hmac::<Sha256>::new_from_slice(key).unwrap();
    mac.update(message);
    mac.finalize().into_bytes().into()
}

/// Derives the key for one direction of a link.
fn link_key(secret: &[u8], header: &Seal) -> [u8; TAG_BYTES] {
    let purpose = format!("{:?} {}", header.endpoints, header.key_generation);
    hmac(secret, purpose.as_bytes())
}

fn nonce(header: &Seal) -> Nonce {
    let mut nonce = [0; 12];
    nonce[4..].copy_from_slice(&header.sequence.to_be_bytes());
    nonce.into()
}

fn seal(secret: &[u8], header: &Seal, message: &[u8]) -> Vec<u8> {
    let key = link_key(secret, header);
    if header.protection == Protection::Encryption {
        let cipher = ChaCha20Poly1305::new(&key.into());
        return cipher.encrypt(&nonce(header), message).unwrap();
    }
    let tag = hmac(&key, &[&header.sequence.to_be_bytes(), message].concat());
    [message, &tag].concat()
}

fn is_authentic(header: &Seal, sealed: &[u8]) -> bool {
    if header.protection == Protection::Encryption {
        let cipher = ChaCha20Poly1305::new(&link_key(CLUSTER_SECRET, header).into());
        return cipher.decrypt(&nonce(header), sealed).is_ok();
    }
    seal(CLUSTER_SECRET, header, &sealed[..sealed.len() - TAG_BYTES]) == sealed
}

/// Returns the header and the bytes of a message between servers.
fn transmit(sent: &InFlightMessage, protection: Protection) -> Option<(Seal, Vec<u8>)> {
    let header = sent.seal.as_deref().copied().unwrap_or(Seal {
        protection,
        endpoints: sent.id.servers()?,
        key_generation: 0,
        sequence: 0,
        intact: false,
    });
    let secret = if header.intact {
        CLUSTER_SECRET
    } else {
        ATTACKER_SECRET
    };
    let message = format!("{:?}", sent.packet);
    Some((header, seal(secret, &header, message.as_bytes())))
}

/// The receiving ends of all links.
#[derive(Default)]
struct Receivers {
    generation: u32,
    rotated_at: Time,
    used_sequences: BTreeSet<((ServerId, ServerId), u64)>,
}

impl Receivers {
    /// Returns the reason for rejecting a message, if there is one.
    fn receive(&mut self, header: Seal, bytes: &[u8], now: Time) -> Option<LossReason> {
        let has_old_keys = now < self.rotated_at.after_us(GRACE_PERIOD_US);
        let oldest = self.generation.saturating_sub(has_old_keys.into());
        let is_sealed_with = |key_generation| {
            is_authentic(
                &Seal {
                    key_generation,
                    ..header
                },
                bytes,
            )
        };
        if !(oldest..=self.generation).any(is_sealed_with) {
            return Some(LossReason::Forged);
        }

        let is_new = self
            .used_sequences
            .insert((header.endpoints, header.sequence));
        if header.protection >= Protection::AntiReplay && !is_new {
            return Some(LossReason::Replayed);
        }
        None
    }
}

fn check_attack(threat: Threat, protection: Protection) {
    let scenario = Arc::new(threat.scenario(protection).unwrap());
    let mut world = ScenarioWorld::new(Arc::clone(&scenario), scenario.seed);
    let mut receivers = Receivers::default();
    let mut in_flight = BTreeMap::new();

    while let Some(event) = world.next_event_by(scenario.until).cloned()
        && world.events() < MAX_EVENTS
    {
        let arrival = match event.kind {
            EventKind::Delivered { message, .. } => Some((message, None)),
            EventKind::Lost {
                message, reason, ..
            } => match reason {
                LossReason::Forged | LossReason::Replayed => Some((message, Some(reason))),
                LossReason::RateLimited => Some((message, None)),
                _ => None,
            },
            _ => None,
        };
        for sent in event
            .sent
            .iter()
            .filter_map(|id| world.in_flight_message(*id))
        {
            in_flight.insert(sent.id, transmit(sent, protection));
        }

        if let Some((id, simulated)) = arrival
            && let Some((mut header, bytes)) = in_flight.remove(&id).flatten()
        {
            // The receiver uses the key of the link on which the message actually arrived.
            header.endpoints = id.servers().unwrap();
            let real = receivers.receive(header, &bytes, event.time);
            assert_eq!(simulated, real, "{threat:?} {protection}: {id:?}");
        }

        if receivers.generation != world.key_rotations() {
            receivers.generation = world.key_rotations();
            receivers.rotated_at = event.time;
        }
    }
    assert!(!receivers.used_sequences.is_empty(), "{threat:?}");
}

#[test]
fn every_level_detects_tampering_and_only_encryption_hides_the_message() {
    for &protection in &PROTECTIONS[1..] {
        let mut header = Seal {
            protection,
            endpoints: (ServerId(1), ServerId(2)),
            key_generation: 0,
            sequence: 7,
            intact: true,
        };
        let sealed = seal(CLUSTER_SECRET, &header, b"x=1");
        assert!(is_authentic(&header, &sealed));
        assert_eq!(
            sealed.starts_with(b"x=1"),
            protection < Protection::Encryption
        );

        for index in 0..sealed.len() {
            let mut altered = sealed.clone();
            altered[index] ^= 1;
            assert!(!is_authentic(&header, &altered), "{protection} {index}");
        }

        header.sequence += 1;
        assert!(!is_authentic(&header, &sealed));
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn real_cryptography_agrees_with_the_simulator() {
        for &threat in THREATS {
            for &protection in &PROTECTIONS[1..] {
                check_attack(threat, protection);
            }
        }
    }
}
