//! Parses and prints the lines that choose the picture: `show` and `hide`.

use std::fmt::{self, Formatter};

use super::Parsed;
use crate::expected_input::SyntaxElement;
use crate::keywords::DETAILS;
use crate::lexer::TokenCursor;
use crate::{Details, Scenario};

/// Parses the names of one or more details.
pub(super) fn details(line: &mut TokenCursor<'_>) -> Parsed<Details> {
    let mut details = line.require_one_of(SyntaxElement::Detail, &DETAILS)?;
    while let Some(detail) = line.take_one_of(&DETAILS) {
        details = details | detail;
    }
    Ok(details)
}

/// Writes `before`, the names of `details` and `after`, unless there are no details.
pub(super) fn write_details(
    f: &mut Formatter<'_>,
    (before, after): (&str, &str),
    details: Details,
) -> fmt::Result {
    if details == Details::NONE {
        return Ok(());
    }
    f.write_str(before)?;
    for (word, _) in DETAILS.iter().filter(|(_, one)| details.contains(*one)) {
        write!(f, " {word}")?;
    }
    f.write_str(after)
}

pub(super) fn write_picture(f: &mut Formatter<'_>, scenario: &Scenario) -> fmt::Result {
    write_details(f, ("show", "\n"), scenario.details - Details::default())?;
    write_details(f, ("hide", "\n"), Details::default() - scenario.details)
}
