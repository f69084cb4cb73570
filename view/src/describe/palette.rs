//! The commands of the palette.

/// An action of the scenario language.
pub fn do_action(text: &str) -> String {
    let mut text = text.to_owned();
    // The words of the language are plain letters.
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}
