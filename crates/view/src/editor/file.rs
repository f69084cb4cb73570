//! Names the file that a scenario is saved as.

use raftworks_scenario::{Scenario, lines};

/// Maximum length of a name before its extension. File systems allow 255 bytes in all.
const MAX_STEM_BYTES: usize = 120;
/// The names that Windows reserves for devices. `COM` and `LPT` are followed by a digit.
const DEVICES: [&str; 6] = ["CON", "PRN", "AUX", "NUL", "CONIN$", "CONOUT$"];

/// Returns the name of the file for a scenario with this title. It is valid on Windows, macOS and
/// Linux.
///
/// ```
/// use raftworks_view::editor::file::file_name;
///
/// assert_eq!(file_name("Figure 8: why?"), "Figure 8 why.raft");
/// assert_eq!(file_name(""), "scenario.raft");
/// ```
pub fn file_name(title: &str) -> String {
    file_stem(title, "scenario") + ".raft"
}

/// Like [`file_name`], without the extension. `kind` names a file whose title gives no valid name.
pub fn file_stem(title: &str, kind: &str) -> String {
    let mut stem = String::new();
    let words = title.split(is_separator).filter(|word| !word.is_empty());
    for character in words.flat_map(|word| word.chars().chain([' '])) {
        if stem.len() + character.len_utf8() > MAX_STEM_BYTES {
            break;
        }
        stem.push(character);
    }

    // A leading dot hides a file, and a leading hyphen looks like an option.
    let stem = stem.trim_start_matches(['.', '-', ' ']);
    let stem = stem.trim_end_matches(['.', ' ']);
    if stem.is_empty() {
        kind.to_owned()
    } else if is_device(stem) {
        format!("{kind} {stem}")
    } else {
        stem.to_owned()
    }
}

/// Returns the title in the scenario `text`, whose other lines may have errors. It is empty if
/// there is none.
pub fn title(text: &str) -> String {
    lines(text)
        .filter(|line| line.to_ascii_lowercase().contains("title"))
        .filter_map(|line| Scenario::parse(line).ok())
        .map(|scenario| scenario.title)
        .find(|title| !title.is_empty())
        .unwrap_or_default()
}

/// Returns whether `character` is a space, or cannot be in a file name. The marks that change the
/// direction of text could disguise the extension.
fn is_separator(character: char) -> bool {
    character.is_whitespace()
        || character.is_control()
        || r#"<>:"/\|?*"#.contains(character)
        || matches!(character, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Returns whether Windows takes `stem` for a device, which it does whatever follows a dot.
fn is_device(stem: &str) -> bool {
    let name = stem.split('.').next().unwrap_or_default();
    let name = name.trim_end().to_ascii_uppercase();
    match name.strip_prefix("COM").or(name.strip_prefix("LPT")) {
        Some(port) => port.parse().is_ok_and(char::is_numeric),
        None => DEVICES.contains(&name.as_str()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_named_after_its_title() {
        for (title, name) in [
            ("My cluster", "My cluster.raft"),
            ("Wahl in Zürich, 北京", "Wahl in Zürich, 北京.raft"),
            ("../../etc/passwd", "etc passwd.raft"),
            ("<b>a</b>\n\"c\"|d\\e*", "b a b c d e.raft"),
            ("--help me...", "help me.raft"),
            ("a\u{202e}exe", "a exe.raft"),
            ("nul", "scenario nul.raft"),
            ("Com1 .txt", "scenario Com1 .txt.raft"),
            ("Commit", "Commit.raft"),
            (" ?. ", "scenario.raft"),
        ] {
            assert_eq!(file_name(title), name);
        }
        assert_eq!(file_name(&"北".repeat(500)), "北".repeat(40) + ".raft");
    }

    #[test]
    fn the_title_is_found_despite_errors() {
        let text = "# title \"No\"\nat 1s crsh 2\n  title \"A \\\"b\\\"\"  # c\n";
        assert_eq!(title(text), "A \"b\"");
        assert_eq!(title("servers 3"), "");
    }
}
