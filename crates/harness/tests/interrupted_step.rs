//! Tests the checks on a node that recovers the results of a step that it never finished.

use std::sync::Arc;

use raftworks_harness::{
    Adapter, Capabilities, EntryInfo, EntryKind, Input, Io, Membership, MembershipModel, RaftNode,
    Setup, Status,
};
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::external::External;

/// A server that commits and applies the addition of server 2 in a single step.
struct AddsVoter {
    has_added: bool,
}

impl RaftNode for AddsVoter {
    type Message = ();
    type Record = ();

    const NAME: &'static str = "adds a voter";
    const CAPABILITIES: Capabilities = Capabilities {
        reports_status: true,
        reports_log: true,
        persistence: true,
        forced_elections: true,
        membership: MembershipModel::OnApply,
        ..Capabilities::NONE
    };

    fn start(_: &Setup, disk: &[()], _: &mut Io<Self>) -> Self {
        let has_added = !disk.is_empty();
        AddsVoter { has_added }
    }

    fn step(&mut self, _: Input<()>, io: &mut Io<Self>) {
        self.has_added = true;
        io.write(());
        io.sync();
    }

    fn status(&self) -> Status {
        let index = u64::from(self.has_added);
        Status {
            term: index,
            commit_index: index,
            last_index: index,
            membership: self.has_added.then(|| Membership {
                voters: vec![1, 2],
                ..Membership::default()
            }),
            ..Status::default()
        }
    }

    fn entry(&self, _: u64) -> Option<EntryInfo> {
        let kind = EntryKind::Membership(None);
        Some(EntryInfo { term: 1, kind })
    }
}

/// Returns the worlds in which server 1 has recovered the change, for a cluster of `members`.
fn recovered_worlds(members: &str) -> Vec<ScenarioWorld> {
    let text = format!(
        "servers 3
        members {members}
        disk 10ms
        at 80ms timeout 1
        at 85ms crash 1 torn
        at 100ms restart 1
        until 200ms"
    );
    let scenario = Arc::new(Scenario {
        implementation: Some(External::new(Adapter::<AddsVoter>::new())),
        ..Scenario::parse(&text).unwrap()
    });

    let mut worlds = Vec::new();
    for seed in 0..20 {
        let mut world = ScenarioWorld::new(Arc::clone(&scenario), seed);
        while world.next_event_by(scenario.until).is_some() {}
        assert_eq!(world.node_error(), None);

        let has_recovered = world.hosts()[0].node().term().0 == 1;
        if has_recovered {
            worlds.push(world);
        }
    }

    assert!(!worlds.is_empty());
    worlds
}

#[test]
fn a_recovered_commit_needs_a_quorum_of_the_membership_before_the_crash() {
    for world in recovered_worlds("1") {
        assert_eq!(world.violations(), []);
    }
    for world in recovered_worlds("1 3") {
        assert_ne!(world.violations(), []);
    }
}
