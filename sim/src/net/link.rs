//! Directed network links, with their latency, loss, bandwidth and faults.
//!
//! Each pair of endpoints has one [`Link`] per direction. The link numbers outgoing messages and
//! decides the latency and outcome of each one when it is sent.

use raftworks_core::{Term, Time};

use crate::fault::Rhythm;
use crate::net::message::{Fate, MESSAGE_KINDS, MessageKind};
use crate::rng::lognormal::KnownCurve;
use crate::rng::{Draw, Purpose};
use crate::world::settings::{Distribution, Span};

/// The default maximum number of in-flight messages on a link that is faulty or leads to a paused
/// server. Beyond it, a random message is evicted.
pub(crate) const CAPACITY: u32 = 1_000;

/// The number of in-flight messages on a healthy link beyond which the run is aborted as a message
/// storm.
///
/// It must exceed the largest legitimate burst: a resumed server answers its whole backlog at one
/// instant, and the link may duplicate every reply.
pub(crate) const STORM: u32 = 4 * CAPACITY;

const SECOND_US: u64 = 1_000_000;

/// The network characteristics of a directed link.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LinkSettings {
    /// The one-way latency. Variable latency reorders messages.
    pub latency: Span,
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
    pub straggler: Span,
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
            latency: Span::between(8_000, 12_000),
            loss_ppm: 0,
            duplicate_ppm: 0,
            corrupt_ppm: 0,
            jitter_us: 0,
            straggler_ppm: 0,
            straggler: Span::exactly(0),
            bandwidth: 0,
            capacity: 0,
        }
    }
}

/// A partial update of [`LinkSettings`]. Fields that are `None` stay unchanged.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct LinkChange {
    /// The new latency.
    pub latency: Option<Span>,
    /// The new loss probability, in parts per million.
    pub loss_ppm: Option<u32>,
    /// The new duplication probability, in parts per million.
    pub duplicate_ppm: Option<u32>,
    /// The new corruption probability, in parts per million.
    pub corrupt_ppm: Option<u32>,
    /// The new jitter, in microseconds.
    pub jitter_us: Option<u64>,
    /// The new straggler probability, in parts per million, and extra latency.
    pub stragglers: Option<(u32, Span)>,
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
    pub(crate) fn of_clients(self) -> LinkSettings {
        LinkSettings {
            latency: self.latency,
            ..LinkSettings::default()
        }
    }

    fn is_plain(&self) -> bool {
        self.latency.shape == Distribution::Uniform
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
    pub flaps: Option<(Rhythm, Time)>,
    /// Whether the link has uniform latency and no faults other than loss, duplication or a cut, so
    /// that sending can take the fast path.
    pub(crate) plain: bool,
    /// The cached distribution of the latency.
    curve: KnownCurve,
    /// The time at which the last queued message finishes transmitting.
    free_at: Time,
    pub(crate) in_flight: u32,
    term: Term,
    numbers: [u32; MESSAGE_KINDS.len()],
}

/// The latency and outcome chosen for one message.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Travel {
    pub(crate) takes_us: u64,
    pub(crate) fate: Fate,
}

impl Link {
    pub(crate) fn new(settings: LinkSettings) -> Link {
        Link {
            settings,
            cut: false,
            clogged: false,
            flaps: None,
            plain: settings.is_plain(),
            curve: KnownCurve::default(),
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

    /// Recomputes `fast_path`. Must be called after changing the link's settings or faults.
    pub(crate) fn look_again(&mut self) {
        self.plain = !self.clogged && self.flaps.is_none() && self.settings.is_plain();
    }

    /// Clears any cut or flapping. Returns whether the link changed.
    pub(crate) fn restore(&mut self) -> bool {
        let was_cut = std::mem::take(&mut self.cut);
        self.flaps.take().is_some() || was_cut
    }

    /// Samples the latency and outcome of a message sent at `now`.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn travel(&mut self, draw: Draw, key: [u64; 4], now: Time, bytes: u64) -> Travel {
        if !self.plain {
            return self.special_travel(draw, key, now, bytes);
        }
        let latency = self.settings.latency;
        let takes_us = draw.between(Purpose::Latency, key, latency.min_us, latency.max_us);
        let lost = draw.chance(Purpose::Loss, key, self.settings.loss_ppm);
        let fate = match (self.cut, lost) {
            (true, _) => Fate::Cut,
            (false, true) => Fate::Lost,
            (false, false) => Fate::Arrives,
        };
        Travel { takes_us, fate }
    }

    #[inline(never)]
    fn special_travel(&mut self, draw: Draw, key: [u64; 4], now: Time, bytes: u64) -> Travel {
        let settings = self.settings;
        let mut takes_us = draw.span(Purpose::Latency, key, settings.latency, &mut self.curve);
        if settings.jitter_us > 0 {
            // The RNG's range is limited to 32 bits, so sample larger jitter in steps of 2 µs.
            let step = 1 + u64::from(settings.jitter_us > u64::from(u32::MAX / 2));
            let most = 2 * settings.jitter_us / step;
            let shift_us = step * draw.between(Purpose::Jitter, key, 0, most);
            takes_us = (takes_us + shift_us).saturating_sub(settings.jitter_us);
        }
        if draw.chance(Purpose::Straggler, key, settings.straggler_ppm) {
            let curve = &mut KnownCurve::default();
            takes_us += draw.span(Purpose::StragglerLatency, key, settings.straggler, curve);
        }
        let leaves_us = bytes
            .saturating_mul(SECOND_US)
            .checked_div(settings.bandwidth);
        if let Some(leaves_us) = leaves_us {
            self.free_at = self.free_at.max(now).after_us(leaves_us);
            takes_us += self.free_at.0 - now.0;
        }
        let lost = draw.chance(Purpose::Loss, key, settings.loss_ppm);
        let corrupt = draw.chance(Purpose::Corruption, key, settings.corrupt_ppm);
        let fate = match (self.is_cut(now), lost, corrupt) {
            (true, _, _) => Fate::Cut,
            (false, true, _) => Fate::Lost,
            (false, false, true) => Fate::Corrupt,
            (false, false, false) => Fate::Arrives,
        };
        Travel { takes_us, fate }
    }

    /// Allocates the sequence number for the next message of this kind.
    pub(crate) fn next_number(&mut self, kind: MessageKind, term: Term) -> u32 {
        if term > self.term {
            // A server's term never decreases, so `RequestVote`, `AppendEntries` and their replies
            // can be numbered per term. Their IDs then survive changes to earlier terms.
            self.term = term;
            for raft in &mut self.numbers[..4] {
                *raft = 0;
            }
        }
        let number = &mut self.numbers[kind as usize];
        *number += 1;
        *number
    }
}

fn is_down((rhythm, since): (Rhythm, Time), now: Time) -> bool {
    let phase_us = now.0.saturating_sub(since.0) % rhythm.period_us.max(1);
    // Cannot overflow: a period is at most one hour.
    phase_us * SECOND_US >= rhythm.period_us * u64::from(rhythm.up_ppm)
}
