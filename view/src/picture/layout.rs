//! Layout of the cluster view.
//!
//! Servers form a ring, with server 1 at the top and the rest following clockwise. Each has a label
//! with its role and the tail of its log, placed beside it or, in a narrow viewport, above or below
//! it.
//!
//! The layout is computed in CSS pixels for the actual viewport, rather than scaled from a fixed
//! size, so that text never shrinks below a legible size.

use std::f64::consts::{PI, TAU};
use std::ops::Range;

use raftworks_sim::{Address, ServerId};

use super::svg::Point;

/// Viewport width below which labels go above and below the servers.
const NARROW: f64 = 400.0;
/// Viewport height below which fewer log entries are shown.
const SMALL: f64 = 380.0;
/// Viewport height below which clients are omitted.
const ROOM_FOR_CLIENTS: f64 = 280.0;
/// Height of the row above the servers that holds the client in a narrow viewport.
const LINE_FOR_CLIENT: f64 = 48.0;
/// Maximum cluster size in which every server is labelled.
const MOST_LABELLED: usize = 9;
/// Minimum server radius for showing the term.
const ROOM_FOR_TERM: f64 = 23.0;
/// Minimum server radius with labels. Below it, the labels are dropped to free up space.
const ROOM_FOR_LABELS: f64 = 15.0;
/// Viewport height below which labels are always dropped.
const FLAT: f64 = 180.0;

/// The area available for a drawing.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Room {
    /// Width, in CSS pixels.
    pub width: f64,
    /// Height, in CSS pixels.
    pub height: f64,
    /// Whether to draw everything larger, for presentation mode.
    pub wall: bool,
    /// Whether to leave space for buttons in the bottom corners.
    pub corners: bool,
}

/// Position of a label relative to its server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Side {
    /// To the right of the server.
    Right,
    /// To the left of the server.
    Left,
    /// Above the server.
    Above,
    /// Below the server.
    Below,
}

/// Positions and sizes of the elements of the cluster view, in CSS pixels.
#[derive(Clone, PartialEq, Debug)]
pub struct Layout {
    /// The area that the layout fills.
    pub room: Room,
    /// Scale factor for all sizes; 1 in a viewport of 800 × 600.
    pub scale: f64,
    /// Radius of a server.
    pub radius: f64,
    /// Width of a log cell.
    pub cell: f64,
    /// Number of log cells shown per server.
    pub columns: u64,
    /// Whether the viewport is so narrow that labels go above and below the servers.
    pub narrow: bool,
    /// Whether labels are drawn at all.
    pub has_labels: bool,
    /// Centre of the ring.
    pub centre: Point,
    servers: Vec<(Point, Side)>,
    clients: Range<u32>,
}

impl Layout {
    /// Lays out `servers` servers and the clients with the given IDs, dropping the labels if they
    /// do not fit.
    pub fn new(room: Room, servers: usize, clients: Range<u32>) -> Layout {
        let layout = Layout::fitted(room, servers, clients.clone(), true);
        let is_tight = layout.radius < ROOM_FOR_LABELS && layout.labels_all();
        if is_tight || room.height < FLAT || layout.has_label_on_a_server() {
            return Layout::fitted(room, servers, clients, false);
        }
        layout
    }

    fn fitted(room: Room, servers: usize, clients: Range<u32>, has_labels: bool) -> Layout {
        let (width, height) = (room.width.max(1.0), room.height.max(1.0));
        let narrow = width < NARROW;
        let mut scale = match (narrow, room.wall) {
            (true, _) => (width / 440.0).clamp(0.72, 0.9),
            (_, true) => (width / 610.0).min(height / 430.0).clamp(0.66, 3.0),
            _ => (width / 800.0).min(height / 600.0).clamp(0.66, 3.0),
        };
        let cell = if narrow {
            13.0
        } else {
            (17.5 * scale).max(13.0)
        };
        let columns = match room {
            Room { wall: true, .. } => 4,
            _ if narrow || height < SMALL => 5,
            _ => 6,
        };
        let mut layout = Layout {
            room,
            scale,
            radius: 37.0 * scale,
            cell,
            columns,
            narrow,
            has_labels,
            centre: Point::default(),
            servers: Vec::new(),
            clients,
        };
        layout.place(servers);
        // Shrink the servers until they are far enough apart.
        while layout.is_crowded() && scale > 0.1 {
            scale *= 0.94;
            layout.radius = 37.0 * scale;
            layout.place(servers);
        }
        layout.fit_clients();
        layout
    }

    /// Limits the column of clients in the top left corner so that it ends above the first server
    /// in its way. At least two clients are kept.
    fn fit_clients(&mut self) {
        let k = self.scale;
        let reach = self.client(0).x + self.client_size() + (125.0 * k).max(115.0);
        let is_in_the_way = |(at, side): &&(Point, Side)| match side {
            Side::Left if self.has_labels => at.x - self.off() - self.tail() < reach,
            _ => at.x - self.tail().max(2.0 * self.radius) < reach,
        };
        let tops = self
            .servers
            .iter()
            .filter(is_in_the_way)
            .map(|(at, _)| at.y);
        let free = tops.fold(self.room.height, f64::min) - self.radius.max(24.0) - 16.0 * k;
        let most = ((free / (62.0 * k)) as u32).max(2);
        self.clients.end = self.clients.end.min(self.clients.start + most);
    }

    fn place(&mut self, count: usize) {
        let angle = |place: usize| place as f64 * TAU / count.max(1) as f64;
        let sides: Vec<Side> = (0..count)
            .map(|place| self.side(angle(place), count))
            .collect();
        let (k, r) = (self.scale, self.radius);
        let Room { width, height, .. } = self.room;
        // Extent of the ring, in radii.
        let furthest = (0..count).map(|place| angle(place).sin().abs());
        let wide = 2.0 * furthest.fold(0.5, f64::max);
        let lowest = (0..count).map(|place| angle(place).cos());
        let high = 1.0 - lowest.fold(0.0, f64::min);
        let label = self.cell + 27.0;
        let (above, below) = (
            if self.has_labels && sides.contains(&Side::Above) {
                label
            } else {
                0.0
            },
            if self.has_labels && sides.contains(&Side::Below) {
                label
            } else {
                0.0
            },
        );
        let above = above + self.line_for_client();
        let beside = if !self.has_labels {
            2.0 * r + 32.0 * k
        } else if self.narrow {
            self.tail().max(2.0 * r + 28.0 * k) + 16.0
        } else {
            let labels = 2.0 * (self.tail() + self.off()) + 48.0 * k;
            // If only a few servers are labelled, the ring can take more of the width.
            let most = if count > MOST_LABELLED { 0.35 } else { 1.0 };
            labels.min(most * width)
        };
        let floor = if self.room.corners && !self.narrow && height < 600.0 {
            34.0
        } else {
            0.0
        };
        let around = if self.narrow { 28.0 } else { 84.0 * k };
        let across = (width - beside).max(20.0) / wide;
        let down = (height - 2.0 * r - around - above - below - floor).max(20.0) / high;
        // Stretch the ring into a slight ellipse if there is space. Labels above and below the
        // servers need a wider one.
        let widest = if self.narrow { 2.0 } else { 1.3 };
        let (rx, ry) = (across.min(widest * down), down.min(1.16 * across));
        let spare = height - floor - above - below - high * ry;
        self.centre = Point {
            x: width / 2.0,
            y: above + spare / 2.0 + ry,
        };
        let at = |place: usize| Point {
            x: self.centre.x + rx * angle(place).sin(),
            y: self.centre.y - ry * angle(place).cos(),
        };
        self.servers = (0..count).map(at).zip(sides).collect();
    }

    fn side(&self, angle: f64, count: usize) -> Side {
        let (across, up) = (angle.sin(), angle.cos());
        if self.narrow || (count > 5 && across.abs() < 0.5) {
            return if up > 0.0 { Side::Above } else { Side::Below };
        }
        if across < -0.01 {
            Side::Left
        } else {
            Side::Right
        }
    }

    fn is_crowded(&self) -> bool {
        let mut places = self.servers.iter().map(|(at, _)| *at).enumerate();
        places.any(|(place, at)| {
            let mut others = self.servers[place + 1..].iter();
            others.any(|(other, _)| at.distance(*other) < 2.7 * self.radius)
        })
    }

    /// Returns whether a label overlaps a server. This can happen only in a narrow viewport with
    /// more than five servers.
    fn has_label_on_a_server(&self) -> bool {
        let covers = |(at, side): &(Point, Side)| {
            let far = self.radius + 14.0 + self.cell_height() / 2.0;
            let middle = at.plus(0.0, if *side == Side::Above { -far } else { far });
            self.servers.iter().any(|(other, _)| {
                let dx = ((other.x - middle.x).abs() - self.tail() / 2.0).max(0.0);
                let dy = ((other.y - middle.y).abs() - self.cell_height() / 2.0).max(0.0);
                dx * dx + dy * dy < (self.radius + 8.0 * self.scale).powi(2)
            })
        };
        self.narrow && self.servers.len() > 5 && self.servers.iter().any(covers)
    }

    /// Returns the distance from a server's centre to a label beside it.
    pub fn off(&self) -> f64 {
        // In a large cluster, the label must also clear the neighbouring server.
        let radii = if self.labels_all() { 1.0 } else { 3.0 };
        radii * self.radius + 20.0 * self.scale
    }

    /// Returns the horizontal shift of a label above or below the server at `at`. In a large
    /// cluster, labels shift outwards to avoid the neighbouring server.
    pub fn lean(&self, at: Point) -> f64 {
        if self.labels_all() || self.narrow {
            return 0.0;
        }
        (at.x - self.centre.x) / at.distance(self.centre).max(1.0) * self.tail()
    }

    /// Returns the width of the log tail shown in a label.
    pub fn tail(&self) -> f64 {
        self.columns as f64 * (self.cell + 2.0) - 2.0
    }

    /// Returns the height of a log cell.
    pub fn cell_height(&self) -> f64 {
        self.cell + 3.0
    }

    /// Returns a server's centre and the side of its label. Unknown IDs map to the centre of the
    /// ring.
    pub fn server(&self, id: ServerId) -> (Point, Side) {
        let place = (id.0 as usize).wrapping_sub(1);
        let known = self.servers.get(place).copied();
        known.unwrap_or((self.centre, Side::Right))
    }

    /// Returns whether the cluster is small enough to label every server.
    pub fn labels_all(&self) -> bool {
        self.servers.len() <= MOST_LABELLED
    }

    /// Returns whether servers are large enough to show their term.
    pub fn has_terms(&self) -> bool {
        self.radius >= ROOM_FOR_TERM
    }

    fn line_for_client(&self) -> f64 {
        if self.narrow && !self.clients().is_empty() {
            LINE_FOR_CLIENT
        } else {
            0.0
        }
    }

    /// Returns the IDs of the clients that fit in the viewport.
    pub fn clients(&self) -> Range<u32> {
        let first = self.clients.start;
        if self.room.height < ROOM_FOR_CLIENTS {
            return first..first;
        }
        if self.narrow {
            return first..self.clients.end.min(first + 1);
        }
        let fit = (self.room.height * 0.42 / (62.0 * self.scale)) as u32;
        first..self.clients.end.min(first + fit.max(1))
    }

    /// Returns a client's centre. A client that is not drawn gets the position of the nearest one
    /// that is.
    pub fn client(&self, id: u32) -> Point {
        let (k, drawn) = (self.scale, self.clients());
        let last = drawn.end.saturating_sub(1).max(drawn.start);
        let place = id.clamp(drawn.start, last) - drawn.start;
        Point {
            x: 40.0 * k + 8.0,
            y: 40.0 * k + 8.0 + 62.0 * k * f64::from(place),
        }
    }

    /// Returns half the side length of a client's icon.
    pub fn client_size(&self) -> f64 {
        19.0 * self.scale
    }

    /// Returns the centre of a server or client, and the distance from it at which messages start
    /// and end.
    pub fn end(&self, address: Address) -> (Point, f64) {
        match address {
            Address::Server(id) => (self.server(id).0, self.radius + 20.0 * self.scale),
            Address::Client(id) => (
                self.client(id.0),
                // Leave space for the request text beside the client.
                self.client_size() + 96.0 * self.scale,
            ),
        }
    }

    /// Returns the vertices of a regular hexagon centred on `at`, clockwise from the top.
    pub fn hexagon(at: Point, radius: f64) -> impl Iterator<Item = Point> {
        (0..6).map(move |corner| {
            let angle = f64::from(corner) * PI / 3.0;
            at.plus(radius * angle.sin(), -radius * angle.cos())
        })
    }

    /// Returns the start, control point and end of a quadratic Bézier curve that divides the ring.
    /// The curve crosses the ring just after the servers at the zero-based indexes `first` and
    /// `second`.
    pub fn cut_line(&self, first: usize, second: usize) -> [Point; 3] {
        let count = self.servers.len().max(1);
        let between = |place: usize| {
            let (a, b) = (
                self.servers[place % count].0,
                self.servers[(place + 1) % count].0,
            );
            self.centre.towards(a.towards(b, 0.5), 1.42)
        };
        let (from, to) = (between(first), between(second));
        let middle = from.towards(to, 0.5).towards(self.centre, 0.6);
        [from, middle, to]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIZES: [(f64, f64); 10] = [
        (816.0, 656.0),
        (928.0, 756.0),
        (1_500.0, 900.0),
        (736.0, 560.0),
        (416.0, 330.0),
        (358.0, 430.0),
        (288.0, 300.0),
        (600.0, 900.0),
        (500.0, 260.0),
        (300.0, 120.0),
    ];

    fn layouts() -> impl Iterator<Item = Layout> {
        let rooms = SIZES.into_iter().map(|(width, height)| Room {
            width,
            height,
            wall: false,
            corners: true,
        });
        rooms.flat_map(|room| (1..=25).map(move |count| Layout::new(room, count, 0..2)))
    }

    #[test]
    fn no_server_touches_another_or_leaves_the_picture() {
        for layout in layouts() {
            let (room, r, count) = (layout.room, layout.radius, layout.servers.len());
            for (place, (at, _)) in layout.servers.iter().enumerate() {
                let inside = at.x >= r && at.x <= room.width - r;
                assert!(inside, "{count} servers in {room:?}: {at:?}");
                assert!(
                    at.y >= r && at.y <= room.height - r,
                    "{count} in {room:?}: {at:?}, r {r}"
                );
                for (other, _) in &layout.servers[place + 1..] {
                    assert!(at.distance(*other) > 2.0 * r, "{count} servers in {room:?}");
                }
            }
        }
    }

    #[test]
    fn no_client_stands_on_a_server_or_its_label() {
        let room = Room {
            width: 816.0,
            height: 656.0,
            ..Room::default()
        };
        let drawn = |servers| Layout::new(room, servers, 0..6).clients().len();
        assert_eq!([3, 5, 9, 25].map(drawn), [4, 3, 2, 2]);
    }

    #[test]
    fn a_small_picture_drops_its_labels_before_its_servers() {
        let layout = |width, height| {
            let room = Room {
                width,
                height,
                ..Room::default()
            };
            Layout::new(room, 5, 0..2)
        };
        assert!(layout(288.0, 300.0).has_labels);
        let on_a_phone = |servers| {
            let room = layout(358.0, 450.0).room;
            Layout::new(room, servers, 0..2).has_labels
        };
        assert_eq!([5, 6, 9, 25].map(on_a_phone), [true, true, false, false]);
        let small = layout(300.0, 120.0);
        assert!(!small.has_labels && small.radius > 11.0, "{small:?}");
    }

    #[test]
    fn server_one_is_on_top_and_the_others_follow_clockwise() {
        let room = Room {
            width: 816.0,
            height: 656.0,
            wall: false,
            corners: true,
        };
        let layout = Layout::new(room, 5, 0..1);
        let at = |id| layout.server(ServerId(id)).0;
        assert!((at(1).x - 408.0).abs() < 1e-9);
        assert!(at(2).x > at(1).x && at(3).y > at(2).y && at(5).x < at(1).x);
        assert_eq!(layout.server(ServerId(2)).1, Side::Right);
        assert_eq!(layout.server(ServerId(4)).1, Side::Left);
        assert!(layout.labels_all() && layout.has_terms());
    }
}
