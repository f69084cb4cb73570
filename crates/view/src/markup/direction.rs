//! Finds the direction of a caption.
//!
//! Browsers go by the first letter, but a caption in Arabic or Hebrew often starts with "S1".

/// Returns `rtl`, the value for the attributes `dir` and `direction`, if at least half of the words
/// in `text` read from right to left.
pub fn direction(text: &str) -> Option<&'static str> {
    let is_right_to_left = |letter: char| matches!(letter, '\u{590}'..='\u{8FF}' | '\u{FB1D}'..='\u{FDFF}' | '\u{FE70}'..='\u{FEFC}');
    let (mut forward, mut backward) = (0, 0);
    for word in text.split_whitespace() {
        if word.contains(is_right_to_left) {
            backward += 1;
        } else if word.contains(char::is_alphabetic) && !word.contains(char::is_numeric) {
            // Names such as S1 and writes such as x=1 belong to no language.
            forward += 1;
        }
    }
    (backward >= forward.max(1)).then_some("rtl")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn most_words_decide_the_direction() {
        for text in ["S1 تعطل.", "S1, S2, S3: x=1 نجح", "AppendEntries נשלח"] {
            assert_eq!(direction(text), Some("rtl"), "{text}");
        }
        for text in ["", "S1", "שלום is a key here.", "领导者崩溃。"] {
            assert_eq!(direction(text), None, "{text}");
        }
    }
}
