//! Describes a value that the API does not accept, and what it expects instead.

use crate::api::{Expected, Invalid, Source, Trigger};
use crate::explain::record::Record;
use crate::explain::story::{Story, Target, cause, story};
use crate::explain::text::escape;
use crate::t;

pub(super) fn describe(call: &Record, invalid: &Invalid) -> Story {
    let mut story = describe_source(call, invalid);
    if matches!(
        invalid.source,
        Source::Argument("send") | Source::Request(_)
    ) {
        story = story.marking(Target::Sent(invalid.path.clone()));
    }

    match (invalid.expected, invalid.found.as_deref()) {
        // `found` is JSON, hence the closing quotation mark.
        (Expected::RpcName, Some(name)) if name.ends_with("Reply\"") => story
            .because(cause!("cause-reply-sent"))
            .with_rule(t!("rule-replies")),
        (Expected::LogIndex(_), Some("0")) => story.because(cause!("cause-placeholder")),
        (Expected::Entry, _) => story.because(cause!("cause-not-an-entry")),
        _ => story,
    }
}

fn describe_source(call: &Record, invalid: &Invalid) -> Story {
    let path = &invalid.path;
    let expected = expectation(invalid.expected);
    let problem = match &invalid.found {
        Some(found) => t!("invalid-value", path, found = escape(found), expected),
        // Here `null` is valid, so the value is missing.
        None if invalid.expected == Expected::Vote => t!("invalid-undefined", path, expected),
        None => t!("invalid-nothing", path, expected),
    };

    match &invalid.source {
        Source::Variable => {
            let is_start = call.trigger == Trigger::Start;
            story!(
                call,
                "invalid-variable",
                "rule-variables",
                path,
                problem,
                is_start
            )
        }
        Source::Argument(function) => {
            let story = story!(
                call,
                "invalid-argument",
                "rule-send",
                function,
                path,
                problem
            );
            match *function {
                "setTimer" => story.with_rule(t!("rule-timers")),
                "save" => story.with_rule(t!("rule-save")),
                "apply" => story.with_rule(t!("rule-apply")),
                "answer" => story.with_rule(t!("rule-accept-read")),
                // `send` is the only other function whose arguments are validated.
                _ => story,
            }
        }
        Source::Request(rpc) => {
            let story = story!(
                call,
                "invalid-request",
                "rule-append-fields",
                rpc,
                path,
                problem
            );
            match rpc.as_str() {
                "RequestVote" => story.with_rule(t!("rule-vote-fields")),
                // This is AppendEntries, because the fields of a custom RPC are not validated.
                _ => story,
            }
        }
        Source::Reply if path == "reply" && invalid.found.is_none() => {
            story!(call, "missing-reply", "rule-replies")
        }
        Source::Reply => story!(call, "invalid-reply", "rule-replies", path, problem),
    }
}

fn expectation(expected: Expected) -> String {
    let text = match expected {
        Expected::WholeNumber => t!("expected.number"),
        Expected::Boolean => t!("expected.boolean"),
        Expected::Object => t!("expected.object"),
        Expected::Array => t!("expected.array"),
        Expected::Role => t!("expected.role"),
        Expected::Vote => t!("expected.vote"),
        Expected::Peer => t!("expected.peer"),
        Expected::Entry => t!("expected.entry"),
        Expected::Placeholder => t!("expected.placeholder"),
        Expected::RpcName => t!("expected.rpc"),
        Expected::TimerName => t!("expected.timer"),
        Expected::Delay => t!("expected.delay"),
        Expected::Read => t!("expected.read"),
        Expected::LogIndex(last) => return t!("expected.index", count = last),
    };
    text.to_owned()
}
