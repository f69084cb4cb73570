//! Reads and writes the `name=value` parameters of a query string or a fragment.

use form_urlencoded::{Serializer, parse};

use super::{ExpectedValue, LinkError, MAX_BYTES};

const MAX_QUOTED_CHARS: usize = 60;
/// The parameters whose values are free text, and so may end in punctuation of their own.
const FREE_TEXT_PARAMETERS: [&str; 3] = ["text", "start", "end"];

/// The decoded parameters of a URL, as names and values.
pub type Pairs = Vec<(String, String)>;

/// Decodes a query string or a fragment of at most [`MAX_BYTES`].
///
/// A link that was copied from a sentence often includes the punctuation after it, as in
/// `#tab=explore).`, so the last value is returned without that.
pub fn pairs(text: &str) -> Result<Pairs, LinkError> {
    if text.len() > MAX_BYTES {
        return Err(LinkError::TooLong { bytes: text.len() });
    }

    let mut pairs: Pairs = parse(text.as_bytes()).into_owned().collect();
    if let Some((name, value)) = pairs.last_mut()
        && !FREE_TEXT_PARAMETERS.contains(&name.as_str())
    {
        value.truncate(trim_punctuation(value).len());
        // A list can end in a comma, as in `voters=5,`. Unlike a sentence, `query` encodes it.
        if text.trim_end_matches(is_punctuation).ends_with("%2C") {
            value.push(',');
        }
    }
    Ok(pairs)
}

fn trim_punctuation(value: &str) -> &str {
    // An action can end in a quoted string, as in `write x="Done."`, which must stay whole.
    let is_quote = |mark| matches!(mark, '"' | '“' | '”' | '„');
    let has_string = value.find(is_quote) != value.rfind(is_quote);

    // In Chinese and Japanese, the next sentence follows without a space that would end the link.
    let value = match value.split_once('。') {
        Some((link, _)) if !has_string => link,
        _ => value,
    };
    value.trim_end_matches(|mark| is_punctuation(mark) && !(has_string && is_quote(mark)))
}

/// Returns whether `mark` can follow a link in prose. `%`, `-` and `_` can end a value.
fn is_punctuation(mark: char) -> bool {
    // The ranges hold general, CJK and full-width punctuation.
    " .,:;!?*'\")]}>`»،؟।".contains(mark)
        || matches!(mark, '\u{2000}'..='\u{206f}' | '\u{3000}'..='\u{301f}' | '！'..='／' | '：'..='？' | '］' | '｝'..='･')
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
    crate::markup::shorten(text, MAX_QUOTED_CHARS)
}
