//! The one place where a server's number becomes its name.
//!
//! The catalogs and the simulator's errors all write a server as the letter `S`, followed by an
//! argument: `S{ $leader }` or `S{leader}`. A writer receives these as two pieces, whereas a user's
//! text, such as the value in `write owner=S2`, arrives in one.

use std::fmt::{self, Display, Write};

use raftworks_sim::ServerId;

use super::{current, joins};

/// Appends `value` to `text`, and calls each server by its name.
pub fn append(text: &mut String, value: &dyn Display) {
    // Writing to a string cannot fail.
    let _ = write!(NameWriter(text), "{value}");
}

/// Like `to_string`, with the servers' names. This is for a violation or a refusal that is shown on
/// its own, rather than as an argument of a message.
pub fn named(value: &dyn Display) -> String {
    let mut text = String::new();
    append(&mut text, value);
    text
}

/// Returns the name of a server, or its number if it has none.
pub fn server_name(id: ServerId) -> String {
    current().name(id)
}

/// Lists servers in little space, as in `S1 S2`. Names can contain spaces, so they get commas.
pub fn server_list(ids: &[ServerId]) -> String {
    let names: Vec<String> = ids.iter().copied().map(server_name).collect();
    names.join(if current().is_empty() { " " } else { ", " })
}

struct NameWriter<'a>(&'a mut String);

impl Write for NameWriter<'_> {
    fn write_str(&mut self, piece: &str) -> fmt::Result {
        if let Some(before) = self.0.strip_suffix('S')
            && !joins(before, "S")
            && let Ok(number) = piece.parse()
        {
            self.0.pop();
            self.0.push_str(&server_name(ServerId(number)));
        } else {
            self.0.push_str(piece);
        }
        Ok(())
    }

    // A quoted value is escaped letter by letter.
    fn write_char(&mut self, letter: char) -> fmt::Result {
        self.0.write_char(letter)
    }
}
