//! Shortens text that comes from a user or a program, for a message or a label.

/// Truncates `text` to `max_chars` characters, the last of which is an ellipsis if anything was
/// removed.
pub fn shorten(text: &str, max_chars: usize) -> String {
    if text.chars().nth(max_chars).is_none() {
        return text.to_owned();
    }
    let Some(kept) = max_chars.checked_sub(1) else {
        return String::new();
    };
    let short: String = text.chars().take(kept).collect();
    short + "…"
}

/// Shortens `text`, and replaces its control characters, which could drive a terminal, with spaces.
pub fn printable(text: &str, max_chars: usize) -> String {
    shorten(text, max_chars).replace(char::is_control, " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shortened_text_never_exceeds_the_limit() {
        let shortened = [0, 1, 2, 3, 4].map(|max_chars| shorten("äöü", max_chars));
        assert_eq!(shortened, ["", "…", "ä…", "äöü", "äöü"]);
    }

    #[test]
    fn printable_text_has_no_control_characters() {
        assert_eq!(printable("a\n\u{1b}[2Jb", 6), "a  [2…");
    }
}
