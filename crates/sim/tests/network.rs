//! Tests of the network: protected messages, and the IDs of duplicated messages.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{EventKind, MessageKind, ServerId, Time};

/// Runs a scenario and returns the kinds of the messages delivered between each pair of servers
/// from `from_us` onward.
fn arrivals(text: &str, from_us: u64) -> BTreeMap<(ServerId, ServerId), Vec<MessageKind>> {
    let scenario = Scenario::parse(text).unwrap();
    let until = scenario.until;
    let mut world = ScenarioWorld::new(Arc::new(scenario), 3);

    let mut arrivals = BTreeMap::<_, Vec<MessageKind>>::new();
    while let Some(event) = world.next_event_by(until) {
        if let EventKind::Delivered { message, .. } = &event.kind
            && event.time.0 >= from_us
            && let Some(ends) = message.servers()
        {
            let arrived = arrivals
                .entry((ends.0.min(ends.1), ends.0.max(ends.1)))
                .or_default();
            // Collapse consecutive duplicates.
            if arrived.last() != Some(&message.kind) {
                arrived.push(message.kind);
            }
        }
    }
    arrivals
}

#[test]
fn clogged_links_hold_protected_messages() {
    for protection in ["mac", "encryption"] {
        let text =
            format!("servers 3\nuntil 2s\noption protection {protection}\nat 1s clog all -> all\n");
        assert_eq!(arrivals(&text, 1_000_001), BTreeMap::new(), "{protection}");
    }
}

#[test]
fn a_message_that_the_attacker_holds_arrives_only_after_its_release() {
    let held = "servers 2\nuntil 2s\nlatency 100ms\nelection-timeout 5s..6s\n\
                at 1ms campaign 1\nat 50ms hold vote-request from 1 to 2\n";
    assert_eq!(arrivals(held, 0), BTreeMap::new());

    let released = format!("{held}at 1s release vote-request from 1 to 2\n");
    let arrived = &arrivals(&released, 1_000_000)[&(ServerId(1), ServerId(2))];
    assert_eq!(arrived[0], MessageKind::RequestVote);
}

#[test]
fn copy_of_a_message_from_an_earlier_term_gets_its_own_id() {
    let text = "servers 2\nlatency 1s\nelection-timeout 5s..6s\ndisk 1ms\n\
        at 1ms campaign 1\nat 10ms campaign 1\nat 20ms campaign 1\n\
        at 30ms duplicate vote-request 1 from 1 to 2 in term 1\n\
        at 40ms campaign 1\n\
        at 50ms duplicate vote-request 1 from 1 to 2 in term 1\n";
    let mut world = ScenarioWorld::new(Arc::new(Scenario::parse(text).unwrap()), 1);
    while world.next_event_by(Time(60_000)).is_some() {}

    let ids: BTreeSet<_> = world
        .in_flight_messages()
        .map(|message| message.id)
        .collect();
    assert_eq!(ids.len(), 6, "four requests and two copies: {ids:?}");
}
