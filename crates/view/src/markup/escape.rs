//! Escapes untrusted text so that it is safe to display. There is one function for each output
//! format, such as HTML, Markdown or terminal text.
//!
//! Scenarios, share links and recordings may come from anyone. Their text must go through one
//! of these functions before it becomes part of markup, a URL, a script or terminal output.
//! Each output is tested against the strings in `crates/view/tests/hostile.json`.

use std::borrow::Cow;

/// Escapes text for display in a terminal.
///
/// Control characters other than newline and tab, and the characters that override text
/// direction, are replaced with a visible escape such as `\u001b`. JSON has the same
/// notation, so escaping a JSON document does not change its meaning.
pub fn terminal(text: &str) -> Cow<'_, str> {
    replace(text, |c| is_unprintable(c).then(|| unicode_escape(c)))
}

/// Escapes text for display in an SVG or HTML element, or in a double-quoted attribute.
///
/// XML cannot represent most control characters at all, so they are made visible as in
/// [`terminal`]. Use [`html`] for data that a program reads back.
pub fn xml(text: &str) -> Cow<'_, str> {
    replace(text, |c| match c {
        '\t' | '\n' => Some(character_reference(c)),
        _ if is_unprintable(c) => Some(unicode_escape(c)),
        _ => entity(c),
    })
}

/// Escapes text for an HTML element or quoted attribute, so that a browser reads back the
/// same text. The exception is NUL, which HTML cannot represent; it becomes U+FFFD.
///
/// The result is a single line without `{`, so it can be embedded in Markdown without
/// ending the HTML block or forming a template directive such as `{{#include}}`.
pub fn html(text: &str) -> Cow<'_, str> {
    replace(text, |c| match c {
        '\0' => Some(char::REPLACEMENT_CHARACTER.to_string()),
        '\t' | '\n' | '\r' | '\'' | '{' => Some(character_reference(c)),
        _ => entity(c),
    })
}

/// Escapes text for use within a line of Markdown, such as the alt text of an image.
/// Line breaks become spaces.
pub fn markdown(text: &str) -> Cow<'_, str> {
    replace(text, |c| match c {
        '\t' | '\n' | '\r' => Some(" ".to_owned()),
        '\\' | '`' | '*' | '_' | '[' | ']' => Some(format!("\\{c}")),
        // Not every Markdown dialect accepts a backslash before these.
        '{' | '|' | '~' | '$' => Some(character_reference(c)),
        _ if is_unprintable(c) => Some(unicode_escape(c)),
        _ => entity(c),
    })
}

/// Percent-encodes a file path for use as a relative URL. Slashes are kept.
pub fn url_path(path: &str) -> Cow<'_, str> {
    percent_encode(path, "-._~/")
}

/// Returns a `data:` URL for an SVG document. The URL is safe in a double-quoted attribute.
pub fn svg_data_url(svg: &str) -> String {
    // Keeping the common punctuation makes the URL about a third shorter.
    let data = percent_encode(svg, "-._/ =:;,()");
    format!("data:image/svg+xml;charset=utf-8,{data}")
}

/// Returns a JavaScript string literal, with its quotes, that is safe in a `<script>` element.
pub fn script_string(text: &str) -> String {
    let escaped = replace(text, |c| {
        let is_special = matches!(c, '"' | '\\' | '<' | '{' | '\u{2028}' | '\u{2029}');
        (is_special || c.is_control()).then(|| unicode_escape(c))
    });
    format!("\"{escaped}\"")
}

/// Quotes one word for a POSIX shell, unless it needs no quotes.
pub fn shell(word: &str) -> Cow<'_, str> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./=:,%+@".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        return Cow::Borrowed(word);
    }

    // Backslashes go outside the quotes too, because fish treats them as escapes inside.
    let escaped = replace(word, |c| {
        matches!(c, '\'' | '\\').then(|| format!("'\\{c}'"))
    });
    Cow::Owned(format!("'{escaped}'"))
}

/// Escapes one CSV field. Text that a spreadsheet would evaluate as a formula gets a leading
/// apostrophe; numbers are left unchanged.
pub fn csv(field: &str) -> Cow<'_, str> {
    let is_number = field.chars().all(|c| "0123456789+-.eE".contains(c));
    let is_formula = !is_number && field.trim_start().starts_with(['=', '+', '-', '@']);
    if !is_formula && !field.contains([',', ';', '"', '\t', '\n', '\r']) {
        return Cow::Borrowed(field);
    }

    let apostrophe = if is_formula { "'" } else { "" };
    Cow::Owned(format!("\"{apostrophe}{}\"", field.replace('"', "\"\"")))
}

/// Besides most control characters, this covers bidirectional embeddings, overrides and isolates,
/// and the two noncharacters that XML forbids.
fn is_unprintable(c: char) -> bool {
    match c {
        '\t' | '\n' => false,
        '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{fffe}' | '\u{ffff}' => true,
        _ => c.is_control(),
    }
}

fn unicode_escape(c: char) -> String {
    format!("\\u{:04x}", u32::from(c))
}

fn character_reference(c: char) -> String {
    format!("&#{};", u32::from(c))
}

fn entity(c: char) -> Option<String> {
    let entity = match c {
        '&' => "&amp;",
        '<' => "&lt;",
        '>' => "&gt;",
        '"' => "&quot;",
        _ => return None,
    };
    Some(entity.to_owned())
}

/// Percent-encodes everything except ASCII letters, digits and the characters in `keep`.
fn percent_encode<'a>(text: &'a str, keep: &str) -> Cow<'a, str> {
    replace(text, |c| {
        if c.is_ascii_alphanumeric() || keep.contains(c) {
            return None;
        }
        let mut buffer = [0; 4];
        let bytes = c.encode_utf8(&mut buffer).bytes();
        Some(bytes.map(percent_encoding::percent_encode_byte).collect())
    })
}

/// Replaces each character for which `replacement` returns a string.
fn replace(text: &str, replacement: impl Fn(char) -> Option<String>) -> Cow<'_, str> {
    let mut escaped = String::new();
    let mut copied = 0;
    for (offset, c) in text.char_indices() {
        if let Some(replacement) = replacement(c) {
            escaped.push_str(&text[copied..offset]);
            escaped.push_str(&replacement);
            copied = offset + c.len_utf8();
        }
    }

    if copied == 0 {
        return Cow::Borrowed(text);
    }
    Cow::Owned(escaped + &text[copied..])
}
