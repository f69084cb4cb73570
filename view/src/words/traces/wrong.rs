//! Why a trace cannot be read.

use raftworks_sim::trace::json::{MAX_ACTIONS, MAX_EVENTS, Problem, VERSION};

use crate::t;
use crate::trace::MAX_TOLD;
use crate::trace::reader::{MAX_FILE_BYTES, Refusal};
use crate::words::{mistake, problem};

/// Why a trace was not read, or not written.
pub fn trace_refused(refusal: &Refusal) -> String {
    let mebibytes = |bytes: u64| bytes.div_ceil(1 << 20);
    match refusal {
        Refusal::Wrong(error) if error.line == 0 => wrong(&error.problem),
        Refusal::Wrong(error) => t!(
            "trace-wrong",
            line = error.line,
            problem = wrong(&error.problem)
        ),
        Refusal::TooLarge(bytes) => t!(
            "trace-too-large",
            bytes = mebibytes(*bytes),
            limit = mebibytes(MAX_FILE_BYTES)
        ),
        Refusal::TooMany => t!("trace-too-many", limit = MAX_TOLD),
        Refusal::NothingSaid => t!("trace-nothing-said").to_owned(),
        Refusal::Unreadable => t!("trace-unreadable").to_owned(),
        Refusal::RunTooLong => t!("trace-run-too-long", limit = mebibytes(MAX_FILE_BYTES)),
    }
}

/// What is wrong with a line.
fn wrong(wrong: &Problem) -> String {
    match wrong {
        Problem::Empty => t!("trace-empty").to_owned(),
        Problem::LineTooLong => t!("trace-line-too-long").to_owned(),
        Problem::TooManyLines => t!("trace-too-many-lines", limit = MAX_EVENTS + 2),
        Problem::TooDeep => t!("trace-too-deep").to_owned(),
        Problem::NotJson { column, .. } => t!("trace-not-json", column),
        Problem::NoObject => t!("trace-no-object").to_owned(),
        Problem::Lacks(name) => t!("trace-lacks", name),
        Problem::Odd { name, found } => t!("trace-invalid-value", name, found),
        Problem::NoRole(role) => t!("trace-no-role", role),
        Problem::NeitherEventNorEnd => t!("trace-neither").to_owned(),
        Problem::AfterEnd => t!("trace-after-end").to_owned(),
        Problem::OtherProgram => t!("trace-other-program").to_owned(),
        Problem::OtherVersion(version) => t!("trace-other-version", version, supported = VERSION),
        Problem::Scenario(error) => t!("trace-in-scenario", error = mistake(error)),
        Problem::TooManyActions => t!("trace-too-many-actions", limit = MAX_ACTIONS),
        Problem::ActionsNoText => t!("trace-actions-no-text").to_owned(),
        Problem::Action(error) => t!("trace-in-actions", problem = problem(error)),
        Problem::SeedNoDigits => t!("trace-seed-no-digits").to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::Scenario;
    use raftworks_sim::trace::json::TraceError;

    use super::*;
    use crate::words::tests::{in_german, numbers};

    fn problems() -> Vec<Problem> {
        let parse = Scenario::parse("srvers 3").expect_err("no word");
        vec![
            Problem::Empty,
            Problem::LineTooLong,
            Problem::TooManyLines,
            Problem::TooDeep,
            Problem::NotJson {
                column: 17,
                said: "expected value".to_owned(),
            },
            Problem::NoObject,
            Problem::Lacks("server"),
            Problem::Odd {
                name: "term",
                found: "-1".to_owned(),
            },
            Problem::NoRole("king".to_owned()),
            Problem::NeitherEventNorEnd,
            Problem::AfterEnd,
            Problem::OtherProgram,
            Problem::OtherVersion("2".to_owned()),
            Problem::Scenario(parse.clone()),
            Problem::TooManyActions,
            Problem::ActionsNoText,
            Problem::Action(parse),
            Problem::SeedNoDigits,
        ]
    }

    #[test]
    fn what_is_wrong_is_said_with_its_line_in_all_languages() {
        for problem in problems() {
            let refusal = Refusal::Wrong(TraceError {
                line: 1234,
                problem,
            });
            let english = trace_refused(&refusal);
            let german = in_german(|| trace_refused(&refusal));
            assert_ne!(english, german);
            assert_eq!(numbers(&english), numbers(&german), "{german}");
            assert!(english.starts_with("Line 1234: ") && german.starts_with("Zeile 1234: "));
        }
        let empty = Refusal::Wrong(TraceError {
            line: 0,
            problem: Problem::Empty,
        });
        assert!(in_german(|| trace_refused(&empty)).starts_with("Erwartet"));
    }
}
