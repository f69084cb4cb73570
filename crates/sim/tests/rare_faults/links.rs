//! Tests for link and message faults: clogging, flapping, corruption, limited capacity and
//! bandwidth, jitter and partial partitions.

use raftworks_scenario::Run;
use raftworks_sim::{Address, EventKind, LossReason, MessageKind, ServerId, SkipReason, Time};

use super::{
    act, assert_applied, assert_no_effect, assert_no_violations, count_lost, in_flight_on_link,
    leader_and_follower, run_to, step_until,
};

#[test]
fn a_clogged_link_holds_everything_and_bursts_in_order() {
    let mut run = run_to(
        "servers 3\nlatency 5ms..20ms\nclient pause 5ms..10ms\n",
        1_000_000,
    );
    let (leader, follower) = leader_and_follower(&run);
    let link = format!("{leader} -> {follower}");

    assert_applied(&mut run, &format!("clog {link}"));
    assert_no_effect(&mut run, &format!("clog {link}"));
    let now = run.world().now().0;
    run.seek_time(Time(now + 100_000));
    let waiting = in_flight_on_link(&run, leader, follower);
    assert!(waiting.len() >= 3, "they queue up: {}", waiting.len());
    assert!(waiting.iter().all(|flight| flight.clogged));

    assert_applied(&mut run, &format!("unclog {link}"));
    assert_no_effect(&mut run, &format!("unclog {link}"));
    let released = run.world().now();
    let mut burst = in_flight_on_link(&run, leader, follower);
    burst.sort_by_key(|flight| (flight.sent_at, flight.id));
    let arrivals: Vec<Time> = burst.iter().map(|flight| flight.arrives_at).collect();
    assert!(arrivals.is_sorted(), "nothing overtakes: {arrivals:?}");
    assert!(arrivals.iter().all(|at| at.0 <= released.0 + 20_000));

    run.seek_time(Time(now + 2_000_000));
    assert_no_violations(&run);

    assert_applied(&mut run, &format!("clog {link}"));
    assert_applied(&mut run, "heal");
    assert!(!run.world().link(leader, follower).expect("a link").clogged);
}

#[test]
fn unclogging_keeps_messages_of_different_kinds_in_order() {
    let mut run = run_to("servers 3\nlatency 5ms\n", 1_000_000);
    let (leader, follower) = leader_and_follower(&run);

    // A heartbeat gets stuck, and then a RequestVote from the same server.
    assert_applied(&mut run, &format!("clog {leader} -> {follower}"));
    run.seek_time(Time(1_060_000));
    for verb in ["crash", "restart", "timeout"] {
        assert_applied(&mut run, &format!("{verb} {leader}"));
    }
    step_until(&mut run, "a RequestVote", |run| {
        let held = in_flight_on_link(run, leader, follower);
        held.iter()
            .any(|flight| flight.id.kind == MessageKind::RequestVote)
    });

    let mut held = in_flight_on_link(&run, leader, follower);
    held.sort_by_key(|flight| flight.sent_at);
    let sent: Vec<_> = held.iter().map(|flight| flight.id).collect();
    assert_eq!(sent.first().unwrap().kind, MessageKind::AppendEntries);
    assert_eq!(sent.last().unwrap().kind, MessageKind::RequestVote);

    // The order must survive a second clog too.
    for verb in ["unclog", "clog", "unclog"] {
        assert_applied(&mut run, &format!("{verb} {leader} -> {follower}"));
    }
    let mut delivered = Vec::new();
    while let Some(event) = run.next_event_by(Time(1_100_000)) {
        if let EventKind::Delivered { message, .. } = event.kind
            && sent.contains(&message)
        {
            delivered.push(message);
        }
    }
    assert_eq!(delivered, sent);
}

#[test]
fn flapping_link_follows_its_duty_cycle() {
    let mut run = run_to("servers 2\nlatency 1ms\nheartbeat 10ms\n", 1_000_000);
    let (leader, follower) = leader_and_follower(&run);
    let link = format!("{leader} -> {follower}");

    assert_applied(&mut run, &format!("flap {link} every 100ms up 70%"));
    let now = run.world().now().0;

    // Repeating the command must not restart the period.
    run.seek_time(Time(now + 30_000));
    assert_no_effect(&mut run, &format!("flap {link} every 100ms up 70%"));
    let up = |us: u64| {
        !run.world()
            .link(leader, follower)
            .expect("a link")
            .is_cut(Time(now + us))
    };
    assert!(up(0) && up(69_999) && !up(70_000) && !up(99_999) && up(100_000));

    let cut = count_lost(&mut run, LossReason::Cut, now + 1_000_000);
    assert!((15..45).contains(&cut), "three heartbeats in ten: {cut}");

    assert_applied(&mut run, &format!("restore {link}"));
    assert_no_effect(&mut run, "heal");
    assert_no_violations(&run);
}

#[test]
fn corrupt_messages_are_dropped() {
    let text = "servers 3\nseed 2\nlink all -> all corrupt 20%\nclient pause 10ms\n";
    let mut run = run_to(text, 1_000_000);
    let damaged = count_lost(&mut run, LossReason::Corrupt, 3_000_000);
    assert!(damaged > 30, "{damaged}");
    assert_no_violations(&run);

    assert_applied(&mut run, "set all -> all corrupt 0%");
    let before = run.world().now().0;
    run.seek_time(Time(before + 1_000_000));
    assert_eq!(
        count_lost(&mut run, LossReason::Corrupt, before + 2_000_000),
        0
    );
}

#[test]
fn full_link_drops_messages_and_keeps_working() {
    let text =
        "servers 2\nlatency 20ms\nlink all -> all capacity 3\nclient every 1ms outstanding 8\n";
    let mut run = run_to(text, 1_000_000);
    let (leader, follower) = leader_and_follower(&run);

    let dropped = count_lost(&mut run, LossReason::LinkFull, 3_000_000);
    assert!(dropped > 20, "{dropped}");
    assert!(in_flight_on_link(&run, leader, follower).len() <= 4);
    assert_no_violations(&run);
    assert_applied(&mut run, "set all -> all capacity off");
}

#[test]
fn limited_bandwidth_queues_messages() {
    let mut run = run_to("servers 2\nlatency 1ms\nheartbeat 10ms\n", 1_000_000);
    let (leader, follower) = leader_and_follower(&run);

    assert_applied(
        &mut run,
        &format!("set {leader} -> {follower} bandwidth 1000"),
    );
    step_until(&mut run, "two messages", |run| {
        in_flight_on_link(run, leader, follower).len() >= 2
    });

    let flights = in_flight_on_link(&run, leader, follower);
    for flight in &flights {
        // An empty message is 40 bytes, which takes 40 ms at this bandwidth.
        assert!(flight.arrives_at.0 - flight.sent_at.0 >= 41_000);
    }

    let mut arrivals: Vec<u64> = flights.iter().map(|flight| flight.arrives_at.0).collect();
    arrivals.sort_unstable();
    assert!(arrivals[1] - arrivals[0] >= 40_000, "{arrivals:?}");
}

#[test]
fn stragglers_jitter_and_long_tails_shape_the_latency() {
    let text = "servers 3\nlatency 10ms\nlink 1 -> all stragglers 10% 500ms\n\
                link 2 -> all jitter 5ms\nlink 3 -> all latency 5ms~20ms\nclient pause 5ms\n";
    let mut run = run_to(text, 0);

    let mut times: Vec<Vec<u64>> = vec![Vec::new(); 3];
    while let Some(event) = run.next_event_by(Time(5_000_000)) {
        let sent = event.sent.clone();
        for id in sent {
            if let (Address::Server(from), Address::Server(_)) = (id.from, id.to) {
                let flight = run.world().in_flight_message(id).expect("it just left");
                times[from.0 as usize - 1].push(flight.arrives_at.0 - flight.sent_at.0);
            }
        }
    }

    let percent = |us: &[u64], predicate: &dyn Fn(u64) -> bool| {
        us.iter().filter(|us| predicate(**us)).count() * 100 / us.len().max(1)
    };
    assert!((3..20).contains(&percent(&times[0], &|us| us == 510_000)));
    assert!((80..98).contains(&percent(&times[0], &|us| us == 10_000)));
    assert_eq!(
        percent(&times[1], &|us| (5_000..=15_000).contains(&us)),
        100
    );
    assert!(percent(&times[1], &|us| us == 10_000) < 5);
    assert!((55..80).contains(&percent(&times[2], &|us| (5_000..=20_000).contains(&us))));
    assert_no_violations(&run);
}

#[test]
fn bridge_ring_and_chain_cut_the_expected_links() {
    let mut run = run_to("servers 5\n", 1_000_000);
    let reachable = |run: &Run, a: u64| -> Vec<u64> {
        let link = |b| run.world().link(ServerId(a), ServerId(b));
        (1..=5)
            .filter(|&b| link(b).is_some_and(|link| !link.cut))
            .collect()
    };

    assert_applied(&mut run, "bridge 3");
    assert_eq!(reachable(&run, 3), [1, 2, 4, 5]);
    assert_eq!(
        (reachable(&run, 1), reachable(&run, 5)),
        (vec![2, 3], vec![3, 4])
    );

    assert_applied(&mut run, "ring");
    let rings: Vec<Vec<u64>> = (1..=5).map(|id| reachable(&run, id)).collect();
    assert_eq!(rings[0], [2, 5]);
    assert!(
        rings.iter().all(|ring| ring.len() == 2),
        "with itself, a majority"
    );

    assert_applied(&mut run, "chain");
    assert_eq!(
        (reachable(&run, 1), reachable(&run, 4)),
        (vec![2], vec![3, 5])
    );
    assert_no_effect(&mut run, "chain");

    assert_applied(&mut run, "heal");
    assert_eq!(reachable(&run, 1), [2, 3, 4, 5]);
}

#[test]
fn message_can_be_delayed_or_delivered_immediately() {
    let mut run = run_to("servers 3\nlatency 10ms\nloss 100%\n", 0);
    let kind = MessageKind::RequestVote;
    let vote_request = |run: &Run| {
        run.world()
            .in_flight_messages()
            .find(|flight| flight.id.kind == kind)
            .cloned()
    };

    step_until(&mut run, "a request", |run| vote_request(run).is_some());
    let flight = vote_request(&run).expect("a request");

    assert_applied(&mut run, &format!("delay {} by 40ms", flight.id));
    let later = run
        .world()
        .in_flight_message(flight.id)
        .expect("still there");
    assert_eq!(later.arrives_at.0, flight.arrives_at.0 + 40_000);

    let now = run.world().now();
    assert_applied(&mut run, &format!("deliver {}", flight.id));
    let event = run.step_forward().expect("the delivery").clone();
    assert!(matches!(event.kind, EventKind::Delivered { message, .. } if message == flight.id));
    assert_eq!(
        event.time, now,
        "at once, although the link would have lost it"
    );

    let gone = act(&mut run, &format!("deliver {}", flight.id));
    assert_eq!(gone, Some(SkipReason::NoSuchMessage(flight.id)));
}
