//! Tests for causal queries such as "why did this election start?". Every query must produce an
//! explanation that leads back to the responsible events.

use std::sync::Arc;

use raftworks_sim::analysis::causes::{
    CausalFact, CausalQuery, ExplanationStep, Obstacle, QuorumPurpose, client_queries,
    cluster_queries, explain, server_queries,
};
use raftworks_sim::scenario::parse_action;
use raftworks_sim::{
    ClientId, EventFlags, EventKind, EventTag, Index, Note, Role, Run, Scenario, ServerId, Time,
};

fn run_of(text: &str, until_us: u64) -> Run {
    let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{error}"));
    let seed = scenario.seed;
    let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
    run.seek_time(Time(until_us));
    run
}

fn mentions_event(
    steps: &[ExplanationStep],
    predicate: impl Fn(&EventKind, &[(ServerId, Note)]) -> bool,
) -> bool {
    steps.iter().any(|step| match &step.fact {
        CausalFact::Happened(event) => predicate(&event.kind, &event.notes),
        _ => false,
    })
}

fn missing(steps: &[ExplanationStep]) -> Vec<(u64, Obstacle)> {
    let missing = steps.iter().filter_map(|step| match step.fact {
        CausalFact::Missing { server, obstacle } => Some((server.0, obstacle)),
        _ => None,
    });
    missing.collect()
}

/// Asserts that the explanation is not empty and refers only to past events.
fn assert_valid(run: &Run, steps: &[ExplanationStep]) {
    assert!(!steps.is_empty());
    for step in steps {
        assert!(
            step.event.is_none_or(|event| event < run.moment()),
            "{step:?}"
        );
    }
}

#[test]
fn election_is_explained_by_missed_heartbeats_and_the_leader_crash() {
    let mut run = run_of("servers 3\nat 500ms crash leader\nuntil 2s\n", 500_000);
    let old = run.event_index().unwrap().summaries().len() as u64;
    while !run
        .world()
        .last_event()
        .unwrap()
        .notes
        .iter()
        .any(|(_, note)| matches!(note, Note::ElectionStarted { term, .. } if term.0 > 1))
    {
        run.step_forward();
    }
    let event = run.world().last_event().unwrap();
    let server = event.notes[0].0;
    let steps = explain(&run, CausalQuery::Election(server));
    assert_valid(&run, &steps);
    assert!(
        matches!(steps[1].fact, CausalFact::TimedOut { .. }),
        "{steps:?}"
    );
    assert!(mentions_event(&steps, |kind, _| matches!(
        kind,
        EventKind::Acted { .. }
    )));
    assert!(
        steps.iter().any(|step| step.event == Some(old - 1)),
        "the crash itself"
    );
}

#[test]
fn refused_vote_is_explained_by_the_voters_earlier_decision() {
    let mut run = run_of(
        "servers 5\nelection-timeout 150ms..160ms\nlatency 8ms..30ms\n",
        0,
    );
    let mut seen = 0;
    while run.moment() < 3_000 && seen < 5 {
        run.step_forward();
        let refused = run
            .event_index()
            .unwrap()
            .summaries()
            .last()
            .unwrap()
            .flags
            .intersects(EventFlags::REFUSED);
        if !refused {
            continue;
        }
        seen += 1;
        let voter = run
            .world()
            .last_event()
            .unwrap()
            .notes
            .iter()
            .find_map(|(id, note)| matches!(note, Note::VoteRefused { .. }).then_some(*id));
        let steps = explain(&run, CausalQuery::Refusal(voter.unwrap()));
        assert_valid(&run, &steps);
        let before = |kind: &EventKind, notes: &[(ServerId, Note)]| {
            !matches!(kind, EventKind::Delivered { message, .. } if message.kind == raftworks_sim::MessageKind::RequestVote && notes.is_empty())
                && notes.iter().any(|(_, note)| {
                    matches!(
                        note,
                        Note::VoteGranted { .. }
                            | Note::ElectionStarted { .. }
                            | Note::TermAdopted { .. }
                    )
                })
        };
        assert!(
            steps.len() > 1 && mentions_event(&steps, before),
            "{steps:?}"
        );
    }
    assert!(seen > 0, "votes were refused");
}

#[test]
fn minority_candidate_is_explained_by_unreachable_voters() {
    let text = "servers 5\nat 500ms partition 1 2 | rest\nat 500ms crash 2\nuntil 3s\n";
    let mut run = run_of(text, 2_000_000);
    while run.world().hosts()[0].node().role() != Role::Candidate {
        run.step_forward();
    }
    assert!(server_queries(&run, ServerId(1)).contains(&CausalQuery::NotElected(ServerId(1))));
    let steps = explain(&run, CausalQuery::NotElected(ServerId(1)));
    assert_valid(&run, &steps);
    assert!(matches!(
        &steps[0].fact,
        CausalFact::Quorum {
            need: QuorumPurpose::Elect(_),
            needed: 3,
            ..
        }
    ));
    let missing = missing(&steps);
    assert!(missing.contains(&(2, Obstacle::Down)), "{missing:?}");
    assert_eq!(
        missing
            .iter()
            .filter(|(_, why)| *why == Obstacle::CutTo)
            .count(),
        3
    );
    let linked = steps.iter().filter_map(|step| step.event);
    let tags: Vec<EventTag> = linked
        .map(|event| {
            run.event_index()
                .unwrap()
                .summaries()
                .get(event as usize)
                .unwrap()
                .tag
        })
        .collect();
    assert!(
        tags.contains(&EventTag::Crash) && tags.contains(&EventTag::Cut),
        "{tags:?}"
    );
}

#[test]
fn uncommitted_entry_on_a_majority_is_explained_by_its_old_term() {
    // As in Figure 8, the leader of term 3 replicates an entry from term 2 before its own no-op
    // entry reaches a majority.
    let text = "servers 3\noption batch 1\noption window 1\nlog 1: 1 2\nlog 2: 1\nlog 3: 1\nat 0ms partition 3 | rest\nat 0ms timeout 1\n";
    let mut run = run_of(text, 0);
    let old_term = |run: &Run| {
        let steps = explain(run, CausalQuery::Entry(Index(2)));
        steps.iter().any(|step| {
            matches!(
                step.fact,
                CausalFact::OldTerm {
                    index: Index(2),
                    ..
                }
            )
        })
    };
    let mut seen = false;
    while run.moment() < 200 && !seen {
        run.step_forward();
        seen = run.world().leader().is_some() && old_term(&run);
    }
    assert!(seen, "there was such a moment");
    run.seek_time(Time(500_000));
    let steps = explain(&run, CausalQuery::Entry(Index(2)));
    assert!(matches!(steps[0].fact, CausalFact::Committed { .. }));
    assert!(mentions_event(&steps, |_, notes| {
        notes
            .iter()
            .any(|(_, note)| matches!(note, Note::CommitAdvanced { .. }))
    }));
}

#[test]
fn entry_without_a_majority_lists_missing_servers_and_a_remedy() {
    let text = "servers 5\nat 800ms crash followers\nuntil 3s\n";
    let mut run = run_of(text, 900_000);
    let at = run.world().now();
    run.act(at, parse_action("write x = 1 to leader").unwrap());
    run.seek_time(Time(950_000));
    let leader = run
        .world()
        .leader()
        .and_then(|id| run.world().host(id))
        .unwrap();
    let index = leader.node().log().last().index;
    assert!(
        cluster_queries(&run).contains(&CausalQuery::Entry(index)),
        "{:?}",
        cluster_queries(&run)
    );
    for question in [
        CausalQuery::Entry(index),
        CausalQuery::NoProgress,
        CausalQuery::Waiting(ClientId(0)),
    ] {
        let steps = explain(&run, question);
        assert_valid(&run, &steps);
        assert_eq!(missing(&steps).len(), 4, "{question:?}: {steps:?}");
        assert!(
            missing(&steps)
                .iter()
                .all(|(_, why)| *why == Obstacle::Down)
        );
        let remedy = steps.iter().find_map(|step| match &step.fact {
            CausalFact::Remedy { servers, enough } => Some((servers.len(), *enough)),
            _ => None,
        });
        assert_eq!(remedy, Some((4, 2)), "{question:?}");
    }
    // Following the suggested remedy restores progress.
    let back = explain(&run, CausalQuery::NoProgress)
        .into_iter()
        .find_map(|step| match step.fact {
            CausalFact::Remedy { servers, .. } => Some(servers),
            _ => None,
        });
    for server in &back.unwrap()[..2] {
        let at = run.world().now();
        run.act(at, parse_action(&format!("restart {server}")).unwrap());
    }
    run.seek_time(Time(2_500_000));
    assert!(matches!(
        explain(&run, CausalQuery::NoProgress)[0].fact,
        CausalFact::Available { .. }
    ));
    assert!(matches!(
        explain(&run, CausalQuery::Entry(index))[0].fact,
        CausalFact::Committed { .. }
    ));
}

#[test]
fn overwritten_entries_and_deposed_leaders_lead_back_to_the_partition() {
    let text = "servers 5\nclient pause 20ms\nat 600ms partition leader | rest\nat 1600ms heal\nuntil 4s\n";
    let mut run = run_of(text, 700_000);
    let old = run
        .world()
        .hosts()
        .iter()
        .find(|host| host.is_leader())
        .unwrap()
        .id();
    for _ in 0..3 {
        let at = run.world().now();
        run.act(
            at,
            parse_action(&format!("write lost = 1 to {old}")).unwrap(),
        );
        run.seek_time(Time(at.0 + 10_000));
    }
    run.seek_time(Time(3_000_000));
    let questions = server_queries(&run, old);
    assert!(
        questions.contains(&CausalQuery::SteppedDown(old)),
        "{questions:?}"
    );
    let steps = explain(&run, CausalQuery::SteppedDown(old));
    assert_valid(&run, &steps);
    assert!(mentions_event(&steps, |_, notes| {
        notes
            .iter()
            .any(|(id, note)| *id == old && matches!(note, Note::SteppedDown { .. }))
    }));
    assert!(
        steps.len() > 1,
        "a message made it so, and it left somewhere"
    );
    if questions.contains(&CausalQuery::Overwritten(old)) {
        let steps = explain(&run, CausalQuery::Overwritten(old));
        assert_valid(&run, &steps);
        assert!(steps.len() > 1);
    }
}

#[test]
fn paused_leader_is_not_said_to_reach_anyone() {
    let run = run_of("servers 3\nat 0s timeout 1\nat 1s pause 1 2\n", 3_000_000);
    let steps = explain(&run, CausalQuery::NoProgress);
    assert_eq!(missing(&steps)[0].1, Obstacle::Paused);
    let counts_followers = |step: &ExplanationStep| {
        matches!(
            step.fact,
            CausalFact::Quorum {
                need: QuorumPurpose::Lead(_),
                ..
            }
        )
    };
    assert!(!steps.iter().any(counts_followers), "{steps:?}");
}

#[test]
fn lost_quorum_lists_the_servers_needed_to_elect_a_leader() {
    let text = "servers 5\nat 100ms crash 1\nat 100ms crash 2\nat 100ms crash 3\nuntil 2s\n";
    let run = run_of(text, 1_500_000);
    let steps = explain(&run, CausalQuery::NoProgress);
    assert_valid(&run, &steps);
    assert!(
        steps
            .iter()
            .any(|step| matches!(step.fact, CausalFact::NoElectableServer))
    );
    let down: Vec<u64> = missing(&steps)
        .into_iter()
        .map(|(server, _)| server)
        .collect();
    assert_eq!(down, [1, 2, 3]);
    assert!(
        steps
            .iter()
            .any(|step| matches!(&step.fact, CausalFact::Remedy { enough: 1, .. }))
    );
    let fresh = run_of("servers 3\n", 0);
    let steps = explain(&fresh, CausalQuery::NoProgress);
    assert!(
        steps
            .iter()
            .any(|step| matches!(step.fact, CausalFact::ElectionPending { .. }))
    );
}

#[test]
fn stale_read_is_explained_by_the_applied_index() {
    let text = "servers 3\nclient pause 5ms\nat 600ms partition 3 | rest\nuntil 3s\n";
    let mut run = run_of(text, 1_200_000);
    let isolated = run.world().hosts()[2].id();
    let at = run.world().now();
    run.act(
        at,
        parse_action(&format!("read x stale to {isolated}")).unwrap(),
    );
    run.seek_time(Time(1_300_000));
    assert!(client_queries(&run, ClientId(0)).contains(&CausalQuery::Stale(ClientId(0))));
    let steps = explain(&run, CausalQuery::Stale(ClientId(0)));
    assert_valid(&run, &steps);
    assert!(matches!(
        steps[0].fact,
        CausalFact::ReadObserved { applied, committed, unconfirmed: true } if applied < committed
    ));
}

#[test]
fn queries_throughout_a_long_run_are_answered() {
    let text = "servers 5\nclient pause 5ms\nloss 5%\noption pre-vote on\nat 400ms crash leader\n\
                at 900ms restart down\nat 1200ms partition 1 2 | rest\nat 1700ms heal\n";
    let mut run = run_of(text, 2_500_000);
    for number in (0..run.frontier()).step_by(7) {
        let steps = explain(&run, CausalQuery::Event(number));
        assert_eq!(steps[0].event, Some(number));
        assert!(
            steps
                .iter()
                .all(|step| step.event.is_none_or(|event| event <= number))
        );
    }
    for moment in (0..run.frontier()).step_by(300) {
        run.seek(moment);
        let servers = (1..=5)
            .map(ServerId)
            .flat_map(|id| server_queries(&run, id));
        let clients = (0..2).map(ClientId).flat_map(|id| client_queries(&run, id));
        for question in servers.chain(clients).chain(cluster_queries(&run)) {
            let steps = explain(&run, question);
            assert!(!steps.is_empty(), "{question:?} at {moment}");
            assert!(
                steps
                    .iter()
                    .all(|step| step.event.is_none_or(|event| event < moment))
            );
        }
    }
}

/// The election timer starts again on restart, so the explanation ignores the time before the
/// crash.
#[test]
fn explanation_ignores_timers_from_before_a_restart() {
    let text = "servers 3\nat 1s crash 1\nat 1s partition 1 | rest\nat 1500ms restart 1\n";
    let run = run_of(text, 1_900_000);
    let steps = explain(&run, CausalQuery::Election(ServerId(1)));
    assert_valid(&run, &steps);
    let since = steps.iter().find_map(|step| match step.fact {
        CausalFact::TimedOut { since, .. } => Some(since),
        _ => None,
    });
    assert_eq!(since, Some(Time(1_500_000)), "{steps:?}");
    let run = run_of(text, 1_510_000);
    assert_eq!(server_queries(&run, ServerId(1)), []);
}

#[test]
fn entry_stays_committed_when_all_servers_are_down() {
    let run = run_of("servers 3\nat 1s crash all\n", 1_100_000);
    for id in (1..=3).map(ServerId) {
        assert_eq!(server_queries(&run, id), [CausalQuery::Down(id)]);
        let steps = explain(&run, CausalQuery::Down(id));
        assert_valid(&run, &steps);
        assert!(mentions_event(&steps, |kind, _| matches!(
            kind,
            EventKind::Acted { .. }
        )));
    }
    let steps = explain(&run, CausalQuery::Entry(Index(1)));
    assert!(
        matches!(steps[0].fact, CausalFact::Committed { .. }),
        "{steps:?}"
    );
}
