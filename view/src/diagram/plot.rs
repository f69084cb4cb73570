//! Coordinate mapping and hit testing for the sequence diagram.

use raftworks_sim::{Brief, Outline, Time, What};

use super::window::Window;
use super::{Choice, Kind, Now, kind_of};

/// Look-ahead past the end of the window, in microseconds, for messages that were sent inside it.
const LONGEST_TRAVEL_US: f64 = 200_000.0;
/// The look-ahead for a compact window, in events.
const LONGEST_TRAVEL_EVENTS: f64 = 400.0;

/// Maps the visible part of a run to pixel coordinates.
pub struct Plot<'a> {
    /// Index of the run's events.
    pub outline: &'a Outline,
    /// The visible range.
    pub window: Window,
    /// The lanes and events to show.
    pub choice: &'a Choice,
    /// The selected lane, used if the filter shows only events that involve it.
    pub lane: Option<usize>,
    /// Width of the drawing area, in pixels.
    pub width: f64,
    /// Height of the drawing area, in pixels.
    pub height: f64,
    /// The y coordinate where the lanes begin, below the axis.
    pub top: f64,
    /// Row of each lane, or `None` if the lane is hidden.
    rows: Vec<Option<usize>>,
    row_height: f64,
}

/// The position of an event in the diagram, in pixels.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Spot {
    /// A message, drawn as an arrow.
    Arrow {
        /// The point where the message was sent.
        from: (f64, f64),
        /// The point where the message was delivered or lost.
        to: (f64, f64),
    },
    /// A marker at (x, y) on a single lane.
    Mark(f64, f64),
    /// A cluster-wide event at this x coordinate.
    All(f64),
}

impl<'a> Plot<'a> {
    /// Creates a plot with `lanes` lanes. The visible ones share the height below `top` equally.
    pub fn new(
        outline: &'a Outline,
        window: Window,
        choice: &'a Choice,
        lanes: usize,
        (width, height, top): (f64, f64, f64),
    ) -> Plot<'a> {
        let mut rows = vec![None; lanes];
        let mut shown = 0;
        for (lane, row) in rows.iter_mut().enumerate() {
            if !choice.hidden.contains(&lane) {
                *row = Some(shown);
                shown += 1;
            }
        }
        Plot {
            outline,
            window,
            choice,
            lane: None,
            width,
            height,
            top,
            rows,
            row_height: (height - top) / shown.max(1) as f64,
        }
    }

    /// Returns the height of a lane, in pixels.
    pub fn row_height(&self) -> f64 {
        self.row_height
    }

    /// Returns the index and y coordinate of each visible lane.
    pub fn lanes(&self) -> impl Iterator<Item = (usize, f64)> {
        (0..self.rows.len()).filter_map(|lane| Some((lane, self.y_of(lane)?)))
    }

    /// Returns the y coordinate of a lane's centre line, or `None` if the lane is not shown.
    pub fn y_of(&self, lane: usize) -> Option<f64> {
        let row = (*self.rows.get(lane)?)?;
        Some(self.top + (row as f64 + 0.5) * self.row_height)
    }

    /// Converts an axis position, in the window's unit, to an x coordinate.
    pub fn x_of(&self, place: f64) -> f64 {
        (place - self.window.from) / self.window.span * self.width
    }

    /// Converts an x coordinate to an axis position, in the window's unit.
    pub fn place_at(&self, x: f64) -> f64 {
        self.window.from + x / self.width.max(1.0) * self.window.span
    }

    /// Returns the x coordinate of the event with this index and time.
    pub fn x_at(&self, number: u64, time: Time) -> f64 {
        self.x_of(if self.window.compact {
            number as f64 + 0.5
        } else {
            time.0 as f64
        })
    }

    /// Returns the x coordinate of the playhead.
    pub fn x_now(&self, now: Now) -> f64 {
        self.x_of(if self.window.compact {
            now.moment as f64
        } else {
            now.time_us as f64
        })
    }

    /// Returns the half-open range of event indexes inside the window.
    pub fn range(&self) -> (u64, u64) {
        let Window { from, span, .. } = self.window;
        (self.number_at(from), self.number_at(from + span))
    }

    /// Returns [`range`](Self::range) extended by up to 2,000 later events, to include messages
    /// that were sent inside the window but arrive after it.
    pub fn wide_range(&self) -> (u64, u64) {
        let Window { from, span, .. } = self.window;
        let travel = if self.window.compact {
            LONGEST_TRAVEL_EVENTS
        } else {
            LONGEST_TRAVEL_US
        };
        let end = self.number_at(from + span + travel);
        (self.number_at(from), end.min(self.range().1 + 2_000))
    }

    fn number_at(&self, place: f64) -> u64 {
        let place = place.max(0.0) as u64;
        if self.window.compact {
            place.min(self.outline.briefs().len() as u64)
        } else {
            self.outline.moment_at(Time(place))
        }
    }

    /// Returns whether the window holds more than one event per pixel.
    pub fn is_dense(&self) -> bool {
        let (first, end) = self.range();
        (end - first) as f64 > self.width
    }

    /// Returns the event's category, or `None` if it cannot be hidden.
    pub fn kind(&self, brief: &Brief) -> Option<Kind> {
        let answers_heartbeat = || {
            let cause = brief
                .cause()
                .and_then(|cause| self.outline.briefs().get(cause as usize));
            cause.is_some_and(|cause| kind_of(cause, || false) == Some(Kind::Heartbeats))
        };
        kind_of(brief, answers_heartbeat)
    }

    /// Returns whether the event passes the category and selected-lane filters.
    pub fn shows(&self, brief: &Brief) -> bool {
        let kind = self.kind(brief);
        if kind.is_some_and(|kind| !self.choice.shows(kind)) {
            return false;
        }
        let mine = |lane: Option<usize>| lane.is_some() && lane == self.lane;
        !self.choice.partner
            || self.lane.is_none()
            || brief.lane().is_none()
            || mine(brief.lane())
            || mine(brief.other())
    }

    /// Returns the event's geometry, or `None` if one of its lanes is hidden.
    pub fn spot(&self, number: u64, brief: &Brief) -> Option<Spot> {
        let x = self.x_at(number, brief.time);
        let Some(lane) = brief.lane() else {
            return Some(Spot::All(x));
        };
        let y = self.y_of(lane)?;
        let (Some(other), Some(cause)) = (brief.other(), brief.cause()) else {
            return Some(Spot::Mark(x, y));
        };
        let left = self.outline.briefs().get(cause as usize)?;
        let from = (self.x_at(cause, left.time), self.y_of(other)?);
        // A lost message ends halfway between the lanes.
        let to = match brief.what {
            What::Lost => (x, f64::midpoint(from.1, y)),
            _ => (x, y),
        };
        Some(Spot::Arrow { from, to })
    }

    /// Returns the index of the visible event nearest to (`x`, `y`), within `reach` pixels.
    ///
    /// In a dense plot, returns the last event at or before `x`, ignoring `y` and `reach`.
    pub fn nearest(&self, x: f64, y: f64, reach: f64) -> Option<u64> {
        if self.is_dense() {
            let place = self.place_at(x).max(0.0);
            let number = self.number_at(place).saturating_sub(1);
            return self.outline.briefs().get(number as usize).map(|_| number);
        }
        let (first, end) = self.wide_range();
        let mut best: Option<(f64, u64)> = None;
        for number in first..end {
            let Some(brief) = self.outline.briefs().get(number as usize) else {
                break;
            };
            if !self.shows(brief) {
                continue;
            }
            let Some(spot) = self.spot(number, brief) else {
                continue;
            };
            let distance = distance(spot, x, y);
            if distance <= reach && best.is_none_or(|(nearest, _)| distance < nearest) {
                best = Some((distance, number));
            }
        }
        best.map(|(_, number)| number)
    }
}

/// Returns the distance from a point to an event. Markers get a small bonus, so that they win over
/// arrows that pass through them.
fn distance(spot: Spot, x: f64, y: f64) -> f64 {
    let apart = |(a, b): (f64, f64)| ((a - x) * (a - x) + (b - y) * (b - y)).sqrt();
    match spot {
        Spot::Mark(a, b) => (apart((a, b)) - 2.0).max(0.0),
        Spot::All(a) => (a - x).abs() + 2.0,
        Spot::Arrow { from, to } => {
            let (dx, dy) = (to.0 - from.0, to.1 - from.1);
            let length = (dx * dx + dy * dy).max(1e-9);
            let along = ((x - from.0) * dx + (y - from.1) * dy) / length;
            let along = along.clamp(0.0, 1.0);
            apart((from.0 + dx * along, from.1 + dy * along))
        }
    }
}
