//! Text of bounded length, for the strings of an untrusted recording.

use std::fmt::{self, Write as _};

use serde::{Deserialize, Serialize};

/// One line of at most `MAX` characters, without control characters. Longer text is truncated and
/// ends in an ellipsis.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "String")]
pub(super) struct Text<const MAX: usize>(String);

impl<const MAX: usize> Text<MAX> {
    pub(super) fn new(value: &dyn fmt::Display) -> Text<MAX> {
        let mut writer = Truncating {
            text: String::new(),
            room: MAX,
        };
        if write!(writer, "{value}").is_err() {
            writer.text.pop();
            writer.text.push('\u{2026}');
        }
        Text(writer.text)
    }

    pub(super) fn as_str(&self) -> &str {
        &self.0
    }
}

impl<const MAX: usize> From<String> for Text<MAX> {
    fn from(text: String) -> Text<MAX> {
        Text::new(&text)
    }
}

/// Writes the text without quotes, as the `Debug` text of the message that it stands for.
impl<const MAX: usize> fmt::Debug for Text<MAX> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// A writer that fails once it is full, so that the rest of a large value is never formatted.
struct Truncating {
    text: String,
    room: usize,
}

impl fmt::Write for Truncating {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        for c in text.chars() {
            self.room = self.room.checked_sub(1).ok_or(fmt::Error)?;
            self.text.push(if c.is_control() { ' ' } else { c });
        }
        Ok(())
    }
}
