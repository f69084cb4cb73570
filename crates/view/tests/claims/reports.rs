//! The oracles for outages, the longest wait, the requests given up and the comparison of the
//! replicas.

use std::collections::BTreeMap;

use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::action_impact::{ImpactReport, ReportStart};
use raftworks_scenario::analysis::replicas::ReplicaComparison;
use raftworks_sim::{ClientId, Host, Index, Time};

use super::Tally;
use super::fork::leaders;
use super::status::{available_voters, current_configurations, stores_writes};

/// The waits of a run, measured by watching the clients instead of reading the history.
#[derive(Default)]
pub(crate) struct Waits {
    /// The start of each request in flight, by client and sequence number.
    pending: BTreeMap<(ClientId, u64), Time>,
    /// The time at which a leader was first working.
    startup_end: Option<Time>,
    longest_us: u64,
    /// The longest wait, without those for the first working leader.
    longest_after_startup_us: Option<u64>,
}

impl Waits {
    pub(crate) fn observe(&mut self, world: &ScenarioWorld) {
        let now = world.now();
        if world.downtime().unwrap().outage_start().is_none() {
            self.startup_end.get_or_insert(now);
        }

        let before = std::mem::take(&mut self.pending);
        for client in world.clients() {
            for operation in client.in_flight() {
                let key = (client.id(), operation.invocation.sequence());
                let start = before.get(&key).copied().unwrap_or(now);
                self.pending.insert(key, start);
            }
        }

        for (&(client, _), &start) in before.iter().chain(&self.pending) {
            self.longest_us = self.longest_us.max(now.0 - start.0);

            let timeout_us = world.clients()[client.0 as usize].settings().timeout_us;
            if let Some(startup_end) = self.startup_end
                && (start >= startup_end || now.0 > startup_end.0 + timeout_us)
            {
                let wait_us = now.0 - start.max(startup_end).0;
                self.longest_after_startup_us = self.longest_after_startup_us.max(Some(wait_us));
            }
        }
    }
}

pub(crate) fn check(world: &ScenarioWorld, waits: &Waits, tally: &mut Tally) {
    check_outage(world, tally);
    check_replicas(world, tally);

    let report = ImpactReport::measure(world, ReportStart::default(), world.now());
    let wait_us = report
        .requests
        .longest_wait
        .map_or(0, |wait| wait.length_us);
    tally.check(
        &format_args!("Wait of {wait_us}us"),
        wait_us == waits.longest_after_startup_us.unwrap_or(waits.longest_us),
    );

    // The clients keep their own counts, apart from the history.
    let mut abandoned = 0;
    for client in world.clients() {
        abandoned += client.abandoned();
    }
    tally.check(
        &format_args!("Abandoned {} requests", report.requests.abandoned),
        report.requests.abandoned as u64 == abandoned,
    );
}

/// Checks that an outage is in progress exactly if no leader is working.
fn check_outage(world: &ScenarioWorld, tally: &mut Tally) {
    let is_outage = world.downtime().unwrap().outage_start().is_some();
    // A leader without a no-op may be working although it has committed nothing.
    let may_lack_noop = world
        .ever_disabled_rules()
        .iter()
        .any(|rule| rule.name() == "noop");
    // A match index beyond a follower's log can also be forged or optimistic, and then is no loss.
    let may_overstate_match = world.is_attacked() || !world.ever_disabled_rules().is_empty();

    let has_working_leader = leaders(world).into_iter().any(|id| {
        let leader = world.host(id).unwrap();
        let node = leader.node();
        let mut available = available_voters(world, id);
        if may_overstate_match && !is_outage {
            let is_overstated = |host: &&Host| {
                let progress = node.follower(host.id());
                progress
                    .is_some_and(|progress| progress.match_index > host.node().log().last().index)
            };
            available.extend(world.hosts().iter().filter(is_overstated).map(Host::id));
        }

        let missing = node.configuration().missing(|id| available.contains(&id));
        let has_committed = node.log().term_at(node.commit_index()) == Some(node.term());
        stores_writes(leader)
            && node.transfer_target().is_none()
            && (has_committed || (may_lack_noop && !is_outage))
            && missing.is_empty()
    });

    let statement = if is_outage { "Outage" } else { "Working" };
    tally.check(&statement, is_outage != has_working_leader);
}

fn check_replicas(world: &ScenarioWorld, tally: &mut Tally) {
    let comparison = ReplicaComparison::new(world);
    let reference = world.host(comparison.reference).unwrap().node();
    let members: Vec<&Host> = reference
        .configuration()
        .all()
        .iter()
        .map(|&id| world.host(id).unwrap())
        .collect();
    let known = |host: &Host| host.committed().max(host.node().log().base().index);
    let committed = members
        .iter()
        .map(|host| known(host))
        .max()
        .unwrap_or_default();

    let conflict = |host: &Host| {
        (1..=reference.log().last().index.0)
            .map(Index)
            .find(|&index| {
                let terms = (
                    host.node().log().term_at(index),
                    reference.log().term_at(index),
                );
                matches!(terms, (Some(one), Some(other)) if one != other)
            })
    };

    let is_right = |host: &&Host| {
        let id = host.id();
        let differs = |other: &&Host| {
            let are_comparable =
                other.is_running() && other.node().last_applied() == host.node().last_applied();
            are_comparable
                && conflict(other).is_none()
                && !other.store().values().eq(host.store().values())
        };
        let is_behind = host.node().log().last().index < committed;

        if comparison.stopped.contains(&id) {
            !host.is_running()
        } else if comparison.conflicting.contains(&id) {
            conflict(host).is_some()
        } else if comparison.diverged.contains(&id) {
            let mut listed = members
                .iter()
                .filter(|other| comparison.diverged.contains(&other.id()));
            listed.any(differs)
        } else if comparison.behind.contains(&id) {
            is_behind
        } else if comparison.unapplied.contains(&id) {
            !is_behind && host.node().last_applied() < committed
        } else {
            host.is_running()
                && conflict(host).is_none()
                && host.node().last_applied() >= committed
                && !members.iter().any(differs)
        }
    };

    let first_conflict = members
        .iter()
        .filter(|host| host.is_running())
        .filter_map(|host| conflict(host))
        .min();
    let is_current = current_configurations(world).contains(&reference.configuration());
    let is_true = members.iter().all(is_right)
        && comparison.compared + comparison.stopped.len() == members.len()
        && first_conflict.unwrap_or_default() == comparison.first_conflict
        && (is_current || members.is_empty());
    tally.check(&comparison, is_true);

    if comparison.all_agree() {
        let stores: Vec<_> = members
            .iter()
            .filter(|host| host.is_running())
            .map(|host| host.store())
            .collect();
        let are_equal = stores
            .windows(2)
            .all(|pair| pair[0].values().eq(pair[1].values()));
        // With a rule disabled, a server may apply entries that are not committed.
        let is_true = are_equal || !world.ever_disabled_rules().is_empty();
        tally.check(&format_args!("Agree {comparison:?}"), is_true);
    }
}
