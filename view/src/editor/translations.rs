//! Hides a scenario's translations (`in de "…"`) while it is being edited, and puts them back.

fn is_translation(line: &str) -> bool {
    line.starts_with("in ")
}

/// Returns whether `text` has any translated lines.
pub fn has_translations(text: &str) -> bool {
    text.lines().any(is_translation)
}

/// Returns `text` without its translated lines.
pub fn hide_translations(text: &str) -> String {
    let lines = text.split_inclusive('\n');
    lines.filter(|line| !is_translation(line)).collect()
}

/// Inserts the translations of `original` into `edited`, after the lines whose strings are
/// unchanged and have no translation of their own.
pub fn restore_translations(edited: &str, original: &str) -> String {
    let strings = |line: &str| -> Vec<String> {
        let quoted = line.split('"').skip(1).step_by(2);
        quoted.map(str::to_owned).collect()
    };
    let mut text = String::new();
    let mut lines = edited.split_inclusive('\n').peekable();
    while let Some(line) = lines.next() {
        text.push_str(line);
        let own = strings(line);
        let is_translated = lines.peek().is_some_and(|next| is_translation(next));
        if own.is_empty() || is_translation(line) || is_translated {
            continue;
        }
        let is_source = |other: &&str| !is_translation(other) && strings(other) == own;
        let following = original.lines().skip_while(|it| !is_source(it)).skip(1);
        for translation in following.take_while(|it| is_translation(it)) {
            if !text.ends_with('\n') {
                text.push('\n');
            }
            text.extend([translation, "\n"]);
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hiding_and_restoring_preserves_every_built_in_scenario() {
        for file in crate::scenarios::LIST {
            let hidden = hide_translations(file.text());
            assert!(has_translations(file.text()) && !has_translations(&hidden));
            assert_eq!(restore_translations(&hidden, file.text()), file.text());
            assert_eq!(restore_translations(file.text(), file.text()), file.text());
        }
    }

    #[test]
    fn a_reworded_string_loses_its_translation() {
        let original = "title \"One\"\nin de \"Eins\"\nat 1s say \"Two\"\nin de \"Zwei\"\n";
        assert_eq!(
            restore_translations("title \"Three\"\nat 2s say \"Two\"", original),
            "title \"Three\"\nat 2s say \"Two\"\nin de \"Zwei\"\n"
        );
    }
}
