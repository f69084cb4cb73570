//! Finds the phrases that a line break must not split, such as `58 ms` and `x = 4`.

/// Splits `text` into pieces, each with whether it must stay on one line.
pub fn split_at_phrases(text: &str) -> Vec<(&str, bool)> {
    let words: Vec<&str> = text.split_inclusive(' ').collect();

    let mut pieces = Vec::new();
    let mut start = 0;
    let mut offset = 0;
    for phrase in words.chunk_by(|left, right| belong_together(left.trim(), right.trim())) {
        let end = offset + phrase.iter().map(|word| word.len()).sum::<usize>();
        if phrase.len() > 1 {
            let phrase = text[offset..end].trim_end();
            pieces.extend([(&text[start..offset], false), (phrase, true)]);
            start = offset + phrase.len();
        }
        offset = end;
    }
    pieces.push((&text[start..], false));
    pieces
}

fn belong_together(left: &str, right: &str) -> bool {
    let is_digit = |letter: char| letter.is_ascii_digit();
    let is_operator = |word| matches!(word, "=" | "+");
    let without_punctuation = |word| str::trim_matches(word, ['(', ')', '.', ',', ':', ';']);

    let is_unit = matches!(without_punctuation(right), "µs" | "ms" | "s" | "€");
    let is_numbered = matches!(
        without_punctuation(left),
        "Figure" | "entry" | "index" | "term"
    );

    (left.ends_with(is_digit) && is_unit)
        || (is_numbered && right.starts_with(is_digit))
        || is_operator(left)
        || is_operator(right)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_stay_with_their_units_and_nouns() {
        let text = "After 58 ms, x = 4 is entry 5 (Figure 8). Two servers  stop. ";
        let pieces = split_at_phrases(text);
        let phrases: Vec<&str> = pieces
            .iter()
            .filter(|(_, is_phrase)| *is_phrase)
            .map(|(piece, _)| *piece)
            .collect();
        assert_eq!(phrases, ["58 ms,", "x = 4", "entry 5", "(Figure 8)."]);
        assert_eq!(
            pieces.iter().map(|(piece, _)| *piece).collect::<String>(),
            text
        );
    }
}
