//! Tests `add server`: a new machine joins as a learner and becomes a voter, whatever happens in
//! between.

use std::fmt::Write as _;

use proptest::prelude::*;
use raftworks_scenario::replay::export::as_scenario;
use raftworks_scenario::{Run, Scenario};
use raftworks_sim::{
    Action, Author, EventKind, FailedPrecondition, Selector, ServerId, SkipReason, Time,
    UpcomingKind,
};

use crate::support::{act, run, run_to, step_until};

const NEW: ServerId = ServerId(4);

fn select(run: &Run, selector: &Selector) -> Vec<u64> {
    run.world()
        .resolve(selector)
        .iter()
        .map(|id| id.0)
        .collect()
}

/// Runs for three more seconds and returns the operator's requests. Asserts that none is refused.
fn finish(run: &mut Run) -> Vec<String> {
    let deadline = run.world().now().after_us(3_000_000);
    let mut requests = Vec::new();
    while let Some(event) = run.next_event_by(deadline) {
        if let EventKind::Acted {
            action,
            author: Author::Operator,
            skipped,
            ..
        } = &event.kind
        {
            assert_eq!(*skipped, None, "{action}");
            requests.push(action.to_string());
        }
    }
    assert_eq!(run.world().violations(), []);
    requests
}

/// Returns a cluster of three whose leader has just appended the entry that adds learner 4.
fn with_new_learner(settings: &str) -> Run {
    let mut run = run_to(&format!("servers 3\n{settings}"), 1_000_000);
    assert_eq!(act(&mut run, "add server"), None);
    step_until(&mut run, "a learner", |run| {
        select(run, &Selector::Learners) == [4]
    });
    run
}

fn wait_for_commit(run: &mut Run) {
    step_until(run, "the commit", |run| {
        run.world()
            .hosts()
            .iter()
            .any(|host| host.node().accepts_membership_change())
    });
}

#[test]
fn new_server_becomes_a_learner_and_then_a_voter() {
    for settings in [
        "at 0s add server",
        "at 1s add server\nclient pause 0ms",
        "at 1s add server\noption protection encryption",
        "at 1s add server\noption snapshots 5\noption chunk 8\nclient pause 10ms",
        "at 1s add server\noption catch-up off\noption poll-delay 1ms\noption apply 1ms",
        "at 1s add server\nthen set 4 -> all latency 40ms\nclient every 5ms",
    ] {
        let mut run = run(&format!("servers 3\nat 800ms write a=1\n{settings}"));
        assert_eq!(finish(&mut run), ["add learner 4", "add voter 4"]);
        assert_eq!(select(&run, &Selector::Voters), [1, 2, 3, 4], "{settings}");
        assert!(run.world().host(NEW).unwrap().store().get("a").is_some());
        assert_eq!(run.world().joining_servers().count(), 0);
    }
}

#[test]
fn several_servers_join_one_change_at_a_time() {
    let mut run = run("servers 1\nat 1s add server\nthen add server\nthen add server");
    assert_eq!(finish(&mut run).len(), 6);
    assert_eq!(select(&run, &Selector::Voters), [1, 2, 3, 4]);
}

#[test]
fn change_that_is_lost_with_its_leader_is_repeated() {
    let mut run = run_to("servers 3\nat 1s add server", 1_000_000);
    step_until(&mut run, "the request", |run| {
        let upcoming = run.world().upcoming();
        matches!(upcoming[0].kind, UpcomingKind::Operator(_))
    });

    act(&mut run, "set leader -> all latency 1min");
    run.step_forward();
    assert_eq!(select(&run, &Selector::Learners), [4]);

    act(&mut run, "crash leader");
    assert_eq!(finish(&mut run), ["add learner 4", "add voter 4"]);
}

#[test]
fn crashed_learner_is_promoted_only_after_it_has_caught_up_again() {
    let mut run = with_new_learner("client pause 10ms\noption batch 1");
    step_until(&mut run, "catching up", |run| {
        run.world()
            .hosts()
            .iter()
            .any(|host| host.node().has_caught_up(NEW))
    });

    act(&mut run, "crash 4");
    assert_eq!(finish(&mut run), [""; 0]);

    let committed = run.world().hosts()[0].committed();
    act(&mut run, "restart 4");
    step_until(&mut run, "the promotion", |run| {
        select(run, &Selector::Voters).contains(&4)
    });
    assert!(run.world().host(NEW).unwrap().node().log().last().index >= committed);
}

#[test]
fn removed_server_is_not_added_again() {
    for removal in ["remove 4", "reconfigure 1 2 3", "force members 1 2 3 on 1"] {
        let mut run = with_new_learner("");
        wait_for_commit(&mut run);
        assert_eq!(act(&mut run, removal), None);
        assert_eq!(finish(&mut run), [""; 0], "{removal}");
        assert_eq!(select(&run, &Selector::Learners), [0; 0], "{removal}");
    }

    let mut run = run_to("servers 3\nat 1s add server", 1_000_000);
    assert_eq!(act(&mut run, "remove 4"), None);
    assert_eq!(finish(&mut run), [""; 0]);
}

#[test]
fn operator_waits_for_joint_consensus_to_end() {
    let mut run = run("servers 3\nat 1s reconfigure 1 2 stay\nthen add server");
    assert_eq!(finish(&mut run), [""; 0]);

    act(&mut run, "leave");
    finish(&mut run);
    assert_eq!(select(&run, &Selector::Voters), [1, 2, 4]);
}

#[test]
fn operator_gives_up_on_a_change_that_is_unsafe() {
    let text = "servers 5\nmembers 1 2 3 4 5 quorums 4 2\nat 1s add server";
    let run = run_to(text, 2_000_000);
    assert_eq!(run.world().joining_servers().count(), 0);
    assert_eq!(select(&run, &Selector::Voters), [1, 2, 3, 4, 5]);
}

#[test]
fn new_server_starts_on_the_larger_side_with_the_common_link_settings() {
    let text = "servers 3\nat 0s set all -> all latency 3ms\nthen isolate 2\nthen add server";
    let run = run_to(text, 0);
    let link = |id| run.world().link(NEW, ServerId(id)).unwrap();
    assert_eq!([1, 2, 3].map(|id| link(id).cut), [false, true, false]);
    assert_eq!(link(1).settings.latency.max_us, 3_000);
}

#[test]
fn server_beyond_the_limit_is_refused() {
    let mut run = run("servers 99");
    assert_eq!(act(&mut run, "add server"), None);
    let limit = SkipReason::NotPossible(FailedPrecondition::ServerLimit(100));
    assert_eq!(act(&mut run, "add server"), Some(limit));
}

#[test]
fn only_steps_and_expectations_may_name_an_added_server() {
    let parses = |line| Scenario::parse(&format!("servers 3\nat 1s add server\n{line}")).is_ok();
    assert!(parses("at 2s crash 4") && parses("expect voters 1 2 3 4 by 2s"));
    assert!(parses(
        "at 1s every 1s heal\nthen add server\nat 3s crash 9"
    ));
    assert!(!parses("at 2s crash 5") && !parses("members 1 2 4") && !parses("log 4: 1"));
}

#[test]
fn undo_restores_the_event_index_and_export_replays() {
    let text = "servers 3\nclient pause 20ms\nuntil 2s";
    let mut plain = run(text).with_event_index();
    plain.seek_time(Time(1_000_000));

    let mut grown = plain.fork();
    let moment = plain.moment();
    grown.act(Time(plain.world().now().0 + 1), Action::AddServer);
    for run in [&mut plain, &mut grown] {
        run.seek_time(Time(2_000_000));
    }

    let index = plain.event_index().unwrap();
    let earlier = || grown.event_index().unwrap().summaries().iter();
    assert_eq!(
        earlier().position(|summary| summary.lane() == Some(3) || summary.sender_lane() == Some(3)),
        Some(moment as usize),
    );
    let mut saved = run(&as_scenario(text, &grown));
    saved.seek_time(Time(2_000_000));
    assert_eq!(saved.world().digest(), grown.world().digest());

    grown.undo_action();
    grown.seek_time(Time(2_000_000));
    assert_eq!(grown.world().digest(), plain.world().digest());
    let restored = grown.event_index().unwrap();
    assert!(restored.summaries().iter().eq(index.summaries().iter()));
    assert!(
        restored
            .role_changes()
            .iter()
            .eq(index.role_changes().iter())
    );
}

/// Faults and changes, in which `#` stands for a server.
const DISTURBANCES: &[&str] = &[
    "add server",
    "crash #",
    "crash # torn",
    "crash leader",
    "restart down",
    "pause #",
    "resume all",
    "isolate #",
    "partition leader # | rest",
    "cut # -> all",
    "clog all -> #",
    "heal",
    "campaign #",
    "transfer #",
    "snapshot all",
    "remove #",
    "add learner #",
    "add voter #",
    "write x=# to #",
];

const OPTIONS: &[&str] = &[
    "client pause 20ms",
    "loss 5%\nreorder on",
    "duplicate 10%",
    "option snapshots 5",
    "option protection encryption",
    "option check-quorum on",
    "option api-fuzzing on",
    "option poll-delay 1ms",
];

/// Generates a scenario that adds two servers amid faults, and then heals everything.
fn disturbed_join() -> impl Strategy<Value = String> {
    let step = (
        300..1_500_u64,
        prop::sample::select(DISTURBANCES),
        1..=5_u64,
    );
    let options = prop::sample::subsequence(OPTIONS, 0..=4);
    (0..1_000_u64, options, prop::collection::vec(step, 0..12)).prop_map(
        |(seed, options, steps)| {
            // PreVote keeps a server that has missed its own removal from disrupting the others.
            let mut text = format!("servers 3\nseed {seed}\noption pre-vote on\n");
            text += &options.join("\n");
            text += "\nat 500ms add server\nat 700ms add server\n";
            for (ms, action, server) in steps {
                let _ = writeln!(
                    text,
                    "at {ms}ms {}",
                    action.replace('#', &server.to_string())
                );
            }
            text + "at 1500ms heal\nthen restart down\nthen resume all\n"
        },
    )
}

proptest! {
    #[test]
    fn joins_are_safe_and_finish_despite_faults(text in disturbed_join()) {
        let mut run = run(&text).with_event_index();
        let mut world = run.world().clone();
        while world.next_event_by(Time(1_500_000)).is_some() {}

        run.seek_time(Time(3_000_000));
        while run.world().joining_servers().count() > 0 {
            prop_assert!(run.next_event_by(Time(20_000_000)).is_some(), "stuck:\n{text}");
        }
        prop_assert_eq!(run.world().violations(), [], "{}", text);
        if !text.contains("remove") && !text.contains("learner") {
            prop_assert_eq!(select(&run, &Selector::Voters), select(&run, &Selector::All));
        }

        run.seek(world.events() / 4);
        run.seek(world.events());
        prop_assert_eq!(run.world().digest(), world.digest());
    }
}
