//! Computes how fast the playground plays a run, that is, how much simulated time passes in a given
//! amount of wall-clock time.
//!
//! Speeds are in simulated seconds per wall-clock second. The functions are pure, so they can be
//! tested without a browser.

/// Minimum playback speed, five orders of magnitude below [`MAX_SPEED`].
const MIN_SPEED: f64 = 0.001;
/// Maximum playback speed.
pub const MAX_SPEED: f64 = 100.0;
/// Default playback speed, at which an election takes a few seconds.
pub const DEFAULT_SPEED: f64 = 0.05;
/// The playback time of a scenario that has an `application`, in wall-clock seconds.
pub const APPLICATION_PLAYBACK_S: u64 = 14;

/// Returns the speed at which a scenario that has an `application` plays.
pub fn application_speed(scenario: &raftworks_scenario::Scenario) -> f64 {
    (scenario.until.0 / APPLICATION_PLAYBACK_S) as f64 / 1e6
}

/// The policy that determines the playback speed.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum PlaybackRate {
    /// Adapts the speed to the length of each step or, if captions are timed, to their reading time.
    Reading,
    /// A constant speed, in simulated seconds per second.
    Fixed(f64),
}

/// The preset speeds offered to the user.
pub const PRESET_SPEEDS: [f64; 5] = [0.005, 0.02, DEFAULT_SPEED, 0.2, 1.0];

/// Maximum speed at reading pace, so that the animation can still be followed.
const MAX_READING_SPEED: f64 = 0.25;
/// Minimum speed at reading pace.
const MIN_READING_SPEED: f64 = 0.004;

/// Returns the speed at which the `until_next_us` before the next caption take `reading_ms` of
/// wall-clock time, clamped to a watchable range.
pub fn reading_speed(until_next_us: u64, reading_ms: f64) -> f64 {
    let speed = until_next_us as f64 / 1_000.0 / reading_ms;
    speed.clamp(MIN_READING_SPEED, MAX_READING_SPEED)
}

/// Maximum wall-clock time counted per frame, in milliseconds. It keeps the run from jumping after
/// the browser tab was in the background or the machine stalled.
const MAX_STEP_MS: f64 = 100.0;

/// Returns the simulated microseconds that pass in a frame of `wall_ms` milliseconds. A frame
/// counts as at most 100 ms.
pub fn advance_us(wall_ms: f64, speed: f64) -> f64 {
    wall_ms.clamp(0.0, MAX_STEP_MS) * 1_000.0 * speed
}

/// Clamps `speed` to the supported range. NaN and infinities become [`DEFAULT_SPEED`].
pub fn clamp_speed(speed: f64) -> f64 {
    if speed.is_finite() {
        speed.clamp(MIN_SPEED, MAX_SPEED)
    } else {
        DEFAULT_SPEED
    }
}

/// Number of steps on the logarithmic speed slider: ten per power of ten.
pub const SLIDER_STEPS: u32 = 50;

/// Ten logarithmically spaced steps within a power of ten, rounded to two digits.
const DECADE: [f64; 10] = [1.0, 1.3, 1.6, 2.0, 2.5, 3.2, 4.0, 5.0, 6.3, 8.0];

/// Returns the speed at a slider position.
pub fn slider_to_speed(step: u32) -> f64 {
    let decade = match step / 10 {
        0 => 0.001,
        1 => 0.01,
        2 => 0.1,
        3 => 1.0,
        _ => 10.0,
    };
    if step >= SLIDER_STEPS {
        return MAX_SPEED;
    }
    DECADE[(step % 10) as usize] * decade
}

/// Returns the lowest slider position whose speed is at least `speed`, or the last position.
pub fn speed_to_slider(speed: f64) -> u32 {
    let epsilon = 1e-9;
    let above = (0..=SLIDER_STEPS).find(|&step| slider_to_speed(step) >= speed - epsilon);
    above.unwrap_or(SLIDER_STEPS)
}

/// Returns the next faster or slower speed in the 1-2-5 series, within the supported range.
pub fn next_speed(speed: f64, faster: bool) -> f64 {
    const STEPS: [f64; 16] = [
        0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 20.0, 50.0,
        100.0,
    ];
    let epsilon = 1e-9;
    if faster {
        let next = STEPS.into_iter().find(|&step| step > speed + epsilon);
        next.unwrap_or(MAX_SPEED)
    } else {
        let next = STEPS.into_iter().rev().find(|&step| step < speed - epsilon);
        next.unwrap_or(MIN_SPEED)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn close(a: f64, b: f64) -> bool {
        (a - b).abs() < 1e-9
    }

    #[test]
    fn frame_advances_time_and_stall_is_capped() {
        assert!(close(advance_us(16.0, 0.05), 800.0));
        assert!(close(advance_us(60_000.0, 1.0), 100_000.0));
        assert!(close(advance_us(-5.0, 1.0), 0.0));
    }

    #[test]
    fn slider_covers_speed_range_and_round_trips() {
        assert!(
            close(slider_to_speed(0), MIN_SPEED) && close(slider_to_speed(SLIDER_STEPS), MAX_SPEED)
        );
        assert!((0..SLIDER_STEPS).all(|step| slider_to_speed(step) < slider_to_speed(step + 1)));
        for step in 0..=SLIDER_STEPS {
            assert_eq!(speed_to_slider(slider_to_speed(step)), step);
        }
        assert!(close(clamp_speed(f64::NAN), DEFAULT_SPEED));
        assert!(close(clamp_speed(1e9), MAX_SPEED));
    }

    #[test]
    fn next_speed_steps_within_bounds() {
        assert!(close(next_speed(0.05, true), 0.1));
        assert!(close(next_speed(0.05, false), 0.02));
        assert!(close(next_speed(0.03, true), 0.05));
        assert!(close(next_speed(10.0, true), 20.0));
        assert!(close(next_speed(100.0, true), 100.0));
        assert!(close(next_speed(0.001, false), 0.001));
    }
}
