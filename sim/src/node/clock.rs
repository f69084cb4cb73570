//! Per-server clocks that can drift, stop and jump.
//!
//! The simulator schedules events in virtual time, but each server sees only its own local time. A
//! [`Clock`] converts in both directions: to local time for the server's inputs, and back to
//! virtual time for its deadlines.

use raftworks_core::Time;

/// The rate of a clock without drift, in parts per thousand.
const RIGHT: u32 = 1_000;

/// A server's local clock. Reading an accurate clock costs a single comparison.
#[derive(Clone, Debug, Default)]
pub struct Clock(Option<Box<Skew>>);

/// A linear mapping from virtual to local time, valid since the last clock fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Skew {
    since: Time,
    showed: Time,
    rate_permille: u32,
    /// The highest local time reached so far. After a backward jump, the server's monotonic time
    /// stalls until the clock catches up with it.
    latest: Time,
}

impl Clock {
    /// Returns whether local time equals virtual time.
    pub fn is_right(&self) -> bool {
        self.0.is_none()
    }

    /// Returns the clock's rate in parts per thousand, where 1,000 means no drift.
    pub fn rate_permille(&self) -> u32 {
        self.0.as_ref().map_or(RIGHT, |skew| skew.rate_permille)
    }

    /// Returns the local time at virtual time `now`.
    #[inline]
    pub fn shows(&self, now: Time) -> Time {
        match &self.0 {
            None => now,
            Some(skew) => skew.shows(now),
        }
    }

    /// Returns the earliest virtual time at which the clock reads at least `local`, or `None` if it
    /// never will.
    #[inline]
    pub fn when(&self, shown: Time) -> Option<Time> {
        match &self.0 {
            None => Some(shown),
            Some(skew) => skew.when(shown),
        }
    }

    /// Changes the clock's rate from `now` on.
    pub(crate) fn set_rate(&mut self, now: Time, rate_permille: u32) {
        self.disturb(now, self.shows(now), rate_permille);
    }

    /// Moves the clock forward by `ahead_us` and back by `back_us`.
    pub(crate) fn jump(&mut self, now: Time, ahead_us: u64, back_us: u64) {
        let shows = self.shows(now).0.saturating_add(ahead_us);
        self.disturb(
            now,
            Time(shows.saturating_sub(back_us)),
            self.rate_permille(),
        );
    }

    /// Restores the nominal rate, continuing from the highest local time reached so far.
    pub(crate) fn set_right(&mut self, now: Time) {
        let latest = self.0.as_ref().map_or(now, |skew| skew.latest);
        self.disturb(now, self.shows(now).max(latest), RIGHT);
    }

    fn disturb(&mut self, since: Time, showed: Time, rate_permille: u32) {
        let right = rate_permille == RIGHT && showed == since;
        let before = self.0.as_ref().map_or(since, |skew| skew.latest);
        let latest = before.max(self.shows(since)).max(showed);
        self.0 = (!right).then(|| {
            Box::new(Skew {
                since,
                showed,
                rate_permille,
                latest,
            })
        });
    }
}

impl Skew {
    fn shows(&self, now: Time) -> Time {
        let passed_us = now.0.saturating_sub(self.since.0);
        let shown_us = passed_us.saturating_mul(u64::from(self.rate_permille)) / u64::from(RIGHT);
        self.showed.after_us(shown_us)
    }

    fn when(&self, shown: Time) -> Option<Time> {
        let missing_us = shown.0.saturating_sub(self.showed.0);
        if missing_us == 0 {
            return Some(self.since);
        }
        let wait_us = missing_us
            .checked_mul(u64::from(RIGHT))?
            .checked_next_multiple_of(u64::from(self.rate_permille))?
            / u64::from(self.rate_permille);
        Some(self.since.after_us(wait_us))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_shown_when_it_says_so_and_not_before() {
        let mut clock = Clock::default();
        assert_eq!(clock.shows(Time(7)), Time(7));
        for rate in [1, 333, 990, 1_000, 1_001, 1_500, 7_000] {
            clock.jump(Time(1_000), 50, 0);
            clock.set_rate(Time(1_000), rate);
            for shown in (1_050..1_300).chain([5_000_000]) {
                let Some(when) = clock.when(Time(shown)) else {
                    panic!("rate {rate} gets there");
                };
                assert!(clock.shows(when) >= Time(shown), "{rate} {shown}");
                let before = Time(when.0.saturating_sub(1));
                let early = when > Time(1_000) && clock.shows(before) >= Time(shown);
                assert!(!early, "{rate} {shown}");
            }
            clock.set_right(Time(2_000));
        }
    }

    #[test]
    fn a_clock_that_stands_shows_nothing_later() {
        let mut clock = Clock::default();
        clock.set_rate(Time(100), 0);
        assert_eq!(clock.shows(Time(900)), Time(100));
        assert_eq!(clock.when(Time(101)), None);
        clock.set_right(Time(900));
        assert_eq!(clock.when(Time(101)), Some(Time(901)));
        clock.jump(Time(900), 800, 0);
        assert!(clock.is_right(), "it shows the right time again");
        clock.jump(Time(1_000), 0, 500);
        assert_eq!(clock.shows(Time(1_100)), Time(600));
        clock.set_right(Time(1_100));
        assert_eq!(clock.shows(Time(1_100)), Time(1_000), "it got there once");
    }
}
