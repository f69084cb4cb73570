//! The promises of the Raft library that the monitor checks, grouped by property.

use crate::check::safety::Property;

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
        Campaign: "started an election without cause, or did not start one that was due",
        VoteRequest: "sent a vote request with the wrong log position, term or reason",
        Eligibility: "misjudged whether it is eligible to be leader",
        Transfer: "violated the leadership transfer protocol",
    }
    ReplicationRules {
        Log: "has the wrong log after processing an input",
        FollowerCommit: "has a commit index that does not match the leader's request",
        LeaderCommit: "has a commit index that does not match what a quorum acknowledged",
        MatchIndex: "has a matchIndex that is inconsistent with the acknowledgements it received",
        Response: "sent a response that matches no request, or left a request unanswered",
        Regression: "misjudged whether a follower has lost data",
        SnapshotProgress: "tracked a follower's snapshot progress incorrectly",
        Witness: "sent unnecessary data to a witness, or withheld commands from a non-witness",
        Membership: "violated the membership change protocol",
    }
    ReadRules {
        ReadQuorum: "allowed a read without a valid lease or a confirmation of leadership",
        ReadIndex: "allowed a read with a read index that is too low",
        ReadOutcome: "reused a read ID, or finished a read twice",
        LeaseLength: "claims a longer lease than a quorum granted",
        LeaseTransfer: "claims a lease despite a leadership transfer",
        LeaseExclusive: "was elected while an earlier leader's lease was valid",
    }
    StorageRules {
        Write: "changed its term, vote, log or snapshot without writing the change to disk",
        Durable: "tracked the durable part of its log incorrectly",
        Recovery: "started with a state that differs from the state on its disk",
        Chunk: "stored a received snapshot incorrectly",
        SnapshotDurable: "sent or acknowledged part of a snapshot before it was durable",
        Compaction: "compacted the wrong part of its log",
        Apply: "applied entries too early, or did not apply entries that were ready",
    }
    TimersAndLimits {
        Timer: "set its election or heartbeat timer to the wrong time",
        Heartbeat: "did not send a heartbeat to every member",
        StepDown: "stepped down without cause, or did not step down when it had to",
        Timeout: "timed out a read or leadership transfer too early or too late",
        Admission: "accepted a request that it should have refused, or vice versa",
        SnapshotSlot: "made a follower wait for a snapshot although a transfer slot was free",
        FlowControl: "sent more than its limits allow",
    }
}
