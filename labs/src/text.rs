//! Texts with gaps, and what becomes of them when they are filled.

use std::fmt::{Display, Write};

use raftworks_view::words::Named;

/// A text with `N` gaps: `{0}`, `{1}` and so on, in any order. One that lacks a gap,
/// or has another, does not compile: every language says all of it.
#[derive(Clone, Copy, Debug)]
pub struct Text<const N: usize>(&'static str);

/// A text with gaps.
pub(crate) const fn text<const N: usize>(text: &'static str) -> Text<N> {
    assert!(has_gaps(text.as_bytes(), N), "the gaps of a text");
    Text(text)
}

impl<const N: usize> Text<N> {
    /// The text with its gaps filled.
    pub fn with(&self, values: [&dyn Display; N]) -> String {
        fill(self.0, &values)
    }
}

/// Makes a struct with a text for each value of an enum, each in a field that names it, and
/// the way from a value to its text.
macro_rules! texts_of {
    ($Texts:ident($Text:ty) for $Value:ty { $($field:ident: $value:pat,)* }) => {
        /// A text for each value.
        pub struct $Texts {
            $(pub $field: $Text,)*
        }

        impl $Texts {
            /// The text of a value.
            pub fn of(&self, value: $Value) -> $Text {
                match value {
                    $($value => self.$field,)*
                }
            }
        }
    };
}

/// Whether a text has exactly these gaps, each at least once.
const fn has_gaps(text: &[u8], count: usize) -> bool {
    let (mut place, mut found) = (0, 0_u32);
    while place < text.len() {
        if text[place] == b'{' {
            if place + 2 >= text.len() || text[place + 2] != b'}' {
                return false;
            }
            let gap = text[place + 1].wrapping_sub(b'0') as usize;
            if gap >= count {
                return false;
            }
            found |= 1 << gap;
        }
        place += 1;
    }
    found == (1 << count) - 1
}

/// One function for all, since each use of `format!` costs more.
fn fill(text: &str, values: &[&dyn Display]) -> String {
    let mut filled = String::with_capacity(text.len() + 8 * values.len());
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('{') {
        filled.push_str(before);
        let gap = after.as_bytes().first().map(|digit| digit - b'0');
        if let Some(value) = gap.and_then(|gap| values.get(usize::from(gap))) {
            let _ = write!(filled, "{value}");
        }
        rest = after.get(2..).unwrap_or_default();
    }
    filled.push_str(rest);
    filled
}

/// Pairs a name with its search keywords.
pub(crate) const fn named(name: &'static str, also: &'static str) -> Named {
    Named { name, also }
}
