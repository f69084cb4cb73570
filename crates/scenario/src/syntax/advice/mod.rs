//! Says what to write instead of a line whose offending token does not show the cause.
//!
//! - `labels`: a label in the place of a server's number.
//! - `quoting`: a key or value that needs quotes.

mod labels;
mod quoting;

pub(super) use self::labels::Labels;
use super::action::action;
use super::{Parsed, add_line, check_size, is_saved_action, statement};
use crate::Scenario;
use crate::error::ParseError;
use crate::lexer::TokenCursor;
use crate::lines::lines;

/// Parses a whole line, and discards the result.
pub(super) type Grammar = fn(&mut TokenCursor<'_>) -> Parsed<()>;

/// Adds the advice that needs more than the offending token to the `errors` of the scenario `text`.
pub(super) fn with_advice(errors: Vec<ParseError>, text: &str) -> Vec<ParseError> {
    if errors.is_empty() || check_size(text).is_err() {
        return errors;
    }

    let scenario = valid_part(text);
    let labels = Labels::new(&scenario, whole_statement);
    let lines: Vec<&str> = lines(text).collect();
    let mut advised = Vec::new();
    for error in errors {
        let line = lines[error.line as usize - 1];
        advised.push(advise(error, line, &labels, whole_statement));
    }
    // A label of several words may have caused several errors.
    advised.dedup();
    advised
}

/// Adds such advice to the `error` of the line `text`.
pub(super) fn advise(
    mut error: ParseError,
    text: &str,
    labels: &Labels<'_>,
    grammar: Grammar,
) -> ParseError {
    if let Some(error) = labels.explain(&error, text) {
        return error;
    }
    error.advice = quoting::advice(&error, text, grammar).map(String::into_boxed_str);
    error
}

/// Returns an error for each line of the scenario `text` that spells a server like another
/// server's label. Such a line is valid.
pub(crate) fn ambiguous_servers(text: &str) -> Vec<ParseError> {
    let scenario = valid_part(text);
    let labels = Labels::new(&scenario, whole_statement);
    lines(text)
        .zip(1..)
        .filter_map(|(line, number)| labels.ambiguity(number, line))
        .collect()
}

/// Returns the scenario that the written lines of `text` define, despite any errors. A line may use
/// a label that a later one defines.
fn valid_part(text: &str) -> Scenario {
    let mut scenario = Scenario::default();
    for line in lines(text).filter(|line| !is_saved_action(line)) {
        let _ = add_line(&mut scenario, &mut Vec::new(), &[], 1, line);
    }
    scenario
}

fn whole_statement(line: &mut TokenCursor<'_>) -> Parsed<()> {
    statement(&mut Scenario::default(), line)?;
    line.require_end()
}

pub(super) fn whole_action(line: &mut TokenCursor<'_>) -> Parsed<()> {
    action(line)?;
    line.require_end()
}
