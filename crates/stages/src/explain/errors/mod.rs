//! Explains calls without a valid result.
//!
//! - `invalid_value`: the handler returned, passed or stored a value that the API does not accept.
//! - `missing_value`: the handler threw an exception, apparently because it used a missing value.

mod invalid_value;
mod missing_value;

use super::SourceLanguage;
use super::history::History;
use super::record::Record;
use super::story::{Story, Target, cause, story};
use super::text::escape;
use crate::api::{CallError, Crash, Limit, Rpc, Source, Trigger};
use crate::javascript::{MAX_MEMORY_BYTES, MAX_STEPS};
use crate::t;

/// The length of the longest exception type or reply field name that an explanation repeats.
const MAX_NAME_BYTES: usize = 40;

/// The message for adding a property to an object that the JavaScript runtime has frozen.
const FROZEN_MESSAGE: &str = "object is not extensible";
/// Parts of the messages with which JavaScript, Python and Go report the use of a missing value.
const MISSING_VALUE_SYMPTOMS: &[&str] = &["undefined", "null", "None", "nil ", "out of range"];
/// Parts of messages that suggest that the missing value is a log entry.
const MISSING_ENTRY_SYMPTOMS: &[&str] = &["'term'", "out of range"];

pub(super) fn explain(history: &History<'_>, call: &Record, error: &CallError) -> Story {
    let story = describe(call, error);
    match (error, &call.trigger) {
        (CallError::Crash(Crash::Exception { name, message, .. }), _) => {
            // The message of Python's `KeyError` is just the key, so its type is the symptom.
            let has_any = |symptoms: &[&str]| {
                name.as_deref() == Some("KeyError")
                    || symptoms.iter().any(|symptom| message.contains(symptom))
            };
            if message == FROZEN_MESSAGE {
                story.because(cause!("cause-frozen"))
            } else if has_any(MISSING_VALUE_SYMPTOMS) {
                let is_entry = has_any(MISSING_ENTRY_SYMPTOMS);
                missing_value::add_cause(history, call, story, is_entry)
            } else {
                story
            }
        }
        (CallError::Crash(Crash::MissingHandler), Trigger::Request { from, request })
            if request.rpc == Rpc::Custom =>
        {
            story
                .because(cause!("cause-custom-rpc", from, rpc = request.name))
                .after(history.sender(call))
        }
        (CallError::Invalid(invalid), Trigger::Start)
            if invalid.source == Source::Variable
                && invalid.found.is_none()
                && history.language == SourceLanguage::JavaScript =>
        {
            story.because(cause!("cause-not-top-level"))
        }
        _ => story,
    }
}

/// Describes `error` without looking for its cause in earlier calls.
pub(super) fn describe(call: &Record, error: &CallError) -> Story {
    match error {
        CallError::Invalid(value) => invalid_value::describe(call, value),
        CallError::Crash(Crash::Exception {
            name,
            message,
            line,
        }) => exception(call, name.as_deref(), message, *line),
        CallError::Crash(Crash::MissingHandler) => story!(call, "missing-handler", "rule-handlers"),
        CallError::Crash(Crash::Aborted) => story!(call, "aborted", "rule-return"),
        CallError::Crash(Crash::Unavailable { name, .. }) => {
            story!(
                call,
                "unavailable",
                "rule-virtual-time",
                name = escape(name)
            )
        }
        CallError::Crash(Crash::Limit { limit, .. }) => match limit {
            Limit::Steps => story!(
                call,
                "endless-loop",
                "rule-return",
                is_top_level = call.is_top_level,
                millions = MAX_STEPS / 1_000_000
            ),
            Limit::Memory => story!(
                call,
                "out-of-memory",
                "rule-return",
                code = failed_code(call),
                limit = MAX_MEMORY_BYTES >> 20
            ),
            Limit::Stack => story!(
                call,
                "stack-overflow",
                "rule-return",
                code = failed_code(call)
            ),
            Limit::Output => story!(
                call,
                "too-much-output",
                "rule-return",
                code = failed_code(call)
            )
            .marking(Target::Handler),
        },
    }
}

/// Names the code that was running when `call` failed.
fn failed_code(call: &Record) -> String {
    if call.is_top_level {
        t!("phrase-top-level").to_owned()
    } else {
        format!("`{}`", call.handler())
    }
}

fn exception(call: &Record, name: Option<&str>, message: &str, line: Option<u32>) -> Story {
    // Only a plausible type name may become part of the headline.
    let is_type = |name: &&str| {
        name.len() <= MAX_NAME_BYTES
            && name.starts_with(|first: char| first.is_ascii_uppercase())
            && name.bytes().all(|byte| byte.is_ascii_alphanumeric())
    };
    let exception = match name.filter(is_type) {
        Some(name) => {
            let is_vowel = name.starts_with(['A', 'E', 'I', 'O', 'U']);
            t!("phrase-named-exception", name, is_vowel)
        }
        None => t!("phrase-exception").to_owned(),
    };

    let has_line = line.is_some();
    let line = line.unwrap_or_default();
    let mut story = story!(
        call,
        "exception",
        "rule-any-input",
        exception,
        code = failed_code(call),
        is_top_level = call.is_top_level,
        has_line,
        line
    );
    if name == Some("ReferenceError") {
        t!("question-undeclared").clone_into(&mut story.question);
        story.rule = t!("rule-declarations");
    }

    if !message.is_empty() {
        story.quote = Some(message.to_owned());
    }
    story
}
