//! What is said of traces, in every language.

use super::*;
use crate::words::tests::{in_german, numbers};

/// English is the language of the command line: what it says and what the page says
/// of a breach is the same.
#[test]
fn a_breach_is_said_alike_on_the_command_line_and_in_all_languages() {
    let name = |text: &str| text.into();
    let (server, other) = (name("s7"), name("s8"));
    for seen in [
        Evidence::TwoLeaders {
            term: 3,
            first: name("s7"),
            second: name("s8"),
        },
        Evidence::TwoVotes {
            server: name("s1"),
            term: 3,
            first: name("s7"),
            second: name("s8"),
        },
        Evidence::OlderTerm {
            server: name("s7"),
            before: 5,
            term: 4,
        },
        Evidence::LeaderRemoved {
            server: name("s7"),
            term: 3,
            index: 9,
        },
        Evidence::LogsDiffer {
            server: name("s7"),
            index: 9,
            term: 3,
            before: 1,
            elsewhere: 2,
        },
        Evidence::LeaderLacks {
            server: name("s7"),
            term: 3,
            index: 9,
            in_term: 2,
        },
        Evidence::CommitsDiffer {
            server,
            index: 9,
            term: 3,
            other,
            other_term: 2,
        },
        Evidence::CommitFell {
            server: name("s7"),
            before: 5,
            commit: 4,
        },
        Evidence::CommittedNotThere {
            server: name("s7"),
            commit: 5,
            last: 4,
        },
        Evidence::AppliedNotCommitted {
            server: name("s7"),
            applied: 5,
            commit: 4,
        },
        Evidence::NotElected {
            server: name("s7"),
            term: 3,
            without: vec![name("s8")],
            voters: 2,
        },
        Evidence::NotOnMajority {
            server: name("s7"),
            index: 4,
            without: vec![name("s8")],
            voters: 2,
        },
        Evidence::AppliedFell {
            server: name("s7"),
            before: 5,
            applied: 4,
        },
        Evidence::AppliedDiffer {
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
    for claim in raftworks_sim::trace::CLAIMS {
        assert!(
            not_judged(claim).ends_with(claim.needs()),
            "{}",
            claim.name()
        );
    }
}
