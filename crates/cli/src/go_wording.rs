//! Words reports for the students of the Go lab, who have parts and fields instead of an adapter.

use raftworks_harness::{Property, Requirement, Unchecked, Wording};
use raftworks_sim::external::Capabilities;

const SNAPSHOT_RULE: &str = "A follower that installs a snapshot keeps the entries after it if and \
    only if it has the snapshot's last entry, with the same term (Figure 13).";
const START_RULE: &str = "`Start` appends a command only if the server is still the leader \
    when it does so (§5.3).";
const OWN_VOTE_RULE: &str = "Becoming leader counts as a vote for itself, so a server must still be \
    a candidate in the term of its votes at that time (§5.2).";
const PERSIST_RULE: &str = "A server calls `persist` after changing `currentTerm`, `votedFor` or \
    `log`, before it sends a request or a reply. `Make` restores them with `readPersist` (Figure 2).";
const PERSIST_SNAPSHOT_RULE: &str = "A follower that installs a snapshot passes it to the Persister, \
    together with its Raft state, before it replies (Figure 13).";
const OWN_COPY_RULE: &str = "A leader calls `persist` for an entry before it counts itself toward \
    that entry's majority (dissertation §10.2.1).";

#[derive(Debug)]
pub(crate) struct LabWording;

impl Wording for LabWording {
    fn unchecked(&self, reason: Unchecked) -> String {
        match reason {
            Unchecked::ElectionsOnly => untested_part('B'),
            Unchecked::Missing(Requirement::Persistence) => untested_part('C'),
            Unchecked::Missing(Requirement::Snapshots) => untested_part('D'),
            Unchecked::Missing(requirement) => unread(requirement).to_owned(),
            Unchecked::UnusedSnapshots => format!("{reason} Finish part D, or add `--part c`."),
            Unchecked::NoSavedVote => {
                format!("{reason} If votedFor was not read, the first lines of the output say why.")
            }
            Unchecked::NoVote | Unchecked::NoMatchIndex | Unchecked::NotExercised => {
                format!("{reason} If a field was not read, the first lines of the output say why.")
            }
            // The lab has no remedy of its own for the other reasons.
            _ => reason.to_string(),
        }
    }

    fn can_check(&self, property: Property) -> bool {
        !matches!(
            property,
            Property::MatchTruthful
                | Property::ReadRules
                | Property::ConfigurationRules
                | Property::OverlapHazard
        )
    }

    fn can_acknowledge(&self) -> bool {
        false
    }

    fn untested(&self, capabilities: Capabilities) -> Option<String> {
        let parts = [
            ("B", !capabilities.elections_only),
            ("C", capabilities.persistence),
            ("D", capabilities.snapshots),
        ];
        let untested: Vec<&str> = parts
            .into_iter()
            .filter(|(_, is_tested)| !is_tested)
            .map(|(part, _)| part)
            .collect();

        let (last, others) = untested.split_last()?;
        if others.is_empty() {
            return Some(format!("part {last} not tested"));
        }
        Some(format!("parts {} and {last} not tested", others.join(", ")))
    }

    fn timeouts_advice(&self) -> &'static str {
        "Your measured timeouts are scaled to that range."
    }

    /// Returns the Build tab's rules for `property`, and further ones for the lab.
    fn related_rules(&self, property: Property) -> Vec<&'static str> {
        let mut rules = raftworks_stages::explain::related_rules(property);
        if let Property::VoteDurable | Property::TermMonotonicity = property {
            rules.push(PERSIST_RULE);
        }
        if property == Property::AckTruthful {
            rules.extend([PERSIST_RULE, PERSIST_SNAPSHOT_RULE]);
        }
        if let Property::LogMatching | Property::NoCommittedTruncation = property {
            rules.push(SNAPSHOT_RULE);
        }
        if property == Property::CommitJustified {
            rules.push(OWN_COPY_RULE);
        }
        if property == Property::OneVotePerTerm {
            rules.push(OWN_VOTE_RULE);
        }
        if property == Property::LogMatching {
            rules.push(START_RULE);
        }
        rules
    }
}

fn untested_part(part: char) -> String {
    let option = part.to_ascii_lowercase();
    format!("Part {part} was not tested. Once it is finished, add `--part {option}`.")
}

/// Explains a check that is off because `requirement` is not available from the lab.
fn unread(requirement: Requirement) -> &'static str {
    match requirement {
        Requirement::Log => {
            "Your log and commitIndex were not read. The first lines of the output say why."
        }
        Requirement::Messages => {
            "The fields of your RPCs were not read. The first lines of the output say why."
        }
        Requirement::Progress => "Raftworks does not read a lab's matchIndex.",
        _ => "Not part of the lab.",
    }
}
