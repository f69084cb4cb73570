//! Controls for network links. They apply to one direction, both directions or every link in the
//! cluster.

use std::fmt::{self, Display, Formatter};

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::notation::{DisplayMicros, OrOff, Percent};
use raftworks_sim::{
    Action, DelayDistribution, DistributionShape, DutyCycle, Fault, InFlightPolicy, Link,
    LinkChange, LinkSettings, Selector, ServerId,
};

use super::{
    Control, ControlChoice, ControlEffect, ControlGroup, ControlId, ControlTopic, common_value,
    group, labels, server_ids,
};

/// Default duty cycle of a flapping link.
pub(super) const DEFAULT_DUTY_CYCLE: DutyCycle = DutyCycle {
    period_us: 400_000,
    up_ppm: 500_000,
};

/// The set of links that the controls of a selected link apply to.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum LinkScope {
    /// The direction from the first endpoint to the second.
    #[default]
    Forward,
    /// The direction from the second endpoint to the first.
    Reverse,
    /// Both directions.
    Both,
    /// Every link in the cluster.
    All,
}

/// All link scopes.
pub const LINK_SCOPES: [LinkScope; 4] = [
    LinkScope::Forward,
    LinkScope::Reverse,
    LinkScope::Both,
    LinkScope::All,
];

impl LinkScope {
    /// Returns the key that identifies the scope in the DOM.
    pub fn key(self) -> &'static str {
        match self {
            LinkScope::Forward => "there",
            LinkScope::Reverse => "back",
            LinkScope::Both => "both",
            LinkScope::All => "all",
        }
    }
}

/// A set of links, and the `(from, to)` selectors that address them in actions.
pub(super) struct Links<'a> {
    links: Vec<&'a Link>,
    endpoints: Vec<(Selector, Selector)>,
}

pub(super) fn groups(
    world: &ScenarioWorld,
    a: ServerId,
    b: ServerId,
    scope: LinkScope,
) -> Vec<ControlGroup> {
    let (forward, reverse) = ((a, b), (b, a));
    let links_for = |directions: &[(ServerId, ServerId)]| Links {
        links: directions
            .iter()
            .filter_map(|&(from, to)| world.link(from, to))
            .collect(),
        endpoints: directions
            .iter()
            .map(|&(from, to)| (Selector::Server(from), Selector::Server(to)))
            .collect(),
    };
    let directions = [forward, reverse].into_iter();
    let connectivity_controls = directions
        .flat_map(|direction| connectivity_controls(world, &links_for(&[direction]), direction));
    let chosen = match scope {
        LinkScope::Forward => links_for(&[forward]),
        LinkScope::Reverse => links_for(&[reverse]),
        LinkScope::Both => links_for(&[forward, reverse]),
        LinkScope::All => all(world),
    };
    vec![
        group(None, true, connectivity_controls.collect()),
        group(Some(ControlTopic::Network), true, settings(&chosen)),
    ]
}

/// Returns every link between two different servers.
pub(super) fn all(world: &ScenarioWorld) -> Links<'_> {
    let pairs = server_ids(world).flat_map(|from| server_ids(world).map(move |to| (from, to)));
    let pairs = pairs.filter(|(from, to)| from != to);
    Links {
        links: pairs
            .filter_map(|(from, to)| world.link(from, to))
            .collect(),
        endpoints: vec![(Selector::All, Selector::All)],
    }
}

/// Returns the cut/restore and clog/unclog buttons for one direction.
fn connectivity_controls(
    world: &ScenarioWorld,
    link: &Links<'_>,
    (from, to): (ServerId, ServerId),
) -> [Control; 2] {
    let now = world.now();
    let is_cut = |link: &&Link| link.is_cut(now) || link.flaps.is_some();
    let cut = link.links.iter().any(is_cut);
    let clogged = link.links.iter().any(|link| link.clogged);
    let button = |id, action: fn(Selector, Selector) -> Action| {
        let mut control = Control::button(id, link.each(action));
        control.label = format!("{} {from} → {to}", control.label);
        control.key = format!("{}-{from}-{to}", control.key);
        control
    };
    [
        if cut {
            button(ControlId::Restore, |from, to| Action::Restore { from, to })
        } else {
            button(ControlId::Cut, |from, to| Action::Cut {
                from,
                to,
                in_flight: InFlightPolicy::Drop,
            })
        },
        if clogged {
            button(ControlId::Unclog, |from, to| {
                Action::Fault(Fault::Unclog { from, to })
            })
        } else {
            button(ControlId::Clog, |from, to| {
                Action::Fault(Fault::Clog { from, to })
            })
        },
    ]
}

impl Links<'_> {
    /// Returns an effect that applies `action` to each pair of endpoints.
    fn each(&self, action: impl Fn(Selector, Selector) -> Action) -> ControlEffect {
        let endpoints = self.endpoints.iter().cloned();
        ControlEffect::Act(endpoints.map(|(from, to)| action(from, to)).collect())
    }

    fn change(&self, change: LinkChange) -> ControlEffect {
        self.each(|from, to| Action::SetLink { from, to, change })
    }

    /// Builds a slider for one setting. It shows the value that the links share, if they agree.
    fn slider<T: Display + Copy>(
        &self,
        id: ControlId,
        current: impl Fn(&LinkSettings) -> T,
        values: &[T],
        change: impl Fn(T) -> LinkChange,
    ) -> Control {
        let current = common_value(self.links.iter().map(|link| current(&link.settings)));
        Control::slider(id, current, values, |value| self.change(change(value)))
    }
}

/// Returns the controls for latency, loss, bandwidth and the other link settings.
pub(super) fn settings(selected: &Links<'_>) -> Vec<Control> {
    let latencies = selected.links.iter().map(|link| link.settings.latency);
    let Some(longest) = latencies.max_by_key(|latency| latency.max_us) else {
        return Vec::new();
    };
    let default_cycle = format!(
        "{} up {}",
        DisplayMicros(DEFAULT_DUTY_CYCLE.period_us),
        Percent(DEFAULT_DUTY_CYCLE.up_ppm)
    );
    let flap = selected.each(|from, to| {
        Action::Fault(Fault::Flap {
            from,
            to,
            duty_cycle: DEFAULT_DUTY_CYCLE,
        })
    });
    let mut controls = latency(selected, longest);
    controls.extend(probabilities(selected));
    controls.extend(delays_and_limits(selected));
    controls.extend([
        Control::field(ControlId::Flap, default_cycle, flap),
        Control::button(ControlId::ResetLink, selected.change(defaults())),
    ]);
    controls
}

/// Returns the sliders for the probabilities of loss, duplication and corruption.
fn probabilities(selected: &Links<'_>) -> [Control; 3] {
    let probabilities = [0, 1, 2, 5, 10, 20, 30, 50, 70, 90, 100].map(|n| Percent(n * 10_000));
    let unchanged = LinkChange::default;
    let loss = |Percent(ppm)| LinkChange {
        loss_ppm: Some(ppm),
        ..unchanged()
    };
    let duplicate = |Percent(ppm)| LinkChange {
        duplicate_ppm: Some(ppm),
        ..unchanged()
    };
    let corrupt = |Percent(ppm)| LinkChange {
        corrupt_ppm: Some(ppm),
        ..unchanged()
    };
    [
        selected.slider(
            ControlId::Loss,
            |s| Percent(s.loss_ppm),
            &probabilities,
            loss,
        ),
        selected.slider(
            ControlId::Duplication,
            |s| Percent(s.duplicate_ppm),
            &probabilities,
            duplicate,
        ),
        selected.slider(
            ControlId::Corrupt,
            |s| Percent(s.corrupt_ppm),
            &probabilities,
            corrupt,
        ),
    ]
}

/// The fraction of messages that are delayed, in parts per million, and their extra delay.
#[derive(Clone, Copy)]
struct Stragglers(u32, DelayDistribution);

impl Display for Stragglers {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", Percent(self.0), self.1)
    }
}

/// Returns the sliders for jitter, stragglers, bandwidth and capacity.
fn delays_and_limits(selected: &Links<'_>) -> [Control; 4] {
    let unchanged = LinkChange::default;
    let jitter = |DisplayMicros(us)| LinkChange {
        jitter_us: Some(us),
        ..unchanged()
    };
    let stragglers = |Stragglers(ppm, by)| LinkChange {
        stragglers: Some((ppm, by)),
        ..unchanged()
    };
    let bandwidth = |OrOff(bytes)| LinkChange {
        bandwidth: Some(bytes),
        ..unchanged()
    };
    let capacity = |OrOff(max_messages)| LinkChange {
        capacity: Some(max_messages as u32),
        ..unchanged()
    };
    let percents_and_ms = [
        (0, 0),
        (1, 100),
        (1, 1_000),
        (5, 100),
        (5, 1_000),
        (20, 100),
        (20, 1_000),
    ];
    let straggler_presets = percents_and_ms
        .map(|(percent, ms)| Stragglers(percent * 10_000, DelayDistribution::exactly(ms * 1_000)));
    let bytes_per_second = [
        0, 1_000_000, 100_000, 50_000, 20_000, 10_000, 5_000, 2_000, 1_000,
    ]
    .map(OrOff);
    let jitters = [0, 1, 2, 5, 10, 20, 50, 100].map(|ms| DisplayMicros(ms * 1_000));
    let max_messages = [0, 100, 50, 20, 10, 5, 2, 1].map(OrOff);
    let stragglers_of = |s: &LinkSettings| Stragglers(s.straggler_ppm, s.straggler);
    let capacity_of = |s: &LinkSettings| OrOff(s.capacity.into());
    [
        selected.slider(
            ControlId::Jitter,
            |s| DisplayMicros(s.jitter_us),
            &jitters,
            jitter,
        ),
        selected.slider(
            ControlId::Stragglers,
            stragglers_of,
            &straggler_presets,
            stragglers,
        ),
        selected.slider(
            ControlId::Bandwidth,
            |s| OrOff(s.bandwidth),
            &bytes_per_second,
            bandwidth,
        ),
        selected.slider(ControlId::Capacity, capacity_of, &max_messages, capacity),
    ]
}

/// Returns a change that resets every link setting to its default.
fn defaults() -> LinkChange {
    let defaults = LinkSettings::default();
    LinkChange {
        latency: Some(defaults.latency),
        loss_ppm: Some(defaults.loss_ppm),
        duplicate_ppm: Some(defaults.duplicate_ppm),
        corrupt_ppm: Some(defaults.corrupt_ppm),
        jitter_us: Some(defaults.jitter_us),
        stragglers: Some((defaults.straggler_ppm, defaults.straggler)),
        bandwidth: Some(defaults.bandwidth),
        capacity: Some(defaults.capacity),
    }
}

/// Returns the latency slider and the drop-down for its distribution.
fn latency(selected: &Links<'_>, longest: DelayDistribution) -> Vec<Control> {
    let set_latency = |delay| {
        selected.change(LinkChange {
            latency: Some(delay),
            ..LinkChange::default()
        })
    };
    let latencies = || selected.links.iter().map(|link| link.settings.latency);
    let (model, centre_us) = (LatencyModel::of(longest), centre_us(longest));
    let presets = [0, 1, 2, 5, 10, 20, 40, 60, 80, 120, 200, 400, 1_000];
    let mut presets = presets.map(|ms| model.around(ms * 1_000)).to_vec();
    presets.dedup();
    let models = LATENCY_MODELS.map(|model| {
        let delay = model.around(centre_us);
        ControlChoice {
            value: delay.to_string(),
            name: labels::latency_model(model).to_owned(),
            effect: set_latency(delay),
        }
    });
    let current = common_value(latencies().map(|delay| LatencyModel::of(delay).around(centre_us)));
    let latency = common_value(latencies());
    let slider = Control::slider(ControlId::Latency, latency, &presets, set_latency);
    // Without latency, all distributions are the same.
    if centre_us == 0 {
        return vec![slider];
    }
    let menu = Control::select(ControlId::LatencyModel, current, models.to_vec());
    vec![slider, menu]
}

/// The distribution from which message latencies are sampled.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LatencyModel {
    /// A fixed latency.
    Constant,
    /// Uniform between two bounds.
    Uniform,
    /// Log-normal: usually near the median, with a long tail.
    LogNormal,
}

const LATENCY_MODELS: [LatencyModel; 3] = [
    LatencyModel::Constant,
    LatencyModel::Uniform,
    LatencyModel::LogNormal,
];

impl LatencyModel {
    fn of(latency: DelayDistribution) -> LatencyModel {
        match latency.shape {
            DistributionShape::LogNormal => LatencyModel::LogNormal,
            DistributionShape::Uniform if latency.min_us == latency.max_us => {
                LatencyModel::Constant
            }
            DistributionShape::Uniform => LatencyModel::Uniform,
        }
    }

    /// Returns a distribution of this kind around `centre_us`: ±20% if uniform, ±50% if log-normal.
    fn around(self, centre_us: u64) -> DelayDistribution {
        let fifth = centre_us / 5;
        match self {
            LatencyModel::LogNormal if centre_us > 0 => {
                DelayDistribution::log_normal(centre_us / 2, centre_us * 3 / 2)
            }
            LatencyModel::Uniform if fifth > 0 => {
                DelayDistribution::between(centre_us - fifth, centre_us + fifth)
            }
            _ => DelayDistribution::exactly(centre_us),
        }
    }
}

fn centre_us(latency: DelayDistribution) -> u64 {
    u64::midpoint(latency.min_us, latency.max_us)
}
