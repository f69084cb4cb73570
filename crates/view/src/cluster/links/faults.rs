//! Decides which settings of a link count as faults, and names them.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::notation::Percent;
use raftworks_sim::{DelayDistribution, DistributionShape, ServerId};

use crate::i18n::duration;
use crate::t;

/// Multiple of the cluster's configured latency from which a link counts as slow.
const SLOW_FACTOR: u64 = 2;
/// Probability of loss from which a link is drawn as lossy even if all links are, in parts per
/// million.
const NOTABLE_LOSS_PPM: u32 = 50_000;

/// The faults of one direction of a link.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(in crate::cluster) struct Faults {
    pub(in crate::cluster) is_cut: bool,
    pub(in crate::cluster) is_clogged: bool,
    pub(in crate::cluster) is_flapping: bool,
    /// Probability of loss, in parts per million, if it is notable. Otherwise 0.
    pub(in crate::cluster) loss_ppm: u32,
    /// Typical latency, if the link is slow. Otherwise 0.
    pub(in crate::cluster) slow_us: u64,
}

impl Faults {
    pub(super) fn new(world: &ScenarioWorld, from: ServerId, to: ServerId) -> Faults {
        // The other faults of a direction do not matter while it is cut.
        let Some(link) = world.link(from, to).filter(|link| !link.cut) else {
            return Faults {
                is_cut: true,
                ..Faults::default()
            };
        };

        let usual = &world.settings().link;
        let latency = link.settings.latency;
        let is_slow = latency != usual.latency
            && typical_us(latency) >= typical_us(usual.latency).saturating_mul(SLOW_FACTOR);
        let loss_ppm = link.settings.loss_ppm;
        let is_lossy = loss_ppm > usual.loss_ppm || loss_ppm >= NOTABLE_LOSS_PPM;
        Faults {
            is_cut: false,
            is_clogged: link.clogged,
            is_flapping: link.flaps.is_some(),
            loss_ppm: if is_lossy { loss_ppm } else { 0 },
            slow_us: if is_slow { typical_us(latency) } else { 0 },
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FaultKind {
    Cut,
    Clogged,
    Flapping,
    Lossy,
    Slow,
}

impl FaultKind {
    pub(super) const BY_SEVERITY: [FaultKind; 5] = [
        FaultKind::Cut,
        FaultKind::Clogged,
        FaultKind::Flapping,
        FaultKind::Lossy,
        FaultKind::Slow,
    ];

    pub(super) fn amount(self, faults: Faults) -> u64 {
        match self {
            FaultKind::Cut => faults.is_cut.into(),
            FaultKind::Clogged => faults.is_clogged.into(),
            FaultKind::Flapping => faults.is_flapping.into(),
            FaultKind::Lossy => faults.loss_ppm.into(),
            FaultKind::Slow => faults.slow_us,
        }
    }

    pub(super) fn describe(self, amount: u64) -> String {
        match self {
            FaultKind::Cut => t!("cluster-cut").to_owned(),
            FaultKind::Clogged => t!("cluster-clogged").to_owned(),
            FaultKind::Flapping => t!("cluster-flapping").to_owned(),
            FaultKind::Lossy => t!("cluster-loss", share = Percent(amount as u32)),
            FaultKind::Slow => t!("cluster-slow", latency = duration(amount)),
        }
    }
}

/// Returns the median of a delay.
fn typical_us(delay: DelayDistribution) -> u64 {
    match delay.shape {
        DistributionShape::Uniform => u64::midpoint(delay.min_us, delay.max_us),
        DistributionShape::LogNormal => delay.min_us.saturating_mul(delay.max_us).isqrt(),
    }
}
