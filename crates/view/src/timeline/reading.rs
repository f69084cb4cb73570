//! Estimates how long a caption takes to read, and splits and joins its sentences.

/// The most lines in a caption that the user types. More would leave a picture no room for the cluster.
pub const MAX_CAPTION_LINES: usize = 8;

/// Reading time of any caption, and the additional time per word, in milliseconds.
const BASE_MS: f64 = 1_000.0;
const WORD_MS: f64 = 250.0;
/// Reading time of a Chinese or Japanese character. These languages have no spaces between words.
const CHARACTER_MS: f64 = 150.0;

/// The words whose period ends no sentence, although a capital or a number may follow it.
const ABBREVIATIONS: &str = "vs e.g i.e cf viz fig sec ch approx al dr prof st z.b";

/// Splits `text` into its first sentence and the remainder.
pub fn split_first_sentence(text: &str) -> (&str, &str) {
    for (offset, mark) in text.char_indices() {
        let after = offset + mark.len_utf8();
        let rest = &text[after..];

        // Chinese and Japanese put no space after a sentence. A closing mark must stay with it.
        let is_wide_end = |mark| matches!(mark, '。' | '？' | '！');
        let is_closing = |mark| {
            matches!(
                mark,
                '」' | '』' | '）' | '》' | '】' | '”' | '’' | ')' | '"'
            )
        };
        if is_wide_end(mark) && !rest.starts_with(|next| is_wide_end(next) || is_closing(next)) {
            return (&text[..after], rest.trim_start());
        }

        let is_end = match mark {
            '.' => !ends_with_abbreviation(&text[..offset]),
            _ => matches!(mark, '?' | '!' | '؟'),
        };
        if is_end && rest.strip_prefix(' ').is_some_and(can_start_sentence) {
            return (&text[..after], rest.trim_start());
        }
    }
    (text, "")
}

fn ends_with_abbreviation(text: &str) -> bool {
    let word = text.rsplit([' ', '(']).next().unwrap_or_default();
    let is_word = |abbreviation: &str| word.eq_ignore_ascii_case(abbreviation);
    ABBREVIATIONS.split(' ').any(is_word)
}

/// Returns whether `text` starts with no lowercase word, other than a name such as `infra0`.
fn can_start_sentence(text: &str) -> bool {
    let word = text.split(' ').next().unwrap_or_default();
    !text.is_empty() && (!word.starts_with(char::is_lowercase) || word.contains(char::is_numeric))
}

/// Joins texts for speech. Each ends in a punctuation mark, so that the voice pauses after it.
pub fn join_sentences(texts: &[&str]) -> String {
    let mut joined = String::new();
    for text in texts.iter().map(|text| text.trim()) {
        if text.is_empty() {
            continue;
        }
        if !joined.is_empty() {
            joined.push(' ');
        }
        joined.push_str(text);
        if !text
            .trim_end_matches(['”', '"', ')', '」', '』', '）'])
            .ends_with(['.', '?', '!', ':', '…', '。', '？', '！', '：'])
        {
            joined.push('.');
        }
    }
    joined
}

/// Estimates the reading time of `text` in milliseconds.
pub fn reading_ms(text: &str) -> f64 {
    let is_kana_or_han = |letter: &char| matches!(letter, '\u{3040}'..='\u{9fff}');
    let words = text.split_whitespace().count();
    let characters = text.chars().filter(is_kana_or_han).count();
    BASE_MS + WORD_MS * words as f64 + CHARACTER_MS * characters as f64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_abbreviation_ends_no_sentence_and_a_name_can_start_one() {
        for (first, rest) in [
            ("Raft vs. Paxos: which one is simpler?", "Guess."),
            ("See Fig. 7 (cf. S2).", ""),
            ("The quorum is 2.", "infra3 is down."),
            ("من يقود؟", "لا أحد."),
        ] {
            assert_eq!(
                split_first_sentence(format!("{first} {rest}").trim()),
                (first, rest)
            );
        }
    }

    #[test]
    fn joined_texts_each_end_in_one_punctuation_mark() {
        assert_eq!(join_sentences(&["Crash it", "", "Why? "]), "Crash it. Why?");
        assert_eq!(
            join_sentences(&["已提交。", "「はい。」"]),
            "已提交。 「はい。」"
        );
    }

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
            ("已提交。现在呢？", ("已提交。", "现在呢？")),
            ("本当？！はい。", ("本当？！", "はい。")),
            ("「落ちた。」と言う。次。", ("「落ちた。」と言う。", "次。")),
        ];
        for (text, parts) in table {
            assert_eq!(split_first_sentence(text), parts);
        }
    }
}
