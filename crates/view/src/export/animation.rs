//! Fits the range before the playhead into a time limit, and records it.
//!
//! Screen time cannot be computed from virtual time: an election of 20 ms takes seconds, and a
//! quiet minute may take less. So a range is measured by playing it, and the start of the end that
//! fits is found by bisection.

use super::{Picture, Snapshot, alt_text};
use crate::cluster::animated_svg::{Excerpt, Footage, Length};
use crate::timeline::Position;

/// The longest GIF, in milliseconds.
pub const GIF_MAX_MS: f64 = 30_000.0;
/// The longest animated SVG that the playground saves, in milliseconds.
pub const SVG_MAX_MS: f64 = 180_000.0;
/// The speeds at which an animation can play, slowest first.
pub const SPEEDS: [u8; 3] = [1, 2, 4];
/// The share of the limit at which an end is long enough to stop the search.
const FULL_ENOUGH: f64 = 0.95;

/// A range that ends at the playhead, and fits a time limit.
#[derive(Clone, PartialEq, Debug)]
pub struct Cut {
    /// Start of the range.
    pub from: Position,
    /// Whether the range is only the end of the one that was asked for.
    pub is_shortened: bool,
    /// The factor by which it plays faster than in the playground at 1×.
    pub speed: u8,
    /// The length at 1×.
    length: Length,
}

impl Cut {
    /// Returns the duration of one loop, in milliseconds.
    pub fn duration_ms(&self) -> f64 {
        self.length.duration_ms / f64::from(self.speed)
    }
}

impl Snapshot {
    /// Returns the range from `start` to the playhead if it plays within `limit_ms`, and otherwise
    /// the end of it that does. Returns `None` if the last caption alone takes longer. Without a
    /// `speed`, it has the slowest one at which the whole range fits, or else the fastest.
    ///
    /// Awaits `pause` after every step, so that a browser stays responsive.
    pub async fn fit(
        &self,
        start: Position,
        limit_ms: f64,
        speed: Option<u8>,
        pause: &mut impl AsyncFnMut(),
    ) -> Option<Cut> {
        let [.., fastest] = SPEEDS;
        let max_speed = speed.unwrap_or(fastest);
        let max_ms = limit_ms * f64::from(max_speed);
        if let Some(length) = self.excerpt(start).measure(max_ms, pause).await {
            let fits = |speed: &u8| length.duration_ms <= limit_ms * f64::from(*speed);
            return Some(Cut {
                from: start,
                is_shortened: false,
                speed: speed.or(SPEEDS.into_iter().find(fits)).unwrap_or(fastest),
                length,
            });
        }

        // A range from `too_early` is too long. None after `latest` is worth trying.
        let mut too_early = start.moment.unwrap_or(0);
        let mut latest = self.run.moment();
        let mut best = None;
        while too_early < latest {
            let moment = too_early.midpoint(latest + 1);
            let from = Position {
                time: self.run.world_at(moment).now(),
                moment: Some(moment),
            };
            let Some(length) = self.excerpt(from).measure(max_ms, pause).await else {
                too_early = moment;
                continue;
            };

            let is_full = length.duration_ms >= FULL_ENOUGH * max_ms;
            latest = if is_full { too_early } else { moment - 1 };
            best = Some(Cut {
                from,
                is_shortened: true,
                speed: max_speed,
                length,
            });
        }
        best
    }

    /// Records `cut`, and awaits `pause` after every step.
    pub async fn record(&self, cut: &Cut, pause: &mut impl AsyncFnMut()) -> Footage {
        self.excerpt(cut.from)
            .record(&cut.length, cut.speed.into(), pause)
            .await
    }

    /// Returns the `footage` of `cut` as an animated SVG.
    pub fn animated_svg(&self, cut: &Cut, footage: &Footage) -> Picture {
        let animation = footage.animation();
        let alt_text = alt_text::animation(self, cut.from, &animation.captions);
        self.picture(self.size(), &animation.markup, &animation.css, alt_text)
    }

    /// Returns the frame of `footage` at `at_ms`, as an SVG document for a browser to draw.
    pub fn frame(&self, footage: &Footage, at_ms: f64) -> String {
        footage.frame(at_ms, &self.document(self.size(), ""))
    }

    fn size(&self) -> (f64, f64) {
        let viewport = self.viewport();
        (viewport.width, viewport.height)
    }

    fn excerpt(&self, from: Position) -> Excerpt<'_> {
        Excerpt {
            run: &self.run,
            from,
            until: self.playhead(),
            has_captions: !self.is_external,
            final_frame: &self.frame,
            viewport: self.viewport(),
        }
    }
}
