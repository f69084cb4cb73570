//! The requests that end a run. They reveal lost commands, and a cluster that serves no reads.

use std::collections::BTreeSet;
use std::sync::Arc;

use raftworks_check::history::OperationStatus;
use raftworks_check::{Property, ViolationDetail};
use raftworks_core::Time;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{Action, ClientId, ReadMode};

use super::{Filter, MAX_EVENTS, Monitor};
use crate::target::ShrinkTarget;

/// The key that the recovery phase writes. No workload uses it, so those writes hide no lost one.
pub(crate) const RECOVERY_KEY: &str = "w";

/// Returns the scenario of a finished run with a recovery phase added, if that shows the loss of an
/// acknowledged command.
///
/// A scenario can end between the acknowledgment of a command and its application. Only a later
/// command tells whether it is slow or lost, so a copy of the cluster is healed and gets one.
pub fn reveal_lost_command(world: &ScenarioWorld) -> Option<Arc<Scenario>> {
    if !world.awaits_acknowledged_command() || world.abort_reason().is_some() {
        return None;
    }

    let mut copy = world.clone();
    let start = world.now().max(world.scenario().until).after_us(1_000);
    copy.append_step(start, Action::SettleAll);
    abandon_requests(&mut copy, start);
    copy.append_step(start, recovery_write("last"));

    // Other failures are beyond the user's scenario, so the copy continues for as long as it can.
    let filter = Filter {
        only: Some(ShrinkTarget::Violates(Property::RunsOn)),
        ..Filter::default()
    };
    let mut monitor = Monitor::new(&filter, MAX_EVENTS);
    while copy.awaits_acknowledged_command() && monitor.step(&mut copy, start) {}

    let loss = copy.violations()[world.violations().len()..]
        .iter()
        .find(|violation| matches!(violation.detail, ViolationDetail::LostCommand { .. }))?;
    Some(Arc::new(Scenario {
        seed: world.seed(),
        until: loss.time.max(start),
        ..copy.extended_scenario().clone()
    }))
}

pub(crate) fn recovery_write(value: &str) -> Action {
    Action::Write {
        key: RECOVERY_KEY.to_owned(),
        value: value.to_owned(),
        to: None,
    }
}

/// Reads each key on which an operation was acknowledged, so that a client sees a lost write. Then
/// reads once outside the log, if the implementation declares that.
pub(crate) fn read_back(world: &mut ScenarioWorld, monitor: &mut Monitor<'_>) {
    // A random scenario has too few events for the history to evict a request.
    let keys: BTreeSet<String> = world
        .history()
        .records()
        .filter(|record| matches!(record.status, OperationStatus::Completed { .. }))
        .map(|record| record.invocation.key().to_owned())
        .collect();
    if keys.is_empty() {
        return;
    }

    // A leader may refuse the final read, outside the log, until it has committed a command of its
    // own. Reads through the log are commands, so delay them until the leader is established.
    let has_reads = world.capabilities().is_some_and(|declared| declared.reads);
    let earliest = if has_reads {
        monitor.recovery.established_at(world)
    } else {
        world.now()
    };
    let start = earliest.after_us(1);

    // Every implementation serves reads through its log, and the liveness check waits for them.
    abandon_requests(world, start);
    for key in keys {
        world.append_step(start, read(key, ReadMode::Log));
    }
    while monitor.step(world, start) {}

    if has_reads && monitor.may_serve_requests() && monitor.recovery.owes_reads(world) {
        let start = world.now().after_us(1);
        world.append_step(start, read(RECOVERY_KEY.to_owned(), ReadMode::Index));
        while monitor.step(world, start) {}
    }
}

fn read(key: String, mode: ReadMode) -> Action {
    Action::Read {
        key,
        mode,
        to: None,
    }
}

/// Abandons the user's requests. A read that is refused forever would hold up all later ones.
fn abandon_requests(world: &mut ScenarioWorld, time: Time) {
    let user = &world.clients()[ClientId::USER.0 as usize];
    for _ in 0..user.current().into_iter().chain(user.queued()).count() {
        world.append_step(time, Action::Abandon(ClientId::USER));
    }
}
