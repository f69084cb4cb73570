//! Checks that broken and hostile JavaScript ends in a plain result.

mod cases;

use std::rc::Rc;

use cases::Outcome;
use raftworks_stages::api::{CallError, Crash, EffectKind, Limit};
use raftworks_stages::check::{MAX_CALLS, Problem};
use raftworks_stages::explain::{Explanation, SourceLanguage, call_panel};
use raftworks_stages::javascript::{
    Engine, EngineError, LoadError, MAX_SOURCE_BYTES, QuickJs, Script,
};
use raftworks_stages::{Replay, Report, Session, Stage};

use crate::common::{failure, test};

fn load_error(source: &str) -> Option<LoadError> {
    Script::load(QuickJs::new().unwrap(), source).err()
}

/// Tests `source` in stage 1, and passes the outcome to `inspect`.
fn with_outcome<T>(source: &str, inspect: impl FnOnce(Outcome<'_>) -> T) -> T {
    match load_error(source) {
        Some(LoadError::Syntax { line, column, .. }) => inspect(Outcome::Syntax(line, column)),
        Some(LoadError::Async { line }) => inspect(Outcome::Async(line)),
        Some(LoadError::TypeScript { line }) => inspect(Outcome::TypeScript(line)),
        Some(LoadError::TooLarge) => inspect(Outcome::TooLarge),
        None => match test(Stage::Election, 0, source) {
            Report::Failed(failure) => {
                let replay = Replay::new(failure.trial, failure.transcript, "raft.js").unwrap();
                inspect(outcome_of(&replay.failure.as_ref().unwrap().problem))
            }
            Report::Error(_) => inspect(Outcome::Unreadable),
            other => panic!("{other:?} for {source}"),
        },
    }
}

fn outcome_of(problem: &Problem) -> Outcome<'_> {
    match problem {
        Problem::Error(CallError::Crash(crash)) => match crash {
            Crash::Exception {
                name: Some(name),
                line,
                ..
            } => Outcome::Threw(name, line.unwrap_or(0)),
            Crash::Exception { message, .. } => Outcome::ThrewValue(message),
            Crash::Unavailable { name, .. } => Outcome::Unavailable(name),
            Crash::Limit { limit, .. } => match limit {
                Limit::Steps => Outcome::Steps,
                Limit::Memory => Outcome::Memory,
                Limit::Stack => Outcome::Stack,
                Limit::Output => Outcome::Output,
            },
            Crash::MissingHandler | Crash::Aborted => panic!("unexpected {crash:?}"),
        },
        Problem::Error(CallError::Invalid(invalid)) => Outcome::Invalid(&invalid.path),
        Problem::Flood => Outcome::Flood,
        Problem::Stuck { .. } => Outcome::Harmless,
        other => panic!("unexpected {other:?}"),
    }
}

fn check(cases: &[(&str, Outcome<'_>)]) {
    let mismatch = |(code, expected): &(&str, Outcome<'_>)| {
        with_outcome(&cases::source(code), |found| {
            (found != *expected).then(|| format!("{code}\n  {found:?}, expected {expected:?}"))
        })
    };
    let mismatches: Vec<String> = cases.iter().filter_map(mismatch).collect();
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}

#[test]
fn syntax_errors_have_their_line_and_column() {
    check(cases::SYNTAX);
}

#[test]
fn a_file_may_start_with_a_shebang() {
    assert_eq!(load_error("#!/usr/bin/env node\nlet a;"), None);
}

#[test]
fn a_crash_of_the_engine_is_not_blamed_on_the_code() {
    struct Crashing;
    impl Engine for Crashing {
        fn invoke(&self, function: &str, _: &str) -> Result<String, EngineError> {
            match function {
                "load" => Ok("null".to_owned()),
                _ => Err(EngineError::Crashed),
            }
        }
    }

    let session = Session::new(Stage::Election, 0..0, None);
    let report = session.run(|_| Ok(Rc::new(Script::load(Crashing, "").unwrap())));
    assert!(matches!(report, Report::Error(_)), "{report:?}");
}

#[test]
fn exceptions_have_their_type_and_line() {
    check(cases::EXCEPTIONS);
}

#[test]
fn runaway_code_is_stopped_at_its_limit() {
    check(cases::LIMITS);
}

#[test]
fn a_failure_of_the_top_level_code_is_not_blamed_on_a_handler() {
    for (code, at_top_level, in_handler) in [
        (
            "for (;;);",
            "The top-level code did not finish on S1.",
            "onStart did not return on S1.",
        ),
        (
            "throw 1;",
            "S1 threw an exception in the top-level code.",
            "S1 threw an exception in onStart.",
        ),
        (
            "new ArrayBuffer(1e9);",
            "S1 ran out of memory in the top-level code.",
            "S1 ran out of memory in onStart.",
        ),
        (
            "const f = () => f(); f();",
            "S1 overflowed its stack in the top-level code.",
            "S1 overflowed its stack in onStart.",
        ),
        (
            "for (;;) setTimer('election', 5);",
            "S1 produced too much output in the top-level code.",
            "S1 produced too much output in onStart.",
        ),
    ] {
        let explain = |source: String| {
            let source = cases::source(&source);
            let replay = failure(Stage::Election, &source);
            let language = SourceLanguage::JavaScript;
            let explanation = Explanation::new(&replay, Some(&source), language).unwrap();
            let title = explanation.call_panel(&replay, 0).unwrap().title;
            (explanation, title.to_string())
        };

        let (explanation, title) = explain(format!("function onStart() {{}}\n{code}"));
        assert_eq!(explanation.headline.to_string(), at_top_level);
        assert!(!explanation.details.to_string().contains("onStart"));
        assert_eq!(title, "S1 ran the top-level code at 0 ms");
        assert_eq!(explanation.mark.unwrap().handler_lines, None);

        let (explanation, title) = explain(format!("function onStart() {{ {code} }}"));
        assert_eq!(explanation.headline.to_string(), in_handler);
        assert_eq!(title, "S1 ran onStart at 0 ms");
        assert_eq!(explanation.mark.unwrap().handler_lines, Some(2..=2));
    }
}

#[test]
fn a_flood_ends_the_run() {
    check(cases::FLOODS);
}

#[test]
fn multiplying_messages_are_stopped_long_before_the_limit_on_calls() {
    let replay = failure(Stage::Election, &cases::source(cases::FLOODS[0].0));
    assert!(replay.calls.len() < MAX_CALLS / 4, "{}", replay.calls.len());
}

#[test]
fn a_violation_at_the_first_start_is_blamed_on_its_server() {
    let source = cases::source("if (me === 2) [role, currentTerm, votedFor] = ['leader', 1, 2];");
    let replay = failure(Stage::Election, &source);
    let call = replay.failure.as_ref().unwrap().call.unwrap();
    assert_eq!(replay.calls[call].server.0, 2);
}

#[test]
fn malformed_values_are_named() {
    check(cases::MALFORMED);
}

#[test]
fn the_code_reaches_nothing_outside_its_server() {
    check(cases::ESCAPES);
}

#[test]
fn a_syntax_error_on_line_1_has_its_column_after_a_byte_order_mark() {
    let error = load_error("\u{feff}let a = ;");
    let Some(LoadError::Syntax { line, column, .. }) = error else {
        panic!("{error:?}");
    };
    assert_eq!((line, column), (1, 9));
}

#[test]
fn a_missing_brace_is_traced_to_its_function() {
    let lines: Vec<&str> = Stage::Reads.solution().lines().collect();
    let ends = (0..lines.len()).filter(|&index| lines[index] == "}");
    assert!(ends.clone().count() > 10);

    for end in ends {
        let start = lines[..end]
            .iter()
            .rposition(|line| line.starts_with("function"));

        let error = load_error(&[&lines[..end], &lines[end + 1..]].concat().join("\n"));
        let Some(LoadError::Syntax { message, .. }) = error else {
            panic!("{error:?}");
        };
        let advice = format!("starts on line {}?", start.unwrap() + 1);
        assert!(message.ends_with(&advice), "{advice}: {message}");
    }
}

#[test]
fn a_file_may_not_exceed_the_size_limit() {
    let spaces = " ".repeat(MAX_SOURCE_BYTES);
    assert_eq!(load_error(&spaces), None);

    let exporting = "export let a;\n".to_owned() + &"a = 1;\n".repeat(MAX_SOURCE_BYTES / 8);
    assert_eq!(load_error(&exporting), None);
    assert_eq!(load_error(&(spaces + " ")), Some(LoadError::TooLarge));
}

#[test]
fn the_panel_shows_an_ellipsis_only_if_it_omits_an_effect() {
    // The panel lists 16 distinct effects.
    for (last_delay_ms, is_omitted) in [(16, false), (17, true)] {
        let code = format!(
            "for (let ms = 1; ms <= 16; ms++) setTimer('election', ms);
             setTimer('election', {last_delay_ms});
             throw new Error();"
        );
        let replay = failure(Stage::Election, &cases::source(&code));

        let panel = call_panel(&replay, 0, SourceLanguage::JavaScript).unwrap();
        let effects = panel.rows.iter().find(|row| row.label == "Effects");
        let text = effects.unwrap().to_string();
        assert_eq!(text.ends_with('…'), is_omitted, "{text}");
    }
}

#[test]
fn console_output_survives_an_endless_loop_and_is_bounded() {
    let code = "console.log('a'.repeat(1e4)); for (let i = 0; ; i++) console.log(i, [{ i }]);";
    let replay = failure(Stage::Election, &cases::source(code));

    let lines: Vec<&str> = replay.calls[0]
        .effects
        .iter()
        .map(|effect| match &effect.kind {
            EffectKind::Print(text) => text.as_str(),
            other => panic!("{other:?}"),
        })
        .collect();
    assert_eq!(lines[0], "a".repeat(299) + "…");
    assert_eq!((lines[1], &lines[20..]), ("0 [{i: 0}]", &["…"][..]));
}

#[test]
fn changes_inside_the_log_are_reported() {
    let code = "function onStart() { setTimer('election', 5); }
                function onElectionTimeout() { log[0].term = 1; }";
    with_outcome(&cases::source(code), |outcome| {
        assert_eq!(outcome, Outcome::Invalid("log[0]"));
    });
}

#[test]
fn no_state_survives_from_an_earlier_run() {
    let counter =
        "try { Math.starts = (Math.starts ?? 0) + 1; } catch {} if (Math.starts) throw 1;";
    let source = format!("{}\n{counter}", Stage::Election.solution());
    let report = test(Stage::Election, 5, &source);
    assert!(matches!(report, Report::Passed(_)), "{report:?}");
}
