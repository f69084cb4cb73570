//! The recap at the end of the course, which maps Figures 2 and 3 of the paper to the chapters.

use crate::t;

/// One part of the recap, such as the rules of `RequestVote`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RecapSection {
    /// The name of the part, as in the paper.
    pub heading: &'static str,
    /// Each rule or property, with the number of the chapter that explains it.
    pub lines: Vec<(&'static str, usize)>,
}

/// Returns the sections of the recap.
pub fn sections() -> [RecapSection; 6] {
    [
        RecapSection {
            heading: t!("recap-state"),
            lines: vec![
                (t!("recap-term-and-vote"), 2),
                (t!("recap-log"), 3),
                (t!("recap-commit-index"), 4),
                (t!("recap-progress"), 5),
            ],
        },
        RecapSection {
            heading: t!("recap-request-vote"),
            lines: vec![(t!("recap-one-vote"), 2), (t!("recap-up-to-date"), 6)],
        },
        RecapSection {
            heading: t!("recap-append-entries"),
            lines: vec![
                (t!("recap-lower-term"), 8),
                (t!("recap-check"), 3),
                (t!("recap-truncate"), 5),
                (t!("recap-append"), 3),
                (t!("recap-leader-commit"), 4),
            ],
        },
        RecapSection {
            heading: t!("recap-servers"),
            lines: vec![
                (t!("recap-apply"), 3),
                (t!("recap-higher-term"), 1),
                (t!("recap-timeout"), 1),
                (t!("recap-candidate"), 2),
                (t!("recap-outcome"), 2),
                (t!("recap-heartbeats"), 1),
                (t!("recap-command"), 3),
                (t!("recap-retry"), 3),
                (t!("recap-commit"), 7),
            ],
        },
        RecapSection {
            heading: t!("recap-properties"),
            lines: vec![
                (t!("recap-election-safety"), 2),
                (t!("recap-append-only"), 5),
                (t!("recap-log-matching"), 3),
                (t!("recap-completeness"), 6),
                (t!("recap-state-machine-safety"), 7),
            ],
        },
        RecapSection {
            heading: t!("recap-beyond"),
            lines: vec![
                (t!("recap-membership"), 9),
                (t!("recap-snapshots"), 11),
                (t!("recap-reads"), 10),
            ],
        },
    ]
}
