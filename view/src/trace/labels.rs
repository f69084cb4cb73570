//! User-facing text for traces, which are recorded executions of a Raft cluster. It covers
//! summaries of trace lines, the results of invariant checks, and import errors.

use std::fmt::Display;

use raftworks_sim::trace::json::{
    MAX_ACTIONS, MAX_EVENTS, MismatchKind, OtherFormat, ReplayResult, TraceErrorKind, VERSION,
};
use raftworks_sim::trace::playback::PlaybackError;
use raftworks_sim::trace::{
    AppliedCommand, ImportedObservation, Inconclusive, Invariant, MissingData, ObservedRole,
    TraceFormat, ViolationEvidence,
};
use raftworks_sim::world::settings::MAX_SERVERS;

use super::reader::{MAX_FILE_BYTES, TraceFileError};
use crate::describe::{parse_error, parse_problem};
use crate::t;

/// File name for an exported trace.
pub const TRACE_FILE: &str = "raftworks-trace.jsonl";

/// Maximum number of terms, entries or values to list for one observation.
const MAX_LISTED: usize = 12;

/// Returns a noun phrase for a role, such as "a follower".
fn observed_role(role: ObservedRole) -> &'static str {
    match role {
        ObservedRole::Follower => t!("trace-a-follower"),
        ObservedRole::PreCandidate => t!("trace-a-pre-candidate"),
        ObservedRole::Candidate => t!("trace-a-candidate"),
        ObservedRole::Leader => t!("trace-the-leader"),
    }
}

/// Joins the first [`MAX_LISTED`] items with spaces, and appends an ellipsis if there are more.
fn join_truncated<T: Display>(items: &[T]) -> String {
    let mut parts: Vec<String> = items.iter().take(MAX_LISTED).map(T::to_string).collect();
    if items.len() > MAX_LISTED {
        parts.push("\u{2026}".to_owned());
    }
    parts.join(" ")
}

/// Summarizes an observation. The server's name is omitted, because it is displayed separately.
pub fn observation_summary(imported: &ImportedObservation) -> String {
    let state = &imported.observation;
    let mut parts: Vec<String> = Vec::new();
    if state.wiped {
        parts.push(t!("trace-wiped").to_owned());
    }
    if state.started {
        parts.push(t!("trace-starts").to_owned());
    }
    if let Some(role) = state.role {
        parts.push(t!("trace-is-role", role = observed_role(role)));
    }
    parts.extend(state.term.map(|term| t!("trace-in-term", term)));
    parts.extend(state.voted_for.as_ref().map(|vote| match vote {
        Some(candidate) => t!("trace-voted", candidate),
        None => t!("trace-no-vote").to_owned(),
    }));
    let snapshot = state.snapshot.as_ref();
    parts.extend(snapshot.map(|end| t!("trace-snapshot", index = end.index, term = end.term)));
    parts.extend(state.log.as_ref().map(|log| {
        if log.terms.is_empty() {
            t!("trace-log-ends", last = log.from.saturating_sub(1))
        } else {
            t!(
                "trace-log",
                from = log.from,
                terms = join_truncated(&log.terms)
            )
        }
    }));
    parts.extend(state.last_index.map(|last| t!("trace-log-ends", last)));
    let has = state.has.iter().take(MAX_LISTED);
    parts.extend(has.map(|(index, term)| t!("trace-has", index, term)));
    parts.extend(
        state
            .commit_index
            .map(|commit| t!("trace-committed", commit)),
    );
    parts.extend(state.last_applied.map(|last| t!("trace-applied-to", last)));
    if !state.applied.is_empty() {
        let value = |entry: &AppliedCommand| {
            let value: String = entry.value.chars().take(40).collect();
            format!("{}: {value}", entry.index)
        };
        let values: Vec<String> = state
            .applied
            .iter()
            .take(MAX_LISTED + 1)
            .map(value)
            .collect();
        parts.push(t!("trace-applies", values = join_truncated(&values)));
    }
    let parts = parts.join(", ");
    match &imported.text {
        Some(event) => format!("{parts} ({event})"),
        None => parts,
    }
}

/// Describes the evidence for an invariant violation.
pub fn evidence(evidence: &ViolationEvidence) -> String {
    match evidence {
        ViolationEvidence::TwoLeaders {
            term,
            first,
            second,
        } => t!("evidence-two-leaders", term, first, second),
        ViolationEvidence::NotElected {
            server,
            term,
            without,
            voters,
        } => {
            let (names, count) = (without.join(", "), without.len());
            t!("evidence-not-elected", server, term, names, count, voters)
        }
        ViolationEvidence::NotOnMajority {
            server,
            index,
            without,
            voters,
        } => {
            let (names, count) = (without.join(", "), without.len());
            t!(
                "evidence-not-on-majority",
                server,
                index,
                names,
                count,
                voters
            )
        }
        ViolationEvidence::TwoVotes {
            server,
            term,
            first,
            second,
        } => t!("evidence-two-votes", server, term, first, second),
        ViolationEvidence::TermDecreased {
            server,
            before,
            term,
        } => t!("evidence-older-term", server, before, term),
        ViolationEvidence::LeaderRemovedEntry {
            server,
            term,
            index,
        } => t!("evidence-leader-removed", server, term, index),
        ViolationEvidence::LogsDiffer {
            server,
            index,
            term,
            before,
            elsewhere,
        } => t!(
            "evidence-logs-differ",
            server,
            index,
            term,
            previous_index = index.saturating_sub(1),
            before,
            elsewhere
        ),
        ViolationEvidence::LeaderMissingEntry {
            server,
            term,
            index,
            in_term,
        } => t!("evidence-leader-lacks", server, term, index, in_term),
        ViolationEvidence::CommitsDiffer {
            server,
            index,
            term,
            other,
            other_term,
        } => t!(
            "evidence-commits-differ",
            server,
            index,
            term,
            other,
            other_term
        ),
        ViolationEvidence::CommitDecreased {
            server,
            before,
            commit,
        } => t!("evidence-commit-fell", server, before, commit),
        ViolationEvidence::CommitBeyondLog {
            server,
            commit,
            last,
        } => t!("evidence-committed-not-there", server, commit, last),
        ViolationEvidence::AppliedNotCommitted {
            server,
            applied,
            commit,
        } => t!("evidence-applied-not-committed", server, applied, commit),
        ViolationEvidence::AppliedDecreased {
            server,
            before,
            applied,
        } => t!("evidence-applied-fell", server, before, applied),
        ViolationEvidence::AppliedDiffer {
            server,
            index,
            other,
        } => t!("evidence-applied-differ", server, index, other),
    }
}

/// Explains which data the trace would need for `invariant` to be checked.
pub fn not_checked(invariant: Invariant) -> String {
    t!(
        "trace-not-checked",
        requirement = match invariant {
            Invariant::ElectionSafety => t!("trace-needs-election-safety"),
            Invariant::ElectedByMajority => t!("trace-needs-elected-by-majority"),
            Invariant::OneVote => t!("trace-needs-one-vote"),
            Invariant::TermMonotonic => t!("trace-needs-terms-grow"),
            Invariant::LeaderAppendOnly => t!("trace-needs-leader-append-only"),
            Invariant::LogMatching => t!("trace-needs-log-matching"),
            Invariant::LeaderCompleteness => t!("trace-needs-leader-completeness"),
            Invariant::CommittedByMajority => t!("trace-needs-committed-by-majority"),
            Invariant::CommitsAgree => t!("trace-needs-commits-agree"),
            Invariant::CommitIndexMonotonic => t!("trace-needs-commit-grows"),
            Invariant::IndicesInOrder => t!("trace-needs-indices-in-order"),
            Invariant::StateMachineSafety => t!("trace-needs-state-machine-safety"),
        }
    )
}

/// Explains why some checks of an invariant were inconclusive.
pub fn inconclusive(inconclusive: &Inconclusive) -> String {
    let reason = match &inconclusive.missing {
        MissingData::Votes {
            server,
            term,
            voters,
        } => t!("missing-votes", names = voters.join(", "), server, term),
        MissingData::Entry { index, voters } => {
            t!("missing-entry", names = voters.join(", "), index)
        }
        MissingData::Order => t!("missing-order").to_owned(),
        MissingData::Members => t!("missing-members").to_owned(),
        MissingData::CommonClock => t!("missing-common-clock").to_owned(),
        MissingData::Persistence { server, term } => t!("missing-persistence", server, term),
    };
    t!("trace-inconclusive", count = inconclusive.count, reason)
}

/// Returns the scenario title and seed of the run that a trace recorded.
pub fn traced_run(replay: &ReplayResult) -> String {
    let title = match replay.title.as_str() {
        "" => t!("trace-untitled"),
        title => title,
    };
    t!("trace-run", title, seed = replay.seed)
}

/// Describes the result of replaying a trace: either a match or the first divergence.
pub fn replay_summary(replay: &ReplayResult) -> String {
    match &replay.mismatch {
        None => t!("trace-same", events = replay.events),
        Some(mismatch) => {
            let text = mismatch_text(&mismatch.kind);
            t!(
                "trace-differs",
                line = mismatch.line,
                events = replay.events,
                difference = text
            )
        }
    }
}

fn mismatch_text(kind: &MismatchKind) -> String {
    match kind {
        MismatchKind::Truncated => t!("trace-truncated").to_owned(),
        MismatchKind::ReplayEnded => t!("trace-run-is-over").to_owned(),
        MismatchKind::TraceEnded => t!("trace-event-follows").to_owned(),
        MismatchKind::Value {
            path,
            found,
            expected,
        } => {
            let or_nothing = |value: &Option<String>| match value {
                Some(value) => value.clone(),
                None => t!("trace-nothing").to_owned(),
            };
            let (found, expected) = (or_nothing(found), or_nothing(expected));
            t!("trace-value-differs", path, found, expected)
        }
    }
}

/// Returns the error message for a trace that could not be loaded or saved.
pub fn file_error(failure: &TraceFileError) -> String {
    let mebibytes = |bytes: u64| bytes.div_ceil(1 << 20);
    match failure {
        TraceFileError::Malformed(file, error) => {
            let (line, problem) = (error.line, trace_error_kind(&error.kind));
            match (file.as_str(), line) {
                ("", 0) => problem,
                ("", _) => t!("trace-wrong", line, problem),
                (_, 0) => format!("{file}: {problem}"),
                _ => format!("{file}:{line}: {problem}"),
            }
        }
        TraceFileError::TooLarge(bytes) => t!(
            "trace-too-large",
            bytes = mebibytes(*bytes),
            limit = mebibytes(MAX_FILE_BYTES)
        ),
        TraceFileError::Unplayable(error) => match error {
            PlaybackError::Empty => t!("trace-no-observations").to_owned(),
            PlaybackError::TooManyServers => t!("trace-too-many-servers", limit = MAX_SERVERS),
            PlaybackError::OutOfRange => t!("trace-out-of-range").to_owned(),
        },
        TraceFileError::Unreadable => t!("trace-unreadable").to_owned(),
        TraceFileError::RunTooLong => t!("trace-run-too-long", limit = mebibytes(MAX_FILE_BYTES)),
    }
}

/// Returns the formats that can be read, if `failure` is that a file has none of them.
pub fn readable_formats(
    failure: &TraceFileError,
) -> Option<[&'static str; TraceFormat::ALL.len()]> {
    let TraceFileError::Malformed(_, error) = failure else {
        return None;
    };
    matches!(error.kind, TraceErrorKind::Unrecognized(_)).then(|| TraceFormat::ALL.map(format_name))
}

fn format_name(format: TraceFormat) -> &'static str {
    match format {
        TraceFormat::EtcdLog => t!("trace-format-etcd-log"),
        TraceFormat::RaftRsLog => t!("trace-format-raft-rs-log"),
        TraceFormat::EtcdTla => t!("trace-format-etcd-tla"),
        TraceFormat::Observations => t!("trace-format-observations"),
        TraceFormat::Raftworks => t!("trace-format-raftworks"),
    }
}

fn unrecognized(other: Option<OtherFormat>) -> &'static str {
    match other {
        None => t!("trace-unknown-format"),
        Some(OtherFormat::Recording) => t!("trace-is-recording"),
        Some(OtherFormat::History) => t!("trace-is-history"),
        Some(OtherFormat::Compressed) => t!("trace-is-compressed"),
        Some(OtherFormat::OtherLog) => t!("trace-is-other-log"),
    }
}

/// Describes a parse error, without its line number.
fn trace_error_kind(kind: &TraceErrorKind) -> String {
    match kind {
        TraceErrorKind::Empty => t!("trace-empty").to_owned(),
        TraceErrorKind::Unrecognized(other) => unrecognized(*other).to_owned(),
        TraceErrorKind::MixedFormats { .. } => t!("trace-mixed-formats").to_owned(),
        TraceErrorKind::SeveralGroups(first, second) => t!("trace-several-groups", first, second),
        TraceErrorKind::TooManyObservations(limit) => t!("trace-too-many", limit),
        TraceErrorKind::LineTooLong => t!("trace-line-too-long").to_owned(),
        TraceErrorKind::TooManyLines => t!("trace-too-many-lines", limit = MAX_EVENTS + 2),
        TraceErrorKind::TooDeep => t!("trace-too-deep").to_owned(),
        TraceErrorKind::InvalidJson { column, .. } => t!("trace-not-json", column),
        TraceErrorKind::NotAnObject => t!("trace-no-object").to_owned(),
        TraceErrorKind::MissingField(name) => t!("trace-lacks", name),
        TraceErrorKind::InvalidField { name, found } => t!("trace-invalid-value", name, found),
        TraceErrorKind::UnknownRole(role) => t!("trace-no-role", role),
        TraceErrorKind::NeitherEventNorEnd => t!("trace-neither").to_owned(),
        TraceErrorKind::AfterEnd => t!("trace-after-end").to_owned(),
        TraceErrorKind::UnknownFormat => t!("trace-other-program").to_owned(),
        TraceErrorKind::UnsupportedVersion(version) => {
            t!("trace-other-version", version, supported = VERSION)
        }
        TraceErrorKind::Scenario(error) => t!("trace-in-scenario", error = parse_error(error)),
        TraceErrorKind::TooManyActions => t!("trace-too-many-actions", limit = MAX_ACTIONS),
        TraceErrorKind::ActionNotString => t!("trace-actions-no-text").to_owned(),
        TraceErrorKind::Action(error) => t!("trace-in-actions", problem = parse_problem(error)),
        TraceErrorKind::InvalidSeed => t!("trace-seed-no-digits").to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::Scenario;
    use raftworks_sim::trace::json::TraceError;

    use super::*;
    use crate::describe::tests::{in_german, numbers};

    /// The English text must equal the CLI's output, and the German text must contain the same
    /// numbers.
    #[test]
    fn evidence_matches_the_cli_and_is_localized() {
        let name = |text: &str| text.into();
        let (server, other) = (name("s7"), name("s8"));
        for case in [
            ViolationEvidence::TwoLeaders {
                term: 3,
                first: name("s7"),
                second: name("s8"),
            },
            ViolationEvidence::TwoVotes {
                server: name("s1"),
                term: 3,
                first: name("s7"),
                second: name("s8"),
            },
            ViolationEvidence::TermDecreased {
                server: name("s7"),
                before: 5,
                term: 4,
            },
            ViolationEvidence::LeaderRemovedEntry {
                server: name("s7"),
                term: 3,
                index: 9,
            },
            ViolationEvidence::LogsDiffer {
                server: name("s7"),
                index: 9,
                term: 3,
                before: 1,
                elsewhere: 2,
            },
            ViolationEvidence::LeaderMissingEntry {
                server: name("s7"),
                term: 3,
                index: 9,
                in_term: 2,
            },
            ViolationEvidence::CommitsDiffer {
                server,
                index: 9,
                term: 3,
                other,
                other_term: 2,
            },
            ViolationEvidence::CommitDecreased {
                server: name("s7"),
                before: 5,
                commit: 4,
            },
            ViolationEvidence::CommitBeyondLog {
                server: name("s7"),
                commit: 5,
                last: 4,
            },
            ViolationEvidence::AppliedNotCommitted {
                server: name("s7"),
                applied: 5,
                commit: 4,
            },
            ViolationEvidence::NotElected {
                server: name("s7"),
                term: 3,
                without: vec![name("s8")],
                voters: 2,
            },
            ViolationEvidence::NotOnMajority {
                server: name("s7"),
                index: 4,
                without: vec![name("s8")],
                voters: 2,
            },
            ViolationEvidence::AppliedDecreased {
                server: name("s7"),
                before: 5,
                applied: 4,
            },
            ViolationEvidence::AppliedDiffer {
                server: name("s7"),
                index: 9,
                other: name("s8"),
            },
        ] {
            assert_eq!(evidence(&case), case.to_string());
            let german = in_german(|| evidence(&case));
            assert_ne!(german, case.to_string());
            assert_eq!(numbers(&german), numbers(&case.to_string()), "{german}");
        }
        for invariant in raftworks_sim::trace::INVARIANTS {
            assert!(
                not_checked(invariant).ends_with(invariant.required_data()),
                "{}",
                invariant.name()
            );
        }
    }

    fn error_kinds() -> Vec<TraceErrorKind> {
        let parse = Scenario::parse("srvers 3").expect_err("no word");
        vec![
            TraceErrorKind::Empty,
            TraceErrorKind::SeveralGroups(2, 3),
            TraceErrorKind::TooManyObservations(7),
            TraceErrorKind::LineTooLong,
            TraceErrorKind::TooManyLines,
            TraceErrorKind::TooDeep,
            TraceErrorKind::InvalidJson {
                column: 17,
                message: "expected value".to_owned(),
            },
            TraceErrorKind::NotAnObject,
            TraceErrorKind::MissingField("server"),
            TraceErrorKind::InvalidField {
                name: "term",
                found: "-1".to_owned(),
            },
            TraceErrorKind::UnknownRole("king".to_owned()),
            TraceErrorKind::NeitherEventNorEnd,
            TraceErrorKind::AfterEnd,
            TraceErrorKind::UnknownFormat,
            TraceErrorKind::UnsupportedVersion("2".to_owned()),
            TraceErrorKind::Scenario(parse.clone()),
            TraceErrorKind::TooManyActions,
            TraceErrorKind::ActionNotString,
            TraceErrorKind::Action(parse),
            TraceErrorKind::InvalidSeed,
        ]
    }

    #[test]
    fn errors_include_the_line_number_in_every_language() {
        for problem in error_kinds() {
            let error = TraceFileError::Malformed(
                String::new(),
                Box::new(TraceError {
                    line: 1234,
                    kind: problem,
                }),
            );
            let english = file_error(&error);
            let german = in_german(|| file_error(&error));
            assert_ne!(english, german);
            assert_eq!(numbers(&english), numbers(&german), "{german}");
            assert!(english.starts_with("Line 1234: ") && german.starts_with("Zeile 1234: "));
        }
        let empty = TraceFileError::Malformed(
            String::new(),
            Box::new(TraceError {
                line: 0,
                kind: TraceErrorKind::Empty,
            }),
        );
        assert!(in_german(|| file_error(&empty)).starts_with("Der Trace ist leer"));
    }
}
