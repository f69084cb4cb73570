//! Lists the forms that a message can take: a dot, words, or the cells of its entries.

use raftworks_scenario::Details;
use raftworks_sim::{Address, InFlightMessage, Tampering};

use crate::cluster::cells::{Cell, CellState, CellStyle};
use crate::cluster::context::Context;
use crate::cluster::layout::TWO_LINE_HEIGHT;
use crate::cluster::message::{Contents, MessageShape};
use crate::describe::{MessageWords, WordsKind};
use crate::t;
use crate::timeline::ShownMessage;

/// The size of a cell in a message, in ems (multiples of the font size).
const CELL_WIDTH_EMS: f64 = 3.2;
const ONE_LINE_CELL_EMS: f64 = 1.7;
const TWO_LINE_CELL_EMS: f64 = 2.4;

/// Returns whether the attacker has sent `message`, rather than only altered it.
pub(super) fn is_injected(message: &InFlightMessage) -> bool {
    message
        .tampering
        .is_some_and(|tampering| tampering != Tampering::Altered)
}

/// Returns the form of a message without its words.
pub(super) fn dot(cx: &Context<'_>, shown: &ShownMessage<'_>) -> MessageShape {
    let words = shown.words;
    let contents = match words.kind {
        WordsKind::Load if shown.message.packet.entry_range().is_some() => Contents::Dot,
        WordsKind::HeartbeatReply | WordsKind::Load | WordsKind::LoadReply => Contents::SmallDot,
        _ => Contents::Dot,
    };
    MessageShape {
        contents,
        tone: words.tone,
        color: cx.color(words.term),
        font: cx.layout.font,
    }
}

/// Returns the ways to show a message with words, from the widest to the narrowest.
pub(super) fn wordings(cx: &Context<'_>, shown: &ShownMessage<'_>) -> Vec<Contents> {
    let words = shown.words;
    let material = &cx.layout.material;
    if !words.entries.is_empty() {
        let mut wordings = Vec::new();
        if material.long_write_ems.is_some() {
            wordings = cell_wordings(cx, words, material.long_write_ems);
        }
        wordings.extend(cell_wordings(cx, words, None));
        return wordings;
    }

    let mut texts = vec![words.text.to_string(), words.short_text.to_string()];
    if let Address::Server(server) = shown.message.id.from
        && is_injected(shown.message)
    {
        texts.insert(0, t!("drawing-posing-as", words = words.text, server));
    }
    let long_and_short = |text: String| [text.clone(), material.names.abbreviate(&text)];
    let mut texts: Vec<String> = texts.into_iter().flat_map(long_and_short).collect();
    texts.dedup();
    texts.into_iter().map(Contents::Words).collect()
}

/// Returns the ways to show the entries of a message, each with one cell fewer than the last. The
/// cells have room for a command of `command_ems`.
fn cell_wordings(
    cx: &Context<'_>,
    words: &MessageWords,
    command_ems: Option<f64>,
) -> Vec<Contents> {
    let layout = cx.layout;
    let has_two_lines = cx.shows(Details::TERMS) && layout.cell_height >= TWO_LINE_HEIGHT;
    let height_ems = if has_two_lines {
        TWO_LINE_CELL_EMS
    } else {
        ONE_LINE_CELL_EMS
    };
    let for_command = command_ems.map_or(0.0, |ems| (ems + 1.0) * layout.small_font());
    let style = CellStyle {
        width: (CELL_WIDTH_EMS * layout.font).max(for_command),
        height: height_ems * layout.font,
        details: cx.cell_details(),
        command_ems,
        has_large_terms: false,
    };

    let mut entries: Vec<_> = words.entries.iter().collect();
    let mut wordings = Vec::new();
    while !entries.is_empty() {
        let cells = entries.iter().map(|entry| Cell {
            term: entry.term,
            text: style.fit(&layout.material.names, &entry.text),
            is_noop: entry.is_noop,
            state: CellState::Open,
        });
        wordings.push(Contents::Cells {
            cells: cells.collect(),
            style,
            more: words.entry_count - entries.len() as u64,
        });

        let dropped = entries.iter().position(|entry| !entry.is_main).unwrap_or(0);
        entries.remove(dropped);
    }
    wordings
}
