//! Tests `link … distance`: it delays every message, and no fault or repair changes it.

use std::sync::Arc;

use raftworks_core::{ServerId, Time};
use raftworks_scenario::analysis::faults::{active_faults, undo};
use raftworks_scenario::{Run, Scenario, complete, format};
use raftworks_sim::{Address, EventKind, Selector};

const THREE_REGIONS: &str = include_str!("../../../scenarios/three-regions.raft");

/// S1 leads, and is 40 ms from S2, which has the client, and 70 ms from S3.
const CLUSTER: &str = "servers 3\nelection-timeout 1s..3s\nlatency 1ms\n\
                       link 1 <-> 2 distance 40ms\nlink 1 2 <-> 3 distance 70ms\n\
                       client pause 50ms timeout 1s near 2\nat 0s timeout 1\n";

fn run(text: &str, seed: u64, ms: u64) -> Run {
    let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let mut run = Run::new(Arc::new(scenario), seed);
    run.seek_time(Time(ms * 1_000));
    run
}

/// Returns the shortest and longest flights from `from` to `to` in the next second.
fn flights_us(run: &mut Run, from: Address, to: Address) -> (u64, u64) {
    let end = run.world().now().after_us(1_000_000);
    let mut flights_us = Vec::new();
    while run.next_event_by(end).is_some() {
        for message in run.world().in_flight_messages() {
            if (message.id.from, message.id.to) == (from, to) {
                flights_us.push(message.arrives_at.0 - message.sent_at.0);
            }
        }
    }
    flights_us.sort_unstable();
    (flights_us[0], flights_us[flights_us.len() - 1])
}

fn server(id: u64) -> Address {
    Address::Server(ServerId(id))
}

#[test]
fn a_message_takes_the_distance_plus_the_latency_whatever_has_happened() {
    let client = Address::Client(raftworks_sim::ClientId(1));
    for (steps, min_us, max_us) in [
        ("", 41_000, 41_000),
        ("at 1s isolate 2\nthen after 100ms heal", 41_000, 41_000),
        ("at 1s set all -> all latency 60ms", 100_000, 100_000),
        ("at 1s set all -> all jitter 500us", 40_500, 41_500),
        // The recovery phase uses a latency of up to a hundredth of the election timeout.
        ("at 1s settle all", 45_000, 50_000),
    ] {
        for (from, to) in [
            (server(1), server(2)),
            (client, server(1)),
            (server(1), client),
        ] {
            let mut run = run(&format!("{CLUSTER}{steps}"), 1, 2_000);
            let (shortest_us, longest_us) = flights_us(&mut run, from, to);
            // A message waits a microsecond behind a simultaneous one.
            let is_within = min_us <= shortest_us && longest_us <= max_us + 1;
            assert!(is_within, "{steps}: {from:?}: {shortest_us}..{longest_us}");
        }
    }
}

#[test]
fn the_recovery_phase_hurries_no_message_across_a_distance() {
    // The requests for votes are in flight.
    let run = run(&format!("{CLUSTER}at 5ms settle all"), 1, 5);
    let arrivals = run
        .world()
        .in_flight_messages()
        .map(|message| message.arrives_at);
    assert!(arrivals.min().unwrap() >= Time(41_000));
    assert_eq!(run.world().healed_quorum().unwrap().max_latency_us, 80_000);
}

#[test]
fn distance_is_no_active_fault_and_outlasts_a_repair() {
    let far = format!("{CLUSTER}link 1 -> 3 distance 400ms\n");
    assert_eq!(active_faults(run(&far, 1, 2_000).world()), []);

    let mut run = run(
        &format!("{far}at 1s set all -> all latency 300ms"),
        1,
        2_000,
    );
    let [slow] = &active_faults(run.world())[..] else {
        panic!("not one fault");
    };
    for action in undo(run.world(), slow).unwrap() {
        run.act(run.world().now(), action);
    }
    assert_eq!(active_faults(run.world()), []);

    run.seek_time(Time(4_000_000));
    assert_eq!(flights_us(&mut run, server(1), server(3)).0, 401_000);
}

#[test]
fn an_added_server_stands_at_the_leader_or_else_at_the_lowest_running_voter() {
    let cluster = format!("{CLUSTER}link 2 -> 3 distance 55ms\n");
    for (steps, neighbor) in [
        ("", 1),
        ("at 1s transfer 3", 3),
        ("at 1900ms crash 1", 2),
        ("at 1900ms crash 1\nthen pause 2", 3),
        ("at 1s remove 2\nat 1900ms crash 1", 3),
        ("at 1900ms crash all", 1),
    ] {
        let run = run(&format!("{cluster}{steps}\nat 2s add server"), 1, 2_000);
        let distance_us = |from, to| {
            let link = run.world().link(ServerId(from), ServerId(to));
            link.map_or(0, |link| link.distance_us)
        };
        for other in 1..=3 {
            assert_eq!(
                distance_us(4, other),
                distance_us(neighbor, other),
                "{steps}"
            );
            assert_eq!(
                distance_us(other, 4),
                distance_us(other, neighbor),
                "{steps}"
            );
        }
    }
}

#[test]
fn only_a_link_line_takes_a_distance() {
    let offers_distance = |text| complete(text).words.contains(&"distance".to_owned());
    assert!(offers_distance("link 1 -> 2 loss 1% "));
    assert!(!offers_distance("at 1s set 1 -> 2 loss 1% "));
    assert!(Scenario::parse("at 1s set 1 -> 2 distance 5ms").is_err());
    assert!(Scenario::parse("link 1 -> 2 distance 5ms..6ms").is_err());

    let formatted = format("link 1 2 <-> 3 loss 1% distance 5ms").unwrap();
    assert_eq!(formatted, "link 1 2 <-> 3 distance 5ms loss 1%\n");

    // The word remains available as a name.
    let named = "at 0s name 1 as distance\nthen set 2 -> distance latency 5ms loss 1%\n";
    assert_eq!(format(named).as_deref(), Ok(named));
}

#[test]
fn three_regions_loses_exactly_the_region_of_whichever_server_leads() {
    let mut lost_regions = Vec::new();
    for seed in 0..60 {
        let mut run = run(THREE_REGIONS, seed, 0);
        let mut leader = None;
        while run.world().resolve(&Selector::Down).is_empty() {
            leader = run.world().leader();
            run.next_event_by(run.scenario().until).expect("a crash");
        }
        assert!(matches!(run.world().event().kind, EventKind::Acted { .. }));

        let labels = run.scenario().server_labels.clone();
        let (_, region) = labels.iter().find(|(id, _)| Some(*id) == leader).unwrap();
        let servers = labels.iter().filter(|(_, label)| label == region);
        let servers: Vec<ServerId> = servers.map(|(id, _)| *id).collect();
        assert_eq!(run.world().resolve(&Selector::Down), servers, "seed {seed}");
        lost_regions.push(region.clone());

        run.seek_time(run.scenario().until);
        assert!(!run.world().has_script(), "seed {seed}");
    }

    lost_regions.sort_unstable();
    lost_regions.dedup();
    assert_eq!(lost_regions, ["Ireland", "Oregon", "Virginia"]);
}
