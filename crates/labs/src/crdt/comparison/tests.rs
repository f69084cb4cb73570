//! Tests of the availability and consistency of Raft and of CRDTs, across many seeds.

use std::sync::Arc;

use raftworks_check::LinearizabilityResult::{Linearizable, NotLinearizable};
use raftworks_scenario::{Run, Scenario, ScenarioWorld};
use raftworks_sim::DeliveryOutcome;

use super::*;

fn run(app: ExampleApp, scenario: Arc<Scenario>, seed: u64) -> CrdtComparison {
    let mut scenario = Arc::unwrap_or_clone(scenario);
    scenario.cluster.application = Some(app.name());
    compare(app, Run::new(Arc::new(scenario), seed))
}

const SEEDS: u64 = 8;

fn comparisons(app: ExampleApp) -> impl Iterator<Item = CrdtComparison> {
    let scenario = Arc::new(app.scenario().unwrap());
    (1..=SEEDS).map(move |seed| run(app, Arc::clone(&scenario), seed))
}

#[test]
fn added_server_gets_a_replica_in_both_systems() {
    let text = "servers 3\nclient near 1 every 200ms\nuntil 4s\nat 1s add server\n";
    let scenario = Arc::new(Scenario::parse(text).unwrap());
    for app in APPS {
        for report in run(app, Arc::clone(&scenario), 1).reports {
            assert!(report.converged && report.servers.len() == 4, "{app:?}");
        }
    }
}

/// Partitions five servers for ten seconds while clients keep sending requests to all of them.
#[test]
fn raft_minority_blocks_while_crdts_stay_available() {
    let clients = [1, 2, 3, 4, 5]
        .map(|id| format!("client near {id} every 200ms..400ms outstanding 64\n"))
        .concat();
    let text = format!("{clients}until 15s\nat 2s partition 1 2 | 3 4 5\nat 12s heal\n");
    let scenario = Arc::new(Scenario::parse(&text).unwrap());

    for app in APPS {
        let outcome = run(app, Arc::clone(&scenario), 1);
        let counts = outcome.counts_at(Time(12_000_000));
        let [(minority, [raft, crdt]), (_, [majority, others])] = counts[..] else {
            panic!("{counts:?}");
        };

        assert_eq!(minority, [ServerId(1), ServerId(2)]);
        assert!(
            raft.pending > 50 && raft.accepted + raft.rejected == 0,
            "{app:?}: {raft:?}"
        );
        assert!(
            majority.accepted + majority.rejected > 20,
            "{app:?}: {majority:?}"
        );
        assert!(
            crdt.max_latency_us.max(others.max_latency_us) < Some(100_000)
                && outcome.histories[1].unanswered() == 0,
            "{app:?}: {crdt:?} {others:?}"
        );
        if app == ExampleApp::Likes {
            assert!(crdt.rejected + others.rejected == 0);
        }

        let [raft, crdt] = &outcome.reports;
        assert_eq!((raft.linearizability, raft.converged), (Linearizable, true));
        assert!(
            crdt.converged,
            "{app:?}: all replicas are equal after healing"
        );
        // The account is already too low for a withdrawal when the partition begins.
        if app != ExampleApp::Bank {
            assert_eq!(crdt.linearizability, NotLinearizable, "{app:?}");
        }
        assert!(
            raft.invariant_holds && raft.conflicts.is_empty(),
            "{app:?}: {raft:?}"
        );
    }
}

#[test]
fn account_is_overdrawn_only_with_crdts() {
    for outcome in comparisons(ExampleApp::Bank) {
        let [raft, crdt] = &outcome.reports;
        assert_eq!((raft.final_value, raft.invariant_holds), (20, true));
        assert_eq!((crdt.final_value, crdt.invariant_holds), (-60, false));
        assert_eq!(
            crdt.conflicts,
            [1],
            "the second withdrawal overdraws the account"
        );
        assert_eq!(crdt.linearizability, NotLinearizable);

        let overdrawn =
            |history: &SystemHistory| history.values.iter().any(|change| change.value < 0);
        assert_eq!(outcome.histories.each_ref().map(overdrawn), [false, true]);
    }
}

/// Two of the applications keep their invariant without coordination, and one needs consensus.
#[test]
fn only_some_invariants_need_consensus() {
    for (app, needs_raft) in [
        (ExampleApp::Likes, false),
        (ExampleApp::Seats, false),
        (ExampleApp::Bank, true),
    ] {
        for outcome in comparisons(app) {
            let [raft, crdt] = &outcome.reports;
            assert!(raft.invariant_holds, "{app:?}: {raft:?}");
            let calls = outcome::to_calls(&outcome.histories[0].requests);
            assert_eq!(linearizability::check(app, &calls), Linearizable);
            assert_eq!(crdt.invariant_holds, !needs_raft, "{app:?}: {crdt:?}");
            assert!(raft.catch_up_us.is_some() && crdt.catch_up_us.is_some());
        }
    }
}

/// Demand far exceeds supply, so each server sells its share and then has to reject requests.
#[test]
fn no_seat_is_sold_twice() {
    let text = "until 8s\nclient near 1 every 20ms\nclient near 4 every 20ms\n\
                at 1s partition 1 2 | 3 4 5\nat 4s heal\n";
    let scenario = Arc::new(Scenario::parse(text).unwrap());
    for seed in 1..=SEEDS {
        let outcome = run(ExampleApp::Seats, Arc::clone(&scenario), seed);
        let sold = outcome.histories.each_ref().map(|history| {
            history
                .requests
                .iter()
                .filter_map(|request| request.execution.as_ref())
                .filter(|execution| execution.response.accepted)
                .count() as u64
        });

        // The three servers without clients may each be left with one seat.
        assert!(sold[0] == 100 && (97..=100).contains(&sold[1]), "{sold:?}");
        for (sold, report) in sold.into_iter().zip(&outcome.reports) {
            assert_eq!(report.final_value, 100 - sold.cast_signed());
            assert!(report.invariant_holds && report.conflicts.is_empty());
        }
    }
}

#[test]
fn same_seed_gives_the_same_digest() {
    let digest = |seed| {
        run(
            ExampleApp::Likes,
            Arc::new(ExampleApp::Likes.scenario().unwrap()),
            seed,
        )
        .reports[1]
            .digest
    };
    assert_eq!(digest(1), digest(1));
    assert_ne!(digest(1), digest(2));
}

/// The replicas converge despite crashes, pauses, partitions and message loss.
#[test]
fn replicas_converge_despite_faults() {
    let text = "loss 30%\nuntil 8s\nclient near 1 every 100ms\nclient near 3 every 100ms\n\
                at 1s crash 1\nat 2s partition 1 2 | 3 4 | 5\nat 3s restart 1\nat 3s crash 3\n\
                at 4s pause 4\nat 5s heal\nat 6s restart 3\nat 6s resume 4\n";
    let scenario = Arc::new(Scenario::parse(text).unwrap());
    for app in APPS {
        for seed in 1..=SEEDS {
            let outcome = run(app, Arc::clone(&scenario), seed);
            assert!(outcome.reports[1].converged, "{app:?}, seed {seed}");
            assert_eq!(outcome.reports[0].linearizability, Linearizable);

            let all_responded = outcome.histories[1]
                .requests
                .iter()
                .all(|request| request.responded_at.is_some());
            assert!(
                all_responded,
                "{app:?}, seed {seed}: everybody got an answer"
            );
        }
    }
}

/// Healing the partition early prevents the overdraft, so both systems end with the same balance.
#[test]
fn user_actions_apply_to_both_systems() {
    let mut run = Run::new(Arc::new(ExampleApp::Bank.scenario().unwrap()), 1);
    run.seek_time(Time(2_500_000));
    run.act(Time(2_500_000), raftworks_sim::Action::Heal);

    let outcome = compare(
        ExampleApp::Bank,
        Run::replay(run.scenario().clone(), 1, run.actions().to_vec()),
    );
    assert!(outcome.reports.iter().all(|report| report.invariant_holds));
    let values = outcome.reports.map(|report| report.final_value);
    assert_eq!(values, [20, 20]);
}

#[test]
fn permanent_partition_prevents_convergence() {
    let text = "until 4s\nclient near 4 every 100ms\nat 1s partition 1 2 | 3 4 5\n";
    let outcome = run(
        ExampleApp::Likes,
        Arc::new(Scenario::parse(text).unwrap()),
        1,
    );
    assert_eq!(
        outcome.reports.map(|report| report.converged),
        [false, false]
    );
}

fn parse(text: &str) -> Arc<Scenario> {
    Arc::new(Scenario::parse(text).unwrap())
}

#[test]
fn both_systems_see_the_same_delays_and_losses() {
    let mut world = ScenarioWorld::new(
        parse("application likes\nreorder on\nlatency 1ms..40ms\nloss 30%\n"),
        1,
    );

    let mut lost = 0;
    for _ in 0..2_000 {
        world.step();
        for message in world.in_flight_messages() {
            let with_raft =
                (message.outcome == DeliveryOutcome::Arrives).then_some(message.ends_at);
            let with_crdts =
                world.colocated_arrival_time(message.id.from, message.id.to, message.sent_at, 0);
            assert_eq!(with_raft, with_crdts);
            lost += usize::from(with_crdts.is_none());
        }
    }
    assert!(lost > 100);
}

#[test]
fn the_scenario_language_knows_every_application() {
    assert_eq!(
        APPS.map(ExampleApp::name),
        raftworks_sim::settings::APPLICATIONS
    );
}

#[test]
fn a_spare_server_does_not_hide_a_partition() {
    let text = "servers 4\nuntil 3s\nmembers 1 2 3\nat 1s partition 1 | 2 3\nat 2s heal\n";
    let partition = run(ExampleApp::Seats, parse(text), 1).partition.unwrap();
    assert_eq!(
        partition.sides,
        [vec![ServerId(1)], vec![ServerId(2), ServerId(3)]]
    );
}

/// A request that is in flight when the partition heals counts like any other.
#[test]
fn both_systems_count_the_same_requests() {
    for outcome in comparisons(ExampleApp::Seats) {
        for ms in (2_000..6_000).step_by(10) {
            for (_, counts) in outcome.counts_at(Time(ms * 1_000)) {
                let [raft, crdt] = counts.map(|side| side.accepted + side.rejected + side.pending);
                assert_eq!(raft, crdt);
            }
        }

        for (_, [raft, crdt]) in outcome.counts() {
            assert_eq!(raft.accepted, crdt.accepted);
        }
    }
}
