//! Shrinking passes that remove steps by delta debugging: in ever smaller chunks, then singly, then
//! in pairs.

use super::passes::Next;
use super::target::Found;
use crate::scenario::{Order, Scenario};

/// Maximum number of steps for which pairs are tried, because the number of pairs is quadratic.
const MAX_STEPS_FOR_PAIRS: usize = 40;
/// Maximum number of steps removed at once.
const LARGEST_PIECE: usize = 1024;

/// Proposes removing the description, expectations and captions, which do not affect the cluster.
pub(super) fn without_words(best: &Scenario, _: &Found, number: usize) -> Next {
    match number {
        0 => Next::change(best, |scenario| {
            scenario.about.clear();
            scenario.expectations.clear();
        }),
        1 => Next::change(best, |scenario| {
            // Keep a caption that is followed by a `then` step, which would otherwise wait for a
            // different step.
            let says: Vec<bool> = scenario
                .steps
                .iter()
                .map(|step| decides_nothing(&step.order))
                .collect();
            let follows: Vec<bool> = scenario.steps.iter().map(|step| step.then).collect();
            let mut place = 0;
            scenario.steps.retain(|_| {
                let next_follows = follows.get(place + 1).copied().unwrap_or(false);
                let goes = says[place] && !next_follows;
                place += 1;
                !goes
            });
        }),
        _ => Next::Over,
    }
}

fn decides_nothing(order: &Order) -> bool {
    matches!(
        order,
        Order::Say { .. } | Order::Ask(_) | Order::Remember(_)
    )
}

/// Proposes removing each aligned chunk of 1024, 512, …, 2 steps.
pub(super) fn without_halves(best: &Scenario, _: &Found, number: usize) -> Next {
    let count = best.steps.len();
    let mut number = number;
    let mut piece = LARGEST_PIECE;
    while piece >= 2 {
        // Skip chunk sizes of at least twice the step count, which would repeat a smaller size.
        let pieces = if piece >= 2 * count.max(1) {
            0
        } else {
            count.div_ceil(piece)
        };
        if number < pieces {
            let from = number * piece;
            return leave_out(best, from, (from + piece).min(count));
        }
        number -= pieces;
        piece /= 2;
    }
    Next::Over
}

/// Proposes removing each step.
pub(super) fn without_one(best: &Scenario, _: &Found, number: usize) -> Next {
    if number >= best.steps.len() {
        return Next::Over;
    }
    leave_out(best, number, number + 1)
}

/// Proposes removing each pair of steps, if there are few enough.
pub(super) fn without_pair(best: &Scenario, _: &Found, number: usize) -> Next {
    let count = best.steps.len();
    if count > MAX_STEPS_FOR_PAIRS {
        return Next::Over;
    }
    let mut number = number;
    for first in 0..count {
        let partners = count - first - 1;
        if number < partners {
            let second = first + 1 + number;
            return Next::change(best, |scenario| {
                scenario.steps.remove(second);
                scenario.steps.remove(first);
            });
        }
        number -= partners;
    }
    Next::Over
}

fn leave_out(best: &Scenario, from: usize, to: usize) -> Next {
    Next::change(best, |scenario| {
        scenario.steps.drain(from..to);
    })
}
