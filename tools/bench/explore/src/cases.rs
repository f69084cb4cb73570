//! The cases that the model checker explores. Each case allows only some kinds of fault, because
//! allowing all of them at once would make the state space too large.

use raftworks_core::{Change, ServerId};

use crate::model::{Bounds, RecoverableStates};

/// A named set of bounds to check exhaustively.
pub struct Case {
    pub name: &'static str,
    pub bounds: Bounds,
    /// Whether the case takes minutes and therefore runs only with `--all`.
    pub large: bool,
    /// Depth limit for cases that would otherwise take hours and run out of memory. The limits are
    /// chosen so that a case takes about a minute and at most 7 GB.
    pub max_steps: Option<usize>,
}

const MINIMAL: Bounds = Bounds::MINIMAL;

const REMOVE_THIRD: &[Change] = &[Change::Remove(ServerId(3))];
const REMOVE_AND_ADD_THIRD: &[Change] =
    &[Change::Remove(ServerId(3)), Change::AddVoter(ServerId(3))];
const REMOVE_SECOND: &[Change] = &[Change::Remove(ServerId(2))];

/// Returns all cases, the small ones first.
pub fn cases() -> Vec<Case> {
    let small = |name, bounds| Case {
        name,
        bounds,
        large: false,
        max_steps: None,
    };
    let large = |name, bounds| Case {
        large: true,
        ..small(name, bounds)
    };
    let depth_limited = |max_steps, name, bounds| Case {
        max_steps: Some(max_steps),
        ..large(name, bounds)
    };

    let first_term = Bounds {
        elected: false,
        terms: 1,
        ..MINIMAL
    };

    vec![
        small(
            "all three campaign in the first term",
            Bounds {
                candidates: 3,
                ..first_term.clone()
            },
        ),
        small(
            "two campaign in the first term, and a server crashes",
            Bounds {
                crashes: 1,
                ..first_term.clone()
            },
        ),
        small(
            "a second leader, while the first replicates a command",
            Bounds {
                commands: 1,
                ..MINIMAL
            },
        ),
        small(
            "a second leader, a server crashes, and a message is duplicated",
            Bounds {
                crashes: 1,
                duplicates: 1,
                ..MINIMAL
            },
        ),
        small(
            // Start without a leader. Time does not pass in the model, so followers with a leader
            // would refuse every pre-vote.
            "two campaign in the first term with PreVote",
            Bounds {
                pre_vote: true,
                ..first_term.clone()
            },
        ),
        small(
            "one of three servers crashes; checks recoverability",
            Bounds {
                crashes: 1,
                recoverable: Some(RecoverableStates::default()),
                ..MINIMAL
            },
        ),
        small(
            "one of two is removed, and a server crashes; checks recoverability",
            Bounds {
                servers: 2,
                changes: REMOVE_SECOND,
                crashes: 1,
                recoverable: Some(RecoverableStates::default()),
                ..MINIMAL
            },
        ),
        small(
            "one of three is removed while another one campaigns; checks recoverability",
            Bounds {
                changes: REMOVE_THIRD,
                recoverable: Some(RecoverableStates::default()),
                ..MINIMAL
            },
        ),
        large(
            "one of three is removed, and a server crashes; checks recoverability",
            Bounds {
                changes: REMOVE_THIRD,
                crashes: 1,
                recoverable: Some(RecoverableStates::default()),
                ..MINIMAL
            },
        ),
        large(
            "one of three is removed and added again; checks recoverability",
            Bounds {
                changes: REMOVE_AND_ADD_THIRD,
                recoverable: Some(RecoverableStates::default()),
                ..MINIMAL
            },
        ),
        large(
            "two campaign in the first term, a server crashes, a message is duplicated",
            Bounds {
                crashes: 1,
                duplicates: 1,
                ..first_term.clone()
            },
        ),
        large(
            "a second leader, while the first replicates a command; a message is duplicated",
            Bounds {
                commands: 1,
                duplicates: 1,
                ..MINIMAL
            },
        ),
        large(
            "a second leader, while the first replicates a command; a server crashes",
            Bounds {
                commands: 1,
                crashes: 1,
                ..MINIMAL
            },
        ),
        depth_limited(
            20,
            "three terms and a command",
            Bounds {
                commands: 1,
                terms: 3,
                ..MINIMAL
            },
        ),
        depth_limited(
            18,
            "all three campaign, a command, a crash",
            Bounds {
                candidates: 3,
                commands: 1,
                crashes: 1,
                ..MINIMAL
            },
        ),
        depth_limited(
            9,
            "two commands, a heartbeat, a crash, a duplicate message",
            Bounds {
                commands: 2,
                crashes: 1,
                heartbeats: 1,
                duplicates: 1,
                ..MINIMAL
            },
        ),
        depth_limited(
            22,
            "two terms without an initial leader",
            Bounds {
                terms: 2,
                ..first_term
            },
        ),
    ]
}
