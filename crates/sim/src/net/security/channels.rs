//! Simulates the defenses that protect messages between servers: authentication, replay protection,
//! encryption and rate limiting.
//!
//! No cryptography is computed here. A [`Seal`] records who sealed a message with which keys, and
//! whether the message has been altered since. A test of the Security lab runs real cryptography
//! alongside this model, and the two must agree on every message.

use std::collections::BTreeMap;

use raftworks_core::{ServerId, Time};

use crate::event::LossReason;
use crate::message::Seal;
use crate::settings::Protection;

/// Grace period after a key rotation, in which the previous keys remain valid for messages in
/// flight.
const KEY_GRACE_PERIOD_US: u64 = 100_000;

/// The current key generation, and the sequence numbers and rate limiter of every link.
#[derive(Clone, Debug, Default)]
pub(crate) struct SecureChannels {
    /// Current key generation, which equals the number of rotations so far.
    pub(crate) generation: u32,
    /// The time of the last rotation, at which the grace period of the previous keys began.
    rotated_at: Time,
    links: BTreeMap<(ServerId, ServerId), ChannelState>,
}

/// Sequence numbers, replay window and rate limit for one direction of a link.
#[derive(Clone, Copy, Debug, Default)]
struct ChannelState {
    /// The sequence number of the last message sealed.
    last_sent: u64,
    /// The highest sequence number that replay protection has accepted.
    highest: u64,
    /// Replay window: bit `i` is set if sequence number `highest - i` has been received.
    replay_window: u64,
    /// The rate limiter's theoretical arrival time (GCRA). Each accepted message advances it by one
    /// interval.
    used_until: Time,
}

/// A server's requirements for incoming messages.
pub(crate) struct ReceiverPolicy {
    pub(crate) protection: Protection,
    /// Maximum number of messages per second from each peer, if limited.
    pub(crate) rate_limit: Option<u64>,
}

/// Burst size of the rate limiter, expressed as a duration at the permitted rate.
const BURST_US: u64 = 100_000;

impl ChannelState {
    /// Records a sequence number and returns whether it is new. Numbers older than the window are
    /// rejected, since they may be replays.
    fn accept_sequence(&mut self, sequence: u64) -> bool {
        if sequence > self.highest {
            let shift = sequence - self.highest;
            self.replay_window = self.replay_window.checked_shl(shift as u32).unwrap_or(0) | 1;
            self.highest = sequence;
            return true;
        }

        let bit = 1_u64.checked_shl((self.highest - sequence) as u32);
        let is_new = bit.is_some_and(|bit| self.replay_window & bit == 0);
        self.replay_window |= bit.unwrap_or(0);
        is_new
    }

    /// Takes a token from a bucket that refills at `rate_limit` tokens per second. Returns whether
    /// one was available.
    ///
    /// Heartbeats need no separate allowance, because every message from a leader acts as one.
    fn try_take_token(&mut self, rate_limit: u64, now: Time) -> bool {
        let interval_us = 1_000_000 / rate_limit.max(1);
        let used_until = self.used_until.max(now).after_us(interval_us);
        let allowed = used_until.0 <= now.0 + BURST_US.max(interval_us);
        if allowed {
            self.used_until = used_until;
        }
        allowed
    }
}

impl SecureChannels {
    /// Rotates the keys of all participating servers.
    pub(crate) fn rotate_keys(&mut self, now: Time) {
        self.generation += 1;
        self.rotated_at = now;
    }

    /// Seals an outgoing message with the current keys and the next sequence number.
    pub(crate) fn seal(&mut self, protection: Protection, endpoints: (ServerId, ServerId)) -> Seal {
        let channel = self.links.entry(endpoints).or_default();
        channel.last_sent += 1;
        Seal {
            protection,
            endpoints,
            key_generation: self.generation,
            sequence: channel.last_sent,
            intact: true,
        }
    }

    /// Verifies an incoming message. Returns the reason for rejecting it, or `None` if it is
    /// accepted.
    pub(crate) fn verify(
        &mut self,
        policy: &ReceiverPolicy,
        seal: Option<&Seal>,
        endpoints: (ServerId, ServerId),
        now: Time,
    ) -> Option<LossReason> {
        let protection = policy.protection;
        let seal = seal.filter(|seal| self.is_authentic(protection, seal, endpoints, now));
        if protection != Protection::Off && seal.is_none() {
            return Some(LossReason::Forged);
        }
        if protection < Protection::AntiReplay && policy.rate_limit.is_none() {
            return None;
        }

        // Work on a copy so that a rejected message changes no state, and verifying it again gives
        // the same result.
        let link = self.links.entry(endpoints).or_default();
        let mut updated = *link;
        if protection >= Protection::AntiReplay
            && let Some(seal) = seal
            && !updated.accept_sequence(seal.sequence)
        {
            return Some(LossReason::Replayed);
        }
        if let Some(rate_limit) = policy.rate_limit
            && !updated.try_take_token(rate_limit, now)
        {
            return Some(LossReason::RateLimited);
        }

        *link = updated;
        None
    }

    fn is_authentic(
        &self,
        protection: Protection,
        seal: &Seal,
        endpoints: (ServerId, ServerId),
        now: Time,
    ) -> bool {
        let in_grace_period = now.0 < self.rotated_at.0 + KEY_GRACE_PERIOD_US;
        let current = seal.key_generation == self.generation
            || (in_grace_period && seal.key_generation + 1 == self.generation);
        seal.intact && current && seal.endpoints == endpoints && seal.protection >= protection
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sequence_number_is_accepted_once() {
        let mut channel = ChannelState::default();
        let arrivals = [
            (1, true),
            (2, true),
            (5, true),
            (3, true),  // Late, but within the window.
            (5, false), // Replayed.
            (3, false), // Replayed.
            (70, true), // The window of 64 numbers is now 7..=70.
            (6, false), // New, but older than the window.
            (5, false),
            (7, true),
            (7, false),
            (1_000, true), // A jump that is wider than the window.
            (1_000, false),
        ];
        for (sequence, is_accepted) in arrivals {
            assert_eq!(channel.accept_sequence(sequence), is_accepted, "{sequence}");
        }
    }

    /// Returns how many of the messages that arrive at `times` pass a limit of 100 per second.
    fn count_admitted(link: &mut ChannelState, times: impl Iterator<Item = u64>) -> usize {
        let mut admitted = 0;
        for us in times {
            admitted += usize::from(link.try_take_token(100, Time(us)));
        }
        admitted
    }

    #[test]
    fn rate_limiter_admits_the_rate_plus_a_burst() {
        let mut link = ChannelState::default();

        // A burst of 10 passes at once, and then one message at each of 10, 20, …, 990 ms.
        let each_ms = (0..1_000).map(|ms| ms * 1_000);
        assert_eq!(count_admitted(&mut link, each_ms), 10 + 99);

        // Even after a minute of silence, the allowance is no more than one burst.
        assert_eq!(count_admitted(&mut link, [60_000_000; 99].into_iter()), 10);

        // Even the lowest rate admits one message.
        assert!(ChannelState::default().try_take_token(1, Time(0)));
    }
}
