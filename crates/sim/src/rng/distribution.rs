//! Distributions of random delays, such as network and disk latency.

/// A probability distribution of delays, in microseconds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DelayDistribution {
    /// The lower bound. For a log-normal distribution, about one sample in six is shorter.
    pub min_us: u64,
    /// The upper bound. For a log-normal distribution, about one sample in six is longer.
    pub max_us: u64,
    /// The shape of the distribution.
    pub shape: DistributionShape,
}

/// The shape of a [`DelayDistribution`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DistributionShape {
    /// All delays between the bounds are equally likely.
    Uniform,
    /// Two thirds of the samples lie between the bounds, and one sixth in a long tail above them.
    LogNormal,
}

impl DelayDistribution {
    /// Creates a constant delay.
    pub const fn exactly(us: u64) -> DelayDistribution {
        DelayDistribution {
            min_us: us,
            max_us: us,
            shape: DistributionShape::Uniform,
        }
    }

    /// Creates a uniform distribution over `min_us..=max_us`.
    pub const fn between(min_us: u64, max_us: u64) -> DelayDistribution {
        DelayDistribution {
            min_us,
            max_us,
            shape: DistributionShape::Uniform,
        }
    }

    /// Creates a log-normal distribution with two thirds of its samples between the bounds.
    pub const fn log_normal(min_us: u64, max_us: u64) -> DelayDistribution {
        DelayDistribution {
            min_us,
            max_us,
            shape: DistributionShape::LogNormal,
        }
    }
}
