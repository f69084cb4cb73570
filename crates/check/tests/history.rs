//! Tests for the client history recorded during a run.
//!
//! The history must be complete, log order must be a valid linearization of it, and a search that
//! ignores the log must reach the same verdict.

use std::collections::BTreeSet;
use std::sync::Arc;

use raftworks_check::history::{KeySearch, OperationStatus};
use raftworks_check::linearizability::{LinearizabilitySearch, RegisterOp, SearchVerdict};
use raftworks_check::{LinearizabilityResult, Property, ViolationDetail};
use raftworks_scenario::{Run, Scenario};
use raftworks_sim::{Client, CommandResult, Invocation, Time};

/// A scenario with every kind of client and several faults.
const BUSY: &str = "servers 5\nloss 5%\nduplicate 10%\nreorder on\noption snapshots 40\n\
    option lease drift 1%\noption pre-vote on\n\
    client pause 0ms..20ms timeout 80ms keys 4 zipf reads 30% log cas 40% duplicate 40% abandon 10%\n\
    client every 5ms..15ms outstanding 6 timeout 80ms keys 4 reads 40% index cas 30% duplicate 30% abandon 5%\n\
    client pause 5ms timeout 60ms keys 4 hot reads 50% lease cas 20% retry off\n\
    client pause 5ms timeout 60ms keys 4 reads 90% stale\n\
    at 2s crash leader\nat 3s restart down\nat 4s isolate leader\nat 5s heal\nat 6s transfer 1\n";

fn run_to(text: &str, seed: u64, time_us: u64) -> Run {
    let scenario = Arc::new(Scenario::parse(text).expect(text));
    let mut run = Run::new(scenario, seed);
    run.seek_time(Time(time_us));
    run
}

#[test]
fn log_order_and_search_both_show_linearizability() {
    for seed in 0..6 {
        let run = run_to(BUSY, seed, 7_000_000);
        let world = run.world();
        assert_eq!(world.violations(), []);
        assert!(world.suspicions().is_empty());

        let verdict = world.linearizability(0);
        assert_eq!(verdict.result, LinearizabilityResult::Linearizable);
        assert!(verdict.searched.is_empty(), "no search was needed");

        let history = world.history();
        let keys: BTreeSet<&str> = history
            .records()
            .map(|record| record.invocation.key())
            .collect();
        assert_eq!(keys.len(), 4);

        for key in keys {
            let mut search = KeySearch::new(history, key);
            assert!(search.calls().len() > 20);
            let explanation = search.finish(5_000_000);
            assert_eq!(
                explanation.result,
                LinearizabilityResult::Linearizable,
                "seed {seed}, key {key}: {} steps",
                explanation.steps
            );
        }
    }
}

#[test]
fn every_operation_is_recorded_with_its_outcome() {
    let run = run_to(BUSY, 3, 7_000_000);
    let world = run.world();
    let history = world.history();

    let mut open = 0;
    let mut answered = 0;
    let mut abandoned_count = 0;
    let mut applied_but_abandoned = 0;
    for (record, number) in history.records().zip(0..) {
        assert_eq!(record.number, number);
        let same = history.get_by_sequence(record.client, record.invocation.sequence());
        assert_eq!(same, Some(record));
        assert!(record.contacted.count() > 0);

        match &record.status {
            OperationStatus::Pending => open += 1,
            OperationStatus::Abandoned { at } => {
                assert!(*at > record.invoked);
                abandoned_count += 1;
                applied_but_abandoned += u32::from(record.effect.is_some());
            }
            OperationStatus::Failed { .. } => unreachable!("with all rules, nobody says so"),
            OperationStatus::Completed { at, outcome, .. } => {
                assert!(*at > record.invoked);
                answered += 1;
                if matches!(record.invocation, Invocation::Command(_)) {
                    let effect = record.effect.as_ref().expect("it took effect");
                    assert_eq!(effect.outcome, *outcome);
                } else {
                    assert_eq!(record.effect, None);
                    assert!(matches!(outcome, CommandResult::Value { .. }));
                }
            }
        }
    }

    let completed: u64 = world.clients().iter().map(Client::completed).sum();
    let abandoned: u64 = world.clients().iter().map(Client::abandoned).sum();
    assert_eq!((answered, abandoned_count), (completed, abandoned));
    let pending = world
        .clients()
        .iter()
        .map(|client| client.in_flight().len());
    assert_eq!(open, pending.sum::<usize>());
    assert!(
        applied_but_abandoned > 0,
        "some that were given up happened"
    );
}

#[test]
fn seeking_restores_the_history() {
    let mut run = run_to(BUSY, 5, 3_000_000);
    let early: Vec<_> = run.world().history().records().cloned().collect();

    run.seek_time(Time(7_000_000));
    assert!(run.world().history().len() > early.len() as u64);

    run.seek_time(Time(3_000_000));
    assert!(run.world().history().records().eq(&early));
}

/// Stale reads guarantee nothing, so the checker skips them. Checked like other reads, this one
/// would violate linearizability.
#[test]
fn stale_mode_reads_are_exempt_from_linearizability() {
    let text = "servers 3\nseed 4\nuntil 4s\nwhen leader name leader as old\n\
        then after 100ms write x=1\nthen when reply isolate old\nthen after 1s write x=2\n\
        then when reply read x stale to old\nexpect response x=1 by 4s\n";
    let run = run_to(text, 4, 4_000_000);
    let world = run.world();
    assert_eq!(world.violations(), []);
    assert_eq!(
        world.linearizability(0).result,
        LinearizabilityResult::Linearizable
    );

    let history = world.history();
    let records: Vec<_> = history.records().collect();
    assert_eq!(records.len(), 3);
    let OperationStatus::Completed { outcome, .. } = &records[2].status else {
        panic!("the read was answered");
    };
    let value = Some("1".into());
    assert_eq!(*outcome, CommandResult::Value { value });

    let mut calls = KeySearch::new(history, "x").calls().to_vec();
    assert_eq!(calls.len(), 2);

    // Add the stale read to the calls by hand.
    let RegisterOp::Write(one) = calls[0].op else {
        panic!("a write");
    };
    let mut read = calls[1];
    read.invoked = records[2].invoked.event;
    read.returned = records[2].returned().map(|moment| moment.event);
    read.op = RegisterOp::Read(one);
    calls.push(read);
    let verdict = LinearizabilitySearch::new(&calls).finish(1_000);
    assert!(
        matches!(&verdict, SearchVerdict::NotLinearizable { order, stuck: 2, .. } if *order == [0, 1])
    );

    let evaluations = world.evaluations(Property::Linearizability);
    assert_eq!(evaluations, 2, "the stale read is not judged");
}

/// Returns a scenario in which a deposed leader serves a read from its own state without confirming
/// its leadership.
fn unconfirmed_read_scenario(first: &str, second: &str) -> String {
    format!(
        "rule confirm-reads off\nservers 3\nlatency 10ms\ndisk 1ms\n\
         election-timeout 10s..11s\nheartbeat 1s\n\
         at 10ms timeout 1\nat 100ms write x={first}\nat 200ms isolate 1\n\
         at 210ms timeout 2\nat 300ms write x={second} to 2\nat 400ms read x to 1\n"
    )
}

#[test]
fn unconfirmed_read_is_flagged_by_log_order_and_confirmed_by_search() {
    let run = run_to(&unconfirmed_read_scenario("1", "2"), 4, 4_000_000);
    let world = run.world();
    let [suspicion] = world.suspicions() else {
        panic!("one suspicion: {:?}", world.suspicions());
    };
    assert!(matches!(
        suspicion.detail,
        ViolationDetail::StaleRead { .. }
    ));

    let explanation = &suspicion.analysis;
    assert_eq!(explanation.result, LinearizabilityResult::NotLinearizable);
    let history = world.history();
    let invocations = |numbers: &[u64]| -> Vec<String> {
        numbers
            .iter()
            .filter_map(|&number| history.get(number))
            .map(|record| record.invocation.to_string())
            .collect()
    };
    assert_eq!(invocations(&explanation.order), ["x=1", "x=2"]);
    let named =
        [explanation.stuck, explanation.conflict].map(|number| number.expect("it is named"));
    assert_eq!(invocations(&named), ["x?", "x=2"]);

    assert_eq!(world.violations().len(), 1);
    assert_eq!(world.violations()[0].property, Property::Linearizability);
    assert_eq!(world.violations()[0].event, suspicion.event);
    assert_eq!(
        world.linearizability(10_000).result,
        LinearizabilityResult::NotLinearizable
    );
}

/// The deposed leader's stale value happens to equal the new one. Log order does not explain the
/// read, but the history is still linearizable.
#[test]
fn unobservable_stale_read_is_cleared_by_search() {
    let run = run_to(&unconfirmed_read_scenario("1", "1"), 4, 4_000_000);
    let world = run.world();
    let [suspicion] = world.suspicions() else {
        panic!("one suspicion: {:?}", world.suspicions());
    };
    assert!(matches!(
        suspicion.detail,
        ViolationDetail::StaleRead { .. }
    ));
    assert_eq!(
        suspicion.analysis.result,
        LinearizabilityResult::Linearizable
    );
    assert_eq!(world.violations(), []);

    let verdict = world.linearizability(10_000);
    assert_eq!(verdict.result, LinearizabilityResult::Linearizable);
    assert_eq!(verdict.searched.len(), 1, "the log is no proof for x");
}

/// A leader that steps down reports a write as failed, and the next leader commits it.
/// Linearizability is violated as soon as a client reads the value.
#[test]
fn reading_a_failed_write_violates_linearizability() {
    let text = "servers 3\nrule step-down-is-no-failure off\nlatency 10ms\ndisk 20ms\n\
                election-timeout 10s..11s\nheartbeat 1s\nat 10ms timeout 1\n\
                at 200ms isolate 3\nat 200ms write x=1\nat 225ms timeout 2\nat 1s read x\n";
    let mut run = run_to(text, 1, 900_000);
    let record = run.world().history().get(0).expect("the write");
    assert!(matches!(record.status, OperationStatus::Failed { by, .. } if by.0 == 1));
    assert!(record.effect.is_some(), "the next leader committed it");
    assert_eq!(run.world().violations(), []);

    let verdict = run.world().linearizability(10_000);
    assert_eq!(
        verdict.result,
        LinearizabilityResult::Linearizable,
        "nobody has read it yet"
    );
    assert_eq!(verdict.searched.len(), 1, "the log is no proof for x");

    run.seek_time(Time(2_000_000));
    let world = run.world();
    let [violation] = world.violations() else {
        panic!("one violation: {:?}", world.violations());
    };
    assert_eq!(violation.property, Property::Linearizability);
    assert_eq!(
        world.linearizability(10_000).result,
        LinearizabilityResult::NotLinearizable
    );

    let failed = world
        .history()
        .records()
        .filter(|record| matches!(record.status, OperationStatus::Failed { .. }));
    assert_eq!(failed.count(), 1, "the write, and nothing else");
}

/// Without sessions, a state machine applies a duplicated command twice.
#[test]
fn state_machine_without_sessions_violates_exactly_once() {
    let text = "servers 3\nrule apply-once off\n\
                client pause 5ms timeout 200ms keys 1 cas 100% duplicate 50%\n";
    let run = run_to(text, 1, 3_000_000);
    let world = run.world();

    assert!(
        world
            .violations()
            .iter()
            .any(|violation| violation.property == Property::ExactlyOnce)
    );
    // After a duplicate is applied, no order that contains each command once can explain the
    // responses, so linearizability may fail too.
    assert!(world.violations().iter().all(|violation| matches!(
        violation.property,
        Property::ExactlyOnce | Property::Linearizability
    )));
}
