//! Extracts fields, durations and quotations from a line. Every function takes linear time.

use std::borrow::Cow;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use serde_json::Value;

/// Maximum length of a quotation, in characters.
const MAX_QUOTE_CHARS: usize = 400;

/// Returns the first word of the value of `key`, written as `, key: value`, `"key":"value"`,
/// `[key=value]` or `key=value`.
pub(super) fn field<'a>(line: &'a str, key: &str) -> Option<&'a str> {
    let is_end = |c: char| !c.is_ascii_alphanumeric() && !"_-.:/".contains(c);
    let word = value(line, key)?.split(is_end).next();
    word.filter(|word| (1..=128).contains(&word.len()))
}

/// Returns the value of `key` up to the closing quotation mark, or else to the end of the line.
pub(super) fn quoted_field<'a>(line: &'a str, key: &str) -> Option<&'a str> {
    value(line, key)?.split(['"', '\\']).next()
}

/// Returns the rest of the line, from the value of `key` on.
fn value<'a>(line: &'a str, key: &str) -> Option<&'a str> {
    line.match_indices(key).find_map(|(at, _)| {
        let (before, after) = (&line[..at], &line[at + key.len()..]);
        // A space alone is not enough, or `term` would match the end of `last term`.
        let is_key = before.ends_with(['"', '['])
            || before.ends_with(", ")
            || (before.ends_with(' ') && after.starts_with('='));
        if !is_key {
            return None;
        }
        let value = after
            .trim_start_matches(['\\', '"'])
            .strip_prefix([':', '='])?;
        let value = value.trim_start_matches([' ', '[', '\\']);
        Some(value.strip_prefix('"').unwrap_or(value))
    })
}

/// Returns the text between the first `start` and the following `end`.
pub(super) fn between<'a>(line: &'a str, start: &str, end: &str) -> Option<&'a str> {
    Some(line.split_once(start)?.1.split_once(end)?.0)
}

/// Parses a duration as Go prints it, such as `1m2.5s`. Returns `None` for more than a year.
pub(super) fn duration_us(text: &str) -> Option<i64> {
    const YEAR_US: i128 = 365 * 86_400 * 1_000_000;
    let us = text.parse::<jiff::SignedDuration>().ok()?.as_micros();
    (0..YEAR_US).contains(&us).then_some(us as i64)
}

/// Removes the escape sequences that set a terminal's colors.
pub(super) fn strip_colors(line: &str) -> Cow<'_, str> {
    let Some((first, rest)) = line.split_once('\x1b') else {
        return line.into();
    };
    let parts = rest.split('\x1b').map(|part| {
        let end = part.split_once(|c: char| c.is_ascii_alphabetic());
        end.map_or("", |(_, text)| text)
    });
    std::iter::once(first).chain(parts).collect()
}

/// Returns the message of a line without its timestamp and, for JSON, without the bookkeeping
/// fields. `after_timestamp` is the rest of the line after the timestamp.
pub(super) fn quotation(line: &str, after_timestamp: &str) -> Box<str> {
    let json = line.find("{\"").map(|start| &line[start..]);
    let text = match json.and_then(flatten_json) {
        Some(flat) => Cow::Owned(flat),
        None => Cow::Borrowed(after_timestamp.trim_start_matches([' ', '\t', ']', '"'])),
    };
    let text = text.strip_prefix("INFO: ").unwrap_or(&text);

    // Go wraps errors from the outside in, so the end of a long message matters too.
    let length = text.chars().count();
    if length <= MAX_QUOTE_CHARS {
        return text.into();
    }
    let head = text.chars().take(MAX_QUOTE_CHARS / 2);
    let tail = text.chars().skip(length - MAX_QUOTE_CHARS / 2);
    head.chain(['\u{2026}']).chain(tail).collect()
}

/// Hashes the message and the error in a quotation, without other fields, numbers, IDs and paths.
pub(super) fn signature(text: &str) -> u64 {
    let text = text.trim_start_matches("==> ");
    let message = text.split('=').next().unwrap_or_default();
    let error = text.split_once("error=").or(text.split_once("err="));
    let error = error.map_or("", |(_, error)| error);

    let mut hasher = DefaultHasher::new();
    for word in message.split(' ').chain(error.split(' ')) {
        if !word.contains(|c: char| c.is_ascii_digit() || c == '/') {
            word.hash(&mut hasher);
        }
    }
    hasher.finish()
}

/// Rewrites a JSON record as `message key=value …`, with the error last.
fn flatten_json(json: &str) -> Option<String> {
    const BOOKKEEPING: [&str; 7] = [
        "level",
        "ts",
        "msg",
        "caller",
        "logger",
        "stacktrace",
        "local-member-id",
    ];
    let record: Value = serde_json::from_str(json).ok()?;
    // Docker and journald wrap the program's line in a record of their own.
    if let Some(inner) = record["log"].as_str().or(record["MESSAGE"].as_str()) {
        return Some(flatten_json(inner).unwrap_or_else(|| inner.trim().to_owned()));
    }
    let message = record["msg"].as_str().or(record["@message"].as_str())?;
    // The module names the program, as it does in hashicorp's text format.
    let module = record["@module"].as_str();
    let mut text = module.map_or_else(|| message.to_owned(), |name| format!("{name}: {message}"));

    let mut fields: Vec<(&String, &Value)> = record.as_object()?.iter().collect();
    fields.retain(|(key, _)| !key.starts_with('@') && !BOOKKEEPING.contains(&key.as_str()));
    fields.sort_by_key(|&(key, _)| (key == "error", key));
    for (key, value) in fields {
        match value.get("Address").unwrap_or(value) {
            Value::String(value) => text.extend([" ", key, "=", value]),
            value => text.extend([" ", key, "=", &value.to_string()]),
        }
    }
    Some(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn field_is_found_in_every_notation_but_not_as_the_end_of_another_key() {
        for line in [
            "newRaft, last term: 1, log_term: 2, term: 3",
            r#"{"last term":1,"log_term":2,"term":3}"#,
            r#"{"log":"{\"last term\":1,\"term\":\"3\"}"}"#,
            r#"["became leader at term 1"] ["last term"=2] [term=3]"#,
            r#"msg="at term 1" log_term=2 term=3"#,
        ] {
            assert_eq!(field(line, "term"), Some("3"), "{line}");
        }
    }

    #[test]
    fn durations_are_read_as_go_prints_them() {
        assert_eq!(duration_us("1m2.5s"), Some(62_500_000));
        assert_eq!(duration_us("402.503\u{b5}s"), Some(402));
        assert_eq!(duration_us("99999999h"), None);
    }

    #[test]
    fn colors_are_removed() {
        let line = "\x1b[1mraft_id\x1b(B\x1b[m: 1";
        assert_eq!(strip_colors(line), "raft_id: 1");
    }
}
