//! Parses and manipulates ranges of seeds, such as `0..1000` (the end is excluded). A command such
//! as `raftworks fuzz` runs one simulation for each seed in a range.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::program::shell_quote;

/// A half-open range of seeds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub(crate) struct SeedRange {
    pub(crate) from: u64,
    pub(crate) to: u64,
}

impl fmt::Display for SeedRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}..{}", self.from, self.to)
    }
}

pub(crate) fn parse_seeds(text: &str) -> Result<SeedRange, String> {
    if let Some((from, to)) = text.split_once("..")
        && let (Ok(from), Ok(to)) = (from.parse::<u64>(), to.parse::<u64>())
        && from < to
    {
        return Ok(SeedRange { from, to });
    }
    Err("expected a non-empty range such as 0..1000".to_owned())
}

/// Returns the command line of this process, changed to run only `seed` and to leave the file of
/// results alone.
pub(super) fn command_for_seed(seed: u64) -> String {
    let seeds = format!("--seeds {seed}..{}", seed + 1);
    let mut arguments = std::env::args_os()
        .skip(1)
        .map(|argument| argument.display().to_string());

    let mut words = vec!["raftworks".to_owned()];
    while let Some(argument) = arguments.next() {
        match argument.split('=').next() {
            Some("--") => break,
            Some("--seeds" | "--json-lines") if !argument.contains('=') => _ = arguments.next(),
            Some("--seeds" | "--json-lines" | "--resume") => {}
            _ => words.push(shell_quote(argument)),
        }
    }
    words.push(seeds);

    // The rest is the program under test, whose options are its own.
    let program: Vec<String> = arguments.map(shell_quote).collect();
    if !program.is_empty() {
        words.push("--".to_owned());
        words.extend(program);
    }
    words.join(" ")
}

impl SeedRange {
    pub(crate) fn range(self) -> std::ops::Range<u64> {
        self.from..self.to
    }

    pub(crate) fn count(self) -> u64 {
        self.to - self.from
    }

    /// Subtracts the sorted ranges in `done`.
    pub(crate) fn without(self, done: &[SeedRange]) -> Vec<SeedRange> {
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
        remaining
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seeds(from: u64, to: u64) -> SeedRange {
        SeedRange { from, to }
    }

    #[test]
    fn subtracts_ranges() {
        let all = seeds(5, 30);
        let done = [seeds(0, 7), seeds(10, 12), seeds(28, 40)];
        let remaining = all.without(&done);
        assert_eq!(remaining, [seeds(7, 10), seeds(12, 28)]);
        assert_eq!(all.without(&[seeds(0, 100)]), []);
        assert_eq!(all.without(&[]), [all]);
    }

    #[test]
    fn rejects_empty_and_malformed_ranges() {
        assert_eq!(parse_seeds("3..9"), Ok(seeds(3, 9)));
        for invalid in ["9..3", "3..3", "3", "..", "a..b", "-1..3"] {
            assert!(parse_seeds(invalid).is_err(), "{invalid}");
        }
    }
}
