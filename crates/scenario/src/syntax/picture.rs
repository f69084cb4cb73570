//! Parses and prints the lines that choose the picture: `show`, `hide` and the servers' labels.

use std::fmt::{self, Formatter};

use super::{Parsed, Quoted, checked};
use crate::expected_input::{InputLimit, SyntaxElement};
use crate::keywords::DETAILS;
use crate::lexer::TokenCursor;
use crate::{Details, Scenario};

/// The length of the longest label that fits on a phone.
const MAX_LABEL_CHARS: u64 = 16;

pub(super) fn label(line: &mut TokenCursor<'_>) -> Parsed<String> {
    let expected = (InputLimit::TextChars, MAX_LABEL_CHARS);
    checked(line, expected, |line| {
        let text = line.require_text(expected)?;
        Ok((text.chars().count() as u64 <= MAX_LABEL_CHARS).then_some(text))
    })
}

/// Parses the names of one or more details.
pub(super) fn details(line: &mut TokenCursor<'_>) -> Parsed<Details> {
    let mut details = line.require_one_of(SyntaxElement::Detail, &DETAILS)?;
    while let Some(detail) = line.take_one_of(&DETAILS) {
        details |= detail;
    }
    Ok(details)
}

/// Writes `before`, the names of `details` and `after`, unless there are no details.
pub(super) fn write_details(
    f: &mut Formatter<'_>,
    before: &str,
    details: Details,
    after: &str,
) -> fmt::Result {
    if details.is_empty() {
        return Ok(());
    }

    f.write_str(before)?;
    for (word, _) in DETAILS
        .iter()
        .filter(|(_, detail)| details.contains(*detail))
    {
        write!(f, " {word}")?;
    }
    f.write_str(after)
}

pub(super) fn write_picture(f: &mut Formatter<'_>, scenario: &Scenario) -> fmt::Result {
    for (server, label) in &scenario.server_labels {
        writeln!(f, "server {server} label {}", Quoted(label))?;
    }

    write_details(f, "show", scenario.details - Details::default(), "\n")?;
    write_details(f, "hide", Details::default() - scenario.details, "\n")
}
