//! The playback speeds that the user or an embed can choose.

use raftworks_scenario::Scenario;

use crate::i18n::decimal;
use crate::t;

/// Minimum fixed rate, in virtual seconds per second.
const MIN_RATE: f64 = 0.001;
/// Maximum fixed rate, in virtual seconds per second.
const MAX_RATE: f64 = 100.0;
/// The playback time of a scenario that has an `application`, in seconds.
const APPLICATION_PLAYBACK_S: u64 = 14;

/// A multiple of the [`Pacer`](super::Pacer)'s own speed, or a fixed rate.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub enum Speed {
    /// ½×.
    Half,
    /// 1×, at which an important message takes a second.
    #[default]
    Normal,
    /// 2×.
    Double,
    /// 4×.
    Quadruple,
    /// This many virtual seconds per second. Only a timed caption holds the clock.
    Fixed(f64),
}

impl Speed {
    /// One virtual second per second.
    pub const REAL_TIME: Speed = Speed::Fixed(1.0);

    /// The speeds that the user is offered, slowest first.
    pub const CHOICES: [Speed; 5] = [
        Speed::Half,
        Speed::Normal,
        Speed::Double,
        Speed::Quadruple,
        Speed::REAL_TIME,
    ];

    /// Returns the supported fixed rate that is closest to `rate`, or 1× if that is NaN.
    pub fn fixed(rate: f64) -> Speed {
        let rate = Speed::Fixed(rate).fixed_rate();
        rate.map_or(Speed::Normal, Speed::Fixed)
    }

    /// Returns the speed that suits `scenario` in an embed's default view.
    ///
    /// An `application` compares how long Raft and a CRDT take, which needs an even clock. Its
    /// drawing has no words or labels to wait for.
    pub fn for_scenario(scenario: &Scenario) -> Speed {
        if scenario.cluster.application.is_none() {
            return Speed::Normal;
        }
        Speed::fixed((scenario.until.0 / APPLICATION_PLAYBACK_S) as f64 / 1e6)
    }

    /// Returns the virtual seconds per second, if they are fixed.
    pub fn fixed_rate(self) -> Option<f64> {
        match self {
            Speed::Fixed(rate) if !rate.is_nan() => Some(rate.clamp(MIN_RATE, MAX_RATE)),
            _ => None,
        }
    }

    /// Returns the next faster choice, if there is one.
    #[must_use]
    pub fn faster(self) -> Speed {
        match self {
            Speed::Half => Speed::Normal,
            Speed::Normal => Speed::Double,
            Speed::Double => Speed::Quadruple,
            Speed::Quadruple => Speed::REAL_TIME,
            Speed::Fixed(rate) => Speed::Fixed(rate.max(1.0)),
        }
    }

    /// Returns the next slower choice, if there is one.
    #[must_use]
    pub fn slower(self) -> Speed {
        match self {
            Speed::Half | Speed::Normal => Speed::Half,
            Speed::Double => Speed::Normal,
            Speed::Quadruple => Speed::Double,
            Speed::Fixed(rate) if rate > 1.0 => Speed::REAL_TIME,
            Speed::Fixed(rate) if rate < 1.0 => Speed::Normal,
            Speed::Fixed(_) => Speed::Quadruple,
        }
    }

    /// Returns the name of the speed, such as "2×" or "real time".
    pub fn label(self) -> String {
        match self {
            Speed::Half => "½×".to_owned(),
            Speed::Normal => "1×".to_owned(),
            Speed::Double => "2×".to_owned(),
            Speed::Quadruple => "4×".to_owned(),
            Speed::Fixed(rate) if rate > 1.0 => t!("player-faster", speed = decimal(rate, 3)),
            Speed::Fixed(rate) if rate < 1.0 => t!("player-slower", times = decimal(1.0 / rate, 1)),
            Speed::Fixed(_) => t!("player-real-time").to_owned(),
        }
    }

    /// Returns the screen time per unit of wall-clock time.
    pub(super) fn screen_factor(self) -> f64 {
        match self {
            Speed::Half => 0.5,
            Speed::Normal | Speed::Fixed(_) => 1.0,
            Speed::Double => 2.0,
            Speed::Quadruple => 4.0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn faster_and_slower_walk_through_the_choices() {
        for pair in Speed::CHOICES.windows(2) {
            assert_eq!((pair[0].faster(), pair[1].slower()), (pair[1], pair[0]));
        }
        assert_eq!(Speed::Half.slower(), Speed::Half);
        assert_eq!(Speed::REAL_TIME.faster(), Speed::REAL_TIME);
    }

    #[test]
    fn any_number_gives_a_supported_speed_with_a_name() {
        let table = [
            (f64::NAN, "1×"),
            (0.05, "20× slower"),
            (1.0, "real time"),
            (f64::INFINITY, "100× faster"),
        ];
        for (rate, label) in table {
            assert_eq!(Speed::fixed(rate).label(), label);
        }
        assert_eq!(Speed::fixed(-1.0), Speed::Fixed(MIN_RATE));
    }
}
