//! The oracles for downtime and for the comparison of the replicas.

use raftworks_check::history::OperationStatus;
use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::replicas::ReplicaComparison;
use raftworks_sim::{CommitReason, Configuration, Host, Index, Note, SimNode, Term, Time};

use super::Tally;
use super::fork::{Probe, probe, timeout_us};

/// The commits and leaders of a run.
#[derive(Default)]
pub(crate) struct Commits {
    advances: Vec<CommitAdvance>,
    /// The times at which leaders applied entries of their own terms, and the last such entries.
    applies: Vec<(Time, (Term, Index))>,
    /// The leaders after each event, as a bit set of server IDs.
    leaders: Vec<u128>,
    /// The times of the events.
    times: Vec<Time>,
}

/// A moment at which a leader advanced its commit index.
struct CommitAdvance {
    time: Time,
    /// The shortest heartbeat interval of any server at that time.
    heartbeat_us: u64,
}

impl Commits {
    pub(crate) fn observe(&mut self, world: &ScenarioWorld) {
        let leaders = world.hosts().iter().filter(|host| host.is_leader());
        self.leaders
            .push(leaders.map(|host| 1 << host.id().0).sum());
        self.times.push(world.now());
        for leader in world.hosts().iter().filter(|host| host.is_leader()) {
            let node = leader.node();
            let entry = (node.term(), node.last_applied());
            let is_new = self.applies.last().is_none_or(|(_, last)| *last < entry);
            if is_new && node.log().term_at(node.last_applied()) == Some(node.term()) {
                self.applies.push((world.now(), entry));
            }
        }
        for (_, note) in &world.last_event().unwrap().notes {
            if let Note::CommitAdvanced {
                reason: CommitReason::Majority,
                ..
            } = note
            {
                let configs = world.hosts().iter().map(|host| host.node().config());
                let intervals = configs.map(|config| config.heartbeat_interval_us);
                self.advances.push(CommitAdvance {
                    time: world.now(),
                    heartbeat_us: intervals.min().unwrap(),
                });
            }
        }
    }

    pub(crate) fn last_advance(&self) -> Time {
        self.advances.last().map_or(Time(0), |advance| advance.time)
    }

    /// Returns the time of the event that ended the last leadership, unless there is a leader.
    pub(crate) fn leaderless_since(&self) -> Option<Time> {
        match self.leaders.iter().rposition(|&leaders| leaders != 0) {
            Some(last_led) => self.times.get(last_led + 1).copied(),
            None => Some(Time(0)),
        }
    }
}

pub(crate) fn check(world: &ScenarioWorld, commits: &Commits, tally: &mut Tally) {
    check_downtime(world, &probe(world, 10), commits, tally);
    check_steady_commits(world, commits, tally);
    check_replicas(world, tally);
}

/// Checks that a long series of commits, a heartbeat interval apart at most, is not all downtime.
fn check_steady_commits(world: &ScenarioWorld, commits: &Commits, tally: &mut Tally) {
    // With a rule disabled, a leader may commit entries that no client is waiting for.
    if !world.ever_disabled_rules().is_empty() {
        return;
    }
    let is_steady = |one: &CommitAdvance, next: &CommitAdvance| {
        next.time <= one.time.after_us(one.heartbeat_us)
    };
    for series in commits.advances.chunk_by(is_steady) {
        let (from, to) = (series[0].time, series[series.len() - 1].time);
        let heartbeat_us = series[0].heartbeat_us;
        let length_us = to.0 - from.0;
        // Commits answer no client unless the leader also applies entries.
        let has_applied = commits
            .applies
            .iter()
            .any(|(time, _)| (from..to).contains(time));
        if has_applied && length_us > timeout_us(world).max(4 * heartbeat_us) {
            tally.check(
                &format_args!("Unavailable despite commits from {from:?} to {to:?}"),
                world.downtime().unwrap().between(from, to) < length_us,
            );
        }
    }
}

/// Compares the outages with the clients' history.
fn check_downtime(world: &ScenarioWorld, probe: &Probe, commits: &Commits, tally: &mut Tally) {
    let later = &probe.world;
    let downtime = later.downtime().unwrap();
    // No write is both submitted and completed by a leader within one outage.
    let mut writes = world.history().records().filter_map(|record| {
        let OperationStatus::Completed { at, by, .. } = record.status else {
            return None;
        };
        let applied = record.effect.as_ref()?.at;
        let leaders = commits
            .leaders
            .get(applied.event as usize..=at.event as usize)?;
        let is_by_leader = leaders.iter().all(|leaders| leaders & 1 << by.0 != 0);
        is_by_leader.then_some((record.invoked.time, at.time))
    });
    let is_within_outage = |&(invoked, returned): &(Time, Time)| {
        let mut outages = downtime.outages();
        outages.any(|outage| outage.start < invoked && outage.end.is_none_or(|end| returned < end))
    };
    // With a rule disabled, a server may acknowledge a write that it has not committed.
    let write = writes
        .find(is_within_outage)
        .filter(|_| later.ever_disabled_rules().is_empty());
    tally.check(
        &format_args!("Outage despite the write {write:?}"),
        write.is_none(),
    );

    // A long period in which a write is waiting and nothing is committed or applied is downtime.
    let progress = |world: &ScenarioWorld| -> Vec<(Index, Index)> {
        let nodes = world.hosts().iter().map(Host::node);
        nodes
            .map(|node| (node.commit_index(), node.last_applied()))
            .collect()
    };
    // A write that waits in the queue of a slow server is late, although the leader makes progress.
    let is_queued = world.hosts().iter().any(|host| host.slow_us() > 0);
    if !probe.is_answered && progress(later) == progress(world) && !is_queued {
        let (from, to) = (world.now(), later.now());
        let uptime_us = to.0 - from.0 - downtime.between(from, to);
        let latency_us = 4 * world.settings().link.latency.max_us;
        let is_short = uptime_us <= 2 * timeout_us(world) + latency_us;
        tally.check(
            &format_args!("Uptime of {uptime_us}us without a write"),
            is_short,
        );
    }
}

fn check_replicas(world: &ScenarioWorld, tally: &mut Tally) {
    let comparison = ReplicaComparison::new(world);
    let reference = world.host(comparison.reference).unwrap().node();
    let members = reference.configuration().all();
    let members: Vec<&Host> = members.iter().map(|&id| world.host(id).unwrap()).collect();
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
        let lists = [
            &comparison.stopped,
            &comparison.conflicting,
            &comparison.diverged,
            &comparison.behind,
            &comparison.unapplied,
        ];
        let differs = |other: &&Host| {
            let are_comparable =
                other.is_running() && other.node().last_applied() == host.node().last_applied();
            are_comparable && !other.store().values().eq(host.store().values())
        };
        let is_behind = host.node().log().last().index < committed;
        match lists.iter().position(|list| list.contains(&host.id())) {
            Some(0) => !host.is_running(),
            Some(1) => conflict(host).is_some(),
            Some(2) => members.iter().any(differs),
            Some(3) => is_behind,
            Some(_) => !is_behind && host.node().last_applied() < committed,
            None => {
                host.is_running()
                    && conflict(host).is_none()
                    && host.node().last_applied() >= committed
                    && !members.iter().any(differs)
            }
        }
    };
    let first = members
        .iter()
        .filter(|host| host.is_running())
        .filter_map(|host| conflict(host))
        .min();
    let is_current = current_configurations(world).contains(&reference.configuration());
    let is_true = members.iter().all(is_right)
        && comparison.compared + comparison.stopped.len() == members.len()
        && first.unwrap_or_default() == comparison.first_conflict
        && (is_current || members.is_empty());
    tally.check(&comparison, is_true);
    if comparison.all_agree() {
        let has_values = |host: &&&Host| host.is_running();
        let stores: Vec<_> = members
            .iter()
            .filter(has_values)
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

/// Returns the configurations of the leaders and of the servers with the most up-to-date log.
fn current_configurations(world: &ScenarioWorld) -> Vec<&Configuration> {
    let nodes = || {
        let nodes = world.hosts().iter().map(Host::node);
        nodes.filter(|node| node.configuration().members().is_some())
    };
    let newest = nodes().map(|node| node.log().last()).max();
    let current = nodes().filter(|node| node.is_leader() || Some(node.log().last()) == newest);
    current.map(SimNode::configuration).collect()
}
