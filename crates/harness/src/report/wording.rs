//! The parts of a report that depend on its reader, who by default is the author of an adapter.

use std::fmt;

use raftworks_check::{Property, Requirement};
use raftworks_sim::external::Capabilities;

/// The reason why a property was not checked. `Display` states it without a remedy.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Unchecked {
    /// The implementation lacks something that the check needs.
    Missing(Requirement),
    /// The implementation replicates no commands.
    ElectionsOnly,
    /// A broken rule kept the simulator from following the state machines.
    Misled,
    /// No run had to recover.
    RecoveryWaived,
    /// No run was seen to recover, and split votes may explain it.
    RecoveryUndecided,
    /// No message was described as a granted vote.
    NoVote,
    /// No status had a vote.
    NoSavedVote,
    /// No message was described as an acknowledgment of an entry.
    NoMatchIndex,
    /// No read was answered outside the log with leases off.
    NoReadWithoutLease,
    /// Reads are declared, but none was answered.
    UnusedReads,
    /// Snapshots are declared, but none was restored.
    UnusedSnapshots,
    /// Membership changes are declared, but the voters never changed.
    UnusedMembership,
    /// The runs gave the check nothing to evaluate.
    NotExercised,
}

/// The advice that a report gives. See [`Harness::wording`](crate::Harness::wording).
pub trait Wording: fmt::Debug + Sync {
    /// Returns the reason with its remedy, if it has one.
    fn unchecked(&self, reason: Unchecked) -> String;

    /// Returns whether the reader has any way to get `property` checked. The text omits it
    /// otherwise.
    fn can_check(&self, property: Property) -> bool;

    /// Returns whether the reader has any way to [report](crate::Io::acknowledge) replies to
    /// clients.
    fn can_acknowledge(&self) -> bool;

    /// Returns the words with which the last line of a pass names what `capabilities` leave
    /// untested.
    fn untested(&self, capabilities: Capabilities) -> Option<String>;

    /// Returns the sentence that follows the election timeouts which a missed deadline assumes.
    fn timeouts_advice(&self) -> &'static str;

    /// Returns the rules of Raft to quote when `property` is violated.
    fn related_rules(&self, property: Property) -> Vec<&'static str>;
}

impl fmt::Display for Unchecked {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Unchecked::Missing(requirement) => return requirement.fmt(f),
            Unchecked::ElectionsOnly => "Only elections were tested.",
            Unchecked::Misled => {
                "After a violated invariant, the simulator could not follow what was applied."
            }
            Unchecked::RecoveryWaived => "Recovery was waived, for the reasons below.",
            Unchecked::RecoveryUndecided => "Recovery is undecided, for the reasons below.",
            Unchecked::NoVote => "No granted vote was seen.",
            Unchecked::NoSavedVote => "No vote was seen to be saved.",
            Unchecked::NoMatchIndex => "No reply was seen to acknowledge an entry.",
            Unchecked::NoReadWithoutLease => {
                "No read was answered outside the log with leases off."
            }
            Unchecked::UnusedReads => "No read was answered outside the log.",
            Unchecked::UnusedSnapshots => "No snapshot was restored.",
            Unchecked::UnusedMembership => "No run ended with changed voters.",
            Unchecked::NotExercised => "Not exercised by these runs.",
        })
    }
}

/// The default wording, whose remedies are changes to the adapter.
#[derive(Debug)]
pub(crate) struct AdapterWording;

impl Wording for AdapterWording {
    fn unchecked(&self, reason: Unchecked) -> String {
        if let Unchecked::Missing(requirement) = reason
            && let Some(capability) = capability(requirement)
        {
            return format!("{reason} Add that, and declare `{capability}`.");
        }

        let remedy = match reason {
            Unchecked::ElectionsOnly => "Remove `elections_only` once commands are replicated.",
            Unchecked::Misled => {
                "Ignoring the invariant does not help. Apply committed entries in order, at their \
                 log indexes."
            }
            Unchecked::NoVote => "Describe each one as a `RequestVoteReply`.",
            Unchecked::NoSavedVote => "The status must include `voted_for`.",
            Unchecked::NoMatchIndex => {
                "Describe each successful `AppendEntriesReply` with its `match_index`."
            }
            Unchecked::UnusedReads | Unchecked::UnusedSnapshots | Unchecked::UnusedMembership => {
                "Implement that, or remove the capability."
            }
            _ => return reason.to_string(),
        };
        format!("{reason} {remedy}")
    }

    fn can_check(&self, _: Property) -> bool {
        true
    }

    fn can_acknowledge(&self) -> bool {
        true
    }

    fn untested(&self, capabilities: Capabilities) -> Option<String> {
        capabilities
            .elections_only
            .then(|| "elections only".to_owned())
    }

    fn timeouts_advice(&self) -> &'static str {
        "If the library can wait longer, as with backoff, declare its full range in `timeouts`."
    }

    fn related_rules(&self, _: Property) -> Vec<&'static str> {
        Vec::new()
    }
}

/// Returns the capability that provides `requirement`, if an adapter can add it.
fn capability(requirement: Requirement) -> Option<&'static str> {
    Some(match requirement {
        Requirement::Status => "reports_status",
        Requirement::Log => "reports_log",
        Requirement::Messages => "reports_messages",
        Requirement::Progress => "reports_progress",
        Requirement::Persistence => "persistence",
        Requirement::Snapshots => "snapshots",
        Requirement::Reads => "reads",
        Requirement::MembershipChanges => "membership",
        _ => return None,
    })
}
