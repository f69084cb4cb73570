//! The virtual clock and the screen clock, and the claims that relate them.
//!
//! Virtual times are in microseconds and screen times in milliseconds, so the unit in a name also
//! identifies the clock. Both are floating-point: one microsecond can take many frames, and
//! infinity stands for "never".

use raftworks_sim::Time;

/// Maximum screen time of a stretch. It keeps the clocks finite in a run without further events.
const MAX_STRETCH_MS: f64 = 60_000.0;

/// A reading of both clocks.
#[derive(Clone, Copy, Debug)]
pub(super) struct Instant {
    pub(super) virtual_us: f64,
    pub(super) screen_ms: f64,
}

/// A speed that something asks for, and the virtual time at which to ask again.
#[derive(Clone, Copy, Debug)]
pub(super) struct Claim {
    ms_per_us: f64,
    until_us: f64,
}

impl Claim {
    /// The claim to no time at all.
    pub(super) const NONE: Claim = Claim::new(0.0, 1.0);

    /// Claims `screen_ms` for every `span_us`, which must be positive.
    pub(super) const fn new(screen_ms: f64, span_us: f64) -> Claim {
        debug_assert!(screen_ms >= 0.0 && span_us > 0.0);
        Claim {
            ms_per_us: screen_ms / span_us,
            until_us: f64::INFINITY,
        }
    }

    /// Claims `screen_ms` for the way from `now` to `end_us`, if that is ahead.
    pub(super) fn spread(screen_ms: f64, now: Instant, end_us: f64) -> Claim {
        if end_us <= now.virtual_us {
            return Claim::NONE;
        }
        Claim::new(screen_ms, end_us - now.virtual_us).until(end_us)
    }

    /// Ends the claim at `end_us`, unless it ends sooner.
    pub(super) fn until(mut self, end_us: f64) -> Claim {
        self.until_us = self.until_us.min(end_us);
        self
    }

    /// Returns the slower of two claims, until either ends.
    pub(super) fn slower(mut self, other: Claim) -> Claim {
        self.ms_per_us = self.ms_per_us.max(other.ms_per_us);
        self.until(other.until_us)
    }

    /// Returns the faster of two claims, until either ends.
    pub(super) fn faster(mut self, other: Claim) -> Claim {
        self.ms_per_us = self.ms_per_us.min(other.ms_per_us);
        self.until(other.until_us)
    }

    pub(super) fn is_slower_than(self, other: Claim) -> bool {
        self.ms_per_us > other.ms_per_us
    }

    /// Returns the screen time that `span_us` takes at this speed.
    pub(super) fn screen_ms(self, span_us: f64) -> f64 {
        self.ms_per_us * span_us
    }
}

/// Both clocks, and the stretch along which they are running.
#[derive(Clone, Debug)]
pub(super) struct Clock {
    now: Instant,
    stretch: Option<Stretch>,
}

/// A period in which both clocks run evenly.
#[derive(Clone, Copy, Debug)]
struct Stretch {
    start: Instant,
    end: Instant,
}

impl Clock {
    pub(super) fn new(now: Instant) -> Clock {
        Clock { now, stretch: None }
    }

    pub(super) fn now(&self) -> Instant {
        self.now
    }

    pub(super) fn has_stretch(&self) -> bool {
        self.stretch.is_some()
    }

    /// Starts a stretch that ends with `claim` or at `latest_ms`, whichever comes first.
    pub(super) fn start_stretch(&mut self, claim: Claim, latest_ms: f64) {
        let start = self.now;
        debug_assert!(claim.until_us > start.virtual_us, "playback would hang");

        let mut end = Instant {
            virtual_us: claim.until_us,
            screen_ms: start.screen_ms + claim.screen_ms(claim.until_us - start.virtual_us),
        };
        let latest_ms = latest_ms.min(start.screen_ms + MAX_STRETCH_MS);
        if end.screen_ms > latest_ms {
            let span_us = (latest_ms - start.screen_ms) / claim.ms_per_us;
            end.virtual_us = claim.until_us.min(start.virtual_us + span_us);
            end.screen_ms = latest_ms;
        }

        debug_assert!(end.virtual_us.is_finite() && end.screen_ms.is_finite());
        self.stretch = Some(Stretch { start, end });
    }

    /// Starts a stretch in which virtual time stands still until `screen_ms`.
    pub(super) fn hold(&mut self, screen_ms: f64) {
        let start = self.now;
        let end = Instant { screen_ms, ..start };
        self.stretch = Some(Stretch { start, end });
    }

    /// Ends the stretch early, because its reasons have changed.
    pub(super) fn end_stretch(&mut self) {
        self.stretch = None;
    }

    /// Ends the stretch and sets the virtual clock.
    pub(super) fn jump_to(&mut self, time: Time) {
        self.end_stretch();
        self.now.virtual_us = time.0 as f64;
    }

    /// Runs along the stretch for up to `available_ms`, and returns the time that is left over.
    pub(super) fn run(&mut self, available_ms: f64) -> f64 {
        let Some(Stretch { start, end }) = self.stretch else {
            return available_ms;
        };
        let screen_ms = self.now.screen_ms + available_ms;
        if screen_ms >= end.screen_ms {
            // Land exactly on the end, so that the rounding errors of frames do not add up.
            *self = Clock::new(end);
            return screen_ms - end.screen_ms;
        }

        let fraction = (screen_ms - start.screen_ms) / (end.screen_ms - start.screen_ms);
        self.now = Instant {
            virtual_us: start.virtual_us + fraction * (end.virtual_us - start.virtual_us),
            screen_ms,
        };
        0.0
    }
}
