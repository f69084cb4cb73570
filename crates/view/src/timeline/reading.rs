//! Estimates how long a caption takes to read, and finds its first sentence.

/// Reading time of any caption, and the additional time per word, in milliseconds.
const BASE_MS: f64 = 1_000.0;
const WORD_MS: f64 = 250.0;

/// Splits `text` into its first sentence and the remainder.
pub fn split_first_sentence(text: &str) -> (&str, &str) {
    let ends = text
        .char_indices()
        .filter(|(_, mark)| matches!(mark, '.' | '?' | '!'));
    for (offset, mark) in ends {
        let after = offset + mark.len_utf8();
        let rest = &text[after..];

        // The periods in "1.5 s" and "e.g. this" end no sentence.
        let next = rest.strip_prefix(' ').and_then(|rest| rest.chars().next());
        if next.is_some_and(|letter| !letter.is_lowercase()) {
            return (&text[..after], rest.trim_start());
        }
    }
    (text, "")
}

/// Estimates the reading time of `text` in milliseconds.
pub fn reading_ms(text: &str) -> f64 {
    BASE_MS + WORD_MS * text.split_whitespace().count() as f64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn splits_after_the_first_sentence() {
        let table = [
            ("One. Two.", ("One.", "Two.")),
            ("Is it 1.5 s? Yes.", ("Is it 1.5 s?", "Yes.")),
            ("Section 5.3 says so", ("Section 5.3 says so", "")),
            (
                "E.g. this is one. „Und zwei.“",
                ("E.g. this is one.", "„Und zwei.“"),
            ),
            ("x = 9. 7 follow.", ("x = 9.", "7 follow.")),
        ];
        for (text, parts) in table {
            assert_eq!(split_first_sentence(text), parts);
        }
    }
}
