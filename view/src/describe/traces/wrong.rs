//! Why a trace cannot be read.

use raftworks_sim::trace::json::{MAX_ACTIONS, MAX_EVENTS, TraceErrorKind, VERSION};

use crate::t;
use crate::trace::MAX_OBSERVATIONS;
use crate::trace::reader::{MAX_FILE_BYTES, TraceFileError};
use crate::describe::{mistake, problem};

/// Why a trace was not read, or not written.
pub fn trace_refused(refusal: &TraceFileError) -> String {
    let mebibytes = |bytes: u64| bytes.div_ceil(1 << 20);
    match refusal {
        TraceFileError::Malformed(error) if error.line == 0 => wrong(&error.kind),
        TraceFileError::Malformed(error) => t!(
            "trace-wrong",
            line = error.line,
            problem = wrong(&error.kind)
        ),
        TraceFileError::TooLarge(bytes) => t!(
            "trace-too-large",
            bytes = mebibytes(*bytes),
            limit = mebibytes(MAX_FILE_BYTES)
        ),
        TraceFileError::TooManyObservations => t!("trace-too-many", limit = MAX_OBSERVATIONS),
        TraceFileError::NoObservations => t!("trace-nothing-said").to_owned(),
        TraceFileError::Unreadable => t!("trace-unreadable").to_owned(),
        TraceFileError::RunTooLong => t!("trace-run-too-long", limit = mebibytes(MAX_FILE_BYTES)),
    }
}

/// What is wrong with a line.
fn wrong(wrong: &TraceErrorKind) -> String {
    match wrong {
        TraceErrorKind::Empty => t!("trace-empty").to_owned(),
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
        TraceErrorKind::Scenario(error) => t!("trace-in-scenario", error = mistake(error)),
        TraceErrorKind::TooManyActions => t!("trace-too-many-actions", limit = MAX_ACTIONS),
        TraceErrorKind::ActionNotString => t!("trace-actions-no-text").to_owned(),
        TraceErrorKind::Action(error) => t!("trace-in-actions", problem = problem(error)),
        TraceErrorKind::InvalidSeed => t!("trace-seed-no-digits").to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::Scenario;
    use raftworks_sim::trace::json::TraceError;

    use super::*;
    use crate::describe::tests::{in_german, numbers};

    fn problems() -> Vec<TraceErrorKind> {
        let parse = Scenario::parse("srvers 3").expect_err("no word");
        vec![
            TraceErrorKind::Empty,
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
    fn what_is_wrong_is_said_with_its_line_in_all_languages() {
        for problem in problems() {
            let refusal = TraceFileError::Malformed(TraceError {
                line: 1234,
                kind: problem,
            });
            let english = trace_refused(&refusal);
            let german = in_german(|| trace_refused(&refusal));
            assert_ne!(english, german);
            assert_eq!(numbers(&english), numbers(&german), "{german}");
            assert!(english.starts_with("Line 1234: ") && german.starts_with("Zeile 1234: "));
        }
        let empty = TraceFileError::Malformed(TraceError {
            line: 0,
            kind: TraceErrorKind::Empty,
        });
        assert!(in_german(|| trace_refused(&empty)).starts_with("Erwartet"));
    }
}
