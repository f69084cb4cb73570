//! Tests that the sequence diagram matches the run it is drawn from.

use raftworks_scenario::{EventTag, Run};
use raftworks_sim::{EventKind, MessageKind, Time};

use super::display_list::{DiagramShape, DisplayList, LabelBackground, PAINTS, Paint};
use super::viewport::ViewWindow;
use super::{
    DiagramFilter, DiagramPlayhead, EventCategory, EventGeometry, Highlight, InFlightArrow, Plot,
    draw,
};
use crate::run_of;

const FAULTS: &str = "servers 3\nclient pause 20ms\nat 400ms crash leader\n\
                      at 900ms restart down\nat 1200ms partition 1 | rest\nat 1500ms heal\n";
const SIZE: (f64, f64, f64) = (700.0, 420.0, 22.0);
/// Three servers, the user's client and one simulated client.
const LANES: usize = 5;

fn playhead_of(run: &Run) -> DiagramPlayhead {
    DiagramPlayhead {
        moment: run.moment(),
        time_us: run.world().now().0,
    }
}

fn plot<'a>(run: &'a Run, window: ViewWindow, filter: &'a DiagramFilter) -> Plot<'a> {
    Plot::new(run.event_index().unwrap(), window, filter, LANES, SIZE)
}

fn render(
    run: &Run,
    window: ViewWindow,
    filter: &DiagramFilter,
    highlight: Highlight,
) -> DisplayList {
    draw(&plot(run, window, filter), highlight, playhead_of(run), &[])
}

fn window_around(time_us: f64) -> ViewWindow {
    ViewWindow {
        from: time_us - 20_000.0,
        span: 60_000.0,
        ..ViewWindow::default()
    }
}

fn unfolded() -> DiagramFilter {
    DiagramFilter {
        unfolds_heartbeats: true,
        ..DiagramFilter::default()
    }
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
    let (window, filter) = (window_around(300_000.0), unfolded());
    let plot = plot(&run, window, &filter);
    let (first, end) = plot.range();
    assert!(end - first > 10 && !plot.is_dense());
    let mut arrows = 0;
    for number in first..end {
        let event = run.event_at(number).unwrap();
        let summary = plot.event_index.summaries().get(number as usize).unwrap();
        let EventKind::Delivered { .. } = event.kind else {
            continue;
        };
        let Some(EventGeometry::Arrow { from, to }) = plot.geometry(number, summary) else {
            panic!("event {number} is a message");
        };
        arrows += 1;
        assert!(from.0 < to.0, "time runs to the right");
        let y = plot.y_of(summary.lane().unwrap()).unwrap();
        assert!((to.1 - y).abs() < 1e-9 && (from.1 - y).abs() > 1.0);
        let x = plot.x_of(event.time.0 as f64);
        assert!((to.0 - x).abs() < 1e-6);
        let (x, y) = (f64::midpoint(from.0, to.0), f64::midpoint(from.1, to.1));
        let near = plot
            .nearest(x, y, 3.0)
            .expect("hit testing finds the drawn message");
        let near = plot.event_index.summaries().get(near as usize).unwrap();
        assert!(near.message().is_some());
    }
    assert!(arrows > 5);
    let list = render(&run, window, &filter, Highlight::default());
    let lines = count(
        &list,
        |shape| matches!(shape, DiagramShape::Line([_, a, _, b]) if (a - b).abs() > 30.0),
    );
    assert!(lines >= arrows, "{lines} lines for {arrows} arrows");
    assert!(
        list.labels
            .iter()
            .any(|label| label.background == LabelBackground::Plate)
    );
}

#[test]
fn lost_message_stops_short_and_missed_message_ends_at_lane() {
    let run = run_of(FAULTS, 2_000_000);
    let filter = DiagramFilter::default();
    let plot = plot(&run, window_around(1_300_000.0), &filter);
    let summaries = plot.event_index.summaries();
    let ends_at_lane = |tag: EventTag| {
        let found = summaries
            .iter()
            .position(|b| b.tag == tag && b.lane().is_some())
            .unwrap();
        let summary = summaries.get(found).unwrap();
        let Some(EventGeometry::Arrow { to, .. }) = plot.geometry(found as u64, summary) else {
            panic!("a message");
        };
        (to.1 - plot.y_of(summary.lane().unwrap()).unwrap()).abs() < 1e-9
    };
    assert!(!ends_at_lane(EventTag::Lost));
    assert!(ends_at_lane(EventTag::ReceiverDown));
}

#[test]
fn lost_message_ends_beside_its_receiver_and_on_no_lane() {
    let text = "servers 5\nat 1ms timeout 3\nat 1s partition 2 3 | rest\n";
    let run = run_of(text, 1_100_000);
    let filter = DiagramFilter::default();
    let plot = plot(&run, window_around(1_050_000.0), &filter);
    let mut receivers = std::collections::BTreeSet::new();
    for (number, summary) in (0..).zip(plot.event_index.summaries().iter()) {
        let (EventTag::Lost, Some(EventGeometry::Arrow { to, .. })) =
            (summary.tag, plot.geometry(number, summary))
        else {
            continue;
        };
        let rows_to = |lane| (plot.y_of(lane).unwrap() - to.1).abs() / plot.row_height();
        let receiver = summary.lane().unwrap();
        assert!(rows_to(receiver) < 0.51);
        assert!((0..5).all(|lane| rows_to(lane) > 0.49));
        receivers.insert(receiver);
    }
    assert!(receivers.is_superset(&[0, 3, 4].into()), "{receivers:?}");
}

#[test]
fn filter_hides_lanes_and_categories() {
    let run = run_of(FAULTS, 2_000_000);
    let all = DiagramFilter::default();
    let mut some = DiagramFilter::default();
    some.toggle_lane(2);
    some.toggle(EventCategory::Heartbeats);
    let plot = plot(&run, window_around(300_000.0), &some);
    assert_eq!(
        plot.lanes().map(|(lane, _)| lane).collect::<Vec<_>>(),
        [0, 1, 3, 4]
    );
    let (first, end) = plot.range();
    for number in first..end {
        let summary = plot.event_index.summaries().get(number as usize).unwrap();
        let heartbeat =
            summary.message() == Some(MessageKind::AppendEntries) && summary.count() == 0;
        assert!(!(heartbeat && plot.shows(summary)));
        if summary.lane() == Some(2) {
            assert_eq!(plot.geometry(number, summary), None);
        }
    }
    let fewer = render(&run, window_around(300_000.0), &some, Highlight::default());
    let whole = render(&run, window_around(300_000.0), &all, Highlight::default());
    assert!(fewer.shape_count() < whole.shape_count());
    some.toggle(EventCategory::Heartbeats);
    some.toggle_lane(2);
    assert_eq!(some, all);
    some.selected_lane_only = true;
    let mut plot = super::Plot::new(
        run.event_index().unwrap(),
        window_around(300_000.0),
        &some,
        LANES,
        SIZE,
    );
    plot.selected_lane = Some(1);
    let shown = plot
        .event_index
        .summaries()
        .iter()
        .filter(|summary| plot.shows(summary));
    let is_unrelated = |summary: &&raftworks_scenario::EventSummary| {
        summary.lane().is_some() && summary.lane() != Some(1) && summary.sender_lane() != Some(1)
    };
    assert_eq!(shown.filter(is_unrelated).count(), 0);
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
    let filter = DiagramFilter::default();
    let plot = Plot::new(run.event_index().unwrap(), window, &filter, 8, SIZE);
    assert!(plot.is_dense());
    let list = draw(&plot, Highlight::default(), playhead_of(&run), &[]);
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
    // After switching to the compact axis, zooming in on the end shows individual arrows again.
    window.set_compact(
        true,
        run.moment(),
        run.world().now().0,
        run.event_index().unwrap(),
    );
    window.zoom(1e-9, run.moment() as f64, run.moment() as f64);
    let plot = Plot::new(run.event_index().unwrap(), window, &filter, 8, SIZE);
    assert!(!plot.is_dense());
}

#[test]
fn future_is_dimmed_and_in_flight_messages_are_drawn() {
    let mut run = run_of(FAULTS, 2_000_000);
    run.seek_time(Time(300_000));
    let window = window_around(300_000.0);
    let rewound = render(
        &run,
        window,
        &DiagramFilter::default(),
        Highlight::default(),
    );
    let overlay = rewound.batches().iter().find(|(style, _)| style.level == 7);
    let (_, overlay) = overlay.expect("an overlay");
    let playhead_x = plot(&run, window, &DiagramFilter::default()).playhead_x(playhead_of(&run));
    assert!(matches!(overlay[0], DiagramShape::Rect([x, ..]) if (x - playhead_x).abs() < 1e-6));
    let mut fresh = run_of(FAULTS, 0);
    while fresh.world().in_flight_messages().next().is_none() {
        fresh.step_forward();
    }
    let message = fresh.world().in_flight_messages().next().unwrap();
    let in_flight = [InFlightArrow {
        cause: message.sent_in,
        from: 0,
        to: 1,
        progress: 0.5,
        kind: message.id.kind,
        has_entries: false,
        term: 1,
    }];
    let window = window_around(fresh.world().now().0 as f64);
    let filter = DiagramFilter::default();
    let plot = plot(&fresh, window, &filter);
    let with = draw(&plot, Highlight::default(), playhead_of(&fresh), &in_flight);
    let without = draw(&plot, Highlight::default(), playhead_of(&fresh), &[]);
    assert_eq!(with.shape_count(), without.shape_count() + 2);
}

#[test]
fn selection_is_highlighted_and_svg_export_is_complete() {
    let run = run_of(FAULTS, 2_000_000);
    let highlight = Highlight {
        lane: Some(0),
        link: Some((0, 1)),
        ..Highlight::default()
    };
    let accents = |highlight: Highlight| {
        let list = render(
            &run,
            window_around(300_000.0),
            &DiagramFilter::default(),
            highlight,
        );
        list.batches()
            .iter()
            .filter(|(style, _)| style.paint == Paint::Accent)
            .count()
    };
    assert!(accents(highlight) > 0);
    assert_eq!(accents(Highlight::default()), 0);
    let colours: Vec<String> = PAINTS
        .iter()
        .map(|name| format!("#{}", name.len()))
        .collect();
    let mut list = render(
        &run,
        window_around(300_000.0),
        &DiagramFilter::default(),
        highlight,
    );
    list.margin = 64.0;
    let svg = list.to_svg(&colours);
    assert!(svg.starts_with("<svg xmlns=") && svg.ends_with("</svg>\n"));
    assert_eq!(svg.matches("<text").count(), list.labels.len());
    let plates = list
        .labels
        .iter()
        .filter(|label| label.plate_rect().is_some());
    assert_eq!(svg.matches("<rect").count(), 1 + plates.count());
    assert_eq!(svg.matches("<path").count(), list.batches().len());
    assert!(svg.contains("width=\"764\"") && !svg.contains("NaN") && !svg.contains("--"));
}

#[test]
fn messages_are_labelled_with_their_names() {
    let run = run_of(
        "servers 3\nat 10ms timeout 1\nat 200ms write x=1 to 1\n",
        400_000,
    );
    let list = render(
        &run,
        ViewWindow::default(),
        &DiagramFilter::default(),
        Highlight::default(),
    );
    let texts = texts(&list);
    for (label, expected) in [
        ("RequestVote", 1),
        ("vote granted", 2),
        ("AppendEntries 2", 1),
        ("ack 1", 2),
    ] {
        let count = texts.iter().filter(|text| **text == label).count();
        assert_eq!(count, expected, "{label} in {texts:?}");
    }
}

#[test]
fn labels_never_overlap() {
    let run = run_of(FAULTS, 2_000_000);
    for (from, filter) in
        (0..16).flat_map(|step| [(step, unfolded()), (step, DiagramFilter::default())])
    {
        let window = ViewWindow {
            from: f64::from(from) * 100_000.0,
            ..ViewWindow::default()
        };
        let list = render(&run, window, &filter, Highlight::default());
        let plates: Vec<_> = list
            .labels
            .iter()
            .filter_map(super::display_list::TextLabel::plate_rect)
            .collect();
        assert!(plates.len() > 3, "{:?}", texts(&list));
        for (index, plate) in plates.iter().enumerate() {
            let overlaps = |other: &[f64; 4]| super::placement::overlap(*plate, *other);
            assert!(
                !plates[..index].iter().any(overlaps),
                "{plate:?} in {window:?}"
            );
        }
    }
}

#[test]
fn idle_heartbeats_are_folded_but_lost_ones_are_not() {
    let run = run_of(
        "servers 3\nat 10ms timeout 1\nat 1s cut 1 -> 3\n",
        1_100_000,
    );
    let draw = |from, filter| {
        let window = ViewWindow {
            from,
            ..ViewWindow::default()
        };
        render(&run, window, &filter, Highlight::default())
    };
    let arrow_heads =
        |list: &DisplayList| count(list, |shape| matches!(shape, DiagramShape::Poly(_)));
    let (folded, all) = (
        draw(500_000.0, DiagramFilter::default()),
        draw(500_000.0, unfolded()),
    );
    assert_eq!(arrow_heads(&folded), 0);
    // 400 ms hold eight heartbeats to each of two followers.
    assert!(
        texts(&folded).contains(&"16 heartbeats"),
        "{:?}",
        texts(&folded)
    );
    assert!(arrow_heads(&all) >= 32 && !texts(&all).contains(&"16 heartbeats"));
    assert!(texts(&draw(900_000.0, DiagramFilter::default())).contains(&"heartbeat"));
}
