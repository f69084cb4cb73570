//! Reads the current value of each picker from the world, in the words of the scenario language.
//!
//! A picker compares that text with the values of its choices. A state without a single value,
//! such as servers with different settings, is returned as a phrase for the user and matches no
//! choice. `None` hides the picker.

use raftworks_core::Config;
use raftworks_sim::notation::{DisplayMicros, OrOff, Percent};
use raftworks_sim::{DelayDistribution, DiskFault, DiskState, Link, LinkChange, LinkSettings};

use super::target::Target;
use crate::describe::STEADY_PERMILLE;
use crate::{i18n, t};

/// The least factor by which "Slow" exceeds the scenario's own latency.
const SLOWDOWN: u64 = 5;
/// The latency of a slow link. A round trip still fits into the default election timeout.
const SLOW_LINK_US: u64 = 60_000;
/// The latency of a slow disk.
const SLOW_DISK_US: u64 = 100_000;
const PPM_PER_PERMILLE: u32 = 1_000;

/// Returns the gaps in the pickers' lines that depend on the state of the world, with their values.
///
/// A choice replaces the current value, so it first repairs the faults that it does not mention.
pub(super) fn gaps(target: Target<'_>) -> [(&'static str, String); 4] {
    let settings = target.world.settings();
    let has_disk_fault = !disk_faults(target).is_empty();
    let repair_disk = if has_disk_fault {
        "disk {server} ok"
    } else {
        ""
    };

    let mut repair_links = LinkChange::default();
    for link in target.links() {
        add_differences(&mut repair_links, &link.settings, &normal_link(target));
    }

    [
        ("{slow-disk}", slow(settings.disk, SLOW_DISK_US)),
        ("{slow-link}", slow(settings.link.latency, SLOW_LINK_US)),
        ("{repair-disk}", repair_disk.to_owned()),
        ("{repair-links}", repair_links.to_string()),
    ]
}

fn slow(normal: DelayDistribution, min_us: u64) -> String {
    DisplayMicros(normal.max_us.saturating_mul(SLOWDOWN).max(min_us)).to_string()
}

pub(super) fn disk(target: Target<'_>) -> Option<String> {
    // Only a server has a disk.
    target.host()?;
    let faults = disk_faults(target);
    if faults.is_empty() {
        return Some(DiskFault::Healthy.to_string());
    }
    Some(i18n::join(faults, ", "))
}

fn disk_faults(target: Target<'_>) -> Vec<DiskFault> {
    let Some(host) = target.host() else {
        return Vec::new();
    };

    let disk = host.disk();
    let state = match disk.state() {
        DiskState::Healthy => None,
        DiskState::Stuck => Some(DiskFault::Stuck),
        DiskState::Full => Some(DiskFault::Full),
        DiskState::Failing => Some(DiskFault::Failing),
    };
    let faults = [
        state,
        disk.is_corrupt().then_some(DiskFault::Corrupt),
        disk.is_lying().then_some(DiskFault::Lying),
        disk.latency().map(DiskFault::Latency),
    ];
    faults.into_iter().flatten().collect()
}

pub(super) fn clock(target: Target<'_>) -> Option<String> {
    let clock = target.host()?.clock();
    Some(match clock.rate_permille() {
        _ if clock.is_steady(target.world.now()) => "reset".to_owned(),
        // A clock without drift is only unsteady while it catches up after a jump back.
        STEADY_PERMILLE => t!("choice-set-back").to_owned(),
        permille => format!("rate {}", Percent(permille * PPM_PER_PERMILLE)),
    })
}

pub(super) fn network(target: Target<'_>) -> Option<String> {
    let links = target.links();
    let Link { settings, .. } = links.first()?;
    if links.iter().any(|link| link.settings != *settings) {
        return Some(t!("choice-links-differ").to_owned());
    }

    let mut faults = LinkChange::default();
    add_differences(&mut faults, &normal_link(target), settings);
    Some(faults.to_string())
}

/// Returns the settings of a link with the scenario's latency and no faults.
fn normal_link(target: Target<'_>) -> LinkSettings {
    LinkSettings {
        latency: target.world.settings().link.latency,
        ..LinkSettings::default()
    }
}

/// Extends `change` so that it turns `from` into `to`.
fn add_differences(change: &mut LinkChange, from: &LinkSettings, to: &LinkSettings) {
    fn add<T: PartialEq + Copy>(change: &mut Option<T>, from: T, to: T) {
        if from != to {
            *change = Some(to);
        }
    }

    add(&mut change.latency, from.latency, to.latency);
    add(&mut change.loss_ppm, from.loss_ppm, to.loss_ppm);
    add(
        &mut change.duplicate_ppm,
        from.duplicate_ppm,
        to.duplicate_ppm,
    );
    add(&mut change.corrupt_ppm, from.corrupt_ppm, to.corrupt_ppm);
    add(&mut change.jitter_us, from.jitter_us, to.jitter_us);
    add(
        &mut change.stragglers,
        (from.straggler_ppm, from.straggler),
        (to.straggler_ppm, to.straggler),
    );
    add(&mut change.bandwidth, from.bandwidth, to.bandwidth);
    add(&mut change.capacity, from.capacity, to.capacity);
}

pub(super) fn pre_vote(target: Target<'_>) -> Option<String> {
    on_all_servers(target, |config| on_or_off(config.pre_vote))
}

pub(super) fn check_quorum(target: Target<'_>) -> Option<String> {
    on_all_servers(target, |config| on_or_off(config.check_quorum))
}

pub(super) fn lease(target: Target<'_>) -> Option<String> {
    on_all_servers(target, |config| {
        if config.lease_reads {
            format!("drift {}", Percent(config.max_clock_drift_ppm as u32))
        } else {
            on_or_off(false)
        }
    })
}

#[expect(clippy::unnecessary_wraps, reason = "the table needs one signature")]
pub(super) fn snapshots(target: Target<'_>) -> Option<String> {
    let entries = target.world.settings().options.snapshot_every;
    // `OrOff` writes 0 as "off".
    Some(OrOff(entries.unwrap_or(0)).to_string())
}

pub(super) fn election_timeout(target: Target<'_>) -> Option<String> {
    on_all_servers(target, |config| {
        DelayDistribution::between(
            config.election_timeout_min_us,
            config.election_timeout_max_us,
        )
        .to_string()
    })
}

pub(super) fn heartbeat(target: Target<'_>) -> Option<String> {
    on_all_servers(target, |config| {
        DisplayMicros(config.heartbeat_interval_us).to_string()
    })
}

/// Returns the value that the servers actually use, since each can override the cluster's.
fn on_all_servers(target: Target<'_>, value: fn(&Config) -> String) -> Option<String> {
    let settings = target.world.settings();
    let mut values = target
        .world
        .hosts()
        .iter()
        .map(|host| value(&settings.server_config(host.id())));

    let first = values.next()?;
    if values.any(|other| other != first) {
        return Some(t!("choice-servers-differ").to_owned());
    }
    Some(first)
}

fn on_or_off(is_on: bool) -> String {
    if is_on { "on" } else { "off" }.to_owned()
}
