//! Error messages for invalid share links and embed URLs.

use super::{ExpectedValue, LinkError, MAX_ACTIONS, MAX_BYTES, VERSION};
use crate::describe::mistake;
use crate::i18n::span;
use crate::{scenarios, t};

/// Describes why a link is invalid.
pub fn link_error(error: &LinkError) -> String {
    match error {
        LinkError::TooLong { bytes } => t!("link-too-long", bytes, limit = MAX_BYTES),
        LinkError::UnknownVersion { version } => {
            t!("link-unknown-version", version, supported = VERSION)
        }
        LinkError::Truncated => t!("link-cut-off").to_owned(),
        LinkError::Missing { name } => t!("link-missing", name),
        LinkError::BadParameter {
            name,
            found,
            expected,
        } => t!("link-bad-part", name, found, expected = wanted(*expected)),
        LinkError::BadScenario(error) => t!("link-bad-text", error = mistake(error)),
        LinkError::BadAction { number, error } => {
            t!("link-bad-action", number, error = mistake(error))
        }
        LinkError::TooManyActions => t!("link-too-many-actions", limit = MAX_ACTIONS),
    }
}

/// Describes the values that a parameter accepts.
fn wanted(expected: ExpectedValue) -> String {
    match expected {
        ExpectedValue::Scenario => {
            let keys: Vec<&str> = scenarios::LIST.iter().map(|file| file.key).collect();
            t!("link-one-of", choices = keys.join(", "))
        }
        ExpectedValue::NumberBetween(least, most) => {
            t!("link-number-between", min = least, max = most)
        }
        ExpectedValue::TimeBetween(least, most) => {
            t!("link-time-between", min = span(least), max = span(most))
        }
        ExpectedValue::TimeAfter(time_us) => t!("link-time-after", duration = span(time_us)),
        ExpectedValue::TimeOrCaption => t!("link-time-or-caption").to_owned(),
        ExpectedValue::OneOf(known) => t!("link-one-of", choices = known),
        ExpectedValue::NumberLike(example) => t!("link-number-like", example),
        ExpectedValue::ActionsInOrder => t!("link-in-order").to_owned(),
    }
}

/// Returns the notice shown when a share link cannot be opened.
pub fn link_refused(error: &LinkError) -> String {
    t!("label-link-refused", error = link_error(error))
}

/// Returns the message shown in place of an embedded player whose URL is invalid.
pub fn embed_refused(error: &LinkError) -> String {
    t!("label-embed-refused", error = link_error(error))
}
