//! Explains a refused line whose keyword belongs elsewhere, and finds its whole form.
//!
//! A *lead* is the text that must come before a keyword, as `option` does before `pre-vote`. This
//! module knows the leads, but not their keywords. It asks the parser which keywords can follow a
//! lead, and which arrangement of the line is valid:
//!
//! | Typed | Whole form |
//! |---|---|
//! | `pre-vote on` | `option pre-vote on` |
//! | `crash leader at 2s` | `at 2s crash leader` |
//! | `at 2s loss 20%` | `at 2s set all -> all loss 20%` |
//!
//! If the line has another error too, only the missing lead is named.

use std::borrow::Cow;

use super::step::timing;
use super::{Quoted, add_line, completions_after};
use crate::Scenario;
use crate::error::{ParseError, nearest};
use crate::expected_input::{Expected, SyntaxElement};
use crate::keywords::STATEMENTS;
use crate::lexer::{Token, TokenCursor};
use crate::validate::{Reference, ReferenceKind, validate, validate_names};

/// The schedule of a step that was typed without one.
const ANY_TIME: &str = "at 1s";
/// The leads at the start of a line. A line that is valid after several gets the first.
const LINE_LEADS: [&str; 8] = [
    "",
    ANY_TIME,
    "option",
    "expect",
    "rule",
    "link all -> all",
    "client",
    "server 1",
];
/// The leads after a schedule.
const STEP_LEADS: [&str; 4] = ["", "switch", "set all -> all", "say \"\u{2026}\""];
/// The keywords that introduce a setting in one place, each with its replacement in another.
const INTRODUCERS: [(&str, &str); 6] = [
    ("option", ""),
    ("rule", ""),
    ("switch", ""),
    ("set", ""),
    ("link", "set"),
    ("disk", "disk all latency"),
];
/// The longest line that is rearranged. A longer one would be too much to quote in a message.
const MAX_CORRECTED_BYTES: usize = 160;

/// The parser's state before the refused line.
pub(super) struct LinesAbove<'a> {
    pub(super) scenario: &'a Scenario,
    pub(super) seen_settings: &'a [&'static str],
    /// The names that look like a server.
    pub(super) names: &'a [&'a str],
    pub(super) references: &'a [Reference],
}

/// Returns a more helpful error for the refused line `text`, or else `error` itself.
pub(super) fn explain(mut error: ParseError, text: &str, above: &LinesAbove<'_>) -> ParseError {
    let Ok(mut line) = TokenCursor::new(error.line, text) else {
        return error;
    };
    // A line that is valid by itself, such as a second `loss 5%`, is in its whole form already.
    if parse_alone(text, above.names).is_some() {
        return error;
    }
    if let Some(error) = end_of_repetition(line.clone(), &error) {
        return error;
    }

    let code = line.rest();
    let schedule = take_schedule(&mut line);
    let leads: &[&str] = if schedule.is_empty() {
        &LINE_LEADS
    } else {
        &STEP_LEADS
    };
    let is_keyword_refused = matches!(
        error.expected,
        Expected::Element(SyntaxElement::Statement | SyntaxElement::Directive)
    );

    // The word may be a typo or a synonym of a keyword that needs a lead.
    let mut similar = None;
    if is_keyword_refused && error.suggestion.is_none() {
        let mut keywords = Vec::new();
        for lead in leads {
            keywords.extend(keywords_after(schedule, lead));
        }
        let keywords: Vec<&str> = keywords.iter().map(|word| &**word).collect();
        similar = nearest(&line.peek_keyword(), &keywords);
    }

    let mut corrected = None;
    if code.len() <= MAX_CORRECTED_BYTES {
        let spellings = spellings(text, &error, similar.as_deref());
        corrected = above.whole_form(&spellings);
    }

    if (is_keyword_refused || corrected.is_some())
        && let Some(expected) = missing_lead(&line, schedule, leads, corrected.as_deref())
    {
        error = line.expected(expected);
    } else if similar.is_some() {
        error.suggestion = similar;
    }
    if let Some(corrected) = corrected
        && above.accepts(&corrected, error.line)
    {
        error.suggestion = Some(corrected);
    }
    error
}

impl LinesAbove<'_> {
    /// Returns the first form of one of `spellings` that is valid by itself.
    fn whole_form(&self, spellings: &[String]) -> Option<String> {
        let definitions = self.definitions();
        let defined: Vec<&str> = definitions.iter().map(|name| &*name.found).collect();

        let mut forms = Vec::new();
        for code in spellings {
            add_forms(&mut forms, code);
            for reordered in with_schedule_in_front(code) {
                add_forms(&mut forms, &reordered);
            }
        }

        // Any word parses as a name, such as the last one of `at 1s campaign off`.
        forms.into_iter().find(|form| {
            parse_alone(form, self.names)
                .is_some_and(|references| validate_names(&references, &defined).is_ok())
        })
    }

    /// Returns whether `text` is valid as line `number`, which `at 1s crash 7` is not in a cluster
    /// of five.
    fn accepts(&self, text: &str, number: u32) -> bool {
        let mut scenario = self.scenario.clone();
        let mut seen_settings = self.seen_settings.to_vec();
        let added = add_line(&mut scenario, &mut seen_settings, self.names, number, text);
        let Ok(mut references) = added else {
            return false;
        };
        references.extend(self.definitions());
        validate(&scenario, &references, &[]).next().is_none()
    }

    fn definitions(&self) -> Vec<Reference> {
        let is_definition = |reference: &&Reference| reference.kind == ReferenceKind::NewName;
        let definitions = self.references.iter().filter(is_definition);
        definitions.cloned().collect()
    }
}

/// Returns the references of `text`, or `None` if it has a syntax error.
fn parse_alone(text: &str, names: &[&str]) -> Option<Vec<Reference>> {
    add_line(&mut Scenario::default(), &mut Vec::new(), names, 1, text).ok()
}

/// Returns an error at the word with which `line` tries to end a repeating step, if it has one.
fn end_of_repetition(mut line: TokenCursor<'_>, error: &ParseError) -> Option<ParseError> {
    // The `every` of a client or of a flapping link repeats no step.
    if line.is_at("client") {
        return None;
    }
    let mut repeats = false;
    let mut end = None;
    while !line.is_at_end() && !line.is_at("flap") {
        repeats |= line.is_at("every");
        // Unlike `until`, the other two words are also part of some actions.
        let follows_schedule = line.column() == error.column
            && error.expected == Expected::Element(SyntaxElement::Directive);
        if line.is_at("until") || (follows_schedule && (line.is_at("for") || line.is_at("to"))) {
            end = Some(line.expected(SyntaxElement::EndlessRepetition));
        }
        line.skip();
    }
    end.filter(|_| repeats)
}

/// Returns what must come before the keyword at `line`, in agreement with the `corrected` line.
fn missing_lead(
    line: &TokenCursor<'_>,
    schedule: &str,
    leads: &[&'static str],
    corrected: Option<&str>,
) -> Option<Expected> {
    let keyword = line.peek_keyword();
    for &lead in &leads[1..] {
        let agrees = corrected.is_none_or(|corrected| match lead {
            ANY_TIME => !split_schedule(corrected).0.is_empty(),
            _ => corrected.starts_with(&join(&[schedule, lead])),
        });
        if agrees && keywords_after(schedule, lead).contains(&keyword) {
            return Some(match lead {
                ANY_TIME => SyntaxElement::Schedule.into(),
                _ => Expected::Before(lead),
            });
        }
    }

    let has_own_line = match corrected {
        Some(corrected) => corrected.starts_with(line.rest()),
        None => without_introducer(line.rest()).is_none(),
    };
    if !schedule.is_empty() && has_own_line && STATEMENTS.contains(&&*keyword) {
        return Some(SyntaxElement::Unscheduled.into());
    }
    None
}

fn keywords_after(schedule: &str, lead: &str) -> Vec<Cow<'static, str>> {
    completions_after(&join(&[schedule, lead]))
}

/// Returns `text` as it is, with a hyphen after the refused word, as `election timeout` needs, with
/// a `similar` keyword instead of that word, and with `label` before the text that ends a server's
/// line.
fn spellings(text: &str, error: &ParseError, similar: Option<&str>) -> Vec<String> {
    let Ok(mut line) = TokenCursor::new(1, text) else {
        return Vec::new();
    };
    let code = line.rest();
    let mut spellings = vec![code.to_owned()];

    while !line.is_at_end() && line.column() < error.column {
        line.skip();
    }
    let before = consumed(code, &line);
    if error.expected == Expected::Element(SyntaxElement::LabelOrOverride)
        && let Some(Token::Text(label)) = line.tokens().last()
    {
        spellings.push(join(&[before, "label", &Quoted(label).to_string()]));
    }
    if let Some(word) = line.peek_word() {
        line.skip();
        if !line.is_at_end() {
            let hyphenated = [word, line.rest()].join("-");
            spellings.push(join(&[before, &hyphenated]));
        }
        if let Some(similar) = similar {
            spellings.push(join(&[before, similar, line.rest()]));
        }
    }
    spellings
}

/// Returns the readings of `code` in which it ends with a part of its schedule, with that part
/// moved before the action.
fn with_schedule_in_front(code: &str) -> Vec<String> {
    /// An action has at most one such word of its own: the `every` of `flap`.
    const MAX_READINGS: usize = 2;

    let mut readings = Vec::new();
    let (schedule, body) = split_schedule(code);
    let Ok(mut line) = TokenCursor::new(1, body) else {
        return readings;
    };
    while !line.is_at_end() && readings.len() < MAX_READINGS {
        line.skip();
        if matches!(&*line.peek_keyword(), "at" | "when" | "every" | "after") {
            readings.push(join(&[schedule, line.rest(), consumed(body, &line)]));
        }
    }
    readings
}

/// Adds `code` with each lead that it could lack, the likeliest first.
fn add_forms(forms: &mut Vec<String>, code: &str) {
    // These two words only continue a schedule.
    let step = match &*split_keyword(code).0 {
        "after" => join(&["then", code]),
        "every" => join(&[ANY_TIME, code]),
        _ => code.to_owned(),
    };

    let (schedule, body) = split_schedule(&step);
    if !schedule.is_empty() {
        add_leads(forms, schedule, &STEP_LEADS, body);
        // An expectation has its time at the end, and a setting has none.
        if split_schedule(body).0.is_empty() {
            forms.push(join(&[body, schedule]));
            forms.push(body.to_owned());
        }
    }
    add_leads(forms, "", &LINE_LEADS, code);
}

fn add_leads(forms: &mut Vec<String>, schedule: &str, leads: &[&str], body: &str) {
    let replaced = without_introducer(body);
    for body in [Some(body), replaced.as_deref()].into_iter().flatten() {
        for lead in leads {
            forms.push(join(&[schedule, lead, body]));
        }
    }
}

/// Replaces the first word of `body`. Returns `None` unless it is one of the [`INTRODUCERS`].
fn without_introducer(body: &str) -> Option<String> {
    let (keyword, rest) = split_keyword(body);
    let (_, replacement) = INTRODUCERS.iter().find(|(word, _)| *word == keyword)?;
    Some(join(&[replacement, rest]))
}

/// Splits `code` into its first word, in lowercase, and the rest.
fn split_keyword(code: &str) -> (String, &str) {
    let (word, rest) = code.split_once(char::is_whitespace).unwrap_or((code, ""));
    (word.to_ascii_lowercase(), rest.trim_start())
}

/// Splits `code` into its schedule, which is empty unless it is valid, and the rest.
fn split_schedule(code: &str) -> (&str, &str) {
    match TokenCursor::new(1, code) {
        Ok(mut line) => (take_schedule(&mut line), line.rest()),
        Err(_) => ("", code),
    }
}

/// Consumes the schedule at the start of `line`, if there is a valid one, and returns its text.
fn take_schedule<'a>(line: &mut TokenCursor<'a>) -> &'a str {
    let code = line.rest();
    let mut after = line.clone();
    if !line.is_at("after") && timing(&mut after).is_ok() {
        *line = after;
    }
    consumed(code, line)
}

/// Returns the part of `code` that lies before the position of its cursor `line`.
fn consumed<'a>(code: &'a str, line: &TokenCursor<'_>) -> &'a str {
    code[..code.len() - line.rest().len()].trim_end()
}

/// Joins the `parts` that are not empty with spaces.
fn join(parts: &[&str]) -> String {
    let mut joined = String::new();
    for part in parts {
        if !joined.is_empty() && !part.is_empty() {
            joined.push(' ');
        }
        joined.push_str(part);
    }
    joined
}
