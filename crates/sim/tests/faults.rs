//! Tests for the common faults (crashes, pauses, cut links and manipulated messages): their
//! effects, how they are recorded, and how they are undone.

use std::sync::Arc;

use raftworks_scenario::{MarkKind, Run, Scenario, parse_action};
use raftworks_sim::{
    AbortReason, Address, Effect, EventKind, FailedPrecondition, Index, LossReason, MessageId,
    MessageKind, Role, ServerId, SkipReason, Time,
};

use crate::support::{act, run, run_to, step_until};

fn leader(run: &Run) -> ServerId {
    run.world().leader().expect("a leader")
}

/// Returns an in-flight message of the given kind, if there is one.
fn find_in_flight(run: &Run, kind: MessageKind) -> Option<MessageId> {
    run.world()
        .in_flight_messages()
        .find(|flight| flight.id.kind == kind)
        .map(|flight| flight.id)
}

#[test]
fn vote_is_sent_only_after_its_write_completes() {
    // The disk is slower than the network: the request takes 10 ms to arrive, and the vote is sent
    // 50 ms after that.
    let mut run = run("servers 3\nlatency 10ms\ndisk 50ms\nat 1ms timeout 1\n");
    step_until(&mut run, "a vote", |run| {
        find_in_flight(run, MessageKind::RequestVoteReply).is_some()
    });

    let flight = run
        .world()
        .in_flight_messages()
        .find(|flight| flight.id.kind == MessageKind::RequestVoteReply);
    // The candidate's request also waited 50 ms for the candidate's own write.
    assert_eq!(
        flight.expect("a vote").sent_at,
        Time(1_000 + 50_000 + 10_000 + 50_000)
    );
}

#[test]
fn crash_loses_pending_writes() {
    let mut run = run_to("servers 3\ndisk 20ms\nlatency 5ms\n", 1_000_000);
    let id = leader(&run);
    let last = |run: &Run| {
        run.world()
            .host(id)
            .expect("a host")
            .node()
            .log()
            .last()
            .index
    };
    let before = last(&run);

    assert_eq!(act(&mut run, &format!("write x=1 to {id}")), None);
    step_until(&mut run, "the entry", |run| last(run) > before);
    act(&mut run, &format!("crash {id}"));
    assert_eq!(last(&run), before, "the entry was not on the disk yet");

    act(&mut run, &format!("restart {id}"));
    assert_eq!(last(&run), before);
    assert_eq!(run.world().host(id).expect("a host").incarnation(), 1);
    let server = run.world().host(id).expect("a host").node();
    assert_eq!(
        (server.role(), server.commit_index()),
        (Role::Follower, Index(0))
    );
}

#[test]
fn an_action_that_needs_a_leader_says_how_to_wait_for_one() {
    let setup = "servers 3\nat 1s crash leader\nthen restart down\n";
    for command in ["remove 1", "reconfigure 1 2", "readmit 1", "crash leader"] {
        let mut run = run_to(setup, 1_010_000);
        assert_eq!(
            act(&mut run, command).expect(command).to_string(),
            "there is no leader at this time; wait for one, for example with “then when commit”"
        );
    }

    let mut run = run_to(&format!("{setup}then when commit remove 1\n"), 1_010_000);
    step_until(&mut run, "the removal", |run| {
        let kind = &run.world().event().kind;
        matches!(kind, EventKind::Acted { skipped: None, .. }) && run.world().leader().is_some()
    });
}

#[test]
fn impossible_actions_are_recorded_as_skipped() {
    let mut run = run_to("servers 3\n", 1_000_000);
    let nobody = |command: &str| {
        Some(SkipReason::NoMatch(match parse_action(command) {
            Ok(raftworks_sim::Action::Restart(target)) => target,
            other => panic!("{other:?}"),
        }))
    };

    assert_eq!(
        act(&mut run, "crash 9"),
        Some(SkipReason::NoSuchServer(ServerId(9)))
    );
    for command in [
        "add learner 4",
        "reconfigure 1 2 3 4",
        "force members 4 on 1",
    ] {
        let unknown = Some(SkipReason::NoSuchServer(ServerId(4)));
        assert_eq!(act(&mut run, command), unknown, "{command}");
    }

    assert_eq!(act(&mut run, "restart 2"), Some(SkipReason::NothingToDo));
    assert_eq!(act(&mut run, "restart down"), nobody("restart down"));
    assert_eq!(act(&mut run, "heal"), Some(SkipReason::NothingToDo));
    assert_eq!(act(&mut run, "resume 1"), Some(SkipReason::NothingToDo));

    let command = "drop append 77 from 1 to 2 in term 9";
    assert!(matches!(
        act(&mut run, command),
        Some(SkipReason::NoSuchMessage(_))
    ));
    assert_eq!(run.actions().len(), 9);

    let leader = leader(&run);
    assert_eq!(
        act(&mut run, &format!("timeout {leader}")),
        Some(SkipReason::NotPossible(FailedPrecondition::IsLeader(
            leader
        )))
    );
}

#[test]
fn paused_leader_is_frozen_and_steps_down_after_resuming() {
    let mut run = run_to("servers 3\n", 1_000_000);
    let id = leader(&run);

    act(&mut run, &format!("pause {id}"));
    let paused_at = run.moment();
    step_until(&mut run, "another leader", |run| {
        run.world()
            .hosts()
            .iter()
            .any(|host| host.is_leader() && host.id() != id)
    });
    let old = run.world().host(id).expect("a host").node();
    assert_eq!(
        (old.role(), old.term().0),
        (Role::Leader, 1),
        "it noticed nothing"
    );

    act(&mut run, &format!("resume {id}"));
    step_until(&mut run, "the old one follows", |run| {
        run.world()
            .host(id)
            .is_some_and(|host| host.node().role() == Role::Follower)
    });
    assert!(run.moment() > paused_at);
    assert!(run.world().violations().is_empty());
}

/// A message arriving at a paused server is not an event. If `next_time` reported it, seeking by
/// time would overshoot.
#[test]
fn next_time_is_accurate_while_a_server_is_paused() {
    let text = "seed 3\nduplicate 40%\nclient\nat 1s pause 5\nat 3s resume 5";
    let mut run = run(text);

    let mut waited = 0;
    while run.world().now() < Time(4_000_000) {
        let announced = run.next_time();
        run.step_forward();
        assert_eq!(announced, Some(run.world().now()), "event {}", run.moment());
        let is_paused = run
            .world()
            .hosts()
            .iter()
            .any(raftworks_sim::Host::is_paused);
        waited += u64::from(is_paused);
    }

    assert!(waited > 100, "the pause was {waited} events long");
}

#[test]
fn cutting_one_direction_leaves_the_other_intact() {
    let mut run = run_to("servers 2\nlatency 5ms\n", 1_000_000);
    let id = leader(&run);
    let other = ServerId(3 - id.0);

    act(&mut run, &format!("cut {other} -> {id}"));
    let world = run.world();
    assert!(
        world.link(other, id).expect("a link").cut && !world.link(id, other).expect("a link").cut
    );

    // The follower still receives heartbeats and starts no election, although its replies are lost.
    let before = run.world().host(other).expect("a host").node().term();
    run.seek_time(Time(2_000_000));
    assert_eq!(
        run.world().host(other).expect("a host").node().term(),
        before
    );
    let follower = run.world().host(other).expect("a host").node();
    assert_eq!(follower.leader(), Some(id));

    act(&mut run, &format!("restore {other} -> {id}"));
    assert!(!run.world().link(other, id).expect("a link").cut);
}

#[test]
fn a_message_is_held_released_duplicated_and_dropped() {
    let mut run = run("servers 3\nlatency 10ms\n");
    step_until(&mut run, "a request", |run| {
        find_in_flight(run, MessageKind::RequestVote).is_some()
    });
    let id = find_in_flight(&run, MessageKind::RequestVote).expect("a request");

    assert_eq!(act(&mut run, &format!("hold {id}")), None);
    let now = run.world().now();
    run.seek_time(Time(now.0 + 50_000));
    assert!(
        run.world()
            .in_flight_message(id)
            .expect("still there")
            .held_at
            .is_some()
    );
    assert_eq!(
        act(&mut run, &format!("hold {id}")),
        Some(SkipReason::NothingToDo)
    );

    assert_eq!(act(&mut run, &format!("duplicate {id}")), None);
    let copy = run
        .world()
        .in_flight_messages()
        .find(|flight| flight.original() == Some(id))
        .expect("a copy")
        .id;
    assert_ne!(copy, id);

    assert_eq!(act(&mut run, &format!("release {id}")), None);
    assert_eq!(act(&mut run, &format!("drop {copy}")), None);
    assert!(run.world().in_flight_message(copy).is_none());
    step_until(&mut run, "the release", |run| {
        run.world().in_flight_message(id).is_none()
    });
}

#[test]
fn held_message_is_lost_if_released_on_a_cut_link() {
    let mut run = run("servers 3\nlatency 10ms\n");
    step_until(&mut run, "a request", |run| {
        find_in_flight(run, MessageKind::RequestVote).is_some()
    });
    let id = find_in_flight(&run, MessageKind::RequestVote).expect("a request");
    let (Address::Server(from), Address::Server(to)) = (id.from, id.to) else {
        panic!("between servers");
    };

    act(&mut run, &format!("hold {id}"));
    act(&mut run, &format!("cut {from} -> {to}"));
    act(&mut run, &format!("release {id}"));

    for _ in 0..200 {
        let event = run.step_forward().expect("an event");
        if let EventKind::Lost {
            message, reason, ..
        } = &event.kind
            && *message == id
        {
            assert_eq!(*reason, LossReason::Cut);
            return;
        }
    }
    panic!("it arrived through a cut link");
}

/// Performs `action` while the vote requests of server 1 are in flight. Returns the servers whose
/// requests are lost.
fn requests_lost_to(action: &str, after_us: u64) -> Vec<u64> {
    let mut run = run("servers 4\nlatency 10ms\nat 1ms timeout 1\n");
    step_until(&mut run, "the requests", |run| {
        find_in_flight(run, MessageKind::RequestVote).is_some()
    });

    let sent_at = run.world().now();
    let acted_at = sent_at.after_us(after_us);
    run.seek_time(acted_at);
    run.act(acted_at, parse_action(action).expect(action));

    let mut lost = Vec::new();
    while let Some(event) = run.next_event_by(sent_at.after_us(10_000)) {
        if let EventKind::Lost {
            message, reason, ..
        } = &event.kind
            && let (MessageKind::RequestVote, Address::Server(to)) = (message.kind, message.to)
        {
            assert_eq!(*reason, LossReason::Cut);
            assert!(event.time >= acted_at, "{action}");
            lost.push(to.0);
        }
    }
    lost.sort_unstable();
    lost
}

#[test]
fn cut_drops_messages_in_flight_only_on_request() {
    let cases: [(&str, &[u64]); 7] = [
        ("cut 1 -> 2", &[2]),
        ("cut 2 -> 1", &[]),
        ("isolate 1", &[2, 3, 4]),
        ("isolate 3", &[3]),
        ("partition 1 2 | rest", &[3, 4]),
        ("partition 1 | 4", &[4]),
        ("partition 2 | 3", &[]),
    ];
    // Before and after the messages are halfway.
    for after_us in [1_000, 9_000] {
        for (action, lost) in cases {
            assert_eq!(requests_lost_to(action, after_us), [0; 0], "{action}");
            let action = format!("{action} drop-in-flight");
            assert_eq!(requests_lost_to(&action, after_us), lost, "{action}");
        }
    }
}

#[test]
fn cut_does_not_drop_a_message_that_has_reached_a_paused_server() {
    let text = "servers 2\nlatency 10ms\nat 0s pause 2\nat 1ms timeout 1\n\
                at 50ms isolate 2 drop-in-flight\nat 60ms resume 2\n";
    let run = run_to(text, 70_000);
    let voter = run.world().host(ServerId(2)).expect("a server");
    assert_eq!(voter.node().term().0, 1);
}

#[test]
fn write_to_a_follower_is_redirected_and_applied_once() {
    let mut run = run_to("servers 3\n", 1_000_000);
    let id = leader(&run);
    let follower = (1..=3)
        .map(ServerId)
        .find(|other| *other != id)
        .expect("a follower");

    act(&mut run, &format!("write color=blue to {follower}"));
    let mut redirected = false;
    for _ in 0..200 {
        let event = run.step_forward().expect("an event");
        redirected |= event.effects.iter().any(|effect| {
            matches!(effect, Effect::Redirected { by, leader, .. } if *by == follower && *leader == Some(id))
        });
    }
    assert!(redirected);

    run.seek_time(Time(2_000_000));
    for host in run.world().hosts() {
        assert_eq!(host.store().get("color"), Some("blue"));
        assert_eq!(
            host.node().last_applied(),
            Index(2),
            "once, after the no-op"
        );
    }
}

#[test]
fn client_session_survives_a_leader_crash() {
    let mut run =
        run("servers 5\nclient pause 1ms timeout 100ms\nat 1s crash leader\nat 2s restart down\n");
    run.seek_time(Time(5_000_000));
    let world = run.world();
    let client = &world.clients()[1];
    assert!(client.completed() > 50);

    for host in world.hosts() {
        let log = host.node().log();
        let mut latest = 0;
        for entry in log.range(Index(1), host.node().last_applied()) {
            // A retried command may appear in the log twice, but the session applies it only once.
            latest = entry
                .command()
                .map_or(latest, |command| latest.max(command.sequence()));
        }
        let session = host.store().sessions().find(|(id, _)| *id == client.id());
        assert_eq!(session.map(|(_, sequence)| sequence), Some(latest));
    }
}

/// Regression test found by fuzzing a million seeds. A resumed server replies to its whole backlog
/// in one instant, and the links duplicate some replies. This is not a message storm.
#[test]
fn reply_burst_after_a_pause_is_not_a_message_storm() {
    let client = "client pause 1250us..5ms timeout 1s keys 1 hot reads 60% index cas 20% retry off duplicate 10% abandon 5%\n";
    let clients = client.repeat(3);
    let text = format!(
        "seed 1\nservers 3\nlatency 1ms..3ms\nduplicate 10%\ndisk 1ms\n{clients}at 3s pause leader\nat 9s resume all\n"
    );
    let scenario = Scenario::parse(&text).expect("a scenario");
    let mut run = Run::new(Arc::new(scenario), 1);

    let mut max_in_flight = 0;
    while run.next_time().is_some_and(|time| time.0 <= 10_000_000) {
        run.step_forward().expect("nothing stops it");
        let replies = run
            .world()
            .in_flight_messages()
            .filter(|message| message.id.kind == MessageKind::AppendEntriesReply);
        max_in_flight = max_in_flight.max(replies.count());
    }

    assert!(max_in_flight > 1_000, "only {max_in_flight} at once");
    assert!(run.world().violations().is_empty());
}

#[test]
fn flooded_link_aborts_the_run() {
    let mut run = run("servers 2\nlatency 3600s\nuntil 3600s\n");
    while run.step_forward().is_some() {}
    assert!(matches!(
        run.world().abort_reason(),
        Some(AbortReason::LinkFlooded { .. })
    ));
    assert!(run.world().next_time().is_none());

    let moment = run.moment();
    run.seek(moment + 100);
    assert_eq!(run.moment(), moment, "it stays stopped");
}

#[test]
fn stalled_time_aborts_the_run() {
    // With zero latency, zero disk time and a client that never pauses, simulated time cannot
    // advance.
    let text = "servers 1\nlatency 0ms\ndisk 0ms\nclient pause 0ms timeout 1s\n";
    let mut run = run(text);
    while run.moment() < 100_000 && run.step_forward().is_some() {}
    assert!(matches!(
        run.world().abort_reason(),
        Some(AbortReason::TimeStalled { .. })
    ));
}

#[test]
fn acting_in_the_past_discards_the_future_and_replays_identically() {
    let mut run = run_to("servers 5\nclient pause 20ms\n", 3_000_000);
    run.seek(200);
    act(&mut run, "crash leader");
    assert_eq!(
        (run.moment(), run.frontier()),
        (201, 201),
        "the future is forgotten"
    );

    run.seek(500);
    act(&mut run, "restart down");
    run.seek(900);
    let digest = run.world().digest();

    let mut again = Run::replay(
        Arc::clone(run.scenario()),
        run.seed(),
        run.actions().to_vec(),
    );
    again.seek(900);
    assert_eq!(again.world().digest(), digest);
    assert!(again.marks().eq(run.marks()));
}

/// A joining server applies old entries before it receives any configuration. A snapshot at that
/// point would have no members, so it is refused.
#[test]
fn server_without_a_configuration_takes_no_snapshot() {
    struct Joiner {
        has_configuration: bool,
        applied: Index,
        has_snapshot: bool,
    }

    let text = "servers 4\nuntil 3s\nmembers 1 2 3\noption batch 1\noption catch-up off\n\
                client pause 1ms..2ms timeout 300ms\nat 1s add learner 4\n";
    let mut run = run(text);
    let joiner = |run: &Run| {
        let server = run.world().host(ServerId(4)).expect("server 4").node();
        Joiner {
            has_configuration: server.configuration().members().is_some(),
            applied: server.last_applied(),
            has_snapshot: server.snapshot().is_some(),
        }
    };

    step_until(&mut run, "it applies", |run| joiner(run).applied > Index(3));
    assert!(
        !joiner(&run).has_configuration,
        "its configuration is far behind in the log"
    );

    let why = act(&mut run, "snapshot 4").expect("it is skipped");
    assert!(why.to_string().contains("no configuration yet"), "{why}");

    step_until(&mut run, "it is told", |run| joiner(run).has_configuration);
    run.seek_time(Time(2_900_000));
    assert_eq!(act(&mut run, "snapshot 4"), None);
    assert!(joiner(&run).has_snapshot);
    assert!(run.world().violations().is_empty());
}

#[test]
fn rate_limit_does_not_depose_a_busy_leader() {
    let clients = "client pause 1ms\n".repeat(10);
    let limit = "option limit messages-per-second 100";
    for seed in 1..=5 {
        let text = format!("servers 3\nseed {seed}\n{limit}\n{clients}");
        let run = run_to(&text, 5_000_000);
        let [.., too_many] = run.world().coverage().rejected_message_counts();
        assert!(too_many > 100, "seed {seed}: {too_many}");
        assert!(run.world().leader().is_some());
        let terms = run.world().hosts().iter().map(|host| host.node().term());
        assert_eq!(terms.max(), Some(raftworks_sim::Term(1)), "seed {seed}");
    }
}

#[test]
fn every_kind_of_crash_gets_a_crash_marker() {
    for command in ["crash 1", "crash 1 keeping 1 torn", "wipe 1"] {
        let mut run = run_to("servers 3\n", 1_000_000);
        assert_eq!(act(&mut run, command), None, "{command}");
        let crashes = run.marks().filter(|mark| mark.kind == MarkKind::Crash);
        assert_eq!(crashes.count(), 1, "{command}");
    }
}

#[test]
fn a_partition_that_only_stops_a_flapping_link_is_not_skipped() {
    for action in ["partition 1 2 | 3", "isolate 1", "chain"] {
        let mut run = run_to("servers 3\n", 500_000);
        act(&mut run, action);
        assert_eq!(act(&mut run, "flap 1 -> 2 every 200ms up 10%"), None);

        assert_eq!(act(&mut run, action), None, "{action}");
        assert_eq!(act(&mut run, action), Some(SkipReason::NothingToDo));
    }
}
