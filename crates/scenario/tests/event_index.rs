//! Checks a run's event index, which summarizes each event, against the full events.

use std::sync::Arc;

use raftworks_scenario::{EventFlags, EventTag, Run, Scenario, parse_action};
use raftworks_sim::{EventKind, Time};

const BUSY: &str = "servers 5\nclient pause 5ms\nloss 5%\nat 400ms crash leader\n\
                    at 900ms restart down\nat 1200ms partition 1 2 | rest\nat 1700ms heal\n";

fn run() -> Run {
    let scenario = Scenario::parse(BUSY).expect("a good scenario");
    let mut run = Run::new(Arc::new(scenario), 3).with_event_index();
    run.seek_time(Time(5_000_000));
    run
}

#[test]
fn role_changes_match_the_server_states() {
    let mut run = run();
    for moment in [0, 1, 100, 777, run.frontier()] {
        run.seek(moment);
        let changes = run.event_index().unwrap().role_changes();
        for host in run.world().hosts() {
            let last = changes
                .iter()
                .filter(|change| change.server == host.id())
                .take_while(|change| change.number < moment || change.time == Time(0))
                .last()
                .expect("one for the beginning");
            assert_eq!(last.role, host.is_up().then(|| host.node().role()));
            assert_eq!(last.term, host.node().term());
        }
    }
}

#[test]
fn world_at_does_not_move_the_playhead() {
    let mut run = run();
    run.seek(500);
    let digest = run.world().digest();

    for moment in [0, 3, 499, 500, 501, 1_500, run.frontier()] {
        let mut there = run.clone();
        there.seek(moment);
        assert_eq!(run.world_at(moment).digest(), there.world().digest());
    }
    assert_eq!(run.event_at(run.frontier()).map(|event| event.number), None);
    assert_eq!((run.moment(), run.world().digest()), (500, digest));
}

#[test]
fn acting_in_the_past_does_not_affect_the_index_of_a_clone() {
    let mut run = run();
    let before = run.clone();

    run.seek_time(Time(700_000));
    let moment = run.moment();
    run.act(Time(700_000), parse_action("crash all").unwrap());
    run.seek_time(Time(2_000_000));

    let (old, new) = (before.event_index().unwrap(), run.event_index().unwrap());
    assert_eq!(new.summaries().len() as u64, run.frontier());
    assert_eq!(old.summaries().len() as u64, before.frontier());

    let first_difference = new
        .summaries()
        .iter()
        .zip(old.summaries().iter())
        .position(|(new, old)| new != old);
    assert_eq!(first_difference, Some(moment as usize));
    assert!(
        new.role_changes()
            .iter()
            .filter(|change| change.role.is_none())
            .count()
            >= 5
    );

    assert_eq!(new.moment_at(Time(700_000)), moment + 1);
    let from = new.summaries().iter_from(130).next();
    assert_eq!(from, new.summaries().get(130));
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn summaries_match_the_full_events() {
        let run = run();
        let summaries = run.event_index().expect("it was asked for").summaries();
        assert_eq!(size_of_val(summaries.get(0).unwrap()), 24);
        assert_eq!(summaries.len() as u64, run.frontier());

        let mut again = Run::new(Arc::clone(run.scenario()), 3);
        let mut seen = EventFlags::default();
        for summary in summaries.iter() {
            let event = again.step_forward().expect("the same run").clone();
            assert_eq!((summary.time, summary.cause()), (event.time, event.cause));
            match &event.kind {
                EventKind::Delivered { message, .. } | EventKind::Lost { message, .. } => {
                    assert_eq!(summary.message(), Some(message.kind));
                    assert!(
                        summary.sender_lane().is_some() && summary.sender_lane() != summary.lane()
                    );
                    let left = again.event_at(event.cause.expect("it left")).unwrap();
                    assert!(left.sent.contains(message), "{message} left in its cause");
                }
                EventKind::Written { .. } => assert!(summary.cause() < Some(event.number)),
                _ => assert_eq!(summary.message(), None),
            }
            seen |= summary.flags;
        }

        let all = EventFlags::ELECTION
            | EventFlags::LEADER
            | EventFlags::COMMIT
            | EventFlags::REPLY
            | EventFlags::VOTE;
        assert!(
            seen.contains(all)
                && seen.intersects(EventFlags::STEP_DOWN)
                && !seen.intersects(EventFlags::VIOLATION)
        );

        let tags: Vec<EventTag> = summaries.iter().map(|summary| summary.tag).collect();
        for tag in [
            EventTag::Crash,
            EventTag::Restart,
            EventTag::Cut,
            EventTag::Heal,
            EventTag::Lost,
        ] {
            assert!(tags.contains(&tag), "{tag:?}");
        }
    }
}
