//! Quoting for the commands that reports suggest.

/// Quotes `word` for a POSIX shell, if necessary.
pub fn shell_quote(word: String) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./=:,+@".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word;
    }
    format!("'{}'", word.replace('\'', r"'\''"))
}
