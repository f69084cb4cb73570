//! Computes where the servers, their logs and the clients go.
//!
//! The network takes the left half of the picture, and the logs take the right. Each server has a
//! row. Usually the server sits in that row, which is then its lane. If the rows are too thin for
//! that, the servers form a plain ring, in the same order from top to bottom.
//!
//! The layout is computed in CSS pixels for the actual viewport, rather than scaled from a fixed
//! size, so that text never shrinks below a legible size. Most lengths are multiples of the font size.

use std::f64::consts::PI;
use std::ops::Range;

use raftworks_sim::{Address, ServerId};

use super::geometry::{RoundedBox, Route, point};
use super::seating::Seating;
use super::text::MIN_FONT;
use crate::markup::svg::Point;

/// The radius of a server's timer ring, relative to that of the server.
pub(super) const TIMER_RADIUS: f64 = 1.17;
/// The radius that other elements keep clear of, relative to that of the server. It includes the
/// timer ring.
const OUTER_RADIUS: f64 = 1.22;

/// The smallest width and height that are laid out. A smaller viewport crops the picture.
const MIN_WIDTH: f64 = 240.0;
const MIN_HEIGHT: f64 = 120.0;
/// Width below which the wording is shortened.
const NARROW_WIDTH: f64 = 600.0;
/// Height below which the clock moves to the top, and a ring has no room for clients.
const SHORT_HEIGHT: f64 = 330.0;
/// The most servers that have lanes, and the least distance between two lanes.
const MAX_LANES: usize = 9;
const MIN_LANE_PITCH: f64 = 35.0;

/// The least and the greatest share of the width that the network takes.
const MIN_NETWORK_SHARE: f64 = 0.46;
const MAX_NETWORK_SHARE: f64 = 0.54;
/// The factor by which presentation mode enlarges the font, if there is room.
const PRESENTATION_ZOOM: f64 = 1.35;

/// Width of the longest label, in ems (multiples of the font size).
const LABEL_EMS: f64 = 13.6;
/// Height of the header and of the footer, in ems, unless the picture is short.
const HEADER_EMS: f64 = 1.9;
/// The distance between two rows that the font size aims to leave, and the greatest one, in ems.
const ROOMY_PITCH_EMS: f64 = 5.1;
const MAX_PITCH_EMS: f64 = 11.0;
/// The greatest height of a lane, and of a cell with padding around it, in ems.
const MAX_LANE_EMS: f64 = 6.6;
const MAX_CELL_EMS: f64 = 3.0;
/// The size of a client's card, in ems.
const CARD_WIDTH_EMS: f64 = 6.4;
const CARD_HEIGHT_EMS: f64 = 2.9;
const CARD_CORNER_EMS: f64 = 0.7;

/// The greatest ratio between the two axes of a ring.
const MAX_RING_ASPECT: f64 = 1.5;
/// The greatest font size, cell height and server radius in a ring, in pixels.
const MAX_RING_FONT: f64 = 15.0;
const MAX_RING_CELL_HEIGHT: f64 = 22.0;
const MAX_RING_SERVER_RADIUS: f64 = 26.0;

/// The bends that a route tries in turn to get around a server, in multiples of a server's radius.
const BENDS: [f64; 10] = [0.5, -0.5, 1.0, -1.0, 1.6, -1.6, 2.4, -2.4, 3.4, -3.4];
/// Height of a cell with two lines of the smallest text.
pub(super) const TWO_LINE_HEIGHT: f64 = 26.0;

/// The screen on which the cluster is drawn.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Viewport {
    /// Width, in CSS pixels.
    pub width: f64,
    /// Height, in CSS pixels.
    pub height: f64,
    /// Whether frames follow each other. If not, transitions are drawn at their end.
    pub is_playing: bool,
    /// Whether the user has asked that nothing slide.
    pub reduced_motion: bool,
}

/// The box of a participant that is not a server.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Card {
    pub(super) owner: CardOwner,
    pub(super) row: usize,
    pub(super) area: RoundedBox,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum CardOwner {
    /// The client that the card was added for, and the generated clients that share it.
    Clients {
        first: u32,
        others: Vec<u32>,
    },
    Attacker,
}

impl CardOwner {
    pub(super) fn client(id: u32) -> CardOwner {
        CardOwner::Clients {
            first: id,
            others: Vec::new(),
        }
    }

    pub(super) fn includes(&self, id: u32) -> bool {
        match self {
            CardOwner::Clients { first, others } => *first == id || others.contains(&id),
            CardOwner::Attacker => false,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Half {
    Left,
    Right,
}

impl Half {
    /// Returns the half in which the server of `row` sits. Rows alternate, starting on the right.
    fn of(row: usize) -> Half {
        if row.is_multiple_of(2) {
            Half::Right
        } else {
            Half::Left
        }
    }
}

/// Positions and sizes of the elements of the cluster view, in CSS pixels.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct Layout {
    pub(super) width: f64,
    pub(super) height: f64,
    pub(super) margin: f64,
    /// Font size of roles, labels and messages.
    pub(super) font: f64,
    /// Radius of a server.
    pub(super) radius: f64,
    /// Distance between two rows.
    pub(super) pitch: f64,
    pub(super) lane_height: f64,
    pub(super) cell_height: f64,
    /// Left edge of the roles and labels, where the network ends.
    pub(super) status_left: f64,
    pub(super) logs_left: f64,
    /// The ellipse on which the servers sit, unless they have lanes.
    pub(super) ring: Option<RoundedBox>,
    pub(super) seating: Seating,
    pub(super) cards: Vec<Card>,
    /// Upper edge of the first row.
    top: f64,
    /// The center of each row's server.
    seats: Vec<Point>,
}

impl Layout {
    pub(super) fn new(viewport: Viewport, is_presentation: bool, seating: Seating) -> Layout {
        let width = viewport.width.max(MIN_WIDTH);
        let height = viewport.height.max(MIN_HEIGHT);
        let count = seating.order.len().max(1);
        let font = font_size(width, height, count, is_presentation);

        let (header, footer) = if height < SHORT_HEIGHT {
            (1.8 * font, 3.0)
        } else {
            (HEADER_EMS * font, HEADER_EMS * font)
        };
        let rows_height = height - header - footer;
        let pitch = (rows_height / count as f64).min(MAX_PITCH_EMS * font);

        let margin = (width / 60.0 - 3.0).clamp(3.0, 12.0);
        let beside_longest_label = width - 2.0 * margin - LABEL_EMS * font;
        let status_left = (MAX_NETWORK_SHARE * width)
            .min(beside_longest_label)
            .max(MIN_NETWORK_SHARE * width)
            .round();

        // The sizes of the servers and the cells depend on the way of seating, which fills them in.
        let mut layout = Layout {
            width,
            height,
            margin,
            font,
            pitch,
            status_left,
            logs_left: status_left,
            seating,
            top: header + (rows_height - pitch * count as f64) / 2.0,
            ..Layout::default()
        };
        if count <= MAX_LANES && pitch >= MIN_LANE_PITCH {
            layout.seat_in_lanes(count);
        } else {
            layout.seat_in_ring(count);
        }
        layout
    }

    fn seat_in_lanes(&mut self, count: usize) {
        let lane_gap = (0.1 * self.pitch - 2.6).clamp(1.5, 5.0);
        self.lane_height = (self.pitch - lane_gap).min(MAX_LANE_EMS * self.font);

        // A second line in the cells is worth more than padding around them.
        let padded = (self.lane_height - 2.7 * self.font).min(self.logs_width() / 5.2);
        let tight = (self.lane_height - self.label_height() - 3.0).min(TWO_LINE_HEIGHT);
        self.cell_height = padded.min(MAX_CELL_EMS * self.font).max(tight);

        let network_share = if count <= 3 { 0.12 } else { 0.1 };
        self.radius = (0.36 * self.lane_height).min(network_share * self.status_left);

        // The first and the last server leave their corners to the clients.
        let left = 2.0 * self.margin + 1.3 * self.radius;
        let right = self.status_left - self.font - 1.2 * self.radius;
        let beside_card = 2.0 * self.margin + self.card_box().width + 1.5 * self.radius;
        for row in 0..count {
            let mut x = left + (right - left) * across(row, count);
            if row == 0 || row == count - 1 {
                x = x.max(beside_card).min(right);
            }
            self.seats.push(point(x, self.row_y(row)));
        }
    }

    fn seat_in_ring(&mut self, count: usize) {
        self.font = (0.6 * self.pitch)
            .min(self.width / 66.0)
            .clamp(MIN_FONT, MAX_RING_FONT)
            .round();
        self.lane_height = 0.94 * self.pitch;
        self.cell_height = (0.78 * self.pitch).min(MAX_RING_CELL_HEIGHT);

        // The labels get a column of their own if that leaves enough for the logs.
        let has_column = self.logs_width() >= 2.0 * LABEL_EMS * self.font;
        self.logs_left += self.font * if has_column { LABEL_EMS + 2.0 } else { 2.8 };

        let rows_height = self.pitch * count as f64;
        let cards_height = if self.is_short() {
            0.0
        } else {
            2.0 * self.card_box().height + 8.0
        };

        let max_width = self.status_left - 2.0 * self.margin - self.font;
        let height = (rows_height - cards_height).min(MAX_RING_ASPECT * max_width);
        let width = max_width.min(MAX_RING_ASPECT * height);

        // Each server takes an equal share of the perimeter, with room for its timer.
        let perimeter = PI * width.midpoint(height);
        self.radius = (perimeter / (2.7 * count as f64 + 8.0))
            .min(0.085 * width)
            .min(MAX_RING_SERVER_RADIUS);

        let center = point(self.status_left / 2.0, self.top + rows_height / 2.0);
        let ring = RoundedBox::new(center, width, height, width).grown(-1.2 * self.radius);
        self.ring = Some(ring);
        self.seats = (0..count)
            .map(|row| on_ring(ring, row, count, Half::of(row)))
            .collect();
    }

    /// Gives `owner` a card in one of `rows`, if there is room.
    pub(super) fn add_card(&mut self, owner: CardOwner, rows: Range<usize>) {
        let last = self.seats.len() - 1;
        let card = self.card_box();
        let left = 1.5 * self.margin + card.width / 2.0;
        let right = self.status_left - card.width / 2.0 - 8.0;

        // Prefer the corners, and then the left edge. Elsewhere a card is in the way of messages.
        for x in [left, right] {
            let preferred_rows = [0, last].into_iter().chain(1..last);
            for row in preferred_rows.filter(|row| rows.contains(row)) {
                let area = card.at(point(x, self.card_y(row, card.height)));
                if self.obstacles().all(|other| area.gap(other) >= 1.0) {
                    self.cards.push(Card { owner, row, area });
                    return;
                }
            }
        }
    }

    /// Returns the y coordinate of the center of a card in `row`. In the first and the last row, a
    /// card is flush with the outer edge of the lane.
    fn card_y(&self, row: usize, card_height: f64) -> f64 {
        let last = self.seats.len() - 1;
        let slack = (self.lane_height - card_height) / 2.0;
        if last == 0 {
            self.row_y(row)
        } else if row == 0 {
            self.row_y(row) - slack
        } else if row == last {
            self.row_y(row) + slack
        } else {
            self.seats[row].y
        }
    }

    fn card_box(&self) -> RoundedBox {
        RoundedBox::new(
            Point::default(),
            CARD_WIDTH_EMS * self.font,
            CARD_HEIGHT_EMS * self.font,
            CARD_CORNER_EMS * self.font,
        )
    }

    pub(super) fn is_narrow(&self) -> bool {
        self.width < NARROW_WIDTH
    }

    pub(super) fn is_short(&self) -> bool {
        self.height < SHORT_HEIGHT
    }

    /// Returns whether a row is high enough for a line of text.
    pub(super) fn has_row_text(&self) -> bool {
        self.pitch >= MIN_FONT
    }

    /// Returns the font size of the indexes, the clock and other small print.
    pub(super) fn small_font(&self) -> f64 {
        (0.84 * self.font).round().max(MIN_FONT)
    }

    pub(super) fn label_height(&self) -> f64 {
        (1.45 * self.font).min(self.pitch)
    }

    pub(super) fn logs_right(&self) -> f64 {
        self.width - 2.0 * self.margin
    }

    pub(super) fn logs_width(&self) -> f64 {
        self.logs_right() - self.logs_left
    }

    pub(super) fn row_y(&self, row: usize) -> f64 {
        self.top + self.pitch * (row as f64 + 0.5)
    }

    /// Returns the top of the first lane and the bottom of the last.
    pub(super) fn lanes_extent(&self) -> (f64, f64) {
        let half = self.lane_height / 2.0;
        (
            self.row_y(0) - half,
            self.row_y(self.seats.len() - 1) + half,
        )
    }

    /// Returns the middle of the line of indexes.
    pub(super) fn heading_y(&self) -> f64 {
        self.lanes_extent().0 - self.small_font()
    }

    /// Returns the middles of a row's role and of its cells, relative to the middle of the row.
    pub(super) fn row_lines(&self) -> (f64, f64) {
        if self.ring.is_some() {
            return (0.0, 0.0);
        }

        let spare = self.lane_height - self.label_height() - self.cell_height;
        let gap = (spare / 3.0).min(0.32 * self.font);
        (
            -self.cell_height.midpoint(gap),
            self.label_height().midpoint(gap),
        )
    }

    /// Returns the disc of a server, including its timer.
    pub(super) fn server(&self, id: ServerId) -> RoundedBox {
        self.disc(self.seats[self.seating.row(id)])
    }

    /// Returns how far the free part of a server's row extends to either side of the server.
    pub(super) fn room_around(&self, id: ServerId) -> Range<f64> {
        let row = self.seating.row(id);
        let x = self.seats[row].x;
        let mut room = self.margin - x..self.status_left - 8.0 - x;

        // In a ring, the cards are above and below the servers.
        for card in &self.cards {
            if card.row != row || self.ring.is_some() {
                continue;
            }
            let offset = card.area.center.x - x;
            let reach = card.area.width / 2.0 + 1.0;
            if offset < 0.0 {
                room.start = offset + reach;
            } else {
                room.end = offset - reach;
            }
        }
        room
    }

    fn disc(&self, seat: Point) -> RoundedBox {
        RoundedBox::disc(seat, OUTER_RADIUS * self.radius)
    }

    /// Returns the band that joins a server to its log.
    pub(super) fn lane(&self, id: ServerId) -> RoundedBox {
        let row = self.seating.row(id);
        let left = match self.ring {
            Some(_) => self.status_left - 4.0,
            None => (self.seats[row].x - self.lane_height / 2.0).max(self.margin),
        };
        let right = self.width - self.margin;
        let center = point(left.midpoint(right), self.row_y(row));
        RoundedBox::new(
            center,
            right - left,
            self.lane_height,
            0.14 * self.lane_height,
        )
    }

    /// Returns the box and the row of a server or client, if it is in the picture.
    pub(super) fn endpoint(&self, address: Address) -> Option<(RoundedBox, usize)> {
        match address {
            Address::Server(id) => {
                let exists = self.seating.order.contains(&id);
                exists.then(|| (self.server(id), self.seating.row(id)))
            }
            Address::Client(id) => {
                let card = self.cards.iter().find(|card| card.owner.includes(id.0))?;
                Some((card.area, card.row))
            }
        }
    }

    /// Returns the servers and the cards, which nothing should cover.
    pub(super) fn obstacles(&self) -> impl Iterator<Item = RoundedBox> {
        let servers = self.seats.iter().map(|&seat| self.disc(seat));
        servers.chain(self.cards.iter().map(|card| card.area))
    }

    /// Returns the straightest route between two points that keeps away from all other servers.
    pub(super) fn route(&self, from: Point, to: Point) -> Route {
        // Both directions take the same way.
        if (to.y, to.x) < (from.y, from.x) {
            return self.route(to, from).reversed();
        }

        let half_message = if self.ring.is_some() {
            0.0
        } else {
            1.3 * self.font
        };
        let wanted = TIMER_RADIUS * self.radius + half_message;

        let straight = Route::straight(from, to);
        let mut best = straight;
        let mut best_clearance = self.clearance(straight);
        for bend in BENDS {
            if best_clearance >= wanted {
                break;
            }

            let route = straight.bent(bend * self.radius);
            let clearance = self.clearance(route);
            if clearance > best_clearance + 1.0 {
                best = route;
                best_clearance = clearance;
            }
        }
        best
    }

    /// Returns the distance from `route` to the center of the nearest server that is not at its
    /// ends. The edges of the network count like the edge of a server.
    fn clearance(&self, route: Route) -> f64 {
        let middle = route.at(0.5).x;
        let to_edge = middle.min(self.status_left - middle) + self.radius;

        let ends = [route.at(0.0), route.at(1.0)];
        self.seats
            .iter()
            .filter(|seat| ends.iter().all(|end| end.distance(**seat) > 0.1))
            .map(|&seat| route.distance_to(seat))
            .fold(to_edge, f64::min)
    }

    /// Returns the route of the link between two servers, from center to center.
    pub(super) fn link(&self, from: ServerId, to: ServerId) -> Route {
        self.route(self.server(from).center, self.server(to).center)
    }

    /// Returns the corners of the wall above `row` from left to right, as far as the logs.
    pub(super) fn wall(&self, row: usize) -> Vec<Point> {
        let Some(ring) = self.ring else {
            let y = self.row_y(row) - self.pitch / 2.0;
            return vec![point(0.0, y), point(self.status_left, y)];
        };

        // Opposite each server there is a gap in the ring. The wall passes through two of them.
        let [left_outer, left_inner] = self.gap_in_ring(ring, row, Half::Left);
        let [right_outer, right_inner] = self.gap_in_ring(ring, row, Half::Right);
        let start = point(0.0, left_outer.y);
        let end = point(
            right_outer.x.max(self.status_left - self.font),
            right_outer.y,
        );
        vec![start, left_outer, left_inner, right_inner, right_outer, end]
    }

    /// Returns the points outside and inside `ring` between which the wall above `row` crosses `half`.
    fn gap_in_ring(&self, ring: RoundedBox, row: usize, half: Half) -> [Point; 2] {
        // Of the two rows beside the wall, take the one whose server sits on the other half.
        let opposite = row - usize::from(Half::of(row) == half);
        [1.3, -1.5].map(|radii| {
            on_ring(
                ring.grown(radii * self.radius),
                opposite,
                self.seats.len(),
                half,
            )
        })
    }
}

/// Returns the font size: 12 px on a phone and 16 px on a laptop, unless the rows are too thin for it.
fn font_size(width: f64, height: f64, rows: usize, is_presentation: bool) -> f64 {
    let zoom = if is_presentation {
        PRESENTATION_ZOOM
    } else {
        1.0
    };
    let for_width = (zoom * (9.0 + width / 125.0)).min(width / 30.0);
    let for_height = height / (ROOMY_PITCH_EMS * rows as f64 + 2.0 * HEADER_EMS);
    for_width.min(for_height).round().max(MIN_FONT)
}

/// Returns the horizontal position of a row's server, from 0 on the left to 1 beside the logs.
fn across(row: usize, count: usize) -> f64 {
    /// The position of the first and the last server in a larger cluster.
    const ENDS: f64 = 0.64;

    let side = match Half::of(row) {
        Half::Left => 0.0,
        Half::Right => 1.0,
    };
    if count <= 3 {
        return 0.92 * side;
    }

    // Pull the top and bottom rows toward `ENDS`, so that the two columns close into a ring.
    let from_middle = (2.0 * row as f64 / (count - 1) as f64 - 1.0).abs();
    side + (ENDS - side) * from_middle.powi(if count <= 5 { 8 } else { 4 })
}

/// Returns the point on one half of an ellipse at the height of `row`. Taking the halves in turn
/// spaces the rows evenly around it.
fn on_ring(ring: RoundedBox, row: usize, count: usize, half: Half) -> Point {
    // Equal angles would crowd the pointed ends of the ellipse.
    let angle = PI * (row as f64 + 0.5) / count as f64;
    let stretch = (ring.height - ring.width) / (ring.height + ring.width);
    let (sin, cos) = (angle + stretch / 2.0 * (2.0 * angle).sin()).sin_cos();

    let side = match half {
        Half::Left => -0.5,
        Half::Right => 0.5,
    };
    ring.center
        .offset(side * ring.width * sin, -0.5 * ring.height * cos)
}
