//! Directed network links, with their latency, loss, bandwidth and faults.
//!
//! Each pair of endpoints has one [`Link`] per direction. The link numbers outgoing messages and
//! decides the latency and outcome of each one when it is sent.

use raftworks_core::{Term, Time};

use crate::fault::DutyCycle;
use crate::net::message::{DeliveryOutcome, MESSAGE_KINDS, MessageKind};
use crate::rng::lognormal::LogNormalCache;
use crate::rng::{KeyedRng, Purpose};
use crate::world::settings::{DelayDistribution, DistributionShape};

/// The default maximum number of in-flight messages on a link that is faulty or leads to a paused
/// server. Beyond it, a random message is evicted.
pub(crate) const DEFAULT_CAPACITY: u32 = 1_000;

/// The number of in-flight messages on a healthy link beyond which the run is aborted as a message
/// storm.
///
/// It must exceed the largest legitimate burst: a resumed server answers its whole backlog at one
/// instant, and the link may duplicate every reply.
pub(crate) const STORM_THRESHOLD: u32 = 4 * DEFAULT_CAPACITY;

const SECOND_US: u64 = 1_000_000;

/// The network characteristics of a directed link.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LinkSettings {
    /// The one-way latency. Variable latency reorders messages.
    pub latency: DelayDistribution,
    /// The probability that a message is lost, in parts per million.
    pub loss_ppm: u32,
    /// The probability that a message is duplicated, in parts per million.
    pub duplicate_ppm: u32,
    /// The probability that a message is corrupted, in parts per million. The receiver detects
    /// corruption by checksum and discards the message.
    pub corrupt_ppm: u32,
    /// The maximum random deviation from the latency in either direction, in microseconds.
    pub jitter_us: u64,
    /// The probability that a message is a straggler with extra latency, in parts per million.
    pub straggler_ppm: u32,
    /// The extra latency of a straggler.
    pub straggler: DelayDistribution,
    /// The bandwidth in bytes per second, or 0 for unlimited. Excess messages queue at the sender.
    pub bandwidth: u64,
    /// The maximum number of in-flight messages, or 0 for no explicit limit. Beyond it, a random
    /// message is evicted.
    pub capacity: u32,
}

impl Default for LinkSettings {
    /// Returns a reliable link with a round-trip time of about 20 ms.
    fn default() -> Self {
        LinkSettings {
            latency: DelayDistribution::between(8_000, 12_000),
            loss_ppm: 0,
            duplicate_ppm: 0,
            corrupt_ppm: 0,
            jitter_us: 0,
            straggler_ppm: 0,
            straggler: DelayDistribution::exactly(0),
            bandwidth: 0,
            capacity: 0,
        }
    }
}

/// A partial update of [`LinkSettings`]. Fields that are `None` stay unchanged.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct LinkChange {
    /// The new latency.
    pub latency: Option<DelayDistribution>,
    /// The new loss probability, in parts per million.
    pub loss_ppm: Option<u32>,
    /// The new duplication probability, in parts per million.
    pub duplicate_ppm: Option<u32>,
    /// The new corruption probability, in parts per million.
    pub corrupt_ppm: Option<u32>,
    /// The new jitter, in microseconds.
    pub jitter_us: Option<u64>,
    /// The new straggler probability, in parts per million, and extra latency.
    pub stragglers: Option<(u32, DelayDistribution)>,
    /// The new bandwidth, in bytes per second.
    pub bandwidth: Option<u64>,
    /// The new capacity, in messages.
    pub capacity: Option<u32>,
}

impl LinkSettings {
    pub(crate) fn change(&mut self, change: LinkChange) {
        self.latency = change.latency.unwrap_or(self.latency);
        self.loss_ppm = change.loss_ppm.unwrap_or(self.loss_ppm);
        self.duplicate_ppm = change.duplicate_ppm.unwrap_or(self.duplicate_ppm);
        self.corrupt_ppm = change.corrupt_ppm.unwrap_or(self.corrupt_ppm);
        self.jitter_us = change.jitter_us.unwrap_or(self.jitter_us);
        let stragglers = change.stragglers;
        (self.straggler_ppm, self.straggler) =
            stragglers.unwrap_or((self.straggler_ppm, self.straggler));
        self.bandwidth = change.bandwidth.unwrap_or(self.bandwidth);
        self.capacity = change.capacity.unwrap_or(self.capacity);
    }

    /// Returns the settings for client links: equal latency but no faults, so that any failure a
    /// client sees is caused by the cluster.
    pub(crate) fn for_clients(self) -> LinkSettings {
        LinkSettings {
            latency: self.latency,
            ..LinkSettings::default()
        }
    }

    fn allows_fast_path(&self) -> bool {
        self.latency.shape == DistributionShape::Uniform
            && self.corrupt_ppm == 0
            && self.jitter_us == 0
            && self.straggler_ppm == 0
            && self.bandwidth == 0
            && self.capacity == 0
    }
}

/// One direction of the connection between two endpoints.
#[derive(Clone, Debug)]
pub struct Link {
    /// The link's network characteristics.
    pub settings: LinkSettings,
    /// Whether the link is cut. Messages sent on a cut link are dropped halfway.
    pub cut: bool,
    /// Whether the link is clogged. A clogged link holds all of its messages.
    pub clogged: bool,
    /// The duty cycle and its start time, if the link is flapping.
    pub flaps: Option<(DutyCycle, Time)>,
    /// Whether the link has uniform latency and no faults other than loss, duplication or a cut, so
    /// that sending can take the fast path.
    pub(crate) fast_path: bool,
    /// Cached log-normal parameters of the latency.
    latency_cache: LogNormalCache,
    /// The time at which the last queued message finishes transmitting.
    free_at: Time,
    pub(crate) in_flight: u32,
    /// The highest term of any message sent so far.
    pub(super) term: Term,
    numbers: [u32; MESSAGE_KINDS.len()],
}

/// The latency and outcome chosen for one message.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Transit {
    pub(crate) latency_us: u64,
    pub(crate) outcome: DeliveryOutcome,
}

impl Link {
    pub(crate) fn new(settings: LinkSettings) -> Link {
        Link {
            settings,
            cut: false,
            clogged: false,
            flaps: None,
            fast_path: settings.allows_fast_path(),
            latency_cache: LogNormalCache::default(),
            free_at: Time(0),
            in_flight: 0,
            term: Term(0),
            numbers: [0; MESSAGE_KINDS.len()],
        }
    }

    /// Returns the time at which a bandwidth-limited link finishes transmitting its queued
    /// messages.
    pub fn free_at(&self) -> Time {
        self.free_at
    }

    /// Returns whether a message sent at `now` would be dropped because the link is cut or
    /// flapping.
    pub fn is_cut(&self, now: Time) -> bool {
        self.cut || self.flaps.is_some_and(|flaps| is_down(flaps, now))
    }

    /// Returns the time at which a flapping link went down, or `None` if it is up at `now`.
    pub(crate) fn flapped_down_at(&self, now: Time) -> Option<Time> {
        let (duty_cycle, since) = self.flaps?;
        if !is_down((duty_cycle, since), now) {
            return None;
        }
        let phase_us = now.0.saturating_sub(since.0) % duty_cycle.period_us.max(1);
        let up_us = duty_cycle.period_us * u64::from(duty_cycle.up_ppm) / SECOND_US;
        Some(Time(now.0 - phase_us.saturating_sub(up_us)))
    }

    /// Recomputes `fast_path`. Must be called after changing the link's settings or faults.
    pub(crate) fn refresh_fast_path(&mut self) {
        self.fast_path = !self.clogged && self.flaps.is_none() && self.settings.allows_fast_path();
    }

    /// Clears any cut or flapping. Returns whether the link changed.
    pub(crate) fn restore(&mut self) -> bool {
        let was_cut = std::mem::take(&mut self.cut);
        self.flaps.take().is_some() || was_cut
    }

    /// Samples the latency and outcome of a message sent at `now`.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn sample_transit(
        &mut self,
        rng: KeyedRng,
        key: [u64; 4],
        now: Time,
        bytes: u64,
    ) -> Transit {
        if !self.fast_path {
            return self.sample_transit_slow_path(rng, key, now, bytes);
        }
        let latency = self.settings.latency;
        let latency_us = rng.between(Purpose::Latency, key, latency.min_us, latency.max_us);
        let lost = rng.chance(Purpose::Loss, key, self.settings.loss_ppm);
        let outcome = match (self.cut, lost) {
            (true, _) => DeliveryOutcome::Cut,
            (false, true) => DeliveryOutcome::Lost,
            (false, false) => DeliveryOutcome::Arrives,
        };
        Transit {
            latency_us,
            outcome,
        }
    }

    #[inline(never)]
    fn sample_transit_slow_path(
        &mut self,
        rng: KeyedRng,
        key: [u64; 4],
        now: Time,
        bytes: u64,
    ) -> Transit {
        let settings = self.settings;
        let mut latency_us = rng.sample_delay_us(
            Purpose::Latency,
            key,
            settings.latency,
            &mut self.latency_cache,
        );
        if settings.jitter_us > 0 {
            // The RNG's range is limited to 32 bits, so sample larger jitter in steps of 2 µs.
            let step = 1 + u64::from(settings.jitter_us > u64::from(u32::MAX / 2));
            let max_steps = 2 * settings.jitter_us / step;
            let shift_us = step * rng.between(Purpose::Jitter, key, 0, max_steps);
            latency_us = (latency_us + shift_us).saturating_sub(settings.jitter_us);
        }
        if rng.chance(Purpose::Straggler, key, settings.straggler_ppm) {
            let cache = &mut LogNormalCache::default();
            latency_us +=
                rng.sample_delay_us(Purpose::StragglerLatency, key, settings.straggler, cache);
        }
        let transmission_us = bytes
            .saturating_mul(SECOND_US)
            .checked_div(settings.bandwidth);
        if let Some(transmission_us) = transmission_us {
            self.free_at = self.free_at.max(now).after_us(transmission_us);
            latency_us += self.free_at.0 - now.0;
        }
        let lost = rng.chance(Purpose::Loss, key, settings.loss_ppm);
        let corrupt = rng.chance(Purpose::Corruption, key, settings.corrupt_ppm);
        let outcome = match (self.is_cut(now), lost, corrupt) {
            (true, _, _) => DeliveryOutcome::Cut,
            (false, true, _) => DeliveryOutcome::Lost,
            (false, false, true) => DeliveryOutcome::Corrupt,
            (false, false, false) => DeliveryOutcome::Arrives,
        };
        Transit {
            latency_us,
            outcome,
        }
    }

    /// Allocates the sequence number for the next message of this kind.
    pub(crate) fn next_number(&mut self, kind: MessageKind, term: Term) -> u32 {
        if term > self.term {
            // A server's term never decreases, so `RequestVote`, `AppendEntries` and their replies
            // can be numbered per term. Their IDs then survive changes to earlier terms.
            self.term = term;
            for counter in &mut self.numbers[..4] {
                *counter = 0;
            }
        }
        let number = &mut self.numbers[kind as usize];
        *number += 1;
        *number
    }
}

fn is_down((duty_cycle, since): (DutyCycle, Time), now: Time) -> bool {
    let phase_us = now.0.saturating_sub(since.0) % duty_cycle.period_us.max(1);
    // Cannot overflow: a period is at most one hour.
    phase_us * SECOND_US >= duty_cycle.period_us * u64::from(duty_cycle.up_ppm)
}
