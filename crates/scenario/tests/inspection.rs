//! Tests for inspecting a run: upcoming events, cursors over past events, commits and
//! availability.

use std::sync::Arc;

use raftworks_scenario::{Directive, Run, Scenario, parse_action};
use raftworks_sim::{EventKind, Time, UpcomingKind};

const SCENARIOS: [&str; 5] = [
    "servers 5\nclient pause 15ms\nclient pause 8ms\nclient pause 20ms\nat 700ms crash leader\nat 900ms restart down\nat 1s say \"Now.\"\nuntil 3s\n",
    "servers 3\nclient pause 10ms\nloss 20%\nduplicate 10%\nat 800ms pause leader\nat 1200ms resume paused\nuntil 3s\n",
    "servers 3\nclient pause 5ms\ndisk 2ms..9ms\nat 600ms partition leader | rest\nat 1s heal\nuntil 2s\n",
    "servers 3\nclient pause 20ms\nwhen leader clock leader rate 120%\nat 900ms disk leader stuck\nat 1500ms disk all ok\nuntil 2s\n",
    "servers 3\nclient pause 5ms\noption apply 4ms\nwhen leader pause leader\nthen after 100ms resume paused\nuntil 2s\n",
];

fn run_of(text: &str) -> Run {
    let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{error}:\n{text}"));
    let seed = scenario.seed;
    Run::new(Arc::new(scenario), seed).with_event_index()
}

/// The sources of events that each of the `SCENARIOS` must exercise.
#[derive(Clone, Copy)]
enum Source {
    Step,
    Disk,
    Server,
    Message,
    Client,
}

fn matching_source(upcoming: &UpcomingKind, event: &EventKind) -> Option<Source> {
    match (upcoming, event) {
        (
            UpcomingKind::Write(id, pending),
            EventKind::Written { server, write } | EventKind::WriteFailed { server, write },
        ) if id == server && pending == write => Some(Source::Disk),
        (UpcomingKind::Deadline(id), EventKind::DeadlinePassed { server })
        | (UpcomingKind::Applied(id), EventKind::Applied { server })
            if id == server =>
        {
            Some(Source::Server)
        }
        (
            UpcomingKind::Message(id),
            EventKind::Delivered { message, .. } | EventKind::Lost { message, .. },
        ) if id == message => Some(Source::Message),
        (UpcomingKind::Client(id), EventKind::ClientActed { client }) if id == client => {
            Some(Source::Client)
        }
        _ => None,
    }
}

/// The first upcoming event must match the next actual event in both kind and time.
#[test]
fn first_upcoming_event_is_the_next_to_happen() {
    for text in SCENARIOS {
        let mut run = run_of(text);
        let until = run.scenario().until;
        let mut seen = [0_u32; 5];
        while run.next_time().is_some_and(|time| time <= until) {
            let first = run.world().upcoming().remove(0);
            let step = run.world().upcoming_steps().into_iter().next();
            let event = run.step_forward().expect("there is a next event").clone();

            // A step runs before the events that are due at the same time.
            if let Some(next) = step
                && next
                    .at
                    .is_some_and(|at| first.at.is_none_or(|other| at <= other))
            {
                assert_eq!(next.at, Some(event.time), "{event:?} {next:?} {text}");
                match event.kind {
                    EventKind::Acted { action, .. } => {
                        assert_eq!(next.step.directive, Directive::Act(action));
                    }
                    kind => assert!(matches!(kind, EventKind::Narrated), "{kind:?}"),
                }
                seen[Source::Step as usize] += 1;
                continue;
            }

            assert_eq!(first.at, Some(event.time), "{event:?} {first:?} {text}");
            let source = matching_source(&first.kind, &event.kind);
            assert!(
                source.is_some(),
                "{:?} came, not {:?}",
                event.kind,
                first.kind
            );
            seen[source.unwrap() as usize] += 1;
        }
        assert!(seen.iter().all(|&count| count > 0), "{seen:?} {text}");
    }
}

#[test]
fn cursor_replays_the_run_without_moving_the_playhead() {
    let mut run = run_of(SCENARIOS[0]);
    run.seek(3_000);
    run.act(Time(0), parse_action("crash 2").unwrap());
    run.seek(5_500);

    let mut digests = Vec::new();
    let mut again = Run::replay(
        Arc::clone(run.scenario()),
        run.seed(),
        run.actions().to_vec(),
    );
    while again.moment() < run.frontier() && again.step_forward().is_some() {
        digests.push(again.world().digest());
    }

    for from in [0, 1_999, 2_000, 2_990, 5_400] {
        let mut walk = run.cursor_at(from);
        assert_eq!(walk.moment(), from);
        while let Some(world) = walk.step(&run) {
            assert_eq!(world.digest(), digests[world.events() as usize - 1]);
        }
        assert_eq!(walk.moment(), run.frontier());
    }

    let mut walk = run.cursor_at(10);
    walk.skip_to_checkpoint(&run, 4_100);
    assert_eq!(walk.moment(), 4_000);
    walk.skip_to_checkpoint(&run, 4_100);
    assert_eq!(walk.moment(), 4_000, "there is none on the way");
    assert_eq!(run.moment(), 5_500);
}

#[test]
fn latest_state_is_kept_while_seeking() {
    let mut run = run_of(SCENARIOS[2]);
    run.seek_time(Time(1_800_000));
    let frontier = run.frontier();
    let digest = run.world().digest();

    for moment in [3, frontier - 1, 100, frontier] {
        run.seek(moment);
        assert_eq!(
            (run.latest().events(), run.latest().digest()),
            (frontier, digest)
        );
    }
    run.seek_time(Time(500_000));
    assert_eq!(run.latest().digest(), digest);

    run.act(Time(500_000), parse_action("crash leader").unwrap());
    assert_eq!(
        run.latest().events(),
        run.moment(),
        "the future is forgotten"
    );
    run.step_forward();
    assert_eq!(run.latest().events(), run.moment());
}

#[test]
fn commit_records_name_the_event_that_committed() {
    let mut run = run_of(SCENARIOS[0]);
    run.seek_time(Time(3_000_000));
    let commits = run.event_index().unwrap().commits();
    assert!(commits.len() > 50);

    for commit in commits.iter().step_by(7) {
        let leader = run.world_at(commit.number + 1).leader().unwrap();
        let commit_index = |moment| {
            let world = run.world_at(moment);
            world.host(leader).unwrap().node().commit_index()
        };
        assert!(commit_index(commit.number) < commit.index, "{commit:?}");
        assert_eq!(commit_index(commit.number + 1), commit.index);
    }
}

#[test]
fn cluster_is_available_while_a_leader_can_reach_a_quorum() {
    let text = "servers 3\nclient pause 20ms\nat 1s partition leader | rest\nat 2s heal\nat 3s crash all\nuntil 4s\n";
    let mut run = run_of(text);
    run.seek_time(Time(4_000_000));

    let state = |us| {
        let moment = run.event_index().unwrap().moment_at(Time(us));
        (
            run.world_at(moment).leader().is_some(),
            run.downtime().between(Time(us), Time(us + 1)) == 0,
        )
    };
    assert_eq!(state(0), (false, false));
    assert_eq!(state(990_000), (true, true));
    assert_eq!(
        state(1_000_000),
        (true, false),
        "a leader without followers"
    );
    assert_eq!(state(2_500_000), (true, true));
    assert_eq!(state(3_500_000), (false, false));

    // Acting in the past discards what was recorded after that point.
    run.seek_time(Time(990_000));
    run.act(Time(990_000), parse_action("heal").unwrap());
    assert_eq!(run.downtime().outages().count(), 1);
    let commits = run.event_index().unwrap().commits();
    assert!(commits.iter().all(|commit| commit.number < run.moment()));
}

#[test]
fn a_repeating_step_is_unreached_only_if_it_starts_after_the_end() {
    let mut run = run_of(
        "servers 3
         until 2s
         at 100ms crash 1
         then at 0s every 300ms timeout 2
         at 1500ms restart 1
         at 5s every 300ms timeout 3",
    );
    run.seek_time(Time(950_000));

    let unreached = run.world().unreached_steps();
    let lines: Vec<u32> = unreached.iter().map(|next| next.step.line).collect();
    assert_eq!(lines, [5, 6]);
}
