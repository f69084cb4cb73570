//! Reads and writes the `name=value` parameters of a query string or a fragment.

use form_urlencoded::{Serializer, parse};

use super::{ExpectedValue, LinkError, MAX_BYTES};

const MAX_QUOTED_CHARS: usize = 60;

/// The decoded parameters of a URL, as names and values.
pub type Pairs = Vec<(String, String)>;

/// Decodes a query string or a fragment of at most [`MAX_BYTES`].
pub fn pairs(text: &str) -> Result<Pairs, LinkError> {
    if text.len() > MAX_BYTES {
        return Err(LinkError::TooLong { bytes: text.len() });
    }
    Ok(parse(text.as_bytes()).into_owned().collect())
}

/// Returns the value of the first parameter with this name.
pub fn value<'a>(pairs: &'a Pairs, name: &str) -> Option<&'a str> {
    pairs
        .iter()
        .find(|(other, _)| other == name)
        .map(|(_, value)| value.as_str())
}

pub(super) fn number(pairs: &Pairs, name: &str, max: u64) -> Result<Option<u64>, LinkError> {
    let Some(text) = value(pairs, name) else {
        return Ok(None);
    };
    match text.parse::<u64>() {
        Ok(number) if number <= max => Ok(Some(number)),
        _ => Err(bad_parameter(
            name,
            text,
            ExpectedValue::NumberBetween(0, max),
        )),
    }
}

pub(super) fn bad_parameter(name: &str, found: &str, expected: ExpectedValue) -> LinkError {
    LinkError::BadParameter {
        name: name.to_owned(),
        found: shorten(found),
        expected,
    }
}

/// Encodes parameters as a query string.
pub fn query(pairs: &[(&str, String)]) -> String {
    Serializer::new(String::new()).extend_pairs(pairs).finish()
}

/// Truncates the part of a link that an error message quotes.
pub fn shorten(text: &str) -> String {
    text.chars().take(MAX_QUOTED_CHARS).collect()
}
