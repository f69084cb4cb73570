//! Tests that links keep messages in order, and which faults still reorder them.

use std::collections::BTreeMap;

use raftworks_core::Body;
use raftworks_sim::{EventKind, MessageKind, Packet, Time};

use crate::support::{act, run, run_to};

/// A healthy cluster with 1,000 writes per second.
const BUSY: &str = "servers 3\nuntil 3s\nclient every 1ms outstanding 500 start 500ms\n";

/// Counts of the messages that a run delivered.
#[derive(Default, Debug)]
struct Deliveries {
    total: usize,
    /// Messages that arrived after one that was sent later on their link.
    overtaken: usize,
    /// Refusals of `AppendEntries`.
    refusals: usize,
}

/// Runs the busy cluster with additional `lines`.
fn deliveries(lines: &str) -> Deliveries {
    let mut run = run(&format!("{BUSY}{lines}"));
    let until = run.scenario().until;
    let mut counts = Deliveries::default();
    let mut send_order = BTreeMap::new();
    let mut newest_by_link = BTreeMap::new();

    while let Some(event) = run.next_event_by(until) {
        for &id in &event.sent {
            send_order.insert(id, send_order.len());
        }
        let EventKind::Delivered {
            message, packet, ..
        } = &event.kind
        else {
            continue;
        };
        counts.total += 1;

        let newest = newest_by_link
            .entry((message.from, message.to))
            .or_insert(0);
        if send_order[message] < *newest {
            counts.overtaken += 1;
        } else {
            *newest = send_order[message];
        }

        if let Some(Packet::Raft(message)) = packet
            && matches!(message.body, Body::AppendEntriesRejected { .. })
        {
            counts.refusals += 1;
        }
    }
    assert!(counts.total > 1_000, "{lines}: {counts:?}");
    counts
}

#[test]
fn healthy_cluster_under_load_refuses_appends_only_with_reordering() {
    assert_eq!(deliveries("").refusals, 0);
    assert_eq!(deliveries("reorder off").refusals, 0);
    assert!(deliveries("reorder on").refusals > 1_000);
}

#[test]
fn random_latency_reorders_no_messages() {
    for lines in [
        "latency 5ms~20ms",
        "link all -> all jitter 8ms bandwidth 1000000",
        "loss 2%\nduplicate 2%",
        // Messages of different kinds and terms share a link.
        "client pause 1ms reads 100% index\nat 1s every 200ms transfer follower",
    ] {
        assert_eq!(deliveries(lines).overtaken, 0, "{lines}");
    }
}

#[test]
fn stragglers_are_overtaken() {
    assert!(deliveries("link all -> all stragglers 1% 100ms").overtaken > 10);
}

#[test]
fn repaired_link_does_not_wait_for_slow_messages() {
    for repair in ["set all -> all latency 10ms", "settle"] {
        let text = format!("servers 3\nlatency 60s\nat 1s {repair}");
        let run = run_to(&text, 3_000_000);
        assert!(run.world().leader().is_some(), "{repair}");
    }
}

#[test]
fn held_or_delayed_message_does_not_block_its_link() {
    for fault in ["hold MESSAGE", "delay MESSAGE by 5s"] {
        let mut run = run_to(BUSY, 1_000_000);
        let late = run
            .world()
            .in_flight_messages()
            .map(|message| message.id)
            .filter(|id| id.kind == MessageKind::AppendEntries)
            .max()
            .expect("an append in flight");
        let action = fault.replace("MESSAGE", &late.to_string());
        assert_eq!(act(&mut run, &action), None);

        run.seek_time(Time(1_100_000));
        let old: Vec<_> = run
            .world()
            .in_flight_messages()
            .filter(|message| message.sent_at < Time(1_080_000))
            .map(|message| message.id)
            .collect();
        assert_eq!(old, [late]);
    }
}
