//! Formats JSON values as the fields of a row, such as `term: 1, success: true`.

use raftworks_sim::notation;
use raftworks_view::i18n::join;
use serde_json::Value;

use super::Field;
use crate::explain::SourceLanguage;

/// The length at which a value is cut off.
const MAX_VALUE_CHARS: usize = 160;
/// The number of array items that are formatted. Each takes at least one character, so any further
/// ones would be cut off.
const MAX_ARRAY_ITEMS: usize = MAX_VALUE_CHARS;
/// The number of an object's fields that are shown.
const MAX_FIELDS: usize = 16;
/// The fields of Figure 2, in its order.
const FIELD_ORDER: [&str; 12] = [
    "term",
    "candidateId",
    "lastLogIndex",
    "lastLogTerm",
    "leaderId",
    "prevLogIndex",
    "prevLogTerm",
    "entries",
    "leaderCommit",
    "currentTerm",
    "votedFor",
    "log",
];

/// Nested values stay in JavaScript's notation, whatever the `language`.
pub(super) fn fields(value: &Value, language: SourceLanguage) -> Vec<Field> {
    let Some(object) = value.as_object().filter(|object| !object.is_empty()) else {
        return vec![Field::plain(literal(value, language))];
    };

    let mut all: Vec<_> = object.iter().collect();
    let rank = |name: &str| FIELD_ORDER.iter().position(|field| *field == name);
    all.sort_by_key(|(name, _)| rank(name).unwrap_or(FIELD_ORDER.len()));

    let field = |(name, value): &(&String, &Value)| Field {
        name: Some(language.name(&printable(name))),
        value: literal(value, language),
    };
    let mut shown: Vec<Field> = all.iter().take(MAX_FIELDS).map(field).collect();
    if all.len() > MAX_FIELDS {
        shown.push(Field::plain("…".to_owned()));
    }
    shown
}

pub(super) fn join_fields(fields: &[Field]) -> String {
    let texts = fields.iter().map(|field| match &field.name {
        Some(name) => format!("{name}: {}", field.value),
        None => field.value.clone(),
    });
    join(texts, ", ")
}

pub(super) fn printable(text: &str) -> String {
    notation::printable(text, MAX_VALUE_CHARS)
}

fn literal(value: &Value, language: SourceLanguage) -> String {
    match (language, value) {
        (SourceLanguage::Python, Value::Null) => "None".to_owned(),
        (SourceLanguage::Python, Value::Bool(true)) => "True".to_owned(),
        (SourceLanguage::Python, Value::Bool(false)) => "False".to_owned(),
        // Go keeps `null`, which stands for a different zero value in each place.
        _ => javascript_literal(value),
    }
}

fn javascript_literal(value: &Value) -> String {
    printable(&match value {
        Value::Array(items) => {
            let items = items.iter().take(MAX_ARRAY_ITEMS).map(javascript_literal);
            format!("[{}]", join(items, ", "))
        }
        Value::Object(object) if !object.is_empty() => {
            let nested = fields(value, SourceLanguage::JavaScript);
            format!("{{{}}}", join_fields(&nested))
        }
        _ => value.to_string(),
    })
}
