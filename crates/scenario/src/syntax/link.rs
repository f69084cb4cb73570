//! Parses the endpoints and the properties of links, as in `1 <-> 3 latency 5ms`.
//!
//! An action covers one direction, so a line with `<->` stands for up to two actions.

use raftworks_sim::{Action, Attack, Fault, LinkChange, Selector};

use super::Parsed;
use super::selector::selector;
use super::time::{delay_distribution, time};
use super::value::{percentage, positive_or_off};
use crate::expected_input::SyntaxElement;
use crate::keywords::{LINK_CLAUSES, LinkProperty};
use crate::lexer::{Token, TokenCursor};

/// Parses `a -> b` or `a <-> b`. For the latter, the line's parser adds the opposite direction.
pub(super) fn endpoints(line: &mut TokenCursor<'_>) -> Parsed<(Selector, Selector)> {
    let from = selector(line)?;
    if !line.take_symbol("->") && !line.take_symbol("<->") {
        return Err(line.expected(SyntaxElement::Direction));
    }
    Ok((from, selector(line)?))
}

/// Returns whether `line` names both directions of its links.
pub(super) fn is_two_way(line: &TokenCursor<'_>) -> bool {
    line.tokens().any(|token| *token == Token::Symbol("<->"))
}

/// Returns `action` for the opposite direction of its links, if its `line` names both.
pub(super) fn way_back(action: &Action, line: &TokenCursor<'_>) -> Option<Action> {
    if !is_two_way(line) {
        return None;
    }

    let mut back = action.clone();
    if let Action::Cut { from, to, .. }
    | Action::Restore { from, to }
    | Action::SetLink { from, to, .. }
    | Action::Fault(
        Fault::Clog { from, to } | Fault::Unclog { from, to } | Fault::Flap { from, to, .. },
    )
    | Action::Attack(Attack::Tap { from, to }) = &mut back
    {
        std::mem::swap(from, to);
    }
    (back != *action).then_some(back)
}

/// Parses the rest of a `set` action, which cannot change a distance.
pub(super) fn link_change(line: &mut TokenCursor<'_>) -> Parsed<LinkChange> {
    let (change, _) = link_properties(line, &LINK_CLAUSES[1..])?;
    Ok(change)
}

/// Parses the rest of the line as one or more of `clauses`, such as `latency 5ms loss 2%`. Returns
/// the distance separately.
pub(super) fn link_properties(
    line: &mut TokenCursor<'_>,
    clauses: &[(&'static str, LinkProperty)],
) -> Parsed<(LinkChange, Option<u64>)> {
    let mut change = LinkChange::default();
    let mut distance_us = None;
    loop {
        match line.require_one_of(SyntaxElement::LinkChange, clauses)? {
            LinkProperty::Distance => distance_us = Some(time(line)?.0),
            LinkProperty::Latency => change.latency = Some(delay_distribution(line)?),
            LinkProperty::Loss => change.loss_ppm = Some(percentage(line)?),
            LinkProperty::Duplicate => change.duplicate_ppm = Some(percentage(line)?),
            LinkProperty::Corrupt => change.corrupt_ppm = Some(percentage(line)?),
            LinkProperty::Jitter => change.jitter_us = Some(time(line)?.0),
            LinkProperty::Stragglers => {
                change.stragglers = Some((percentage(line)?, delay_distribution(line)?));
            }
            LinkProperty::Bandwidth => {
                change.bandwidth = Some(positive_or_off(line, SyntaxElement::Bandwidth)?);
            }
            LinkProperty::Capacity => {
                let max = positive_or_off(line, SyntaxElement::Capacity)?;
                change.capacity = Some(u32::try_from(max).unwrap_or(u32::MAX));
            }
        }

        if line.is_at_end() {
            line.suggest(clauses.iter().map(|&(word, _)| word));
            return Ok((change, distance_us));
        }
    }
}
