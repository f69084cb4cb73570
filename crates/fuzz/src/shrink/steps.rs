//! Shortens a failing scenario by trying to remove its steps (delta debugging). The passes try ever
//! smaller chunks of steps, then single steps, then pairs.

use raftworks_scenario::{Directive, Scenario};
use raftworks_sim::{Action, Fault, Selector};

use super::passes::PassResult;
use super::target_failure::FailurePoint;

/// Maximum number of steps for which pairs are tried, because the number of pairs is quadratic.
const MAX_STEPS_FOR_PAIRS: usize = 40;
/// Maximum number of steps removed at once.
const MAX_CHUNK_LEN: usize = 1024;
/// Number of steps above which a scenario is worth trying with other seeds.
const SHORT_SCENARIO_STEPS: usize = 8;
/// Maximum number of other seeds to try per round.
const RESEED_ATTEMPTS: usize = 600;

/// Proposes removing the description, expectations and captions, which do not affect the cluster.
pub(super) fn remove_text(best: &Scenario, failure: &FailurePoint, cursor: usize) -> PassResult {
    match cursor {
        0 => PassResult::change(best, |scenario| {
            scenario.description.clear();
            if !failure.is_unmet_expectation() {
                scenario.expectations.clear();
            }
        }),
        1 => PassResult::change(best, remove_captions),
        _ => PassResult::Exhausted,
    }
}

fn remove_captions(scenario: &mut Scenario) {
    let mut steps = std::mem::take(&mut scenario.steps).into_iter().peekable();
    while let Some(step) = steps.next() {
        // Keep a caption that is followed by a `then` step, which would otherwise wait for a
        // different step.
        let is_awaited = steps.peek().is_some_and(|next| next.then);
        if is_awaited || !is_text_only(&step.directive) {
            scenario.steps.push(step);
        }
    }
}

fn is_text_only(directive: &Directive) -> bool {
    matches!(
        directive,
        Directive::Say { .. } | Directive::Ask(_) | Directive::Takeaway(_)
    )
}

/// Proposes removing all stalls, all snapshots, or all restarts and plain crashes at once.
///
/// This is only for an implementation whose threads can be stalled. Its runs are slow, and a stall
/// that the failure does not need would wrongly suggest a race.
pub(super) fn remove_kind(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    const KINDS: [fn(&Action) -> bool; 3] = [
        |action| matches!(action, Action::Fault(Fault::Stall(..))),
        |action| matches!(action, Action::Snapshot(_)),
        |action| matches!(action, Action::Crash(_) | Action::Restart(_)),
    ];

    match (&best.implementation, KINDS.get(cursor)) {
        (Some(nodes), Some(is_kind)) if nodes.capabilities().stalls => {
            PassResult::change(best, |scenario| {
                let steps = &mut scenario.steps;
                steps.retain(|step| !step.directive.action().is_some_and(is_kind));
            })
        }
        _ => PassResult::Exhausted,
    }
}

/// Proposes removing each aligned chunk of 1024, 512, …, 2 steps.
pub(super) fn remove_chunk(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    let count = best.steps.len();
    let mut cursor = cursor;
    let mut chunk_len = MAX_CHUNK_LEN;
    while chunk_len >= 2 {
        // Skip chunk sizes of at least twice the step count, which would repeat a smaller size.
        let chunks = if chunk_len >= 2 * count.max(1) {
            0
        } else {
            count.div_ceil(chunk_len)
        };
        if cursor < chunks {
            let from = cursor * chunk_len;
            return remove_range(best, from, (from + chunk_len).min(count));
        }
        cursor -= chunks;
        chunk_len /= 2;
    }
    PassResult::Exhausted
}

pub(super) fn remove_step(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    if cursor >= best.steps.len() {
        return PassResult::Exhausted;
    }
    remove_range(best, cursor, cursor + 1)
}

#[derive(Clone, Copy)]
enum Half {
    EarlierPoints,
    LaterPoints,
    FirstServers,
    LastServers,
}

const HALVES: [Half; 4] = [
    Half::EarlierPoints,
    Half::LaterPoints,
    Half::FirstServers,
    Half::LastServers,
];

/// Proposes each half of the scheduling points and of the servers of each stall, until only the
/// pause that matters is left.
pub(super) fn narrow_stall(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    let position = cursor / HALVES.len();
    let half = HALVES[cursor % HALVES.len()];
    let Some(step) = best.steps.get(position) else {
        return PassResult::Exhausted;
    };
    let Directive::Act(Action::Fault(Fault::Stall(mut target, mut stall))) = step.directive.clone()
    else {
        return PassResult::Skip;
    };

    let middle = stall.first_point.midpoint(stall.last_point);
    let has_range = stall.duration_us > 0 && stall.first_point < stall.last_point;
    match (half, &mut target) {
        (Half::EarlierPoints, _) if has_range => stall.last_point = middle,
        (Half::LaterPoints, _) if has_range => stall.first_point = middle + 1,
        (Half::FirstServers, Selector::Several(servers)) if servers.len() > 1 => {
            servers.truncate(servers.len() / 2);
        }
        (Half::LastServers, Selector::Several(servers)) => {
            servers.drain(..servers.len() / 2);
        }
        _ => return PassResult::Skip,
    }

    PassResult::change(best, |scenario| {
        scenario.steps[position].directive =
            Directive::Act(Action::Fault(Fault::Stall(target, stall)));
    })
}

/// Proposes removing each pair of steps, if there are few enough.
pub(super) fn remove_pair(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    let count = best.steps.len();
    if count > MAX_STEPS_FOR_PAIRS {
        return PassResult::Exhausted;
    }

    let mut cursor = cursor;
    for first in 0..count {
        let partners = count - first - 1;
        if cursor < partners {
            let second = first + 1 + cursor;
            return PassResult::change(best, |scenario| {
                scenario.steps.remove(second);
                scenario.steps.remove(first);
            });
        }
        cursor -= partners;
    }
    PassResult::Exhausted
}

/// Proposes removing a step and using another seed, if the scenario is still long.
///
/// Many steps only nudge the timing, and another seed can have the same effect. The pass is
/// slow, so it is used only for external implementations.
pub(super) fn remove_step_and_reseed(
    best: &Scenario,
    _: &FailurePoint,
    cursor: usize,
) -> PassResult {
    let count = best.steps.len();
    if best.implementation.is_none() || count <= SHORT_SCENARIO_STEPS || cursor >= RESEED_ATTEMPTS {
        return PassResult::Exhausted;
    }
    PassResult::change(best, |scenario| {
        scenario.steps.remove(cursor % count);
        scenario.seed = cursor as u64 + 1;
    })
}

fn remove_range(best: &Scenario, from: usize, to: usize) -> PassResult {
    PassResult::change(best, |scenario| {
        scenario.steps.drain(from..to);
    })
}
