//! Model of transport security between servers: authentication, replay protection, encryption,
//! signatures and rate limiting.
//!
//! No cryptography is computed here. A [`Seal`] records who sealed a message with which keys, and
//! whether the message has been altered since. The attack lab runs real cryptography alongside this
//! model, and the two must agree on every message.

use std::collections::BTreeMap;

use raftworks_core::{ServerId, Time};

use crate::world::event::LossReason;

/// Level of transport security. Each level includes the ones before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum Protection {
    /// No protection, as in the paper.
    #[default]
    Nothing,
    /// Each message is authenticated with a key shared by its sender and receiver (HMAC-SHA-256).
    Keys,
    /// Each message has a sequence number, which is accepted only once (RFC 4303, section 3.4.3).
    Numbers,
    /// Messages are encrypted (ChaCha20-Poly1305), and expired ones are rejected.
    Encryption,
    /// Messages are signed (Ed25519), which makes equivocation provable.
    Signatures,
}

/// All protection levels, from weakest to strongest.
pub const PROTECTIONS: [Protection; 5] = [
    Protection::Nothing,
    Protection::Keys,
    Protection::Numbers,
    Protection::Encryption,
    Protection::Signatures,
];

/// Grace period after a key rotation, in which the previous keys remain valid for messages in
/// flight.
const OVERLAP_US: u64 = 100_000;

impl Protection {
    /// Returns the keyword for this level in scenario files.
    pub const fn name(self) -> &'static str {
        match self {
            Protection::Nothing => "off",
            Protection::Keys => "keys",
            Protection::Numbers => "numbers",
            Protection::Encryption => "encryption",
            Protection::Signatures => "signatures",
        }
    }

    /// Returns the simulated cost of sealing and opening one message, in microseconds.
    ///
    /// The cost is the same whether or not real cryptography runs. It was measured with
    /// `cargo run --release -p raftworks-labs --example sealing`.
    pub const fn cost_us(self) -> u64 {
        match self {
            Protection::Nothing => 0,
            Protection::Keys | Protection::Numbers => 2,
            Protection::Encryption => 5,
            Protection::Signatures => 180,
        }
    }
}

/// Security metadata of a message, which stands in for its MAC or signature.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Seal {
    /// Protection level at the time of sending.
    pub protection: Protection,
    /// Sender and receiver that the seal is bound to.
    pub ends: (ServerId, ServerId),
    /// Generation of the keys used, starting at 0.
    pub keys: u32,
    /// Sequence number on this direction of the link.
    pub number: u64,
    /// Time at which the message was sealed.
    pub time: Time,
    /// Whether the message is unaltered and was sealed by a holder of the keys.
    pub fits: bool,
}

/// Key generation, sequence numbers and rate limits for all links.
#[derive(Clone, Debug, Default)]
pub(crate) struct Keys {
    /// Current key generation, which equals the number of rotations so far.
    pub(crate) renewed: u32,
    renewed_at: Time,
    links: BTreeMap<(ServerId, ServerId), Numbers>,
}

/// Sequence numbers, replay window and rate limit for one direction of a link.
#[derive(Clone, Copy, Debug, Default)]
struct Numbers {
    given: u64,
    highest: u64,
    /// Replay window: bit `i` is set if sequence number `highest - i` has been received.
    seen: u64,
    /// Time until which the sender has used up its rate limit.
    used_until: Time,
}

/// A server's requirements for incoming messages.
pub(crate) struct Door {
    pub(crate) protection: Protection,
    /// Maximum age of a message, in microseconds.
    pub(crate) fresh_us: u64,
    /// Maximum number of messages per second from each peer, if limited.
    pub(crate) most: Option<u64>,
}

/// Burst size of the rate limiter, expressed as a duration at the permitted rate.
const BURST_US: u64 = 100_000;

impl Numbers {
    /// Records a sequence number and returns whether it is new. Numbers older than the window are
    /// rejected, since they may be replays.
    fn take(&mut self, number: u64) -> bool {
        if number > self.highest {
            let further = number - self.highest;
            self.seen = self.seen.checked_shl(further as u32).unwrap_or(0) | 1;
            self.highest = number;
            return true;
        }
        let bit = 1_u64.checked_shl((self.highest - number) as u32);
        let first = bit.is_some_and(|bit| self.seen & bit == 0);
        self.seen |= bit.unwrap_or(0);
        first
    }

    /// Takes a token from a bucket that refills at the given rate per second, and returns whether
    /// one was available.
    ///
    /// Heartbeats need no separate allowance, because every message from a leader acts as one.
    fn has_room(&mut self, most: u64, now: Time) -> bool {
        let takes_us = 1_000_000 / most.max(1);
        let used_until = self.used_until.max(now).after_us(takes_us);
        let has_room = used_until.0 <= now.0 + BURST_US.max(takes_us);
        if has_room {
            self.used_until = used_until;
        }
        has_room
    }
}

impl Keys {
    /// Rotates the keys of all participating servers.
    pub(crate) fn renew(&mut self, now: Time) {
        self.renewed += 1;
        self.renewed_at = now;
    }

    /// Seals an outgoing message with the current keys and the next sequence number.
    pub(crate) fn seal(
        &mut self,
        protection: Protection,
        ends: (ServerId, ServerId),
        time: Time,
    ) -> Seal {
        let numbers = self.links.entry(ends).or_default();
        numbers.given += 1;
        Seal {
            protection,
            ends,
            keys: self.renewed,
            number: numbers.given,
            time,
            fits: true,
        }
    }

    /// Verifies an incoming message. Returns the reason for rejecting it, or `None` if it is
    /// accepted.
    pub(crate) fn judge(
        &mut self,
        door: &Door,
        seal: Option<&Seal>,
        ends: (ServerId, ServerId),
        now: Time,
    ) -> Option<LossReason> {
        let protection = door.protection;
        let seal = seal.filter(|seal| self.is_genuine(protection, seal, ends, now));
        if protection != Protection::Nothing && seal.is_none() {
            return Some(LossReason::Forged);
        }
        let left_at = seal.map_or(now, |seal| seal.time);
        if protection >= Protection::Encryption && now.0 > left_at.0 + door.fresh_us {
            return Some(LossReason::TooOld);
        }
        if protection < Protection::Numbers && door.most.is_none() {
            return None;
        }
        let link = self.links.entry(ends).or_default();
        // Work on a copy so that a rejected message changes no state, and verifying it again gives
        // the same result.
        let mut after = *link;
        if protection >= Protection::Numbers && !seal.is_some_and(|it| after.take(it.number)) {
            return Some(LossReason::Repeated);
        }
        let mut most = door.most.into_iter();
        if !most.all(|most| after.has_room(most, now)) {
            return Some(LossReason::TooMany);
        }
        *link = after;
        None
    }

    fn is_genuine(
        &self,
        protection: Protection,
        seal: &Seal,
        ends: (ServerId, ServerId),
        now: Time,
    ) -> bool {
        let overlap = now.0 < self.renewed_at.0 + OVERLAP_US;
        let current = seal.keys == self.renewed || (overlap && seal.keys + 1 == self.renewed);
        seal.fits && current && seal.ends == ends && seal.protection >= protection
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_taken_once() {
        let mut numbers = Numbers::default();
        let taken: Vec<bool> = [1, 2, 5, 3, 5, 3, 70, 6, 5, 7, 7]
            .map(|number| numbers.take(number))
            .to_vec();
        let expected = [
            true, true, true, true, false, false, true, false, false, true, false,
        ];
        assert_eq!(taken, expected, "6 and 5 are more than 64 behind");
        assert!(numbers.take(1_000) && !numbers.take(1_000));
    }

    /// Returns how many of the messages that arrive at `times` pass the rate limiter.
    fn let_in(link: &mut Numbers, times: impl Iterator<Item = u64>) -> usize {
        let taken = times.filter(|&us| link.has_room(100, Time(us)));
        taken.count()
    }

    #[test]
    fn so_many_messages_get_in() {
        let mut link = Numbers::default();
        let each_ms = (0..1_000).map(|ms| ms * 1_000);
        assert_eq!(
            let_in(&mut link, each_ms),
            109,
            "100, and at first 10 at once"
        );
        // Unused allowance accumulates only up to the burst size.
        assert_eq!(let_in(&mut link, [60_000_000; 99].into_iter()), 10);
        // Even the lowest rate admits one message.
        assert!(Numbers::default().has_room(1, Time(0)));
    }
}
