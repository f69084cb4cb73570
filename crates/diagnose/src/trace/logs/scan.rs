//! Finds messages and fields in a line of a log. Every function takes linear time.

use std::borrow::Cow;

use crate::trace::ServerName;

/// Finds `pattern` in `line`, and returns the word that each `{}` matches.
pub(super) fn scan<'a, const N: usize>(line: &'a str, pattern: &str) -> Option<[&'a str; N]> {
    let anchor = pattern.split("{}").find(|literal| !literal.is_empty())?;
    line.match_indices(anchor).find_map(|(at, _)| {
        let start = if pattern.starts_with("{}") {
            line[..at].trim_end_matches(is_word).len()
        } else {
            at
        };
        scan_prefix(&line[start..], pattern)
    })
}

fn scan_prefix<'a, const N: usize>(text: &'a str, pattern: &str) -> Option<[&'a str; N]> {
    let mut literals = pattern.split("{}");
    let mut rest = text.strip_prefix(literals.next()?)?;
    let mut words = [""; N];
    for (slot, literal) in words.iter_mut().zip(literals) {
        *slot = first_word(rest)?;
        rest = rest[slot.len()..].strip_prefix(literal)?;
    }
    Some(words)
}

/// Returns the first word of the value of `key`, written as `, key: value`, `"key":"value"`,
/// `[key=value]` or `key=value`.
pub(super) fn field<'a>(line: &'a str, key: &str) -> Option<&'a str> {
    line.match_indices(key).find_map(|(at, _)| {
        let (before, after) = (&line[..at], &line[at + key.len()..]);
        // A space alone is not enough, or `term` would match the end of `last term`.
        let is_key = before.ends_with(['"', '['])
            || before.ends_with(", ")
            || (before.ends_with(' ') && after.starts_with('='));
        let value = after.trim_start_matches(['\\', '"']);
        let value = value.strip_prefix([':', '=']).filter(|_| is_key)?;
        first_word(value.trim_start_matches([' ', '\\', '"']))
    })
}

/// Returns the text between the first `start` and the following `end`.
pub(super) fn between<'a>(line: &'a str, start: &str, end: &str) -> Option<&'a str> {
    Some(line.split_once(start)?.1.split_once(end)?.0)
}

/// Parses a list of decimal server IDs, and returns their sorted names.
pub(super) fn list(text: &str, name: impl Fn(u64) -> String) -> Option<Vec<ServerName>> {
    let ids = text.split([' ', ',']).filter(|id| !id.is_empty());
    let names = ids.map(|id| Some(name(id.parse().ok()?).into()));
    let mut names = names.collect::<Option<Vec<ServerName>>>()?;
    names.sort_unstable();
    names.dedup();
    Some(names)
}

/// Parses a term or index. The limit keeps sums from overflowing.
pub(super) fn number(word: &str) -> Option<u64> {
    word.parse().ok().filter(|&number| number < 1 << 62)
}

/// Removes the escape sequences that set a terminal's colors.
pub(super) fn strip_colors(line: &str) -> Cow<'_, str> {
    let Some((first, rest)) = line.split_once('\x1b') else {
        return line.into();
    };
    let parts = rest.split('\x1b');
    let parts = parts.map(|part| {
        let end = part.split_once(|c: char| c.is_ascii_alphabetic());
        end.map_or("", |(_, text)| text)
    });
    std::iter::once(first).chain(parts).collect()
}

fn first_word(text: &str) -> Option<&str> {
    const MAX_WORD_BYTES: usize = 64;
    let word = text
        .chars()
        .take(MAX_WORD_BYTES)
        .take_while(|c| is_word(*c));
    Some(&text[..word.count()]).filter(|word| !word.is_empty())
}

fn is_word(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '_' | '-')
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
    fn colors_are_removed() {
        let line = "\x1b[1mraft_id\x1b(B\x1b[m: 1";
        assert_eq!(strip_colors(line), "raft_id: 1");
    }
}
