//! Tests that messages and persistent state round-trip through `serde`, and that invalid
//! configurations fail to deserialize.

use std::sync::Arc;

use raftworks_core::{
    Body, Configuration, Entry, Index, Install, Leave, Members, Message, Payload, Quorums, Round,
    Saved, ServerId, Snapshot, SnapshotWrite, Term, Write, WriteId,
};
use serde_json::{from_str, to_string};

use crate::common::{Bytes, at, saved, voters};

/// Returns members that use every feature: learners, flexible quorums and an address.
fn members() -> Members {
    let ids = |range: std::ops::RangeInclusive<u64>| range.map(ServerId).collect();
    Members::new(ids(1..=5))
        .and_then(|members| members.with_learners(ids(6..=7)))
        .and_then(|members| {
            members.with_quorums(Quorums {
                election: 4,
                commit: 2,
            })
        })
        .expect("they can decide")
        .with_address(ServerId(7), "10.0.0.7:4000".into())
}

fn snapshot() -> Arc<Snapshot> {
    let outgoing = Members::new(vec![ServerId(1)]).expect("a voter");
    Arc::new(Snapshot {
        last: at(3, 9),
        configuration: Arc::new(Configuration::joint(outgoing, members(), Leave::OnRequest)),
        taken_by: ServerId(2),
        size_bytes: 3,
    })
}

#[test]
fn messages_round_trip() {
    let payloads = [
        Payload::Noop,
        Payload::Command(b"x=7".to_vec()),
        Payload::Configuration(Arc::new(Configuration::from(members()))),
    ];
    let entries = payloads.into_iter().zip(4..).map(|(payload, index)| Entry {
        index: Index(index),
        term: Term(2),
        payload,
    });
    let bodies: [Body<Bytes>; 3] = [
        Body::AppendEntries {
            previous: at(2, 3),
            entries: entries.collect(),
            commit: Index(2),
            round: Round(8),
        },
        Body::InstallSnapshot {
            snapshot: snapshot(),
            offset: 0,
            data: vec![0, 128, 255],
            done: true,
            round: Round(8),
        },
        Body::TimeoutNow,
    ];

    for body in bodies {
        let message = Message {
            from: ServerId(1),
            to: ServerId(2),
            term: Term(2),
            body,
        };
        let text = to_string(&message).expect("JSON");
        assert_eq!(from_str::<Message<Bytes>>(&text).expect(&text), message);
    }
}

#[test]
fn writes_and_saved_state_round_trip() {
    let write = Write {
        id: WriteId(7),
        hard_state: Some(saved(3, &[]).hard_state),
        snapshot: Some(Box::new(SnapshotWrite::Part {
            snapshot: snapshot(),
            offset: 1,
            data: vec![1, 2],
            installs: Some(Install::DropLog),
        })),
        compact: Some(Index(9)),
        log: None,
    };
    let text = to_string(&write).expect("JSON");
    assert_eq!(from_str::<Write>(&text).expect(&text), write);

    let mut disk = saved(3, &[1, 2, 3]);
    disk.partial = Some((snapshot(), 2));
    let text = to_string(&disk).expect("JSON");
    assert_eq!(from_str::<Saved<Bytes>>(&text).expect(&text), disk);
}

#[test]
fn deserialization_rejects_invalid_members() {
    let good = to_string(&Configuration::from(members())).expect("JSON");
    assert!(from_str::<Configuration>(&good).is_ok());

    let table = [
        (
            r#""voters":[1,2,3,4,5]"#,
            r#""voters":[]"#,
            "at least one voter",
        ),
        (
            r#""voters":[1,2,3,4,5]"#,
            r#""voters":[1,1,5]"#,
            "listed twice",
        ),
        (
            r#""voters":[1,2,3,4,5]"#,
            r#""voters":[0,1,5]"#,
            "start at 1",
        ),
        (r#""learners":[6,7]"#, r#""learners":[5]"#, "listed twice"),
        (r#""election":4"#, r#""election":0"#, "a quorum size"),
        (r#""commit":2"#, r#""commit":0"#, "a quorum size"),
        (r#""commit":2"#, r#""commit":1"#, "do not overlap"),
    ];
    for (part, replacement, expected_error) in table {
        assert!(good.contains(part), "{good} has {part}");
        let refused = from_str::<Configuration>(&good.replace(part, replacement));
        let error = refused.expect_err(replacement).to_string();
        assert!(error.contains(expected_error), "{replacement}: {error}");
    }

    // A joint configuration with no incoming members is invalid.
    let joint = to_string(&snapshot().configuration).expect("JSON");
    let start = joint.find(r#""outgoing""#).expect("it is joint");
    let no_members = format!(r#"{{"members":null,{}"#, &joint[start..]);
    assert!(
        from_str::<Configuration>(&no_members).is_err(),
        "{no_members}"
    );

    assert!(from_str::<Configuration>(&to_string(&voters(3)).expect("JSON")).is_ok());
}
