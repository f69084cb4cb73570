//! Checks that the Raft side of the CRDT lab equals the client history of the same run, simulated
//! on its own.

use std::sync::Arc;

use raftworks_check::history::OperationStatus;
use raftworks_check::{LinearizabilityResult, OperationRecord};
use raftworks_labs::crdt::comparison::{APPS, CrdtComparison, ExampleApp, RequestRecord, compare};
use raftworks_scenario::{Run, Scenario, ScenarioWorld};
use raftworks_sim::{CommandKind, Invocation, Time};

use crate::clusters::{cluster_seeds, random_cluster};

fn completed_at(record: &OperationRecord) -> Option<Time> {
    match record.status {
        OperationStatus::Completed { at, .. } => Some(at.time),
        _ => None,
    }
}

/// Returns whether each write is accepted, in log order, and the final value.
fn model(app: ExampleApp, log: &[&OperationRecord]) -> (Vec<bool>, i64) {
    let count = i64::try_from(log.len()).unwrap();
    let (limit, value) = match app {
        ExampleApp::Likes => (count, count),
        ExampleApp::Seats => (100, 100 - count.min(100)),
        ExampleApp::Bank => (1, 100 - 80 * count.min(1)),
    };
    ((0..count).map(|earlier| earlier < limit).collect(), value)
}

/// Returns the number of requests that were checked.
fn check(scenario: Scenario, app: ExampleApp, case: &str) -> usize {
    let seed = scenario.seed;
    let until = scenario.until;
    let scenario = Arc::new(scenario);
    let comparison = compare(app, Run::new(Arc::clone(&scenario), seed));
    let requests = &comparison.histories[0].requests;
    let case = format!("{case}, {app:?}:\n{scenario}");

    // The comparison continues for a while after the scenario has ended.
    let executed = requests
        .iter()
        .filter_map(|request| request.execution.as_ref());
    let end = requests
        .iter()
        .filter_map(|request| request.responded_at)
        .chain(executed.map(|execution| execution.at))
        .fold(until, Time::max);
    let mut world = ScenarioWorld::new(scenario, seed);
    while world.next_event_by(end).is_some() {}

    let is_write = |record: &&OperationRecord| {
        matches!(&record.invocation, Invocation::Command(command)
            if *command.kind() != CommandKind::Get)
    };
    let writes: Vec<_> = world
        .history()
        .records()
        .filter(is_write)
        .filter(|record| record.invoked.time <= until)
        .collect();

    check_requests(requests, &writes, &case);
    check_results(&comparison, app, &writes, &case);
    check_counts(&comparison, &writes, &case);
    check_convergence(&comparison, &world, &case);
    requests.len()
}

fn check_requests(requests: &[RequestRecord], writes: &[&OperationRecord], case: &str) {
    assert_eq!(requests.len(), writes.len(), "{case}");
    for (request, write) in requests.iter().zip(writes) {
        let index = request.execution.as_ref().map(|execution| execution.order);
        assert_eq!(
            (request.client, request.sent_at, request.responded_at),
            (write.client, write.invoked.time, completed_at(write)),
            "{case}"
        );
        assert_eq!(
            index,
            write.effect.as_ref().map(|effect| effect.index.0),
            "{case}"
        );
    }
}

fn check_results(
    comparison: &CrdtComparison,
    app: ExampleApp,
    writes: &[&OperationRecord],
    case: &str,
) {
    let mut log = writes.to_vec();
    log.retain(|record| record.effect.is_some());
    log.sort_by_key(|record| record.effect.as_ref().map(|effect| effect.index));
    let (accepted, final_value) = model(app, &log);

    let mut responses: Vec<_> = comparison.histories[0]
        .requests
        .iter()
        .filter_map(|request| request.execution.as_ref())
        .map(|execution| (execution.order, execution.response.accepted))
        .collect();
    responses.sort_unstable();
    assert!(
        responses
            .iter()
            .map(|&(_, is_accepted)| is_accepted)
            .eq(accepted),
        "{case}"
    );

    let report = &comparison.reports[0];
    assert_eq!(report.final_value, final_value, "{case}");
    assert!(
        report.invariant_holds && report.conflicts.is_empty(),
        "{case}"
    );
    assert_ne!(
        report.linearizability,
        LinearizabilityResult::NotLinearizable,
        "{case}"
    );

    let latency_us =
        |record: &&OperationRecord| Some(completed_at(record)?.0 - record.invoked.time.0);
    assert_eq!(
        report.max_latency_us,
        writes.iter().filter_map(latency_us).max(),
        "{case}"
    );
}

fn check_counts(comparison: &CrdtComparison, writes: &[&OperationRecord], case: &str) {
    let Some(partition) = &comparison.partition else {
        return;
    };

    let during = partition.from..partition.until.unwrap_or(Time(u64::MAX));
    for (side, [raft, _]) in comparison.counts() {
        let is_counted = |request: &RequestRecord| {
            side.contains(&request.server) && during.contains(&request.sent_at)
        };
        let (answered, pending): (Vec<_>, Vec<_>) = comparison.histories[0]
            .requests
            .iter()
            .zip(writes)
            .filter(|(request, _)| is_counted(request))
            .partition(|(_, write)| completed_at(write).is_some());
        let reported = (raft.accepted + raft.rejected, raft.pending);
        assert_eq!(reported, (answered.len(), pending.len()), "{case}");
    }
}

/// Servers that have applied every write of the comparison must be reported as equal.
fn check_convergence(comparison: &CrdtComparison, world: &ScenarioWorld, case: &str) {
    let report = &comparison.reports[0];
    let last = comparison.histories[0]
        .requests
        .iter()
        .filter_map(|request| request.execution.as_ref())
        .map(|execution| execution.order)
        .max()
        .unwrap_or(0);
    let have_all = report
        .servers
        .iter()
        .filter_map(|id| world.host(*id))
        .all(|host| host.node().last_applied().0 >= last);
    assert!(report.converged || !have_all, "{case}");
}

#[test]
fn the_raft_side_equals_the_client_history() {
    let mut runs = 0;
    let mut requests = 0;
    for seed in cluster_seeds(12) {
        let cluster = random_cluster(seed);
        let app = APPS[usize::try_from(seed).unwrap() % APPS.len()];
        let case = format!("cluster {seed}");
        let name = app.name();
        let step_us = cluster.until.0 / 8;
        let faults = format!(
            "application {name}\nclient near 1 every {}us\nat {}us isolate 1\nat {}us heal\n\
             at {}us crash leader\nat {}us restart down\n",
            step_us / 3,
            2 * step_us,
            4 * step_us,
            5 * step_us,
            6 * step_us,
        );

        let scenario = Scenario::parse(&format!("{cluster}{faults}")).unwrap();
        requests += check(scenario, app, &case);
        runs += 1;
    }

    println!("{requests} requests in {runs} runs");
    assert!(requests > runs);
}
