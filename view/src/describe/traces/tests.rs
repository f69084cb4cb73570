//! What is said of traces, in every language.

use super::*;
use crate::describe::tests::{in_german, numbers};

/// English is the language of the command line: what it says and what the page says
/// of a breach is the same.
#[test]
fn a_breach_is_said_alike_on_the_command_line_and_in_all_languages() {
    let name = |text: &str| text.into();
    let (server, other) = (name("s7"), name("s8"));
    for seen in [
        ViolationEvidence::TwoLeaders {
            term: 3,
            first: name("s7"),
            second: name("s8"),
        },
        ViolationEvidence::TwoVotes {
            server: name("s1"),
            term: 3,
            first: name("s7"),
            second: name("s8"),
        },
        ViolationEvidence::TermDecreased {
            server: name("s7"),
            before: 5,
            term: 4,
        },
        ViolationEvidence::LeaderRemovedEntry {
            server: name("s7"),
            term: 3,
            index: 9,
        },
        ViolationEvidence::LogsDiffer {
            server: name("s7"),
            index: 9,
            term: 3,
            before: 1,
            elsewhere: 2,
        },
        ViolationEvidence::LeaderMissingEntry {
            server: name("s7"),
            term: 3,
            index: 9,
            in_term: 2,
        },
        ViolationEvidence::CommitsDiffer {
            server,
            index: 9,
            term: 3,
            other,
            other_term: 2,
        },
        ViolationEvidence::CommitDecreased {
            server: name("s7"),
            before: 5,
            commit: 4,
        },
        ViolationEvidence::CommitBeyondLog {
            server: name("s7"),
            commit: 5,
            last: 4,
        },
        ViolationEvidence::AppliedNotCommitted {
            server: name("s7"),
            applied: 5,
            commit: 4,
        },
        ViolationEvidence::NotElected {
            server: name("s7"),
            term: 3,
            without: vec![name("s8")],
            voters: 2,
        },
        ViolationEvidence::NotOnMajority {
            server: name("s7"),
            index: 4,
            without: vec![name("s8")],
            voters: 2,
        },
        ViolationEvidence::AppliedDecreased {
            server: name("s7"),
            before: 5,
            applied: 4,
        },
        ViolationEvidence::AppliedDiffer {
            server: name("s7"),
            index: 9,
            other: name("s8"),
        },
    ] {
        assert_eq!(evidence(&seen), seen.to_string());
        let german = in_german(|| evidence(&seen));
        assert_ne!(german, seen.to_string());
        assert_eq!(numbers(&german), numbers(&seen.to_string()), "{german}");
    }
    for claim in raftworks_sim::trace::INVARIANTS {
        assert!(
            not_judged(claim).ends_with(claim.required_data()),
            "{}",
            claim.name()
        );
    }
}
