//! Nothing overlaps or overflows, at any size and with any number of servers.

use raftworks_sim::{Address, ClientId, ServerId};

use super::{LAPTOP, PHONE, Screen, viewport};
use crate::cluster::layout::Layout;
use crate::cluster::text::{self, MIN_FONT};
use crate::cluster::{LogScroll, Viewport};
use crate::markup::svg::Point;
use crate::selection::Selection;

const SIZES: [Viewport; 8] = [
    viewport(300.0, 200.0),
    viewport(304.0, 300.0),
    PHONE,
    viewport(358.0, 600.0),
    viewport(560.0, 330.0),
    viewport(740.0, 240.0),
    LAPTOP,
    viewport(1_400.0, 900.0),
];

fn for_each_screen(check: impl Fn(&Screen, &Layout)) {
    let labels = "server 1 label \"WWWWWWWWWWWWWWWW\"; show quorum";
    let column = format!("{labels}; hide network");
    let counts = (1..=10).chain([15, 25]);
    for (count, picture) in
        counts.flat_map(|count| ["", labels, &column].map(|picture| (count, picture)))
    {
        let scenario = format!(
            "servers {count}; {picture}; at 0s timeout 1; at 50ms write a-long-key=WWWWWWWW to 1; at 50ms clock 1 rate 50%"
        );
        let mut screen = Screen::new(PHONE, &scenario, 90);
        for size in SIZES {
            for is_presentation in [false, true] {
                screen.viewport = size;
                screen.options.is_presentation = is_presentation;
                screen.paint();
                check(&screen, &screen.painter.layout);
            }
        }
    }
}

fn pairs(layout: &Layout) -> impl Iterator<Item = (ServerId, ServerId)> {
    let count = layout.seating.order.len() as u64;
    (1..=count).flat_map(|b| (1..b).map(move |a| (ServerId(a), ServerId(b))))
}

pub(super) fn number(element: &str, name: &str) -> Option<f64> {
    let (_, rest) = element.split_once(&format!(" {name}=\""))?;
    rest.split('"').next()?.parse().ok()
}

#[test]
fn struck_out_entries_grow_in_presentation_mode() {
    let scenario = "servers 5; at 1ms timeout 1; at 500ms isolate 1; \
                    then submit write x=4 near 1; at 1500ms heal";
    for size in [
        viewport(800.0, 600.0),
        viewport(900.0, 660.0),
        viewport(1_300.0, 940.0),
    ] {
        let mut screen = Screen::new(size, scenario, 3_000);
        let [normal, presented] = [false, true].map(|is_presentation| {
            screen.options.is_presentation = is_presentation;
            screen.paint();
            let mut elements = screen.part("log-1").markup.split('<');
            let text = elements.find(|tag| tag.contains("overwritten") && tag.ends_with("x=4"));
            number(text.unwrap(), "font-size").unwrap()
        });
        assert!(
            presented >= 1.25 * normal,
            "{size:?}: {normal}, {presented}"
        );
    }
}

#[test]
fn servers_and_cards_are_apart_and_left_of_the_logs() {
    for_each_screen(|_, layout| {
        let boxes: Vec<_> = layout.obstacles().collect();
        for (index, area) in boxes.iter().enumerate() {
            let Point { x, y } = area.center;
            assert!(
                x.min(layout.status_left - x) >= area.width / 2.0,
                "{layout:?}"
            );
            assert!(y.min(layout.height - y) >= area.height / 2.0, "{layout:?}");
            assert!(
                boxes[..index].iter().all(|other| area.gap(*other) > 0.0),
                "{layout:?}"
            );
        }

        if layout.ring.is_none() {
            assert_eq!(
                layout.cards.len(),
                usize::from(!layout.is_column()),
                "{layout:?}"
            );
            assert!(layout.label_height() + layout.cell_height < layout.lane_height);
        }
    });
}

#[test]
fn no_link_passes_through_a_third_server() {
    for_each_screen(|_, layout| {
        for (a, b) in pairs(layout).filter(|_| !layout.is_column()) {
            let route = layout.link(a, b);
            for &other in layout
                .seating
                .order
                .iter()
                .filter(|id| ![a, b].contains(id))
            {
                let distance = route.distance_to(layout.server(other).center);
                assert!(
                    distance > layout.radius,
                    "{a}-{b} meets {other} in {layout:?}"
                );
            }
        }
    });
}

#[test]
fn text_is_legible_and_inside_the_picture() {
    for_each_screen(|screen, layout| {
        for part in &screen.parts {
            assert!(
                !part.markup.contains("width=\"-") && !part.markup.contains("height=\"-"),
                "{part:?}"
            );

            for element in part
                .markup
                .split('<')
                .filter(|element| element.starts_with("text"))
            {
                let size = number(element, "font-size").unwrap();
                let width = number(element, "textLength")
                    .unwrap_or(text::width(element.split_once('>').unwrap().1, size));
                let overhang = if element.contains("\"start\"") {
                    width
                } else if element.contains("\"end\"") {
                    0.0
                } else {
                    width / 2.0
                };

                assert!(
                    size >= MIN_FONT && number(element, "x").unwrap() + overhang <= layout.width,
                    "{element}"
                );
                if part.key == "log-1" {
                    assert!(
                        width + 6.0 < layout.logs_width() / screen.painter.window.columns as f64,
                        "{element}"
                    );
                }
            }
        }
    });
}

#[test]
fn a_wall_above_any_row_touches_no_server() {
    for_each_screen(|_, layout| {
        for wall in (1..layout.seating.order.len()).map(|row| layout.wall(row)) {
            for &id in &layout.seating.order {
                let at = layout.server(id).center;
                assert!(
                    wall.windows(2)
                        .all(|ends| at.distance_to_segment(ends[0], ends[1]) > layout.radius),
                    "{id} {wall:?} in {layout:?}"
                );
            }
        }
    });
}

#[test]
fn a_tap_selects_any_lane_and_any_link() {
    for count in [2, 3, 5, 7, 9] {
        let screen = Screen::new(PHONE, &format!("servers {count}"), 0);
        let layout = &screen.painter.layout;
        let tap = |at| screen.painter.selection_at(&screen.pacer, at, 16.0);
        assert!(layout.ring.is_none());

        for (a, b) in pairs(layout) {
            let is_hit = (1..10)
                .map(|tenth| tap(layout.link(a, b).at(f64::from(tenth) / 10.0)))
                .any(|hit| hit == Selection::Link(a, b));
            assert!(is_hit, "{a}-{b} of {count}");
            assert_eq!(
                tap(Point {
                    x: 350.0,
                    ..layout.server(b).center
                }),
                Selection::Server(b)
            );
        }
        assert_eq!(tap(Point { x: 3.0, y: 3.0 }), Selection::Nothing);
    }
}

fn order(screen: &Screen) -> Vec<u64> {
    screen
        .painter
        .layout
        .seating
        .order
        .iter()
        .map(|id| id.0)
        .collect()
}

#[test]
fn a_partition_has_one_wall_for_each_boundary() {
    for (action, seats, walls) in [
        ("partition 1 3 | rest", [1, 3, 2, 4, 5], 1),
        ("isolate 2", [2, 1, 3, 4, 5], 1),
        ("partition 1 4 | 2 5 | 3", [1, 4, 3, 2, 5], 2),
        // Messages still reach server 2, so this is not a partition.
        ("cut 2 -> all", [1, 2, 3, 4, 5], 0),
    ] {
        let mut screen = Screen::new(
            PHONE,
            &format!("servers 5; at 10ms {action}; at 30ms heal"),
            20,
        );
        let drawn: usize = screen
            .all("partition")
            .iter()
            .map(|part| part.markup.matches('M').count())
            .sum();
        assert_eq!((order(&screen), drawn), (seats.to_vec(), walls), "{action}");

        screen.seek(40);
        assert!(
            order(&screen) == seats && screen.all("partition").is_empty(),
            "healing moves nobody"
        );

        screen.seek(0);
        assert_eq!(order(&screen), [1, 2, 3, 4, 5]);
    }
}

#[test]
fn each_client_is_on_the_side_of_its_server() {
    for (count, sides) in [(3, "1 | 2 | 3"), (5, "1 4 | 2 5 | 3"), (5, "1 | 2 | rest")] {
        let mut screen = Screen::new(
            PHONE,
            &format!("servers {count}; at 0s partition {sides}"),
            1,
        );
        for client in 0..3 {
            screen.act(&format!("write x=1 to {} from client {client}", 3 - client));
        }

        let layout = &screen.painter.layout;
        for client in 0..3 {
            let (_, row) = layout.endpoint(Address::Client(ClientId(client))).unwrap();
            assert!(
                layout
                    .seating
                    .side_of(ServerId(3 - u64::from(client)))
                    .contains(&row),
                "{sides}"
            );
        }
    }
}

#[test]
fn the_window_follows_the_caption_or_the_end_until_it_is_moved() {
    let scenario = "servers 3; client pause 5ms; at 0s timeout 1; at 1s say \"Look at entry 3.\"";
    let mut screen = Screen::new(PHONE, scenario, 600);
    let end = screen.painter.window.max_first;
    assert!(end > 5 && screen.painter.window.first == end);

    screen.painter.scroll_logs(LogScroll::By(-2));
    screen.seek(900);
    assert_eq!(screen.painter.window.first, end - 2);

    screen.painter.scroll_logs(LogScroll::Pages(-99));
    screen.paint();
    assert_eq!(screen.text("log-head"), "1 2 3 4 follow ›");

    screen.painter.scroll_logs(LogScroll::Follow);
    screen.seek(1_000);
    assert_eq!(screen.text("log-head"), "index 3 4 5 6");
    assert!(screen.part("columns").markup.contains("named"));
}

#[test]
fn the_pause_note_keeps_clear_of_the_clock_in_a_wide_font() {
    // The widths of "1.000 s", "10.000 s" and "100.000 s" in DejaVu Sans Bold.
    for (at_ms, clock_ems) in [(1_000, 4.11), (10_000, 4.80), (100_000, 5.50)] {
        let mut screen = Screen::new(PHONE, "servers 5", at_ms);
        screen.options.pause_note = Some("paused");
        for size in SIZES {
            screen.viewport = size;
            screen.paint();

            // The narrowest views truncate the note after a long clock.
            if at_ms < 10_000 || size.width > 320.0 {
                assert_eq!(screen.text("omissions"), "paused", "{at_ms} ms, {size:?}");
            }

            let left = |key| number(&screen.part(key).markup, "x").unwrap();
            let font = screen.painter.layout.small_font();
            let gap_ems = (left("omissions") - left("clock")) / font - clock_ems;
            assert!(gap_ems >= 0.5, "{gap_ems} em at {at_ms} ms, {size:?}");
        }
    }
}
