//! Quoting for the commands that reports suggest.

/// Quotes `word` for a POSIX shell, if necessary.
pub fn shell_quote(word: String) -> String {
    // shlex would also quote `=` and `,`, which makes an option such as `--ignore=liveness` harder
    // to read.
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./=:,+@".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word;
    }

    if let Ok(quoted) = shlex::try_quote(&word) {
        return quoted.into_owned();
    }
    // shlex refuses only a NUL byte, which no path or argument can contain.
    word
}
