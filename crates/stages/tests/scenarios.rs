//! Checks that each hand-written scenario does to our solution what its comment says.

use std::collections::BTreeMap;

use raftworks_fuzz::Verdict;
use raftworks_sim::Role;
use raftworks_stages::api::{Call, EffectKind, Trigger};
use raftworks_stages::{Report, Stage};

use crate::common::{outcomes, test, trials};

/// The events that each scenario must contain, in order. [`describe`] defines their text.
const STORIES: &[(&str, &str)] = &[
    ("first-leader", "wins 1 []"),
    (
        "split-vote",
        "S1 runs 1; S2 runs 1; S3 runs 1; S4 runs 1; wins 2 []",
    ),
    (
        "late-votes",
        "S1 vote S2 1; S1 runs 2; S1 vote S4 2; S1 vote S3 1; wins",
    ),
    (
        "silent-candidate",
        "S2 grants S1 1; S5 grants S1 1; wins 2 []",
    ),
    ("isolated-leader", "S1 wins 1 []; wins 2 []"),
    ("stable-leader", "wins 1 []"),
    (
        "deposed-leader",
        "S1 wins 1 []; S2 wins 2 []; S3 rejects S1 1; wins 3 []",
    ),
    ("late-candidate", "S1 wins 1 []; S3 runs 1; S2 refuses S3 1"),
    (
        "expired-timers",
        "S1 times out as leader; S2 times out as leader; S3 rejects S1 1; S3 rejects S2 2; wins 5",
    ),
    (
        "long-repair",
        "S2 commits 20; S2 wins; S3 rejects S2; S3 commits",
    ),
    (
        "lagging-follower",
        "S3 log [1, 1]; S2 log [1, 1, 1, 1]; S3 log [1, 1, 1, 1]",
    ),
    (
        "extra-entry",
        "S1 log [1]; S2 wins 2 []; S2 ack S1 2 0; S2 commits 1; S1 log [2]",
    ),
    ("idle-leader", "S1 ack S2 1 1; S1 ack S3 1 1"),
    (
        "no-majority",
        "S1 ack S2 1 1; S1 ack S2 1 1; S1 ack S3; S1 commits 1",
    ),
    (
        "late-request",
        "S1 wins 1 []; S1 wins 3 []; S3 rejects S1 1",
    ),
    (
        "newer-conflict",
        "S2 log [2]; S1 wins 3 [1]; S1 commits 2; S2 log [1, 3]",
    ),
    (
        "missing-entries",
        "S2 wins 2 [1, 1]; S3 rejects S2 2; S3 rejects S2 2; S3 log [1, 1]",
    ),
    (
        "diverged-log",
        "S1 log [1, 1, 1, 1]; S3 wins 3 [1, 2, 2]; S1 rejects S3 3; S1 log [1, 2, 2]",
    ),
    (
        "reelected-leader",
        "S1 ack S2 1 5; S1 log [2]; S1 wins 3 [2]; S1 ack S4 3 3; S1 ack S2 1 6",
    ),
    (
        "outdated-candidate",
        "S2 log [1, 1]; S1 commits 2; S2 refuses S3 2; S3 log [1, 1]",
    ),
    (
        "longer-log",
        "S1 log [1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1]; S2 commits 1; S3 refuses S1 3; S1 grants S3; S1 log [2]",
    ),
    (
        "former-leader",
        "S2 wins 2 []; S1 times out as leader; S3 rejects S1 1; S1 wins",
    ),
    (
        "figure-8",
        "S2 log [2]; S1 wins 4 [1]; S1 ack S3 4 1; S2 wins 5 [2]; S3 log [2]",
    ),
    ("disruptive-candidate", "S2 log [1]; S2 refuses S3; S2 wins"),
    (
        "power-failure",
        "S1 commits 1; S1 restarts [1]; S2 restarts [1]; S3 restarts [1]",
    ),
    (
        "stale-leader",
        "S2 commits 2; S1 accepts read; S3 rejects S1 1",
    ),
    (
        "new-leader-read",
        "S1 commits 1; S2 wins 2 [1]; S2 accepts read; S2 commits 2; S2 answers",
    ),
    (
        "minority-leader",
        "S1 answers; S3 commits 2; S1 accepts read; S1 ack S2 1 1; S1 ack S2 1 1",
    ),
    (
        "restarted-follower",
        "S1 ack S2 1 1; S3 wins 2 [1]; S3 commits 2; S1 accepts read",
    ),
    (
        "quick-failover",
        "S1 ack S2 1 1; S3 wins 2 [1]; S3 commits 2; S1 accepts read",
    ),
    (
        "pending-read",
        "S2 commits 2; S1 accepts read; S1 wins 3 [1, 2]; S5 rejects S1 3; S1 commits 3",
    ),
    (
        "inherited-entry",
        "S1 accepts read; S2 wins 2 [1]; S1 log [1, 2]; S1 wins 3 [1, 2]; S1 commits 3",
    ),
    (
        "repeated-election",
        "S1 ack S2 1 2; S1 log [2]; S1 wins 3 [2]",
    ),
    (
        "slow-successor",
        "S2 commits 3; S1 accepts read; S1 commits 2; S1 commits 3",
    ),
    (
        "late-replies",
        "S1 accepts read; S2 commits 2; S1 accepts read; S1 answers; S1 accepts read",
    ),
];

/// Describes a call. Numbers are terms, followed by the index for an acknowledgment.
fn describe(call: &Call) -> Vec<String> {
    let (before, after) = (&call.before, call.after.as_ref().unwrap());
    let log: Vec<u64> = after.log.entries().iter().map(|entry| entry.term).collect();
    let is_restart = call.trigger == Trigger::Start && call.moment > 0;
    let is_timeout = matches!(call.trigger, Trigger::ElectionTimeout { .. });
    let is_read = matches!(call.trigger, Trigger::ClientRead(_));
    let answers = call
        .effects
        .iter()
        .any(|effect| matches!(effect.kind, EffectKind::Answer(_)));

    let events = [
        (is_restart, format!("restarts {log:?}")),
        (
            is_timeout && after.term > before.term,
            format!("runs {}", after.term),
        ),
        (
            is_timeout && after.role == Role::Leader,
            "times out as leader".into(),
        ),
        (
            after.role == Role::Leader && before.role != Role::Leader,
            format!("wins {} {log:?}", after.term),
        ),
        (after.log != before.log, format!("log {log:?}")),
        (
            after.commit_index > before.commit_index,
            format!("commits {}", after.commit_index),
        ),
        (is_read && call.result == true, "accepts read".into()),
        (answers, "answers".into()),
    ];

    let happened = events
        .into_iter()
        .filter(|&(has_happened, _)| has_happened)
        .map(|(_, event)| event);
    describe_message(call)
        .into_iter()
        .chain(happened)
        .map(|event| format!(" S{} {event} ", call.server))
        .collect()
}

fn describe_message(call: &Call) -> Option<String> {
    use raftworks_stages::api::Rpc::{AppendEntries, RequestVote};
    Some(match &call.trigger {
        Trigger::Request { from, request } => {
            match (&request.rpc, call.reply.as_ref()?.is_positive) {
                (RequestVote(vote), true) => format!("grants S{from} {}", vote.term),
                (RequestVote(vote), false) => format!("refuses S{from} {}", vote.term),
                (AppendEntries(append), false) => format!("rejects S{from} {}", append.term),
                _ => return None,
            }
        }
        Trigger::Reply {
            from,
            request,
            reply,
        } => match (&request.rpc, reply.is_positive) {
            (RequestVote(vote), true) => format!("vote S{from} {}", vote.term),
            (AppendEntries(append), true) => {
                format!("ack S{from} {} {}", append.term, append.last_index())
            }
            _ => return None,
        },
        _ => return None,
    })
}

#[test]
fn every_scenario_tells_its_story() {
    let mut problems = Vec::new();
    for stage in Stage::ALL {
        for (trial, outcome) in outcomes(stage.solution(), trials(stage, 0)) {
            assert_eq!(outcome.failure, None, "{trial:?}");
            assert_eq!(outcome.verdict, Verdict::Passed, "{trial:?}");

            let key = trial.plan().unwrap().scenario.unwrap().key;
            let (_, story) = STORIES.iter().find(|(name, _)| *name == key).expect(key);
            let events: Vec<String> = outcome.calls.iter().flat_map(describe).collect();
            let mut rest = events.iter();
            let mut expected = story.split("; ").map(|event| format!(" {event} "));
            if let Some(missing) = expected.find(|wanted| !rest.any(|event| event.contains(wanted)))
            {
                let events = events.join(";");
                problems.push(format!("{key} in stage {stage} lacks{missing}in:{events}"));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n\n"));
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn the_run_shown_after_a_pass_ends_with_one_leader_and_equal_logs() {
        for stage in Stage::ALL {
            let Report::Passed(pass) = test(stage, 0, stage.solution()) else {
                panic!("the solution of stage {stage} fails");
            };
            let (_, outcome) = outcomes(stage.solution(), [pass.example.0]).next().unwrap();
            // The first stage shows just one election.
            let may_be_short = stage == Stage::Election;
            assert!(may_be_short || outcome.calls.len() >= 30, "stage {stage}");

            let states: BTreeMap<_, _> = outcome
                .calls
                .iter()
                .map(|call| (call.server, call.after.as_ref().unwrap()))
                .collect();
            let (leaders, others): (Vec<_>, Vec<_>) = states
                .into_values()
                .partition(|state| state.role == Role::Leader);
            let [leader] = leaders[..] else {
                panic!("stage {stage} ends with {} leaders", leaders.len());
            };

            for follower in others {
                assert_eq!(
                    (
                        follower.role,
                        follower.term,
                        &follower.log,
                        follower.commit_index
                    ),
                    (
                        Role::Follower,
                        leader.term,
                        &leader.log,
                        leader.commit_index
                    ),
                    "stage {stage}"
                );
            }
        }
    }
}
