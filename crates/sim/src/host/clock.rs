//! Per-server clocks that can drift, stop and jump.
//!
//! The simulator schedules events in virtual time, but each server sees only its own local time. A
//! [`Clock`] converts in both directions: to local time for the server's inputs, and back to
//! virtual time for its deadlines.

use raftworks_core::Time;

use crate::action::ClockFault;

/// The rate of a clock without drift, in parts per thousand.
const NOMINAL_RATE: u32 = 1_000;

/// A server's local clock. Reading an accurate clock costs a single comparison.
#[derive(Clone, Debug, Default)]
pub struct Clock(Option<Box<Skew>>);

/// A linear mapping from virtual to local time, valid since the last clock fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Skew {
    since: Time,
    local_at_start: Time,
    rate_permille: u32,
    /// The highest local time reached so far. After a backward jump, the server's monotonic time
    /// stalls until the clock catches up with it.
    high_water_mark: Time,
}

impl Clock {
    /// Injects or clears a fault at virtual time `now`. Returns whether that changed anything.
    pub(crate) fn inject(&mut self, now: Time, fault: ClockFault) -> bool {
        match fault {
            ClockFault::Rate(permille) => {
                let before = self.rate_permille();
                self.set_rate(now, permille);
                self.rate_permille() != before
            }
            ClockFault::Ahead(us) => {
                self.jump_ahead(now, us);
                true
            }
            ClockFault::Back(us) => {
                self.jump_back(now, us);
                true
            }
            ClockFault::Reset => {
                let was_steady = self.is_steady(now);
                self.reset(now);
                !was_steady
            }
        }
    }

    /// Returns whether local time equals virtual time.
    pub fn is_accurate(&self) -> bool {
        self.0.as_ref().is_none_or(|skew| {
            skew.rate_permille == NOMINAL_RATE && skew.local_at_start == skew.since
        })
    }

    /// Returns whether the clock measures durations correctly at `now`, whatever its offset.
    pub fn is_steady(&self, now: Time) -> bool {
        self.0.as_ref().is_none_or(|skew| {
            skew.rate_permille == NOMINAL_RATE && skew.local_time(now) >= skew.high_water_mark
        })
    }

    /// Returns the clock's rate in parts per thousand, where 1,000 means no drift.
    pub fn rate_permille(&self) -> u32 {
        self.0
            .as_ref()
            .map_or(NOMINAL_RATE, |skew| skew.rate_permille)
    }

    /// Returns the local time at virtual time `now`.
    #[inline]
    pub fn local_time(&self, now: Time) -> Time {
        match &self.0 {
            None => now,
            Some(skew) => skew.local_time(now),
        }
    }

    /// Returns the earliest virtual time at which the clock reads at least `local`, or `None` if it
    /// never will.
    #[inline]
    pub fn virtual_time(&self, local: Time) -> Option<Time> {
        match &self.0 {
            None => Some(local),
            Some(skew) => skew.virtual_time(local),
        }
    }

    /// Changes the clock's rate from `now` on.
    pub(crate) fn set_rate(&mut self, now: Time, rate_permille: u32) {
        self.set_skew(now, self.local_time(now), rate_permille);
    }

    fn jump_ahead(&mut self, now: Time, by_us: u64) {
        let local_time = Time(self.local_time(now).0.saturating_add(by_us));
        self.set_skew(now, local_time, self.rate_permille());
    }

    fn jump_back(&mut self, now: Time, by_us: u64) {
        let local_time = Time(self.local_time(now).0.saturating_sub(by_us));
        self.set_skew(now, local_time, self.rate_permille());
    }

    /// Restores the nominal rate, continuing from the highest local time reached so far.
    pub(crate) fn reset(&mut self, now: Time) {
        let high_water_mark = self.0.as_ref().map_or(now, |skew| skew.high_water_mark);
        self.set_skew(now, self.local_time(now).max(high_water_mark), NOMINAL_RATE);
    }

    fn set_skew(&mut self, since: Time, local_at_start: Time, rate_permille: u32) {
        let before = self.0.as_ref().map_or(since, |skew| skew.high_water_mark);
        let high_water_mark = before.max(self.local_time(since)).max(local_at_start);

        // A clock that jumps back to the right time still stalls the server until it catches up.
        if rate_permille == NOMINAL_RATE && local_at_start == since && high_water_mark == since {
            self.0 = None;
            return;
        }

        self.0 = Some(Box::new(Skew {
            since,
            local_at_start,
            rate_permille,
            high_water_mark,
        }));
    }
}

impl Skew {
    fn local_time(&self, now: Time) -> Time {
        let elapsed_us = now.0.saturating_sub(self.since.0);
        let local_elapsed_us =
            elapsed_us.saturating_mul(u64::from(self.rate_permille)) / u64::from(NOMINAL_RATE);
        self.local_at_start.after_us(local_elapsed_us)
    }

    fn virtual_time(&self, local: Time) -> Option<Time> {
        let remaining_us = local.0.saturating_sub(self.local_at_start.0);
        if remaining_us == 0 {
            return Some(self.since);
        }

        // Round up, so that the clock has reached `local` by then. A rate of 0 gives `None`.
        let wait_us = remaining_us
            .checked_mul(u64::from(NOMINAL_RATE))?
            .checked_next_multiple_of(u64::from(self.rate_permille))?
            / u64::from(self.rate_permille);
        Some(self.since.after_us(wait_us))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn virtual_time_is_the_earliest_time_with_that_reading() {
        let mut clock = Clock::default();
        assert_eq!(clock.local_time(Time(7)), Time(7));

        for rate in [1, 333, 990, 1_000, 1_001, 1_500, 7_000] {
            clock.jump_ahead(Time(1_000), 50);
            clock.set_rate(Time(1_000), rate);
            for local in (1_050..1_300).chain([5_000_000]) {
                let Some(virtual_time) = clock.virtual_time(Time(local)) else {
                    panic!("a clock at rate {rate} should reach the deadline");
                };
                assert!(
                    clock.local_time(virtual_time) >= Time(local),
                    "{rate} {local}"
                );
                let before = Time(virtual_time.0.saturating_sub(1));
                let early = virtual_time > Time(1_000) && clock.local_time(before) >= Time(local);
                assert!(!early, "{rate} {local}");
            }
            clock.reset(Time(2_000));
        }
    }

    #[test]
    fn stopped_clock_does_not_advance_until_reset() {
        let mut clock = Clock::default();
        clock.set_rate(Time(100), 0);
        assert_eq!(clock.local_time(Time(900)), Time(100));
        assert_eq!(clock.virtual_time(Time(101)), None);

        clock.reset(Time(900));
        assert_eq!(clock.virtual_time(Time(101)), Some(Time(901)));

        clock.jump_ahead(Time(900), 800);
        assert!(clock.is_accurate(), "it shows the right time again");

        clock.jump_back(Time(1_000), 500);
        assert_eq!(clock.local_time(Time(1_100)), Time(600));
        clock.reset(Time(1_100));
        assert_eq!(
            clock.local_time(Time(1_100)),
            Time(1_000),
            "a reset continues from the highest reading"
        );
    }

    #[test]
    fn clock_that_jumps_back_to_the_right_time_is_unsteady_until_it_catches_up() {
        let mut clock = Clock::default();
        clock.jump_ahead(Time(100), 800);
        clock.jump_back(Time(200), 800);

        // The clock read 1,000 just before it jumped back.
        assert!(clock.is_accurate());
        assert!(!clock.is_steady(Time(999)));
        assert!(clock.is_steady(Time(1_000)));
    }
}
