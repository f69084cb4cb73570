//! The two shapes from which the cluster view is laid out: rounded boxes, and routes between them.

use crate::markup::svg::{Drawing, Point, curve_to, polyline};

/// The origin of a part's own coordinates.
pub(super) const ORIGIN: Point = point(0.0, 0.0);

/// Number of straight segments that approximate a route.
const SEGMENTS: u32 = 8;
/// Number of steps in a search along a route, which is then accurate to about a pixel.
const BISECTIONS: u32 = 9;

pub(super) const fn point(x: f64, y: f64) -> Point {
    Point { x, y }
}

/// A rectangle with rounded corners. Discs, pills and points are special cases.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub(super) struct RoundedBox {
    pub(super) center: Point,
    pub(super) width: f64,
    pub(super) height: f64,
    pub(super) radius: f64,
}

impl RoundedBox {
    pub(super) fn new(center: Point, width: f64, height: f64, radius: f64) -> RoundedBox {
        let radius = radius.min(width / 2.0).min(height / 2.0);
        RoundedBox {
            center,
            width,
            height,
            radius,
        }
    }

    pub(super) fn disc(center: Point, radius: f64) -> RoundedBox {
        RoundedBox::new(center, 2.0 * radius, 2.0 * radius, radius)
    }

    pub(super) fn at(self, center: Point) -> RoundedBox {
        RoundedBox { center, ..self }
    }

    /// Returns the box with `margin` added on every side.
    pub(super) fn grown(self, margin: f64) -> RoundedBox {
        let width = self.width + 2.0 * margin;
        RoundedBox::new(
            self.center,
            width,
            self.height + 2.0 * margin,
            self.radius + margin,
        )
    }

    /// Returns the distance between the edges of two boxes, which is negative if they overlap.
    pub(super) fn gap(self, other: RoundedBox) -> f64 {
        // Measure between the rectangles that remain without the rounding.
        let radii = self.radius + other.radius;
        let dx = (self.center.x - other.center.x).abs() - self.width.midpoint(other.width) + radii;
        let dy =
            (self.center.y - other.center.y).abs() - self.height.midpoint(other.height) + radii;
        ORIGIN.distance(point(dx.max(0.0), dy.max(0.0))) + dx.max(dy).min(0.0) - radii
    }

    pub(super) fn draw(self, drawing: &mut Drawing, class: &str) {
        let corner = self.center.offset(-self.width / 2.0, -self.height / 2.0);
        drawing.rectangle(class, corner, (self.width, self.height), self.radius);
    }
}

/// The part of a [`Route`] between two positions.
#[derive(Clone, Copy, Debug)]
pub(super) struct Span {
    pub(super) start: f64,
    pub(super) end: f64,
}

impl Span {
    pub(super) const WHOLE: Span = Span::new(0.0, 1.0);

    pub(super) const fn new(start: f64, end: f64) -> Span {
        Span { start, end }
    }

    pub(super) fn at(self, fraction: f64) -> f64 {
        self.start + (self.end - self.start) * fraction
    }
}

/// A straight or bent line: a quadratic Bézier curve. Positions on it are fractions from 0 to 1.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Route {
    from: Point,
    control: Point,
    to: Point,
}

impl Route {
    pub(super) fn straight(from: Point, to: Point) -> Route {
        Route {
            from,
            control: from.lerp(to, 0.5),
            to,
        }
    }

    /// Returns the route with its middle moved to the right of the direction of travel.
    pub(super) fn bent(self, distance: f64) -> Route {
        // A quadratic curve gets halfway to its control point.
        let middle = self.at(0.5);
        let moved = self.beside(0.5, 0.0, 2.0 * distance);
        let control = self.control.offset(moved.x - middle.x, moved.y - middle.y);
        Route { control, ..self }
    }

    /// Returns the part between two positions, which runs backward if `end` is before `start`.
    pub(super) fn section(self, start: f64, end: f64) -> Route {
        let (near, far) = self.tangent(start);
        Route {
            from: self.at(start),
            control: near.lerp(far, end),
            to: self.at(end),
        }
    }

    pub(super) fn reversed(self) -> Route {
        self.section(1.0, 0.0)
    }

    pub(super) fn at(self, position: f64) -> Point {
        let (near, far) = self.tangent(position);
        near.lerp(far, position)
    }

    /// Returns the point that is `ahead` of a position and to its `right`, in pixels.
    pub(super) fn beside(self, position: f64, ahead: f64, right: f64) -> Point {
        let (near, far) = self.tangent(position);
        let length = near.distance(far).max(f64::EPSILON);
        let (dx, dy) = ((far.x - near.x) / length, (far.y - near.y) / length);
        self.at(position)
            .offset(dx * ahead - dy * right, dy * ahead + dx * right)
    }

    /// Returns two points on the tangent at a position, as in de Casteljau's algorithm.
    fn tangent(self, position: f64) -> (Point, Point) {
        (
            self.from.lerp(self.control, position),
            self.control.lerp(self.to, position),
        )
    }

    /// Returns the distance between the ends, and at least one pixel.
    pub(super) fn length(self) -> f64 {
        self.from.distance(self.to).max(1.0)
    }

    pub(super) fn distance_to(self, target: Point) -> f64 {
        if self == Route::straight(self.from, self.to) {
            return target.distance_to_segment(self.from, self.to);
        }

        let corner = |step| self.at(f64::from(step) / f64::from(SEGMENTS));
        (0..SEGMENTS)
            .map(|step| target.distance_to_segment(corner(step), corner(step + 1)))
            .fold(f64::MAX, f64::min)
    }

    /// Finds the first position at which `is_reached` holds, by bisection.
    pub(super) fn search(self, is_reached: &dyn Fn(Point) -> bool) -> f64 {
        let mut before = 0.0;
        let mut after = 1.0;
        for _ in 0..BISECTIONS {
            let middle = f64::midpoint(before, after);
            if is_reached(self.at(middle)) {
                after = middle;
            } else {
                before = middle;
            }
        }
        after
    }

    /// Returns the first and the last position at which `body` is clear of the boxes at the ends.
    /// They are in the wrong order if it does not fit between them.
    pub(super) fn free_span(self, body: RoundedBox, [from, to]: [RoundedBox; 2]) -> Span {
        let start = self.search(&|at| body.at(at).gap(from) >= 0.0);
        let rest = self.reversed().search(&|at| body.at(at).gap(to) >= 0.0);
        Span::new(start, 1.0 - rest)
    }

    /// Returns the part of the route that lies between the boxes at its ends.
    pub(super) fn between(self, ends: [RoundedBox; 2]) -> Route {
        let Span { start, end } = self.free_span(RoundedBox::default(), ends);
        self.section(start, end)
    }

    pub(super) fn path(self) -> String {
        polyline([self.from], false) + &curve_to(self.control, self.to)
    }

    /// Returns the path of an open arrowhead at the end.
    pub(super) fn arrowhead(self, length: f64) -> String {
        let barb = |side: f64| self.beside(1.0, -length, side * length);
        polyline([barb(-0.55), self.to, barb(0.55)], false)
    }

    /// Returns the path of a bar across the end.
    pub(super) fn bar(self, length: f64) -> String {
        polyline(
            [-0.5, 0.5].map(|side| self.beside(1.0, 0.0, side * length)),
            false,
        )
    }

    /// Returns the corners of a zigzag along the route, which are about `step` pixels apart.
    pub(super) fn zigzag(self, step: f64, swing: f64) -> Vec<Point> {
        let count = (self.length() / step).ceil() as u32;
        let mut corners = vec![self.from];
        for corner in 0..count {
            let side = if corner % 2 == 0 { -swing } else { swing };
            corners.push(self.beside((f64::from(corner) + 0.5) / f64::from(count), 0.0, side));
        }
        corners.push(self.to);
        corners
    }
}
