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
        Term: "did not move to the term that its input requires",
        Role: "has the wrong role or follows the wrong leader",
        Vote: "granted a vote or pre-vote that it should have refused, or vice versa",
        Campaign: "started an election without cause, or did not start one that was due",
        VoteRequest: "misstated its log, term or reason in a vote request",
        Eligibility: "misjudged whether it is eligible to be leader",
        Transfer: "broke a rule of leadership transfer",
    }
    ReplicationRules {
        Log: "has a log that is inconsistent with its input",
        FollowerCommit: "has a commit index other than the one that the leader's request verified",
        LeaderCommit: "has a commit index other than the one that a quorum acknowledged",
        MatchIndex: "has a match index that differs from the acknowledgements it received",
        Response: "sent a response that matches no request, or left a request unanswered",
        Regression: "misjudged whether a follower has lost data",
        SnapshotProgress: "tracked a follower's snapshot progress incorrectly",
        Witness: "sent a witness too much, or withheld commands from another server",
        Membership: "broke a rule of membership changes",
    }
    ReadRules {
        ReadQuorum: "allowed a read without a valid lease or a confirmation of leadership",
        ReadIndex: "allowed a read at too low an index",
        ReadOutcome: "reused a read ID, or finished a read twice",
        LeaseLength: "claims a longer lease than a quorum granted",
        LeaseTransfer: "claims a lease despite a leadership transfer",
        LeaseExclusive: "was elected while an earlier leader's lease was valid",
    }
    StorageRules {
        Write: "changed its term, vote, log or snapshot without writing the change",
        Durable: "tracked the durable part of its log incorrectly",
        Recovery: "started with a state that differs from its disk",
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
