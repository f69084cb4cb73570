//! Error messages for invalid share links and embed URLs.

use super::{ExpectedValue, LinkError, MAX_ACTIONS, MAX_BYTES, VERSION};
use crate::i18n::duration;
use crate::{scenarios, t};

/// Describes why a link is invalid.
pub fn link_error(error: &LinkError) -> String {
    match error {
        LinkError::TooLong { bytes } => t!("link-too-long", bytes, limit = MAX_BYTES),
        LinkError::UnknownVersion { version } => {
            t!("link-unknown-version", version, supported = VERSION)
        }
        LinkError::Truncated => t!("link-truncated").to_owned(),
        LinkError::Missing { name } => t!("link-missing", name),
        LinkError::BadParameter {
            name,
            found,
            expected,
        } => t!(
            "link-bad-part",
            name,
            found,
            expected = expected_text(*expected)
        ),
        // The link's servers are not those on screen, so they must not get their names.
        LinkError::BadScenario(error) => t!("link-bad-text", error = error.to_string()),
        LinkError::BadAction { number, error } => {
            t!("link-bad-action", number, error)
        }
        LinkError::TooManyActions => t!("link-too-many-actions", limit = MAX_ACTIONS),
    }
}

fn expected_text(expected: ExpectedValue) -> String {
    match expected {
        ExpectedValue::Scenario => {
            let keys: Vec<&str> = scenarios::LIST.iter().map(|file| file.key).collect();
            t!("link-one-of", choices = keys.join(", "))
        }
        ExpectedValue::NumberBetween(min, max) => {
            t!("link-number-between", min, max)
        }
        ExpectedValue::TimeAfter(time_us) => t!("link-time-after", duration = duration(time_us)),
        ExpectedValue::Caption => t!("link-caption").to_owned(),
        ExpectedValue::TimeOrCaption => t!("link-time-or-caption").to_owned(),
        ExpectedValue::OneOf(choices) => t!("link-one-of", choices),
        ExpectedValue::NumberLike(example) => t!("link-number-like", example),
        ExpectedValue::ActionsInOrder => t!("link-in-order").to_owned(),
    }
}

/// Returns the notice shown when a share link cannot be opened.
pub fn invalid_link_notice(error: &LinkError) -> String {
    t!("label-link-refused", error = link_error(error))
}

/// Returns the message shown in place of an embedded player whose URL is invalid.
pub fn invalid_embed_notice(error: &LinkError) -> String {
    t!("label-embed-refused", error = link_error(error))
}
