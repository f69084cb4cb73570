//! Parses the queries that filter the list of events, such as `kind:commit server:3`, and suggests
//! completions while the user types.

use super::{
    FILTER_KEYS, FilterCondition, FilterKey, FilterValue, Query, classes, decisions, reasons,
};
use crate::i18n::fold_case;

/// Maximum number of conditions in a query.
const MAX_CONDITIONS: usize = 24;
/// Maximum length of a query, in characters.
const MAX_QUERY_CHARS: usize = 400;
/// Maximum number of completions.
const MAX_COMPLETIONS: usize = 24;

/// The kind of syntax error in a query.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum QueryErrorKind {
    /// The key is unknown.
    UnknownKey,
    /// The value is not valid for the named key.
    UnknownValue(&'static str),
    /// A number or a range was expected.
    ExpectedNumber,
    /// A value is missing.
    MissingValue,
    /// A quote is not closed.
    UnclosedQuote,
    /// The query has too many conditions or characters.
    TooLong,
}

/// A syntax error in a query.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct QueryError {
    /// Offset of the error in characters, starting at 0.
    pub from: usize,
    /// The offending text.
    pub part: String,
    /// The kind of error.
    pub kind: QueryErrorKind,
}

/// A whitespace-separated token and its offset in characters.
struct Token {
    from: usize,
    text: String,
    quoted: bool,
}

/// Parses a query.
///
/// # Errors
///
/// Returns the first syntax error and its position.
pub fn parse_query(line: &str) -> Result<Query, QueryError> {
    let tokens = tokenize(line)?;
    if tokens.len() > MAX_CONDITIONS || line.chars().count() > MAX_QUERY_CHARS {
        return Err(error(0, line, QueryErrorKind::TooLong));
    }
    let conditions = tokens.iter().map(condition);
    Ok(Query {
        conditions: conditions.collect::<Result<_, _>>()?,
    })
}

fn error(from: usize, part: &str, kind: QueryErrorKind) -> QueryError {
    QueryError {
        from,
        part: part.to_owned(),
        kind,
    }
}

fn tokenize(line: &str) -> Result<Vec<Token>, QueryError> {
    let mut tokens: Vec<Token> = Vec::new();
    let mut current: Option<Token> = None;
    let mut quote = None;
    for (offset, character) in line.chars().enumerate() {
        match (character, quote) {
            ('"', None) => {
                quote = Some(offset);
                let token = current.get_or_insert_with(|| empty_token(offset));
                token.quoted = true;
            }
            ('"', Some(_)) => quote = None,
            (character, None) if character.is_whitespace() => tokens.extend(current.take()),
            (character, _) => current
                .get_or_insert_with(|| empty_token(offset))
                .text
                .push(character),
        }
    }
    if let Some(offset) = quote {
        return Err(error(offset, "\"", QueryErrorKind::UnclosedQuote));
    }
    tokens.extend(current);
    Ok(tokens)
}

fn empty_token(from: usize) -> Token {
    Token {
        from,
        text: String::new(),
        quoted: false,
    }
}

fn condition(token: &Token) -> Result<FilterCondition, QueryError> {
    let negated = token.text.len() > 1 && token.text.starts_with('-');
    let text = &token.text[usize::from(negated)..];
    let from = token.from + usize::from(negated);
    let (name, values) = match text.split_once(':') {
        Some(pair) if !token.quoted => pair,
        _ => {
            return Ok(FilterCondition {
                key: None,
                negated,
                values: vec![FilterValue::Text(fold_case(text))],
            });
        }
    };
    let known = FILTER_KEYS.iter().find(|(word, _)| *word == name);
    let &(word, key) = known.ok_or_else(|| error(from, name, QueryErrorKind::UnknownKey))?;
    let mut offset = from + name.chars().count() + 1;
    let mut parsed = Vec::new();
    for text in values.split(',') {
        parsed.push(value(word, key, text).map_err(|kind| error(offset, text, kind))?);
        offset += text.chars().count() + 1;
    }
    Ok(FilterCondition {
        key: Some(key),
        negated,
        values: parsed,
    })
}

fn value(word: &'static str, key: FilterKey, text: &str) -> Result<FilterValue, QueryErrorKind> {
    if text.is_empty() {
        return Err(QueryErrorKind::MissingValue);
    }
    let named = |all: &[&'static str]| {
        let found = all.iter().find(|it| **it == text);
        found.map(|it| FilterValue::Word(it))
    };
    let found = match key {
        FilterKey::Kind => {
            let class = classes()
                .position(|name| name == text)
                .map(FilterValue::Class);
            class.or_else(|| named(&decisions().collect::<Vec<_>>()))
        }
        FilterKey::Reason => named(&reasons(false)),
        FilterKey::Refusal => named(&reasons(true)),
        _ => return range(text).ok_or(QueryErrorKind::ExpectedNumber),
    };
    found.ok_or(QueryErrorKind::UnknownValue(word))
}

/// Parses `3`, `>3`, `<3`, `3..5`, `3..` or `..5` as an inclusive range.
fn range(text: &str) -> Option<FilterValue> {
    let number = |text: &str| text.parse::<u64>().ok();
    let (from, to) = if let Some(text) = text.strip_prefix('>') {
        (number(text)?.checked_add(1)?, u64::MAX)
    } else if let Some(text) = text.strip_prefix('<') {
        (0, number(text)?.checked_sub(1)?)
    } else if let Some((from, to)) = text.split_once("..") {
        let from = if from.is_empty() { 0 } else { number(from)? };
        (from, if to.is_empty() { u64::MAX } else { number(to)? })
    } else {
        (number(text)?, number(text)?)
    };
    (from <= to).then_some(FilterValue::Range(from, to))
}

/// Returns the valid values of `key`, or nothing if it takes numbers.
fn values_of(key: FilterKey) -> Vec<&'static str> {
    match key {
        FilterKey::Kind => classes().chain(decisions()).collect(),
        FilterKey::Reason => reasons(false),
        FilterKey::Refusal => reasons(true),
        _ => Vec::new(),
    }
}

/// Returns the text before the last word of `line`, and the completions that can replace that word.
pub fn complete(line: &str) -> (&str, Vec<String>) {
    let start = line.trim_end_matches(|c: char| !c.is_whitespace()).len();
    let (before, word) = line.split_at(start);
    let minus = if word.starts_with('-') { "-" } else { "" };
    let bare = &word[minus.len()..];
    let completions: Vec<String> = match bare.split_once(':') {
        None => {
            let keys = FILTER_KEYS
                .iter()
                .filter(|(name, _)| name.starts_with(bare));
            let keys = keys.map(|(name, _)| format!("{minus}{name}:"));
            // Also suggest matching kinds, so that the user need not type `kind:` first.
            let kinds = values_of(FilterKey::Kind).into_iter();
            let kinds = kinds.filter(|kind| !bare.is_empty() && kind.contains(bare));
            keys.chain(kinds.map(|kind| format!("{minus}kind:{kind}")))
                .collect()
        }
        Some((name, typed)) => {
            let (kept, last) = match typed.rsplit_once(',') {
                Some((kept, last)) => (format!("{kept},"), last),
                None => (String::new(), typed),
            };
            let key = FILTER_KEYS.iter().find(|(word, _)| *word == name);
            let values = key.map(|(_, key)| values_of(*key)).unwrap_or_default();
            let candidates = values
                .into_iter()
                .filter(|it| it.contains(last) && *it != last);
            candidates
                .map(|it| format!("{minus}{name}:{kept}{it}"))
                .collect()
        }
    };
    (
        before,
        completions.into_iter().take(MAX_COMPLETIONS).collect(),
    )
}

/// Returns the value of the first `key:` condition in `line`, or an empty string if there is none.
pub fn value_of<'a>(line: &'a str, key: &str) -> &'a str {
    let mut words = line.split_whitespace();
    let found = words.find_map(|word| word.strip_prefix(key)?.strip_prefix(':'));
    found.unwrap_or("")
}

/// Returns `line` with `key` set to `value`. An empty `value` removes the key.
pub fn with_value(line: &str, key: &str, value: &str) -> String {
    let has_key = |word: &&str| {
        let rest = word.strip_prefix(key);
        rest.is_some_and(|rest| rest.starts_with(':'))
    };
    let mut words: Vec<&str> = line
        .split_whitespace()
        .filter(|word| !has_key(word))
        .collect();
    let condition = format!("{key}:{value}");
    if !value.is_empty() {
        words.push(&condition);
    }
    words.join(" ")
}
