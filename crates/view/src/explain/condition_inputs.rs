//! Detects the events that can change the faults and obstacles of a cluster.
//!
//! Deriving those visits every link, whereas the state that they depend on takes one pass over the
//! servers. For example, a follower's log grows with every write, but it matters only while there
//! is no leader, when it decides who can win an election.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::world::availability::{Contribution, QuorumAnalysis};
use raftworks_sim::{
    Configuration, DiskState, EventKind, Host, Index, Mode, Position, ServerId, Term,
};

/// The inputs of [`Conditions`](super::run_history::Conditions) that can change without an action.
#[derive(Debug, Default)]
pub(super) struct ConditionInputs {
    cluster: ClusterInputs,
    /// Each server's configuration, which is too large to copy after every event.
    configurations: Vec<Configuration>,
}

#[derive(PartialEq, Debug, Default)]
struct ClusterInputs {
    servers: Vec<ServerInputs>,
    leaders: Vec<LeaderInputs>,
    has_violation: bool,
    is_attacked: bool,
}

#[derive(PartialEq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are only compared")]
struct ServerInputs {
    is_up: bool,
    is_paused: bool,
    is_clock_steady: bool,
    disk: DiskState,
    is_disk_corrupt: bool,
    can_vote: bool,
    may_campaign: bool,
    has_lost_data: bool,
    configuration_index: Index,
    is_configuration_committed: bool,
    is_configuration_compacted: bool,
    /// Number of leaders whose term is lower than the server's.
    older_leaders: usize,
    /// The end of the log, unless a running leader has the most up-to-date one.
    last: Option<Position>,
}

#[derive(PartialEq, Debug)]
struct LeaderInputs {
    id: ServerId,
    term: Term,
    last: Position,
    is_log_full: bool,
    transfer_target: Option<ServerId>,
    /// The followers that it suspects of having lost entries.
    regressed: Vec<ServerId>,
    /// The followers that have lost entries which it has counted.
    damaged: Vec<ServerId>,
}

impl ConditionInputs {
    /// Reads the inputs from `world`, and returns whether the conditions may have changed. Call
    /// this before the first event and after every event.
    pub(super) fn update(&mut self, world: &ScenarioWorld) -> bool {
        // Only actions change the links and the settings.
        let has_acted = world
            .last_event()
            .is_some_and(|event| matches!(event.kind, EventKind::Acted { .. }));
        let cluster = ClusterInputs::new(world);
        let configurations = world.hosts().iter().map(|host| host.node().configuration());
        if !has_acted && cluster == self.cluster && configurations.clone().eq(&self.configurations)
        {
            return false;
        }

        self.cluster = cluster;
        self.configurations = configurations.cloned().collect();
        true
    }
}

impl ClusterInputs {
    fn new(world: &ScenarioWorld) -> ClusterInputs {
        let hosts = world.hosts();
        let leaders: Vec<LeaderInputs> = hosts
            .iter()
            .filter(|host| host.is_leader())
            .map(|leader| LeaderInputs::new(world, leader))
            .collect();

        let logs_matter = !has_up_to_date_leader(hosts);
        ClusterInputs {
            servers: hosts
                .iter()
                .map(|host| ServerInputs::new(world, host, &leaders, logs_matter))
                .collect(),
            leaders,
            has_violation: !world.violations().is_empty(),
            is_attacked: world.is_attacked(),
        }
    }
}

/// Returns whether the [authority](QuorumAnalysis::authority) is a running leader, however the logs
/// of the followers compare with each other.
fn has_up_to_date_leader(hosts: &[Host]) -> bool {
    let newest = hosts.iter().max_by_key(|host| {
        let has_members = host.node().configuration().members().is_some();
        let last = host.node().log().last();
        (has_members, last, host.is_leader(), host.is_paused())
    });
    newest.is_some_and(|host| host.is_leader() && host.is_running())
}

impl ServerInputs {
    fn new(
        world: &ScenarioWorld,
        host: &Host,
        leaders: &[LeaderInputs],
        logs_matter: bool,
    ) -> ServerInputs {
        let node = host.node();
        let id = host.id();
        let configuration_index = node.configuration_index();
        let is_older = |leader: &&LeaderInputs| leader.term < node.term();
        ServerInputs {
            is_up: host.is_up(),
            is_paused: host.is_paused(),
            is_clock_steady: host.clock().is_steady(world.now()),
            disk: host.disk().state(),
            is_disk_corrupt: host.disk().is_corrupt(),
            can_vote: QuorumAnalysis::new(world).can_contribute(id, id, Contribution::Vote),
            may_campaign: node.may_campaign(),
            has_lost_data: host.lost_data_in().is_some(),
            configuration_index,
            is_configuration_committed: configuration_index <= host.committed(),
            is_configuration_compacted: configuration_index <= node.log().base().index,
            older_leaders: leaders.iter().filter(is_older).count(),
            last: logs_matter.then(|| node.log().last()),
        }
    }
}

impl LeaderInputs {
    fn new(world: &ScenarioWorld, leader: &Host) -> LeaderInputs {
        let node = leader.node();
        let mut regressed = Vec::new();
        let mut damaged = Vec::new();
        for progress in node.followers() {
            if progress.mode == Mode::Regressed {
                regressed.push(progress.id);
            } else if let Some(host) = world.host(progress.id)
                && host.lost_data_in().is_some()
                && host.node().log().last().index < progress.match_index
            {
                damaged.push(progress.id);
            }
        }

        LeaderInputs {
            id: leader.id(),
            term: node.term(),
            last: node.log().last(),
            is_log_full: node.log().len() >= node.config().max_log_entries,
            transfer_target: node.transfer_target(),
            regressed,
            damaged,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    #[test]
    fn few_events_of_a_large_cluster_change_the_inputs() {
        for faults in [
            "at 500ms crash leader; at 1s restart down",
            "at 500ms isolate leader",
            "at 500ms partition 1 2 3 4 5 6 7 8 9 10 | rest",
            "at 1ms campaign 1; at 500ms crash 11 12 13 14 15 16 17 18 19 20",
        ] {
            let text = format!("servers 20; client pause 20ms timeout 100ms; {faults}");
            let mut run = run_of(&text.replace("; ", "\n"), 0);
            let mut inputs = ConditionInputs::default();
            let mut changes = 0;
            while run.next_event_by(raftworks_sim::Time(3_000_000)).is_some() {
                changes += u64::from(inputs.update(run.world()));
            }

            let events = run.moment();
            assert!(20 * changes < events, "{changes} of {events}: {faults}");
        }
    }
}
