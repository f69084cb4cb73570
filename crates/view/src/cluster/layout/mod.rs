//! Computes where the servers, their logs and the clients go.
//!
//! The network takes the left half of the picture, and the logs take the right. Each server has a
//! row. Usually the server sits in that row, which is then its lane. If the rows are too thin or
//! too many for that, the servers form a plain ring, in the same order from top to bottom. If the
//! network is hidden, they stand in one column, and the logs take the rest.
//!
//! The layout is computed in CSS pixels for the actual viewport, rather than scaled from a fixed
//! size, so that text never shrinks below a legible size. Most lengths are multiples of the font
//! size.

mod column;
mod lanes;
mod ring;
mod routes;

use std::ops::Range;
use std::rc::Rc;

use raftworks_scenario::Details;
use raftworks_sim::{Address, ServerId};

use super::geometry::{RoundedBox, point};
use super::material::Material;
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
/// The width of the widest phone.
const MAX_PHONE_WIDTH: f64 = 440.0;
/// Height below which the clock moves to the top, and a ring has no room for clients.
const SHORT_HEIGHT: f64 = 330.0;
/// The most servers that have lanes, and the least distance between two lanes.
const MAX_LANES: usize = 9;
const MIN_LANE_PITCH: f64 = 35.0;

/// The least and the greatest share of the width that the network takes.
const MIN_NETWORK_SHARE: f64 = 0.46;
const MAX_NETWORK_SHARE: f64 = 0.54;
/// Its share in a presentation of long logs.
const SMALL_NETWORK_SHARE: f64 = 0.34;
/// The margin grows linearly with the width, within these bounds.
const MIN_MARGIN: f64 = 3.0;
const MAX_MARGIN: f64 = 12.0;
const WIDTH_PER_MARGIN: f64 = 60.0;
const MARGIN_OFFSET: f64 = 3.0;
/// The least gap from a card or a server's tag to the roles and labels, in pixels.
const STATUS_GAP: f64 = 8.0;

/// The font size starts from this base, and grows by a pixel for each [`WIDTH_PER_FONT`] of width.
const BASE_FONT: f64 = 9.0;
const WIDTH_PER_FONT: f64 = 125.0;
/// The factor by which presentation mode enlarges the font, if there is room.
const PRESENTATION_ZOOM: f64 = 1.35;

/// The width set aside for a label, in ems (multiples of the font size).
const LABEL_EMS: f64 = 13.6;
const LABEL_HEIGHT_EMS: f64 = 1.45;
const SMALL_FONT_EMS: f64 = 0.84;
/// The font shrinks, down to `MIN_FONT`, to keep the picture about this many ems wide.
const MIN_WIDTH_EMS: f64 = 30.0;
/// Height of the header and of the footer, in ems, unless the picture is short.
const HEADER_EMS: f64 = 1.9;
/// Their heights in a short picture, in ems and in pixels.
const SHORT_HEADER_EMS: f64 = 1.8;
const SHORT_FOOTER: f64 = 3.0;
/// Height of the line that states the quorum, in ems.
const QUORUM_EMS: f64 = 1.6;
/// The font size of the indexes above large terms, in ems.
const LARGE_INDEX_EMS: f64 = 1.2;
/// The distance between two rows that the font size aims to leave, and the greatest one, in ems.
const ROOMY_PITCH_EMS: f64 = 5.1;
const MAX_PITCH_EMS: f64 = 11.0;
/// The greatest gap between a row's role and its cells.
const MAX_LINE_GAP_EMS: f64 = 0.32;
/// The corner radius of a lane, relative to its height.
const LANE_CORNER_SHARE: f64 = 0.14;
/// The distance by which the band of a log reaches into the network, if the servers form a ring.
const RING_LANE_OVERHANG: f64 = 4.0;

/// The size of a client's card, in ems.
const CARD_WIDTH_EMS: f64 = 6.4;
const CARD_HEIGHT_EMS: f64 = 2.9;
const CARD_CORNER_EMS: f64 = 0.7;
/// The distance from the left edge of the picture to a card on the left, in margins.
const CARD_INSET_MARGINS: f64 = 1.5;
/// The least distance between a card and its neighbors.
const CARD_GAP: f64 = 1.0;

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
    /// The height above the header that is kept for the quorum.
    pub(super) quorum_height: f64,
    /// Whether the terms in the logs are as large as their cells allow.
    pub(super) has_large_terms: bool,
    pub(super) material: Rc<Material>,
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
    pub(super) fn new(
        viewport: Viewport,
        is_presentation: bool,
        seating: Seating,
        material: Rc<Material>,
    ) -> Layout {
        let width = viewport.width.max(MIN_WIDTH);
        let height = viewport.height.max(MIN_HEIGHT);
        let count = seating.order.len().max(1);
        let font = font_size(width, height, count, is_presentation);

        let has_network = material.details.contains(Details::NETWORK);
        let has_quorum = material.details.contains(Details::QUORUM);
        let quorum_height = if has_quorum { QUORUM_EMS * font } else { 0.0 };
        let (header, footer) = if height < SHORT_HEIGHT && has_network {
            (SHORT_HEADER_EMS * font, SHORT_FOOTER)
        } else {
            (HEADER_EMS * font, HEADER_EMS * font)
        };
        let header = quorum_height + header;
        let rows_height = height - header - footer;
        let pitch = (rows_height / count as f64).min(MAX_PITCH_EMS * font);

        let margin = (width / WIDTH_PER_MARGIN - MARGIN_OFFSET).clamp(MIN_MARGIN, MAX_MARGIN);
        let beside_longest_label = width - 2.0 * margin - LABEL_EMS * font;
        let presents_long_logs = is_presentation && material.has_long_logs;
        let network_width = if !has_network {
            column::width(width, pitch, font)
        } else if presents_long_logs {
            // The servers keep the room that they have on a phone.
            (SMALL_NETWORK_SHARE * width).max(MIN_NETWORK_SHARE * width.min(MAX_PHONE_WIDTH))
        } else if material.long_write_ems.is_some() {
            MIN_NETWORK_SHARE * width
        } else {
            (MAX_NETWORK_SHARE * width)
                .min(beside_longest_label)
                .max(MIN_NETWORK_SHARE * width)
        };
        let status_left = network_width.round();

        // The sizes of the servers and the cells depend on the way of seating, which fills them in.
        let mut layout = Layout {
            width,
            height,
            margin,
            font,
            pitch,
            status_left,
            logs_left: status_left,
            quorum_height,
            has_large_terms: presents_long_logs || !has_network,
            material,
            seating,
            top: header + (rows_height - pitch * count as f64) / 2.0,
            ..Layout::default()
        };
        if count <= MAX_LANES && pitch >= MIN_LANE_PITCH {
            layout.seat_in_lanes(count);
        } else {
            layout.seat_in_ring(count);
        }
        if !has_network {
            layout.move_into_column();
        }
        layout
    }

    /// Gives `owner` a card in one of `rows`, if there is room.
    pub(super) fn add_card(&mut self, owner: CardOwner, rows: Range<usize>) {
        let last = self.seats.len() - 1;
        let card = self.card_box();
        let left = CARD_INSET_MARGINS * self.margin + card.width / 2.0;
        let right = self.status_left - card.width / 2.0 - STATUS_GAP;

        // Prefer the corners, and then the left edge. Elsewhere a card is in the way of messages.
        for x in [left, right] {
            let preferred_rows = [0, last].into_iter().chain(1..last);
            for row in preferred_rows.filter(|row| rows.contains(row)) {
                let area = card.at(point(x, self.card_y(row, card.height)));
                if self.obstacles().all(|other| area.gap(other) >= CARD_GAP) {
                    self.cards.push(Card { owner, row, area });
                    return;
                }
            }
        }
    }

    /// With several rows, a card in the first or the last is flush with the outer edge of the lane.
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

    /// Returns whether this has been laid out, and is not only the start of a painter.
    pub(super) fn has_seats(&self) -> bool {
        !self.seats.is_empty()
    }

    pub(super) fn is_narrow(&self) -> bool {
        self.width < NARROW_WIDTH
    }

    /// Returns whether the clock is beside the indexes, for lack of height.
    pub(super) fn is_short(&self) -> bool {
        self.height < SHORT_HEIGHT && !self.is_column()
    }

    /// Returns whether the servers stand in one column, because there is no network to draw.
    pub(super) fn is_column(&self) -> bool {
        !self.material.details.contains(Details::NETWORK)
    }

    /// Returns whether a label would cover the log in its row, as it does beside a small ring.
    pub(super) fn labels_cover_logs(&self) -> bool {
        self.ring.is_some() && self.logs_left - self.status_left < LABEL_EMS * self.font
    }

    /// Returns whether a row is high enough for a line of text.
    pub(super) fn has_row_text(&self) -> bool {
        self.pitch >= MIN_FONT
    }

    /// Returns the font size of the clock and other small print.
    pub(super) fn small_font(&self) -> f64 {
        (SMALL_FONT_EMS * self.font).round().max(MIN_FONT)
    }

    /// Returns the font size of the indexes above the logs.
    pub(super) fn index_font(&self) -> f64 {
        if self.has_large_terms && self.ring.is_none() {
            return (LARGE_INDEX_EMS * self.font).round();
        }
        self.small_font()
    }

    pub(super) fn label_height(&self) -> f64 {
        (LABEL_HEIGHT_EMS * self.font).min(self.pitch)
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
        let gap = (spare / 3.0).min(MAX_LINE_GAP_EMS * self.font);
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
        let mut room = self.margin - x..self.status_left - STATUS_GAP - x;

        // In a ring, the cards are above and below the servers.
        for card in &self.cards {
            if card.row != row || self.ring.is_some() {
                continue;
            }
            let offset = card.area.center.x - x;
            let reach = card.area.width / 2.0 + CARD_GAP;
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
            Some(_) => self.status_left - RING_LANE_OVERHANG,
            None => (self.seats[row].x - self.lane_height / 2.0).max(self.margin),
        };
        let right = self.width - self.margin;
        let center = point(left.midpoint(right), self.row_y(row));
        RoundedBox::new(
            center,
            right - left,
            self.lane_height,
            LANE_CORNER_SHARE * self.lane_height,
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

    /// Returns the corners of the wall above `row` from left to right, as far as the logs.
    pub(super) fn wall(&self, row: usize) -> Vec<Point> {
        if let Some(ring) = self.ring.filter(|_| !self.is_column()) {
            return self.wall_through_ring(ring, row);
        }
        let y = self.row_y(row) - self.pitch / 2.0;
        vec![point(0.0, y), point(self.status_left, y)]
    }
}

/// Returns the font size, in whole pixels. It grows with the width, as far as the rows have room.
fn font_size(width: f64, height: f64, rows: usize, is_presentation: bool) -> f64 {
    let zoom = if is_presentation {
        PRESENTATION_ZOOM
    } else {
        1.0
    };
    let for_width = (zoom * (BASE_FONT + width / WIDTH_PER_FONT)).min(width / MIN_WIDTH_EMS);
    let for_height = height / (ROOMY_PITCH_EMS * rows as f64 + 2.0 * HEADER_EMS);
    for_width.min(for_height).round().max(MIN_FONT)
}
