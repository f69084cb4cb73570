//! The eight stages and their files.

use std::fmt;

use serde::{Deserialize, Serialize};

/// One of the eight stages. Each includes the requirements of all earlier ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(try_from = "u8", into = "u8")]
pub enum Stage {
    /// Elects a leader, and at most one per term.
    Election = 1,
    /// The leader keeps its followers.
    Heartbeats,
    /// A command reaches every log. Only server 1 campaigns.
    Replication,
    /// Every server applies the committed commands. Only server 1 campaigns.
    Commit,
    /// Diverged logs converge. Servers with an outdated log do not campaign.
    Repair,
    /// Nothing committed is lost, whichever server campaigns.
    Restriction,
    /// Terms, votes and entries survive a crash.
    Persistence,
    /// Reads are linearizable.
    Reads,
}

struct Files {
    start: &'static str,
    solution: &'static str,
}

macro_rules! files {
    ($($stage:literal)+) => {
        [$(Files {
            start: include_str!(concat!(env!("OUT_DIR"), "/", $stage, "-start.js")),
            solution: include_str!(concat!(env!("OUT_DIR"), "/", $stage, "-solution.js")),
        }),+]
    };
}

/// The starting file and the solution of each stage, generated from `js/solution.js`.
const FILES: [Files; 8] = files!(1 2 3 4 5 6 7 8);

impl Stage {
    /// All stages, in order.
    pub const ALL: [Stage; 8] = [
        Stage::Election,
        Stage::Heartbeats,
        Stage::Replication,
        Stage::Commit,
        Stage::Repair,
        Stage::Restriction,
        Stage::Persistence,
        Stage::Reads,
    ];

    /// Returns the stage with `number`, from 1 to 8.
    pub fn new(number: u8) -> Option<Stage> {
        Stage::ALL
            .into_iter()
            .find(|stage| stage.number() == number)
    }

    /// Returns the stage's number, from 1 to 8.
    pub fn number(self) -> u8 {
        self as u8
    }

    /// Returns the following stage, unless this is the last.
    pub fn next(self) -> Option<Stage> {
        Stage::new(self.number() + 1)
    }

    /// Returns JavaScript that solves the previous stage and marks the work of this one.
    pub fn starting_file(self) -> &'static str {
        FILES[self as usize - 1].start
    }

    /// Returns JavaScript that passes this stage.
    pub fn solution(self) -> &'static str {
        FILES[self as usize - 1].solution
    }

    /// Returns whether only server 1 campaigns, so that logs never diverge.
    pub fn has_one_leader(self) -> bool {
        matches!(self, Stage::Replication | Stage::Commit)
    }
}

/// Formats the stage's number.
impl fmt::Display for Stage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.number().fmt(f)
    }
}

impl From<Stage> for u8 {
    fn from(stage: Stage) -> u8 {
        stage.number()
    }
}

impl TryFrom<u8> for Stage {
    type Error = &'static str;

    fn try_from(number: u8) -> Result<Stage, Self::Error> {
        Stage::new(number).ok_or("the stages are 1 to 8")
    }
}
