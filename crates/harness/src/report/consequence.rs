//! Says what each rule protects.
//!
//! A rule is usually broken long before a client would notice anything.
//! Tests that look only at the results can pass for years with such a bug.

use raftworks_check::Property;

/// Returns what can follow from a violation of `property`, unless that is the violation itself.
pub(super) fn consequence(property: Property) -> Option<&'static str> {
    Some(match property {
        Property::ElectionSafety => {
            "Two leaders of one term can commit different commands at one index."
        }
        Property::StateMachineSafety => {
            "The servers' states can then differ, so a client's result depends on which one it asks."
        }
        Property::OneVotePerTerm => "If both votes are counted, one term can have two leaders.",
        Property::LeadershipQuorum => {
            "Two candidates can then win the same term, and commit different commands at one index."
        }
        Property::VoteDurable | Property::TermMonotonicity => {
            "A server that loses its term or vote can vote twice in one term, or follow a deposed \
             leader. Two leaders can then commit different commands at one index."
        }
        Property::UpToDateVote => {
            "A candidate that lacks committed entries can then win, and overwrite them."
        }
        Property::LeaderAppendOnly | Property::NoCommittedTruncation => {
            "An entry that was counted toward a majority can then be missing from the next leader's \
             log, which loses an acknowledged command."
        }
        Property::AppendsFromLeaders => {
            "A follower trusts every AppendEntries of its term. It can then replace the leader's \
             entries, or store some that the leader never had."
        }
        Property::LogMatching => {
            "AppendEntries compares only one index and term. It can then accept a log that differs \
             from the leader's, and the servers apply different commands."
        }
        Property::AckTruthful => {
            "The leader then counts on a copy that the server lacks, or would lose in a crash."
        }
        Property::CommitJustified | Property::MatchTruthful => {
            "An entry can then be applied although a later leader may still overwrite it."
        }
        Property::LeaderCompleteness => {
            "This leader can overwrite a command that a client was told is committed."
        }
        Property::SnapshotConsistency => {
            "The snapshot stands in for the log in votes and in AppendEntries, so both can then \
             decide on false grounds."
        }
        Property::ReadRules => {
            "A leader that has been replaced can then return a value that its successor overwrote."
        }
        _ => return None,
    })
}
