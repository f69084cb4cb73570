//! Parses literals: numbers, names, strings and percentages. Decimals are converted exactly,
//! without floating point.

use raftworks_sim::kv;
use raftworks_sim::notation::SELECTORS;
use raftworks_sim::rng::MILLION;

use super::{Parsed, checked};
use crate::expected_input::{InputLimit, SyntaxElement};
use crate::keywords::RESERVED;
use crate::lexer::{Role, Token, TokenCursor};

/// Maximum length of a caption or other user-facing text, in characters.
pub const MAX_TEXT_CHARS: u64 = 500;
const MAX_NAME_CHARS: usize = 32;
/// Exclusive bound on the values that `number` accepts.
const NUMBER_LIMIT: u64 = 1 << 40;
const MAX_DECIMAL_PLACES: usize = 6;
const PERCENT_PPM: u64 = MILLION as u64 / 100;

pub(super) fn number(line: &mut TokenCursor<'_>, expected: SyntaxElement) -> Parsed<u64> {
    line.require(expected, |word| {
        word.parse().ok().filter(|&n: &u64| n < NUMBER_LIMIT)
    })
}

/// Returns whether `word` is a valid name for a group of servers: a lowercase letter followed by
/// lowercase letters, digits or hyphens, and not a keyword.
pub(super) fn is_name(word: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    word.len() <= MAX_NAME_CHARS
        && word.starts_with(|c: char| c.is_ascii_lowercase())
        && word.chars().all(is_allowed)
        && SELECTORS.iter().all(|(name, _)| *name != word)
        && !RESERVED.contains(&word)
}

/// Parses quoted user-facing text, such as a caption.
pub(super) fn quoted_text(line: &mut TokenCursor<'_>) -> Parsed<String> {
    let expected = (InputLimit::TextChars, MAX_TEXT_CHARS);
    checked(line, expected, |line| {
        let text = line.require_text(expected)?;
        Ok(Some(text).filter(|text| text.chars().count() as u64 <= MAX_TEXT_CHARS))
    })
}

/// Parses a key or value, given as a word or a quoted string.
pub(super) fn value_text(line: &mut TokenCursor<'_>, limit: InputLimit) -> Parsed<String> {
    let max_bytes = kv::MAX_TEXT_BYTES;
    let text = match line.peek() {
        Some(Token::Word(text)) => Some((*text).to_owned()),
        Some(Token::Text(text)) => Some(text.clone().into_owned()),
        _ => None,
    };

    match text.filter(|text| text.len() <= max_bytes) {
        Some(text) => {
            line.consume_as(Role::Data);
            Ok(text)
        }
        None => Err(line.expected((limit, max_bytes as u64))),
    }
}

pub(super) fn key_and_value(line: &mut TokenCursor<'_>) -> Parsed<(String, String)> {
    let key = value_text(line, InputLimit::Key)?;
    line.require_symbol("=")?;
    let value = value_text(line, InputLimit::Value)?;
    Ok((key, value))
}

/// Parses a positive 32-bit integer, or `off` as 0, which is how a link represents "no limit".
pub(super) fn positive_or_off(line: &mut TokenCursor<'_>, expected: SyntaxElement) -> Parsed<u64> {
    if line.is_at("off") {
        line.skip();
        return Ok(0);
    }
    line.require(expected, |word| {
        word.parse::<u32>().ok().filter(|&n| n > 0).map(u64::from)
    })
}

/// Parses a percentage and returns it in parts per million.
pub(super) fn percentage(line: &mut TokenCursor<'_>) -> Parsed<u32> {
    line.require(SyntaxElement::Percentage, |word| {
        let ppm = scaled(word.strip_suffix('%')?, PERCENT_PPM)?;
        u32::try_from(ppm).ok().filter(|&ppm| ppm <= MILLION)
    })
}

/// Multiplies the decimal `number` by `unit`. Returns `None` if it is malformed or the result is
/// not a `u64`.
pub(super) fn scaled(number: &str, unit: u64) -> Option<u64> {
    let (whole, fraction) = match number.split_once('.') {
        Some((_, "")) => return None,
        Some((whole, fraction)) => (whole, fraction),
        None => (number, ""),
    };
    if whole.is_empty()
        || fraction.len() > MAX_DECIMAL_PLACES
        || !is_digits(whole)
        || !is_digits(fraction)
    {
        return None;
    }

    // Dividing by the scale last keeps the arithmetic exact.
    let scale = 10_u64.pow(fraction.len() as u32);
    let fraction: u64 = if fraction.is_empty() {
        0
    } else {
        fraction.parse().ok()?
    };
    let whole: u64 = whole.parse().ok()?;
    let total = whole
        .checked_mul(scale)?
        .checked_add(fraction)?
        .checked_mul(unit)?;
    total.is_multiple_of(scale).then_some(total / scale)
}

/// Returns whether `text` contains only digits. `str::parse` would also accept a leading `+`.
pub(super) fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}
