//! Shortens names where they do not fit: `Frankfurt` to `Fra…`, and `kafka-broker-01` to `…01`.
//!
//! This works on finished text, in which a value can equal a name. Unlike a number, a short form
//! is still true of that value.

use raftworks_sim::ServerId;

use super::ServerNames;

/// Number of characters that a short form keeps of a name's start.
const KEPT_CHARS: usize = 3;

impl ServerNames {
    /// Returns a form of a server's name that takes little more room than its number, if one tells
    /// it from the others. Otherwise returns the [name](Self::name).
    pub fn short_name(&self, id: ServerId) -> String {
        let name = self.name(id);
        if name.chars().count() <= KEPT_CHARS + 1 {
            return name;
        }

        for form in [start, end, initial_and_end] {
            let short = form(&name);
            let mut others = self.iter().filter(|(other, _)| *other != id);
            if others.all(|(_, other)| form(other) != short) {
                return short;
            }
        }
        name
    }

    /// Returns `text` with the short form of each name.
    pub fn abbreviate(&self, text: &str) -> String {
        self.replace(text, &|id| self.short_name(id))
    }

    /// Returns `text`, which is [abbreviated](Self::abbreviate) unless it `fits`.
    pub fn fit(&self, text: &str, fits: &dyn Fn(&str) -> bool) -> String {
        if fits(text) {
            return text.to_owned();
        }
        self.abbreviate(text)
    }

    /// Returns the number of characters in `text`, if numbers stood in place of the names.
    pub(crate) fn length_with_numbers(&self, text: &str) -> usize {
        self.replace(text, &|id| format!("S{id}")).chars().count()
    }

    fn replace(&self, text: &str, replacement: &dyn Fn(ServerId) -> String) -> String {
        let mut replaced = text.to_owned();
        for (id, range) in self.find(text).into_iter().rev() {
            replaced.replace_range(range, &replacement(id));
        }
        replaced
    }
}

fn start(name: &str) -> String {
    name.chars().take(KEPT_CHARS).chain(['…']).collect()
}

/// Keeps the digits at the end of `name`, or else its last letter.
fn end(name: &str) -> String {
    let stem = name.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let last_letter = name.floor_char_boundary(name.len().saturating_sub(1));
    ["…", &name[stem.len().min(last_letter)..]].concat()
}

fn initial_and_end(name: &str) -> String {
    name.chars().take(1).chain(end(name).chars()).collect()
}
