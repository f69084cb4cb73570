//! Parses and manipulates ranges of seeds, such as `0..1000` (the end is excluded). A command such
//! as `raftworks fuzz` runs one simulation for each seed in a range.

use std::fmt;

/// A half-open range of seeds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct SeedRange {
    pub(crate) from: u64,
    pub(crate) to: u64,
}

impl fmt::Display for SeedRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}..{}", self.from, self.to)
    }
}

/// Parses a range such as `0..1000`.
pub(crate) fn parse_seeds(text: &str) -> Result<SeedRange, String> {
    let ends = text.split_once("..");
    let ends = ends.and_then(|(from, to)| Some((from.parse().ok()?, to.parse().ok()?)));
    let seeds = ends.map(|(from, to)| SeedRange { from, to });
    seeds
        .filter(|seeds| seeds.from < seeds.to)
        .ok_or_else(|| "expected a non-empty range such as 0..1000".to_owned())
}

impl SeedRange {
    pub(crate) fn range(self) -> std::ops::Range<u64> {
        self.from..self.to
    }

    pub(crate) fn count(self) -> u64 {
        self.to - self.from
    }

    /// Subtracts the sorted ranges in `done`.
    pub(crate) fn without(self, done: &[SeedRange]) -> SeedRanges {
        let mut remaining = Vec::new();
        let mut from = self.from;
        for range in done {
            if range.from > from && from < self.to {
                let to = range.from.min(self.to);
                remaining.push(SeedRange { from, to });
            }
            from = from.max(range.to);
        }
        if from < self.to {
            remaining.push(SeedRange { from, to: self.to });
        }
        SeedRanges(remaining)
    }
}

/// Sorted, non-overlapping seed ranges.
pub(crate) struct SeedRanges(pub(crate) Vec<SeedRange>);

impl SeedRanges {
    /// Splits the ranges at multiples of `size`.
    pub(crate) fn chunks(self, size: u64) -> impl Iterator<Item = SeedRange> + Send {
        self.0.into_iter().flat_map(move |range| {
            let mut from = range.from;
            std::iter::from_fn(move || {
                if from >= range.to {
                    return None;
                }
                let to = (from - from % size).saturating_add(size).min(range.to);
                let chunk = SeedRange { from, to };
                from = to;
                Some(chunk)
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seeds(from: u64, to: u64) -> SeedRange {
        SeedRange { from, to }
    }

    #[test]
    fn subtracts_ranges_and_aligns_chunks() {
        let all = seeds(5, 30);
        let done = [seeds(0, 7), seeds(10, 12), seeds(28, 40)];
        let remaining = all.without(&done);
        assert_eq!(remaining.0, [seeds(7, 10), seeds(12, 28)]);
        let chunks: Vec<SeedRange> = remaining.chunks(10).collect();
        assert_eq!(chunks, [seeds(7, 10), seeds(12, 20), seeds(20, 28)]);
        assert_eq!(all.without(&[seeds(0, 100)]).0, []);
        assert_eq!(all.without(&[]).0, [all]);
    }

    #[test]
    fn chunking_does_not_overflow_at_u64_max() {
        let last = seeds(u64::MAX - 3, u64::MAX);
        let chunks: Vec<SeedRange> = last.without(&[]).chunks(1000).collect();
        assert_eq!(chunks, [last]);
    }

    #[test]
    fn rejects_empty_and_malformed_ranges() {
        assert_eq!(parse_seeds("3..9"), Ok(seeds(3, 9)));
        for invalid in ["9..3", "3..3", "3", "..", "a..b", "-1..3"] {
            assert!(parse_seeds(invalid).is_err(), "{invalid}");
        }
    }
}
