//! Words the advice for a check that has failed.

use raftworks_check::Property;
use raftworks_fuzz::external::FailureKind;
use raftworks_sim::external::Capabilities;

use super::checks::Check;
use crate::Harness;

/// Returns the advice for a failure whose cause is unknown.
pub(super) fn general_advice(
    check: &Check,
    kind: &FailureKind,
    capabilities: &Capabilities,
) -> String {
    let usual_mistake = match kind {
        FailureKind::Violation(property) => violation_advice(*property, capabilities),
        _ => None,
    };
    let cause = usual_mistake.map_or(String::new(), |cause| format!("{cause} "));
    format!(
        "The cause may be in the adapter, so check the following. {cause}{} If the adapter does \
         all this, you may have found a bug in the library.",
        check.advice
    )
}

/// Returns the mistake in an adapter that usually makes a correct library violate `property`.
fn violation_advice(property: Property, capabilities: &Capabilities) -> Option<&'static str> {
    Some(match property {
        Property::TermMonotonicity if !capabilities.persistence => {
            "Report the library's current term."
        }
        Property::AckTruthful | Property::CommitJustified | Property::MatchTruthful
            if !capabilities.persistence =>
        {
            "Report the library's own log and indexes, all counted from 1."
        }
        Property::StateMachineSafety if !capabilities.reports_log => {
            "Pass each entry's index to `Io::apply`, and the number from `Input::Propose` as the \
             command."
        }
        Property::VoteDurable | Property::TermMonotonicity => {
            "Write the term and vote, and sync them before sending the messages that depend on them."
        }
        Property::AckTruthful | Property::CommitJustified | Property::MatchTruthful => {
            "Write new entries, and sync them before acknowledging or counting them. Check the \
             reported commit and match indexes too."
        }
        Property::OneVotePerTerm | Property::UpToDateVote | Property::LeadershipQuorum => {
            "Check that `describe` fills in `RequestVote` and `RequestVoteReply` correctly, and \
             describes pre-votes as such."
        }
        Property::AppendsFromLeaders => {
            "Check that `describe` fills in `AppendEntries` correctly, and uses `Heartbeat` for a \
             message without a previous index and term."
        }
        Property::LogMatching | Property::LeaderAppendOnly | Property::StateMachineSafety => {
            "Check that `entry` and `Io::apply` use the same indexes, and the number from \
             `Input::Propose` as the command."
        }
        Property::IndexOrder => {
            "Apply each committed entry once and in order, and report the current `commit_index` \
             and `last_index`. A reported log must have the applied commands at the same indexes."
        }
        Property::RunsOn => {
            "Set the timer to a time in the future, and do not send messages in an endless loop."
        }
        _ => return None,
    })
}

/// Returns `text`, which names parts of the Rust API, with the protocol's names if the command line
/// tests a program. For example, `Input::LeaseRead` becomes `lease_read`.
pub(super) fn in_own_names(harness: &Harness, text: &str) -> String {
    if harness.run_command.is_none() {
        return text.to_owned();
    }
    let text = text.replace("`Io::applied`", "the last applied index");

    // Every second part is an identifier in backticks. The prose between them stays as it is.
    let mut parts: Vec<String> = text.split('`').map(str::to_owned).collect();
    for identifier in parts.iter_mut().skip(1).step_by(2) {
        *identifier = protocol_name(identifier);
    }
    parts.join("`")
}

/// Returns the protocol's name for a part of the Rust API, and any other text unchanged.
fn protocol_name(name: &str) -> String {
    let member = match (name, name.split_once("::")) {
        ("Setup", _) => "start",
        ("describe", _) => "info",
        ("entry", _) => "log",
        (_, Some((_, member))) => member,
        _ => return name.to_owned(),
    };

    let mut snake_case = String::new();
    for character in member.chars() {
        if character.is_ascii_uppercase() && !snake_case.is_empty() {
            snake_case.push('_');
        }
        snake_case.push(character.to_ascii_lowercase());
    }
    snake_case
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::conformance::checks::CHECKS;

    #[test]
    fn advice_fits_the_declared_capabilities() {
        let none = Capabilities::NONE;
        for check in CHECKS.iter().filter(|check| (check.applies)(&none)) {
            for property in [
                Property::TermMonotonicity,
                Property::CommitJustified,
                Property::StateMachineSafety,
            ] {
                let text = general_advice(check, &FailureKind::Violation(property), &none);
                assert!(
                    !text.contains("sync") && !text.contains("`entry`"),
                    "{text}"
                );
            }
        }
    }
}
