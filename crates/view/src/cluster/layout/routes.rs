//! Finds the way between two participants, around the servers in between.

use raftworks_sim::ServerId;

use super::{Layout, TIMER_RADIUS};
use crate::cluster::geometry::Route;
use crate::markup::svg::Point;

/// The bends that a route tries in turn to get around a server, in multiples of a server's radius.
const BENDS: [f64; 10] = [0.5, -0.5, 1.0, -1.0, 1.6, -1.6, 2.4, -2.4, 3.4, -3.4];
/// The clearance that a further bend must gain to be taken, in pixels.
const MIN_GAIN: f64 = 1.0;
/// The room for a message on each side of a route between lanes, in ems.
const HALF_MESSAGE_EMS: f64 = 1.3;
/// The distance within which a server counts as the end of a route, in pixels.
const END_TOLERANCE: f64 = 0.1;

impl Layout {
    /// Returns a route between two points, which tries to bend around the servers in its way.
    pub(in crate::cluster) fn route(&self, from: Point, to: Point) -> Route {
        // Both directions take the same way.
        if (to.y, to.x) < (from.y, from.x) {
            return self.route(to, from).reversed();
        }

        let half_message = if self.ring.is_some() {
            0.0
        } else {
            HALF_MESSAGE_EMS * self.font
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
            if clearance > best_clearance + MIN_GAIN {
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
            .filter(|seat| ends.iter().all(|end| end.distance(**seat) > END_TOLERANCE))
            .map(|&seat| route.distance_to(seat))
            .fold(to_edge, f64::min)
    }

    /// Returns the route of the link between two servers, from center to center.
    pub(in crate::cluster) fn link(&self, from: ServerId, to: ServerId) -> Route {
        self.route(self.server(from).center, self.server(to).center)
    }
}
