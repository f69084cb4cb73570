//! Names the cause of input that looks right to the person who typed it, such as `1,5s`.
//!
//! These checks run only on input that has been refused, so they never change what input means.

use std::fmt;

use crate::expected_input::{Expected, InputLimit, SyntaxElement};

/// A common reason why input cannot be read. It displays as a clause that says what to change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mistake {
    /// A character that takes no room on screen, such as a zero-width space.
    Invisible(char),
    /// A comma between digits, which could be a decimal mark or group thousands.
    CommaInNumber,
    /// Commas in one of a scenario's lists.
    CommaInList,
    /// A time without its unit.
    NoUnit,
    /// A percentage without its sign.
    NoPercentSign,
    /// A semicolon after a statement.
    Semicolon,
    /// The line that opens or closes a code block in Markdown.
    Fence,
    /// An end for a repeating step, as in `every 1s until 6s`.
    EndOfRepetition,
}

impl Mistake {
    /// Returns the mistake in `text`, which was refused as a number.
    pub fn in_number(text: &str) -> Option<Mistake> {
        if let Some(character) = text.chars().find(|&c| is_invisible(c)) {
            return Some(Mistake::Invisible(character));
        }
        has_comma_between_digits(text).then_some(Mistake::CommaInNumber)
    }

    /// Returns the mistake in `text`, which was refused as a time or as a range of times.
    pub fn in_time(text: &str) -> Option<Mistake> {
        if let Some(mistake) = Mistake::in_number(text) {
            return Some(mistake);
        }
        is_bare_number(text).then_some(Mistake::NoUnit)
    }

    /// Returns the mistake in the token `found`, where the parser wanted `expected`.
    pub(crate) fn in_token(found: &str, expected: &Expected) -> Option<Mistake> {
        use InputLimit::{ExpectedValue, Key, Server, Term, TextChars, Value};
        use SyntaxElement as Element;

        let mistake = Mistake::in_number(found);
        match expected {
            // Text may contain anything, such as the joiners of an emoji.
            Expected::Within(Key | Value | ExpectedValue | TextChars, _) => {
                return mistake.filter(|_| found.chars().all(is_invisible));
            }
            _ if matches!(mistake, Some(Mistake::Invisible(_))) => return mistake,
            Expected::Element(Element::EndlessRepetition) => return Some(Mistake::EndOfRepetition),
            // A condition may start with a key.
            Expected::Element(Element::Condition) => return None,
            _ if found.ends_with(';') => return Some(Mistake::Semicolon),
            _ => {}
        }

        let in_list = found.contains(',').then_some(Mistake::CommaInList);
        match expected {
            Expected::Element(Element::Statement) => {
                let is_fence = found.starts_with("```") || found.starts_with("~~~");
                is_fence.then_some(Mistake::Fence)
            }
            Expected::Element(Element::Time | Element::TimeRange) => Mistake::in_time(found),
            Expected::Element(Element::Percentage | Element::Rate) if mistake.is_none() => {
                is_bare_number(found).then_some(Mistake::NoPercentSign)
            }
            Expected::Element(Element::Servers | Element::Detail | Element::Move)
            | Expected::Within(Server | Term, _) => in_list,
            // A list of servers ends at the first word that is not a server.
            Expected::Element(Element::EndOfLine | Element::Direction) => {
                let is_listed = |byte: u8| matches!(byte, b'0'..=b'9' | b',' | b'S' | b's');
                in_list.filter(|_| found.bytes().all(is_listed))
            }
            _ => mistake,
        }
    }
}

impl fmt::Display for Mistake {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Mistake::Invisible(character) => {
                let code = u32::from(*character);
                return write!(f, "remove the invisible character U+{code:04X}");
            }
            Mistake::CommaInNumber => "a comma in a number is ambiguous, so write 1.5 or 1500",
            Mistake::CommaInList => "separate the items with spaces, not commas",
            Mistake::NoUnit => "the number needs a unit: us, ms, s or min",
            Mistake::NoPercentSign => "the number needs % directly after it",
            Mistake::Semicolon => "remove the semicolon",
            Mistake::Fence => "remove this line, which is a Markdown code fence",
            Mistake::EndOfRepetition => {
                "to end it, add a \u{201c}take-over\u{201d} step below, timed between two rounds, \
                 which cancels all pending steps above it"
            }
        })
    }
}

/// Returns whether `c` is a control or formatting character that editors do not show.
pub(crate) fn is_invisible(c: char) -> bool {
    let is_formatting = matches!(
        c,
        '\u{ad}'
            | '\u{34f}'
            | '\u{61c}'
            | '\u{180e}'
            | '\u{200b}'..='\u{200f}'
            | '\u{202a}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}'
            | '\u{fe00}'..='\u{fe0f}'
            | '\u{feff}'
    );
    is_formatting || (c.is_control() && !c.is_whitespace())
}

fn has_comma_between_digits(text: &str) -> bool {
    text.as_bytes()
        .windows(3)
        .any(|bytes| matches!(bytes, [b'0'..=b'9', b',', b'0'..=b'9']))
}

/// Returns whether `text` is a number, or a range of numbers, without any unit.
fn is_bare_number(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_digit())
        && !text
            .bytes()
            .any(|byte| byte.is_ascii_alphabetic() || byte == b'%')
}
