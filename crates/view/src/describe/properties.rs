//! Descriptions of the properties that the simulator checks during a run, such as
//! Election Safety.

use raftworks_check::Property;

use crate::t;

/// Returns `property` in one plain sentence.
pub fn property_meaning(property: Property) -> &'static str {
    match property {
        Property::ElectionSafety => t!("property-election-safety"),
        Property::OneVotePerTerm => t!("property-one-vote-per-term"),
        Property::VoteDurable => t!("property-vote-durable"),
        Property::UpToDateVote => t!("property-up-to-date-vote"),
        Property::LeadershipQuorum => t!("property-leadership-quorum"),
        Property::TermMonotonicity => t!("property-term-monotonicity"),
        Property::LeaderAppendOnly => t!("property-leader-append-only"),
        Property::LogMatching => t!("property-log-matching"),
        Property::CommitJustified => t!("property-commit-justified"),
        Property::CommitConsistent => t!("property-commit-consistent"),
        Property::LeaderCompleteness => t!("property-leader-completeness"),
        Property::NoCommittedTruncation => t!("property-no-committed-truncation"),
        Property::StateMachineSafety => t!("property-state-machine-safety"),
        Property::IndexOrder => t!("property-index-order"),
        Property::AckTruthful => t!("property-ack-truthful"),
        Property::MatchTruthful => t!("property-match-truthful"),
        Property::AppendsFromLeaders => t!("property-appends-from-leaders"),
        Property::ConfigurationRules => t!("property-configuration-rules"),
        Property::OverlapHazard => t!("property-overlap-hazard"),
        Property::SnapshotConsistency => t!("property-snapshot-consistency"),
        Property::ExactlyOnce => t!("property-exactly-once"),
        Property::RealTimeOrder => t!("property-real-time-order"),
        Property::Linearizability => t!("property-linearizability"),
        Property::RunsOn => t!("property-runs-on"),
        Property::ElectionRules => t!("property-election-rules"),
        Property::ReplicationRules => t!("property-replication-rules"),
        Property::ReadRules => t!("property-read-and-lease-rules"),
        Property::StorageRules => t!("property-storage-rules"),
        Property::TimersAndLimits => t!("property-timers-and-limits"),
        Property::ApiContract => t!("property-api-contract"),
    }
}
