//! The promises of the Raft library that the monitor checks, grouped by property.

use crate::safety::Property;

/// Generates [`Promise`] and its accessors from one table.
macro_rules! promises {
    ($($property:ident { $($promise:ident: $breach:literal,)+ })+) => {
        /// A documented behavior of a single server. Each variant describes a server that broke it.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum Promise {
            $($(#[doc = concat!("The server ", $breach, ".")] $promise,)+)+
        }

        impl Promise {
            /// All promises, ordered by property.
            pub const ALL: &[Promise] = &[$($(Promise::$promise,)+)+];

            /// Returns the property that the promise is part of.
            pub const fn property(self) -> Property {
                match self {
                    $($(Promise::$promise)|+ => Property::$property,)+
                }
            }

            /// Describes a breach, as a phrase that follows the server's name.
            pub(crate) fn breach(self) -> &'static str {
                match self {
                    $($(Promise::$promise => $breach,)+)+
                }
            }
        }
    };
}

promises! {
    ElectionRules {
        Term: "has the wrong term after processing an input",
        Role: "has the wrong role or follows the wrong leader",
        Vote: "granted a vote or pre-vote that it should have refused, or vice versa",
        Campaign: "started an unexpected election, or failed to start one when required",
        VoteRequest: "sent a vote request with the wrong log position, term or reason",
        Eligibility: "incorrectly determined whether it is eligible to be leader",
        Transfer: "violated the leadership transfer protocol",
    }
    ReplicationRules {
        Log: "has the wrong log after processing an input",
        FollowerCommit: "has a commit index that is inconsistent with the leader's AppendEntries request",
        LeaderCommit: "has a commit index that is inconsistent with the acknowledgments it received",
        MatchIndex: "has a matchIndex that is inconsistent with the acknowledgments it received",
        Response: "sent a response that matches no request, or left a request unanswered",
        Regression: "incorrectly determined whether a follower has lost data",
        SnapshotProgress: "tracked a follower's snapshot progress incorrectly",
        Membership: "violated the membership change protocol",
    }
    ReadRules {
        ReadQuorum: "allowed a read without holding a valid lease or confirming its leadership",
        ReadIndex: "allowed a read with a read index that is too low",
        ReadOutcome: "reused a read ID, or completed a read twice",
        LeaseLength: "holds a lease beyond the period granted by the quorum",
        LeaseTransfer: "still holds a lease after starting a leadership transfer",
        LeaseExclusive: "was elected while an earlier leader's lease was valid",
    }
    StorageRules {
        Write: "changed its term, vote, log or snapshot without writing the change to disk",
        Durable: "incorrectly tracked which log entries are durable",
        Recovery: "did not correctly restore its persistent state on startup",
        Chunk: "stored a received snapshot incorrectly",
        SnapshotDurable: "sent or acknowledged part of a snapshot before it was durable",
        Compaction: "compacted the wrong range of log entries",
        Apply: "applied entries too early, or did not apply entries that were ready",
    }
    TimersAndLimits {
        Timer: "set the wrong deadline for its election or heartbeat timer",
        Heartbeat: "did not send a heartbeat to every member",
        StepDown: "stepped down unexpectedly, or failed to step down when required",
        Timeout: "timed out a read or leadership transfer too early or too late",
        Admission: "accepted a request that it should have refused, or vice versa",
        SnapshotSlot: "delayed sending a snapshot even though a transfer slot was free",
        FlowControl: "exceeded its flow control limits",
        Retransmission: "sent the same data again although no response had reported it missing",
    }
}
