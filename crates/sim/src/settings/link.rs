//! Settings of a network link: latency, loss, duplication and bandwidth.

use crate::rng::{DelayDistribution, DistributionShape};

/// The network characteristics of a directed link.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LinkSettings {
    /// The one-way latency.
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
        if let Some((ppm, extra_latency)) = change.stragglers {
            self.straggler_ppm = ppm;
            self.straggler = extra_latency;
        }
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

    pub(crate) fn allows_fast_path(&self) -> bool {
        self.latency.shape == DistributionShape::Uniform
            && self.corrupt_ppm == 0
            && self.jitter_us == 0
            && self.straggler_ppm == 0
            && self.bandwidth == 0
            && self.capacity == 0
    }
}
