//! Finds the lines that cannot test what they say, whatever the seed.
//!
//! ```
//! use raftworks_scenario::{Scenario, flaws};
//!
//! let scenario = Scenario::parse("at 1s crash 2 followers\nexpect never term=2 from 0s to 2s");
//! let lines: Vec<u32> = flaws(&scenario.unwrap(), &[]).iter().map(|flaw| flaw.line).collect();
//! assert_eq!(lines, [1, 2]);
//! ```

mod keys;
mod lists;

use raftworks_sim::Action;

pub use self::lists::MisleadingList;
use crate::Scenario;

/// A valid line that cannot test what it says.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Flaw {
    /// Line number, starting at 1.
    pub line: u32,
    /// Whether the line is an expectation, as opposed to a step.
    pub is_expectation: bool,
    /// The word to point at.
    pub word: String,
    /// The problem, and the text to write instead.
    pub reason: String,
}

/// Returns the flaws of the steps, followed by those of the expectations. A line has at most one.
///
/// `user_actions` are those that a run adds to the steps, since they may write keys too.
pub fn flaws(scenario: &Scenario, user_actions: &[Action]) -> Vec<Flaw> {
    let mut flaws: Vec<Flaw> = Vec::new();
    for step in &scenario.steps {
        // A line with `<->` has a step for each direction.
        if flaws.last().is_none_or(|last| last.line != step.line)
            && let Some(list) = MisleadingList::in_step(step)
        {
            flaws.push(list.flaw(step.line, false));
        }
    }

    let writers = keys::Writers::new(scenario, user_actions);
    for expectation in &scenario.expectations {
        let list = MisleadingList::in_condition(&expectation.condition);
        let flaw = list.map(|list| list.flaw(expectation.line, true));
        flaws.extend(writers.flaw(expectation).or(flaw));
    }
    flaws
}
