//! Defines the events that the etcd/raft library logs so that its executions can be checked against
//! its TLA+ specification. The field names match etcd's JSON.

use std::sync::Arc;

use raftworks_core::{Configuration, Members, ServerId, Term};
#[cfg(feature = "report")]
use serde::Serialize;

use super::observation::ObservedVoters;

/// One event in an etcd/raft trace.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "report", derive(Serialize))]
pub struct EtcdEvent {
    /// Event name, such as `BecomeLeader`.
    pub name: &'static str,
    /// ID of the server at which the event occurred.
    pub nid: String,
    /// The server's `HardState`.
    pub state: EtcdState,
    /// The server's role, such as `StateFollower`.
    pub role: &'static str,
    /// Index of the server's last log entry.
    pub log: u64,
    /// The voters and the outgoing voters of the applied configuration.
    pub conf: [Vec<String>; 2],
    /// The voters of the latest appended configuration, which Raftworks uses even before it is
    /// applied. Not serialized.
    #[cfg_attr(feature = "report", serde(skip))]
    pub members: Arc<[ObservedVoters]>,
    /// The message that was sent or received, if any.
    #[cfg_attr(feature = "report", serde(skip_serializing_if = "Option::is_none"))]
    pub msg: Option<EtcdMessage>,
    /// The configuration change that was proposed or applied, if any.
    #[cfg_attr(feature = "report", serde(skip_serializing_if = "Option::is_none"))]
    pub prop: Option<ConfChange>,
}

/// A server's persistent state, called `HardState` in etcd/raft.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "report", derive(Serialize))]
pub struct EtcdState {
    /// Current term.
    pub term: u64,
    /// The candidate voted for in the current term, or `0` for none.
    pub vote: String,
    /// Commit index.
    pub commit: u64,
}

/// A Raft message in etcd/raft's form.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "report", derive(Serialize))]
#[cfg_attr(feature = "report", serde(rename_all = "camelCase"))]
pub struct EtcdMessage {
    /// Message type, such as `MsgApp`.
    #[cfg_attr(feature = "report", serde(rename = "type"))]
    pub kind: &'static str,
    /// The sender's term.
    pub term: u64,
    /// ID of the sender.
    pub from: String,
    /// ID of the receiver.
    pub to: String,
    /// Number of entries or, for a snapshot, its last index.
    pub entries: u64,
    /// Term of the entry at `index` or, in a rejection, at `reject_hint`.
    pub log_term: u64,
    /// Index of the entry preceding the new ones, of a candidate's last entry, or of the entry
    /// being acknowledged or rejected.
    pub index: u64,
    /// The sender's commit index.
    pub commit: u64,
    /// Always `0`, as in etcd/raft.
    pub vote: String,
    /// Whether the message is a rejection.
    pub reject: bool,
    /// In a rejection, the index that the leader should probe next.
    pub reject_hint: u64,
}

impl EtcdMessage {
    pub(super) fn new(kind: &'static str, term: Term, from: ServerId, to: ServerId) -> EtcdMessage {
        EtcdMessage {
            kind,
            term: term.0,
            from: from.to_string(),
            to: to.to_string(),
            entries: 0,
            log_term: 0,
            index: 0,
            commit: 0,
            vote: "0".to_owned(),
            reject: false,
            reject_hint: 0,
        }
    }
}

/// The `prop` object of a configuration event.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "report", derive(Serialize))]
pub struct ConfChange {
    /// The configuration change.
    pub cc: ConfChangeBody,
}

/// The contents of a configuration change.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "report", derive(Serialize))]
pub struct ConfChangeBody {
    /// The servers whose membership changes.
    #[cfg_attr(feature = "report", serde(skip_serializing_if = "Vec::is_empty"))]
    pub changes: Vec<SingleChange>,
    /// The voters after the change.
    #[cfg_attr(feature = "report", serde(skip_serializing_if = "Vec::is_empty"))]
    pub newconf: Vec<String>,
}

/// A change to one server's membership.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "report", derive(Serialize))]
pub struct SingleChange {
    /// ID of the server.
    pub nid: String,
    /// `AddNewServer`, `AddLearner` or `RemoveServer`.
    pub action: &'static str,
}

impl ConfChange {
    pub(super) fn new(changes: Vec<SingleChange>, newconf: Vec<String>) -> ConfChange {
        ConfChange {
            cc: ConfChangeBody { changes, newconf },
        }
    }
}

/// Returns the IDs of the voters and of the outgoing voters in `configuration`.
pub(super) fn voter_ids(configuration: &Configuration) -> [Vec<String>; 2] {
    let names = |members: Option<&Members>| {
        let voters = members.map_or(&[][..], Members::voters);
        voters.iter().map(ToString::to_string).collect()
    };
    [
        names(configuration.members()),
        names(configuration.outgoing()),
    ]
}

/// Returns the membership changes from `old` to `new`, ordered by server ID.
pub(super) fn changes_between(old: &Configuration, new: &Configuration) -> Vec<SingleChange> {
    let membership_of = |configuration: &Configuration, id: ServerId| {
        let members = configuration.members();
        let is_voter = members.is_some_and(|members| members.voters().contains(&id));
        let is_learner = members.is_some_and(|members| members.learners().contains(&id));
        (is_voter, is_learner)
    };
    let mut all = old.all();
    all.extend(new.all());
    all.sort_unstable();
    all.dedup();
    let changed = all.into_iter().filter_map(|id| {
        let (before, after) = (membership_of(old, id), membership_of(new, id));
        let action = match after {
            _ if before == after => return None,
            (true, _) => "AddNewServer",
            (false, true) => "AddLearner",
            (false, false) => "RemoveServer",
        };
        Some(SingleChange {
            nid: id.to_string(),
            action,
        })
    });
    changed.collect()
}
