//! Computes where the servers, their labels and the clients go in the drawing of the cluster.
//!
//! Servers form a ring, with server 1 at the top and the rest following clockwise. Each has a label
//! with its role and the tail of its log, placed beside it or, in a narrow viewport, above or below
//! it.
//!
//! Alternatively, each server has a row of its own; see `rows`.
//!
//! The layout is computed in CSS pixels for the actual viewport, rather than scaled from a fixed
//! size, so that text never shrinks below a legible size.

use std::f64::consts::{PI, TAU};
use std::ops::Range;

use raftworks_scenario::{Arrangement, Details, ScenarioWorld};
use raftworks_sim::{Address, Index, Payload, ServerId};

use super::cells::{CellLabel, CellStyle};
use super::rows::Rows;
use super::visible_clients;
use crate::markup::svg::{Anchor, Point};

/// Viewport width below which labels go above and below the servers.
const NARROW_WIDTH: f64 = 400.0;
/// Viewport height below which fewer log entries are shown.
const SHORT_HEIGHT: f64 = 380.0;
/// Viewport height below which clients are omitted.
const MIN_HEIGHT_FOR_CLIENTS: f64 = 280.0;
/// Height of the row above the servers that holds the client in a narrow viewport.
const CLIENT_ROW_HEIGHT: f64 = 52.0;
/// Distance from the bottom edge to the top of the corner buttons, at their size for touch input.
const CORNER_BUTTONS_HEIGHT: f64 = 62.0;
/// Height of the labels that can appear in the top right corner.
const CORNER_LABEL_HEIGHT: f64 = 64.0;
/// Maximum cluster size in which every server is labelled.
const MAX_LABELLED_SERVERS: usize = 9;
/// Minimum server radius for showing the term.
const MIN_RADIUS_FOR_TERM: f64 = 23.0;
/// Minimum server radius with labels. Below it, the labels are dropped to free up space.
const MIN_RADIUS_FOR_LABELS: f64 = 15.0;
/// Viewport height below which labels are always dropped.
const MIN_HEIGHT_FOR_LABELS: f64 = 180.0;
/// Viewport width below which wide cells, which show commands, may go above and below the servers.
const NARROW_WIDTH_WITH_COMMANDS: f64 = 700.0;
/// Minimum fraction of the viewport's width that cells with commands leave to the ring.
const MIN_RING_FRACTION: f64 = 0.32;
/// Minimum number of log cells per server.
const MIN_COLUMNS: u64 = 3;
/// Height of a cell that shows its command in a compact layout: just enough for two lines.
const COMPACT_CELL_HEIGHT: f64 = 26.0;
/// Gap between two log cells.
const CELL_GAP: f64 = 2.0;
/// Height of the button below a client that the user operates.
const CLIENT_BUTTON_HEIGHT: f64 = 44.0;
/// Viewport height below which the clients have no buttons.
const MIN_HEIGHT_FOR_BUTTONS: f64 = 440.0;
/// The most entries of a log that are counted to choose the number of aligned columns.
const MAX_COUNTED_ENTRIES: u64 = 64;

/// The area available for a drawing.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Viewport {
    /// Width, in CSS pixels.
    pub width: f64,
    /// Height, in CSS pixels.
    pub height: f64,
    /// Whether to draw everything larger, for presentation mode.
    pub is_presentation: bool,
    /// Whether to leave space for buttons in the bottom corners.
    pub has_corner_buttons: bool,
}

/// The choice of what a cluster view shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Picture {
    /// The positions of the servers.
    pub arrangement: Arrangement,
    /// The optional parts that are drawn.
    pub details: Details,
    /// Whether to draw the user's client, even if the scenario does not use it.
    pub has_user: bool,
}

impl Picture {
    /// Returns the picture that the scenario and its captions so far have chosen.
    pub fn of(world: &ScenarioWorld) -> Picture {
        Picture {
            arrangement: world.scenario().arrangement,
            details: world.details(),
            has_user: false,
        }
    }

    /// Returns the picture of the aligned logs alone.
    pub fn logs_of(world: &ScenarioWorld) -> Picture {
        Picture {
            arrangement: Arrangement::Rows,
            details: (world.details() | Details::LOGS) - Details::NETWORK - Details::TIMERS,
            has_user: false,
        }
    }

    /// Returns this picture for use beside aligned logs. A ring then shows the values instead.
    #[must_use]
    pub fn beside_logs(self) -> Picture {
        Picture {
            arrangement: Arrangement::Ring,
            details: (self.details | Details::VALUES) - Details::LOGS,
            ..self
        }
    }
}

/// Position of a label relative to its server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LabelSide {
    /// To the right of the server.
    Right,
    /// To the left of the server.
    Left,
    /// Above the server.
    Above,
    /// Below the server.
    Below,
}

/// Positions of the two rows of a server's label.
#[derive(Clone, Copy, Debug)]
pub(super) struct LabelPosition {
    /// Baseline of the text, which is usually the role.
    pub(super) text: Point,
    pub(super) anchor: Anchor,
    /// Top left corner of the log.
    pub(super) log: Point,
}

/// One way to arrange the labels. A layout tries several and keeps the first that fits.
#[derive(Clone, Copy)]
struct LabelStyle {
    details: Details,
    narrow: bool,
    is_compact: bool,
    /// Number of log cells per server, or 0 for no labels at all.
    columns: u64,
}

/// Positions and sizes of the elements of the cluster view, in CSS pixels.
#[derive(Clone, PartialEq, Debug)]
pub struct ClusterLayout {
    /// The area that the layout fills.
    pub viewport: Viewport,
    /// Scale factor for all sizes; 1 in a viewport of 800 × 600.
    pub scale: f64,
    /// Radius of a server.
    pub radius: f64,
    /// Width of a log cell.
    pub cell_width: f64,
    /// Number of log cells shown per server.
    pub columns: u64,
    /// The optional parts that are drawn. Commands are omitted if they do not fit.
    pub details: Details,
    /// Whether the viewport is so narrow that labels go above and below the servers.
    pub narrow: bool,
    /// Whether labels are drawn at all.
    pub has_labels: bool,
    /// Centre of the ring.
    pub centre: Point,
    /// Whether the cells and the ring are flattened, so that commands fit on a phone.
    is_compact: bool,
    servers: Vec<(Point, LabelSide)>,
    clients: Range<u32>,
    /// The centres of clients 0 and 1, if each is on its side of a partition.
    side_clients: Option<[Point; 2]>,
    /// The geometry of the rows, unless the servers form a ring.
    pub(super) rows: Option<Rows>,
}

impl ClusterLayout {
    /// Lays out `picture` for the cluster of `world`.
    pub fn of(world: &ScenarioWorld, viewport: Viewport, picture: Picture) -> ClusterLayout {
        let (servers, details) = (world.hosts().len(), picture.details);
        let mut clients = visible_clients(world, picture.has_user);
        if !details.contains(Details::NETWORK) {
            clients = 0..0;
        }
        if picture.arrangement == Arrangement::Rows {
            let rows = Rows::new(viewport, servers, longest_log(world, details), details);
            return ClusterLayout::in_rows(viewport, rows, clients, details);
        }
        let mut layout =
            ClusterLayout::ring(viewport, servers, clients, details - Details::COMMANDS);
        if !details.contains(Details::LOGS) {
            // Only messages show commands then, and they need no extra room.
            layout.details = details;
        } else if details.contains(Details::COMMANDS) {
            layout = layout.with_commands();
        }
        if let Some(clients) = world.side_clients()
            && let Some(sides) = &clients.sides
            && (picture.has_user || !clients.writes.is_empty())
            && layout.clients().contains(&0)
        {
            layout.side_clients = Some(layout.place_side_clients(sides));
        }
        layout
    }

    /// Lays out a ring of `servers` servers and the clients with the given IDs, dropping the labels
    /// if they do not fit.
    pub fn new(viewport: Viewport, servers: usize, clients: Range<u32>) -> ClusterLayout {
        ClusterLayout::ring(viewport, servers, clients, Details::default())
    }

    fn in_rows(viewport: Viewport, rows: Rows, clients: Range<u32>, details: Details) -> Self {
        let has_client = rows.client.is_some() && !clients.is_empty();
        let servers = rows.servers.iter().map(|at| (*at, LabelSide::Right));
        ClusterLayout {
            viewport,
            scale: rows.radius / 37.0,
            radius: rows.radius,
            cell_width: rows.cell.width,
            columns: rows.columns,
            details,
            narrow: rows.is_narrow,
            has_labels: true,
            centre: Point {
                x: viewport.width / 2.0,
                y: viewport.height / 2.0,
            },
            is_compact: false,
            servers: servers.collect(),
            clients: clients.start..clients.start + u32::from(has_client),
            side_clients: None,
            rows: Some(rows),
        }
    }

    fn ring(viewport: Viewport, servers: usize, clients: Range<u32>, details: Details) -> Self {
        let narrow = viewport.width < NARROW_WIDTH;
        let max_columns = match viewport {
            _ if narrow && servers > MAX_LABELLED_SERVERS => 0,
            _ if viewport.is_presentation => 4,
            _ if narrow || viewport.height < SHORT_HEIGHT => 5,
            _ => 6,
        };
        let fit = |columns| {
            let style = LabelStyle {
                details,
                narrow,
                is_compact: false,
                columns,
            };
            ClusterLayout::fitted(viewport, servers, clients.clone(), style)
        };
        let mut labelled = (MIN_COLUMNS..=max_columns).rev().map(fit);
        labelled
            .find(ClusterLayout::is_legible)
            .unwrap_or_else(|| fit(0))
    }

    /// Widens the log cells so that they show their commands. Returns the layout unchanged if that
    /// would leave too little space for the servers.
    #[must_use]
    pub fn with_commands(self) -> ClusterLayout {
        let (viewport, servers) = (self.viewport, self.servers.len());
        if !self.has_labels || !self.labels_all() {
            return self;
        }
        let is_possible = |narrow: bool| {
            if narrow {
                viewport.width < NARROW_WIDTH_WITH_COMMANDS
            } else {
                !self.narrow
            }
        };
        let style = |narrow, is_compact, columns| LabelStyle {
            details: self.details | Details::COMMANDS,
            narrow,
            is_compact,
            columns,
        };
        let styles = (MIN_COLUMNS..=self.columns.min(5))
            .rev()
            .flat_map(|columns| [false, true].map(|narrow| style(narrow, false, columns)))
            .chain(self.narrow.then(|| style(true, true, MIN_COLUMNS)));
        let mut layouts = styles
            .filter(|style| is_possible(style.narrow))
            .map(|style| ClusterLayout::fitted(viewport, servers, self.clients.clone(), style));
        let wider = layouts.find(|layout| {
            let ring_width = viewport.width - layout.side_margins(servers);
            let hides_terms = layout.is_compact && self.has_terms() && !layout.has_terms();
            layout.is_legible()
                && !hides_terms
                && layout.radius >= 0.7 * self.radius
                && ring_width >= MIN_RING_FRACTION * viewport.width
        });
        wider.unwrap_or(self)
    }

    fn fitted(
        viewport: Viewport,
        servers: usize,
        clients: Range<u32>,
        style: LabelStyle,
    ) -> ClusterLayout {
        let (width, height) = (viewport.width.max(1.0), viewport.height.max(1.0));
        let LabelStyle {
            details,
            narrow,
            is_compact,
            columns,
        } = style;
        let shows_commands = details.contains(Details::COMMANDS);
        let mut scale = match (narrow, viewport.is_presentation) {
            (true, _) => (width / 440.0).clamp(0.72, 0.9),
            (_, true) => (width / 610.0).min(height / 430.0).clamp(0.66, 3.0),
            // A few servers without logs leave room to grow in a low viewport.
            _ if servers <= 3 && !details.contains(Details::LOGS) => {
                (width / 800.0).max(1.0).min(height / 340.0).max(0.66)
            }
            _ => (width / 800.0).min(height / 600.0).clamp(0.66, 3.0),
        };
        let cell_width = match (shows_commands, narrow) {
            (true, _) => 32.0 * scale.max(1.0),
            (false, true) => 14.0,
            (false, false) => (17.5 * scale).max(14.0),
        };
        let mut layout = ClusterLayout {
            viewport,
            scale,
            radius: 37.0 * scale,
            cell_width,
            columns,
            details,
            narrow,
            has_labels: columns > 0,
            centre: Point::default(),
            is_compact,
            servers: Vec::new(),
            clients,
            side_clients: None,
            rows: None,
        };
        layout.place_servers(servers);
        // Shrink the servers until they are far enough apart.
        while layout.is_crowded() && scale > 0.1 {
            scale *= 0.94;
            layout.radius = 37.0 * scale;
            layout.place_servers(servers);
        }
        layout.fit_clients();
        layout
    }

    /// Limits the column of clients in the top left corner so that it ends above the first server
    /// in its way. At least two clients are kept.
    fn fit_clients(&mut self) {
        let k = self.scale;
        let reach = self.clients_width();
        let is_in_the_way = |(at, side): &&(Point, LabelSide)| match side {
            LabelSide::Left if self.has_labels => {
                at.x - self.label_offset() - self.log_tail_width() < reach
            }
            _ => at.x - self.log_tail_width().max(2.0 * self.radius) < reach,
        };
        let tops = self
            .servers
            .iter()
            .filter(is_in_the_way)
            .map(|(at, _)| at.y);
        let free = tops.fold(self.viewport.height, f64::min) - self.radius.max(24.0) - 16.0 * k;
        let max_clients = ((free / (62.0 * k)) as u32).max(2);
        self.clients.end = self.clients.end.min(self.clients.start + max_clients);
    }

    fn place_servers(&mut self, count: usize) {
        let angle = |index: usize| index as f64 * TAU / count.max(1) as f64;
        let sides: Vec<LabelSide> = (0..count)
            .map(|index| self.side(angle(index), count))
            .collect();
        let (k, r) = (self.scale, self.radius);
        let Viewport { width, height, .. } = self.viewport;
        // Extent of the ring, in radii.
        let furthest = (0..count).map(|index| angle(index).sin().abs());
        let width_in_radii = 2.0 * furthest.fold(0.5, f64::max);
        let lowest = (0..count).map(|index| angle(index).cos());
        let height_in_radii = 1.0 - lowest.fold(0.0, f64::min);
        let label = self.log_height() + 19.0;
        let (above, below) = (
            if self.has_labels && sides.contains(&LabelSide::Above) {
                label
            } else {
                0.0
            },
            if self.has_labels && sides.contains(&LabelSide::Below) {
                label
            } else {
                0.0
            },
        );
        let above = above + self.client_row_height();
        let padding = if self.narrow { 28.0 } else { 84.0 * k };
        let has_buttons = self.viewport.has_corner_buttons && !self.narrow;
        let bottom_margin = if has_buttons && below > 0.0 && height >= SHORT_HEIGHT {
            // The lowest labels are directly above the buttons.
            (CORNER_BUTTONS_HEIGHT + 14.0 * k - padding / 2.0).max(0.0)
        } else if has_buttons && height < 600.0 {
            let minimum: f64 = if self.has_wide_cells() { 54.0 } else { 34.0 };
            if height < SHORT_HEIGHT {
                minimum
            } else {
                // There is enough height to keep the lowest selection ring above the buttons.
                minimum.max(CORNER_BUTTONS_HEIGHT + 4.0 + 12.0 * k - padding / 2.0)
            }
        } else {
            0.0
        };
        let max_rx = (width - self.side_margins(count)).max(20.0) / width_in_radii;
        let max_ry = (height - 2.0 * r - padding - above - below - bottom_margin).max(20.0)
            / height_in_radii;
        // Stretch the ring into a slight ellipse if there is space. Labels above and below the
        // servers need a wider one.
        let max_aspect = match (self.is_compact, self.narrow) {
            (true, _) => 3.0,
            // A low triangle would leave no room for the messages between its servers.
            (false, true) if count == 3 && height < MIN_HEIGHT_FOR_CLIENTS => 2.8,
            (false, true) => 2.0,
            (false, false) => 1.3,
        };
        let max_stretch = if self.has_wide_cells() { 1.35 } else { 1.16 };
        let rx = max_rx.min(max_aspect * max_ry);
        let ry = max_ry.min(max_stretch * max_rx);
        let spare = height - bottom_margin - above - below - height_in_radii * ry;
        self.centre = Point {
            x: width / 2.0,
            y: above + spare / 2.0 + ry,
        };
        let at = |index: usize| Point {
            x: self.centre.x + rx * angle(index).sin(),
            y: self.centre.y - ry * angle(index).cos(),
        };
        self.servers = (0..count).map(at).zip(sides).collect();
    }

    /// Returns the width that a ring of `count` servers must leave free, on both sides together.
    fn side_margins(&self, count: usize) -> f64 {
        let (k, r) = (self.scale, self.radius);
        if !self.has_labels {
            return 2.0 * r + 40.0 * k;
        }
        if self.narrow {
            return self.log_tail_width().max(2.0 * r + 28.0 * k) + 16.0;
        }
        let padding = if self.has_wide_cells() { 32.0 } else { 48.0 };
        let labels = 2.0 * (self.log_tail_width() + self.label_offset()) + padding * k;
        // If only a few servers are labelled, the ring can take more of the width.
        let max_fraction = if count > MAX_LABELLED_SERVERS {
            0.35
        } else {
            1.0
        };
        labels.min(max_fraction * self.viewport.width)
    }

    fn side(&self, angle: f64, count: usize) -> LabelSide {
        let (sin, cos) = (angle.sin(), angle.cos());
        if self.narrow || (count > 5 && sin.abs() < 0.5) {
            return if cos > 0.0 {
                LabelSide::Above
            } else {
                LabelSide::Below
            };
        }
        if sin < -0.01 {
            LabelSide::Left
        } else {
            LabelSide::Right
        }
    }

    fn is_crowded(&self) -> bool {
        let mut centres = self.servers.iter().map(|(at, _)| *at).enumerate();
        centres.any(|(index, at)| {
            let mut others = self.servers[index + 1..].iter();
            others.any(|(other, _)| at.distance(*other) < 2.7 * self.radius)
        })
    }

    /// Returns whether the servers are large enough, and the labels clear of each other.
    fn is_legible(&self) -> bool {
        let may_overlap = self.has_wide_cells() || self.servers.len() > 5;
        let is_tight = self.radius < MIN_RADIUS_FOR_LABELS || (may_overlap && self.has_overlap());
        self.viewport.height >= MIN_HEIGHT_FOR_LABELS && !(is_tight && self.labels_all())
    }

    /// Returns whether a log overlaps another log, or a server other than its own.
    fn has_overlap(&self) -> bool {
        let (width, height) = (self.log_tail_width(), self.log_height());
        let ids = || (1..=self.servers.len() as u64).map(ServerId);
        let overlaps = |id: ServerId, other: ServerId| {
            let (log, other_log) = (self.label(id).log, self.label(other).log);
            let server = self.server(other).0;
            let nearest = Point {
                x: server.x.clamp(log.x, log.x + width),
                y: server.y.clamp(log.y, log.y + height),
            };
            let is_on_log =
                (log.x - other_log.x).abs() < width + 8.0 && (log.y - other_log.y).abs() < height;
            is_on_log || nearest.distance(server) < self.radius + 8.0 * self.scale
        };
        ids().any(|id| ids().any(|other| id != other && overlaps(id, other)))
    }

    /// Returns whether each server has a row, rather than a place in a ring.
    pub fn is_in_rows(&self) -> bool {
        self.rows.is_some()
    }

    /// Returns whether commands are drawn.
    pub fn shows_commands(&self) -> bool {
        self.details.contains(Details::COMMANDS)
    }

    fn has_wide_cells(&self) -> bool {
        self.details.contains(Details::COMMANDS | Details::LOGS)
    }

    /// Returns the style of the log cells.
    pub(super) fn cell_style(&self) -> CellStyle {
        if let Some(rows) = &self.rows {
            return rows.cell;
        }
        CellStyle {
            width: self.cell_width,
            height: self.cell_height(),
            pitch: self.cell_width + CELL_GAP,
            font_size: 11.0 * self.scale.max(1.0),
            label: CellLabel::new(self.details, 0.0),
        }
    }

    /// Returns the height of the second row of a label: the log and its indexes, or else the value.
    fn log_height(&self) -> f64 {
        if self.details.contains(Details::LOGS) {
            self.cell_height() + self.index_height()
        } else if self.details.contains(Details::VALUES) {
            (18.0 * self.scale).max(15.0)
        } else {
            0.0
        }
    }

    /// Returns the centres of the clients on these two sides. Each takes the free corner that is most
    /// clearly on its side.
    fn place_side_clients(&self, sides: &[Vec<ServerId>; 2]) -> [Point; 2] {
        let top_left = self.client(0);
        let (_, size) = self.client_box(top_left);
        let right = self.viewport.width - size.0 - if self.narrow { 2.0 } else { 12.0 };
        let top_right = Point {
            x: right + self.client_half_size(),
            ..top_left
        };
        // The label of a violation and the branch menu can appear in that corner.
        let top_right = Some(top_right.offset(0.0, CORNER_LABEL_HEIGHT))
            .filter(|at| !self.narrow && self.has_room_for_client(*at))
            .unwrap_or(top_right);
        let lower = |at: Point| Point {
            y: 0.64 * self.viewport.height,
            ..at
        };
        let mut corners = vec![top_left, top_right];
        if !self.narrow {
            let lower_corners = [lower(top_left), lower(top_right)].into_iter();
            corners.extend(lower_corners.filter(|at| self.has_room_for_client(*at)));
        }
        // A corner is on a side if that side's nearest server is closer than the other's.
        let advantage = |at: Point, side: usize| {
            let middle = at.offset(size.0 / 2.0 - self.client_half_size(), 0.0);
            let distance = |side: &[ServerId]| {
                let distances = side.iter().map(|id| middle.distance(self.server(*id).0));
                distances.fold(f64::MAX, f64::min)
            };
            distance(&sides[1 - side]) - distance(&sides[side])
        };
        let pairs = corners
            .iter()
            .flat_map(|&a| corners.iter().map(move |&b| [a, b]));
        let score = |[a, b]: &[Point; 2]| advantage(*a, 0) + advantage(*b, 1);
        let distinct = pairs.filter(|[a, b]| a != b);
        let best = distinct.max_by(|a, b| score(a).total_cmp(&score(b)));
        best.unwrap_or([top_left, top_right])
    }

    fn has_room_for_client(&self, at: Point) -> bool {
        let (corner, (width, height)) = self.client_box(at);
        let middle = corner.offset(width / 2.0, height / 2.0);
        let is_in_the_way = |(server, _): &(Point, LabelSide)| {
            (server.x - middle.x).abs() < width / 2.0 + self.radius
                && (server.y - middle.y).abs() < height / 2.0 + self.radius
        };
        !self.servers.iter().any(is_in_the_way)
            && !self.is_near_label(middle, (width / 2.0, height / 2.0))
    }

    /// Returns the top left corner and the size of the client at `at`, with its text and its button.
    fn client_box(&self, at: Point) -> (Point, (f64, f64)) {
        let half = self.client_half_size();
        let text_width = (140.0 * self.scale).max(124.0);
        let button = if self.has_client_buttons() {
            CLIENT_BUTTON_HEIGHT
        } else {
            0.0
        };
        (
            at.offset(-half, -half),
            (2.0 * half + text_width, 2.0 * half + button),
        )
    }

    /// Returns whether there is a button below each client that the user operates.
    pub fn has_client_buttons(&self) -> bool {
        self.viewport.has_corner_buttons
            && !self.narrow
            && self.viewport.height >= MIN_HEIGHT_FOR_BUTTONS
    }

    /// Returns the start, the control point and the end of the link between two servers, if it is an
    /// arc.
    pub(super) fn arc(&self, from: ServerId, to: ServerId) -> Option<[Point; 3]> {
        let rows = self.rows.as_ref().filter(|rows| !rows.is_triangle)?;
        Some(rows.arc(self.server(from).0, self.server(to).0))
    }

    /// Returns whether a point is inside the viewport.
    pub(super) fn contains(&self, at: Point) -> bool {
        (0.0..=self.viewport.width).contains(&at.x) && (0.0..=self.viewport.height).contains(&at.y)
    }

    /// Returns whether a box around `at`, given by half of its width and height, overlaps the space
    /// for a server's label or for a client.
    pub(super) fn is_near_label(&self, at: Point, (half_width, half_height): (f64, f64)) -> bool {
        let overlaps = |left: f64, top: f64, right: f64, bottom: f64| {
            (left - half_width..right + half_width).contains(&at.x)
                && (top - half_height..bottom + half_height).contains(&at.y)
        };
        let is_on_label = |id: u64| {
            let LabelPosition { text, log, .. } = self.label(ServerId(id));
            let log_bottom = log.y + self.log_height();
            let text_top = text.y - self.index_height();
            overlaps(
                log.x,
                log.y.min(text_top),
                log.x + self.log_tail_width(),
                log_bottom.max(text.y),
            )
        };
        let is_on_client = |id: u32| {
            let (corner, (width, height)) = self.client_box(self.client(id));
            overlaps(corner.x, corner.y, corner.x + width, corner.y + height)
        };
        (self.has_labels && self.labels_all() && (1..=self.servers.len() as u64).any(is_on_label))
            || self.clients().any(is_on_client)
    }

    /// Returns the width of the column of clients, including the text beside them.
    fn clients_width(&self) -> f64 {
        self.client(0).x + self.client_half_size() + (125.0 * self.scale).max(115.0)
    }

    /// Returns the position of a server's label.
    pub(super) fn label(&self, id: ServerId) -> LabelPosition {
        let ((at, side), k) = (self.server(id), self.scale);
        if let Some(rows) = &self.rows {
            return rows.label(at);
        }
        let (width, height) = (self.log_tail_width(), self.log_height());
        let (clearance, beside) = (self.radius + 8.0 * k + 3.0, at.y + 11.0 * k - height / 2.0);
        // Lift the indexes clear of the selection ring.
        let lift = if self.narrow { 4.0 * k } else { 0.0 };
        let middle = at.x + self.label_shift(at);
        let (x, anchor, top) = match side {
            LabelSide::Right => (at.x + self.label_offset(), Anchor::Start, beside),
            LabelSide::Left => (at.x - self.label_offset(), Anchor::End, beside),
            LabelSide::Above => (middle, Anchor::Middle, at.y - clearance - lift - height),
            LabelSide::Below => (middle, Anchor::Middle, at.y + clearance + 3.0),
        };
        let y = match side {
            LabelSide::Below => top + height + (15.0 * k).max(14.0),
            _ => top - (7.0 * k).max(6.0),
        };
        LabelPosition {
            text: Point { x, y },
            anchor,
            log: Point {
                x: anchor.left_edge(x, width),
                y: top,
            },
        }
    }

    /// Returns the distance from a server's centre to a label beside it.
    pub fn label_offset(&self) -> f64 {
        // In a large cluster, the label must also clear the neighbouring server.
        let radii = if self.labels_all() { 1.0 } else { 3.0 };
        radii * self.radius + 20.0 * self.scale
    }

    /// Returns the horizontal shift of a label above or below the server at `at`. In a large
    /// cluster, labels shift outwards to avoid the neighbouring server.
    fn label_shift(&self, at: Point) -> f64 {
        if self.labels_all() || self.narrow {
            return 0.0;
        }
        (at.x - self.centre.x) / at.distance(self.centre).max(1.0) * self.log_tail_width()
    }

    /// Returns the width of the log tail shown in a label.
    pub fn log_tail_width(&self) -> f64 {
        (self.columns as f64 * (self.cell_width + CELL_GAP) - CELL_GAP).max(0.0)
    }

    /// Returns the height of a log cell.
    pub fn cell_height(&self) -> f64 {
        if self.is_compact {
            COMPACT_CELL_HEIGHT
        } else if self.has_wide_cells() {
            self.cell_width
        } else {
            self.cell_width + 3.0
        }
    }

    /// Returns the height of the row of indexes below the log cells.
    pub(super) fn index_height(&self) -> f64 {
        13.0 * self.scale.max(1.0)
    }

    /// Returns a server's centre and the side of its label. Unknown IDs map to the centre of the
    /// ring.
    pub fn server(&self, id: ServerId) -> (Point, LabelSide) {
        let index = (id.0 as usize).wrapping_sub(1);
        let entry = self.servers.get(index).copied();
        entry.unwrap_or((self.centre, LabelSide::Right))
    }

    /// Returns whether the cluster is small enough to label every server.
    pub fn labels_all(&self) -> bool {
        self.servers.len() <= MAX_LABELLED_SERVERS || self.rows.is_some()
    }

    /// Returns whether servers show their term, which they must be large enough for.
    pub fn has_terms(&self) -> bool {
        self.radius >= MIN_RADIUS_FOR_TERM && self.details.contains(Details::TERMS)
    }

    fn client_row_height(&self) -> f64 {
        if self.narrow && !self.clients().is_empty() {
            // In the sandbox, a partition adds a second client, whose text reaches the middle.
            CLIENT_ROW_HEIGHT
                + if self.viewport.has_corner_buttons {
                    5.0
                } else {
                    0.0
                }
        } else {
            0.0
        }
    }

    /// Returns the IDs of the clients that fit in the viewport.
    pub fn clients(&self) -> Range<u32> {
        if self.rows.is_some() {
            return self.clients.clone();
        }
        if self.side_clients.is_some() {
            return 0..2;
        }
        let first = self.clients.start;
        if self.viewport.height < MIN_HEIGHT_FOR_CLIENTS {
            return first..first;
        }
        if self.narrow {
            return first..self.clients.end.min(first + 1);
        }
        let fit = (self.viewport.height * 0.42 / (62.0 * self.scale)) as u32;
        first..self.clients.end.min(first + fit.max(1))
    }

    /// Returns a client's centre. A client that is not drawn gets the position of the nearest one
    /// that is.
    pub fn client(&self, id: u32) -> Point {
        if let Some(at) = self.rows.as_ref().and_then(|rows| rows.client) {
            return at;
        }
        if let Some(centres) = self.side_clients {
            return centres[id.min(1) as usize];
        }
        let (k, drawn) = (self.scale, self.clients());
        let last = drawn.end.saturating_sub(1).max(drawn.start);
        let row = id.clamp(drawn.start, last) - drawn.start;
        let inset = 40.0 * k + 8.0;
        // In a narrow viewport, the top server's label starts directly below the client's row.
        let top = if self.narrow {
            CLIENT_ROW_HEIGHT - self.client_half_size()
        } else {
            inset
        };
        let is_below_button = row > 0 && drawn.start == 0 && self.has_client_buttons();
        let button = if is_below_button {
            CLIENT_BUTTON_HEIGHT
        } else {
            0.0
        };
        Point {
            x: if self.narrow {
                12.0 + self.client_half_size()
            } else {
                inset
            },
            y: top + button + 62.0 * k * f64::from(row),
        }
    }

    /// Returns half the side length of a client's icon.
    pub fn client_half_size(&self) -> f64 {
        19.0 * self.scale
    }

    /// Returns the centre of a server or client, and the distance from it at which messages start
    /// and end.
    pub fn endpoint(&self, address: Address) -> (Point, f64) {
        match address {
            Address::Server(id) => (self.server(id).0, self.radius + 20.0 * self.scale),
            Address::Client(id) if self.rows.is_some() => {
                (self.client(id.0), self.client_half_size() + 24.0)
            }
            Address::Client(id) => (
                self.client(id.0),
                // Leave space for the request text beside the client.
                self.client_half_size() + 96.0 * self.scale,
            ),
        }
    }

    /// Returns the vertices of a regular hexagon centred on `at`, clockwise from the top.
    pub fn hexagon(at: Point, radius: f64) -> impl Iterator<Item = Point> {
        (0..6).map(move |corner| {
            let angle = f64::from(corner) * PI / 3.0;
            at.offset(radius * angle.sin(), -radius * angle.cos())
        })
    }
}

/// Returns the number of cells that the longest log needs, including overwritten entries.
fn longest_log(world: &ScenarioWorld, details: Details) -> u64 {
    let lengths = world.hosts().iter().map(|host| {
        let log = host.node().log();
        let last = log.last().index.0;
        if details.contains(Details::INDEXES) {
            return last;
        }
        let tail = (1..=last).rev().take(MAX_COUNTED_ENTRIES as usize);
        let entries = tail.filter_map(|index| log.get(Index(index)));
        entries
            .filter(|entry| !matches!(entry.payload, Payload::Noop))
            .count() as u64
    });
    let overwritten = world.overwritten_entries().iter();
    let overwritten = overwritten.filter(|_| details.contains(Details::INDEXES));
    let indexes = overwritten.map(|overwritten| overwritten.entry.index.0);
    lengths.chain(indexes).max().unwrap_or(0)
}

#[cfg(test)]
mod tests;
