//! Draws individual events in the sequence diagram when it is zoomed in far enough to tell them
//! apart. Messages are drawn as arrows, and other important events as markers.

use raftworks_scenario::{EventFlags, EventSummary, EventTag};
use raftworks_sim::MessageKind;

use super::display_list::{DiagramShape, DisplayList, Paint, ShapeStyle};
use super::heartbeats::Folds;
use super::placement::{LabelPlacer, along_arrow};
use super::{
    DiagramPlayhead, EventCategory, EventGeometry, Highlight, InFlightArrow, Plot, labels,
    term_paint,
};
use crate::selection::hover::HoverTarget;

/// Maximum number of arrows in view for which labels are drawn.
const MAX_LABELLED_ARROWS: usize = 200;

/// A message and the ends of its arrow.
type Arrow<'a> = (&'a EventSummary, (f64, f64), (f64, f64));

pub(super) fn draw(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    highlight: Highlight,
    now: DiagramPlayhead,
    in_flight: &[InFlightArrow],
) {
    let (first, end) = plot.range_with_lookahead();
    let (mut arrows, mut folds) = (Vec::new(), Folds::default());
    for number in first..end {
        let Some(summary) = plot.event_index.summaries().get(number as usize) else {
            break;
        };
        if !plot.shows(summary) {
            continue;
        }
        match plot.geometry(number, summary) {
            Some(EventGeometry::Arrow { from, to }) => {
                let is_highlighted = is_highlighted(plot, number, summary, highlight);
                let is_chosen = is_highlighted && highlight.external_hover.is_none();
                if plot.is_folded(summary) && !is_chosen {
                    if number < now.moment && to.0 <= plot.width {
                        folds.add(summary, from.0, to.0);
                    }
                    continue;
                }
                draw_arrow(list, summary, from, to, is_highlighted);
                if number < now.moment && from.0 < plot.width {
                    arrows.push((summary, from, to));
                }
                if summary.lane().is_some() && to.0 <= plot.width {
                    draw_marks(list, plot, summary, to);
                }
            }
            Some(EventGeometry::Mark(x, y)) if x <= plot.width => {
                if highlight.hover == Some(number) {
                    list.dot(ShapeStyle::stroke(6, Paint::Accent, 20, 100), x, y, 10.0);
                }
                draw_marks(list, plot, summary, (x, y));
            }
            Some(EventGeometry::ClusterWide(x)) => draw_cluster_event(list, plot, summary, x),
            _ => {}
        }
    }
    for arrow in in_flight
        .iter()
        .filter(|arrow| !plot.folds_in_flight(arrow))
    {
        draw_in_flight(list, plot, arrow, now);
    }
    let mut placer = LabelPlacer::new(list);
    if arrows.len() <= MAX_LABELLED_ARROWS {
        label_arrows(list, plot, &mut placer, &arrows);
    }
    folds.draw(list, plot, &mut placer);
}

fn is_highlighted(
    plot: &Plot<'_>,
    number: u64,
    summary: &EventSummary,
    highlight: Highlight,
) -> bool {
    let between = highlight.link.is_some_and(|(a, b)| {
        let ends = (summary.lane(), summary.sender_lane());
        ends == (Some(a), Some(b)) || ends == (Some(b), Some(a))
    });
    let message = highlight
        .message
        .is_some_and(|(cause, to)| summary.cause() == Some(cause) && summary.lane() == Some(to));
    // Hovering in the diagram takes precedence over hovering in other views.
    let hovered = highlight
        .external_hover
        .filter(|_| highlight.hover.is_none());
    between
        || message
        || highlight.hover == Some(number)
        || hovered.is_some_and(|target| {
            target.highlights(HoverTarget::from_event(
                summary,
                plot.event_index.server_lanes(),
            ))
        })
}

/// Draws a message arrow. Replies and heartbeats are fainter than requests; lost messages are
/// dashed and end in a cross.
fn draw_arrow(
    list: &mut DisplayList,
    summary: &EventSummary,
    from: (f64, f64),
    to: (f64, f64),
    is_highlighted: bool,
) {
    let kind = summary.message();
    let client = matches!(kind, Some(MessageKind::Request | MessageKind::Response));
    let heartbeat = kind == Some(MessageKind::AppendEntries) && summary.count() == 0;
    let reply = kind.is_some_and(MessageKind::is_reply);
    let lost = matches!(summary.tag, EventTag::Lost | EventTag::ReceiverDown);
    let paint = match (is_highlighted, client, lost) {
        (true, ..) => Paint::Accent,
        (_, true, _) => Paint::Ink,
        (_, _, true) => Paint::Muted,
        _ => term_paint(summary.term().0),
    };
    let percent = match (is_highlighted, heartbeat || reply) {
        (true, _) => 100,
        (false, true) => 50,
        (false, false) => 90,
    };
    let level = if is_highlighted { 6 } else { 3 };
    let width = if is_highlighted { 24 } else { 12 };
    let mut style = ShapeStyle::stroke(level, paint, width, percent);
    if lost {
        style = style.dashed();
    }
    list.line(style, [from.0, from.1, to.0, to.1]);
    if lost {
        let (x, y) = to;
        let cross = ShapeStyle::stroke(level.max(4), Paint::Ink, 14, 100);
        list.line(cross, [x - 3.5, y - 3.5, x + 3.5, y + 3.5]);
        list.line(cross, [x - 3.5, y + 3.5, x + 3.5, y - 3.5]);
        return;
    }
    let (dx, dy) = (to.0 - from.0, to.1 - from.1);
    let length = (dx * dx + dy * dy).sqrt();
    if length < 12.0 {
        return;
    }
    let (ux, uy) = (dx / length, dy / length);
    let size = if heartbeat || reply { 5.0 } else { 7.0 };
    let base = (to.0 - ux * size, to.1 - uy * size);
    let half = size * 0.42;
    let head = vec![
        to,
        (base.0 - uy * half, base.1 + ux * half),
        (base.0 + uy * half, base.1 - ux * half),
    ];
    let style = if reply {
        ShapeStyle::stroke(level, paint, 10, percent)
    } else {
        ShapeStyle::fill(level, paint, percent)
    };
    list.add(style, DiagramShape::Poly(head));
}

/// Labels as many arrows as there is room for: first requests, then replies, then heartbeats.
/// Identical messages that one event sent share a label.
fn label_arrows(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    placer: &mut LabelPlacer,
    arrows: &[Arrow<'_>],
) {
    let is_reply = |summary: &EventSummary| summary.message().is_some_and(MessageKind::is_reply);
    let rank = |summary: &EventSummary| match plot.category(summary) {
        Some(EventCategory::Heartbeats) => 2 + usize::from(is_reply(summary)),
        _ => usize::from(is_reply(summary)),
    };
    // Replies to heartbeats, which rank last, stay unlabelled.
    let ranked =
        (0..3).flat_map(|wanted| arrows.iter().filter(move |arrow| rank(arrow.0) == wanted));
    let mut labelled = Vec::new();
    for &(summary, from, to) in ranked {
        let broadcast = (summary.cause(), labels::arrow_label(summary));
        if labelled.contains(&broadcast) {
            continue;
        }
        // The arrows of a broadcast and of its replies are furthest apart at the followers.
        let (near, far) = if is_reply(summary) {
            (from, to)
        } else {
            (to, from)
        };
        let positions = along_arrow(plot, near, far);
        let paint = match summary.message() {
            Some(MessageKind::Request | MessageKind::Response) => Paint::Ink,
            _ if summary.tag != EventTag::Delivered => Paint::Muted,
            _ => term_paint(summary.term().0),
        };
        if placer.place(list, &broadcast.1, paint, &positions) {
            labelled.push(broadcast);
        } else {
            placer.place(list, &labels::short_arrow_label(summary), paint, &positions);
        }
    }
}

/// Draws the markers for an event's effects, such as an election or a commit, on its lane.
fn draw_marks(list: &mut DisplayList, plot: &Plot<'_>, summary: &EventSummary, (x, y): (f64, f64)) {
    let Some(y) = summary.lane().and_then(|lane| plot.y_of(lane)).or(Some(y)) else {
        return;
    };
    let term = term_paint(summary.term().0);
    let flags = summary.flags;
    let line = |paint| ShapeStyle::stroke(5, paint, 18, 100);
    if flags.intersects(EventFlags::ELECTION) {
        let corners = |r: f64| vec![(x, y - r), (x + r, y), (x, y + r), (x - r, y)];
        list.add(
            ShapeStyle::fill(4, Paint::Surface, 100),
            DiagramShape::Poly(corners(7.0)),
        );
        list.add(line(term), DiagramShape::Poly(corners(7.0)));
    }
    if flags.intersects(EventFlags::LEADER) {
        let corner = |(a, b): (f64, f64)| (x + a * 8.0, y + b * 8.0);
        let hexagon = [
            (0.0, -1.0),
            (0.87, -0.5),
            (0.87, 0.5),
            (0.0, 1.0),
            (-0.87, 0.5),
            (-0.87, -0.5),
        ];
        list.add(
            ShapeStyle::fill(5, term, 100),
            DiagramShape::Poly(hexagon.into_iter().map(corner).collect()),
        );
    }
    if flags.intersects(EventFlags::COMMIT) {
        let above = vec![(x - 4.5, y - 15.0), (x + 4.5, y - 15.0), (x, y - 8.0)];
        list.add(
            ShapeStyle::fill(5, Paint::Ok, 100),
            DiagramShape::Poly(above),
        );
    }
    if flags.intersects(EventFlags::STEP_DOWN) {
        let below = vec![(x - 5.0, y - 1.0), (x + 5.0, y - 1.0), (x, y + 7.0)];
        list.add(
            ShapeStyle::fill(4, Paint::Surface, 100),
            DiagramShape::Poly(below.clone()),
        );
        list.add(line(term), DiagramShape::Poly(below));
    }
    if flags.intersects(EventFlags::VOTE) {
        list.dot(ShapeStyle::fill(5, Paint::Ink, 100), x, y, 3.4);
    }
    if flags.intersects(EventFlags::REFUSED) {
        list.line(line(Paint::Ink), [x - 5.0, y - 8.0, x + 5.0, y - 8.0]);
    }
    if flags.intersects(EventFlags::REMOVED) {
        list.rect(line(Paint::Ink), [x - 4.0, y + 6.0, 8.0, 8.0]);
    }
    if flags.intersects(EventFlags::REPLY) {
        list.dot(ShapeStyle::fill(5, Paint::Ok, 100), x, y, 4.0);
    }
    if flags.intersects(EventFlags::VIOLATION) {
        list.line(
            ShapeStyle::stroke(6, Paint::Bad, 25, 100),
            [x, plot.top, x, plot.height],
        );
    }
    match summary.tag {
        EventTag::Written => {
            list.rect(
                ShapeStyle::fill(4, Paint::Muted, 80),
                [x - 2.0, y + 5.0, 4.0, 4.0],
            );
        }
        EventTag::Deadline if flags == EventFlags::default() => {
            list.line(
                ShapeStyle::stroke(4, term, 12, 80),
                [x, y - 5.0, x, y + 5.0],
            );
        }
        EventTag::Client => {
            list.dot(ShapeStyle::stroke(4, Paint::Ink, 14, 100), x, y, 3.6);
        }
        _ => draw_fault(list, summary, x, y),
    }
}

fn draw_fault(list: &mut DisplayList, summary: &EventSummary, x: f64, y: f64) {
    let strong = ShapeStyle::stroke(5, Paint::Ink, 24, 100);
    match summary.tag {
        EventTag::Crash => {
            list.line(strong, [x - 5.5, y - 5.5, x + 5.5, y + 5.5]);
            list.line(strong, [x - 5.5, y + 5.5, x + 5.5, y - 5.5]);
        }
        EventTag::Restart | EventTag::Resume => {
            let corners = vec![(x - 4.5, y - 6.0), (x + 6.5, y), (x - 4.5, y + 6.0)];
            list.add(
                ShapeStyle::fill(5, Paint::Ink, 100),
                DiagramShape::Poly(corners),
            );
        }
        EventTag::Pause => {
            list.line(strong, [x - 2.6, y - 6.0, x - 2.6, y + 6.0]);
            list.line(strong, [x + 2.6, y - 6.0, x + 2.6, y + 6.0]);
        }
        EventTag::Acted => list.dot(ShapeStyle::fill(5, Paint::Ink, 100), x, y, 3.6),
        _ => {}
    }
}

/// Draws an event that affects several lanes or the whole cluster.
fn draw_cluster_event(list: &mut DisplayList, plot: &Plot<'_>, summary: &EventSummary, x: f64) {
    if x > plot.width {
        return;
    }
    if summary.flags.intersects(EventFlags::VIOLATION) {
        list.line(
            ShapeStyle::stroke(6, Paint::Bad, 25, 100),
            [x, plot.top, x, plot.height],
        );
    }
    let targets = summary.target_mask();
    if matches!(summary.tag, EventTag::Cut | EventTag::Heal) {
        let divider = ShapeStyle::stroke(4, Paint::Muted, 14, 100).dashed();
        list.line(divider, [x, plot.top, x, plot.height]);
        let text = labels::partition_label(summary.tag == EventTag::Cut);
        LabelPlacer::new(list).place(list, text, Paint::Muted, &[(x, plot.height - 9.0)]);
        return;
    }
    for lane in (0..32).filter(|lane| targets & (1 << lane) != 0) {
        if let Some(y) = plot.y_of(lane) {
            draw_fault(list, summary, x, y);
        }
    }
}

fn draw_in_flight(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    arrow: &InFlightArrow,
    now: DiagramPlayhead,
) {
    let send_event = plot.event_index.summaries().get(arrow.cause as usize);
    let (Some(send_event), Some(a), Some(b)) =
        (send_event, plot.y_of(arrow.from), plot.y_of(arrow.to))
    else {
        return;
    };
    let x = plot.x_at(arrow.cause, send_event.time);
    let y = a + (b - a) * arrow.progress;
    let client = matches!(arrow.kind, MessageKind::Request | MessageKind::Response);
    let paint = if client {
        Paint::Ink
    } else {
        term_paint(arrow.term)
    };
    let tip = plot.playhead_x(now);
    list.line(
        ShapeStyle::stroke(3, paint, 12, 90).dashed(),
        [x, a, tip, y],
    );
    list.dot(ShapeStyle::fill(5, paint, 100), tip, y, 3.0);
}
