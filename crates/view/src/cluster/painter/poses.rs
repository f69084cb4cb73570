//! Moves the painted parts from frame to frame, without drawing them again.

use raftworks_scenario::{CaptionTopic, ScenarioWorld};
use raftworks_sim::Time;

use super::{Motion, Painter, Reseating};
use crate::cluster::Pose;
use crate::cluster::geometry::{Route, point};
use crate::cluster::layout::Layout;
use crate::markup::svg::Point;
use crate::timeline::{Pacer, ShownMessage};

/// The screen time in which servers change seats, in milliseconds.
const RESEATING_MS: f64 = 700.0;
/// The number of steps in which a timer drains with reduced motion.
const TIMER_STEPS: f64 = 4.0;

impl Painter {
    /// Returns the pose of each of the last parts, which must be [current](Painter::is_current).
    pub fn poses(&self, world: &ScenarioWorld, pacer: &Pacer) -> Vec<Pose> {
        let messages: Vec<ShownMessage<'_>> = pacer.messages().collect();
        let is_busy = has_news(world, pacer, &messages);
        self.items
            .iter()
            .map(|item| {
                self.pose(item.motion, world, pacer, &messages, is_busy)
                    .unwrap_or(Pose::Fixed)
            })
            .collect()
    }

    fn pose(
        &self,
        motion: Motion,
        world: &ScenarioWorld,
        pacer: &Pacer,
        messages: &[ShownMessage<'_>],
        is_busy: bool,
    ) -> Option<Pose> {
        Some(match motion {
            Motion::Fixed => Pose::Fixed,
            Motion::Seat(id) => self.reseated(pacer, self.layout.radius, &|layout| {
                layout.server(id).center
            }),
            Motion::Row(id) => {
                self.reseated(pacer, 0.0, &|layout| point(0.0, layout.lane(id).center.y))
            }
            Motion::Timer(id) => self.timer_pose(self.timers.left(world.host(id)?, pacer.now().0)),
            Motion::Message(index) => {
                let flight = &self.flights[index];
                flight.pose(messages.get(flight.position)?, is_busy)
            }
            Motion::Arrow(index) => {
                let flight = &self.flights[index];
                flight.arrow_pose(messages.get(flight.position)?.progress)
            }
            // The clock shows whole milliseconds, so it stays the same in most frames.
            Motion::Clock => Pose::Clock(Time(pacer.now().0 / 1_000 * 1_000)),
        })
    }

    fn timer_pose(&self, left: f64) -> Pose {
        if self.viewport.reduced_motion {
            return Pose::Stroke((left * TIMER_STEPS).ceil() / TIMER_STEPS);
        }
        Pose::Stroke(left)
    }

    /// Returns the elapsed fraction of the move to new seats, or 1 if there is no such move.
    pub(super) fn reseating_progress(&self, pacer: &Pacer) -> f64 {
        let Some(Reseating { since_ms, .. }) = self.reseating else {
            return 1.0;
        };

        if since_ms > pacer.screen_ms() {
            return 1.0;
        }
        ((pacer.screen_ms() - since_ms) / RESEATING_MS).min(1.0)
    }

    /// Returns the pose of something whose `place` depends on the seating. It swerves by `bend`
    /// pixels, so that two servers that swap seats pass each other.
    fn reseated(&self, pacer: &Pacer, bend: f64, place: &dyn Fn(&Layout) -> Point) -> Pose {
        let Some(reseating) = &self.reseating else {
            return Pose::At(place(&self.layout), 1.0);
        };

        // Smoothstep easing: the motion starts and ends at rest.
        let progress = self.reseating_progress(pacer);
        let eased = progress * progress * (3.0 - 2.0 * progress);
        let way = Route::straight(place(&reseating.from), place(&self.layout)).bent(bend);
        Pose::At(way.at(eased), 1.0)
    }
}

/// Returns whether something deserves more attention than the routine messages.
fn has_news(world: &ScenarioWorld, pacer: &Pacer, messages: &[ShownMessage<'_>]) -> bool {
    let topic = world.caption().and_then(|caption| caption.about);
    topic.is_some_and(|topic| !matches!(topic, CaptionTopic::Messages | CaptionTopic::Links))
        || pacer.labels().next().is_some()
        || messages.iter().any(|shown| shown.has_words)
}
