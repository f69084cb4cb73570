//! Tests of the availability and consistency of Raft and of CRDTs, across many seeds.

use std::sync::Arc;

use raftworks_sim::{Fate, Run, Scenario, World};

use super::*;

fn run(app: App, scenario: Arc<Scenario>, seed: u64) -> Outcome {
    let mut scenario = Arc::unwrap_or_clone(scenario);
    scenario.cluster.application = Some(app.name());
    play(app, Run::new(Arc::new(scenario), seed))
}

const SEEDS: u64 = 20;

fn outcomes(app: App) -> impl Iterator<Item = Outcome> {
    let scenario = app.scenario().unwrap();
    (1..=SEEDS).map(move |seed| run(app, Arc::clone(&scenario), seed))
}

/// Partitions five servers for ten seconds while clients keep sending requests to all of them.
#[test]
fn a_minority_confirms_nothing_and_replicas_all() {
    let clients = [1, 2, 3, 4, 5]
        .map(|id| format!("client near {id} every 200ms..400ms outstanding 64\n"))
        .concat();
    let text = format!("{clients}until 15s\nat 2s partition 1 2 | 3 4 5\nat 12s heal\n");
    let scenario = Arc::new(Scenario::parse(&text).unwrap());
    for (_, app) in APPS {
        let outcome = run(app, Arc::clone(&scenario), 1);
        let counts = outcome.counts();
        let [(minority, [raft, crdt]), (_, [majority, others])] = counts[..] else {
            panic!("{counts:?}");
        };
        assert_eq!(minority, [ServerId(1), ServerId(2)]);
        assert!(
            raft.waiting > 50 && raft.accepted + raft.refused == 0,
            "{app:?}: {raft:?}"
        );
        assert!(majority.accepted > 20, "{app:?}: {majority:?}");
        assert!(
            crdt.waiting + others.waiting == 0,
            "{app:?}: {crdt:?} {others:?}"
        );
        if matches!(app, App::Cart | App::Likes) {
            assert!(crdt.refused + others.refused == 0);
        }
        let [raft, crdt] = &outcome.verdicts;
        assert_eq!((raft.is_linearizable, raft.converged), (Some(true), true));
        assert!(
            crdt.converged,
            "{app:?}: all replicas are equal after healing"
        );
        assert_eq!(crdt.is_linearizable, Some(false), "{app:?}");
        assert!(
            raft.rule_held && raft.conflicts.is_empty(),
            "{app:?}: {raft:?}"
        );
    }
}

#[test]
fn the_account_is_overdrawn_in_one_world_only() {
    for outcome in outcomes(App::Bank) {
        let [raft, crdt] = &outcome.verdicts;
        assert_eq!((&raft.shows, raft.rule_held), (&Shown::Money(20), true));
        assert_eq!((&crdt.shows, crdt.rule_held), (&Shown::Money(-60), false));
        assert_eq!(
            crdt.conflicts,
            [1],
            "the second one got money that was gone"
        );
        let overdrawn = |course: &Course| {
            let mut shown = course.shown.iter();
            shown.any(|(_, _, shown)| *shown < Shown::Money(0))
        };
        assert_eq!(outcome.courses.each_ref().map(overdrawn), [false, true]);
    }
}

/// Three of the applications keep their invariant without coordination, and three need consensus.
#[test]
fn each_world_is_right_for_some() {
    for (app, needs_raft) in [
        (App::Cart, false),
        (App::Likes, false),
        (App::Seats, false),
        (App::Bank, true),
        (App::Name, true),
        (App::Configuration, true),
    ] {
        for outcome in outcomes(app) {
            let [raft, crdt] = &outcome.verdicts;
            assert!(raft.rule_held, "{app:?}: {raft:?}");
            let calls = outcome::calls(&outcome.courses[0].requests);
            assert_eq!(linearizability::is_linearizable(app, &calls), Some(true));
            assert_eq!(crdt.rule_held, !needs_raft, "{app:?}: {crdt:?}");
            assert!(raft.agreed_after_us.is_some() && crdt.agreed_after_us.is_some());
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
        let outcome = run(App::Seats, Arc::clone(&scenario), seed);
        let sold = outcome.courses.each_ref().map(|course| {
            let answers = course.requests.iter().filter_map(|it| it.effect.as_ref());
            answers.filter(|effect| effect.answer.done).count() as u64
        });
        // The three servers without clients may each be left with one seat.
        assert!(sold[0] == 100 && (97..=100).contains(&sold[1]), "{sold:?}");
        for (sold, verdicts) in sold.into_iter().zip(&outcome.verdicts) {
            assert_eq!(verdicts.shows, Shown::Number(100 - sold));
            assert!(verdicts.rule_held && verdicts.conflicts.is_empty());
        }
    }
}

#[test]
fn the_same_run_comes_out_again() {
    let digest = |seed| run(App::Likes, App::Likes.scenario().unwrap(), seed).verdicts[1].digest;
    assert_eq!(digest(1), digest(1));
    assert_ne!(digest(1), digest(2));
}

/// The replicas converge despite crashes, pauses, partitions and message loss.
#[test]
fn replicas_converge_whatever_happens() {
    let text = "loss 30%\nuntil 8s\nclient near 1 every 100ms\nclient near 3 every 100ms\n\
                at 1s crash 1\nat 2s partition 1 2 | 3 4 | 5\nat 3s restart 1\nat 3s crash 3\n\
                at 4s pause 4\nat 5s heal\nat 6s restart 3\nat 6s resume 4\n";
    let scenario = Arc::new(Scenario::parse(text).unwrap());
    for (_, app) in APPS {
        for seed in 1..=SEEDS {
            let outcome = run(app, Arc::clone(&scenario), seed);
            assert!(outcome.verdicts[1].converged, "{app:?}, seed {seed}");
            assert_eq!(outcome.verdicts[0].is_linearizable, Some(true));
            let told = outcome.courses[1]
                .requests
                .iter()
                .all(|it| it.told_at.is_some());
            assert!(told, "{app:?}, seed {seed}: everybody got an answer");
        }
    }
}

/// Healing the partition early prevents the overdraft, so both systems end with the same balance.
#[test]
fn what_a_reader_does_happens_in_both_worlds() {
    let mut run = Run::new(App::Bank.scenario().unwrap(), 1);
    run.seek_time(Time(2_500_000));
    run.act(Time(2_500_000), raftworks_sim::Action::Heal);
    let outcome = play(
        App::Bank,
        Run::replay(run.scenario().clone(), 1, run.actions().to_vec()),
    );
    assert!(outcome.verdicts.iter().all(|it| it.rule_held));
    let shows = outcome.verdicts.map(|it| it.shows);
    assert_eq!(shows, [Shown::Money(20), Shown::Money(20)]);
}

#[test]
fn servers_that_stay_apart_are_not_equal() {
    let text = "until 4s\nclient near 4 every 100ms\nat 1s partition 1 2 | 3 4 5\n";
    let outcome = run(App::Likes, Arc::new(Scenario::parse(text).unwrap()), 1);
    assert_eq!(outcome.verdicts.map(|it| it.converged), [false, false]);
}

fn parsed(text: &str) -> Arc<Scenario> {
    Arc::new(Scenario::parse(text).unwrap())
}

#[test]
fn both_worlds_meet_the_same_delays_and_losses() {
    let mut world = World::new(
        parsed("application likes\nlatency 1ms..40ms\nloss 30%\n"),
        1,
    );
    let mut lost = 0;
    for _ in 0..2_000 {
        world.step();
        for flight in world.flights() {
            let with_raft = (flight.fate == Fate::Arrives).then_some(flight.ends_at);
            let without = world.arrival(flight.id.from, flight.id.to, flight.sent_at, 0);
            assert_eq!(with_raft, without);
            lost += usize::from(without.is_none());
        }
    }
    assert!(lost > 100);
}

#[test]
fn every_way_of_telling_each_other_ends_with_equal_replicas() {
    for (name, app) in APPS {
        let text = format!("{}loss 20%\nat 3s crash 1\nat 4s restart 1\n", app.text());
        let run = Run::new(parsed(&text), 1);
        assert_eq!(App::of(run.scenario()), Some(app));
        let all = play_each_way(app, &run);
        for (way, outcome) in &all {
            assert!(outcome.verdicts[1].converged, "{name} by {way}");
        }
        assert!(all[1].1.traffic.bytes < all[0].1.traffic.bytes, "{name}");
    }
    assert_eq!(APPS.map(|it| it.0), raftworks_sim::net::APPLICATIONS);
}

#[test]
fn an_application_takes_the_cluster_as_it_is_now() {
    let text = "servers 9\nmembers 2 3 4 5 6 7 8\nelection-timeout 1s..2s\nrule one-vote off\nat 1s set 2 -> 8 latency 90ms\n";
    let mut own = Run::new(parsed(text), 1);
    own.seek_time(Time(3_000_000));
    let text = App::Bank.on(own.world()).unwrap().to_string();
    for line in [
        "link 1 -> 7 latency 90ms",
        "at 14s partition 1 2 3 | 4 5 6 7",
    ] {
        assert!(text.contains(line) && !text.contains("rule"), "{text}");
    }
    let shows = run(App::Bank, parsed(&text), 1).verdicts.map(|it| it.shows);
    assert_eq!(shows, [Shown::Money(20), Shown::Money(-60)]);
    assert_eq!(App::Bank.on(&World::new(parsed("servers 2"), 1)), None);
}

#[test]
fn what_is_put_in_wins_over_what_is_taken_out_elsewhere() {
    let text = "until 4s\nclient near 1 every 1100ms keys 1\nclient near 4 every 2500ms keys 1\nat 2s partition 1 2 | 3 4 5\nat 3500ms heal\n";
    let [raft, crdt] = run(App::Cart, parsed(text), 1).verdicts;
    assert_eq!((raft.undone, crdt.undone), (vec![], vec![3]));
}

#[test]
fn servers_without_commands_need_not_agree() {
    let text = "members 1 2 3 witnesses 3\nuntil 2s\nclient near 1 every 300ms\n";
    assert!(run(App::Likes, parsed(text), 1).verdicts[0].converged);
}
