//! Tests for the trace checker, which verifies Raft's invariants from external observations.
//!
//! Each invariant has legal traces that pass, and at least one trace that violates only that
//! invariant, at a known line.

use std::sync::Arc;

use raftworks_sim::fuzz::swarm;
use raftworks_sim::trace::{
    Applied, CLAIMS, Claim, Judgement, LogPart, Missing, Observation, ObservedRole, Review,
    SnapshotEnd, Verdict, Voters, Watch,
};
use raftworks_sim::{Run, Scenario};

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
        log: Some(LogPart { from, terms }),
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
        applied: vec![Applied {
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
fn begins(server: &str) -> Observation {
    let voters = ["a", "b", "c"].map(Arc::from).to_vec();
    Observation {
        voted_for: Some(None),
        log: log(server, 1, &[]).log,
        members: Some([Voters::majority(voters)].into()),
        ..Observation {
            term: Some(0),
            ..restarts(server)
        }
    }
}

/// Returns a trace in which servers a, b and c start, followed by `and_then`.
fn three(and_then: &[Observation]) -> Vec<Observation> {
    let mut all = vec![begins("a"), begins("b"), begins("c")];
    all.extend_from_slice(and_then);
    all
}

fn installs(server: &str, index: u64, term: u64) -> Observation {
    Observation {
        snapshot: Some(SnapshotEnd { index, term }),
        ..of(server)
    }
}

fn judge(observations: &[Observation]) -> Vec<Judgement> {
    let mut review = Review::new();
    for (observation, line) in observations.iter().zip(1..) {
        review.observe(line, observation);
    }
    review.finish()
}

/// Returns each violated invariant with the line of its first violation.
fn violated(observations: &[Observation]) -> Vec<(Claim, u64)> {
    let judgements = judge(observations).into_iter();
    let violated = judgements.filter_map(|judgement| match judgement.verdict {
        Verdict::Violated { breaches } => Some((judgement.claim, breaches[0].line)),
        _ => None,
    });
    violated.collect()
}

fn held(observations: &[Observation]) -> Vec<Claim> {
    let judgements = judge(observations).into_iter();
    let held = judgements.filter(|judgement| matches!(judgement.verdict, Verdict::Held { .. }));
    held.map(|judgement| judgement.claim).collect()
}

#[test]
fn each_claim_is_violated_by_what_it_forbids_and_nothing_else() {
    let cases: [(Claim, Vec<Observation>); 17] = [
        (
            Claim::ElectionSafety,
            vec![leads("a", 1), term("a", 2), leads("b", 1)],
        ),
        (
            Claim::ElectedByMajority,
            three(&[votes("a", 1, "a"), votes("b", 1, "b"), leads("a", 1)]),
        ),
        (
            Claim::CommittedByMajority,
            three(&[
                votes("a", 1, "a"),
                votes("b", 1, "a"),
                leads("a", 1),
                log("a", 1, &[1]),
                commits("a", 1),
            ]),
        ),
        (
            Claim::CommittedByMajority,
            three(&[
                log("b", 1, &[1]),
                votes("a", 2, "a"),
                votes("c", 2, "a"),
                leads("a", 2),
                log("a", 1, &[2]),
                commits("a", 1),
            ]),
        ),
        (
            Claim::OneVote,
            vec![votes("a", 1, "b"), restarts("a"), votes("a", 1, "c")],
        ),
        (Claim::TermsGrow, vec![term("a", 3), term("a", 2)]),
        (
            Claim::LeaderAppendOnly,
            vec![leads("a", 1), log("a", 1, &[1, 1]), log("a", 2, &[])],
        ),
        (
            Claim::LeaderAppendOnly,
            vec![leads("a", 1), ends("a", 5), ends("a", 4)],
        ),
        (
            Claim::LogMatching,
            vec![
                log("a", 1, &[1, 2]),
                log("b", 1, &[1]),
                log("c", 1, &[2, 2]),
            ],
        ),
        (
            Claim::LogMatching,
            vec![installs("a", 7, 2), log("a", 8, &[3]), log("b", 7, &[1, 3])],
        ),
        (
            Claim::LeaderCompleteness,
            vec![
                leads("a", 1),
                log("a", 1, &[1, 1]),
                commits("a", 2),
                log("b", 1, &[1]),
                leads("b", 2),
            ],
        ),
        (
            Claim::CommitsAgree,
            vec![
                term("a", 2),
                log("a", 1, &[1]),
                commits("a", 1),
                log("b", 1, &[2]),
                commits("b", 1),
            ],
        ),
        (Claim::CommitGrows, vec![commits("a", 5), commits("a", 4)]),
        (Claim::IndicesInOrder, vec![ends("a", 3), commits("a", 4)]),
        (
            Claim::IndicesInOrder,
            vec![commits("a", 3), applies("a", 4, "x")],
        ),
        (
            Claim::IndicesInOrder,
            vec![applies("a", 4, "x"), applies("a", 3, "y")],
        ),
        (
            Claim::StateMachineSafety,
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
    for claim in CLAIMS {
        assert!(
            cases.iter().any(|(other, _)| *other == claim),
            "{claim:?} has no case"
        );
    }
}

/// These traces look suspicious but are legal in Raft.
#[test]
fn what_raft_allows_is_no_violation() {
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
fn a_majority_that_nobody_can_rule_out_is_no_violation() {
    let elected = [votes("a", 1, "a"), votes("b", 1, "a"), leads("a", 1)];
    let commits = [log("a", 1, &[1]), commits("a", 1)];
    let told = |and_then: &[&[Observation]]| three(&and_then.concat());
    let untimed = told(&[&elected, &commits, &[log("b", 1, &[1])]]);
    let unwatched = told(&[&[sampled("c")], &elected, &commits]);
    let has = |index, name| Missing::Entry {
        index,
        of: vec![Arc::from(name)],
    };
    for (observations, expected) in [(untimed, Missing::Order), (unwatched, has(1, "c"))] {
        assert_eq!(violated(&observations), []);
        let judgements = judge(&observations).into_iter();
        let mut untold = judgements.filter_map(|judgement| judgement.untold);
        let only = untold.next().expect("it cannot be told");
        assert_eq!((only.times, only.missing), (1, expected));
        assert_eq!(untold.next(), None);
    }

    let timed = |of_b: u64| {
        let mut all = three(&elected);
        all.extend(commits.clone().map(|seen| at(10, seen)));
        all.push(at(of_b, log("b", 1, &[1])));
        violated(&all)
    };
    assert_eq!(timed(10), [], "at the same time");
    assert_eq!(timed(11), [(Claim::CommittedByMajority, 8)], "later");
}

/// In a joint configuration, a quorum needs a majority of both the old and the new voters.
#[test]
fn both_groups_elect_a_leader_and_commit() {
    let groups = [["a", "b", "c"], ["a", "d", "e"]];
    let groups = groups.map(|names| Voters::majority(names.map(Arc::from).to_vec()));
    let joint = |name| Observation {
        members: Some(groups.clone().into()),
        ..begins(name)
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
    assert_eq!(outcome("b", "c"), [(Claim::ElectedByMajority, 9)]);
    assert_eq!(outcome("e", "d"), [(Claim::ElectedByMajority, 9)]);
}

/// An invariant is reported as holding only if the trace has the data to check it.
#[test]
fn what_is_not_said_is_not_judged() {
    assert_eq!(held(&[]), []);
    assert_eq!(held(&[leads("a", 1)]), [Claim::ElectionSafety]);
    assert_eq!(
        held(&[commits("a", 1), commits("a", 2)]),
        [Claim::CommitGrows]
    );
    // A last index reveals nothing about the contents of the log.
    let ends = [
        leads("a", 1),
        ends("a", 4),
        commits("a", 4),
        ends("b", 4),
        leads("b", 2),
    ];
    assert!(!held(&ends).contains(&Claim::LeaderCompleteness));
    assert!(!held(&ends).contains(&Claim::CommitsAgree));
}

/// Extreme terms and indexes must not cause an overflow.
#[test]
fn hostile_observations_are_judged_and_nothing_overflows() {
    let most = (1 << 62) - 1;
    let hostile = [
        log("a", most, &[most; 3]),
        ends("a", most),
        commits("a", most),
        applies("a", most, ""),
        installs("a", most, most),
        log("a", 0, &[0]),
        leads("a", most),
        ends("a", 0),
        leads("b", 0),
        log("b", most, &[]),
        commits("b", 0),
    ];
    assert!(!violated(&hostile).is_empty());
}

/// Runs a scenario to its end and passes its observations to the trace checker.
fn judged(scenario: Scenario, seed: u64) -> (Run, Vec<Judgement>) {
    let until = scenario.until;
    let mut run = Run::new(Arc::new(scenario), seed);
    let mut review = Review::new();
    let (mut watch, first) = Watch::new(run.world());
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
fn a_run_that_is_broken_is_seen_to_be() {
    let text = "servers 2\nlog 1: 1 2\nlog 2: 2 2\nuntil 1s\n";
    let (run, judgements) = judged(Scenario::parse(text).expect("a scenario"), 1);
    let matching = judgements
        .iter()
        .find(|j| j.claim == Claim::LogMatching)
        .expect("it");
    assert!(
        matches!(matching.verdict, Verdict::Violated { .. }),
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
fn a_swarm_is_judged_clean_from_outside() {
    let mut all: Vec<Claim> = Vec::new();
    for seed in 0..25 {
        let scenario = swarm::scenario(seed, &swarm::Profile::default());
        for judgement in judged(scenario, seed).1 {
            match judgement.verdict {
                Verdict::Violated { .. } => panic!("seed {seed}: {judgement}"),
                Verdict::Held { .. } if !all.contains(&judgement.claim) => {
                    all.push(judgement.claim);
                }
                _ => {}
            }
        }
    }
    all.sort_unstable();
    assert_eq!(all, CLAIMS, "what no run lets be judged is not tested");
}
