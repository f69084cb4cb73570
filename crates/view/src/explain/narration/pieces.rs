//! Splits the text of a caption into the pieces that are displayed differently: its headline, its
//! cue, inline cells and inline icons.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::Term;

use crate::markup::emphasis;
use crate::markup::term_colors::term_class;
use crate::t;
use crate::timeline::split_first_sentence;

/// A piece of a caption: either text or an inline icon.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CaptionPiece {
    /// Plain text.
    Text(String),
    /// An inline icon that shows how the preceding word is drawn in the cluster view.
    Icon(CaptionIcon),
}

/// An inline icon in a caption, drawn like the corresponding element of the cluster view.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CaptionIcon {
    /// A leader.
    Leader,
    /// The ring that shows a server's election timer.
    Ring,
}

/// Splits `text` into pieces, each with its CSS class if it is drawn as a cell, as `term-2` is.
pub fn split_at_cells(text: &str) -> Vec<(&str, Option<String>)> {
    let mut pieces = Vec::new();
    let mut start = 0;
    for (offset, _) in text.char_indices() {
        if offset >= start
            && !text[..offset].ends_with(char::is_alphanumeric)
            && let Some((length, class)) = leading_cell(&text[offset..])
        {
            pieces.push((&text[start..offset], None));
            start = offset + length;
            pieces.push((&text[offset..start], Some(class)));
        }
    }
    pieces.push((&text[start..], None));
    pieces
}

/// Returns the length and the CSS class of the cell that `text` starts with, such as `term-2`.
fn leading_cell(text: &str) -> Option<(usize, String)> {
    const PREFIX: &str = "term-";

    let digits = text
        .strip_prefix(PREFIX)?
        .split(|letter: char| !letter.is_ascii_digit())
        .next()?;
    let term = Term(digits.parse().ok()?);
    Some((PREFIX.len() + digits.len(), term_class(term)))
}

/// Splits off a text's *cue*: a last sentence that starts with "Watch", and says what to look for
/// on the way to the next caption. The cue is empty if there is none.
pub fn split_cue(text: &str) -> (&str, &str) {
    let mut rest = split_first_sentence(text).1;
    loop {
        match split_first_sentence(rest) {
            (last, "") if last.starts_with(t!("player-cue-word")) => {
                return (text[..text.len() - last.len()].trim_end(), last);
            }
            (_, "") => return (text, ""),
            (_, later) => rest = later,
        }
    }
}

/// Splits a caption of the scenario into its headline and its details, without its cue.
pub(super) fn split_caption(world: &ScenarioWorld, marked: &str) -> (String, Vec<CaptionPiece>) {
    let plain = emphasis::plain(split_cue(marked).0);
    let (headline, rest) = split_first_sentence(&plain);
    let rest_offset = plain.len() - rest.len();

    let mut details = Vec::new();
    let mut start = rest_offset;
    for (offset, icon) in icon_offsets(world, marked, rest) {
        let end = rest_offset + offset;
        details.push(CaptionPiece::Text(emphasis::slice(marked, start..end)));
        details.push(CaptionPiece::Icon(icon));
        start = end;
    }
    if start < plain.len() {
        let text = emphasis::slice(marked, start..plain.len());
        details.push(CaptionPiece::Text(text));
    }

    (emphasis::slice(marked, 0..headline.len()), details)
}

/// Returns the icons for the words that the scenario uses for the first time, sorted by their
/// offset in `rest_of_caption`. `marked` is the whole caption, with the markers of bold terms.
fn icon_offsets(
    world: &ScenarioWorld,
    marked: &str,
    rest_of_caption: &str,
) -> Vec<(usize, CaptionIcon)> {
    // Skip the scenario's title and description.
    let earlier: Vec<String> = world
        .scenario()
        .texts()
        .skip(2)
        .take_while(|text| *text != marked)
        .map(emphasis::plain)
        .collect();

    // The leader icon has the color of one term, which would mislead if there are several leaders.
    let several_leaders = world.hosts().iter().filter(|host| host.is_leader()).count() > 1;
    let icons = icon_words()
        .into_iter()
        .filter(|(_, icon)| !(several_leaders && *icon == CaptionIcon::Leader))
        .filter(|(word, _)| !earlier.iter().any(|text| find_word(text, word).is_some()))
        .filter_map(|(word, icon)| Some((find_word(rest_of_caption, word)? + word.len(), icon)));

    let mut found: Vec<(usize, CaptionIcon)> = Vec::new();
    for (offset, icon) in icons {
        let position = found.partition_point(|&(other, _)| other < offset);
        found.insert(position, (offset, icon));
    }
    found
}

/// Returns the byte offset of the first whole-word occurrence of `word`.
fn find_word(text: &str, word: &str) -> Option<usize> {
    text.match_indices(word)
        .map(|(offset, _)| offset)
        .find(|&offset| {
            let before = text[..offset].chars().next_back();
            let after = text[offset + word.len()..].chars().next();
            // Skip words followed by punctuation, where an icon would look misplaced.
            !before.is_some_and(char::is_alphabetic) && after.is_none_or(|letter| letter == ' ')
        })
}

/// Returns the words that are followed by an icon, each with its icon.
fn icon_words() -> Vec<(&'static str, CaptionIcon)> {
    let word_lists = [
        (t!("player-leader-words"), CaptionIcon::Leader),
        (t!("player-ring-words"), CaptionIcon::Ring),
    ];
    word_lists
        .into_iter()
        .flat_map(|(words, icon)| words.split(", ").map(move |word| (word, icon)))
        .collect()
}
