//! Tests for parsing, completing and evaluating event filter queries.

use raftworks_sim::{MESSAGE_KINDS, MessageKind, Run};

use super::*;
use crate::panels::events::search;
use crate::panels::events::search::EventSearch;
use crate::{describe, run_of};

/// Returns the numbers of all events that match `line`.
fn matching_events(run: &Run, line: &str) -> Vec<u32> {
    let query = parse_query(line).unwrap_or_else(|error| panic!("{line}: {error:?}"));
    let mut search = EventSearch::new(query);
    while !search.advance(run, 10_000) {}
    search.matches().to_vec()
}

const SCENARIO: &str = "servers 5\nclient pause 20ms\nclient pause 15ms\nloss 3%\nat 600ms crash leader\n\
                     at 1s restart down\nat 1300ms partition 1 2 | rest\nat 2s heal\nat 2s say \"Healed.\"\nuntil 3s\n";

#[test]
fn class_message_bits_match_message_kinds() {
    let bits = |kinds: &[MessageKind]| {
        let index = |kind: &MessageKind| MESSAGE_KINDS.iter().position(|it| it == kind).unwrap();
        kinds.iter().fold(0_u32, |set, kind| set | 1 << index(kind))
    };
    let of = |name| {
        CLASSES
            .iter()
            .find(|class| class.name == name)
            .unwrap()
            .messages
    };
    assert_eq!(
        of("vote"),
        bits(&[
            MessageKind::RequestVote,
            MessageKind::RequestVoteReply,
            MessageKind::TimeoutNow
        ])
    );
    assert_eq!(
        of("pre-vote"),
        bits(&[
            MessageKind::RequestPreVote,
            MessageKind::RequestPreVoteReply
        ])
    );
    assert_eq!(
        of("append"),
        bits(&[MessageKind::AppendEntries, MessageKind::AppendEntriesReply])
    );
    assert_eq!(
        of("snapshot"),
        bits(&[
            MessageKind::InstallSnapshot,
            MessageKind::InstallSnapshotReply
        ])
    );
    assert_eq!(
        of("read"),
        bits(&[MessageKind::ReadIndex, MessageKind::ReadIndexReply])
    );
    assert_eq!(
        of("client"),
        bits(&[MessageKind::Request, MessageKind::Response])
    );
    assert_eq!(MESSAGE_KINDS.len() as u16, HEARTBEAT_BIT);
}

type Predicate = fn(&Event, &EventSummary) -> bool;

/// Queries, each with an equivalent predicate on events.
const CASES: [(&str, Predicate); 14] = [
    ("kind:vote-refused refusal:log-behind", |event, _| {
        event
            .notes
            .iter()
            .any(|(_, n)| decision_labels(n) == ("vote-refused", "log-behind"))
    }),
    ("kind:election-started", |event, _| {
        event
            .notes
            .iter()
            .any(|(_, n)| matches!(n, Note::ElectionStarted { .. }))
    }),
    ("kind:commit", |_, summary| {
        summary.flags.intersects(EventFlags::COMMIT)
    }),
    ("kind:heartbeat", |event, _| match &event.kind {
        EventKind::Delivered {
            packet: Some(Packet::Raft(m)),
            ..
        }
        | EventKind::Lost {
            packet: Packet::Raft(m),
            ..
        } => {
            matches!(&m.body, Body::AppendEntries { entries, .. } if entries.is_empty())
        }
        _ => false,
    }),
    ("reason:receiver-down", |event, _| {
        matches!(
            event.kind,
            EventKind::Lost {
                reason: LossReason::ReceiverDown,
                ..
            }
        )
    }),
    ("server:2 partner:1", |_, summary| {
        (summary.lane(), summary.sender_lane()) == (Some(1), Some(0))
    }),
    (
        "server:4..5 kind:disk",
        |event, _| matches!(event.kind, EventKind::Written { server, .. } if server.0 >= 4),
    ),
    ("client:1", |_, summary| {
        summary.lane() == Some(6) || summary.sender_lane() == Some(6)
    }),
    ("term:>1 kind:leader", |event, summary| {
        summary.term().0 > 1
            && event
                .notes
                .iter()
                .any(|(_, n)| matches!(n, Note::LeaderElected { .. }))
    }),
    ("kind:entries-appended index:7", |event, _| {
        event.notes.iter().any(|(_, n)| matches!(n, Note::EntriesAppended { first, last } if first.0 <= 7 && 7 <= last.0))
    }),
    ("-kind:heartbeat,append,disk -server:1", |event, summary| {
        let append = matches!(
            summary.message(),
            Some(MessageKind::AppendEntries | MessageKind::AppendEntriesReply)
        );
        let first = summary.lane() == Some(0) || summary.target_mask() & 1 != 0;
        !append && !first && !matches!(event.kind, EventKind::Written { .. })
    }),
    ("kind:fault crash", |event, _| {
        matches!(event.kind, EventKind::Acted { .. })
            && describe::event_sentence(event).text.contains("Crash")
    }),
    (
        "\"requests votes\" kind:election,vote-refused",
        |event, summary| {
            describe::event_sentence(event)
                .text
                .contains("requests votes")
                && (summary.flags.intersects(EventFlags::ELECTION)
                    || event
                        .notes
                        .iter()
                        .any(|(_, n)| matches!(n, Note::VoteRefused { .. })))
        },
    ),
    ("", |_, _| true),
];

/// Compares each query with its predicate over every event of a run.
#[test]
fn query_matches_exactly_the_expected_events() {
    let run = run_of(SCENARIO, 3_000_000);
    for (line, predicate) in CASES {
        let mut cursor = run.cursor_at(0);
        let mut expected = Vec::new();
        while let Some(world) = cursor.step(&run) {
            let event = world.last_event().unwrap();
            let summary = run
                .event_index()
                .unwrap()
                .summaries()
                .get(event.number as usize)
                .unwrap();
            if predicate(event, summary) {
                expected.push(event.number as u32);
            }
        }
        assert!(!expected.is_empty(), "{line} would be no test");
        assert_eq!(matching_events(&run, line), expected, "{line}");
    }
}

/// The prefilter on summaries must have no false negatives.
#[test]
fn prefilter_never_rejects_a_match() {
    let run = run_of(SCENARIO, 3_000_000);
    let servers = run.world().hosts().len();
    for (name, flags) in FLAGGED_DECISIONS {
        assert!(decisions().any(|it| it == name), "{name}");
        let query = parse_query(&format!("kind:{name}")).unwrap();
        let mut cursor = run.cursor_at(0);
        while let Some(world) = cursor.step(&run) {
            let event = world.last_event().unwrap();
            let summary = run
                .event_index()
                .unwrap()
                .summaries()
                .get(event.number as usize)
                .unwrap();
            if query.matches(event, summary, String::new) {
                assert!(
                    query.may_match(summary, servers),
                    "{name} {flags:?} {event:?}"
                );
            }
        }
    }
}

#[test]
fn every_event_has_a_class() {
    let run = run_of(SCENARIO, 3_000_000);
    for summary in run.event_index().unwrap().summaries().iter() {
        assert_ne!(class_of(summary), "", "{summary:?}");
    }
}

#[test]
fn syntax_errors_report_their_position() {
    let table = [
        ("sevrer:3", 0, "sevrer", QueryErrorKind::UnknownKey),
        (
            "kind:vote server:x",
            17,
            "x",
            QueryErrorKind::ExpectedNumber,
        ),
        (
            "kind:vote -kind:lots",
            16,
            "lots",
            QueryErrorKind::UnknownValue("kind"),
        ),
        (
            "refusal:majority",
            8,
            "majority",
            QueryErrorKind::UnknownValue("refusal"),
        ),
        ("server:", 7, "", QueryErrorKind::MissingValue),
        ("server:1,", 9, "", QueryErrorKind::MissingValue),
        ("term:5..3", 5, "5..3", QueryErrorKind::ExpectedNumber),
        ("a \"b c", 2, "\"", QueryErrorKind::UnclosedQuote),
    ];
    for (line, from, part, kind) in table {
        let part = part.to_owned();
        assert_eq!(
            parse_query(line),
            Err(QueryError { from, part, kind }),
            "{line}"
        );
    }
    assert_eq!(
        parse_query(&"x ".repeat(300)).unwrap_err().kind,
        QueryErrorKind::TooLong
    );
}

/// A completion that ends in a key is given a value first.
#[test]
fn completions_parse() {
    for start in [
        "",
        "v",
        "kind:",
        "-kind:ele",
        "kind:vote,",
        "reason:",
        "refusal:",
        "x server",
        "zzz:",
    ] {
        let (before, completions) = complete(start);
        assert_eq!(completions.is_empty(), start == "zzz:", "{start}");
        for completion in completions {
            let open = if completion.ends_with(':') { "1" } else { "" };
            let line = format!("{before}{completion}{open}");
            let words = ["kind:1", "reason:1", "refusal:1"];
            if !words.iter().any(|word| line.ends_with(word)) {
                parse_query(&line).unwrap_or_else(|error| panic!("{line}: {error:?}"));
            }
        }
    }
}

#[test]
fn keys_can_be_read_set_and_removed() {
    let line = with_value("hello kind:vote", "server", "3");
    assert_eq!(line, "hello kind:vote server:3");
    assert_eq!(value_of(&line, "server"), "3");
    assert_eq!(with_value(&line, "server", ""), "hello kind:vote");
    assert_eq!(
        with_value(&line, "kind", "commit"),
        "hello server:3 kind:commit"
    );
    assert_eq!(value_of(&line, "term"), "");
}

#[test]
fn suggested_filters_parse() {
    for (line, _) in search::suggested_searches() {
        parse_query(line).unwrap_or_else(|error| panic!("{line}: {error:?}"));
    }
}

#[test]
fn completion_splits_at_multi_byte_whitespace() {
    for space in ['\u{a0}', '\u{3000}'] {
        let line = format!("term:1{space}ki");
        let (before, completions) = complete(&line);
        assert_eq!(before, format!("term:1{space}"));
        assert!(completions.contains(&"kind:".to_owned()), "{completions:?}");
    }
}
