//! Descriptions of the properties that the simulator checks during a run, such as
//! Election Safety.

use raftworks_check::Property;

use crate::t;

/// Description of a property.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PropertyText {
    /// The property in one sentence.
    pub meaning: &'static str,
    /// Search keywords: the symptoms of a violation.
    pub keywords: &'static str,
}

/// Looks up a [`PropertyText`] by message id.
macro_rules! property_text {
    ($id:literal) => {
        PropertyText {
            meaning: t!($id),
            keywords: t!(concat!($id, ".also")),
        }
    };
}

/// Returns the description of `property`.
pub fn property_text(property: Property) -> PropertyText {
    match property {
        Property::ElectionSafety => property_text!("property-election-safety"),
        Property::OneVotePerTerm => property_text!("property-one-vote-per-term"),
        Property::VoteDurable => property_text!("property-vote-durable"),
        Property::UpToDateVote => property_text!("property-up-to-date-vote"),
        Property::LeadershipQuorum => property_text!("property-leadership-quorum"),
        Property::TermMonotonicity => property_text!("property-term-monotonicity"),
        Property::LeaderAppendOnly => property_text!("property-leader-append-only"),
        Property::LogMatching => property_text!("property-log-matching"),
        Property::CommitJustified => property_text!("property-commit-justified"),
        Property::CommitConsistent => property_text!("property-commit-consistent"),
        Property::LeaderCompleteness => property_text!("property-leader-completeness"),
        Property::NoCommittedTruncation => property_text!("property-no-committed-truncation"),
        Property::StateMachineSafety => property_text!("property-state-machine-safety"),
        Property::IndexOrder => property_text!("property-index-order"),
        Property::AckTruthful => property_text!("property-ack-truthful"),
        Property::MatchTruthful => property_text!("property-match-truthful"),
        Property::AppendsFromLeaders => property_text!("property-appends-from-leaders"),
        Property::ConfigurationRules => property_text!("property-configuration-rules"),
        Property::OverlapHazard => property_text!("property-overlap-hazard"),
        Property::SnapshotConsistency => property_text!("property-snapshot-consistency"),
        Property::ExactlyOnce => property_text!("property-exactly-once"),
        Property::RealTimeOrder => property_text!("property-real-time-order"),
        Property::Linearizability => property_text!("property-linearizability"),
        Property::RunsOn => property_text!("property-runs-on"),
        Property::ElectionRules => property_text!("property-election-rules"),
        Property::ReplicationRules => property_text!("property-replication-rules"),
        Property::ReadRules => property_text!("property-read-and-lease-rules"),
        Property::StorageRules => property_text!("property-storage-rules"),
        Property::TimersAndLimits => property_text!("property-timers-and-limits"),
        Property::ApiContract => property_text!("property-api-contract"),
    }
}
