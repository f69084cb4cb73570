//! Tests that the sequence diagram matches the run it is drawn from.

use raftworks_scenario::{EventTag, Run};
use raftworks_sim::{Action, EventKind, MessageId, Selector, ServerId, Time};

use super::display_list::{DiagramShape, DisplayList, Layer, PAINTS, Paint, Rect};
use super::placement::{badge_width, overlap};
use super::viewport::ViewWindow;
use super::{EventGeometry, Highlight, Plot, Transcript, destination, draw};
use crate::markup::svg::Point;
use crate::run_of;
use crate::selection::Selection;

const FAULTS: &str = "servers 3\nclient pause 20ms\nat 400ms crash leader\n\
                      at 900ms restart down\nat 1200ms partition 1 | rest\nat 1500ms heal\n";
const SIZE: (f64, f64) = (700.0, 420.0);

fn plot(run: &Run, window: ViewWindow) -> Plot<'_> {
    Plot::new(run, window, SIZE).unwrap()
}

fn render(plot: &Plot<'_>) -> DisplayList {
    render_with(plot, &mut Transcript::default(), Highlight::default())
}

fn render_with(plot: &Plot<'_>, transcript: &mut Transcript, highlight: Highlight) -> DisplayList {
    draw(plot, transcript, highlight, plot.run.world().now())
}

fn window_from(from: f64) -> ViewWindow {
    ViewWindow {
        from,
        ..ViewWindow::default()
    }
}

fn window_around(time_us: f64) -> ViewWindow {
    ViewWindow {
        from: time_us - 20_000.0,
        span: 60_000.0,
    }
}

fn unfolded(mut plot: Plot<'_>) -> Plot<'_> {
    plot.unfolds_heartbeats = true;
    plot
}

fn texts(list: &DisplayList) -> Vec<&str> {
    list.labels.iter().map(|label| &*label.text).collect()
}

fn count(list: &DisplayList, wanted: impl Fn(&DiagramShape) -> bool) -> usize {
    let shapes = list.batches().iter().flat_map(|(_, shapes)| shapes);
    shapes.filter(|shape| wanted(shape)).count()
}

#[test]
fn messages_are_arrows_from_sender_to_receiver() {
    let run = run_of(FAULTS, 2_000_000);
    let plot = unfolded(plot(&run, window_around(300_000.0)));
    let visible = plot.range();
    assert!(visible.end - visible.start > 10 && !plot.is_dense());

    let mut arrows = 0;
    for number in visible {
        let event = run.event_at(number).unwrap();
        let summary = plot.summary(number).unwrap();
        let EventKind::Delivered { .. } = event.kind else {
            continue;
        };
        let Some(EventGeometry::Arrow { from, to }) = plot.geometry(summary) else {
            panic!("event {number} is a message");
        };
        arrows += 1;

        assert!(from.x < to.x, "time runs to the right");
        let y = plot.y_of(summary.lane().unwrap()).unwrap();
        assert!((to.y - y).abs() < 1e-9 && (from.y - y).abs() > 1.0);
        let x = plot.x_at(event.time);
        assert!((to.x - x).abs() < 1e-6);

        let (x, y) = (f64::midpoint(from.x, to.x), f64::midpoint(from.y, to.y));
        let near = plot
            .nearest(x, y, 3.0)
            .expect("hit testing finds the drawn message");
        assert!(plot.summary(near).unwrap().message().is_some());
    }
    assert!(arrows > 5);

    let list = render(&plot);
    let lines = count(
        &list,
        |shape| matches!(shape, DiagramShape::Line([_, a, _, b]) if (a - b).abs() > 30.0),
    );
    assert!(lines >= arrows, "{lines} lines for {arrows} arrows");
}

#[test]
fn lost_message_stops_short_and_missed_message_ends_at_lane() {
    let run = run_of(FAULTS, 2_000_000);
    let plot = plot(&run, window_around(1_300_000.0));
    let summaries = plot.event_index.summaries();
    let ends_at_lane = |tag: EventTag| {
        let found = summaries
            .iter()
            .position(|summary| summary.tag == tag && summary.lane().is_some())
            .unwrap();
        let summary = summaries.get(found).unwrap();
        let Some(EventGeometry::Arrow { to, .. }) = plot.geometry(summary) else {
            panic!("a message");
        };
        (to.y - plot.y_of(summary.lane().unwrap()).unwrap()).abs() < 1e-9
    };
    assert!(!ends_at_lane(EventTag::Lost));
    assert!(ends_at_lane(EventTag::ReceiverDown));
}

#[test]
fn lost_message_ends_beside_its_receiver_and_on_no_lane() {
    let text = "servers 5\nat 1ms timeout 3\nat 1s partition 2 3 | rest\n";
    let run = run_of(text, 1_100_000);
    let plot = plot(&run, window_around(1_050_000.0));

    let mut receivers = std::collections::BTreeSet::new();
    for summary in plot.event_index.summaries().iter() {
        let (EventTag::Lost, Some(EventGeometry::Arrow { to, .. })) =
            (summary.tag, plot.geometry(summary))
        else {
            continue;
        };
        let rows_to = |lane| (plot.y_of(lane).unwrap() - to.y).abs() / plot.row_height();
        let receiver = summary.lane().unwrap();
        assert!((0.05..0.26).contains(&rows_to(receiver)));
        receivers.insert(receiver);
    }
    assert!(receivers.is_superset(&[0, 3, 4].into()), "{receivers:?}");
}

#[test]
fn shape_count_of_dense_plot_is_bounded_by_width() {
    let mut run = run_of(
        "servers 5\nclient pause 0ms\nclient pause 0ms\nloss 1%\n",
        0,
    );
    run.seek(100_000);
    let mut window = ViewWindow::default();
    window.fit(run.frontier_time().0 as f64);
    let plot = Plot::new(&run, window, SIZE).unwrap();

    assert!(plot.is_dense());
    let list = render(&plot);
    let columns = SIZE.0 / 2.0;
    assert!(
        list.shape_count() < (columns as usize) * 8 + 2_000,
        "{}",
        list.shape_count()
    );
    let busy = count(
        &list,
        |shape| matches!(shape, DiagramShape::Rect([_, _, w, _]) if (w - 2.0).abs() < 1e-9),
    );
    assert!(busy > 500, "{busy} columns");

    // Zooming in on the end shows individual arrows again.
    let end = run.frontier_time().0 as f64;
    window.zoom(1e-9, end, end);
    let plot = Plot::new(&run, window, SIZE).unwrap();
    assert!(!plot.is_dense());
}

#[test]
fn a_sampled_plot_marks_every_crash_and_restart() {
    let text = "servers 5\nserver 2 campaign off\nclient pause 0ms\nclient pause 0ms\nuntil 600s\n\
                at 1s every 6s crash 2\nthen after 3s restart 2\n";
    let mut run = run_of(text, 0);
    run.seek(160_000);
    let mut window = ViewWindow::default();
    window.fit(run.frontier_time().0 as f64);
    let plot = plot(&run, window);

    let summaries = plot.event_index.summaries().iter();
    let faults = summaries
        .filter(|summary| matches!(summary.tag, EventTag::Crash | EventTag::Restart))
        .count();
    assert!(faults >= 10, "{faults}");

    let list = render(&plot);
    let ticks = list
        .batches()
        .iter()
        .find(|(style, _)| style.layer == Layer::Markers && style.paint == Paint::Ink);
    assert_eq!(ticks.map(|(_, shapes)| shapes.len()), Some(faults));
}

#[test]
fn future_is_dimmed_and_in_flight_messages_are_drawn() {
    let mut run = run_of(FAULTS, 2_000_000);
    run.seek_time(Time(300_000));
    let window = window_around(300_000.0);
    let rewound = render(&plot(&run, window));
    let overlay = rewound
        .batches()
        .iter()
        .find(|(style, _)| style.layer == Layer::Future);
    let (_, overlay) = overlay.expect("an overlay");
    let playhead_x = plot(&run, window).x_at(run.world().now());
    assert!(matches!(overlay[0], DiagramShape::Rect([x, ..]) if (x - playhead_x).abs() < 1e-6));

    let fresh = run_of("servers 3\nlatency 10ms\nat 20ms timeout 1\n", 28_000);
    let plot = plot(&fresh, window_around(20_000.0));
    let list = draw(
        &plot,
        &mut Transcript::default(),
        Highlight::default(),
        Time(28_000),
    );
    assert!(texts(&list).contains(&"vote?"));
}

#[test]
fn selection_is_highlighted_and_svg_is_complete() {
    let run = run_of(FAULTS, 2_000_000);
    let plot = plot(&run, window_around(300_000.0));
    let highlight = Highlight {
        selection: Selection::Link(ServerId(1), ServerId(2)),
        hover: None,
    };
    let list = render_with(&plot, &mut Transcript::default(), highlight);
    let has_accent = |list: &DisplayList| {
        list.batches()
            .iter()
            .any(|(style, _)| style.paint == Paint::Accent)
    };
    assert!(has_accent(&list) && !has_accent(&render(&plot)));

    let svg = list.to_svg_fragment(&PAINTS.map(|name| format!("#{}", name.len())));
    assert_eq!(svg.matches("<text").count(), list.labels.len());
    assert_eq!(svg.matches("<path").count(), list.batches().len());
    assert!(!svg.contains("NaN") && !svg.contains("--"));
}

#[test]
fn messages_and_decisions_have_the_words_of_the_cluster_view() {
    let run = run_of(
        "servers 3\nlog 3: 1\nlog 1: term 1\nat 30ms timeout 1\nat 150ms write x=1 to 1\n",
        220_000,
    );
    let window = ViewWindow {
        span: 220_000.0,
        ..ViewWindow::default()
    };
    let list = render(&plot(&run, window));

    let texts = texts(&list);
    for label in [
        "vote?",
        "yes",
        "no: log is behind",
        "refuses: S1’s log is behind",
        "wins with 2 of 3 votes",
        "commits: majority has x=1",
        "x=1 succeeded",
    ] {
        let count = texts.iter().filter(|text| **text == label).count();
        assert_eq!(count, 1, "{label} in {texts:?}");
    }
}

#[test]
fn reused_transcript_follows_pans_and_a_rewritten_run() {
    let mut run = run_of(FAULTS, 20_000_000);
    let mut transcript = Transcript::default();
    let mut check = |run: &Run, from| {
        let plot = plot(run, window_from(from));
        assert!(
            render_with(&plot, &mut transcript, Highlight::default()) == render(&plot),
            "{from}"
        );
    };
    for from in [0.0, 3e5, 6e6, 12e6, 19e6, 3e5] {
        check(&run, from);
    }

    run.seek_time(Time(350_000));
    run.act(Time(350_000), Action::Crash(Selector::Follower));
    run.seek_time(Time(2_000_000));
    check(&run, 3e5);
}

#[test]
fn labels_never_overlap() {
    let run = run_of(FAULTS, 2_000_000);
    for step in 0..16 {
        let list = render(&unfolded(plot(
            &run,
            window_from(f64::from(step) * 100_000.0),
        )));
        let mut badges = Vec::new();
        for label in list.labels.iter().filter(|label| label.centered) {
            let width = badge_width(&label.text);
            let badge = Rect {
                left: label.x - width / 2.0,
                top: label.y,
                width,
                height: 15.0,
            };
            assert!(
                !badges.iter().any(|other| overlap(badge, *other)),
                "{label:?}"
            );
            badges.push(badge);
        }
        assert!(badges.len() > 3, "{:?}", texts(&list));
    }
}

#[test]
fn labels_leave_the_time_axis_readable_in_a_low_diagram() {
    let run = run_of("servers 3\nat 10ms timeout 1\n", 100_000);
    let plot = Plot::new(&run, window_from(0.0), (330.0, 140.0)).unwrap();
    let list = render(&plot);

    let time = list.labels.iter().find(|label| label.text == "0 s");
    let axis_baseline = time.expect("the axis starts at zero").y;
    let badges: Vec<_> = list.labels.iter().filter(|label| label.centered).collect();
    assert!(!badges.is_empty());
    for label in badges {
        let badge_top = label.y - 12.0;
        assert!(badge_top > axis_baseline, "{label:?}");
    }
}

#[test]
fn idle_heartbeats_are_folded_but_lost_ones_are_not() {
    let run = run_of(
        "servers 3\nat 10ms timeout 1\nat 1s cut 1 -> 3\n",
        1_100_000,
    );
    let arrow_heads =
        |list: &DisplayList| count(list, |shape| matches!(shape, DiagramShape::Poly(_)));
    let folded = render(&plot(&run, window_from(500_000.0)));
    let all = render(&unfolded(plot(&run, window_from(500_000.0))));
    assert_eq!(arrow_heads(&folded), 0);

    // 400 ms hold eight heartbeats to each of two followers.
    assert!(
        texts(&folded).contains(&"16 heartbeats"),
        "{:?}",
        texts(&folded)
    );
    assert!(arrow_heads(&all) >= 32 && !texts(&all).contains(&"16 heartbeats"));
    assert!(texts(&render(&plot(&run, window_from(900_000.0)))).contains(&"heartbeat"));
}

#[test]
fn an_event_at_the_start_of_the_run_is_labeled() {
    let labels_with = |steps: &str| {
        let run = run_of(&format!("servers 3\n{steps}"), 100_000);
        texts(&render(&plot(&run, window_from(0.0)))).join(", ")
    };
    let later = labels_with("at 1us timeout 2");
    assert_eq!(labels_with("at 0us timeout 2"), later);
    assert_ne!(labels_with(""), later);
}

/// Returns a run in which the user has applied `act` to the first message from S1 to S4 that is in
/// flight after `time_us`, and that message.
fn singled_out(time_us: u64, act: fn(MessageId) -> Action) -> (Run, MessageId) {
    let mut run = run_of("servers 5\nlatency 10ms\nat 30ms timeout 1\n", time_us);
    let id = loop {
        run.step_forward();
        let mut ids = run.world().in_flight_messages().map(|message| message.id);
        if let Some(id) = ids.find(|id| id.to == raftworks_sim::Address::Server(ServerId(4))) {
            break id;
        }
    };
    let now = run.world().now();
    run.act(now, act(id));
    run.seek_time(now.after_us(35_000));
    (run, id)
}

#[track_caller]
fn assert_uncovered(list: &DisplayList, symbol: Point) {
    for label in list.labels.iter().filter(|label| label.centered) {
        let is_beside = (label.x - symbol.x).abs() >= badge_width(&label.text) / 2.0 + 4.0;
        let is_above_or_below = (label.y - 4.0 - symbol.y).abs() >= 12.0;
        assert!(
            is_beside || is_above_or_below,
            "{label:?} covers {symbol:?}"
        );
    }
}

/// Returns the moment and the selection that a click on `at` leads to.
fn click(plot: &Plot<'_>, at: Point) -> (u64, Selection) {
    let number = plot.nearest(at.x, at.y, 9.0).unwrap();
    let time = Time(plot.window.position_at(at.x, plot.width) as u64);
    destination(plot.run, number, time).unwrap()
}

#[test]
fn a_dropped_vote_request_or_heartbeat_is_named_and_opens() {
    for time_us in [0, 320_000] {
        let (run, id) = singled_out(time_us, Action::Drop);
        let taken = &run.actions()[0];
        let plot = plot(&run, window_around(taken.time.0 as f64));
        let geometry = plot.geometry(plot.summary(taken.number).unwrap());
        let Some(EventGeometry::Arrow { from, to }) = geometry else {
            panic!("a message");
        };

        let list = render(&plot);
        assert!(texts(&list).contains(&"dropped"), "{:?}", texts(&list));
        assert_uncovered(&list, to);
        for at in [to, from.lerp(to, 0.8)] {
            let (moment, selection) = click(&plot, at);
            assert_eq!(selection, Selection::Message(id));
            assert!(selection.exists_in(&run.world_at(moment)));
        }
    }
}

#[test]
fn a_held_vote_request_or_heartbeat_waits_beside_its_receiver_and_opens() {
    for time_us in [0, 320_000] {
        let (mut run, id) = singled_out(time_us, Action::Hold);
        let window = window_around(run.actions()[0].time.0 as f64);

        // It stays in the diagram after a rewind.
        for moment in [run.moment(), run.moment() - 2] {
            run.seek(moment);
            let plot = plot(&run, window);
            let (_, _, to) = plot.held_messages().next().unwrap();
            assert!((plot.y_of(3).unwrap() - to.y).abs() < 10.0);

            let list = render(&plot);
            assert!(texts(&list).contains(&"held"), "{:?}", texts(&list));
            assert_uncovered(&list, to);
            assert_eq!(click(&plot, to), (moment, Selection::Message(id)));
        }
    }
}

#[test]
fn a_vote_request_that_a_fault_stops_has_a_visible_cross_that_opens_it() {
    for fault in ["partition 1 2 3 | rest", "crash 4", "set 1 -> 4 loss 100%"] {
        let text = format!("servers 5\nlatency 10ms\nat 1ms {fault}\nat 30ms timeout 1\n");
        let run = run_of(&text, 45_000);
        let plot = plot(&run, window_around(30_000.0));
        let mut summaries = plot.event_index.summaries().iter();
        let lost =
            summaries.find(|summary| summary.message().is_some() && summary.lane() == Some(3));
        let Some(EventGeometry::Arrow { to, .. }) = plot.geometry(lost.unwrap()) else {
            panic!("a message");
        };

        assert_uncovered(&render(&plot), to);
        let (moment, selection) = click(&plot, to);
        assert!(matches!(selection, Selection::Message(_)), "{fault}");
        assert!(selection.exists_in(&run.world_at(moment)));
    }
}

#[test]
fn a_forged_message_starts_on_no_lane() {
    let text = "servers 3\nat 0s timeout 1\nat 200ms forge append from 2 to 3 in term 9\n";
    let run = run_of(text, 210_000);
    let plot = plot(&run, window_around(200_000.0));
    let mut summaries = plot.range().filter_map(|number| plot.summary(number));
    let forged =
        summaries.find(|summary| summary.sender_lane() == Some(1) && summary.term().0 == 9);

    let Some(EventGeometry::Arrow { from, .. }) = plot.geometry(forged.unwrap()) else {
        panic!("no arrow");
    };
    assert!(from.y < plot.y_of(0).unwrap());
}
