//! Tests for the layout and hit testing of the client history diagram.

use raftworks_scenario::parse_action;
use raftworks_sim::Time;

use super::*;
use crate::run_of;
use crate::sequence::Highlight;

const TEXT: &str = "servers 3\nclient pause 10ms reads 40% cas 20% keys 2\nclient every 12ms outstanding 4\n\
                    client pause 30ms timeout 60ms retry off abandon 50%\nat 1s crash leader\nuntil 3s\n";
/// A width at which the bars are too far apart for any to be omitted.
const HUGE_WIDTH: f64 = 1e7;

#[test]
fn bars_match_the_history_and_contain_their_linearization_points() {
    let run = run_of(TEXT, 3_000_000);
    let diagram = HistoryDiagram::new(&run, 0, 3_000_000, HUGE_WIDTH);
    let history = run.world().history();
    assert_eq!(diagram.bars.len() as u64, history.len());

    let mut points = 0;
    let mut kinds = std::collections::BTreeSet::new();
    for bar in &diagram.bars {
        let record = history.get(bar.number).unwrap();
        assert_eq!(bar.from_us, record.invoked.time.0);
        assert_eq!(
            bar.to_us.is_none(),
            matches!(record.status, OperationStatus::Pending)
        );
        kinds.insert(format!("{:?} {}", bar.status, bar.is_read));
        if let Some(point) = bar.linearized_at_us {
            points += 1;
            assert!(bar.from_us <= point, "{bar:?}");
            let returned = record.returned().map(|at| at.time.0);
            assert!(returned.is_none_or(|at| point <= at), "{bar:?}");
        } else {
            assert!(
                record.returned().is_none(),
                "a completed operation has a linearization point: {bar:?}"
            );
        }
    }
    assert!(points > 100 && kinds.len() >= 5, "{points} {kinds:?}");
}

/// Replaying the operations in linearization order on a single register must reproduce every read.
#[test]
fn linearization_order_reproduces_every_read() {
    let text = "servers 3\nclient pause 5ms keys 1 reads 50%\nclient pause 7ms keys 1 reads 50%\nat 800ms crash leader\n";
    let run = run_of(text, 2_000_000);
    let diagram = HistoryDiagram::new(&run, 0, 2_000_000, HUGE_WIDTH);
    let history = run.world().history();

    let mut order: Vec<_> = diagram
        .bars
        .iter()
        .filter(|bar| bar.linearized_at_us.is_some())
        .collect();
    // At equal times, writes are ordered before reads.
    order.sort_by_key(|bar| {
        let record = history.get(bar.number).unwrap();
        (
            bar.linearized_at_us,
            record.effect.is_none(),
            record.effect.as_ref().map(|effect| effect.index),
        )
    });

    let mut value = None;
    let mut reads = 0;
    for bar in order {
        let record = history.get(bar.number).unwrap();
        match (&record.invocation, &record.status) {
            (Invocation::Command(command), _) => {
                if let raftworks_sim::CommandKind::Set { value: set } = command.kind() {
                    value = Some(set.clone());
                }
            }
            (
                Invocation::Read { .. },
                OperationStatus::Completed {
                    outcome: CommandResult::Value { value: read_value },
                    ..
                },
            ) => {
                assert_eq!(*read_value, value, "{bar:?}");
                reads += 1;
            }
            _ => {}
        }
    }
    assert!(reads > 15, "{reads}");
}

#[test]
fn concurrent_operations_get_separate_lines() {
    let run = run_of(TEXT, 3_000_000);
    let diagram = HistoryDiagram::new(&run, 900_000, 1_400_000, HUGE_WIDTH);
    for (index, one) in diagram.bars.iter().enumerate() {
        for other in &diagram.bars[index + 1..] {
            let same = one.client == other.client && one.line == other.line;
            let apart = one.to_us.is_some_and(|to| to <= other.from_us);
            assert!(
                !same || apart || one.line == MAX_LINES - 1,
                "{one:?} {other:?}"
            );
        }
    }

    // Client 0 is the user's. Client 1 sends one request at a time, and client 2 up to four.
    assert!(
        diagram.lines[2] > 1 && diagram.lines[1] == 1,
        "{:?}",
        diagram.lines
    );
}

#[test]
fn bars_can_be_hit_and_seek_to_their_events() {
    let mut run = run_of(TEXT, 3_000_000);
    let window = ViewWindow {
        from: 0.0,
        span: 3e6,
    };
    let diagram = HistoryDiagram::new(&run, 0, 3_000_000, 900.0);
    assert!(diagram.bars.len() <= 900 * diagram.lines.iter().sum::<usize>());

    let bar = diagram
        .bars
        .iter()
        .find(|bar| bar.status == BarStatus::Succeeded && !bar.is_read)
        .unwrap()
        .clone();
    let x = bar.from_us as f64 / 3e6 * 900.0 + 1.0;
    let found = diagram
        .hit_test(window, 900.0, (x, diagram.y_of(&bar)), 4.0)
        .unwrap();
    assert_eq!((found.client, found.line), (bar.client, bar.line));
    assert_eq!(diagram.hit_test(window, 900.0, (x, 2.0), 4.0), None);

    let record = run.world().history().get(bar.number).unwrap().clone();
    assert_eq!(
        seek_target(&run, bar.number, 0),
        Some(record.invoked.event + 1)
    );
    let end = record.returned().unwrap();
    assert_eq!(seek_target(&run, bar.number, u64::MAX), Some(end.event + 1));

    // The diagram does not depend on the playhead.
    let list = diagram.draw(
        window,
        (900.0, diagram.height()),
        Highlight::default(),
        Time(3_000_000),
    );
    run.seek(100);
    assert_eq!(HistoryDiagram::new(&run, 0, 3_000_000, 900.0), diagram);
    assert!(list.shape_count() > 50);
    assert!(describe_operation(&run, bar.number).unwrap().ends_with('.'));
}

#[test]
fn waiting_operation_is_pending_and_abandoned_one_is_unknown() {
    let mut run = run_of("servers 3\nat 10ms crash all\n", 100_000);
    run.act(Time(100_000), parse_action("write x = 1").unwrap());
    let kind = |run: &Run| {
        let end = run.frontier_time().0 + 1_000;
        HistoryDiagram::new(run, 0, end, 500.0).bars[0].status
    };
    run.seek_time(Time(200_000));
    assert_eq!(kind(&run), BarStatus::Pending);
    run.act(run.world().now(), parse_action("abandon").unwrap());
    assert_eq!(kind(&run), BarStatus::Unknown);
}

#[test]
fn following_the_playhead_keeps_an_operation_in_view() {
    let mut run = run_of("servers 3\nat 2s write x=1\n", 9_000_000);
    for now_us in [9_000_000, 2_001_000, 100_000] {
        run.seek_time(Time(now_us));
        let mut window = ViewWindow::default();
        window.reveal(followed_time_us(&run, now_us) as f64);
        let (from, to) = (window.from as u64, (window.from + window.span) as u64);
        assert_eq!(HistoryDiagram::new(&run, from, to, 400.0).bars.len(), 1);
    }
}

/// Returns the sentence about the last request of a cluster in which S3 is isolated after x = 1.
fn last_request(lines: &str) -> String {
    let text = format!(
        "servers 3; election-timeout 10s..11s; at 10ms campaign 1; at 100ms write x=1 to 1; \
         at 200ms isolate 3; {lines}"
    );
    let run = run_of(&text.replace("; ", "\n"), 2_000_000);
    describe_operation(&run, run.world().history().len() - 1).unwrap()
}

#[test]
fn a_read_has_a_point_only_if_its_value_was_current() {
    // The lines, and whether the read has a point and is called stale.
    for (lines, expected) in [
        ("at 300ms write x=2 to 1", (false, true)),
        ("at 300ms write y=2 to 1", (true, false)),
        ("at 300ms cas x 5 2 to 1", (true, false)),
        (
            "at 300ms write x=2 to 1; at 400ms write x=1 to 1",
            (true, false),
        ),
        // The write takes effect, but its client never learns that.
        ("at 300ms write x=2 to 1; at 301ms abandon", (false, false)),
    ] {
        let text = last_request(&format!("{lines}; at 900ms read x stale to 3"));
        let found = (text.contains("as of 0.900 s"), text.contains("is stale"));
        assert_eq!(found, expected, "{lines}: {text}");
    }
}

#[test]
fn an_abandoned_request_gets_no_prediction() {
    for (request, took_effect) in [
        ("write x=2 to 1", true),
        ("read x to 1", false),
        ("isolate 1; at 300ms write x=2 to 1", false),
    ] {
        let text = last_request(&format!("at 300ms {request}; at 301ms abandon"));
        assert!(text.ends_with("abandoned at 0.301 s."), "{text}");
        assert_eq!(text.contains("took effect"), took_effect, "{text}");
    }
}
