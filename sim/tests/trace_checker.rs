//! Tests for the trace checker, which checks Raft's invariants against a recorded sequence of
//! server states, such as one from another Raft implementation.
//!
//! Each invariant has legal traces that pass, and at least one trace that violates only that
//! invariant, at a known line.

use std::sync::Arc;

use raftworks_sim::fuzz::swarm;
use raftworks_sim::trace::{
    AppliedCommand, ClusterObserver, INVARIANTS, Invariant, InvariantResult, InvariantStatus,
    LogSuffix, MissingData, Observation, ObservedRole, ObservedVoters, SnapshotEnd, TraceChecker,
};
use raftworks_sim::{Action, Run, Scenario};

fn of(server: &str) -> Observation {
    Observation {
        server: Arc::from(server),
        ..Observation::default()
    }
}

fn term(server: &str, term: u64) -> Observation {
    Observation {
        term: Some(term),
        ..of(server)
    }
}

fn leads(server: &str, in_term: u64) -> Observation {
    Observation {
        role: Some(ObservedRole::Leader),
        ..term(server, in_term)
    }
}

fn follows(server: &str, in_term: u64) -> Observation {
    Observation {
        role: Some(ObservedRole::Follower),
        ..term(server, in_term)
    }
}

fn votes(server: &str, in_term: u64, candidate: &str) -> Observation {
    Observation {
        voted_for: Some(Some(Arc::from(candidate))),
        ..term(server, in_term)
    }
}

fn log(server: &str, from: u64, terms: &[u64]) -> Observation {
    let terms = terms.to_vec();
    Observation {
        log: Some(LogSuffix { from, terms }),
        ..of(server)
    }
}

fn ends(server: &str, last: u64) -> Observation {
    Observation {
        last_index: Some(last),
        ..of(server)
    }
}

fn commits(server: &str, index: u64) -> Observation {
    Observation {
        commit_index: Some(index),
        ..of(server)
    }
}

fn applies(server: &str, index: u64, value: &str) -> Observation {
    Observation {
        applied: vec![AppliedCommand {
            index,
            value: Arc::from(value),
        }],
        last_applied: Some(index),
        ..of(server)
    }
}

fn sampled(server: &str) -> Observation {
    Observation {
        sampled: true,
        ..of(server)
    }
}

fn restarts(server: &str) -> Observation {
    Observation {
        started: true,
        ..of(server)
    }
}

/// Returns the startup observation of one server in an empty three-server cluster.
fn starts_empty(server: &str) -> Observation {
    let voters = ["a", "b", "c"].map(Arc::from).to_vec();
    Observation {
        voted_for: Some(None),
        log: log(server, 1, &[]).log,
        members: Some([ObservedVoters::majority(voters)].into()),
        ..Observation {
            term: Some(0),
            ..restarts(server)
        }
    }
}

/// Returns a trace in which servers a, b and c start, followed by `and_then`.
fn three_servers(and_then: &[Observation]) -> Vec<Observation> {
    let mut all = vec![starts_empty("a"), starts_empty("b"), starts_empty("c")];
    all.extend_from_slice(and_then);
    all
}

fn installs(server: &str, index: u64, term: u64) -> Observation {
    Observation {
        snapshot: Some(SnapshotEnd { index, term }),
        ..of(server)
    }
}

fn check_trace(observations: &[Observation]) -> Vec<InvariantResult> {
    let mut review = TraceChecker::new();
    for (observation, line) in observations.iter().zip(1..) {
        review.observe(line, observation);
    }
    review.finish()
}

/// Returns each violated invariant with the line of its first violation.
fn violated(observations: &[Observation]) -> Vec<(Invariant, u64)> {
    let results = check_trace(observations).into_iter();
    let violated = results.filter_map(|result| match result.verdict {
        InvariantStatus::Violated {
            violations: breaches,
        } => Some((result.invariant, breaches[0].line)),
        _ => None,
    });
    violated.collect()
}

fn held(observations: &[Observation]) -> Vec<Invariant> {
    let results = check_trace(observations).into_iter();
    let held = results.filter(|result| matches!(result.verdict, InvariantStatus::Held { .. }));
    held.map(|result| result.invariant).collect()
}

#[test]
fn each_invariant_is_violated_in_isolation_at_the_expected_line() {
    let cases: [(Invariant, Vec<Observation>); 17] = [
        (
            Invariant::ElectionSafety,
            vec![leads("a", 1), term("a", 2), leads("b", 1)],
        ),
        (
            Invariant::ElectedByMajority,
            three_servers(&[votes("a", 1, "a"), votes("b", 1, "b"), leads("a", 1)]),
        ),
        (
            Invariant::CommittedByMajority,
            three_servers(&[
                votes("a", 1, "a"),
                votes("b", 1, "a"),
                leads("a", 1),
                log("a", 1, &[1]),
                commits("a", 1),
            ]),
        ),
        (
            Invariant::CommittedByMajority,
            three_servers(&[
                log("b", 1, &[1]),
                votes("a", 2, "a"),
                votes("c", 2, "a"),
                leads("a", 2),
                log("a", 1, &[2]),
                commits("a", 1),
            ]),
        ),
        (
            Invariant::OneVote,
            vec![votes("a", 1, "b"), restarts("a"), votes("a", 1, "c")],
        ),
        (Invariant::TermMonotonic, vec![term("a", 3), term("a", 2)]),
        (
            Invariant::LeaderAppendOnly,
            vec![leads("a", 1), log("a", 1, &[1, 1]), log("a", 2, &[])],
        ),
        (
            Invariant::LeaderAppendOnly,
            vec![leads("a", 1), ends("a", 5), ends("a", 4)],
        ),
        (
            Invariant::LogMatching,
            vec![
                log("a", 1, &[1, 2]),
                log("b", 1, &[1]),
                log("c", 1, &[2, 2]),
            ],
        ),
        (
            Invariant::LogMatching,
            vec![installs("a", 7, 2), log("a", 8, &[3]), log("b", 7, &[1, 3])],
        ),
        (
            Invariant::LeaderCompleteness,
            vec![
                leads("a", 1),
                log("a", 1, &[1, 1]),
                commits("a", 2),
                log("b", 1, &[1]),
                leads("b", 2),
            ],
        ),
        (
            Invariant::CommitsAgree,
            vec![
                term("a", 2),
                log("a", 1, &[1]),
                commits("a", 1),
                log("b", 1, &[2]),
                commits("b", 1),
            ],
        ),
        (
            Invariant::CommitIndexMonotonic,
            vec![commits("a", 5), commits("a", 4)],
        ),
        (
            Invariant::IndicesInOrder,
            vec![ends("a", 3), commits("a", 4)],
        ),
        (
            Invariant::IndicesInOrder,
            vec![commits("a", 3), applies("a", 4, "x")],
        ),
        (
            Invariant::IndicesInOrder,
            vec![applies("a", 4, "x"), applies("a", 3, "y")],
        ),
        (
            Invariant::StateMachineSafety,
            vec![applies("a", 1, "x=1"), applies("b", 1, "x=2")],
        ),
    ];
    for (claim, observations) in &cases {
        let last = observations.len() as u64;
        assert_eq!(
            violated(observations),
            [(*claim, last)],
            "{observations:#?}"
        );
    }
    for claim in INVARIANTS {
        assert!(
            cases.iter().any(|(other, _)| *other == claim),
            "{claim:?} has no case"
        );
    }
}

/// These traces look suspicious but are legal in Raft.
#[test]
fn legal_traces_have_no_violations() {
    let cases: [(&str, Vec<Observation>); 9] = [
        (
            "a commit index is no promise beyond a restart",
            vec![commits("a", 5), restarts("a"), commits("a", 0)],
        ),
        (
            "a term that was in memory only is forgotten by a crash",
            vec![term("a", 3), restarts("a"), term("a", 2)],
        ),
        (
            "followers remove entries that conflict",
            vec![term("a", 2), log("a", 1, &[1, 1]), log("a", 2, &[2])],
        ),
        (
            "a former leader removes entries, too",
            vec![
                leads("a", 1),
                log("a", 1, &[1, 1]),
                follows("a", 2),
                log("a", 2, &[2]),
            ],
        ),
        (
            "a leader of an old term commits late: a later leader need not have it",
            vec![
                log("a", 1, &[1]),
                leads("a", 3),
                log("b", 1, &[]),
                leads("b", 2),
                commits("a", 1),
            ],
        ),
        (
            "a wiped disk begins anew",
            vec![
                votes("a", 4, "b"),
                log("a", 1, &[1, 4]),
                Observation {
                    wiped: true,
                    ..restarts("a")
                },
                term("a", 0),
                log("a", 1, &[]),
            ],
        ),
        (
            "a log that is sent again up to its end is the same log",
            vec![leads("a", 1), log("a", 1, &[1, 1]), log("a", 1, &[1, 1, 1])],
        ),
        (
            "whoever is looked at now and then got more in between",
            vec![
                sampled("a"),
                log("a", 1, &[1, 1]),
                commits("a", 1),
                commits("a", 3),
                applies("a", 3, "x"),
                log("b", 1, &[1, 2]),
                leads("b", 2),
                commits("b", 2),
                commits("a", 2),
            ],
        ),
        (
            "a snapshot that the log has already changes nothing",
            vec![
                leads("a", 1),
                log("a", 1, &[1, 1]),
                installs("a", 1, 1),
                log("a", 3, &[1]),
            ],
        ),
    ];
    for (why, observations) in cases {
        assert_eq!(violated(&observations), [], "{why}");
    }
}

fn at(time_us: u64, seen: Observation) -> Observation {
    Observation {
        time_us: Some(time_us),
        ..seen
    }
}

/// A sampled server may have done things that the trace omits. An observation that comes later,
/// with no timestamp or an equal one, may also describe something that happened earlier.
#[test]
fn unverifiable_majority_is_inconclusive() {
    let elected = [votes("a", 1, "a"), votes("b", 1, "a"), leads("a", 1)];
    let commits = [log("a", 1, &[1]), commits("a", 1)];
    let trace_of = |and_then: &[&[Observation]]| three_servers(&and_then.concat());
    let untimed = trace_of(&[&elected, &commits, &[log("b", 1, &[1])]]);
    let unwatched = trace_of(&[&[sampled("c")], &elected, &commits]);
    let has = |index, name| MissingData::Entry {
        index,
        voters: vec![Arc::from(name)],
    };
    for (observations, expected) in [(untimed, MissingData::Order), (unwatched, has(1, "c"))] {
        assert_eq!(violated(&observations), []);
        let results = check_trace(&observations).into_iter();
        let mut inconclusive = results.filter_map(|result| result.inconclusive);
        let only = inconclusive
            .next()
            .expect("one result should be inconclusive");
        assert_eq!((only.count, only.missing), (1, expected));
        assert_eq!(inconclusive.next(), None);
    }

    let timed = |of_b: u64| {
        let mut all = three_servers(&elected);
        all.extend(commits.clone().map(|seen| at(10, seen)));
        all.push(at(of_b, log("b", 1, &[1])));
        violated(&all)
    };
    assert_eq!(timed(10), [], "at the same time");
    assert_eq!(timed(11), [(Invariant::CommittedByMajority, 8)], "later");
}

/// In a joint configuration, a quorum needs a majority of both the old and the new voters.
#[test]
fn joint_configuration_needs_both_majorities_to_elect() {
    let groups = [["a", "b", "c"], ["a", "d", "e"]];
    let groups = groups.map(|names| ObservedVoters::majority(names.map(Arc::from).to_vec()));
    let joint = |name| Observation {
        members: Some(groups.clone().into()),
        ..starts_empty(name)
    };
    let begin = ["a", "b", "c", "d", "e"].map(joint);
    let outcome = |second: &str, third: &str| {
        let mut all = begin.to_vec();
        all.extend([
            votes("a", 1, "a"),
            votes(second, 1, "a"),
            votes(third, 1, "a"),
        ]);
        all.push(leads("a", 1));
        violated(&all)
    };
    assert_eq!(outcome("b", "d"), []);
    assert_eq!(outcome("b", "c"), [(Invariant::ElectedByMajority, 9)]);
    assert_eq!(outcome("e", "d"), [(Invariant::ElectedByMajority, 9)]);
}

/// An invariant is reported as holding only if the trace has the data to check it.
#[test]
fn invariants_without_data_are_not_checked() {
    assert_eq!(held(&[]), []);
    assert_eq!(held(&[leads("a", 1)]), [Invariant::ElectionSafety]);
    assert_eq!(
        held(&[commits("a", 1), commits("a", 2)]),
        [Invariant::CommitIndexMonotonic]
    );
    // A last index reveals nothing about the contents of the log.
    let ends = [
        leads("a", 1),
        ends("a", 4),
        commits("a", 4),
        ends("b", 4),
        leads("b", 2),
    ];
    assert!(!held(&ends).contains(&Invariant::LeaderCompleteness));
    assert!(!held(&ends).contains(&Invariant::CommitsAgree));
}

/// Extreme terms and indexes must not cause an overflow.
#[test]
fn extreme_values_do_not_overflow() {
    let max = (1 << 62) - 1;
    let hostile = [
        log("a", max, &[max; 3]),
        ends("a", max),
        commits("a", max),
        applies("a", max, ""),
        installs("a", max, max),
        log("a", 0, &[0]),
        leads("a", max),
        ends("a", 0),
        leads("b", 0),
        log("b", max, &[]),
        commits("b", 0),
    ];
    assert!(!violated(&hostile).is_empty());
}

/// Runs a scenario to its end and passes its observations to the trace checker.
fn run_and_check(scenario: Scenario, seed: u64) -> (Run, Vec<InvariantResult>) {
    let until = scenario.until;
    let mut run = Run::new(Arc::new(scenario), seed);
    let mut review = TraceChecker::new();
    let (mut watch, first) = ClusterObserver::new(run.world());
    for seen in &first {
        review.observe(0, seen);
    }
    while run.next_event_by(until).is_some() {
        for seen in &watch.observe(run.world()) {
            review.observe(run.moment(), seen);
        }
    }
    (run, review.finish())
}

/// The initial logs violate Log Matching. The trace checker and the simulator's own checker must
/// both detect it.
#[test]
fn both_checkers_detect_inconsistent_logs() {
    let text = "servers 2\nlog 1: 1 2\nlog 2: 2 2\nuntil 1s\n";
    let (run, results) = run_and_check(Scenario::parse(text).expect("a scenario"), 1);
    let matching = results
        .iter()
        .find(|j| j.invariant == Invariant::LogMatching)
        .expect("it");
    assert!(
        matches!(matching.verdict, InvariantStatus::Violated { .. }),
        "{matching}"
    );
    let inside = run.world().violations();
    assert!(
        inside
            .iter()
            .any(|violation| violation.property.name() == "Log Matching")
    );
}

/// On fuzzed runs, the trace checker must report no violations and evaluate every invariant at
/// least once.
#[test]
fn fuzzed_runs_pass_the_trace_checker() {
    let mut all: Vec<Invariant> = Vec::new();
    for seed in 0..25 {
        let mut scenario = swarm::scenario(seed, &swarm::SwarmProfile::default());
        // A forced configuration is an entry that no leader created.
        scenario
            .steps
            .retain(|step| !matches!(step.directive.action(), Some(Action::ForceMembers { .. })));
        for result in run_and_check(scenario, seed).1 {
            match result.verdict {
                InvariantStatus::Violated { .. } => panic!("seed {seed}: {result}"),
                InvariantStatus::Held { .. } if !all.contains(&result.invariant) => {
                    all.push(result.invariant);
                }
                _ => {}
            }
        }
    }
    all.sort_unstable();
    assert_eq!(all, INVARIANTS, "what no run lets be judged is not tested");
}
