//! Says what each rule assumes, so that the author of a library can tell a design from a bug.

use raftworks_check::Property;

/// Returns the assumption behind `rule`, as a clause, unless no library can break it as a rule.
pub(super) fn assumption(rule: Property) -> Option<&'static str> {
    Some(match rule {
        Property::ElectionSafety | Property::OneVotePerTerm => {
            "a term alone identifies a leader, and nothing else ranks the candidates of one term"
        }
        Property::VoteDurable | Property::TermMonotonicity => {
            "only the term and vote on its disk keep a restarted server from contradicting itself"
        }
        Property::UpToDateVote | Property::LeaderCompleteness => {
            "a new leader never fetches missing entries from other servers"
        }
        Property::LeadershipQuorum => {
            "a server becomes leader only through votes from a quorum of the reported voters"
        }
        Property::LeaderAppendOnly => "a follower may already have any entry in the leader's log",
        Property::LogMatching => "an index and a term identify an entry and all entries before it",
        Property::CommitJustified => {
            "an entry is safe only once a quorum has stored it, or a later entry, in the term of \
             that entry"
        }
        Property::CommitConsistent | Property::NoCommittedTruncation => {
            "a reported commit index is final, and every copy of a committed entry is needed"
        }
        Property::IndexOrder => {
            "a server reports a commit before it applies the entry, and applies exactly the commands \
             in its reported log"
        }
        Property::AckTruthful | Property::MatchTruthful => {
            "the leader counts every acknowledgment and matchIndex as a durable copy"
        }
        Property::AppendsFromLeaders => "no server relays entries for the leader",
        Property::ConfigurationRules => {
            "a configuration takes effect when it is appended, and only the order of the changes \
             makes their quorums overlap"
        }
        Property::SnapshotConsistency => {
            "a snapshot ends with a committed entry, and never takes a state machine back"
        }
        Property::ReadRules => {
            "only messages that were sent after a read arrived can rule out a newer leader"
        }
        Property::RealTimeOrder => "writes take effect in the order of their log indexes",
        _ => return None,
    })
}

/// Returns advice on how to describe a design in a way that keeps `rule` checked.
pub(super) fn declaration(rule: Property) -> Option<&'static str> {
    Some(match rule {
        Property::CommitJustified => "If less than a majority may commit, declare `commit_quorum`.",
        Property::IndexOrder => {
            "Apply each command with its index in the log, counting entries without a command. \
             If the indexes must differ, do not declare `reports_log` or `reports_progress`."
        }
        Property::ReadRules => "If any read may rely on a lease, declare `always_leases`.",
        Property::AppendsFromLeaders => {
            "If followers send snapshots, declare `snapshots_from_followers`."
        }
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use raftworks_check::{PROPERTIES, PropertyClass, Requirement, Severity};
    use raftworks_sim::external::Capabilities;

    use super::*;

    #[test]
    fn every_rule_that_a_library_can_break_has_an_assumption() {
        for property in PROPERTIES {
            let missing = Requirement::missing_for(property, &Capabilities::NONE);
            let can_break = property.class() == PropertyClass::Rule
                && property.severity() == Severity::Violation
                && missing != Some(Requirement::Core);
            assert_eq!(assumption(property).is_some(), can_break, "{property:?}");
        }
    }
}
